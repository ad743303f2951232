//! Downloads programs that the cluster needs and no node has from their projects' own sites.
//!
//! Each download is a separate task, so a failure does not delay the others. The leader downloads at once, and the other
//! nodes fetch from it. They download a program themselves only if no node has been doing so for a while, as when the
//! leader has no internet access or another architecture.

mod wanted;

pub use wanted::OPTIONAL;

use super::conf::BundleConf;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{
    runtime::Handle,
    sync::{Notify, oneshot},
    time::Instant,
};
use wanted::Program;
use watchkeep_base::{backoff::Backoff, error_chain::ErrorChain};
use watchkeep_bundle::{
    Accepted, Arch, BundleError, Item, Library,
    build::{self, DownloadRequest, Network, progress_text},
    catalog::{self, Entry},
};
use watchkeep_membership::status::{board::Board, notes::Notes};
use watchkeep_model::{NodeId, observed::Download};
use watchkeep_store::Store;

const FAILED: &str = "WK-3021";
/// How long each node waits for the one before it to start a download.
const STAGGER: Duration = Duration::from_secs(60);
/// An older status of a node is ignored.
const FRESH_MS: u64 = 10_000;
const LOG_EVERY: Duration = Duration::from_secs(3);

/// Schedules and runs this node's downloads.
pub struct Upstream {
    me: NodeId,
    store: Store,
    board: Board,
    notes: Notes,
    /// Woken when a download has ended.
    ended: Arc<Notify>,
    /// `--online`, or `online` in the conf file.
    is_online: bool,
    /// Components that are switched off on this node.
    off: BTreeSet<String>,
    entries: Vec<Entry>,
    cache: PathBuf,
    network: Network,
    jobs: BTreeMap<Program, Job>,
}

/// What [`Upstream`] needs of its node.
pub struct UpstreamDeps {
    /// This node.
    pub me: NodeId,
    /// Says what is needed.
    pub store: Store,
    /// Says what the other nodes download.
    pub board: Board,
    /// Gets progress and failures.
    pub notes: Notes,
    /// Woken when a download has ended.
    pub ended: Arc<Notify>,
    /// Components that are switched off on this node.
    pub off: BTreeSet<String>,
    /// Holds downloads until they are in the library.
    pub cache: PathBuf,
}

/// A program that is missing.
struct Job {
    /// Since when nobody has been downloading it.
    unattended_since: Instant,
    not_before: Instant,
    backoff: Backoff,
    /// Dropping it ends the download.
    running: Option<oneshot::Receiver<Result<Item, BundleError>>>,
}

impl Upstream {
    /// # Errors
    /// The catalogue of the conf file cannot be read.
    pub fn new(conf: &BundleConf, deps: UpstreamDeps) -> Result<Self, BundleError> {
        let UpstreamDeps { me, store, board, notes, ended, off, cache } = deps;
        let entries = catalog::entries_with(conf.catalogue.as_deref())?;
        let network = Network { mirror: conf.mirror.clone(), proxy: conf.proxy.clone() };
        let is_online = conf.online;
        let jobs = BTreeMap::new();
        Ok(Self { me, store, board, notes, ended, is_online, off, entries, cache, network, jobs })
    }

    /// Whether something is missing, and so [`Upstream::round`] is due again soon.
    pub(crate) fn is_busy(&self) -> bool {
        !self.jobs.is_empty()
    }

    /// Starts the downloads that are due. Call it after the other nodes were asked for what `library` lacks.
    ///
    /// # Errors
    /// The library or the store cannot be read.
    pub(crate) fn round(
        &mut self,
        library: &Library,
        announced: &[Accepted],
    ) -> anyhow::Result<()> {
        let (missing, offered) = self.missing(library)?;
        self.jobs.retain(|program, _| missing.contains(program));
        self.notes.clear_except("program/", &missing.iter().map(object).collect::<Vec<_>>());
        let now = Instant::now();
        let delay = self.delay();
        for program in missing {
            let mut job = self.jobs.remove(&program).unwrap_or_else(|| Job {
                unattended_since: now,
                not_before: now,
                backoff: Backoff::new(Duration::from_secs(30), Duration::from_secs(600)),
                running: None,
            });
            self.collect(&program, &mut job);
            if self.is_downloaded_elsewhere(&program) {
                job.unattended_since = now;
            } else if job.running.is_none()
                && now >= job.not_before.max(job.unattended_since + delay)
            {
                job.running = self.start(&program, library, announced);
            }
            self.jobs.insert(program, job);
        }
        let is_running = |download: &Download| {
            let mut jobs = self.jobs.iter();
            jobs.any(|(program, job)| job.running.is_some() && is_of(download, program))
        };
        self.notes.update_downloads(|downloads| {
            downloads.active.retain(is_running);
            downloads.offered = offered;
        });
        Ok(())
    }

