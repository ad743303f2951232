//! One installation goes through every topology and back, with real Thanos: one machine, three, shards, a second
//! site, and an object store. After each step a counter that is scraped every second has no gap in queries, and an
//! alert that fires throughout has been notified once. It takes twenty minutes, and runs with `scripts/test --long`;
//! `join`, `shards`, `regions` and `storage` are the short forms of its steps.

use crate::harness::{
    network::NET,
    node::{Node, NodeConfig, TIMEOUT},
    site::{
        Site,
        program::{ALL_PROGRAMS, Program::Thanos},
    },
    steady::{COUNTER, Steady, check_response_for_gaps, now},
    wait::eventually,
    write_private,
};
use serde_json::{Value, json};
use std::time::Duration;

/// The timeout of one step. Programs restart one at a time, each getting its state back before the next one goes.
const STEP_TIMEOUT: Duration = Duration::from_mins(5);
/// Thanos Query leaves out up to five seconds where it switches from one Prometheus to another.
const MAX_GAP: f64 = 6.5;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_sample_is_lost_through_every_topology_and_back() {
    let began = now();
    let site =
        Site::builder().programs(ALL_PROGRAMS).programs(&[Thanos]).real_timers().start().await;
    let mut road = Road { site, steady: Steady::serve().await, began, from: began };
    road.is_at("single").await;
    road.steady.declare(&road.site).await;
    road.from = now();
    road.reaches("alerting").await;

    road.two_machines_join().await;
    road.reaches("ha").await;

    road.change_settings(|settings| settings["prometheus"]["shard_overlap"] = "30s".into()).await;
    road.site.cli(&["topology", "go", "sharded"]).unwrap();
    road.has_shards(2).await;
    road.reaches("sharded").await;

    let _region = road.adds_a_region().await;
    road.reaches("federated").await;

    let place = json!({"type": "directory", "directory": road.site.dir().join("store")});
    road.change_settings(|settings| settings["storage"] = json!({ "place": place })).await;
    road.runs_long_term_storage().await;
    road.reaches("distributed").await;

    road.site.cli(&["region", "remove", "eu"]).unwrap();
    road.site.cli(&["topology", "go", "ha"]).unwrap();
    road.has_shards(1).await;
    road.reaches("distributed").await;

    road.site.cli(&["storage", "remove"]).unwrap_err();
    road.is_at("distributed").await;
    road.site.cli(&["storage", "remove", "--yes"]).unwrap();
    road.reaches("ha").await;
}

struct Road {
    site: Site,
    steady: Steady,
    began: f64,
    /// From this time on, no sample may be missing.
    from: f64,
}

impl Road {
    async fn is_at(&self, topology: &str) {
        eventually(&format!("the cluster to be {topology}"), TIMEOUT, || async {
            let current = self.site.get("/api/v1/topology").await?["here"].clone();
            if current == topology { Ok(()) } else { Err(current.to_string()) }
        })
        .await;
    }

    /// Waits until the cluster has this topology, and checks that nothing was lost in the change.
    async fn reaches(&self, topology: &str) {
        println!("{topology} after {:.0} s", now() - self.began);
        self.is_at(topology).await;
        self.has_all_programs().await;
        for n in 0..self.site.nodes.len() {
            eventually(&format!("the whole past, {topology}"), TIMEOUT * 2, || async {
                // What was scraped five seconds ago is visible everywhere by now.
                let until = now() - 5.0;
                let query = format!("{COUNTER}[{:.0}s]", (until - self.from).ceil());
                let path = format!("/prometheus/api/v1/query?query={query}&time={until}");
                check_response_for_gaps(
                    &self.site.on(n).get(&path).await?,
                    self.from,
                    until,
                    MAX_GAP,
                )
            })
            .await;
        }
        assert_eq!(self.steady.notifications(), ["firing"], "{topology}: it fired all along");
    }

