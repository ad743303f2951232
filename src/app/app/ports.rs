//! The node's own listeners, all bound before anything else is done: a port clash is found at
//! the start and names the port and who holds it. After an upgrade some are open already.

use super::{machine, options::NodeOptions};
use std::{
    io,
    net::{IpAddr, SocketAddr},
};
use tokio::net::TcpListener;
use watchkeep_model::cluster::Ports;
use watchkeep_peer::port_clash::{self, BindError};
use watchkeep_render::known;
use watchkeep_supervise::inherited_sockets::{InheritedListeners, PersistentListeners};

/// Bound, not yet accepting.
pub struct Listeners {
    /// Portal and API.
    pub public: TcpListener,
    /// Cluster port.
    pub peer: TcpListener,
    /// Scrape port.
    pub scrape: TcpListener,
    /// Loopback port.
    pub local: TcpListener,
    /// The real numbers of all ports, also where 0 was asked for.
    pub ports: Ports,
}

impl Listeners {
    /// The listeners that stay open across an upgrade. The cluster port is not one: nodes and hosts that are
    /// refused there try another node at once, which is faster than waiting in the backlog.
    ///
    /// # Errors
    /// There are too many open files.
    pub fn persistent_listeners(&self) -> io::Result<PersistentListeners> {
        PersistentListeners::of(&[&self.public, &self.scrape, &self.local])
    }
}

/// Binds them all.
///
/// # Errors
/// A port cannot be bound.
pub async fn bind(options: &NodeOptions) -> Result<Listeners, BindError> {
    let configured = options.ports;
    let loopback = machine::loopback(options);
    let outward = |port| SocketAddr::new(options.listen, port);
    let public = outward(configured.public);
    let peer = outward(configured.peer);
    let scrape = outward(configured.scrape);
    let local = SocketAddr::new(loopback, configured.local);
    let mut inherited = InheritedListeners::at(&[public, peer, scrape, local]);
    let public = open(&mut inherited, public, "public").await?;
    let peer = open(&mut inherited, peer, "peer").await?;
    let scrape = open(&mut inherited, scrape, "scrape").await?;
    let local = open(&mut inherited, local, "local").await?;
    let mut ports = Ports {
        public: number(&public, configured.public),
        peer: number(&peer, configured.peer),
        scrape: number(&scrape, configured.scrape),
        local: number(&local, configured.local),
        ..configured
    };
    for port in known::ALL.into_iter().flat_map(|known| known.ports) {
        let address = if port.is_outward { options.listen } else { loopback };
        let chosen = (port.of)(&mut ports);
        *chosen = free_port_range(address, *chosen, port).await?;
    }
    Ok(Listeners { public, peer, scrape, local, ports })
}

/// The ports of the programs that every node runs, which another process holds. Call it only while none of ours runs.
pub async fn taken_by_others(options: &NodeOptions) -> Vec<BindError> {
    let mut ports = options.ports;
    let mut errors = Vec::new();
    let usual = ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter"];
    let is_used = |name: &str| usual.contains(&name) && !options.components.off.contains(name);
    for port in known::ALL
        .into_iter()
        .filter(|it| is_used(it.build))
        .flat_map(|it| it.ports)
        .filter(|it| it.count == 1)
    {
        let address = if port.is_outward { options.listen } else { machine::loopback(options) };
        errors.extend(
            port_clash::bind(SocketAddr::new(address, *(port.of)(&mut ports)), port.name)
                .await
                .err(),
        );
    }
    errors
}

async fn open(
    inherited: &mut InheritedListeners,
    address: SocketAddr,
    name: &'static str,
) -> Result<TcpListener, BindError> {
    match inherited.take(address) {
        Some(listener) => Ok(listener),
        None => port_clash::bind(address, name).await,
    }
}

fn number(listener: &TcpListener, configured: u16) -> u16 {
    listener.local_addr().map_or(configured, |address| address.port())
}

/// A component's port: the configured one, or for 0 one that was free a moment ago. A configured port
/// is not tested, since a component left running by an earlier start may hold it.
async fn free_port(address: IpAddr, configured: u16, name: &'static str) -> Result<u16, BindError> {
    if configured != 0 {
        return Ok(configured);
    }
    let found = port_clash::bind(SocketAddr::new(address, 0), name).await?;
    Ok(number(&found, configured))
}

/// Like [`free_port`], for the first of several consecutive ports. After a few tries it returns one whose
/// neighbours may be taken: only clusters with several shards need them.
async fn free_port_range(
    address: IpAddr,
    configured: u16,
    port: &known::Port,
) -> Result<u16, BindError> {
    const TRIES: u32 = 20;
    let mut first = free_port(address, configured, port.name).await?;
    for _ in 0..TRIES {
        if configured != 0 || has_free_neighbours(address, first, port.count).await {
            break;
        }
        first = free_port(address, configured, port.name).await?;
    }
    Ok(first)
}

async fn has_free_neighbours(address: IpAddr, first: u16, row: u16) -> bool {
    for position in 1..row {
        let Some(port) = first.checked_add(position) else { return false };
        if TcpListener::bind(SocketAddr::new(address, port)).await.is_err() {
            return false;
        }
    }
    true
}
