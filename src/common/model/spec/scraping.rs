//! The specs of the kinds that decide what is scraped, and how.

use crate::label::Labels;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// Spec of a `target`: one `file_sd` entry plus its job and project.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Target {
    /// The name of its monitors, in any script.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of a scrape job.
    pub job: String,
    /// Name of a project.
    pub project: String,
    /// `host:port`, at least one. With `scrape`: URLs.
    pub targets: Vec<String>,
    /// Labels put on their series; none of the dimensions a project sets.
    #[serde(default, skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Number of the shard that scrapes them, from 0; none = the one that their addresses give.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shard: Option<u16>,
    /// Options for websites, in a job that probes through the nodes' `blackbox_exporter`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Box<super::HttpCheck>>,
    /// Scrapes URLs, in a job without settings. May be `{}`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scrape: Option<Box<super::ScrapeOptions>>,
    /// The names of single monitors, by address. They take the place of `title`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub titles: BTreeMap<String, String>,
    /// The ids that monitors have kept through an edit, by the id that they would have otherwise. Watchkeep maintains
    /// it, also if it is left out.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub ids: BTreeMap<String, String>,
}

/// Host, without brackets, and port of one of a target's addresses; `None` = something that an exporter is
/// to probe.
#[must_use]
pub fn host_and_port(address: &str) -> Option<(String, u16)> {
    let (host, port) = address.rsplit_once(':')?;
    let bare = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    let is_host = !host.is_empty() && !host.contains(['/', ' ']);
    Some((bare.to_owned(), port.parse().ok()?)).filter(|_| is_host)
}

/// Spec of a `scrape-job`: Prometheus' `scrape_config` without `job_name` (it is the object's
/// name) and without service discovery (targets are objects of their own). Passwords and tokens are
/// those of secrets: `basic_auth.password_secret` and `authorization.credentials_secret` name one.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct ScrapeJob(pub Map<String, Value>);

impl ScrapeJob {
    /// The label `job` of its series, if its first step sets one: an imported job may have got another name.
    #[must_use]
    pub fn label(spec: &Value) -> Option<String> {
        let first = &spec["relabel_configs"][0];
        let is_constant = first["target_label"] == "job" && first["source_labels"].is_null();
        first["replacement"].as_str().filter(|_| is_constant).map(|it| it.replace("$$", "$"))
    }

    /// Whether it keeps a metric's own `project` as `target_project`, as some imported jobs do.
    #[must_use]
    pub fn sets_target_project(spec: &Value) -> bool {
        let mut steps = spec["metric_relabel_configs"].as_array().into_iter().flatten();
        steps.any(|it| it["source_labels"][0] == Self::OWN_PROJECT)
    }

    /// The temporary label through which such a job moves it.
    pub const OWN_PROJECT: &str = "__tmp_own_project";
}

/// The exporter that every host with an agent runs.
pub const HOST_EXPORTER: &str = "node_exporter";

/// Spec of a `host`: a monitored machine that runs the agent. It declares itself when it enrols.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Host {
    /// The agent's id: 32 hex digits derived from its public key.
    pub agent: String,
    /// The IP address at which the nodes reach it. For an outbound host, its source address when it enrolled.
    pub address: String,
    /// Port at which it is scraped.
    #[serde(default = "scrape_port", skip_serializing_if = "is_scrape_port")]
    pub port: u16,
    /// The nodes cannot connect to it, as behind NAT: they scrape it through connections that it opens.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub outbound: bool,
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
}

const fn scrape_port() -> u16 {
    8422
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_scrape_port(port: &u16) -> bool {
    *port == scrape_port()
}
