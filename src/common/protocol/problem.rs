//! Problem documents (RFC 9457).

use serde::{Deserialize, Serialize};

/// One error in a declared object.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ProblemItem {
    /// Where: `rule-group/web/spec/rules/0/expr`.
    pub path: String,
    /// Stable code, `WK-1234`.
    pub code: String,
    /// What is wrong.
    pub message: String,
    /// Line in the submitted text, from 1, if known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    /// Column in that line, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub column: Option<u32>,
}

impl ProblemItem {
    /// An item without a line and column.
    #[must_use]
    pub fn new(path: impl Into<String>, code: &str, message: impl Into<String>) -> Self {
        let path = path.into();
        let message = message.into();
        Self { path, code: code.into(), message, line: None, column: None }
    }
}

/// The body of an error response (RFC 9457).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[schema(as = Problem)]
pub struct ProblemBody {
    /// `/help/WK-1234`
    #[serde(rename = "type")]
    pub kind: String,
    /// One line, the same for all problems of this code; in the language of `Accept-Language`.
    pub title: String,
    /// HTTP status.
    pub status: u16,
    /// What went wrong with this request.
    pub detail: String,
    /// Path of the request.
    pub instance: String,
    /// Stable code, `WK-1234`.
    pub code: String,
    /// What to do about it; in the language of `Accept-Language`.
    pub hint: String,
    /// The individual errors, if there are several.
    #[serde(default)]
    pub errors: Vec<ProblemItem>,
    /// Identifies this request in the log.
    pub request_id: String,
}
