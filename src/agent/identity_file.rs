//! What a host keeps of itself: `DATA/agent.json`, 0600. Its key is there before anybody hears of it,
//! so that an agent that dies while it enrols asks again as the same host.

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

/// The file and what is in it. Blocking.
pub(super) struct IdentityFile {
    path: PathBuf,
    pub(super) key: HostKey,
    /// Missing until it has enrolled.
    pub(super) papers: Option<HostCertificates>,
    /// What it was told last.
    pub(super) plan: Plan,
    /// Where its exporters listen, by name.
    pub(super) ports: BTreeMap<String, u16>,
}

#[derive(Serialize, Deserialize)]
struct OnDisk {
    key: String,
    #[serde(default)]
    papers: Option<HostCertificates>,
    #[serde(default)]
    plan: Plan,
    #[serde(default)]
    ports: BTreeMap<String, u16>,
}

impl IdentityFile {
    /// Reads it, or makes it with a new key.
    pub(super) fn open(data_dir: &Path) -> anyhow::Result<Self> {
        let path = data_dir.join("agent.json");
        let kept = match fs::read(&path) {
            Ok(bytes) => {
                let OnDisk { key, papers, plan, ports } = serde_json::from_slice(&bytes)
                    .with_context(|| {
                        format!(
                            "{} is damaged: remove it, and enrol this host again with a token",
                            path.display()
                        )
                    })?;
                return Ok(Self {
                    path,
                    key: HostKey::open(Secret::new(key))?,
                    papers,
                    plan,
                    ports,
                });
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Self {
                path,
                key: HostKey::mint()?,
                papers: None,
                plan: Plan::default(),
                ports: BTreeMap::new(),
            },
            Err(error) => {
                return Err(error).with_context(|| format!("cannot read {}", path.display()));
            }
        };
        kept.save()?;
        Ok(kept)
    }

    /// Durable on return.
    pub(super) fn save(&self) -> anyhow::Result<()> {
        let on_disk = OnDisk {
            key: self.key.pem().expose().clone(),
            papers: self.papers.clone(),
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
        let mut kept = IdentityFile::open(dir.path()).unwrap();
        kept.ports.insert("node_exporter".into(), 9101);
        kept.save().unwrap();
        let again = IdentityFile::open(dir.path()).unwrap();
        assert_eq!((again.key.id(), again.ports), (kept.key.id(), kept.ports));
        atomic_file::write(&dir.path().join("agent.json"), b"{", 0o600).unwrap();
        let error = format!("{:#}", IdentityFile::open(dir.path()).err().unwrap());
        assert!(error.contains("agent.json is damaged"), "{error}");
    }
}
