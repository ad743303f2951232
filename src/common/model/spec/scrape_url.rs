//! Metrics that are scraped at a URL, and not at `/metrics` of an address.

use super::{BasicLogin, TokenLogin};
use crate::label::{Labels, is_label_name};
use percent_encoding::percent_decode_str;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How the URLs of a target are requested.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScrapeOptions {
    /// A user name and password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basic_auth: Option<BasicLogin>,
    /// A token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorization: Option<TokenLogin>,
    /// Certificates of the site's authority, as PEM text. None = the public authorities.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// Any certificate is accepted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub insecure_skip_verify: bool,
}

/// A URL in the parts that Prometheus wants.
#[derive(Debug, PartialEq, Eq)]
pub struct ScrapeUrl {
    /// `host:port`, not yet validated.
    pub server: String,
    /// For the scheme, the path and the parameters.
    pub labels: Labels,
}

impl ScrapeUrl {
    /// # Errors
    /// What is wrong with it, without its text, which may have a password.
    pub fn parse(url: &str) -> Result<Self, &'static str> {
        let (scheme, rest, default_port) = match url.split_once("://") {
            Some(("http", rest)) => ("http", rest, 80),
            Some(("https", rest)) => ("https", rest, 443),
            _ => return Err("must be a URL, such as https://app.example/metrics"),
        };
        if rest.contains(|c: char| c == '#' || c.is_whitespace() || c.is_control()) {
            return Err("must have neither spaces nor `#`");
        }
        let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
        let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let path = if path.len() < 2 { "/metrics" } else { path };
        let mut labels = Labels::from([
            ("__scheme__".to_owned(), scheme.to_owned()),
            ("__metrics_path__".to_owned(), decode(path)),
        ]);
        for parameter in query.replace('+', " ").split('&').filter(|it| !it.is_empty()) {
            let (name, value) = parameter.split_once('=').unwrap_or((parameter, ""));
            let label = format!("__param_{name}");
            // Prometheus takes an empty label for a missing one.
            let is_valid = is_label_name(&label) && !name.is_empty() && !value.is_empty();
            if !is_valid || labels.insert(label, decode(value)).is_some() {
                return Err(
                    "each parameter needs a value, and a name of its own from letters, digits and `_`",
                );
            }
        }
        let has_port = authority.contains(':') && !authority.ends_with(']');
        let server =
            if has_port { authority.to_owned() } else { format!("{authority}:{default_port}") };
        Ok(Self { server, labels })
    }
}

fn decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_is_split_for_prometheus() {
        for (url, server, values) in [
            ("http://app", "app:80", "/metrics http"),
            ("https://[fd00::1]/", "[fd00::1]:443", "/metrics https"),
            ("https://app:8443/a%20b/c?format=x+y%26z", "app:8443", "/a b/c x y&z https"),
            ("http://app?to=/a", "app:80", "/metrics /a http"),
        ] {
            let parsed = ScrapeUrl::parse(url).unwrap();
            assert_eq!(parsed.server, server);
            assert_eq!(Vec::from_iter(parsed.labels.into_values()).join(" "), values);
        }
        for wrong in
            ["app:80", "ftp://a", "http://a/#b", "http://a?b", "http://a?b=1&b=2", "http://a?b[]=1"]
        {
            assert!(ScrapeUrl::parse(wrong).is_err(), "{wrong}");
        }
    }
}
