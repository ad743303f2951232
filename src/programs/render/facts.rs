//! The facts about a node's machine that rendering needs, as plain data. The caller gathers them.

use crate::placement::most_on_one;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    path::PathBuf,
};
use watchkeep_model::{
    cluster::DeclaredState,
    process::{Bind, RunAs},
};

/// Facts about one node's machine. They should be the same after a restart, since a difference restarts programs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeFacts {
    /// Absolute; each component has `NAME/{config,data}` in it, Prometheus also `NAME/targets`.
    pub components_dir: PathBuf,
    /// Installed builds by component name (`prometheus`, `alertmanager`, `node_exporter`,
    /// `blackbox_exporter`, `thanos`).
    pub builds: BTreeMap<String, Build>,
    /// By build name: why a build that is on the machine cannot be used.
    pub obstacles: BTreeMap<String, String>,
    /// Builds that are switched off here, since the site runs its own.
    pub off: BTreeSet<String>,
    /// URLs of the site's own Alertmanagers, where none of ours runs.
    pub alertmanagers: Vec<String>,
    /// Singleton components whose lease this node holds.
    pub leads: BTreeSet<String>,
    /// Component names of the Prometheus instances whose blocks are all in the object store.
    pub uploaded: BTreeSet<String>,
    /// Ids of the parents whose alert reaches nobody by this machine's clock. They inhibit no other project.
    pub muted_parents: BTreeSet<String>,
    /// The user that components run as; `None` = that of Watchkeep.
    pub run_as: Option<RunAs>,
    /// Certificate of role `component`, readable by the components' user.
    pub component_tls: CertificatePaths,
    /// Bearer token of the loopback port, readable by the components' user.
    pub local_token_file: PathBuf,
    /// Absolute; where programs find the values of secrets that they need.
    pub secrets_dir: PathBuf,
    /// The login that this node's programs require of their clients.
    pub login: Login,
    /// Address that cluster-facing ports of components bind to (`--listen`).
    pub listen: IpAddr,
    /// Memory of the machine, or the share of it that this node may use.
    pub memory_bytes: u64,
    /// Size (not free space) of the file system with the data directory, or this node's share.
    pub disk_bytes: u64,
    /// By component name: what a Prometheus may hold where other files leave it less than its share.
    pub disk_caps: BTreeMap<String, DiskCap>,
    /// Whether the machine has `node_exporter`'s textfile directory.
    pub has_textfiles: bool,
}

impl NodeFacts {
    /// Adds builds, except those that are switched off.
    pub fn add_builds(&mut self, builds: BTreeMap<String, Build>) {
        self.builds.extend(builds.into_iter().filter(|(name, _)| !self.off.contains(name)));
    }

    /// The most bytes that one Prometheus may hold: those of a node share three fifths of the disk.
    #[must_use]
    pub fn disk_share(&self, state: &DeclaredState) -> u64 {
        self.disk_bytes / 5 * 3 / most_on_one(state)
    }

    /// The file that holds the expiry of this node's lease for a component.
    #[must_use]
    pub fn lease_of(&self, component: &str) -> PathBuf {
        self.components_dir.join(format!("{component}.lease"))
    }

    /// The folder for secrets that only this component reads, or that it needs in a format of its own.
    #[must_use]
    pub fn secrets_of(&self, component: &str) -> PathBuf {
        self.secrets_dir.with_extension(component)
    }
}

/// The limit that free space sets for one Prometheus.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskCap {
    pub bytes: u64,
    /// It has held about that much.
    pub was_reached: bool,
}

/// One installed build of a component.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Build {
    /// As upstream or the package names it: `3.5.3+ds1-6`.
    pub version: String,
    /// Logical program name (`prometheus`, `promtool`, …) → absolute path.
    pub programs: BTreeMap<String, PathBuf>,
    /// Directories the build expects at fixed places.
    pub binds: Vec<Bind>,
    /// What is special about it: `no_ui`, `no_consul_sd`.
    pub traits: BTreeSet<String>,
}

/// Refers to the node's password for its programs, without holding it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Login {
    /// Absolute; readable by the components' user.
    pub password_file: PathBuf,
    /// The password's bcrypt hash.
    pub hash: String,
}

/// Absolute paths of PEM files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificatePaths {
    /// Certificate chain.
    pub cert: PathBuf,
    /// Private key.
    pub key: PathBuf,
    /// The cluster's CA.
    pub ca: PathBuf,
}

impl Build {
    /// Major and minor version; whatever follows is a matter of packaging. (0, 0) when it
    /// cannot be read, which switches every version-dependent option off.
    #[must_use]
    pub fn minor_version(&self) -> (u32, u32) {
        let text = self.version.strip_prefix('v').unwrap_or(&self.version);
        let mut numbers = text.split(|c: char| !c.is_ascii_digit()).map(str::parse);
        match (numbers.next(), numbers.next()) {
            (Some(Ok(major)), Some(Ok(minor))) => (major, minor),
            _ => (0, 0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_packages_and_releases_are_read_leniently() {
        let minor =
            |version: &str| Build { version: version.into(), ..Build::default() }.minor_version();
        assert_eq!(minor("3.5.3+ds1-6"), (3, 5));
        assert_eq!(minor("v0.33.1"), (0, 33));
        assert_eq!(minor("3.11"), (3, 11));
        assert_eq!(minor("nightly"), (0, 0));
    }
}
