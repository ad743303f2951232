//! The schedule of backups.

use super::S3Place;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Part of [`super::Settings`]: backups on a schedule. Every node keeps a copy, unless they go to `s3`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BackupSettings {
    /// Name of the `secret` with the passphrase, of at least 12 characters. Keep a copy outside the cluster.
    pub passphrase_secret: String,
    /// Time between two backups, as a Prometheus duration of at least a minute.
    #[serde(default = "one_day")]
    pub every: String,
    /// How many are kept: 1 to 365.
    #[serde(default = "seven")]
    pub keep: u16,
    /// Absolute path of a folder, the same on every node; none = `backups` in the data directory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub directory: Option<String>,
    /// A bucket instead of the nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub s3: Option<S3Place>,
}

fn one_day() -> String {
    "1d".to_owned()
}

const fn seven() -> u16 {
    7
}
