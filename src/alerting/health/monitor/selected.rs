//! Observes a few monitors without reading the whole site.
//!
//! Prometheus lists its targets only as a whole. So the last list stays in use for as long as the series `up` of these
//! monitors agree with it.

use super::{
    Freshness, Observation, Observer, Signals, State, Status,
    history::{lookback_ms, selector},
    observer::site_freshness,
    samples::{Evaluation, Samples, value},
    signals,
    uptime::instant,
};
use std::{sync::Arc, time::Duration};
use tokio::task::JoinError;
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_observe::prometheus::Health;
use watchkeep_replica::Replicas;

const UP: &str = "up";
const CHECKED: &str = "checked";
/// The list of a failed scrape is kept so many times as long as for the portal: about a minute on a large site.
const FAILURE_FACTOR: u32 = 8;

pub struct Selected {
    /// Current only for the selected monitors.
    pub observation: Observation,
    /// When Prometheus responded; `None` if none did.
    pub as_of: Option<UnixMs>,
}

impl Selected {
    #[must_use]
    pub fn last_check(&self, status: &Status<'_>) -> Option<UnixMs> {
        let series = self.observation.signals.0.of(status.entry, status.labels());
        let listed = status.scrape.and_then(|it| UnixMs::parse(it.last_scrape.as_deref()?).ok());
        listed.max(value(&series, CHECKED).map(instant))
    }
}

impl Observer {
    /// # Errors
    /// As for [`Self::observe`].
    pub async fn observe_selected(
        &self,
        replicas: &Replicas,
        state: &Arc<DeclaredState>,
        ids: &[String],
    ) -> Result<Selected, JoinError> {
        if let Some(observation) = self.confirmed(replicas, state, ids).await {
            return Ok(Selected { observation, as_of: Some(now()) });
        }
        let observation = self.observe(replicas, state, Freshness::Current).await?;
        Ok(Selected { as_of: observation.scrapes.as_of, observation })
    }

    /// The last list with current signals, if it is still true.
    async fn confirmed(
        &self,
        replicas: &Replicas,
        state: &Arc<DeclaredState>,
        ids: &[String],
    ) -> Option<Observation> {
        let last = self.last(state).await.filter(|it| it.scrapes.has_limits_of(state))?;
        let age = Duration::from_millis(now().0.abs_diff(last.scrapes.as_of?.0));
        let is_recent = age < site_freshness(state) * FAILURE_FACTOR;
        let statuses = last.select(ids, None, now());
        let checked: Vec<_> = statuses.iter().filter(|it| it.state() != State::Paused).collect();

        let instances = selector(&checked);
        let mut parts = signals::parts(state, &instances);
        parts.push((UP.to_owned(), format!("up{{{instances}}}")));
        parts.push((CHECKED.to_owned(), format!("timestamp(up{{{instances}}})")));
        let query = Samples::query(
            (replicas, state),
            &parts,
            Evaluation::Now,
            lookback_ms(state, &checked),
            signals::TIMEOUT,
        );
        let samples = query.await.ok()?;
        let is_true = |status: &&Status<'_>| {
            let is_up = value(&samples.of(status.entry, status.labels()), UP).map(|it| it > 0.0);
            agrees(status.scrape.map(|it| it.health).unwrap_or_default(), is_up, is_recent)
        };
        checked
            .iter()
            .all(is_true)
            .then(|| Observation { signals: Arc::new(Signals(samples)), ..last.clone() })
    }
}

/// What a failure means also depends on its error and on its poller, which only the list has.
const fn agrees(listed: Health, is_up: Option<bool>, is_list_recent: bool) -> bool {
    match (listed, is_up) {
        (Health::Up, Some(true)) => true,
        (Health::Down, Some(false)) | (Health::Unknown, None) => is_list_recent,
        _ => false,
    }
}
