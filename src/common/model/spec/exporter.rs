//! Exporters that run on hosts.

use crate::{Kind, cluster::DeclaredState, host, label::Labels};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Programs built into the agent. The first two run a check defined by a file on the host, and differ only in their packs.
pub const AGENT_PROGRAMS: [&str; 3] = [CHECK_PROGRAM, "agent_containers", APPLICATION_PROGRAM];
/// Runs one of the host's own checks.
pub const CHECK_PROGRAM: &str = "agent_check";
/// A check's one parameter: the name of that file, without `.toml`.
pub const CHECK_PARAMETER: &str = "check";
/// Scrapes the containers of a service, as their labels say.
pub const APPLICATION_PROGRAM: &str = "agent_application";
/// Its one parameter: the name of that service.
pub const CONTAINER_PARAMETER: &str = "container";

/// Spec of an `exporter`: a program from the cluster's bundles, which runs on hosts or on the nodes. It listens on
/// the host's loopback, and Prometheus reaches it through the agent. Its series have the program's name as
/// `job`, the host's as `instance` and the object's as `exporter`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Exporter {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Which program: `mysqld_exporter`.
    pub program: String,
    /// Names of the hosts that run it; one that has not enrolled yet runs it once it has.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
    /// Further hosts: matchers over their labels, all of which must hold. The label `host` is a host's
    /// name: `host=~"db-.*"`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matchers: Vec<String>,
    /// Also run it on the nodes, next to each Prometheus, for systems on which nothing can be installed. Its series
    /// have the object's name as `instance`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub central: bool,
    /// The host that it ran on first; empty for the nodes. While it runs in one place, its series keep the labels that
    /// they had there, and its monitor keeps its history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<String>,
    /// The dimension labels that this host had at the move, so that the host can be deleted. `project` overrides them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub moved_labels: Labels,
    /// Port on the host's loopback; none = a free one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// Its flags, without hyphens: `mysqld.address: "127.0.0.1:3306"`. An empty value is a switch. Everybody
    /// on the host can read them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub parameters: BTreeMap<String, String>,
    /// Environment variables.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub environment: BTreeMap<String, String>,
    /// Passwords and other secrets. They are never passed as arguments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<ExporterSecret>,
    /// Remote machines to query, for programs that do so, such as the SNMP exporter. Each becomes a
    /// target of its own, with its address as `instance`, the querying host as `host` and this object as
    /// `via`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asks: Option<RemoteTargets>,
    /// Name of its project. Its series carry that project's labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Labels put on its series; none of the dimensions a project sets.
    #[serde(default, skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// The names of single monitors, by address. They take the place of `title`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub titles: BTreeMap<String, String>,
    /// The ids that monitors have kept through an edit, by the id that they would have otherwise. Watchkeep maintains
    /// it, also if it is left out.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub ids: BTreeMap<String, String>,
}

/// A secret that is passed to an exporter in a file or an environment variable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExporterSecret {
    /// Name of the secret.
    pub secret: String,
    /// The flag that gets the path of a file with the value: `config.my-cnf`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parameter: Option<String>,
    /// The variable that holds the value: `MYSQLD_EXPORTER_PASSWORD`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variable: Option<String>,
}

/// Remote machines that an exporter queries, instead of the machine that it runs on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Asked")]
#[serde(deny_unknown_fields)]
pub struct RemoteTargets {
    /// The exporter's path for querying a remote target: `/snmp`, `/probe`.
    pub path: String,
    /// Their addresses, each passed as the parameter `target`.
    pub targets: Vec<String>,
    /// Further parameters: `module: if_mib`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub params: BTreeMap<String, String>,
    /// For `blackbox_exporter`: `blackbox-http` checks websites, and `blackbox-tcp` ports. Watchkeep then writes its
    /// configuration, and the targets get this as `job`, like those that the nodes check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub job: Option<String>,
    /// Options for the websites of `blackbox-http`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Box<super::HttpCheck>>,
}

impl Exporter {
    /// The label `job` of its monitors.
    #[must_use]
    pub fn job(&self) -> &str {
        self.asks.as_ref().and_then(|remote| remote.job.as_deref()).unwrap_or(&self.program)
    }

    /// Whether it runs on one named host, or only on the nodes.
    #[must_use]
    pub fn has_one_place(&self) -> bool {
        self.matchers.is_empty() && self.hosts.len() + usize::from(self.central) == 1
    }

    /// The host that its series are named after when it runs on `host`. `None` stands for the nodes.
    #[must_use]
    pub fn series_host<'a>(&'a self, host: Option<&'a str>) -> Option<&'a str> {
        // On one host, it must not carry the name of another.
        let applies = |first: &&str| self.has_one_place() && (self.central || first.is_empty());
        let first = self.moved_from.as_deref().filter(applies);
        first.map_or(host, |it| (!it.is_empty()).then_some(it))
    }

    /// The labels that it takes from [`Self::series_host`] if it has no project. One that queries other machines takes
    /// none: they are not the host's, and whoever watches them must learn that the exporter is down.
    #[must_use]
    pub fn inherited_labels(&self, host: Option<&str>, state: &DeclaredState) -> Labels {
        let name = self.series_host(host).filter(|_| self.asks.is_none());
        if name.is_some() && host.is_none() {
            return host::dimensions::of_labels(&self.moved_labels, state);
        }
        let host = name.and_then(|name| state.get(Kind::Host, name));
        host.map(|it| host::dimensions(it, state)).unwrap_or_default()
    }
}

impl RemoteTargets {
    /// The agent's name for the remote-target endpoint of exporter `name`. No object can have this name.
    #[must_use]
    pub fn place(name: &str) -> String {
        format!("{name}:asked")
    }
}
