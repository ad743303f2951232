//! What runs on hosts and nothing monitors yet, as the API shows it.

use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_pack::{DetectedService, Product};

/// A program that a host says runs there, and how it would be monitored.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub(super) struct FoundService {
    /// By which pack.
    pack: String,
    /// What it is, as `MariaDB`; only where the host's package manager has installed it.
    #[serde(skip_serializing_if = "Option::is_none")]
    product: Option<String>,
    /// Which version of it runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<String>,
    /// Where it listens.
    port: u16,
    /// Fields of the pack's form that are known by that.
    values: BTreeMap<String, String>,
}

impl From<DetectedService> for FoundService {
    fn from(DetectedService { pack, product, port, values }: DetectedService) -> Self {
        let (product, version) = product.map(|Product { name, version }| (name, version)).unzip();
        Self { pack: pack.name.to_string(), product, version, port, values }
    }
}
