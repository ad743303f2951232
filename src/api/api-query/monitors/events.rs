//! What happened to one monitor: its outages from Prometheus, and its other alerts and its pauses from their histories.

use super::{availability::seconds, find, observe};
use axum::{Json, extract::State};
use futures_util::future::join_all;
use http::HeaderMap;
use serde::Serialize;
use std::cmp::Reverse;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::{
    firings::handler_of,
    monitor::{Rules, State as MonitorState, history::History, uptime::Outage},
};
use watchkeep_model::{
    Kind, Resource, UnixMs, dependency,
    maintenance::Window,
    monitor::Monitor,
    spec::{Pause, RoleName},
};
use watchkeep_notify::record::handling;
use watchkeep_observe::rules::{AlertLog, Firing};
use watchkeep_store::{Store, StoreError};
use watchkeep_web::{
    AppState,
    deps::off_runtime,
    error::Problem,
    extract::{Path, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};

/// The retention of the alert history.
const PERIOD_MS: u64 = 30 * 86_400_000;
/// Each outage takes a query for its cause.
const MAX_EVENTS: usize = 20;
/// An alert ends with the next evaluation after its outage.
const SLACK_MS: u64 = 60_000;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(monitor_events))
}

/// The last 30 days of a monitor.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorEvents {
    /// The newest 20.
    items: Vec<MonitorEvent>,
    /// None if it was not observed.
    availability: Option<f64>,
    down_seconds: u64,
}

/// An outage, another alert, or a pause.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorEvent {
    /// The monitor was down.
    outage: bool,
    /// The monitor was paused.
    paused: bool,
    /// RFC 3339.
    from: String,
    /// RFC 3339; none while it lasts.
    to: Option<String>,
    seconds: u64,
    /// For an outage its reason, in the language of the request. Otherwise the name of the alert, or `paused`.
    cause: String,
    /// The fingerprint of its alert; none if the outage raised none.
    fingerprint: Option<String>,
    /// Who acknowledged that alert.
    handled_by: Option<String>,
}

/// The outages, alerts and pauses of a monitor, the newest first.
#[utoipa::path(get, path = "/api/v1/monitors/{id}/events", tag = "observed",
    params(("id" = String, Path, description = "Its `id` in the list")),
    responses((status = 200, description = "The events", body = MonitorEvents)))]
