//! Grafana's provisioning files: one data source, and the folder of the dashboards.

use super::{PERSON_COOKIE, SOURCE, dashboards_dir};
use crate::{Context, process::socket};
use serde_json::{Value, json};
use watchkeep_model::{Kind, duration::duration_ms};

pub(super) const SOURCES: &str = "provisioning/datasources/watchkeep.yaml";
pub(super) const DASHBOARDS: &str = "provisioning/dashboards/watchkeep.yaml";

/// Slower jobs would flatten every graph. The portal has the same limit, in `useScrapeInterval.ts`.
const LONGEST_INTERVAL_MS: u64 = 120_000;

/// The data source is Watchkeep's own query endpoint. Only the cookie identifies the user.
pub(super) fn sources(context: &Context<'_>) -> Value {
    let own = context.member;
    json!({
        "apiVersion": 1,
        "prune": true,
        "datasources": [{
            "name": "Prometheus",
            "uid": SOURCE,
            "type": "prometheus",
            "access": "proxy",
            "orgId": 1,
            "url": format!("http://{}/query", socket(own.loopback, own.ports.local)),
            "isDefault": true,
            "editable": false,
            "version": 1,
            "jsonData": {
                "httpMethod": "POST",
                "keepCookies": [PERSON_COOKIE],
                "manageAlerts": false,
                "prometheusType": "Prometheus",
                "timeInterval": scrape_interval(context),
            },
        }],
    })
}

/// The interval behind `$__rate_interval`. One data source serves all jobs, so it is the longest of theirs.
fn scrape_interval(context: &Context<'_>) -> String {
    let jobs = context.state.of(Kind::ScrapeJob);
    let longest_ms = jobs
        .filter_map(|job| duration_ms(job.spec["scrape_interval"].as_str()?))
        .chain(crate::scrape_timing::exporter_intervals_ms(context.state))
        .filter(|ms| *ms <= LONGEST_INTERVAL_MS)
        .chain(duration_ms(&context.settings.prometheus.scrape_interval))
        .fold(0, u64::max);
    format!("{}s", longest_ms.div_ceil(1000))
}

/// One folder for each project. A dashboard that is saved in Grafana becomes a declared object first, and then a file.
pub(super) fn dashboards(context: &Context<'_>) -> Value {
    json!({
        "apiVersion": 1,
        "providers": [{
            "name": "watchkeep",
            "orgId": 1,
            "type": "file",
            "disableDeletion": false,
            "allowUiUpdates": true,
            "updateIntervalSeconds": 5,
            "options": {
                "path": dashboards_dir(context.facts),
                "foldersFromFilesStructure": true,
            },
        }],
    })
}