    /// Waits until every program runs with the current settings, so that no restart is still pending.
    async fn has_all_programs(&self) {
        eventually("all programs to run as the settings say", STEP_TIMEOUT, || async {
            let settings = self.site.get("/api/v1/settings/default").await?;
            let changed = settings["revision"].as_str().and_then(|it| it.parse::<u64>().ok());
            let status = self.site.get("/api/v1/status").await?;
            let of = |part: &str| status[part].as_array().cloned().unwrap_or_default();
            let mut programs = of("components");
            let mut configs = of("configs");
            programs.retain(|it| it["state"] != "ready");
            configs.retain(|it| it["live_index"].as_u64() < changed);
            match programs.is_empty() && configs.is_empty() {
                true => Ok(()),
                false => Err(format!("{programs:?}; since {changed:?}: {configs:?}")),
            }
        })
        .await;
    }

    async fn two_machines_join(&mut self) {
        self.site.add_node();
        self.site.add_node();
        eventually("a second Prometheus", STEP_TIMEOUT, || async {
            let status = self.site.get("/api/v1/status").await?;
            let all = status["components"].as_array().into_iter().flatten();
            let n_ready = all.filter(|it| it["name"] == "prometheus" && it["state"] == "ready");
            if n_ready.count() == 2 { Ok(()) } else { Err(status.to_string()) }
        })
        .await;
    }

    /// Changes some of the settings, and leaves the rest as they are.
    async fn change_settings(&self, change: impl Fn(&mut Value)) {
        let path = "/api/v1/settings/default";
        eventually("settings to be taken", TIMEOUT, || async {
            let mut spec = self.site.get(path).await?["spec"].clone();
            change(&mut spec);
            let body = json!({ "spec": spec });
            match self.site.call("PUT", path, body).await? {
                (200..=299, _) => Ok(()),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await;
    }

    /// Waits until the overlap is over, so that each target is on one shard only.
    async fn has_shards(&self, wanted: u16) {
        // Each replica runs for ten scrapes of 15 s after its restart; only then does the overlap begin.
        let restarts = Duration::from_secs(2 * 150);
        eventually("the number of shards to count", restarts + STEP_TIMEOUT, || async {
            let shards = self.site.get("/api/v1/shards").await?;
            let is_settled = shards["before"].is_null() && shards["wanted"] == wanted;
            if is_settled { Ok(()) } else { Err(shards.to_string()) }
        })
        .await;
    }

    async fn adds_a_region(&self) -> Node {
        let region = NodeConfig::new(&self.site.dir().join("eu"), &format!("{NET}.4")).start();
        let new = ["token", "new", "--name", "centre", "--role", "viewer"];
        let token =
            eventually("a token of the other site", TIMEOUT, || async { region.config.cli(&new) })
                .await;
        let file = write_private(&self.site.dir().join("eu.token"), &token);
        let url = region.config.url();
        self.change_settings(|settings| {
            let allowed = settings["outgoing"]["allow"].as_array_mut().unwrap();
            let address = json!(url.trim_start_matches("http://"));
            if !allowed.contains(&address) {
                allowed.push(address);
            }
        })
        .await;
        self.site
            .cli(&["region", "add", "eu", &url, "--token-file", file.to_str().unwrap()])
            .unwrap();
        region
    }

    async fn runs_long_term_storage(&self) {
        eventually("Stores on all nodes, a Compact and all uploads", STEP_TIMEOUT, || async {
            let state = self.site.get("/api/v1/storage").await?;
            let n_good = |part: &str| {
                let all = state[part].as_array().into_iter().flatten();
                all.filter(|it| it["error"] == "").count()
            };
            let is_kept = (n_good("stores"), n_good("uploads")) == (3, 4);
            let is_kept = is_kept && state["compact"]["error"] == "";
            if is_kept { Ok(()) } else { Err(state.to_string()) }
        })
        .await;
    }
}
