//! Refuses a client's query that would hold too many samples in Prometheus' memory.
//!
//! `--query.max-samples` cannot do that: rules run in the same engine, and would fail at the same number. So the samples
//! are estimated beforehand, as the series of each selector times the points that each of them needs. It guards against
//! mistakes: series are counted only at the end of the range, and a query that cannot be estimated passes.

use crate::{
    Replicas,
    gaps::interval_ms,
    parameters::{Parameters, instant_ms, length_ms},
};
use bytes::Bytes;
use http::{Request, Response, StatusCode, header::CONTENT_TYPE};
use promql_parser::{
    parser::{Expr, MatrixSelector},
    util::{ExprVisitor, walk_expr},
};
use serde_json::json;
use std::{convert::Infallible, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, cluster::DeclaredState, promql};
use watchkeep_observe::prometheus::QueryRequest;
use watchkeep_render::limits::{Limits, with_commas};

/// The response for a query that is over the limit, in the form of Prometheus' errors, which every client shows.
pub async fn refusal(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Option<Response<Bytes>> {
    let limits = Limits::of(state)?;
    let limit = limits.query_samples()?;
    let estimate = Estimate::of(&Parameters::of(request)?, interval_ms(state))?;
    // Nearly all instant queries end here.
    if estimate.points().saturating_mul(limits.total_series()) <= limit {
        return None;
    }
    let result = crate::series(replicas, state, &estimate.request()).await.ok()?;
    let samples = result.first().map(|it| it.count() as u64).filter(|it| *it > limit)?;
    let error = format!(
        "the query needs about {} samples, limit {}. Select fewer series, or choose a shorter range or a longer step. \
         An admin can raise `prometheus.max_query_samples`",
        with_commas(samples),
        with_commas(limit)
    );
    Response::builder()
        .status(StatusCode::UNPROCESSABLE_ENTITY)
        .header(CONTENT_TYPE, "application/json")
        .body(
            json!({"status": "error", "errorType": "execution", "error": error}).to_string().into(),
        )
        .ok()
}

/// The times at which a part of the query is evaluated.
#[derive(Clone, Copy)]
struct Grid {
    range_ms: u64,
    step_ms: u64,
}

struct Selection {
    selector: String,
    points_per_series: u64,
}

struct Estimate {
    end_ms: u64,
    /// Of scrapes, and of subqueries without a step.
    interval_ms: u64,
    /// That of the request, then those of the subqueries around the visited node.
    grids: Vec<Grid>,
    selections: Vec<Selection>,
}

impl Estimate {
    fn of(parameters: &Parameters, interval_ms: u64) -> Option<Self> {
        let tree = promql::read_query(parameters.get("query")?).ok()?;
        let time = |name| parameters.get(name).and_then(instant_ms);
        let end_ms =
            time(if parameters.is_instant { "time" } else { "end" }).unwrap_or_else(now_unix_ms);
        let grid = match &tree {
            // Only a bare range is held whole. A function reads the range of one series at a time.
            Expr::MatrixSelector(it) => Grid { range_ms: millis(it.range), step_ms: interval_ms },
            _ if parameters.is_instant => Grid { range_ms: 0, step_ms: 1 },
            _ => Grid {
                range_ms: end_ms.checked_sub(time("start")?)?,
                step_ms: length_ms(parameters.get("step")?)?,
            },
        };
        let mut estimate = Self { end_ms, interval_ms, grids: vec![grid], selections: Vec::new() };
        let Ok(_) = walk_expr(&mut estimate, &tree);
        Some(estimate)
    }

    fn points(&self) -> u64 {
        self.selections.iter().map(|it| it.points_per_series).fold(0, u64::saturating_add)
    }

    /// The query whose result is the number of samples.
    fn request(&self) -> QueryRequest {
        let term = |it: &Selection| {
            format!("(count({}) or vector(0)) * {}", it.selector, it.points_per_series)
        };
        let query = self.selections.iter().map(term).collect::<Vec<_>>().join(" + ");
        QueryRequest::instant(&query).at(UnixMs(self.end_ms.min(now_unix_ms())))
    }
}

impl ExprVisitor for Estimate {
    type Error = Infallible;

    fn pre_visit(&mut self, node: &Expr) -> Result<bool, Infallible> {
        let Some(&Grid { range_ms, step_ms }) = self.grids.last() else { return Ok(false) };
        match node {
            Expr::Subquery(it) => self.grids.push(Grid {
                range_ms: range_ms.saturating_add(millis(it.range)),
                step_ms: it.step.map_or(self.interval_ms, millis),
            }),
            Expr::VectorSelector(series)
            | Expr::MatrixSelector(MatrixSelector { vs: series, .. }) => {
                let points_per_series = (range_ms / step_ms.max(1)).saturating_add(1);
                let selector = promql::print(&Expr::VectorSelector(series.clone()));
                self.selections
                    .extend(selector.map(|selector| Selection { selector, points_per_series }));
            }
            _ => {}
        }
        Ok(true)
    }

    fn post_visit(&mut self, node: &Expr) -> Result<bool, Infallible> {
        self.grids.pop_if(|_| matches!(node, Expr::Subquery(_)));
        Ok(true)
    }
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_scope::params;

    #[test]
    fn each_selector_counts_with_the_points_that_are_held_for_it() {
        let graph = "query_range?start=0&end=3600&step=1m";
        for (path, query, expected) in [
            ("query?", "sum(rate(a[30d]))", &[1][..]),
            ("query?", "a[1h]", &[241]),
            ("query?", "max_over_time(a[1d:1m]) + b", &[1441, 1]),
            (graph, "rate(a[5m]) / b", &[61, 61]),
            (graph, "max_over_time(a[1h:])", &[481]),
            (graph, "time()", &[]),
        ] {
            let request = crate::get(&format!(
                "/api/v1/{path}&{}",
                params::write(&[("query", query.to_owned())])
            ));
            let estimate = Estimate::of(&Parameters::of(&request).unwrap(), 15_000).unwrap();
            let points: Vec<u64> =
                estimate.selections.iter().map(|it| it.points_per_series).collect();
            assert_eq!(points, expected, "{query}");
        }
    }
}
