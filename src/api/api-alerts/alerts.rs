//! `/api/v1/alerts`: the alerts of all reachable Alertmanagers, merged, with their notifications and handling.

mod filter;
pub(crate) mod monitor;
mod regions;

use super::{
    handling::{self, Acknowledged},
    receipts::Receipt,
    timeline::TimelineEntry,
};
use axum::extract::State as AxumState;
use axum::http::HeaderMap;
use filter::{AlertFilter, Assignees};
use monitor::{AlertMonitor, Monitors};
use regions::{AlertRegion, RegionAlerts};
use serde::{Deserialize, Serialize};
use std::{borrow::Borrow, collections::BTreeMap, sync::Arc, time::Duration};
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_channel::alert::Fingerprint;
use watchkeep_health::{
    alert::{AlertState, KnownAlert},
    alertmanagers::AllAlerts,
    past_alert, pending,
    timeline::{self, timeline},
};
use watchkeep_model::{cluster::DeclaredState, label::Labels, spec::RoleName};
use watchkeep_notify::record::episode::Episode;
use watchkeep_observe::rules::{AlertLog, Transition};
use watchkeep_observe::single_flight::{SingleFlight, Staleness};
use watchkeep_region::{MissingRegion, union};
use watchkeep_render::suppression::{Reason, Suppression};
use watchkeep_render::thresholds::{Thresholds, link};
use watchkeep_silence::DeclaredSilence;
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    lenient,
    list::Page,
    open::Open,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::{alerts::firing, notifier};

/// The most receipts that are returned with a single alert.
const MAX_RECEIPTS: usize = 50;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(alerts))
        .add(Policy::Within(RoleName::Viewer), routes!(alert))
}

/// One alert.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Alert {
    /// Alertmanager's fingerprint of its labels; `REGION/FINGERPRINT` for an alert of a region.
    pub fingerprint: String,
    /// The label `alertname`.
    pub name: String,
    /// What is wrong, such as `Checkout: HTTP 500`; only if its summary is that of a pack or of Watchkeep itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// `firing`, `silenced`, `inhibited`, or `pending` (known only to Prometheus). A single alert may also be `resolved`,
    /// or `inactive` if it was only pending.
    pub state: String,
    /// The label `severity`; may be empty.
    pub severity: String,
    /// The label `project`; may be empty.
    pub project: String,
    /// The monitor that it is about, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub monitor: Option<AlertMonitor>,
    /// Only for an alert of a region, which is also where it is acknowledged or silenced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<AlertRegion>,
    /// All labels.
    pub labels: Labels,
    /// Texts. A single alert also has the `first_step` and `first_command` of its pack.
    pub annotations: BTreeMap<String, String>,
    /// What its machine has found, such as the file that grew; only for a single alert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
    /// RFC 3339.
    pub starts_at: String,
    /// RFC 3339: its first failed check, if that was before `starts_at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failing_since: Option<String>,
    /// RFC 3339.
    pub updated_at: String,
    /// The link to the rule's expression, as Prometheus wrote it.
    pub generator_url: String,
    /// Names of the receivers it is routed to.
    pub receivers: Vec<String>,
    /// Ids of the silences that match it.
    pub silenced_by: Vec<String>,
    /// Fingerprints of the alerts that inhibit it.
    pub inhibited_by: Vec<String>,
    /// It stays open because its source has no data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_data: bool,
    /// Prometheus no longer has it, and its end is being confirmed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ending: bool,
    /// Of `resolved`, where it is known: `recovered`, `replaced`, `removed`, `changed`, `paused`, `gone` or `unmatched`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end_reason: Option<String>,
    /// The maintenance that silences it, if one does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub maintenance: Option<AlertMaintenance>,
    /// Who has acknowledged it; none = nobody.
    #[serde(default)]
    pub acknowledged: Option<Acknowledged>,
    /// The receipts of its notifications, newest first; only for a single alert.
    pub receipts: Vec<Receipt>,
    /// What happened to it, oldest first; only for a single alert.
    #[serde(default)]
    pub timeline: Vec<TimelineEntry>,
}

/// The open window of a maintenance.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AlertMaintenance {
    /// Its title, or else its name; empty if it is outside of your scope.
    pub title: String,
    /// RFC 3339.
    pub until: String,
}

