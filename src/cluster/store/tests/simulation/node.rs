//! One simulated node: its disks, and the process that runs on them.

use super::{
    disk::{Disk, End, Power},
    invariants::IncarnationId,
    rng::Rng,
    world::World,
};
use crate::{
    Profile, Store,
    database::File,
    open::{self, Storage, Tuning},
    tests::disk::Xorshift,
    work::Work,
};
use redb::Builder;
use std::{
    fs, mem,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use watchkeep_model::NodeId;

const CACHE_BYTES: usize = 2 << 20;
/// Maximum latency of a healthy disk.
const USUAL_MS: u64 = 4;

pub(super) struct Node {
    id: Mutex<NodeId>,
    dir: PathBuf,
    rng: Mutex<Rng>,
    /// Its disk's current maximum latency.
    slowest_ms: Arc<AtomicU64>,
    lies: bool,
    current: Mutex<NodeState>,
}

#[derive(Default)]
struct NodeState {
    incarnation: Option<Arc<Incarnation>>,
    n_incarnations: IncarnationId,
    state: Vec<u8>,
    log: Vec<u8>,
}

/// One process of a node, from start to kill.
pub(super) struct Incarnation {
    pub(super) n: IncarnationId,
    pub(super) store: Store,
    pub(super) power: Power,
    state: Disk,
    log: Disk,
    snapshots: PathBuf,
}

impl Node {
    /// With `lies`, its disk acknowledges syncs without performing them.
    pub(super) fn new(id: NodeId, dir: &Path, rng: Rng, lies: bool) -> Self {
        let slowest_ms = Arc::new(AtomicU64::new(USUAL_MS));
        let dir = dir.join(id.to_string());
        Self {
            id: Mutex::new(id),
            dir,
            rng: Mutex::new(rng),
            slowest_ms,
            lies,
            current: Mutex::default(),
        }
    }

    pub(super) fn id(&self) -> NodeId {
        *self.id.lock().unwrap()
    }

    /// Gives a stopped node empty disks and a new id.
    pub(super) fn set_files_aside(&self) {
        self.id.lock().unwrap().0 += 100;
        let mut current = self.current.lock().unwrap();
        current.state.clear();
        current.log.clear();
        fs::remove_dir_all(self.snapshots(current.n_incarnations + 1)).unwrap();
    }

    pub(super) fn incarnation(&self) -> Option<Arc<Incarnation>> {
        let current = self.current.lock().unwrap();
        current.incarnation.clone().filter(|incarnation| !incarnation.power.is_off())
    }

    /// `None`: nothing is wrong with the disk.
    pub(super) fn set_slow(&self, longest_ms: Option<u64>) {
        self.slowest_ms.store(longest_ms.unwrap_or(USUAL_MS), Ordering::Relaxed);
    }

    fn snapshots(&self, incarnation: IncarnationId) -> PathBuf {
        self.dir.join(incarnation.to_string())
    }

    /// Starts a new incarnation on the disks that the last one left.
    pub(super) async fn start(&self, world: &World) {
        let power = Power::on();
        let (n, state, log) = {
            let mut current = self.current.lock().unwrap();
            assert!(current.incarnation.is_none(), "one life at a time");
            current.n_incarnations += 1;
            (current.n_incarnations, mem::take(&mut current.state), mem::take(&mut current.log))
        };
        world.trace.note(format_args!("{} starts its life {n}", self.id()));
        let snapshots = self.snapshots(n);
        fs::create_dir_all(&snapshots).unwrap();
        let state = self.disk(state, &power);
        let log = self.disk(log, &power);
        let mut storage = Storage::over(
            self.file("state.redb", &state),
            self.file("raft-log.redb", &log),
            snapshots.clone(),
            self.work(),
        )
        .unwrap();
        world.invariants.reopened(self.id(), &mut storage.log).await;
        let tuning = Tuning { snapshot_every: 40, keep_entries: 10, ..Profile::Fast.into() };
        let transport = world.net.transport(self.id(), n, &power);
        let store = Store::of(open::start(self.id(), storage, transport, tuning).await.unwrap());
        world.net.serve(self.id(), n, &power, store.service());
        let incarnation = Arc::new(Incarnation { n, store, power, state, log, snapshots });
        self.current.lock().unwrap().incarnation = Some(incarnation.clone());
        world.observe(self.id(), incarnation);
    }

    fn disk(&self, data: Vec<u8>, power: &Power) -> Disk {
        Disk::with(data, power, self.lies)
    }

    fn file(&self, name: &str, disk: &Disk) -> Arc<File> {
        let mut builder = Builder::new();
        builder.set_cache_size(CACHE_BYTES);
        let database = builder.create_with_backend(disk.clone()).unwrap();
        Arc::new(File::own(&self.dir.join(name), database, self.id()).unwrap())
    }

    fn work(&self) -> Work {
        let rng = Mutex::new(self.fork());
        let slowest_ms = self.slowest_ms.clone();
        Work::Tasks(Arc::new(move || {
            let longest = slowest_ms.load(Ordering::Relaxed);
            Duration::from_millis(rng.lock().unwrap().within(0..longest + 1))
        }))
    }

    fn fork(&self) -> Rng {
        Rng::new(self.rng.lock().unwrap().next())
    }

    /// Ends incarnation `n` and keeps its disk contents. Returns false if it has already ended.
    pub(super) fn end(&self, world: &World, n: IncarnationId, end: End) -> bool {
        let Some(incarnation) =
            self.current.lock().unwrap().incarnation.take_if(|incarnation| incarnation.n == n)
        else {
            return false;
        };
        incarnation.power.cut();
        world.trace.note(format_args!("{} ends its life {}: {end:?}", self.id(), incarnation.n));
        let mut rng = Xorshift(self.fork().next() | 1);
        let state = incarnation.state.content_after(end, &mut rng);
        let log = incarnation.log.content_after(end, &mut rng);
        {
            let mut current = self.current.lock().unwrap();
            (current.state, current.log) = (state, log);
        }
        let next = self.snapshots(incarnation.n + 1);
        fs::create_dir_all(&next).unwrap();
        for file in fs::read_dir(&incarnation.snapshots).unwrap() {
            let file = file.unwrap();
            fs::hard_link(file.path(), next.join(file.file_name())).unwrap();
        }
        // The dead store can reach neither disk nor network. Closing it only frees its memory.
        drop(tokio::spawn(async move { incarnation.store.close().await }));
        true
    }
}
