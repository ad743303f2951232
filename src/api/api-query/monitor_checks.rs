//! `GET /api/v1/monitors/{id}/checks`: the alerting rules that watch a monitor, with their thresholds.

use futures_util::{StreamExt as _, stream};
use http::HeaderMap;
use serde::Serialize;
use std::{collections::BTreeSet, time::Duration};
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    language::Language,
    matcher::{Matcher, Op},
    monitor::{self, IDENTITY, Monitor},
    spec::{RoleName, Rule, RuleGroup},
};
use watchkeep_observe::prometheus::{self, QueryRequest, Series};
use watchkeep_pack::{CheckText, PACK, Pack, Packs};
use watchkeep_render::exemptions::Exemptions;
use watchkeep_render::thresholds::{AlertRule, Override, Thresholds};
use watchkeep_scope::{Projects, promql};
use watchkeep_text::t;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};

const TIMEOUT: Duration = Duration::from_secs(5);
const CONCURRENT_QUERIES: usize = 4;
const MAX_VALUES: usize = 200;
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
    /// Its wording, if it is a pack's rule and still measures the same thing.
    wording: Option<CheckWording>,
    /// The current values that are compared with the threshold, the nearest to firing first; at most 200.
    current: Vec<CheckValue>,
    #[serde(skip)]
    query: Option<(String, Option<CheckText>)>,
}

/// How to display a check. Users see `offset + scale * number`, followed by `suffix`.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct CheckWording {
    /// `{}` stands for the number; without it, the number is not shown.
    text: String,
    offset: f64,
    scale: f64,
    suffix: &'static str,
    /// The label that names a part of the monitor.
    part: Option<String>,
}

/// One series of a check.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct CheckValue {
    /// The value of the label `part`.
    part: Option<String>,
    /// In the terms of the rule's number.
    value: f64,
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
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<axum::Json<Vec<MonitorCheck>>, Problem> {
    let state = deps.unconfined_state();
    let found = blocking({
        let state = state.clone();
        let id = id.clone();
        move || monitor::all(&state).iter().find(|monitor| monitor.id == id).cloned()
    });
    let Some(monitor) = found.await?.filter(|it| deps.visible.holds(it.project())) else {
        let shown: String = id.chars().take(80).collect();
        return Err(Problem::missing(format!("monitor `{shown}`")));
    };
    let metrics = metrics(&deps, &monitor).await;
    let visible = deps.visible.clone();
    let language = language::of_response(&headers);
    let mut checks =
        blocking(move || checks(&state, &monitor, &metrics, (&visible, language))).await?;
    let reads = checks.iter_mut().map(|check| check.read_values(&deps));
    stream::iter(reads.collect::<Vec<_>>()).buffer_unordered(CONCURRENT_QUERIES).count().await;
    Ok(axum::Json(checks))
}

