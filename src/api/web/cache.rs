//! A cache for one value that is read from the store, shared by concurrent requests.
//!
//! Unlike [`watchkeep_observe::single_flight`], which is for queries to the programs, it never returns an outdated value while it
//! fetches a new one.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Mutex;

/// Minimum time between two reads of the store, however often it changes.
const MIN_FETCH_INTERVAL: Duration = Duration::from_millis(200);

/// The last value. Callers that arrive during a fetch wait for it.
pub struct TimedCache<T>(Mutex<Option<(Instant, Arc<T>)>>);

impl<T> Default for TimedCache<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T> TimedCache<T> {
    /// The cached value if it is younger than `fresh`, else the result of `fetch`. Errors are not cached.
    pub async fn get_for<E>(
        &self,
        fresh: Duration,
        fetch: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let mut last = self.0.lock().await;
        if let Some((at, value)) = &*last
            && at.elapsed() < fresh
        {
            return Ok(value.clone());
        }
        let value = Arc::new(fetch.await?);
        *last = Some((Instant::now(), value.clone()));
        Ok(value)
    }

    /// The cached value unless it `is_old`, else the result of `fetch`. On an error the old value stays.
    ///
    /// This is for data whose changes are announced to clients. They read once after each announcement, so with a time
    /// limit they would be left with a value from just before the change.
    pub async fn get_unless<E>(
        &self,
        is_old: impl Fn(&T) -> bool,
        fetch: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let mut last = self.0.lock().await;
        if let Some((at, value)) = &*last {
            if !is_old(value) {
                return Ok(value.clone());
            }
            // Callers that arrive during the pause share the next fetch.
            tokio::time::sleep(MIN_FETCH_INTERVAL.saturating_sub(at.elapsed())).await;
        }
        let value = Arc::new(fetch.await?);
        *last = Some((Instant::now(), value.clone()));
        Ok(value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::convert::Infallible;

    #[tokio::test]
    async fn concurrent_callers_share_a_value_and_an_error_is_not_cached() {
        let cache = TimedCache::default();
        assert_eq!(cache.get_for(Duration::MAX, async { Err("down") }).await, Err("down"));
        let value = |n: u8| cache.get_for(Duration::MAX, async move { Ok::<_, Infallible>(n) });
        let (Ok(one), Ok(other)) = tokio::join!(value(1), value(2));
        assert_eq!((*one, *other), (1, 1));
    }

    #[tokio::test]
    async fn a_value_from_before_an_announced_change_is_fetched_again() {
        let cache = TimedCache::default();
        let as_of = |wanted: u8, now: u8| {
            cache.get_unless(move |known| *known < wanted, async move { Ok::<_, Infallible>(now) })
        };
        assert_eq!(*as_of(1, 1).await.unwrap(), 1);
        assert_eq!(*as_of(1, 9).await.unwrap(), 1, "nothing has changed");
        let (Ok(one), Ok(other)) = tokio::join!(as_of(2, 3), as_of(3, 4));
        assert_eq!((*one, *other), (3, 3), "one read is enough for both");
    }
}
