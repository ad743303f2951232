//! Chooses the series for a message's picture: those of the worst alert's expression that belong to the message's
//! alerts. Pure, except for the query.

use super::unit::unit;
use std::time::Duration;
use watchkeep_channel::{
    alert::Severity,
    message::{AlertView, Notification, expression},
};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    promql,
    threshold::{Op, Threshold, split},
};
use watchkeep_observe::{
    prometheus::Prometheus,
    range_query::{self, RangeSeries, Span},
};
use watchkeep_picture::{Chart, MAX_SERIES, Series};
use watchkeep_scope::{Owner, Projects, projects::LABEL, promql::confine};

/// The time span of the graph.
const SPAN_S: u64 = 3_600;
/// Seconds between points. Scrapes are rarely more frequent, and closer points would not be visible.
const STEP_S: u64 = 15;
/// The most series that are queried.
const MAX_QUERIED_SERIES: usize = 500;
/// The most alerts of a message that are considered. A message only counts further ones.
const MAX_ALERTS: usize = 50;

/// What a picture shows. Equal for all messages with the same alerts.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Subject {
    /// What is drawn: the rule's expression up to its threshold.
    expression: String,
    threshold: Option<Threshold>,
    /// The labels of the alerts with this expression.
    alerts: Vec<Labels>,
    /// When the first of them fired.
    fired: UnixMs,
}

/// The subject of the worst alert that has an expression, and that alert's index.
pub(super) fn of(data: &Notification, state: &DeclaredState) -> Option<(usize, Subject)> {
    let indexed = data.alerts.iter().enumerate().take(MAX_ALERTS);
    let watches: Vec<(usize, &AlertView, String)> = indexed
        .filter(|(_, alert)| !alert.extras.is_message)
        .filter_map(|(at, alert)| Some((at, alert, expression(&alert.generator_url)?)))
        .collect();
    let worst = watches.iter().min_by_key(|(_, it, _)| (it.status, Severity::of(&it.labels)))?;
    let (at, _, whole) = worst;
    let alerts = || watches.iter().filter(|(.., other)| other == whole).map(|(_, alert, _)| *alert);
    // Check that its size is safe to parse, because anyone may send alerts.
    promql::check(whole).ok()?;
    let seen = alerts().map(seen_by).reduce(|ours, theirs| ours.union(&theirs))?;
    let seen = seen.intersection(&seen_with(&data.receiver, state));
    let split = split(&confine(whole, &seen).ok()?);
    let subject = Subject {
        expression: split.series,
        threshold: split.threshold,
        alerts: alerts().map(|alert| alert.labels.clone()).collect(),
        fired: alerts().map(|alert| alert.starts_at).min()?,
    };
    Some((*at, subject))
}

/// A project's alert may show only that project's series, because its link can hold any expression.
fn seen_by(alert: &AlertView) -> Projects {
    alert.labels.get(LABEL).map_or(Projects::All, |project| Projects::only([project]))
}

/// A project's receiver is shown only that project's series.
fn seen_with(receiver: &str, state: &DeclaredState) -> Projects {
    match Owner::of_declared(state, Kind::Receiver, receiver) {
        Some(Owner::Projects(projects)) => Projects::only(projects),
        Some(Owner::Shared) | None => Projects::All,
    }
}

impl Subject {
    /// The chart at `now`; `None` if there is no data or the query fails. `query_timeout` is per replica.
    pub(super) async fn chart(
        &self,
        prometheus: &dyn Prometheus,
        query_timeout: Duration,
        now: UnixMs,
    ) -> Option<Chart> {
        let to_s = now.0 / 1_000;
        let span = Span { from_s: to_s.saturating_sub(SPAN_S), to_s, step_s: STEP_S };
        let found = range_query::series(
            prometheus,
            &self.expression,
            span,
            MAX_QUERIED_SERIES,
            query_timeout,
        )
        .await;
        match found {
            Ok(found) => self.drawn(found, span),
            Err(error) => {
                tracing::debug!(%error, "a message goes without its picture");
                None
            }
        }
    }

    fn drawn(&self, found: Vec<RangeSeries>, span: Span) -> Option<Chart> {
        let is_cut = found.len() >= MAX_QUERIED_SERIES;
        let (mut relevant, others): (Vec<RangeSeries>, Vec<RangeSeries>) =
            found.into_iter().partition(|series| self.is_about(&series.labels));
        // A rule may give its alerts other labels than the series have.
        if relevant.is_empty() && others.len() <= MAX_SERIES && !is_cut {
            relevant = others;
        }
        relevant.retain(|series| series.points.iter().any(|(_, value)| value.is_finite()));
        if relevant.is_empty() {
            return None;
        }
        relevant.sort_by(|a, b| self.extreme(b).total_cmp(&self.extreme(a)));
        let more = relevant.len().saturating_sub(MAX_SERIES);
        relevant.truncate(MAX_SERIES);
        let series = |RangeSeries { labels, points }: RangeSeries| Series { labels, points };
        Some(Chart {
            series: relevant.into_iter().map(series).collect(),
            more,
            from_s: seconds(span.from_s),
            to_s: seconds(span.to_s),
            max_gap_s: seconds(span.step_s) * 1.5,
            unit: unit(&self.expression),
            threshold: self.threshold.map(|threshold| threshold.value),
            fired_s: Some(seconds(self.fired.0 / 1_000)),
        })
    }

