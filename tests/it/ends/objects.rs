//! The declarations of the scenarios. Pure.

use super::scenario::{Declared, INTERVAL, Scenario, Source, Via};
use crate::harness::site::object;
use serde_json::{Value, json};
use std::net::SocketAddr;

const OTHER_PROJECT: &str = "other";

/// What the sources refer to.
pub fn projects_and_jobs(scenarios: &[Scenario]) -> Vec<Value> {
    let interval = format!("{INTERVAL}s");
    let jobs = ["app", "relay", "unrelated"].map(|name| {
        let is_relay = name == "relay";
        let spec = json!({"scrape_interval": interval, "scrape_timeout": interval, "honor_labels": is_relay});
        object("scrape-job", name, spec)
    });
    let projects = scenarios.iter().map(|it| it.name).chain([OTHER_PROJECT]);
    projects.map(|name| object("project", name, json!({}))).chain(jobs).collect()
}

/// The targets and senders that are `declared` so. Those of one scenario are on different shards.
pub fn sources(
    scenarios: &[Scenario],
    declared: Declared,
    server: SocketAddr,
    n_shards: usize,
) -> Vec<Value> {
    let mut objects = Vec::new();
    for (row, scenario) in scenarios.iter().enumerate() {
        for (n, (name, source)) in scenario.named_sources().enumerate() {
            let project = if source.is_in_other_project { OTHER_PROJECT } else { scenario.name };
            if source.declared == declared {
                objects.push(of_source(&name, source, project, server, (row + n) % n_shards));
            }
        }
    }
    objects
}

fn of_source(
    name: &str,
    source: &Source,
    project: &str,
    server: SocketAddr,
    shard: usize,
) -> Value {
    if source.via == Via::Sender {
        let schedule = format!("{}s", source.interval.max(10));
        let spec = json!({"project": project, "schedule": schedule, "grace": "10s", "push": {}});
        return object("job", name, spec);
    }
    let job = if source.via == Via::Scrape { "app" } else { "relay" };
    let labels = json!({
        "instance": name, "__metrics_path__": format!("/{name}"),
        "__scrape_interval__": format!("{}s", source.interval),
    });
    let spec = json!({"job": job, "project": project, "targets": [server], "labels": labels, "shard": shard});
    object("target", name, spec)
}

/// Its rule groups and its threshold. `event` is in Unix seconds.
pub fn rules(scenario: &Scenario, event: u64) -> Vec<Value> {
    let name = scenario.name;
    let alert = scenario.name.replace('-', "_");
    let fill = |text: &str| {
        text.replace("EVENT", &event.to_string()).replace("own:", &format!("{alert}:"))
    };
    let mut rule = json!({"alert": alert, "expr": fill(scenario.expression)});
    for &(field, value) in &scenario.fields {
        rule[field] = json!(value);
    }
    if let Some([label, template, _]) = scenario.label {
        rule["labels"][label] = json!(template);
    }
    let mut rules = vec![rule];
    rules.extend(
        scenario
            .namesake
            .map(|it| json!({"alert": alert, "expr": it, "labels": {"slo": "search"}})),
    );
    let project = if scenario.is_shared { "" } else { name };
    let group = json!({"project": project, "query_offset": scenario.query_offset, "rules": rules});
    let mut objects = vec![object("rule-group", name, group)];
    if let Some((_, _, interval)) = scenario.recordings.first() {
        let rules: Vec<Value> = scenario.recordings.iter()
            .map(|&(record, expression, _)| json!({"record": fill(record), "expr": fill(expression)}))
            .collect();
        let group = json!({"project": name, "interval": format!("{interval}s"), "rules": rules});
        objects.push(object("rule-group", &format!("{name}-recordings"), group));
    }
    if let Some(value) = scenario.threshold {
        let monitor = format!("{name}-0");
        let spec = json!({"project": name, "alert": alert, "monitors": [monitor], "value": value});
        objects.push(object("threshold", name, spec));
    }
    objects
}
