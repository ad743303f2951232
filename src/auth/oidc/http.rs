//! Requests to the provider: only TLS, no redirects, no proxy from the environment, no internal addresses except those
//! in `settings.outgoing.allow`, and responses of limited size.

use super::{EndpointError, OidcError};
use reqwest::{Client, ClientBuilder, RequestBuilder, Url};
use rustls::ClientConfig;
use serde::de::DeserializeOwned;
use std::{net::IpAddr, time::Duration};
use watchkeep_base::http_client;
use watchkeep_egress::outgoing::{Guard, Lookup};

const TIMEOUT: Duration = Duration::from_secs(10);
pub(super) const MAX_BYTES: usize = 1 << 20;

/// The HTTP client for the provider, with the current settings.
pub(super) struct Http {
    /// The CA in the settings; `None` = the default roots.
    ca: Option<ClientConfig>,
    guard: Guard,
    lookup: Lookup,
}

impl Http {
    pub(super) fn new(ca: Option<&str>, guard: Guard, lookup: Lookup) -> Result<Self, OidcError> {
        let ca = ca.map(http_client::config_for).transpose();
        let ca = ca.map_err(|error| OidcError::Settings(format!("ca: {error}")))?;
        Ok(Self { ca, guard, lookup })
    }

    /// Parses a URL and checks that it may be requested: `https`, or `http` to an allowed loopback address.
    pub(super) fn url(&self, endpoint: &'static str, text: &str) -> Result<Url, OidcError> {
        let refused = |source| OidcError::Endpoint { endpoint, source };
        let url = Url::parse(text).map_err(|error| refused(EndpointError::Url(error)))?;
        let host = url.host_str().unwrap_or_default();
        let literal = host.trim_matches(['[', ']']).parse::<IpAddr>().ok();
        self.guard
            .check_literal_address(&url)
            .map_err(|error| refused(EndpointError::Blocked(error)))?;
        match url.scheme() {
            "https" if !host.is_empty() => Ok(url),
            "http" if literal.is_some_and(|ip| ip.is_loopback()) => Ok(url),
            _ => Err(refused(EndpointError::NotHttps)),
        }
    }

    pub(super) fn client(&self, url: &Url) -> Result<Client, OidcError> {
        let set = |builder: ClientBuilder| builder.timeout(TIMEOUT);
        let client = self.guard.client(url, &self.lookup, self.ca.clone(), set);
        client.map_err(OidcError::Client)
    }

    /// Sends the request and parses the JSON response.
    pub(super) async fn json<T: DeserializeOwned>(
        &self,
        endpoint: &'static str,
        request: RequestBuilder,
    ) -> Result<T, OidcError> {
        let unreachable = |error: reqwest::Error| OidcError::Unreachable {
            endpoint,
            source: error.without_url(),
        };
        let refused = |source| OidcError::Endpoint { endpoint, source };
        let mut response =
            request.header("accept", "application/json").send().await.map_err(unreachable)?;
        let status = response.status();
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(unreachable)? {
            if body.len() + chunk.len() > MAX_BYTES {
                return Err(refused(EndpointError::TooLarge));
            }
            body.extend_from_slice(&chunk);
        }
        if !status.is_success() {
            return Err(refused(EndpointError::Status { status, suffix: error_of(&body) }));
        }
        serde_json::from_slice(&body).map_err(|error| refused(EndpointError::Json(error)))
    }
}

/// The `error` code of RFC 6749, 5.2. Unlike the description, it cannot repeat anything that we sent.
fn error_of(body: &[u8]) -> String {
    let body: serde_json::Value = serde_json::from_slice(body).unwrap_or_default();
    let word = body["error"].as_str().unwrap_or_default();
    let word: String = word.chars().filter(char::is_ascii_graphic).take(80).collect();
    if word.is_empty() { word } else { format!(" ({word})") }
}
