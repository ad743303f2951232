//! Bundles whose programs cannot run yet, or not here. `readme` has the downloads and the binary that carries them.

use crate::harness::{
    bundle, home,
    machine::{Wire, initial_data_dir, programs},
    network::FIRST_NODE,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program, unpacked,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

fn run(command: &mut Command) -> Output {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    output
}

/// A signed copy of the bundle, and the public key's text.
fn signed(dir: &Path) -> (PathBuf, String) {
    let key = dir.join("release.key");
    let out = dir.join("signed.wkb");
    let public = run(Command::new(program()).args(["bundle", "keygen", "--out"]).arg(&key)).stdout;
    let sign = ["bundle", "sign"];
    run(Command::new(program())
        .args(sign)
        .arg(bundle())
        .arg("--key")
        .arg(&key)
        .arg("--out")
        .arg(&out));
    (out, String::from_utf8(public).unwrap().trim().to_owned())
}

async fn all_components_run(node: &Node, token: &str) {
    let names = ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter"];
    node.client(token).wait_until_ready(&names.map(|name| (name, 1))).await;
}

/// The library is this machine's with an older version in its banner, so that shells go on working.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_and_a_host_with_an_older_c_library_name_it_before_anything_starts() {
    let wire = Wire::lay();
    let dir = home();
    let programs = programs(dir.path());
    unpacked::provide(&bundle(), &initial_data_dir(dir.path(), "mon1"));
    let [node, host] = [("mon1", "10.0.0.1"), ("db1", "10.0.0.9")].map(|(name, address)| {
        let machine = wire.machine(dir.path(), name, address);
        let older = r#"libc=$(readlink -f /lib/*-linux-gnu/libc.so.6)
            sed 's/release version 2\.[0-9][0-9]/release version 2.28/' "$libc" > libc; chmod 755 libc
            mount --bind libc "$libc""#;
        machine.succeeds(&programs, older);
        machine
    });
    let up = format!("watchkeep up --allow-unsigned --bundle {}", bundle().display());
    let _node = node.start(&programs, &up);
    let names_it = async |words: &str, program: &str| {
        eventually(words, TIMEOUT, || async {
            let text = node.json(&programs, words)?.to_string();
            let parts = [program, "needs glibc 2.3", "this machine has 2.28", "--from upstream"];
            if parts.iter().all(|part| text.contains(part)) { Ok(()) } else { Err(text) }
        })
        .await;
    };
    names_it("status", "component/prometheus").await;
    assert_eq!(node.json(&programs, "status").unwrap()["components"], json!([]));
    let token = host.home.join("host.token");
    node.succeeds(
        &programs,
        &format!("umask 077; watchkeep token new --role host > {}", token.display()),
    );
    let _agent = host.start(&programs, "watchkeep agent --server 10.0.0.1 --token-file host.token");
    names_it("host list", "node_exporter").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bundle_waits_for_its_key_and_is_taken_at_once_when_the_cluster_trusts_it() {
    let dir = home();
    let (signed, key) = signed(dir.path());
    let mut config = NodeConfig::new(&dir.path().join("n1"), FIRST_NODE);
    config.args = vec!["--bundle".into(), signed.into()];
    let node = config.start();
    let token = admin_token(&[&node]).await;
    let fault = eventually("the bundle to be named", TIMEOUT, || async {
        let faults = node.faults(&token, "WK-3020").await?;
        faults.first().cloned().ok_or_else(|| "no fault".to_owned())
    })
    .await;
    let message = fault["message"].as_str().unwrap();
    assert_eq!(fault["object"], "bundle/signed.wkb");
    for part in ["not trusted", "watchkeep bundle trust"] {
        assert!(message.contains(part), "`{part}` is not said: {message}");
    }

    let data = node.config.data();
    let trust = |key: &str| {
        let mut command = Command::new(program());
        command.args(["bundle", "trust", key, "--data-dir"]).arg(&data).output().unwrap()
    };
    let no_key = json!({"kind": "settings", "name": "default",
        "spec": {"bundles": {"trusted_keys": ["wkpub1.no-key"]}}});
    let (status, problem) =
        node.call(&token, "PUT", "/api/v1/settings/default", no_key).await.unwrap();
    assert_eq!(
        (status, &problem["errors"][0]["path"]),
        (422, &json!("settings/default/spec/bundles/trusted_keys/0"))
    );
    let trusted = trust(&key);
    assert!(trusted.status.success(), "{trusted:?}");
    all_components_run(&node, &token).await;
    assert!(node.faults(&token, "WK-3020").await.unwrap().is_empty());
    // Commands that read the data directory trust the same keys as the node.
    let mut list = Command::new(program());
    let listed = run(list.args(["bundle", "list", "--data-dir"]).arg(&data)).stdout;
    let listed = String::from_utf8(listed).unwrap();
    assert!(listed.contains("prometheus") && !listed.contains("not trusted"), "{listed}");
    let mut import = Command::new(program());
    let import = import.args(["bundle", "import"]).arg(dir.path().join("signed.wkb"));
    run(import.arg("--data-dir").arg(&data));
    let again = trust(&key);
    assert!(String::from_utf8_lossy(&again.stderr).contains("already"), "{again:?}");
    let history = "/api/v1/history?kind=settings&name=default";
    let (_, history) = node.call(&token, "GET", history, Value::Null).await.unwrap();
    let why = history["items"][0]["why"].as_str().unwrap_or_default();
    assert!(why.contains("bundle key") && why.contains("trusted"), "{history}");
    assert_eq!(
        history["items"].as_array().unwrap().len(),
        2,
        "formation, and one change: {history}"
    );

    // After a restart the key is trusted from the start: running programs are adopted, and none is missing.
    let config = node.stop();
    let begin = config.log().len();
    let node = config.start();
    all_components_run(&node, &token).await;
    assert!(!node.config.log_since(begin).contains("no bundle contains"), "{}", node.config.log());
}

/// As after a reboot, or when the service takes over from the first command in a terminal.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_starts_again_with_nothing_but_up_runs_the_same_programs() {
    let dir = home();
    let (signed, key) = signed(dir.path());
    let mut config = NodeConfig::new(&dir.path().join("n1"), FIRST_NODE);
    unpacked::provide(&bundle(), &config.data());
    config.args = vec!["--bundle".into(), signed.clone().into(), "--trust".into(), key.into()];
    let node = config.start();
    let token = admin_token(&[&node]).await;
    all_components_run(&node, &token).await;
    let mut config = node.stop();
    config.args.clear();
    fs::remove_file(signed).unwrap();
    let begin = config.log().len();
    let node = config.start();
    all_components_run(&node, &token).await;
    assert!(!node.config.log_since(begin).contains("no bundle contains"), "{}", node.config.log());
}
