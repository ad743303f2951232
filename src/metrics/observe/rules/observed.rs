//! Reads the rules and alerts of all Prometheus replicas, and merges them.
//!
//! The replicas evaluate at different moments, and may differ by one evaluation. An alert that both have is merged
//! into one, with the more severe state and the earlier start. The heartbeat alert is left out.

use super::response::{ActiveAlert, Alerts, Group, Rule, Rules};
use crate::prometheus::{Prometheus, QueryRequest, all_shards_responded, each};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_model::{
    NodeId, UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, firing::own_replica_labels,
    heartbeat, label::Labels, spec,
};

/// The state of a rule or of one of its alerts, ordered by severity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// The condition does not hold.
    Inactive,
    /// The alert was firing, and has just ended. Only used in the history.
    Resolved,
    /// The condition holds, but not yet for long enough.
    Pending,
    Firing,
}

impl State {
    /// As in Prometheus.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Inactive => "inactive",
            Self::Resolved => "resolved",
            Self::Pending => "pending",
            Self::Firing => "firing",
        }
    }
}

/// The outcome of a rule's last evaluation.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RuleHealth {
    Ok,
    #[serde(rename = "err")]
    Failing,
    /// Not evaluated yet.
    #[default]
    #[serde(other)]
    Unknown,
}

impl RuleHealth {
    /// As in Prometheus.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Failing => "err",
            Self::Unknown => "unknown",
        }
    }
}

/// One pending or firing alert.
#[derive(Debug, Clone, PartialEq)]
pub struct SeenAlert {
    /// With `alertname`, and with the external labels Alertmanager will see.
    pub labels: Labels,
    /// With their templates expanded.
    pub annotations: BTreeMap<String, String>,
    /// Pending or firing.
    pub state: State,
    /// Since when the condition holds.
    pub active_at: UnixMs,
    /// The value of the expression; `None` if it is not finite.
    pub value: Option<f64>,
    /// Its condition is over, and only `keep_firing_for` holds it.
    pub is_kept: bool,
}

/// One rule.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct SeenRule {
    /// Name of the alert or of the recorded series.
    pub name: String,
    /// Its expression as it runs, with thresholds.
    pub query: String,
    /// Its `keep_firing_for`.
    pub keep_firing_ms: u64,
    /// As the evaluating program reports them.
    pub labels: Labels,
    /// Whether it is an alerting rule.
    pub alerting: bool,
    /// Its `for`, in milliseconds.
    pub for_ms: u64,
    pub health: RuleHealth,
    /// Why its last evaluation failed; may be empty.
    pub last_error: String,
    /// `None` = never.
    pub last_evaluation: Option<UnixMs>,
    /// How long that took.
    pub evaluation_seconds: f64,
    /// By fingerprint.
    pub active: BTreeMap<Fingerprint, SeenAlert>,
}

impl SeenRule {
    /// The state of its worst alert.
    #[must_use]
    pub fn state(&self) -> State {
        self.active.values().map(|alert| alert.state).max().unwrap_or(State::Inactive)
    }
}

/// One group.
#[derive(Debug, Clone, PartialEq)]
pub struct SeenGroup {
    /// Evaluation interval, in milliseconds.
    pub interval_ms: u64,
    /// In the order in which they are evaluated.
    pub rules: Vec<SeenRule>,
}

/// All groups that the replicas run.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct SeenRules {
    /// By name.
    pub groups: BTreeMap<String, SeenGroup>,
    /// The nodes whose Prometheus responded. Empty if a whole shard did not, since a missing rule or alert may then
    /// be on that shard.
    pub responders: Vec<NodeId>,
}

/// Labels that Prometheus adds when it sends an alert. They are part of its identity in Alertmanager.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ExternalLabels {
    cluster: String,
    level: u32,
}

impl ExternalLabels {
    /// Those that all replicas of the cluster share, that is, without `replica`.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        Self { cluster: state.meta.name.clone(), level: state.meta.feature_level }
    }

    /// The labels of an alert as Alertmanager receives them.
    #[must_use]
    pub fn add(&self, mut labels: Labels) -> Labels {
        let is_own =
            |value: &str| own_replica_labels(self.level).is_none_or(|it| it.contains(&value));
        labels.retain(|name, value| name != "replica" || !is_own(value));
        if !self.cluster.is_empty() {
            labels.entry("cluster".to_owned()).or_insert_with(|| self.cluster.clone());
        }
        labels
    }
}

