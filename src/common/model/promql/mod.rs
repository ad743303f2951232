//! `PromQL`: does it parse, and if not, where and why?
//!
//! promql-parser gives a reason but no position, and for an unexpected token not even a reason. Both are found by trying
//! prefixes of the text. A prefix is *viable* if some continuation makes it parse, and the first token after the longest
//! viable prefix is the wrong one. The final check is that of the promtool which comes with the running Prometheus.

mod duration_arithmetic;
mod durations;
mod edit;
mod experimental;
mod presence;
mod print;
pub mod reach;
mod selectors;
mod spelling;
#[cfg(test)]
mod tests;

pub use edit::{edited, selector_mut, visit};
pub use presence::{Presence, ignoring_in_joins, presence};
pub use print::{Unprintable, print, print_matcher, print_with};
pub use reach::{memory, reach};
pub use selectors::{all_have, selectors};

use promql_parser::parser::{Expr, lexer, parse};
use std::fmt;

/// The longest accepted expression, in bytes. Nesting and chains of operators deepen the parser's tree, which is
/// walked recursively.
const MAX_BYTES: usize = 16 * 1024;
/// A dashboard's variable can put thousands of names into one string.
const MAX_QUERY_BYTES: usize = 128 * 1024;
/// The most tokens that are accepted, for the same reason.
const MAX_TOKENS: usize = 2_000;
/// promql-parser's message for any syntax error.
const NO_REASON: &str = "invalid promql query";

/// An error in an expression.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// Line and column in the expression, in characters from 1; `None` = all of it.
    pub place: Option<(usize, usize)>,
    pub reason: String,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.place {
            Some((line, column)) => write!(f, "line {line}, column {column}: {}", self.reason),
            None => f.write_str(&self.reason),
        }
    }
}

impl std::error::Error for Fault {}

/// Checks an expression.
///
/// # Errors
/// The first fault.
pub fn check(expression: &str) -> Result<(), Fault> {
    read(expression).map(drop)
}

/// Whether an expression does not parse but is within the size limits, so that a Prometheus that is newer than the parser
/// might accept it.
#[must_use]
pub fn may_be_newer(expression: &str) -> bool {
    sized(expression, MAX_BYTES).is_ok() && read(expression).is_err()
}

/// The tree of an expression of bounded size without experimental parts. Walking it recursively
/// is safe.
///
/// # Errors
/// The first fault.
pub fn read(expression: &str) -> Result<Expr, Fault> {
    read_within(expression, MAX_BYTES)
}

/// Like [`read`], for a query, which is not stored: it may be longer, and may calculate its ranges.
///
/// # Errors
/// The first fault.
pub fn read_query(expression: &str) -> Result<Expr, Fault> {
    let tokens = sized(expression, MAX_QUERY_BYTES)?;
    read_within(&duration_arithmetic::evaluated(expression, &tokens), MAX_QUERY_BYTES)
}

fn read_within(expression: &str, max_bytes: usize) -> Result<Expr, Fault> {
    let tokens = sized(expression, max_bytes)?;
    let fault = |offset: usize, reason: String| Fault {
        place: Some(line_and_column(expression, offset)),
        reason,
    };
    let common = spelling::common(expression, &tokens);
    match parse(&common) {
        Ok(parsed) => match experimental::first(&parsed) {
            None => Ok(parsed),
            Some(name) => {
                let place = tokens.iter().find(|token| expression[token.0..token.1] == *name);
                let reason = format!("`{name}` is experimental and not switched on");
                Err(fault(place.map_or(0, |token| token.0), reason))
            }
        },
        // Finding the place parses the text many times.
        Err(reason) if expression.len() > MAX_BYTES => Err(Fault { place: None, reason }),
        Err(reason) => {
            let spelled = self::tokens(&common);
            let (offset, reason) = explain(&common, &spelled, reason);
            // Both spellings have the same sequence of tokens.
            let word = spelled.iter().position(|token| token.0 == offset);
            let original = word.and_then(|word| tokens.get(word)).map(|token| token.0);
            Err(fault(original.unwrap_or_else(|| expression.trim_end().len()), reason))
        }
    }
}

/// The tokens of an expression, if it is within the limits that keep the parser and recursive walks from crashing.
fn sized(expression: &str, max_bytes: usize) -> Result<Vec<(usize, usize)>, Fault> {
    let whole = |reason: String| Err(Fault { place: None, reason });
    if expression.trim().is_empty() {
        return whole("an expression is needed".to_owned());
    }
    if expression.len() > max_bytes {
        return whole(format!("is longer than {max_bytes} bytes; split it with recording rules"));
    }
    let tokens = tokens(expression);
    if tokens.len() > MAX_TOKENS {
        return whole(format!("has more than {MAX_TOKENS} words; split it with recording rules"));
    }
    let fault = |offset: usize, reason: String| Fault {
        place: Some(line_and_column(expression, offset)),
        reason,
    };
    if let Some((offset, number)) = spelling::too_large(expression, &tokens) {
        return Err(fault(offset, format!("`{number}` is too large")));
    }
    if let Some((offset, word)) = durations::too_long(expression, &tokens) {
        return Err(fault(offset, format!("`{word}` is too long a time")));
    }
    Ok(tokens)
}

