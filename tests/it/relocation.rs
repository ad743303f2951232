//! A node loses its data disk: it refuses to start, its Prometheus moves, and both return.

use crate::harness::{
    node::{Node, NodeConfig, TIMEOUT},
    site::Site,
    wait::eventually,
};
use serde_json::Value;
use std::fs;

/// Addresses of the responding nodes on which a Prometheus is placed. The nodes have no bundle, so they are degraded.
async fn with_prometheus(node: &Node, token: &str) -> Result<Vec<String>, String> {
    let (_, status) = node.call(token, "GET", "/api/v1/status", Value::Null).await?;
    let list = |field: &str| status[field].as_array().cloned().unwrap_or_default();
    let has_one = |node: &Value| {
        let is_responding = node["state"] == "degraded" || node["state"] == "ready";
        is_responding
            && list("configs")
                .iter()
                .any(|it| it["component"] == "prometheus" && it["node"] == node["id"])
    };
    let nodes = list("nodes").into_iter().filter(has_one);
    let found: Vec<String> =
        nodes.map(|node| node["address"].as_str().unwrap().to_owned()).collect();
    if found.len() == 2 { Ok(found) } else { Err(status.to_string()) }
}

async fn has_fault(node: &Node, token: &str, text: &str) {
    eventually(text, TIMEOUT, || async {
        let faults = Value::from(node.faults(token, "WK-3001").await?).to_string();
        if faults.contains(text) { Ok(()) } else { Err(faults) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_without_its_disk_forms_no_cluster_and_its_prometheus_moves_until_it_is_back() {
    let mut site = Site::builder().nodes(3).timers("replica_moves=18").start().await;
    let mut nodes = Vec::from(site.take_nodes::<3>());
    let token = site.token.clone();
    let at_home = eventually("a pair", TIMEOUT, || with_prometheus(&nodes[0], &token)).await;
    let lost = nodes.iter().position(|node| node.config.address == at_home[0]).unwrap();
    // As the service starts it: without the list and the token.
    let config = NodeConfig { conf: String::new(), ..nodes.remove(lost).stop() };
    let data = config.data();
    let unmounted = config.home.join("unmounted");
    fs::rename(&data, &unmounted).unwrap();
    let mut refusing = config.start();
    assert!(!refusing.ended().await.success());
    assert!(
        refusing.config.log().contains("Is its disk mounted?") && !data.exists(),
        "{}",
        refusing.config.log()
    );

    has_fault(&nodes[0], &token, "Its Prometheus moves to another node within a minute").await;
    has_fault(&nodes[0], &token, "Its Prometheus has moved").await;
    let moved = eventually("a pair again", TIMEOUT, || with_prometheus(&nodes[0], &token)).await;
    assert!(!moved.contains(&at_home[0]), "{moved:?}");

    fs::rename(&unmounted, &data).unwrap();
    let _back = refusing.stop().start();
    eventually("the pair at home", TIMEOUT, || async {
        let now = with_prometheus(&nodes[0], &token).await?;
        if now == at_home { Ok(()) } else { Err(format!("{now:?}")) }
    })
    .await;
}
