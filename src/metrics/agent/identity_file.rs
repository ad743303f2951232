//! A host's persistent state: `DATA/agent.json`, mode 0600. The key is saved before it is first used, so that an agent
//! that dies during enrolment retries as the same host.

use super::plan::Plan;
use anyhow::Context as _;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
};
use watchkeep_base::{atomic_file, redact::Secret};
use watchkeep_peer::host::{HostCertificates, HostKey};

const FILE: &str = "agent.json";

/// Blocking.
pub(super) struct IdentityFile {
    path: PathBuf,
    pub(super) key: HostKey,
    /// Missing until it has enrolled.
    pub(super) certificates: Option<HostCertificates>,
    /// The last plan received.
    pub(super) plan: Plan,
    /// Where its exporters listen, by name.
    pub(super) ports: BTreeMap<String, u16>,
}

#[derive(Serialize, Deserialize)]
struct OnDisk {
    key: String,
    #[serde(default, rename = "papers")]
    certificates: Option<HostCertificates>,
    #[serde(default)]
    plan: Plan,
    #[serde(default)]
    ports: BTreeMap<String, u16>,
}

impl IdentityFile {
    /// `None` if there is no file yet.
    pub(super) fn read(data_dir: &Path) -> anyhow::Result<Option<Self>> {
        let path = data_dir.join(FILE);
        let bytes = match fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            read => read.with_context(|| format!("cannot read {}", path.display()))?,
        };
        let OnDisk { key, certificates, plan, ports } = serde_json::from_slice(&bytes)
            .with_context(|| {
                format!(
                    "{} is damaged: remove it, and enrol this host again with a token",
                    path.display()
                )
            })?;
        Ok(Some(Self { path, key: HostKey::open(Secret::new(key))?, certificates, plan, ports }))
    }

    /// Reads the file, or creates it with a new key.
    pub(super) fn open(data_dir: &Path) -> anyhow::Result<Self> {
        if let Some(stored) = Self::read(data_dir)? {
            return Ok(stored);
        }
        let stored = Self {
            path: data_dir.join(FILE),
            key: HostKey::mint()?,
            certificates: None,
            plan: Plan::default(),
            ports: BTreeMap::new(),
        };
        stored.save()?;
        Ok(stored)
    }

    /// Durable on return.
    pub(super) fn save(&self) -> anyhow::Result<()> {
        let on_disk = OnDisk {
            key: self.key.pem().expose().clone(),
            certificates: self.certificates.clone(),
            plan: self.plan.clone(),
            ports: self.ports.clone(),
        };
        let bytes = zeroize::Zeroizing::new(serde_json::to_vec_pretty(&on_disk)?);
        atomic_file::write(&self.path, &bytes, 0o600)
            .with_context(|| format!("cannot write {}", self.path.display()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_stays_the_same_and_a_damaged_file_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let mut stored = IdentityFile::open(dir.path()).unwrap();
        stored.ports.insert("node_exporter".into(), 9101);
        stored.save().unwrap();
        let again = IdentityFile::open(dir.path()).unwrap();
        assert_eq!((again.key.id(), again.ports), (stored.key.id(), stored.ports));
        atomic_file::write(&dir.path().join("agent.json"), b"{", 0o600).unwrap();
        let error = format!("{:#}", IdentityFile::open(dir.path()).err().unwrap());
        assert!(error.contains("agent.json is damaged"), "{error}");
    }
}
