//! A bundle on one machine is enough for the cluster, and several that disagree do no harm.

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    nodes::Nodes,
    program, program_get,
    wait::eventually,
};
use futures_util::future::join_all;
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, process::Command, time::Duration};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bundle_on_one_node_serves_all() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let nodes = Nodes::start_with_bundle_on_the_first(3, "127.0.9");
    nodes.first_write().await;
    for n in 1..=3 {
        let url = format!("http://127.0.9.{n}:9093/-/ready");
        let data = nodes.dir().join(format!("n{n}/data"));
        eventually("Alertmanager on every node", TIMEOUT, || async {
            let answer = program_get(&nodes.http, &data, &url)
                .send()
                .await
                .map_err(|error| error.to_string())?;
            if answer.status().is_success() { Ok(()) } else { Err(answer.status().to_string()) }
        })
        .await;
    }
}

/// `watchkeep bundle ARGS` in `dir`; what it prints.
fn bundle(dir: &Path, args: &[&str]) -> String {
    let done = Command::new(program()).current_dir(dir).arg("bundle").args(args).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    String::from_utf8(done.stdout).unwrap().trim().to_owned()
}

/// One program in two bundles, `signed.wkb` and `unsigned.wkb`; the public key.
fn twice(dir: &Path) -> String {
    fs::create_dir(dir.join("programs")).unwrap();
    let exporter = dir.join("programs/node_exporter");
    fs::write(&exporter, "#!/bin/sh\nexec sleep 1000\n").unwrap();
    fs::set_permissions(&exporter, fs::Permissions::from_mode(0o755)).unwrap();
    let from = ["build", "--from", "path", "--dir", "programs"];
    let version = ["--component-version", "node_exporter=1.0", "--out", "unsigned.wkb"];
    bundle(dir, &[&from[..], &version].concat());
    let key = bundle(dir, &["keygen", "--out", "k"]);
    bundle(dir, &["sign", "unsigned.wkb", "--key", "k", "--out", "signed.wkb"]);
    key
}

async fn n_announced(node: &Node, admin: &str) -> Result<u64, String> {
    let (_, page) = node.call(admin, "GET", "/api/v1/audit?verb=bundle-add", Value::Null).await?;
    let newest = page["items"].as_array().ok_or_else(|| page.to_string())?;
    Ok(newest.first().and_then(|record| record["seq"].as_u64()).unwrap_or_default())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_same_program_from_two_bundles_is_announced_and_then_there_is_silence() {
    let dir = home();
    let key = twice(dir.path());
    let configs = NodeConfig::three(dir.path(), "127.0.58");
    let bundles = [Some("signed.wkb"), Some("unsigned.wkb"), None];
    let mut nodes = Vec::new();
    for (mut config, file) in configs.into_iter().zip(bundles) {
        config.args = vec!["--trust".into(), (&key).into(), "--allow-unsigned".into()];
        if let Some(file) = file {
            config.args.extend(["--bundle".into(), dir.path().join(file).into()]);
        }
        nodes.push(config.start());
    }
    let admin = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
    eventually("the program on every node", TIMEOUT, || async {
        let (_, status) = nodes[0].call(&admin, "GET", "/api/v1/status", Value::Null).await?;
        let components = status["components"].as_array().ok_or_else(|| status.to_string())?;
        let n = components.iter().filter(|it| it["name"] == "node_exporter").count();
        if n == 3 { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    eventually("silence for five seconds", TIMEOUT, || async {
        let said = n_announced(&nodes[0], &admin).await?;
        tokio::time::sleep(Duration::from_secs(5)).await;
        match n_announced(&nodes[0], &admin).await? {
            now if now == said && said > 0 => Ok(()),
            now => Err(format!("record {now} after {said}")),
        }
    })
    .await;

    who_repeats_himself_is_shown(&nodes[1], &admin).await;
}

/// As scripts would that each want something else, until somebody notices: a busy machine is slow at it.
async fn who_repeats_himself_is_shown(node: &Node, admin: &str) {
    let write = |n: u32| async move {
        let spec = json!({"spec": {"title": n.to_string()}});
        let (status, answer) =
            node.call(admin, "PUT", "/api/v1/departments/fought-over", spec).await.unwrap();
        assert!(status < 300, "{answer}");
    };
    let mut n_written = 0;
    eventually("the status to say so", TIMEOUT, || {
        let written = join_all((0..30).map(|n| write(n_written + n)));
        n_written += 30;
        async move {
            written.await;
            let faults = node.faults(admin, "WK-3031").await?;
            let named =
                |it: &Value| it["message"].as_str().is_some_and(|m| m.contains("fought-over"));
            if faults.iter().any(named) { Ok(()) } else { Err(format!("{faults:?}")) }
        }
    })
    .await;
}
