//! `/api/v1/alert-history`: changes of alert states, kept in the store and searchable.

use super::alerts::monitor::{AlertMonitor, Monitors};
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::Policy;
use watchkeep_health::firings::handler_of;
use watchkeep_model::{UnixMs, fingerprint::Fingerprint, label::Labels, spec::RoleName};
use watchkeep_notify::record::handling;
use watchkeep_observe::rules::{AlertLog, Entry, EntryId, Filter, Firing, State};
use watchkeep_store::StoreError;
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Query, ScopedDeps},
    list::{self, Scope},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(alert_history))
}

/// One change of an alert's state.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct AlertChange {
    /// Its place in the history.
    id: String,
    /// RFC 3339: the evaluation that caused it.
    at: String,
    /// As in Alertmanager.
    fingerprint: String,
    /// Name of the rule-group.
    group: String,
    /// Name of the alert.
    alert: String,
    /// For `resolved`: what was wrong, such as `Checkout is down`; only for rules of packs and of Watchkeep itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    title: Option<String>,
    /// The label `project`; may be empty.
    project: String,
    /// The monitor that it is about, if that still exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    monitor: Option<AlertMonitor>,
    labels: Labels,
    /// `inactive`, `pending` or `firing`.
    from_state: &'static str,
    /// `pending`, `firing`, `resolved`, or `inactive` for a pending alert that cleared.
    state: &'static str,
    /// The value of the expression; none if it is unknown or not finite.
    value: Option<f64>,
    /// For `resolved`: when it began to fire, RFC 3339, if the history still has that.
    #[serde(skip_serializing_if = "Option::is_none")]
    started: Option<String>,
    /// For `resolved`: its first failed check, RFC 3339, if that was before `started`.
    #[serde(skip_serializing_if = "Option::is_none")]
    failing_since: Option<String>,
    /// For `resolved`, if known: `recovered`, `replaced`, `removed`, `changed`, `paused`, `gone` or `unmatched`.
    #[serde(skip_serializing_if = "Option::is_none")]
    end_reason: Option<&'static str>,
    /// For `resolved`: the last person who acknowledged it or was assigned to it.
    #[serde(skip_serializing_if = "Option::is_none")]
    handled_by: Option<String>,
}

/// A page of changes.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct AlertHistory {
    /// Newest first.
    items: Vec<AlertChange>,
    /// Give it as `before` for the next page; none = the end.
    next: Option<String>,
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct HistoryQuery {
    /// RFC 3339: no earlier.
    from: Option<String>,
    /// RFC 3339: earlier than this.
    to: Option<String>,
    /// Only rules of this group.
    group: Option<String>,
    /// Only rules of this name.
    alert: Option<String>,
    /// Only this department.
    department: Option<String>,
    /// Only this project.
    project: Option<String>,
    /// Only projects of this owner.
    owner: Option<String>,
    /// Only this environment.
    environment: Option<String>,
    /// Only this alert.
    fingerprint: Option<String>,
    /// Comma-separated: into `pending`, `firing`, `resolved`, `inactive`.
    state: Option<String>,
    /// Words that must all occur in group or labels.
    q: Option<String>,
    /// Items per page, 1 to 1000; default 50.
    #[param(value_type = Option<u32>)]
    limit: Option<String>,
    /// `next` of the previous page.
    before: Option<String>,
    /// `strong`: the response reflects all writes that were completed before the request.
    consistency: Option<String>,
}

/// Changes of alert states, newest first. Kept for 30 days, and at most 50,000 of them.
#[utoipa::path(get, path = "/api/v1/alert-history", tag = "alerts", params(HistoryQuery),
    responses((status = 200, description = "One page", body = AlertHistory)))]
async fn alert_history(
    headers: HeaderMap,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<HistoryQuery>,
) -> Result<axum::Json<AlertHistory>, Problem> {
    let (_, limit) = list::window(query.limit.as_deref(), None)?;
    let before: Option<EntryId> = parse_optional("before", query.before.as_deref(), str::parse)?;
    let filter = Filter { projects: deps.visible.names(), ..filter(query)? };
    let monitors = Monitors::current(&deps, &headers).await?;
    let page = off_runtime(move || page(&deps, &monitors, &filter, before, limit)).await??;
    Ok(axum::Json(page))
}

