//! Tokens and errors on `/v1`, in the formats of Consul's API.

use crate::error::Problem;
use axum::{
    body::Body,
    extract::Query,
    http::{HeaderValue, StatusCode, header, request::Parts},
    response::Response,
};

/// The path prefix of Consul's API.
pub const PREFIX: &str = "/v1/";

/// The token of a request on `/v1`: from the header, or from the query string as older clients send it.
pub fn token(parts: &Parts) -> Option<String> {
    if !parts.uri.path().starts_with(PREFIX) {
        return None;
    }
    let header = parts.headers.get("x-consul-token").and_then(|value| value.to_str().ok());
    let query = || {
        let pairs = Query::<Vec<(String, String)>>::try_from_uri(&parts.uri).ok()?.0;
        pairs.into_iter().find_map(|(name, value)| (name == "token").then_some(value))
    };
    header.map(str::to_owned).or_else(query).filter(|token| !token.is_empty())
}

/// A problem as Consul would report it. Clients match on its text and status.
pub(crate) fn error_response(problem: &Problem) -> Response {
    let is_refused = matches!(problem.status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN);
    let (status, text) = match is_refused {
        true => (StatusCode::FORBIDDEN, format!("Permission denied: {}", problem.detail)),
        false => (problem.status, problem.detail.clone()),
    };
    let more = problem.errors.iter().map(|item| format!("\n{}: {}", item.path, item.message));
    let mut response = Response::new(Body::from(text + &more.collect::<String>()));
    *response.status_mut() = status;
    let text = HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(header::CONTENT_TYPE, text);
    response
}
