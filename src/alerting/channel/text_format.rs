//! How a service escapes text and counts its length, and cutting text to fit.

/// A service's rules for escaping and measuring text.
#[derive(Clone, Copy)]
pub(super) struct TextFormat {
    /// Appends a character, escaped so that it shows literally. It also gets the next character, since some
    /// markup consists of two.
    pub(super) escape: fn(char, Option<char>, &mut String),
    /// The size of a character, in the service's unit.
    pub(super) size: fn(char) -> usize,
}

/// Bytes in UTF-8.
pub(super) const fn bytes(c: char) -> usize {
    c.len_utf8()
}

/// Bytes in a JSON string. Of the control characters, only `\n` is handled.
pub(super) const fn json_bytes(c: char) -> usize {
    match c {
        '"' | '\\' | '\n' => 2,
        _ => c.len_utf8(),
    }
}

/// Units of UTF-16: what many services call characters.
pub(super) const fn utf16(c: char) -> usize {
    c.len_utf16()
}

/// No escaping, for services without markup.
pub(super) fn plain(c: char, _: Option<char>, into: &mut String) {
    into.push(c);
}

/// Whether a character between `written` and `next` would start a word.
pub(super) fn begins_word(written: &str, next: Option<char>) -> bool {
    !written.ends_with(char::is_alphanumeric) && next.is_some_and(char::is_alphanumeric)
}

/// `text` on one line of at most `max_chars` characters. Cuts between words if that keeps at least half.
pub(super) fn shorten(text: &str, max_chars: usize) -> String {
    let line = TextFormat { escape: plain, size: |_| 1 };
    let cut = line.cut(text, max_chars);
    let Some(kept) = cut.strip_suffix('…').filter(|_| text.trim().chars().count() > max_chars)
    else {
        return cut;
    };
    let is_between_words = text.trim().chars().nth(max_chars - 1).is_some_and(char::is_whitespace);
    match kept.rsplit_once(' ') {
        Some((words, _)) if !is_between_words && words.chars().count() >= max_chars / 2 => {
            format!("{}…", words.trim_end())
        }
        _ => cut,
    }
}

impl TextFormat {
    /// The size of a text, in the service's unit.
    pub(super) fn size_of(self, text: &str) -> usize {
        text.chars().map(self.size).sum()
    }

    /// Escapes `text` onto one line of at most size `room`, ending in `…` if it was cut. Never cuts inside an
    /// escape sequence.
    pub(super) fn cut(self, text: &str, room: usize) -> String {
        self.fit(text, room, None)
    }

    /// Escapes `text` onto one line without cutting it.
    pub(super) fn whole(self, text: &str) -> String {
        self.cut(text, usize::MAX)
    }

    /// Like [`Self::cut`], but keeps line breaks, each of which costs an extra `line`.
    pub(super) fn cut_lines(self, text: &str, room: usize, line: usize) -> String {
        self.fit(text, room, Some(line))
    }

    fn fit(self, text: &str, room: usize, line: Option<usize>) -> String {
        let ellipsis = (self.size)('…');
        let mut out = String::new();
        let mut used = 0;
        let mut keep = 0;
        let shown = |c: char| match c {
            '\n' if line.is_some() => c,
            c if c.is_control() => ' ',
            c => c,
        };
        let mut chars = text.trim().chars().map(shown).peekable();
        while let Some(c) = chars.next() {
            let before = out.len();
            (self.escape)(c, chars.peek().copied(), &mut out);
            used += self.size_of(&out[before..]);
            if c == '\n' {
                used += line.unwrap_or_default();
            }
            if used > room {
                out.truncate(keep);
                if ellipsis <= room {
                    out.push('…');
                }
                return out;
            }
            if used + ellipsis <= room {
                keep = out.len();
            }
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BYTES: TextFormat = TextFormat { escape: plain, size: bytes };
    const JSON: TextFormat = TextFormat { escape: plain, size: json_bytes };

    #[test]
    fn texts_are_cut_between_characters_and_counted_as_the_service_counts() {
        let long = BYTES.cut(&"告警".repeat(1_000), 4_096);
        assert_eq!((long.chars().count(), long.len()), (1_365, 4_095));
        assert_eq!(BYTES.cut("aaaaa😀😀😀", 12), "aaaaa😀…");
        assert_eq!(BYTES.cut("告警中", 8), "告…");
        assert_eq!(BYTES.cut("告警", 6), "告警");
        assert_eq!(BYTES.cut("告警", 2), "");
        assert_eq!(JSON.cut("\"\"\"\"", 7), "\"\"…");
        let escaped = TextFormat { escape: |c, _, into| into.extend(['\\', c]), size: bytes };
        assert_eq!(escaped.cut("****", 7), r"\*\*…", "never within what stands for one");
        assert_eq!(BYTES.cut(" a\r\nb\u{1b}[31m ", 99), "a  b [31m");
    }

    #[test]
    fn a_shortened_text_ends_with_a_whole_word() {
        assert_eq!(shorten("the disk is nearly full", 17), "the disk is…");
        assert_eq!(shorten("the disk is nearly full", 19), "the disk is nearly…");
        assert_eq!(shorten("a DiskFullSoon", 8), "a DiskF…");
        assert_eq!(shorten("full\nnow", 8), "full now");
    }

    #[test]
    fn a_text_of_several_lines_pays_for_each() {
        assert_eq!(BYTES.cut_lines("ab\ncd\nef\n", 99, 4), "ab\ncd\nef");
        assert_eq!(BYTES.cut_lines("ab\ncd\nef", 14, 4), "ab\ncd…");
        assert_eq!(BYTES.cut_lines("ab\tc", 99, 4), "ab c");
    }
}