    /// Whether a series belongs to one of the alerts: none of its labels has a different value there.
    fn is_about(&self, series: &Labels) -> bool {
        let same = |alert: &Labels, name: &String, value: &String| {
            name == "__name__" || alert.get(name).is_none_or(|own| own == value)
        };
        let is_of = |alert: &Labels| series.iter().all(|(name, value)| same(alert, name, value));
        self.alerts.iter().any(is_of)
    }

    /// A series' furthest value in the direction of the threshold; without one, its maximum.
    fn extreme(&self, series: &RangeSeries) -> f64 {
        let lowest = self.threshold.is_some_and(|it| matches!(it.op, Op::Less | Op::LessEqual));
        let values = series.points.iter().map(|(_, value)| *value).filter(|it| it.is_finite());
        values.map(|value| if lowest { -value } else { value }).fold(f64::NEG_INFINITY, f64::max)
    }
}

#[expect(clippy::cast_precision_loss, reason = "instants fit for millions of years")]
const fn seconds(seconds: u64) -> f64 {
    seconds as f64
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_channel::testing::messages::{alert, message, pushed};
    use watchkeep_model::fixture::Declared;

    const FULL: &str = "http://node/prometheus/graph?g0.expr=disk_used_ratio+%3E+0.9&g0.tab=1";

    fn watching(name: &str, severity: &str, more: &[(&str, &str)], url: &str) -> AlertView {
        let mut alert = alert(name, severity);
        let own = more.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        alert.labels.extend(own);
        alert.generator_url = url.to_owned();
        alert
    }

    fn subject(alerts: Vec<AlertView>) -> Option<(usize, Subject)> {
        of(&message(alerts).data, &Declared::new().state())
    }

    fn past(instance: &str, values: &[f64]) -> RangeSeries {
        let labels = [("__name__", "disk_used_ratio"), ("instance", instance)];
        let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        RangeSeries { labels, points: values.iter().map(|value| (1.0, *value)).collect() }
    }

    #[test]
    fn the_worst_alert_is_shown_with_all_that_watch_the_same() {
        let alerts = vec![
            pushed("Backup done", "12 GB"),
            watching("Slow", "warning", &[], "http://node/graph?g0.expr=latency+%3E+1"),
            watching("DiskFull", "critical", &[], FULL),
            watching("DiskFull", "critical", &[("instance", "db-2:9100")], FULL),
        ];
        let (at, subject) = subject(alerts).unwrap();
        assert_eq!((at, subject.alerts.len()), (2, 2));
        assert_eq!(subject.expression, "disk_used_ratio");
        assert_eq!(subject.threshold, Some(Threshold { op: Op::Greater, value: 0.9 }));
    }

    #[test]
    fn an_alert_without_series_has_no_picture() {
        for url in ["", "http://node/graph", "http://node/graph?g0.expr=up+%3E", "up"] {
            assert_eq!(subject(vec![watching("X", "", &[], url)]), None, "{url}");
        }
        assert_eq!(subject(vec![pushed("Backup done", "12 GB")]), None);
    }

    #[test]
    fn a_link_shows_no_series_of_another_project() {
        let shop = || watching("DiskFull", "", &[("project", "shop")], FULL);
        let bank = || watching("DiskFull", "", &[("project", "bank")], FULL);
        let drawn = |alerts| subject(alerts).unwrap().1.expression;
        assert_eq!(drawn(vec![shop()]), "disk_used_ratio{project=~\"shop\"}");
        assert_eq!(drawn(vec![shop(), bank()]), "disk_used_ratio{project=~\"bank|shop\"}");
        // An alert of no project, to the people of one.
        let mut declared = Declared::new();
        declared.put(Kind::Receiver, "ops", json!({"project": "shop", "channels": []}));
        let alerts = vec![watching("DiskFull", "", &[], FULL)];
        let (_, subject) = of(&message(alerts).data, &declared.state()).unwrap();
        assert_eq!(subject.expression, "disk_used_ratio{project=~\"shop\"}");
    }

    #[test]
    fn only_the_series_of_the_alerts_are_drawn_and_the_worst_come_first() {
        let span = Span { from_s: 0, to_s: 3_600, step_s: 15 };
        let (_, subject) = subject(vec![watching("DiskFull", "", &[], FULL)]).unwrap();
        let drawn = |found: Vec<RangeSeries>| {
            let chart = subject.drawn(found, span)?;
            let names = chart.series.iter().map(|series| series.labels["instance"].clone());
            Some((names.collect::<Vec<_>>(), chart.more))
        };
        let own = past("db-1:9100", &[0.95]);
        let all = vec![past("db-2:9100", &[0.99]), own];
        assert_eq!(drawn(all), Some((vec!["db-1:9100".to_owned()], 0)));
        // The rule has changed the label that distinguishes them.
        let others = vec![past("a", &[0.1]), past("b", &[0.95, f64::NAN]), past("c", &[f64::NAN])];
        assert_eq!(drawn(others), Some((vec!["b".to_owned(), "a".to_owned()], 0)));
        assert_eq!(drawn((0..9).map(|_| past("other", &[1.0])).collect()), None);
        let (names, more) = drawn((0..11).map(|_| past("db-1:9100", &[1.0])).collect()).unwrap();
        assert_eq!((names.len(), more), (MAX_SERIES, 3));
        assert_eq!(drawn(Vec::new()), None);
    }
}
