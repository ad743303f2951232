//! Faults of long-term storage. Each is reported where users look, and stops nothing else.

use super::{AGE_S, give_to_prometheus, make_block, seconds_ago};
use crate::harness::{
    demo::kill, node::TIMEOUT, processes::pids_of_part, program_get, shared_http, site::Site,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs,
    net::TcpListener,
    path::{Path, PathBuf},
    process::Command,
};

/// The program that needs the port reports it, and all others work.
pub(super) async fn names_a_port_that_is_taken(site: &Site, settings: &Value) {
    let taken = TcpListener::bind((site.nodes[0].config.address.as_str(), 10906)).unwrap();
    let settings = json!({"spec": settings});
    site.request("PUT", "/api/v1/settings/default", settings).await.unwrap();
    eventually("Store to say that its port is taken", TIMEOUT, || async {
        let status = site.get("/api/v1/status").await?;
        let all = || status["components"].as_array().into_iter().flatten();
        let is_ready = |name: &str| all().any(|it| it["name"] == name && it["state"] == "ready");
        let mut stores = all().filter(|it| it["name"] == "thanos_store");
        let is_named = stores.any(|it| it["error"].to_string().contains("address already in use"));
        let others = ["prometheus", "thanos_sidecar", "thanos_query", "thanos_compact"];
        if is_named && others.into_iter().all(is_ready) { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
    drop(taken);
}

/// A block that no Watchkeep uploaded is counted, but not served.
pub(super) async fn ignores_foreign_blocks(site: &Site, folder: &Path) {
    let block = make_block(site.dir(), seconds_ago(AGE_S));
    fs::rename(&block, folder.join(block.file_name().unwrap())).unwrap();
    // Store scans for new blocks every five minutes, and at its start.
    pids_of_part(&site.nodes[0].config.home, "thanos", "store").into_iter().for_each(kill);
    eventually("Store to count the block of somebody else", TIMEOUT, || async {
        let state = site.get("/api/v1/storage").await?;
        let store = &state["stores"][0];
        let is_reported = store["left_out"] == 1 && store["blocks"] == 1;
        if is_reported { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
}

/// Makes the built-in alerts fire without delay.
pub(super) async fn remove_alert_delays(site: &Site) {
    let path = "/api/v1/rule-groups/watchkeep";
    let mut group = site.get(path).await.unwrap();
    for rule in group["spec"]["rules"].as_array_mut().unwrap() {
        rule["for"] = "0s".into();
    }
    site.request("PUT", path, json!({"spec": group["spec"]})).await.unwrap();
}

/// Compact halts at two blocks of one Prometheus for the same time, such as two Compacts would leave.
pub(super) async fn reports_that_compact_has_halted(site: &Site, folder: &Path) {
    let mut blocks = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let is_ours = |block: &PathBuf| {
        let meta = fs::read_to_string(block.join("meta.json"));
        meta.is_ok_and(|meta| meta.contains("watchkeep_origin"))
    };
    let block = blocks.find(is_ours).expect("an uploaded block");
    let name = block.file_name().unwrap().to_str().unwrap();
    for age in ["0", "1"] {
        // The name encodes the creation time, and Compact ignores new blocks.
        let old = format!("01{age}{}", &name[3..]);
        let copied = Command::new("cp").arg("-a").arg(&block).arg(folder.join(&old)).status();
        assert!(copied.unwrap().success());
        let file = folder.join(&old).join("meta.json");
        let meta = fs::read_to_string(&file).unwrap().replace(name, &old);
        let mut meta: Value = serde_json::from_str(&meta).unwrap();
        meta["thanos"].as_object_mut().unwrap().remove("upload_time");
        fs::write(&file, meta.to_string()).unwrap();
    }
    // Compact runs every five minutes, and at its start.
    pids_of_part(&site.nodes[0].config.home, "thanos", "compact").into_iter().for_each(kill);
    eventually("Compact to have halted, and why", TIMEOUT, || async {
        let state = site.get("/api/v1/storage").await?;
        let compact = &state["compact"];
        let why = compact["error"].as_str().unwrap_or_default();
        let is_reported = compact["halted"] == true && why.contains("overlap");
        if is_reported { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
    fires(site, "WatchkeepCompactHalted").await;
}

async fn fires(site: &Site, alert: &str) {
    let http = shared_http();
    let url = format!("http://{}:9090/api/v1/alerts", site.nodes[0].config.address);
    eventually(&format!("{alert} to fire"), TIMEOUT, || async {
        let sent = program_get(&http, &site.nodes[0].config.data(), &url).send().await;
        let response = sent.map_err(|error| error.to_string())?.text().await;
        let response = response.map_err(|error| error.to_string())?;
        if response.contains(alert) { Ok(()) } else { Err(response) }
    })
    .await;
}

/// Both uploads and Compact report it, and everything else works. Returns the name of the block that waits.
pub(super) async fn reports_that_the_bucket_is_gone(site: &Site, host: &str) -> PathBuf {
    let block = give_to_prometheus(&site.nodes[0], &make_block(site.dir(), seconds_ago(AGE_S / 2)));
    force_retry(site);
    eventually("the page to say who does not answer", TIMEOUT, || async {
        let state = site.get("/api/v1/storage").await?;
        let is_reported = |program: &Value| program["error"].to_string().contains(host);
        let all = is_reported(&state["uploads"][0]) && is_reported(&state["compact"]);
        if all { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
    for alert in ["WatchkeepUploadsFailing", "WatchkeepCompactFailing"] {
        fires(site, alert).await;
    }
    eventually("graphs to go on", TIMEOUT, || async {
        let path = "/prometheus/api/v1/query?query=up";
        let response = site.get(path).await?;
        if response["data"]["result"][0].is_object() { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
    block.file_name().unwrap().into()
}

/// The error changes from "unreachable" to the refused key.
pub(super) async fn reports_that_the_key_is_refused(site: &Site, host: &str) {
    force_retry(site);
    eventually("the page to say that the key is refused", TIMEOUT, || async {
        let state = site.get("/api/v1/storage").await?;
        let why = state["uploads"][0]["error"].as_str().unwrap_or_default();
        let is_match = why.contains("check exists") && !why.contains(host);
        if is_match { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
}

/// Restarts both to make them retry now. Otherwise uploads retry twice a minute, and Compact every five minutes.
fn force_retry(site: &Site) {
    for part in ["sidecar", "compact"] {
        pids_of_part(&site.nodes[0].config.home, "thanos", part).into_iter().for_each(kill);
    }
}
