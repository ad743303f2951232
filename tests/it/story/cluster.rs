//! Three nodes that stop, start and are restored, and requests to whichever of them runs.

use crate::harness::{
    clock,
    damage::{self, Harm, WAL},
    node::{Node, NodeConfig, TIMEOUT},
    nodes::end_leftovers,
    processes::pids,
    program,
    site::Site,
    wait::eventually,
    write_private,
};
use serde_json::{Value, json};
use std::{fs, path::PathBuf, time::Duration};
use tokio::process::Command;
use watchkeep_story::Damage;

pub struct RunningNodes {
    pub configs: [NodeConfig; 3],
    nodes: [Option<Node>; 3],
    dir: PathBuf,
    token: String,
    http: reqwest::Client,
    /// Orderly stops and power cuts alternate.
    stops: usize,
    /// It gets no requests, whose times would be two days ahead.
    with_wrong_clock: Option<usize>,
}

impl RunningNodes {
    pub fn take_from(site: &mut Site) -> Self {
        let nodes: [Node; 3] = site.take_nodes();
        let configs = nodes.each_ref().map(|node| node.config.clone());
        let token = site.token.clone();
        let http = crate::harness::http().timeout(Duration::from_secs(30)).build().unwrap();
        Self {
            configs,
            nodes: nodes.map(Some),
            dir: site.dir().to_owned(),
            token,
            http,
            stops: 0,
            with_wrong_clock: None,
        }
    }

    /// Stops these nodes with their programs.
    pub async fn stop(&mut self, which: &[usize]) {
        self.stops += 1;
        let is_power_cut = self.stops.is_multiple_of(2);
        let stop = |&index: &usize| {
            let node = self.nodes[index].take().unwrap();
            tokio::task::spawn_blocking(move || {
                if is_power_cut {
                    end_leftovers(&node.config.home);
                }
                end_leftovers(&node.stop().home);
            })
        };
        futures_util::future::try_join_all(which.iter().map(stop)).await.unwrap();
    }

    /// Returns once they have a leader.
    pub async fn start(&mut self, which: &[usize]) {
        for &index in which {
            self.nodes[index] = Some(self.configs[index].clone().start());
        }
        for &index in which {
            eventually("a node to be back", TIMEOUT, || async {
                let path = "/api/v1/projects?consistency=strong";
                let (status, body) =
                    self.send(&self.configs[index], "GET", path, &Value::Null).await?;
                if status == 200 { Ok(()) } else { Err(body.to_string()) }
            })
            .await;
        }
    }

    pub fn damage(&self, node: usize, damage: Damage) {
        let data_dir = self.configs[node].data();
        // Or a long story would make its disk suspect.
        let _ = fs::remove_dir_all(data_dir.join("repairs"));
        match damage {
            Damage::FlippedBit => damage::inflict(&data_dir, "state.redb", Harm::FlippedBit),
            Damage::CutFile => damage::inflict(&data_dir, "state.redb", Harm::Cut),
            Damage::EmptyFile => damage::inflict(&data_dir, "raft-log.redb", Harm::Empty),
            Damage::Wal if data_dir.join(WAL).exists() => {
                damage::inflict(&data_dir, WAL, Harm::Overwritten)
            }
            Damage::Wal => {}
        }
    }

    pub fn step_clock(&mut self, node: usize, offset_s: i32) {
        clock::shift_node(self.nodes[node].as_ref().unwrap(), offset_s);
        self.with_wrong_clock = (offset_s != 0).then_some(node);
    }

    /// Leaves one node running that has a Prometheus.
    pub async fn lose_quorum(&mut self) {
        let survivor = eventually("a node with a Prometheus", TIMEOUT, || async {
            let found = self.configs.iter().position(|it| !pids(&it.home, "prometheus").is_empty());
            found.ok_or_else(|| "none runs".to_owned())
        })
        .await;
        self.stop(&[(survivor + 1) % 3, (survivor + 2) % 3]).await;
    }

    pub async fn start_stopped(&mut self) {
        let stopped: Vec<usize> = (0..3).filter(|it| self.nodes[*it].is_none()).collect();
        self.start(&stopped).await;
    }

