//! Remote storage, with two real Prometheus: a node's own writes to one that this test starts. While that one is down
//! the node reports it, and once it is back no sample is missing there. Data older than the node is read back from
//! it.

mod flush;

use crate::{
    harness::{
        component::Component,
        network::FIRST_NODE,
        node::TIMEOUT,
        program_get,
        site::{Site, program::ALL_PROGRAMS},
        wait::eventually,
    },
    storage::{make_blocks, seconds_ago},
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::{Child, Stdio},
};

const STORAGE: &str = "127.0.10.9:9090";
/// How long the storage is down, in seconds. Samples count as late after a minute.
const OUTAGE: u64 = 65;
/// The age of the old sample: well before the node's start, but within a Prometheus's retention.
const AGE_S: u64 = 5 * 24 * 60 * 60;
/// Scraped every second.
const SERIES: &str = r#"up{job="watchkeep",component="prometheus"}"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_is_missing_in_a_storage_that_was_down_for_a_while() {
    let site = Site::builder().programs(ALL_PROGRAMS).real_timers().start().await;
    let program = Component::of_bundle("prometheus");
    let mut storage = Storage { program, home: site.dir().join("storage"), child: None };

    storage.start();
    tries_the_storage(&site).await;
    sends_there(&site).await;
    let first = arrived(&site).await;
    let cluster = cluster_label(&site).await;
    let long_ago = seconds_ago(AGE_S);
    storage.stop();
    storage.add_old_sample(site.dir(), &cluster, long_ago);
    reports_the_backlog(&site).await;
    storage.start();
    has_caught_up(&site).await;
    misses_nothing_since(&site, first).await;
    reads_back(&site, long_ago).await;
}

/// The Prometheus that acts as remote storage. It keeps its data while it is down.
struct Storage {
    program: Component,
    home: PathBuf,
    child: Option<Child>,
}

impl Storage {
    fn start(&mut self) {
        fs::create_dir_all(&self.home).unwrap();
        fs::write(self.home.join("prometheus.yml"), "global: {scrape_interval: 1m}\n").unwrap();
        let log = fs::File::options().create(true).append(true).open(self.home.join("log"));
        let child = self
            .program
            .command()
            .current_dir(&self.home)
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"])
            .arg("--web.enable-remote-write-receiver")
            .arg(format!("--web.listen-address={STORAGE}"))
            .stdout(Stdio::null())
            .stderr(log.unwrap())
            .spawn();
        self.child = Some(child.unwrap());
    }

    /// Adds a sample at `at`, labelled as if this cluster's first Prometheus had sent it. The storage must be
    /// stopped.
    fn add_old_sample(&self, dir: &Path, cluster: &str, at: u64) {
        let labels = format!("cluster={cluster:?},replica=\"a\"");
        let text = format!("# TYPE long_ago gauge\nlong_ago{{{labels}}} 42 {at}\n# EOF\n");
        for block in make_blocks(dir, &text) {
            fs::rename(&block, self.home.join("data").join(block.file_name().unwrap())).unwrap();
        }
    }

    fn stop(&mut self) {
        let Some(mut child) = self.child.take() else { return };
        let pid = Pid::from_raw(i32::try_from(child.id()).unwrap()).unwrap();
        let _ = kill_process(pid, Signal::TERM);
        child.wait().unwrap();
    }
}

impl Drop for Storage {
    fn drop(&mut self) {
        self.stop();
    }
}

fn spec(path: &str) -> Value {
    json!({ "spec": {"url": format!("http://{STORAGE}{path}")} })
}