/// Reads the rules of all replicas. `query` is a filter: empty, or `?type=alert&…`.
pub async fn rules(
    prometheus: &dyn Prometheus,
    query: &str,
    external: &ExternalLabels,
    timeout: Duration,
) -> SeenRules {
    let request = QueryRequest::get(format!("/api/v1/rules{query}"));
    let mut seen = SeenRules::default();
    let responses = each::<Rules>(prometheus, &request, timeout).await;
    let complete = all_shards_responded(&responses);
    for (replica, response) in responses {
        match response {
            Ok(rules) => {
                seen.responders.push(replica.node);
                for group in rules.groups {
                    seen.add(group, external);
                }
            }
            Err(error) => {
                tracing::debug!(node = %replica.node, %error, "rules could not be read");
            }
        }
    }
    seen.responders.retain(|_| complete);
    seen
}

/// Reads the pending and firing alerts of all replicas. Also returns the nodes that responded, as in
/// [`SeenRules::responders`].
pub async fn alerts(
    prometheus: &dyn Prometheus,
    external: &ExternalLabels,
    timeout: Duration,
) -> (BTreeMap<Fingerprint, SeenAlert>, Vec<NodeId>) {
    let request = QueryRequest::get("/api/v1/alerts");
    let mut seen = BTreeMap::new();
    let mut responders = Vec::new();
    let responses = each::<Alerts>(prometheus, &request, timeout).await;
    let complete = all_shards_responded(&responses);
    for (replica, response) in responses {
        match response {
            Ok(alerts) => {
                responders.push(replica.node);
                alerts.alerts.into_iter().for_each(|alert| merge_alert(&mut seen, alert, external));
            }
            Err(error) => {
                tracing::debug!(node = %replica.node, %error, "alerts could not be read");
            }
        }
    }
    responders.retain(|_| complete);
    (seen, responders)
}

impl SeenRules {
    pub(super) fn add(&mut self, group: Group, external: &ExternalLabels) {
        let interval_ms = milliseconds(group.interval);
        let known = self
            .groups
            .entry(group.name)
            .or_insert_with(|| SeenGroup { interval_ms, rules: Vec::new() });
        for (index, rule) in group.rules.into_iter().enumerate() {
            // While a change goes live one replica may have a rule the other has not.
            match known.rules.get_mut(index) {
                Some(same) if same.name == rule.name => merge_rule(same, rule, external),
                Some(_) => {}
                None => {
                    let mut seen = blank(&rule);
                    merge_rule(&mut seen, rule, external);
                    known.rules.push(seen);
                }
            }
        }
    }

    /// Thanos Rule lists the rules of a group by name, labels and expression. This puts them in the order of `declared`,
    /// with any others after them.
    pub fn reorder(&mut self, group: &str, declared: &[spec::Rule]) {
        let Some(group) = self.groups.get_mut(group) else { return };
        let mut enabled: Vec<_> =
            declared.iter().filter(|rule| !rule.disabled).enumerate().collect();
        enabled.sort_by_key(|(_, rule)| &rule.expr);
        let mut found = BTreeMap::new();
        for (position, rule) in enabled {
            let name = rule.alert.as_ref().or(rule.record.as_ref());
            let matches = |seen: &SeenRule| {
                Some(&seen.name) == name
                    && rule.labels.iter().all(|(name, value)| seen.labels.get(name) == Some(value))
            };
            let candidates = group.rules.iter().enumerate().filter(|(_, seen)| matches(seen));
            let best = candidates.min_by_key(|(_, seen)| seen.labels.len()).map(|(at, _)| at);
            found.insert(position, best.map(|at| group.rules.remove(at)).unwrap_or_default());
        }
        group.rules.splice(0..0, found.into_values());
    }

    /// The rule at `index` of a group, if it is the one called `name`.
    #[must_use]
    pub fn rule(&self, group: &str, index: usize, name: &str) -> Option<&SeenRule> {
        self.groups.get(group)?.rules.get(index).filter(|rule| rule.name == name)
    }
}

