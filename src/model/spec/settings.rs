//! The settings of the cluster.

use super::{BackupSettings, DailySummary, ScheduledReport, SignInSettings, StorageSettings};
use crate::{Kind, cluster::DeclaredState, language::Language};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of the one `settings` object, `default`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Name of the site, shown in the portal.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub site: String,
    /// Address of the portal as people reach it: `https://monitoring.example`. Links in messages
    /// begin with it; none = with the address of the node that sends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_url: Option<String>,
    /// The language of people who have chosen none: `en` or `zh`; none = what their
    /// browser asks for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<Language>,
    /// The site's time zone, as `Asia/Shanghai`: of times in messages, and of summaries and reports
    /// that name none. Empty = UTC.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub time_zone: String,
    /// One more address for people and agents, which the leader has; none = there is none. Only an
    /// admin can change it.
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
    /// An address outside that is called every minute while alerts reach people; none = nobody is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat: Option<HeartbeatSettings>,
    /// The daily summary; none = it is not sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub daily_summary: Option<DailySummary>,
    /// Reports that are sent every week or month.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reports: Vec<ScheduledReport>,
    /// Packs that monitor by themselves what hosts say runs there: `redis`, `nginx`. One that needs a password
    /// cannot.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub monitor: Vec<String>,
    /// Where the notifier may go besides the open network.
    pub outgoing: OutgoingSettings,
    /// Which bundles of components are taken.
    pub bundles: BundleSettings,
    /// Backups on a schedule; none = only by hand.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backups: Option<BackupSettings>,
    /// When a change undoes itself.
    pub safety: SafetySettings,
    /// How long the audit is kept.
    pub audit: AuditSettings,
    /// Who may sign in besides the accounts of this site. Only an admin can change it.
    pub sign_in: SignInSettings,
}

impl Settings {
    /// Those of a cluster; the defaults where none are declared, or they cannot be read.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        state.get(Kind::Settings, "default").and_then(|it| it.spec_as().ok()).unwrap_or_default()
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
        }
    }
}

/// Part of [`Settings`]: an address that goes from node to node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct VirtualIp {
    /// With the length of its network: `10.0.0.10/24`. Nothing else may have it.
    pub address: String,
    /// Network interface that gets it; none = the one in the same network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interface: Option<String>,
}

/// Part of [`Settings`]: timings of the root route.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AlertmanagerSettings {
    /// Receiver of alerts that no route takes; none = they are shown, and nobody is notified.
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
    /// Proxy through which channels reach services over HTTP: `http://proxy.example:3128`. It must refuse
    /// what nobody may be led to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub proxy: Option<String>,
    /// Names, with all below them, and addresses that are reached without the proxy.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub direct: Vec<String>,
    /// PEM of certificate authorities that vouch for such services, in addition to the usual ones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
}

/// Part of [`Settings`].
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct BundleSettings {
    /// Public keys (`wkpub1.…`) whose bundles every node takes, besides the release keys and those
    /// of the node's own `--trust`.
    pub trusted_keys: Vec<String>,
    /// Nodes download the programs that the cluster needs from their projects, as with `--online`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub online: bool,
    /// Programs that are downloaded although nothing declared needs them: `grafana`, `thanos`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub download: Option<Vec<String>>,
}

/// Part of [`Settings`]: a change that a program refuses, or after which targets fall, is undone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SafetySettings {
    /// Whether changes undo themselves.
    pub undo: bool,
    /// Share of a change's own targets that must have fallen, in percent: 1 to 100.
    pub drop_percent: u32,
    /// How many of them must have fallen, at least 1.
    pub drop_targets: u32,
    /// How long after a change its targets are watched, in seconds: 10 to 600.
    pub watch_seconds: u32,
}

impl Default for SafetySettings {
    fn default() -> Self {
        Self { undo: true, drop_percent: 20, drop_targets: 3, watch_seconds: 60 }
    }
}

/// Part of [`Settings`]. Whichever is reached first.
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
