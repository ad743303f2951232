//! The record of availability, with a real Prometheus that loses its past.

use crate::{
    harness::{
        bundle,
        node::TIMEOUT,
        site::{Site, program::Program::Prometheus},
        unpacked,
        wait::eventually,
    },
    history::import,
    storage::seconds_ago,
};
use serde_json::json;
use std::{fmt::Write as _, fs, path::Path, process::Command};
use watchkeep_model::UnixMs;

const TARGET: &str = "127.0.10.9:9";
const DAY_S: u64 = 86_400;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_outage_is_reported_after_its_metrics_are_gone_and_the_node_was_killed() {
    let mut site =
        Site::builder().programs(&[Prometheus]).timers("availability_check=1").start().await;
    let midnight = seconds_ago(2 * DAY_S) / DAY_S * DAY_S;
    let old = site.dir().join("old");
    write_outage_around(midnight, &old);
    site.put("projects/shop", json!({})).await;
    import(&site.nodes[0], &old, &["--yes", "--project", "shop"]);
    // Prometheus looks for blocks when it starts.
    site.kill_program(0, "prometheus");
    let past = format!(r#"up{{project="shop"}} @ {midnight}"#);
    site.wait_for_series(&past, 1).await;
    site.put("scrape-jobs/web", json!({})).await;
    site.put("targets/web", json!({"job": "web", "project": "shop", "targets": [TARGET]})).await;
    eventually("the record to catch up", TIMEOUT, || async {
        let log = site.nodes[0].config.log();
        if log.contains("the record of availability has caught up") { Ok(()) } else { Err(log) }
    })
    .await;

    site.power_off(0);
    let data = site.nodes[0].config.data().join("components/prometheus/data");
    let entries = fs::read_dir(data).unwrap().map(|it| it.unwrap().path());
    for block in entries.filter(|it| it.join("meta.json").exists()) {
        fs::remove_dir_all(block).unwrap();
    }
    site.restart(0);
    site.wait_for_series(&format!("absent({past})"), 1).await;
    let [from, to] = [midnight - 3_600, midnight + 3_600].map(|it| UnixMs(it * 1_000));
    let path = format!("/api/v1/availability?project=shop&monitors=true&from={from}&to={to}");
    let report = site.get(&path).await.unwrap();
    let found =
        ["observed_seconds", "down_seconds", "n_outages"].map(|it| &report["monitors"][0][it]);
    assert_eq!(json!(found), json!([7_200, 600, 1]), "{report}");
}

/// Four hours of checks, of which the ten minutes in the middle fail.
fn write_outage_around(middle: u64, data: &Path) {
    let mut text = String::new();
    for at in (middle - 7_195..middle + 7_200).step_by(15) {
        let up = u8::from(at.abs_diff(middle) > 300);
        writeln!(text, "up{{job=\"web\",instance=\"{TARGET}\"}} {up} {at}").unwrap();
    }
    let samples = data.with_extension("txt");
    fs::write(&samples, text + "# EOF\n").unwrap();
    let promtool = &unpacked::component(&bundle(), "prometheus").programs["promtool"];
    let mut command = Command::new(promtool);
    command.args(["tsdb", "create-blocks-from", "openmetrics"]).arg(&samples).arg(data);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}
