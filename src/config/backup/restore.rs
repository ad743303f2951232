//! Restores a backup as the data directory of the first node of a new cluster.
//!
//! The new cluster has an id of its own, so that nodes of the old one that wake up are refused;
//! its CA and its data key are the old ones, so that API tokens and sealed secrets go on working.

use crate::{file::MAGIC, staging};
use anyhow::{Context as _, anyhow, bail};
use bytes::Bytes;
use std::{
    fs::{self, File},
    io::{self, BufReader, Read},
    path::{Path, PathBuf},
};
use watchkeep_base::{clock::now_unix_ms, redact::Secret, sealed::Opener};
use watchkeep_membership::{keys, rows};
use watchkeep_model::{
    NodeId, UnixMs,
    audit::{Note, Verb},
    cluster::{ClusterMeta, Member, Ports},
};
use watchkeep_peer::{
    data_key::{DataKey, KeyFile},
    formation::{self, Record},
    identity::NodeDir,
    replacement::Keys,
};
use watchkeep_store::{
    self as store, BackupState,
    command::{Change, Space},
};

/// The result of a restore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RestoredCluster {
    /// The new cluster's id.
    pub cluster_id: String,
    /// The cluster's name, which stays the same.
    pub name: String,
    /// The log index from which the new cluster continues.
    pub index: u64,
    /// The data directory that was created.
    pub data_dir: PathBuf,
}

/// Restores a backup into `data_dir`, which must be empty or missing. `fetch` returns the backup's path, and is given a
/// temporary folder to download it to. Blocking.
///
/// # Errors
/// The message is for the operator. The restore can be repeated.
pub fn restore(
    fetch: impl FnOnce(&Path) -> anyhow::Result<PathBuf>,
    data_dir: &Path,
    key_file: &Path,
    passphrase: &Secret<String>,
) -> anyhow::Result<RestoredCluster> {
    let (record, index) =
        staging::build(data_dir, |dir| fill(&fetch(dir)?, dir, key_file, passphrase))?;
    Ok(RestoredCluster {
        cluster_id: record.cluster_id,
        name: record.cluster_name,
        index,
        data_dir: data_dir.to_owned(),
    })
}

/// Builds the complete data directory in `dir`.
fn fill(
    file: &Path,
    dir: &Path,
    key_file: &Path,
    passphrase: &Secret<String>,
) -> anyhow::Result<(Record, u64)> {
    let plain = dir.join("backup.wks");
    let data_key = open(file, &plain, passphrase)
        .with_context(|| format!("cannot restore {}", file.display()))?;
    let made = new_cluster(&plain, dir, key_file, &data_key, Verb::Restore)?;
    fs::remove_file(&plain)?;
    Ok(made)
}

/// Makes the files of the one node of a new cluster in `dir` from a snapshot of the old one.
/// Returns its record, and the index from which it goes on. Blocking.
///
/// # Errors
/// The message is for the operator. `dir` must then be discarded.
pub(crate) fn new_cluster(
    snapshot: &Path,
    dir: &Path,
    key_file: &Path,
    data_key: &DataKey,
    why: Verb,
) -> anyhow::Result<(Record, u64)> {
    let node_dir = NodeDir::open(dir)?;
    let node = node_dir.node_id();
    let mut record = None;
    let index = store::restore(dir, node, snapshot, |backup| {
        let (new_record, changes) = adapt(backup, node, data_key, why)?;
        record = Some(new_record);
        Ok(changes)
    })?;
    let record = record.ok_or_else(|| anyhow!("the snapshot was not looked at"))?;
    formation::keep_restored(&node_dir, &KeyFile::new(key_file), &record, data_key)?;
    Ok((record, index))
}

/// Like [`unseal`], but also opens a backup whose passphrase was read with Notepad's byte order mark.
fn open(file: &Path, plain: &Path, passphrase: &Secret<String>) -> anyhow::Result<DataKey> {
    unseal(file, plain, passphrase).or_else(|error| {
        let marked = Secret::new(format!("\u{feff}{}", passphrase.expose()));
        unseal(file, plain, &marked).map_err(|_| error)
    })
}

