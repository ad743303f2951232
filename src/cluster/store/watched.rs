//! A wrapper for Tokio's watch channel. In a seeded simulation its waiters wake in order of arrival,
//! because Tokio's random order would make the run unrepeatable.
//!
//! Outside of a simulation there is no notifier, and every call goes straight to Tokio.

use futures_util::FutureExt as _;
use openraft::{OptionalSend, OptionalSync, async_runtime::watch as raft};
use std::{pin::pin, sync::Arc};
use tokio::{
    sync::{
        Notify,
        watch::{self, Ref, error::RecvError},
    },
    task::coop::unconstrained,
};
use watchkeep_base::random;

/// Sends values. Clones share the channel.
#[derive(Debug)]
pub(super) struct Sender<T> {
    inner: watch::Sender<T>,
    // Declared after the sender, so that it notifies after the sender is dropped.
    notifier: Option<Notifier>,
}

/// Sees the latest value.
#[derive(Debug)]
pub struct Receiver<T> {
    inner: watch::Receiver<T>,
    notifier: Option<Arc<Notify>>,
}

/// Also notifies when a sender is dropped, because it may have been the last.
#[derive(Debug, Clone)]
struct Notifier(Arc<Notify>);

impl Drop for Notifier {
    fn drop(&mut self) {
        self.0.notify_waiters();
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Self {
        Self { inner: self.inner.clone(), notifier: self.notifier.clone() }
    }
}

impl<T> Clone for Receiver<T> {
    fn clone(&self) -> Self {
        Self { inner: self.inner.clone(), notifier: self.notifier.clone() }
    }
}

impl<T> Sender<T> {
    /// A channel without receivers yet.
    pub(super) fn new(value: T) -> Self {
        let notifier = random::is_seeded().then(|| Notifier(Arc::new(Notify::new())));
        Self { inner: watch::Sender::new(value), notifier }
    }

    fn notify(&self) {
        if let Some(Notifier(notifier)) = &self.notifier {
            notifier.notify_waiters();
        }
    }

    /// The latest value.
    pub(super) fn borrow(&self) -> Ref<'_, T> {
        self.inner.borrow()
    }

    /// Changes the value, and notifies receivers if `modify` returns true.
    pub(super) fn send_if_modified(&self, modify: impl FnOnce(&mut T) -> bool) -> bool {
        let modified = self.inner.send_if_modified(modify);
        if modified {
            self.notify();
        }
        modified
    }

    /// A receiver that has seen the latest value.
    pub(super) fn subscribe(&self) -> Receiver<T> {
        let notifier = self.notifier.as_ref().map(|notifier| notifier.0.clone());
        Receiver { inner: self.inner.subscribe(), notifier }
    }
}

impl<T: Default> Default for Sender<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T> Receiver<T> {
    /// The latest value.
    pub fn borrow(&self) -> Ref<'_, T> {
        self.inner.borrow()
    }

    /// Returns the latest value and marks it as seen.
    pub fn borrow_and_update(&mut self) -> Ref<'_, T> {
        self.inner.borrow_and_update()
    }

    /// Waits for a value that was not seen yet. Cancel safe.
    ///
    /// # Errors
    /// All senders are gone and there is no unseen value.
    pub async fn changed(&mut self) -> Result<(), RecvError> {
        let Some(notifier) = &self.notifier else { return self.inner.changed().await };
        loop {
            let mut notified = pin!(notifier.notified());
            notified.as_mut().enable();
            // Without `unconstrained`, a task that has used up its budget would miss the change.
            if let Some(changed) = unconstrained(self.inner.changed()).now_or_never() {
                return changed;
            }
            notified.await;
        }
    }

    /// Waits for a value that passes `predicate`, starting with the current one. Cancel safe.
    ///
    /// # Errors
    /// All senders are gone and no value has passed.
    pub async fn wait_for(
        &mut self,
        mut predicate: impl FnMut(&T) -> bool,
    ) -> Result<Ref<'_, T>, RecvError> {
        if self.notifier.is_none() {
            return self.inner.wait_for(predicate).await;
        }
        while !predicate(&self.inner.borrow_and_update()) {
            self.changed().await?;
        }
        Ok(self.inner.borrow())
    }
}

/// Makes openraft use these channels.
pub(super) struct WatchChannels;

impl raft::Watch for WatchChannels {
    type Sender<T: OptionalSend + OptionalSync> = Sender<T>;
    type Receiver<T: OptionalSend + OptionalSync> = Receiver<T>;
    type Ref<'a, T: OptionalSend + 'a> = Ref<'a, T>;

    fn channel<T: OptionalSend + OptionalSync>(value: T) -> (Sender<T>, Receiver<T>) {
        let sender = Sender::new(value);
        let receiver = sender.subscribe();
        (sender, receiver)
    }
}

impl<T: OptionalSend + OptionalSync> raft::WatchSender<WatchChannels, T> for Sender<T> {
    fn send(&self, value: T) -> Result<(), raft::SendError<T>> {
        self.inner.send(value).map_err(|error| raft::SendError(error.0))?;
        self.notify();
        Ok(())
    }

    fn send_if_modified<F: FnOnce(&mut T) -> bool>(&self, modify: F) -> bool {
        Self::send_if_modified(self, modify)
    }

    fn borrow_watched(&self) -> Ref<'_, T> {
        self.borrow()
    }

    fn subscribe(&self) -> Receiver<T> {
        Self::subscribe(self)
    }
}

impl<T: OptionalSend + OptionalSync> raft::WatchReceiver<WatchChannels, T> for Receiver<T> {
    async fn changed(&mut self) -> Result<(), raft::RecvError> {
        Self::changed(self).await.map_err(|_| raft::RecvError(()))
    }

    fn borrow_watched(&self) -> Ref<'_, T> {
        self.borrow()
    }

    fn borrow_and_update(&mut self) -> Ref<'_, T> {
        Self::borrow_and_update(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Mutex;

    #[tokio::test]
    async fn under_a_seed_waiters_wake_in_the_order_in_which_they_came() {
        let _seeded = random::seeded(1);
        let sender = Sender::new(0);
        let order = Arc::new(Mutex::new(Vec::new()));
        let waiters: Vec<_> = (0..20)
            .map(|n| {
                let mut receiver = sender.subscribe();
                let order = order.clone();
                tokio::spawn(async move {
                    receiver.wait_for(|value| *value == 7).await.unwrap();
                    order.lock().unwrap().push(n);
                    receiver.changed().await.unwrap_err();
                })
            })
            .collect();
        tokio::task::yield_now().await;
        raft::WatchSender::send(&sender, 3).unwrap();
        tokio::task::yield_now().await;
        raft::WatchSender::send(&sender, 7).unwrap();
        tokio::task::yield_now().await;
        drop(sender);
        for waiter in waiters {
            waiter.await.unwrap();
        }
        assert!(order.lock().unwrap().is_sorted());
    }
}
