//! All routes, each with its policy. A route can only be added through [`GuardedRouter::add`], whose
//! first argument is the policy: one without does not compile.

use super::{AppState, context, error::Problem, guard};
use crate::route::{Description, Routes};
use axum::{
    Router,
    extract::DefaultBodyLimit,
    handler::Handler,
    http::{Method, StatusCode, Uri},
    middleware::from_fn_with_state,
};
use watchkeep_access::Policy;

/// Bodies are at most this large unless a route says otherwise.
pub const BODY_LIMIT_BYTES: usize = 1024 * 1024;

/// One declared route, as tests and the documentation see it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoutePolicy {
    /// `GET`, `PUT`, …
    pub method: String,
    /// With `{parameters}`.
    pub path: String,
    /// Who may use it.
    pub policy: Policy,
}

/// Collects routes with their policies.
pub struct GuardedRouter {
    state: AppState,
    router: Router<AppState>,
    declared: Vec<RoutePolicy>,
    descriptions: Vec<Description>,
}

/// The whole server.
pub struct ApiRouter {
    pub router: Router,
    /// Every route with its policy.
    pub declared: Vec<RoutePolicy>,
    /// Each adds its routes to an OpenAPI document.
    pub descriptions: Vec<Description>,
}

impl GuardedRouter {
    #[must_use]
    pub fn new(state: &AppState) -> Self {
        let declared = Vec::new();
        let descriptions = Vec::new();
        Self { state: state.clone(), router: Router::new(), declared, descriptions }
    }

    /// Completes the server; `fallback` takes the paths that no route has.
    pub fn finish<H: Handler<T, AppState>, T: 'static>(self, fallback: H) -> ApiRouter {
        let Self { state, router, declared, descriptions } = self;
        let router = router
            .fallback(fallback)
            .method_not_allowed_fallback(wrong_method)
            .with_state(state.clone())
            .layer(from_fn_with_state(state.clone(), context::context));
        let router = match state.settings().base_path.trim_end_matches('/') {
            "" => router,
            // Some reverse proxies strip the prefix, and clients of the node itself do not know it.
            prefix => Router::new().nest_service(prefix, router.clone()).fallback_service(router),
        };
        ApiRouter { router, declared, descriptions }
    }

    /// Adds the routes of several modules.
    #[must_use]
    pub fn add_all(self, modules: &[fn(Self) -> Self]) -> Self {
        modules.iter().fold(self, |router, routes| routes(router))
    }

    /// Adds routes that share a policy.
    pub fn add(self, policy: Policy, routes: Routes) -> Self {
        self.add_large(policy, BODY_LIMIT_BYTES, routes)
    }

    /// As [`GuardedRouter::add`], with another limit for bodies.
    pub fn add_large(mut self, policy: Policy, limit_bytes: usize, routes: Routes) -> Self {
        self.descriptions.extend(routes.description);
        let guarded = routes
            .methods
            .layer(DefaultBodyLimit::max(limit_bytes))
            .layer(from_fn_with_state((self.state.clone(), policy), guard::guard));
        for (path, methods) in routes.paths {
            self.router = self.router.route(&path, guarded.clone());
            // Healthchecks takes a slash at the end, and scripts that were written for it have one.
            if path.starts_with("/ping/") {
                self.router = self.router.route(&format!("{path}/"), guarded.clone());
            }
            let declared = |method| RoutePolicy { method, path: path.clone(), policy };
            self.declared.extend(methods.into_iter().map(declared));
        }
        self
    }
}

/// Prefixes of the server's own paths. An unknown path below them is a 404, never the portal's page.
const OWN_PREFIXES: [&str; 16] = [
    "/api",
    "/v1",
    "/-",
    "/metrics",
    "/prometheus",
    "/alertmanager",
    "/thanos",
    "/help",
    "/install",
    "/assets",
    "/brand",
    "/ack",
    "/callback",
    "/ping",
    "/push",
    "/public",
];

/// Whether a path, without the base path, is below one of the server's own prefixes.
pub fn is_own(path: &str) -> bool {
    OWN_PREFIXES.iter().any(|prefix| {
        path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    })
}

/// A path that is safe for logs and problems: the rest of a job's ping URL is its secret.
pub(crate) fn without_secret(path: &str) -> &str {
    if path.starts_with("/ping/") { "/ping" } else { path }
}

/// 404 for a path.
pub fn no_such_path(path: &str) -> Problem {
    let shown: String = without_secret(path).chars().take(200).collect();
    Problem::new(StatusCode::NOT_FOUND, "WK-2005", format!("there is nothing at {shown}"))
}

async fn wrong_method(method: Method, uri: Uri) -> Problem {
    // This path of Consul's API is not served, but looks like the id in `GET /v1/agent/service/ID`.
    if uri.path().starts_with("/v1/agent/service/maintenance/") {
        let mut problem = no_such_path(uri.path());
        problem.status = StatusCode::NOT_IMPLEMENTED;
        return problem;
    }
    let detail = format!("{method} is not allowed on {}", uri.path());
    Problem::new(StatusCode::METHOD_NOT_ALLOWED, "WK-2007", detail)
}