fn page(
    deps: &Deps,
    monitors: &Monitors,
    filter: &Filter,
    before: Option<EntryId>,
    limit: usize,
) -> Result<AlertHistory, StoreError> {
    let log = AlertLog::new(deps.store.clone());
    let (entries, more) = log.page(filter, before, limit)?;
    let next = entries.last().filter(|_| more).map(|entry| entry.id.to_string());
    let firings = ended_firings(&log, &entries)?;
    let item = |entry: Entry| -> Result<AlertChange, StoreError> {
        let it = &entry.transition;
        let firing = firings.get(&(it.fingerprint, it.at)).filter(|_| it.to == State::Resolved);
        let monitor = monitors.of_alert(&it.labels);
        let Some((firing, has_start)) = firing else {
            return Ok(AlertChange { monitor, ..entry.into() });
        };
        let episodes = notifier::of(deps).episodes(it.fingerprint)?;
        let episode = episodes.iter().find(|episode| {
            episode.span.starts_at <= it.at
                && episode.span.ends_at.is_none_or(|end| end >= firing.from)
        });
        let actions = handling::read(&deps.store, firing.fingerprint)?.map(|(_, it)| it.done);
        Ok(AlertChange {
            monitor,
            title: monitors.past_title(&firing.labels, episode),
            failing_since: firing.pending_since.map(|at| at.to_string()),
            started: has_start.then(|| firing.from.to_string()),
            handled_by: handler_of(&actions.unwrap_or_default(), firing),
            ..entry.into()
        })
    };
    Ok(AlertHistory { items: entries.into_iter().map(item).collect::<Result<_, _>>()?, next })
}

/// The firings that the entries end, by fingerprint and end time, each with whether its start is still known.
type EndedFirings = BTreeMap<(Fingerprint, UnixMs), (Firing, bool)>;

fn ended_firings(log: &AlertLog, entries: &[Entry]) -> Result<EndedFirings, StoreError> {
    let ends = entries.iter().map(|entry| &entry.transition).filter(|it| it.to == State::Resolved);
    let Some(first) = ends.clone().map(|it| it.at).min() else { return Ok(BTreeMap::new()) };
    let since = UnixMs(first.0.saturating_sub(1));
    let alerts = ends.map(|it| &it.labels).collect::<BTreeSet<_>>();
    let firings = log.firings(since, |labels| alerts.contains(labels))?.into_iter();
    let ended = firings.filter_map(|it| {
        let has_start = it.from != since;
        Some(((it.fingerprint, it.to?), (it, has_start)))
    });
    Ok(ended.collect())
}

fn filter(query: HistoryQuery) -> Result<Filter, Problem> {
    let state = |text: &str| {
        [State::Inactive, State::Pending, State::Firing, State::Resolved]
            .into_iter()
            .find(|state| state.as_str() == text)
            .ok_or("no state")
    };
    let scope = Scope {
        department: query.department,
        project: query.project,
        owner: query.owner,
        environment: query.environment,
    };
    let states = query.state.as_deref().unwrap_or_default();
    let states = states.split(',').filter(|text| !text.is_empty());
    Ok(Filter {
        from: parse_optional("from", query.from.as_deref(), UnixMs::parse)?,
        to: parse_optional("to", query.to.as_deref(), UnixMs::parse)?,
        fingerprint: parse_optional("fingerprint", query.fingerprint.as_deref(), str::parse)?,
        states: states
            .map(|text| parse_optional("state", Some(text), state))
            .filter_map(Result::transpose)
            .collect::<Result<_, _>>()?,
        group: query.group,
        alert: query.alert,
        labels: scope.labels(),
        projects: None,
        words: query
            .q
            .unwrap_or_default()
            .to_lowercase()
            .split_whitespace()
            .map(ToOwned::to_owned)
            .collect(),
    })
}

fn parse_optional<T, E>(
    name: &str,
    text: Option<&str>,
    read: impl Fn(&str) -> Result<T, E>,
) -> Result<Option<T>, Problem> {
    let read = |text: &str| {
        read(text).map_err(|_| Problem::bad_query(format!("`{name}` is not one: {text:.100}")))
    };
    text.filter(|text| !text.is_empty()).map(read).transpose()
}

impl From<Entry> for AlertChange {
    fn from(entry: Entry) -> Self {
        let id = entry.id.to_string();
        let it = entry.transition;
        let label = |name: &str| it.labels.get(name).cloned().unwrap_or_default();
        Self {
            id,
            at: it.at.to_string(),
            fingerprint: it.fingerprint.to_string(),
            alert: label("alertname"),
            project: label("project"),
            group: it.group,
            from_state: it.from.as_str(),
            state: it.to.as_str(),
            value: it.value,
            started: None,
            failing_since: None,
            title: None,
            end_reason: it.reason.map(|it| it.as_str()),
            handled_by: None,
            monitor: None,
            labels: it.labels,
        }
    }
}
