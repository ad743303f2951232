//! Tests a folder as a place for blocks. The test runs as our own user; whether the programs' user may write there is
//! judged from the folder's owner and mode.

use super::{
    Operation::{Delete, List, Read, Write},
    StepLog, StorageStep, TEXT, ensure, name,
};
use std::{
    fs::{self, Metadata},
    io,
    os::unix::fs::{MetadataExt as _, chown},
    path::Path,
    time::Instant,
};
use watchkeep_base::atomic_file;
use watchkeep_model::process::RunAs;

/// Blocking. `user` runs the programs; `None` = our own user.
pub(super) fn attempt(folder: &Path, user: Option<RunAs>) -> Vec<StorageStep> {
    let mut log = StepLog::default();
    let name = name();
    let file = folder.join(&name);
    let why = |error: io::Error| format!("{}: {error}", folder.display());
    let began = Instant::now();
    let written = prepare(folder, user)
        .and_then(|()| atomic_file::write(&file, TEXT.as_bytes(), 0o600).map_err(why));
    if !log.record(Write, began, written) {
        return log.0;
    }
    let began = Instant::now();
    let read = fs::read(&file).map_err(why);
    let read = read.and_then(|it| {
        ensure(it == TEXT.as_bytes(), "the test file was read back with different content")
    });
    if log.record(Read, began, read) {
        let began = Instant::now();
        let listed = fs::read_dir(folder).map_err(why).and_then(|entries| {
            let is_there = entries.flatten().any(|entry| entry.file_name() == name.as_str());
            ensure(is_there, "the test file is missing from the listing")
        });
        log.record(List, began, listed);
    }
    let began = Instant::now();
    log.record(Delete, began, fs::remove_file(&file).map_err(why));
    log.0
}

/// Creates the folder if it is missing, and checks that the programs' user may write to it.
fn prepare(folder: &Path, user: Option<RunAs>) -> Result<(), String> {
    let shown = folder.display();
    let why = |error: io::Error| format!("{shown}: {error}");
    if !folder.is_dir() {
        fs::create_dir_all(folder).map_err(why)?;
        let given = user.map_or(Ok(()), |user| chown(folder, Some(user.uid), Some(user.gid)));
        given.map_err(why)?;
    }
    let Some(user) = user else { return Ok(()) };
    if may_write(&fs::metadata(folder).map_err(why)?, user) {
        return Ok(());
    }
    let RunAs { uid, gid } = user;
    Err(format!(
        "the programs run as user {uid} and may not write there: `chown {uid}:{gid} {shown}` on every \
         node"
    ))
}

fn may_write(folder: &Metadata, user: RunAs) -> bool {
    let needed = match (folder.uid() == user.uid, folder.gid() == user.gid) {
        (true, _) => 0o300,
        (false, true) => 0o030,
        (false, false) => 0o003,
    };
    folder.mode() & needed == needed
}

#[cfg(test)]
mod tests {
    use super::{super::Verdict, *};
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn a_folder_is_created_tested_and_left_empty() {
        let dir = tempfile::tempdir().unwrap();
        let folder = dir.path().join("a/blocks");
        let steps = attempt(&folder, None);
        assert_eq!(
            steps.iter().map(|it| it.step.clone()).collect::<Vec<_>>(),
            [Write, Read, List, Delete]
        );
        assert!(steps.iter().all(|it| it.verdict == Verdict::Good), "{steps:?}");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 0);
    }

    #[test]
    fn a_file_or_a_folder_of_another_user_is_reported() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("file");
        atomic_file::write(&file, b"", 0o600).unwrap();
        let steps = attempt(&file.join("blocks"), None);
        assert_eq!((steps.len(), steps[0].verdict.known()), (1, Some(Verdict::Bad)));

        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        let own = fs::metadata(dir.path()).unwrap();
        let other = RunAs { uid: own.uid() + 1, gid: own.gid() + 1 };
        let steps = attempt(dir.path(), Some(other));
        assert!(steps.len() == 1 && steps[0].why.contains("`chown "), "{steps:?}");
        assert!(may_write(&own, RunAs { uid: own.uid(), gid: 0 }));
    }
}
