//! Mistakes at start-up get an error that says what is wrong, where, and what to do.

use crate::harness::{
    bundle,
    network::FIRST_NODE,
    node::{NodeConfig, TIMEOUT, admin_token},
    program,
};
use std::{
    fs,
    path::Path,
    process::{Command, Output, Stdio},
    time::Duration,
};
use tempfile::TempDir;

/// Starts `up` with this conf (data and key are added) and waits for it to end by itself.
fn up(dir: &TempDir, conf: &str, arguments: &[&str]) -> Output {
    let file = dir.path().join("watchkeep.toml");
    let data = dir.path().join("data");
    let key = dir.path().join("secret.key");
    fs::write(&file, format!("data_dir = {data:?}\nkey_file = {key:?}\n{conf}")).unwrap();
    let mut child = Command::new(program())
        .args(["up", "--conf"])
        .arg(&file)
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let deadline = std::time::Instant::now() + TIMEOUT;
    while child.try_wait().unwrap().is_none() {
        if std::time::Instant::now() > deadline {
            let _ = child.kill();
            panic!("it keeps running: {:?}", child.wait_with_output().unwrap());
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    child.wait_with_output().unwrap()
}

fn refusal(output: &Output) -> String {
    assert!(!output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn an_unknown_key_in_the_conf_is_named_with_its_line() {
    let dir = tempfile::tempdir().unwrap();
    let text = refusal(&up(&dir, "[ports]\npubic = 8420\n", &[]));
    assert!(text.contains("pubic") && text.contains("line 4"), "{text}");
    assert!(!dir.path().join("data").exists(), "something was made");
}

#[test]
fn a_wrong_type_in_the_conf_is_named_with_its_line() {
    let dir = tempfile::tempdir().unwrap();
    let text = refusal(&up(&dir, "listen = 5\n", &[]));
    assert!(text.contains("line 3") && text.contains("listen"), "{text}");
}

#[test]
fn a_cluster_without_a_token_says_how_to_make_one() {
    let dir = tempfile::tempdir().unwrap();
    let output = up(&dir, "", &["--cluster", "127.0.10.1,127.0.10.2,127.0.10.3"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(refusal(&output).contains("watchkeep token new --formation"));
}

#[test]
fn a_port_in_use_names_the_port_and_who_holds_it() {
    let dir = tempfile::tempdir().unwrap();
    let held = std::net::TcpListener::bind("127.0.10.1:0").unwrap();
    let port = held.local_addr().unwrap().port();
    let conf =
        format!("listen = \"127.0.10.1\"\n[public]\ntls = \"off\"\n[ports]\npublic = {port}\n");
    let text = refusal(&up(&dir, &conf, &[]));
    let pid = std::process::id().to_string();
    assert!(text.contains(&port.to_string()) && text.contains(&pid), "{text}");
}

#[test]
fn a_tampered_bundle_is_refused_before_anything_is_unpacked() {
    let dir = tempfile::tempdir().unwrap();
    let mut bytes = fs::read(bundle()).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    let file = dir.path().join("tampered.wkb");
    fs::write(&file, bytes).unwrap();
    let conf =
        "listen = \"127.0.10.1\"\n[public]\ntls = \"off\"\n[bundle]\nallow_unsigned = true\n";
    let text = refusal(&up(&dir, conf, &["--bundle", file.to_str().unwrap()]));
    assert!(
        text.contains("tampered.wkb") || text.contains("sha256") || text.contains("damaged"),
        "{text}"
    );
    assert!(is_empty(&dir.path().join("data/components-store")));
}

#[test]
fn an_unsigned_bundle_must_be_allowed_explicitly() {
    let dir = tempfile::tempdir().unwrap();
    let conf = "listen = \"127.0.10.1\"\n[public]\ntls = \"off\"\n";
    let bundle = bundle();
    let text = refusal(&up(&dir, conf, &["--bundle", bundle.to_str().unwrap()]));
    assert!(text.contains("sign"), "{text}");
    assert!(is_empty(&dir.path().join("data/components-store")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_machine_without_certificate_authorities_runs_a_node_all_the_same() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let dir = tempfile::tempdir().unwrap();
    let mut config = NodeConfig::new(&dir.path().join("n1"), FIRST_NODE);
    // Point the certificate search paths at nothing, as on a system without the package.
    let none = ["SSL_CERT_FILE", "SSL_CERT_DIR"].map(|name| format!("{name}=/nowhere").into());
    config.command =
        ["/usr/bin/env".into()].into_iter().chain(none).chain([program().into()]).collect();
    let node = config.start();
    admin_token(&[&node]).await;
}

/// Whether nothing was unpacked, not even in part. The folder's own marker files do not count.
fn is_empty(dir: &Path) -> bool {
    fs::read_dir(dir).map_or(true, |entries| entries.flatten().all(|entry| !entry.path().is_dir()))
}

#[test]
fn the_version_names_the_commit() {
    let output = Command::new(env!("CARGO_BIN_EXE_watchkeep")).arg("--version").output().unwrap();
    let head = Command::new("git").args(["rev-parse", "HEAD"]).output().unwrap().stdout;
    let Some(commit) = head.get(..7) else { watchkeep_base::testing::skip("a git checkout") };
    let version = env!("CARGO_PKG_VERSION");
    let commit = String::from_utf8_lossy(commit);
    let expected = format!("watchkeep {version} ({commit})\n");
    assert_eq!(String::from_utf8_lossy(&output.stdout), expected);
}
