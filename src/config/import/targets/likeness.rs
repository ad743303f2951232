//! Decides whether a text is a list of hosts. Almost any word is a valid host name, so without this check every
//! unknown file would become targets.

use super::{
    address::{looks_like_address, tidy},
    entry::split_addresses,
    heads::Column,
    inventory::Section,
    secrets::without_values,
    table::{Row, Table},
    words::{bare, is_address_key, is_list, is_word, words},
};
use watchkeep_model::label::is_label_name;

/// How many lines or rows are examined.
const SAMPLE: usize = 500;
/// A URL among more words than these is part of a sentence.
const MAX_WORDS_BESIDE_URL: usize = 3;
/// A longer word without dots or hyphens is a token.
const MAX_PLAIN_NAME: usize = 24;

/// What a line holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LineKind {
    Hosts,
    Prose,
    /// `key: value`, `key = value`, a brace.
    Setting,
}

impl LineKind {
    /// `words` are those of `line`.
    pub(super) fn of(line: &str, words: &[String]) -> Self {
        if words.iter().any(|word| ["=", "{", "}"].contains(&word.as_str())) {
            return Self::Setting;
        }
        let candidates = || words.iter().filter(|word| !is_label(word));
        let is_short = words.iter().filter(|word| is_word(word)).count() <= MAX_WORDS_BESIDE_URL;
        if candidates().any(|word| begins_with_ipv4(word) || (is_short && looks_like_address(word)))
        {
            return Self::Hosts;
        }
        let text = bare(line);
        let keyed = text.split_once(": ").or_else(|| text.split_once(":\t"));
        if let Some((key, value)) = keyed.filter(|(key, _)| !key.trim().contains([' ', '\t'])) {
            let is_indented = line.starts_with([' ', '\t']);
            let are_names =
                is_address_key(key) || is_list(value) || words.iter().all(|it| is_name(it));
            return if !is_indented && are_names && !words.is_empty() {
                Self::Hosts
            } else if value.trim().contains(' ') {
                Self::Prose
            } else {
                Self::Setting
            };
        }
        let Some((first, others)) = words.split_first() else { return Self::Prose };
        let is_detail = |word: &String| {
            is_label(word) || is_name(word) || word.bytes().all(|byte| byte.is_ascii_digit())
        };
        if is_label(first) {
            Self::Setting
        } else if is_name(first)
            || (may_be_host(first) && others.iter().all(is_detail))
            || (is_list(text) && words.iter().all(|word| may_be_host(word)))
        {
            Self::Hosts
        } else {
            Self::Prose
        }
    }
}

/// Whether a text without columns is mostly hosts. People write sentences around a list, but hardly
/// settings.
pub(super) fn is_list_of_hosts(text: &str) -> bool {
    let mut section = Section::None;
    let kinds = text.lines().filter_map(|line| {
        let text = bare(line);
        if let Some(next) = Section::of(text) {
            section = next;
            return None;
        }
        let is_heading = text.ends_with([':', '：']) && !looks_like_address(text);
        let counts = !text.is_empty() && !is_heading && section != Section::Other;
        counts.then(|| LineKind::of(line, &words(&without_values(text))))
    });
    let weight = |kind| match kind {
        LineKind::Hosts => 2,
        LineKind::Prose => -1,
        LineKind::Setting => -4,
    };
    kinds.take(SAMPLE).map(weight).sum::<i32>() >= 0
}

/// Whether the rows below the headings are a table, or mostly have hosts. The headings alone prove nothing: a word
/// such as `server` on a line by itself would count as one in any text.
pub(super) fn is_table_of_hosts(table: &Table) -> bool {
    let rows = &table.rows[..table.rows.len().min(SAMPLE)];
    let width = table.heads.len();
    // Lines of `key: value` are regular too.
    let is_regular =
        |row: &&Row| width > 1 && row.cells.len() == width && !row.cells[0].ends_with(':');
    let n_regular = rows.iter().filter(is_regular).count();
    let has_host = |row: &&Row| {
        row.cells.iter().enumerate().any(|(at, cell)| {
            let parts = split_addresses(cell);
            let is_named = matches!(
                table.columns.get(at),
                Some(Column::Address | Column::Ip | Column::Host | Column::Name)
            );
            parts
                .first()
                .is_some_and(|it| begins_with_ipv4(it) || looks_like_address(it) || is_name(it))
                || (is_named && matches!(&parts[..], [only] if may_be_host(only)))
        })
    };
    n_regular * 4 >= rows.len() * 3 || rows.iter().filter(has_host).count() * 2 >= rows.len()
}

fn is_label(word: &str) -> bool {
    word.split_once(['=', '＝']).is_some_and(|(name, _)| is_label_name(name))
}

/// Also with a mistake in it, which is reported for its line.
fn begins_with_ipv4(word: &str) -> bool {
    let word = tidy(word);
    let end = word.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(word.len());
    word[..end].split('.').filter(|number| !number.is_empty()).count() == 4
}

/// Has the characters of a host name, a range of them or a port.
fn may_be_host(word: &str) -> bool {
    let is_allowed = |c: char| c.is_alphanumeric() || ".-_:[]{}".contains(c);
    word.starts_with(char::is_alphanumeric)
        && !word.ends_with(':')
        && word.chars().all(is_allowed)
        && (word.contains(['.', '-']) || (word.is_ascii() && word.len() <= MAX_PLAIN_NAME))
}

/// Whether it looks like a host name rather than an ordinary word: `web01`, `db.lan`.
fn is_name(word: &str) -> bool {
    may_be_host(word)
        && word.starts_with(char::is_alphabetic)
        && word.trim_end_matches('.').contains(|c: char| c.is_ascii_digit() || c == '.')
}
