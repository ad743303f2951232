//! Waits until the cluster's programs run what is declared, so that the verdict is not about an earlier configuration.

use super::Difference;
use crate::{client::Client, exit::Stop, import::items, output};
use serde_json::Value;
use std::time::{Duration, Instant};
use watchkeep_model::{Kind, UnixMs};

const TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Prometheus' discovery passes on changed targets every 5 s, and its scrape manager takes them every 5 s.
const TARGET_DELAY: Duration = Duration::from_secs(11);

/// Returns a difference if the last change does not become live.
pub(super) async fn wait(client: &Client) -> Result<Option<Difference>, Stop> {
    let last = client.get("/api/v1/history", &[("limit", "1")]).await?;
    let revision = last["items"][0]["revision"].as_str().and_then(|it| it.parse::<u64>().ok());
    let (start, mut status) = (Instant::now(), client.get("/api/v1/status", &[]).await?);
    // The cluster's clock, which this machine's may differ from.
    let now = items(&status, "nodes").iter().map(|it| unix_ms(&it["last_seen"])).max();
    while let Some(config) = lagging(&status, revision) {
        let refusal = config["refused"].as_str().map(str::to_owned);
        if refusal.is_some() || start.elapsed() >= TIMEOUT {
            let subject = config["component"].as_str().unwrap_or_default();
            let what = "has not loaded the last change: see `watchkeep status`, then compare again";
            return Ok(Some(Difference::new(subject, what, refusal)));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        status = client.get("/api/v1/status", &[]).await?;
    }
    let mut changed = 0;
    for kind in [Kind::Target, Kind::ScrapeJob, Kind::Project, Kind::Settings] {
        let last =
            client.get("/api/v1/history", &[("kind", kind.singular()), ("limit", "1")]).await?;
        changed = unix_ms(&last["items"][0]["at"]).max(changed);
    }
    let age = Duration::from_millis(now.unwrap_or_default().saturating_sub(changed));
    if let Some(rest) = TARGET_DELAY.checked_sub(age) {
        output::note("waiting for Prometheus to update its targets");
        tokio::time::sleep(rest).await;
    }
    Ok(None)
}

fn unix_ms(time: &Value) -> u64 {
    UnixMs::parse(time.as_str().unwrap_or_default()).unwrap_or_default().0
}

/// The configuration of a program that scrapes, evaluates or routes, if it is older than `revision`.
fn lagging(status: &Value, revision: Option<u64>) -> Option<&Value> {
    items(status, "configs").iter().find(|config| {
        let name = config["component"].as_str().unwrap_or_default();
        let node = items(status, "nodes").iter().find(|it| it["id"] == config["node"]);
        ["prometheus", "rule", "alertmanager"].iter().any(|it| name.contains(*it))
            && node.is_some_and(|it| it["state"] == "ready" || it["state"] == "degraded")
            && config["live_index"].as_u64() < revision
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn neither_a_silent_node_nor_grafana_is_waited_for() {
        let status = json!({"nodes": [{"id": "1", "state": "ready"}, {"id": "2", "state": "silent"}],
            "configs": [{"node": "2", "component": "prometheus", "live_index": 1},
                {"node": "1", "component": "grafana", "live_index": 1},
                {"node": "1", "component": "prometheus", "live_index": 7}]});
        assert_eq!(lagging(&status, Some(7)), None);
        assert_eq!(lagging(&status, Some(8)), Some(&status["configs"][2]));
    }
}
