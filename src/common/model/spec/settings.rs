//! The settings of the cluster.

use super::{BackupSettings, DailySummary, ScheduledReport, SignInSettings, StorageSettings};
use crate::language::Language;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of the one `settings` object, `default`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Name of the site, shown in the portal.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub site: String,
    /// Public address of the portal: `https://monitoring.example`. Links in messages begin with it;
    /// none = they use the address of the sending node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_url: Option<String>,
    /// Default language for users who have not chosen one: `en` or `zh`; none = the browser's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<Language>,
    /// The site's time zone, as `Asia/Shanghai`: of times in messages, and of summaries and reports
    /// that name none. Empty = UTC.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub time_zone: String,
    /// An additional address for users and agents, held by the leader. Only an admin can change it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub virtual_ip: Option<VirtualIp>,
    /// Prometheus.
    pub prometheus: PrometheusSettings,
    /// Where series are kept for longer than Prometheus keeps them; none = nowhere. Only an admin can
    /// change it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storage: Option<StorageSettings>,
    /// Alertmanager.
    pub alertmanager: AlertmanagerSettings,
    /// An external address that is called every minute as long as notifications work; none = no heartbeat.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat: Option<HeartbeatSettings>,
    /// The daily summary; none = it is not sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub daily_summary: Option<DailySummary>,
    /// Reports that are sent every week or month.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reports: Vec<ScheduledReport>,
    /// Packs that are applied automatically to services discovered on hosts: `redis`, `nginx`. Not possible
    /// for packs that need a password.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub monitor: Vec<String>,
    /// Outgoing connections of the notifier.
    pub outgoing: OutgoingSettings,
    /// Which component bundles are accepted.
    pub bundles: BundleSettings,
    /// Backups on a schedule; none = only by hand.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backups: Option<BackupSettings>,
    /// When a change is undone automatically.
    pub safety: SafetySettings,
    /// How long the audit is kept.
    pub audit: AuditSettings,
    /// Who may sign in besides the accounts of this site. Only an admin can change it.
    pub sign_in: SignInSettings,
    /// Developers may add and edit the websites and metrics endpoints of their projects. New clusters have it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub developers_edit_targets: bool,
    /// Status pages are served, to anybody who reaches a node. Only an admin can change it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub public_status_pages: bool,
}

impl Settings {
    /// The spec that a cluster is formed with. These are not defaults, since an upgrade must neither widen rights nor
    /// fill disks. The retention covers last month's report on any day of this month.
    #[must_use]
    pub fn of_new_cluster(feature_level: u32) -> serde_json::Value {
        let mut spec = serde_json::json!({"prometheus": {"retention_time": "63d"}});
        if feature_level >= 7 {
            spec["developers_edit_targets"] = true.into();
        }
        spec
    }
}

/// Part of [`Settings`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct PrometheusSettings {
    /// Prometheus duration.
    pub scrape_interval: String,
    /// Prometheus duration, at most `scrape_interval`.
    pub scrape_timeout: String,
    /// Prometheus duration.
    pub evaluation_interval: String,
    /// Prometheus duration.
    pub retention_time: String,
    /// Over how many shards the targets are spread, each scraped by two Prometheus of its own: 1 to 8.
    #[serde(skip_serializing_if = "is_one")]
    pub shards: u16,
    /// For how long targets that go to another shard are scraped by both, as a Prometheus duration;
    /// none = five minutes and the longest `for` of an alerting rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shard_overlap: Option<String>,
    /// Series in each Prometheus; none = derived from the nodes' memory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_series: Option<u32>,
    /// Series of each target; none = derived from the nodes' memory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_target_series: Option<u32>,
    /// Alerts of each of a project's own rules; none = derived from the nodes' memory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_rule_alerts: Option<u32>,
    /// Samples that a query may hold in memory; none = derived from the nodes' memory. Rules are not limited by it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_query_samples: Option<u32>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
const fn is_one(count: &u16) -> bool {
    *count == 1
}

