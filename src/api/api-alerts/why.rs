//! `/api/v1/alerts/why`: explains why an alert was or was not notified at some time.

use serde::{Deserialize, Serialize};
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::why::{self, Evidence, KEPT_MS, SKEW_MS, Verdict};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, label::Labels, spec::RoleName,
};
use watchkeep_notify::{
    receipt,
    record::{delivery::DeliveryId, episode::Episode, handling},
};
use watchkeep_observe::rules::{AlertLog, Filter, State, Transition, track::TrackedAlert};
use watchkeep_replica as replica;
use watchkeep_scope::access::DIMENSIONS;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    open::Open,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

/// The most state changes that are read; older ones count as unknown.
const MAX_TRANSITIONS: usize = 5_000;
/// The most receipts that are read for one alert.
const MAX_RECEIPTS: usize = 100;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(alert_why))
}

/// One alert and one instant.
#[derive(Debug, Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct WhyQuestion {
    /// Enough of the alert's labels to tell it from others. If several match, the one that was firing is meant.
    /// A scope of several projects needs `project`.
    #[serde(default)]
    labels: Labels,
    /// RFC 3339; none = now.
    #[serde(default)]
    at: Option<String>,
}

/// The path of an alert, stage by stage.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct WhyAnswer {
    /// The requested instant, RFC 3339.
    pub at: String,
    /// The alert that is meant, with all that is known of its labels.
    pub labels: Labels,
    /// Alertmanager's fingerprint; none where no such alert is remembered.
    pub fingerprint: Option<String>,
    /// Whether anybody was notified; none = that is no longer known.
    pub notified: Option<bool>,
    /// In the order in which an alert passes them.
    pub steps: Vec<WhyStep>,
}

/// One stage.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct WhyStep {
    /// `rule`, `rule_dependency`, `rule_disabled`, `rule_missing`, `rule_unnamed`; `fired`, `pending`, `over`, `quiet`,
    /// `forgotten`; `ended_recovered`, `ended_gone`, `ended_unmatched`, `ended_removed`, `ended_paused`, `ended_changed`, `ended_replaced`,
    /// `open_no_data`, `open_ending`;
    /// `silenced`, `maintenance`, `inhibited`, `parent_down`; `route`, `nobody`, `muted`, `outside`; `acknowledged`;
    /// `delivered`, `merged`, `attempt_failed`, `failed`, `limited`, `quiet_hours`, `waiting`; `grouping`, `too_short`,
    /// `unwatched`, `no_data`, `outside_alertmanager`, `unexplained`; `nothing_sent`,
    /// `sent_forgotten`; `changed`.
    pub what: String,
    /// `passed`, `stopped`, or `unknown`.
    #[schema(value_type = String)]
    pub verdict: Open<WhyVerdict>,
    /// RFC 3339: since when, where that is known.
    pub at: Option<String>,
    /// Whom or what it is about; may be empty. `?` is something that you may not see.
    pub name: String,
    /// Details; may be empty.
    pub more: String,
    /// English.
    pub words: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum WhyVerdict {
    Passed,
    Stopped,
    Unknown,
}

/// Why an alert was or was not notified at some time, from the stored history of alert states, silences, routes and
/// receipts.
#[utoipa::path(post, path = "/api/v1/alerts/why", tag = "alerts", request_body = WhyQuestion,
    responses((status = 200, description = "One explanation, in order", body = WhyAnswer)))]
async fn alert_why(
    ScopedDeps(deps): ScopedDeps,
    Json(mut request): Json<WhyQuestion>,
) -> Result<axum::Json<WhyAnswer>, Problem> {
    let only = deps.visible.names().filter(|names| names.len() == 1);
    if let Some(project) = only.and_then(|names| names.first().cloned()) {
        request.labels.entry("project".to_owned()).or_insert(project);
    }
    if !deps.visible.holds_labels(&request.labels) {
        return Err(Problem::forbidden(
            "`labels` must name a `project` in your scope: add project=NAME",
        ));
    }
    let now = now();
    let at = match request.at.as_deref().filter(|text| !text.is_empty()) {
        None => now,
        Some(text) => UnixMs::parse(text)
            .map_err(|_| Problem::malformed("`at` must be an instant like 2026-01-31T15:00:00Z"))?,
    };
    let reading = deps.clone();
    let result =
        tokio::task::spawn_blocking(move || explain(&reading, request.labels, at, now)).await;
    result.map_err(|error| Problem::internal(error.to_string()))?.map(axum::Json)
}

