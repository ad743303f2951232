//! One expensive query to the programs, shared by all clients that want its result.
//!
//! Clients that arrive during a query wait together for the next one, so no result is older than its request. If the
//! query is slow enough for a page to feel it, the last result is served for a while and refreshed in the background.

use std::{
    future::Future,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{
    sync::{Mutex as Gate, OwnedMutexGuard},
    time::{Instant, timeout},
};
use watchkeep_model::{Kind, cluster::DeclaredState};

/// The usual freshness: a query runs at most once in this time, however many pages are open.
pub const FRESH: Duration = Duration::from_millis(1_000);
/// Users notice a query that takes longer.
const SLOW: Duration = Duration::from_millis(200);
/// A slow result is refreshed in the background after this time at the earliest.
const MIN_REFRESH: Duration = Duration::from_secs(2);
/// A slow result is served past its freshness for at most so many times as long as it took.
const STALE_FACTOR: u32 = 10;
/// The default scrape interval.
const MAX_STALE: Duration = Duration::from_secs(15);
/// With so many targets and hosts, a Prometheus that reloads holds its responses back for seconds.
const LARGE_SITE: usize = 1_000;
/// After this time, a client of a large site gets the previous result.
const LARGE_SITE_WAIT: Duration = Duration::from_millis(50);

/// How old a result may be.
#[derive(Debug, Clone, Copy)]
pub enum Staleness {
    /// Its query starts after the request.
    None,
    /// There is at most one query in `fresh`. Where queries are slow, up to a scrape interval more.
    Bounded { fresh: Duration, is_large_site: bool },
}

impl Staleness {
    #[must_use]
    pub fn bounded(fresh: Duration, state: &DeclaredState) -> Self {
        let objects = state.of(Kind::Target).chain(state.of(Kind::Host));
        Self::Bounded { fresh, is_large_site: objects.take(LARGE_SITE).count() == LARGE_SITE }
    }
}

struct Last<T> {
    started: Instant,
    finished: Instant,
    value: Arc<T>,
}

/// Cheap to clone.
pub struct SingleFlight<T> {
    last: Arc<Mutex<Option<Last<T>>>>,
    running: Arc<Gate<()>>,
}

impl<T> Default for SingleFlight<T> {
    fn default() -> Self {
        Self { last: Arc::default(), running: Arc::default() }
    }
}

impl<T> Clone for SingleFlight<T> {
    fn clone(&self) -> Self {
        Self { last: Arc::clone(&self.last), running: Arc::clone(&self.running) }
    }
}

impl<T: Send + Sync + 'static> SingleFlight<T> {
    /// The result of `query`, or an earlier one that `staleness` allows.
    ///
    /// # Errors
    /// Those of `query`; they are not kept.
    pub async fn get<E: Send + 'static>(
        &self,
        staleness: Staleness,
        query: impl Future<Output = Result<T, E>> + Send + 'static,
    ) -> Result<Arc<T>, E> {
        let Staleness::Bounded { fresh, is_large_site } = staleness else {
            return self.clone().refresh(Instant::now(), Duration::ZERO, query).await;
        };
        if let Some(value) = self.last_if(|last| last.is_usable(fresh)) {
            if self.last_if(|last| last.finished.elapsed() >= fresh.max(MIN_REFRESH)).is_some()
                && let Ok(guard) = Arc::clone(&self.running).try_lock_owned()
            {
                let this = self.clone();
                tokio::spawn(async move { this.run(guard, query).await.map(drop) });
            }
            return Ok(value);
        }
        let refresh = self.clone().refresh(Instant::now(), fresh, query);
        let is_recent = |last: &Last<T>| last.finished.elapsed() < fresh + MAX_STALE;
        let Some(previous) = self.last_if(|last| is_large_site && is_recent(last)) else {
            return refresh.await;
        };
        match timeout(LARGE_SITE_WAIT, tokio::spawn(refresh)).await {
            Ok(Ok(result)) => result,
            _ => Ok(previous),
        }
    }

    /// The last result, however old it is.
    #[must_use]
    pub fn last(&self) -> Option<Arc<T>> {
        self.last_if(|_| true)
    }

    async fn refresh<E>(
        self,
        arrived: Instant,
        fresh: Duration,
        query: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let guard = Arc::clone(&self.running).lock_owned().await;
        match self.last_if(|last| last.started >= arrived || last.finished.elapsed() < fresh) {
            Some(value) => Ok(value),
            None => self.run(guard, query).await,
        }
    }

    async fn run<E>(
        &self,
        guard: OwnedMutexGuard<()>,
        query: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let started = Instant::now();
        let value = Arc::new(query.await?);
        let last = Last { started, finished: Instant::now(), value: Arc::clone(&value) };
        *self.last.lock().unwrap_or_else(PoisonError::into_inner) = Some(last);
        drop(guard);
        Ok(value)
    }

    fn last_if(&self, holds: impl FnOnce(&Last<T>) -> bool) -> Option<Arc<T>> {
        let last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        last.as_ref().filter(|last| holds(last)).map(|last| Arc::clone(&last.value))
    }
}

