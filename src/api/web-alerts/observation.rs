//! The scrape results and signals of all monitors from Prometheus, shared by the routes that show their state.

use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::sync::Mutex;
use watchkeep_health::{
    monitor::{Catalog, Observation, Signals},
    targets::{ObservedScrapes, extra_timeout, observe_scrapes},
};
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_web::{
    AppState,
    deps::{Deps, off_runtime},
    error::Problem,
    single_flight::{FRESH, SingleFlight, Staleness},
};

/// Longer than for the others, since this query reads a day of samples.
const PAST_SIGNALS_FRESH: Duration = Duration::from_mins(1);
/// Less than the interval at which the portal polls, so that each of its requests renews the lists.
const MAX_FRESH_MS: usize = 8_000;

#[derive(Default)]
struct Cache {
    catalog: Mutex<Option<(Arc<DeclaredState>, Arc<Catalog>)>>,
    scrapes: SingleFlight<ObservedScrapes>,
    signals: SingleFlight<Signals>,
    past_signals: SingleFlight<Signals>,
}

/// Queries Prometheus for the state of all monitors, at most once a second; less often on a large site.
///
/// # Errors
/// 500: building the catalog panicked.
pub async fn observe(state: &AppState, deps: &Deps) -> Result<Observation, Problem> {
    observe_within(state, deps, site_staleness(&deps.unconfined_state())).await
}

/// For Prometheus' lists of the whole site. They are kept for a millisecond for each target, so that reading them takes
/// about the same share of a core on every site, however often changes make pages reload.
#[must_use]
pub fn site_staleness(declared: &DeclaredState) -> Staleness {
    let targets = declared.of(Kind::Target).chain(declared.of(Kind::Host));
    let by_size = Duration::from_millis(targets.take(MAX_FRESH_MS).count() as u64);
    Staleness::bounded(by_size.max(FRESH + extra_timeout(declared)), declared)
}

/// The same, with scrapes and current signals no older than `fresh` allows.
///
/// # Errors
/// 500: building the catalog panicked.
pub async fn observe_within(
    state: &AppState,
    deps: &Deps,
    fresh: Staleness,
) -> Result<Observation, Problem> {
    let (cache, declared) = (state.cache::<Cache>(), deps.unconfined_state());
    let sources = || (deps.replicas(), Arc::clone(&declared));
    let (Ok(scrapes), Ok(signals), Ok(past_signals), catalog) = tokio::join!(
        cache.scrapes.get(fresh, {
            let (replicas, declared) = sources();
            async move { Ok::<_, Infallible>(observe_scrapes(&replicas, &declared).await) }
        }),
        cache.signals.get(fresh, {
            let (replicas, declared) = sources();
            async move { Ok::<_, Infallible>(Signals::current(&replicas, &declared).await) }
        }),
        cache.past_signals.get(Staleness::bounded(PAST_SIGNALS_FRESH, &declared), {
            let (replicas, declared) = sources();
            async move { Ok::<_, Infallible>(Signals::past(&replicas, &declared).await) }
        }),
        catalog(&cache, Arc::clone(&declared)),
    );
    Ok(Observation { catalog: catalog?, scrapes, signals, past_signals })
}

async fn catalog(cache: &Cache, state: Arc<DeclaredState>) -> Result<Arc<Catalog>, Problem> {
    let mut last = cache.catalog.lock().await;
    if let Some((_, catalog)) = last.as_ref().filter(|(of, _)| Arc::ptr_eq(of, &state)) {
        return Ok(Arc::clone(catalog));
    }
    let of = Arc::clone(&state);
    let catalog = off_runtime(move || Catalog::cached(&of)).await?;
    *last = Some((state, Arc::clone(&catalog)));
    Ok(catalog)
}
