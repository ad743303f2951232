//! Splits a line of a list into words, dropping bullets, comments, quotes and remarks.

use super::{
    address::{looks_like_address, port_of},
    entry::{is_empty_cell, is_ip, split_quoted, unquoted},
    heads::{Column, column},
    range,
};
use watchkeep_model::label::is_label_name;

/// Between the hosts of a list.
const COMMAS: [char; 6] = [',', ';', '|', '，', '；', '、'];
/// Blanks of spreadsheets and web pages among them.
const BLANKS: [char; 9] =
    [' ', '\t', '\u{a0}', '\u{2002}', '\u{2003}', '\u{2007}', '\u{2009}', '\u{202f}', '\u{3000}'];

/// A line without its comment, and without the bullet or number of an item.
pub(super) fn bare(line: &str) -> &str {
    let line = without_comment(line).trim();
    let line = line.trim_start_matches([
        '-', '*', '•', '·', '▪', '‣', '◦', '–', '—', '>', ' ', '\t', '\u{a0}',
    ]);
    let boxes = ["[ ] ", "[x] ", "[X] "];
    without_number(boxes.iter().find_map(|tick| line.strip_prefix(*tick)).unwrap_or(line)).trim()
}

/// `#` and `//` begin a comment at the start of a line or after a space; `;` only at the start.
fn without_comment(line: &str) -> &str {
    let trimmed = line.trim_start();
    if trimmed.starts_with(['#', ';', '＃']) || trimmed.starts_with("//") {
        return "";
    }
    let separators = [" #", "\t#", " ＃", " //", "\t//"];
    let ends = separators.iter().filter_map(|separator| line.find(separator));
    ends.min().map_or(line, |end| &line[..end])
}

/// `1. 10.0.0.5`, `2) 10.0.0.6`, `3、10.0.0.7`
fn without_number(line: &str) -> &str {
    let rest = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let item = rest.strip_prefix(". ").or_else(|| rest.strip_prefix([')', '）', '、']));
    item.filter(|_| (1..4).contains(&(line.len() - rest.len()))).unwrap_or(line)
}

/// Whether the text is single words between commas: a list, not a sentence.
pub(super) fn is_list(text: &str) -> bool {
    let parts = split_quoted(text, &COMMAS);
    parts.len() > 1 && parts.iter().all(|part| part.split_whitespace().count() < 2)
}

/// Whether a text has only letters, as words do and host names rarely do.
pub(super) fn is_word(text: &str) -> bool {
    let text = text.trim_matches(['.', ',', '!', '?', ':', '"', '\'']);
    !text.is_empty() && text.chars().all(|c| c.is_alphabetic() || c == '\'' || c == '’')
}

/// Splits at spaces, commas and the like, dropping quotes and bracketed remarks.
pub(super) fn words(text: &str) -> Vec<String> {
    let (outside, inside) = brackets(text);
    let mut words = parts(&outside);
    // `web01 (10.0.0.5)` has its address in brackets.
    if !words.iter().any(|word| looks_like_address(word)) {
        words.extend(inside.into_iter().filter(|text| is_ip(text)));
    }
    resolve_keys(words)
}

fn parts(text: &str) -> Vec<String> {
    let separators = [&COMMAS[..], &BLANKS].concat();
    let parts = split_quoted(text, &separators).into_iter().map(str::trim);
    let parts = parts.map(|part| match part.contains(['=', '＝']) {
        true => part,
        false => unquoted(part).trim_matches('`'),
    });
    let parts = parts.filter(|part| !part.is_empty()).map(str::to_owned);
    let mut parts = range::joined(parts.collect());
    parts.retain(|part| !is_empty_cell(part));
    parts
}

/// The text outside of round brackets, and the content of each pair.
fn brackets(text: &str) -> (String, Vec<String>) {
    let mut depth = 0_u32;
    let mut outside = String::new();
    let mut inside = Vec::<String>::new();
    for c in text.chars() {
        match (c, depth) {
            ('(' | '（', _) => {
                if depth == 0 {
                    inside.push(String::new());
                }
                depth += 1;
            }
            (')' | '）', _) => depth = depth.saturating_sub(1),
            (c, 0) => outside.push(c),
            (c, _) => {
                if let Some(text) = inside.last_mut() {
                    text.push(c);
                }
            }
        }
    }
    // An unclosed bracket is ordinary text.
    if depth == 0 { (outside, inside) } else { (text.to_owned(), Vec::new()) }
}

