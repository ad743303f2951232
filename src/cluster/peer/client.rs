//! Calls other members over three long-lived HTTP/2 connections each, one per [`Lane`].

use super::{
    AT_HEADER, CLUSTER_HEADER, FROM_HEADER, TO_HEADER,
    address_book::{AddressBook, AddressVerdict, RefusedCopy, UnreachablePeer},
    blob::CHUNK_BYTES,
    cert,
    cluster::ReachError,
    grpc,
    lane::{self, Slot, Target},
    rpc::{CALL_PATH, FILE_PATH, MAX_BODY, MAX_FILE_HEADER},
    tls::{Identity, TlsError},
};
use axum::body::{Body, to_bytes};
use bytes::Bytes;
use futures_util::{
    StreamExt,
    future::BoxFuture,
    stream::{self, BoxStream},
};
use http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode, Uri};
use hyper::body::Incoming;
use rustls::ClientConfig;
use std::{
    collections::{BTreeMap, HashMap},
    io,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, PoisonError, RwLock},
    time::{Duration, Instant},
};
use tokio::{io::AsyncReadExt, runtime::Handle, sync::watch, time::timeout};
use tokio_util::io::ReaderStream;
use watchkeep_model::{
    HostId, NodeId,
    cluster::Member,
    rpc::{CallError, Lane, Transport},
};

/// The calling side of the cluster port. Cheap to clone.
#[derive(Clone)]
pub struct PeerClient {
    inner: Arc<Inner>,
}

struct Inner {
    me: NodeId,
    cluster_id: String,
    tls: RwLock<Arc<ClientConfig>>,
    book: AddressBook,
    /// The address that this node announces.
    own_address: RwLock<Option<HeaderValue>>,
    slots: Mutex<HashMap<(NodeId, Lane), Arc<Slot>>>,
    runtime: Handle,
    removed: watch::Sender<Option<Expulsion>>,
}

/// Why a member has refused this node permanently.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Expulsion {
    /// This member reported that the cluster has removed it.
    Removed(NodeId),
    /// Another machine runs as this node; with the member's text.
    Copy(String),
}

/// Why a host was not found at an address.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct ProbeError(String);

impl PeerClient {
    /// A client with an empty address book. Must be called on the runtime that is to carry the
    /// bulk connections; the others live on the runtime that first uses them.
    pub fn new(identity: &Identity) -> Result<Self, TlsError> {
        Ok(Self {
            inner: Arc::new(Inner {
                me: identity.node,
                cluster_id: identity.cluster_id.clone(),
                tls: RwLock::new(Arc::new(identity.client_config()?)),
                book: AddressBook::default(),
                own_address: RwLock::default(),
                slots: Mutex::default(),
                runtime: Handle::current(),
                removed: watch::Sender::new(None),
            }),
        })
    }

    /// Replaces the address book; connections to nodes that left it or moved are dropped.
    pub fn set_book(&self, members: &BTreeMap<NodeId, Member>) {
        self.inner.book.set(members);
        self.slots().retain(|(node, _), slot| self.inner.book.of(*node) == Some(slot.address));
    }

    /// Announces `address` with every call from now on.
    pub fn set_own_address(&self, address: SocketAddr) {
        self.inner.book.set_own(self.inner.me, address);
        self.announce(address);
    }

    fn announce(&self, address: SocketAddr) {
        let header = HeaderValue::from_str(&address.to_string()).ok();
        *self.inner.own_address.write().unwrap_or_else(PoisonError::into_inner) = header;
    }

    /// Records the address that a member has announced. It applies until the member announces another or leaves.
    #[must_use]
    pub fn note_announced_address(&self, node: NodeId, address: SocketAddr) -> AddressVerdict {
        if node == self.inner.me {
            return self.inner.book.announce_own(node, address);
        }
        let verdict = self.inner.book.announce(node, address, Instant::now());
        if verdict == AddressVerdict::Moved {
            tracing::info!(%node, %address, "a member has another address than before");
            self.slots().retain(|(of, _), _| *of != node);
        }
        verdict
    }

