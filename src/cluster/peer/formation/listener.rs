//! The passive half of formation, on the cluster port. It reveals nothing to a caller that has not proven that it
//! holds the token.

use super::{
    channel::{self, ChannelError, Secure},
    message::{Hello, Reply, Request},
    negotiation::{Negotiation, NegotiationError},
    record::list_hash,
};
use crate::{
    join::{Credential, JoinConnection},
    server::FormationListener,
};
use futures_util::future::BoxFuture;
use rustls::ServerConfig;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{io::AsyncWriteExt, net::TcpStream, time::timeout};
use tokio_rustls::{TlsStream, server};
use tracing::{debug, error, warn};
use watchkeep_base::error_chain::ErrorChain;

const SERVE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Listener {
    negotiation: Arc<Negotiation>,
    secure: Arc<Secure>,
}

impl Listener {
    pub(super) fn new(negotiation: Arc<Negotiation>, secure: Arc<Secure>) -> Self {
        Self { negotiation, secure }
    }
}

impl FormationListener for Listener {
    fn config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.secure.server)
    }

    fn serve(
        &self,
        stream: server::TlsStream<TcpStream>,
        from: SocketAddr,
    ) -> BoxFuture<'static, ()> {
        let negotiation = Arc::clone(&self.negotiation);
        let secure = Arc::clone(&self.secure);
        Box::pin(async move {
            let served = timeout(SERVE_TIMEOUT, serve(&negotiation, &secure, stream, from)).await;
            match served {
                Ok(Ok(())) => {}
                Ok(Err(ChannelError::WrongToken)) => {
                    reject(&negotiation, format!("{} came with a wrong token", from.ip()));
                }
                Ok(Err(error)) => debug!(%from, %error, "formation connection ended"),
                Err(_) => debug!(%from, "formation connection too slow"),
            }
        })
    }
}

async fn serve(
    negotiation: &Arc<Negotiation>,
    secure: &Secure,
    stream: server::TlsStream<TcpStream>,
    from: SocketAddr,
) -> Result<(), ChannelError> {
    let mut stream = TlsStream::Server(stream);
    secure.prove_as_server(&mut stream).await?;
    let reply = match channel::receive::<_, Request>(&mut stream).await? {
        Request::Probe(hello) => introduce(negotiation, &hello, from),
        Request::Propose(offer) => {
            step(negotiation, move |negotiation| negotiation.prepare(&offer)).await
        }
        Request::Commit { cluster_id } => {
            step(negotiation, move |negotiation| negotiation.commit(&cluster_id)).await
        }
        Request::Join(request) => {
            let credential = Credential::Formation { hash: secure.token_hash() };
            let at = stream.get_ref().0.local_addr().ok().map(|at| at.ip());
            let connection = JoinConnection { from, at };
            match negotiation.gatekeeper.get() {
                Some(gatekeeper) => {
                    Reply::Joining(gatekeeper.admit(*request, credential, connection).await)
                }
                None => Reply::Refused { reason: "it is not ready yet".to_owned() },
            }
        }
    };
    channel::send(&mut stream, &reply).await?;
    stream.shutdown().await?;
    Ok(())
}

fn introduce(negotiation: &Negotiation, hello: &Hello, from: SocketAddr) -> Reply {
    let known = negotiation.plan.entries.iter().any(|entry| entry.to_string() == hello.entry);
    if !known || hello.list_hash != list_hash(&negotiation.plan) {
        let list = hello.list.join(",");
        let name = &hello.cluster_name;
        reject(negotiation, format!("{} was started with --cluster {list} ({name})", from.ip()));
    }
    let own = negotiation.hello();
    // A node that we have not reached yet is up, so start the next round now.
    if !own.sees.contains_key(&hello.entry) {
        negotiation.changed.notify_one();
    }
    let offer = negotiation.offer_to(hello.member.id).map(Box::new);
    Reply::Hello { hello: Box::new(own), offer }
}

async fn step(
    negotiation: &Arc<Negotiation>,
    step: impl FnOnce(&Negotiation) -> Result<(), NegotiationError> + Send + 'static,
) -> Reply {
    match super::drive::spawn_step(negotiation, Box::new(step)).await {
        Ok(Ok(())) => Reply::Accepted,
        Ok(Err(NegotiationError::Refused(reason))) => Reply::Refused { reason },
        Ok(Err(NegotiationError::Failed(failed))) => {
            let reason = ErrorChain(&failed).to_string();
            error!(error = reason, "cannot keep the formation record");
            Reply::Refused { reason }
        }
        Err(_) => Reply::Refused { reason: "internal error, see its log".to_owned() },
    }
}

/// Shows a rejected caller in the status, and logs it unless it is a repeat.
fn reject(negotiation: &Negotiation, reason: String) {
    negotiation.status.send_if_modified(|status| {
        let is_new = status.turned_away.as_ref() != Some(&reason);
        if is_new {
            warn!(reason, "a machine was turned away");
            status.turned_away = Some(reason);
        }
        is_new
    });
}
