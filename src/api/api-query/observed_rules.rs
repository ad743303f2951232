//! `/api/v1/observed/rules`: every declared rule with its state in the Prometheus replicas.

mod order;

use super::rule_audiences::{RuleAudience, is_within};
use axum::extract::State as AxumState;
use serde::{Deserialize, Serialize};
use std::{borrow::Cow, sync::Arc, time::Duration};
use watchkeep_access::Policy;
use watchkeep_admission::built_in::BuiltIn;
use watchkeep_base::clock::now;
use watchkeep_health::receivers::{AlertingRule, AudienceCache};
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    spec::{self, RoleName},
};
use watchkeep_observe::rules::{
    AlertLog, Fired, SeenAlert, SeenRule, SeenRules, State,
    log::FiredByRule,
    observed::{self, ExternalLabels},
};
use watchkeep_observe::single_flight::{FRESH, SingleFlight, Staleness};
use watchkeep_scope::Projects;
use watchkeep_store::StoreError;
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Query, ScopedDeps},
    lenient,
    list::{self, Page},
    router::GuardedRouter,
    routes,
};

const TIMEOUT: Duration = Duration::from_secs(5);
/// The most active alerts that are shown for one rule.
const MAX_ACTIVE: usize = 100;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(observed_rules))
}

/// One declared rule.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ObservedRule {
    /// Name of its rule-group.
    pub group: String,
    /// Its place in the group, from 0.
    pub index: usize,
    /// Name of the alert or of the recorded series.
    pub rule: String,
    /// Its pack's sentence for it, such as `Disk more than 90% full`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// `alerting` or `recording`.
    pub kind: String,
    /// The project of its group.
    pub project: String,
    /// Its label `severity`, the group's where it has none; may be empty.
    pub severity: String,
    /// `inactive`, `pending`, `firing`; `unknown` while no replica shows the rule; `disabled` for
    /// one that is not run.
    pub state: String,
    /// It is stored, but not evaluated.
    pub disabled: bool,
    /// `ok`, `err` or `unknown`.
    pub health: String,
    /// Why its last evaluation failed; may be empty.
    pub last_error: String,
    /// RFC 3339; none = never.
    pub last_evaluation: Option<String>,
    /// How long it took.
    pub evaluation_seconds: Option<f64>,
    /// Firing, then pending ones, at most 100.
    #[serde(deserialize_with = "lenient::unread")]
    active: Vec<ActiveAlert>,
    /// How many there are.
    pub n_active: usize,
    /// How often it fired today and the 6 days before (UTC).
    pub fired_7d: u64,
    /// How often it fired today and the 29 days before (UTC).
    pub fired_30d: u64,
    /// It fires often and briefly: at least ten times in 7 days, on average for less than 10
    /// minutes.
    pub noisy: bool,
    /// For a rule that came with Watchkeep: `original`, or `changed` by a user. None for all others.
    pub built_in: Option<String>,
    /// Titles of the receivers in `audiences`; empty = nobody; none for a recording rule.
    pub receivers_words: Option<String>,
    /// Who is notified, by the series that the rule watches in your projects: at most 50, the one that reaches nobody
    /// first.
    pub audiences: Vec<RuleAudience>,
    /// Only of a rule for all projects that is listed because it watches yours: its definition, as in a `rule-group`.
    /// You cannot read or change its group.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Object>)]
    #[serde(deserialize_with = "lenient::unread")]
    shared: Option<spec::Rule>,
    #[serde(skip)]
    alerting: Option<AlertingRule>,
    /// RFC 3339: when its group was changed.
    pub updated: String,
    /// Who changed it.
    pub by: String,
    /// The revision of its group, for `If-Match`.
    pub revision: String,
}

/// One pending or firing alert of a rule.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
struct ActiveAlert {
    labels: Labels,
    /// `pending` or `firing`.
    state: &'static str,
    /// RFC 3339: since when the condition holds.
    active_at: String,
    /// The value of the expression; none if it is not finite.
    value: Option<f64>,
    /// As in Alertmanager.
    fingerprint: String,
}

/// A page of rules.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ObservedRules {
    /// Items, total, facets.
    #[serde(flatten)]
    page: Page<ObservedRule>,
    /// When Prometheus responded; none when none did.
    as_of: Option<String>,
    /// Ids of the nodes whose Prometheus responded.
    replicas: Vec<String>,
}

