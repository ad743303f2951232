//! The answering side, on the cluster port of every member. It shows who it is and reads one
//! question; what is decided about it is [`Gatekeeper`]'s.

use super::{Gatekeeper, JOIN_ALPN, JoinConnection, JoinRequest, Knock};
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
    /// Shows `identity` and the CA; asks nobody for a certificate.
    ///
    /// # Errors
    /// The identity is unusable.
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
            let answer = |knock: Knock<JoinRequest>, way| {
                let (ask, credential) = knock.open();
                gatekeeper.admit(ask, credential, way)
            };
            converse(stream, from, answer).await;
        })
    }
}

/// Reads one question, answers it and ends the connection, within its time.
pub(crate) async fn converse<'a, Q, A>(
    mut stream: TlsStream<TcpStream>,
    from: SocketAddr,
    answer: impl FnOnce(Q, JoinConnection) -> BoxFuture<'a, A> + Send,
) where
    Q: DeserializeOwned + Send,
    A: Serialize + Send + Sync,
{
    let talk = async {
        let question = channel::receive(&mut stream).await?;
        let at = stream.get_ref().0.local_addr().ok().map(|at| at.ip());
        let answer = answer(question, JoinConnection { from, at }).await;
        channel::send(&mut stream, &answer).await?;
        stream.shutdown().await?;
        Ok::<(), ChannelError>(())
    };
    match timeout(SERVE_TIMEOUT, talk).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => debug!(%from, %error, "a newcomer's connection ended"),
        Err(_) => debug!(%from, "a newcomer's connection was too slow"),
    }
}
