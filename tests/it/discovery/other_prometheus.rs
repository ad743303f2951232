//! A third-party Prometheus that discovers our targets: from the file that our nodes write, by HTTP SD, and through
//! our Consul API at `/v1`. Debian's build lacks Consul support; `WATCHKEEP_TEST_PROMETHEUS` names a binary that has
//! it, as `scripts/prometheus` builds it.

use super::TIMEOUT;
use crate::harness::{component::Component, node::Node, wait::eventually};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::Path,
    process::{Child, Command, Stdio},
};

const ADDRESS: &str = "127.0.10.7:9090";

pub struct OtherPrometheus {
    child: Child,
    /// One for each kind of discovery.
    jobs: Vec<&'static str>,
}

impl OtherPrometheus {
    /// It looks for the targets of the scrape job `declared`. Without `with_consul` it is the bundle's program.
    pub fn start(dir: &Path, node: &Node, token: &str, with_consul: Option<&Path>) -> Self {
        let home = dir.join("other");
        let own = format!("{}:8420", node.config.address);
        fs::create_dir_all(&home).unwrap();
        let file = node.config.data().join("components/prometheus/targets/declared.json");
        let sd = json!({"url": format!("http://{own}/api/v1/sd/declared"), "refresh_interval": "1s",
            "authorization": {"credentials": token}});
        let mut configs = vec![
            json!({"job_name": "file", "file_sd_configs": [{"files": [file]}]}),
            json!({"job_name": "http", "http_sd_configs": [sd]}),
        ];
        let mut jobs = vec!["file", "http"];
        let mut command = match with_consul {
            Some(program) => {
                let sd = json!({"server": own, "token": token, "services": ["declared"],
                    "refresh_interval": "1s"});
                configs.push(json!({"job_name": "consul", "consul_sd_configs": [sd]}));
                jobs.push("consul");
                Command::new(program)
            }
            None => Component::of_bundle("prometheus").command(),
        };
        let config = json!({ "scrape_configs": configs }).to_string();
        fs::write(home.join("prometheus.yml"), config).unwrap();
        let child = command
            .current_dir(&home)
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"])
            .arg(format!("--web.listen-address={ADDRESS}"))
            .stdout(Stdio::null())
            .stderr(fs::File::create(home.join("log")).unwrap())
            .spawn();
        Self { child: child.unwrap(), jobs }
    }

    /// Waits until each kind of discovery has found exactly these targets.
    pub async fn finds(&self, http: &reqwest::Client, wanted: &[&str]) {
        let wanted: BTreeSet<&str> = wanted.iter().copied().collect();
        for job in &self.jobs {
            eventually(&format!("its targets by {job}"), TIMEOUT, || async {
                let url = format!("http://{ADDRESS}/api/v1/targets?state=active");
                let response = http.get(url).send().await.map_err(|error| error.to_string())?;
                let response: Value = response.json().await.map_err(|error| error.to_string())?;
                let active = response["data"]["activeTargets"].as_array().ok_or("no targets")?;
                let found = active.iter().filter(|it| it["scrapePool"] == *job);
                let found = found.filter_map(|it| it["labels"]["instance"].as_str());
                let found: BTreeSet<&str> = found.collect();
                if found == wanted { Ok(()) } else { Err(format!("{found:?}")) }
            })
            .await;
        }
        println!("another Prometheus finds the same by {}", self.jobs.join(", "));
    }
}

impl Drop for OtherPrometheus {
    fn drop(&mut self) {
        let pid = Pid::from_raw(i32::try_from(self.child.id()).unwrap()).unwrap();
        let _ = kill_process(pid, Signal::TERM);
        let _ = self.child.wait();
    }
}