/// Writes the snapshot in the backup to `plain` and gives the data key.
fn unseal(file: &Path, plain: &Path, passphrase: &Secret<String>) -> anyhow::Result<DataKey> {
    let mut opener = Opener::new(BufReader::new(File::open(file)?), passphrase)?;
    let mut magic = [0; 4];
    let mut length = [0; 2];
    opener.read_exact(&mut magic)?;
    if magic != *MAGIC {
        bail!("it was sealed by watchkeep, but is not a backup");
    }
    opener.read_exact(&mut length)?;
    let mut key = zeroize::Zeroizing::new(vec![0; usize::from(u16::from_be_bytes(length))]);
    opener.read_exact(&mut key)?;
    let key = DataKey::from_base64(std::str::from_utf8(&key)?);
    let key = key.ok_or_else(|| anyhow!("it contains no data key"))?;
    let mut to = File::create(plain)?;
    io::copy(&mut opener, &mut to)?;
    to.sync_all()?;
    Ok(key)
}

/// The record of the new cluster, and the changes that turn the old cluster's rows into its own.
fn adapt(
    backup: &BackupState<'_>,
    node: NodeId,
    data_key: &DataKey,
    why: Verb,
) -> anyhow::Result<(Record, Vec<Change>)> {
    let old = &backup.state.meta;
    let stored = keys::from_rows(|key| Ok(backup.row(Space::Cluster, key.as_bytes())));
    let stored = stored.context("the backup has no keys")?.restored(UnixMs(now_unix_ms()));
    let authority = stored.open(&old.cluster_id, data_key)?;
    let member = placeholder(node);
    let record = Record::restored(
        &old.name,
        member.clone(),
        (authority, stored.replacement.clone()),
        data_key,
    )?;
    let meta = ClusterMeta { cluster_id: record.cluster_id.clone(), ..old.clone() };
    let row = |key: &'static str, value: Vec<u8>| {
        Change::PutRow(Space::Cluster, Bytes::from_static(key.as_bytes()), value.into())
    };
    let mut changes = vec![
        row("meta", serde_json::to_vec(&meta)?),
        row("restored", UnixMs(now_unix_ms()).to_string().into_bytes()),
        rows::put_member(&member)?,
        (&audit_note(why, old, backup.state.index)).into(),
    ];
    changes.extend(keys::put(&Keys { ca_key_sealed: record.ca_key_sealed.clone(), ..stored })?);
    Ok((record, changes))
}

/// The audit entry that records where the new cluster came from.
fn audit_note(verb: Verb, old: &ClusterMeta, index: u64) -> Note {
    let uid = rustix::process::getuid().as_raw();
    let by = Note::done(UnixMs(now_unix_ms()), format!("local/{uid}"), verb);
    let why = format!("made from cluster {} as of index {index}", old.name);
    Note { why, from: Some(format!("uid {uid}")), ..by }
        .about(format!("cluster/{}", old.cluster_id))
}

/// The node's address is not known yet; it updates its member row when it starts.
fn placeholder(id: NodeId) -> Member {
    let nowhere = std::net::Ipv4Addr::LOCALHOST.into();
    Member {
        id,
        name: "restored".into(),
        address: nowhere,
        loopback: nowhere,
        ports: Ports::default(),
        url: String::new(),
        gone: false,
        join_order: None,
        former_ids: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write as _;
    use watchkeep_base::sealed::{Cost, Sealer};

    #[test]
    fn a_backup_whose_passphrase_file_had_a_mark_opens_with_the_passphrase() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("backup.wks");
        let plain = dir.path().join("plain");
        let key = DataKey::mint().unwrap().to_base64();
        let length = u16::try_from(key.expose().len()).unwrap().to_be_bytes();
        for passphrase in ["open", "\u{feff}open"] {
            let to = File::create(&file).unwrap();
            let passphrase = Secret::new(passphrase.into());
            let mut sealer = Sealer::new(to, &passphrase, Cost { m_kib: 8, t: 1 }).unwrap();
            for part in [&MAGIC[..], &length, key.expose().as_bytes(), b"all of it"] {
                sealer.write_all(part).unwrap();
            }
            sealer.finish().unwrap();
            let opened = open(&file, &plain, &Secret::new("open".to_owned())).unwrap();
            assert_eq!(opened.to_base64().expose(), key.expose());
            assert_eq!(fs::read(&plain).unwrap(), b"all of it");
            assert!(open(&file, &plain, &Secret::new("shut".to_owned())).is_err());
        }
    }
}