impl AlertMaintenance {
    fn of(alert: &KnownAlert, suppression: &Suppression<'_>, deps: &Deps) -> Option<Self> {
        if alert.state != AlertState::Silenced {
            return None;
        }
        let (maintenance, window) =
            suppression.reasons((&alert.labels).into()).find_map(|it| match it {
                Reason::Maintenance { maintenance, window } => Some((maintenance, window)),
                _ => None,
            })?;
        let is_visible = maintenance
            .spec
            .project
            .as_ref()
            .map_or(deps.visible.is_all(), |it| deps.visible.holds(it));
        let title = if is_visible { maintenance.title() } else { "" };
        Some(Self { title: title.to_owned(), until: window.end.to_string() })
    }
}

impl Alert {
    /// Without maintenance, acknowledgement, receipts and timeline.
    pub(crate) fn new(mut alert: KnownAlert, monitors: &Monitors) -> Self {
        let title = monitors.rewrite(&mut alert);
        Self::titled(alert, title, monitors)
    }

    fn titled(alert: KnownAlert, title: Option<String>, monitors: &Monitors) -> Self {
        Self {
            title,
            failing_since: alert.failing_since.map(|at| at.to_string()),
            ending: alert.is_ending,
            monitor: monitors.of_alert(&alert.labels),
            fingerprint: alert.fingerprint,
            name: alert.name,
            state: alert.state.as_str().to_owned(),
            severity: alert.severity,
            project: alert.project,
            labels: alert.labels,
            annotations: alert.annotations,
            starts_at: alert.starts_at,
            updated_at: alert.updated_at,
            generator_url: alert.generator_url,
            receivers: alert.receivers,
            silenced_by: alert.silenced_by,
            inhibited_by: alert.inhibited_by,
            no_data: alert.no_data,
            end_reason: alert.end_reason.map(|it| it.as_str().to_owned()),
            finding: None,
            region: None,
            maintenance: None,
            acknowledged: None,
            receipts: Vec::new(),
            timeline: Vec::new(),
        }
    }
}

/// A page of alerts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Alerts {
    /// Items, total, facets.
    #[serde(flatten, deserialize_with = "lenient::object")]
    pub page: Page<Alert>,
    /// Ids of nodes whose Alertmanager did not respond.
    pub missing: Vec<String>,
    /// The chosen regions whose alerts are missing or incomplete.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<MissingRegion>)]
    pub missing_regions: Vec<Open<MissingRegion>>,
    /// How many visible alerts lie outside the requested scope.
    pub outside: usize,
}

watchkeep_web::list_query! {
    pub(crate) struct AlertQuery {
        /// Words that must all occur.
        q: Option<String>,
        /// `need` (the default), `severity`, `name`, `project` or `starts_at`; a leading `-` reverses the order.
        sort: Option<String>,
        /// Comma-separated: `firing,pending`.
        state: Option<String>,
        /// Comma-separated: `critical,warning`.
        severity: Option<String>,
        /// `true`: only acknowledged ones; `false`: only the others that are firing.
        acknowledged: Option<String>,
        /// A region's alerts instead of this cluster's, or with `_all` those of all regions as well.
        region: Option<String>,
    }
}

/// Alerts. By default those that need attention come first, the most severe at the top.
#[utoipa::path(get, path = "/api/v1/alerts", tag = "alerts", params(AlertQuery),
    responses((status = 200, description = "Merged over all reachable Alertmanagers", body = Alerts)))]
async fn alerts(
    AxumState(state): AxumState<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Query(query): Query<AlertQuery>,
) -> Result<axum::Json<Alerts>, Problem> {
    let window = query.window()?;
    let strong = query.consistency.as_deref() == Some("strong");
    let choice = query.region.as_deref().filter(|it| !it.is_empty());
    let everything = match choice {
        None | Some(union::ALL) => all_alerts(&state, &deps, strong).await?,
        Some(_) => Arc::default(),
    };
    let monitors = Monitors::current(&deps, &headers).await?;
    let regions = RegionAlerts::fetch(&deps, choice, monitors.language).await?;
    let of_regions = regions.known();
    let AllAlerts { alerts: all, missing } = &*everything;
    let scope = query.scope();
    let is_visible = |alert: &&KnownAlert| deps.visible.holds_labels(&alert.labels);
    let (inside, outside): (Vec<&KnownAlert>, Vec<&KnownAlert>) = all
        .iter()
        .filter(is_visible)
        .chain(&of_regions)
        .partition(|alert| scope.holds(&alert.labels));
    let outside = outside.len();
    let mut assignees = handling::assignees(&deps, &inside)?;
    assignees.extend(regions.assignees());
    let filter = AlertFilter::new(&query, &assignees)?;
    let found: Vec<&KnownAlert> =
        inside.into_iter().filter(|alert| filter.has_words(alert, &monitors)).collect();
    let facets = filter.facets(&found);
    let mut items: Vec<&KnownAlert> =
        found.into_iter().filter(|alert| filter.matches(alert)).collect();
    sort(&mut items, query.sort.as_deref())?;
    if is_by_need(query.sort.as_deref()) {
        filter.unacknowledged_first(&mut items);
    }
    let page = Page::cut(items, window);
    let mut described = regions.by_fingerprint;
    let mut own: Vec<KnownAlert> = page.items.iter().copied().cloned().collect();
    own.retain(|it| !described.contains_key(&it.fingerprint));
    for alert in describe(&deps, own, &monitors, &assignees).await {
        described.insert(alert.fingerprint.clone(), alert);
    }
    let items = page.items.iter().filter_map(|it| described.remove(&it.fingerprint)).collect();
    let page = Page { items, total: page.total, next: page.next, facets };
    let missing = missing.iter().map(ToString::to_string).collect();
    let missing_regions = regions.missing.into_iter().map(Open::from).collect();
    Ok(axum::Json(Alerts { page, missing, missing_regions, outside }))
}

