//! A cluster of real processes moves to three other addresses by backup and restore. Only what belonged to the old
//! machines is lost.

use crate::harness::{
    client::Client,
    network::{FIRST_NODE, NET, SECOND_NET},
    node::{FAST_ELECTIONS, Node, NodeConfig, TIMEOUT},
    program,
    site::Site,
    wait::eventually,
    write_private,
};
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, process::Command};

/// What must be the same afterwards.
const KEPT: [&str; 5] = [
    "/api/v1/departments?limit=100",
    "/api/v1/silences?limit=100",
    "/api/v1/receipts?limit=100",
    "/api/v1/history?limit=100",
    "/api/v1/users?limit=100",
];

/// Lets NET.2 and NET.3 join the cluster of `first`.
async fn grow(site: &Site, first: &Node, net: &str, homes: &str) -> [Node; 2] {
    let text = first.config.cli(&["token", "new", "--role", "node", "--uses", "2"]).unwrap();
    let token = site.dir().join(format!("{homes}.token"));
    write_private(&token, text);
    let nodes = [2, 3].map(|n| {
        let mut config =
            NodeConfig::new(&site.dir().join(format!("{homes}{n}")), &format!("{net}.{n}"));
        config.conf = format!(
            "{FAST_ELECTIONS}cluster = [\"{net}.1\", \"{net}.{n}\"]\ntoken_file = {token:?}\n"
        );
        config.start()
    });
    eventually("three settled voters", TIMEOUT, || async {
        let members = first.client(&site.token).get("/api/v1/members").await?;
        let items = members["items"].as_array().ok_or("no items")?;
        let settled = |m: &&Value| m["voter"] == true && m["state"] == "settled";
        if items.iter().filter(settled).count() == 3 { Ok(()) } else { Err(members.to_string()) }
    })
    .await;
    nodes
}

async fn kept(site: &Site, node: &Node) -> Result<Vec<Value>, String> {
    let mut all = Vec::new();
    for path in KEPT {
        all.push(node.client(&site.token).get(path).await?);
    }
    Ok(all)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_moves_to_other_machines_with_silences_receipts_and_history() {
    let mut site = Site::builder().fast_elections().start().await;
    let [one] = site.take_nodes();
    let others = grow(&site, &one, NET, "old").await;
    fill(&others[0].client(&site.token)).await;
    // The leader declares them by itself, and that is a change in the history.
    eventually("the built-in rules", TIMEOUT, || site.get("/api/v1/rule-groups/watchkeep")).await;
    let before = eventually("all of it on the first node", TIMEOUT, || async {
        let before = kept(&site, &one).await?;
        let is_filled = |list: &Value| list["items"].as_array().is_some_and(|all| !all.is_empty());
        if before.iter().all(is_filled) { Ok(before) } else { Err(format!("{before:?}")) }
    })
    .await;

    let pass = site.dir().join("pass");
    let wrong = site.dir().join("wrong");
    write_private(&pass, "correct horse battery\n");
    write_private(&wrong, "correct horse batteri\n");
    let file = site.dir().join("all.wkbackup");
    let file_text = file.to_str().unwrap();
    let pass_text = pass.to_str().unwrap();
    let save = ["snapshot", "save", file_text, "--passphrase-file", pass_text];
    one.config.cli(&save).unwrap();
    assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
    let old_cluster = site.get("/api/v1/status").await.unwrap()["cluster"]["id"].clone();
    drop((one, others));

    let home = site.dir().join("new1");
    let data = home.join("data");
    let key = home.join("secret.key");
    let restore = |pass: &Path| {
        Command::new(program())
            .args(["snapshot", "restore", file_text, "--passphrase-file"])
            .arg(pass)
            .arg("--key-file")
            .arg(&key)
            .arg("--data-dir")
            .arg(&data)
            .output()
            .unwrap()
    };
    fs::create_dir_all(&home).unwrap();
    let refused = restore(&wrong);
    let stderr = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success() && stderr.contains("passphrase is wrong"), "{stderr}");
    assert!(!data.exists() && !key.exists(), "nothing was made");
    let restored = restore(&pass);
    assert!(restored.status.success(), "{}", String::from_utf8_lossy(&restored.stderr));
    let twice = restore(&pass);
    assert!(String::from_utf8_lossy(&twice.stderr).contains("not empty"));

    let mut config = NodeConfig::new(&home, &format!("{SECOND_NET}.1"));
    config.conf = FAST_ELECTIONS.to_owned();
    let new = config.start();
    let moved = new.client(&site.token);
    eventually("the restored node to answer", TIMEOUT, || moved.get(KEPT[0])).await;
    let others = grow(&site, &new, SECOND_NET, "new").await;
    let status = moved.get("/api/v1/status").await.unwrap();
    assert_ne!(status["cluster"]["id"], old_cluster, "a cluster of its own");
    for node in [&new, &others[0], &others[1]] {
        eventually("everything to be as before", TIMEOUT, || async {
            let now = kept(&site, node).await?;
            if now == before { Ok(()) } else { Err(format!("{now:?}\ninstead of\n{before:?}")) }
        })
        .await;
    }
    let audit = moved.get("/api/v1/audit?verb=restore").await.unwrap();
    assert_eq!(audit["items"].as_array().unwrap().len(), 1, "who did it is recorded: {audit}");
    // Revisions after the restore are higher than all before it.
    let put = json!({"kind": "department", "name": "after", "spec": {"title": "after"}});
    let after = others[1]
        .client(&site.token)
        .request_until_accepted("PUT", "/api/v1/departments/after", put)
        .await;
    let revision = |value: &Value| value["revision"].as_str().unwrap().parse::<u64>().unwrap();
    let newest = before[0]["items"].as_array().unwrap().iter().map(revision).max().unwrap();
    assert!(revision(&after) > newest + 100_000, "{after}");
    an_old_node_that_starts_again_is_no_member(&site, &new).await;
}

async fn fill(client: &Client) {
    for name in ["retail", "wholesale"] {
        let spec = json!({"kind": "department", "name": name, "spec": {"title": name}});
        client.request_until_accepted("PUT", &format!("/api/v1/departments/{name}"), spec).await;
    }
    let silence = json!({"kind": "silence", "name": "move", "spec": {
        "matchers": [{"name": "alertname", "value": "Up", "isRegex": false, "isEqual": true}],
        "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2099-01-01T00:00:00Z",
        "comment": "while we move"}});
    client.request_until_accepted("PUT", "/api/v1/silences/move", silence).await;
    let channel = json!({"kind": "channel", "name": "hook", "spec": {
        "type": "webhook", "title": "hook", "url": "http://127.0.10.1:9/"}});
    client.request_until_accepted("PUT", "/api/v1/channels/hook", channel).await;
    // Nothing listens there, so the delivery fails and leaves a receipt.
    client.request_until_accepted("POST", "/api/v1/channels/hook/test", Value::Null).await;
}

/// An old node has the same CA and its old disk, but belongs to another cluster, so it cannot reach the new one.
async fn an_old_node_that_starts_again_is_no_member(site: &Site, new: &Node) {
    let mut config = NodeConfig::new(&site.dir().join("n1"), FIRST_NODE);
    config.conf = FAST_ELECTIONS.to_owned();
    let old = config.start();
    eventually("the old node to be alone", TIMEOUT, || async {
        let status = old.client(&site.token).get("/api/v1/status").await?;
        if status["cluster"]["quorum"] == false { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    let members = new.client(&site.token).get("/api/v1/members").await.unwrap();
    assert_eq!(members["items"].as_array().unwrap().len(), 3);
}
