//! Remote storage: Mimir, Cortex, VictoriaMetrics, Thanos Receive, another Prometheus.

use super::yes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// Spec of a `remote-storage`: a store to which every Prometheus also writes its series, and from which it
/// may read old ones. Fields that exist in Prometheus' `remote_write` have the same names.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoteStorage {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Where series are sent to: `https://mimir.example/api/v1/push`.
    pub url: String,
    /// Which series are sent: matchers over their labels, all of which must hold. `__name__` is the
    /// name of the metric: `__name__=~"job:.*"`. None = all series.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matchers: Vec<String>,
    /// Prometheus' relabelling of what is sent, after `matchers`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub write_relabel_configs: Vec<Map<String, Value>>,
    /// Further headers of each request: `X-Scope-OrgID: shop`. Everybody who reads this object sees them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub headers: BTreeMap<String, String>,
    /// User and password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basic_auth: Option<BasicLogin>,
    /// A token, in place of `basic_auth`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorization: Option<TokenLogin>,
    /// TLS settings, if the server's certificate is not from a public authority.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls_config: Option<RemoteTls>,
    /// Version of the remote write protocol: 1, which every storage supports, or 2.
    #[serde(default = "first", skip_serializing_if = "is_first")]
    pub protocol: u8,
    /// Request timeout; Prometheus duration. Default: 30s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remote_timeout: Option<String>,
    /// Limits of the send queue. The defaults suit a storage of ordinary size.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue_config: Option<RemoteQueue>,
    /// Reads series that the local Prometheus no longer have. Without Thanos only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read: Option<RemoteRead>,
}

/// A user and the password of a secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BasicLogin {
    /// User name.
    pub username: String,
    /// Name of the secret that holds the password.
    pub password_secret: String,
}

/// A token in the header `Authorization`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TokenLogin {
    /// The scheme before the token. Default: `Bearer`.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub scheme: Option<String>,
    /// Name of the secret that holds the token.
    pub credentials_secret: String,
}

/// How the storage's certificate is verified.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoteTls {
    /// Certificates of its authority as PEM text; none = the public ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// Name in its certificate, where that is not the one in `url`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server_name: Option<String>,
}

/// Limits of the send queue of each Prometheus.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoteQueue {
    /// Samples queued per connection. Default: 10000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub capacity: Option<u32>,
    /// Number of concurrent connections. Default: 20.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_shards: Option<u32>,
    /// Has no effect: Prometheus would lose samples while it changes the number of connections.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_shards: Option<u32>,
    /// Samples per request. Default: 2000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_samples_per_send: Option<u32>,
    /// Time after which a partial batch is sent; Prometheus duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch_send_deadline: Option<String>,
    /// Delay before the first retry; Prometheus duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_backoff: Option<String>,
    /// Longest delay between retries; Prometheus duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_backoff: Option<String>,
    /// Whether to retry when the storage responds with status 429. Default: true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry_on_http_429: Option<bool>,
    /// Samples that are older are not sent any more; Prometheus duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sample_age_limit: Option<String>,
}

impl RemoteQueue {
    /// Default of `max_shards`: enough for 400,000 samples a second at 100 ms per request, and a bound on
    /// the memory used while a storage does not respond.
    pub const MAX_SHARDS: u32 = 20;
}

/// Remote read settings. Login, headers and TLS are the same as for writing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoteRead {
    /// `https://mimir.example/prometheus/api/v1/read`
    pub url: String,
    /// Also query time ranges for which the local Prometheus have complete data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub read_recent: bool,
    /// Read only series with the querying Prometheus' `cluster` and `replica` labels, and strip these
    /// labels. Set it to `false` if the storage has dropped one of them.
    #[serde(default = "yes", skip_serializing_if = "is_yes")]
    pub filter_external_labels: bool,
}

const fn first() -> u8 {
    1
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_first(version: &u8) -> bool {
    *version == first()
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_yes(value: &bool) -> bool {
    *value
}
