//! Shared code for the tests that run real nodes and programs.

pub mod app;
pub mod client;
pub mod clock;
pub mod component;
pub mod damage;
pub mod demo;
pub mod disk;
pub mod failover;
pub mod grafana;
pub mod kernel;
pub mod machine;
pub mod mirror;
pub mod needs;
pub mod network;
pub mod node;
pub mod nodes;
pub mod probe;
pub mod processes;
pub mod remote_write;
pub mod site;
pub mod steady;
pub mod systemd;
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
    sync::LazyLock,
    time::Duration,
};
use tempfile::TempDir;
use watchkeep_base::http_client::local_builder;
use watchkeep_model::process::{LOGIN_FILE, LOGIN_USER};

/// Short intervals, for `watchkeep apply`. An upgrade, and the restart of the next Prometheus, wait until a restarted
/// one has its state back, which takes three evaluations.
pub const SHORT_INTERVALS: &str = "kind: settings\nname: default\nspec:\n  prometheus: \
    {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 2s}\n";

/// The program under test: the one that Cargo built with the tests, unless `WATCHKEEP_TEST_BIN` names another.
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

/// Copies the program under test so that it can be run at once. It uses `cp`: if this process wrote the file,
/// children that other threads fork at that moment would hold it open, and running it would fail with "text file busy".
pub fn copy_program(to: &Path) {
    let copied = Command::new("cp").arg(program()).arg(to).status().unwrap();
    assert!(copied.success(), "{}", to.display());
}

/// Waits until a program that this process has written no longer fails with "text file busy".
pub fn wait_until_runnable(program: &Path) {
    while let Err(error) = Command::new(program).arg("--version").output() {
        let is_busy = error.kind() == ErrorKind::ExecutableFileBusy;
        assert!(is_busy, "{}: {error}", program.display());
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// A temporary folder for nodes, whose programs may run as another user. Also installs this process's TLS provider.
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

/// A client for plain HTTP only. Any other client loads all of the machine's certificates when it is built, which
/// takes longer than most requests.
pub fn http() -> reqwest::ClientBuilder {
    local_builder().no_proxy()
}

/// One client for all requests. It keeps no connections, so that none is stale after a node has restarted.
pub fn shared_http() -> reqwest::Client {
    static CLIENT: LazyLock<reqwest::Client> = LazyLock::new(|| {
        http().pool_max_idle_per_host(0).timeout(Duration::from_secs(60)).build().unwrap()
    });
    CLIENT.clone()
}

/// Writes a file that only its owner may read, and returns its path.
pub fn write_private(file: &Path, content: impl AsRef<[u8]>) -> PathBuf {
    fs::write(file, content).unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(0o600)).unwrap();
    file.to_owned()
}

/// A `GET` to one of a node's programs, with the password that the node has set for them.
pub fn program_get(http: &reqwest::Client, data_dir: &Path, url: &str) -> reqwest::RequestBuilder {
    let password = fs::read_to_string(data_dir.join(LOGIN_FILE)).unwrap_or_default();
    http.get(url).basic_auth(LOGIN_USER, Some(password.trim()))
}
