//! HTTP to a user-supplied URL. Redirects are not followed and proxy environment variables are ignored, since both
//! would bypass the egress guard. A proxy that an admin has configured resolves names itself; we still check the
//! addresses that we can resolve here.

use super::reply::{classify, classify_error, forbidden};
use crate::outcome::Outcome;
use reqwest::{
    Client, Method, Proxy, RequestBuilder, Response, StatusCode, Url, header::HeaderMap,
    redirect::Policy,
};
use std::{sync::Arc, time::Duration};
use watchkeep_base::http_client;
use watchkeep_egress::outgoing::{BlockedAddress, ConnectError, Guard, GuardedResolver, Lookup};

/// Longest wait for a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Short, since it only applies to names that a proxy will resolve anyway.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);
/// The rest of a longer response is ignored.
pub(super) const MAX_REPLY_BYTES: usize = 256 << 10;

/// Why a URL cannot be used. The message omits the URL, which may hold a secret.
#[derive(Debug, thiserror::Error)]
pub(super) enum ServiceError {
    /// Not an `http` or `https` address with a host.
    #[error("the url is not an http:// or https:// address")]
    Url,
    #[error("the client cannot be made")]
    Client(#[source] reqwest::Error),
}

/// The HTTP client for one service.
pub(super) struct Service {
    /// Set if the URL has a blocked IP address. Literal addresses are not resolved, so the guarded resolver never
    /// sees them.
    blocked: Option<BlockedAddress>,
    client: Client,
    /// Set if requests go through a proxy.
    proxied: Option<ProxiedService>,
}

/// A service behind a proxy.
struct ProxiedService {
    host: String,
    port: u16,
    guard: Guard,
    lookup: Lookup,
}

/// A complete HTTP response.
pub(super) struct Reply {
    pub(super) status: StatusCode,
    pub(super) headers: HeaderMap,
    pub(super) body: Vec<u8>,
}

/// Parses a user-supplied `http` or `https` URL.
pub(super) fn read_url(text: &str) -> Result<Url, ServiceError> {
    let url = Url::parse(text.trim()).map_err(|_| ServiceError::Url)?;
    match (url.scheme(), url.host_str()) {
        ("http" | "https", Some(_)) => Ok(url),
        _ => Err(ServiceError::Url),
    }
}

/// Appends path segments to the URL of a server. The error is for people.
pub(super) fn join_url(server: &str, path: &[&str]) -> Result<Url, String> {
    let mut url = read_url(server).map_err(|error| error.to_string())?;
    if let Ok(mut segments) = url.path_segments_mut() {
        segments.pop_if_empty().extend(path);
    }
    Ok(url)
}

impl Service {
    /// A client for the service at `url`. `timeout_seconds` covers a whole exchange and is clamped to 1..=120.
    pub(super) fn new(
        url: &Url,
        timeout_seconds: u32,
        guard: &Guard,
        lookup: &Lookup,
    ) -> Result<Self, ServiceError> {
        let port = url.port_or_known_default().ok_or(ServiceError::Url)?;
        let host = url.host_str().ok_or(ServiceError::Url)?;
        let blocked = guard.check_literal_address(url).err();
        let proxy = guard.proxy_settings.proxy(url);
        let connects_to = proxy.and_then(Url::port_or_known_default).unwrap_or(port);
        let lookup = lookup.clone();
        let own = guard.clone();
        let resolver =
            GuardedResolver { lookup: lookup.clone(), guard: own.clone(), port: connects_to };
        let resolver = Arc::new(resolver);
        let proxied =
            proxy.map(|_| ProxiedService { host: host.to_owned(), port, guard: own, lookup });
        let proxy = proxy.map(|url| Proxy::all(url.clone())).transpose();
        let proxy = proxy.map_err(|error| ServiceError::Client(error.without_url()))?;
        let client = http_client::build_trusting(guard.proxy_settings.authorities(), |builder| {
            let builder = builder.no_proxy();
            let builder = match &proxy {
                Some(proxy) => builder.proxy(proxy.clone()),
                None => builder,
            };
            builder
                .user_agent(concat!("Watchkeep/", env!("CARGO_PKG_VERSION")))
                .redirect(Policy::none())
                .dns_resolver(resolver.clone())
                .connect_timeout(CONNECT_TIMEOUT)
                .timeout(Duration::from_secs(u64::from(timeout_seconds.clamp(1, 120))))
                .pool_idle_timeout(Duration::from_secs(60))
                .pool_max_idle_per_host(4)
        })
        .map_err(|error| ServiceError::Client(error.without_url()))?;
        Ok(Self { blocked, client, proxied })
    }

    /// Whether the proxy would connect to a blocked address, as far as we can resolve the name here.
    async fn blocked_behind_proxy(&self) -> Option<BlockedAddress> {
        let ProxiedService { host, port, guard, lookup } = self.proxied.as_ref()?;
        let addresses = guard.addresses(lookup, host, *port);
        match tokio::time::timeout(LOOKUP_TIMEOUT, addresses).await {
            Ok(Err(ConnectError::Refused(blocked))) => Some(blocked),
            _ => None,
        }
    }

    /// Starts a request for [`Self::exchange`].
    pub(super) fn request(&self, method: Method, url: Url) -> RequestBuilder {
        self.client.request(method, url)
    }

    /// The response, or the outcome of a failed exchange.
    pub(super) async fn exchange(&self, request: RequestBuilder) -> Result<Reply, Outcome> {
        if let Some(blocked) = self.blocked {
            return Err(forbidden(&blocked));
        }
        if let Some(blocked) = self.blocked_behind_proxy().await {
            return Err(forbidden(&blocked));
        }
        let mut reply = request.send().await.map_err(classify_error)?;
        let status = reply.status();
        let headers = reply.headers().clone();
        match read(&mut reply).await {
            Ok(body) => Ok(Reply { status, headers, body }),
            // The body broke off. An error status still counts, but a success is uncertain.
            Err(_) if !status.is_success() => Err(classify(status, &headers, b"")),
            Err(error) => Err(classify_error(error)),
        }
    }
}

/// Reads up to [`MAX_REPLY_BYTES`] of the body.
async fn read(reply: &mut Response) -> Result<Vec<u8>, reqwest::Error> {
    let mut body = Vec::new();
    while let Some(chunk) = reply.chunk().await? {
        let room = MAX_REPLY_BYTES - body.len();
        body.extend_from_slice(&chunk[..chunk.len().min(room)]);
        if body.len() >= MAX_REPLY_BYTES {
            break;
        }
    }
    Ok(body)
}
