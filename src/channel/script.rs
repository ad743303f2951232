//! How a service reads text: what is markup to it, and how it counts.

/// How a service reads text.
#[derive(Clone, Copy)]
pub(super) struct Script {
    /// Adds a character so that it shows as it is written. Those before it are there already, and the
    /// next one is told, for what is markup only together.
    pub(super) put: fn(char, Option<char>, &mut String),
    /// What a character counts.
    pub(super) size: fn(char) -> usize,
}

/// Bytes in UTF-8.
pub(super) const fn bytes(c: char) -> usize {
    c.len_utf8()
}

/// Bytes in JSON, of what is no control character.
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

/// For where no markup is read.
pub(super) fn plain(c: char, _: Option<char>, into: &mut String) {
    into.push(c);
}

/// Whether what comes now would begin a word, after what is written and with `next` in it.
pub(super) fn begins_word(written: &str, next: Option<char>) -> bool {
    !written.ends_with(char::is_alphanumeric) && next.is_some_and(char::is_alphanumeric)
}

/// `text` in one line of at most `most` characters. It is cut between words if that keeps half of them.
pub(super) fn shorten(text: &str, most: usize) -> String {
    let line = Script { put: plain, size: |_| 1 };
    let cut = line.cut(text, most);
    let Some(kept) = cut.strip_suffix('…').filter(|_| text.trim().chars().count() > most) else {
        return cut;
    };
    let is_between_words = text.trim().chars().nth(most - 1).is_some_and(char::is_whitespace);
    match kept.rsplit_once(' ') {
        Some((words, _)) if !is_between_words && words.chars().count() >= most / 2 => {
            format!("{}…", words.trim_end())
        }
        _ => cut,
    }
}

impl Script {
    /// What a text counts.
    pub(super) fn size_of(self, text: &str) -> usize {
        text.chars().map(self.size).sum()
    }

    /// Somebody's text in one line, as much of it as has `room`; `…` stands for the rest. It is cut
    /// between characters, never within what stands for one.
    pub(super) fn cut(self, text: &str, room: usize) -> String {
        self.fit(text, room, None)
    }

    /// All of it, in one line.
    pub(super) fn whole(self, text: &str) -> String {
        self.cut(text, usize::MAX)
    }

    /// The same as [`Self::cut`] of a text that keeps its lines, each of which costs `line` more.
    pub(super) fn cut_lines(self, text: &str, room: usize, line: usize) -> String {
        self.fit(text, room, Some(line))
    }

    fn fit(self, text: &str, room: usize, line: Option<usize>) -> String {
        let dots = (self.size)('…');
        let (mut out, mut used, mut keep) = (String::new(), 0, 0);
        let shown = |c: char| match c {
            '\n' if line.is_some() => c,
            c if c.is_control() => ' ',
            c => c,
        };
        let mut chars = text.trim().chars().map(shown).peekable();
        while let Some(c) = chars.next() {
            let before = out.len();
            (self.put)(c, chars.peek().copied(), &mut out);
            used += self.size_of(&out[before..]);
            if c == '\n' {
                used += line.unwrap_or_default();
            }
            if used > room {
                out.truncate(keep);
                if dots <= room {
                    out.push('…');
                }
                return out;
            }
            if used + dots <= room {
                keep = out.len();
            }
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BYTES: Script = Script { put: plain, size: bytes };
    const JSON: Script = Script { put: plain, size: json_bytes };

    #[test]
    fn texts_are_cut_between_characters_and_counted_as_the_service_counts() {
        let long = BYTES.cut(&"告警".repeat(1_000), 4_096);
        assert_eq!((long.chars().count(), long.len()), (1_365, 4_095));
        assert_eq!(BYTES.cut("aaaaa😀😀😀", 12), "aaaaa😀…");
        assert_eq!(BYTES.cut("告警中", 8), "告…");
        assert_eq!(BYTES.cut("告警", 6), "告警");
        assert_eq!(BYTES.cut("告警", 2), "");
        assert_eq!(JSON.cut("\"\"\"\"", 7), "\"\"…");
        let escaped = Script { put: |c, _, into| into.extend(['\\', c]), size: bytes };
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
