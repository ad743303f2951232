//! Components that run on one node at a time: the one that holds their lease. [`NodeFacts::leads`] tells
//! rendering which leases this node holds, and a component that is no longer rendered is stopped.
//!
//! ```text
//! this node                                 another one
//! lease taken ──► rendered ──► runs         waits
//!     │ not renewed for 16 s, nor had back      │ the lease stands still for 20 s
//!     └──► not rendered ──► stops               └──► takes it ──► rendered ──► runs
//! ```
//! Programs outlive the node's process, so a restarted node keeps running what it last held the lease for, until
//! it learns that another node has it. A program that must never run twice also has a
//! [lease file](watchkeep_model::process::LEASE), which stops it in time even if the node is dead.

use super::lease::Leases;
use futures_util::future::BoxFuture;
use std::{collections::BTreeSet, sync::Arc};
use tokio::{sync::watch, time::timeout};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_render::{ComponentKind, NodeFacts, known};

fn all() -> impl Iterator<Item = &'static ComponentKind> {
    known::ALL.into_iter().filter(|known| known.is_singleton)
}

/// The components whose lease this node held last, as far as it knows.
#[must_use]
pub fn led(leases: &Leases) -> BTreeSet<String> {
    all().map(ComponentKind::name).filter(|name| leases.led(name)).map(str::to_owned).collect()
}

/// Takes and keeps the leases of all of them, each where its build is, until shutdown.
pub fn run(
    leases: Leases,
    facts: watch::Sender<Option<Arc<NodeFacts>>>,
    shutdown: Shutdown,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let keep = all().map(|known| keep(known, leases.clone(), facts.clone()));
        tokio::select! {
            _ = futures_util::future::join_all(keep) => {}
            () = shutdown.cancelled() => {}
        }
    })
}

async fn keep(
    known: &'static ComponentKind,
    leases: Leases,
    facts: watch::Sender<Option<Arc<NodeFacts>>>,
) {
    let component = known.name();
    let is_here = |facts: &Option<Arc<NodeFacts>>| {
        facts.as_ref().is_some_and(|facts| facts.builds.contains_key(known.build))
    };
    let mut machine = facts.subscribe();
    let lease_file = match machine.wait_for(is_here).await {
        Ok(facts) => facts.as_ref().map(|facts| facts.lease_of(component)).unwrap_or_default(),
        Err(_) => return,
    };
    leases.until(|state| known::is_wanted(component, state)).await;
    loop {
        let mut taking = Box::pin(leases.lead(component));
        let lease = match timeout(leases.moment(), &mut taking).await {
            Ok(lease) => lease,
            Err(_) => {
                set_leads(&facts, component, false);
                taking.await
            }
        };
        lease.extend(&lease_file).await;
        set_leads(&facts, component, true);
        lease.kept(&lease_file).await;
    }
}

/// Records in the facts whether this node holds the component's lease.
fn set_leads(facts: &watch::Sender<Option<Arc<NodeFacts>>>, component: &str, leads: bool) {
    facts.send_if_modified(|facts| {
        let Some(known) = facts.as_deref().filter(|it| it.leads.contains(component) != leads)
        else {
            return false;
        };
        let mut now = known.clone();
        if leads {
            now.leads.insert(component.to_owned());
        } else {
            now.leads.remove(component);
        }
        tracing::info!(component, leads, "runs on one node at a time");
        *facts = Some(Arc::new(now));
        true
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use watchkeep_model::NodeId;
    use watchkeep_render::{Build, fixture};
    use watchkeep_store::{
        Store,
        testing::{MemoryNetwork, PATIENCE, member},
    };

    const IDS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];
    /// A holder renews after a second; on a busy machine that takes a while.
    const LAPSE: Duration = Duration::from_secs(5);

    type Facts = watch::Sender<Option<Arc<NodeFacts>>>;

    fn machine() -> Facts {
        let mut facts = fixture::facts();
        facts.builds.insert("grafana".to_owned(), Build::default());
        watch::Sender::new(Some(Arc::new(facts)))
    }

    fn start(store: &Store, node: NodeId, facts: &Facts) -> Shutdown {
        let shutdown = Shutdown::new();
        let leases = Leases::lapsing(store.clone(), node, LAPSE);
        tokio::spawn(run(leases, facts.clone(), shutdown.clone()));
        shutdown
    }

    async fn until(facts: &Facts, leads: bool) {
        let mut seen = facts.subscribe();
        let is_so = |it: &Option<Arc<NodeFacts>>| {
            it.as_ref().is_some_and(|it| it.leads.contains("grafana") == leads)
        };
        let waiting = tokio::time::timeout(PATIENCE, seen.wait_for(is_so));
        assert!(waiting.await.is_ok_and(|seen| seen.is_ok()), "leads: {leads}");
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn one_node_leads_and_another_one_once_it_is_gone_or_cut_off() {
        let dir = tempfile::tempdir().unwrap();
        let network = MemoryNetwork::default();
        let mut stores = Vec::new();
        for id in IDS {
            stores.push(member(dir.path(), id, &network).await);
        }
        for store in &stores {
            store.initialize(IDS.to_vec()).await.unwrap();
        }
        let machines = [machine(), machine(), machine()];
        let first = start(&stores[0], IDS[0], &machines[0]);
        until(&machines[0], true).await;
        let _second = start(&stores[1], IDS[1], &machines[1]);
        let mut seen = machines[1].subscribe();
        let leads = seen.wait_for(|it| it.as_ref().is_some_and(|it| !it.leads.is_empty()));
        assert!(tokio::time::timeout(LAPSE * 3 / 2, leads).await.is_err(), "two at a time");

        // The lease is as a restart would find it, and is not renewed afterwards.
        assert!(Leases::lapsing(stores[0].clone(), IDS[0], LAPSE).led("grafana"));
        first.cancel();
        until(&machines[1], true).await;
        assert!(led(&Leases::new(stores[1].clone(), IDS[1])).contains("grafana"));

        let _third = start(&stores[2], IDS[2], &machines[2]);
        network.isolate(IDS[1], &[IDS[0], IDS[2]]);
        until(&machines[1], false).await;
        until(&machines[2], true).await;
    }
}