/// Empty if Prometheus does not respond.
async fn query(deps: &Deps, expression: &str) -> Vec<Series> {
    prometheus::series(&deps.replicas(), &QueryRequest::instant(expression), TIMEOUT)
        .await
        .unwrap_or_default()
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Problem> {
    tokio::task::spawn_blocking(work).await.map_err(|error| Problem::internal(error.to_string()))
}

/// The metrics that a monitor had in the last hour. Without Prometheus only `up` is known.
async fn metrics(deps: &Deps, monitor: &Monitor) -> BTreeSet<String> {
    let matchers =
        IDENTITY.map(|name| Matcher::new(name, Op::Equal, monitor.label(name)).to_string());
    let expression =
        format!("group by (__name__) (last_over_time({{{}}}[1h]))", matchers.join(","));
    let samples = query(deps, &expression).await.into_iter();
    let names = samples.filter_map(|mut sample| sample.metric.remove("__name__"));
    // The alerts about limits read it as their default, and would be listed for every monitor.
    let names = names.filter(|name| name != "scrape_samples_scraped");
    names.chain(["up".to_owned()]).collect()
}

fn checks(
    state: &DeclaredState,
    monitor: &Monitor,
    metrics: &BTreeSet<String>,
    (visible, language): (&Projects, Language),
) -> Vec<MonitorCheck> {
    let thresholds = Thresholds::cached(state);
    let packs = Packs::of(state);
    let source = state.get(monitor.source.kind, monitor.source.name.as_str());
    let pack = source.and_then(|it| it.labels.get(PACK)).map(String::as_str);
    let pack = pack.or(monitor.is_machine().then_some(MACHINE_PACK));
    let exemptions = Exemptions::of(state);
    let mut checks = Vec::new();
    for object in state.of(Kind::RuleGroup) {
        let Some(group) = object.spec::<RuleGroup>() else { continue };
        // A monitor that is new or down has no metrics yet, but the rules of its pack are meant for it.
        let is_of_pack = pack.is_some() && object.labels.get(PACK).map(String::as_str) == pack;
        for rule in group.rules.iter().filter(|rule| !rule.disabled) {
            let Some(parsed) = AlertRule::new(state, group, rule) else { continue };
            let alert = rule.alert.as_deref().unwrap_or_default();
            if exemptions.find(object.name.as_str(), alert, &monitor.labels).is_none()
                && parsed.watches(monitor, &|name| is_of_pack || metrics.contains(name))
            {
                let mut check = MonitorCheck::new(object, group, rule, &parsed);
                check.for_ = thresholds.delay(&parsed, monitor).map(str::to_owned).or(check.for_);
                check.add(thresholds.of_monitor(&parsed, monitor), visible);
                let owner = object.labels.get(PACK).and_then(|name| packs.get(name));
                let text = owner.and_then(|pack| check_text(pack, rule, &parsed));
                check.wording = text
                    .map(|it| CheckWording::new(it, language))
                    .or_else(|| CheckWording::built_in(&check.alert, language));
                check.query = parsed.series_of(monitor).map(|series| (series, text.cloned()));
                checks.push(check);
            }
        }
    }
    checks
}

/// The sentence for a rule of a pack, with its present number.
pub(crate) fn rule_title(
    state: &DeclaredState,
    group: &str,
    index: usize,
    language: Language,
) -> Option<String> {
    let object = state.get(Kind::RuleGroup, group)?;
    let packs = Packs::of(state);
    let pack = packs.get(object.labels.get(PACK)?)?;
    let rule = object.spec::<RuleGroup>()?.rules.get(index)?;
    let parsed = AlertRule::of_expression(&rule.expr)?;
    let text = check_text(pack, rule, &parsed)?;
    let number = if text.text.en.contains("{}") { parsed.comparison()?.value } else { 0.0 };
    Some(text.sentence(number, language))
}

/// The pack's sentence would be false for a rule that has been changed to measure something else.
fn check_text<'p>(pack: &'p Pack, rule: &Rule, parsed: &AlertRule) -> Option<&'p CheckText> {
    let name = rule.alert.as_deref()?;
    let groups = pack.alerts(Language::En).ok()?;
    let mut rules = groups.iter().filter_map(|group| group.spec["rules"].as_array()).flatten();
    let original =
        AlertRule::of_expression(rules.find(|it| it["alert"] == name)?["expr"].as_str()?)?;
    pack.checks.get(name).filter(|_| original.measures_like(parsed))
}

impl CheckWording {
    /// For the rules that watch monitors and belong to no pack.
    fn built_in(alert: &str, language: Language) -> Option<Self> {
        let text = match alert {
            "WatchkeepExporterDown" => t!(language, alert.exporter_down),
            "WatchkeepTargetUnreadable" => t!(language, alert.target_unreadable),
            "WatchkeepTargetOverLimit" => t!(language, alert.target_over_limit),
            "WatchkeepTargetNearLimit" => t!(language, alert.target_near_limit),
            "WatchkeepNodeCannotRead" => t!(language, alert.node_cannot_read),
            _ => return None,
        };
        Some(Self { text: text.to_owned(), offset: 0.0, scale: 1.0, suffix: "", part: None })
    }

    fn new(text: &CheckText, language: Language) -> Self {
        let (offset, scale) = text.offset_and_scale();
        let suffix = text.suffix(language);
        let part = text.part.clone();
        Self { text: text.text.of(language).to_owned(), offset, scale, suffix, part }
    }
}

impl MonitorCheck {
    async fn read_values(&mut self, deps: &Deps) {
        let Some((series, text)) = self.query.take() else { return };
        // A rule for all projects may join series that the client must not read.
        let Ok(series) = promql::confine(&series, &deps.visible) else { return };
        let part = text.as_ref().and_then(|it| it.part.as_ref());
        let value = |mut sample: Series| {
            let value = sample.number().filter(|it: &f64| it.is_finite())?;
            let value = text.as_ref().map_or(value, |it| it.comparable(value, now()));
            Some(CheckValue { part: part.and_then(|label| sample.metric.remove(label)), value })
        };
        self.current = query(deps, &series).await.into_iter().filter_map(value).collect();
        let sign = if self.op.is_some_and(|op| op.starts_with('<')) { 1.0 } else { -1.0 };
        self.current.sort_by(|a, b| (sign * a.value).total_cmp(&(sign * b.value)));
        self.current.truncate(MAX_VALUES);
    }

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
            wording: None,
            current: Vec::new(),
            query: None,
        }
    }

    /// Adds thresholds up to the first one for the whole monitor; later ones never apply.
    fn add(&mut self, thresholds: Vec<(&Override, Vec<Matcher>)>, visible: &Projects) {
        for (Override { name, spec, .. }, matchers) in thresholds {
            let is_visible = visible.holds(spec.project.as_deref().unwrap_or_default());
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn built_in_rules_have_a_wording() {
        let text = |alert| CheckWording::built_in(alert, Language::En).map(|it| it.text);
        assert_eq!(text("WatchkeepExporterDown").as_deref(), Some("Exporter is down"));
        assert_eq!(text("Mine"), None);
    }
}
