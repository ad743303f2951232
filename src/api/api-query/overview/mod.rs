//! `/api/v1/overview`: every project with its state and why, and the sums of departments.
//!
//! It sends no queries of its own: targets, rules and alerts come from the caches of their lists.
//! Notifications and firings of past days are counted at most every ten seconds. The declared objects are read once for
//! each state, the counts are computed once for each set of inputs, and a request only picks what its client may see.

mod response;
mod view;

use super::{monitors, observed_rules};
use axum::extract::State as AxumState;
use response::{AlertCounts, Overview, ProjectHealth, Untold};
use std::{
    cell::Cell,
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use view::Responders;
use watchkeep_access::Policy;
use watchkeep_api_alerts::alerts;
use watchkeep_base::clock::now;
use watchkeep_health::{
    alertmanagers::AllAlerts,
    count::{self, Counts, DAYS, Observations},
    counts,
    declared::DeclaredProjects,
    monitor::Observation,
    receivers::AudienceCache,
};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, spec::RoleName,
};
use watchkeep_notify::{RedundancyGap, receipt::tally::Tally, redundancy_gap};
use watchkeep_observe::rules::AlertLog;
use watchkeep_web::{
    AppState,
    cache::TimedCache,
    deps::Deps,
    error::Problem,
    extract::{Query, ScopedDeps},
    list::Page,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

/// The period over which notifications are counted.
const NOTIFIED_PERIOD_MS: u64 = 86_400_000;
/// They are counted again at most this often.
const HISTORY_MAX_AGE: Duration = Duration::from_secs(10);
/// The most alerts whose episodes are looked up individually.
const MAX_LOOKUPS: u32 = 200;
/// The most unnotified alerts that are listed.
const MAX_UNNOTIFIED: usize = 20;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(overview))
}

watchkeep_web::list_query! {
    pub(crate) struct OverviewQuery {
        /// Words that must all occur in names and titles.
        q: Option<String>,
        /// `state` (worst first, the default), `project`, `department`, `owner`, `targets` (most of
        /// them down first), `alerts`, `rules` or `fired`; a leading `-` reverses the order.
        sort: Option<String>,
        /// Comma-separated: `critical,warning`.
        state: Option<String>,
    }
}

/// The notifications of the last day, and the firings of the last week.
#[derive(Debug, Default)]
struct History {
    tally: Tally,
    daily: BTreeMap<String, Vec<u64>>,
}

/// The inputs of a snapshot.
#[derive(Clone)]
struct Inputs {
    state: Arc<DeclaredState>,
    monitors: Observation,
    rules: Arc<observed_rules::Observation>,
    /// `None`: no Alertmanager is responding.
    alerts: Option<Arc<AllAlerts>>,
    past: Arc<History>,
}

impl Inputs {
    fn is_same(&self, other: &Self) -> bool {
        // Alerts are fetched for each request, and every write makes a new state, so their pointers always differ.
        self.alerts == other.alerts
            && self.state.shares(&other.state, Kind::ALL)
            && Arc::ptr_eq(&self.monitors.scrapes, &other.monitors.scrapes)
            && Arc::ptr_eq(&self.monitors.signals, &other.monitors.signals)
            && Arc::ptr_eq(&self.monitors.catalog, &other.monitors.catalog)
            && Arc::ptr_eq(&self.rules, &other.rules)
            && Arc::ptr_eq(&self.past, &other.past)
    }
}

/// The counts of all projects, shared by all clients.
struct Snapshot {
    inputs: Inputs,
    declared: Arc<DeclaredProjects>,
    counts: Vec<Counts>,
    elsewhere: counts::AlertCounts,
}

/// The latest snapshot.
#[derive(Default)]
pub(crate) struct Cache {
    past: TimedCache<History>,
    last: Mutex<Option<Arc<Snapshot>>>,
}

/// Every visible project with its state and the reasons, and the sums of departments.
#[utoipa::path(get, path = "/api/v1/overview", tag = "observed", params(OverviewQuery),
    responses((status = 200, description = "One item per project", body = Overview)))]
async fn overview(
    AxumState(state): AxumState<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<OverviewQuery>,
) -> Result<axum::Json<Overview>, Problem> {
    let window = query.window()?;
    let strong = query.consistency.as_deref() == Some("strong");
    let snapshot = Box::pin(current_snapshot(&state, &deps, strong)).await?;
    build(&snapshot, &deps, &query, window).map(axum::Json)
}

fn build(
    snapshot: &Snapshot,
    deps: &Deps,
    query: &OverviewQuery,
    window: (usize, usize),
) -> Result<Overview, Problem> {
    let Snapshot { inputs, declared, counts, elsewhere } = snapshot;
    let state = deps.unconfined_state();
    let scope = query.scope();
    let is_unconfined = deps.visible.is_all();
    let responded = Responders {
        prometheus: inputs.monitors.scrapes.as_of.is_some(),
        alertmanager: inputs.alerts.is_some(),
    };
    let both = declared.projects.iter().zip(counts);
    let visible = both
        .filter(|(it, _)| deps.visible.holds(&it.name) && scope.holds(&it.labels))
        .collect::<Vec<_>>();
    let all: Vec<ProjectHealth> = visible
        .iter()
        .map(|(project, counts)| {
            view::health(project, project.title(&state), counts, responded, is_unconfined)
        })
        .collect();
    let mut unnotified: Vec<&count::UnnotifiedAlert> =
        visible.iter().flat_map(|(_, counts)| &counts.unnotified).collect();
    unnotified.sort_by(|a, b| (&a.since, &a.fingerprint).cmp(&(&b.since, &b.fingerprint)));
    let departments = view::departments(declared, &all);
    let mut items: Vec<ProjectHealth> =
        all.into_iter().filter(|it| view::has_words(it, query.q.as_deref())).collect();
    let states = view::by_state(items.iter());
    items.retain(|it| view::in_state(it, query.state.as_deref()));
    view::sort(&mut items, query.sort.as_deref())?;
    let mut page = Page::cut(items, window);
    page.facets = [("state".to_owned(), states)].into();
    let missing = inputs.alerts.iter().flat_map(|alerts| &alerts.missing);
    Ok(Overview {
        page,
        departments,
        n_untold: unnotified.len(),
        untold: unnotified.into_iter().take(MAX_UNNOTIFIED).cloned().map(Untold::from).collect(),
        elsewhere: if is_unconfined && scope.is_everything() {
            (*elsewhere).into()
        } else {
            AlertCounts::default()
        },
        as_of: inputs.monitors.scrapes.as_of.map(|at| at.to_string()),
        alertmanager: responded.alertmanager,
        missing: missing.map(ToString::to_string).collect(),
        notified_since: inputs.past.tally.since.to_string(),
        lacking: is_unconfined
            .then(|| redundancy_gap(&state, &deps.secret_value))
            .flatten()
            .map(RedundancyGap::as_str),
    })
}

