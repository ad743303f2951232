//! The cluster port, 8421. One listener serves formation before there is a cluster, and afterwards members, hosts and
//! joining machines, selected by ALPN. Each can be switched at run time. Every request of a member passes `check`.

use super::{
    cert::Holder,
    check::{Check, LoggedRefusals, OnAddress, PeerageOf, check_request},
    connection::accept_loop,
    host::{HostSide, Tunnels},
    rpc,
    tls::{Identity, TlsError},
};
use axum::{Router, middleware};
use futures_util::future::BoxFuture;
use rustls::ServerConfig;
use std::{
    io,
    net::{IpAddr, SocketAddr},
    sync::{Arc, RwLock},
};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::server::TlsStream;
use watchkeep_base::{
    connection_quota::{ConnectionQuota, Permit},
    shutdown::Shutdown,
};
use watchkeep_model::rpc::Service;

/// ALPN name of the formation protocol.
pub const FORMATION_ALPN: &[u8] = b"wk-form/1";

/// Limits on concurrent handshakes: of all non-members, per non-member address, and per member address. So a client
/// that stalls its handshakes can lock out neither a member nor another client.
const MAX_HANDSHAKES: usize = 256;
const MAX_HANDSHAKES_PER_SOURCE: usize = 8;
const MAX_HANDSHAKES_PER_MEMBER: usize = 64;
/// Says whether an address is a member's.
pub type IsMember = Arc<dyn Fn(IpAddr) -> bool + Send + Sync>;

/// Serves formation or join connections on the cluster port.
pub trait FormationListener: Send + Sync + 'static {
    /// TLS for these connections.
    fn config(&self) -> Arc<ServerConfig>;
    /// Serves one connection to its end, with its own timeout.
    fn serve(&self, stream: TlsStream<TcpStream>, from: SocketAddr) -> BoxFuture<'static, ()>;
}

/// All that serving members needs.
pub struct Membership {
    /// This node.
    pub identity: Identity,
    /// Consulted on every request.
    pub peerage: PeerageOf,
    /// Called for every request that announces its sender's address.
    pub on_address: OnAddress,
    /// Services by method prefix, for instance `("raft/", …)`; the longest prefix wins.
    pub services: Vec<(&'static str, Arc<dyn Service>)>,
    /// Further routes, with full paths below `/peer/v1/`; handlers find the caller as
    /// `Extension<Caller>`.
    pub routes: Router,
}

pub(super) struct MemberSide {
    pub(super) tls: Arc<ServerConfig>,
    pub(super) cluster_id: String,
    pub(super) router: Router,
}

#[derive(Default)]
pub(super) struct Listeners {
    pub(super) formation: RwLock<Option<Arc<dyn FormationListener>>>,
    pub(super) join: RwLock<Option<Arc<dyn FormationListener>>>,
    pub(super) members: RwLock<Option<Arc<MemberSide>>>,
    pub(super) hosts: RwLock<Option<Arc<HostSide>>>,
    pub(super) tunnels: Tunnels,
    addresses: RwLock<Option<IsMember>>,
    strangers: ConnectionQuota,
    known: ConnectionQuota,
    pub(super) newcomers: ConnectionQuota,
}

impl Listeners {
    /// A permit for a handshake; `None` if too many are in progress.
    pub(super) fn handshake(&self, from: IpAddr) -> Option<Permit> {
        if read(&self.addresses).is_some_and(|is_member| is_member(from.to_canonical())) {
            return self.known.take(from, usize::MAX, MAX_HANDSHAKES_PER_MEMBER);
        }
        self.strangers.take(from, MAX_HANDSHAKES, MAX_HANDSHAKES_PER_SOURCE)
    }
}

/// Handle to the running listener. Cheap to clone; ends with the shutdown signal.
#[derive(Clone)]
pub struct PeerServer {
    listeners: Arc<Listeners>,
    address: SocketAddr,
}

impl PeerServer {
    /// Starts accepting. Until a listener is opened every connection is refused after its hello.
    ///
    /// # Errors
    /// The listener has no address.
    pub fn start(listener: TcpListener, shutdown: Shutdown) -> io::Result<Self> {
        let address = listener.local_addr()?;
        let listeners = Arc::new(Listeners::default());
        tokio::spawn(accept_loop(listener, Arc::clone(&listeners), shutdown));
        Ok(Self { listeners, address })
    }

    /// Also serves on another listener, until the shutdown signal.
    pub fn also_serve(&self, listener: TcpListener, shutdown: Shutdown) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            accept_loop(listener, Arc::clone(&self.listeners), shutdown).await;
        })
    }

    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Uses a renewed certificate for new connections of members and hosts.
    ///
    /// # Errors
    /// The identity is unusable; the old one stays.
    pub fn set_identity(&self, identity: &Identity) -> Result<(), TlsError> {
        if let Some(side) = read(&self.listeners.hosts) {
            self.set_hosts(side.renewed(identity)?);
        }
        let Some(side) = read(&self.listeners.members) else { return Ok(()) };
        let tls = Arc::new(identity.server_config(|holder| matches!(holder, Holder::Node(_)))?);
        let cluster_id = side.cluster_id.clone();
        let router = side.router.clone();
        *write(&self.listeners.members) = Some(Arc::new(MemberSide { tls, cluster_id, router }));
        Ok(())
    }

    /// Opens or closes (`None`) the formation listener.
    pub fn set_formation(&self, listener: Option<Arc<dyn FormationListener>>) {
        *write(&self.listeners.formation) = listener;
    }

    /// Opens or closes (`None`) the listener for those who join.
    pub fn set_join(&self, listener: Option<Arc<dyn FormationListener>>) {
        *write(&self.listeners.join) = listener;
    }

    /// Serves hosts from now on.
    pub fn set_hosts(&self, side: HostSide) {
        *write(&self.listeners.hosts) = Some(Arc::new(side));
    }

    /// The connections that outbound hosts have opened to this port.
    #[must_use]
    pub fn tunnels(&self) -> &Tunnels {
        &self.listeners.tunnels
    }

    /// Sets which addresses get the members' separate handshake quota.
    pub fn set_addresses(&self, is_member: IsMember) {
        *write(&self.listeners.addresses) = Some(is_member);
    }

    /// Serves members from now on; a second call replaces identity, services and routes for new
    /// connections.
    ///
    /// # Errors
    /// The identity is unusable; what was served stays.
    pub fn set_membership(&self, membership: Membership) -> Result<(), TlsError> {
        let Membership { identity, peerage, on_address, services, routes } = membership;
        let tls = identity.server_config(|holder| matches!(holder, Holder::Node(_)))?;
        let cluster_id = identity.cluster_id.clone();
        let me = identity.node;
        let check =
            Check { cluster_id, me, peerage, on_address, logged: LoggedRefusals::default() };
        let router = rpc::router(services)
            .merge(routes)
            .layer(middleware::from_fn_with_state(Arc::new(check), check_request));
        let side = MemberSide { tls: Arc::new(tls), cluster_id: identity.cluster_id, router };
        *write(&self.listeners.members) = Some(Arc::new(side));
        Ok(())
    }
}

fn write<T>(lock: &RwLock<T>) -> std::sync::RwLockWriteGuard<'_, T> {
    lock.write().unwrap_or_else(std::sync::PoisonError::into_inner)
}

pub(super) fn read<T: Clone>(lock: &RwLock<T>) -> T {
    lock.read().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
}
