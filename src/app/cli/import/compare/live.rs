//! Waits until the cluster's programs run what is declared, so that the verdict is not about an earlier configuration.

use super::Difference;
use crate::{api, client::Client, exit::Stop, output};
use std::time::{Duration, Instant};
use watchkeep_model::{Kind, UnixMs};

const TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Prometheus' discovery passes on changed targets every 5 s, and its scrape manager takes them every 5 s.
const TARGET_DELAY: Duration = Duration::from_secs(11);

/// Returns a difference if the last change does not become live.
pub(super) async fn wait(client: &Client) -> Result<Option<Difference>, Stop> {
    let revision = last_change(client, None).await?.and_then(|it| it.revision.parse().ok());
    let start = Instant::now();
    let mut status = client.status().await?;
    // The cluster's clock, which this machine's may differ from.
    let now = status.nodes.iter().filter_map(|it| it.last_seen.as_deref()).map(unix_ms).max();
    while let Some(config) = lagging(&status, revision) {
        if config.refused.is_some() || start.elapsed() >= TIMEOUT {
            let what = "has not loaded the last change: see `watchkeep status`, then compare again";
            return Ok(Some(Difference::new(&config.component, what, config.refused.clone())));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        status = client.status().await?;
    }
    let mut changed = 0;
    for kind in [Kind::Target, Kind::ScrapeJob, Kind::Project, Kind::Settings] {
        let last = last_change(client, Some(kind)).await?;
        changed = last.map_or(0, |it| unix_ms(&it.at)).max(changed);
    }
    let age = Duration::from_millis(now.unwrap_or_default().saturating_sub(changed));
    if let Some(rest) = TARGET_DELAY.checked_sub(age) {
        output::note("waiting for Prometheus to update its targets");
        tokio::time::sleep(rest).await;
    }
    Ok(None)
}

fn unix_ms(time: &str) -> u64 {
    UnixMs::parse(time).unwrap_or_default().0
}

async fn last_change(
    client: &Client,
    kind: Option<Kind>,
) -> Result<Option<api::HistoryLine>, Stop> {
    let mut query = vec![("limit", "1")];
    query.extend(kind.map(|it| ("kind", it.singular())));
    let history: api::History = api::read(&client.get("/api/v1/history", &query).await?)?;
    Ok(history.items.into_iter().next())
}

/// The configuration of a program that scrapes, evaluates or routes, if it is older than `revision`.
fn lagging(status: &api::Status, revision: Option<u64>) -> Option<&api::ConfigLine> {
    status.configs.iter().find(|config| {
        let is_compared =
            ["prometheus", "rule", "alertmanager"].iter().any(|it| config.component.contains(it));
        let is_up = status.nodes.iter().any(|it| it.id == config.node && it.is_up());
        is_compared && is_up && Some(config.live_index) < revision
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn neither_a_silent_node_nor_grafana_is_waited_for() {
        let status = api::sample(
            json!({"nodes": [{"id": "1", "state": "ready"}, {"id": "2", "state": "silent"}],
            "configs": [{"node": "2", "component": "prometheus", "live_index": 1},
                {"node": "1", "component": "grafana", "live_index": 1},
                {"node": "1", "component": "prometheus", "live_index": 7}]}),
        );
        assert_eq!(lagging(&status, Some(7)), None);
        assert_eq!(lagging(&status, Some(8)), Some(&status.configs[2]));
    }
}
