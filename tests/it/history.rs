//! `watchkeep storage import`, with blocks from the real promtool: queries return the values of the old blocks, a
//! project sees its own history, and the source is not changed.

use crate::{
    harness::{
        bundle,
        client::query_path,
        node::{Node, TIMEOUT},
        program,
        site::{Site, program::Program::Prometheus},
        unpacked,
        wait::eventually,
    },
    storage::seconds_ago,
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fmt::Write as _,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

/// Nothing listens there: `up` is recorded all the same.
const TARGET: &str = "127.0.10.9:9";
const DAY_S: u64 = 24 * 60 * 60;
const STEP_S: u64 = 600;
/// Machines of the job `web` that are not scraped any more. There is no project `closed`.
const RETIRED: [&str; 3] = [
    r#"instance="of-bank",project="bank""#,
    r#"instance="staging",project="shop",environment="staging""#,
    r#"instance="of-closed",project="closed""#,
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_blocks_continue_the_series_of_their_project_on_both_replicas() {
    let site = Site::builder().nodes(3).programs(&[Prometheus]).start().await;
    for (project, job) in [("shop", "web"), ("bank", "db")] {
        site.put(&format!("projects/{project}"), json!({"environment": "live"})).await;
        site.put(
            &format!("scrape-jobs/{job}"),
            json!({"scrape_interval": "1s", "scrape_timeout": "1s"}),
        )
        .await;
        site.put(
            &format!("targets/{job}"),
            json!({"job": job, "project": project, "targets": [TARGET]}),
        )
        .await;
    }
    let replicas = scraping_replicas(&site).await;
    let start = seconds_ago(7 * DAY_S);
    let end = seconds_ago(DAY_S);
    let old = site.dir().join("old");
    backfill(&old, (start..end).step_by(usize::try_from(STEP_S).unwrap()));
    backfill(&old, [seconds_ago(90 * DAY_S)].into_iter());
    let source = contents(&old);
    // Import through the node without a Prometheus, which has to forward everything.
    let node = &site.nodes[(0..3).find(|n| !replicas.contains(n)).unwrap()];

    let (code, plan) = import(node, &old, &["--dry-run"]);
    assert_eq!((code, count(&plan, "too-old")), (3, 1), "{plan}");
    assert_eq!(plan["series"], json!({"": 1, "bank": 2, "closed": 1, "shop": 3}), "{plan}");
    assert!(plan["notes"].to_string().contains("closed"), "{plan}");
    assert!(plan["notes"][0].as_str().unwrap().contains("prometheus.retention_time=91d"), "{plan}");
    let n_blocks = count(&plan, "import");
    assert!(n_blocks > 2, "{plan}");
    assert_eq!(
        count(&import(node, &old, &["--yes"]).1, "import"),
        n_blocks,
        "a dry run sends nothing"
    );
    assert_eq!(count(&import(node, &old, &["--yes"]).1, "present"), n_blocks);
    assert_eq!(contents(&old), source);

    let expected: Vec<Value> = (start..end)
        .step_by(usize::try_from(STEP_S).unwrap())
        .map(|at| json!([at, (at % 9973).to_string()]))
        .collect();
    for n in replicas {
        // Prometheus looks for blocks once a minute, and when it starts.
        site.kill_program(n, "prometheus");
        eventually("the old samples, and new ones in the same series", TIMEOUT, || async {
            let series = query_replica(&site, n, r#"orders_total{project="shop"}[8d]"#).await?;
            let labels = json!({"__name__": "orders_total", "job": "web", "instance": TARGET,
                "project": "shop", "environment": "live"});
            let up =
                query_replica(&site, n, &format!(r#"up{{job="web",instance="{TARGET}"}}[8d]"#))
                    .await?;
            let is_continued = up.as_array().is_some_and(|all| all.len() == 1)
                && up[0]["values"].as_array().is_some_and(|values| values.len() > expected.len());
            let is_same = series == json!([{"metric": labels, "values": expected}]);
            if is_same && is_continued {
                Ok(())
            } else {
                Err(format!("{} {}", series[0]["metric"], up[1]["metric"]))
            }
        })
        .await;
    }

    let bank = [format!("db {TARGET} live"), "web of-bank live".to_owned()];
    assert_eq!(visible_targets(&site, "bank", start).await, bank);
    let shop = [format!("web {TARGET} live"), "web staging staging".to_owned()];
    assert_eq!(visible_targets(&site, "shop", start).await, shop);

    let storage = site.get("/api/v1/storage").await.unwrap();
    let local = storage["local_only"].as_array().unwrap();
    assert!(local.len() == 2 && local.iter().all(|it| it["size"].as_u64() > Some(0)), "{storage}");
}

/// Job, instance and environment of the series that a project's viewer sees at a time.
async fn visible_targets(site: &Site, project: &str, time: u64) -> Vec<String> {
    let viewer = site.with_token(&site.project_token(project, "viewer").await);
    let path = format!("/prometheus/api/v1/query?query=orders_total%20or%20up&time={time}");
    let response = eventually("the viewer's query", TIMEOUT, || viewer.get(&path)).await;
    let text = |it: &Value| {
        ["job", "instance", "environment"]
            .map(|name| it["metric"][name].as_str().unwrap())
            .join(" ")
    };
    let mut targets: Vec<_> =
        response["data"]["result"].as_array().unwrap().iter().map(text).collect();
    targets.sort();
    targets
}

/// Runs `storage import` on a node; returns the exit code and the plan.
pub fn import(node: &Node, dir: &Path, flags: &[&str]) -> (i32, Value) {
    let mut command = Command::new(program());
    command.args(["storage", "import", "--output", "json"]).arg(dir).args(flags);
    let output = command.arg("--data-dir").arg(node.config.data()).output().unwrap();
    let code = output.status.code().unwrap();
    assert!([0, 3].contains(&code), "{}", String::from_utf8_lossy(&output.stderr));
    (code, serde_json::from_slice(&output.stdout).unwrap())
}

/// How many blocks of a plan have this action.
pub fn count(plan: &Value, action: &str) -> usize {
    plan["blocks"].as_array().unwrap().iter().filter(|block| block["action"] == action).count()
}

/// Adds blocks with samples at these times to `data`.
fn backfill(data: &Path, times: impl Iterator<Item = u64>) {
    let mut text = String::new();
    for at in times {
        writeln!(text, "up{{job=\"web\",instance=\"{TARGET}\"}} 1 {at}").unwrap();
        for labels in RETIRED {
            writeln!(text, "up{{job=\"web\",{labels}}} 1 {at}").unwrap();
        }
        for job in ["web", "db", "retired"] {
            writeln!(
                text,
                "orders_total{{job=\"{job}\",instance=\"{TARGET}\"}} {} {at}",
                at % 9973
            )
            .unwrap();
        }
    }
    let samples = data.with_extension("txt");
    fs::write(&samples, text + "# EOF\n").unwrap();
    let promtool = &unpacked::component(&bundle(), "prometheus").programs["promtool"];
    let mut command = Command::new(promtool);
    command.args(["tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=54h"]);
    let output = command.args([&samples, data]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn contents(path: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| contents(&entry.unwrap().path())).collect(),
        Err(_) => BTreeMap::from([(path.to_owned(), fs::read(path).unwrap())]),
    }
}

async fn query_replica(site: &Site, n: usize, query: &str) -> Result<Value, String> {
    let mut body = site.nodes[n].config.program_json(9090, &query_path(query)).await?;
    Ok(body["data"]["result"].take())
}

/// The two nodes whose Prometheus has scraped both targets.
async fn scraping_replicas(site: &Site) -> Vec<usize> {
    eventually("both replicas to scrape both targets", TIMEOUT, || async {
        let mut replicas = Vec::new();
        for n in 0..3 {
            let has_prometheus = !site.pids(n, "prometheus").is_empty();
            let query = r#"count(up{job=~"web|db"})"#;
            if has_prometheus && query_replica(site, n, query).await?[0]["value"][1] == "2" {
                replicas.push(n);
            }
        }
        if replicas.len() == 2 { Ok(replicas) } else { Err(format!("{replicas:?}")) }
    })
    .await
}
