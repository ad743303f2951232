//! Starts and stops processes, in order, until those that run are the wanted ones. This one task is the only place
//! that starts and ends the tasks of children.

use super::{
    adopt::Leftover,
    child::{Child, Goal},
    process::Process,
    shared::Shared,
    stop::stop,
};
use futures_util::future::{BoxFuture, FutureExt, join_all};
use std::{
    collections::BTreeMap,
    future::{pending, poll_fn},
    panic::resume_unwind,
    sync::{Arc, Mutex, PoisonError},
    task::Poll,
    time::Duration,
};
use tokio::{
    sync::watch,
    task::{JoinError, JoinHandle},
};
use watchkeep_model::{observed::ProcessState, process::ProcessSpec};
use watchkeep_task::{RoundResult, Task, async_trait};

/// A spec and its launch hash.
pub(super) type HashedSpec = (Arc<ProcessSpec>, String);

/// What should run.
#[derive(Debug, Clone, Default)]
pub(super) struct DesiredProcesses {
    /// Counts changes, so that a caller can wait for its own.
    pub(super) round: u64,
    /// `None` until the first `apply`.
    pub(super) specs: Option<BTreeMap<String, HashedSpec>>,
    /// This is the final set: the supervisor is shutting down.
    pub(super) is_last: bool,
}

/// The request channel of each child's task, by name.
pub(super) type Goals = Arc<Mutex<BTreeMap<String, watch::Sender<Goal>>>>;

pub(super) struct Converge {
    pub(super) shared: Arc<Shared>,
    pub(super) wanted: watch::Receiver<DesiredProcesses>,
    pub(super) settled: watch::Sender<u64>,
    pub(super) goals: Goals,
    pub(super) leftovers: BTreeMap<String, Leftover>,
    pub(super) children: BTreeMap<String, Handle>,
}

pub(super) struct Handle {
    spec: watch::Sender<Arc<ProcessSpec>>,
    hash: String,
    goal: watch::Sender<Goal>,
    task: JoinHandle<()>,
}

#[async_trait]
impl Task for Converge {
    type State = ();

    /// A child's task ends by itself only if it has panicked. That counts as a crash of this task, so it shows in the
    /// status, and the round after it cleans the process up and starts it again.
    async fn wait(&mut self, (): &mut ()) {
        let child_ended = poll_fn(|context| {
            let ended = self.children.iter_mut().find_map(|(name, handle)| {
                let Poll::Ready(result) = handle.task.poll_unpin(context) else { return None };
                Some((name.clone(), result))
            });
            ended.map_or(Poll::Pending, Poll::Ready)
        });
        let (name, result) = tokio::select! {
            Ok(()) = self.wanted.changed() => return,
            ended = child_ended => ended,
        };
        self.children.remove(&name);
        match result.map_err(JoinError::try_into_panic) {
            Err(Ok(panic)) => resume_unwind(panic),
            // The supervisor is being released, so nothing may be started.
            _ => pending().await,
        }
    }

    async fn round(&mut self, (): &mut ()) -> RoundResult {
        let wanted = self.wanted.borrow_and_update().clone();
        if let Some(specs) = &wanted.specs {
            self.converge(specs, wanted.is_last).await;
        }
        self.settled.send_replace(wanted.round);
        Ok(())
    }

    async fn stop(&mut self, (): ()) {
        // Released tasks end by themselves. After a crash they run on.
        if self.shared.release.is_cancelled() {
            join_all(std::mem::take(&mut self.children).into_values().map(|it| it.task)).await;
        }
    }
}

impl Converge {
    async fn converge(&mut self, specs: &BTreeMap<String, HashedSpec>, is_last: bool) {
        self.adopt(specs);
        self.stop_unwanted(specs).await;
        if !is_last {
            self.forget_unwanted(specs);
        }
        self.update(specs);
        self.start_missing(specs).await;
    }

    fn adopt(&mut self, specs: &BTreeMap<String, HashedSpec>) {
        let is_same = |name: &String, leftover: &mut Leftover| {
            specs.get(name).is_some_and(|(_, hash)| *hash == leftover.record.launch_hash)
        };
        let same: Vec<_> = self.leftovers.extract_if(.., is_same).collect();
        for (name, leftover) in same {
            let (spec, hash) = &specs[&name];
            tracing::info!(process = name, pid = leftover.process.pid(), "running child adopted");
            self.launch(spec, hash, Some(leftover.process));
        }
    }

