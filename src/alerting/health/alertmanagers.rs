//! Fetches the alerts of all reachable Alertmanagers, and merges them into one alert per fingerprint.

use super::alert::{AlertState, KnownAlert};
use futures_util::{StreamExt as _, stream::FuturesUnordered};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, HashMap},
    time::Duration,
};
use tokio::time::{Instant, timeout_at};
use watchkeep_model::{
    NodeId, heartbeat,
    label::Labels,
    matcher::{Matcher, Op},
    person::SUBSCRIBERS,
};
use watchkeep_observe::prometheus::form;
use watchkeep_render::routing::NOBODY;
use watchkeep_render::thresholds::link;
use watchkeep_replica::{self as replica, QueryError, Replicas};

/// Generous, because ten thousand alerts are megabytes.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
/// Once one Alertmanager has responded, the others have until this long after the start, and at least `MIN_GRACE` more.
/// Slower ones are left out and reported as missing.
const OTHERS_TIMEOUT: Duration = Duration::from_secs(3);
const MIN_GRACE: Duration = Duration::from_millis(500);
/// From so many firings on, listing them takes each Alertmanager longer than all the rest of a page.
const STORM: usize = 500;
const PATH: &str = "/api/v2/alerts";
/// A longer filter is left out.
const MAX_FILTER_BYTES: usize = 8_000;

#[derive(Debug, Default, PartialEq, Eq)]
pub struct AllAlerts {
    pub alerts: Vec<KnownAlert>,
    /// The nodes whose Alertmanager did not respond.
    pub missing: Vec<NodeId>,
}

/// At least the alerts that `matcher` selects.
pub async fn gather_matching(replicas: &Replicas, matcher: &str) -> Result<AllAlerts, QueryError> {
    let path = filtered(matcher);
    fetch_all(replicas, &path, &path).await
}

/// All alerts, of which Prometheus sends `n_firings`. All Alertmanagers get those, so in a storm only the nearest
/// lists them, unless it turns out to lack some. The others add what was posted to them from outside.
pub async fn gather_expecting(
    replicas: &Replicas,
    cluster: &str,
    n_firings: usize,
) -> Result<AllAlerts, QueryError> {
    if n_firings >= STORM && replica::candidates(replicas, "alertmanager").len() > 1 {
        let from_outside = filtered(&Matcher::new("cluster", Op::NotEqual, cluster).to_string());
        let found = fetch_all(replicas, PATH, &from_outside).await?;
        if found.alerts.len() >= n_firings {
            return Ok(found);
        }
    }
    fetch_all(replicas, PATH, PATH).await
}

fn filtered(matcher: &str) -> String {
    let query = form(&[("filter", matcher)]);
    if query.len() > MAX_FILTER_BYTES { PATH.to_owned() } else { format!("{PATH}?{query}") }
}

async fn fetch_all(
    replicas: &Replicas,
    nearest_path: &str,
    other_path: &str,
) -> Result<AllAlerts, QueryError> {
    let nodes = replica::candidates(replicas, "alertmanager");
    let path = |node: NodeId| if node == nodes[0] { nearest_path } else { other_path };
    let started = Instant::now();
    let mut requests: FuturesUnordered<_> =
        nodes.iter().map(|node| fetch_alerts(replicas, *node, path(*node))).collect();
    let mut deadline = started + FIRST_RESPONSE_TIMEOUT;
    let mut missing = nodes.clone();
    let mut responses = Vec::new();
    while let Ok(Some((node, response))) = timeout_at(deadline, requests.next()).await {
        let Some(response) = response else { continue };
        missing.retain(|other| *other != node);
        responses.push(response);
        deadline = (started + OTHERS_TIMEOUT).max(Instant::now() + MIN_GRACE).min(deadline);
    }
    if responses.is_empty() {
        return Err(QueryError::Unavailable("no Alertmanager is responding".to_owned()));
    }
    let alerts = responses.into_iter().flatten().filter(|alert| !heartbeat::is_beat(&alert.labels));
    Ok(AllAlerts { alerts: merge(alerts), missing })
}