async fn tries_the_storage(site: &Site) {
    let interval = json!({"scrape_interval": "1s", "scrape_timeout": "1s"});
    let settings = json!({"prometheus": interval, "outgoing": {"allow": [STORAGE]}});
    let path = "/api/v1/settings/default";
    site.request("PUT", path, json!({ "spec": settings })).await.unwrap();
    for (path, meaning) in [("/api/v1/write", "good"), ("/write", "path")] {
        eventually("the storage to answer", TIMEOUT, || async {
            let test = "/api/v1/remote-storages/partner/test";
            let response = site.request("POST", test, spec(path)).await?;
            if response["meaning"] == meaning { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }
}

async fn sends_there(site: &Site) {
    let path = "/api/v1/remote-storages/partner";
    site.request("PUT", path, spec("/api/v1/write")).await.unwrap();
}

/// The times at which a Prometheus has samples of the series, in milliseconds; `labels` are more matchers.
async fn sample_times(site: &Site, url: &str, labels: &str) -> Result<BTreeSet<u64>, String> {
    let selector = SERIES.replace('}', labels);
    let url = format!("http://{url}/api/v1/query");
    let request = program_get(&site.http, &site.nodes[0].config.data(), &url);
    let request = request.query(&[("query", format!("{selector}[10m]"))]);
    let response = request.send().await.map_err(|error| error.to_string())?;
    let response: Value = response.json().await.map_err(|error| error.to_string())?;
    let series = response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
    let values = series.iter().flat_map(|one| one["values"].as_array().unwrap());
    // Prometheus gives seconds with three decimals.
    let millis = |value: &Value| (value[0].as_f64().unwrap() * 1000.0).round().to_string();
    Ok(values.map(|value| millis(value).parse().unwrap()).collect())
}

/// Waits for the first sample in the storage, with the labels of its cluster and replica.
async fn arrived(site: &Site) -> u64 {
    eventually("the series to arrive", TIMEOUT, || async {
        let labels = r#",cluster!="",replica="a"}"#;
        let times = sample_times(site, STORAGE, labels).await?;
        times.first().copied().ok_or_else(|| "nothing yet".to_owned())
    })
    .await
}

/// This cluster's `cluster` label in the storage.
async fn cluster_label(site: &Site) -> String {
    let url = format!("http://{STORAGE}/api/v1/label/cluster/values");
    let response = site.http.get(url).send().await.unwrap().json::<Value>().await.unwrap();
    response["data"][0].as_str().unwrap_or_else(|| panic!("{response}")).to_owned()
}

async fn sender_status(site: &Site) -> Result<Value, String> {
    let storages = site.get("/api/v1/observed/remote-storages").await?;
    Ok(storages[0]["senders"][0].clone())
}

async fn reports_the_backlog(site: &Site) {
    eventually("the node to say how long samples wait, and why", TIMEOUT, || async {
        let sender = sender_status(site).await?;
        let waits = sender["behind_seconds"].as_u64().is_some_and(|it| it >= OUTAGE);
        let is_reported = sender["state"] == "behind" && sender["error"]["meaning"] == "silent";
        if waits && is_reported { Ok(()) } else { Err(sender.to_string()) }
    })
    .await;
}

async fn has_caught_up(site: &Site) {
    eventually("everything to arrive", TIMEOUT, || async {
        let sender = sender_status(site).await?;
        let is_done = sender["behind_seconds"].as_u64().is_some_and(|it| it < OUTAGE / 2);
        if is_done { Ok(()) } else { Err(sender.to_string()) }
    })
    .await;
    let sender = sender_status(site).await.unwrap();
    assert_eq!((&sender["failed"], &sender["dropped"]), (&json!(0), &json!(0)), "{sender}");
}

/// The old sample is read back without the labels of its cluster and replica.
async fn reads_back(site: &Site, at: u64) {
    let mut storage = spec("/api/v1/write");
    storage["spec"]["read"] = json!({"url": format!("http://{STORAGE}/api/v1/read")});
    site.request("PUT", "/api/v1/remote-storages/partner", storage).await.unwrap();
    let path = format!("/prometheus/api/v1/query?query=long_ago&time={}", at + 60);
    let found = eventually("an answer from the storage", TIMEOUT, || async {
        let found = site.get(&path).await?["data"]["result"].take();
        if found[0]["value"][1] == "42" { Ok(found) } else { Err(found.to_string()) }
    })
    .await;
    assert_eq!(found[0]["metric"], json!({"__name__": "long_ago"}));
}

/// Every sample that the node has is in the storage, too.
async fn misses_nothing_since(site: &Site, first: u64) {
    let local = sample_times(site, &format!("{FIRST_NODE}:9090"), "}").await.unwrap();
    let local: BTreeSet<u64> = local.range(first..).copied().collect();
    // Only checks that there is enough to compare, since a busy Prometheus skips scrapes.
    assert!(local.len() as u64 > OUTAGE / 2, "{local:?}");
    eventually("every sample to be there", TIMEOUT, || async {
        let remote = sample_times(site, STORAGE, "}").await?;
        let missing: Vec<&u64> = local.difference(&remote).collect();
        if missing.is_empty() { Ok(()) } else { Err(format!("missing: {missing:?}")) }
    })
    .await;
}
