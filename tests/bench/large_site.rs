//! A site of many projects, each with ten targets and two rules. A fifth of the targets are down, and their alerts fire.

use super::outage::site::{RACKS, Site};
use serde_json::{Value, json};
use std::time::Duration;

pub const TARGETS_A_PROJECT: usize = 10;
/// Documents in one request.
pub const BATCH: usize = 500;
/// Lists the alerts of the targets that are down.
pub const ALERTS: &str = "/api/v1/alerts?limit=1&state=firing&q=EndpointDown";
/// For the first scrapes, and the `for` of the rule.
pub const UNTIL_FIRING: Duration = Duration::from_mins(8);

/// Starts the targets, and returns what declares them.
pub async fn documents(n_projects: usize) -> Vec<Value> {
    let site = Site::start().await;
    site.begin_to_fail();
    let job = json!({"kind": "scrape-job", "name": "bench", "spec": {"scrape_interval": "1m", "proxy_url": site.url()}});
    let projects = (0..n_projects).map(|number| {
        json!({"kind": "project", "name": format!("bench-{number}"), "spec": {
            "title": format!("Project {number}"), "environment": "production",
        }})
    });
    let racks = usize::from(RACKS);
    let targets = (0..n_projects * TARGETS_A_PROJECT).map(|number| {
        let address = format!("127.9.{}.{}:9999", number % racks, number / racks + 1);
        json!({"kind": "target", "name": format!("bench-{number}"), "spec": {
            "job": "bench", "project": format!("bench-{}", number % n_projects), "targets": [address],
        }})
    });
    let groups = (0..n_projects).map(|number| {
        let rule = |name: &str| {
            json!({"alert": format!("{name}{number}"), "expr": "up < 0", "labels": {"severity": "warning"}})
        };
        json!({"kind": "rule-group", "name": format!("bench-{number}"), "spec": {
            "project": format!("bench-{number}"), "interval": "1m", "rules": [rule("One"), rule("Two")],
        }})
    });
    std::iter::once(job).chain(projects).chain(targets).chain(groups).collect()
}

/// `alerts` is the response to [`ALERTS`].
pub fn are_all_firing(alerts: &Value, n_projects: usize) -> Result<(), String> {
    let n_firing = alerts["total"].as_u64().unwrap_or(0);
    if n_firing >= (n_projects * TARGETS_A_PROJECT / 5) as u64 {
        Ok(())
    } else {
        Err(format!("{n_firing} fire"))
    }
}