fn blank(rule: &Rule) -> SeenRule {
    SeenRule {
        name: rule.name.clone(),
        query: rule.query.clone(),
        keep_firing_ms: milliseconds(rule.keep_firing_for),
        labels: rule.labels.clone(),
        alerting: rule.kind == "alerting",
        for_ms: milliseconds(rule.duration),
        health: RuleHealth::Unknown,
        last_error: String::new(),
        last_evaluation: None,
        evaluation_seconds: 0.0,
        active: BTreeMap::new(),
    }
}

fn merge_rule(seen: &mut SeenRule, rule: Rule, external: &ExternalLabels) {
    if rule.health == RuleHealth::Failing || seen.health == RuleHealth::Unknown {
        seen.health = rule.health;
        seen.last_error = rule.last_error;
    }
    let at = Some(rule.last_evaluation).filter(|at| at.0 > 0);
    if at > seen.last_evaluation {
        seen.last_evaluation = at;
        seen.evaluation_seconds = rule.evaluation_time;
    }
    rule.alerts.into_iter().for_each(|alert| merge_alert(&mut seen.active, alert, external));
}

pub(super) fn merge_alert(
    seen: &mut BTreeMap<Fingerprint, SeenAlert>,
    alert: ActiveAlert,
    external: &ExternalLabels,
) {
    if heartbeat::is_beat(&alert.labels) {
        return;
    }
    let state = match alert.state.as_str() {
        "firing" => State::Firing,
        "pending" => State::Pending,
        _ => return,
    };
    let labels = external.add(alert.labels);
    let fingerprint = Fingerprint::of(&labels);
    let alert = SeenAlert {
        labels,
        annotations: alert.annotations,
        state,
        active_at: alert.active_at,
        value: alert.value,
        is_kept: alert.keep_firing_since.is_some_and(|it| it.0 > 0),
    };
    merge(seen, fingerprint, alert);
}

