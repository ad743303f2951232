//! What the tests of whole programs share.

pub mod caller;
pub mod component;
pub mod demo;
pub mod disk;
pub mod grafana;
pub mod machine;
pub mod mirror;
pub mod needs;
pub mod node;
pub mod nodes;
pub mod patient;
pub mod processes;
pub mod steady;
pub mod unpacked;
pub mod versions;
pub mod wait;
pub mod webhook;
pub mod writer;

use std::{
    ffi::OsStr,
    fs,
    io::ErrorKind,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};
use tempfile::TempDir;
use watchkeep_base::http_client::local_builder;
use watchkeep_model::process::{LOGIN_FILE, LOGIN_USER};

/// Settings for `watchkeep apply`. An upgrade, and the restart of another Prometheus, wait until one that was started
/// has its state back, which takes three evaluations.
pub const QUICK: &str = "kind: settings\nname: default\nspec:\n  prometheus: \
    {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 2s}\n";

/// The program under test: the static release binary where `scripts/test` built it, else the
/// one cargo built for this test.
pub fn program() -> PathBuf {
    std::env::var_os("WATCHKEEP_TEST_BIN")
        .map_or_else(|| PathBuf::from(env!("CARGO_BIN_EXE_watchkeep")), PathBuf::from)
}

/// A command that runs `program` in a session of its own, as a service manager would, and ends it with the test.
///
/// Linux may share the processor among sessions (sched(7), "autogroup"), and each supervised program has its own:
/// all nodes in the test runner's session would together get the share of one exporter, and miss their heartbeats.
pub fn service(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "TERM", "--", "setsid", "--"]).arg(program);
    command
}

/// Whether tests that can be scaled run at their full size.
pub fn is_long() -> bool {
    std::env::var_os("WATCHKEEP_TEST_LONG").is_some_and(|long| !long.is_empty())
}

/// A copy of the program under test that can be run at once. Were it written by this process, children that other tests start at
/// this moment would hold it open, and it would be busy.
pub fn copy_program(to: &Path) {
    let copied = Command::new("cp").arg(program()).arg(to).status().unwrap();
    assert!(copied.success(), "{}", to.display());
}

/// Waits until a program that this process has written is busy no more.
pub fn can_be_run(program: &Path) {
    while let Err(error) = Command::new(program).arg("--version").output() {
        let is_busy = error.kind() == ErrorKind::ExecutableFileBusy;
        assert!(is_busy, "{}: {error}", program.display());
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// A folder for nodes, whose programs may run as another user. From here on this process can speak TLS.
pub fn home() -> TempDir {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    dir
}

/// The bundle with the real programs.
pub fn bundle() -> PathBuf {
    let path = needs::path("WATCHKEEP_TEST_BUNDLE", "the bundle of components");
    assert!(path.is_file(), "{} is missing: run scripts/test", path.display());
    path
}

/// For plain HTTP alone. Any other client reads all certificates of the machine when it is made, which takes longer
/// than most questions.
pub fn http() -> reqwest::ClientBuilder {
    local_builder().no_proxy()
}

/// A question to a program of a node, with that node's password for its programs.
pub fn ask(http: &reqwest::Client, data_dir: &Path, url: &str) -> reqwest::RequestBuilder {
    let password = fs::read_to_string(data_dir.join(LOGIN_FILE)).unwrap_or_default();
    http.get(url).basic_auth(LOGIN_USER, Some(password.trim()))
}
