//! The entry of Grafana's port: authenticates each request, checks its origin, and normalises its path.

use super::{call::Visitor, link, paths};
use axum::{
    Json, Router,
    extract::{Request, State},
    http::{HeaderValue, StatusCode, Uri, header, request::Parts},
    middleware::from_fn_with_state,
    response::{IntoResponse as _, Redirect, Response},
};
use serde_json::json;
use std::sync::Arc;
use tower::ServiceExt as _;
use watchkeep_access::Via;
use watchkeep_model::{language::Language, spec::RoleName};
use watchkeep_text::codes;
use watchkeep_web::{AppState, auth, context, error::Problem, language};

/// Path fragments that Grafana never needs, and that it might decode differently from us.
const AMBIGUOUS: [&str; 10] = ["//", "/./", "/../", "\\", ";", "%25", "%2e", "%2f", "%5c", "%00"];

#[derive(Clone)]
struct Gate {
    state: AppState,
    paths: Router,
}

/// The service of Grafana's port.
pub fn router(state: &AppState) -> Router {
    let gate = Gate { state: state.clone(), paths: paths::router(state) };
    Router::new()
        .fallback(enter)
        .with_state(gate)
        .layer(from_fn_with_state(state.clone(), context::context))
}

async fn enter(State(gate): State<Gate>, request: Request) -> Response {
    let (mut parts, body) = request.into_parts();
    let is_page = is_page(&parts);
    let page_language = is_page.then(|| language::of_response(&parts.headers));
    let mut response = match admit(&gate.state, &mut parts) {
        Ok(()) => {
            let Ok(response) = gate.paths.oneshot(Request::from_parts(parts, body)).await;
            response
        }
        Err(problem) if is_page && problem.status == StatusCode::UNAUTHORIZED => {
            match link::sign_in(&gate.state, &parts) {
                Some(url) => return Redirect::to(&url).into_response(),
                None => problem.into_response(),
            }
        }
        Err(problem) => problem.into_response(),
    };
    match response.extensions_mut().remove::<Problem>() {
        Some(problem) => error_response(&problem, page_language),
        None => response,
    }
}

/// Adds a [`Visitor`] to the request, and normalises the path, so that the path that is checked is the one forwarded.
fn admit(state: &AppState, parts: &mut Parts) -> Result<(), Problem> {
    state.deps()?;
    let identity = auth::identify(state, parts)?;
    let mut identity = identity.ok_or_else(|| Problem::sign_in("sign in first"))?;
    if identity.via == Via::Session && !auth::is_safe(&parts.method) {
        auth::own_origin(parts)
            .map_err(|detail| Problem::new(StatusCode::FORBIDDEN, "WK-2023", detail))?;
    }
    identity.must_be_somewhere(RoleName::Viewer, "Grafana")?;
    identity.origin = Arc::new(watchkeep_web::origin::of(parts));
    let visitor = Visitor::new(state, parts, identity)?;
    parts.uri = normalise(&parts.uri)?;
    parts.extensions.insert(visitor);
    Ok(())
}

/// Refuses ambiguous paths, and removes a trailing slash, which Grafana ignores.
fn normalise(uri: &Uri) -> Result<Uri, Problem> {
    let path = uri.path();
    let lower = path.to_ascii_lowercase();
    let is_ambiguous = AMBIGUOUS.iter().any(|ambiguous| lower.contains(ambiguous));
    if is_ambiguous || !path.starts_with('/') || path.ends_with("/.") || path.ends_with("/..") {
        return Err(Problem::malformed("this is not an address of Grafana"));
    }
    let path = path.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(path);
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    format!("{path}{query}").parse().map_err(|_| Problem::malformed("this is not an address"))
}

/// Whether a browser is loading a page, as opposed to a script calling the API.
pub(super) fn is_page(parts: &Parts) -> bool {
    let accept = parts.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    auth::is_safe(&parts.method) && accept.is_some_and(|accept| accept.contains("text/html"))
}

/// A problem in the JSON that Grafana's pages show, or as plain text in `page_language` for a page load.
fn error_response(problem: &Problem, page_language: Option<Language>) -> Response {
    let status = problem.status;
    let code = problem.code;
    match &problem.log {
        Some(cause) => tracing::error!(code, %cause, "a request to Grafana failed"),
        None => tracing::debug!(code, detail = %problem.detail, "a request to Grafana was refused"),
    }
    let Some(language) = page_language else {
        let message = format!("{} ({code})", problem.detail);
        let body = json!({
            "kind": "Status",
            "apiVersion": "v1",
            "status": "Failure",
            "message": message,
            "code": status.as_u16(),
        });
        return (status, Json(body)).into_response();
    };
    let advice = codes::page(code).map_or("", |page| page.of(language).advice);
    let text = format!("Grafana: {} ({code})\n{advice}\n", problem.detail);
    let mut response = (status, text).into_response();
    if status == StatusCode::SERVICE_UNAVAILABLE {
        // Grafana may be moving to another node.
        response.headers_mut().insert(header::REFRESH, HeaderValue::from_static("5"));
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_normalised_or_refused() {
        let normalise =
            |text: &str| normalise(&text.parse().unwrap()).map(|uri| uri.to_string()).ok();
        assert_eq!(normalise("/"), Some("/".into()));
        assert_eq!(normalise("/api/folders/?a=%2F..;"), Some("/api/folders?a=%2F..;".into()));
        assert_eq!(normalise("/d/x/%E4%B8%BB"), Some("/d/x/%E4%B8%BB".into()));
        for ambiguous in
            ["/a/../b", "/a/..", "//a", "/a//", "/%2E%2e/b", "/a%2fb", "/a%252fb", "/a;b"]
        {
            assert_eq!(normalise(ambiguous), None, "{ambiguous}");
        }
    }
}
