//! The monitors of a story as objects of the cluster, and its actions as requests.

use super::{agent, cluster::RunningNodes, inbox, rules};
use crate::harness::{node::TIMEOUT, wait::eventually};
use serde_json::{Value, json};
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, wall_clock};
use watchkeep_story::{Action, Kind, Monitor, Ms, Story, Suppression};

/// The `for` of a check's alert. It is longer than a Prometheus that starts takes to scrape, so that one forgets
/// what it has fired. Sites have none, so that it fires them from old samples.
pub const CHECK_DELAY: Ms = 8_000;

/// The policies choose their line by its end.
pub fn name(story: &Story, monitor: usize) -> String {
    match story.monitors[monitor] {
        Monitor { escalates: true, .. } => format!("m{monitor}-step"),
        Monitor { is_slow: true, .. } => format!("m{monitor}-slow"),
        _ => format!("m{monitor}"),
    }
}

pub struct Estate<'a> {
    story: &'a Story,
    /// The server of all sites.
    sites: String,
    /// Empty for those with rules of their own, which [`rules`] declares.
    ids: Vec<String>,
    revisions: Vec<usize>,
    is_declared: Vec<bool>,
    /// The paths to which jobs report.
    pings: Vec<String>,
}

pub fn duration(ms: Ms) -> String {
    format!("{}s", ms / 1_000)
}

impl<'a> Estate<'a> {
    /// Returns once every monitor is up. The first agent has a check called `steady`.
    pub async fn declare(story: &'a Story, cluster: &RunningNodes, sites: String) -> Self {
        let count = story.monitors.len();
        let mut estate = Self {
            story,
            sites,
            ids: Vec::new(),
            revisions: vec![0; count],
            is_declared: vec![true; count],
            pings: vec![String::new(); count],
        };
        estate.add_packs(cluster).await;
        for monitor in 0..count {
            estate.put(cluster, monitor).await;
            if story.monitors[monitor].kind == Kind::Job {
                let status = cluster.get(&format!("jobs/{}/status", name(story, monitor))).await;
                let address = status["address"].as_str().unwrap();
                estate.pings[monitor] = address[address.find("/ping/").unwrap()..].to_owned();
                estate.act(cluster, Action::Recover(monitor)).await;
            }
        }
        estate.ids = eventually("all monitors to be up", TIMEOUT, || estate.ids(cluster)).await;
        estate
    }

    /// With the packs' own rules, by one monitor of each kind that never fails. Only their `for` is shorter.
    async fn add_packs(&self, cluster: &RunningNodes) {
        let site = format!("{}/steady", self.sites);
        let host = agent::name(0);
        cluster.cli(&format!("monitor http {site} --name steady --project shop")).await;
        cluster.cli(&format!("monitor check --host {host} --set check=steady")).await;
        cluster.cli("monitor job --name steady --project shop").await;
        for (group, alert, delay) in
            [("blackbox-http", "WebsiteDown", 0), ("check", "CheckCritical", CHECK_DELAY)]
        {
            let path = format!("rule-groups/{group}");
            let object = cluster.get(&path).await;
            let mut spec = object["spec"].clone();
            let mut rules = spec["rules"].as_array_mut().unwrap().iter_mut();
            rules.find(|rule| rule["alert"] == alert).unwrap()["for"] = duration(delay).into();
            cluster.api("PUT", &path, json!({"labels": object["labels"].as_object().cloned().unwrap_or_default(), "spec": spec})).await;
        }
    }

    async fn ids(&self, cluster: &RunningNodes) -> Result<Vec<String>, String> {
        let list = cluster.get("monitors?limit=1000").await;
        let id = |monitor: usize| {
            if matches!(self.story.monitors[monitor].kind, Kind::Rule(_)) {
                return Ok(String::new());
            }
            let name = name(self.story, monitor);
            let is_match =
                |it: &&Value| it["id"].as_str().unwrap().split(':').nth(1) == Some(&name);
            match list["items"].as_array().unwrap().iter().find(is_match) {
                Some(found) if found["state"] == "up" => {
                    Ok(found["id"].as_str().unwrap().to_owned())
                }
                found => Err(format!("{name}: {found:?}")),
            }
        };
        (0..self.story.monitors.len()).map(id).collect()
    }

