//! Tests leases on real stores.

use super::*;
use std::sync::atomic::AtomicU32;
use watchkeep_store::testing::{MemoryNetwork, PATIENCE, member};

const IDS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

struct Cluster {
    _dir: tempfile::TempDir,
    stores: Vec<Store>,
}

async fn cluster() -> Cluster {
    let dir = tempfile::tempdir().unwrap();
    let network = MemoryNetwork::default();
    let mut stores = Vec::new();
    for id in IDS {
        stores.push(member(dir.path(), id, &network).await);
    }
    for store in &stores {
        store.initialize(IDS.to_vec()).await.unwrap();
    }
    Cluster { _dir: dir, stores }
}

async fn acquire(leases: &Leases) -> Lease {
    tokio::time::timeout(PATIENCE, leases.take("prometheus")).await.expect("a turn in time")
}

#[tokio::test]
async fn with_the_real_timers_a_lease_lapses_after_20_s_and_its_holder_lets_go_after_16() {
    let dir = tempfile::tempdir().unwrap();
    let store = watchkeep_store::testing::single(dir.path()).await;
    let [holder, other] = [1, 2].map(|n| Leases::new(store.clone(), NodeId(n)));
    assert_eq!(holder.lasts(), Duration::from_secs(16));
    let key = lead_key("thanos_compact");
    let mut foreign = None;
    holder.write(&key, None).await.unwrap();

    // Time is paused only while nothing is written: it would jump to the deadline of a write.
    tokio::time::pause();
    assert!(other.try_take(&key, &mut foreign).await.unwrap().is_none());
    tokio::time::advance(Duration::from_millis(19_999)).await;
    assert!(other.try_take(&key, &mut foreign).await.unwrap().is_none());
    tokio::time::advance(Duration::from_millis(1)).await;
    tokio::time::resume();
    assert!(other.try_take(&key, &mut foreign).await.unwrap().is_some());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_one_node_holds_a_lease_at_a_time() {
    let cluster = cluster().await;
    let n_holders = Arc::new(AtomicU32::new(0));
    let nodes = cluster.stores.iter().zip(IDS).map(|(store, node)| {
        let leases = Leases::new(store.clone(), node);
        let n_holders = Arc::clone(&n_holders);
        tokio::spawn(async move {
            for _ in 0..5 {
                let lease = acquire(&leases).await;
                assert_eq!(n_holders.fetch_add(1, Ordering::SeqCst), 0, "two at a time");
                tokio::task::yield_now().await;
                assert!(lease.is_mine());
                n_holders.fetch_sub(1, Ordering::SeqCst);
                lease.give_back().await;
            }
        })
    });
    for ended in futures_util::future::join_all(nodes).await {
        ended.unwrap();
    }
    let mut events = cluster.stores[0].subscribe(cluster.stores[0].state().index);
    let empty = async {
        while !cluster.stores[0].rows(Space::Lease, b"", 10).unwrap().is_empty() {
            events.recv().await.unwrap();
        }
    };
    tokio::time::timeout(PATIENCE, empty).await.expect("every turn given back");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_component_has_its_own_lease() {
    let cluster = cluster().await;
    let prometheus = acquire(&Leases::new(cluster.stores[0].clone(), IDS[0])).await;
    let other = Leases::new(cluster.stores[1].clone(), IDS[1]);
    let alertmanager = tokio::time::timeout(PATIENCE, other.take("alertmanager")).await;
    assert!(prometheus.is_mine() && alertmanager.unwrap().is_mine());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_lease_of_a_dead_holder_expires_but_its_own_node_can_retake_it_at_once() {
    let cluster = cluster().await;
    // An hour, so that the test would time out if it waited for the lapse.
    let first = Leases::lapsing(cluster.stores[0].clone(), IDS[0], Duration::from_hours(1));
    // Dropped without being released, as in a crash.
    drop(acquire(&first).await);
    let began = Instant::now();
    drop(acquire(&first).await);
    let lapse = Duration::from_secs(2);
    let second = Leases::lapsing(cluster.stores[1].clone(), IDS[1], lapse);
    let lease = acquire(&second).await;
    assert!(began.elapsed() >= lapse, "taken from a holder that may live");
    assert!(lease.is_mine());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_live_holder_keeps_its_lease_and_notices_a_takeover() {
    let cluster = cluster().await;
    // It is renewed after a second, which can take a while on a busy machine.
    let lapse = Duration::from_secs(5);
    let first = Leases::lapsing(cluster.stores[0].clone(), IDS[0], lapse);
    let lease = acquire(&first).await;
    let second = Leases::lapsing(cluster.stores[1].clone(), IDS[1], lapse);
    let waiting = tokio::time::timeout(lapse * 3 / 2, second.take("prometheus")).await;
    assert!(waiting.is_err() && lease.is_mine(), "taken from a holder that lives");

    // Another node overwrites it anyway.
    let key = Bytes::from_static(b"restart/prometheus");
    let until = Instant::now() + PATIENCE;
    while lease.is_mine() {
        assert!(Instant::now() < until, "the holder does not notice");
        let (revision, _) = second.store.row(Space::Lease, &key).unwrap().unwrap();
        // Fails if the holder has renewed in between.
        let _ = second.write(&key, Some(revision)).await;
        sleep(lapse / 4).await;
    }
    lease.give_back().await;
    let (_, row) = second.store.row(Space::Lease, &key).unwrap().expect("still the other's");
    assert_eq!(serde_json::from_slice::<Row>(&row).unwrap().node, IDS[1]);
}
