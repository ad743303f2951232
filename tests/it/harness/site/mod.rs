//! A running cluster for a test, with its folder, its inbox and a client for each node.
//!
//! ```text
//! let site = Site::builder().nodes(3).programs(ALERTING).start().await;
//! site.put("projects/shop", json!({})).await;             // as admin, on the first node
//! site.on(2).with_token(&viewer).get("/api/v1/alerts").await;
//! ```

pub mod builder;
pub mod machines;
pub mod program;
mod regions;

use super::{
    client::Client,
    demo::kill,
    node::{Node, NodeConfig, TIMEOUT},
    nodes::end_leftovers,
    processes::pids,
    wait::eventually,
    write_private,
};
use program::Program;
use serde_json::{Value, json};
use std::{mem, ops::Deref, path::Path, sync::Mutex};
use tempfile::TempDir;
use watchkeep_demo::inbox::Inbox;

pub struct Site {
    pub nodes: Vec<Node>,
    pub inbox: Inbox,
    clients: Vec<Client>,
    programs: Vec<Program>,
    net: String,
    /// As `change_settings` has last declared them.
    settings: Mutex<Value>,
    dir: TempDir,
}

impl Deref for Site {
    type Target = Client;

    fn deref(&self) -> &Client {
        self.on(0)
    }
}

impl Site {
    /// The admin's client for node `n`, from 0.
    pub fn on(&self, n: usize) -> &Client {
        &self.clients[n]
    }

    pub fn dir(&self) -> &Path {
        self.dir.path()
    }

    /// Runs `watchkeep ARGS` on the first node, as [`NodeConfig::cli`] does.
    pub fn cli(&self, args: &[&str]) -> Result<String, String> {
        self.nodes[0].config.cli(args)
    }

    /// Declares several [`object`]s in one change, as soon as the first node can check them.
    pub async fn apply(&self, objects: &[Value]) {
        let documents: Vec<String> = objects.iter().map(Value::to_string).collect();
        let file = write_private(&self.dir().join("objects.yaml"), documents.join("\n---\n"));
        let args = ["apply", "-f", file.to_str().unwrap()];
        eventually("the objects to be accepted", TIMEOUT, || async { self.cli(&args) }).await;
    }

    /// Merges `changes` into the settings of the builder and of earlier calls.
    pub async fn change_settings(&self, changes: Value) {
        let before = self.settings.lock().unwrap().clone();
        let mut settings = before.clone();
        merge(&mut settings, changes);
        if settings != before {
            self.settings.lock().unwrap().clone_from(&settings);
            self.put("settings/default", settings).await;
        }
    }

    /// Declares a webhook channel to the inbox, which becomes the one allowed destination.
    pub async fn add_channel(&self, name: &str) {
        self.change_settings(json!({"outgoing": {"allow": [self.inbox.addr]}})).await;
        let url = format!("{}/hook/{name}", self.inbox.url());
        self.put(&format!("channels/{name}"), json!({"type": "webhook", "url": url})).await;
    }

    /// Declares a receiver with such a channel. The first becomes the default, unless the settings mention one.
    pub async fn add_receiver(&self, name: &str) {
        self.add_channel(name).await;
        self.put(&format!("receivers/{name}"), json!({"channels": [name]})).await;
    }

    /// Declares a project whose alerts go to the inbox, through a receiver of its own.
    pub async fn add_notified_project(&self, name: &str) {
        self.put(&format!("projects/{name}"), json!({})).await;
        self.add_channel(name).await;
        self.put(&format!("receivers/{name}"), json!({"project": name, "channels": [name]})).await;
        self.put(&format!("policies/{name}"), json!({"projects": [name], "receiver": name})).await;
    }

    /// The alerts of all messages in the inbox, in their order.
    pub fn notified_alerts(&self) -> Vec<Value> {
        let messages = self.inbox.messages(0);
        let alerts = messages.iter().filter_map(|it| it.body["data"]["alerts"].as_array());
        alerts.flatten().cloned().collect()
    }

    /// How many components the status lists, in a site without Thanos and shards.
    pub fn n_components(&self) -> usize {
        let n_nodes = self.nodes.len();
        self.programs
            .iter()
            .map(|it| if *it == Program::Prometheus { n_nodes.min(2) } else { n_nodes })
            .sum()
    }

    /// The processes of node `n` with `program` in their name.
    pub fn pids(&self, n: usize, program: &str) -> Vec<u32> {
        pids(&self.nodes[n].config.home, program)
    }

    /// Waits for the pair of Prometheus, and returns its nodes.
    pub async fn with_prometheus(&self) -> Vec<usize> {
        eventually("each replica", TIMEOUT, || async {
            let runs = |n: &usize| !self.pids(*n, "prometheus").is_empty();
            let pair: Vec<usize> = (0..self.nodes.len()).filter(runs).collect();
            if pair.len() == self.nodes.len().min(2) { Ok(pair) } else { Err(format!("{pair:?}")) }
        })
        .await
    }

    /// `kill -9` of a control plane; its programs run on.
    pub fn kill(&self, n: usize) {
        kill(self.nodes[n].pid().as_raw_nonzero().get().unsigned_abs());
    }

    pub fn kill_program(&self, n: usize, program: &str) {
        self.pids(n, program).into_iter().for_each(kill);
    }

    /// `kill -9` of everything on a node. The control plane goes first, or it would restart the programs.
    pub fn power_off(&self, n: usize) {
        self.kill(n);
        self.kill_program(n, "");
    }

    /// Stops a node if it still runs, and starts it with its current configuration.
    pub fn restart(&mut self, n: usize) {
        let config = self.nodes.remove(n).stop();
        self.nodes.insert(n, config.start());
    }

    /// Starts one more node, which joins the cluster and gets its programs from there.
    pub fn add_node(&mut self) {
        let n = self.nodes.len() + 1;
        let first = &self.nodes[0].config;
        let mut config =
            NodeConfig::new(&self.dir().join(format!("n{n}")), &format!("{}.{n}", self.net));
        let token = self.cli(&["token", "new", "--role", "node"]).unwrap();
        let file = write_private(&config.home.join("node.token"), token);
        config.conf =
            format!("cluster = {:?}\ntoken_file = {file:?}\n", [&first.address, &config.address]);
        config.args = vec!["--allow-unsigned".into()];
        (config.timings, config.off) = (first.timings.clone(), first.off.clone());
        let client = Client::new(&config.url(), &self.token);
        self.clients.push(client);
        self.nodes.push(config.start());
    }

    /// For tests that stop and replace nodes themselves. The clients keep their addresses.
    pub fn take_nodes<const N: usize>(&mut self) -> [Node; N] {
        <[Node; N]>::try_from(mem::take(&mut self.nodes))
            .unwrap_or_else(|nodes| panic!("the site has {} nodes", nodes.len()))
    }
}

impl Drop for Site {
    /// Kills everything, since an orderly stop takes seconds for each node.
    fn drop(&mut self) {
        end_leftovers(self.dir());
        self.nodes.clear();
        // A node may have started a program just before it was killed.
        end_leftovers(self.dir());
    }
}

/// A document for [`Site::apply`].
pub fn object(kind: &str, name: &str, spec: Value) -> Value {
    json!({"kind": kind, "name": name, "spec": spec})
}

fn merge(into: &mut Value, changes: Value) {
    match changes {
        Value::Object(fields) => {
            for (name, value) in fields {
                merge(&mut into[name], value);
            }
        }
        other => *into = other,
    }
}
