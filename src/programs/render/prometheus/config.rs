//! `prometheus.yml`.

use super::{Which, remote, retention, scraping};
use crate::{ALERTMANAGER, Context, RenderError, process::socket, rules, thanos, web_config, yaml};
use serde::Serialize;
use serde_json::{Value, json};
use std::{collections::BTreeMap, path::Path};

pub(crate) const FILE: &str = "prometheus.yml";

#[derive(Serialize)]
struct Config<'a> {
    global: Global<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    storage: Option<Value>,
    rule_files: [&'static str; 1],
    alerting: Alerting,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    remote_write: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    remote_read: Vec<Value>,
    scrape_configs: Vec<Value>,
}

#[derive(Serialize)]
struct Global<'a> {
    scrape_interval: &'a str,
    scrape_timeout: &'a str,
    evaluation_interval: &'a str,
    external_labels: BTreeMap<&'static str, String>,
}

#[derive(Serialize)]
struct Alerting {
    alert_relabel_configs: Vec<Value>,
    alertmanagers: Vec<Value>,
}

pub(super) fn file(
    context: &Context<'_>,
    which: Which,
    version: (u32, u32),
    live_dir: &Path,
) -> Result<Vec<u8>, RenderError> {
    let settings = &context.settings.prometheus;
    let storage = retention::is_in_file(version).then(|| {
        let size = retention::size(context, which.0);
        let time = retention::time(context, which.0);
        json!({"tsdb": {"retention": {"time": time, "size": size}}})
    });
    let remote = remote::remote(context)?;
    yaml::file(
        FILE,
        &Config {
            global: Global {
                scrape_interval: &settings.scrape_interval,
                scrape_timeout: &settings.scrape_timeout,
                evaluation_interval: &settings.evaluation_interval,
                external_labels: external_labels(context, which),
            },
            storage,
            rule_files: [rules::PATTERN],
            alerting: Alerting {
                alert_relabel_configs: if thanos::has_own_labels(context) {
                    thanos::alert_relabeling(context)
                } else {
                    thanos::drop_from_alerts(context, &[])
                },
                alertmanagers: alertmanagers(context),
            },
            remote_write: remote.write,
            remote_read: remote.read,
            scrape_configs: scraping::jobs(context, which.0, live_dir)?,
        },
    )
}

fn external_labels(context: &Context<'_>, which: Which) -> BTreeMap<&'static str, String> {
    if thanos::has_own_labels(context) {
        return thanos::external_labels(context, which);
    }
    BTreeMap::from([
        // `${NAME}` would be expanded from the environment.
        ("cluster", context.state.meta.name.replace('$', "$$")),
        ("replica", which.1.label().to_owned()),
    ])
}

/// All of them, never a load balancer. The node's own directly, so that a stopped control plane
/// does not cut it off; the others through the loopback port.
pub(crate) fn alertmanagers(context: &Context<'_>) -> Vec<Value> {
    if context.is_off(&ALERTMANAGER) {
        return context
            .facts
            .alertmanagers
            .iter()
            .filter_map(|url| external_alertmanager(url))
            .collect();
    }
    let own = context.member;
    let mut alertmanagers = vec![json!({
        "scheme": "http",
        "api_version": "v2",
        "timeout": "10s",
        "basic_auth": web_config::login(context),
        "static_configs": [{"targets": [socket(own.loopback, own.ports.alertmanager)]}],
    })];
    let others = context.state.members.values().filter(|member| member.id != own.id);
    alertmanagers.extend(others.filter(|member| !member.gone).map(|member| {
        json!({
            "scheme": "http",
            "api_version": "v2",
            "timeout": "10s",
            "path_prefix": format!("/alertmanager/{}", member.id),
            "authorization": {"credentials_file": context.facts.local_token_file},
            "static_configs": [{"targets": [socket(own.loopback, own.ports.local)]}],
        })
    }));
    alertmanagers
}

/// The entry for an Alertmanager that the site runs itself.
fn external_alertmanager(url: &str) -> Option<Value> {
    let url: http::Uri = url.parse().ok()?;
    Some(json!({
        "scheme": url.scheme_str()?,
        "api_version": "v2",
        "timeout": "10s",
        "path_prefix": url.path(),
        "static_configs": [{"targets": [url.authority()?.as_str()]}],
    }))
}
