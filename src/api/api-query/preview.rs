//! `POST /api/v1/rules/preview`: what a rule would have done in the last hours or days.

use serde::{Deserialize, Serialize};
use serde_json::json;
use watchkeep_access::Policy;
use watchkeep_admission::Code;
use watchkeep_base::clock::now;
use watchkeep_model::duration::parse_duration;
use watchkeep_model::{
    label::Labels,
    monitor,
    promql::{check as check_promql, may_be_newer},
    spec::{RoleName, RuleGroup, Threshold},
};
use watchkeep_observe::{
    preview::{self, Firing, GridSeries, Preview, PreviewError, Timing, Warning},
    prometheus::QueryError,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_render::thresholds::{AlertRule, Override, Thresholds};
use watchkeep_scope::promql;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(preview_rule))
}

/// The parts of a rule that decide when it fires.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PreviewRequest {
    /// The project that owns the rule.
    project: Option<String>,
    /// `PromQL`.
    expr: String,
    /// Looks only at the series that this threshold selects, and compares them with its value.
    #[serde(default)]
    threshold: Option<PreviewOverride>,
    /// Name of the alert, whose thresholds then apply.
    #[serde(default)]
    alert: Option<String>,
    /// Its severity, which thresholds may select by.
    #[serde(default)]
    severity: Option<String>,
    /// Prometheus duration.
    #[serde(default, rename = "for")]
    for_: Option<String>,
    /// Prometheus duration.
    #[serde(default)]
    keep_firing_for: Option<String>,
    /// How far to look back.
    #[serde(default)]
    range: PreviewRange,
}

/// A threshold for the rule, as in the kind `threshold`.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
struct PreviewOverride {
    /// Names or ids of monitors; none = all.
    #[serde(default)]
    monitors: Vec<String>,
    /// Conditions on the alert's labels.
    #[serde(default)]
    matchers: Vec<String>,
    /// None = the rule's own number.
    value: Option<f64>,
}

/// How far to look back.
#[derive(Debug, Clone, Copy, Default, Deserialize, utoipa::ToSchema)]
enum PreviewRange {
    /// Six hours.
    #[default]
    #[serde(rename = "6h")]
    SixHours,
    /// A day.
    #[serde(rename = "24h")]
    Day,
    /// A week.
    #[serde(rename = "7d")]
    Week,
}

/// What the rule would have done. Instants are Unix seconds.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct RulePreview {
    /// First point of the grid.
    from_s: i64,
    /// Last point.
    to_s: i64,
    /// The time between two points, at each of which the rule was evaluated.
    step_s: i64,
    /// At most 20: those that fired, then those that came nearest to it.
    series: Vec<PreviewSeries>,
    /// How many there are.
    n_series: usize,
    /// At most 500, newest first.
    firings: Vec<PreviewFiring>,
    /// How many there are.
    n_firings: usize,
    /// Series that fired at least once.
    n_series_fired: usize,
    /// The longest firing; one that goes on counts up to `to_s`.
    longest_s: i64,
    /// Firing at the last point.
    firing_now: usize,
    /// Pending at the last point.
    pending_now: usize,
    /// What the drawn series are compared with; none where the whole expression is drawn.
    threshold: Option<PreviewThreshold>,
    /// Hints for the rule's author.
    warnings: Vec<PreviewWarning>,
}

/// A hint for the author of a rule.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct PreviewWarning {
    /// `nothing`, `foreign`, `mixed`, `coarse`, `bool`; `prometheus` for a warning of Prometheus.
    code: String,
    /// In English.
    text: String,
    /// The project of `foreign` and `mixed`, the seconds of `coarse`; else empty.
    value: String,
}

impl From<Warning> for PreviewWarning {
    fn from(it: Warning) -> Self {
        Self { code: it.code.to_owned(), text: it.text, value: it.value }
    }
}

/// A series of the part left of the comparison.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct PreviewSeries {
    labels: Labels,
    /// Pairs of Unix seconds and value, one a point; no value = none, or none that is finite.
    #[schema(value_type = Vec<Vec<Option<f64>>>)]
    values: Vec<(i64, Option<f64>)>,
}

/// One firing.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct PreviewFiring {
    /// The labels of the series, without its name.
    labels: Labels,
    /// The time of the evaluation that made it fire.
    from_s: i64,
    /// The time of the evaluation that ended it; none = it still fires.
    to_s: Option<i64>,
}

/// `series OP value`
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct PreviewThreshold {
    /// `==`, `!=`, `>`, `>=`, `<` or `<=`.
    op: &'static str,
    value: f64,
}

/// When a rule would have been firing in the recent past, by the data of a healthy Prometheus.
#[utoipa::path(post, path = "/api/v1/rules/preview", tag = "rules", request_body = PreviewRequest,
    responses((status = 200, description = "Series, firings and counts", body = RulePreview),
        (status = 422, description = "The rule is not valid, or gives too many series")))]
