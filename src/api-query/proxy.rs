//! `/prometheus/` and `/alertmanager/`: queries to a healthy replica with fail-over.
//!
//! The path must equal an entry of the program's own list as it is written, before any decoding, so that
//! `..`, `%2e`, `//` and the like never match. Only the headers named here pass in either
//! direction; cookies and Authorization never do. A call of somebody with a scope is written anew
//! from what `scope` makes of it, and the answer cut down.

mod scoped;

use axum::{
    extract::OriginalUri,
    http::{HeaderMap, HeaderName, Method, Request, StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::{MethodFilter, on},
};
use bytes::Bytes;
use serde::{Deserialize, de::DeserializeOwned};
use std::{borrow::Cow, collections::BTreeMap};
use utoipa::openapi::{HttpMethod, path::Operation};
use watchkeep_access::Policy;
use watchkeep_health::replica;
use watchkeep_model::spec::RoleName;
use watchkeep_observe::metadata::{self, Metric};
use watchkeep_render::{ALERTMANAGER, ComponentKind, PROMETHEUS, thresholds::link};
use watchkeep_scope::{
    paths::{self, Path, ResponseFilter},
    request::{Call, Form},
};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Raw, ScopedDeps},
    route::by_hand,
    router::GuardedRouter,
};

pub(crate) const POLICY: Policy = Policy::Within(RoleName::Viewer);
const PASS_IN: [HeaderName; 2] = [header::ACCEPT, header::CONTENT_TYPE];
const PASS_OUT: [HeaderName; 2] = [header::CONTENT_TYPE, header::RETRY_AFTER];

pub(crate) fn routes(mut router: GuardedRouter) -> GuardedRouter {
    for program in [&PROMETHEUS, &ALERTMANAGER] {
        let component = program.name();
        let path = format!("/{component}/{{*path}}");
        for (method, filter) in
            [(HttpMethod::Get, MethodFilter::GET), (HttpMethod::Post, MethodFilter::POST)]
        {
            if method == HttpMethod::Post && !program.api.iter().any(|path| path.form) {
                continue;
            }
            let verb = if method == HttpMethod::Get { "get" } else { "post" };
            let operation = move || operation(component, verb);
            let handler =
                move |opened: ScopedDeps, uri: OriginalUri, method: Method, headers, body| {
                    pass(program, opened, uri, method, headers, body)
                };
            let routes = by_hand(method, &path, operation, on(filter, handler));
            router = router.add(POLICY, routes);
        }
    }
    router
}

/// The metrics of the projects that are seen, with what their own targets say of them.
pub(super) async fn own_metrics(deps: &Deps) -> Result<BTreeMap<String, Metric>, Problem> {
    let (described, named) = tokio::try_join!(
        own(deps, "/api/v1/metadata", Some("limit_per_metric=1")),
        own(deps, "/api/v1/label/__name__/values", None),
    )?;
    Ok(metadata::union(vec![described], vec![named]))
}

/// `data` of an answer within the scope.
async fn own<T: DeserializeOwned>(
    deps: &Deps,
    path: &str,
    query: Option<&str>,
) -> Result<T, Problem> {
    #[derive(Deserialize)]
    struct Answered<T> {
        data: T,
    }
    let entry = entry(&PROMETHEUS, path, &Method::GET)
        .ok_or_else(|| Problem::internal(format!("{path} does not pass")))?;
    let call = Call { entry, path, query, form: None };
    let (_, answer) = scoped::ask(deps, PROMETHEUS.name(), &call, &deps.visible).await?;
    let read = serde_json::from_slice::<Answered<T>>(answer.body());
    read.map(|answer| answer.data).map_err(|why| Problem::internal(format!("{path}: {why}")))
}

/// Reading one of Alertmanager's paths that is changed under the same path as well.
pub(super) async fn read_alertmanager(
    opened: ScopedDeps,
    uri: OriginalUri,
    method: Method,
    headers: HeaderMap,
    body: Raw,
) -> Result<Response, Problem> {
    pass(&ALERTMANAGER, opened, uri, method, headers, body).await
}

fn operation(component: &str, verb: &str) -> Operation {
    let mut operation = Operation::new();
    operation.operation_id = Some(format!("{component}_{verb}"));
    operation.summary = Some(format!("Query API of a healthy {component}, read-only."));
    operation.tags = Some(vec!["proxy".into()]);
    operation
}

/// The entry of the list that a path below the component's prefix is, where it may pass with
/// this method.
fn entry(program: &ComponentKind, path: &str, method: &Method) -> Option<&'static Path> {
    let safe = matches!(*method, Method::GET | Method::HEAD);
    paths::find(program.api, path).filter(|entry| safe || (entry.form && method == Method::POST))
}

async fn pass(
    program: &'static ComponentKind,
    ScopedDeps(deps): ScopedDeps,
    OriginalUri(uri): OriginalUri,
    method: Method,
    headers: HeaderMap,
    Raw(body): Raw,
) -> Result<Response, Problem> {
    let marker = format!("/{}", program.name());
    let at = uri.path().find(&marker).map_or(0, |at| at + marker.len());
    let asked = ProxyRequest { path: &uri.path()[at..], query: uri.query(), method, headers, body };
    answer(program, &deps, asked).await
}

