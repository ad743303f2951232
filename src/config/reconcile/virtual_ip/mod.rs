//! A virtual address for users and agents, held by the leader (`settings.virtual_ip`).
//!
//! ```text
//! leader ──takes the lease──► adds the address to its interface, for the remaining time of the lease
//!            │ renewed                │ extended
//!            └───────────────────────►┤ otherwise the kernel removes it when that time is up
//! ```
//! Invariant: the address expires with its node's lease, even if the node has died, hangs or is stopped and cannot
//! remove it. It is never added permanently, so a crash leaves nothing to clean up. And an address in use is never
//! taken: neither from this machine, which would lose an address that it needs, nor from another cluster with the
//! same settings, such as the one that this one was restored from.

mod announce;
mod interface;
mod netlink;

use super::lease::{Lease, Leases};
use futures_util::future::BoxFuture;
use ipnet::IpNet;
use netlink::AddedBy;
use std::{
    io,
    net::{IpAddr, SocketAddr},
    time::Duration,
};
use tokio::{net::TcpStream, sync::watch, time::timeout};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_model::{NodeId, cluster::DeclaredState, spec::VirtualIp};
use watchkeep_store::Store;

/// The name of its lease, as for a component that runs on one node at a time.
const NAME: &str = "virtual_ip";
/// How long the next holder waits: longer than an election takes.
const LAPSE: Duration = Duration::from_secs(10);
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
/// Short, since any other holder of the address is in the same network.
const PROBE_TIMEOUT: Duration = Duration::from_millis(500);

/// Sets the message of the fault, or clears it with `None`.
pub type ReportFault = Box<dyn Fn(Option<String>) + Send + Sync>;

/// Runs on every node, and holds the address on the leader.
pub struct AddressHolder {
    store: Store,
    node: NodeId,
    leases: Leases,
    held: watch::Sender<Option<IpAddr>>,
    report: ReportFault,
}

/// An address on a network interface.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Assignment {
    network: IpNet,
    interface: u32,
}

/// The virtual address in the settings, if any.
#[must_use]
pub fn declared(state: &DeclaredState) -> Option<VirtualIp> {
    state.settings().virtual_ip.clone()
}

/// The declared address without its prefix length.
#[must_use]
pub fn address(state: &DeclaredState) -> Option<IpAddr> {
    let network: IpNet = declared(state)?.address.parse().ok()?;
    Some(network.addr())
}

impl AddressHolder {
    /// `held` is set to the address while this node has it.
    #[must_use]
    pub fn new(
        store: Store,
        node: NodeId,
        held: watch::Sender<Option<IpAddr>>,
        report: ReportFault,
    ) -> Self {
        let leases = Leases::lapsing(store.clone(), node, LAPSE);
        Self { store, node, leases, held, report }
    }