    fn project(&self, monitor: usize) -> &'static str {
        self.story.monitors[monitor].project.name()
    }

    fn path(&self, monitor: usize) -> String {
        let plural = match self.story.monitors[monitor].kind {
            Kind::Site => "targets",
            Kind::Check { .. } => "exporters",
            Kind::Job => "jobs",
            Kind::Rule(_) => unreachable!("it is never removed"),
        };
        format!("{plural}/{}", name(self.story, monitor))
    }

    /// The name of the monitor's alert, and the name and value of the label that identifies it.
    fn alert(&self, monitor: usize) -> (&'static str, &'static str, String) {
        let name = name(self.story, monitor);
        match self.story.monitors[monitor].kind {
            Kind::Site => ("WebsiteDown", "instance", format!("{}/{name}", self.sites)),
            Kind::Check { .. } => ("CheckCritical", "exporter", name),
            Kind::Job => ("JobFailed", "instance", name),
            Kind::Rule(shape) => (rules::alert_name(shape), rules::LABEL, name),
        }
    }

    async fn put(&self, cluster: &RunningNodes, monitor: usize) {
        let name = name(self.story, monitor);
        let project = self.project(monitor);
        let spec = match self.story.monitors[monitor].kind {
            Kind::Site => json!({
                "job": "blackbox-http", "project": project, "targets": [self.alert(monitor).2],
                "labels": {"revision": self.revisions[monitor].to_string()},
            }),
            Kind::Check { agent } => json!({
                "program": "agent_check", "project": project, "hosts": [agent::name(agent)],
                "parameters": {"check": name},
            }),
            Kind::Job => json!({"project": project, "schedule": "1d"}),
            Kind::Rule(_) => return,
        };
        if self.is_declared[monitor] {
            cluster.put(&self.path(monitor), spec).await;
        }
    }

    /// For the actions that are requests to the cluster.
    pub async fn act(&mut self, cluster: &RunningNodes, action: Action) {
        let monitor = action.monitor().unwrap();
        let project = self.project(monitor);
        let (alert, ..) = self.alert(monitor);
        match action {
            Action::Fail(_) | Action::Recover(_) => {
                let code = u8::from(action == Action::Fail(monitor));
                let path = format!("{}/{code}", self.pings[monitor]);
                assert_eq!(cluster.request("POST", &path, Value::Null).await.0, 200);
            }
            Action::Suppress(_, by) => self.suppress(cluster, monitor, by).await,
            Action::Unsuppress(_, Suppression::Maintenance) => {
                cluster.api("POST", &format!("maintenances/m{monitor}/end"), Value::Null).await;
            }
            Action::Unsuppress(_, Suppression::Silence) => {
                cluster.api("POST", &format!("silences/m{monitor}/expire"), Value::Null).await;
            }
            Action::AddDependency { parent, .. } => {
                let spec = json!({"parent": self.ids[parent], "monitors": [self.ids[monitor]]});
                cluster.put(&format!("dependencies/m{monitor}"), spec).await;
            }
            Action::RemoveDependency { .. } => {
                cluster.delete(&format!("dependencies/m{monitor}")).await
            }
            Action::SetThreshold(_) => {
                let monitors = [&self.ids[monitor]];
                let spec = json!({"project": project, "alert": alert, "monitors": monitors, "never": true});
                cluster.put(&format!("thresholds/m{monitor}"), spec).await;
            }
            Action::RemoveThreshold(_) => cluster.delete(&format!("thresholds/m{monitor}")).await,
            Action::Acknowledge(_) => acknowledge(cluster, monitor).await,
            Action::Relabel(_) => {
                self.revisions[monitor] += 1;
                self.put(cluster, monitor).await;
            }
            Action::Remove(_) => {
                self.is_declared[monitor] = false;
                cluster.delete(&self.path(monitor)).await;
            }
            Action::Restore(_) => {
                self.is_declared[monitor] = true;
                self.put(cluster, monitor).await;
            }
            _ => unreachable!("{action:?} has no monitor"),
        }
    }

    async fn suppress(&self, cluster: &RunningNodes, monitor: usize, by: Suppression) {
        let project = self.project(monitor);
        let (_, label, value) = self.alert(monitor);
        let (plural, spec) = match by {
            Suppression::Maintenance => {
                let starts = wall_clock::rfc3339(now(), None);
                let spec = json!({"project": project, "monitors": [self.ids[monitor]],
                    "starts": starts.trim_end_matches('Z'), "duration": "12h"});
                ("maintenances", spec)
            }
            Suppression::Silence => {
                let matchers = [("project", project), (label, &value)]
                    .map(|(name, value)| json!({"name": name, "value": value}));
                let end = UnixMs(now().0 + 12 * 3_600_000);
                let spec = json!({"matchers": matchers, "startsAt": now().to_string(),
                    "endsAt": end.to_string(), "comment": "repair"});
                ("silences", spec)
            }
        };
        cluster.put(&format!("{plural}/m{monitor}"), spec).await;
    }
}

async fn acknowledge(cluster: &RunningNodes, monitor: usize) {
    let list = cluster.get("alerts?limit=1000").await;
    let is_own =
        |it: &&Value| inbox::subject(&it["labels"]).and_then(|it| it.monitor()) == Some(monitor);
    for alert in list["items"].as_array().unwrap().iter().filter(is_own) {
        let path = format!("/api/v1/alerts/{}/acknowledge", alert["fingerprint"].as_str().unwrap());
        // It may be pending, or have ended meanwhile.
        let (status, body) = cluster.request("POST", &path, json!({})).await;
        assert!(matches!(status, 200..300 | 404 | 409), "{path}: {status} {body}");
    }
}