watchkeep_web::list_query! {
    pub(crate) struct RuleQuery {
        /// Words that must all occur.
        q: Option<String>,
        /// `state` (worst first, the default), `name`, `group`, `project`, `severity` (worst first),
        /// `fired_7d`, `fired_30d`, `updated` or `last_evaluation`; a leading `-` reverses the order.
        sort: Option<String>,
        /// Comma-separated: `pending,firing`.
        state: Option<String>,
        /// Comma-separated: `ok,err`.
        health: Option<String>,
        /// Comma-separated: `critical,warning`.
        severity: Option<String>,
        /// `alerting` or `recording`.
        kind: Option<String>,
        /// Only this rule-group.
        group: Option<String>,
    }
}

/// The latest state of the rules in the replicas.
#[derive(Debug, Default)]
pub(crate) struct Observation {
    rules: SeenRules,
    fired: [FiredByRule; 2],
    as_of: Option<UnixMs>,
}

/// The last observation.
pub(crate) type Cache = SingleFlight<Observation>;

/// Declared rules with their state, merged over both replicas.
#[utoipa::path(get, path = "/api/v1/observed/rules", tag = "observed", params(RuleQuery),
    responses((status = 200, description = "One item per rule", body = ObservedRules)))]
async fn observed_rules(
    AxumState(state): AxumState<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: http::HeaderMap,
    Query(query): Query<RuleQuery>,
) -> Result<axum::Json<ObservedRules>, Problem> {
    let window = query.window()?;
    let staleness = Staleness::bounded(FRESH, &deps.unconfined_state());
    let observation = observe(&state, &deps, staleness).await?;
    let whole = deps.unconfined_state();
    let cache = state.cache::<AudienceCache>();
    let mut all = join(&deps.state(), &observation, &query, &deps.visible);
    all.extend(shared(&deps, &cache, &observation, &query).await);
    let facets = order::facets(&all, &query);
    let mut items: Vec<ObservedRule> =
        all.into_iter().filter(|rule| order::holds(rule, &query)).collect();
    order::sort(&mut items, query.sort.as_deref())?;
    let mut page = Page::cut(items, window);
    page.facets = facets;
    // All routes decide who is notified, also those that the client may not see.
    let audiences = cache.get(&deps.replicas(), &whole, alerting(&page.items)).await;
    let language = watchkeep_web::language::of_response(&headers);
    for item in &mut page.items {
        item.title = super::monitor_checks::rule_title(&whole, &item.group, item.index, language);
        let Some(all) = item.alerting.as_ref().and_then(|it| audiences.get(it)) else { continue };
        item.audiences = RuleAudience::list(&whole, all, &deps.visible);
        item.receivers_words = Some(RuleAudience::titles(&item.audiences));
    }
    Ok(axum::Json(ObservedRules {
        page,
        as_of: observation.as_of.map(|at| at.to_string()),
        replicas: observation.rules.responders.iter().map(ToString::to_string).collect(),
    }))
}

/// The state of the rules in the replicas.
pub(super) async fn observe(
    state: &AppState,
    deps: &Deps,
    staleness: Staleness,
) -> Result<Arc<Observation>, Problem> {
    let deps = deps.clone();
    state.cache::<Cache>().get(staleness, async move { fetch(&deps).await }).await
}

impl Observation {
    /// Rules with their alerts.
    pub(super) const fn rules(&self) -> &SeenRules {
        &self.rules
    }
}

async fn fetch(deps: &Deps) -> Result<Observation, Problem> {
    let state = deps.unconfined_state();
    let external = ExternalLabels::of(&state);
    let mut rules = observed::rules(&deps.replicas(), "", &external, TIMEOUT).await;
    for name in watchkeep_render::cross_target::Groups::evaluated(&state).names() {
        rules.reorder(name, state.spec::<spec::RuleGroup>(name).map_or(&[][..], |it| &it.rules));
    }
    let as_of = (!rules.responders.is_empty()).then(now);
    let fired = fired(deps).await?;
    Ok(Observation { rules, fired, as_of })
}

