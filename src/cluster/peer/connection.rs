//! Accepts connections on the cluster port, dispatches them by ALPN, and serves HTTP.

use super::{
    cert::{self, Holder},
    check::Caller,
    host::{ENROL_ALPN, HOST_ALPN, TUNNEL_ALPN},
    join::JOIN_ALPN,
    server::{FORMATION_ALPN, FormationListener, Listeners, read},
};
use axum::{Extension, Router, body::Body};
use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    server::conn::auto,
};
use std::{io, net::SocketAddr, sync::Arc, time::Duration};
use tokio::{
    net::{TcpListener, TcpStream},
    time::{sleep, timeout},
};
use tokio_rustls::LazyConfigAcceptor;
use tower::ServiceExt;
use tracing::{debug, warn};
use watchkeep_base::{connection_quota::Permit, shutdown::Shutdown};

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);
/// The most concurrent connections of machines that form, join or enrol: in total, and per source address.
const MAX_NEWCOMERS: usize = 64;
const MAX_NEWCOMERS_PER_SOURCE: usize = 8;

pub(super) async fn accept_loop(
    listener: TcpListener,
    listeners: Arc<Listeners>,
    shutdown: Shutdown,
) {
    loop {
        let accepted = tokio::select! {
            () = shutdown.cancelled() => return,
            accepted = listener.accept() => accepted,
        };
        let (tcp, from) = match accepted {
            Ok(accepted) => accepted,
            Err(error) => {
                // For instance out of file descriptors: do not spin.
                warn!(%error, "cannot accept on the cluster port");
                sleep(Duration::from_millis(100)).await;
                continue;
            }
        };
        let Some(permit) = listeners.handshake(from.ip()) else {
            debug!(%from, "too many handshakes at once, connection dropped");
            continue;
        };
        let listeners = Arc::clone(&listeners);
        let shutdown = shutdown.clone();
        tokio::spawn(async move {
            if let Err(error) = connection(tcp, from, &listeners, &shutdown, permit).await {
                debug!(%from, %error, "connection to the cluster port ended");
            }
        });
    }
}

async fn connection(
    tcp: TcpStream,
    from: SocketAddr,
    listeners: &Listeners,
    shutdown: &Shutdown,
    permit: Permit,
) -> io::Result<()> {
    tcp.set_nodelay(true)?;
    let acceptor = LazyConfigAcceptor::new(rustls::server::Acceptor::default(), tcp);
    let start = timeout(HANDSHAKE_TIMEOUT, acceptor).await??;
    let offers = |protocol: &[u8]| {
        start.client_hello().alpn().is_some_and(|mut names| names.any(|name| name == protocol))
    };
    let hosts = || read(&listeners.hosts).map(|side| side as Arc<dyn FormationListener>);
    let before_membership = match () {
        () if offers(FORMATION_ALPN) => Some(read(&listeners.formation)),
        () if offers(JOIN_ALPN) => Some(read(&listeners.join)),
        () if offers(ENROL_ALPN) => Some(hosts()),
        () => None,
    };
    if let Some(listener) = before_membership {
        let Some(listener) = listener else {
            return Err(io::Error::other("nobody is let in here now"));
        };
        let stream = timeout(HANDSHAKE_TIMEOUT, start.into_stream(listener.config())).await??;
        drop(permit);
        let newcomer = listeners.newcomers.take(from.ip(), MAX_NEWCOMERS, MAX_NEWCOMERS_PER_SOURCE);
        let Some(_newcomer) = newcomer else {
            return Err(io::Error::other("too many others join at once"));
        };
        listener.serve(stream, from).await;
        return Ok(());
    }
    if offers(HOST_ALPN) || offers(TUNNEL_ALPN) {
        let side =
            read(&listeners.hosts).ok_or_else(|| io::Error::other("not in a cluster yet"))?;
        let stream = timeout(HANDSHAKE_TIMEOUT, start.into_stream(side.enrolled())).await??;
        drop(permit);
        let presented = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
        let host = presented.and_then(|der| side.identify(der));
        let host = host.ok_or_else(|| io::Error::other("the certificate names no host"))?;
        let is_tunnel = stream.get_ref().1.alpn_protocol() == Some(TUNNEL_ALPN);
        let Some(presented) = presented.and_then(|der| side.check_dates(der, is_tunnel)) else {
            return Err(io::Error::other("the host's certificate is not valid by this clock"));
        };
        if is_tunnel {
            return listeners.tunnels.accept(host, stream).await.map_err(io::Error::other);
        }
        serve_http(stream, side.router_for(host, from, presented), shutdown).await;
        return Ok(());
    }
    let Some(side) = read(&listeners.members) else {
        return Err(io::Error::other("not a member of a cluster yet"));
    };
    let stream = timeout(HANDSHAKE_TIMEOUT, start.into_stream(Arc::clone(&side.tls))).await??;
    drop(permit);
    let presented = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
    let holder = presented.and_then(|der| cert::identify(der, &side.cluster_id));
    let Some(Holder::Node(node)) = holder else {
        return Err(io::Error::other("the certificate names no node"));
    };
    serve_http(stream, side.router.clone().layer(Extension(Caller(node))), shutdown).await;
    Ok(())
}

/// Serves HTTP/2 or HTTP/1.1 until the client disconnects or the shutdown signal.
pub(super) async fn serve_http<S>(stream: S, router: Router, shutdown: &Shutdown)
where
    S: tokio::io::AsyncRead + tokio::io::AsyncWrite + Unpin + Send + 'static,
{
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(Duration::from_secs(30));
    builder
        .http2()
        .timer(TokioTimer::new())
        .keep_alive_interval(Duration::from_secs(10))
        .keep_alive_timeout(Duration::from_secs(10))
        .initial_stream_window_size(1 << 20)
        .initial_connection_window_size(4 << 20)
        .max_concurrent_streams(1024);
    let service = hyper::service::service_fn(move |request: http::Request<_>| {
        router.clone().oneshot(request.map(Body::new))
    });
    let connection = builder.serve_connection(TokioIo::new(stream), service);
    tokio::pin!(connection);
    tokio::select! {
        ended = connection.as_mut() => {
            if let Err(error) = ended {
                debug!(%error, "HTTP connection ended");
            }
            return;
        }
        () = shutdown.cancelled() => connection.as_mut().graceful_shutdown(),
    }
    let _ = timeout(DRAIN_TIMEOUT, connection).await;
}