    /// Runs until shutdown, and then releases the address for the next leader.
    pub fn run(&self, shutdown: Shutdown) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            while !shutdown.is_cancelled() {
                let wanted = tokio::select! {
                    wanted = self.until_desired() => wanted,
                    () = shutdown.cancelled() => return,
                };
                let lease = tokio::select! {
                    lease = self.leases.lead(NAME) => lease,
                    () = self.until_changed(&wanted) => continue,
                    () = shutdown.cancelled() => return,
                };
                self.hold(lease, &wanted, &shutdown).await;
            }
        })
    }

    /// Holds the address until the lease is lost, the setting changes or another node leads.
    async fn hold(&self, mut lease: Lease, wanted: &VirtualIp, shutdown: &Shutdown) {
        let mut assignment = None;
        loop {
            let unused =
                if assignment.is_none() { self.check_unused(wanted).await } else { Ok(()) };
            match unused.and_then(|()| assign(wanted, lease.left())) {
                Ok(current) => {
                    let is_new = assignment.replace(current) != Some(current);
                    if is_new {
                        tracing::info!(address = %current.network, "this node has the virtual address");
                        self.held.send_replace(Some(current.network.addr()));
                    }
                    // Repeated, since an announcement may be lost or the previous holder may have sent one since.
                    let announced = announce::announce(current.network.addr(), current.interface);
                    (self.report)(announced.err().map(|error| announce_failure(wanted, &error)));
                }
                Err(message) => (self.report)(Some(message)),
            }
            let is_renewed = tokio::select! {
                renewed = lease.renewed() => renewed,
                () = self.until_changed(wanted) => false,
                () = shutdown.cancelled() => false,
            };
            if !is_renewed {
                break;
            }
        }
        self.held.send_replace(None);
        (self.report)(None);
        if let Some(Assignment { network, interface }) = assignment
            && let Err(error) = netlink::remove_address(network, interface)
        {
            tracing::warn!(address = %network, %error, "the virtual address stays until its time is over");
            // Keep the lease: no other node may take the address before it has expired here.
            return;
        }
        let _ = timeout(RELEASE_TIMEOUT, lease.give_back()).await;
    }

    /// Checks that the address is not in use. One that an earlier run of this node left behind counts as free.
    async fn check_unused(&self, wanted: &VirtualIp) -> Result<(), String> {
        let Ok(address) = wanted.address.parse::<IpNet>().map(|network| network.addr()) else {
            return Ok(());
        };
        let own = netlink::addresses()
            .map_err(|error| format!("the addresses of this node cannot be read: {error}"))?;
        match own.iter().find(|(own, _)| *own == address) {
            Some((_, AddedBy::Us)) => return Ok(()),
            Some((_, AddedBy::Others)) => {
                return Err(format!(
                    "{address} is an address of this machine already, which something else has given \
                     it: name a free one in settings.virtual_ip, or remove it from the machine"
                ));
            }
            None => {}
        }
        let port = self.store.state().members.get(&self.node).map_or(0, |me| me.ports.public);
        match is_reachable(SocketAddr::new(address, port)).await {
            false => Ok(()),
            true => Err(format!(
                "another machine answers at {address}, and keeps it: name a free one in \
                 settings.virtual_ip, or switch that machine off; a cluster that this one was restored \
                 from has the same address"
            )),
        }
    }

    /// The address that this node should hold: the declared one, while it leads.
    fn desired(&self) -> Option<VirtualIp> {
        declared(&self.store.state()).filter(|_| self.store.raft().borrow().is_leader)
    }

    /// Completes when the store or Raft's state has changed since this call; never once the store is closed.
    fn changed(&self) -> impl Future<Output = ()> + use<> {
        let mut changes = self.store.changes();
        let mut raft = self.store.raft();
        async move {
            let is_open = tokio::select! {
                changed = changes.changed() => changed.is_ok(),
                changed = raft.changed() => changed.is_ok(),
            };
            if !is_open {
                std::future::pending::<()>().await;
            }
        }
    }

    async fn until_desired(&self) -> VirtualIp {
        loop {
            let changed = self.changed();
            if let Some(wanted) = self.desired() {
                return wanted;
            }
            changed.await;
        }
    }

    async fn until_changed(&self, wanted: &VirtualIp) {
        loop {
            let changed = self.changed();
            if self.desired().as_ref() != Some(wanted) {
                return;
            }
            changed.await;
        }
    }
}

/// Whether a machine has this address. A refused connection proves that too.
async fn is_reachable(address: SocketAddr) -> bool {
    match timeout(PROBE_TIMEOUT, TcpStream::connect(address)).await {
        Ok(Ok(_)) => true,
        Ok(Err(error)) => error.kind() == io::ErrorKind::ConnectionRefused,
        Err(_) => false,
    }
}

/// Adds the address to its interface with the lifetime `left`, rounded down: the kernel counts in seconds.
fn assign(wanted: &VirtualIp, left: Duration) -> Result<Assignment, String> {
    let VirtualIp { address, interface } = wanted;
    let network: IpNet = address.parse().map_err(|error| format!("{address}: {error}"))?;
    let interface = interface::find(network, interface.as_deref())?;
    let seconds = u32::try_from(left.as_secs()).unwrap_or_default();
    if seconds == 0 {
        return Err(format!("{address} cannot be kept: the lease is renewed too slowly"));
    }
    netlink::add_address(network, interface, seconds).map_err(|error| match error.kind() {
        io::ErrorKind::PermissionDenied => format!(
            "this node leads and may not take the address {address}: give the service the \
             capabilities CAP_NET_ADMIN and CAP_NET_RAW and restart it"
        ),
        _ => format!("this node leads and cannot take the address {address}: {error}"),
    })?;
    Ok(Assignment { network, interface })
}

fn announce_failure(wanted: &VirtualIp, error: &io::Error) -> String {
    format!(
        "this node has the address {}, and cannot tell its neighbours ({error}): some of them may go \
         on asking the node that had it before; give the service the capability CAP_NET_RAW and \
         restart it",
        wanted.address
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpListener;
    use watchkeep_store::testing;

    #[tokio::test]
    async fn an_address_in_use_here_or_on_another_machine_is_not_taken() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let held = watch::Sender::new(None);
        let holder = AddressHolder::new(store.clone(), NodeId(1), held, Box::new(|_| ()));
        let own = VirtualIp { address: "127.0.0.1/8".to_owned(), interface: None };
        let refused = holder.check_unused(&own).await.unwrap_err();
        assert!(refused.contains("127.0.0.1 is an address of this machine already"), "{refused}");
        store.close().await.unwrap();

        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        assert!(is_reachable(address).await);
        drop(listener);
        assert!(is_reachable(address).await, "it refuses, and so is there");
    }
}