impl Default for PrometheusSettings {
    fn default() -> Self {
        Self {
            scrape_interval: "15s".into(),
            scrape_timeout: "10s".into(),
            evaluation_interval: "15s".into(),
            retention_time: "15d".into(),
            shards: 1,
            shard_overlap: None,
            max_series: None,
            max_target_series: None,
            max_rule_alerts: None,
            max_query_samples: None,
        }
    }
}

/// Part of [`Settings`]: an address that moves between nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct VirtualIp {
    /// Address with prefix length: `10.0.0.10/24`. No other machine may use it.
    pub address: String,
    /// Network interface that gets it; none = the one in the same network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interface: Option<String>,
}

/// Part of [`Settings`]: timings of the root route.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AlertmanagerSettings {
    /// Receiver of alerts that match no route; none = they are shown, and nobody is notified.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_receiver: Option<String>,
    /// Labels that make a group.
    pub group_by: Vec<String>,
    /// Alertmanager duration.
    pub group_wait: String,
    /// Alertmanager duration, at least 7 s.
    pub group_interval: String,
    /// Alertmanager duration.
    pub repeat_interval: String,
}

impl Default for AlertmanagerSettings {
    fn default() -> Self {
        Self {
            default_receiver: None,
            group_by: vec!["alertname".into(), "project".into()],
            group_wait: "10s".into(),
            group_interval: "1m".into(),
            repeat_interval: "4h".into(),
        }
    }
}

/// Part of [`Settings`]: a service elsewhere that notices when the whole site is silent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct HeartbeatSettings {
    /// Name of the secret that holds the address, which is called as it is.
    pub address_secret: String,
    /// How it is called.
    #[serde(default)]
    pub method: HeartbeatMethod,
}

/// Part of [`HeartbeatSettings`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum HeartbeatMethod {
    /// `GET`
    #[default]
    Get,
    /// `POST` without a body.
    Post,
}

/// Part of [`Settings`].
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct OutgoingSettings {
    /// `address:port` of loopback, link-local or cluster addresses that channels may reach all
    /// the same. Only an admin can change it.
    pub allow: Vec<String>,
    /// Proxy through which channels reach services over HTTP: `http://proxy.example:3128`. The proxy itself
    /// must block destinations that are off limits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub proxy: Option<String>,
    /// Domains (including subdomains) and addresses that are reached without the proxy.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub direct: Vec<String>,
    /// PEM of further certificate authorities to trust for these services.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
}

/// Part of [`Settings`].
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct BundleSettings {
    /// Public keys (`wkpub1.…`) whose bundles every node accepts, besides the release keys and those
    /// of the node's own `--trust`.
    pub trusted_keys: Vec<String>,
    /// Nodes download the programs that the cluster needs from their projects, as with `--online`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub online: bool,
    /// Programs that are downloaded although nothing declared needs them: `grafana`, `thanos`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub download: Option<Vec<String>>,
}

/// Part of [`Settings`]: a change is undone if a program rejects it or if targets go down after it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SafetySettings {
    /// Whether changes are undone automatically.
    pub undo: bool,
    /// Share of the affected targets that must have gone down, in percent: 1 to 100.
    pub drop_percent: u32,
    /// How many of them must have gone down, at least 1.
    pub drop_targets: u32,
    /// How long after a change its targets are watched, in seconds: 10 to 600.
    pub watch_seconds: u32,
}

impl Default for SafetySettings {
    fn default() -> Self {
        Self { undo: true, drop_percent: 20, drop_targets: 3, watch_seconds: 60 }
    }
}

/// Part of [`Settings`]: retention of the audit log. The limit that is reached first applies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AuditSettings {
    /// Days: 1 to 3650.
    pub days: u32,
    /// Records: 1000 to 2000000, some 400 bytes each.
    pub records: u32,
}

impl Default for AuditSettings {
    fn default() -> Self {
        Self { days: 400, records: 200_000 }
    }
}
