//! The outermost middleware: gives every request an id, resolves the client's address behind trusted proxies, writes
//! problem documents with that id, and catches panics.

use super::{
    AppState, auth::RemoteAddress, error::Problem, guard::AuthenticatedMarker, language,
    proxies::Scheme,
};
use crate::origin::RequestId;
use axum::{
    extract::{Request, State},
    http::{HeaderName, HeaderValue, StatusCode, header},
    middleware::Next,
    response::Response,
};
use futures_util::FutureExt as _;
use std::panic::AssertUnwindSafe;
use watchkeep_base::unguessable;

/// The log index that a response reflects.
pub const INDEX: HeaderName = HeaderName::from_static("x-wk-index");
/// Half a year.
const HSTS: &str = "max-age=15552000";
const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");

pub async fn context(State(state): State<AppState>, mut request: Request, next: Next) -> Response {
    let request_id = unguessable::text::<12>();
    request.extensions_mut().insert(RequestId(request_id.as_str().into()));
    let path = crate::router::without_secret(request.uri().path()).to_owned();
    let method = request.method().clone();
    let is_api = path.starts_with("/api/") || path.starts_with("/v1/");
    let language = language::of_response(request.headers());
    apply_forwarded_headers(&state, &mut request);
    let mut response = match check_single_host(&request) {
        Err(problem) => problem.into_full_response(&path, &request_id, language),
        Ok(()) => match AssertUnwindSafe(next.run(request)).catch_unwind().await {
            Ok(response) => response,
            Err(_) => {
                let mut empty = Response::new(axum::body::Body::empty());
                empty.extensions_mut().insert(Problem::internal("a handler panicked"));
                empty
            }
        },
    };
    let authenticated = response.extensions_mut().remove::<AuthenticatedMarker>().is_some();
    if let Some(problem) = response.extensions_mut().remove::<Problem>() {
        log(&problem, &method, &path, &request_id);
        let allow = response.headers_mut().remove(header::ALLOW);
        response = crate::error_format::response(problem, &path, &request_id, language);
        if let Some(allow) = allow {
            response.headers_mut().insert(header::ALLOW, allow);
        }
    }
    add_headers(&state, is_api, authenticated, &request_id, &mut response);
    response
}

/// Replaces the request's address and scheme by those that a trusted proxy reports.
fn apply_forwarded_headers(state: &AppState, request: &mut Request) {
    let Some(RemoteAddress(peer)) = request.extensions().get().copied() else { return };
    let proxies = &state.settings().proxies;
    let source = proxies.source(peer, request.headers());
    let scheme = proxies.scheme(peer, request.headers());
    request.extensions_mut().insert(RemoteAddress(source));
    // A connection with our own TLS is https, whatever the header says.
    if let (Some(scheme), Some(Scheme::Http)) = (scheme, request.extensions().get()) {
        request.extensions_mut().insert(scheme);
    }
}

/// Refuses two Host headers: a proxy may have checked a different one than we would use.
fn check_single_host(request: &Request) -> Result<(), Problem> {
    match request.headers().get_all(header::HOST).iter().count() {
        0 | 1 => Ok(()),
        _ => Err(Problem::malformed("the request has more than one Host header")),
    }
}

fn log(problem: &Problem, method: &axum::http::Method, path: &str, request_id: &str) {
    let code = problem.code;
    let status = problem.status.as_u16();
    if problem.status == StatusCode::INTERNAL_SERVER_ERROR {
        let cause = problem.log.as_deref().unwrap_or_default();
        tracing::error!(code, %method, path, request_id, cause, "request failed");
    } else {
        let detail = problem.detail.as_str();
        tracing::debug!(code, status, %method, path, request_id, detail, "request refused");
    }
}

fn add_headers(
    state: &AppState,
    is_api: bool,
    authenticated: bool,
    request_id: &str,
    response: &mut Response,
) {
    let headers = response.headers_mut();
    if let Ok(id) = HeaderValue::from_str(request_id) {
        headers.insert(REQUEST_ID, id);
    }
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.entry(header::REFERRER_POLICY).or_insert(HeaderValue::from_static("same-origin"));
    if state.settings().hsts {
        headers.insert(header::STRICT_TRANSPORT_SECURITY, HeaderValue::from_static(HSTS));
    }
    if !is_api {
        return;
    }
    headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    // The index reveals how much is written, so only authenticated clients get it.
    if authenticated && let Ok(deps) = state.deps() {
        let applied = deps.store.raft().borrow().applied;
        headers.entry(INDEX).or_insert(HeaderValue::from(applied));
    }
}
