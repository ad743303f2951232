//! A virtual address for users and agents, held by the leader (`settings.virtual_ip`).
//!
//! ```text
//! leader ──takes the lease──► address on its interface, for as long as the lease is surely its own
//!            │ renewed                │ renewed
//!            └───────────────────────►┤ else the kernel takes it away in time
//! ```
//! Invariant: the address expires with its node's lease, even if the node has died, hangs or is stopped and cannot
//! remove it. It is never added permanently, so a crash leaves nothing to clean up. And an address in use is never
//! taken: neither from this machine, which would lose an address that it needs, nor from another cluster with the
//! same settings, such as the one that this one was restored from.

mod announce;
mod interface;
mod netlink;

use super::lease::{Lease, Leases};
use ipnet::IpNet;
use netlink::AddOutcome;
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
const SOON: Duration = Duration::from_secs(2);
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

/// Where it is.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Place {
    network: IpNet,
    interface: u32,
}

/// The declared one.
#[must_use]
pub fn declared(state: &DeclaredState) -> Option<VirtualIp> {
    state.settings().virtual_ip.clone()
}

/// The same without its network.
#[must_use]
pub fn address(state: &DeclaredState) -> Option<IpAddr> {
    let network: IpNet = declared(state)?.address.parse().ok()?;
    Some(network.addr())
}

impl AddressHolder {
    /// For this node. `held` says whether the address is here.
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

    /// Runs until shutdown, and lets the next one have it then.
    pub async fn run(&self, shutdown: Shutdown) {
        while !shutdown.is_cancelled() {
            let wanted = tokio::select! {
                wanted = self.wanted() => wanted,
                () = shutdown.cancelled() => return,
            };
            let lease = tokio::select! {
                lease = self.leases.lead(NAME) => lease,
                () = self.until_not(&wanted) => continue,
                () = shutdown.cancelled() => return,
            };
            self.hold(lease, &wanted, &shutdown).await;
        }
    }

    /// Has the address until the lease is lost, something else is declared or another node leads.
    async fn hold(&self, mut lease: Lease, wanted: &VirtualIp, shutdown: &Shutdown) {
        let mut place = None;
        loop {
            let free = if place.is_none() { self.free(wanted).await } else { Ok(()) };
            match free.and_then(|()| put(wanted, lease.left())) {
                Ok(now) => {
                    let is_new = place.replace(now) != Some(now);
                    if is_new {
                        tracing::info!(address = %now.network, "this node has the virtual address");
                        self.held.send_replace(Some(now.network.addr()));
                    }
                    // Repeated, since an announcement may be lost or the previous holder may have sent one since.
                    let announced = announce::announce(now.network.addr(), now.interface);
                    (self.report)(announced.err().map(|error| announce_failure(wanted, &error)));
                }
                Err(why) => (self.report)(Some(why)),
            }
            let goes_on = tokio::select! {
                renewed = lease.renewed() => renewed,
                () = self.until_not(wanted) => false,
                () = shutdown.cancelled() => false,
            };
            if !goes_on {
                break;
            }
        }
        self.held.send_replace(None);
        (self.report)(None);
        if let Some(Place { network, interface }) = place
            && let Err(error) = netlink::take_away(network, interface)
        {
            tracing::warn!(address = %network, %error, "the virtual address stays until its time is over");
            // Nobody else may have it before.
            return;
        }
        let _ = timeout(SOON, lease.give_back()).await;
    }

    /// Whether nobody else has it. What an earlier life of this node has left is ours.
    async fn free(&self, wanted: &VirtualIp) -> Result<(), String> {
        let Ok(address) = wanted.address.parse::<IpNet>().map(|network| network.addr()) else {
            return Ok(());
        };
        let own = netlink::addresses()
            .map_err(|error| format!("the addresses of this node cannot be read: {error}"))?;
        match own.iter().find(|(own, _)| *own == address) {
            Some((_, AddOutcome::ByUs)) => return Ok(()),
            Some((_, AddOutcome::ByOthers)) => {
                return Err(format!(
                    "{address} is an address of this machine already, which something else has given \
                     it: name a free one in settings.virtual_ip, or remove it from the machine"
                ));
            }
            None => {}
        }
        let port = self.store.state().members.get(&self.node).map_or(0, |me| me.ports.public);
        match answers(SocketAddr::new(address, port)).await {
            false => Ok(()),
            true => Err(format!(
                "another machine answers at {address}, and keeps it: name a free one in \
                 settings.virtual_ip, or switch that machine off; a cluster that this one was restored \
                 from has the same address"
            )),
        }
    }

    /// What this node is to have now.
    fn now(&self) -> Option<VirtualIp> {
        declared(&self.store.state()).filter(|_| self.store.raft().borrow().is_leader)
    }

    /// Returns when there may be something new since this call; never again once the store closes.
    fn moved(&self) -> impl Future<Output = ()> + use<> {
        let (mut changes, mut raft) = (self.store.changes(), self.store.raft());
        async move {
            let is_open = tokio::select! {
                moved = changes.changed() => moved.is_ok(),
                moved = raft.changed() => moved.is_ok(),
            };
            if !is_open {
                std::future::pending::<()>().await;
            }
        }
    }

    async fn wanted(&self) -> VirtualIp {
        loop {
            let moved = self.moved();
            if let Some(wanted) = self.now() {
                return wanted;
            }
            moved.await;
        }
    }

    async fn until_not(&self, wanted: &VirtualIp) {
        loop {
            let moved = self.moved();
            if self.now().as_ref() != Some(wanted) {
                return;
            }
            moved.await;
        }
    }
}

/// Whether a machine is there; one that refuses is.
async fn answers(there: SocketAddr) -> bool {
    match timeout(PROBE_TIMEOUT, TcpStream::connect(there)).await {
        Ok(Ok(_)) => true,
        Ok(Err(error)) => error.kind() == io::ErrorKind::ConnectionRefused,
        Err(_) => false,
    }
}

/// Gives it to the interface for `left`, rounded down: the kernel counts in seconds.
fn put(wanted: &VirtualIp, left: Duration) -> Result<Place, String> {
    let VirtualIp { address, interface } = wanted;
    let network: IpNet = address.parse().map_err(|error| format!("{address}: {error}"))?;
    let interface = interface::find(network, interface.as_deref())?;
    let seconds = u32::try_from(left.as_secs()).unwrap_or_default();
    if seconds == 0 {
        return Err(format!("{address} cannot be kept: the lease is renewed too slowly"));
    }
    netlink::give(network, interface, seconds).map_err(|error| match error.kind() {
        io::ErrorKind::PermissionDenied => format!(
            "this node leads and may not take the address {address}: give the service the \
             capabilities CAP_NET_ADMIN and CAP_NET_RAW and restart it"
        ),
        _ => format!("this node leads and cannot take the address {address}: {error}"),
    })?;
    Ok(Place { network, interface })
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
    async fn it_is_taken_neither_from_this_machine_nor_from_another_one() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let held = watch::Sender::new(None);
        let holder = AddressHolder::new(store.clone(), NodeId(1), held, Box::new(|_| ()));
        let own = VirtualIp { address: "127.0.0.1/8".to_owned(), interface: None };
        let refused = holder.free(&own).await.unwrap_err();
        assert!(refused.contains("127.0.0.1 is an address of this machine already"), "{refused}");
        store.close().await.unwrap();

        let there = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = there.local_addr().unwrap();
        assert!(answers(address).await);
        drop(there);
        assert!(answers(address).await, "it refuses, and so is there");
    }
}
