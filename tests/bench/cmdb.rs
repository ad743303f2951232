//! 100,000 targets sent as one list, as by a CMDB: how long until they are accepted, in the file that Prometheus
//! reads, and in its own list; and what sending the same list again costs.

use super::{
    harness::{
        node::{Node, NodeConfig, admin_token},
        nodes::resident,
        program_get,
        wait::eventually,
    },
    ms, print,
};
use serde_json::{Value, json};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    time::{Duration, Instant},
};

const ADDRESS: &str = "127.0.2.1";
/// `WATCHKEEP_BENCH_TARGETS` overrides it.
const TARGETS: usize = 100_000;
const TIMEOUT: Duration = Duration::from_mins(4);
/// Longer than it takes until a node gives freed memory back.
const IDLE: Duration = Duration::from_secs(45);

struct Site {
    node: Node,
    token: String,
    http: reqwest::Client,
    n_targets: usize,
}

pub async fn cmdb() {
    let n_targets = std::env::var("WATCHKEEP_BENCH_TARGETS").ok().and_then(|n| n.parse().ok());
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
    config.add_programs();
    let node = config.start();
    let token = admin_token(&[&node]).await;
    let http = reqwest::Client::builder().no_proxy().timeout(TIMEOUT).build().unwrap();
    let site = Site { node, token, http, n_targets: n_targets.unwrap_or(TARGETS) };
    site.prepare().await;

    let began = Instant::now();
    let changes = site.send_list(9).await;
    site.line("accepted", began.elapsed());
    assert_eq!(changes, site.n_targets);
    site.in_the_file(9).await;
    site.line("in the file of Prometheus", began.elapsed());
    eventually("Prometheus to have all targets", TIMEOUT, || site.in_prometheus()).await;
    site.line("in Prometheus", began.elapsed());

    let began = Instant::now();
    let changes = site.send_list(9).await;
    site.line("the same list again", began.elapsed());
    assert_eq!(changes, 0);

    let began = Instant::now();
    let changes = site.send_list(10).await;
    assert_eq!(changes, 1);
    site.in_the_file(10).await;
    site.line("one target is another, in the file of Prometheus", began.elapsed());
    tokio::time::sleep(IDLE).await;
    site.line("idle", IDLE);
}

impl Site {
    fn line(&self, what: &str, took: Duration) {
        let pid = u32::try_from(self.node.pid().as_raw_nonzero().get()).unwrap();
        print(json!({
            "figure": "targets_of_a_cmdb", "targets": self.n_targets, "what": what, "took_ms": ms(took),
            "resident_bytes": resident(pid),
        }));
    }

    /// Nothing listens at the targets, and they are hardly ever scraped.
    async fn prepare(&self) {
        let job = json!({"scrape_interval": "12h", "scrape_timeout": "2s"});
        let all = json!([
            {"kind": "project", "name": "bench", "spec": {}},
            {"kind": "scrape-job", "name": "bench", "spec": job},
        ]);
        eventually("the job to be taken", TIMEOUT, || async {
            match self.node.call(&self.token, "POST", "/api/v1/apply", all.clone()).await? {
                (200..=299, _) => Ok(()),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await;
        eventually("Prometheus to run", TIMEOUT, || async {
            let url = format!("http://{ADDRESS}:9090/-/ready");
            let response = program_get(&self.http, &self.node.config.data(), &url).send().await;
            match response.map(|response| response.status().is_success()) {
                Ok(true) => Ok(()),
                other => Err(format!("{other:?}")),
            }
        })
        .await;
    }

    /// Sends the whole list, whose last target has this port. Returns the number of changes.
    async fn send_list(&self, port: u16) -> usize {
        let target = |n: usize| {
            let port = if n + 1 == self.n_targets { port } else { 9 };
            let a = n / 62_500 + 1;
            let b = n / 250 % 250;
            let c = n % 250 + 1;
            let address = format!("127.{a}.{b}.{c}:{port}");
            json!({"name": format!("bench-{n}"), "spec": {
                "job": "bench", "project": "bench", "targets": [address],
            }})
        };
        let list = json!({"items": (0..self.n_targets).map(target).collect::<Vec<_>>()});
        let url = format!("{}/api/v1/targets?source=cmdb&prune=true", self.node.config.url());
        let request = self.http.put(url).bearer_auth(&self.token).json(&list);
        let response = request.send().await.unwrap();
        let status = response.status();
        let text = response.text().await.unwrap();
        assert!(status.is_success(), "{status} {}", text.chars().take(500).collect::<String>());
        let response: Value = serde_json::from_str(&text).unwrap();
        response["changes"].as_array().unwrap().len()
    }

    /// Waits until every target is there, the last one with this port.
    async fn in_the_file(&self, port: u16) {
        let file = self.node.config.data().join("components/prometheus/targets/bench.json");
        let last = if port == 9 { 0 } else { 1 };
        eventually("the file to have all targets", TIMEOUT, || async {
            let text = fs::read_to_string(&file).map_err(|error| error.to_string())?;
            let n_others = text.matches(&format!(":{port}\"")).count();
            let n_usual = text.matches(":9\"").count();
            match (n_usual, n_others >= last) {
                (n, true) if n + last == self.n_targets => Ok(()),
                found => Err(format!("{found:?}")),
            }
        })
        .await;
    }

    async fn in_prometheus(&self) -> Result<(), String> {
        let url = format!("http://{ADDRESS}:9090/metrics");
        let response = program_get(&self.http, &self.node.config.data(), &url).send().await;
        let text = response.map_err(|error| error.to_string())?.text().await;
        let text = text.map_err(|error| error.to_string())?;
        let known = "prometheus_sd_discovered_targets{config=\"bench\",name=\"scrape\"} ";
        let known = text.lines().find_map(|line| line.strip_prefix(known)?.parse::<f64>().ok());
        let known = known.unwrap_or_default();
        // Printed as 100000 or 1e+05.
        if format!("{known:.0}") == self.n_targets.to_string() {
            Ok(())
        } else {
            Err(known.to_string())
        }
    }
}
