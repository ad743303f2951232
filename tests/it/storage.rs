//! Long-term storage with real Thanos and a block of the real promtool: what Prometheus has no more is
//! answered all the same, through Query.

mod faults;

use crate::harness::{
    bundle,
    demo::kill,
    grafana, home, needs,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    program_get, unpacked,
    wait::eventually,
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
use tempfile::TempDir;

/// Twice as long as Prometheus keeps anything.
pub const AGE_S: u64 = 30 * 24 * 60 * 60;
/// Numbers that differ from scrape to scrape.
const RATES: &str = r#"rate(process_cpu_seconds_total{job="watchkeep"}[10s])"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_prometheus_has_no_more_is_answered_from_a_folder() {
    let site = Site::start("127.0.49.1").await;
    let folder = site.dir.path().join("store");
    let place = json!({"type": "directory", "directory": folder});
    let settings = json!({"storage": {"place": place}, "prometheus": timing()});
    site.names_a_port_that_is_taken(&settings).await;
    site.keeps_it(settings, &folder).await;
    site.gives_the_same_numbers_everywhere().await;
    site.leaves_others_alone(&folder).await;
    site.is_impatient().await;
    site.says_that_compact_has_halted(&folder).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_prometheus_has_no_more_is_answered_from_a_bucket() {
    let program = needs::s3_server();
    let site = Site::start("127.0.49.2").await;
    let root = site.dir.path().join("s3");
    let (host, blocks) = ("127.0.49.9", root.join(BLOCKS));
    let service = Service::start(&program, &root, host);
    let (path, value) = ("/api/v1/secrets/store-key", json!({"value": SECRET}));
    site.asks("PUT", path, json!({"spec": {}})).await.unwrap();
    site.asks("POST", &format!("{path}/value"), value).await.unwrap();
    let mut settings = service.settings();
    settings["prometheus"] = timing();
    site.keeps_it(settings, &blocks).await;
    service.has_whole_blocks();

    site.is_impatient().await;
    drop(service);
    let waiting = site.says_that_the_bucket_is_gone(host).await;
    // It is back, and the key has expired meanwhile.
    let _service = Service::with_key(&program, &root, host, NEXT_SECRET);
    site.says_that_the_key_is_refused(host).await;
    let value = json!({"value": NEXT_SECRET});
    site.asks("POST", &format!("{path}/value"), value).await.unwrap();
    eventually("what has waited to be uploaded", TIMEOUT, || async {
        let is_there = blocks.join(&waiting).join("meta.json").exists();
        if is_there { Ok(()) } else { Err(format!("no {}", waiting.display())) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backups_go_to_a_bucket_and_only_the_newest_stay() {
    let (program, dir) = (needs::s3_server(), home());
    let node = NodeConfig::new(&dir.path().join("n1"), "127.0.49.3").start();
    let admin = admin_token(&[&node]).await;
    let site = Site { node, admin, dir };
    let root = site.dir.path().join("s3");
    let service = Service::start(&program, &root, "127.0.49.8");
    for (name, value) in [("store-key", SECRET), ("passphrase", "correct horse battery")] {
        let path = format!("/api/v1/secrets/{name}");
        site.asks("PUT", &path, json!({"spec": {}})).await.unwrap();
        site.asks("POST", &format!("{path}/value"), json!({"value": value})).await.unwrap();
    }
    let of_storage = service.settings();
    let mut s3 = of_storage["storage"]["place"].clone();
    s3.as_object_mut().unwrap().remove("type");
    let backups = json!({"passphrase_secret": "passphrase", "keep": 2, "s3": s3});
    let settings = json!({"spec": {"backups": backups, "outgoing": of_storage["outgoing"]}});
    site.asks("PUT", "/api/v1/settings/default", settings).await.unwrap();
    let back_up = async || site.asks("POST", "/api/v1/backups", Value::Null).await;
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

    drop(service);
    let refusal = back_up().await.unwrap_err();
    assert!(refusal.contains("127.0.49.8:9000") && !refusal.contains(SECRET), "{refusal}");
}

/// Nobody waits long for a scrape or an alert.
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

    /// Those of a site that keeps its blocks there, with [`SECRET`] as the secret `store-key`.
    pub fn settings(&self) -> Value {
        let endpoint = self.endpoint();
        let place = json!({"type": "s3", "endpoint": endpoint, "insecure": true,
            "bucket": "metrics", "prefix": "site-a", "access_key": "watchkeep",
            "secret_key": "store-key"});
        json!({"storage": {"place": place}, "outgoing": {"allow": [endpoint]}})
    }

    /// Thanos' own check finds nothing wrong in any block, nor two for the same time.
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
        let said = String::from_utf8_lossy(&checked.stderr);
        assert!(checked.status.success() && said.contains("verify task completed"), "{said}");
        for issue in ["detected issue", "found overlapped blocks"] {
            assert!(!said.contains(issue), "{said}");
        }
    }
}

impl Drop for Service {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// When it was so many seconds ago.
pub fn before(seconds: u64) -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() - seconds
}

/// A block with one sample of that time, as Prometheus makes them.
pub fn made(dir: &Path, at: u64) -> PathBuf {
    let text = format!("# TYPE long_ago gauge\nlong_ago 42 {at}\n# EOF\n");
    made_of(dir, &text).pop().expect("a block")
}

/// The blocks that promtool makes of samples in the text format of OpenMetrics.
pub fn made_of(dir: &Path, samples: &str) -> Vec<PathBuf> {
    let promtool = &unpacked::component(&bundle(), "prometheus").programs["promtool"];
    let (text, blocks) = (dir.join("long-ago.txt"), dir.join("made"));
    fs::write(&text, samples).unwrap();
    let made = Command::new(promtool)
        .args(["tsdb", "create-blocks-from", "openmetrics"])
        .args([&text, &blocks])
        .output()
        .unwrap();
    assert!(made.status.success(), "{made:?}");
    let entries = fs::read_dir(&blocks).unwrap().map(|entry| entry.unwrap().path());
    entries.filter(|path| path.join("meta.json").exists()).collect()
}

/// Gives a folder with all that is in it to somebody.
fn give(path: &Path, (uid, gid): (u32, u32)) {
    chown(path, Some(uid), Some(gid)).unwrap();
    if path.is_dir() {
        fs::read_dir(path).unwrap().for_each(|entry| give(&entry.unwrap().path(), (uid, gid)));
    }
}

/// Puts a block among those of a node's Prometheus; says where.
pub fn give_to_prometheus(node: &Node, block: &Path) -> PathBuf {
    let data = node.config.data().join("components/prometheus/data");
    let owner = fs::metadata(&data).unwrap();
    give(block, (owner.uid(), owner.gid()));
    let there = data.join(block.file_name().unwrap());
    fs::rename(block, &there).unwrap();
    there
}

struct Site {
    node: Node,
    admin: String,
    dir: TempDir,
}

impl Site {
    /// One node with real Thanos, and the stand-in for Grafana.
    async fn start(address: &str) -> Self {
        let (thanos, grafana) = (needs::thanos(), needs::grafana());
        let dir = home();
        let mut config = NodeConfig::new(&dir.path().join("n1"), address);
        config.add_unpacked_programs();
        config.add_unpacked(&thanos);
        let packed = grafana::packed(dir.path(), &grafana);
        symlink(packed, config.data().join("grafana.wkb")).unwrap();
        let node = config.start();
        let admin = admin_token(&[&node]).await;
        Self { node, admin, dir }
    }

    /// With these settings blocks arrive in a folder, and are answered from there.
    async fn keeps_it(&self, settings: Value, folder: &Path) {
        self.asks("PUT", "/api/v1/settings/default", json!({"spec": settings})).await.unwrap();
        self.runs_all().await;
        self.tries_it().await;
        let at = before(AGE_S);
        let block = give_to_prometheus(&self.node, &made(self.dir.path(), at));
        self.uploads(&folder.join(block.file_name().unwrap())).await;

        fs::remove_dir_all(&block).unwrap();
        for program in ["prometheus", "thanos"] {
            pids(&self.node.config.home, program).into_iter().for_each(kill);
        }
        self.answers_from_there_alone(at).await;

        // Prometheus takes a query with a limit, as it takes all while Query or the sidecars are not ready.
        let path = format!("/prometheus/api/v1/query?query=long_ago&time={at}&limit=5");
        let local =
            eventually("Prometheus", TIMEOUT, || self.asks("GET", &path, Value::Null)).await;
        assert!(local["warnings"].to_string().contains("storage was not queried"), "{local}");
    }

    /// Of one question about the same past, whichever way it is asked. There is one Prometheus, so no other
    /// replica could have numbers of its own.
    async fn gives_the_same_numbers_everywhere(&self) {
        let here = format!("http://{}", self.node.config.address);
        let prometheus = format!("{here}:9090");
        let (at, numbers) = eventually("some scrapes in a row", TIMEOUT, || async {
            // What was scraped by then is written by now.
            let at = before(10);
            let numbers = self.rates(&prometheus, None, at).await?;
            let is_enough = numbers.values().any(|values| values.as_array().unwrap().len() > 5);
            if is_enough { Ok((at, numbers)) } else { Err(format!("{numbers:?}")) }
        })
        .await;
        let token = Some(self.admin.as_str());
        let ways = [
            (format!("{here}:10904"), None),
            (format!("{here}:8420/prometheus"), token),
            (format!("{here}:8430/api/datasources/proxy/uid/prometheus"), token),
        ];
        for (way, token) in ways {
            eventually(&format!("the same numbers from {way}"), TIMEOUT, || async {
                let found = self.rates(&way, token, at).await?;
                // Thanos has another version of Prometheus' engine, which may round differently.
                let is_same = crate::scope::compare::same(&json!(found), &json!(numbers));
                if is_same { Ok(()) } else { Err(format!("{found:?} are not {numbers:?}")) }
            })
            .await;
        }
    }

    /// Values of [`RATES`] in the 20 s before `at`, by the labels of each series. Without a token a program is
    /// asked itself.
    async fn rates(
        &self,
        url: &str,
        token: Option<&str>,
        at: u64,
    ) -> Result<BTreeMap<String, Value>, String> {
        let http = crate::harness::http().build().unwrap();
        let url = format!("{url}/api/v1/query_range");
        let request = match token {
            Some(token) => http.get(&url).bearer_auth(token),
            None => program_get(&http, &self.node.config.data(), &url),
        };
        let (start, end) = ((at - 20).to_string(), at.to_string());
        let asked = [("query", RATES), ("start", &start), ("end", &end), ("step", "2")];
        let answer = request.query(&asked).send().await.map_err(|error| error.to_string())?;
        let text = answer.text().await.map_err(|error| error.to_string())?;
        let answer: Value =
            serde_json::from_str(&text).map_err(|error| format!("{error}: {text}"))?;
        let series = answer["data"]["result"].as_array().ok_or(text)?;
        Ok(series.iter().map(|one| (one["metric"].to_string(), one["values"].clone())).collect())
    }

    async fn asks(&self, method: &str, path: &str, body: Value) -> Result<Value, String> {
        match self.node.call(&self.admin, method, path, body).await? {
            (200..300, answer) => Ok(answer),
            (status, answer) => Err(format!("{path}: {status} {answer}")),
        }
    }

    async fn runs_all(&self) {
        eventually("all programs of long-term storage", TIMEOUT * 2, || async {
            let status = self.asks("GET", "/api/v1/status", Value::Null).await?;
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

    async fn tries_it(&self) {
        let tried = self.asks("POST", "/api/v1/storage/check", json!({})).await.unwrap();
        let steps = tried["steps"].as_array().unwrap();
        assert!(steps.len() >= 4 && steps.iter().all(|step| step["went"] != "bad"), "{tried}");
    }

    async fn uploads(&self, block: &Path) {
        eventually("the block to be uploaded", TIMEOUT, || async {
            let state = self.asks("GET", "/api/v1/storage", Value::Null).await?;
            let is_there = state["uploads"][0]["blocks"].as_u64() > Some(0);
            if is_there { Ok(()) } else { Err(state.to_string()) }
        })
        .await;
        let meta = fs::read_to_string(block.join("meta.json")).unwrap();
        assert!(meta.contains("watchkeep_origin"), "{meta}");
    }

    async fn answers_from_there_alone(&self, at: u64) {
        let question = format!("/api/v1/query?query=long_ago&time={}", at + 60);
        let path = format!("/prometheus{question}");
        let answer = eventually("an answer from the store", TIMEOUT * 2, || async {
            let answer = self.asks("GET", &path, Value::Null).await?;
            let is_it = answer["data"]["result"][0]["value"][1] == "42";
            if is_it { Ok(answer) } else { Err(answer.to_string()) }
        })
        .await;
        assert_eq!(answer["data"]["result"][0]["metric"], json!({"__name__": "long_ago"}));

        let http = crate::harness::http().build().unwrap();
        let url = format!("http://{}:9090{question}", self.node.config.address);
        eventually("Prometheus to have nothing of it", TIMEOUT, || async {
            let asked = program_get(&http, &self.node.config.data(), &url).send().await;
            let answer = asked.map_err(|error| error.to_string())?.json::<Value>().await;
            let answer = answer.map_err(|error| error.to_string())?;
            if answer["data"]["result"] == json!([]) { Ok(()) } else { Err(answer.to_string()) }
        })
        .await;
        let state = self.asks("GET", "/api/v1/storage", Value::Null).await.unwrap();
        assert_eq!(state["compact"]["halted"], false, "{state}");
    }
}