/// Byte offset and reason of what is wrong with a text that does not parse.
fn explain(text: &str, tokens: &[(usize, usize)], reason: String) -> (usize, String) {
    let is_grammar = reason == NO_REASON;
    if !is_grammar && lexer(text).is_ok() {
        return (semantic_error_offset(text, tokens, &reason), reason);
    }
    // No longer prefix is viable once one is not, so a binary search finds the first bad token.
    let n_viable = (1..=tokens.len())
        .collect::<Vec<_>>()
        .partition_point(|count| viable(text, &tokens[..*count]));
    match tokens.get(n_viable) {
        Some(&(start, end)) if is_grammar => (start, format!("unexpected `{}`", &text[start..end])),
        Some(&(start, _)) => (start, reason),
        None if is_grammar => (text.trim_end().len(), "the expression is not complete".to_owned()),
        None => (text.trim_end().len(), reason),
    }
}

/// The offset of a semantic error (a wrong type, a missing argument): the last token of the shortest prefix that has it.
fn semantic_error_offset(text: &str, tokens: &[(usize, usize)], reason: &str) -> usize {
    let shows = |count: usize| {
        let (beginning, closers) = beginning(text, &tokens[..count]);
        parse(&format!("{beginning}{closers}")).is_err_and(|error| error == reason)
    };
    let first = (1..=tokens.len()).find(|count| shows(*count));
    first.map_or(0, |count| tokens[count - 1].0)
}

/// Whether these tokens of `text` can be continued to a valid expression.
fn viable(text: &str, tokens: &[(usize, usize)]) -> bool {
    const INSIDE: [&str; 12] = [
        "", " x", "(x)", "(x) (x)", " (x) x", " 5m", "5m", "=\"x\"", "\"x\"", " x=\"x\"", " 5m:",
        " 1",
    ];
    const AFTER: [&str; 3] = ["", " (x)", " x"];
    let (beginning, closers) = beginning(text, tokens);
    let inner = closers.chars().next().map_or(0, char::len_utf8);
    let (inner, outer) = closers.split_at(inner);
    INSIDE.iter().any(|inside| {
        AFTER.iter().any(|after| {
            let whole = format!("{beginning}{inside}{inner}{after}{outer}");
            lexer(&whole).is_ok() && parse(&whole).err().as_deref() != Some(NO_REASON)
        })
    })
}

/// The text up to the last of these tokens, and the closers of the brackets that are open there.
fn beginning<'a>(text: &'a str, tokens: &[(usize, usize)]) -> (&'a str, String) {
    let mut open = Vec::new();
    for &(start, end) in tokens {
        match &text[start..end] {
            "(" => open.push(')'),
            "[" => open.push(']'),
            "{" => open.push('}'),
            ")" | "]" | "}" => drop(open.pop()),
            _ => {}
        }
    }
    let end = tokens.last().map_or(0, |token| token.1);
    (&text[..end], open.into_iter().rev().collect())
}

/// Byte ranges of the identifiers, numbers, strings and operators of a text, without spaces and comments.
#[must_use]
pub fn tokens(text: &str) -> Vec<(usize, usize)> {
    let mut tokens = Vec::new();
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        let length = match first {
            '#' => rest.find('\n').unwrap_or(rest.len()),
            c if c.is_whitespace() => c.len_utf8(),
            '"' | '\'' | '`' => string(rest, first),
            c if is_word(c) => word(rest),
            c if ["==", "!=", "=~", "!~", ">=", "<="].contains(&rest.get(..2).unwrap_or("")) => {
                c.len_utf8() + 1
            }
            c => c.len_utf8(),
        };
        if first != '#' && !first.is_whitespace() {
            tokens.push((at, at + length));
        }
        at += length;
    }
    tokens
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '_' | ':' | '.')
}

/// Length of the word at the beginning of `text`; `1e+5` is one.
fn word(text: &str) -> usize {
    let length = |text: &str| text.find(|c| !is_word(c)).unwrap_or(text.len());
    let first = length(text);
    let number = text.starts_with(|c: char| c.is_ascii_digit() || c == '.');
    let hex = text.get(..2).is_some_and(|start| start.eq_ignore_ascii_case("0x"));
    let rest = &text[first..];
    let exponent = text[..first].ends_with(['e', 'E'])
        && rest.starts_with(['+', '-'])
        && rest[1..].starts_with(|c: char| c.is_ascii_digit());
    if number && !hex && exponent { first + 1 + length(&rest[1..]) } else { first }
}

/// Length of the string at the beginning of `text`, or of all of it if it is not closed.
fn string(text: &str, quote: char) -> usize {
    let mut chars = text.char_indices().skip(1);
    while let Some((at, c)) = chars.next() {
        if c == quote {
            return at + 1;
        }
        if c == '\\' && quote != '`' {
            chars.next();
        }
    }
    text.len()
}

/// Line and column of a byte offset, in characters from 1.
#[must_use]
pub fn line_and_column(text: &str, offset: usize) -> (usize, usize) {
    let before = &text[..offset];
    let line = before.matches('\n').count() + 1;
    let column = before.rsplit('\n').next().unwrap_or_default().chars().count() + 1;
    (line, column)
}