/// A call as it came.
pub(crate) struct ProxyRequest<'u> {
    /// The program's own, undecoded.
    pub(crate) path: &'u str,
    /// What stood after `?`.
    pub(crate) query: Option<&'u str>,
    pub(crate) method: Method,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
}

/// What a program says to a query, as far as it may be seen.
pub(crate) async fn answer(
    program: &'static ComponentKind,
    deps: &Deps,
    asked: ProxyRequest<'_>,
) -> Result<Response, Problem> {
    let component = program.name();
    let ProxyRequest { path, query, method, headers, body } = asked;
    let Some(entry) = entry(program, path, &method) else {
        let detail = format!("{method} {path} is not a query");
        return Err(Problem::new(StatusCode::FORBIDDEN, "WK-2034", detail));
    };
    let method = if method == Method::HEAD { Method::GET } else { method };
    let projects = deps.visible.clone();
    if projects.is_all() {
        let target = query.map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"));
        let request = as_it_came(&target, method, &headers, body);
        let (node, answer) =
            replica::ask(&deps.replicas(), &deps.unconfined_state(), component, &request).await?;
        // Alertmanager says it without a word.
        if entry.filter == Some(ResponseFilter::Silence) && answer.status() == StatusCode::NOT_FOUND
        {
            return Err(Problem::missing("such silence"));
        }
        return Ok(outward(node, answer));
    }
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let form = (method == Method::POST)
        .then_some(Form { content_type: content_type.unwrap_or_default(), body: &body });
    let call = Call { entry, path, query, form };
    let (node, answer) = scoped::ask(deps, component, &call, &projects).await?;
    Ok(outward(
        node,
        if component == ALERTMANAGER.name() {
            answer.map(|body| with_own_links(&body))
        } else {
            answer
        },
    ))
}

/// The links of alerts name the monitors of all projects that have a threshold for their rule.
fn with_own_links(body: &Bytes) -> Bytes {
    match link::without_thresholds(&String::from_utf8_lossy(body)) {
        Cow::Owned(changed) => changed.into(),
        Cow::Borrowed(_) => body.clone(),
    }
}

fn as_it_came(target: &str, method: Method, headers: &HeaderMap, body: Bytes) -> Request<Bytes> {
    let mut request = replica::get(target);
    *request.method_mut() = method;
    *request.body_mut() = body;
    copy_headers(&PASS_IN, headers, request.headers_mut());
    request
}

fn outward(node: watchkeep_model::NodeId, answer: http::Response<Bytes>) -> Response {
    let (parts, body) = answer.into_parts();
    let mut out = (parts.status, body).into_response();
    out.headers_mut().remove(header::CONTENT_TYPE);
    copy_headers(&PASS_OUT, &parts.headers, out.headers_mut());
    if let Ok(node) = node.to_string().parse() {
        out.headers_mut().insert("x-wk-replica", node);
    }
    // The component's pages must never run as ours.
    let sandbox = axum::http::HeaderValue::from_static("sandbox; default-src 'none'");
    out.headers_mut().insert(header::CONTENT_SECURITY_POLICY, sandbox);
    out
}

fn copy_headers(names: &[HeaderName], from: &HeaderMap, into: &mut HeaderMap) {
    for name in names {
        if let Some(value) = from.get(name) {
            into.insert(name.clone(), value.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn allowed(program: &ComponentKind, path: &str, method: &Method) -> bool {
        entry(program, path, method).is_some()
    }

    #[test]
    fn queries_pass_and_nothing_else() {
        let get = |path: &str| allowed(&PROMETHEUS, path, &Method::GET);
        for good in ["/api/v1/query", "/federate", "/api/v1/label/job/values", "/api/v1/targets"] {
            assert!(get(good), "{good}");
        }
        for bad in [
            "/-/reload",
            "/-/quit",
            "/api/v1/admin/tsdb/delete_series",
            "/api/v1/write",
            "/api/v1/query/../admin/tsdb/snapshot",
            "/api/v1//query",
            "/api/v1/query/",
            "/api/v1/query;x",
            "/api/v1/%71uery",
            "/API/v1/query",
            "/api/v1/label/../values",
            "/api/v1/label/a%2fb/values",
            "/api/v1/query.",
            "",
            "/",
        ] {
            assert!(!get(bad), "{bad}");
        }
    }

    #[test]
    fn methods_that_change_something_never_pass() {
        assert!(allowed(&PROMETHEUS, "/api/v1/query", &Method::POST));
        for method in [Method::PUT, Method::DELETE, Method::PATCH, Method::OPTIONS] {
            assert!(!allowed(&PROMETHEUS, "/api/v1/query", &method), "{method}");
        }
        assert!(!allowed(&PROMETHEUS, "/api/v1/targets", &Method::POST));
        assert!(!allowed(&ALERTMANAGER, "/api/v2/silences", &Method::POST));
        assert!(allowed(&ALERTMANAGER, "/api/v2/silence/0a-1b", &Method::GET));
        assert!(!allowed(&ALERTMANAGER, "/api/v2/silence/0a-1b", &Method::DELETE));
        assert!(!allowed(&ALERTMANAGER, "/api/v2/silence/..", &Method::GET));
        assert!(!allowed(&ALERTMANAGER, "/api/v1/query", &Method::GET));
    }
}