async fn preview_rule(
    ScopedDeps(deps): ScopedDeps,
    Json(mut request): Json<PreviewRequest>,
) -> Result<axum::Json<RulePreview>, Problem> {
    // For an unconfined client, syntax that is newer than our parser is left to Prometheus.
    let is_newer = deps.visible.is_all() && may_be_newer(&request.expr) && {
        let expressions = [request.expr.clone()].into();
        !deps.admission.newer_promql(&deps.unconfined_state(), expressions).await.is_empty()
    };
    let threshold = request.threshold.take();
    let with_exceptions = with_exceptions(&deps, &request).filter(|_| threshold.is_none());
    let mut query = parse(request, !is_newer)?;
    if let Some(expr) = with_exceptions {
        query.expr = expr;
    } else if let Some(threshold) = threshold {
        query.expr = with_threshold(&deps, &query.expr, threshold)?;
    }
    query.expr = promql::confine(&query.expr, &deps.visible).map_err(|fault| {
        Problem::invalid(vec![ProblemItem::new("expr", Code::PromQl.as_str(), fault.to_string())])
    })?;
    let now_s = i64::try_from(now().0 / 1000).unwrap_or(i64::MAX);
    let preview = preview::preview(&deps.replicas(), &query, now_s).await.map_err(problem)?;
    Ok(axum::Json(preview.into()))
}

/// The expression as Prometheus runs it, with the thresholds that the client may see.
fn with_exceptions(deps: &Deps, request: &PreviewRequest) -> Option<String> {
    let alert = request.alert.as_ref()?;
    let state = deps.state();
    check_promql(&request.expr).ok()?;
    let labels: Labels =
        request.severity.iter().map(|it| ("severity".to_owned(), it.clone())).collect();
    let rule = json!({"alert": alert, "expr": request.expr, "labels": labels});
    let group = json!({"project": request.project.clone().unwrap_or_default(), "rules": [rule]});
    let group: RuleGroup = serde_json::from_value(group).ok()?;
    Thresholds::cached(&state).applied_to(&AlertRule::new(&state, &group, group.rules.first()?)?)
}

fn with_threshold(deps: &Deps, expr: &str, threshold: PreviewOverride) -> Result<String, Problem> {
    let PreviewOverride { monitors, matchers, value } = threshold;
    let all = monitor::all(&deps.unconfined_state())
        .filtered(|monitor| deps.visible.holds(monitor.project()));
    let title = String::new();
    let alert = String::new();
    let never = value.is_none();
    let spec = Threshold { title, project: None, alert, monitors, matchers, value, never };
    let parsed = Override::new("", spec, &all).zip(AlertRule::of_expression(expr));
    parsed.and_then(|(threshold, rule)| threshold.preview(&rule)).ok_or_else(|| {
        let message = "selects no series of this rule; check its monitors and matchers, and that the rule has a number";
        Problem::invalid(vec![ProblemItem::new("threshold", Code::BadValue.as_str(), message)])
    })
}

fn parse(request: PreviewRequest, check_syntax: bool) -> Result<preview::PreviewRequest, Problem> {
    let mut errors = Vec::new();
    let mut note = |path: &str, code: Code, message: String| {
        errors.push(ProblemItem::new(path, code.as_str(), message));
    };
    if check_syntax && let Err(fault) = check_promql(&request.expr) {
        note("expr", Code::PromQl, fault.to_string());
    }
    let mut seconds = |path: &str, text: Option<&str>| match text.filter(|text| !text.is_empty()) {
        None => 0.0,
        Some(text) => parse_duration(text).map_or_else(
            |error| {
                note(path, Code::Duration, error.to_string());
                0.0
            },
            |duration| duration.as_secs_f64(),
        ),
    };
    let timing = Timing {
        for_s: seconds("for", request.for_.as_deref()),
        keep_firing_for_s: seconds("keep_firing_for", request.keep_firing_for.as_deref()),
    };
    if !errors.is_empty() {
        return Err(Problem::invalid(errors));
    }
    let range_s = match request.range {
        PreviewRange::SixHours => 6 * 3_600,
        PreviewRange::Day => 24 * 3_600,
        PreviewRange::Week => 7 * 24 * 3_600,
    };
    Ok(preview::PreviewRequest { expr: request.expr, timing, range_s, project: request.project })
}

fn problem(error: PreviewError) -> Problem {
    let refused =
        |message| Problem::invalid(vec![ProblemItem::new("expr", Code::Refused.as_str(), message)]);
    match error {
        PreviewError::Query(QueryError::Refused(words)) => refused(words),
        PreviewError::Query(error) => Problem::no_replica(error.to_string()),
        error => refused(error.to_string()),
    }
}

impl From<Preview> for RulePreview {
    fn from(it: Preview) -> Self {
        let points = |drawn: GridSeries| PreviewSeries {
            labels: drawn.labels,
            values: (it.from_s..).step_by(step(it.step_s)).zip(drawn.values).collect(),
        };
        let firing = |firing: Firing| PreviewFiring {
            labels: firing.labels,
            from_s: firing.span.from_s,
            to_s: firing.span.to_s,
        };
        Self {
            from_s: it.from_s,
            to_s: it.to_s,
            step_s: it.step_s,
            series: it.series.into_iter().map(points).collect(),
            n_series: it.n_series,
            firings: it.firings.into_iter().map(firing).collect(),
            n_firings: it.n_firings,
            n_series_fired: it.n_series_fired,
            longest_s: it.longest_s,
            firing_now: it.firing_now,
            pending_now: it.pending_now,
            threshold: it
                .threshold
                .map(|threshold| PreviewThreshold {
                    op: threshold.op.as_str(),
                    value: threshold.value,
                })
                .filter(|threshold| threshold.value.is_finite()),
            warnings: it.warnings.into_iter().map(PreviewWarning::from).collect(),
        }
    }
}

fn step(seconds: i64) -> usize {
    usize::try_from(seconds).unwrap_or(1).max(1)
}