/// This cluster's alerts as items of the list.
async fn describe(
    deps: &Deps,
    mut alerts: Vec<KnownAlert>,
    monitors: &Monitors,
    assignees: &Assignees,
) -> Vec<Alert> {
    let titles = monitor::describe(deps, &mut alerts, monitors.language).await;
    let declared = deps.unconfined_state();
    let suppression = Suppression::at(&declared, now());
    let items = alerts.into_iter().zip(titles).map(|(alert, title)| {
        let acknowledged = assignees.get(&alert.fingerprint).cloned();
        let maintenance = AlertMaintenance::of(&alert, &suppression, deps);
        Alert { maintenance, acknowledged, ..Alert::titled(alert, title, monitors) }
    });
    items.collect()
}

/// One alert with its receipts and its timeline. A resolved alert is found as long as its history is kept.
#[utoipa::path(get, path = "/api/v1/alerts/{fingerprint}", tag = "alerts",
    params(("fingerprint" = String, Path, description = "Alertmanager's fingerprint")),
    responses((status = 200, description = "The alert", body = Alert)))]
async fn alert(
    AxumState(state): AxumState<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Path(fingerprint): Path<String>,
) -> Result<axum::Json<Alert>, Problem> {
    let wanted = parse(&fingerprint)?;
    let AlertSources { mut alert, episodes, states } = find(&state, &deps, wanted).await?;
    let monitors = Monitors::current(&deps, &headers).await?;
    let mut titles =
        monitor::describe(&deps, std::slice::from_mut(&mut alert), monitors.language).await;
    let title = titles.pop().flatten().or_else(|| {
        monitors.past_title(&alert.labels, None).filter(|_| alert.annotations.is_empty())
    });
    let finding = monitor::explain(&deps, &mut alert, monitors.language).await;
    let monitor = monitors.of_linked_alert(&deps, &alert).await?;
    let receipts = notifier::alert_receipts(&deps, wanted, None, MAX_RECEIPTS)?;
    let receipts: Vec<_> = receipts.into_iter().map(|it| it.masked(&deps.visible)).collect();
    let silences = DeclaredSilence::all(&deps.state());
    let (acknowledged, actions) = handling::of(&deps, wanted, &alert)?;
    let sources = timeline::TimelineSources {
        labels: &alert.labels,
        episodes: &episodes,
        receipts: &receipts,
        states: &states,
        silences: &silences,
        actions: &actions,
    };
    let timeline = timeline(&sources, now()).into_iter().map(TimelineEntry::from).collect();
    let receipts = receipts.iter().map(|it| Receipt::confined(it, &deps.visible)).collect();
    let declared = deps.unconfined_state();
    let maintenance = AlertMaintenance::of(&alert, &Suppression::at(&declared, now()), &deps);
    let generator_url = with_threshold(&alert, &declared);
    Ok(axum::Json(Alert {
        maintenance,
        acknowledged,
        receipts,
        timeline,
        generator_url,
        monitor,
        finding,
        ..Alert::titled(alert, title, &monitors)
    }))
}

/// The alert's link with the threshold that applies to it, from which its graph takes the line.
fn with_threshold(alert: &KnownAlert, state: &DeclaredState) -> String {
    let name = alert.labels.get("alertname");
    let thresholds = Thresholds::for_links(state, |it| name.is_some_and(|name| name == it));
    let changed = link::with_number(&alert.generator_url, &alert.labels, &thresholds);
    changed.map_or_else(|| alert.generator_url.clone(), |(link, _)| link)
}

