//! `GET /api/v1/monitors/{id}/checks`: the alerting rules that watch a monitor, with their thresholds.

use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, time::Duration};
use watchkeep_access::Policy;
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op},
    monitor::{self, IDENTITY, Monitor},
    spec::{RoleName, Rule, RuleGroup},
};
use watchkeep_observe::prometheus::{self, QueryRequest};
use watchkeep_render::thresholds::{AlertRule, Override, Thresholds};
use watchkeep_scope::Projects;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

const TIMEOUT: Duration = Duration::from_secs(5);
/// The label of objects that a pack declared.
const PACK: &str = "pack";
const MACHINE_PACK: &str = "node";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(monitor_checks))
}

/// An alerting rule as it applies to one monitor.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct MonitorCheck {
    /// Name of the alert.
    alert: String,
    /// Name of the rule group.
    group: String,
    /// The rule's own expression.
    expr: String,
    /// May be empty.
    severity: String,
    /// How long the condition must hold: the check's `alert_after`, else the rule's `for`.
    #[serde(rename = "for")]
    for_: Option<String>,
    /// `<`, `<=`, `>` or `>=`; none if the rule has no number to replace.
    op: Option<&'static str>,
    /// The rule's own number.
    default: Option<f64>,
    /// The number for this monitor, apart from the parts that have their own; none with `never`.
    value: Option<f64>,
    /// The alert is switched off for this monitor, apart from the parts that have their own threshold.
    never: bool,
    /// The thresholds that apply, in the order in which they are tried.
    thresholds: Vec<CheckThreshold>,
}

/// A threshold that applies to a monitor, or to a part of it.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct CheckThreshold {
    /// Name of the object; none if the caller may not see it.
    name: Option<String>,
    /// None = it is for all projects.
    project: Option<String>,
    /// How many monitors it names; 0 = it is for all.
    n_monitors: usize,
    /// The part of the monitor that it is for: `mountpoint="/data"`. Empty = all of it.
    matchers: Vec<String>,
    /// None = never.
    value: Option<f64>,
}

/// The alerting rules that watch a monitor: those of its pack, and those that read metrics which it has.
#[utoipa::path(get, path = "/api/v1/monitors/{id}/checks", tag = "rules",
    params(("id" = String, Path, description = "Id of the monitor")),
    responses((status = 200, description = "By group, in the order of the rules", body = Vec<MonitorCheck>)))]
async fn monitor_checks(
    ScopedDeps(deps): ScopedDeps,
    Path(id): Path<String>,
) -> Result<axum::Json<Vec<MonitorCheck>>, Problem> {
    let state = deps.whole();
    let found = blocking({
        let (state, id) = (state.clone(), id.clone());
        move || monitor::all(&state).iter().find(|monitor| monitor.id == id).cloned()
    });
    let Some(monitor) = found.await?.filter(|it| deps.seen.holds(it.project())) else {
        let shown: String = id.chars().take(80).collect();
        return Err(Problem::missing(format!("monitor `{shown}`")));
    };
    let metrics = metrics(&deps, &monitor).await;
    let seen = deps.seen.clone();
    blocking(move || axum::Json(checks(&state, &monitor, &metrics, &seen))).await
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Problem> {
    tokio::task::spawn_blocking(work).await.map_err(|error| Problem::internal(error.to_string()))
}

/// The metrics that a monitor had in the last hour. Without Prometheus only `up` is known.
async fn metrics(deps: &Deps, monitor: &Monitor) -> BTreeSet<String> {
    #[derive(Deserialize)]
    struct Vector {
        result: Vec<Sample>,
    }
    #[derive(Deserialize)]
    struct Sample {
        metric: Labels,
    }
    let matchers =
        IDENTITY.map(|name| Matcher::new(name, Op::Equal, monitor.label(name)).to_string());
    let query = format!("group by (__name__) (last_over_time({{{}}}[1h]))", matchers.join(","));
    let request = QueryRequest::post("/api/v1/query", &[("query", &query)]);
    let response = prometheus::first::<Vector>(&deps.replicas(), &request, TIMEOUT).await;
    let samples =
        response.into_iter().filter_map(|(_, response)| response.data).flat_map(|it| it.result);
    let names = samples.filter_map(|mut sample| sample.metric.remove("__name__"));
    names.chain(["up".to_owned()]).collect()
}

fn checks(
    state: &DeclaredState,
    monitor: &Monitor,
    metrics: &BTreeSet<String>,
    seen: &Projects,
) -> Vec<MonitorCheck> {
    let thresholds = Thresholds::of(state);
    let source = state.get(monitor.source.kind, monitor.source.name.as_str());
    let pack = source.and_then(|it| it.labels.get(PACK)).map(String::as_str);
    let pack = pack.or(monitor.is_machine().then_some(MACHINE_PACK));
    let mut checks = Vec::new();
    for object in state.of(Kind::RuleGroup) {
        let Ok(group) = object.spec_as::<RuleGroup>() else { continue };
        // A monitor that is new or down has no metrics yet, but the rules of its pack are meant for it.
        let is_of_pack = pack.is_some() && object.labels.get(PACK).map(String::as_str) == pack;
        for rule in group.rules.iter().filter(|rule| !rule.disabled) {
            let Some(parsed) = AlertRule::new(state, &group, rule) else { continue };
            if parsed.watches(monitor, &|name| is_of_pack || metrics.contains(name)) {
                let mut check = MonitorCheck::new(object, &group, rule, &parsed);
                check.for_ = thresholds.delay(&parsed, monitor).map(str::to_owned).or(check.for_);
                check.add(thresholds.of_monitor(&parsed, monitor), seen);
                checks.push(check);
            }
        }
    }
    checks
}

impl MonitorCheck {
    fn new(object: &Resource, group: &RuleGroup, rule: &Rule, parsed: &AlertRule) -> Self {
        let comparison = parsed.comparison();
        let severity = rule.labels.get("severity").or_else(|| group.labels.get("severity"));
        Self {
            alert: rule.alert.clone().unwrap_or_default(),
            group: object.name.to_string(),
            expr: rule.expr.clone(),
            severity: severity.cloned().unwrap_or_default(),
            for_: rule.for_.clone(),
            op: comparison.map(|it| it.op.as_str()),
            default: comparison.map(|it| it.value),
            value: comparison.map(|it| it.value),
            never: false,
            thresholds: Vec::new(),
        }
    }

    /// Those after the first for the whole monitor never apply.
    fn add(&mut self, thresholds: Vec<(&Override, Vec<Matcher>)>, seen: &Projects) {
        for (Override { name, spec, .. }, matchers) in thresholds {
            let is_visible = seen.holds(spec.project.as_deref().unwrap_or_default());
            self.thresholds.push(CheckThreshold {
                name: is_visible.then(|| name.clone()),
                project: spec.project.clone(),
                n_monitors: spec.monitors.len(),
                matchers: matchers.iter().map(ToString::to_string).collect(),
                value: spec.value,
            });
            if matchers.is_empty() {
                (self.value, self.never) = (spec.value, spec.never);
                break;
            }
        }
    }
}
