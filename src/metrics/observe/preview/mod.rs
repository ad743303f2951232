//! Previews an alerting rule: evaluates its expression over the recent past, and finds the spans in which it
//! would have fired.
//!
//! One range query fetches the samples. The comparison, `for` and `keep_firing_for` are evaluated here on those
//! samples, so that the graph and the list of firings agree. Whatever happened between two points of the grid is
//! missed; a warning says so where it matters.

mod spans;

pub use spans::{AlertState, Span, Timing, spans};
use watchkeep_model::threshold::{Op, Split, Threshold, split};

use super::prometheus::{
    self, Envelope, Prometheus, QueryError, QueryRequest, QueryResult, Sample, Series, first,
};
use std::{cmp::Ordering, time::Duration};
use watchkeep_model::label::Labels;

/// The most series that are drawn.
pub const MAX_DRAWN: usize = 20;
/// The most firings that are listed.
pub const MAX_FIRINGS: usize = 500;
/// The most series that are evaluated.
pub const MAX_SERIES: usize = 5_000;
/// Points of the grid, when there are not too many series.
const POINTS: i64 = 720;
/// Points of the grid, however many series there are.
const MIN_POINTS: i64 = 60;
/// Roughly the most samples that are fetched.
const MAX_SAMPLES: i64 = 600_000;
/// How long we wait for one query.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// Sent to Prometheus, so that it also aborts the query on its side.
const QUERY_TIMEOUT: &str = "15s";

/// What to preview.
#[derive(Debug, Clone, PartialEq)]
pub struct PreviewRequest {
    /// `PromQL`, checked and of bounded size.
    pub expr: String,
    /// The rule's durations.
    pub timing: Timing,
    /// How far to look back, in seconds.
    pub range_s: i64,
    /// The project that the rule belongs to.
    pub project: Option<String>,
}

/// What the rule would have done.
#[derive(Debug, Clone, PartialEq)]
pub struct Preview {
    /// First point of the grid, Unix seconds.
    pub from_s: i64,
    /// Last point.
    pub to_s: i64,
    /// The distance between two points.
    pub step_s: i64,
    /// At most [`MAX_DRAWN`], the most relevant first.
    pub series: Vec<GridSeries>,
    /// The number of series before that limit.
    pub n_series: usize,
    /// At most [`MAX_FIRINGS`], newest first.
    pub firings: Vec<Firing>,
    /// The number of firings before that limit.
    pub n_firings: usize,
    /// Series that fired at least once.
    pub n_series_fired: usize,
    /// The duration of the longest firing. One that has not ended counts up to now.
    pub longest_s: i64,
    /// Firing at the last point.
    pub firing_now: usize,
    /// Pending at the last point.
    pub pending_now: usize,
    /// The line to draw.
    pub threshold: Option<Threshold>,
    pub warnings: Vec<Warning>,
}

/// Something the author of a rule should know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Warning {
    /// `nothing`, `foreign`, `mixed`, `coarse` or `bool`; `prometheus` for a warning from Prometheus itself.
    pub code: &'static str,
    /// In English.
    pub text: String,
    /// The project of `foreign` and `mixed`, the seconds of `coarse`; else empty.
    pub value: String,
}

impl Warning {
    fn plain(code: &'static str, text: impl Into<String>) -> Self {
        Self { code, text: text.into(), value: String::new() }
    }
}

/// A series on the grid.
#[derive(Debug, Clone, PartialEq)]
pub struct GridSeries {
    /// All labels, including `__name__`.
    pub labels: Labels,
    /// One value for each point; `None` where it is missing or not finite.
    pub values: Vec<Option<f64>>,
}

/// A firing with the labels the alert would have had from its series.
#[derive(Debug, Clone, PartialEq)]
pub struct Firing {
    /// Without the metric's name.
    pub labels: Labels,
    pub span: Span,
}

/// Why there is no preview.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PreviewError {
    /// Prometheus did not respond, or rejected the query.
    #[error(transparent)]
    Query(#[from] QueryError),
    #[error(
        "the expression returns {0} series, more than {MAX_SERIES}: aggregate (`sum by (…)`) or \
         select fewer"
    )]
    TooManySeries(usize),
}

