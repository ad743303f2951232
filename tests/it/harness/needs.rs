//! Checks of a test's prerequisites. A test that lacks one never passes: it panics with a message that `scripts/test`
//! reports as skipped, or in CI as failed.

use std::{
    env,
    io::ErrorKind,
    path::PathBuf,
    process::{Command, Stdio},
};
pub use watchkeep_base::testing::skip;

/// The file or folder that an environment variable names.
#[track_caller]
pub fn path(variable: &str, what: &str) -> PathBuf {
    match env::var_os(variable).filter(|value| !value.is_empty()) {
        Some(path) => path.into(),
        None => skip(&format!("{what} in {variable}")),
    }
}

#[track_caller]
pub fn thanos() -> PathBuf {
    path("WATCHKEEP_TEST_THANOS", "a bundle with Thanos")
}

#[track_caller]
pub fn garage() -> PathBuf {
    path("WATCHKEEP_TEST_GARAGE", "a bundle with Garage")
}

#[track_caller]
pub fn s3_server() -> PathBuf {
    path("WATCHKEEP_TEST_S3", "an S3 server")
}

#[track_caller]
pub fn grafana() -> PathBuf {
    path("WATCHKEEP_TEST_GRAFANA", "the stand-in for Grafana")
}

#[track_caller]
pub fn daemons() -> PathBuf {
    path("WATCHKEEP_TEST_DAEMONS", "the folder of unpacked servers")
}

#[track_caller]
pub fn root() {
    if !rustix::process::geteuid().is_root() {
        skip("root");
    }
}

/// A program on the `PATH`, or at an absolute path.
#[track_caller]
pub fn installed(program: &str) {
    let exists = match program.contains('/') {
        true => PathBuf::from(program).is_file(),
        false => env::split_paths(&env::var_os("PATH").unwrap_or_default())
            .any(|folder| folder.join(program).is_file()),
    };
    if !exists {
        skip(program);
    }
}

/// Network and mount namespaces, which root in a container may lack, too.
#[track_caller]
pub fn namespaces() {
    root();
    installed("ip");
    let mut probe = Command::new("unshare");
    match probe.args(["--net", "--mount", "true"]).stderr(Stdio::null()).status() {
        Ok(status) if status.success() => {}
        Err(error) if error.kind() == ErrorKind::NotFound => skip("unshare"),
        _ => skip("permission to make network and mount namespaces"),
    }
}