/// An alert with its episodes and its history of states.
pub(super) struct AlertSources {
    pub(super) alert: KnownAlert,
    episodes: Vec<Episode>,
    states: Vec<Transition>,
}

/// Parses a fingerprint. An invalid one is a 404, since no alert can have it.
pub(super) fn parse(fingerprint: &str) -> Result<Fingerprint, Problem> {
    fingerprint.parse().map_err(|_| missing(fingerprint))
}

fn missing(fingerprint: impl std::fmt::Display) -> Problem {
    Problem::missing(format!("alert {fingerprint}"))
}

/// The current alert, else its last known state; 404 also if the client may not see it.
pub(super) async fn find(
    state: &AppState,
    deps: &Deps,
    wanted: Fingerprint,
) -> Result<AlertSources, Problem> {
    let gathered = all_alerts(state, deps, false).await;
    let episodes = notifier::of(deps).episodes(wanted)?;
    let log = AlertLog::new(deps.store.clone());
    let states = tokio::task::spawn_blocking(move || past_alert::states(&log, wanted)).await;
    let states = states.map_err(|error| Problem::internal(error.to_string()))??;
    let past = past_alert::alert(&episodes, &states);
    let text = wanted.to_string();
    let found = match gathered {
        Ok(all) => all.alerts.iter().find(|alert| alert.fingerprint == text).cloned(),
        Err(problem) if past.is_none() => return Err(problem),
        Err(_) => None,
    };
    let found = found.or(past).filter(|alert| deps.visible.holds_labels(&alert.labels));
    let alert = found.ok_or_else(|| missing(wanted))?;
    Ok(AlertSources { alert, episodes, states })
}

/// The latest result of `all_alerts`.
pub(crate) type Cache = SingleFlight<AllAlerts>;

/// The alerts of all Alertmanagers, corrected by the table of firings, plus those pending in Prometheus.
pub async fn all_alerts(
    state: &AppState,
    deps: &Deps,
    strong: bool,
) -> Result<Arc<AllAlerts>, Problem> {
    let replicas = deps.replicas();
    let declared = deps.unconfined_state();
    let deps = deps.clone();
    let staleness =
        if strong { Staleness::None } else { Staleness::bounded(Duration::ZERO, &declared) };
    let query = async move {
        let (all, pending_alerts) =
            tokio::join!(firing(&deps), pending::pending(&replicas, &declared));
        let mut all = all?;
        pending::add(&mut all.alerts, pending_alerts);
        Ok(all)
    };
    state.cache::<Cache>().get(staleness, query).await
}

/// Orders the usual severities from the worst on; others come after them.
pub fn rank(severity: &str) -> usize {
    ["critical", "error", "warning", "info"].iter().position(|s| *s == severity).unwrap_or(4)
}

/// Orders firing alerts before pending ones, and those before silenced and inhibited ones.
fn need(alert: &KnownAlert) -> usize {
    [AlertState::Firing, AlertState::Pending]
        .iter()
        .position(|state| *state == alert.state)
        .unwrap_or(2)
}

fn is_by_need(sort: Option<&str>) -> bool {
    matches!(sort, None | Some("" | "need"))
}

pub(super) fn sort<A: Borrow<KnownAlert>>(
    items: &mut [A],
    sort: Option<&str>,
) -> Result<(), Problem> {
    let text = if is_by_need(sort) { "need" } else { sort.unwrap_or_default() };
    let (field, reverse) = text.strip_prefix('-').map_or((text, false), |field| (field, true));
    if !["need", "severity", "name", "project", "starts_at"].contains(&field) {
        return Err(Problem::bad_query(
            "`sort` must be need, severity, name, project or starts_at",
        ));
    }
    items.sort_by(|a, b| {
        let a = a.borrow();
        let b = b.borrow();
        let order = match field {
            "need" => (need(a), rank(&a.severity)).cmp(&(need(b), rank(&b.severity))),
            "severity" => rank(&a.severity).cmp(&rank(&b.severity)),
            "name" => a.name.cmp(&b.name),
            "project" => a.project.cmp(&b.project),
            _ => a.starts_at.cmp(&b.starts_at),
        };
        let ties = || (&b.starts_at, &a.fingerprint).cmp(&(&a.starts_at, &b.fingerprint));
        let order = if reverse { order.reverse() } else { order };
        order.then_with(ties)
    });
    Ok(())
}

#[cfg(test)]
mod tests;
