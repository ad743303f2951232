//! The forwarder: `/peer/v1/forward/COMPONENT/PATH` on 8421 reaches a component of this node. Requests that are not on
//! the component's allowlist are refused here, whoever sends them.

use super::local_http::LocalTarget;
use axum::{
    Router,
    body::Body,
    extract::{Request, State},
    handler::Handler as _,
    response::{IntoResponse, Response},
    routing::any_service,
};
use futures_util::future::BoxFuture;
use http::{HeaderName, HeaderValue, Method, StatusCode, Uri};
use std::{
    collections::BTreeMap,
    sync::{Arc, PoisonError, RwLock},
};

/// Where the forwarder is mounted on the cluster port.
pub const FORWARD_PATH: &str = "/peer/v1/forward/";

/// Marks a response that comes from the forwarder itself, not from the component.
pub const OWN_RESPONSE: HeaderName = HeaderName::from_static("x-wk-forwarder");

/// Whether a request is allowed, by component, method and path. The path has its leading slash and is not decoded;
/// only exact matches count.
pub type IsAllowed = fn(&str, &Method, &str) -> bool;

/// The components' allowlists, by kind of caller.
#[derive(Debug, Clone, Copy)]
pub struct Allowlists {
    /// For nodes and their local programs.
    pub for_all: IsAllowed,
    /// Additionally, for nodes only.
    pub for_nodes: IsAllowed,
}

/// Knows where this node's components listen. Cheap to clone.
#[derive(Clone)]
pub struct Forwarder {
    allowlists: Allowlists,
    targets: Arc<RwLock<BTreeMap<String, LocalTarget>>>,
}

impl Forwarder {
    /// A forwarder without targets.
    #[must_use]
    pub fn new(allowlists: Allowlists) -> Self {
        Self { allowlists, targets: Arc::default() }
    }

    /// Whether programs of this machine may make this call; `path` as in [`Forwarder::forward`].
    pub(super) fn allows_programs(&self, component: &str, method: &Method, path: &str) -> bool {
        (self.allowlists.for_all)(component, method, &format!("/{path}"))
    }

    /// Replaces the table: component (`prometheus`, `alertmanager`) → where it listens here.
    pub fn set_targets(&self, targets: BTreeMap<String, LocalTarget>) {
        *self.targets.write().unwrap_or_else(PoisonError::into_inner) = targets;
    }

    /// The route for the cluster port.
    pub fn router(&self) -> Router {
        Router::new().route(
            "/peer/v1/forward/{component}/{*path}",
            any_service(from_peer.with_state(self.clone())),
        )
    }

    /// Forwards a request to a component of this node, keeping its query. `path` is the component's own, without a
    /// leading slash and still percent-encoded. Responds with 403 if it is not allowed, 404 if the component does not
    /// run here, and 502 if it does not respond.
    ///
    /// This applies the nodes' allowlist. For local programs, check [`Self::allows_programs`] first.
    pub fn forward<'a>(
        &'a self,
        component: &'a str,
        path: &'a str,
        mut request: Request,
    ) -> BoxFuture<'a, Response> {
        Box::pin(async move {
            let method = request.method();
            let is_open_to_nodes =
                || (self.allowlists.for_nodes)(component, method, &format!("/{path}"));
            if !self.allows_programs(component, method, path) && !is_open_to_nodes() {
                return refuse(
                    StatusCode::FORBIDDEN,
                    format!("{component}: {path} is not forwarded"),
                );
            }
            let target = {
                let targets = self.targets.read().unwrap_or_else(PoisonError::into_inner);
                targets.get(component).cloned()
            };
            let Some(target) = target else {
                return refuse(
                    StatusCode::NOT_FOUND,
                    format!("{component} does not run on this node"),
                );
            };
            let Ok(uri) = local_uri(path, request.uri().query()) else {
                return refuse(StatusCode::BAD_REQUEST, "odd path".to_owned());
            };
            *request.uri_mut() = uri;
            match target.send(request).await {
                Ok(mut response) => {
                    response.headers_mut().remove(OWN_RESPONSE);
                    response
                }
                Err(error) => refuse(StatusCode::BAD_GATEWAY, format!("{component}: {error}")),
            }
        })
    }
}

/// `/path?query`.
pub(super) fn local_uri(path: &str, query: Option<&str>) -> Result<Uri, http::Error> {
    let query = query.map(|query| format!("?{query}")).unwrap_or_default();
    Uri::builder().path_and_query(format!("/{path}{query}")).build()
}

/// An error response from the forwarder itself.
pub(super) fn refuse(status: StatusCode, reason: String) -> Response {
    let mut response = (status, reason).into_response();
    response.headers_mut().insert(OWN_RESPONSE, HeaderValue::from_static("refused"));
    response
}

async fn from_peer(State(forwarder): State<Forwarder>, request: Request<Body>) -> Response {
    // From the raw path: an extractor would decode it, and `%2e%2e` with it.
    let rest = request.uri().path().strip_prefix(FORWARD_PATH).unwrap_or_default();
    let Some((component, path)) = rest.split_once('/') else {
        return refuse(StatusCode::NOT_FOUND, "no component named".to_owned());
    };
    let component = component.to_owned();
    let path = path.to_owned();
    forwarder.forward(&component, &path, request).await
}
