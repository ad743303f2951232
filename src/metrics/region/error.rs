//! Why a region cannot be queried, with advice on what to do.

use http::StatusCode;
use std::fmt;
use watchkeep_base::error_chain::{ErrorChain, find};
use watchkeep_egress::outgoing::{BlockedAddress, ResolveError};

/// The fault code for all of these errors; its help page is in `web`.
pub const CODE: &str = "WK-3050";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErrorKind {
    /// The secret holds no API token.
    Secret,
    /// The region rejects the token.
    Token,
    /// The token's role is too low.
    Role,
    /// The address is internal to this cluster.
    Blocked,
    /// The name of the server cannot be resolved.
    Name,
    /// The server belongs to a different cluster than the token.
    Certificate,
    /// Timed out.
    Timeout,
    /// No connection.
    Unreachable,
    /// The response is not from Watchkeep, or reports a server error.
    Broken,
}

impl ErrorKind {
    /// The name used in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Secret => "secret",
            Self::Token => "token",
            Self::Role => "role",
            Self::Blocked => "inside",
            Self::Name => "name",
            Self::Certificate => "certificate",
            Self::Timeout => "late",
            Self::Unreachable => "silent",
            Self::Broken => "broken",
        }
    }

    /// What is wrong, and what to do about it.
    #[must_use]
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Secret => {
                "its secret holds no API token: make one in the region with `watchkeep token new \
                 --name centre --role viewer` and set it here with `watchkeep secret set`"
            }
            Self::Token => {
                "it refuses the token, which was revoked, has expired, or is another cluster's: make a \
                 new one there and set it here with `watchkeep secret set`"
            }
            Self::Role => "the role of the token is too low there: it needs `viewer`, everywhere",
            Self::Blocked => {
                "its address is not allowed; an admin can allow it in `settings.outgoing.allow`"
            }
            Self::Name => "the name of its server cannot be resolved",
            Self::Certificate => {
                "the server is not of the cluster that made the token, or has a certificate for \
                 another name"
            }
            Self::Timeout => "no answer in time",
            Self::Unreachable => "no connection",
            Self::Broken => "its answer cannot be used",
        }
    }
}

/// Why a region cannot be queried.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct RegionError {
    pub kind: ErrorKind,
    /// The server and the underlying error.
    pub detail: String,
    /// The status of the response, if there was one.
    pub status: Option<StatusCode>,
    /// For a refused change, the path and message of each validation error.
    pub validation_errors: Vec<(String, String)>,
}

impl fmt::Display for RegionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.detail.as_str() {
            "" => f.write_str(self.kind.advice()),
            detail => write!(f, "{} ({detail})", self.kind.advice()),
        }
    }
}

impl RegionError {
    pub(super) fn new(kind: ErrorKind, detail: impl Into<String>) -> Self {
        Self { kind, detail: detail.into(), status: None, validation_errors: Vec::new() }
    }

    /// For a request that got no response.
    pub(super) fn of_error(server: &str, error: reqwest::Error) -> Self {
        let error = error.without_url();
        if let Some(refused) = find::<BlockedAddress>(&error) {
            return Self::new(ErrorKind::Blocked, refused.0.to_string());
        }
        let detail = ErrorChain(&error).to_string();
        let kind = if find::<ResolveError>(&error).is_some() {
            ErrorKind::Name
        } else if detail.contains("certificate") {
            ErrorKind::Certificate
        } else if error.is_timeout() {
            ErrorKind::Timeout
        } else {
            ErrorKind::Unreachable
        };
        Self::new(kind, format!("{server}: {detail}"))
    }

    /// For an error status; `None` on success.
    pub(super) fn of_status(server: &str, status: StatusCode) -> Option<Self> {
        let kind = match status {
            StatusCode::UNAUTHORIZED => ErrorKind::Token,
            StatusCode::FORBIDDEN => ErrorKind::Role,
            status if status.is_success() => return None,
            _ => ErrorKind::Broken,
        };
        Some(Self { status: Some(status), ..Self::new(kind, format!("{server}: {status}")) })
    }

    /// Appends the region's own message.
    pub(super) fn with_message(mut self, message: &str) -> Self {
        if !message.is_empty() {
            self.detail.push_str(": ");
            self.detail.push_str(message);
        }
        self
    }

    /// Whether another server of the region might succeed.
    pub(super) const fn is_server_specific(&self) -> bool {
        !matches!(self.kind, ErrorKind::Secret | ErrorKind::Token | ErrorKind::Role)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_errors_include_advice() {
        let detail = |status: u16| {
            let status = StatusCode::from_u16(status).unwrap();
            RegionError::of_status("https://eu", status).map(|it| it.to_string())
        };
        assert_eq!(detail(200), None);
        let token = detail(401).unwrap();
        assert!(
            token.contains("refuses the token")
                && token.ends_with("(https://eu: 401 Unauthorized)")
        );
        assert!(detail(403).unwrap().contains("role"));
        assert!(detail(308).unwrap().contains("cannot be used"));
    }
}