    /// If this node's row has another address than `own`, calls this node there. Should it respond, this machine is
    /// a copy, and [`Self::removed`] says so. Call it before [`Self::set_own_address`].
    pub fn look_for_original(&self, own: SocketAddr) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let me = self.inner.me;
            if self.inner.book.of(me).is_some_and(|row| row != own) {
                self.announce(own);
                let _ = self.call(me, Lane::Bulk, "ping", Bytes::new(), lane::DIAL_TIMEOUT).await;
                self.inner.book.mark_reachable(me, own);
            }
        })
    }

    /// The machines that were refused as copies of members.
    #[must_use]
    pub fn refused_copies(&self) -> Vec<RefusedCopy> {
        self.inner.book.copies()
    }

    /// Connects to a scrape port, and checks that it is this host's.
    pub fn probe_host(
        &self,
        host: HostId,
        address: SocketAddr,
    ) -> BoxFuture<'_, Result<(), ProbeError>> {
        Box::pin(async move {
            let tls = self.inner.tls.read().unwrap_or_else(PoisonError::into_inner).clone();
            let name = cert::host_name(host, &self.inner.cluster_id);
            lane::dial(Target { address, name, tls }).await.map(drop).map_err(ProbeError)
        })
    }

    /// Sends a `GET` to a member's scrape port; `None` if that does not respond.
    pub(super) async fn scrape(
        &self,
        member: &Member,
        path: &str,
        headers: HeaderMap,
    ) -> Option<Response<Body>> {
        let tls = self.inner.tls.read().unwrap_or_else(PoisonError::into_inner).clone();
        let name = cert::node_name(member.id, &self.inner.cluster_id);
        let address = SocketAddr::new(member.address, member.ports.scrape);
        let mut request = Request::get(format!("https://{name}{path}")).body(Body::empty()).ok()?;
        *request.headers_mut() = headers;
        let mut sender = lane::dial(Target { address, name, tls }).await.ok()?;
        Some(sender.send_request(request).await.ok()?.map(Body::new))
    }

    /// See [`super::cluster::Cluster::grpc`].
    pub fn grpc(
        &self,
        address: SocketAddr,
        path: &str,
        request: Bytes,
    ) -> BoxStream<'static, Result<Bytes, ReachError>> {
        let tls = self.inner.tls.read().unwrap_or_else(PoisonError::into_inner).clone();
        let name = cert::component_name(&self.inner.cluster_id);
        let chunks = grpc::call(Target { address, name, tls }, path.to_owned(), request);
        chunks.map(|chunk| chunk.map_err(ReachError::Unreachable)).boxed()
    }

    /// Sets the addresses at which to search for members that are not at their known one.
    pub fn set_fallback_addresses(&self, addresses: Vec<SocketAddr>) {
        self.inner.book.set_fallbacks(addresses);
    }

    /// The members that we cannot connect to.
    #[must_use]
    pub fn unreached(&self) -> Vec<UnreachablePeer> {
        self.inner.book.unreachable()
    }

    /// Uses a renewed certificate for new connections.
    ///
    /// # Errors
    /// The identity is unusable; the old one stays.
    pub fn set_identity(&self, identity: &Identity) -> Result<(), TlsError> {
        let config = Arc::new(identity.client_config()?);
        *self.inner.tls.write().unwrap_or_else(PoisonError::into_inner) = config;
        Ok(())
    }

    /// The first permanent refusal by a member, if any.
    #[must_use]
    pub fn removed(&self) -> watch::Receiver<Option<Expulsion>> {
        self.inner.removed.subscribe()
    }

    /// The error for a 410, remembered for [`Self::removed`].
    fn note_removed(&self, to: NodeId) -> CallError {
        self.expel(Expulsion::Removed(to));
        CallError::Removed { to }
    }

    fn expel(&self, expulsion: Expulsion) {
        self.inner
            .removed
            .send_if_modified(|first| first.is_none() && first.replace(expulsion).is_none());
    }

    /// Sends a request whose path begins with `/peer/v1/` over [`Lane::Bulk`], without a timeout. Returns the streamed
    /// response whatever its status, except that 409 and 410 become errors.
    pub fn request(
        &self,
        to: NodeId,
        request: Request<Body>,
    ) -> BoxFuture<'_, Result<Response<Body>, CallError>> {
        Box::pin(async move {
            let method = request.uri().path().to_owned();
            let response = self.send(to, Lane::Bulk, request).await?;
            match response.status() {
                StatusCode::GONE => Err(self.note_removed(to)),
                StatusCode::CONFLICT => Err(refused(to, &method, response).await),
                _ => Ok(response.map(Body::new)),
            }
        })
    }

    fn slots(&self) -> std::sync::MutexGuard<'_, HashMap<(NodeId, Lane), Arc<Slot>>> {
        self.inner.slots.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn slot(&self, to: NodeId, lane: Lane) -> Option<Arc<Slot>> {
        let address = self.inner.book.of(to)?;
        let mut slots = self.slots();
        let slot = slots.entry((to, lane)).or_insert_with(|| Arc::new(Slot::new(address)));
        if slot.address != address {
            *slot = Arc::new(Slot::new(address));
        }
        Some(Arc::clone(slot))
    }

    /// Sends `request`. If a pooled connection turns out to be dead before the request was sent, retries on a new one.
    async fn send(
        &self,
        to: NodeId,
        lane: Lane,
        request: Request<Body>,
    ) -> Result<Response<Incoming>, CallError> {
        let unreachable = |reason: String, sent| CallError::Unreachable { to, reason, sent };
        let Some(slot) = self.slot(to, lane) else {
            return Err(unreachable("it is not in the address book".to_owned(), false));
        };
        let name = cert::node_name(to, &self.inner.cluster_id);
        let mut request = self.with_peer_headers(to, &name, request)?;
        let tls = self.inner.tls.read().unwrap_or_else(PoisonError::into_inner).clone();
        let target = Target { address: slot.address, name, tls };
        let runtime = match lane {
            Lane::Bulk => self.inner.runtime.clone(),
            Lane::Heartbeat | Lane::Log => Handle::current(),
        };
        loop {
            let (mut sender, pooled) =
                slot.sender(target.clone(), &runtime).await.map_err(|reason| {
                    self.inner.book.mark_unreachable(to, slot.address, &reason);
                    unreachable(reason, false)
                })?;
            match sender.try_send_request(request).await {
                Ok(response) => {
                    self.inner.book.mark_reachable(to, slot.address);
                    return Ok(response);
                }
                Err(mut failed) => match failed.take_message() {
                    Some(unsent) if pooled => {
                        slot.close();
                        request = unsent;
                    }
                    unsent => {
                        return Err(unreachable(failed.error().to_string(), unsent.is_none()));
                    }
                },
            }
        }
    }

    fn with_peer_headers(
        &self,
        to: NodeId,
        name: &str,
        request: Request<Body>,
    ) -> Result<Request<Body>, CallError> {
        let (mut parts, body) = request.into_parts();
        let path = parts.uri.path_and_query().map_or("/", |path| path.as_str()).to_owned();
        let invalid = |reason: String| CallError::Unreachable { to, reason, sent: false };
        parts.uri = Uri::builder()
            .scheme("https")
            .authority(name)
            .path_and_query(path)
            .build()
            .map_err(|error| invalid(error.to_string()))?;
        let cluster = HeaderValue::from_str(&self.inner.cluster_id)
            .map_err(|error| invalid(error.to_string()))?;
        parts.headers.insert(CLUSTER_HEADER, cluster);
        parts.headers.insert(FROM_HEADER, self.inner.me.0.into());
        parts.headers.insert(TO_HEADER, to.0.into());
        if let Some(address) =
            self.inner.own_address.read().unwrap_or_else(PoisonError::into_inner).clone()
        {
            parts.headers.insert(AT_HEADER, address);
        }
        Ok(Request::from_parts(parts, body))
    }

    async fn post(
        &self,
        to: NodeId,
        lane: Lane,
        path: String,
        method: &'static str,
        body: Body,
    ) -> Result<Bytes, CallError> {
        let mut request = Request::new(body);
        *request.method_mut() = Method::POST;
        *request.uri_mut() = path.parse().map_err(|_| CallError::Refused {
            to,
            method: method.to_owned(),
            message: "the method's name is not a path".to_owned(),
        })?;
        let response = self.send(to, lane, request).await?;
        match response.status() {
            StatusCode::OK => {}
            StatusCode::GONE => return Err(self.note_removed(to)),
            StatusCode::LOCKED => {
                let error = refused(to, method, response).await;
                if let CallError::Refused { message, .. } = &error {
                    self.expel(Expulsion::Copy(message.clone()));
                }
                return Err(error);
            }
            _ => return Err(refused(to, method, response).await),
        }
        to_bytes(Body::new(response.into_body()), MAX_BODY).await.map_err(|error| {
            CallError::Unreachable {
                to,
                reason: format!("the answer was interrupted: {error}"),
                sent: true,
            }
        })
    }
}

