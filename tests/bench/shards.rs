//! Shards, each a pair of Prometheus, on three nodes with simulated targets. Measures how evenly the targets are
//! spread, the longest gap in a series while one of three shards is removed and added again, and how many targets the
//! machine holds, with the resource that runs out first. All Prometheus, nodes and targets share the machine.
#![allow(clippy::cast_precision_loss, clippy::cast_possible_truncation, reason = "for people")]
#![allow(clippy::cast_sign_loss, reason = "there are no fewer targets than none")]

use super::{
    harness::{
        node::{Node, NodeConfig, TIMEOUT, admin_token},
        nodes::{end_leftovers, resident},
        processes::pids,
        wait::eventually,
    },
    print,
};
use axum::{Router, extract::State, http::header, routing::get};
use bytes::Bytes;
use serde_json::{Value, json};
use std::{
    fmt::Write as _,
    fs,
    os::unix::fs::{PermissionsExt as _, symlink},
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::net::TcpListener;
use watchkeep_base::open_files;
use watchkeep_model::shard::PROMETHEUS;

/// The port of all targets, each of which has its own address.
const PORT: u16 = 9_999;
const SERIES_A_TARGET: usize = 1_000;
/// The targets while the number of shards changes. Moved series stay in the memory of both shards, so the machine is
/// filled only afterwards.
const FIRST_TARGETS: usize = 400;
/// The limit set by open files: each target needs a listener here, and a connection from each of its two Prometheus,
/// or four while it moves.
const MAX_TARGETS: usize = 3_500;
/// Addresses in one target object.
const PER_OBJECT: usize = 200;
const INTERVAL_S: usize = 15;
/// Long enough for four scrapes of each target.
const SAMPLE_TIME: Duration = Duration::from_secs(60);
/// Long enough for programs to restart one after the other, and for the overlap of the old and new shards.
const STEP_TIMEOUT: Duration = Duration::from_mins(4);
/// No measurement starts after this time. Half of it has passed before the filling begins.
const TIME_LIMIT: Duration = Duration::from_mins(12);

pub async fn shards() {
    let Some(thanos) = std::env::var_os("WATCHKEEP_TEST_THANOS").map(PathBuf::from) else {
        return print(json!({"figure": "shards", "left_out": "no bundle with Thanos"}));
    };
    open_files::allow_many();
    let dir = tempfile::tempdir().unwrap();
    let began = Instant::now();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let nodes = NodeConfig::three(dir.path()).map(|mut config| {
        config.add_programs();
        fs::create_dir_all(config.data()).unwrap();
        symlink(&thanos, config.data().join("thanos.wkb")).unwrap();
        config.start()
    });
    let admin = admin_token(&nodes.each_ref()).await;
    let site = Site { nodes, admin, bodies: bodies() };
    site.set_shards(3).await;
    site.settles_on(3).await;
    let idle = Load::over(Duration::from_secs(15)).await;

    site.declares(0..FIRST_TARGETS).await;
    let mut held = site.measure(FIRST_TARGETS).await;
    held.line();
    print(
        json!({"figure": "shards_balance", "targets": FIRST_TARGETS, "shards": site.balance().await}),
    );
    site.reshard(3, 2).await;
    site.reshard(2, 3).await;

    held.load = Load::over(Duration::from_secs(15)).await;
    let first_out = loop {
        let (room, scarce) = held.room(idle);
        let next = room.min(held.targets * 3);
        if next * 10 < held.targets * 11 {
            break Some(scarce);
        }
        if began.elapsed() > TIME_LIMIT {
            // The machine holds more, and it is unknown what would run out first.
            break None;
        }
        site.declares(held.targets..next).await;
        let now = site.measure(next).await;
        now.line();
        match now.first_out() {
            Some(what) => break Some(what),
            None => held = now,
        }
    };
    print(json!({"figure": "shards_held", "targets": held.targets, "series": held.series,
        "samples_per_second": held.series / INTERVAL_S, "first_out": first_out}));
    held.on_paper();
    let home = dir.path().to_owned();
    drop(site);
    end_leftovers(&home);
}

/// A count of requests, and the response bodies, which are served in rotation.
type Bodies = Arc<(AtomicUsize, Vec<Bytes>)>;

/// Prepares bodies with rising values, so that serving a scrape costs next to nothing.
fn bodies() -> Bodies {
    let body = |turn: usize| {
        let mut text = String::from("# TYPE simulated_total counter\n");
        for n in 0..SERIES_A_TARGET {
            writeln!(text, "simulated_total{{n=\"{n}\"}} {}", turn * (n % 97 + 1)).unwrap();
        }
        Bytes::from(text)
    };
    Arc::new((AtomicUsize::new(0), (0..64).map(body).collect()))
}

fn address(n: usize) -> String {
    format!("127.9.{}.{}:{PORT}", n / 250, n % 250 + 1)
}

/// The share of the machine's memory and processor that is in use.
#[derive(Debug, Clone, Copy)]
struct Load {
    memory: f64,
    processor: f64,
}

impl Load {
    async fn over(span: Duration) -> Self {
        let before = processor();
        tokio::time::sleep(span).await;
        let after = processor();
        Self {
            memory: 1.0 - memory("MemAvailable:") / memory("MemTotal:"),
            processor: 1.0 - (after.0 - before.0) / (after.1 - before.1),
        }
    }
}

/// The measurements at one number of targets.
#[derive(Debug)]
struct Measurement {
    targets: usize,
    /// Each counts once, although two Prometheus have it.
    series: usize,
    /// The share of the expected scrapes that were missed.
    missed: f64,
    load: Load,
    /// Resident, of all Prometheus.
    bytes: u64,
}

impl Measurement {
    fn line(&self) {
        print(json!({"figure": "shards", "shards": 3, "targets": self.targets,
            "series": self.series, "scrapes_missed_ratio": self.missed,
            "memory_taken_ratio": self.load.memory, "processor_taken_ratio": self.load.processor,
            "prometheus_bytes": self.bytes}));
    }

    fn first_out(&self) -> Option<&'static str> {
        [
            (self.load.memory > 0.9, "memory"),
            (self.load.processor > 0.97, "processor"),
            (self.missed > 0.01, "time for scrapes"),
        ]
        .into_iter()
        .find_map(|(is_out, what)| is_out.then_some(what))
    }

    /// Extrapolates how many targets fit, and which resource then runs out.
    fn room(&self, idle: Load) -> (usize, &'static str) {
        let targets = self.targets as f64;
        let most = |taken: f64, idle: f64, full: f64| {
            let each = (taken - idle).max(0.001) / targets;
            (targets + (full - taken).max(0.0) / each) as usize
        };
        let all = [
            (most(self.load.memory, idle.memory, 0.85), "memory"),
            (most(self.load.processor, idle.processor, 0.9), "processor"),
            (MAX_TARGETS, "open files"),
        ];
        all.into_iter().min().unwrap()
    }

    /// Extrapolates linearly to ten million series.
    fn on_paper(&self) {
        let factor = 10_000_000.0 / self.series as f64;
        let cores = std::thread::available_parallelism().unwrap().get() as f64;
        print(json!({"figure": "ten_million_series_on_paper",
            "prometheus_gib": (self.bytes as f64 * factor / f64::from(1 << 30)).round(),
            "cores": (cores * self.load.processor * factor).round(),
            "samples_per_second": 10_000_000 / INTERVAL_S}));
    }
}

