//! Target discovery. The same three addresses reach a real Prometheus by being declared, by HTTP SD, from a CSV
//! table, and by Consul: registered with a public client, read back through our Consul API, and read from a real
//! Consul. A CMDB that returns nonsense removes no target.

mod other_prometheus;

use crate::harness::{
    needs,
    network::FIRST_NODE,
    node::TIMEOUT,
    site::{Site, program::Program::Prometheus},
    wait::eventually,
};
use axum::{Router, routing::get};
use other_prometheus::OtherPrometheus;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    path::Path,
    process::{Child, Command, Stdio},
    sync::{Arc, Mutex},
};

const CMDB: &str = "127.0.10.9:8000";
const CONSUL: &str = "127.0.10.8:8500";
/// Nothing listens there: only discovery is tested, not scraping.
const TARGETS: [&str; 3] = ["127.0.10.21:9100", "127.0.10.22:9100", "127.0.10.23:9100"];
/// The target that the client registers and deregisters again.
const EXTRA: &str = "127.0.10.29:1";
/// The client version that this test is known to work with.
const CLIENT: &str = "py-consul==1.8.0";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_source_finds_the_same_targets_and_nonsense_removes_none() {
    let (site, cmdb) = start().await;
    has_the_same_targets(&site, &["declared", "sd", "catalogue", "table"]).await;
    let other = OtherPrometheus::start(site.dir(), &site.nodes[0], &site.token, None);
    other.finds(&site.http, &TARGETS).await;
    drop(other);
    loses_nothing_to_nonsense(&site, &cmdb).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn public_clients_of_consul_register_and_find_targets() {
    let prometheus = needs::path("WATCHKEEP_TEST_PROMETHEUS", "a Prometheus that knows Consul");
    let (site, _cmdb) = start().await;
    let run_script = python_client(&site).await;
    run_script(include_str!("discovery.py"), &[&[FIRST_NODE, "8420"][..], &TARGETS[..]].concat());
    has_the_same_targets(&site, &["declared", "python"]).await;
    let other = OtherPrometheus::start(site.dir(), &site.nodes[0], &site.token, Some(&prometheus));
    other.finds(&site.http, &TARGETS).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn public_clients_of_the_catalog_get_the_same_as_from_consul() {
    let (site, _cmdb) = start().await;
    let run_script = python_client(&site).await;
    let program = needs::path("WATCHKEEP_TEST_CONSUL", "the binary of Consul");
    let _consul = start_real_consul(&site, &program).await;
    let node = format!("{FIRST_NODE}:8420");
    run_script(
        include_str!("discovery/catalog.py"),
        &[program.to_str().unwrap(), CONSUL, node.as_str()],
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn targets_are_read_from_a_real_consul() {
    let program = needs::path("WATCHKEEP_TEST_CONSUL", "the binary of Consul");
    let (site, _cmdb) = start().await;
    let _consul = start_real_consul(&site, &program).await;
    let spec = json!({"type": "consul", "url": format!("http://{CONSUL}"), "project": "shop",
        "interval": "5s"});
    site.put("sources/real", spec).await;
    has_the_same_targets(&site, &["real"]).await;
}

/// A fake CMDB that serves whatever text the test sets.
struct Cmdb(Arc<Mutex<String>>);

impl Cmdb {
    async fn start() -> Self {
        let text = Arc::new(Mutex::new(format!("\u{feff}IP;port\r\n{}\r\n", table(&TARGETS))));
        let served = Arc::clone(&text);
        let handler = move || async move { served.lock().unwrap().clone() };
        let listener = tokio::net::TcpListener::bind(CMDB).await.unwrap();
        let router = Router::new().route("/hosts.csv", get(handler));
        tokio::spawn(async move { axum::serve(listener, router).await });
        Self(text)
    }

    fn set(&self, text: &str) {
        text.clone_into(&mut self.0.lock().unwrap());
    }
}

fn table(targets: &[&str]) -> String {
    targets.iter().map(|it| it.replace(':', ";")).collect::<Vec<_>>().join("\r\n")
}

async fn start() -> (Site, Cmdb) {
    let site = Site::builder().programs(&[Prometheus]).start().await;
    let cmdb = Cmdb::start().await;
    declares(&site).await;
    (site, cmdb)
}

/// Three targets, and sources that read them from this very node, or from a CMDB.
async fn declares(site: &Site) {
    let own = format!("{FIRST_NODE}:8420");
    let allow: Vec<&str> = TARGETS.into_iter().chain([CMDB, CONSUL, EXTRA, &own]).collect();
    site.change_settings(json!({"outgoing": {"allow": allow}})).await;
    site.put("projects/shop", json!({})).await;
    site.put("scrape-jobs/declared", json!({})).await;
    let spec = json!({"job": "declared", "project": "shop", "targets": TARGETS});
    site.put("targets/three", spec).await;
    site.put_secret("own", &site.token).await;
    let url = format!("http://{own}");
    let sd = json!({"type": "http-sd", "url": format!("{url}/api/v1/sd/declared"), "job": "sd",
        "token_secret": "own", "project": "shop", "interval": "5s"});
    site.put("sources/sd", sd).await;
    let consul = json!({"type": "consul", "url": url, "services": ["declared"], "job": "catalogue",
        "token_secret": "own", "project": "shop", "interval": "5s"});
    site.put("sources/catalogue", consul).await;
    let cmdb = json!({"type": "csv", "url": format!("http://{CMDB}/hosts.csv"), "job": "table",
        "project": "shop", "interval": "5s"});
    site.put("sources/cmdb", cmdb).await;
}

/// Installs an unmodified public Consul client, and returns a function that runs a script with arguments.
async fn python_client(site: &Site) -> impl Fn(&str, &[&str]) {
    let home = site.dir().join("python");
    let run = |program: &Path, args: &[&str]| {
        let done = Command::new(program).args(args).output();
        done.is_ok_and(|done| done.status.success())
    };
    let has_venv = run(Path::new("python3"), &["-m", "venv", home.to_str().unwrap()]);
    let python = home.join("bin/python");
    let install = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check", CLIENT];
    if !has_venv || !run(&python, &install) {
        needs::skip(&format!("python3 with venv, and {CLIENT} from PyPI"));
    }
    // The token is limited to one project, which has no target of that job yet.
    let token = site.project_token("shop", "operator").await;
    move |script: &str, args: &[&str]| {
        let done = Command::new(&python)
            .args(["-c", script])
            .args(args)
            .env("TOKEN", &token)
            .output()
            .unwrap();
        assert!(done.status.success(), "{done:?}");
    }
}

async fn start_real_consul(site: &Site, program: &Path) -> Consul {
    let (host, port) = CONSUL.split_once(':').unwrap();
    let child = Command::new(program)
        .args(["agent", "-dev", "-bind", host, "-client", host, "-http-port", port])
        .args(["-dns-port=-1", "-grpc-port=-1"])
        // It would contact its vendor otherwise.
        .args(["-hcl", "disable_update_check = true"])
        .current_dir(site.dir())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn();
    let consul = Consul(child.unwrap());
    for (n, target) in TARGETS.iter().enumerate() {
        let (host, port) = target.split_once(':').unwrap();
        let port: u16 = port.parse().unwrap();
        let body =
            json!({"ID": format!("real-{n}"), "Name": "real", "Address": host, "Port": port});
        let url = format!("http://{CONSUL}/v1/agent/service/register");
        eventually("Consul to take a service", TIMEOUT, || async {
            let sent = site.http.put(&url).json(&body).send().await;
            let sent = sent.and_then(reqwest::Response::error_for_status);
            sent.map(drop).map_err(|error| error.to_string())
        })
        .await;
    }
    consul
}

/// The addresses that the real Prometheus has for this job.
async fn scraped(site: &Site, job: &str) -> Result<BTreeSet<String>, String> {
    let response = site.nodes[0].config.program_json(9090, "/api/v1/targets?state=active").await?;
    let active = response["data"]["activeTargets"].as_array().ok_or("no targets")?;
    let of_job = active.iter().filter(|it| it["labels"]["job"] == job);
    Ok(of_job.filter_map(|it| Some(it["labels"]["instance"].as_str()?.to_owned())).collect())
}

async fn has_the_same_targets(site: &Site, jobs: &[&str]) {
    let wanted: BTreeSet<String> = TARGETS.map(str::to_owned).into();
    for job in jobs {
        eventually(&format!("the targets of {job}"), TIMEOUT, || async {
            let found = scraped(site, job).await?;
            if found == wanted {
                return Ok(());
            }
            let sources = site.get("/api/v1/observed/sources").await?;
            Err(format!("{found:?}; {sources}"))
        })
        .await;
    }
    println!("the same targets by {}", jobs.join(", "));
}

async fn wait_for_cmdb_state(site: &Site, state: &str) -> Value {
    eventually(&format!("the CMDB to be {state}"), TIMEOUT, || async {
        let sources = site.get("/api/v1/observed/sources").await?;
        let all = sources.as_array().ok_or_else(|| sources.to_string())?;
        let cmdb = all.iter().find(|it| it["name"] == "cmdb" && it["state"] == state);
        cmdb.cloned().ok_or_else(|| sources.to_string())
    })
    .await
}

async fn loses_nothing_to_nonsense(site: &Site, cmdb: &Cmdb) {
    let all = scraped(site, "table").await.unwrap();
    for (text, state, code) in [
        ("<html><body>Sign in</body></html>", "failed", "WK-3042"),
        ("IP;port\r\n127.0.10.21;9100\r\n", "held", "WK-3033"),
    ] {
        cmdb.set(text);
        wait_for_cmdb_state(site, state).await;
        eventually("the fault of the source", TIMEOUT, || async {
            let faults = site.faults(code).await?;
            let has_fault = faults.iter().any(|it| it["object"] == "source/cmdb");
            if has_fault { Ok(()) } else { Err(format!("{code}: {faults:?}")) }
        })
        .await;
        assert_eq!(scraped(site, "table").await.unwrap(), all, "{state}");
    }
    let pass = "/api/v1/sources/cmdb/pull?let_pass=true";
    site.request("POST", pass, Value::Null).await.unwrap();
    // The counts are reported only after the change has been applied.
    eventually("the CMDB to say what is gone", TIMEOUT, || async {
        let cmdb = wait_for_cmdb_state(site, "current").await;
        let is_reported = cmdb["removed"] == 2 && cmdb["found"] == 1;
        if is_reported { Ok(()) } else { Err(cmdb.to_string()) }
    })
    .await;
    eventually("the fault to be over", TIMEOUT, || async {
        let faults = site.faults("WK-3033").await?;
        if faults.is_empty() { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
    eventually("two targets to go", TIMEOUT, || async {
        let left = scraped(site, "table").await?;
        if left.len() == 1 { Ok(()) } else { Err(format!("{left:?}")) }
    })
    .await;
}

/// A real Consul, stopped on drop.
struct Consul(Child);

impl Drop for Consul {
    fn drop(&mut self) {
        let pid = Pid::from_raw(i32::try_from(self.0.id()).unwrap()).unwrap();
        let _ = kill_process(pid, Signal::TERM);
        let _ = self.0.wait();
    }
}