async fn refused(to: NodeId, method: &str, response: Response<Incoming>) -> CallError {
    let status = response.status();
    let message = match to_bytes(Body::new(response.into_body()), 64 << 10).await {
        Ok(bytes) if !bytes.is_empty() => String::from_utf8_lossy(&bytes).into_owned(),
        _ => status.to_string(),
    };
    CallError::Refused { to, method: method.to_owned(), message }
}

async fn with_timeout(
    to: NodeId,
    method: &'static str,
    limit: Duration,
    call: impl Future<Output = Result<Bytes, CallError>>,
) -> Result<Bytes, CallError> {
    timeout(limit, call).await.unwrap_or_else(|_| {
        Err(CallError::Timeout { to, method: method.to_owned(), millis: limit.as_millis() })
    })
}

impl Transport for PeerClient {
    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        method: &'static str,
        body: Bytes,
        limit: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>> {
        let path = format!("{CALL_PATH}{method}");
        Box::pin(with_timeout(to, method, limit, self.post(to, lane, path, method, body.into())))
    }

    fn send_file(
        &self,
        to: NodeId,
        method: &'static str,
        header: Bytes,
        file: PathBuf,
        limit: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>> {
        let path = format!("{FILE_PATH}{method}");
        Box::pin(with_timeout(to, method, limit, async move {
            let body = file_body(header, &file).await.map_err(|error| CallError::Refused {
                to,
                method: method.to_owned(),
                message: format!("cannot send {}: {error}", file.display()),
            })?;
            self.post(to, Lane::Bulk, path, method, body).await
        }))
    }
}

/// Header and file in the framing of [`super::rpc`].
async fn file_body(header: Bytes, path: &Path) -> io::Result<Body> {
    let header_len = u32::try_from(header.len())
        .ok()
        .filter(|length| *length <= MAX_FILE_HEADER)
        .ok_or_else(|| io::Error::other("header longer than 64 KiB"))?;
    let file = tokio::fs::File::open(path).await?;
    let length = file.metadata().await?.len();
    let mut head = header_len.to_be_bytes().to_vec();
    head.extend_from_slice(&header);
    head.extend_from_slice(&length.to_be_bytes());
    let head = stream::once(async move { Ok::<_, io::Error>(Bytes::from(head)) });
    Ok(Body::from_stream(head.chain(ReaderStream::with_capacity(file.take(length), CHUNK_BYTES))))
}
