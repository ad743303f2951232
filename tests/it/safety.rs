//! Harmful changes are undone automatically, on three real nodes with real Prometheus.

use crate::harness::node::TIMEOUT;
use crate::harness::{
    demo::Demo,
    wait::{always, eventually},
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fs,
    time::{Duration, Instant},
};

/// Scrape interval of the demo.
const INTERVAL: f64 = 5.0;

/// Runs on the demo of `cluster`, and touches only its own scrape jobs.
pub async fn changes_that_break_something_undo_themselves(demo: &Demo) {
    twelve_targets_of_one_job_and_four_of_another(demo).await;
    losing_half_of_the_targets_is_undone_on_all_nodes(demo).await;
    the_fault_stays_until_it_is_dismissed(demo).await;
    what_prometheus_refuses_on_one_node_is_undone_on_all(demo).await;
    the_fault_goes_when_the_object_is_changed_again(demo).await;
    targets_taken_out_by_name_stay_out(demo).await;
    no_scrape_of_the_other_job_was_missed(demo).await;
}

/// Something to scrape; lives as long as the test.
async fn exporter() -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let app = Router::new().route("/metrics", get(|| async { "it_is_there 1\n" }));
    tokio::spawn(async move { axum::serve(listener, app).await });
    address
}

async fn declare(demo: &Demo, kind: &str, plural: &str, name: &str, spec: Value) {
    let (status, response) = demo.put(0, plural, name, kind, spec).await.unwrap();
    assert!(status < 300, "{kind}/{name}: {status} {response}");
}

async fn twelve_targets_of_one_job_and_four_of_another(demo: &Demo) {
    for job in ["fleet", "steady"] {
        declare(demo, "scrape-job", "scrape-jobs", job, json!({})).await;
    }
    for (name, job, half, n) in
        [("fleet-a", "fleet", "a", 6), ("fleet-b", "fleet", "b", 6), ("steady", "steady", "a", 4)]
    {
        let mut targets = Vec::new();
        for _ in 0..n {
            targets.push(exporter().await);
        }
        let spec = json!({
            "job": job, "project": "base", "targets": targets, "labels": {"half": half}
        });
        declare(demo, "target", "targets", name, spec).await;
    }
    wait_until_up(demo, "fleet", 12, TIMEOUT).await;
    wait_until_up(demo, "steady", 4, TIMEOUT).await;
    have_been_up(demo, "fleet", "12").await;
}

/// The baseline for judging a change is taken a few seconds before it, so the targets must have been up by then.
async fn have_been_up(demo: &Demo, job: &str, wanted: &str) {
    let query = format!("api/v1/query?query=count(up%7Bjob%3D%22{job}%22%7D%20offset%206s)");
    eventually("targets that have been up for a while", TIMEOUT, || async {
        for n in 1..=3 {
            let Some(response) = prometheus(demo, n, &query).await else { continue };
            if response["data"]["result"][0]["value"][1] != wanted {
                return Err(response.to_string());
            }
        }
        Ok(())
    })
    .await;
}

/// Waits until both Prometheus have `wanted` healthy targets of a job.
async fn wait_until_up(demo: &Demo, job: &str, wanted: usize, limit: Duration) {
    eventually("healthy targets on both Prometheus", limit, || async {
        let found = healthy(demo, job).await;
        let all = found.len() == 2 && found.values().all(|n| *n == wanted);
        if all { Ok(()) } else { Err(format!("{job}: {found:?}, not {wanted}")) }
    })
    .await;
}

/// Healthy targets in the target list of each Prometheus, by node.
async fn healthy(demo: &Demo, job: &str) -> BTreeMap<usize, usize> {
    let mut found = BTreeMap::new();
    for n in 1..=3 {
        let path = format!("api/v1/targets?state=active&scrapePool={job}");
        let Some(response) = prometheus(demo, n, &path).await else { continue };
        let targets = response["data"]["activeTargets"].as_array().unwrap().clone();
        found.insert(n, targets.iter().filter(|target| target["health"] == "up").count());
    }
    found
}