/// The firing counts of the last 7 and 30 days.
async fn fired(deps: &Deps) -> Result<[FiredByRule; 2], Problem> {
    let log = AlertLog::new(deps.store.clone());
    let read = move || Ok([log.fired(now(), 6)?, log.fired(now(), 29)?]);
    let read = tokio::task::spawn_blocking(read).await;
    read.map_err(|error| Problem::internal(error.to_string()))?
        .map_err(|error: StoreError| error.into())
}

fn alerting(items: &[ObservedRule]) -> Vec<AlertingRule> {
    items.iter().filter_map(|item| item.alerting.clone()).collect()
}

/// For a client that is confined to projects: the rules of all projects that watch series of its own.
async fn shared(
    deps: &Deps,
    cache: &AudienceCache,
    observation: &Observation,
    query: &RuleQuery,
) -> Vec<ObservedRule> {
    let (Some(names), whole) = (deps.visible.names(), deps.unconfined_state()) else {
        return Vec::new();
    };
    let scope = query.scope();
    let projects = Projects::only(names.iter().filter(|it| scope.holds(&whole.project_labels(it))));
    let mut items = Vec::new();
    for (object, group) in groups(&whole, query).filter(|(_, group)| group.project.is_empty()) {
        for item in items_of(object, group, observation, query, &projects) {
            // An error can quote the series of any project.
            let (last_error, by) = Default::default();
            let shared = Some(group.rules[item.index].clone());
            items.push(ObservedRule { last_error, by, shared, ..item });
        }
    }
    items.retain(|item| !item.disabled);
    let audiences = cache.get(&deps.replicas(), &whole, alerting(&items)).await;
    items.retain(|item| {
        let all = item.alerting.as_ref().and_then(|rule| audiences.get(rule));
        let watches = all.is_some_and(|all| all.iter().any(|it| is_within(it, &projects)));
        watches || item.n_active > 0 || item.fired_30d > 0
    });
    items
}

fn join(
    state: &DeclaredState,
    seen: &Observation,
    query: &RuleQuery,
    projects: &Projects,
) -> Vec<ObservedRule> {
    let scope = query.scope();
    let groups = groups(state, query);
    let within = groups.filter(|(_, group)| scope.holds(&state.project_labels(&group.project)));
    within.flat_map(|(object, group)| items_of(object, group, seen, query, projects)).collect()
}

fn groups<'s>(
    state: &'s DeclaredState,
    query: &'s RuleQuery,
) -> impl Iterator<Item = (&'s Resource, &'s spec::RuleGroup)> {
    let is_wanted =
        move |it: &&Resource| query.group.as_deref().is_none_or(|name| name == it.name.as_str());
    state.of(Kind::RuleGroup).filter(is_wanted).filter_map(|it| Some((it, it.spec()?)))
}

fn items_of(
    object: &Resource,
    group: &spec::RuleGroup,
    seen: &Observation,
    query: &RuleQuery,
    projects: &Projects,
) -> Vec<ObservedRule> {
    let rules = group.rules.iter().enumerate();
    let items = rules.map(|(index, rule)| item(object, group, index, rule, seen, projects));
    items.filter(|item| has_words(item, &group.rules[item.index], query)).collect()
}

fn has_words(item: &ObservedRule, rule: &spec::Rule, query: &RuleQuery) -> bool {
    let texts = [item.rule.as_str(), &item.group, &item.project, &item.severity, &rule.expr];
    let annotations = rule.annotations.values().map(String::as_str);
    list::matches_words(query.q.as_deref(), texts.into_iter().chain(annotations))
}