/// Resolves keys, as in `IP: 10.0.0.5 rack: a1`. A key at the start of a line is the name of the host if
/// there is one address, and is dropped if there are several.
fn resolve_keys(words: Vec<String>) -> Vec<String> {
    let words: Vec<String> = words.into_iter().flat_map(split_key).collect();
    let n_addresses = words.iter().filter(|word| looks_like_address(word)).count();
    let mut kept = Vec::new();
    let mut is_start = true;
    let mut words = words.into_iter().peekable();
    while let Some(word) = words.next() {
        let is_first = std::mem::take(&mut is_start);
        let Some(key) = key(&word) else {
            kept.push(word);
            continue;
        };
        let is_value = |next: &String| !looks_like_address(next) && self::key(next).is_none();
        let kind = column(key);
        if kind == Column::Secret {
            while words.next_if(|next| is_value(next) && !next.contains('=')).is_some() {}
        } else if is_address_key(key) || (is_first && n_addresses != 1) {
            // Drop the key: its value is recognised without it.
        } else if let Some(value) = words.next_if(|it| is_label_name(key) && is_value(it)) {
            kept.push(format!("{key}={value}"));
        } else {
            kept.push(key.to_owned());
        }
    }
    kept
}

/// `IP：10.0.0.5` is two words, and `server:9100` is one.
fn split_key(word: String) -> Vec<String> {
    let parts = word.split_once([':', '：']).filter(|(key, value)| {
        (is_address_key(key) && looks_like_address(value))
            || (column(key) == Column::Port && port_of(value).is_some())
    });
    match parts {
        Some((key, value)) => vec![format!("{key}:"), value.to_owned()],
        None => vec![word],
    }
}

/// The word before a colon that ends it.
fn key(word: &str) -> Option<&str> {
    let key = word.strip_suffix([':', '：'])?;
    Some(key).filter(|key| !key.is_empty() && !key.contains([':', '/', '[', '=']))
}

/// Whether a key refers to a host or its port: `Server`, `Hosts`, `Addresses`.
pub(super) fn is_address_key(key: &str) -> bool {
    let singular = [key, key.trim_end_matches('s'), key.trim_end_matches("es")];
    singular.into_iter().any(|key| {
        let kind = column(key);
        matches!(kind, Column::Address | Column::Ip | Column::Host | Column::Name | Column::Port)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decoration_around_hosts_is_dropped() {
        for (line, expected) in [
            ("1. 10.0.0.5 # old", "10.0.0.5"),
            ("2) `10.0.0.5:9100`", "10.0.0.5:9100"),
            ("> - [x] \"web01\"", "web01"),
            ("3、10.0.0.5", "10.0.0.5"),
            ("10.0.0.5\u{202f}9100", "10.0.0.5|9100"),
            ("10.0.0.5 – 10.0.0.9", "10.0.0.5-10.0.0.9"),
            ("10.0.0.5 bis 10.0.0.9:9104", "10.0.0.5-10.0.0.9:9104"),
            ("10.0.0.5 - web01", "10.0.0.5|web01"),
            ("web01 (10.0.0.5)", "web01|10.0.0.5"),
            ("10.0.0.5 (10.1.0.5, old)", "10.0.0.5"),
            ("web01: 10.0.0.5", "web01|10.0.0.5"),
            ("Hosts: web01, web02", "web01|web02"),
            ("IP：10.0.0.5，端口：9100 rack: a1", "10.0.0.5|9100|rack=a1"),
            ("IP: 10.0.0.5 Port: 9100 rack: a1", "10.0.0.5|9100|rack=a1"),
            ("10.0.0.5 password: hush", "10.0.0.5"),
            ("2001:db8:: 9100", "2001:db8::|9100"),
        ] {
            assert_eq!(words(bare(line)).join("|"), expected, "{line}");
        }
        assert!(is_list("web01, web02") && !is_list("Hi all, add web01") && !is_list("a b"));
    }
}