    /// What is needed and not here; and the optional programs that nobody has decided about.
    fn missing(&self, library: &Library) -> anyhow::Result<(BTreeSet<Program>, Vec<String>)> {
        let state = self.store.state();
        let settings = state.settings();
        let mut missing = BTreeSet::new();
        let mut offered = Vec::new();
        if !self.is_online && !settings.bundles.online {
            return Ok((missing, offered));
        }
        let hosts = wanted::architectures_of_hosts(&self.store)?;
        for (name, arch) in wanted::programs(&state, settings, Arch::current(), &hosts) {
            let is_off = arch.runs_here() && self.off.contains(&name);
            if !is_off && self.entry(&name).is_some() && !library.has_for(&name, arch)? {
                missing.insert((name, arch));
            }
        }
        for name in OPTIONAL.into_iter().filter(|_| settings.bundles.download.is_none()) {
            let is_coming = missing.iter().any(|(coming, _)| coming == name);
            if !is_coming && !self.off.contains(name) && !library.has(name)? {
                offered.push(name.to_owned());
            }
        }
        Ok((missing, offered))
    }

    fn entry(&self, name: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.name.as_str() == name)
    }

    /// None on the leader; the others follow one after the other.
    fn delay(&self) -> Duration {
        let leader = self.store.raft().borrow().leader;
        let state = self.store.state();
        let before = state.members.keys().filter(|id| **id < self.me && Some(**id) != leader);
        if leader == Some(self.me) {
            Duration::ZERO
        } else {
            before.fold(STAGGER, |sum, _| sum + STAGGER)
        }
    }

    fn is_downloaded_elsewhere(&self, program: &Program) -> bool {
        let others = self.board.all().into_iter();
        let others = others.filter(|node| node.status.id != self.me && node.age_ms < FRESH_MS);
        others.flat_map(|node| node.status.downloads.active).any(|it| is_of(&it, program))
    }

    /// Reports a download that has ended, and the program is still missing.
    fn collect(&self, program: &Program, job: &mut Job) {
        let reason = match job.running.as_mut().map(oneshot::Receiver::try_recv) {
            None | Some(Err(oneshot::error::TryRecvError::Empty)) => return,
            // It arrived after this round had looked at the library; the next one finds it.
            Some(Ok(Ok(_))) => None,
            Some(Ok(Err(error @ BundleError::Unreachable { .. }))) => Some(format!(
                "{error}. {}. Without internet, use the file that `watchkeep bundle embed` writes on another machine",
                build::UPSTREAM_HOSTS
            )),
            Some(Ok(Err(error))) => Some(ErrorChain(&error).to_string()),
            Some(Err(closed)) => Some(closed.to_string()),
        };
        let wait = job.backoff.next_wait();
        (job.running, job.not_before) = (None, Instant::now() + wait);
        let Some(reason) = reason else { return };
        let message = format!("cannot be downloaded, next attempt in {wait:.0?}: {reason}");
        tracing::warn!("{} {message}", program.0);
        if wanted::is_needed_now(program) {
            self.notes.set(&object(program), Some((FAILED, message)));
        }
    }

    /// On a thread of its own, since hashing and unpacking block.
    fn start(
        &self,
        program: &Program,
        library: &Library,
        announced: &[Accepted],
    ) -> Option<oneshot::Receiver<Result<Item, BundleError>>> {
        let entry = self.entry(&program.0)?.clone();
        let name = program.0.clone();
        let version = entry.upstream.version.clone();
        let download =
            Download { name, version, arch: program.1.to_string(), bytes: 0, total_bytes: None };
        tracing::info!("downloading {} {}", download.name, download.version);
        let on_progress = report_progress(self.notes.clone(), program.clone());
        self.notes.update_downloads(|all| {
            all.active.retain(|earlier| !is_of(earlier, program));
            all.active.push(download);
        });
        let recorded = announced.iter().filter(|row| library.trusts(row));
        let request = DownloadRequest {
            entry,
            arch: program.1,
            recorded: recorded.map(|row| row.item.clone()).collect(),
            cache: self.cache.clone(),
            network: self.network.clone(),
        };
        let (mut result, receiver) = oneshot::channel();
        let library = library.clone();
        let ended = Arc::clone(&self.ended);
        let runtime = Handle::current();
        let work = async move {
            let outcome = tokio::select! {
                biased;
                () = result.closed() => return,
                outcome = build::download(&library, request, &on_progress) => outcome,
            };
            if let Ok(item) = &outcome {
                tracing::info!("downloaded {item} from {}, sha256 {}", item.origin(), item.sha256);
            }
            let _ = result.send(outcome);
            ended.notify_one();
        };
        tokio::task::spawn_blocking(move || runtime.block_on(work));
        Some(receiver)
    }
}

/// To the status, and now and then to the log, which is the terminal of whoever started the node.
fn report_progress(notes: Notes, program: Program) -> impl Fn(u64, Option<u64>) + Sync {
    let last_line = Mutex::new(Instant::now());
    move |bytes, total_bytes| {
        notes.update_downloads(|all| {
            for download in all.active.iter_mut().filter(|it| is_of(it, &program)) {
                (download.bytes, download.total_bytes) = (bytes, total_bytes);
            }
        });
        let mut last_line = last_line.lock().unwrap_or_else(PoisonError::into_inner);
        if last_line.elapsed() >= LOG_EVERY {
            *last_line = Instant::now();
            tracing::info!("downloading {}: {}", program.0, progress_text(bytes, total_bytes));
        }
    }
}

fn is_of(download: &Download, (name, arch): &Program) -> bool {
    download.name == *name && download.arch.parse() == Ok(*arch)
}

/// What a fault is about.
fn object((name, arch): &Program) -> String {
    if arch.runs_here() { format!("program/{name}") } else { format!("program/{name} ({arch})") }
}
