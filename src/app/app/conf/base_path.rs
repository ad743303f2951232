//! The path prefix of the portal, for running it behind a reverse proxy.

use serde::Deserialize;
use watchkeep_web::router;

/// `/` or `/monitor/`: with a slash at both ends.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct BasePath(String);

impl Default for BasePath {
    fn default() -> Self {
        Self("/".into())
    }
}

/// Why a text cannot be the portal's path prefix.
#[derive(Debug, thiserror::Error)]
pub enum InvalidBasePath {
    #[error("`{0}` is not a path like /monitor")]
    Malformed(String),
    #[error("`{0}` is a path of Watchkeep's own: choose another one")]
    Reserved(String),
}

impl TryFrom<String> for BasePath {
    type Error = InvalidBasePath;
    fn try_from(text: String) -> Result<Self, InvalidBasePath> {
        let path = text.trim_matches('/');
        if path.is_empty() {
            return Ok(Self::default());
        }
        let is_plain = |part: &str| {
            let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte);
            !part.is_empty() && !part.starts_with('.') && part.bytes().all(plain)
        };
        if !text.starts_with('/') || !path.split('/').all(is_plain) {
            return Err(InvalidBasePath::Malformed(text));
        }
        if router::is_own(&format!("/{path}")) {
            return Err(InvalidBasePath::Reserved(text));
        }
        Ok(Self(format!("/{path}/")))
    }
}

impl BasePath {
    /// With a slash at both ends.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// For appending to an address: empty, or `/monitor`.
    #[must_use]
    pub fn without_trailing_slash(&self) -> &str {
        self.0.trim_end_matches('/')
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slashes_are_added_and_invalid_paths_are_refused() {
        let read = |text: &str| BasePath::try_from(text.to_owned());
        for (text, path) in
            [("", "/"), ("/", "/"), ("/monitor", "/monitor/"), ("/a/b-c/", "/a/b-c/")]
        {
            assert_eq!(read(text).unwrap().as_str(), path);
        }
        for text in [
            "monitor", "/a b", "/a//b", "/..", "/a/../b", "/{x}", "/a?b", "/api", "/ack", "/help/x",
        ] {
            assert!(read(text).is_err(), "{text}");
        }
    }
}
