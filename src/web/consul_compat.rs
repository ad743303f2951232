//! Tokens and errors as clients of Consul have them on `/v1`.

use crate::error::Problem;
use axum::{
    body::Body,
    extract::Query,
    http::{HeaderValue, StatusCode, header, request::Parts},
    response::Response,
};

/// Where all of it is.
pub const PREFIX: &str = "/v1/";

/// The token of a request on `/v1` as clients of Consul show it: in a header, older ones in the address.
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

/// A problem as Consul says it: clients look for its words and its status.
pub(crate) fn error_response(problem: &Problem) -> Response {
    let is_refused = matches!(problem.status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN);
    let (status, text) = match is_refused {
        true => (StatusCode::FORBIDDEN, format!("Permission denied: {}", problem.detail)),
        false => (problem.status, problem.detail.clone()),
    };
    let more = problem.errors.iter().map(|item| format!("\n{}: {}", item.path, item.message));
    let mut answer = Response::new(Body::from(text + &more.collect::<String>()));
    *answer.status_mut() = status;
    let text = HeaderValue::from_static("text/plain; charset=utf-8");
    answer.headers_mut().insert(header::CONTENT_TYPE, text);
    answer
}
