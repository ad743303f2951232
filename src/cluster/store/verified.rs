//! Opens a redb file after verifying all its checksums. redb itself does that only after a crash, and otherwise serves
//! a flipped bit as the truth.

use crate::{
    StoreError,
    database::{File, io_error},
};
use redb::{Builder, Database};
use std::{fs::OpenOptions, io::ErrorKind, panic::catch_unwind, path::Path};
use watchkeep_base::{atomic_file, disk};
use watchkeep_model::NodeId;

/// In the data directory: why the store must not be opened, although its checksums may hold.
pub const DAMAGE_MARKER: &str = "state.damaged";

/// Opens or creates `path`, with mode 0600. Blocking; reads the whole file.
///
/// # Errors
/// [`StoreError::Damaged`] only for the content. A full disk or a missing permission is [`StoreError::Open`].
pub fn open(path: &Path, cache_bytes: usize) -> Result<Database, StoreError> {
    // redb creates its file in several steps. A kill in between leaves one that never opens.
    let make = |new: &Path| Builder::new().create(new).map(drop).map_err(io_error);
    atomic_file::create_with(path, 0o600, make)
        .and_then(|()| OpenOptions::new().write(true).open(path))
        .map_err(|error| StoreError::Open {
            path: path.to_owned(),
            reason: format!("{}; make the data directory writable", disk::advised(error)),
        })?;
    let verify = || {
        let mut database = Builder::new().set_cache_size(cache_bytes).create(path)?;
        // `false` means that it has corrected its own bookkeeping. Wrong data is an error.
        database.check_integrity()?;
        Ok(database)
    };
    // A damaged file can make redb panic.
    catch_unwind(verify)
        .unwrap_or_else(|_| Err(redb::Error::Corrupted("its structure is broken".to_owned())))
        .map_err(|error| classify(path, error))
}

fn classify(path: &Path, error: redb::Error) -> StoreError {
    let path = path.to_owned();
    match error {
        redb::Error::Corrupted(detail) => {
            StoreError::Damaged { path, reason: format!("it fails its verification ({detail})") }
        }
        // No release has written an older format.
        redb::Error::UpgradeRequired(_) => {
            StoreError::Damaged { path, reason: "its header is wrong".to_owned() }
        }
        redb::Error::Io(error)
            if matches!(error.kind(), ErrorKind::InvalidData | ErrorKind::UnexpectedEof) =>
        {
            StoreError::Damaged { path, reason: "it is cut short or overwritten".to_owned() }
        }
        redb::Error::DatabaseAlreadyOpen => StoreError::Open {
            path,
            reason: "another process is using it; stop that one first".to_owned(),
        },
        other => StoreError::Open { path, reason: io_error(other).to_string() },
    }
}

/// The node to which the store in `dir` belongs, if one of its files can say. Blocking.
#[must_use]
pub fn owner(dir: &Path) -> Option<NodeId> {
    let paths = ["raft-log.redb", "state.redb"].map(|name| dir.join(name));
    paths
        .iter()
        .filter(|it| it.metadata().is_ok_and(|it| it.len() > 0))
        .find_map(|path| File::owner(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_is_not_taken_for_damage() {
        let error =
            classify(Path::new("a"), redb::Error::Io(std::io::Error::from_raw_os_error(28)));
        assert!(
            matches!(&error, StoreError::Open { reason, .. } if reason.contains("make room")),
            "{error}"
        );
    }
}
