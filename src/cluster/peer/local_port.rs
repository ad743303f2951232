//! The loopback port, 8423: plain HTTP for local programs, which present a bearer token from a file that only they can
//! read. Requests below `/query` carry the identity of a user instead.
//!
//! | path | leads to |
//! | --- | --- |
//! | `POST /notify/RECEIVER` | the intake of this node |
//! | `/alertmanager/NODE/PATH`, `/prometheus/NODE/PATH` | that component of that node, subject to its allowlist |
//! | `/region/NAME/federate` | series of another cluster |
//! | `POST /shards/SHARD/read` | series of one shard |
//! | `POST /shards/all/api/v1/query` | a query that sees every shard, or fails |
//! | `/query/PATH` | Prometheus, limited to what the user may see |

use super::{
    client::PeerClient,
    connection::serve_http,
    forward::{FORWARD_PATH, Forwarder, local_uri, refuse},
    identity::{self, IdentityError},
};
use axum::{
    Router,
    body::Body,
    extract::{DefaultBodyLimit, Path as UrlPath, Request, State},
    middleware::{self, Next},
    response::{IntoResponse, Response},
    routing::{any, post},
};
use data_encoding::BASE32_NOPAD;
use futures_util::future::BoxFuture;
use http::{StatusCode, header};
use std::{fs, io, path::Path, sync::Arc, time::Duration};
use subtle::ConstantTimeEq;
use tokio::{net::TcpListener, time::sleep};
use tracing::warn;
use watchkeep_base::{redact::Secret, shutdown::Shutdown};
use watchkeep_model::{NodeId, process::RunAs, rpc::CallError};

/// The path at which Alertmanager accepts alerts.
const ALERTS: &str = "api/v2/alerts";
/// The limit for forwarded bodies; the intake has its own.
const MAX_BODY: usize = 16 << 20;

/// An incoming webhook whose body has not been read yet.
pub struct Incoming {
    /// Percent-decoded.
    pub receiver: String,
    /// The sender, by its own account.
    pub sender: String,
    /// `Content-Encoding`.
    pub encoding: Option<String>,
    /// Unbounded: the handler applies its own limit.
    pub body: Body,
}

/// Handles Alertmanager's webhook.
pub trait NotifyHandler: Send + Sync + 'static {
    /// HTTP status and text.
    fn notify(&self, incoming: Incoming) -> BoxFuture<'static, (u16, String)>;

    /// Whether the alerts of this node's Prometheus may reach the Alertmanagers of other nodes.
    fn may_spread(&self) -> bool {
        true
    }
}

/// The state of the port. Cheap to clone.
#[derive(Clone)]
pub struct LocalPort {
    pub me: NodeId,
    /// The bearer token that callers must present.
    pub token: Arc<Secret<String>>,
    /// Forwards to the components of this node.
    pub forwarder: Forwarder,
    /// Forwards to other nodes.
    pub client: PeerClient,
    /// The intake.
    pub notify: Arc<dyn NotifyHandler>,
    /// The routes below `/region`.
    pub regions: Router,
    /// The routes below `/shards`.
    pub shards: Router,
    /// The routes below `/query`, which authenticate their callers themselves.
    pub query: Router,
}

/// The token in the file at `path`, minted when there is none: 0600, or 0640 for the group of
/// `reader`. Blocking.
///
/// # Errors
/// The file cannot be read or written.
pub fn ensure_token(path: &Path, reader: Option<RunAs>) -> Result<Secret<String>, IdentityError> {
    let failed = |source| IdentityError::File { path: path.to_owned(), source };
    let is_whole = |text: &[u8]| text.len() >= 32 && text.iter().all(u8::is_ascii_graphic);
    match fs::read(path) {
        Ok(text) if is_whole(text.trim_ascii()) => {
            return Ok(Secret::new(String::from_utf8_lossy(text.trim_ascii()).into_owned()));
        }
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(failed(error)),
        _ => {}
    }
    let mut bytes = [0u8; 25];
    getrandom::fill(&mut bytes).map_err(IdentityError::Random)?;
    let token = Secret::new(BASE32_NOPAD.encode(&bytes).to_ascii_lowercase());
    identity::write_for(path, token.expose().as_bytes(), reader).map_err(failed)?;
    Ok(token)
}

impl LocalPort {
    /// The routes. All but `/query` require the token.
    pub fn router(self) -> Router {
        let token = Arc::clone(&self.token);
        let query = self.query.clone();
        let regions = self.regions.clone();
        let shards = self.shards.clone();
        Router::new()
            .route("/notify/{receiver}", post(notify))
            .route("/alertmanager/{node}/{*path}", any(to_component))
            .route("/prometheus/{node}/{*path}", any(to_component))
            .layer(DefaultBodyLimit::max(MAX_BODY))
            .with_state(self)
            .nest("/region", regions)
            .nest("/shards", shards)
            .layer(middleware::from_fn_with_state(token, check_token))
            .nest_service("/query", query)
    }
}

