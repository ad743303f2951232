//! Keeps passwords out of labels and notes, which everybody in a project can read.

use super::{Notes, entry::Entry};
use std::collections::BTreeSet;

/// Anywhere in a name.
const PARTS: [&str; 16] = [
    "password",
    "passwd",
    "passwort",
    "kennwort",
    "passphrase",
    "motdepasse",
    "contraseña",
    "credential",
    "privatekey",
    "apikey",
    "accesskey",
    "authkey",
    "secretkey",
    "密码",
    "口令",
    "密钥",
];
/// At the end of a word of a name: `db_root_pw`, `dbpass`.
const ENDINGS: [&str; 9] =
    ["pw", "pwd", "pass", "secret", "secrets", "token", "psk", "creds", "community"];
/// Beginnings of encrypted or hashed passwords, and of keys.
const ENCODED: [&str; 7] = ["$ANSIBLE_VAULT", "$1$", "$2a$", "$2y$", "$6$", "$y$", "-----BEGIN "];

/// Whether a column or variable of this name holds a password, key or token.
pub(crate) fn is_secret(name: &str) -> bool {
    let name = name.split(['(', '（', '[']).next().unwrap_or_default().to_lowercase();
    let words: Vec<&str> =
        name.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let is_secret_word = |word: &&str| {
        ENDINGS.iter().any(|ending| word.ends_with(ending))
            && !["bypass", "compass"].contains(word)
            && name != "community"
    };
    let joined = words.concat();
    words.iter().any(is_secret_word)
        || PARTS.iter().any(|part| joined.contains(part))
        || matches!(words[..], [_, .., "key"] | ["vault", _, ..])
}

/// Whether a text has a password in it: in a URL, encoded, or as `password=…` or `"token": …`.
pub(super) fn has_secret(text: &str) -> bool {
    let has_login = text.split("://").skip(1).any(|rest| {
        let authority = rest.split('/').next().unwrap_or_default();
        authority.rsplit_once('@').is_some_and(|(login, _)| login.contains(':'))
    });
    let is_assignment = |part: &str| {
        let name = part.strip_suffix(['=', ':', '：']).unwrap_or_default();
        let name = name.trim_end_matches(['"', '\'', ' ']);
        name.rsplit(|c: char| !c.is_alphanumeric() && c != '_').next().is_some_and(is_secret)
    };
    has_login
        || ENCODED.iter().any(|start| text.trim_start().starts_with(start))
        || text.split_inclusive(['=', ':', '：']).any(is_assignment)
}

/// Removes such labels, with one note for each name. Prometheus' own lists have labels already.
pub(super) fn remove_from_labels(entries: &mut [Entry], notes: &mut Notes) {
    let mut noted = BTreeSet::new();
    for entry in entries.iter_mut().filter(|entry| !entry.is_group) {
        let line = entry.line;
        entry.labels.retain(|name, value| {
            let is_hidden = is_secret(name) || has_secret(value);
            if is_hidden && noted.insert(name.clone()) {
                notes.push((line, format!("`{name}` is left out: everybody can read labels")));
            }
            !is_hidden
        });
    }
}

/// Removes the values of passwords and of Ansible's own variables from a line, and turns single quotes into
/// double ones. Otherwise a password that is split at spaces, commas or brackets would pass for hosts.
pub(super) fn without_values(line: &str) -> String {
    let mut kept = String::new();
    let mut rest = line;
    while let Some((before, after)) = rest.split_once('=') {
        let head = before.trim_end_matches(|c: char| c.is_alphanumeric() || c == '_');
        let name = &before[head.len()..];
        kept.extend([before, "="]);
        rest = after;
        let is_for_ansible = name.starts_with("ansible_") && !name.ends_with("_host");
        let is_hidden = is_for_ansible || is_secret(name);
        // A query is a part of its URL.
        if head.ends_with(['?', '&']) || !(is_hidden || after.starts_with('\'')) {
            continue;
        }
        let value;
        (value, rest) = after.split_at(value_length(after, head.ends_with([',', ';', '|'])));
        if !is_hidden {
            kept.extend(["\"", &value.trim_matches('\'').replace('"', "'"), "\""]);
        }
    }
    kept + rest
}

/// A value ends at the first blank outside of quotes and braces; in a list also at a separator.
fn value_length(text: &str, is_list: bool) -> usize {
    let mut closing = None;
    let mut is_escaped = false;
    for (at, c) in text.char_indices() {
        match (closing, c) {
            _ if std::mem::take(&mut is_escaped) => {}
            (_, '\\') => is_escaped = true,
            (Some(end), _) if c == end => closing = None,
            (Some(_), _) => {}
            (None, '"' | '\'') => closing = Some(c),
            (None, '{') => closing = Some('}'),
            (None, ',' | ';' | '|') if is_list => return at,
            (None, _) if c.is_whitespace() => return at,
            (None, _) => {}
        }
    }
    text.len()
}