async fn fetch_alerts(
    replicas: &Replicas,
    node: NodeId,
    path: &str,
) -> (NodeId, Option<Vec<Gettable>>) {
    let request = replica::get(path);
    let response = match replicas.cluster.forward(node, "alertmanager", request).await {
        Ok(response) if response.status().is_success() => {
            serde_json::from_slice::<Vec<Gettable>>(response.body())
                .inspect_err(|error| tracing::warn!(%node, %error, "alerts could not be read"))
                .ok()
        }
        _ => None,
    };
    (node, response)
}

/// One alert per fingerprint: its most recently updated version, with the earliest start.
fn merge(gettables: impl Iterator<Item = Gettable>) -> Vec<KnownAlert> {
    let mut merged: HashMap<String, KnownAlert> = HashMap::new();
    for alert in gettables.map(KnownAlert::from) {
        match merged.get_mut(&alert.fingerprint) {
            None => {
                merged.insert(alert.fingerprint.clone(), alert);
            }
            Some(known) => {
                let starts_at = known.starts_at.clone().min(alert.starts_at.clone());
                if alert.updated_at > known.updated_at {
                    *known = alert;
                }
                known.starts_at = starts_at;
            }
        }
    }
    merged.into_values().collect()
}

/// An alert as Alertmanager's API gives it.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Gettable {
    fingerprint: String,
    labels: Labels,
    #[serde(default)]
    annotations: BTreeMap<String, String>,
    starts_at: String,
    #[serde(default)]
    updated_at: String,
    #[serde(default, rename = "generatorURL")]
    generator_url: String,
    #[serde(default)]
    receivers: Vec<GettableReceiver>,
    status: GettableStatus,
}

#[derive(Debug, Clone, Deserialize)]
struct GettableReceiver {
    name: String,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct GettableStatus {
    state: String,
    #[serde(default)]
    silenced_by: Vec<String>,
    #[serde(default)]
    inhibited_by: Vec<String>,
}

impl From<Gettable> for KnownAlert {
    fn from(alert: Gettable) -> Self {
        let state = match (alert.status.state.as_str(), alert.status.silenced_by.is_empty()) {
            ("suppressed", false) => AlertState::Silenced,
            ("suppressed", true) => AlertState::Inhibited,
            _ => AlertState::Firing,
        };
        let receivers = alert.receivers.into_iter().map(|receiver| receiver.name);
        Self {
            state,
            annotations: alert.annotations,
            starts_at: alert.starts_at,
            updated_at: alert.updated_at,
            generator_url: link::without_thresholds(&alert.generator_url).into_owned(),
            receivers: receivers.filter(|name| name != NOBODY && name != SUBSCRIBERS).collect(),
            silenced_by: alert.status.silenced_by,
            inhibited_by: alert.status.inhibited_by,
            ..Self::with(alert.fingerprint, alert.labels)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gettable(updated: &str, starts: &str, state: &str, silenced: &[&str]) -> Gettable {
        serde_json::from_value(serde_json::json!({
            "fingerprint": "f1", "labels": {"alertname": "A", "severity": "critical"},
            "annotations": {}, "startsAt": starts, "updatedAt": updated, "endsAt": "x",
            "receivers": [{"name": "web"}],
            "status": {"state": state, "silencedBy": silenced, "inhibitedBy": [], "mutedBy": []},
        }))
        .unwrap()
    }

    #[test]
    fn the_same_alert_from_three_alertmanagers_is_one_with_the_newest_state() {
        let merged = merge(
            [
                gettable("2026-01-01T00:00:02Z", "2026-01-01T00:00:00Z", "active", &[]),
                gettable("2026-01-01T00:00:05Z", "2026-01-01T00:00:01Z", "suppressed", &["s"]),
                gettable("2026-01-01T00:00:03Z", "2026-01-01T00:00:01Z", "active", &[]),
            ]
            .into_iter(),
        );
        assert_eq!(merged.len(), 1);
        assert_eq!((&*merged[0].name, &*merged[0].severity), ("A", "critical"));
        assert_eq!(merged[0].state, AlertState::Silenced);
        assert_eq!(merged[0].starts_at, "2026-01-01T00:00:00Z");
        assert_eq!(merged[0].receivers, ["web"]);
    }
}
