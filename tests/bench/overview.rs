//! The overview and the list of monitors of a site with 1,000 projects, 10,000 targets and 2,000 rules: polled as an
//! open page does, right after a change, and after a pause in which all caches expire.

use super::{demo_replicas as replicas, ms, percentile, print};
use crate::harness::{demo::Demo, wait::eventually};
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use tokio::time::sleep;

const PROJECTS: usize = 1_000;
const TARGETS_A_PROJECT: usize = 10;
const REQUESTS: usize = 30;
const SORTED_REQUESTS: usize = 10;
const CHANGES: usize = 15;
const PAUSE: Duration = Duration::from_secs(1);
const COLD_REQUESTS: usize = 2;
const COLD_PAUSE: Duration = Duration::from_secs(25);
const BATCH: usize = 500;
const TIMEOUT: Duration = Duration::from_secs(300);

pub async fn overview() {
    let demo = Demo::start().await;
    declare(&demo).await;
    eventually("the targets' alert to be switched off", TIMEOUT, || switch_off_alert(&demo)).await;
    for url in replicas(&demo).await {
        let url = url.replace("/api/v1/rules?", "/api/v1/targets?state=active&");
        eventually("all targets to be known", TIMEOUT, || knows_all(&demo, url.clone())).await;
    }
    for (name, path, total) in [
        ("monitors", "/api/v1/monitors?limit=50", PROJECTS * TARGETS_A_PROJECT),
        ("overview", "/api/v1/overview?limit=50", PROJECTS),
    ] {
        let mut times = Vec::new();
        for _ in 0..COLD_REQUESTS {
            sleep(COLD_PAUSE).await;
            times.push(request(&demo, path, total).await);
        }
        line(&format!("{name}_cold_ms"), &mut times);
        let mut times = Vec::new();
        for _ in 0..REQUESTS {
            sleep(PAUSE).await;
            times.push(request(&demo, path, total).await);
        }
        line(&format!("{name}_page_ms"), &mut times);
        let mut times = Vec::new();
        for number in 0..CHANGES {
            sleep(PAUSE).await;
            let (project, spec) = (format!("bench-{number}"), json!({"system": name}));
            let (status, response) =
                demo.put(0, "projects", &project, "project", spec).await.unwrap();
            assert!(status < 300, "{status} {response}");
            times.push(request(&demo, path, total).await);
        }
        line(&format!("{name}_after_a_change_ms"), &mut times);
    }
    // The targets have minutes of samples instead of a day, and only the demo's hosts have a CPU.
    for column in ["uptime", "cpu"] {
        sorted(&demo, column).await;
    }
    let alerts = demo.get(0, "/api/v1/alerts?limit=1").await.unwrap();
    print(json!({"figure": "alerts_at_the_end", "value": alerts["total"]}));
}

async fn sorted(demo: &Demo, column: &str) {
    let path = format!("/api/v1/monitors?limit=50&sort=-{column}");
    // A search without results fills no cache.
    let (status, response) =
        demo.call(0, "GET", &format!("{path}&q=no-such-monitor"), None).await.unwrap();
    if status == 400 {
        eprintln!("this release cannot sort by {column}: {response}");
        return;
    }
    let mut times = Vec::new();
    for _ in 0..=SORTED_REQUESTS {
        sleep(PAUSE).await;
        times.push(request(demo, &path, PROJECTS * TARGETS_A_PROJECT).await);
    }
    line(&format!("monitors_by_{column}_cold_ms"), &mut times[..1]);
    line(&format!("monitors_by_{column}_ms"), &mut times[1..]);
}

/// Nothing listens at the targets, so each is down from its first scrape, within five minutes.
pub fn documents(n_projects: usize) -> Vec<Value> {
    let job = json!({"kind": "scrape-job", "name": "bench", "spec": {"scrape_interval": "5m", "scrape_timeout": "2s"}});
    let projects = (0..n_projects).map(|number| {
        json!({"kind": "project", "name": format!("bench-{number}"), "spec": {
            "title": format!("Project {number}"), "environment": "production",
        }})
    });
    let targets = (0..n_projects * TARGETS_A_PROJECT).map(|number| {
        let address = format!("127.1.{}.{}:9", number / 250, number % 250 + 1);
        json!({"kind": "target", "name": format!("bench-{number}"), "spec": {
            "job": "bench", "project": format!("bench-{}", number % n_projects), "targets": [address],
        }})
    });
    let groups = (0..n_projects).map(|number| {
        let rule = |name: &str| {
            json!({"alert": format!("{name}{number}"), "expr": "up < 0", "labels": {"severity": "warning"}})
        };
        json!({"kind": "rule-group", "name": format!("bench-{number}"), "spec": {
            "project": format!("bench-{number}"), "interval": "1m", "rules": [rule("One"), rule("Two")],
        }})
    });
    std::iter::once(job).chain(projects).chain(targets).chain(groups).collect()
}

async fn declare(demo: &Demo) {
    for batch in documents(PROJECTS).chunks(BATCH) {
        let (status, response) =
            demo.call(0, "POST", "/api/v1/apply", Some(json!(batch))).await.unwrap();
        assert!(status < 300, "{status} {response}");
    }
}

/// Otherwise each figure would be measured with more alerts than the one before, up to one for every target. The
/// threshold is refused until the leader has added the rule.
async fn switch_off_alert(demo: &Demo) -> Result<(), String> {
    let spec = json!({"alert": "EndpointDown", "never": true});
    let (status, response) = demo.put(0, "thresholds", "bench", "threshold", spec).await?;
    if status < 300 { Ok(()) } else { Err(format!("{status} {response}")) }
}

async fn knows_all(demo: &Demo, url: String) -> Result<(), String> {
    let response = demo.program_get_at(&url).send().await.map_err(|error| error.to_string())?;
    let body = response.text().await.map_err(|error| error.to_string())?;
    let known = body.matches(r#""scrapePool":"bench""#).count();
    if known == PROJECTS * TARGETS_A_PROJECT { Ok(()) } else { Err(format!("{known} targets")) }
}

async fn request(demo: &Demo, path: &str, total: usize) -> Duration {
    let began = Instant::now();
    let (status, response) = demo.call(0, "GET", path, None).await.unwrap();
    let took = began.elapsed();
    assert_eq!(status, 200, "{response}");
    assert!(response["total"].as_u64().unwrap() >= total as u64, "{response}");
    took
}

fn line(figure: &str, times: &mut [Duration]) {
    print(json!({
        "figure": figure, "projects": PROJECTS, "targets": PROJECTS * TARGETS_A_PROJECT,
        "rules": PROJECTS * 2, "runs": times.len(),
        "p50": ms(percentile(times, 50)), "p99": ms(percentile(times, 99)),
    }));
}
