//! Opens the files, starts the threads and Raft.

use super::{
    Options, Profile, StoreError, applier::Applier, batch::Batcher, database::File, handle::Inner,
    log_store::LogStore, log_writer::Writer, network::Network, raft_runtime::RaftRuntime,
    state_machine::StateMachine, status, types::Raft, verified::DAMAGE_MARKER, view::View,
    vote_guard::VoteGuard, watched, work::Work,
};
use openraft::{Config, SnapshotPolicy};
use std::{
    fs, io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::sync::watch;
use watchkeep_base::{atomic_file, disk, shutdown::Shutdown};
use watchkeep_model::{NodeId, rpc::Transport};
use watchkeep_telemetry::metrics::Latency;

pub(super) const LOG_CACHE_BYTES: usize = 4 << 20;
pub(super) const STATE_CACHE_BYTES: usize = 8 << 20;

/// What the profiles set, and tests shrink.
#[derive(Debug, Clone)]
pub(super) struct Tuning {
    pub(super) heartbeat_ms: u64,
    pub(super) election_min_ms: u64,
    pub(super) election_max_ms: u64,
    /// Entries between snapshots.
    pub(super) snapshot_every: u64,
    /// Entries kept in the log although a snapshot has them.
    pub(super) keep_entries: u64,
}

impl From<Profile> for Tuning {
    fn from(profile: Profile) -> Self {
        let (heartbeat_ms, election_min_ms, election_max_ms) = match profile {
            Profile::Default => (250, 1000, 1500),
            Profile::Fast => (100, 400, 600),
        };
        Self {
            heartbeat_ms,
            election_min_ms,
            election_max_ms,
            snapshot_every: 5000,
            keep_entries: 1000,
        }
    }
}

impl Tuning {
    fn config(&self) -> Config {
        Config {
            cluster_name: "watchkeep".to_owned(),
            heartbeat_interval: self.heartbeat_ms,
            election_timeout_min: self.election_min_ms,
            election_timeout_max: self.election_max_ms,
            // Upstream's 200 ms is for tests in memory; ours carries a file over a network.
            install_snapshot_timeout: 60_000,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_every),
            max_in_snapshot_log_to_keep: self.keep_entries,
            // More than a snapshot's distance, else a snapshot might not cure the lag.
            replication_lag_threshold: self.snapshot_every + self.keep_entries,
            purge_batch_size: 64,
            enable_pre_vote: Some(true),
            // A leader sends entries before they are on its own disk. If it were killed and resumed
            // its term without them, it would reuse their ids for other entries. The logs would
            // look alike while the states silently diverged.
            enable_leader_restore: Some(false),
            // A follower that was rolled back to a snapshot gets its entries again.
            allow_log_reversion: Some(true),
            backoff: Some(format!("{}ms ...1s", self.heartbeat_ms.min(200))),
            ..Config::default()
        }
    }
}

/// A node's files and their writers, without Raft.
pub(super) struct Storage {
    pub(super) file: Arc<File>,
    pub(super) view: Arc<View>,
    pub(super) applier: Applier,
    pub(super) log: LogStore,
    pub(super) writer: Writer,
    pub(super) machine: StateMachine,
    pub(super) snapshots: PathBuf,
    pub(super) work: Work,
}