fn item(
    object: &Resource,
    spec: &spec::RuleGroup,
    index: usize,
    rule: &spec::Rule,
    observation: &Observation,
    projects: &Projects,
) -> ObservedRule {
    let name = rule.alert.as_deref().or(rule.record.as_deref()).unwrap_or_default();
    let group = object.name.as_str();
    // Prometheus has only the enabled rules, so count those for the position.
    let before = spec.rules.iter().take(index).filter(|rule| !rule.disabled).count();
    let seen = observation.rules.rule(group, before, name).filter(|_| !rule.disabled);
    let seen = seen.map(|seen| with_copies(seen, &observation.rules, group, spec));
    let seen = seen.as_deref();
    let absent = if rule.disabled { "disabled" } else { "unknown" };
    let key = (group.to_owned(), name.to_owned());
    // Such a group has alerts of other projects, too.
    let is_confined = !projects.is_all() && (spec.read_all_projects || spec.project.is_empty());
    let fired = observation.fired.each_ref().map(|by_rule| by_rule.get(&key));
    let [fired_7d, fired_30d]: [u64; 2] = fired.map(|fired| {
        let times = fired.into_iter().flat_map(|it| it.by_project(&spec.project));
        times.filter(|(name, _)| !is_confined || projects.holds(name)).map(|it| it.1).sum()
    });
    let severity = rule.labels.get("severity").or_else(|| spec.labels.get("severity"));
    let is_visible = |alert: &SeenAlert| !is_confined || projects.holds_labels(&alert.labels);
    let state = |seen: &SeenRule| {
        let visible = seen.active.values().filter(|alert| is_visible(alert));
        visible.map(|alert| alert.state).max().unwrap_or(State::Inactive).as_str()
    };
    ObservedRule {
        group: group.to_owned(),
        index,
        rule: name.to_owned(),
        title: None,
        kind: if rule.alert.is_some() { "alerting" } else { "recording" }.into(),
        project: spec.project.clone(),
        severity: severity.cloned().unwrap_or_default(),
        state: seen.map_or(absent, state).into(),
        disabled: rule.disabled,
        health: seen.map(|it| it.health).unwrap_or_default().as_str().to_owned(),
        last_error: seen.map_or_else(String::new, |seen| seen.last_error.clone()),
        last_evaluation: seen.and_then(|seen| seen.last_evaluation).map(|at| at.to_string()),
        evaluation_seconds: seen
            .filter(|seen| seen.last_evaluation.is_some())
            .map(|seen| seen.evaluation_seconds),
        active: seen.map_or_else(Vec::new, |seen| active(seen, is_visible)),
        n_active: seen.map_or(0, |seen| seen.active.values().filter(|it| is_visible(it)).count()),
        fired_7d,
        fired_30d,
        noisy: !is_confined && fired[0].is_some_and(is_noisy),
        built_in: BuiltIn::of(group, rule).map(|it| it.as_str().into()),
        receivers_words: None,
        audiences: Vec::new(),
        shared: None,
        alerting: AlertingRule::of(spec, rule),
        updated: object.updated.to_string(),
        by: object.by.clone(),
        revision: object.revision.to_string(),
    }
}

/// A rule with the alerts of its copies for `alert_after`, which are rendered after the declared rules.
fn with_copies<'r>(
    rule: &'r SeenRule,
    all: &SeenRules,
    group: &str,
    spec: &spec::RuleGroup,
) -> Cow<'r, SeenRule> {
    let n_declared = spec.rules.iter().filter(|rule| !rule.disabled).count();
    let copies = all.groups.get(group).into_iter().flat_map(|it| it.rules.iter().skip(n_declared));
    let mut rule = Cow::Borrowed(rule);
    for copy in copies {
        if copy.name == rule.name {
            rule.to_mut().active.extend(copy.active.clone());
        }
    }
    rule
}

fn is_noisy(week: &Fired) -> bool {
    const OFTEN: u64 = 10;
    const SHORT_MS: u64 = 600_000;
    week.times >= OFTEN && week.ended > 0 && week.lasted_ms / week.ended < SHORT_MS
}

fn active(seen: &SeenRule, is_visible: impl Fn(&SeenAlert) -> bool) -> Vec<ActiveAlert> {
    let mut alerts: Vec<_> = seen.active.iter().filter(|(_, alert)| is_visible(alert)).collect();
    let worst_and_oldest = |alert: &SeenAlert| (alert.state != State::Firing, alert.active_at);
    alerts.sort_by_key(|(fingerprint, alert)| (worst_and_oldest(alert), **fingerprint));
    let shown = alerts.into_iter().take(MAX_ACTIVE);
    shown
        .map(|(fingerprint, alert)| ActiveAlert {
            labels: alert.labels.clone(),
            state: alert.state.as_str(),
            active_at: alert.active_at.to_string(),
            value: alert.value,
            fingerprint: fingerprint.to_string(),
        })
        .collect()
}
