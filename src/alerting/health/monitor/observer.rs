//! A node's one [`Observation`] of all monitors. Pages, the record, reports and the check for unnotified outages read it.

use super::{Catalog, Observation, Signals};
use crate::targets::{ObservedScrapes, extra_timeout, observe_scrapes};
use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::{
    sync::Mutex,
    task::{JoinError, spawn_blocking},
};
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_observe::single_flight::{FRESH, SingleFlight, Staleness};
use watchkeep_replica::Replicas;

/// Longer than for the others, since this query reads a day of samples.
const PAST_SIGNALS_FRESH: Duration = Duration::from_mins(1);
/// Less than the interval at which the portal polls, so that each of its requests renews the lists.
const MAX_FRESH_MS: usize = 8_000;

/// How old an observation may be. What one reader has queried serves the others too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Freshness {
    /// As [`site_staleness`] allows.
    Recent,
    /// Scrapes and signals are queried after the call.
    Current,
    /// So are the signals of the last day: for a result that is kept.
    Complete,
}

#[derive(Default)]
pub struct Observer {
    catalog: Mutex<Option<BuiltCatalog>>,
    scrapes: SingleFlight<ObservedScrapes>,
    signals: SingleFlight<Signals>,
    past_signals: SingleFlight<Signals>,
}

struct BuiltCatalog {
    of: Arc<DeclaredState>,
    catalog: Arc<Catalog>,
}

impl Observer {
    /// `state` is the whole state, not a confined one.
    ///
    /// # Errors
    /// Building the catalog has panicked.
    pub async fn observe(
        &self,
        replicas: &Replicas,
        state: &Arc<DeclaredState>,
        freshness: Freshness,
    ) -> Result<Observation, JoinError> {
        let current =
            if freshness == Freshness::Recent { site_staleness(state) } else { Staleness::None };
        let past = if freshness == Freshness::Complete {
            Staleness::None
        } else {
            Staleness::bounded(PAST_SIGNALS_FRESH, state)
        };
        // A query may outlast this call, so each owns its sources.
        let sources = || (replicas.clone(), Arc::clone(state));
        let (Ok(scrapes), Ok(signals), Ok(past_signals), catalog) = tokio::join!(
            self.scrapes.get(current, {
                let (replicas, state) = sources();
                async move { Ok::<_, Infallible>(observe_scrapes(&replicas, &state).await) }
            }),
            self.signals.get(current, {
                let (replicas, state) = sources();
                async move { Ok::<_, Infallible>(Signals::current(&replicas, &state).await) }
            }),
            self.past_signals.get(past, {
                let (replicas, state) = sources();
                async move { Ok::<_, Infallible>(Signals::past(&replicas, &state).await) }
            }),
            self.catalog(state),
        );
        Ok(Observation { catalog: catalog?, scrapes, signals, past_signals })
    }

    /// The last results, however old they are, without any query.
    pub(super) async fn last(&self, state: &Arc<DeclaredState>) -> Option<Observation> {
        Some(Observation {
            catalog: self.catalog(state).await.ok()?,
            scrapes: self.scrapes.last()?,
            signals: self.signals.last()?,
            past_signals: self.past_signals.last()?,
        })
    }

    async fn catalog(&self, state: &Arc<DeclaredState>) -> Result<Arc<Catalog>, JoinError> {
        let mut last = self.catalog.lock().await;
        if let Some(built) = last.as_ref().filter(|it| Arc::ptr_eq(&it.of, state)) {
            return Ok(Arc::clone(&built.catalog));
        }
        let of = Arc::clone(state);
        let built =
            spawn_blocking(move || BuiltCatalog { catalog: Catalog::cached(&of), of }).await?;
        Ok(Arc::clone(&last.insert(built).catalog))
    }
}

/// For Prometheus' lists of the whole site. They are kept for a millisecond for each target, so that reading them takes
/// about the same share of a core on every site, however often changes make pages reload.
#[must_use]
pub fn site_staleness(declared: &DeclaredState) -> Staleness {
    Staleness::bounded(site_freshness(declared), declared)
}

pub(super) fn site_freshness(declared: &DeclaredState) -> Duration {
    let targets = declared.of(Kind::Target).chain(declared.of(Kind::Host));
    let by_size = Duration::from_millis(targets.take(MAX_FRESH_MS).count() as u64);
    by_size.max(FRESH + extra_timeout(declared))
}
