//! Errors in declarations, with their paths and positions.

use super::code::Code;
use serde::Serialize;
use std::fmt;
use watchkeep_model::resource::Key;

/// One error in a declaration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FieldError {
    /// `rule-group/web/spec/rules/0/expr`; `document/2/…` where the object has no name.
    pub path: String,
    /// Which rule it breaks.
    pub code: Code,
    /// What is wrong and how to fix it.
    pub message: String,
    /// Line in the text that was sent, from 1, where that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// Column in that line, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub column: Option<u32>,
}

impl FieldError {
    /// An error without a position in a text.
    pub fn new(path: impl Into<String>, code: Code, message: impl Into<String>) -> Self {
        Self { path: path.into(), code, message: message.into(), line: None, column: None }
    }
}

impl fmt::Display for FieldError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.line, self.column) {
            (Some(line), Some(column)) => write!(f, "line {line}, column {column}: ")?,
            (Some(line), None) => write!(f, "line {line}: ")?,
            _ => {}
        }
        if !self.path.is_empty() {
            write!(f, "{}: ", self.path)?;
        }
        write!(f, "{} ({})", self.message, self.code.as_str())
    }
}

/// The first few names of a list, and how many follow.
#[must_use]
pub fn some_of(names: &[&str]) -> String {
    const MAX_NAMED: usize = 10;
    match names.split_at_checked(MAX_NAMED) {
        Some((first, rest)) if !rest.is_empty() => {
            format!("{} and {} more", first.join(", "), rest.len())
        }
        _ => names.join(", "),
    }
}

/// Gathers the errors of one object; paths are given relative to its spec.
pub(super) struct Findings {
    base: String,
    spec: String,
    errors: Vec<FieldError>,
}

impl Findings {
    pub(super) fn of(key: &Key) -> Self {
        Self { base: key.to_string(), spec: format!("{key}/spec"), errors: Vec::new() }
    }

    /// For a part that is checked on its own. Paths are relative to it.
    pub(super) fn alone() -> Self {
        Self { base: String::new(), spec: String::new(), errors: Vec::new() }
    }

    /// Records an error at `path` below the spec, for instance `rules/0/expr`.
    pub(super) fn spec(&mut self, path: impl fmt::Display, code: Code, message: impl Into<String>) {
        let path = path.to_string();
        self.shape(path.trim_start_matches('/'), code, message.into());
    }

    /// Records a deserialization error. An empty path is the spec itself.
    pub(super) fn shape(&mut self, path: &str, code: Code, message: String) {
        let separator = if path.is_empty() || self.spec.is_empty() { "" } else { "/" };
        let path = format!("{}{separator}{path}", self.spec);
        self.errors.push(FieldError::new(path, code, message));
    }

    /// Records an error at `path` below the object, for instance `name`.
    pub(super) fn object(&mut self, path: &str, code: Code, message: impl Into<String>) {
        self.errors.push(FieldError::new(format!("{}/{path}", self.base), code, message));
    }

    /// Notes the error of a check that failed.
    pub(super) fn check(
        &mut self,
        path: impl fmt::Display,
        code: Code,
        outcome: Result<(), impl fmt::Display>,
    ) {
        if let Err(error) = outcome {
            self.spec(path, code, error.to_string());
        }
    }

    pub(super) fn into_errors(self) -> Vec<FieldError> {
        self.errors
    }
}
