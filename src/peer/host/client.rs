//! The host's end: it enrols with a token, then speaks to whichever node answers.

use super::{ENROL_ALPN, Enrol, Enrolled, HOST_ALPN, Proxy, TUNNEL_ALPN};
use crate::{
    connection::serve_http,
    formation::channel,
    join::{self, Knock, NodeToken, OfTheCluster},
    lane,
    resolve::Endpoint,
    tls::{Identity, TlsError},
};
use axum::{Router, body::Body};
use http::{Request, Response, Uri};
use hyper::{body::Incoming, client::conn::http2::SendRequest};
use rustls::ClientConfig;
use std::{sync::Arc, time::Duration};
use tokio::{sync::Mutex, time::timeout};
use watchkeep_base::shutdown::Shutdown;

/// A host has all the time that a scrape interval leaves it.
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
        let of_the_cluster = OfTheCluster::new(&token.ca_hash).with_a_late_clock();
        let tls = join::towards(of_the_cluster, ENROL_ALPN)?;
        Ok(Self { token, tls, proxy: None })
    }

    #[must_use]
    pub fn through(self, proxy: Option<Proxy>) -> Self {
        Self { proxy, ..self }
    }

    /// One try at one node.
    ///
    /// # Errors
    /// In words, why there is no answer.
    pub async fn ask(&self, node: &Endpoint, ask: &Enrol) -> Result<Enrolled, String> {
        let knock = Knock::new(&self.token, ask);
        join::exchange(&self.tls, node, self.proxy.as_ref(), "it lets no host enrol", &knock).await
    }
}

/// One connection to any of the nodes, for as many questions at once as there are; another one when it
/// breaks.
pub struct HostClient {
    tls: Arc<ClientConfig>,
    tunnel_tls: Arc<ClientConfig>,
    nodes: Vec<Endpoint>,
    proxy: Option<Proxy>,
    at: Mutex<At>,
}

/// Which node is spoken to.
#[derive(Default)]
struct At {
    /// Grows with each connection that was given up.
    turn: usize,
    open: Option<SendRequest<Body>>,
}

impl HostClient {
    /// For a host with this certificate; `ca_hash` says whose nodes they are.
    ///
    /// # Errors
    /// The identity is unusable.
    pub fn new(identity: &Identity, ca_hash: &str, nodes: Vec<Endpoint>) -> Result<Self, TlsError> {
        let verifier = Arc::new(OfTheCluster::new(ca_hash).with_a_late_clock());
        let tls = identity.client_config_by(verifier, HOST_ALPN)?;
        let mut tunnel_tls = tls.clone();
        tunnel_tls.alpn_protocols = vec![TUNNEL_ALPN.to_vec()];
        let (tls, tunnel_tls) = (Arc::new(tls), Arc::new(tunnel_tls));
        Ok(Self { tls, tunnel_tls, nodes, proxy: None, at: Mutex::default() })
    }

    #[must_use]
    pub fn through(self, proxy: Option<Proxy>) -> Self {
        Self { proxy, ..self }
    }

    /// Connects to `node` and serves it `routes`, until the connection ends.
    ///
    /// # Errors
    /// In words, why there was no connection.
    pub async fn serve_tunnel(
        &self,
        node: &Endpoint,
        routes: Router,
        shutdown: &Shutdown,
    ) -> Result<(), String> {
        let dial = channel::connect(&self.tunnel_tls, node, self.proxy.as_ref(), REFUSED);
        let stream = timeout(DIAL_TIMEOUT, dial).await.map_err(|_| "no response")??;
        serve_http(stream, routes, shutdown).await;
        Ok(())
    }

    /// Sends a request, of which the path counts; dials when there is no connection.
    ///
    /// # Errors
    /// In words, why no node answers; the next call begins with another one.
    pub async fn send(&self, mut request: Request<Body>) -> Result<Response<Incoming>, String> {
        let path = request.uri().path_and_query().map_or("/", |path| path.as_str());
        let uri = Uri::builder().scheme("https").authority("node").path_and_query(path).build();
        *request.uri_mut() = uri.map_err(|error| error.to_string())?;
        let (turn, mut sender) = self.sender().await?;
        match sender.send_request(request).await {
            Ok(answer) => Ok(answer),
            Err(error) => {
                let mut at = self.at.lock().await;
                if at.turn == turn {
                    *at = At { turn: turn + 1, open: None };
                }
                Err(error.to_string())
            }
        }
    }

    /// A connection, and whose turn it is.
    async fn sender(&self) -> Result<(usize, SendRequest<Body>), String> {
        let mut at = self.at.lock().await;
        if let Some(open) = at.open.as_ref().filter(|open| !open.is_closed()) {
            return Ok((at.turn, open.clone()));
        }
        let mut failed = Vec::new();
        for _ in 0..self.nodes.len() {
            let node = &self.nodes[at.turn % self.nodes.len()];
            match self.dial(node).await {
                Ok(sender) => {
                    at.open = Some(sender.clone());
                    return Ok((at.turn, sender));
                }
                Err(reason) => failed.push(format!("{node}: {reason}")),
            }
            at.turn += 1;
        }
        Err(failed.join("; "))
    }

    async fn dial(&self, node: &Endpoint) -> Result<SendRequest<Body>, String> {
        let dial = async {
            let stream = channel::connect(&self.tls, node, self.proxy.as_ref(), REFUSED).await?;
            lane::speak(stream, PING_EVERY).await
        };
        timeout(DIAL_TIMEOUT, dial).await.unwrap_or_else(|_| Err("no answer".to_owned()))
    }
}
