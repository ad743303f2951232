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
    /// Those that stay open for the next program of this process. Not the cluster port: nodes and hosts whom it
    /// refuses go to another node at once, and would lose that time otherwise.
    ///
    /// # Errors
    /// There are too many open files.
    pub fn lasting(&self) -> io::Result<PersistentListeners> {
        PersistentListeners::of(&[&self.public, &self.scrape, &self.local])
    }
}

/// Binds them all.
///
/// # Errors
/// The first port that cannot be had.
pub async fn bind(options: &NodeOptions) -> Result<Listeners, BindError> {
    let asked = options.ports;
    let loopback = machine::loopback(options);
    let outward = |port| SocketAddr::new(options.listen, port);
    let (public, peer, scrape) =
        (outward(asked.public), outward(asked.peer), outward(asked.scrape));
    let local = SocketAddr::new(loopback, asked.local);
    let mut left = InheritedListeners::at(&[public, peer, scrape, local]);
    let public = open(&mut left, public, "public").await?;
    let peer = open(&mut left, peer, "peer").await?;
    let scrape = open(&mut left, scrape, "scrape").await?;
    let local = open(&mut left, local, "local").await?;
    let mut ports = Ports {
        public: number(&public, asked.public),
        peer: number(&peer, asked.peer),
        scrape: number(&scrape, asked.scrape),
        local: number(&local, asked.local),
        ..asked
    };
    for port in known::ALL.into_iter().flat_map(|known| known.ports) {
        let address = if port.is_outward { options.listen } else { loopback };
        let chosen = (port.of)(&mut ports);
        *chosen = free_row(address, *chosen, port).await?;
    }
    Ok(Listeners { public, peer, scrape, local, ports })
}

async fn open(
    left: &mut InheritedListeners,
    address: SocketAddr,
    name: &'static str,
) -> Result<TcpListener, BindError> {
    match left.take(address) {
        Some(listener) => Ok(listener),
        None => port_clash::bind(address, name).await,
    }
}

fn number(listener: &TcpListener, asked: u16) -> u16 {
    listener.local_addr().map_or(asked, |address| address.port())
}

/// A component's port: as asked, or one that was free a moment ago. A given port is not tried
/// here, since the component of an earlier life of ours may rightly hold it.
async fn free(address: IpAddr, asked: u16, name: &'static str) -> Result<u16, BindError> {
    if asked != 0 {
        return Ok(asked);
    }
    let found = port_clash::bind(SocketAddr::new(address, 0), name).await?;
    Ok(number(&found, asked))
}

/// As [`free`], for the first of several ports in a row, too. Where none is found soon, one whose
/// neighbours may be taken: they are needed by clusters with several shards alone.
async fn free_row(address: IpAddr, asked: u16, port: &known::Port) -> Result<u16, BindError> {
    const TRIES: u32 = 20;
    let mut first = free(address, asked, port.name).await?;
    for _ in 0..TRIES {
        if asked != 0 || has_free_neighbours(address, first, port.row).await {
            break;
        }
        first = free(address, asked, port.name).await?;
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
