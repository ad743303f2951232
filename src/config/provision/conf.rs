//! The section `[bundle]` of a node's conf file.

use serde::Deserialize;
use std::path::PathBuf;
use watchkeep_bundle::build::ServerUrl;

/// Where a node gets its programs, and which ones it trusts.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct BundleConf {
    /// Bundle to take components from.
    pub file: Option<PathBuf>,
    /// Accept bundles without a signature. For labs and tests only.
    pub allow_unsigned: bool,
    /// Public keys (`wkpub1.…`) whose bundles are accepted.
    pub trust: Vec<String>,
    /// May download components from upstream.
    pub online: bool,
    /// Serves upstream's `https://HOST/PATH` as `MIRROR/HOST/PATH`.
    pub mirror: Option<ServerUrl>,
    /// HTTP proxy for downloads; none = that of `HTTPS_PROXY`.
    pub proxy: Option<ServerUrl>,
    /// Folder with catalogue entries that replace the built-in ones.
    pub catalogue: Option<PathBuf>,
}
