//! The journal of what a node has repaired by itself: one file for each repair in `DATA/repairs`. All of it blocks.
//!
//! Many repairs come before the store is open, so a task audits and notifies them from here.

use crate::{atomic_file, clock::now_unix_ms, unguessable};
use serde::{Deserialize, Serialize};
use std::{fs, io, path::Path, time::Duration};

const FOLDER: &str = "repairs";
/// This many repairs of one thing within [`REMEMBERED`] are no accident.
const MAX_REPEATS: usize = 3;
const REMEMBERED: Duration = Duration::from_hours(7 * 24);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Repaired {
    Store,
    Spool,
    /// A small file that was made again from others.
    File,
    Program,
    Wal,
    FutureSamples,
    /// A host has renewed its certificate late.
    HostCertificate,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repair {
    pub id: u128,
    pub at_ms: u64,
    pub what: Repaired,
    /// The name of the file or program.
    pub subject: String,
    pub is_reported: bool,
}

impl Repair {
    #[must_use]
    pub fn is_within(&self, span: Duration) -> bool {
        Duration::from_millis(self.at_ms.abs_diff(now_unix_ms())) < span
    }

    fn save(&self, data_dir: &Path) -> io::Result<()> {
        let folder = data_dir.join(FOLDER);
        fs::create_dir_all(&folder)?;
        atomic_file::write(
            &folder.join(format!("{:x}.json", self.id)),
            &serde_json::to_vec(self)?,
            0o600,
        )
    }

    pub fn mark_reported(self, data_dir: &Path) -> io::Result<()> {
        Self { is_reported: true, ..self }.save(data_dir)
    }
}

pub fn record(data_dir: &Path, what: Repaired, subject: &str) -> io::Result<()> {
    record_as(unguessable::id128(), data_dir, what, subject)
}

/// For a repair that may be resumed after a crash: the same `id` makes no second record.
pub fn record_as(id: u128, data_dir: &Path, what: Repaired, subject: &str) -> io::Result<()> {
    Repair { id, at_ms: now_unix_ms(), what, subject: subject.to_owned(), is_reported: false }
        .save(data_dir)
}

/// The repairs that are recent, or not reported yet.
#[must_use]
pub fn all(data_dir: &Path) -> Vec<Repair> {
    let paths =
        fs::read_dir(data_dir.join(FOLDER)).into_iter().flatten().flatten().map(|it| it.path());
    paths
        .filter(|path| path.extension().is_some_and(|it| it == "json"))
        .filter_map(|path| serde_json::from_slice::<Repair>(&fs::read(path).ok()?).ok())
        .filter(|it| !it.is_reported || it.is_within(REMEMBERED))
        .collect()
}

/// Whether the store or one program was damaged again and again. A power cut can tear a WAL on any disk, and one accident
/// can hit many programs.
#[must_use]
pub fn is_disk_suspect(repairs: &[Repair]) -> bool {
    let repeats = |first: &Repair| match first.what {
        Repaired::Store => repairs.iter().filter(|it| it.what == first.what).count(),
        Repaired::Program => {
            repairs.iter().filter(|it| it.what == first.what && it.subject == first.subject).count()
        }
        _ => 0,
    };
    repairs.iter().any(|it| repeats(it) >= MAX_REPEATS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_repeated_damage_makes_the_disk_suspect() {
        for (what, subjects, expected) in [
            (Repaired::Store, &["state.redb", "raft-log.redb"][..], false),
            (Repaired::Store, &["state.redb", "raft-log.redb", "state.redb"], true),
            (Repaired::Program, &["prometheus", "thanos", "grafana"], false),
            (Repaired::Program, &["prometheus"; 3], true),
            (Repaired::Wal, &["prometheus"; 3], false),
        ] {
            let dir = tempfile::tempdir().unwrap();
            for subject in subjects {
                record(dir.path(), what, subject).unwrap();
            }
            assert_eq!(is_disk_suspect(&all(dir.path())), expected, "{subjects:?}");
            for repair in all(dir.path()) {
                Repair { at_ms: 0, ..repair }.mark_reported(dir.path()).unwrap();
            }
            assert_eq!(all(dir.path()), []);
        }
    }
}