/// Evaluates `request` over the range that ends at `now_s` (Unix seconds). Dropping the future cancels the query.
pub async fn preview(
    prometheus: &dyn Prometheus,
    request: &PreviewRequest,
    now_s: i64,
) -> Result<Preview, PreviewError> {
    let split = split(&request.expr);
    let n_now = count(prometheus, &split).await?;
    if n_now > MAX_SERIES {
        return Err(PreviewError::TooManySeries(n_now));
    }
    let grid = Grid::of(request.range_s, now_s, n_now);
    let envelope = range(prometheus, &split.series, grid).await?;
    let all = envelope.data.map(|matrix| matrix.result).unwrap_or_default();
    if all.len() > MAX_SERIES {
        return Err(PreviewError::TooManySeries(all.len()));
    }
    let evaluated: Vec<EvaluatedSeries> =
        all.iter().map(|series| evaluate(series, &split, request.timing, grid)).collect();
    let mut preview = summary(&all, &evaluated, grid);
    preview.series = series_to_draw(&all, &evaluated, split.threshold, grid);
    preview.threshold = split.threshold;
    preview.warnings = split.warnings.iter().map(|text| Warning::plain("bool", *text)).collect();
    preview.warnings.extend(warnings(request, &all, grid));
    let messages = envelope.warnings.into_iter().chain(envelope.infos);
    preview.warnings.extend(messages.map(|text| Warning::plain("prometheus", text)));
    Ok(preview)
}

/// The times at which the rule is evaluated: `from_s`, then every `step_s` up to `to_s`.
#[derive(Debug, Clone, Copy)]
struct Grid {
    from_s: i64,
    to_s: i64,
    step_s: i64,
}

impl Grid {
    /// Fewer points the more series there are.
    fn of(range_s: i64, to_s: i64, n_series: usize) -> Self {
        let n_series = i64::try_from(n_series).unwrap_or(i64::MAX).max(1);
        let points = (MAX_SAMPLES / n_series).clamp(MIN_POINTS, POINTS);
        let step_s = (range_s / points).max(1);
        Self { from_s: to_s - range_s / step_s * step_s, to_s, step_s }
    }

    fn points(self) -> impl Iterator<Item = i64> {
        (0..=(self.to_s - self.from_s) / self.step_s).map(move |n| self.from_s + n * self.step_s)
    }

    /// Assigns the samples to the points.
    fn values(self, samples: &[Sample]) -> Vec<Option<f64>> {
        let mut values = vec![None; self.points().count()];
        for sample in samples {
            #[expect(
                clippy::cast_possible_truncation,
                reason = "Unix seconds fit; floats saturate"
            )]
            let offset = sample.at_s.round() as i64 - self.from_s;
            let slot = usize::try_from(offset / self.step_s).ok();
            if let Some(slot) = slot.and_then(|slot| values.get_mut(slot)) {
                *slot = Some(sample.value);
            }
        }
        values
    }
}

/// Counts the current series, to choose the grid before any samples are fetched.
async fn count(prometheus: &dyn Prometheus, split: &Split) -> Result<usize, QueryError> {
    if split.scalar {
        return Ok(1);
    }
    let query = format!("count({}\n)", split.series);
    let request = QueryRequest::instant(&query).with("timeout", QUERY_TIMEOUT);
    Ok(prometheus::series(prometheus, &request, REQUEST_TIMEOUT)
        .await?
        .first()
        .map_or(0, Series::count))
}

async fn range(
    prometheus: &dyn Prometheus,
    query: &str,
    grid: Grid,
) -> Result<Envelope<QueryResult>, QueryError> {
    let request = QueryRequest::range(query, grid.from_s, grid.to_s, grid.step_s)
        .with("timeout", QUERY_TIMEOUT)
        .with("limit", MAX_SERIES + 1);
    Ok(first(prometheus, &request, REQUEST_TIMEOUT).await?.1)
}

/// A series with what its alert would have done.
struct EvaluatedSeries {
    values: Vec<Option<f64>>,
    spans: Vec<Span>,
    state: AlertState,
}

fn evaluate(series: &Series, split: &Split, timing: Timing, grid: Grid) -> EvaluatedSeries {
    let values = grid.values(&series.values);
    let holds = |value: &Option<f64>| {
        value.is_some_and(|value| split.threshold.is_none_or(|threshold| threshold.holds(value)))
    };
    let (spans, state) = spans(grid.points().zip(values.iter().map(holds)), timing);
    EvaluatedSeries { values, spans, state }
}