struct Site {
    nodes: [Node; 3],
    admin: String,
    bodies: Bodies,
}

impl Site {
    async fn get_json(&self, path: &str) -> Result<Value, String> {
        match self.nodes[0].call(&self.admin, "GET", path, Value::Null).await? {
            (200, response) => Ok(response),
            (status, response) => Err(format!("{path}: {status} {response}")),
        }
    }

    async fn number(&self, query: &str) -> Result<f64, String> {
        let query: String = query.bytes().map(|byte| format!("%{byte:02x}")).collect();
        let response = self.get_json(&format!("/prometheus/api/v1/query?query={query}")).await?;
        let value = response["data"]["result"][0]["value"][1].as_str();
        value.and_then(|value| value.parse().ok()).ok_or_else(|| response.to_string())
    }

    async fn applies(&self, objects: &[Value]) {
        eventually("objects to be taken", TIMEOUT, || async {
            let path = "/api/v1/apply";
            let objects = json!(objects);
            match self.nodes[0].call(&self.admin, "POST", path, objects).await? {
                (200..=299, _) => Ok(()),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await;
    }

    async fn set_shards(&self, n_shards: u16) {
        let interval = format!("{INTERVAL_S}s");
        // Where the machine holds no more, targets fall after a change.
        let spec = json!({"prometheus": {"shards": n_shards, "shard_overlap": "30s"},
            "safety": {"undo": false}});
        let job = json!({"scrape_interval": interval, "scrape_timeout": "10s"});
        self.applies(&[
            json!({"kind": "settings", "name": "default", "spec": spec}),
            json!({"kind": "scrape-job", "name": "simulated", "spec": job}),
            json!({"kind": "project", "name": "simulated", "spec": {}}),
        ])
        .await;
    }

    /// Waits until all programs run and the overlap with the old number of shards is over.
    async fn settles_on(&self, n_shards: u16) {
        eventually(&format!("{n_shards} shards to settle"), STEP_TIMEOUT, || async {
            let shards = self.get_json("/api/v1/shards").await?;
            if !shards["before"].is_null() || shards["wanted"] != n_shards {
                return Err(shards.to_string());
            }
            let status = self.get_json("/api/v1/status").await?;
            let all = status["components"].as_array().cloned().unwrap_or_default();
            let its = &PROMETHEUS[..usize::from(n_shards)];
            let pairs = all.iter().filter(|it| its.iter().any(|name| it["name"] == *name));
            let waiting: Vec<&Value> = all.iter().filter(|it| it["state"] != "ready").collect();
            match (pairs.count(), waiting.is_empty()) {
                (n, true) if n == 2 * its.len() => Ok(()),
                (n, _) => Err(format!("{n} Prometheus; not ready: {waiting:?}")),
            }
        })
        .await;
    }

    /// Serves further targets, and has them scraped.
    async fn declares(&self, numbers: std::ops::Range<usize>) {
        let metrics = |State(bodies): State<Bodies>| async move {
            let turn = bodies.0.fetch_add(1, Ordering::Relaxed);
            let body = bodies.1[turn % bodies.1.len()].clone();
            ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], body)
        };
        let router = Router::new().route("/metrics", get(metrics)).with_state(self.bodies.clone());
        let addresses: Vec<String> = numbers.clone().map(address).collect();
        for address in &addresses {
            let listener = TcpListener::bind(address).await.unwrap();
            let router = router.clone();
            tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        }
        let target = |(n, addresses): (usize, &[String])| {
            let spec = json!({"job": "simulated", "project": "simulated", "targets": addresses});
            let name = format!("simulated-{}-{n}", numbers.start);
            json!({"kind": "target", "name": name, "spec": spec})
        };
        let targets = addresses.chunks(PER_OBJECT).enumerate().map(target);
        self.applies(&targets.collect::<Vec<_>>()).await;
    }

    /// Waits until all targets are up, or for the timeout, and then measures for a while.
    async fn measure(&self, n_targets: usize) -> Measurement {
        let begun = Instant::now();
        let up = "count(up{job=\"simulated\"} == 1)";
        let are_up = async || self.number(up).await.is_ok_and(|n| n >= n_targets as f64);
        while !are_up().await && begun.elapsed() < TIMEOUT {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        let load = Load::over(SAMPLE_TIME).await;
        let wanted = (n_targets * (SAMPLE_TIME.as_secs() as usize / INTERVAL_S)) as f64;
        let scraped =
            format!("sum(sum_over_time(up{{job=\"simulated\"}}[{}s]))", SAMPLE_TIME.as_secs());
        let scraped = self.number(&scraped).await.unwrap_or_default();
        let all = self.nodes.iter().flat_map(|node| pids(&node.config.home, "prometheus"));
        Measurement {
            targets: n_targets,
            series: n_targets * SERIES_A_TARGET,
            missed: (1.0 - scraped / wanted).max(0.0),
            load,
            bytes: all.map(resident).sum(),
        }
    }

    /// Targets and series of each shard.
    async fn balance(&self) -> Vec<Value> {
        let shards = self.get_json("/api/v1/shards").await.unwrap();
        let items = shards["items"].as_array().unwrap().iter();
        items.map(|it| json!({"targets": it["targets"], "series": it["series"]})).collect()
    }

    /// Changes the number of shards under load, and prints the fewest scrapes that any target had in any minute of
    /// that.
    async fn reshard(&self, before: u16, n_shards: u16) {
        let begun = Instant::now();
        self.set_shards(n_shards).await;
        self.settles_on(n_shards).await;
        let least = format!(
            "min(min_over_time(count_over_time(up{{job=\"simulated\"}}[1m])[{}s:15s]))",
            begun.elapsed().as_secs()
        );
        let least = eventually("the scrapes to be counted", TIMEOUT, || self.number(&least)).await;
        print(
            json!({"figure": "shards_changed", "from": before, "to": n_shards, "targets": FIRST_TARGETS,
            "seconds": begun.elapsed().as_secs(), "least_scrapes_in_a_minute": least,
            "wanted": 60 / INTERVAL_S}),
        );
    }
}

/// A value of /proc/meminfo, in its own unit, for computing ratios.
fn memory(line: &str) -> f64 {
    let text = fs::read_to_string("/proc/meminfo").unwrap();
    let line = text.lines().find(|it| it.starts_with(line)).unwrap();
    line.split_whitespace().nth(1).unwrap().parse().unwrap()
}

/// The processor's idle time and total time.
fn processor() -> (f64, f64) {
    let text = fs::read_to_string("/proc/stat").unwrap();
    let times = text.lines().next().unwrap().split_whitespace().skip(1);
    let times: Vec<f64> = times.map(|time| time.parse().unwrap()).collect();
    // Idle, and waiting for the disk.
    (times[3] + times[4], times.iter().take(8).sum())
}
