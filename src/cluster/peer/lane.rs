//! One long-lived HTTP/2 connection to one peer for one lane, dialled when needed.
//!
//! A dial runs to completion even if the call that started it gives up, so short timeouts cannot keep a slow link from
//! ever coming up. Calls that waited for a failed dial share its error.

use super::tls;
use axum::body::Body;
use hyper::client::conn::http2::{self, SendRequest};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use rustls::ClientConfig;
use rustls_pki_types::ServerName;
use std::{
    net::SocketAddr,
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpStream,
    runtime::Handle,
    time::timeout,
};
use tokio_rustls::TlsConnector;
use tracing::debug;

pub(super) const DIAL_TIMEOUT: Duration = Duration::from_secs(2);
const PING_EVERY: Duration = Duration::from_secs(1);
const PING_TIMEOUT: Duration = Duration::from_secs(4);

/// The address to dial, the expected server name, and our TLS identity.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) address: SocketAddr,
    pub(super) name: String,
    pub(super) tls: Arc<ClientConfig>,
}

/// Holds the connection of one lane to one peer.
pub(super) struct Slot {
    pub(super) address: SocketAddr,
    open: Mutex<Option<SendRequest<Body>>>,
    dialing: Arc<tokio::sync::Mutex<()>>,
    failed: Mutex<Option<(Instant, String)>>,
}

impl Slot {
    pub(super) fn new(address: SocketAddr) -> Self {
        Self { address, open: Mutex::new(None), dialing: Arc::default(), failed: Mutex::new(None) }
    }

    /// A usable connection, and whether it was already open. Cancel safe.
    pub(super) async fn sender(
        self: &Arc<Self>,
        target: Target,
        runtime: &Handle,
    ) -> Result<(SendRequest<Body>, bool), String> {
        let since = Instant::now();
        if let Some(open) = self.usable() {
            return Ok((open, true));
        }
        let dialing = Arc::clone(&self.dialing).lock_owned().await;
        if let Some(open) = self.usable() {
            return Ok((open, true));
        }
        if let Some((when, reason)) = &*lock(&self.failed)
            && *when >= since
        {
            return Err(reason.clone());
        }
        let slot = Arc::clone(self);
        let dialled = runtime.spawn(async move {
            let outcome = dial(target).await;
            match &outcome {
                Ok(sender) => *lock(&slot.open) = Some(sender.clone()),
                Err(reason) => *lock(&slot.failed) = Some((Instant::now(), reason.clone())),
            }
            drop(dialing);
            outcome
        });
        let sender = dialled.await.map_err(|_| "the runtime ends".to_owned())??;
        Ok((sender, false))
    }

    /// Forgets the connection.
    pub(super) fn close(&self) {
        *lock(&self.open) = None;
    }

    fn usable(&self) -> Option<SendRequest<Body>> {
        lock(&self.open).as_ref().filter(|sender| !sender.is_closed()).cloned()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) async fn dial(target: Target) -> Result<SendRequest<Body>, String> {
    dial_with_ping(target, PING_EVERY).await
}

pub(super) async fn dial_with_ping(
    target: Target,
    ping: Duration,
) -> Result<SendRequest<Body>, String> {
    timeout(DIAL_TIMEOUT, connect(target, ping))
        .await
        .unwrap_or_else(|_| Err(format!("no connection within {} s", DIAL_TIMEOUT.as_secs())))
}

/// Starts an HTTP/2 client on `stream`, with a keep-alive ping every `ping`.
pub(super) async fn start_http2<S>(stream: S, ping: Duration) -> hyper::Result<SendRequest<Body>>
where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let (sender, connection) = http2::Builder::new(TokioExecutor::new())
        .timer(TokioTimer::new())
        .keep_alive_interval(ping)
        .keep_alive_timeout(PING_TIMEOUT)
        .keep_alive_while_idle(true)
        .initial_stream_window_size(1 << 20)
        .initial_connection_window_size(4 << 20)
        .handshake(TokioIo::new(stream))
        .await?;
    tokio::spawn(async move {
        if let Err(error) = connection.await {
            debug!(%error, "connection to a peer ended");
        }
    });
    Ok(sender)
}

async fn connect(target: Target, ping: Duration) -> Result<SendRequest<Body>, String> {
    let tcp = TcpStream::connect(target.address)
        .await
        .map_err(|error| format!("{}: {error}", target.address))?;
    tcp.set_nodelay(true).map_err(|error| error.to_string())?;
    let name = ServerName::try_from(target.name).map_err(|error| error.to_string())?;
    let stream = TlsConnector::from(target.tls)
        .connect(name, tcp)
        .await
        .map_err(|error| tls::explain(&error))?;
    start_http2(stream, ping).await.map_err(|error| error.to_string())
}
