//! Tasks that wait for a log index to be applied.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
};
use tokio::sync::{oneshot, watch};

#[derive(Default)]
pub(super) struct Waiters(Mutex<Queue>);

#[derive(Default)]
struct Queue {
    /// By index, then in order of arrival.
    by_index: BTreeMap<(u64, u64), oneshot::Sender<()>>,
    arrived: u64,
}

/// Leaves the queue when dropped.
struct QueueEntry<'a> {
    queue: &'a Waiters,
    at: (u64, u64),
}

impl Drop for QueueEntry<'_> {
    fn drop(&mut self) {
        self.queue.lock().by_index.remove(&self.at);
    }
}

impl Waiters {
    fn lock(&self) -> MutexGuard<'_, Queue> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A future that waits for `index`, or `None` if it is already applied. `applied` is read under
    /// the lock that [`Self::wake`] takes after `applied` has advanced, so no wakeup is lost.
    pub(super) fn until(
        &self,
        index: u64,
        applied: &watch::Sender<u64>,
    ) -> Option<impl Future<Output = ()>> {
        let mut queue = self.lock();
        if *applied.borrow() >= index {
            return None;
        }
        let (wake, woken) = oneshot::channel();
        queue.arrived += 1;
        let at = (index, queue.arrived);
        queue.by_index.insert(at, wake);
        drop(queue);
        let entry = QueueEntry { queue: self, at };
        Some(async move {
            let _ = woken.await;
            drop(entry);
        })
    }

    /// Wakes all that wait for `index` or less.
    pub(super) fn wake(&self, index: u64) {
        let mut queue = self.lock();
        while let Some(first) = queue.by_index.first_entry()
            && first.key().0 <= index
        {
            let _ = first.remove().send(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt as _;

    #[test]
    fn waiters_wake_at_their_own_index_and_dropped_ones_are_removed() {
        let waiters = Waiters::default();
        let applied = watch::Sender::new(5);
        assert!(waiters.until(5, &applied).is_none());
        let mut six = Box::pin(waiters.until(6, &applied).unwrap());
        let mut eight = Box::pin(waiters.until(8, &applied).unwrap());
        let never = waiters.until(u64::MAX, &applied).unwrap();
        applied.send_replace(7);
        waiters.wake(7);
        assert!((&mut six).now_or_never().is_some());
        assert!((&mut eight).now_or_never().is_none());
        drop(never);
        assert_eq!(waiters.lock().by_index.len(), 1);
        applied.send_replace(8);
        waiters.wake(8);
        assert!((&mut eight).now_or_never().is_some());
        assert!(waiters.lock().by_index.is_empty());
    }
}