fn summary(all: &[Series], evaluated: &[EvaluatedSeries], grid: Grid) -> Preview {
    let mut firings: Vec<Firing> = Vec::new();
    for (series, evaluated) in all.iter().zip(evaluated) {
        let mut labels = series.metric.clone();
        labels.remove("__name__");
        let of = |span: &Span| Firing { labels: labels.clone(), span: *span };
        firings.extend(evaluated.spans.iter().map(of));
    }
    let length = |firing: &Firing| firing.span.to_s.unwrap_or(grid.to_s) - firing.span.from_s;
    let state = |wanted| evaluated.iter().filter(|evaluated| evaluated.state == wanted).count();
    let n_firings = firings.len();
    let longest_s = firings.iter().map(length).max().unwrap_or(0);
    firings.sort_by(|a, b| b.span.from_s.cmp(&a.span.from_s).then(a.labels.cmp(&b.labels)));
    firings.truncate(MAX_FIRINGS);
    Preview {
        from_s: grid.from_s,
        to_s: grid.to_s,
        step_s: grid.step_s,
        series: Vec::new(),
        n_series: all.len(),
        firings,
        n_firings,
        n_series_fired: evaluated.iter().filter(|evaluated| !evaluated.spans.is_empty()).count(),
        longest_s,
        firing_now: state(AlertState::Firing),
        pending_now: state(AlertState::Pending),
        threshold: None,
        warnings: Vec::new(),
    }
}

/// Picks the series to draw: first those that fired, then those nearest to the threshold, or else the largest.
fn series_to_draw(
    all: &[Series],
    evaluated: &[EvaluatedSeries],
    threshold: Option<Threshold>,
    grid: Grid,
) -> Vec<GridSeries> {
    let lowest_first = threshold.is_some_and(|t| matches!(t.op, Op::Less | Op::LessEqual));
    let extreme = |evaluated: &EvaluatedSeries| {
        let finite = evaluated.values.iter().flatten().copied().filter(|value| value.is_finite());
        if lowest_first {
            finite.reduce(f64::min).map(|value| -value)
        } else {
            finite.reduce(f64::max)
        }
    };
    let mut order: Vec<(bool, f64, usize)> = evaluated
        .iter()
        .enumerate()
        .map(|(n, evaluated)| {
            (evaluated.spans.is_empty(), extreme(evaluated).unwrap_or(f64::NEG_INFINITY), n)
        })
        .collect();
    order.sort_by(|a, b| {
        let by_value = b.1.partial_cmp(&a.1).unwrap_or(Ordering::Equal);
        a.0.cmp(&b.0).then(by_value).then_with(|| all[a.2].metric.cmp(&all[b.2].metric))
    });
    let points = grid.points().count();
    assert!(evaluated.iter().all(|evaluated| evaluated.values.len() == points));
    let draw = |(.., n): &(bool, f64, usize)| GridSeries {
        labels: all[*n].metric.clone(),
        values: evaluated[*n].values.iter().map(|value| value.filter(|v| v.is_finite())).collect(),
    };
    order.iter().take(MAX_DRAWN).map(draw).collect()
}

fn warnings(request: &PreviewRequest, all: &[Series], grid: Grid) -> Vec<Warning> {
    let mut warnings = Vec::new();
    if all.is_empty() {
        warnings.push(Warning::plain("nothing", "the expression returned nothing in this range"));
    }
    warnings.extend(
        request.project.as_deref().and_then(|project| foreign_series_warning(project, all)),
    );
    let shortest = [request.timing.for_s, request.timing.keep_firing_for_s]
        .into_iter()
        .filter(|seconds| *seconds > 0.0)
        .fold(f64::INFINITY, f64::min);
    #[expect(clippy::cast_precision_loss, reason = "a step of minutes")]
    let step = grid.step_s as f64;
    if shortest < step {
        let text = format!(
            "evaluated only every {} s: anything shorter is missing here; a shorter range shows \
             more",
            grid.step_s
        );
        let value = grid.step_s.to_string();
        warnings.push(Warning { value, ..Warning::plain("coarse", text) });
    }
    warnings
}

/// Warns of series that the preview shows and that a rule of `project` would not read.
fn foreign_series_warning(project: &str, all: &[Series]) -> Option<Warning> {
    let is_own = |series: &&Series| series.metric.get("project").is_some_and(|own| own == project);
    let n_own = all.iter().filter(is_own).count();
    if n_own == all.len() {
        return None;
    }
    let (code, text) = match n_own {
        0 => (
            "foreign",
            format!(
                "none of the series belongs to project {project}: a rule of that project does not \
                 read them"
            ),
        ),
        _ => (
            "mixed",
            format!(
                "{} of {} series do not belong to project {project}: a rule of that project does \
                 not read them; {{project=\"{project}\"}} in the expression leaves them out here, \
                 too",
                all.len() - n_own,
                all.len()
            ),
        ),
    };
    Some(Warning { value: project.to_owned(), ..Warning::plain(code, text) })
}

#[cfg(test)]
mod tests;
