//! The public port. It serves either plain HTTP, or TLS with a certificate that can be replaced at run time; a plain
//! request on the TLS port is redirected.
//!
//! An idle client cannot hold a connection: the handshake, the header, the body, the wait for the next request and
//! writing the response each have a timeout, and each source address has a quota of connections.

pub mod body;
mod idle;
mod slots;

pub use slots::Limits;

use super::{
    auth::RemoteAddress,
    proxies::{Proxies, Scheme},
};
use axum::{
    Router,
    body::Body,
    http::{Extensions, HeaderValue, Request, StatusCode, Version, header},
    response::Response,
};
use body::{AnonymousBodyTimeout, with_chunk_timeout};
use futures_util::future::BoxFuture;
use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    server::conn::auto,
};
use idle::{OpenRequests, RequestGuard, ResponseBody, WriteTimeout};
use slots::Slots;
use std::{
    io,
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
    sync::watch,
    time::timeout,
};
use tokio_rustls::TlsAcceptor;
use tower::ServiceExt as _;
use watchkeep_base::shutdown::Shutdown;

/// How long open requests may go on after shutdown.
pub(crate) const DRAIN: Duration = Duration::from_secs(5);
/// Minimum time between two warnings that the port is full.
const FULL_WARNING_INTERVAL: Duration = Duration::from_secs(60);
/// First byte of a TLS handshake record.
const HANDSHAKE: u8 = 22;

/// Whether the public port uses TLS.
#[derive(Clone)]
pub enum PublicTls {
    /// Plain HTTP: behind a proxy, or in a lab.
    Off,
    /// TLS with whatever certificate is current when a connection comes in.
    On(watch::Receiver<Arc<rustls::ServerConfig>>),
}

/// How long the listener waits for a client.
#[derive(Debug, Clone, Copy)]
pub struct Timeouts {
    /// The timeout for each of: the first byte, the TLS handshake, a request's header.
    pub head: Duration,
    /// The timeout for the whole body of an unauthenticated request.
    pub anonymous_body: Duration,
    /// Between two chunks of a body.
    pub body: Duration,
    /// Between two requests on a connection.
    pub idle: Duration,
    /// The timeout for the client to read more of a response.
    pub write: Duration,
}

impl Default for Timeouts {
    fn default() -> Self {
        let seconds = Duration::from_secs;
        Self {
            head: seconds(15),
            anonymous_body: seconds(10),
            body: seconds(30),
            idle: seconds(60),
            write: seconds(60),
        }
    }
}

/// The limits of the public port.
#[derive(Debug, Clone, Default)]
pub struct ListenerLimits {
    /// Numbers of connections.
    pub limits: Limits,
    pub timeouts: Timeouts,
    /// Trusted proxies have no quota per source, since they carry many clients.
    pub proxies: Proxies,
}

/// Serves the API on a bound port until shutdown; then open requests have [`DRAIN`] to end.
pub fn serve(
    listener: TcpListener,
    tls: PublicTls,
    router: Router,
    config: ListenerLimits,
    shutdown: Shutdown,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let tasks = tokio_util::task::TaskTracker::new();
        let slots = Slots::new(config.limits, config.proxies);
        let mut last_warning: Option<Instant> = None;
        loop {
            let (stream, from) = tokio::select! {
                () = shutdown.cancelled() => break,
                accepted = listener.accept() => match accepted {
                    Ok(accepted) => accepted,
                    Err(error) => { after_accept_error(&error).await; continue }
                },
            };
            let Some(slot) = slots.take(from.ip()) else {
                if last_warning
                    .is_none_or(|last_warning| last_warning.elapsed() > FULL_WARNING_INTERVAL)
                {
                    last_warning = Some(Instant::now());
                    tracing::warn!(%from, "too many connections to the public port, some are dropped");
                }
                continue;
            };
            let tls = tls.clone();
            let router = router.clone();
            let shutdown = shutdown.clone();
            tasks.spawn(async move {
                if let Err(error) =
                    connection(stream, from, tls, router, config.timeouts, shutdown).await
                {
                    tracing::debug!(%from, %error, "connection ended");
                }
                drop(slot);
            });
        }
        tasks.close();
        let _ = timeout(DRAIN, tasks.wait()).await;
    })
}

/// Pauses after an error such as running out of file descriptors, so that the loop does not spin.
pub(crate) async fn after_accept_error(error: &io::Error) {
    tracing::warn!(%error, "connection not accepted");
    tokio::time::sleep(Duration::from_millis(100)).await;
}

async fn connection(
    stream: TcpStream,
    from: SocketAddr,
    tls: PublicTls,
    router: Router,
    timeouts: Timeouts,
    shutdown: Shutdown,
) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let remote = RemoteAddress(from.ip());
    let PublicTls::On(configs) = tls else {
        let stream = WriteTimeout::new(stream, timeouts.write);
        serve_stream(
            stream,
            router,
            connection_extensions(remote, Scheme::Http),
            timeouts,
            shutdown,
        )
        .await;
        return Ok(());
    };
    let mut first = [0];
    timeout(timeouts.head, stream.peek(&mut first)).await??;
    if first[0] != HANDSHAKE {
        return timeout(timeouts.head, redirect(stream)).await?;
    }
    let config = configs.borrow().clone();
    let stream = WriteTimeout::new(stream, timeouts.write);
    let stream = timeout(timeouts.head, TlsAcceptor::from(config).accept(stream)).await??;
    serve_stream(stream, router, connection_extensions(remote, Scheme::Https), timeouts, shutdown)
        .await;
    Ok(())
}

