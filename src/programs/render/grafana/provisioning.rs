//! Grafana's provisioning files: the data sources, and the folder of the dashboards.

use super::{PERSON_COOKIE, SOURCE, dashboards_dir};
use crate::{Context, process::socket};
use serde_json::{Value, json};
use watchkeep_dashboard::regions;
use watchkeep_model::{Kind, cluster::DeclaredState, duration::duration_ms};

pub(super) const SOURCES: &str = "provisioning/datasources/watchkeep.yaml";
pub(super) const DASHBOARDS: &str = "provisioning/dashboards/watchkeep.yaml";

/// Slower jobs would flatten every graph. The portal has the same limit, in `useScrapeInterval.ts`.
const LONGEST_INTERVAL_MS: u64 = 120_000;

/// One of our data sources.
struct Source {
    name: String,
    uid: String,
    /// Below the query endpoint.
    path: String,
}

/// This cluster's comes first, also by name: a variable without a value takes the first one.
fn all_sources(state: &DeclaredState) -> Vec<Source> {
    let mut all =
        vec![Source { name: "Prometheus".into(), uid: SOURCE.into(), path: String::new() }];
    all.extend(state.of(Kind::Region).map(|region| Source {
        name: format!("Region: {}", shown_name(region.name.as_str())),
        uid: regions::source_uid(region.name.as_str()),
        path: format!("/regions/{}", region.name),
    }));
    if all.len() > 1 {
        all.push(Source {
            name: "Regions: all".into(),
            uid: regions::ALL.into(),
            path: "/regions/_all".into(),
        });
    }
    all
}

/// Grafana refuses names of more than 190 characters.
fn shown_name(region: &str) -> String {
    if region.len() > 180 { regions::source_uid(region) } else { region.to_owned() }
}

/// The uids of our data sources.
#[must_use]
pub fn source_uids(state: &DeclaredState) -> Vec<String> {
    all_sources(state).into_iter().map(|source| source.uid).collect()
}

/// Whether the data source with this uid confines each query to its user's projects.
#[must_use]
pub fn is_own_source(state: &DeclaredState, uid: &str) -> bool {
    all_sources(state).iter().any(|source| source.uid == uid)
}

/// The data sources lead to Watchkeep's own query endpoint. Only the cookie identifies the user.
///
/// They have no `version`. Grafana counts its stored version up, and then ignores a file with a lower one; a file
/// without one always applies.
pub(super) fn sources(context: &Context<'_>) -> Value {
    let address = socket(context.member.loopback, context.member.ports.local);
    let interval = scrape_interval(context);
    let sources = all_sources(context.state).into_iter().map(|Source { name, uid, path }| {
        json!({
            "name": name,
            "uid": uid,
            "type": "prometheus",
            "access": "proxy",
            "orgId": 1,
            "url": format!("http://{address}/query{path}"),
            "isDefault": uid == SOURCE,
            "editable": false,
            "jsonData": {
                "httpMethod": "POST",
                "keepCookies": [PERSON_COOKIE],
                "manageAlerts": false,
                "prometheusType": "Prometheus",
                "timeInterval": interval,
            },
        })
    });
    json!({"apiVersion": 1, "prune": true, "datasources": sources.collect::<Vec<_>>()})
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
            // With 10 or less, Grafana watches the files instead of polling, and does not repeat a load that failed.
            "updateIntervalSeconds": 11,
            "options": {
                "path": dashboards_dir(context.facts),
                "foldersFromFilesStructure": true,
            },
        }],
    })
}
