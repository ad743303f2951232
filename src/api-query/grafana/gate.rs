//! The first thing that a request to Grafana meets: who is it from, and does it come from Grafana's own pages?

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
use watchkeep_protocol::codes;
use watchkeep_web::{AppState, auth, context, error::Problem, language};

/// What no address of Grafana has, and what it could take for another one than we do.
const ODD: [&str; 10] = ["//", "/./", "/../", "\\", ";", "%25", "%2e", "%2f", "%5c", "%00"];

#[derive(Clone)]
struct Gate {
    state: AppState,
    paths: Router,
}

/// The service of the port.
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
    let reader = is_page.then(|| language::of_response(&parts.headers));
    let mut answer = match admit(&gate.state, &mut parts) {
        Ok(()) => {
            let Ok(answer) = gate.paths.oneshot(Request::from_parts(parts, body)).await;
            answer
        }
        Err(problem) if is_page && problem.status == StatusCode::UNAUTHORIZED => {
            match link::sign_in(&gate.state, &parts) {
                Some(there) => return Redirect::to(&there).into_response(),
                None => problem.into_response(),
            }
        }
        Err(problem) => problem.into_response(),
    };
    match answer.extensions_mut().remove::<Problem>() {
        Some(problem) => told(&problem, reader),
        None => answer,
    }
}

/// Puts a [`Visitor`] to the request, and its path into the one form that is judged and passed on.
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
    parts.uri = plain(&parts.uri)?;
    parts.extensions.insert(visitor);
    Ok(())
}

/// Path and query, without a slash at the end: to Grafana it is the same address.
fn plain(uri: &Uri) -> Result<Uri, Problem> {
    let path = uri.path();
    let lower = path.to_ascii_lowercase();
    let is_odd = ODD.iter().any(|odd| lower.contains(odd));
    if is_odd || !path.starts_with('/') || path.ends_with("/.") || path.ends_with("/..") {
        return Err(Problem::malformed("this is not an address of Grafana"));
    }
    let path = path.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(path);
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    format!("{path}{query}").parse().map_err(|_| Problem::malformed("this is not an address"))
}

/// Whether a browser wants to show what comes back.
pub(super) fn is_page(parts: &Parts) -> bool {
    let accept = parts.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    auth::is_safe(&parts.method) && accept.is_some_and(|accept| accept.contains("text/html"))
}

/// A problem as Grafana's pages show it, or as text for a reader where there is no page yet.
fn told(problem: &Problem, reader: Option<Language>) -> Response {
    let (status, code) = (problem.status, problem.code);
    match &problem.log {
        Some(cause) => tracing::error!(code, %cause, "a request to Grafana failed"),
        None => tracing::debug!(code, detail = %problem.detail, "a request to Grafana was refused"),
    }
    let Some(language) = reader else {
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
    let mut answer = (status, text).into_response();
    if status == StatusCode::SERVICE_UNAVAILABLE {
        // It may be on its way from one node to another.
        answer.headers_mut().insert(header::REFRESH, HeaderValue::from_static("5"));
    }
    answer
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_one_form() {
        let plain = |text: &str| plain(&text.parse().unwrap()).map(|uri| uri.to_string()).ok();
        assert_eq!(plain("/"), Some("/".into()));
        assert_eq!(plain("/api/folders/?a=%2F..;"), Some("/api/folders?a=%2F..;".into()));
        assert_eq!(plain("/d/x/%E4%B8%BB"), Some("/d/x/%E4%B8%BB".into()));
        for odd in ["/a/../b", "/a/..", "//a", "/a//", "/%2E%2e/b", "/a%2fb", "/a%252fb", "/a;b"] {
            assert_eq!(plain(odd), None, "{odd}");
        }
    }
}