fn connection_extensions(
    remote: RemoteAddress,
    scheme: Scheme,
) -> impl Fn(&mut Extensions) + Send + 'static {
    move |extensions| {
        extensions.insert(remote);
        extensions.insert(scheme);
    }
}

/// Serves HTTP/1 and HTTP/2 on one connection. `mark` adds the connection's extensions to every request.
pub(crate) async fn serve_stream<S, M>(
    stream: S,
    router: Router,
    mark: M,
    timeouts: Timeouts,
    shutdown: Shutdown,
) where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    M: Fn(&mut Extensions) + Send + 'static,
{
    let open_requests = OpenRequests::new();
    let requests = open_requests.clone();
    let idle = open_requests.idle(timeouts);
    let service = hyper::service::service_fn(move |request: Request<hyper::body::Incoming>| {
        let guard = requests.begin();
        let mut request = request.map(|body| with_chunk_timeout(Body::new(body), timeouts.body));
        mark(request.extensions_mut());
        request.extensions_mut().insert(AnonymousBodyTimeout(timeouts.anonymous_body));
        let version = request.version();
        let response = router.clone().oneshot(request);
        async move { response.await.map(|response| with_guard(response, version, guard)) }
    });
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(timeouts.head);
    builder
        .http2()
        .timer(TokioTimer::new())
        .keep_alive_interval(Duration::from_secs(30))
        .keep_alive_timeout(Duration::from_secs(15))
        .max_concurrent_streams(128);
    let connection = builder.serve_connection(TokioIo::new(stream), service);
    let mut connection = std::pin::pin!(connection);
    tokio::select! {
        ended = connection.as_mut() => {
            if let Err(error) = ended {
                tracing::debug!(%error, "connection ended");
            }
            return;
        }
        () = idle => {}
        () = shutdown.cancelled() => {}
    }
    connection.as_mut().graceful_shutdown();
    let _ = timeout(DRAIN, connection).await;
}

/// Keeps the request counted as open until the response's body has ended.
fn with_guard(
    mut response: Response,
    version: Version,
    guard: RequestGuard,
) -> Response<ResponseBody> {
    // Do not wait for the rest of the request.
    if response.status() == StatusCode::REQUEST_TIMEOUT && version < Version::HTTP_2 {
        response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    response.map(|body| ResponseBody { body, _guard: guard })
}

/// Redirects a plain HTTP request on the TLS port to the same URL with `https`.
async fn redirect(mut stream: TcpStream) -> io::Result<()> {
    let own = stream.local_addr()?;
    let mut head = Vec::with_capacity(1024);
    while !head.windows(4).any(|end| end == b"\r\n\r\n") && head.len() < 16 * 1024 {
        if stream.read_buf(&mut head).await? == 0 {
            break;
        }
    }
    let text = String::from_utf8_lossy(&head);
    let response = match location(&text, own) {
        Some(to) => format!(
            "HTTP/1.1 308 Permanent Redirect\r\nLocation: {to}\r\n\
             Content-Length: 0\r\nConnection: close\r\n\r\n"
        ),
        None => "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".into(),
    };
    stream.write_all(response.as_bytes()).await?;
    stream.shutdown().await
}

/// The target of the redirect. Only a well-formed host and path go into the header.
fn location(head: &str, own: SocketAddr) -> Option<String> {
    let mut lines = head.split("\r\n");
    let mut request = lines.next()?.split(' ');
    let path = request.nth(1)?;
    let host = lines.find_map(|line| {
        let (name, value) = line.split_once(':')?;
        name.eq_ignore_ascii_case("host").then(|| value.trim().to_owned())
    });
    let host = host.unwrap_or_else(|| match own.ip() {
        IpAddr::V4(address) => format!("{address}:{}", own.port()),
        IpAddr::V6(address) => format!("[{address}]:{}", own.port()),
    });
    let good_host = !host.is_empty()
        && host.bytes().all(|b| b.is_ascii_alphanumeric() || b".-:[]_".contains(&b));
    let good_path = path.starts_with('/') && path.bytes().all(|b| b.is_ascii_graphic());
    (good_host && good_path).then(|| format!("https://{host}{path}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_redirect_keeps_host_port_and_path_and_refuses_malformed_ones() {
        let own: SocketAddr = "10.0.0.1:8420".parse().unwrap();
        let to = |head: &str| location(head, own);
        let head = "GET /targets?a=b HTTP/1.1\r\nHost: mon1:8420\r\n\r\n";
        assert_eq!(to(head).as_deref(), Some("https://mon1:8420/targets?a=b"));
        assert_eq!(to("GET / HTTP/1.0\r\n\r\n").as_deref(), Some("https://10.0.0.1:8420/"));
        assert_eq!(to("GET / HTTP/1.1\r\nHost: a/evil\r\n\r\n"), None);
        assert_eq!(to("GET evil HTTP/1.1\r\nHost: a\r\n\r\n"), None);
        assert_eq!(to("\r\n"), None);
    }
}
