//! The supervisor's handle: takes the desired processes and reports their status.

use super::{
    SuperviseError, adopt,
    cgroup::Cgroups,
    child::Goal,
    config::Config,
    converge::{Converge, DesiredProcesses, Goals, HashedSpec, lock},
    log_rotator::LogRotation,
    protections,
    records::{Records, launch_hash},
    run_lock,
    run_once::Runner,
    shared::{Shared, Statuses},
    validate,
};
use futures_util::future::BoxFuture;
use std::{collections::BTreeMap, path::PathBuf, sync::Arc};
use tokio::sync::watch;
use tokio_util::sync::DropGuard;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_model::process::ProcessSpec;
use watchkeep_task::{Runner as TaskRunner, TaskSpec};

/// Keeps a set of processes running. Dropped without [`Supervisor::stop_all`] it leaves them
/// running, for the next [`Supervisor::open`] to adopt.
#[derive(Debug)]
pub struct Supervisor {
    shared: Arc<Shared>,
    wanted: watch::Sender<DesiredProcesses>,
    settled: watch::Receiver<u64>,
    goals: Goals,
    tasks: TaskRunner,
    protections: Vec<String>,
    _release: DropGuard,
}

impl Supervisor {
    /// Finds the children of a previous Watchkeep process. The first [`Supervisor::apply`] decides
    /// whether they are adopted or stopped. Needs a tokio runtime.
    ///
    /// # Errors
    /// `Files` when a folder or the record cannot be used, or when another process supervises
    /// from the same folder; `InvalidSpec` for an unusable owner.
    pub fn open(config: Config) -> BoxFuture<'static, Result<Self, SuperviseError>> {
        Box::pin(async move {
            validate::check_owner(&config.owner)?;
            let opening = config.clone();
            let opened = tokio::task::spawn_blocking(move || {
                let lock = run_lock::take(&opening)?;
                let records = Records::open(opening.run_dir.join("children.json"), &opening.owner)?;
                Ok((lock, records))
            });
            let (run_lock, records) = opened.await.map_err(|_| SuperviseError::Ended)??;
            let cgroups = Cgroups::find();
            let runner = Runner::new(config.launcher.clone());
            let protections = protections::list(&runner, cgroups.as_ref().err()).await;
            let release = Shutdown::new();
            let shared = Arc::new(Shared {
                config,
                records,
                cgroups: cgroups.ok(),
                statuses: watch::Sender::new(Statuses::new()),
                release: release.clone(),
                _run_lock: run_lock,
            });
            let leftovers = adopt::find(&shared).await?;
            let (wanted, wanted_receiver) = watch::channel(DesiredProcesses::default());
            let (settled_sender, settled) = watch::channel(0);
            let goals = Goals::default();
            let converge = Converge {
                shared: Arc::clone(&shared),
                wanted: wanted_receiver,
                settled: settled_sender,
                goals: Arc::clone(&goals),
                leftovers,
                children: BTreeMap::new(),
            };
            let tasks = TaskRunner::new(shared.config.tasks.clone(), release.clone());
            tasks.spawn(TaskSpec::every_node("supervisor").vital(), converge);
            tasks.spawn(TaskSpec::every_node("log-rotation"), LogRotation(shared.config.clone()));
            Ok(Self {
                shared,
                wanted,
                settled,
                goals,
                tasks,
                protections,
                _release: release.drop_guard(),
            })
        })
    }

    /// Sets the complete list of processes to run. Returns at once; [`Supervisor::settled`] waits.
    ///
    /// Missing ones are started, changed ones restarted, others stopped; an equal spec means
    /// nothing to do. A later call overtakes an earlier one.
    ///
    /// # Errors
    /// `InvalidSpec`: the whole set was rejected. `Ended` after `stop_all` or `release`.
    pub fn apply(&self, specs: Vec<ProcessSpec>) -> Result<(), SuperviseError> {
        let mut by_name: BTreeMap<String, HashedSpec> = BTreeMap::new();
        for spec in specs {
            validate::check(&spec)?;
            let hash = launch_hash(&spec)?;
            let name = spec.name.clone();
            if by_name.insert(name.clone(), (Arc::new(spec), hash)).is_some() {
                let reason = "is in the set twice".to_owned();
                return Err(SuperviseError::InvalidSpec { name, reason });
            }
        }
        self.set_desired(by_name, false).map(drop)
    }

    /// Waits until the latest `apply` has been carried out: all its processes are started, and all its stops are
    /// complete. They need not be ready yet. Cancel safe.
    pub async fn settled(&self) {
        let round = self.wanted.borrow().round;
        self.wait_for(round).await;
    }

    /// The state of every wanted process and of those that still have to end, by name.
    #[must_use]
    pub fn statuses(&self) -> watch::Receiver<Statuses> {
        self.shared.statuses.subscribe()
    }

    /// The command line of the running process `name`.
    #[must_use]
    pub fn arguments(&self, name: &str) -> Option<Vec<String>> {
        let pid = self.shared.statuses.borrow().get(name)?.pid?;
        let process = procfs::process::Process::new(i32::try_from(pid).ok()?).ok()?;
        // That of a process that is exiting is empty.
        process.cmdline().ok().filter(|words| !words.is_empty())
    }

    /// Requests a restart of `name`, which skips any back-off. Returns without waiting; `statuses` has the new process
    /// id when it is done.
    ///
    /// # Errors
    /// `UnknownProcess`.
    pub fn restart(&self, name: &str) -> Result<(), SuperviseError> {
        let goals = lock(&self.goals);
        let goal: &watch::Sender<Goal> = goals
            .get(name)
            .ok_or_else(|| SuperviseError::UnknownProcess { name: name.to_owned() })?;
        goal.send_modify(|goal| goal.restarts += 1);
        Ok(())
    }

    /// Stops everything, in order, each with its own grace time. Nothing can be applied after.
    ///
    /// # Errors
    /// `Ended` when it has been called before.
    pub async fn stop_all(&self) -> Result<(), SuperviseError> {
        let round = self.set_desired(BTreeMap::new(), true)?;
        self.wait_for(round).await;
        self.release().await;
        Ok(())
    }

    /// Ends our own tasks and leaves the children running.
    pub async fn release(&self) {
        self.shared.release.cancel();
        self.tasks.stopped().await;
    }

    /// Which protections of the children are on and which are off here, one sentence each.
    #[must_use]
    pub fn protections(&self) -> &[String] {
        &self.protections
    }

    /// Runs checkers with the same launcher.
    #[must_use]
    pub fn runner(&self) -> Runner {
        Runner::new(self.shared.config.launcher.clone())
    }

    /// The path of the log of `name`, for [`super::tail`] and [`super::Follower`].
    #[must_use]
    pub fn log_path(&self, name: &str) -> PathBuf {
        self.shared.log_path(name)
    }

    fn set_desired(
        &self,
        specs: BTreeMap<String, HashedSpec>,
        is_last: bool,
    ) -> Result<u64, SuperviseError> {
        let mut round = Err(SuperviseError::Ended);
        self.wanted.send_if_modified(|wanted| {
            if wanted.is_last || self.shared.release.is_cancelled() {
                return false;
            }
            *wanted = DesiredProcesses { round: wanted.round + 1, specs: Some(specs), is_last };
            round = Ok(wanted.round);
            true
        });
        round
    }

    /// An error means that the task has ended, and nothing will happen any more.
    async fn wait_for(&self, round: u64) {
        let _ = self.settled.clone().wait_for(|settled| *settled >= round).await;
    }
}
