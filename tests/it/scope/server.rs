//! Runs a real Prometheus with given series or targets, or a real Alertmanager, and sends requests to it.

use super::wire::{self, Series};
use crate::harness::{component::Component, network::SERVER, node::TIMEOUT, wait::eventually};
use serde_json::Value;
use std::{
    fs,
    process::{Child, Stdio},
    sync::atomic::{AtomicU16, Ordering},
};
use tempfile::TempDir;

/// A test may run several servers.
fn free_address() -> String {
    static N_SERVERS: AtomicU16 = AtomicU16::new(0);
    let port = 9090 + N_SERVERS.fetch_add(1, Ordering::Relaxed);
    format!("{SERVER}:{port}")
}

pub struct Server {
    child: Child,
    url: String,
    client: reqwest::Client,
    dir: TempDir,
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Server {
    /// Prometheus with these series.
    pub async fn with(program: &Component, series: &[Series]) -> Self {
        let files = [("prometheus.yml", "storage: {exemplars: {max_exemplars: 10000}}\n")];
        let server = Self::prometheus(program, &files).await;
        server.write(series).await;
        server
    }

    /// Prometheus with these files, of which one is `prometheus.yml`.
    pub async fn prometheus(program: &Component, files: &[(&str, &str)]) -> Self {
        let arguments = [
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            "--web.enable-remote-write-receiver",
            "--storage.tsdb.retention.time=100y",
            "--enable-feature=native-histograms,exemplar-storage",
        ];
        Self::start(program, &arguments, files).await
    }

    /// Alertmanager alone.
    pub async fn alertmanager(program: &Component, config: &str) -> Self {
        let arguments =
            ["--config.file=am.yml", "--storage.path=data", "--cluster.listen-address="];
        Self::start(program, &arguments, &[("am.yml", config)]).await
    }

    async fn start(program: &Component, arguments: &[&str], files: &[(&str, &str)]) -> Self {
        let dir = tempfile::tempdir().unwrap();
        for (name, text) in files {
            fs::write(dir.path().join(name), text).unwrap();
        }
        let address = free_address();
        let child = program
            .command()
            .current_dir(dir.path())
            .args(arguments)
            .arg(format!("--web.listen-address={address}"))
            .stdout(Stdio::null())
            .stderr(fs::File::create(dir.path().join("log")).unwrap())
            .spawn()
            .unwrap();
        let client = crate::harness::http().build().unwrap();
        let server = Self { child, url: format!("http://{address}"), client, dir };
        server.ready().await;
        server
    }

    async fn ready(&self) {
        eventually("the program to be ready", TIMEOUT, || async {
            let result = self.client.get(format!("{}/-/ready", self.url)).send().await;
            let log = || fs::read_to_string(self.dir.path().join("log")).unwrap_or_default();
            match result {
                Ok(response) if response.status().is_success() => Ok(()),
                other => Err(format!("{other:?}\n{}", log())),
            }
        })
        .await;
    }

    async fn write(&self, series: &[Series]) {
        let response = self
            .client
            .post(format!("{}/api/v1/write", self.url))
            .header("Content-Type", "application/x-protobuf")
            .header("Content-Encoding", "snappy")
            .header("X-Prometheus-Remote-Write-Version", "0.1.0")
            .body(wire::request(series))
            .send()
            .await
            .unwrap();
        let status = response.status();
        assert!(status.is_success(), "{status}: {}", response.text().await.unwrap());
    }

    /// Posts a form, and returns the body. Errors are JSON, too.
    pub async fn post_form(&self, path: &str, form: &[(&str, String)]) -> Value {
        let request = self.client.post(format!("{}{path}", self.url)).form(form);
        let body = request.send().await.unwrap().bytes().await.unwrap();
        serde_json::from_slice(&body)
            .unwrap_or_else(|why| panic!("{form:?}: {why}: {}", String::from_utf8_lossy(&body)))
    }

    /// Posts JSON.
    pub async fn post(&self, path: &str, body: &Value) -> Value {
        let request = self.client.post(format!("{}{path}", self.url)).json(body);
        let response = request.send().await.unwrap();
        assert!(response.status().is_success(), "{path}: {}", response.text().await.unwrap());
        serde_json::from_slice(&response.bytes().await.unwrap()).unwrap_or_default()
    }

    /// Sends a request unchanged, and returns the response's status and text.
    pub async fn raw(&self, target: &str, form: Option<String>) -> (u16, String) {
        let url = format!("{}{target}", self.url);
        let request = match form {
            None => self.client.get(url),
            Some(form) => self
                .client
                .post(url)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .body(form),
        };
        let response = request.send().await.unwrap();
        (response.status().as_u16(), response.text().await.unwrap())
    }
}