/// The response of the Prometheus on node `n` (from 1), or `None` if the node has none.
async fn prometheus(demo: &Demo, n: usize, path: &str) -> Option<Value> {
    let url = format!("http://127.0.0.{n}:9090/{path}");
    demo.program_get(n, &url).send().await.ok()?.json().await.ok()
}

/// Waits until a job is declared as before on every node and in every Prometheus.
async fn wait_until_undone(demo: &Demo, job: &str, trace: &str) {
    let begun = Instant::now();
    eventually("the change to be undone on all nodes", TIMEOUT, || async {
        for n in 0..3 {
            let path = format!("/api/v1/scrape-jobs/{job}");
            let spec = demo.get(n, &path).await?["spec"].clone();
            if spec != json!({}) {
                return Err(format!("node {n} has {spec}"));
            }
            let Some(config) = prometheus(demo, n + 1, "api/v1/status/config").await else {
                continue;
            };
            if config.to_string().contains(trace) {
                return Err(format!("the Prometheus of node {n} has it"));
            }
        }
        Ok(())
    })
    .await;
    println!("undone on all nodes within {:?} of being noticed", begun.elapsed());
    let history =
        demo.get(1, &format!("/api/v1/history?kind=scrape-job&name={job}")).await.unwrap();
    assert_eq!(history["items"][0]["actor"], "watchkeep", "{history}");
    assert_eq!(history["items"][1]["actor"], "token/demo", "undone once: {history}");
}

async fn undo_reason(demo: &Demo, job: &str) -> String {
    let path = format!("/api/v1/history?kind=scrape-job&name={job}&by=watchkeep&limit=1");
    let history = demo.get(2, &path).await.unwrap();
    history["items"][0]["why"].as_str().unwrap_or_default().to_owned()
}

async fn losing_half_of_the_targets_is_undone_on_all_nodes(demo: &Demo) {
    let drop_half = json!({"relabel_configs":
        [{"source_labels": ["half"], "regex": "b", "action": "drop"}]});
    declare(demo, "scrape-job", "scrape-jobs", "fleet", drop_half).await;
    eventually("half of the targets to vanish", TIMEOUT, || async {
        let found = healthy(demo, "fleet").await;
        if found.values().any(|n| *n <= 6) { Ok(()) } else { Err(format!("{found:?}")) }
    })
    .await;
    wait_until_undone(demo, "fleet", "action: drop").await;
    wait_until_up(demo, "fleet", 12, TIMEOUT).await;
    let why = undo_reason(demo, "fleet").await;
    assert!(why.contains("6 of 12 healthy targets of fleet fell"), "{why}");
}

async fn undo_faults(demo: &Demo, n: usize) -> Result<Vec<Value>, String> {
    let status = demo.get(n, "/api/v1/status").await?;
    let faults = status["faults"].as_array().ok_or("no faults")?.clone();
    Ok(faults.into_iter().filter(|fault| fault["code"] == "WK-3018").collect())
}

