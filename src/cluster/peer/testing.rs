//! Peers in one process, for the tests of this module.
#![allow(clippy::unwrap_used, reason = "only tests use it")]

use super::{
    ca::{Authority, Role},
    check::Peerage,
    client::PeerClient,
    host::{Enrol, Enrolled, HostCertificates, HostSide, Registrar, received},
    join::{Credential, JoinConnection},
    resolve::Endpoint,
    server::{Membership, PeerServer},
    tls::Identity,
};
use axum::Router;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{
    collections::BTreeMap,
    net::{IpAddr, SocketAddr},
    path::PathBuf,
    sync::Arc,
};
use tokio::net::TcpListener;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_model::{
    NodeId,
    cluster::{Member, Ports},
    rpc::{Refusal, Service},
};

pub const CLUSTER: &str = "ab12";
pub const LOOPBACK: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

/// A random loopback address, so that no other test takes its ports between two binds.
pub fn own_loopback() -> IpAddr {
    let mut bytes = [0u8; 3];
    getrandom::fill(&mut bytes).unwrap();
    IpAddr::from([127, bytes[0] | 1, bytes[1], bytes[2] | 1])
}

/// A served member with its client.
pub struct Peer {
    pub id: NodeId,
    pub server: PeerServer,
    pub client: PeerClient,
    pub shutdown: Shutdown,
}

pub fn authority() -> Authority {
    Authority::create(CLUSTER).unwrap()
}

pub fn identity_of(authority: &Authority, cluster: &str, role: &Role) -> Identity {
    let node = match role {
        Role::Node { id, .. } => *id,
        _ => NodeId(0),
    };
    Identity::new(node, cluster, authority.pem(), &authority.issue(role).unwrap()).unwrap()
}

pub fn node_identity(authority: &Authority, id: u64) -> Identity {
    let role = Role::Node { id: NodeId(id), addresses: vec![LOOPBACK] };
    identity_of(authority, CLUSTER, &role)
}

pub fn member(id: u64, peer: SocketAddr) -> Member {
    Member {
        id: NodeId(id),
        name: format!("n{id}"),
        address: peer.ip(),
        loopback: peer.ip(),
        ports: Ports { peer: peer.port(), ..Ports::default() },
        url: String::new(),
        gone: false,
        join_order: None,
        former_ids: Vec::new(),
    }
}

/// Starts node `id` on a free port; serves the services and routes given.
pub async fn start(
    authority: &Authority,
    id: u64,
    services: Vec<(&'static str, Arc<dyn Service>)>,
    routes: Router,
) -> Peer {
    let shutdown = Shutdown::new();
    let identity = node_identity(authority, id);
    let listener = TcpListener::bind((own_loopback(), 0)).await.unwrap();
    let server = PeerServer::start(listener, shutdown.clone()).unwrap();
    let peerage = Arc::new(|node: NodeId| match node.0 {
        ..100 => Peerage::Member,
        100..200 => Peerage::Removed,
        _ => Peerage::Stranger,
    });
    let client = PeerClient::new(&identity).unwrap();
    let listening_client = client.clone();
    let on_address =
        Arc::new(move |node, address| listening_client.note_announced_address(node, address));
    let identity = identity.clone();
    let membership = Membership { identity, peerage, on_address, services, routes };
    server.set_membership(membership).unwrap();
    Peer { id: NodeId(id), server, client, shutdown }
}

/// Tells `client` where `peers` are.
pub fn introduce(client: &PeerClient, peers: &[&Peer]) {
    let book: BTreeMap<_, _> =
        peers.iter().map(|peer| (peer.id, member(peer.id.0, peer.server.address()))).collect();
    client.set_book(&book);
}

/// Echoes `echo/…`, refuses `echo/no`, and stores files in its directory.
pub struct Echo {
    pub dir: PathBuf,
}

impl Service for Echo {
    fn handle(
        &self,
        from: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let method = method.to_owned();
        Box::pin(async move {
            match method.as_str() {
                "echo/no" => Err(Refusal("no, thanks".to_owned())),
                "echo/never" => std::future::pending().await,
                _ => Ok([from.to_string().as_bytes(), b" ", &body].concat().into()),
            }
        })
    }

    fn file_destination(&self, method: &str) -> Option<PathBuf> {
        (method == "echo/file").then(|| self.dir.join("incoming"))
    }

    fn handle_file(
        &self,
        _from: NodeId,
        _method: &str,
        header: Bytes,
        path: PathBuf,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        Box::pin(async move {
            let length = tokio::fs::metadata(path).await.map_err(|e| Refusal(e.to_string()))?.len();
            Ok([&header[..], b" ", length.to_string().as_bytes()].concat().into())
        })
    }
}

/// The certificates for a host with this public key.
pub fn papers(authority: &Authority, key: &str) -> HostCertificates {
    papers_at(
        authority,
        key,
        std::time::Duration::from_millis(watchkeep_base::clock::now_unix_ms()),
    )
}

/// Like [`papers`], with `now` as the time since 1970.
pub fn papers_at(authority: &Authority, key: &str, now: std::time::Duration) -> HostCertificates {
    let (key, id) = received(key).unwrap();
    let key = rcgen::SubjectPublicKeyInfo::from_der(&key).unwrap();
    let certificate = authority.certify(&Role::Host { id, address: LOOPBACK }, &key, now);
    HostCertificates {
        cluster_id: CLUSTER.to_owned(),
        certificate: certificate.unwrap(),
        ca: authority.pem().to_owned(),
    }
}

/// Admits every machine.
struct OpenRegistrar(Arc<Authority>);

impl Registrar for OpenRegistrar {
    fn trusts_clock(&self) -> bool {
        true
    }

    fn enrol(&self, request: Enrol, _: Credential, _: JoinConnection) -> BoxFuture<'_, Enrolled> {
        let papers = papers(&self.0, &request.key);
        Box::pin(async move { Enrolled::Welcome(papers) })
    }
}

/// Starts node `id`, with these routes for hosts.
pub async fn serve_hosts(
    authority: &Arc<Authority>,
    id: u64,
    routes: Router,
    shutdown: &Shutdown,
) -> Endpoint {
    let listener = TcpListener::bind((own_loopback(), 0)).await.unwrap();
    let server = PeerServer::start(listener, shutdown.clone()).unwrap();
    let registrar = Arc::new(OpenRegistrar(Arc::clone(authority)));
    server.set_hosts(HostSide::new(&node_identity(authority, id), registrar, routes).unwrap());
    Endpoint { host: server.address().ip().to_string(), port: server.address().port() }
}
