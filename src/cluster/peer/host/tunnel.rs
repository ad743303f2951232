//! The nodes' side of outbound hosts. Such a host opens a connection to each node that it knows, and serves its scrape
//! port on it.
//!
//! ```text
//! Prometheus ─► 8422 of its own node, /hosts/ID/… ─► the host's tunnel to this node
//!                                                └─► or else 8421 of another node ─► its tunnel
//! ```

use crate::{client::PeerClient, lane};
use axum::{
    Router,
    body::Body,
    extract::{Request, State},
    handler::Handler as _,
    response::{IntoResponse as _, Response},
    routing::get_service,
};
use futures_util::{StreamExt as _, stream::FuturesUnordered};
use http::{HeaderMap, HeaderName, StatusCode, header};
use hyper::client::conn::http2::SendRequest;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    time::Instant,
};
use watchkeep_model::{HostId, NodeId, host::RECONNECT};

/// Often enough for a NAT, which forgets idle connections.
const PING_EVERY: Duration = Duration::from_secs(20);
const PEER_PREFIX: &str = "/peer/v1";
const REQUEST_HEADERS: [HeaderName; 3] = [
    header::ACCEPT,
    header::ACCEPT_ENCODING,
    HeaderName::from_static(crate::unreadable::TIMEOUT_HEADER),
];
const RESPONSE_HEADERS: [HeaderName; 2] = [header::CONTENT_TYPE, header::CONTENT_ENCODING];

/// The tunnels that end at this node. Cheap to clone.
#[derive(Clone, Default)]
pub struct Tunnels(Arc<Mutex<HashMap<HostId, SendRequest<Body>>>>);

/// The other members, as of now.
pub type OtherNodes = Arc<dyn Fn() -> Vec<NodeId> + Send + Sync>;

impl Tunnels {
    /// A newer connection replaces the older one, which the NAT may have forgotten.
    pub(crate) async fn accept<S>(&self, host: HostId, stream: S) -> hyper::Result<()>
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let sender = lane::start_http2(stream, PING_EVERY).await?;
        self.lock().insert(host, sender);
        Ok(())
    }

    /// The route for other nodes, on the cluster port.
    pub fn peer_router(&self) -> Router {
        Router::new()
            .route("/peer/v1/hosts/{*path}", get_service(scrape_for_peer.with_state(self.clone())))
    }

    /// The route for this node's Prometheus, on the scrape port.
    pub fn scrape_router(&self, client: PeerClient, others: OtherNodes) -> Router {
        let scraper = Scraper { tunnels: self.clone(), client, others, started: Instant::now() };
        Router::new().route("/hosts/{*path}", get_service(scrape.with_state(Arc::new(scraper))))
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<HostId, SendRequest<Body>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `None` if the host has no working tunnel to this node.
    async fn send(&self, scrape: &Scrape) -> Option<Response> {
        let mut sender = self.lock().get(&scrape.host).cloned()?;
        let request = scrape.request(&format!("https://host/{}", scrape.path))?;
        let (parts, body) = sender.send_request(request).await.ok()?.into_parts();
        // Prometheus would follow a redirect, and 404 and 503 mean something else here. 403 is a device's refused login.
        if !parts.status.is_success() && parts.status != StatusCode::FORBIDDEN {
            return Some(StatusCode::BAD_GATEWAY.into_response());
        }
        Some(
            (parts.status, only(&parts.headers, &RESPONSE_HEADERS), Body::new(body))
                .into_response(),
        )
    }
}

struct Scrape {
    host: HostId,
    /// On the host's scrape port, with the query and without the first slash.
    path: String,
    headers: HeaderMap,
}

impl Scrape {
    fn of(request: Request, prefix: &str) -> Option<Self> {
        let (parts, _) = request.into_parts();
        let rest = parts.uri.path_and_query()?.as_str().strip_prefix(prefix)?;
        let (host, path) = rest.strip_prefix("/hosts/")?.split_once('/')?;
        let headers = only(&parts.headers, &REQUEST_HEADERS);
        Some(Self { host: host.parse().ok()?, path: path.to_owned(), headers })
    }

    fn request(&self, uri: &str) -> Option<Request> {
        let mut request =
            Request::get(uri).version(http::Version::HTTP_2).body(Body::empty()).ok()?;
        request.headers_mut().clone_from(&self.headers);
        Some(request)
    }
}

fn only(headers: &HeaderMap, names: &[HeaderName]) -> HeaderMap {
    names.iter().filter_map(|name| Some((name.clone(), headers.get(name)?.clone()))).collect()
}

struct Scraper {
    tunnels: Tunnels,
    client: PeerClient,
    others: OtherNodes,
    started: Instant,
}

/// 502 is the host's fault. 503 means that this node has just started, and the host may not have noticed yet.
async fn scrape(State(scraper): State<Arc<Scraper>>, request: Request) -> Response {
    let Some(scrape) = Scrape::of(request, "") else {
        return StatusCode::BAD_REQUEST.into_response();
    };
    if let Some(response) = scraper.tunnels.send(&scrape).await {
        return response;
    }
    let path = format!("{PEER_PREFIX}/hosts/{}/{}", scrape.host, scrape.path);
    let through = async |node| scraper.client.request(node, scrape.request(&path)?).await.ok();
    let mut responses: FuturesUnordered<_> = (scraper.others)().into_iter().map(through).collect();
    while let Some(response) = responses.next().await {
        if let Some(response) = response.filter(|it| it.status() != StatusCode::NOT_FOUND) {
            return response;
        }
    }
    let is_starting = scraper.started.elapsed() < RECONNECT;
    let status =
        if is_starting { StatusCode::SERVICE_UNAVAILABLE } else { StatusCode::BAD_GATEWAY };
    (status, "the host is not connected").into_response()
}

async fn scrape_for_peer(State(tunnels): State<Tunnels>, request: Request) -> Response {
    let scrape = Scrape::of(request, PEER_PREFIX);
    let Some(scrape) = scrape else { return StatusCode::BAD_REQUEST.into_response() };
    tunnels.send(&scrape).await.unwrap_or_else(|| StatusCode::NOT_FOUND.into_response())
}
