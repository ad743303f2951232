//! The portal's URL, as the client addresses it.

use super::{AppState, proxies::Scheme};
use axum::http::{HeaderMap, Uri, header};

/// `https://mon1:8420/`, with the base path; `None` where the request names no host.
pub fn own_url(
    state: &AppState,
    scheme: Option<Scheme>,
    uri: &Uri,
    headers: &HeaderMap,
) -> Option<String> {
    let host = headers.get(header::HOST).and_then(|value| value.to_str().ok());
    let host = host.or_else(|| uri.authority().map(|authority| authority.as_str()));
    let host = host.filter(|host| host.parse::<axum::http::uri::Authority>().is_ok())?;
    let own = if state.settings().tls { Scheme::Https } else { Scheme::Http };
    let scheme = scheme.unwrap_or(own).as_str();
    Some(format!("{scheme}://{host}{}", state.settings().base_path))
}
