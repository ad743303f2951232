//! Why a region cannot be asked, in words for whoever can do something about it.

use http::StatusCode;
use std::fmt;
use watchkeep_base::error_chain::{ErrorChain, find};
use watchkeep_egress::outgoing::{BlockedAddress, ResolveError};

/// Code of all of them; its page is in `web`.
pub const CODE: &str = "WK-3050";

/// What it comes down to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Meaning {
    /// The secret here holds no API token.
    Secret,
    /// The region does not take the token.
    Token,
    /// The token's role may not read there.
    Role,
    /// The address is one of this cluster's insides.
    Inside,
    /// The name of the server cannot be resolved.
    Name,
    /// The server is of another cluster than the token.
    Certificate,
    /// No answer in time.
    Late,
    /// No connection.
    Silent,
    /// An answer that no Watchkeep gives, or that it is out of order.
    Broken,
}

impl Meaning {
    /// As programs see it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Secret => "secret",
            Self::Token => "token",
            Self::Role => "role",
            Self::Inside => "inside",
            Self::Name => "name",
            Self::Certificate => "certificate",
            Self::Late => "late",
            Self::Silent => "silent",
            Self::Broken => "broken",
        }
    }

    /// What is wrong, and what to do about it.
    #[must_use]
    pub const fn words(self) -> &'static str {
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
            Self::Inside => {
                "its address is not allowed; an admin can allow it in `settings.outgoing.allow`"
            }
            Self::Name => "the name of its server cannot be resolved",
            Self::Certificate => {
                "the server is not of the cluster that made the token, or has a certificate for \
                 another name"
            }
            Self::Late => "no answer in time",
            Self::Silent => "no connection",
            Self::Broken => "its answer cannot be used",
        }
    }
}

/// Why a region cannot be asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct Trouble {
    /// What it comes down to.
    pub meaning: Meaning,
    /// What was seen, and where.
    pub said: String,
    /// Where it has refused a change: the path and the message of each mistake.
    pub mistakes: Vec<(String, String)>,
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.said.as_str() {
            "" => f.write_str(self.meaning.words()),
            said => write!(f, "{} ({said})", self.meaning.words()),
        }
    }
}

impl Trouble {
    pub(super) fn new(meaning: Meaning, said: impl Into<String>) -> Self {
        Self { meaning, said: said.into(), mistakes: Vec::new() }
    }

    /// Of a server that gave no answer.
    pub(super) fn of_error(server: &str, error: reqwest::Error) -> Self {
        let error = error.without_url();
        if let Some(refused) = find::<BlockedAddress>(&error) {
            return Self::new(Meaning::Inside, refused.0.to_string());
        }
        let said = ErrorChain(&error).to_string();
        let meaning = if find::<ResolveError>(&error).is_some() {
            Meaning::Name
        } else if said.contains("certificate") {
            Meaning::Certificate
        } else if error.is_timeout() {
            Meaning::Late
        } else {
            Meaning::Silent
        };
        Self::new(meaning, format!("{server}: {said}"))
    }

    /// Of an answer that is none; `None` = it is good.
    pub(super) fn of_status(server: &str, status: StatusCode) -> Option<Self> {
        let meaning = match status {
            StatusCode::UNAUTHORIZED => Meaning::Token,
            StatusCode::FORBIDDEN => Meaning::Role,
            status if status.is_success() => return None,
            _ => Meaning::Broken,
        };
        Some(Self::new(meaning, format!("{server}: {status}")))
    }

    /// With the region's own words.
    pub(super) fn explained(mut self, words: &str) -> Self {
        if !words.is_empty() {
            self.said.push_str(": ");
            self.said.push_str(words);
        }
        self
    }

    /// Whether another server of the region may do better.
    pub(super) const fn is_of_server(&self) -> bool {
        !matches!(self.meaning, Meaning::Secret | Meaning::Token | Meaning::Role)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_status_means_is_said_with_what_to_do() {
        let said = |status: u16| {
            let status = StatusCode::from_u16(status).unwrap();
            Trouble::of_status("https://eu", status).map(|it| it.to_string())
        };
        assert_eq!(said(200), None);
        let token = said(401).unwrap();
        assert!(
            token.contains("refuses the token")
                && token.ends_with("(https://eu: 401 Unauthorized)")
        );
        assert!(said(403).unwrap().contains("role"));
        assert!(said(308).unwrap().contains("cannot be used"));
    }
}