async fn monitor_events(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<Json<MonitorEvents>, Problem> {
    let observation = observe(&state, &deps).await?;
    let now = now();
    let language = language::of_response(&headers);
    let status = find(&deps, observation.statuses(None, now), &id)?;
    let declared = deps.unconfined_state();
    let replicas = deps.replicas();
    let period = Window { start: UnixMs(now.0.saturating_sub(PERIOD_MS)), end: now };
    let history = History { replicas: &replicas, state: &declared, catalog: &observation.catalog };
    let uptime =
        history.uptime(&[&status], period).await.map_err(super::metrics_problem)?.remove(0);
    // The record follows the monitor to another address or project, and its series do not.
    let month = Box::pin(history.availability(&deps.store, &[&status], &[period])).await;
    let month = month.map_err(super::metrics_problem)?.uptimes.remove(0).remove(0);
    let store = deps.store.clone();
    let monitor = status.entry.monitor.clone();
    let read = move || (firings(&store, &monitor, period.start), pauses(&store, &monitor, period));
    let (firings, pauses) = off_runtime(read).await?;
    let firings = firings?;
    let pauses = pauses?;
    let rules = Rules::of(declared.clone()).reporting_down(&status);
    let reports_down = |name: &str| {
        [dependency::ALERT, "JobFailed"].contains(&name)
            || rules.iter().any(|rule| rule.alert == name)
    };
    let (of_outages, others): (Vec<_>, Vec<_>) =
        firings.iter().partition(|(it, _)| reports_down(name(it)));

    let of_outage = async |outage: &Outage| {
        let lasts = outage.reaches_end && status.reason.state() == MonitorState::Down;
        let cause = if lasts { status.clone() } else { history.cause(&status, outage).await };
        let overlaps = |it: &Firing| {
            it.from.0 < outage.end.0 + SLACK_MS && it.to.is_none_or(|to| to > outage.start)
        };
        let alert = of_outages
            .iter()
            .filter(|(it, _)| overlaps(it))
            .max_by_key(|(it, by)| (by.is_some(), it.from));
        let event = MonitorEvent {
            outage: true,
            paused: false,
            from: outage.start.to_string(),
            to: (!lasts).then(|| outage.end.to_string()),
            seconds: seconds(outage.down_ms),
            cause: cause.reason_text(language),
            fingerprint: alert.map(|(it, _)| it.fingerprint.to_string()),
            handled_by: alert.and_then(|(_, by)| by.clone()),
        };
        (outage.start, event)
    };
    let mut events = join_all(uptime.outages.iter().rev().take(MAX_EVENTS).map(of_outage)).await;
    events.extend(others.into_iter().map(|(firing, by)| {
        let start = firing.pending_since.unwrap_or(firing.from);
        let event = MonitorEvent {
            outage: false,
            paused: false,
            from: start.to_string(),
            to: firing.to.map(|at| at.to_string()),
            seconds: seconds(firing.to.unwrap_or(now).since(start)),
            cause: name(firing).to_owned(),
            fingerprint: Some(firing.fingerprint.to_string()),
            handled_by: by.clone(),
        };
        (start, event)
    }));
    events.extend(pauses);
    events.sort_by_key(|(start, event)| (event.to.is_some(), Reverse(*start)));
    Ok(Json(MonitorEvents {
        items: events.into_iter().take(MAX_EVENTS).map(|(_, event)| event).collect(),
        availability: month.availability(),
        down_seconds: seconds(month.down_ms),
    }))
}

fn name(firing: &Firing) -> &str {
    firing.labels.get("alertname").map_or("", String::as_str)
}

/// Each with who handled it.
fn firings(
    store: &Store,
    monitor: &Monitor,
    since: UnixMs,
) -> Result<Vec<(Firing, Option<String>)>, StoreError> {
    let firings = AlertLog::new(store.clone()).firings(since, |labels| monitor.owns(labels))?;
    let with_handler = |firing: Firing| {
        let done = handling::read(store, firing.fingerprint)?.map(|(_, it)| it.done);
        let by = handler_of(&done.unwrap_or_default(), &firing);
        Ok((firing, by))
    };
    firings.into_iter().map(with_handler).collect()
}

/// Each with its start. Past ones are known as long as the history of changes has their deletion.
fn pauses(
    store: &Store,
    monitor: &Monitor,
    period: Window,
) -> Result<Vec<(UnixMs, MonitorEvent)>, StoreError> {
    let applies = |it: &Resource| {
        it.kind == Kind::Pause && it.spec::<Pause>().is_some_and(|it| monitor.is_paused_by(it))
    };
    let (deletions, _) = store.history_where(None, MAX_EVENTS, |it| {
        it.at >= period.start && it.after.is_none() && it.before.as_deref().is_some_and(applies)
    })?;
    let past = deletions.iter().filter_map(|it| Some((it.before.as_ref()?.created, Some(it.at))));
    let state = store.state();
    let current = state.of(Kind::Pause).filter(|&it| applies(it)).map(|it| (it.created, None));
    let event = |(start, end): (UnixMs, Option<UnixMs>)| {
        let event = MonitorEvent {
            outage: false,
            paused: true,
            from: start.to_string(),
            to: end.map(|at| at.to_string()),
            seconds: seconds(end.unwrap_or(period.end).since(start)),
            cause: "paused".to_owned(),
            fingerprint: None,
            handled_by: None,
        };
        (start, event)
    };
    Ok(current.chain(past).map(event).collect())
}
