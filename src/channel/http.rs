//! Exchanges over HTTP with a service whose address somebody has typed. Redirects are not followed
//! and no proxy is taken from the environment: both would lead past the check of the address. One that an
//! admin has set resolves names itself; what is known of them here is judged all the same.

use super::reply::{classify, forbidden, judge_error};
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
/// For a name that a proxy will resolve anyway.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);
/// Read of an answer; the rest is left.
pub(super) const MAX_REPLY_BYTES: usize = 256 << 10;

/// Why an address cannot be used. Does not repeat it: it may hold a secret.
#[derive(Debug, thiserror::Error)]
pub(super) enum ServiceError {
    /// Not an `http` or `https` address with a host.
    #[error("the url is not an http:// or https:// address")]
    Url,
    /// The HTTP client could not be made.
    #[error("the client cannot be made")]
    Client(#[source] reqwest::Error),
}

/// One service, with the connections to it.
pub(super) struct Service {
    /// The address when the URL names one: those are not resolved, so the resolver's guard does
    /// not see them.
    refused: Option<BlockedAddress>,
    client: Client,
    /// Where a proxy will connect to.
    behind: Option<ProxiedService>,
}

/// A service behind a proxy.
struct ProxiedService {
    host: String,
    port: u16,
    guard: Guard,
    lookup: Lookup,
}

/// A complete answer.
pub(super) struct Reply {
    pub(super) status: StatusCode,
    pub(super) headers: HeaderMap,
    pub(super) body: Vec<u8>,
}

/// An address as somebody has typed it.
///
/// # Errors
/// It is none that can be called.
pub(super) fn read_url(text: &str) -> Result<Url, ServiceError> {
    let url = Url::parse(text.trim()).map_err(|_| ServiceError::Url)?;
    match (url.scheme(), url.host_str()) {
        ("http" | "https", Some(_)) => Ok(url),
        _ => Err(ServiceError::Url),
    }
}

/// The address of something below that of a server. The error is for people.
pub(super) fn below(server: &str, way: &[&str]) -> Result<Url, String> {
    let mut url = read_url(server).map_err(|error| error.to_string())?;
    if let Ok(mut segments) = url.path_segments_mut() {
        segments.pop_if_empty().extend(way);
    }
    Ok(url)
}

impl Service {
    /// The service at `url`. `timeout_seconds` is for a whole exchange; held between 1 and 120.
    ///
    /// # Errors
    /// The address cannot be used.
    pub(super) fn new(
        url: &Url,
        timeout_seconds: u32,
        guard: &Guard,
        lookup: &Lookup,
    ) -> Result<Self, ServiceError> {
        let port = url.port_or_known_default().ok_or(ServiceError::Url)?;
        let host = url.host_str().ok_or(ServiceError::Url)?;
        let refused = guard.check_written(url).err();
        let proxy = guard.beyond.proxy(url);
        let connects_to = proxy.and_then(Url::port_or_known_default).unwrap_or(port);
        let (lookup, own) = (lookup.clone(), guard.clone());
        let resolver =
            GuardedResolver { lookup: lookup.clone(), guard: own.clone(), port: connects_to };
        let resolver = Arc::new(resolver);
        let behind =
            proxy.map(|_| ProxiedService { host: host.to_owned(), port, guard: own, lookup });
        let proxy = proxy.map(|url| Proxy::all(url.clone())).transpose();
        let proxy = proxy.map_err(|error| ServiceError::Client(error.without_url()))?;
        let client = http_client::build_believing(guard.beyond.authorities(), |builder| {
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
        Ok(Self { refused, client, behind })
    }

    /// Whether a proxy would lead to where nobody may be sent, as far as that is known here.
    async fn refused_behind(&self) -> Option<BlockedAddress> {
        let ProxiedService { host, port, guard, lookup } = self.behind.as_ref()?;
        let addresses = guard.addresses(lookup, host, *port);
        match tokio::time::timeout(LOOKUP_TIMEOUT, addresses).await {
            Ok(Err(ConnectError::Refused(refused))) => Some(refused),
            _ => None,
        }
    }

    /// To be filled in, for [`Self::exchange`].
    pub(super) fn request(&self, method: Method, url: Url) -> RequestBuilder {
        self.client.request(method, url)
    }

    /// The answer, or how the exchange broke.
    pub(super) async fn exchange(&self, request: RequestBuilder) -> Result<Reply, Outcome> {
        if let Some(refused) = self.refused {
            return Err(forbidden(&refused));
        }
        if let Some(refused) = self.refused_behind().await {
            return Err(forbidden(&refused));
        }
        let mut reply = request.send().await.map_err(judge_error)?;
        let (status, headers) = (reply.status(), reply.headers().clone());
        match read(&mut reply).await {
            Ok(body) => Ok(Reply { status, headers, body }),
            // The status line is there: an error stays one, a success is not certain.
            Err(_) if !status.is_success() => Err(classify(status, &headers, b"")),
            Err(error) => Err(judge_error(error)),
        }
    }
}

/// The beginning of the answer.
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
