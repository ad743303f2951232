//! `/prometheus/` and `/alertmanager/`: proxies queries to a healthy replica, with fail-over.
//!
//! The path must equal an entry of the component's allow-list before any decoding, so that `..`, `%2e`, `//` and the
//! like never match. Only the headers named here are forwarded in either direction; cookies and Authorization never
//! are. A confined client's request is rebuilt by the `scope` crate, and the response is filtered.

pub(crate) mod destination;
mod scoped;

use axum::{
    extract::OriginalUri,
    http::{HeaderMap, HeaderName, Method, Request, StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::{MethodFilter, on},
};
use bytes::Bytes;
use destination::Destination;
use serde::de::DeserializeOwned;
use std::{borrow::Cow, collections::BTreeMap};
use utoipa::openapi::{HttpMethod, path::Operation};
use watchkeep_access::Policy;
use watchkeep_model::spec::RoleName;
use watchkeep_observe::{
    metadata::{self, Metric},
    prometheus,
};
use watchkeep_render::{ALERTMANAGER, ComponentKind, PROMETHEUS, thresholds::link};
use watchkeep_replica as replica;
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
                move |deps: ScopedDeps, uri: OriginalUri, method: Method, headers, body| {
                    handle(program, deps, uri, method, headers, body)
                };
            let routes = by_hand(method, &path, operation, on(filter, handler));
            router = router.add(POLICY, routes);
        }
    }
    router
}

/// The metrics of the client's projects, with the metadata from their own targets.
pub(super) async fn own_metrics(
    deps: &Deps,
    region: Option<&str>,
) -> Result<BTreeMap<String, Metric>, Problem> {
    let destination = region.map_or(Destination::Own(PROMETHEUS.name()), Destination::of_choice);
    let (described, named) = tokio::try_join!(
        query_data(deps, destination, "/api/v1/metadata", Some("limit_per_metric=1")),
        query_data(deps, destination, "/api/v1/label/__name__/values", None),
    )?;
    Ok(metadata::union(vec![described], vec![named]))
}

/// Sends a confined query to Prometheus, and returns the `data` of the response.
async fn query_data<T: DeserializeOwned>(
    deps: &Deps,
    destination: Destination<'_>,
    path: &str,
    query: Option<&str>,
) -> Result<T, Problem> {
    let entry = entry(&PROMETHEUS, path, &Method::GET)
        .ok_or_else(|| Problem::internal(format!("{path} does not pass")))?;
    let (_, response) = if deps.visible.is_all() {
        let request = replica::get(&format!("{path}?{}", query.unwrap_or_default()));
        destination.send(deps, &request).await?
    } else {
        let call = Call { entry, path, query, form: None };
        scoped::forward(deps, destination, &call, &deps.visible).await?
    };
    prometheus::parse(response.body())
        .map_err(|error| Problem::internal(format!("{path}: {error}")))
}

/// Proxies a GET on an Alertmanager path that has its own route for writes.
pub(super) async fn read_alertmanager(
    deps: ScopedDeps,
    uri: OriginalUri,
    method: Method,
    headers: HeaderMap,
    body: Raw,
) -> Result<Response, Problem> {
    handle(&ALERTMANAGER, deps, uri, method, headers, body).await
}

fn operation(component: &str, verb: &str) -> Operation {
    let mut operation = Operation::new();
    operation.operation_id = Some(format!("{component}_{verb}"));
    operation.summary = Some(format!("Query API of a healthy {component}, read-only."));
    operation.tags = Some(vec!["proxy".into()]);
    operation
}

/// The allow-list's entry for a path below the component's prefix, if it allows this method.
fn entry(program: &ComponentKind, path: &str, method: &Method) -> Option<&'static Path> {
    let safe = matches!(*method, Method::GET | Method::HEAD);
    paths::find(program.api, path).filter(|entry| safe || (entry.form && method == Method::POST))
}

async fn handle(
    program: &'static ComponentKind,
    ScopedDeps(deps): ScopedDeps,
    OriginalUri(uri): OriginalUri,
    method: Method,
    headers: HeaderMap,
    Raw(body): Raw,
) -> Result<Response, Problem> {
    let marker = format!("/{}", program.name());
    let at = uri.path().find(&marker).map_or(0, |at| at + marker.len());
    let proxied =
        ProxyRequest { path: &uri.path()[at..], query: uri.query(), method, headers, body };
    forward(program, &deps, proxied).await
}

/// The client's request.
pub(crate) struct ProxyRequest<'u> {
    /// The path below the component's prefix, not decoded.
    pub(crate) path: &'u str,
    /// The query string.
    pub(crate) query: Option<&'u str>,
    pub(crate) method: Method,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
}

/// Forwards a query to a replica, confined to what the client may see.
pub(crate) async fn forward(
    program: &'static ComponentKind,
    deps: &Deps,
    proxied: ProxyRequest<'_>,
) -> Result<Response, Problem> {
    let component = program.name();
    let ProxyRequest { path, query, method, headers, body } = proxied;
    let (destination, path) = Destination::split(component, path);
    let Some(entry) = entry(program, path, &method).filter(|it| destination.serves(it)) else {
        let detail = format!("{method} {path} is not a query");
        return Err(Problem::new(StatusCode::FORBIDDEN, "WK-2034", detail));
    };
    let method = if method == Method::HEAD { Method::GET } else { method };
    let projects = deps.visible.clone();
    if projects.is_all() {
        let target = query.map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"));
        let request = unchanged_request(&target, method, &headers, body);
        let (node, response) = destination.send(deps, &request).await?;
        // Alertmanager's 404 has no body.
        if entry.filter == Some(ResponseFilter::Silence)
            && response.status() == StatusCode::NOT_FOUND
        {
            return Err(Problem::missing("such silence"));
        }
        return Ok(to_client(node, response));
    }
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let form = (method == Method::POST)
        .then_some(Form { content_type: content_type.unwrap_or_default(), body: &body });
    let call = Call { entry, path, query, form };
    let (node, response) = scoped::forward(deps, destination, &call, &projects).await?;
    Ok(to_client(
        node,
        if component == ALERTMANAGER.name() {
            response.map(|body| with_own_links(&body))
        } else {
            response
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

fn unchanged_request(
    target: &str,
    method: Method,
    headers: &HeaderMap,
    body: Bytes,
) -> Request<Bytes> {
    let mut request = replica::get(target);
    *request.method_mut() = method;
    *request.body_mut() = body;
    copy_headers(&PASS_IN, headers, request.headers_mut());
    request
}

fn to_client(node: watchkeep_model::NodeId, response: http::Response<Bytes>) -> Response {
    let (parts, body) = response.into_parts();
    let mut out = (parts.status, body).into_response();
    out.headers_mut().remove(header::CONTENT_TYPE);
    copy_headers(&PASS_OUT, &parts.headers, out.headers_mut());
    if let Ok(node) = node.to_string().parse() {
        out.headers_mut().insert("x-wk-replica", node);
    }
    // The component's pages must never run with our origin.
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
