//! `/api/v1/monitors`: everything that is watched, with its state. `/api/v1/availability`: the same over a period.

mod availability;
mod check;
mod list;
mod response;

use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::sync::Mutex;
use watchkeep_health::{
    monitor::{Catalog, Observation, Signals, Status},
    targets::{ObservedScrapes, longer, see},
};
use watchkeep_model::cluster::DeclaredState;
use watchkeep_web::{
    AppState,
    cache::FRESH,
    deps::{Deps, off_runtime},
    error::Problem,
    list::Scope,
    router::GuardedRouter,
    single_flight::{SingleFlight, Staleness},
};

/// The query for them reads a day of samples.
const PAST_SIGNALS_FRESH: Duration = Duration::from_mins(1);

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[availability::routes, check::routes, list::routes])
}

#[derive(Default)]
struct Cache {
    catalog: Mutex<Option<(Arc<DeclaredState>, Arc<Catalog>)>>,
    scrapes: SingleFlight<ObservedScrapes>,
    signals: SingleFlight<Signals>,
    past_signals: SingleFlight<Signals>,
}

/// What Prometheus says of all monitors, queried at most once a second; less often on a large site.
pub(crate) async fn observe(front: &AppState, deps: &Deps) -> Result<Observation, Problem> {
    let (cache, state) = (front.cache::<Cache>(), deps.whole());
    let fresh = Staleness::bounded(FRESH + longer(&state), &state);
    let sources = || (deps.replicas(), Arc::clone(&state));
    let (Ok(scrapes), Ok(signals), Ok(past_signals), catalog) = tokio::join!(
        cache.scrapes.get(fresh, {
            let (replicas, state) = sources();
            async move { Ok::<_, Infallible>(see(&replicas, &state).await) }
        }),
        cache.signals.get(fresh, {
            let (replicas, state) = sources();
            async move { Ok::<_, Infallible>(Signals::current(&replicas, &state).await) }
        }),
        cache.past_signals.get(Staleness::bounded(PAST_SIGNALS_FRESH, &state), {
            let (replicas, state) = sources();
            async move { Ok::<_, Infallible>(Signals::past(&replicas, &state).await) }
        }),
        catalog(&cache, Arc::clone(&state)),
    );
    Ok(Observation { catalog: catalog?, scrapes, signals, past_signals })
}

async fn catalog(cache: &Cache, state: Arc<DeclaredState>) -> Result<Arc<Catalog>, Problem> {
    let mut last = cache.catalog.lock().await;
    if let Some((_, catalog)) = last.as_ref().filter(|(of, _)| Arc::ptr_eq(of, &state)) {
        return Ok(Arc::clone(catalog));
    }
    let of = Arc::clone(&state);
    let catalog = Arc::new(off_runtime(move || Catalog::of(&of)).await?);
    *last = Some((state, Arc::clone(&catalog)));
    Ok(catalog)
}

/// Those that the client may see, within the scope that it asks for.
pub(crate) fn visible<'o>(deps: &Deps, scope: &Scope, mut all: Vec<Status<'o>>) -> Vec<Status<'o>> {
    all.retain(|status| {
        let labels = &status.entry.monitor.labels;
        deps.seen.holds_labels(labels) && scope.holds(labels)
    });
    all
}

/// 404 also for one that the client may not see.
fn find<'o>(deps: &Deps, all: Vec<Status<'o>>, id: &str) -> Result<Status<'o>, Problem> {
    let mut all = visible(deps, &Scope::default(), all).into_iter();
    let found = all.find(|status| status.entry.monitor.id == id);
    found.ok_or_else(|| Problem::missing(format!("monitor {id}")))
}
