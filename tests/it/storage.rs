//! Long-term storage with real Thanos and a block from the real promtool. Data that Prometheus no longer has is still
//! served, through Thanos Query.

mod faults;

use crate::harness::{
    bundle, grafana, needs,
    network::SERVER,
    node::{Node, NodeConfig, TIMEOUT},
    program_get, shared_http,
    site::{
        Site,
        program::{ALL_PROGRAMS, Program::Thanos},
    },
    unpacked,
    wait::eventually,
};
use faults::{
    ignores_foreign_blocks, names_a_port_that_is_taken, remove_alert_delays,
    reports_that_compact_has_halted, reports_that_the_bucket_is_gone,
    reports_that_the_key_is_refused,
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    os::unix::fs::{MetadataExt as _, chown, symlink},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{SystemTime, UNIX_EPOCH},
};

/// Old enough for Store, which leaves the last hours to Prometheus.
pub const AGE_S: u64 = 30 * 24 * 60 * 60;
/// Numbers that differ from scrape to scrape.
const RATES: &str = r#"rate(process_cpu_seconds_total{job="watchkeep"}[10s])"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_blocks_are_served_from_a_folder() {
    let site = start().await;
    let folder = site.dir().join("store");
    let place = json!({"type": "directory", "directory": folder});
    let settings = json!({"storage": {"place": place}, "prometheus": timing()});
    names_a_port_that_is_taken(&site, &settings).await;
    stores_and_serves(&site, settings, &folder).await;
    gives_the_same_numbers_everywhere(&site).await;
    ignores_foreign_blocks(&site, &folder).await;
    remove_alert_delays(&site).await;
    reports_that_compact_has_halted(&site, &folder).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_blocks_are_served_from_a_bucket() {
    let program = needs::s3_server();
    let site = start().await;
    let root = site.dir().join("s3");
    let host = SERVER;
    let blocks = root.join(BLOCKS);
    let service = Service::start(&program, &root, host);
    let path = "/api/v1/secrets/store-key";
    let value = json!({"value": SECRET});
    site.request("PUT", path, json!({"spec": {}})).await.unwrap();
    site.request("POST", &format!("{path}/value"), value).await.unwrap();
    let mut settings = service.settings();
    settings["prometheus"] = timing();
    stores_and_serves(&site, settings, &blocks).await;
    service.has_whole_blocks();

    remove_alert_delays(&site).await;
    drop(service);
    let waiting = reports_that_the_bucket_is_gone(&site, host).await;
    // The bucket is back, but the key has expired meanwhile.
    let _service = Service::with_key(&program, &root, host, NEXT_SECRET);
    reports_that_the_key_is_refused(&site, host).await;
    let value = json!({"value": NEXT_SECRET});
    site.request("POST", &format!("{path}/value"), value).await.unwrap();
    eventually("what has waited to be uploaded", TIMEOUT, || async {
        let is_uploaded = blocks.join(&waiting).join("meta.json").exists();
        if is_uploaded { Ok(()) } else { Err(format!("no {}", waiting.display())) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backups_go_to_a_bucket_and_only_the_newest_stay() {
    let program = needs::s3_server();
    let site = Site::builder().start().await;
    let root = site.dir().join("s3");
    let service = Service::start(&program, &root, SERVER);
    for (name, value) in [("store-key", SECRET), ("passphrase", "correct horse battery")] {
        site.put_secret(name, value).await;
    }
    let of_storage = service.settings();
    let mut s3 = of_storage["storage"]["place"].clone();
    s3.as_object_mut().unwrap().remove("type");
    let backups = json!({"passphrase_secret": "passphrase", "keep": 2, "s3": s3});
    let settings = json!({"spec": {"backups": backups, "outgoing": of_storage["outgoing"]}});
    site.request("PUT", "/api/v1/settings/default", settings).await.unwrap();
    let back_up = async || site.request("POST", "/api/v1/backups", Value::Null).await;
    eventually("the service to listen", TIMEOUT, back_up).await;
    back_up().await.unwrap();
    let list = back_up().await.unwrap();
    let names =
        list["items"].as_array().unwrap().iter().map(|it| it["name"].as_str().unwrap().to_owned());
    let files = fs::read_dir(root.join(BLOCKS))
        .unwrap()
        .map(|it| it.unwrap().file_name().into_string().unwrap());
    let [names, files]: [BTreeSet<String>; 2] = [names.collect(), files.collect()];
    assert_eq!((names.len(), &names), (2, &files), "{list:#}");
    restores_the_newest(&site, &service, names.last().unwrap());

    drop(service);
    let refusal = back_up().await.unwrap_err();
    assert!(refusal.contains("127.0.10.9:9000") && !refusal.contains(SECRET), "{refusal}");
}

fn restores_the_newest(site: &Site, service: &Service, newest: &str) {
    // An earlier cluster's backups fill the first page of the listing.
    for n in 0..120 {
        let name = format!("watchkeep-00000000-20200101T000000.{n:03}Z.wkbackup");
        fs::write(site.dir().join("s3").join(BLOCKS).join(name), "old").unwrap();
    }
    let restore = |secret: &str| {
        for (name, text) in [("s3.key", secret), ("backup.pass", "correct horse battery")] {
            watchkeep_base::atomic_file::write(&site.dir().join(name), text.as_bytes(), 0o600)
                .unwrap();
        }
        let line = format!(
            "snapshot restore http://{}/{BLOCKS} --access-key watchkeep --secret-key-file s3.key \
             --passphrase-file backup.pass --data-dir restored --key-file restored.key",
            service.endpoint()
        );
        let output = Command::new(crate::harness::program())
            .args(line.split(' '))
            .current_dir(site.dir())
            .output()
            .unwrap();
        (output.status.success(), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    let (is_done, text) = restore(NEXT_SECRET);
    assert!(!is_done && !text.contains(NEXT_SECRET), "{text}");
    let (is_done, text) = restore(SECRET);
    assert!(is_done && text.contains(newest), "{text}");
    assert!(site.dir().join("restored/state.redb").exists());
}

/// Short intervals, so that no wait for a scrape or an alert is long.
fn timing() -> Value {
    json!({"scrape_interval": "2s", "scrape_timeout": "2s", "evaluation_interval": "1s"})
}

pub const SECRET: &str = "s3-of-the-test";
const NEXT_SECRET: &str = "s3-after-that";
/// Where the blocks are below the service's root: a bucket and a prefix.
pub const BLOCKS: &str = "metrics/site-a";

/// A real S3 server with the bucket `metrics`, which keeps each object as a file.
pub struct Service {
    child: Child,
    host: &'static str,
}

impl Service {
    const PORT: &str = "9000";

    pub fn start(program: &Path, root: &Path, host: &'static str) -> Self {
        Self::with_key(program, root, host, SECRET)
    }

    fn with_key(program: &Path, root: &Path, host: &'static str, secret: &str) -> Self {
        fs::create_dir_all(root.join("metrics")).unwrap();
        let child = Command::new(program)
            .args(["--host", host, "--port", Self::PORT])
            .args(["--access-key", "watchkeep", "--secret-key", secret])
            .arg(root)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn();
        Self { child: child.unwrap(), host }
    }

    fn endpoint(&self) -> String {
        format!("{}:{}", self.host, Self::PORT)
    }

    /// Settings that store blocks on this server, with [`SECRET`] expected in the secret `store-key`.
    pub fn settings(&self) -> Value {
        let endpoint = self.endpoint();
        let place = json!({"type": "s3", "endpoint": endpoint, "insecure": true,
            "bucket": "metrics", "prefix": "site-a", "access_key": "watchkeep",
            "secret_key": "store-key"});
        json!({"storage": {"place": place}, "outgoing": {"allow": [endpoint]}})
    }

    /// Asserts that Thanos's own check finds no damaged and no overlapping blocks.
    pub fn has_whole_blocks(&self) {
        let thanos = needs::thanos();
        let program = &unpacked::component(&thanos, "thanos").programs["thanos"];
        let config = json!({"type": "S3", "prefix": "site-a", "config": {"bucket": "metrics",
            "endpoint": self.endpoint(), "insecure": true, "region": "us-east-1",
            "access_key": "watchkeep", "secret_key": SECRET}});
        let checked = Command::new(program)
            .args(["tools", "bucket", "verify", "--log.format=json"])
            .arg(format!("--objstore.config={config}"))
            .output()
            .unwrap();
        let stderr = String::from_utf8_lossy(&checked.stderr);
        assert!(checked.status.success() && stderr.contains("verify task completed"), "{stderr}");
        for issue in ["detected issue", "found overlapped blocks"] {
            assert!(!stderr.contains(issue), "{stderr}");
        }
    }
}

impl Drop for Service {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The Unix time `seconds` ago.
pub fn seconds_ago(seconds: u64) -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() - seconds
}

/// Makes a Prometheus block with one sample at `at`.
pub fn make_block(dir: &Path, at: u64) -> PathBuf {
    let text = format!("# TYPE long_ago gauge\nlong_ago 42 {at}\n# EOF\n");
    make_blocks(dir, &text).pop().expect("a block")
}

/// Makes blocks, with promtool, from samples in the OpenMetrics text format.
pub fn make_blocks(dir: &Path, samples: &str) -> Vec<PathBuf> {
    let promtool = &unpacked::component(&bundle(), "prometheus").programs["promtool"];
    let text = dir.join("long-ago.txt");
    let blocks = dir.join("made");
    fs::write(&text, samples).unwrap();
    let output = Command::new(promtool)
        .args(["tsdb", "create-blocks-from", "openmetrics"])
        .args([&text, &blocks])
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let entries = fs::read_dir(&blocks).unwrap().map(|entry| entry.unwrap().path());
    entries.filter(|path| path.join("meta.json").exists()).collect()
}

/// Changes the owner of a folder and everything in it.
fn chown_tree(path: &Path, (uid, gid): (u32, u32)) {
    chown(path, Some(uid), Some(gid)).unwrap();
    if path.is_dir() {
        fs::read_dir(path)
            .unwrap()
            .for_each(|entry| chown_tree(&entry.unwrap().path(), (uid, gid)));
    }
}

/// Moves a block into the data directory of a node's Prometheus, and returns its new path.
pub fn give_to_prometheus(node: &Node, block: &Path) -> PathBuf {
    let data = node.config.data().join("components/prometheus/data");
    let owner = fs::metadata(&data).unwrap();
    chown_tree(block, (owner.uid(), owner.gid()));
    let destination = data.join(block.file_name().unwrap());
    fs::rename(block, &destination).unwrap();
    destination
}

/// One node with real Thanos, and the stand-in for Grafana.
async fn start() -> Site {
    let with_grafana = |_: usize, config: &mut NodeConfig| {
        let packed = grafana::packed(&config.home, &needs::grafana());
        symlink(packed, config.data().join("grafana.wkb")).unwrap();
    };
    Site::builder()
        .programs(ALL_PROGRAMS)
        .programs(&[Thanos])
        .real_timers()
        .start_with(with_grafana)
        .await
}

/// Applies the settings, and checks that a block is uploaded to `folder` and served from there.
pub async fn stores_and_serves(site: &Site, settings: Value, folder: &Path) {
    site.request("PUT", "/api/v1/settings/default", json!({"spec": settings})).await.unwrap();
    runs_all(site).await;
    passes_the_check(site).await;
    let at = seconds_ago(AGE_S);
    let block = give_to_prometheus(&site.nodes[0], &make_block(site.dir(), at));
    uploads(site, &folder.join(block.file_name().unwrap())).await;

    fs::remove_dir_all(&block).unwrap();
    for program in ["prometheus", "thanos"] {
        site.kill_program(0, program);
    }
    serves_from_the_store_only(site, at).await;

    // A query with a limit goes to Prometheus, as all do while Query or the sidecars are not ready.
    let path = format!("/prometheus/api/v1/query?query=long_ago&time={at}&limit=5");
    let local = eventually("Prometheus", TIMEOUT, || site.get(&path)).await;
    assert!(local["warnings"].to_string().contains("storage was not queried"), "{local}");
}

/// One query gives the same result through every endpoint. There is only one Prometheus, so no second replica can
/// have different values.
async fn gives_the_same_numbers_everywhere(site: &Site) {
    let origin = format!("http://{}", site.nodes[0].config.address);
    let prometheus = format!("{origin}:9090");
    let (at, numbers) = eventually("some scrapes in a row", TIMEOUT, || async {
        // What was scraped ten seconds ago has been written by now.
        let at = seconds_ago(10);
        let numbers = rates(site, &prometheus, None, at).await?;
        let is_enough = numbers.values().any(|values| values.as_array().unwrap().len() > 5);
        if is_enough { Ok((at, numbers)) } else { Err(format!("{numbers:?}")) }
    })
    .await;
    let token = Some(site.token.as_str());
    let endpoints = [
        (format!("{origin}:10904"), None),
        (format!("{origin}:8420/prometheus"), token),
        (format!("{origin}:8430/api/datasources/proxy/uid/prometheus"), token),
    ];
    for (endpoint, token) in endpoints {
        eventually(&format!("the same numbers from {endpoint}"), TIMEOUT, || async {
            let found = rates(site, &endpoint, token, at).await?;
            // Thanos has another version of Prometheus' engine, which may round differently.
            let is_same = crate::scope::compare::same(&json!(found), &json!(numbers));
            if is_same { Ok(()) } else { Err(format!("{found:?} are not {numbers:?}")) }
        })
        .await;
    }
}

/// Values of [`RATES`] in the 20 s before `at`, by the labels of each series. Without a token, the request goes
/// straight to a program, with its password.
async fn rates(
    site: &Site,
    url: &str,
    token: Option<&str>,
    at: u64,
) -> Result<BTreeMap<String, Value>, String> {
    let http = shared_http();
    let url = format!("{url}/api/v1/query_range");
    let request = match token {
        Some(token) => http.get(&url).bearer_auth(token),
        None => program_get(&http, &site.nodes[0].config.data(), &url),
    };
    let start = (at - 20).to_string();
    let end = at.to_string();
    let params = [("query", RATES), ("start", &start), ("end", &end), ("step", "2")];
    let response = request.query(&params).send().await.map_err(|error| error.to_string())?;
    let text = response.text().await.map_err(|error| error.to_string())?;
    let response: Value =
        serde_json::from_str(&text).map_err(|error| format!("{error}: {text}"))?;
    let series = response["data"]["result"].as_array().ok_or(text)?;
    Ok(series.iter().map(|one| (one["metric"].to_string(), one["values"].clone())).collect())
}

async fn runs_all(site: &Site) {
    eventually("all programs of long-term storage", TIMEOUT * 2, || async {
        let status = site.get("/api/v1/status").await?;
        let ready = |name: &str| {
            let mut all = status["components"].as_array().into_iter().flatten();
            all.any(|it| it["name"] == name && it["state"] == "ready")
        };
        let programs = ["thanos_sidecar", "thanos_store", "thanos_compact", "thanos_query"];
        let missing: Vec<_> = programs.into_iter().filter(|name| !ready(name)).collect();
        if missing.is_empty() { Ok(()) } else { Err(format!("{missing:?}: {status}")) }
    })
    .await;
}

async fn passes_the_check(site: &Site) {
    let check = site.request("POST", "/api/v1/storage/check", json!({})).await.unwrap();
    let steps = check["steps"].as_array().unwrap();
    assert!(steps.len() >= 4 && steps.iter().all(|step| step["went"] != "bad"), "{check}");
}

async fn uploads(site: &Site, block: &Path) {
    eventually("the block to be uploaded", TIMEOUT, || async {
        let state = site.get("/api/v1/storage").await?;
        let is_uploaded = state["uploads"][0]["blocks"].as_u64() > Some(0);
        if is_uploaded { Ok(()) } else { Err(state.to_string()) }
    })
    .await;
    let meta = fs::read_to_string(block.join("meta.json")).unwrap();
    assert!(meta.contains("watchkeep_origin"), "{meta}");
}

async fn serves_from_the_store_only(site: &Site, at: u64) {
    let query = format!("/api/v1/query?query=long_ago&time={}", at + 60);
    let path = format!("/prometheus{query}");
    let response = eventually("an answer from the store", TIMEOUT * 2, || async {
        let response = site.get(&path).await?;
        let is_match = response["data"]["result"][0]["value"][1] == "42";
        if is_match { Ok(response) } else { Err(response.to_string()) }
    })
    .await;
    assert_eq!(response["data"]["result"][0]["metric"], json!({"__name__": "long_ago"}));

    let http = shared_http();
    let url = format!("http://{}:9090{query}", site.nodes[0].config.address);
    eventually("Prometheus to have nothing of it", TIMEOUT, || async {
        let sent = program_get(&http, &site.nodes[0].config.data(), &url).send().await;
        let response = sent.map_err(|error| error.to_string())?.json::<Value>().await;
        let response = response.map_err(|error| error.to_string())?;
        if response["data"]["result"] == json!([]) { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
    let state = site.get("/api/v1/storage").await.unwrap();
    assert_eq!(state["compact"]["halted"], false, "{state}");
}
