//! The monitors that are down now: why, since when, and who is handling it.

use super::{
    behind::Behind,
    observe,
    response::{optional, reason},
    visible,
};
use axum::{Json, extract::State};
use http::HeaderMap;
use serde::Serialize;
use std::collections::HashMap;
use watchkeep_access::Policy;
use watchkeep_api_alerts::{
    alerts,
    handling::{Acknowledged, assignees},
};
use watchkeep_base::clock::now;
use watchkeep_health::{
    alert::{AlertState, KnownAlert},
    alert_text::AlertTexts,
    monitor::{State as MonitorState, Status, history::History},
};
use watchkeep_model::spec::RoleName;
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Query, ScopedDeps},
    language,
    list::Page,
    router::GuardedRouter,
    routes,
};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(list_outages))
}

watchkeep_web::list_query! {
    struct OutageQuery {}
}

/// A page of the monitors that are down.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct CurrentOutages {
    /// Items and total.
    #[serde(flatten)]
    page: Page<CurrentOutage>,
}

/// A monitor that is down.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct CurrentOutage {
    /// The monitor's id.
    id: String,
    title: String,
    /// Empty if it belongs to none.
    project: String,
    /// What its checks say, in the language of the request.
    reason: String,
    /// RFC 3339: its first failed check. Among very many or old outages, that of its alert; none without one.
    since: Option<String>,
    /// Who has acknowledged its worst alert; none = nobody.
    acknowledged: Option<Acknowledged>,
    /// The fingerprints of its alerts.
    alerts: Vec<String>,
    /// Title of the monitor that it depends on, if that is down too.
    behind: Option<String>,
    /// How many monitors are behind it in that way.
    n_behind: usize,
}

/// The monitors that are down. Projects take turns, so that one with many hides no other.
#[utoipa::path(get, path = "/api/v1/outages", tag = "observed", params(OutageQuery),
    responses((status = 200, description = "One item per monitor", body = CurrentOutages)))]
async fn list_outages(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Query(query): Query<OutageQuery>,
) -> Result<Json<CurrentOutages>, Problem> {
    let window = query.window()?;
    let strong = query.consistency.as_deref() == Some("strong");
    let (observation, alerts) =
        tokio::join!(observe(&state, &deps), alerts::all_alerts(&state, &deps, strong));
    let observation = observation?;
    let alerts = alerts.ok();
    let alerts = alerts.as_ref().map(|all| &all.alerts[..]);
    let statuses = visible(&deps, &query.scope(), observation.statuses(alerts, now()));
    let declared = deps.unconfined_state();
    let replicas = deps.replicas();
    let behind = Behind::among(&statuses, &declared);
    let page = Page::cut(down_in_turns(statuses, &behind), window);

    let history = History { replicas: &replicas, state: &declared, catalog: &observation.catalog };
    let starts = optional(Box::pin(history.down_since(&page.items, now()))).await;
    let handlers = handlers(&deps, &page.items)?;
    let texts = AlertTexts::of(&declared);
    let language = language::of_response(&headers);
    let page = page.map(|status| {
        let ranked = acknowledged_first(&status.alerts, |it| handlers.contains_key(it));
        let monitor = &status.entry.monitor;
        let alert = worst_alert(&ranked);
        let measured = starts.get(&monitor.id).map(ToString::to_string);
        CurrentOutage {
            id: monitor.id.clone(),
            title: monitor.title.clone(),
            project: monitor.project().to_owned(),
            reason: reason(&deps, &status, &texts, language),
            since: measured.or_else(|| alert.map(KnownAlert::since)),
            acknowledged: alert.and_then(|it| handlers.get(&it.fingerprint)).cloned(),
            alerts: status.alerts.iter().map(|it| it.fingerprint.clone()).collect(),
            behind: behind.parent(&monitor.id).map(|it| it.title.clone()),
            n_behind: behind.count(&monitor.id),
        }
    });
    Ok(Json(CurrentOutages { page }))
}

/// Who has acknowledged the alerts of these monitors, by fingerprint.
pub(super) fn handlers(
    deps: &Deps,
    statuses: &[Status<'_>],
) -> Result<HashMap<String, Acknowledged>, Problem> {
    let alerts: Vec<&KnownAlert> = statuses.iter().flat_map(|it| &it.alerts).copied().collect();
    assignees(deps, &alerts)
}

/// Within each severity: several alerts can report one outage, and whoever acknowledges one of them handles it.
pub(super) fn acknowledged_first<'o>(
    worst_first: &[&'o KnownAlert],
    is_acknowledged: impl Fn(&str) -> bool,
) -> Vec<&'o KnownAlert> {
    let mut alerts = worst_first.to_vec();
    for peers in alerts.chunk_by_mut(|a, b| a.severity == b.severity) {
        peers.sort_by_key(|alert| !is_acknowledged(&alert.fingerprint));
    }
    alerts
}

/// The alert that the monitor's page offers to acknowledge, or else a suppressed or pending one.
fn worst_alert<'o>(alerts: &[&'o KnownAlert]) -> Option<&'o KnownAlert> {
    alerts.iter().copied().min_by_key(|alert| alert.state != AlertState::Firing)
}

/// The first monitor of each project, then the second of each. Within a project, those behind a parent come last.
fn down_in_turns<'o>(mut all: Vec<Status<'o>>, behind: &Behind<'_>) -> Vec<Status<'o>> {
    all.retain(|status| status.state() == MonitorState::Down);
    all.sort_by_cached_key(|status| behind.parent(&status.entry.monitor.id).is_some());
    let mut counts: HashMap<&str, usize> = HashMap::new();
    let mut turns = Vec::new();
    for status in all {
        let count = counts.entry(status.entry.monitor.project()).or_default();
        *count += 1;
        turns.push((*count, status));
    }
    turns.sort_by_key(|(turn, _)| *turn);
    turns.into_iter().map(|(_, status)| status).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_is_handled_through_any_of_its_worst_alerts_but_not_a_lesser_one() {
        let alerts =
            [("a", "critical"), ("b", "critical"), ("c", "warning")].map(|(id, severity)| {
                KnownAlert {
                    fingerprint: id.to_owned(),
                    severity: severity.to_owned(),
                    ..KnownAlert::default()
                }
            });
        for (acknowledged, shown) in [("a", "a"), ("b", "b"), ("c", "a")] {
            let ranked = acknowledged_first(&alerts.each_ref(), |it| it == acknowledged);
            assert_eq!(worst_alert(&ranked).unwrap().fingerprint, shown);
        }
    }
}