    /// The arguments that name the backup and its passphrase.
    fn backup(&self) -> String {
        let passphrase = write_private(&self.dir.join("passphrase"), "correct horse battery\n");
        format!("{}/story.wkbackup --passphrase-file {}", self.dir.display(), passphrase.display())
    }

    pub async fn back_up(&self) {
        self.cli(&format!("snapshot save {}", self.backup())).await;
    }

    /// As the manual says: the first node is restored, and the others join it. All keep their addresses.
    pub async fn restore(&mut self) {
        for config in &mut self.configs {
            fs::rename(config.data(), config.home.join(format!("lost-{}", self.stops))).unwrap();
            fs::remove_file(config.home.join("secret.key")).unwrap();
            config.conf.clear();
        }
        let key = self.configs[0].home.join("secret.key");
        self.cli(&format!("snapshot restore {} --key-file {}", self.backup(), key.display())).await;
        self.configs.iter_mut().for_each(NodeConfig::add_unpacked_programs);
        self.start(&[0]).await;

        let token = self.cli("token new --role node --uses 2").await;
        let token = write_private(&self.dir.join("node.token"), token);
        let [first, others @ ..] = &mut self.configs;
        for config in others {
            let cluster = [&first.address, &config.address];
            config.conf = format!("cluster = {cluster:?}\ntoken_file = {token:?}\n");
        }
        self.start_stopped().await;
        eventually("three voters", TIMEOUT, || async {
            let members = self.get("members").await;
            let voters =
                members["items"].as_array().unwrap().iter().filter(|it| it["voter"] == true);
            if voters.count() == 3 { Ok(()) } else { Err(members.to_string()) }
        })
        .await;
    }

    async fn send(
        &self,
        config: &NodeConfig,
        method: &str,
        path: &str,
        body: &Value,
    ) -> Result<(u16, Value), String> {
        let request = self.http.request(method.parse().unwrap(), format!("{}{path}", config.url()));
        let request =
            if path.starts_with("/api/") { request.bearer_auth(&self.token) } else { request };
        let request = if body.is_null() { request } else { request.json(body) };
        let response = request.send().await.map_err(|error| error.without_url().to_string())?;
        Ok((response.status().as_u16(), response.json().await.unwrap_or_default()))
    }

    /// Repeats the request while the cluster is unavailable.
    pub async fn request(&self, method: &str, path: &str, body: Value) -> (u16, Value) {
        let usable =
            (0..3).find(|it| self.nodes[*it].is_some() && Some(*it) != self.with_wrong_clock);
        let config = &self.configs[usable.expect("a node runs")];
        eventually("a response", TIMEOUT, || async {
            match self.send(config, method, path, &body).await? {
                (503, body) => Err(body.to_string()),
                response => Ok(response),
            }
        })
        .await
    }

    /// `path` is below `/api/v1/`.
    pub async fn api(&self, method: &str, path: &str, body: Value) -> Value {
        let (status, body) = self.request(method, &format!("/api/v1/{path}"), body).await;
        assert!(status < 300, "{method} {path}: {status} {body}");
        body
    }

    pub async fn get(&self, path: &str) -> Value {
        self.api("GET", path, Value::Null).await
    }

    pub async fn put(&self, path: &str, spec: Value) {
        self.api("PUT", path, json!({ "spec": spec })).await;
    }

    pub async fn delete(&self, path: &str) {
        // 404 if the first attempt was stored without a response.
        let (status, body) = self.request("DELETE", &format!("/api/v1/{path}"), Value::Null).await;
        assert!(status < 300 || status == 404, "DELETE {path}: {status} {body}");
    }

    /// Runs a command on the first node, and returns its output.
    pub async fn cli(&self, line: &str) -> Vec<u8> {
        eventually(line, TIMEOUT, || async {
            let mut command = Command::new(program());
            command.arg("--data-dir").arg(self.configs[0].data()).args(line.split(' '));
            let output = command.output().await.unwrap();
            if output.status.success() { Ok(output.stdout) } else { Err(format!("{output:?}")) }
        })
        .await
    }
}
