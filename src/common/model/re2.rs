//! RE2, the regular expressions of Prometheus and Alertmanager. They are parsed as Go's `regexp/syntax` does, and
//! translated for the `regex` crate. Its dialect is nearly the same, but there `\d`, `\w`, `\s` and `\b` are Unicode,
//! classes nest, and other things are errors.
//!
//! Pure. It lets us predict what Alertmanager or Prometheus would match. Groups keep their numbers, and lose
//! their names.

mod class;
mod escape;
mod group;
mod translate;

use std::fmt;
use translate::{Last, Reader, Translator, translate};

/// Why a pattern is invalid, with Go's error message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{shown}` is not a regular expression: {reason}")]
pub struct PatternError {
    /// The pattern, cut to 80 characters.
    pub shown: String,
    /// What is wrong with it.
    pub reason: String,
}

/// A compiled pattern that must match the whole text, as in label matchers.
#[derive(Debug, Clone)]
pub struct Pattern(regex::bytes::Regex);

impl Pattern {
    /// Whether all of `text` matches.
    #[must_use]
    pub fn matches(&self, text: &str) -> bool {
        self.0.is_match(text.as_bytes())
    }

    /// `template` with the groups of the match in place of `$1` and `${2}`; `None` if `text` does not match.
    #[must_use]
    pub fn expand(&self, text: &str, template: &str) -> Option<String> {
        let mut expanded = Vec::new();
        self.0.captures(text.as_bytes())?.expand(template.as_bytes(), &mut expanded);
        String::from_utf8(expanded).ok()
    }
}

/// Checks that `pattern` is valid.
///
/// # Errors
/// Go's error, or that it is too large to compile here.
pub fn check(pattern: &str) -> Result<(), PatternError> {
    anchored(pattern).map(drop)
}

/// Compiles a pattern, anchored at both ends.
///
/// # Errors
/// As [`check`].
pub fn anchored(pattern: &str) -> Result<Pattern, PatternError> {
    let fail = |reason: String| PatternError { shown: pattern.chars().take(80).collect(), reason };
    let translated = translate(pattern).map_err(|reason| fail(reason.to_string()))?;
    regex::bytes::Regex::new(&format!("^(?:{translated})$")).map(Pattern).map_err(|error| {
        let reason = match &error {
            regex::Error::Syntax(text) => text.lines().last().unwrap_or_default().to_owned(),
            other => other.to_string(),
        };
        fail(reason.trim_start_matches("error: ").to_owned())
    })
}

/// Escapes all special characters, so that the pattern matches exactly `literal`.
#[must_use]
pub fn quote(literal: &str) -> String {
    let mut quoted = String::with_capacity(literal.len());
    for c in literal.chars() {
        if SPECIAL.contains(c) {
            quoted.push('\\');
        }
        quoted.push(c);
    }
    quoted
}

const SPECIAL: &str = r"\.+*?()|[]{}^$";

/// The literals of a pattern that is just a list of alternatives (`critical|page`); `None` for any other pattern.
#[must_use]
pub fn alternatives(pattern: &str) -> Option<Vec<String>> {
    let mut found = vec![String::new()];
    let mut chars = pattern.chars();
    while let Some(c) = chars.next() {
        match c {
            '|' => found.push(String::new()),
            '\\' => {
                let escaped = chars.next().filter(char::is_ascii_punctuation)?;
                found.last_mut()?.push(escaped);
            }
            c if SPECIAL.contains(c) => return None,
            c => found.last_mut()?.push(c),
        }
    }
    Some(found)
}

/// One of Go's errors, with the offending part of the pattern.
#[derive(Debug, PartialEq, Eq)]
enum Reason {
    UnexpectedParen,
    MissingParen,
    MissingBracket,
    TrailingBackslash,
    NamedGroup(String),
    GroupSyntax(String),
    Escape(String),
    ClassRange(String),
    NestedRepeat(String),
    RepeatCount(String),
    NothingToRepeat(String),
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnexpectedParen => f.write_str("unexpected )"),
            Self::MissingParen => f.write_str("missing closing )"),
            Self::MissingBracket => f.write_str("missing closing ]"),
            Self::TrailingBackslash => f.write_str("trailing backslash at its end"),
            Self::NamedGroup(part) => write!(f, "invalid named capture: `{part}`"),
            Self::GroupSyntax(part) => {
                write!(f, "invalid or unsupported Perl syntax: `{part}` (RE2 has no look-around)")
            }
            Self::Escape(part) => write!(f, "invalid escape sequence: `{part}`"),
            Self::ClassRange(part) => write!(f, "invalid character class range: `{part}`"),
            Self::NestedRepeat(part) => write!(f, "invalid nested repetition operator: `{part}`"),
            Self::RepeatCount(part) => write!(f, "invalid repeat count: `{part}`"),
            Self::NothingToRepeat(part) => {
                write!(f, "missing argument to repetition operator: `{part}`")
            }
        }
    }
}

#[cfg(test)]
mod tests;
