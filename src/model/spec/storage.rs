//! The settings of an object store, where series are kept for longer than Prometheus keeps them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Part of [`super::Settings`]: where blocks of series are kept for years. Needs Thanos.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StorageSettings {
    /// Where they are.
    pub place: StoragePlace,
    /// How long they are kept there.
    #[serde(default)]
    pub retention: StorageRetention,
    /// How long Prometheus keeps what is there, too: a Prometheus duration of at least 12 hours. It
    /// counts for a Prometheus once all that it has is there; none = `prometheus.retention_time`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_retention: Option<String>,
}

/// Where blocks are kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type")]
pub enum StoragePlace {
    /// A bucket of S3, or of what speaks like it: `MinIO`, Ceph, Garage.
    #[serde(rename = "s3")]
    S3(S3Place),
    /// A folder that all nodes see: for a lab on one machine.
    #[serde(rename = "directory")]
    Directory(DirectoryPlace),
    /// The disks of the nodes themselves, for a site without an object store. Needs Garage.
    #[serde(rename = "site")]
    Site(SitePlace),
}

/// A bucket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct S3Place {
    /// `HOST` or `HOST:PORT` of the service.
    pub endpoint: String,
    pub bucket: String,
    /// Folder in the bucket, for one that is used for other things, too.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub prefix: String,
    /// Region of the bucket; services of one's own mostly take any.
    #[serde(default = "us_east_1")]
    pub region: String,
    /// Id of the access key.
    pub access_key: String,
    /// Name of the `secret` with the secret access key.
    pub secret_key: String,
    /// PEM of the authorities that the service's certificate may come from; none = the system's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// How the service encrypts what it keeps; none = as the bucket says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encryption: Option<S3Encryption>,
    /// Id of the key of `sse-kms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kms_key: Option<String>,
    /// Plain HTTP: everybody on the way can read all series.
    #[serde(default)]
    pub insecure: bool,
}

/// How a service encrypts what it keeps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum S3Encryption {
    /// With keys of its own.
    #[serde(rename = "sse-s3")]
    S3,
    /// With a key of its key management.
    #[serde(rename = "sse-kms")]
    Kms,
}

/// A folder.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DirectoryPlace {
    /// Its absolute path, the same on every node; made where it is missing.
    pub directory: String,
}

/// The site's own object store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SitePlace {
    /// How much of its disk each node gives, in GiB.
    pub size_gib: u32,
    /// On how many nodes everything is: 3, which needs as many, or 1 on a single node.
    #[serde(default = "three")]
    pub copies: u8,
}

/// How long samples are kept, by how far they are apart: Prometheus durations; none = for ever.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct StorageRetention {
    /// As they were scraped; at least 40 hours.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub raw: Option<String>,
    /// One for each five minutes; at least 10 days.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub five_minutes: Option<String>,
    /// One for each hour.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub one_hour: Option<String>,
}

const fn three() -> u8 {
    3
}

fn us_east_1() -> String {
    "us-east-1".to_owned()
}
