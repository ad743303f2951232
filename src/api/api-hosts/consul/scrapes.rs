//! The results of scrapes, which are the health of services without a TTL check.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::time::sleep;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::{State, Status};
use watchkeep_model::{Kind, UnixMs, language::Language};
use watchkeep_observe::single_flight::{SingleFlight, Staleness};
use watchkeep_web::{AppState, deps::off_runtime, error::Problem};
use watchkeep_web_alerts::observation::observe;

/// A result stays valid this long while Prometheus has none, so that its restart takes no service out of use.
const KEEP_MS: u64 = 5 * 60_000;
/// How often a blocking query looks for new results.
const POLL: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ScrapeResult {
    /// Why the address is down.
    pub(super) error: Option<String>,
    observed: UnixMs,
}

#[derive(Debug, Default)]
pub(super) struct ScrapeResults {
    /// By the name of the target, and the address.
    by_address: BTreeMap<(String, String), ScrapeResult>,
    /// Grows whenever an address goes up or down. It is the time in seconds, so it also grows across restarts.
    pub(super) index: u64,
}

impl ScrapeResults {
    pub(super) fn get(&self, target: &str, address: &str) -> Option<&ScrapeResult> {
        self.by_address.get(&(target.to_owned(), address.to_owned()))
    }

    fn updated(&self, statuses: &[Status<'_>], now: UnixMs) -> Self {
        let of_targets = statuses.iter().filter(|it| it.entry.monitor.source.kind == Kind::Target);
        let by_address = of_targets.filter_map(|status| {
            let monitor = &status.entry.monitor;
            let key = (monitor.source.name.to_string(), monitor.address.clone());
            let error = match status.reason.state() {
                State::Unknown => {
                    let last = self.by_address.get(&key);
                    let last = last.filter(|last| now.since(last.observed) < KEEP_MS)?;
                    return Some((key, last.clone()));
                }
                State::Paused => return None,
                State::Down => {
                    let error = status.scrape.and_then(|scrape| scrape.error.clone());
                    Some(error.unwrap_or_else(|| status.reason_text(Language::En)))
                }
                State::Up | State::Degraded | State::Maintenance => None,
            };
            Some((key, ScrapeResult { error, observed: now }))
        });
        let mut updated = Self { by_address: by_address.collect(), index: self.index };
        if !updated.up_or_down().eq(self.up_or_down()) {
            updated.index = (now.0 / 1000).max(self.index + 1);
        }
        updated
    }

    fn up_or_down(&self) -> impl Iterator<Item = (&(String, String), bool)> {
        self.by_address.iter().map(|(key, result)| (key, result.error.is_none()))
    }
}

/// Shared by all requests to a node.
#[derive(Default)]
struct Cache {
    refresh: SingleFlight<()>,
    results: Mutex<Arc<ScrapeResults>>,
}

impl Cache {
    fn results(&self) -> MutexGuard<'_, Arc<ScrapeResults>> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The latest results, without a query to Prometheus.
pub(super) fn latest(state: &AppState) -> Arc<ScrapeResults> {
    let cache = state.cache::<Cache>();
    Arc::clone(&cache.results())
}

/// Brings [`latest`] up to date.
pub(super) async fn refresh(state: AppState) -> Result<(), Problem> {
    let cache = state.cache::<Cache>();
    let deps = state.deps()?.clone();
    // Blocking queries keep this running all the time, and its cost grows with the number of targets.
    let targets = deps.unconfined_state().of(Kind::Target).count() as u64;
    let fresh = Duration::from_millis((2_000 + targets).min(60_000));
    let flight = cache.refresh.clone();
    let query = async move {
        let observation = observe(&state, &deps).await?;
        let last = latest(&state);
        let update = move || last.updated(&observation.statuses(None, now()), now());
        let updated = Arc::new(off_runtime(update).await?);
        *cache.results() = updated;
        Ok::<_, Problem>(())
    };
    flight.get(Staleness::Bounded { fresh, is_large_site: false }, Box::pin(query)).await.map(drop)
}

/// Follows the results for a blocking query.
pub(super) struct ScrapeWatch {
    state: AppState,
    index: u64,
}

impl ScrapeWatch {
    pub(super) fn new(state: &AppState) -> Self {
        Self { state: state.clone(), index: latest(state).index }
    }

    /// Returns when an address has gone up or down.
    pub(super) async fn changed(&mut self) {
        loop {
            // A task of its own, because other changes cancel this wait. After an error the last results stay.
            drop(tokio::spawn(refresh(self.state.clone())).await);
            let index = latest(&self.state).index;
            if std::mem::replace(&mut self.index, index) != index {
                return;
            }
            sleep(POLL).await;
        }
    }
}