async fn the_fault_stays_until_it_is_dismissed(demo: &Demo) {
    for n in 0..3 {
        let fault = eventually("the fault on every node", TIMEOUT, || async {
            let mut faults = undo_faults(demo, n).await?;
            if faults.len() == 1 { Ok(faults.remove(0)) } else { Err(format!("{faults:?}")) }
        })
        .await;
        assert_eq!(fault["object"], "scrape-job/fleet");
        assert!(fault["message"].as_str().unwrap().contains("undone on all nodes"));
    }
    let object = json!({"object": "scrape-job/fleet"});
    let path = "/api/v1/faults/WK-3018/dismiss";
    let (status, _) = demo.call(1, "POST", path, Some(object.clone())).await.unwrap();
    assert_eq!(status, 204);
    eventually("the fault to go", TIMEOUT, || async {
        let faults = undo_faults(demo, 1).await?;
        if faults.is_empty() { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
    let (status, _) = demo.call(1, "POST", path, Some(object)).await.unwrap();
    assert_eq!(status, 404);
}

/// The CA file exists on only one of the two nodes with a Prometheus. promtool does not read it.
async fn what_prometheus_refuses_on_one_node_is_undone_on_all(demo: &Demo) {
    let mut homes = Vec::new();
    for n in 1..=3 {
        if prometheus(demo, n, "api/v1/status/config").await.is_some() {
            homes.push(demo.ready.nodes[n - 1].data_dir.join("components/prometheus"));
        }
    }
    assert_eq!(homes.len(), 2);
    // Beside the folder `config`, which the path is relative to.
    fs::copy(
        demo.ready.nodes[0].data_dir.join("components/tls/ca.pem"),
        homes[0].join("shop-ca.pem"),
    )
    .unwrap();
    let spec = json!({"tls_config": {"ca_file": "../shop-ca.pem"}});
    declare(demo, "scrape-job", "scrape-jobs", "fleet", spec).await;
    wait_until_undone(demo, "fleet", "shop-ca.pem").await;
    let why = undo_reason(demo, "fleet").await;
    assert!(why.contains("prometheus on 127.0.0.") && why.contains("shop-ca.pem"), "{why}");
    wait_until_up(demo, "fleet", 12, TIMEOUT).await;
    eventually("the refusal to be over", TIMEOUT, || async {
        let status = demo.get(0, "/api/v1/status").await?;
        let faults = status["faults"].as_array().ok_or("no faults")?;
        let refused = faults.iter().find(|fault| fault["code"] == "WK-3012");
        refused.map_or(Ok(()), |fault| Err(fault.to_string()))
    })
    .await;
}

async fn the_fault_goes_when_the_object_is_changed_again(demo: &Demo) {
    eventually("the fault", TIMEOUT, || async {
        let faults = undo_faults(demo, 0).await?;
        if faults.len() == 1 { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
    let fine = json!({"scrape_timeout": "3s"});
    declare(demo, "scrape-job", "scrape-jobs", "fleet", fine).await;
    eventually("the fault to go", TIMEOUT, || async {
        let faults = undo_faults(demo, 0).await?;
        if faults.is_empty() { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
}

async fn targets_taken_out_by_name_stay_out(demo: &Demo) {
    let (status, response) = demo.call(0, "DELETE", "/api/v1/targets/fleet-b", None).await.unwrap();
    assert!(status < 300, "{status} {response}");
    // The job is changed while the deletion is still being watched. The six targets went before this change, so
    // they must not be blamed on it.
    let other = json!({"scrape_timeout": "4s"});
    declare(demo, "scrape-job", "scrape-jobs", "fleet", other.clone()).await;
    wait_until_up(demo, "fleet", 6, TIMEOUT).await;
    always("nothing is undone", Duration::from_secs(8), || async {
        let (status, job) = eventually("the node to answer", TIMEOUT, || async {
            let path = "/api/v1/targets/fleet-b";
            let (status, _) = demo.call(0, "GET", path, None).await?;
            let job = demo.get(0, "/api/v1/scrape-jobs/fleet").await?;
            Ok((status, job))
        })
        .await;
        match (status, job["spec"] == other) {
            (404, true) => Ok(()),
            (404, false) => Err(format!("the job was undone: {job}")),
            _ => Err("the target is back".into()),
        }
    })
    .await;
}

/// The other job has no gap in its samples on either Prometheus.
async fn no_scrape_of_the_other_job_was_missed(demo: &Demo) {
    let mut n_series = 0;
    for n in 1..=3 {
        let query = "api/v1/query?query=up%7Bjob%3D%22steady%22%7D%5B10m%5D";
        let Some(response) = prometheus(demo, n, query).await else { continue };
        for series in response["data"]["result"].as_array().unwrap() {
            let values = series["values"].as_array().unwrap();
            assert!(values.iter().all(|value| value[1] == "1"), "{series}");
            let times: Vec<f64> = values.iter().map(|it| it[0].as_f64().unwrap()).collect();
            assert!(times.len() > 5, "{series}");
            let max_gap = times.windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max);
            // A late scrape is fine; a missing one is not.
            assert!(max_gap < INTERVAL * 1.9, "a gap of {max_gap} s: {series}");
            n_series += 1;
        }
    }
    assert_eq!(n_series, 8);
}
