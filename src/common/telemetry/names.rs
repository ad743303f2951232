//! Replaces node ids with node names in log lines and errors. The 64-bit ids appear everywhere, also in
//! messages of libraries, so they are replaced as the text leaves the process.

use std::{
    borrow::Cow,
    collections::BTreeMap,
    io::{self, Write},
    sync::{PoisonError, RwLock},
};

/// Shorter numbers are left alone: they are counts, ports and times rather than nodes.
const MIN_ID_DIGITS: usize = 10;

static NAMES: RwLock<BTreeMap<u64, String>> = RwLock::new(BTreeMap::new());

/// Sets the names of these ids. Earlier ones are kept, since logs still mention nodes that were
/// removed.
pub fn learn(names: impl IntoIterator<Item = (u64, String)>) {
    let known = |id: &u64, name: &String| {
        NAMES.read().unwrap_or_else(PoisonError::into_inner).get(id) == Some(name)
    };
    // Names are user input: they must not add lines or end a JSON string.
    let plain = |c: &char| !c.is_control() && !matches!(c, '"' | '\\');
    let clean = |(id, name): (u64, String)| (id, name.chars().filter(plain).take(100).collect());
    let new: Vec<_> = names.into_iter().map(clean).filter(|(id, name)| !known(id, name)).collect();
    if !new.is_empty() {
        NAMES.write().unwrap_or_else(PoisonError::into_inner).extend(new);
    }
}

/// Replaces the node ids in `text` with names.
#[must_use]
pub fn with_names(text: &str) -> String {
    named(text, &NAMES.read().unwrap_or_else(PoisonError::into_inner)).into_owned()
}

/// A writer that replaces node ids with names. Each write must be a whole line.
pub(super) struct Named<W>(pub(super) W);

impl<W: Write> Write for Named<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let names = NAMES.read().unwrap_or_else(PoisonError::into_inner);
        let named = match std::str::from_utf8(line) {
            Ok(text) if !names.is_empty() => named(text, &names),
            _ => return self.0.write_all(line).map(|()| line.len()),
        };
        drop(names);
        self.0.write_all(named.as_bytes()).map(|()| line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Replaces the ids in `text` with names, except in JSON numbers, which must stay numbers.
fn named<'a>(text: &'a str, names: &BTreeMap<u64, String>) -> Cow<'a, str> {
    let mut out = String::new();
    let mut copied = 0;
    let mut at = 0;
    let bytes = text.as_bytes();
    while at < bytes.len() {
        if !bytes[at].is_ascii_digit() {
            at += 1;
            continue;
        }
        let end = at + bytes[at..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        let is_value = text[..at].ends_with("\":") || text[..at].ends_with(['[', ',']);
        let name = (end - at >= MIN_ID_DIGITS && !is_value)
            .then(|| names.get(&text[at..end].parse().ok()?));
        if let Some(name) = name.flatten() {
            out.push_str(&text[copied..at]);
            out.push_str(name);
            copied = end;
        }
        at = end;
    }
    if copied == 0 {
        return text.into();
    }
    out.push_str(&text[copied..]);
    out.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_of_nodes_become_their_names_and_other_numbers_stay() {
        let names = BTreeMap::from([(14_213_885_421_337_001_122, "mon3".to_owned())]);
        for (line, expected) in [
            ("node 14213885421337001122 left\n", "node mon3 left\n"),
            ("target=14213885421337001122", "target=mon3"),
            ("{\"node\":\"14213885421337001122\"}", "{\"node\":\"mon3\"}"),
            ("{\"node\":14213885421337001122}", "{\"node\":14213885421337001122}"),
            (
                "index 14213885421337001123 at 1766077368000, é",
                "index 14213885421337001123 at 1766077368000, é",
            ),
            ("", ""),
        ] {
            assert_eq!(named(line, &names), expected);
        }
    }
}
