//! The measured figures by which the list of monitors can be sorted.

use super::metrics_problem;
use std::{collections::HashMap, sync::Arc, time::Duration};
use watchkeep_base::clock::now;
use watchkeep_health::monitor::{
    Observation, Status, day, history::History, load::Usage, record::Availability,
};
use watchkeep_model::{UnixMs, monitor::Monitor};
use watchkeep_observe::single_flight::{SingleFlight, Staleness};
use watchkeep_web::{AppState, deps::Deps, error::Problem};

/// Up to so many monitors are queried for each request, so that a search or a small project does not wait for the
/// whole site.
const MAX_UNCACHED: usize = 200;
/// The portal polls such a list once a minute. It then gets the previous figures, and starts their refresh.
const FRESH: Duration = Duration::from_secs(50);
const MINUTE_MS: u64 = 60_000;

#[derive(Clone, Copy)]
pub(super) enum Measure {
    Uptime,
    Usage,
}

#[derive(Clone, Copy)]
pub(super) enum Figure {
    Uptime(Option<f64>),
    Usage(Option<Usage>),
}

/// May include monitors that the client may not see, so it can only be looked up.
pub(super) struct Figures {
    measure: Measure,
    by_id: HashMap<String, (Arc<Monitor>, Figure)>,
}

#[derive(Default)]
struct Cache {
    uptime: SingleFlight<Figures>,
    usage: SingleFlight<Figures>,
}

impl Figures {
    pub(super) async fn load(
        (state, deps): (&AppState, &Deps),
        observation: &Observation,
        statuses: &[Status<'_>],
        measure: Measure,
    ) -> Result<Arc<Self>, Problem> {
        if statuses.len() <= MAX_UNCACHED {
            return Box::pin(Self::query(deps, observation, statuses, measure, now()))
                .await
                .map(Arc::new);
        }
        let staleness = Staleness::bounded(FRESH, &deps.unconfined_state());
        let deps = deps.clone();
        let observation = observation.clone();
        let query = async move {
            let all = observation.statuses(None, now());
            // The seconds since the last full minute would double the queries.
            let until = UnixMs(now().0 / MINUTE_MS * MINUTE_MS);
            Box::pin(Self::query(&deps, &observation, &all, measure, until)).await
        };
        let cache = state.cache::<Cache>();
        let shared = match measure {
            Measure::Uptime => &cache.uptime,
            Measure::Usage => &cache.usage,
        };
        shared.get(staleness, Box::pin(query)).await
    }

    async fn query(
        deps: &Deps,
        observation: &Observation,
        statuses: &[Status<'_>],
        measure: Measure,
        until: UnixMs,
    ) -> Result<Self, Problem> {
        let state = deps.unconfined_state();
        let replicas = deps.replicas();
        let history = History { replicas: &replicas, state: &state, catalog: &observation.catalog };
        let statuses: Vec<&Status<'_>> = statuses.iter().collect();
        let figures: Vec<Figure> = match measure {
            Measure::Uptime => {
                let found =
                    history.availability(&deps.store, &statuses, &[day::period(until)]).await;
                let uptimes = found.and_then(Availability::complete).map_err(metrics_problem)?;
                uptimes.iter().flatten().map(|it| Figure::Uptime(it.availability())).collect()
            }
            Measure::Usage => {
                let usage = history.usage(&statuses).await.map_err(metrics_problem)?;
                usage.into_iter().map(Figure::Usage).collect()
            }
        };
        let entries = statuses.into_iter().zip(figures).map(|(status, figure)| {
            let monitor = &status.entry.monitor;
            (monitor.id.clone(), (Arc::clone(monitor), figure))
        });
        Ok(Self { measure, by_id: entries.collect() })
    }

    pub(super) fn of(&self, monitor: &Monitor) -> Figure {
        match (self.by_id.get(&monitor.id), self.measure) {
            // Another project may have taken the id since the query.
            (Some((queried, figure)), _) if queried.project() == monitor.project() => *figure,
            (_, Measure::Uptime) => Figure::Uptime(None),
            (_, Measure::Usage) => Figure::Usage(None),
        }
    }
}