impl<T> Last<T> {
    fn is_usable(&self, fresh: Duration) -> bool {
        let took = self.finished - self.started;
        let stale =
            if took >= SLOW { (took * STALE_FACTOR).min(MAX_STALE) } else { Duration::ZERO };
        self.finished.elapsed() < fresh + stale
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicU32, Ordering};
    use tokio::time::sleep;

    const QUICK: Duration = Duration::from_millis(20);
    const SECOND: Duration = Duration::from_secs(1);
    const LATEST: Staleness = Staleness::Bounded { fresh: Duration::ZERO, is_large_site: false };

    /// Its queries return 1, 2, 3…
    #[derive(Default)]
    struct Counter(SingleFlight<u32>, Arc<AtomicU32>);

    impl Counter {
        async fn get(&self, staleness: Staleness, takes: Duration) -> u32 {
            let count = Arc::clone(&self.1);
            let query = async move {
                let number = count.fetch_add(1, Ordering::SeqCst) + 1;
                sleep(takes).await;
                Ok::<_, ()>(number)
            };
            *self.0.get(staleness, query).await.unwrap()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn clients_that_arrive_during_a_query_share_the_next_one() {
        let counter = Counter::default();
        let crowd = futures_util::future::join_all((0..20).map(|_| async {
            sleep(Duration::from_millis(1)).await;
            counter.get(LATEST, QUICK).await
        }));
        assert_eq!(tokio::join!(counter.get(LATEST, QUICK), crowd), (1, vec![2; 20]));
        assert_eq!(counter.get(LATEST, QUICK).await, 3);
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_result_is_served_again_while_it_is_refreshed() {
        let counter = Counter::default();
        assert_eq!(counter.get(LATEST, SECOND).await, 1);
        assert_eq!(counter.get(Staleness::None, SECOND).await, 2);
        sleep(5 * SECOND).await;
        assert_eq!(counter.get(LATEST, SECOND).await, 2);
        sleep(2 * SECOND).await;
        assert_eq!(counter.get(LATEST, SECOND).await, 3);
        sleep(10 * SECOND).await;
        assert_eq!(counter.get(LATEST, SECOND).await, 4, "too old to be served");
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_large_site_gets_the_previous_result_when_a_quick_query_stalls() {
        for (is_large_site, expected) in [(false, 2), (true, 1)] {
            let counter = Counter::default();
            let staleness = Staleness::Bounded { fresh: SECOND, is_large_site };
            assert_eq!(counter.get(staleness, QUICK).await, 1);
            assert_eq!(counter.get(staleness, QUICK).await, 1, "it is still fresh");
            sleep(SECOND).await;
            assert_eq!(counter.get(staleness, 5 * SECOND).await, expected);
            sleep(30 * SECOND).await;
            assert_eq!(counter.get(staleness, 5 * SECOND).await, 3, "too old to be served");
        }
    }

    #[tokio::test]
    async fn a_failure_is_not_kept() {
        let shared = SingleFlight::<u32>::default();
        assert_eq!(shared.get(LATEST, async { Err("down") }).await, Err("down"));
        assert_eq!(shared.get(LATEST, async { Ok::<_, &str>(7) }).await, Ok(Arc::new(7)));
    }
}
