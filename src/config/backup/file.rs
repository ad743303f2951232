//! The format and the names of backup files.
//!
//! A backup is encrypted with a passphrase. The plaintext is `WKB1`, the cluster's data key (a u16 length, then
//! base64), and a snapshot file of the store. Unencrypted data exists only in a node's memory and in the store's own
//! directory.

use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};
use std::{
    fs::File,
    io::{self, BufReader, Read, Write},
    path::Path,
};
use watchkeep_base::{
    redact::Secret,
    sealed::{Cost, Opener, Sealer},
};
use watchkeep_model::UnixMs;

/// The first bytes of the plaintext.
pub const MAGIC: &[u8; 4] = b"WKB1";
/// Shorter passphrases can be guessed.
pub const SHORTEST_PASSPHRASE: usize = 12;
pub(crate) const EXTENSION: &str = ".wkbackup";

/// Writes a backup. Blocking.
///
/// # Errors
/// Reading or writing failed.
pub fn seal(
    mut snapshot: impl Read,
    data_key: &Secret<String>,
    passphrase: &Secret<String>,
    to: impl Write,
) -> io::Result<()> {
    let mut sealer = Sealer::new(to, passphrase, Cost::default())?;
    let length = u16::try_from(data_key.expose().len()).map_err(io::Error::other)?;
    sealer.write_all(MAGIC)?;
    sealer.write_all(&length.to_be_bytes())?;
    sealer.write_all(data_key.expose().as_bytes())?;
    io::copy(&mut snapshot, &mut sealer)?;
    sealer.finish().map(drop)
}

/// Checks a backup by decrypting the whole file, as a restore would. Blocking.
///
/// # Errors
/// The file is damaged or incomplete, or the passphrase is wrong.
pub fn verify(path: &Path, passphrase: &Secret<String>) -> io::Result<()> {
    let mut opener = Opener::new(BufReader::new(File::open(path)?), passphrase)?;
    io::copy(&mut opener, &mut io::sink()).map(drop)
}

/// The SHA-256 of a file, in hex. Blocking.
///
/// # Errors
/// It cannot be read.
pub fn sha256(path: &Path) -> io::Result<String> {
    let mut file = File::open(path)?;
    let mut hasher = Sha256::new();
    let mut buffer = vec![0; 1 << 16];
    loop {
        match file.read(&mut buffer)? {
            0 => return Ok(HEXLOWER.encode(&hasher.finalize())),
            length => hasher.update(&buffer[..length]),
        }
    }
}

/// The prefix of the names of a cluster's backups. A restored cluster has a new id, so it never removes the backups
/// of the cluster that it was restored from.
#[must_use]
pub fn prefix(cluster_id: &str) -> String {
    format!("watchkeep-{}-", cluster_id.get(..8).unwrap_or(cluster_id))
}

/// A backup's file name, such as `watchkeep-091e4aab-20261227T030000.123Z.wkbackup`. One cluster's names sort by time.
#[must_use]
pub fn name(cluster_id: &str, at: UnixMs) -> String {
    let time = at.to_string().replace(['-', ':'], "");
    let seconds = time.split(['.', 'Z']).next().unwrap_or_default();
    format!("{}{seconds}.{:03}Z{EXTENSION}", prefix(cluster_id), at.0 % 1000)
}

/// The cluster and the time in a name that [`name`] has made.
#[must_use]
pub fn parts(name: &str) -> Option<(&str, &str)> {
    let (cluster, time) =
        name.strip_prefix("watchkeep-")?.strip_suffix(EXTENSION)?.rsplit_once('-')?;
    let is_time =
        time.len() == 20 && time.bytes().all(|it| it.is_ascii_digit() || b"T.Z".contains(&it));
    (is_time && !cluster.contains('/')).then_some((cluster, time))
}

/// Whether `name` is a backup of the same cluster that is older than `oldest_kept`.
#[must_use]
pub fn is_expired(name: &str, oldest_kept: &str) -> bool {
    parts(name).zip(parts(oldest_kept)).is_some_and(|(it, kept)| it.0 == kept.0 && it.1 < kept.1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_older_backups_of_the_same_cluster_expire() {
        let ours = "091e4aab7eb80983";
        let theirs = "77aa4aab7eb80983";
        let kept = name(ours, UnixMs(1_798_340_400_000));
        assert_eq!(kept, "watchkeep-091e4aab-20261227T030000.000Z.wkbackup");
        assert!(is_expired(&name(ours, UnixMs(1_798_340_399_999)), &kept));
        for other in [
            &kept,
            &name(ours, UnixMs(1_798_340_400_001)),
            &name(theirs, UnixMs(5)),
            "watchkeep-091e4aab-0-by-hand.wkbackup",
            "watchkeep-091e4aab-1.wkbackup",
            "notes.txt",
        ] {
            assert!(!is_expired(other, &kept), "{other}");
        }
    }
}
