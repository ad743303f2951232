//! This portal as whoever asks names it.

use super::{AppState, proxies::Scheme};
use axum::http::{HeaderMap, Uri, header};

/// `https://mon1:8420/`, with the base path; `None` where the request names no host.
pub fn own_url(
    front: &AppState,
    scheme: Option<Scheme>,
    uri: &Uri,
    headers: &HeaderMap,
) -> Option<String> {
    let host = headers.get(header::HOST).and_then(|value| value.to_str().ok());
    let host = host.or_else(|| uri.authority().map(|authority| authority.as_str()));
    let host = host.filter(|host| host.parse::<axum::http::uri::Authority>().is_ok())?;
    let own = if front.settings().tls { Scheme::Https } else { Scheme::Http };
    let scheme = scheme.unwrap_or(own).as_str();
    Some(format!("{scheme}://{host}{}", front.settings().base_path))
}
