//! The threads that Raft runs on: work for the web or for exporters must not delay its ticks.

use super::work::Work;
use std::io;
use tokio::runtime::{Handle, Runtime};

/// Worker threads for Raft's timers and elections.
const RAFT_THREADS: usize = 2;

/// Raft's own runtime. May be dropped anywhere, also inside another runtime.
pub(super) struct RaftRuntime {
    handle: Handle,
    own: Option<Runtime>,
}

impl RaftRuntime {
    pub(super) fn new(work: &Work) -> io::Result<Self> {
        Ok(match work {
            Work::Threads => {
                let runtime = tokio::runtime::Builder::new_multi_thread()
                    .worker_threads(RAFT_THREADS)
                    .max_blocking_threads(4)
                    .thread_name("raft")
                    .enable_all()
                    .build()?;
                Self { handle: runtime.handle().clone(), own: Some(runtime) }
            }
            Work::Tasks(_) => Self { handle: Handle::current(), own: None },
        })
    }

    pub(super) fn spawn<F>(&self, task: F) -> tokio::task::JoinHandle<F::Output>
    where
        F: Future<Output: Send + 'static> + Send + 'static,
    {
        self.handle.spawn(task)
    }
}

impl Drop for RaftRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.own.take() {
            runtime.shutdown_background();
        }
    }
}