/// Serves `router` on plain HTTP until the shutdown signal.
pub fn serve(listener: TcpListener, router: Router, shutdown: Shutdown) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        loop {
            let accepted = tokio::select! {
                () = shutdown.cancelled() => return,
                accepted = listener.accept() => accepted,
            };
            match accepted {
                Ok((tcp, _)) => {
                    let router = router.clone();
                    let shutdown = shutdown.clone();
                    let _ = tcp.set_nodelay(true);
                    tokio::spawn(async move { serve_http(tcp, router, &shutdown).await });
                }
                Err(error) => {
                    warn!(%error, "cannot accept on the loopback port");
                    sleep(Duration::from_millis(100)).await;
                }
            }
        }
    })
}

async fn check_token(
    State(token): State<Arc<Secret<String>>>,
    request: Request,
    next: Next,
) -> Response {
    let presented = request
        .headers()
        .get(header::AUTHORIZATION)
        .and_then(|value| value.as_bytes().strip_prefix(b"Bearer "))
        .unwrap_or_default();
    if bool::from(presented.ct_eq(token.expose().as_bytes())) {
        return next.run(request).await;
    }
    let challenge = [(header::WWW_AUTHENTICATE, "Bearer")];
    (StatusCode::UNAUTHORIZED, challenge, "the bearer token is missing or wrong").into_response()
}

async fn notify(
    State(port): State<LocalPort>,
    UrlPath(receiver): UrlPath<String>,
    request: Request,
) -> Response {
    let (parts, body) = request.into_parts();
    let text = |name| Some(parts.headers.get(name)?.to_str().ok()?.to_owned());
    let program = text(header::USER_AGENT).unwrap_or_else(|| "a program".to_owned());
    let sender = format!("{} on this node", program.chars().take(80).collect::<String>());
    let encoding = text(header::CONTENT_ENCODING);
    let incoming = Incoming { receiver, sender, encoding, body };
    let (status, text) = port.notify.notify(incoming).await;
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    (status, text).into_response()
}

async fn to_component(State(port): State<LocalPort>, request: Request) -> Response {
    // From the raw path, undecoded: it is compared as it was written.
    let mut parts = request.uri().path().splitn(4, '/').skip(1).map(str::to_owned);
    let (Some(component), Some(node), Some(path)) = (parts.next(), parts.next(), parts.next())
    else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let Ok(node) = node.parse::<NodeId>() else {
        return (StatusCode::NOT_FOUND, format!("`{node}` is not a node ID")).into_response();
    };
    if !port.forwarder.allows_programs(&component, request.method(), &path) {
        let reason = format!("{component}: {path} is not forwarded");
        return (StatusCode::FORBIDDEN, reason).into_response();
    }
    let is_post_to_alertmanager =
        component == "alertmanager" && request.method() == http::Method::POST;
    if is_post_to_alertmanager && path == ALERTS && node != port.me && !port.notify.may_spread() {
        let reason = "this node was cut off: its Prometheus has to look at its targets again";
        return refuse(StatusCode::SERVICE_UNAVAILABLE, reason.to_owned());
    }
    if node == port.me {
        return port.forwarder.forward(&component, &path, request).await;
    }
    forward_to(&port.client, node, &component, &path, request).await
}

/// Passes a request on to a component of another node.
pub fn forward_to<'a>(
    client: &'a PeerClient,
    node: NodeId,
    component: &'a str,
    path: &'a str,
    mut request: Request,
) -> BoxFuture<'a, Response> {
    Box::pin(async move {
        let remote_path = format!("{}{component}/{path}", &FORWARD_PATH[1..]);
        let Ok(uri) = local_uri(&remote_path, request.uri().query()) else {
            return refuse(StatusCode::BAD_REQUEST, "odd path".to_owned());
        };
        *request.uri_mut() = uri;
        // HTTP/2 forbids the hop-by-hop headers, and the token is valid only on this port.
        for name in
            [header::HOST, header::CONNECTION, header::TRANSFER_ENCODING, header::AUTHORIZATION]
        {
            request.headers_mut().remove(name);
        }
        *request.version_mut() = http::Version::HTTP_2;
        match client.request(node, request).await {
            Ok(response) => response,
            Err(error @ CallError::Timeout { .. }) => {
                refuse(StatusCode::GATEWAY_TIMEOUT, error.to_string())
            }
            Err(error) => refuse(StatusCode::BAD_GATEWAY, error.to_string()),
        }
    })
}
