//! The limits in rule files.

use super::{Limits, OVERSIZED, describe, liveness_metrics, matchers, on_target, value};
use crate::{Context, File, RenderError, rules, thresholds::link, yaml};
use promql_parser::parser::{Expr, VectorSelector, value::ValueType};
use serde_json::json;
use watchkeep_model::{
    Resource,
    cluster::DeclaredState,
    limits::{Excess, LimitKind, OVER_LIMIT},
    matcher::{Matcher, Op},
    promql,
    spec::{Rule, RuleGroup},
};

const NEAR_LIMIT: &str = "watchkeep_target_near_limit";
/// Recorded for each target that is over a limit, and is not known to be down.
const UNKNOWN: &str = "watchkeep_target_unknown";
/// Each lengthens every rule with `absent`.
const MAX_TARGETS_IN_ABSENT: usize = 20;

/// Records which targets have reached a limit; `None` if none has.
pub(crate) fn rule_file(context: &Context<'_>) -> Result<Option<(String, File)>, RenderError> {
    let usage = context.state.meta.usage.as_deref();
    let Some(usage) = usage.filter(|it| !it.over.is_empty() || !it.near.is_empty()) else {
        return Ok(None);
    };
    let language = context.settings.language.unwrap_or_default();
    let record = |name: &str, it: &Excess| {
        json!({"record": name, "expr": format!("up{{{}}} * 0 + 1", matchers(&it.target)),
            "labels": {"usage": describe(it, language)}})
    };
    let mut all = Vec::from_iter(usage.near.iter().map(|it| record(NEAR_LIMIT, it)));
    all.extend(usage.over.iter().map(|it| record(OVER_LIMIT, it)));
    let oversized = usage.over.iter().filter(|it| it.kind == LimitKind::Response);
    all.extend(oversized.map(|it| record(OVERSIZED, it)));
    let down = format!(r#"{{__name__=~"{}"}} == 0"#, liveness_metrics(context.state).join("|"));
    let unknown = format!("{OVERSIZED} or ({OVER_LIMIT} unless {} {down})", on_target());
    all.push(json!({"record": UNKNOWN, "expr": unknown}));
    // No declared group can have this name.
    let path = format!("{}/_limits.yml", rules::DIR);
    let bytes = yaml::file(&path, &json!({"groups": [{"name": "_limits", "rules": all}]}))?;
    Ok(Some((path, File::new(bytes, None))))
}

/// All that the limits change in other rules.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct RuleLimits {
    alerts: Option<u64>,
    over: Vec<Excess>,
    liveness_metrics: Vec<String>,
}

impl RuleLimits {
    pub(crate) fn of(state: &DeclaredState) -> Self {
        Limits::of(state).map_or_else(Self::default, |limits| Self {
            alerts: limits.rule_alerts(),
            over: limits.usage.over.clone(),
            liveness_metrics: liveness_metrics(state),
        })
    }

    pub(crate) fn apply(&self, resource: &Resource, group: &mut RuleGroup) {
        let is_own =
            !group.project.is_empty() && !resource.labels.contains_key(watchkeep_pack::PACK);
        if is_own && self.alerts.is_some() && group.rules.iter().all(|it| self.may_limit(it)) {
            group.limit = group.limit.or(self.alerts);
        }
        let reads_all = group.project.is_empty() || group.read_all_projects;
        let is_read = |it: &&Excess| reads_all || value(&it.target, "project") == group.project;
        let over: Vec<&Excess> =
            self.over.iter().filter(is_read).take(MAX_TARGETS_IN_ABSENT).collect();
        if over.is_empty() {
            return;
        }
        for rule in &mut group.rules {
            let Some(alert) = &rule.alert else { continue };
            for absence in absences(&rule.expr, &over) {
                rule.expr = format!(
                    "({}) unless ({absence} unless on () {})",
                    link::mark(&rule.expr),
                    firing(alert)
                );
            }
            self.skip_unknown_targets(alert, &mut rule.expr);
        }
    }

    /// Past its group's limit a rule has no result at all. That must not happen to an outage rule, nor to a recording
    /// rule, which one may read.
    fn may_limit(&self, rule: &Rule) -> bool {
        let is_other = |it: &VectorSelector| {
            it.name.as_ref().is_some_and(|name| !self.liveness_metrics.contains(name))
        };
        rule.alert.is_some()
            && promql::read(&rule.expr).is_ok_and(|it| promql::selectors(&it).iter().all(is_other))
    }

    /// Keeps a rule from taking dropped metrics for an outage. An alert that fires already is left alone, or it would
    /// look recovered.
    pub(crate) fn skip_unknown_targets(&self, alert: &str, expr: &mut String) {
        if self.over.is_empty()
            || [OVER_LIMIT, NEAR_LIMIT].iter().any(|it| expr.contains(it))
            || !promql::read(expr).is_ok_and(|it| it.value_type() == ValueType::Vector)
        {
            return;
        }
        let on = on_target();
        *expr =
            format!("({}) unless {on} ({UNKNOWN} unless {on} {})", link::mark(expr), firing(alert));
    }
}

pub(crate) fn firing(alert: &str) -> String {
    format!(r#"ALERTS{{{},alertstate="firing"}}"#, Matcher::new("alertname", Op::Equal, alert))
}

/// For each `absent` in the rule, its result while the limit is the reason. That result names no target, so the reason is
/// found in the past: a target that still responds had the series when it was dropped.
fn absences(expr: &str, over: &[&Excess]) -> Vec<String> {
    let tree = promql::read(expr).ok().filter(|it| it.value_type() == ValueType::Vector);
    let Some(mut tree) = tree else { return Vec::new() };
    let absence = |call: &Expr| {
        let selector = promql::selectors(call).into_iter().next()?;
        let series = promql::print(&Expr::VectorSelector(VectorSelector {
            at: None,
            offset: None,
            ..selector
        }))
        .ok()?;
        let had_series = |it: &&Excess| {
            // A series that is not dropped, such as `redis_up`, still tells the truth.
            let responds = if it.kind == LimitKind::Response {
                String::new()
            } else {
                format!(" == 1 unless {series}")
            };
            let since = it.since.0 / 1_000;
            format!(
                "last_over_time({series}[10m] @ {since}) and {} up{{{}}}{responds}",
                on_target(),
                matchers(&it.target)
            )
        };
        let had: Vec<String> = over.iter().map(had_series).collect();
        Some(format!("{} and on () ({})", promql::print(call).ok()?, had.join(" or ")))
    };
    let mut found = Vec::new();
    promql::visit(&mut tree, &mut |node| {
        if matches!(node, Expr::Call(call) if call.func.name.starts_with("absent")) {
            found.extend(absence(node));
        }
    });
    found
}
