//! The settings of an object store, where series are kept for longer than Prometheus keeps them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Part of [`super::Settings`]: where blocks of series are kept for years. Needs Thanos.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StorageSettings {
    /// Where the blocks are stored.
    pub place: StoragePlace,
    /// How long they are kept there.
    #[serde(default)]
    pub retention: StorageRetention,
    /// Retention in Prometheus: a Prometheus duration of at least 12 hours. It applies to a Prometheus
    /// once all its blocks are uploaded; none = `prometheus.retention_time`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_retention: Option<String>,
}

/// Where blocks are kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type")]
pub enum StoragePlace {
    /// A bucket in S3 or a compatible service: `MinIO`, Ceph, Garage.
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
    /// Region of the bucket; most self-hosted services accept any.
    #[serde(default = "us_east_1")]
    pub region: String,
    /// Id of the access key.
    pub access_key: String,
    /// Name of the `secret` with the secret access key.
    pub secret_key: String,
    /// PEM of the authorities that the service's certificate may come from; none = the system's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// Server-side encryption; none = the bucket's default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encryption: Option<S3Encryption>,
    /// Id of the key of `sse-kms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kms_key: Option<String>,
    /// Use plain HTTP. Anyone on the network path can read all series.
    #[serde(default)]
    pub insecure: bool,
}

/// Server-side encryption of a bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum S3Encryption {
    /// With keys managed by the service.
    #[serde(rename = "sse-s3")]
    S3,
    /// With a key from its key management service.
    #[serde(rename = "sse-kms")]
    Kms,
}

/// A folder.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DirectoryPlace {
    /// Its absolute path, the same on every node; created if missing.
    pub directory: String,
}

/// The site's own object store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SitePlace {
    /// Disk space that each node contributes, in GiB.
    pub size_gib: u32,
    /// Number of copies: 3, which needs three nodes, or 1 on a single node.
    #[serde(default = "three")]
    pub copies: u8,
}

/// Retention by resolution, as Prometheus durations; none = for ever.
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
