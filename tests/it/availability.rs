//! The record of availability, with a real Prometheus that loses its past.

use crate::{
    harness::{
        bundle,
        client::Client,
        node::TIMEOUT,
        site::{Site, object, program::Program::Prometheus},
        unpacked,
        wait::eventually,
        write_private,
    },
    history::import,
    storage::seconds_ago,
};
use serde_json::{Value, json};
use std::{fmt::Write as _, fs, path::Path, process::Command};
use watchkeep_model::UnixMs;

const TARGET: &str = "127.0.10.9:9";
/// It is checked every ten minutes.
const RARE: &str = "127.0.10.9:10";
const DAY_S: u64 = 86_400;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_outage_outlasts_its_metrics_in_a_backup_and_is_reported_and_published() {
    let mut site =
        Site::builder().programs(&[Prometheus]).timers("availability_check=1").start().await;
    let midnight = seconds_ago(2 * DAY_S) / DAY_S * DAY_S;
    let old = site.dir().join("old");
    write_outage_around(midnight, &old);
    site.put("projects/shop", json!({})).await;
    import(&site.nodes[0], &old, &["--yes", "--project", "shop"]);
    // Prometheus looks for blocks when it starts.
    site.kill_program(0, "prometheus");
    let past = format!(r#"up{{project="shop",job="web"}} @ {midnight}"#);
    site.wait_for_series(&past, 1).await;
    site.put("scrape-jobs/web", json!({})).await;
    site.put("scrape-jobs/rare", json!({"scrape_interval": "10m"})).await;
    // In one change, since the record begins with the first monitor.
    site.apply(&[target("web", TARGET, "shop"), target("rare", RARE, "shop")]).await;
    eventually("the record to catch up", TIMEOUT, || async {
        let log = site.nodes[0].config.log();
        if log.contains("the record of availability has caught up") { Ok(()) } else { Err(log) }
    })
    .await;

    let config = &mut site.nodes[0].config;
    let listener = format!("{}:8440", config.address);
    writeln!(config.public, "status_listen = {listener:?}").unwrap();
    restore_from_backup(&mut site);
    site.wait_for_series(&format!("absent({past})"), 1).await;
    let [from, to] = [midnight - 3_600, midnight + 3_600].map(|it| UnixMs(it * 1_000));
    let path = format!("/api/v1/availability?project=shop&monitors=true&from={from}&to={to}");
    let report = site.get(&path).await.unwrap();
    for row in [&report["monitors"][0], &report["monitors"][1]] {
        let found = ["observed_seconds", "down_seconds", "n_outages"].map(|it| &row[it]);
        assert_eq!(json!(found), json!([7_200, 600, 1]), "{report}");
    }
    site.apply(&[object("project", "bank", json!({})), target("web", TARGET, "bank")]).await;
    check_status_page(&site, &listener).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_restarts_without_quorum_serves_the_page_with_present_states() {
    const PAGE: &str = "/public/acme/status.json";
    let mut site =
        Site::builder().nodes(3).programs(&[Prometheus]).timers("status_refresh=1").start().await;
    site.change_settings(json!({"public_status_pages": true})).await;
    let groups = json!([{"services": [{"name": "Web", "monitor": TARGET}]}]);
    site.apply(&[
        object("project", "shop", json!({})),
        object("scrape-job", "web", json!({})),
        target("web", TARGET, "shop"),
        object("status-page", "acme", json!({"title": "Acme", "groups": groups})),
    ])
    .await;
    let last = site.with_prometheus().await[0];
    let visitor = site.on(last).with_token("");
    let is_down = |page: &Value| page["groups"][0]["services"][0]["state"] == "down";
    visitor.get_until(PAGE, is_down).await;
    (0..3).filter(|n| *n != last).for_each(|n| site.power_off(n));
    site.restart(last);
    visitor.get_until(PAGE, is_down).await;
}

fn target(job: &str, address: &str, project: &str) -> Value {
    object("target", job, json!({"job": job, "project": project, "targets": [address]}))
}

/// A backup has no metrics.
fn restore_from_backup(site: &mut Site) {
    let paths = [
        site.dir().join("cluster.wkbackup"),
        write_private(&site.dir().join("passphrase"), "correct horse battery"),
        site.nodes[0].config.home.join("secret.key"),
    ];
    let [backup, passphrase, key] = paths.each_ref().map(|it| it.to_str().unwrap());
    site.cli(&["snapshot", "save", backup, "--passphrase-file", passphrase]).unwrap();
    let mut config = site.nodes.remove(0).stop();
    fs::remove_dir_all(config.data()).unwrap();
    config
        .cli(&["snapshot", "restore", backup, "--passphrase-file", passphrase, "--key-file", key])
        .unwrap();
    config.add_unpacked_programs();
    site.nodes.push(config.start());
}

async fn check_status_page(site: &Site, listener: &str) {
    let groups = json!([{"services": [{"name": "Web", "monitor": TARGET}]}]);
    site.put("status-pages/acme", json!({"title": "Acme", "groups": groups})).await;
    site.change_settings(json!({"public_status_pages": true})).await;
    site.cli(&["status-page", "note", "acme", "It works again.", "--status", "resolved"]).unwrap();
    let list = site.cli(&["status-page", "list"]).unwrap();
    assert!(list.contains("/public/acme/"), "{list}");

    let visitor = Client::new(&format!("http://{listener}"), "");
    let has_outage = |page: &Value| {
        let days = page["groups"][0]["services"][0]["days"].as_array().unwrap();
        days.windows(2).any(|pair| pair.iter().all(|day| day["down_seconds"] == 300))
    };
    let page = visitor.get_until("/public/acme/status.json", has_outage).await;
    assert_eq!(page["notes"][0]["text"], "It works again.");
    assert_eq!(page["notes"][0]["status"], "resolved");
    for path in ["/", "/metrics", "/api/v1/status-pages/acme"] {
        assert_eq!(visitor.call("GET", path, Value::Null).await.unwrap().0, 404, "{path}");
    }
}

/// Four hours of checks, of which the ten minutes in the middle fail.
fn write_outage_around(middle: u64, data: &Path) {
    let mut text = String::new();
    for (job, address, interval) in [("web", TARGET, 15), ("rare", RARE, 600)] {
        for at in (middle - 7_195..middle + 7_200).step_by(interval) {
            let up = u8::from(at.abs_diff(middle) > 300);
            writeln!(text, "up{{job=\"{job}\",instance=\"{address}\"}} {up} {at}").unwrap();
        }
    }
    let samples = data.with_extension("txt");
    fs::write(&samples, text + "# EOF\n").unwrap();
    let promtool = &unpacked::component(&bundle(), "prometheus").programs["promtool"];
    let mut command = Command::new(promtool);
    command.args(["tsdb", "create-blocks-from", "openmetrics"]).arg(&samples).arg(data);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}
