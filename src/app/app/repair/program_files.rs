//! Sets aside the files with which a program refuses to start, where it can do without them. Blocking.

use std::{fs, io, path::Path};
use watchkeep_base::repairs::{self, Repaired};
use watchkeep_model::observed::{ComponentStatus, ProcessState};
use watchkeep_reconcile::caught_up::head;

/// With these, the files may well be whole.
const OF_THE_MACHINE: [&str; 6] = [
    "no space",
    "quota",
    "permission denied",
    "read-only",
    "too many open files",
    "cannot allocate",
];
const OF_THE_HEAD: [&str; 3] = ["chunks_head", "corrupted WAL", "segments are not sequential"];

#[derive(Debug, PartialEq, Eq)]
enum Damaged {
    /// A file of Alertmanager. Its peers have the content, and so has the store.
    File(&'static str),
    /// The newest samples of a Prometheus.
    Head,
}

/// `error` ends with the program's last line of log.
fn damaged(error: &str) -> Option<Damaged> {
    let line =
        error.lines().last().filter(|line| !OF_THE_MACHINE.iter().any(|it| line.contains(it)))?;
    if line.contains("error creating notification log") {
        Some(Damaged::File("nflog"))
    } else if line.contains("error creating silence") {
        Some(Damaged::File("silences"))
    } else {
        (line.contains("opening storage failed") && OF_THE_HEAD.iter().any(|it| line.contains(it)))
            .then_some(Damaged::Head)
    }
}

/// The supervisor's next attempt then succeeds.
pub(super) fn repair(data_dir: &Path, component: &ComponentStatus) -> io::Result<()> {
    let error = component.error.as_deref().filter(|_| component.state == ProcessState::BackOff);
    let folder = data_dir.join("components").join(&component.name).join("data");
    match error.and_then(damaged) {
        Some(Damaged::File(name)) if folder.join(name).exists() => {
            fs::rename(folder.join(name), folder.with_file_name(format!("damaged-{name}")))?;
            repairs::record(data_dir, Repaired::File, &format!("{}/{name}", component.name))
        }
        Some(Damaged::Head) if folder.join("wal").exists() => {
            head::move_aside(&folder, head::Part::Head)?;
            repairs::record(data_dir, Repaired::Wal, &component.name)
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_complaint_about_the_content_sets_a_file_aside() {
        for (error, expected) in [
            ("error creating silence: proto: cannot parse", Some(Damaged::File("silences"))),
            ("error creating silence: open silences: permission denied", None),
            ("error creating silence: EOF\nlisten: address already in use", None),
            (
                "opening storage failed: data/chunks_head/000001: invalid magic number",
                Some(Damaged::Head),
            ),
            ("opening storage failed: repair corrupted WAL: no space left on device", None),
            ("opening storage failed: read TOC: invalid size", None),
        ] {
            assert_eq!(damaged(error), expected, "{error}");
        }
    }
}
