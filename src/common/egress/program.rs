//! The programs on a node that channels may run.
//!
//! Their folder is named in the node's own conf file, so a user who can only declare channels can run nothing but
//! what the machine's administrator has put there. A program gets no arguments and a fixed environment; all texts of
//! alerts arrive on standard input.

use futures_util::future::BoxFuture;
use std::{
    collections::BTreeMap,
    fs, io,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use watchkeep_model::process::{RunAs, RunOnce, RunOutput};

const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// How a program ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProgramOutput {
    /// It exited, or was killed by a signal.
    Ended(RunOutput),
    /// It started, but its result is unknown. The text is for people.
    Lost(String),
    /// It did not start. The text is for people.
    NotStarted(String),
}

/// Runs a program to its end. Provided by the caller, since this crate may not start processes.
pub type Run = Arc<dyn Fn(RunOnce) -> BoxFuture<'static, ProgramOutput> + Send + Sync>;

/// The programs of this node. Cheap to clone; by default there are none.
#[derive(Clone, Default)]
pub struct Programs(Option<AllowedPrograms>);

#[derive(Clone)]
struct AllowedPrograms {
    folder: PathBuf,
    run_as: Option<RunAs>,
    run: Run,
}

impl Programs {
    /// The programs in `folder`, an absolute path, to be run as `run_as`.
    #[must_use]
    pub fn within(folder: PathBuf, run_as: Option<RunAs>, run: Run) -> Self {
        Self(Some(AllowedPrograms { folder, run_as, run }))
    }

    /// Runs the program `name` with `stdin` as its input.
    pub async fn run(&self, name: &str, stdin: Vec<u8>, timeout: Duration) -> ProgramOutput {
        let Some(AllowedPrograms { folder, run_as, run }) = &self.0 else {
            let reason = "this node runs no programs for channels: name their folder in its conf file, as \
                       `programs` below `[notify]`";
            return ProgramOutput::NotStarted(reason.to_owned());
        };
        let exe = match find(folder, name) {
            Ok(exe) => exe,
            Err(reason) => return ProgramOutput::NotStarted(reason),
        };
        let env = [("PATH", PATH), ("LANG", "C.UTF-8")];
        let env = env.map(|(name, value)| (name.to_owned(), value.to_owned()));
        run(RunOnce {
            exe,
            args: Vec::new(),
            env: BTreeMap::from(env),
            cwd: folder.clone(),
            binds: Vec::new(),
            run_as: *run_as,
            timeout,
            stdin,
        })
        .await
    }
}

/// The file `name` directly in `folder`, provided that only an administrator can modify the two. The error is for
/// people.
fn find(folder: &Path, name: &str) -> Result<PathBuf, String> {
    let path = folder.join(name);
    if path.parent() != Some(folder) || path.file_name().is_none_or(|file| file != name) {
        return Err(format!("`{name}` is not the name of a file"));
    }
    for (path, is_file) in [(folder, false), (path.as_path(), true)] {
        let shown = path.display();
        let metadata = fs::symlink_metadata(path).map_err(|error| missing(path, &error))?;
        let is_expected_type = if is_file { metadata.is_file() } else { metadata.is_dir() };
        if !is_expected_type {
            let expected = if is_file { "file" } else { "folder" };
            return Err(format!("{shown} is not a {expected}; links are not followed"));
        }
        let is_ours = [0, rustix::process::geteuid().as_raw()].contains(&metadata.uid());
        if !is_ours || metadata.mode() & 0o022 != 0 {
            return Err(format!("{shown} can be changed by other users than root"));
        }
    }
    Ok(path)
}

fn missing(path: &Path, error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::NotFound => format!("{} is not on this node", path.display()),
        _ => format!("{} cannot be read: {error}", path.display()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    /// A folder with a program that only its owner can change.
    fn folder() -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        set_mode(dir.path(), 0o755);
        let program = dir.path().join("call.sh");
        watchkeep_base::atomic_file::write(&program, b"#!/bin/sh\n", 0o755).unwrap();
        dir
    }

    fn set_mode(path: &Path, mode: u32) {
        fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    }

    #[test]
    fn only_a_file_of_the_folder_itself_is_found() {
        let dir = folder();
        let other = folder();
        let found = find(dir.path(), "call.sh");
        assert_eq!(found, Ok(dir.path().join("call.sh")));
        symlink(other.path().join("call.sh"), dir.path().join("link")).unwrap();
        fs::create_dir(dir.path().join("more")).unwrap();
        let outside = other.path().join("call.sh").display().to_string();
        for name in
            ["", ".", "..", "gone", "link", "more", "more/../call.sh", "./call.sh", &outside]
        {
            assert!(find(dir.path(), name).is_err(), "{name}");
        }
    }

    #[test]
    fn a_program_that_others_can_change_is_not_run() {
        let dir = folder();
        for (path, mode) in [(dir.path().join("call.sh"), 0o775), (dir.path().to_owned(), 0o777)] {
            set_mode(&path, mode);
            let reason = find(dir.path(), "call.sh").unwrap_err();
            assert!(reason.contains("can be changed by other users"), "{reason}");
            set_mode(&path, 0o755);
            assert!(find(dir.path(), "call.sh").is_ok());
        }
    }

    #[tokio::test]
    async fn without_a_folder_nothing_is_run() {
        let ran = Programs::default().run("call.sh", Vec::new(), Duration::from_secs(1)).await;
        assert!(
            matches!(ran, ProgramOutput::NotStarted(reason) if reason.contains("`programs` below `[notify]`"))
        );
    }
}
