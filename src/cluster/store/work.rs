//! Where the store runs blocking work. Production uses threads. A simulation uses tasks of the
//! caller's runtime, with a pause that stands for disk latency, so that a whole cluster runs on one
//! thread in the order that its seed decides. Both run the same code.

use std::{io, sync::Arc, time::Duration};

/// How long a simulated disk takes for its next piece of work.
pub(super) type Pause = Arc<dyn Fn() -> Duration + Send + Sync>;

#[derive(Clone)]
pub(super) enum Work {
    /// Dedicated threads for the writers, and the runtime's blocking pool for the rest.
    Threads,
    /// The runtime that the store is opened in, and nothing else.
    #[cfg_attr(not(test), expect(dead_code, reason = "no product is simulated"))]
    Tasks(Pause),
}

impl Work {
    /// Runs blocking work without stalling other tasks.
    pub(super) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        match self {
            Self::Threads => tokio::task::spawn_blocking(work).await.map_err(io::Error::other)?,
            Self::Tasks(pause) => {
                tokio::time::sleep(pause()).await;
                work()
            }
        }
    }
}