/// Keeps the more severe state and the earlier start.
pub(super) fn merge(
    seen: &mut BTreeMap<Fingerprint, SeenAlert>,
    fingerprint: Fingerprint,
    alert: SeenAlert,
) {
    match seen.get_mut(&fingerprint) {
        None => {
            seen.insert(fingerprint, alert);
        }
        Some(known) => {
            let earliest = known.active_at.min(alert.active_at);
            let is_kept = known.is_kept && alert.is_kept;
            if alert.state > known.state {
                *known = alert;
            }
            (known.active_at, known.is_kept) = (earliest, is_kept);
        }
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "durations of years fit; floats saturate"
)]
fn milliseconds(seconds: f64) -> u64 {
    (seconds * 1000.0).round() as u64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::prometheus::testing::Scripted;
    use serde_json::{Value, json};

    const TIMEOUT: Duration = watchkeep_base::eventually::PATIENCE;

    fn alert(state: &str, active_at: &str) -> Value {
        json!({"labels": {"alertname": "A", "instance": "i", "replica": "of the exporter"},
               "annotations": {"summary": state}, "state": state, "activeAt": active_at, "value": "1e+00"})
    }

    fn group(health: &str, evaluated: &str, alerts: &[Value]) -> Value {
        json!({"name": "g", "file": "g.yml", "interval": 10, "rules": [
            {"name": "r", "type": "recording", "health": "ok", "query": "x",
             "lastEvaluation": "0001-01-01T00:00:00Z", "evaluationTime": 0},
            {"name": "A", "type": "alerting", "duration": 10, "keepFiringFor": 0, "query": "x",
             "state": "firing", "health": health, "lastError": "boom", "alerts": alerts,
             "lastEvaluation": evaluated, "evaluationTime": 0.001}]})
    }

    async fn seen(responses: [Option<Value>; 2]) -> SeenRules {
        let prometheus = Scripted::new(&[1, 2], move |node, _| {
            let response = responses[usize::try_from(node).unwrap() - 1].as_ref().ok_or("down")?;
            Ok((200, json!({"status": "success", "data": {"groups": [response]}}).to_string()))
        });
        let external = ExternalLabels { cluster: "demo".to_owned(), level: 6 };
        rules(&prometheus, "", &external, TIMEOUT).await
    }

    #[tokio::test]
    async fn two_replicas_that_differ_by_an_evaluation_are_one_alert_in_its_worse_state() {
        let one = group("ok", "2026-01-01T00:00:20Z", &[alert("pending", "2026-01-01T00:00:10Z")]);
        let two = group("err", "2026-01-01T00:00:15Z", &[alert("firing", "2026-01-01T00:00:11Z")]);
        for responses in [[Some(one.clone()), Some(two.clone())], [Some(two), Some(one)]] {
            let seen = seen(responses).await;
            let rule = seen.rule("g", 1, "A").unwrap();
            let (fingerprint, alert) = rule.active.first_key_value().unwrap();
            assert_eq!(
                (rule.active.len(), alert.state, alert.value),
                (1, State::Firing, Some(1.0))
            );
            assert_eq!(alert.annotations["summary"], "firing");
            assert_eq!(alert.active_at.to_string(), "2026-01-01T00:00:10.000Z");
            assert_eq!(alert.labels["cluster"], "demo");
            assert_eq!(alert.labels.get("replica"), None, "Alertmanager does not get it");
            assert_eq!(*fingerprint, Fingerprint::of(&alert.labels));
            assert_eq!((rule.health.as_str(), rule.last_error.as_str()), ("err", "boom"));
            assert_eq!(rule.last_evaluation.unwrap().to_string(), "2026-01-01T00:00:20.000Z");
            assert_eq!((rule.for_ms, rule.state()), (10_000, State::Firing));
        }
    }

    #[tokio::test]
    async fn the_heartbeat_is_left_out() {
        let prometheus = Scripted::new(&[1], |_, _| {
            let alert = |name: &str| {
                json!({"labels": {"alertname": name}, "state": "firing", "value": "1",
                       "activeAt": "2026-01-01T00:00:10Z"})
            };
            let alerts = [alert(heartbeat::ALERT), alert("A")];
            Ok((200, json!({"status": "success", "data": {"alerts": alerts}}).to_string()))
        });
        let (alerts, _) = alerts(&prometheus, &ExternalLabels::default(), TIMEOUT).await;
        let names: Vec<&str> = alerts.values().map(|it| it.labels["alertname"].as_str()).collect();
        assert_eq!(names, ["A"]);
    }

    #[tokio::test]
    async fn one_responding_replica_is_enough_and_none_gives_an_empty_result() {
        let one = group("ok", "2026-01-01T00:00:20Z", &[]);
        let half = seen([None, Some(one)]).await;
        assert_eq!(half.responders, [NodeId(2)]);
        assert_eq!(half.rule("g", 1, "A").unwrap().state(), State::Inactive);
        assert_eq!(half.rule("g", 0, "r").unwrap().last_evaluation, None);
        assert_eq!(seen([None, None]).await, SeenRules::default());
    }

    #[test]
    fn sorted_rules_return_to_their_declared_order() {
        let rule = |(name, labels, error): (&str, serde_json::Value, &str)| SeenRule {
            name: name.to_owned(),
            labels: serde_json::from_value(labels).unwrap(),
            last_error: error.to_owned(),
            ..SeenRule::default()
        };
        let sorted = [
            ("Slow", serde_json::json!({"project": "a", "severity": "critical"}), "fourth"),
            ("Slow", serde_json::json!({"project": "a"}), "third"),
            ("total", serde_json::json!({}), "first"),
        ];
        let group = SeenGroup { interval_ms: 1, rules: sorted.map(rule).into() };
        let mut seen =
            SeenRules { groups: [("g".to_owned(), group)].into(), responders: Vec::new() };
        let declared = serde_json::json!([
            {"record": "total", "expr": "sum(x)"},
            {"alert": "Off", "expr": "x", "disabled": true},
            {"alert": "NotLoadedYet", "expr": "x"},
            {"alert": "Slow", "expr": "total > 1"},
            {"alert": "Slow", "expr": "total > 9", "labels": {"severity": "critical"}},
        ]);
        seen.reorder("g", &serde_json::from_value::<Vec<spec::Rule>>(declared).unwrap());
        let order: Vec<&str> =
            seen.groups["g"].rules.iter().map(|it| it.last_error.as_str()).collect();
        assert_eq!(order, ["first", "", "third", "fourth"]);
    }
}