/// The snapshot for the latest inputs; computed again only if they have changed.
async fn current_snapshot(
    state: &AppState,
    deps: &Deps,
    strong: bool,
) -> Result<Arc<Snapshot>, Problem> {
    let cache = &state.cache::<Cache>();
    let staleness = watchkeep_health::monitor::site_staleness(&deps.unconfined_state());
    let (monitors, rules, alerts, past) = tokio::join!(
        monitors::observe(state, deps),
        observed_rules::observe(state, deps, staleness),
        alerts::all_alerts(state, deps, strong),
        cache.past.get_for(HISTORY_MAX_AGE, past(deps)),
    );
    // Taken last, so that the declared state is never older than the observations.
    let declared = deps.unconfined_state();
    // A cluster without Alertmanager still has targets.
    let inputs = Inputs {
        state: declared,
        monitors: monitors?,
        rules: rules?,
        alerts: alerts.ok(),
        past: past?,
    };
    let last = cache.last.lock().unwrap_or_else(PoisonError::into_inner).clone();
    if let Some(last) = last.as_ref().filter(|last| last.inputs.is_same(&inputs)) {
        return Ok(Arc::clone(last));
    }
    let notify = Arc::clone(notifier::of(deps));
    let counting = tokio::task::spawn_blocking(move || count_all(inputs, &*notify));
    let mut snapshot = counting.await.map_err(|error| Problem::internal(error.to_string()))?;
    discount_routed_rules(state, deps, &mut snapshot).await;
    let snapshot = Arc::new(snapshot);
    *cache.last.lock().unwrap_or_else(PoisonError::into_inner) = Some(Arc::clone(&snapshot));
    Ok(snapshot)
}

/// A route may match on a label of a rule's series. Only the rules that seem to notify nobody are queried.
async fn discount_routed_rules(state: &AppState, deps: &Deps, snapshot: &mut Snapshot) {
    let Snapshot { inputs, declared, counts, .. } = snapshot;
    let rules =
        declared.projects.iter().flat_map(|project| &project.unrouted_rules).cloned().collect();
    let cache = state.cache::<AudienceCache>();
    let audiences = cache.get(&deps.replicas(), &inputs.state, rules).await;
    for (project, counts) in declared.projects.iter().zip(counts) {
        let found = project.unrouted_rules.iter().filter_map(|rule| audiences.get(rule));
        let routed = found.filter(|all| all.iter().all(|audience| !audience.receivers.is_empty()));
        counts.rules.unrouted -= routed.count();
    }
}

fn count_all(inputs: Inputs, notify: &dyn notifier::Notify) -> Snapshot {
    let declared = DeclaredProjects::of(&inputs.state);
    let alerts = inputs.alerts.as_ref().map(|alerts| &alerts.alerts[..]);
    let monitors = inputs.monitors.statuses(alerts, now());
    let seen = Observations {
        monitors: &monitors,
        rules: inputs.rules.rules(),
        alerts: alerts.unwrap_or_default(),
        tally: &inputs.past.tally,
        daily: &inputs.past.daily,
        now: now(),
    };
    let left = Cell::new(MAX_LOOKUPS);
    let notified_before = |alert: Fingerprint| {
        left.set(left.get().saturating_sub(1));
        left.get() > 0 && was_notified(notify, alert)
    };
    let (counts, elsewhere) = count::count(&declared, seen, &notified_before);
    Snapshot { inputs, declared, counts, elsewhere }
}

/// Whether anybody was notified of the alert's current firing.
fn was_notified(notify: &dyn notifier::Notify, alert: Fingerprint) -> bool {
    let episodes = notify.episodes(alert).unwrap_or_else(|error| {
        tracing::warn!(%error, "episodes of an alert could not be read");
        Vec::new()
    });
    episodes
        .first()
        .is_some_and(|latest| latest.span.ends_at.is_none() && latest.receivers().next().is_some())
}

async fn past(deps: &Deps) -> Result<History, Problem> {
    let notify = Arc::clone(notifier::of(deps));
    let log = AlertLog::new(deps.store.clone());
    let read = move || -> Result<History, Problem> {
        let now = now();
        let tally = notify.tally(UnixMs(now.0.saturating_sub(NOTIFIED_PERIOD_MS)));
        Ok(History { tally: tally?, daily: log.fired_daily(now, DAYS)? })
    };
    let read = tokio::task::spawn_blocking(read).await;
    read.map_err(|error| Problem::internal(error.to_string()))?
}
