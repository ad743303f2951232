//! A region's status summary. Its release may be older or newer, so missing and unknown fields are tolerated.

use super::{client::RegionClient, error::RegionError, obstacle::RegionObstacle, union};
use bytes::Bytes;
use reqwest::Url;
use serde::Deserialize;
use serde_json::Value;
use std::{collections::BTreeMap, time::Duration};
use tokio::time::timeout;

/// Alerts and receipts kept per region.
const MAX_ITEMS: usize = 100;

/// A node of the region.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default)]
pub struct Node {
    pub name: String,
    /// `ready`, `degraded`, `silent` or `gone`.
    pub state: String,
    /// Of its binary.
    pub version: String,
}

/// The region's firing alerts.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Alerts {
    pub total: usize,
    /// Counts by severity.
    pub severities: BTreeMap<String, usize>,
    /// The most severe ones, as returned by the region's API.
    pub worst: Vec<Value>,
}

/// A region's status summary.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Figures {
    /// The region's own cluster name.
    pub cluster: String,
    pub cluster_id: String,
    /// Its setting `public_url`, or else the server that has responded.
    pub portal: Option<String>,
    pub quorum: bool,
    /// Sorted by name.
    pub nodes: Vec<Node>,
    pub n_faults: usize,
    /// `None` if they could not be fetched.
    pub alerts: Option<Alerts>,
    /// The newest ones, as returned by the region's API.
    pub receipts: Vec<Value>,
    /// Why it refuses to take part in queries over all regions.
    pub obstacle: Option<RegionObstacle>,
}

#[derive(Deserialize)]
struct Status {
    cluster: Cluster,
    nodes: Vec<Node>,
    #[serde(default)]
    faults: Vec<serde::de::IgnoredAny>,
}

#[derive(Deserialize)]
struct Cluster {
    #[serde(default)]
    id: String,
    name: String,
    quorum: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct List {
    items: Vec<Value>,
    total: usize,
    facets: BTreeMap<String, BTreeMap<String, usize>>,
}

#[derive(Deserialize)]
struct SettingsObject {
    spec: Settings,
}

#[derive(Deserialize)]
struct Settings {
    public_url: Option<String>,
}

/// What only a token for all projects can find out.
#[derive(Default)]
struct Probe {
    obstacle: Option<RegionObstacle>,
    public_url: Option<String>,
}

/// Fetches everything concurrently. A region still counts as reachable if its lists fail or exceed `list_timeout`.
pub(super) async fn fetch(
    client: &RegionClient,
    list_timeout: Duration,
) -> Result<Figures, RegionError> {
    let alerts = format!("state=firing&limit={MAX_ITEMS}");
    let receipts = format!("limit={MAX_ITEMS}");
    let (status, alerts, receipts, probed) = tokio::join!(
        client.read::<Status>("/api/v1/status", ""),
        timeout(list_timeout, client.read::<List>("/api/v1/alerts", &alerts)),
        timeout(list_timeout, client.read::<List>("/api/v1/receipts", &receipts)),
        timeout(list_timeout, probe(client)),
    );
    let alerts = alerts.ok().and_then(Result::ok);
    let receipts = receipts.ok().and_then(Result::ok);
    let Probe { obstacle, public_url } = probed.unwrap_or_default();
    let portal = public_url.or_else(|| client.last_server().map(str::to_owned));
    // One failed request is no reason to leave out a region whose status has arrived.
    let obstacle = obstacle.filter(|it| !matches!(it, RegionObstacle::Lost | RegionObstacle::Slow));
    Ok(Figures { obstacle, portal, ..combine(status?, alerts, receipts) })
}

/// Reads the token's scope first, since the region would audit each refusal.
async fn probe(client: &RegionClient) -> Probe {
    let session = client.read::<Value>("/api/v1/session", "").await;
    if session.as_ref().is_ok_and(|it| it.get("everywhere").is_some_and(Value::is_null)) {
        return Probe { obstacle: Some(RegionObstacle::Confined), public_url: None };
    }
    let obstacle = client.store_api(union::INFO, Bytes::new()).await.err();
    // Each further request with a revoked token would count as wrong credentials there.
    let public_url = if session.is_ok() { public_url(client).await } else { None };
    Probe { obstacle, public_url }
}

async fn public_url(client: &RegionClient) -> Option<String> {
    let settings: SettingsObject = client.read("/api/v1/settings/default", "").await.ok()?;
    // It becomes a link in this cluster's portal.
    let url = Url::parse(&settings.spec.public_url?).ok()?;
    matches!(url.scheme(), "http" | "https").then(|| url.into())
}

fn combine(status: Status, alerts: Option<List>, receipts: Option<List>) -> Figures {
    let truncated = |mut items: Vec<Value>| {
        items.truncate(MAX_ITEMS);
        items
    };
    let alerts = alerts.map(|mut list| Alerts {
        total: list.total,
        severities: list.facets.remove("severity").unwrap_or_default(),
        worst: truncated(list.items),
    });
    Figures {
        cluster: status.cluster.name,
        cluster_id: status.cluster.id,
        portal: None,
        quorum: status.cluster.quorum,
        nodes: status.nodes,
        n_faults: status.faults.len(),
        alerts,
        receipts: truncated(receipts.unwrap_or_default().items),
        obstacle: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};

    #[test]
    fn responses_of_other_releases_are_tolerated() {
        let status = json!({"cluster": {"name": "eu", "quorum": true, "new": 1},
            "nodes": [{"name": "mon1", "state": "ready", "version": "9.9"}, {"name": "mon2"}]});
        let alerts = json!({"items": [{"name": "Full"}], "total": 7,
            "facets": {"severity": {"critical": 7}, "state": {"firing": 7}}});
        let figures = combine(from_value(status).unwrap(), Some(from_value(alerts).unwrap()), None);
        let versions: Vec<&str> = figures.nodes.iter().map(|node| &*node.version).collect();
        assert_eq!((versions, figures.n_faults), (vec!["9.9", ""], 0));
        let alerts = figures.alerts.unwrap();
        assert_eq!((alerts.total, alerts.severities["critical"], alerts.worst.len()), (7, 7, 1));
        assert!(from_value::<Status>(json!({"status": "success"})).is_err(), "not a Watchkeep");
    }
}
