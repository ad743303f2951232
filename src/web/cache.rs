//! What was asked of the programs a moment ago, shared by all who want it now.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Mutex;

/// Asked at most once in so long, however many pages are open.
pub const FRESH: Duration = Duration::from_millis(1_000);
/// Between two reads of what the store has, however often that changes.
const PAUSE: Duration = Duration::from_millis(200);

/// The last answer. Whoever comes while it is being fetched waits for it.
pub struct TimedCache<T>(Mutex<Option<(Instant, Arc<T>)>>);

impl<T> Default for TimedCache<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T> TimedCache<T> {
    /// The answer that is at hand while it is fresh, else what `fetch` brings.
    ///
    /// # Errors
    /// Those of `fetch`; nothing is kept then.
    pub async fn get<E>(&self, fetch: impl Future<Output = Result<T, E>>) -> Result<Arc<T>, E> {
        self.get_for(FRESH, fetch).await
    }

    /// As [`TimedCache::get`], asked at most once in `fresh`.
    ///
    /// # Errors
    /// Those of `fetch`; nothing is kept then.
    pub async fn get_for<E>(
        &self,
        fresh: Duration,
        fetch: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let mut last = self.0.lock().await;
        if let Some((at, answer)) = &*last
            && at.elapsed() < fresh
        {
            return Ok(answer.clone());
        }
        let answer = Arc::new(fetch.await?);
        *last = Some((Instant::now(), answer.clone()));
        Ok(answer)
    }

    /// The answer that is at hand unless it `is_old`: then a new one. For what clients are told the changes of:
    /// they read once after each, so that an answer from just before it would stay with them.
    ///
    /// # Errors
    /// Those of `fetch`; what was there before is kept then.
    pub async fn get_unless<E>(
        &self,
        is_old: impl Fn(&T) -> bool,
        fetch: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let mut last = self.0.lock().await;
        if let Some((at, answer)) = &*last {
            if !is_old(answer) {
                return Ok(answer.clone());
            }
            // Whoever comes meanwhile gets what is fetched then.
            tokio::time::sleep(PAUSE.saturating_sub(at.elapsed())).await;
        }
        let answer = Arc::new(fetch.await?);
        *last = Some((Instant::now(), answer.clone()));
        Ok(answer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::convert::Infallible;

    #[tokio::test]
    async fn whoever_comes_meanwhile_gets_the_same_answer_and_a_failure_is_not_kept() {
        let fresh = TimedCache::default();
        assert_eq!(fresh.get(async { Err("down") }).await, Err("down"));
        let answer = |n: u8| fresh.get(async move { Ok::<_, Infallible>(n) });
        let (Ok(one), Ok(other)) = tokio::join!(answer(1), answer(2));
        assert_eq!((*one, *other), (1, 1));
    }

    #[tokio::test]
    async fn nobody_gets_an_answer_from_before_the_change_that_they_were_told_of() {
        let fresh = TimedCache::default();
        let as_of = |asked: u8, now: u8| {
            fresh.get_unless(move |known| *known < asked, async move { Ok::<_, Infallible>(now) })
        };
        assert_eq!(*as_of(1, 1).await.unwrap(), 1);
        assert_eq!(*as_of(1, 9).await.unwrap(), 1, "nothing has changed");
        let (Ok(one), Ok(other)) = tokio::join!(as_of(2, 3), as_of(3, 4));
        assert_eq!((*one, *other), (3, 3), "one read is enough for both");
    }
}
