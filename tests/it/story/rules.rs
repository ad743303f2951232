//! The monitors with rules of their own: their scrape jobs, targets, senders and rule groups.

use super::{
    cluster::RunningNodes,
    estate::{duration, name},
    sources::{Sources, metric, serve_bystander},
};
use crate::harness::{
    client::query_path,
    node::{NodeConfig, TIMEOUT},
    wait::eventually,
};
use serde_json::{Value, json};
use watchkeep_story::{Kind, Ms, Shape, Story};

/// Each rule puts its monitor's name into this label, since not every alert has an instance.
pub const LABEL: &str = "story";
pub const OFFSET: Ms = 15_000;

/// Not much longer than that of the other groups: a Prometheus that starts waits for three evaluations of each.
pub const fn recording_interval(interval: Ms) -> Ms {
    2 * interval
}

pub const fn alert_name(shape: Shape) -> &'static str {
    match shape {
        Shape::Recorded => "RecordedBroken",
        Shape::Federated => "FederatedBroken",
        Shape::Pushed => "PushedBroken",
        Shape::Offset => "OffsetBroken",
        Shape::Aggregated => "FleetBroken",
        Shape::WantedDown => "PageExposed",
        Shape::SharedName => "BudgetBurn",
    }
}

pub struct Rules<'a> {
    story: &'a Story,
    is_edited: Vec<bool>,
}

impl<'a> Rules<'a> {
    /// `sites` is the URL of the sites' server.
    pub async fn declare(
        story: &'a Story,
        cluster: &RunningNodes,
        sources: &Sources,
        sites: &str,
        interval: Ms,
    ) -> Self {
        let rules = Self { story, is_edited: vec![false; story.monitors.len()] };
        if rules.shapes().next().is_some() {
            put_scrape_jobs(cluster).await;
        }
        for (monitor, shape) in rules.shapes() {
            rules.add_source(cluster, sources, sites, (monitor, shape)).await;
            if shape == Shape::Recorded {
                let rule = json!({"record": rules.input(monitor, shape), "expr": metric(monitor)});
                let interval = duration(recording_interval(interval));
                let spec = json!({"project": rules.project(monitor), "interval": interval, "rules": [rule]});
                cluster.put(&format!("rule-groups/recording-m{monitor}"), spec).await;
            }
            rules.put_group(cluster, monitor).await;
        }
        rules
    }

    fn shapes(&self) -> impl Iterator<Item = (usize, Shape)> {
        self.story.monitors.iter().enumerate().filter_map(|(index, monitor)| match monitor.kind {
            Kind::Rule(shape) => Some((index, shape)),
            _ => None,
        })
    }

