//! The overview and the list of monitors of the large site with 1,000 projects, on three nodes: polled as an
//! open page does, right after a change, and after a pause in which all caches expire.

use super::{
    large_site::{self, ALERTS, BATCH, TARGETS_A_PROJECT, UNTIL_FIRING, documents},
    ms, percentile, print,
};
use crate::harness::{demo::Demo, wait::eventually};
use serde_json::json;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const PROJECTS: usize = 1_000;
const REQUESTS: usize = 11;
const SORTED_REQUESTS: usize = 10;
const CHANGES: usize = 7;
const PAUSE: Duration = Duration::from_secs(1);
const COLD_REQUESTS: usize = 3;
const COLD_PAUSE: Duration = Duration::from_secs(25);

pub async fn overview() {
    let demo = Demo::start().await;
    declare(&demo).await;
    eventually("the alerts to fire", UNTIL_FIRING, || async {
        large_site::are_all_firing(&demo.get(0, ALERTS).await?, PROJECTS)
    })
    .await;
    let pages = [
        ("monitors", "/api/v1/monitors?limit=50", PROJECTS * TARGETS_A_PROJECT),
        ("overview", "/api/v1/overview?limit=50", PROJECTS),
    ];
    for (name, path, total) in pages {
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
    }
    // The targets have minutes of samples instead of a day, and only the demo's hosts have a CPU.
    for column in ["uptime", "cpu"] {
        sorted(&demo, column).await;
    }
    // Last, since both Prometheus go on reloading after them.
    for (name, path, total) in pages {
        let mut times = Vec::new();
        for number in 0..CHANGES {
            sleep(PAUSE).await;
            let project = format!("bench-{number}");
            let spec = json!({"system": name});
            let (status, response) =
                demo.put(0, "projects", &project, "project", spec).await.unwrap();
            assert!(status < 300, "{status} {response}");
            times.push(request(&demo, path, total).await);
        }
        line(&format!("{name}_after_a_change_ms"), &mut times);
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

async fn declare(demo: &Demo) {
    for batch in documents(PROJECTS).await.chunks(BATCH) {
        let (status, response) =
            demo.call(0, "POST", "/api/v1/apply", Some(json!(batch))).await.unwrap();
        assert!(status < 300, "{status} {response}");
    }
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
