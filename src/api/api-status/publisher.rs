//! The task that prepares the pages on every node. It reads the local store, so it needs no quorum.

use crate::{
    history,
    prepared::{Pages, PreparedPage, Published},
    select::{Inputs, Reading},
};
use std::{collections::BTreeSet, error::Error, sync::Arc, time::Duration};
use tokio::task::spawn_blocking;
use watchkeep_base::{clock::now, timings::Timings};
use watchkeep_health::{
    alert::KnownAlert,
    alertmanagers,
    monitor::{
        Observer, Reason, Selected, State, Status,
        history::{History, selector},
    },
};
use watchkeep_model::{Kind, Resource, UnixMs, cluster::DeclaredState, monitor, spec::StatusPage};
use watchkeep_pack::requests::FAILURE_ALERT;
use watchkeep_task::{RoundResult, Task, async_trait};
use watchkeep_web::{AppState, deps::Deps};

/// Visitors wait for a page that has changed. It waits this long for the states of its monitors.
const READ_GRACE: Duration = Duration::from_secs(1);

pub struct Publisher {
    pub state: AppState,
    pub deps: Deps,
}

#[async_trait]
impl Task for Publisher {
    type State = Arc<Reading>;

    async fn wait(&mut self, last: &mut Self::State) {
        // A page has got another monitor during the last reading.
        if published_ids(&self.deps.store.state()).iter().any(|id| !last.states.contains_key(id)) {
            return;
        }
        let _ = tokio::time::timeout(refresh_after(last.n_missed), self.until_invalid()).await;
    }

    async fn round(&mut self, last: &mut Self::State) -> RoundResult {
        if public_pages(&self.deps.store.state()).is_empty() {
            *last = Arc::default();
            self.state.cache::<Published>().0.send_replace(Pages::new());
            return Ok(());
        }
        let mut reading = Box::pin(self.read(Arc::clone(last)));
        let is_overdue = async || {
            self.until_invalid().await;
            tokio::time::sleep(READ_GRACE).await;
        };
        let next = loop {
            tokio::select! {
                biased;
                next = &mut reading => break next,
                () = is_overdue() => {}
            }
            self.publish(Arc::clone(last)).await?;
        };
        *last = Arc::new(next?);
        self.publish(Arc::clone(last)).await
    }
}

impl Publisher {
    /// Returns when a page is new, or may no longer be served as it was prepared.
    async fn until_invalid(&self) {
        let mut changes = self.deps.store.changes();
        while self.is_all_valid() {
            if changes.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    fn is_all_valid(&self) -> bool {
        let declared = self.deps.store.state();
        let published = self.state.cache::<Published>();
        let pages = published.0.borrow();
        public_pages(&declared).iter().all(|(object, _)| {
            pages.get(object.name.as_str()).is_some_and(|it| it.is_valid(&declared))
        })
    }

    async fn read(&self, previous: Arc<Reading>) -> Result<Reading, Box<dyn Error + Send + Sync>> {
        let replicas = self.deps.replicas();
        let declared = self.deps.store.state();
        let ids = published_ids(&declared);
        let selected =
            self.state.cache::<Observer>().observe_selected(&replicas, &declared, &ids).await?;
        let observation = &selected.observation;
        let now = now();
        let statuses = observation.select(&ids, None, now);
        let shown: Vec<&Status<'_>> = statuses.iter().collect();
        let alerts = self.alerts(&shown).await;
        let mut alerting = observation.select(&ids, alerts.as_deref(), now);
        alerting.retain(is_degraded_by_alert);
        let failing =
            alerting.iter().filter(|it| it.alerts.iter().any(|it| it.name == FAILURE_ALERT));
        let id = |status: &Status<'_>| status.entry.monitor.id.clone();
        let source =
            History { replicas: &replicas, state: &declared, catalog: &observation.catalog };
        let days_key = history::cache_key(&shown, now);
        let days = if days_key == previous.days_key {
            previous.days.clone()
        } else {
            history::days(&source, &self.deps.store, &shown, now).await?
        };
        let states = statuses
            .iter()
            .map(|it| (it.entry.monitor.id.clone(), recent_state(&selected, it, now)));
        Ok(Reading {
            as_of: selected.as_of.or(previous.as_of),
            n_missed: selected.as_of.map_or(previous.n_missed.saturating_add(1), |_| 0),
            states: states.collect(),
            alerting: alerting.iter().map(id).collect(),
            failing: failing.map(id).collect(),
            days,
            days_key,
        })
    }

    /// `None` if no page counts alerts, or no Alertmanager responds.
    async fn alerts(&self, monitors: &[&Status<'_>]) -> Option<Vec<KnownAlert>> {
        let declared = self.deps.store.state();
        let is_wanted = declared
            .specs::<StatusPage>()
            .flat_map(StatusPage::services)
            .any(|it| it.degraded_by_alerts || it.degraded_by_requests);
        if !is_wanted {
            return None;
        }
        Some(
            alertmanagers::gather_matching(&self.deps.replicas(), &selector(monitors))
                .await
                .ok()?
                .alerts,
        )
    }

    async fn publish(&self, reading: Arc<Reading>) -> RoundResult {
        let store = self.deps.store.clone();
        let pages = spawn_blocking(move || {
            let declared = store.state();
            let inputs = Inputs::new(&declared, &reading, now());
            let mut pages = Pages::new();
            for (object, spec) in public_pages(&declared) {
                let page = inputs.page(object, spec);
                pages.insert(
                    object.name.to_string(),
                    Arc::new(PreparedPage::new(page, spec, &declared)),
                );
            }
            pages
        })
        .await?;
        self.state.cache::<Published>().0.send_replace(pages);
        Ok(())
    }
}

/// A node that has just started finds its Prometheus within seconds.
pub(crate) fn refresh_after(n_missed: u32) -> Duration {
    if (1..=10).contains(&n_missed) {
        Duration::from_secs(1)
    } else {
        Timings::get().status_refresh
    }
}

fn public_pages(declared: &DeclaredState) -> Vec<(&Resource, &StatusPage)> {
    if !declared.settings().public_status_pages {
        return Vec::new();
    }
    declared.of(Kind::StatusPage).filter_map(|it| Some((it, it.spec::<StatusPage>()?))).collect()
}

fn published_ids(declared: &DeclaredState) -> Vec<String> {
    let mut ids = BTreeSet::new();
    for (_, page) in public_pages(declared) {
        let all = monitor::all(declared);
        ids.extend(page.services().filter_map(|it| page.monitor(it, &all)).map(|it| it.id.clone()));
    }
    ids.into_iter().collect()
}

/// A parent that has recovered is not: its alert only lasts for the sake of the monitors behind it.
fn is_degraded_by_alert(status: &Status<'_>) -> bool {
    status.state() == State::Degraded && matches!(status.reason, Reason::Alert(_))
}

/// A Prometheus that has stopped scraping still reports its last results.
fn recent_state(selected: &Selected, status: &Status<'_>, now: UnixMs) -> State {
    let checked = selected.last_check(status);
    match status.state() {
        State::Up if checked.is_none_or(|at| now.since(at) > StatusPage::MAX_CHECK_AGE_MS) => {
            State::Unknown
        }
        state => state,
    }
}
