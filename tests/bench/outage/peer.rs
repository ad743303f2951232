//! Two Prometheus and a cluster of three Alertmanagers, configured as their documentation describes.

use super::{
    grouping, intervals, rule_group,
    site::{RACKS, Site, rack},
    with,
};
use crate::harness::{component::Component, processes::end_with_the_test};
use serde_json::{Value, json};
use std::{
    fs,
    path::Path,
    process::{Child, Command, Stdio},
};

const HOSTS: [&str; 3] = ["127.0.1.11", "127.0.1.12", "127.0.1.13"];

/// Ends its processes when it is dropped.
pub struct Peer(Vec<Child>);

impl Peer {
    pub fn start(dir: &Path, site: &Site) -> Self {
        end_with_the_test(dir);
        let write = |name: &str, content: Value| {
            fs::write(dir.join(name), content.to_string()).unwrap();
            dir.join(name).display().to_string()
        };
        let receiver = json!({"name": "bench", "webhook_configs": [{"url": site.url()}]});
        let routing =
            json!({"route": with(grouping(), "receiver", "bench"), "receivers": [receiver]});
        let routing = write("alertmanager.yml", routing);
        let rules = write("rules.yml", json!({"groups": [with(rule_group(), "name", "bench")]}));
        let racks: Value = (0..RACKS).map(rack).collect();
        let alertmanagers = json!([{"targets": HOSTS.map(|host| format!("{host}:9093"))}]);
        let scraping = json!({
            "global": intervals(),
            "rule_files": [rules],
            "alerting": {"alertmanagers": [{"static_configs": alertmanagers}]},
            "scrape_configs": [{"job_name": "bench", "proxy_url": site.url(), "static_configs": racks}],
        });
        let scraping = write("prometheus.yml", scraping);

        let mut peer = Self(Vec::new());
        for host in HOSTS {
            let mut command = Component::of_bundle("alertmanager").command();
            command.args([
                format!("--config.file={routing}"),
                format!("--storage.path={}/alertmanager-{host}", dir.display()),
                format!("--web.listen-address={host}:9093"),
                format!("--cluster.listen-address={host}:9094"),
                format!("--cluster.advertise-address={host}:9094"),
            ]);
            peer.spawn(command.args(HOSTS.map(|other| format!("--cluster.peer={other}:9094"))));
        }
        for host in &HOSTS[..2] {
            peer.spawn(Component::of_bundle("prometheus").command().args([
                format!("--config.file={scraping}"),
                format!("--storage.tsdb.path={}/prometheus-{host}", dir.display()),
                format!("--web.listen-address={host}:9090"),
            ]));
        }
        peer
    }

    fn spawn(&mut self, command: &mut Command) {
        self.0.push(command.arg("--log.level=warn").stdout(Stdio::null()).spawn().unwrap());
    }
}

impl Drop for Peer {
    fn drop(&mut self) {
        for child in &mut self.0 {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}
