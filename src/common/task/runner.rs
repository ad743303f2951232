//! Runs tasks, and starts them again.

use super::{
    Task, TaskSpec,
    health::{Recorder, TaskHealth},
};
use futures_util::{FutureExt as _, future::BoxFuture};
use std::{any::Any, fmt, future::pending, panic::AssertUnwindSafe, sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};
use tokio_util::task::TaskTracker;
use watchkeep_base::{backoff::Backoff, error_chain::ErrorChain, shutdown::Shutdown};

/// The shortest and the longest wait after a round that failed.
const RETRY: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(5)];
/// The same after a crash.
const RESTART: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(30)];
/// A crash after this much time is not a repetition of the one before.
const CRASH_FREE: Duration = Duration::from_mins(5);

/// Returns once the node leads, or once it does not.
type UntilLeading = Arc<dyn Fn(bool) -> BoxFuture<'static, ()> + Send + Sync>;

/// Cheap to clone.
#[derive(Clone)]
pub struct Runner {
    health: TaskHealth,
    shutdown: Shutdown,
    until_leading: UntilLeading,
    running: TaskTracker,
}

impl fmt::Debug for Runner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Runner").finish_non_exhaustive()
    }
}

impl Runner {
    /// It never leads; see [`Self::group`].
    #[must_use]
    pub fn new(health: TaskHealth, shutdown: Shutdown) -> Self {
        let until_leading = Arc::new(|_| pending().boxed());
        Self { health, shutdown, until_leading, running: TaskTracker::new() }
    }

    /// A runner with the same shutdown and health, whose tasks can be awaited apart from this one's.
    #[must_use]
    pub fn group<T: Send + Sync + 'static>(
        &self,
        leadership: watch::Receiver<T>,
        is_leader: fn(&T) -> bool,
    ) -> Self {
        let until_leading = Arc::new(move |leads| {
            let mut leadership = leadership.clone();
            let change = async move {
                if leadership.wait_for(|it| is_leader(it) == leads).await.is_err() {
                    pending::<()>().await;
                }
            };
            change.boxed()
        });
        Self { until_leading, ..Self::new(self.health.clone(), self.shutdown.clone()) }
    }

    #[must_use]
    pub const fn health(&self) -> &TaskHealth {
        &self.health
    }

    #[must_use]
    pub const fn shutdown(&self) -> &Shutdown {
        &self.shutdown
    }

    /// Runs the rounds of a task until shutdown.
    pub fn spawn<T: Task>(&self, spec: TaskSpec, mut task: T) {
        let mut supervisor = self.supervisor(spec);
        self.start(Box::pin(async move {
            let mut has_crashed = false;
            while supervisor.until_due().await {
                let mut state = T::State::default();
                let at_once = T::STARTS_AT_ONCE || has_crashed;
                let rounds = rounds(&mut task, &mut state, &supervisor.recorder, at_once);
                let crash = tokio::select! {
                    biased;
                    () = supervisor.until_stopped() => None,
                    crash = panic_of(rounds.boxed()) => crash,
                };
                supervisor.recorder.stopped();
                let crash_of_stop = panic_of(task.stop(state)).await;
                has_crashed = supervisor.back_off(crash.or(crash_of_stop)).await;
            }
        }));
    }

    /// Runs a task that has a loop of its own, such as a listener. It is started again if it panics, or returns before
    /// its signal, which comes at shutdown and when the node loses the leadership that the task needs.
    pub fn serve<F>(&self, spec: TaskSpec, mut start: impl FnMut(Shutdown) -> F + Send + 'static)
    where
        F: Future<Output = ()> + Send,
    {
        let mut supervisor = self.supervisor(spec);
        self.start(Box::pin(async move {
            while supervisor.until_due().await {
                let signal = supervisor.shutdown.child_token();
                let forward = async {
                    supervisor.until_stopped().await;
                    signal.cancel();
                    pending().await
                };
                let crash = tokio::select! {
                    crash = panic_of(async { start(signal.clone()).await }.boxed()) => crash,
                    never = forward => never,
                };
                let returned = (!signal.is_cancelled()).then(|| "it returned early".to_owned());
                // What it has spawned ends with it.
                signal.cancel();
                supervisor.back_off(crash.or(returned)).await;
            }
        }));
    }

    /// Waits until the tasks of this runner have ended, after the shutdown.
    pub async fn stopped(&self) {
        self.running.close();
        self.running.wait().await;
    }

    /// Not generic, so that tokio's task is compiled once.
    fn start(&self, work: BoxFuture<'static, ()>) {
        self.running.spawn(work);
    }

    fn supervisor(&self, spec: TaskSpec) -> Supervisor {
        Supervisor {
            recorder: self.health.add(spec),
            shutdown: self.shutdown.clone(),
            until_leading: spec.needs_leadership.then(|| self.until_leading.clone()),
            backoff: Backoff::new(RESTART[0], RESTART[1]),
            started: Instant::now(),
        }
    }
}

/// Decides when one task runs.
struct Supervisor {
    recorder: Recorder,
    shutdown: Shutdown,
    /// `None` for a task of every node.
    until_leading: Option<UntilLeading>,
    backoff: Backoff,
    started: Instant,
}

impl Supervisor {
    /// Waits until the task has to run; false at shutdown.
    async fn until_due(&mut self) -> bool {
        if let Some(until_leading) = &self.until_leading {
            self.shutdown.run_until_cancelled(until_leading(true)).await;
        }
        self.started = Instant::now();
        !self.shutdown.is_cancelled()
    }

    async fn until_stopped(&self) {
        match &self.until_leading {
            Some(until_leading) => {
                _ = self.shutdown.run_until_cancelled(until_leading(false)).await
            }
            None => self.shutdown.cancelled().await,
        }
    }

    /// Records a crash and waits. Returns whether there was one.
    async fn back_off(&mut self, crash: Option<String>) -> bool {
        let Some(reason) = crash else { return false };
        if self.started.elapsed() >= CRASH_FREE {
            self.backoff.reset();
        }
        let pause = self.backoff.next_wait();
        self.recorder.crashed(&reason, pause);
        self.shutdown.run_until_cancelled(sleep(pause)).await;
        true
    }
}

/// Never returns.
async fn rounds<T: Task>(task: &mut T, state: &mut T::State, recorder: &Recorder, at_once: bool) {
    let mut backoff = Backoff::new(RETRY[0], RETRY[1]);
    if !at_once {
        task.wait(state).await;
    }
    loop {
        recorder.round_began();
        let error = task.round(state).await.err().map(|it| ErrorChain(&*it).to_string());
        let has_failed = error.is_some();
        let took = recorder.round_ended(error);
        if has_failed {
            // A round that fails slowly takes at most half of the time.
            sleep(backoff.next_wait().max(took)).await;
        } else {
            backoff.reset();
            task.wait(state).await;
        }
    }
}

/// The message of its panic, if it has one.
async fn panic_of(work: BoxFuture<'_, ()>) -> Option<String> {
    let payload: Box<dyn Any + Send> = AssertUnwindSafe(work).catch_unwind().await.err()?;
    let text = payload.downcast_ref::<String>().map(String::as_str);
    let text = text.or_else(|| payload.downcast_ref::<&str>().copied());
    Some(format!("it panicked: {}", text.unwrap_or("no message")))
}
