//! What all reachable Alertmanagers hold, merged into one alert per fingerprint.

use super::{
    alert::KnownAlert,
    replica::{self, QueryError},
    replicas::Replicas,
};
use futures_util::{StreamExt as _, stream::FuturesUnordered};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, HashMap},
    time::Duration,
};
use tokio::time::{Instant, timeout_at};
use watchkeep_model::{NodeId, heartbeat, label::Labels};
use watchkeep_render::routing::NOBODY;
use watchkeep_render::thresholds::link;

/// So long the first answer may take: ten thousand alerts are megabytes.
const PATIENCE: Duration = Duration::from_secs(15);
/// So long the others may take from the start, and at least a little from the first answer on:
/// an Alertmanager that takes longer is left out and named in `missing`.
const OTHERS: Duration = Duration::from_secs(3);
const A_LITTLE: Duration = Duration::from_millis(500);

/// Asks every Alertmanager at once; none answering is an error, some missing is not.
///
/// # Errors
/// None answers.
pub async fn gather(replicas: &Replicas) -> Result<(Vec<KnownAlert>, Vec<NodeId>), QueryError> {
    let nodes = replica::candidates(replicas, "alertmanager");
    let began = Instant::now();
    let mut asked: FuturesUnordered<_> = nodes.iter().map(|node| ask(replicas, *node)).collect();
    let mut deadline = began + PATIENCE;
    let (mut missing, mut answers) = (nodes.clone(), Vec::new());
    while let Ok(Some((node, answer))) = timeout_at(deadline, asked.next()).await {
        let Some(answer) = answer else { continue };
        missing.retain(|other| *other != node);
        answers.push(answer);
        deadline = (began + OTHERS).max(Instant::now() + A_LITTLE).min(deadline);
    }
    if answers.is_empty() {
        return Err(QueryError::Silent("no Alertmanager is responding".to_owned()));
    }
    let alerts = answers.into_iter().flatten().filter(|alert| !heartbeat::is_beat(&alert.labels));
    Ok((merge(alerts), missing))
}

async fn ask(replicas: &Replicas, node: NodeId) -> (NodeId, Option<Vec<Gettable>>) {
    let request = replica::get("/api/v2/alerts");
    let answer = match replicas.cluster.forward(node, "alertmanager", request).await {
        Ok(answer) if answer.status().is_success() => {
            serde_json::from_slice::<Vec<Gettable>>(answer.body())
                .inspect_err(|error| tracing::warn!(%node, %error, "alerts could not be read"))
                .ok()
        }
        _ => None,
    };
    (node, answer)
}

/// One alert per fingerprint: the newest word on it, with the earliest start.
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
            ("suppressed", false) => "silenced",
            ("suppressed", true) => "inhibited",
            _ => "firing",
        };
        let receivers = alert.receivers.into_iter().map(|receiver| receiver.name);
        Self {
            state: state.into(),
            annotations: alert.annotations,
            starts_at: alert.starts_at,
            updated_at: alert.updated_at,
            generator_url: link::without_thresholds(&alert.generator_url).into_owned(),
            receivers: receivers.filter(|name| name != NOBODY).collect(),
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
        assert_eq!(merged[0].state, "silenced");
        assert_eq!(merged[0].starts_at, "2026-01-01T00:00:00Z");
        assert_eq!(merged[0].receivers, ["web"]);
    }
}
