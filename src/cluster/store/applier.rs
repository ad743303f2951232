//! The apply thread: runs jobs in order and replies to each. [`StateWriter`] does the work.

use super::{
    database::File,
    state_writer::StateWriter,
    types::{Entry, SnapshotMeta, Types},
    view::{Position, View},
    work::{Pause, Work},
};
use openraft::storage::ApplyResponder;
use std::{
    io,
    ops::ControlFlow,
    path::PathBuf,
    sync::{Arc, mpsc},
    thread,
};
use tokio::{
    sync::{mpsc as tasks, oneshot},
    time::{Instant, timeout_at},
};

/// Queue capacity. Each sender waits for its reply, so the queue stays short.
const QUEUE: usize = 64;

/// An entry, and the responder of the client that waits for its outcome.
pub(super) type Item = (Entry, Option<ApplyResponder<Types>>);

enum Job {
    Apply {
        items: Vec<Item>,
        done: oneshot::Sender<io::Result<()>>,
    },
    /// Syncs the file and replies with its durable position.
    Sync {
        done: oneshot::Sender<io::Result<Position>>,
    },
    Install {
        meta: SnapshotMeta,
        path: PathBuf,
        done: oneshot::Sender<io::Result<()>>,
    },
    Close {
        done: oneshot::Sender<()>,
    },
}

/// Handle to the apply thread.
#[derive(Clone)]
pub(super) struct Applier {
    jobs: Jobs,
}

#[derive(Clone)]
enum Jobs {
    Thread(mpsc::SyncSender<Job>),
    Task(tasks::Sender<Job>),
}

impl Applier {
    /// Loads the state file and starts. Blocking.
    pub(super) fn start(file: Arc<File>, work: &Work) -> io::Result<(Self, Arc<View>, Position)> {
        let (writer, view) = StateWriter::load(file)?;
        let position = writer.position.clone();
        let jobs = match work.clone() {
            Work::Threads => {
                let (jobs, inbox) = mpsc::sync_channel(QUEUE);
                let thread = thread::Builder::new().name("raft-apply".to_owned());
                thread.spawn(move || run(writer, &inbox))?;
                Jobs::Thread(jobs)
            }
            Work::Tasks(pause) => {
                let (jobs, inbox) = tasks::channel(QUEUE);
                drop(tokio::spawn(run_simulated(writer, inbox, pause)));
                Jobs::Task(jobs)
            }
        };
        Ok((Self { jobs }, view, position))
    }

    /// Applies the entries in order. Returns once they are committed and their clients have a reply.
    pub(super) async fn apply(&self, items: Vec<Item>) -> io::Result<()> {
        self.submit(|done| Job::Apply { items, done }).await?
    }

    /// Makes everything applied so far durable.
    pub(super) async fn sync(&self) -> io::Result<Position> {
        self.submit(|done| Job::Sync { done }).await?
    }

    /// Replaces the whole state by a checked snapshot file.
    pub(super) async fn install(&self, meta: SnapshotMeta, path: PathBuf) -> io::Result<()> {
        self.submit(|done| Job::Install { meta, path, done }).await?
    }

    /// Syncs and closes the file, and stops the thread.
    pub(super) async fn close(&self) {
        let _ = self.submit(|done| Job::Close { done }).await;
    }

    async fn submit<T>(&self, job: impl FnOnce(oneshot::Sender<T>) -> Job) -> io::Result<T> {
        let stopped = || io::Error::other("the state's writer has stopped");
        let (done, reply) = oneshot::channel();
        match &self.jobs {
            Jobs::Thread(jobs) => jobs.send(job(done)).map_err(|_| stopped())?,
            Jobs::Task(jobs) => jobs.send(job(done)).await.map_err(|_| stopped())?,
        }
        reply.await.map_err(|_| stopped())
    }
}

/// What ended the wait for a job.
enum WakeReason {
    Job(Job),
    SyncDue,
    Disconnected,
}

fn run(mut writer: StateWriter, inbox: &mpsc::Receiver<Job>) {
    loop {
        let woken = match writer.sync_due() {
            None => inbox.recv().map_or(WakeReason::Disconnected, WakeReason::Job),
            Some(due) => match inbox.recv_timeout(due.saturating_duration_since(Instant::now())) {
                Ok(job) => WakeReason::Job(job),
                Err(mpsc::RecvTimeoutError::Timeout) => WakeReason::SyncDue,
                Err(mpsc::RecvTimeoutError::Disconnected) => WakeReason::Disconnected,
            },
        };
        if step(&mut writer, woken).is_break() {
            return;
        }
    }
}

async fn run_simulated(mut writer: StateWriter, mut inbox: tasks::Receiver<Job>, pause: Pause) {
    loop {
        let next = inbox.recv();
        let woken = match writer.sync_due() {
            None => next.await.map_or(WakeReason::Disconnected, WakeReason::Job),
            Some(due) => match timeout_at(due, next).await {
                Ok(job) => job.map_or(WakeReason::Disconnected, WakeReason::Job),
                Err(_) => WakeReason::SyncDue,
            },
        };
        tokio::time::sleep(pause()).await;
        if step(&mut writer, woken).is_break() {
            return;
        }
    }
}

fn step(writer: &mut StateWriter, woken: WakeReason) -> ControlFlow<()> {
    match woken {
        WakeReason::Job(Job::Apply { items, done }) => {
            let _ = done.send(writer.apply(items));
        }
        WakeReason::Job(Job::Sync { done }) => {
            let _ = done.send(writer.sync().map(|()| writer.position.clone()));
        }
        WakeReason::Job(Job::Install { meta, path, done }) => {
            let _ = done.send(writer.install(&meta, &path));
        }
        WakeReason::Job(Job::Close { done }) => {
            writer.close();
            let _ = done.send(());
            return ControlFlow::Break(());
        }
        WakeReason::SyncDue => writer.sync_periodic(),
        WakeReason::Disconnected => {
            writer.close();
            return ControlFlow::Break(());
        }
    }
    ControlFlow::Continue(())
}