/// Reads all stored evidence. Blocking.
fn explain(
    deps: &Deps,
    mut requested: Labels,
    at: UnixMs,
    now: UnixMs,
) -> Result<WhyAnswer, Problem> {
    // All routes decide who is notified, including those that the client may not see.
    let state = deps.unconfined_state();
    let visible = deps.state();
    if !deps.visible.is_all() {
        // Another project's dimensions would reveal who is notified there.
        requested.retain(|name, _| name == "project" || !DIMENSIONS.contains(&name.as_str()));
    }
    let log = AlertLog::new(deps.store.clone());
    let table = log.active()?;
    let (mut history, since) = history(deps, at, now)?;
    // An alert that has fired for long began before this page of the history.
    history.extend(
        table.iter().filter(|(_, it)| it.since <= at).map(|(id, it)| it.last_transition(*id)),
    );
    // Without a time, the request is about its last firing.
    if let Some(end) = why::last_end(&history, &requested).filter(|_| at == now) {
        return explain(deps, end.labels.clone(), UnixMs(end.at.0.saturating_sub(1)), now);
    }
    let matched = why::find_alert(&history, &requested).map(|it| it.labels.clone());
    let is_known = matched.is_some();
    let episode = if is_known { None } else { last_notified(deps, &requested)? };
    let end = episode.as_ref().and_then(|it| it.span.ends_at);
    if let Some(end) = end.filter(|end| at == now && *end <= now) {
        return explain(deps, requested, UnixMs(end.0.saturating_sub(1)), now);
    }
    let fingerprint = episode.as_ref().map(|it| it.alert.fingerprint);
    let labels = (matched.or(episode.map(|it| it.alert.labels)))
        .unwrap_or_else(|| as_prometheus_sends(&state, requested));
    let fingerprint = fingerprint.unwrap_or_else(|| Fingerprint::of(&labels));
    let episodes = notifier::of(deps).episodes(fingerprint)?;
    let of_episodes = episodes.iter().filter_map(|it| Some((it.span.ends_at?, it.end_reason)));
    let of_episodes = of_episodes.filter(|(end, _)| !is_known && *end >= at).min();
    let end = next_end(&log, fingerprint, at)?.map(|it| (it.at, it.reason)).or(of_episodes);
    let ended = end.map(|(at, _)| at);
    let receipts = receipts_until(deps, fingerprint, ended)?;
    let actions = handling::read(&deps.store, fingerprint)?.map(|(_, handling)| handling.done);
    let evidence = Evidence {
        labels: &labels,
        at,
        now,
        state: &state,
        visible: if deps.visible.is_all() { &state } else { &visible },
        history: &history,
        since,
        ended,
        end_reason: end.and_then(|(_, reason)| reason),
        no_data: table.get(&fingerprint).is_some_and(|it| it.no_data),
        is_ending: table.get(&fingerprint).is_some_and(TrackedAlert::is_ending),
        has_alertmanager: !replica::candidates(&deps.replicas(), "alertmanager").is_empty(),
        episodes: &episodes,
        receipts: &receipts,
        actions: &actions.unwrap_or_default(),
    };
    let why = why::explain(&evidence).map_err(|error| Problem::internal(error.to_string()))?;
    let is_known = is_known || !episodes.is_empty();
    Ok(WhyAnswer {
        at: at.to_string(),
        fingerprint: is_known.then(|| fingerprint.to_string()),
        labels,
        notified: why.notified,
        steps: why.steps.into_iter().map(WhyStep::from).collect(),
    })
}