impl Storage {
    /// Opens or creates everything under `options.dir`. Blocking.
    pub(super) fn open(options: &Options) -> Result<Self, StoreError> {
        let state_path = options.dir.join("state.redb");
        let log_path = options.dir.join("raft-log.redb");
        let snapshots = options.dir.join("snapshots");
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |error: io::Error| {
                let reason = disk::advised(error).to_string();
                StoreError::Open { path, reason }
            }
        };
        make_dir(&options.dir).map_err(failed(&options.dir))?;
        make_dir(&snapshots).map_err(failed(&snapshots))?;
        if let Ok(reason) = fs::read_to_string(options.dir.join(DAMAGE_MARKER)) {
            return Err(StoreError::Damaged { path: state_path, reason });
        }
        let log_existed = has_content(&log_path).map_err(failed(&log_path))?;
        // Files get their names only when they are complete, so two empty ones are no new store.
        if log_path.exists() && !has_content(&state_path).map_err(failed(&state_path))? {
            return Err(missing_file(&state_path, &log_path));
        }
        let file = Arc::new(File::open(&state_path, options.node, STATE_CACHE_BYTES)?);
        if !log_existed && file.has_applied_entries().map_err(failed(&state_path))? {
            return Err(missing_file(&log_path, &state_path));
        }
        let log = Arc::new(File::open(&log_path, options.node, LOG_CACHE_BYTES)?);
        atomic_file::sync_dir(&options.dir).map_err(failed(&options.dir))?;
        Self::over(file, log, snapshots, Work::Threads).map_err(failed(&options.dir))
    }

    /// Starts the writers over two open files. Blocking.
    pub(super) fn over(
        file: Arc<File>,
        log: Arc<File>,
        snapshots: PathBuf,
        work: Work,
    ) -> io::Result<Self> {
        let (applier, view, position) = Applier::start(file.clone(), &work)?;
        // The state was made durable as it was loaded.
        let (log, writer) = LogStore::start(log, position.applied, &work)?;
        let machine_file = file.clone();
        let dir = snapshots.clone();
        let purged = log.purged();
        let machine =
            StateMachine::new(applier.clone(), machine_file, dir, position, purged, work.clone())?;
        Ok(Self { file, view, applier, log, writer, machine, snapshots, work })
    }
}

/// The error when only one of the two files exists. The node has lost its vote or its state, so it cannot keep its id.
fn missing_file(missing: &Path, present: &Path) -> StoreError {
    StoreError::Damaged {
        path: missing.to_owned(),
        reason: format!("it is missing or empty, although {} is there", present.display()),
    }
}

fn has_content(path: &Path) -> io::Result<bool> {
    Ok(fs::exists(path)? && fs::metadata(path)?.len() > 0)
}

pub(super) fn make_dir(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Opens the store and starts Raft on its own runtime.
pub(super) async fn open(
    options: Options,
    transport: Arc<dyn Transport>,
    tuning: Tuning,
) -> Result<Arc<Inner>, StoreError> {
    let node = options.node;
    let storage = tokio::task::spawn_blocking(move || Storage::open(&options))
        .await
        .map_err(|error| storage_failed(&error))??;
    start(node, storage, transport, tuning).await
}

fn storage_failed(error: &dyn std::fmt::Display) -> StoreError {
    StoreError::Storage(error.to_string())
}

/// Starts Raft on open storage.
pub(super) async fn start(
    node: NodeId,
    storage: Storage,
    transport: Arc<dyn Transport>,
    tuning: Tuning,
) -> Result<Arc<Inner>, StoreError> {
    let Storage { file, view, applier, log, writer, machine, snapshots, work } = storage;
    let runtime = RaftRuntime::new(&work).map_err(|error| storage_failed(&error))?;
    let config = tuning.config().validate().map_err(|error| storage_failed(&error))?;
    let status = watched::Sender::default();
    let election = Duration::from_millis(tuning.election_min_ms);
    let guard = Arc::new(VoteGuard::new(node, transport.clone(), status.subscribe(), election));
    let network = Network { node, transport: transport.clone(), guard: guard.clone() };
    let start = Raft::new(node.0, Arc::new(config), network, log.clone(), machine);
    let raft = runtime
        .spawn(start)
        .await
        .map_err(|error| storage_failed(&error))?
        .map_err(|error| storage_failed(&error))?;
    let write_timeout = Duration::from_millis(tuning.election_max_ms * 2);
    let batcher = Batcher::new(node, raft.clone(), transport.clone(), write_timeout);
    let inner = Arc::new(Inner {
        write_latency: Latency::default(),
        node,
        raft,
        transport,
        tuning,
        file,
        view,
        applier,
        log,
        batcher,
        commits: writer.commits.clone(),
        snapshots,
        guard,
        status,
        leader: watched::Sender::default(),
        failed: watch::Sender::default(),
        closing: Shutdown::new(),
        last_leader_contact: Mutex::new(None),
        work,
        runtime,
    });
    status::start(&inner, writer.failed).await.map_err(|error| storage_failed(&error))?;
    if inner.status.borrow().voters == [node] {
        // A sole voter need not wait for the election timeout.
        inner.raft.trigger().elect(false).await.map_err(|error| storage_failed(&error))?;
    }
    Ok(inner)
}
