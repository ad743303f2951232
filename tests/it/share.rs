//! A bundle on one machine is enough for the cluster, and bundles that disagree do no harm.

use crate::harness::{
    client::Client, home, node::TIMEOUT, program, program_get, site::Site, wait::eventually,
};
use futures_util::future::join_all;
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, process::Command, time::Duration};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bundle_on_one_node_serves_all() {
    let site = Site::builder()
        .nodes(3)
        .real_timers()
        .start_with(|n, config| match n {
            0 => config.add_programs(),
            _ => config.args = vec!["--allow-unsigned".into()],
        })
        .await;
    for node in &site.nodes {
        let url = format!("http://{}:9093/-/ready", node.config.address);
        let data = node.config.data();
        eventually("Alertmanager on every node", TIMEOUT, || async {
            let response = program_get(&site.http, &data, &url)
                .send()
                .await
                .map_err(|error| error.to_string())?;
            if response.status().is_success() { Ok(()) } else { Err(response.status().to_string()) }
        })
        .await;
    }
}

/// Runs `watchkeep bundle ARGS` in `dir`, and returns its output.
fn bundle(dir: &Path, args: &[&str]) -> String {
    let done = Command::new(program()).current_dir(dir).arg("bundle").args(args).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    String::from_utf8(done.stdout).unwrap().trim().to_owned()
}

/// Packs one program into two bundles, `signed.wkb` and `unsigned.wkb`. Returns the public key.
fn build_two_bundles(dir: &Path) -> String {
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

async fn n_announced(client: &Client) -> Result<u64, String> {
    let page = client.get("/api/v1/audit?verb=bundle-add").await?;
    let newest = page["items"].as_array().ok_or_else(|| page.to_string())?;
    Ok(newest.first().and_then(|record| record["seq"].as_u64()).unwrap_or_default())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_same_program_from_two_bundles_is_not_announced_endlessly() {
    let dir = home();
    let key = build_two_bundles(dir.path());
    let bundles = [Some("signed.wkb"), Some("unsigned.wkb"), None];
    let site = Site::builder()
        .nodes(3)
        .start_with(|n, config| {
            config.args = vec!["--trust".into(), (&key).into(), "--allow-unsigned".into()];
            if let Some(file) = bundles[n] {
                config.args.extend(["--bundle".into(), dir.path().join(file).into()]);
            }
        })
        .await;
    eventually("the program on every node", TIMEOUT, || async {
        let (_, status) = site.call("GET", "/api/v1/status", Value::Null).await?;
        let components = status["components"].as_array().ok_or_else(|| status.to_string())?;
        let n = components.iter().filter(|it| it["name"] == "node_exporter").count();
        if n == 3 { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    eventually("silence for five seconds", TIMEOUT, || async {
        let before = n_announced(&site).await?;
        tokio::time::sleep(Duration::from_secs(5)).await;
        match n_announced(&site).await? {
            now if now == before && before > 0 => Ok(()),
            now => Err(format!("record {now} after {before}")),
        }
    })
    .await;

    repeated_writes_are_reported(site.on(1)).await;
}

/// Rewrites one object, as competing scripts would, until that is reported. On a busy machine it takes several
/// rounds.
async fn repeated_writes_are_reported(client: &Client) {
    let write = |n: u32| async move {
        let spec = json!({"spec": {"title": n.to_string()}});
        let (status, response) =
            client.call("PUT", "/api/v1/departments/fought-over", spec).await.unwrap();
        assert!(status < 300, "{response}");
    };
    let mut n_written = 0;
    eventually("the status to say so", TIMEOUT, || {
        let written = join_all((0..30).map(|n| write(n_written + n)));
        n_written += 30;
        async move {
            written.await;
            let faults = client.faults("WK-3031").await?;
            let named =
                |it: &Value| it["message"].as_str().is_some_and(|m| m.contains("fought-over"));
            if faults.iter().any(named) { Ok(()) } else { Err(format!("{faults:?}")) }
        }
    })
    .await;
}
