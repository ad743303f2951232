//! A site with a canary alert, and what must hold after each fault.

use crate::harness::{
    network::SERVER,
    node::{NodeConfig, TIMEOUT},
    site::{Site, builder::Builder, program::ALERTING},
    wait::eventually,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{cell::RefCell, collections::BTreeSet, time::Instant};
use tokio::{net::TcpListener, sync::watch};

pub const N_GAUGES: usize = 200;

pub struct Trial {
    pub site: Site,
    canary: watch::Sender<bool>,
    n_changes: usize,
    n_repairs: usize,
}

impl Trial {
    pub async fn start(builder: Builder) -> Self {
        let mut site = builder.programs(ALERTING).start().await;
        // No repair may depend on the list of nodes or on a token.
        site.nodes.iter_mut().for_each(|it| it.config.conf.clear());
        site.add_receiver("admins").await;
        site.change_settings(json!({"alertmanager": {"default_receiver": "admins"}})).await;
        site.add_notified_project("shop").await;

        let (canary, fails) = watch::channel(false);
        let gauges = (0..N_GAUGES)
            .map(|n| format!("constant{{n=\"{n}\"}} {n}\n"))
            .collect::<Vec<_>>()
            .concat();
        let metrics = async move || format!("{gauges}failing {}\n", u8::from(*fails.borrow()));
        let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
        site.put("scrape-jobs/app", json!({"scrape_interval": "2s", "scrape_timeout": "2s"})).await;
        site.put(
            "targets/app",
            json!({"job": "app", "project": "shop", "targets": [listener.local_addr().unwrap()]}),
        )
        .await;
        tokio::spawn(
            axum::serve(listener, Router::new().route("/metrics", get(metrics))).into_future(),
        );
        let rule = json!({"alert": "Canary", "expr": "failing == 1"});
        site.put("rule-groups/canary", json!({"project": "shop", "rules": [rule]})).await;

        let mut trial = Self { site, canary, n_changes: 0, n_repairs: 0 };
        trial.change_canary();
        trial.until_whole(0).await;
        trial
    }

    pub fn config(&self, node: usize) -> &NodeConfig {
        &self.site.nodes[node].config
    }

    pub fn while_stopped(&mut self, node: usize, act: impl FnOnce(&NodeConfig)) {
        let config = self.site.nodes.remove(node).stop();
        act(&config);
        self.site.nodes.insert(node, config.start());
    }

    pub fn change_canary(&mut self) {
        self.n_changes += 1;
        self.canary.send_modify(|it| *it = !*it);
    }

    /// The canary begins or ends during the repair of `subject`. Prints a row of the table, and returns the codes that
    /// the status has shown.
    pub async fn is_repaired(
        &mut self,
        node: usize,
        subject: &str,
        fault: &str,
    ) -> BTreeSet<String> {
        let began = Instant::now();
        self.n_repairs += 1;
        self.change_canary();
        let codes = self.until_whole((node + 1) % self.site.nodes.len()).await;
        let expected = format!("Node {} has repaired {subject}", self.config(node).address);
        assert_eq!(self.notices().last(), Some(&expected));
        let channel = self.site.on(node).get("/api/v1/channels/shop").await.unwrap();
        assert!(channel["spec"]["url"].as_str().unwrap().ends_with("/hook/shop"), "{channel}");
        let status = String::from_utf8(self.config(node).run(&["status"]).stdout).unwrap();
        assert!(status.contains(&format!(" ({subject}), ")), "{status}");
        println!(
            "| {} | {fault} | {codes:?} | {} s |",
            self.site.nodes.len(),
            began.elapsed().as_secs()
        );
        codes
    }

    fn notices(&self) -> Vec<String> {
        self.site
            .notified_alerts()
            .iter()
            .map(name)
            .filter(|it| it.contains(" has repaired "))
            .map(str::to_owned)
            .collect()
    }

    pub async fn until_whole(&self, observer: usize) -> BTreeSet<String> {
        let codes = RefCell::new(BTreeSet::new());
        let client = self.site.on(observer);
        // A clock is trusted only three minutes after the machine's boot.
        eventually("the cluster to be whole", 2 * TIMEOUT, || async {
            let status = client.get("/api/v1/status").await?;
            let items = |field: &str| status[field].as_array().unwrap();
            codes
                .borrow_mut()
                .extend(items("faults").iter().map(|it| it["code"].as_str().unwrap().to_owned()));
            let are_ready = |field, count| {
                items(field).len() == count
                    && items(field)
                        .iter()
                        .all(|it| it["state"] == "ready" && it["role"] != "learner")
            };
            self.has_all_messages()?;
            let is_whole = items("faults").is_empty()
                && are_ready("nodes", self.site.nodes.len())
                && are_ready("components", self.site.n_components());
            if is_whole { Ok(()) } else { Err(status.to_string()) }
        })
        .await;
        let audit = client.get("/api/v1/audit?verb=repair").await.unwrap();
        assert_eq!(audit["items"].as_array().unwrap().len(), self.n_repairs, "{audit}");
        codes.into_inner()
    }

    /// Panics at a message that is false or doubled.
    fn has_all_messages(&self) -> Result<(), String> {
        let alerts = self.site.notified_alerts();
        // The disk is that of the machine that runs the test, and a single node has no replica to stand in.
        let is_true = |name: &str| {
            ["Canary", "WatchkeepDiskFilling"].contains(&name)
                || name.contains(" has repaired ")
                || name == "WatchkeepAlertingBroken" && self.site.nodes.len() == 1
        };
        assert_eq!(alerts.iter().find(|it| !is_true(name(it))), None);
        let states: Vec<&str> = alerts
            .iter()
            .filter(|it| name(it) == "Canary")
            .map(|it| it["status"].as_str().unwrap())
            .collect();
        let expected: Vec<&str> =
            ["firing", "resolved"].into_iter().cycle().take(self.n_changes).collect();
        let notices = self.notices();
        assert!(
            expected.starts_with(&states) && notices.len() <= self.n_repairs,
            "{states:?} {notices:?}"
        );
        if states == expected && notices.len() == self.n_repairs {
            Ok(())
        } else {
            Err(format!("{states:?} {notices:?}"))
        }
    }
}

fn name(alert: &Value) -> &str {
    alert["labels"]["alertname"].as_str().unwrap()
}