    fn project(&self, monitor: usize) -> &'static str {
        self.story.monitors[monitor].project.name()
    }

    async fn add_source(
        &self,
        cluster: &RunningNodes,
        sources: &Sources,
        sites: &str,
        (monitor, shape): (usize, Shape),
    ) {
        let name = name(self.story, monitor);
        let project = self.project(monitor);
        let (job, targets) = match shape {
            Shape::Pushed => {
                let spec = json!({"project": project, "schedule": "1d", "push": {}});
                cluster.put(&format!("jobs/{name}"), spec).await;
                let status = cluster.get(&format!("jobs/{name}/status")).await;
                let token = status["token"].as_str().unwrap().to_owned();
                let nodes = cluster.configs.each_ref().map(NodeConfig::url);
                tokio::spawn(sources.clone().push(monitor, token, nodes));
                return;
            }
            Shape::Federated => ("relay", vec![sources.serve_relay(monitor).await]),
            Shape::WantedDown => ("closed", vec![format!("{sites}/{name}")]),
            Shape::Aggregated => {
                ("app", vec![sources.serve_exporter(monitor).await, serve_bystander(monitor).await])
            }
            Shape::Recorded | Shape::Offset | Shape::SharedName => {
                ("app", vec![sources.serve_exporter(monitor).await])
            }
        };
        let spec = json!({"job": job, "project": project, "targets": targets});
        cluster.put(&format!("targets/{name}"), spec).await;
    }

    /// An expression that is 1 while the monitor fails, and otherwise 0.
    fn input(&self, monitor: usize, shape: Shape) -> String {
        let metric = metric(monitor);
        let name = name(self.story, monitor);
        match shape {
            Shape::Recorded => format!("instance:{metric}:last"),
            Shape::Aggregated | Shape::SharedName => format!("sum by (job) ({metric})"),
            Shape::WantedDown => format!("probe_success{{job=\"closed\",instance=~\".*/{name}\"}}"),
            Shape::Federated | Shape::Pushed | Shape::Offset => metric,
        }
    }

    fn group(&self, monitor: usize) -> String {
        match self.story.monitors[monitor].kind {
            Kind::Rule(Shape::SharedName) => format!("budgets-{}", self.project(monitor)),
            _ => format!("m{monitor}"),
        }
    }

    async fn put_group(&self, cluster: &RunningNodes, monitor: usize) {
        let rule = |(monitor, shape): (usize, Shape)| {
            let comparison = if self.is_edited[monitor] { ">=" } else { "==" };
            json!({
                "alert": alert_name(shape),
                "expr": format!("{} {comparison} 1", self.input(monitor, shape)),
                "labels": {"severity": "critical", LABEL: name(self.story, monitor)},
            })
        };
        let group = self.group(monitor);
        let rules: Vec<Value> =
            self.shapes().filter(|(it, _)| self.group(*it) == group).map(rule).collect();
        let mut spec = json!({"project": self.project(monitor), "rules": rules});
        if self.story.monitors[monitor].kind == Kind::Rule(Shape::Offset) {
            spec["query_offset"] = duration(OFFSET).into();
        }
        cluster.put(&format!("rule-groups/{group}"), spec).await;
    }

    pub async fn edit(&mut self, cluster: &RunningNodes, monitor: usize) {
        self.is_edited[monitor] ^= true;
        self.put_group(cluster, monitor).await;
    }

    /// Returns once both replicas have every rule and its data. Pushed series arrive only after a restart of each.
    pub async fn wait_until_evaluated(&self, cluster: &RunningNodes) {
        eventually("both Prometheus to evaluate the story's rules", 2 * TIMEOUT, || async {
            let checks = cluster.configs.iter().map(|node| self.check(node));
            let results = futures_util::future::join_all(checks).await;
            if results.iter().flatten().count() >= 2 { Ok(()) } else { Err(format!("{results:?}")) }
        })
        .await;
    }

    async fn check(&self, node: &NodeConfig) -> Result<(), String> {
        let loaded = node.program_json(9090, "/api/v1/rules?type=alert").await?;
        let groups = loaded["data"]["groups"].as_array().into_iter().flatten();
        let rules: Vec<&Value> = groups.filter_map(|it| it["rules"].as_array()).flatten().collect();
        for (monitor, shape) in self.shapes() {
            let name = name(self.story, monitor);
            let input = self.input(monitor, shape);
            if !rules.iter().any(|it| it["labels"][LABEL] == name && it["health"] == "ok") {
                return Err(format!("the rule of {name} is not evaluated"));
            }
            let response = node.program_json(9090, &query_path(&input)).await?;
            if response["data"]["result"][0]["value"][1] != "0" {
                return Err(format!("{input}: {response}"));
            }
        }
        Ok(())
    }
}

async fn put_scrape_jobs(cluster: &RunningNodes) {
    cluster.put("scrape-jobs/app", json!({})).await;
    cluster.put("scrape-jobs/relay", json!({"honor_labels": true})).await;
    // Not the websites' job, whose rule wants its targets up.
    let probes = json!({
        "metrics_path": "/probe", "params": {"module": ["http_2xx"]},
        "relabel_configs": [
            {"source_labels": ["__address__"], "target_label": "__param_target"},
            {"source_labels": ["__param_target"], "target_label": "instance"},
            {"target_label": "__address__", "replacement": "blackbox_exporter"},
        ],
    });
    cluster.put("scrape-jobs/closed", probes).await;
}
