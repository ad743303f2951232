//! Errors on the paths of other programs' APIs, in the format that the clients of those programs parse.

use crate::{consul_compat, error::Problem};
use axum::{
    body::Body,
    http::{HeaderValue, StatusCode, header},
    response::Response,
};
use serde_json::{Value, json};
use watchkeep_model::language::Language;

/// How the errors of a path are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErrorFormat {
    /// Our own problem document.
    Problem,
    /// Plain text.
    Consul,
    /// `status`, `errorType` and `error`, beside the other fields of the problem document.
    Prometheus,
    /// A JSON string.
    Alertmanager,
}

impl ErrorFormat {
    #[must_use]
    pub fn of(path: &str) -> Self {
        [
            (consul_compat::PREFIX, Self::Consul),
            ("/prometheus/api/", Self::Prometheus),
            ("/prometheus/regions/", Self::Prometheus),
            ("/alertmanager/api/", Self::Alertmanager),
        ]
        .into_iter()
        .find_map(|(prefix, format)| path.starts_with(prefix).then_some(format))
        .unwrap_or(Self::Problem)
    }
}

pub(crate) fn response(
    problem: Problem,
    path: &str,
    request_id: &str,
    language: Language,
) -> Response {
    let (status, body) = match ErrorFormat::of(path) {
        ErrorFormat::Problem => return problem.into_full_response(path, request_id, language),
        ErrorFormat::Consul => return consul_compat::error_response(&problem),
        ErrorFormat::Prometheus => {
            let mut body = json!(problem.body(path, request_id, language));
            body["status"] = "error".into();
            body["errorType"] = prometheus_error_type(problem.status).into();
            body["error"] = message(&problem).into();
            (problem.status, body)
        }
        // amtool prints the message of a 400, and only the number of a 422.
        ErrorFormat::Alertmanager if problem.status == StatusCode::UNPROCESSABLE_ENTITY => {
            (StatusCode::BAD_REQUEST, Value::from(message(&problem)))
        }
        ErrorFormat::Alertmanager => (problem.status, Value::from(message(&problem))),
    };
    // This keeps headers such as `Retry-After`.
    let mut response = problem.into_full_response(path, request_id, language);
    *response.status_mut() = status;
    *response.body_mut() = Body::from(body.to_string());
    let json = HeaderValue::from_static("application/json");
    response.headers_mut().insert(header::CONTENT_TYPE, json);
    response
}

/// The whole problem on one line.
fn message(problem: &Problem) -> String {
    // The detail of a single error repeats it.
    let errors = if problem.errors.len() > 1 { &problem.errors[..] } else { &[] };
    let errors = errors.iter().map(|item| format!("{}: {}", item.path, item.message));
    let parts: Vec<String> = [problem.detail.clone()].into_iter().chain(errors).collect();
    format!("{} ({})", parts.join("; "), problem.code)
}

const fn prometheus_error_type(status: StatusCode) -> &'static str {
    match status.as_u16() {
        404 => "not_found",
        503 => "unavailable",
        500.. => "internal",
        _ => "bad_data",
    }
}
