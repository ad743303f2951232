//! The site's own S3, made of real Garages on the nodes themselves. Blocks that Prometheus no longer has are still
//! served when a node is lost: one node in every run, each in turn with `WATCHKEEP_TEST_LONG`. The first one lost is
//! the one that runs Compact, and two Compacts never run at once.

use crate::{
    harness::{
        demo::kill,
        is_long,
        network::NET,
        node::TIMEOUT,
        processes::{pids, pids_of_part},
        site::{
            Site,
            program::Program::{Garage, Prometheus, Thanos},
        },
        wait::{always, eventually},
    },
    history,
    storage::{AGE_S, give_to_prometheus, make_block, seconds_ago},
    thanos::kill_with_prometheus,
};
use serde_json::{Value, json};
use std::{fs, path::Path, time::Duration};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_nodes_store_blocks_themselves_and_one_of_them_may_be_lost() {
    let mut site = Site::builder().nodes(3).programs(&[Prometheus, Thanos, Garage]).start().await;
    let dir = site.dir().to_owned();
    site.change_settings(json!({"storage": {"place": {"type": "site", "size_gib": 1}}})).await;
    has_ready_nodes(&site, 0, 3).await;

    let at = seconds_ago(AGE_S);
    // Before Prometheus is killed: the import asks it for the targets.
    imports(&site, &make_block(&dir, at - AGE_S)).await;
    uploads(&site, &make_block(&dir, at)).await;
    for node in &site.nodes {
        // Store looks for new blocks every five minutes, and at its start.
        pids(&node.config.home, "thanos").into_iter().for_each(kill);
    }
    all_replicas_respond(&site).await;
    tokio::select! {
        () = loses_nodes(&mut site, at) => {}
        () = never_two_compacts(&dir) => unreachable!(),
    }
}

async fn loses_nodes(site: &mut Site, at: u64) {
    let first = compacts_elsewhere(site, None).await;
    for lost in (first..).map(|n| n % 3).take(if is_long() { 3 } else { 1 }) {
        // The control plane alone at first: its Compact has to end by itself, before another node starts one.
        kill_with_prometheus(site, lost);
        compacts_elsewhere(site, Some(lost)).await;
        site.kill_program(lost, "");
        let other = (lost + 1) % 3;
        has_ready_nodes(site, other, 2).await;
        passes_the_check(site, other).await;
        serves_old_sample(site, other, at).await;
        serves_old_sample(site, other, at - AGE_S).await;
        site.restart(lost);
        has_ready_nodes(site, other, 3).await;
    }
}

/// The last Prometheus is never restarted, and its sidecar is not ready until it has been: with the other one lost
/// before that, queries go without the object store.
async fn all_replicas_respond(site: &Site) {
    for n in 0..3 {
        eventually("both sidecars to respond", TIMEOUT, || async {
            let response = site.on(n).get("/prometheus/api/v1/query?query=up").await?;
            if response["warnings"].is_null() {
                Ok(())
            } else {
                Err(response["warnings"].to_string())
            }
        })
        .await;
    }
}

/// Waits until a node other than `lost` runs Compact, and returns that node.
async fn compacts_elsewhere(site: &Site, lost: Option<usize>) -> usize {
    eventually("a node to run Compact", TIMEOUT, || async {
        let runs =
            |n: &usize| !pids_of_part(&site.nodes[*n].config.home, "thanos", "compact").is_empty();
        (0..3).filter(|n| Some(*n) != lost).find(runs).ok_or_else(|| "none does".to_owned())
    })
    .await
}

/// Never returns; panics when two nodes below `dir` run Compact at once.
async fn never_two_compacts(dir: &Path) {
    always("one Compact at a time", Duration::from_hours(1), || async {
        let all = pids_of_part(dir, "thanos", "compact");
        if all.len() < 2 { Ok(()) } else { Err(format!("{all:?}")) }
    })
    .await;
}

/// Waits until node `n` reports `n_keeping` storage nodes as ready.
async fn has_ready_nodes(site: &Site, n: usize, n_keeping: usize) {
    eventually(&format!("{n_keeping} nodes to keep their part"), TIMEOUT, || async {
        let state = site.on(n).get("/api/v1/storage").await?;
        let nodes = state["nodes"].as_array().into_iter().flatten();
        let n_ready = nodes.filter(|node| node["state"] == "ready").count();
        if n_ready == n_keeping { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
}

/// Imports a block as the history of an old Prometheus, and finds it there afterwards.
async fn imports(site: &Site, block: &Path) {
    eventually("the cluster to be ready for an import", TIMEOUT, || async {
        let request = json!({"blocks": {}});
        match site.call("POST", "/api/v1/storage/import", request).await? {
            (200, _) => Ok(()),
            (_, problem) => Err(problem.to_string()),
        }
    })
    .await;
    passes_the_check(site, 0).await;
    for action in ["import", "present"] {
        let (code, plan) = history::import(&site.nodes[0], block.parent().unwrap(), &["--yes"]);
        assert_eq!((code, history::count(&plan, action)), (0, 1), "{plan}");
    }
    fs::remove_dir_all(block).unwrap();
}

/// Gives a block to a Prometheus and takes it away again once it is uploaded.
async fn uploads(site: &Site, block: &Path) {
    let data = |n: &usize| site.nodes[*n].config.data().join("components/prometheus/data");
    let n = (0..3).find(|n| data(n).is_dir()).expect("a Prometheus");
    let block = give_to_prometheus(&site.nodes[n], block);
    let name = format!("{NET}.{}", n + 1);
    eventually("the block to be uploaded", TIMEOUT, || async {
        let state = site.on(n).get("/api/v1/storage").await?;
        let mut uploads = state["uploads"].as_array().into_iter().flatten();
        let is_uploaded = uploads.any(|it| it["node"] == *name && it["blocks"].as_u64() > Some(0));
        if is_uploaded { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
    fs::remove_dir_all(&block).unwrap();
    site.kill_program(n, "prometheus");
}

/// Writes, reads, lists and deletes through the Garage of node `n`.
async fn passes_the_check(site: &Site, n: usize) {
    eventually("a small object to be kept", TIMEOUT, || async {
        let path = "/api/v1/storage/check";
        let (_, check) = site.on(n).call("POST", path, json!({})).await?;
        let steps = check["steps"].as_array().ok_or_else(|| check.to_string())?;
        let is_good = steps.len() == 4 && steps.iter().all(|step| step["went"] != "bad");
        if is_good { Ok(()) } else { Err(check.to_string()) }
    })
    .await;
}

async fn serves_old_sample(site: &Site, n: usize, at: u64) {
    let path = format!("/prometheus/api/v1/query?query=long_ago&time={}", at + 60);
    eventually("an answer from the nodes' own store", TIMEOUT, || async {
        let response: Value = site.on(n).get(&path).await?;
        let is_match = response["data"]["result"][0]["value"][1] == "42";
        if is_match { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
}
