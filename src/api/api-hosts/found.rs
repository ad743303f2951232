//! Services that run on hosts and are not monitored yet, as the API shows them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_pack::{DetectedService, Product};

/// A program that a host has detected, and how it would be monitored.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct FoundService {
    /// The pack that would monitor it.
    pub pack: String,
    /// What it is, as `MariaDB`; only where the host's package manager has installed it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// Which version of it runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The container or Compose service that it runs in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
    /// Where it listens.
    pub port: u16,
    /// The values of the pack's form that are already known.
    pub values: BTreeMap<String, String>,
}

impl From<DetectedService> for FoundService {
    fn from(DetectedService { pack, product, port, values, container }: DetectedService) -> Self {
        let (product, version) = product.map(|Product { name, version }| (name, version)).unzip();
        let container = container.map(|it| it.name);
        Self { pack: pack.name.to_string(), product, version, container, port, values }
    }
}
