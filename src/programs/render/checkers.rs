//! The real promtool, amtool and `blackbox_exporter`, for tests.
#![allow(clippy::unwrap_used, reason = "only tests use it")]

use crate::{File, NodeFacts};
use std::{
    collections::BTreeMap,
    fs,
    io::ErrorKind,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::Output,
    time::Duration,
};
use watchkeep_bundle::unpacked;
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, Op},
    process::RunOnce,
};

/// A folder with links to all these programs.
pub fn programs() -> PathBuf {
    let folder = unpacked::folder().join("checkers");
    fs::create_dir_all(&folder).unwrap();
    for name in ["prometheus", "alertmanager", "blackbox_exporter"] {
        for (program, path) in unpacked::component(name).programs {
            if let Err(error) = symlink(path, folder.join(program)) {
                assert_eq!(error.kind(), ErrorKind::AlreadyExists, "{error}");
            }
        }
    }
    folder
}

#[expect(clippy::disallowed_methods, reason = "a test of pure code; there is no supervisor here")]
pub fn run(run: &RunOnce) -> Output {
    let mut command = std::process::Command::new(&run.exe);
    command.args(&run.args).current_dir(&run.cwd).env_clear().output().unwrap()
}

/// Points the builds at the programs in a folder.
pub fn use_programs(facts: &mut NodeFacts, programs: &Path) {
    for build in facts.builds.values_mut() {
        for (name, path) in &mut build.programs {
            *path = programs.join(name);
        }
    }
}

pub fn write(dir: &Path, files: &BTreeMap<String, File>) {
    for (path, file) in files {
        let path = dir.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        watchkeep_base::atomic_file::write(&path, &file.bytes, file.mode).unwrap();
    }
}

/// The receivers that amtool finds.
pub fn amtool(program: &Path, file: &Path, labels: &Labels) -> Vec<String> {
    let pairs = labels.iter().map(|(name, value)| Matcher::new(name, Op::Equal, value).to_string());
    let config = format!("--config.file={}", file.display());
    let args = ["config".to_owned(), "routes".to_owned(), "test".to_owned(), config];
    let output = run(&RunOnce {
        exe: program.to_owned(),
        args: args.into_iter().chain(pairs).collect(),
        env: BTreeMap::new(),
        cwd: file.parent().unwrap().to_owned(),
        binds: Vec::new(),
        run_as: None,
        timeout: Duration::from_secs(180),
        stdin: Vec::new(),
    });
    assert!(output.status.success(), "{labels:?}: {output:?}");
    let found = String::from_utf8(output.stdout).unwrap();
    found.trim_end().split(',').map(str::to_owned).collect()
}