    /// Higher orders first; those of one order at the same time.
    async fn stop_unwanted(&mut self, specs: &BTreeMap<String, HashedSpec>) {
        let mut steps: BTreeMap<u16, Vec<BoxFuture<'static, ()>>> = BTreeMap::new();
        for (name, leftover) in std::mem::take(&mut self.leftovers) {
            let shared = Arc::clone(&self.shared);
            let order = leftover.record.order;
            steps.entry(order).or_default().push(end_leftover(shared, name, leftover).boxed());
        }
        let unwanted = |name: &String, handle: &mut Handle| {
            specs.get(name).is_none_or(|(_, hash)| *hash != handle.hash)
        };
        let unwanted: Vec<_> = self.children.extract_if(.., unwanted).collect();
        for (name, handle) in unwanted {
            lock(&self.goals).remove(&name);
            let order = handle.spec.borrow().order;
            steps.entry(order).or_default().push(end(name, handle).boxed());
        }
        for (_, step) in steps.into_iter().rev() {
            join_all(step).await;
        }
    }

    fn forget_unwanted(&self, specs: &BTreeMap<String, HashedSpec>) {
        let known: Vec<String> = self.shared.statuses.borrow().keys().cloned().collect();
        for name in known.iter().filter(|name| !specs.contains_key(*name)) {
            self.shared.forget(name);
        }
    }

    /// Changes that need no restart.
    fn update(&self, specs: &BTreeMap<String, HashedSpec>) {
        for (name, handle) in &self.children {
            if let Some((spec, _)) = specs.get(name) {
                handle.spec.send_if_modified(|current| {
                    let changed = **current != **spec;
                    *current = Arc::clone(spec);
                    changed
                });
            }
        }
    }

    /// Lower orders first. The next order starts once these are up, or after `order_wait`.
    async fn start_missing(&mut self, specs: &BTreeMap<String, HashedSpec>) {
        let mut steps: BTreeMap<u16, Vec<&HashedSpec>> = BTreeMap::new();
        for hashed in specs.values().filter(|(spec, _)| !self.children.contains_key(&spec.name)) {
            steps.entry(hashed.0.order).or_default().push(hashed);
        }
        let mut steps = steps.into_values().peekable();
        while let Some(step) = steps.next() {
            for (spec, hash) in &step {
                self.launch(spec, hash, None);
            }
            if steps.peek().is_some() {
                self.wait_for_start(&step).await;
            }
        }
    }

    async fn wait_for_start(&mut self, step: &[&HashedSpec]) {
        let mut statuses = self.shared.statuses.subscribe();
        let all_up = statuses.wait_for(|statuses| {
            step.iter().all(|(spec, _)| {
                let state = statuses.get(&spec.name).map(|status| status.state);
                state.is_some_and(|state| state != ProcessState::Starting)
            })
        });
        let max_wait: Duration = self.shared.config.timing.order_wait;
        tokio::select! {
            _ = tokio::time::timeout(max_wait, all_up) => {}
            // The new set may stop all of them. Mark it unseen again for the caller's loop.
            _ = self.wanted.changed() => self.wanted.mark_changed(),
        }
    }

    fn launch(&mut self, spec: &Arc<ProcessSpec>, hash: &str, adopted: Option<Process>) {
        let (spec_sender, spec_receiver) = watch::channel(Arc::clone(spec));
        let (goal, goal_receiver) = watch::channel(Goal::default());
        let child = Child::new(Arc::clone(&self.shared), spec_receiver, goal_receiver);
        let task = tokio::spawn(child.run(adopted));
        lock(&self.goals).insert(spec.name.clone(), goal.clone());
        let handle = Handle { spec: spec_sender, hash: hash.to_owned(), goal, task };
        self.children.insert(spec.name.clone(), handle);
    }
}

async fn end(name: String, handle: Handle) {
    handle.goal.send_modify(|goal| goal.stop = true);
    if let Err(error) = handle.task.await {
        tracing::error!(process = name, %error, "the task of a child failed");
    }
}

async fn end_leftover(shared: Arc<Shared>, name: String, leftover: Leftover) {
    let grace = Duration::from_millis(leftover.record.stop_grace_ms);
    stop(&shared, &name, &leftover.process, grace).await;
    shared.update(&name, |status| {
        status.state = ProcessState::Stopped;
        status.pid = None;
    });
}

/// Ignores poisoning, because a panic cannot leave the map half changed.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