/// The alert's receipts, and those that they were merged into, which may be later or may not name the alert.
fn receipts_until(
    deps: &Deps,
    alert: Fingerprint,
    end: Option<UnixMs>,
) -> Result<Vec<receipt::Receipt>, Problem> {
    let before = end.map(|end| DeliveryId::new(UnixMs(end.0.saturating_add(SKEW_MS)), u128::MAX));
    let mut receipts = notifier::alert_receipts(deps, alert, before, MAX_RECEIPTS)?;
    let mut wanted: Vec<_> = receipts.iter().filter_map(|it| it.merged_into).collect();
    while let Some(id) = wanted.pop() {
        if receipts.iter().all(|it| it.id != id)
            && let Some(other) = notifier::of(deps).receipt(id)?
        {
            wanted.extend(other.merged_into);
            receipts.push(other);
        }
    }
    Ok(receipts.into_iter().map(|it| it.masked(&deps.visible)).collect())
}

/// The labels that an alert would have, if it fired.
fn as_prometheus_sends(state: &DeclaredState, mut labels: Labels) -> Labels {
    let project = labels.get("project").cloned().unwrap_or_default();
    for (name, value) in state.project_labels(&project) {
        labels.entry(name).or_insert(value);
    }
    labels.entry("cluster".to_owned()).or_insert_with(|| state.meta.name.clone());
    labels
}

/// The first end of this alert after `at`.
fn next_end(log: &AlertLog, alert: Fingerprint, at: UnixMs) -> Result<Option<Transition>, Problem> {
    let later = Filter {
        from: Some(UnixMs(at.0.saturating_add(1))),
        fingerprint: Some(alert),
        states: vec![State::Resolved],
        ..Filter::default()
    };
    Ok(log
        .page(&later, None, usize::MAX)?
        .0
        .into_iter()
        .map(|it| it.transition)
        .min_by_key(|it| it.at))
}

/// The latest episode of the last notified alert with these labels. It finds alerts from outside, which the history lacks.
fn last_notified(deps: &Deps, labels: &Labels) -> Result<Option<Episode>, Problem> {
    let labels = labels.clone();
    let projects = deps.visible.names();
    let filter = receipt::Filter { labels, projects, ..receipt::Filter::default() };
    let receipts = notifier::of(deps).receipts(&filter, None, 1)?.receipts;
    let mut alerts = receipts.iter().flat_map(|receipt| &receipt.alerts);
    let Some(alert) = alerts.find(|alert| filter.matches_alert(alert)) else { return Ok(None) };
    Ok(notifier::of(deps).episodes(alert.fingerprint)?.into_iter().next())
}

/// Changes of alert states until `at`, newest first, and from when on they are complete.
fn history(deps: &Deps, at: UnixMs, now: UnixMs) -> Result<(Vec<Transition>, UnixMs), Problem> {
    let to = Some(UnixMs(at.0.saturating_add(1)));
    let filter = Filter { to, projects: deps.visible.names(), ..Filter::default() };
    let log = AlertLog::new(deps.store.clone());
    let (mut entries, more) = log.page(&filter, None, MAX_TRANSITIONS)?;
    let retained_since =
        UnixMs(now.0.saturating_sub(KEPT_MS)).max(deps.unconfined_state().meta.formed);
    let oldest = entries.last().filter(|_| more).map(|entry| entry.transition.at);
    let since = oldest.unwrap_or_default().max(retained_since);
    if !deps.visible.is_all() {
        // An alert of another project may have held this one back. It is not named.
        entries.extend(log.page(&Filter { projects: None, ..filter }, None, MAX_TRANSITIONS)?.0);
    }
    Ok((entries.into_iter().map(|entry| entry.transition).collect(), since))
}

impl From<why::Step> for WhyStep {
    fn from(step: why::Step) -> Self {
        let verdict = match step.verdict {
            Verdict::Passed => WhyVerdict::Passed,
            Verdict::Stopped => WhyVerdict::Stopped,
            Verdict::Unknown => WhyVerdict::Unknown,
        };
        Self {
            what: step.what.into(),
            verdict: verdict.into(),
            words: step.text(),
            at: step.at.map(|at| at.to_string()),
            name: step.name,
            more: step.detail,
        }
    }
}
