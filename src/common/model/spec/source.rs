//! Sources: external systems from which targets are discovered.

use super::{BasicLogin, is_yes, yes};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Spec of a `source`: an external system that is polled for targets, which become `target` objects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Source {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Type of the system.
    #[serde(rename = "type")]
    pub system: SourceType,
    /// Its URL: `http://consul.example:8500`, `https://cmdb.example/hosts.csv`. Not for `dns`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Consul: the datacenter; none = that of the queried agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub datacenter: Option<String>,
    /// Consul: names of services; none = all but Consul itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub services: Vec<String>,
    /// Consul: tags that a service must have, all of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// Consul: its own filter expression: `Service.Meta.env == "prod"`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<String>,
    /// DNS: names that are looked up: `_http._tcp.example.com`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// DNS: the record type. Default: `SRV`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<RecordType>,
    /// Port of addresses that have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// Name of the secret with a token. It is sent to Consul as a Consul token, to others as `Authorization: Bearer`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token_secret: Option<String>,
    /// User and password, in place of a token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basic_auth: Option<BasicLogin>,
    /// Certificates of its authority as PEM text; none = the public ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// Time between pulls; Prometheus duration, at least 5s.
    #[serde(default = "minute", skip_serializing_if = "is_minute")]
    pub interval: String,
    /// Project of the discovered targets; none = taken from each entry's column or label `project`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Scrape job of the discovered targets; none = taken from each entry, or for Consul the name of the
    /// service. A missing job is created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub job: Option<String>,
    /// Whether to delete targets that the source no longer lists.
    #[serde(default = "yes", skip_serializing_if = "is_yes")]
    pub prune: bool,
    /// Percentage of its targets that one pull may delete: 0 to 100. Above that, none is deleted until
    /// a user confirms it.
    #[serde(default = "max_removed_default", skip_serializing_if = "is_max_removed_default")]
    pub max_removed: u8,
    /// Set by the import of a `prometheus.yml`: targets get the addresses and labels that they had in that Prometheus.
    /// Needs `project` and `job`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub imported: Option<ImportedDiscovery>,
}

/// Part of [`Source`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportedDiscovery {
    /// The machine that `localhost` means in the list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_host: Option<String>,
    /// An address without a port gets that of its scheme, as in Prometheus 2.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub default_ports: bool,
    /// New names for labels of the list that the project sets too: `project: target_project`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub renamed: BTreeMap<String, String>,
    /// Further projects in which the list's label `project` may place a target.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub projects: Vec<String>,
    /// `host:port` of the old Prometheus and its Alertmanagers, which get no targets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub old_system: Vec<String>,
}

/// Part of [`Source`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SourceType {
    /// The catalogue of a Consul.
    Consul,
    /// DNS records.
    Dns,
    /// Prometheus' HTTP service discovery.
    HttpSd,
    /// A list as JSON or YAML, in whatever form an inventory exports it.
    Json,
    /// A table as people export it: CSV, or Excel's own file.
    Csv,
}

/// Part of [`Source`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
pub enum RecordType {
    /// Names with their ports.
    #[default]
    #[serde(rename = "SRV")]
    Srv,
    /// IPv4 addresses.
    A,
    /// IPv6 addresses.
    #[serde(rename = "AAAA")]
    Aaaa,
}

impl Source {
    /// Default of `max_removed`.
    pub const MAX_REMOVED: u8 = 20;
}

fn minute() -> String {
    "1m".to_owned()
}

fn is_minute(text: &str) -> bool {
    text == "1m"
}

const fn max_removed_default() -> u8 {
    Source::MAX_REMOVED
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_max_removed_default(percent: &u8) -> bool {
    *percent == Source::MAX_REMOVED
}
