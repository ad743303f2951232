//! The admitting side, on the cluster port of every member. It presents its certificate and reads one request; the
//! [`Gatekeeper`] decides on it.

use super::{Gatekeeper, JOIN_ALPN, JoinConnection, JoinRequest, TokenRequest};
use crate::{
    formation::channel::{self, ChannelError},
    server::FormationListener,
    tls::{Identity, TlsError},
};
use futures_util::future::BoxFuture;
use rustls::ServerConfig;
use serde::{Serialize, de::DeserializeOwned};
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{io::AsyncWriteExt, net::TcpStream, time::timeout};
use tokio_rustls::server::TlsStream;
use tracing::debug;

const SERVE_TIMEOUT: Duration = Duration::from_secs(20);

/// For [`crate::server::PeerServer::set_join`].
pub struct JoinListener {
    tls: Arc<ServerConfig>,
    gatekeeper: Arc<dyn Gatekeeper>,
}

impl JoinListener {
    /// Presents `identity` and the CA, and requires no client certificate.
    pub fn new(identity: &Identity, gatekeeper: Arc<dyn Gatekeeper>) -> Result<Self, TlsError> {
        let mut tls = identity.open_server_config()?;
        tls.alpn_protocols = vec![JOIN_ALPN.to_vec()];
        Ok(Self { tls: Arc::new(tls), gatekeeper })
    }
}

impl FormationListener for JoinListener {
    fn config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.tls)
    }

    fn serve(&self, stream: TlsStream<TcpStream>, from: SocketAddr) -> BoxFuture<'static, ()> {
        let gatekeeper = Arc::clone(&self.gatekeeper);
        Box::pin(async move {
            let respond = |request: TokenRequest<JoinRequest>, connection| {
                let (request, credential) = request.into_parts();
                gatekeeper.admit(request, credential, connection)
            };
            serve_one(stream, from, respond).await;
        })
    }
}

/// Reads one request, responds and closes the connection, all within a timeout.
pub(crate) async fn serve_one<'a, Q, A>(
    mut stream: TlsStream<TcpStream>,
    from: SocketAddr,
    respond: impl FnOnce(Q, JoinConnection) -> BoxFuture<'a, A> + Send,
) where
    Q: DeserializeOwned + Send,
    A: Serialize + Send + Sync,
{
    let exchange = async {
        let request = channel::receive(&mut stream).await?;
        let at = stream.get_ref().0.local_addr().ok().map(|at| at.ip());
        let response = respond(request, JoinConnection { from, at }).await;
        channel::send(&mut stream, &response).await?;
        stream.shutdown().await?;
        Ok::<(), ChannelError>(())
    };
    match timeout(SERVE_TIMEOUT, exchange).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => debug!(%from, %error, "a newcomer's connection ended"),
        Err(_) => debug!(%from, "a newcomer's connection was too slow"),
    }
}
