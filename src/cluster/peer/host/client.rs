//! The host's side: it enrols with a token, and then talks to any node that responds.

use super::{ENROL_ALPN, Enrol, Enrolled, HOST_ALPN, Proxy, TUNNEL_ALPN};
use crate::{
    ConnectionError,
    connection::serve_http,
    formation::channel,
    join::{self, ClusterVerifier, NodeToken, TokenRequest},
    lane,
    resolve::Endpoint,
    tls::{Identity, TlsError},
};
use axum::{Router, body::Body};
use futures_util::future::BoxFuture;
use http::{Request, Response, Uri};
use hyper::{body::Incoming, client::conn::http2::SendRequest};
use rustls::ClientConfig;
use std::{sync::Arc, time::Duration};
use tokio::{sync::Mutex, time::timeout};
use watchkeep_base::shutdown::Shutdown;

/// A host can take as long as a scrape interval to notice a dead connection.
const PING_EVERY: Duration = Duration::from_secs(15);
const DIAL_TIMEOUT: Duration = Duration::from_secs(10);
const REFUSED: &str = "it does not take this host";

/// Asks nodes to let this host enrol.
pub struct EnrolClient {
    token: NodeToken,
    tls: Arc<ClientConfig>,
    proxy: Option<Proxy>,
}

impl EnrolClient {
    /// # Errors
    /// TLS cannot be set up.
    pub fn new(token: NodeToken) -> Result<Self, TlsError> {
        let verifier = ClusterVerifier::new(&token.ca_hash).allowing_late_clock();
        let tls = join::anonymous_tls(verifier, ENROL_ALPN)?;
        Ok(Self { token, tls, proxy: None })
    }

    #[must_use]
    pub fn through(self, proxy: Option<Proxy>) -> Self {
        Self { proxy, ..self }
    }

    /// One attempt at one node.
    pub fn enrol<'a>(
        &'a self,
        node: &'a Endpoint,
        request: &'a Enrol,
    ) -> BoxFuture<'a, Result<Enrolled, ConnectionError>> {
        Box::pin(async move {
            let request = TokenRequest::new(&self.token, request);
            join::exchange(&self.tls, node, self.proxy.as_ref(), "it lets no host enrol", &request)
                .await
        })
    }
}

/// One multiplexed connection to any of the nodes. Reconnects, to the next node, when it breaks.
pub struct HostClient {
    tls: Arc<ClientConfig>,
    tunnel_tls: Arc<ClientConfig>,
    nodes: Vec<Endpoint>,
    proxy: Option<Proxy>,
    current: Mutex<Current>,
}

/// The connection in use.
#[derive(Default)]
struct Current {
    /// Increases with each failed connection, and selects the next node.
    generation: usize,
    open: Option<SendRequest<Body>>,
}

impl HostClient {
    /// For a host with this certificate. `ca_hash` identifies the cluster.
    pub fn new(identity: &Identity, ca_hash: &str, nodes: Vec<Endpoint>) -> Result<Self, TlsError> {
        let verifier = Arc::new(ClusterVerifier::new(ca_hash).allowing_late_clock());
        let tls = identity.client_config_by(verifier, HOST_ALPN)?;
        let mut tunnel_tls = tls.clone();
        tunnel_tls.alpn_protocols = vec![TUNNEL_ALPN.to_vec()];
        let tls = Arc::new(tls);
        let tunnel_tls = Arc::new(tunnel_tls);
        Ok(Self { tls, tunnel_tls, nodes, proxy: None, current: Mutex::default() })
    }

    #[must_use]
    pub fn through(self, proxy: Option<Proxy>) -> Self {
        Self { proxy, ..self }
    }

    /// Connects to `node` and serves `routes` on that connection until it ends.
    pub fn serve_tunnel<'a>(
        &'a self,
        node: &'a Endpoint,
        routes: Router,
        shutdown: &'a Shutdown,
    ) -> BoxFuture<'a, Result<(), ConnectionError>> {
        Box::pin(async move {
            let dial = channel::connect(&self.tunnel_tls, node, self.proxy.as_ref(), REFUSED);
            let stream = timeout(DIAL_TIMEOUT, dial)
                .await
                .map_err(|_| ConnectionError::Timeout("no response"))??;
            serve_http(stream, routes, shutdown).await;
            Ok(())
        })
    }

    /// Sends a request, connecting first if necessary. Only the path and query of its URI are used. After an error,
    /// the next call starts with another node.
    pub fn send(
        &self,
        mut request: Request<Body>,
    ) -> BoxFuture<'_, Result<Response<Incoming>, ConnectionError>> {
        Box::pin(async move {
            let path = request.uri().path_and_query().map_or("/", |path| path.as_str());
            let uri = Uri::builder().scheme("https").authority("node").path_and_query(path).build();
            *request.uri_mut() = uri.map_err(ConnectionError::Uri)?;
            let (generation, mut sender) = self.sender().await?;
            match sender.send_request(request).await {
                Ok(response) => Ok(response),
                Err(error) => {
                    let mut current = self.current.lock().await;
                    if current.generation == generation {
                        *current = Current { generation: generation + 1, open: None };
                    }
                    Err(ConnectionError::Http(error))
                }
            }
        })
    }

    /// A connection and its generation.
    async fn sender(&self) -> Result<(usize, SendRequest<Body>), ConnectionError> {
        let mut current = self.current.lock().await;
        if let Some(open) = current.open.as_ref().filter(|open| !open.is_closed()) {
            return Ok((current.generation, open.clone()));
        }
        let mut failed = Vec::new();
        for _ in 0..self.nodes.len() {
            let node = &self.nodes[current.generation % self.nodes.len()];
            match self.dial(node).await {
                Ok(sender) => {
                    current.open = Some(sender.clone());
                    return Ok((current.generation, sender));
                }
                Err(error) => failed.push((node.clone(), error)),
            }
            current.generation += 1;
        }
        Err(ConnectionError::AllNodes(failed))
    }

    async fn dial(&self, node: &Endpoint) -> Result<SendRequest<Body>, ConnectionError> {
        let dial = async {
            let stream = channel::connect(&self.tls, node, self.proxy.as_ref(), REFUSED).await?;
            lane::start_http2(stream, PING_EVERY).await.map_err(ConnectionError::Http)
        };
        timeout(DIAL_TIMEOUT, dial).await.unwrap_or(Err(ConnectionError::Timeout("no answer")))
    }
}
