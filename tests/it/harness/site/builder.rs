//! Describes a site, and starts it.

use super::{
    Site,
    machines::MachineSite,
    merge,
    program::{Program, provide_unpacked, switched_off},
};
use crate::harness::{
    home,
    network::{NET, SECOND_NET},
    node::{FAST_ELECTIONS, Node, NodeConfig, admin_token},
};
use serde_json::{Value, json};
use std::sync::Mutex;
use watchkeep_demo::inbox::Inbox;

/// Only timers that nothing has to beat: a short deadline, such as that of a lease, fails on a busy machine.
const SHORT_TIMERS: &str = "alerts_resent=5,hosts_renew=5,resend_delay=10";

pub struct Builder {
    pub(super) n_nodes: usize,
    pub(super) programs: Vec<Program>,
    net: String,
    conf: &'static str,
    timers: &'static str,
    settings: Value,
    has_real_timers: bool,
    is_packed: bool,
}

impl Site {
    /// One node without a bundle, unless the builder is told otherwise.
    pub fn builder() -> Builder {
        Builder {
            n_nodes: 1,
            programs: Vec::new(),
            net: NET.to_owned(),
            conf: "",
            timers: "",
            settings: json!({}),
            has_real_timers: false,
            is_packed: false,
        }
    }
}

impl Builder {
    pub fn nodes(self, n_nodes: usize) -> Self {
        Self { n_nodes, ..self }
    }

    /// Adds to the programs that the nodes run. Hosts can run any exporter of the bundle.
    pub fn programs(mut self, programs: &[Program]) -> Self {
        self.programs.extend_from_slice(programs);
        self
    }

    /// The nodes unpack the usual bundle themselves.
    pub fn packed(self) -> Self {
        Self { is_packed: true, ..self }
    }

    /// Keeps the product's own timers, and its default intervals.
    pub fn real_timers(self) -> Self {
        Self { has_real_timers: true, ..self }
    }

    /// Shortens further timers: `lease_lapse=5,quorum_lost=10`.
    pub fn timers(self, timers: &'static str) -> Self {
        Self { timers, ..self }
    }

    pub fn fast_elections(self) -> Self {
        Self { conf: FAST_ELECTIONS, ..self }
    }

    /// Adds to the settings that are declared at the start.
    pub fn settings(mut self, settings: Value) -> Self {
        merge(&mut self.settings, settings);
        self
    }

    /// The seconds between scrapes, also of the cluster itself, and between evaluations. An interval in the job under
    /// test costs less.
    pub fn intervals(self, scrape: u32, evaluation: u32) -> Self {
        self.settings(intervals(scrape, evaluation))
    }

    /// For the second site of a test.
    pub fn second(self) -> Self {
        Self { net: SECOND_NET.to_owned(), ..self }
    }

    /// Uses 127.0.`number`.x, for sites that have no network namespace of their own.
    pub fn network(self, number: u8) -> Self {
        Self { net: format!("127.0.{number}"), ..self }
    }

    /// Returns once the cluster accepts writes. Its programs may still be starting.
    pub async fn start(self) -> Site {
        self.start_with(|_, _| {}).await
    }

    /// Like `start`. `configure` gets each node's index and configuration before any node starts.
    pub async fn start_with(self, mut configure: impl FnMut(usize, &mut NodeConfig)) -> Site {
        let dir = home();
        let inbox = Inbox::start(format!("{}.9:0", self.net).parse().unwrap()).await.unwrap();
        let mut configs = NodeConfig::cluster(dir.path(), &self.net, self.n_nodes);
        for (n, config) in configs.iter_mut().enumerate() {
            self.prepare(config);
            configure(n, config);
        }
        let nodes: Vec<Node> = configs.into_iter().map(NodeConfig::start).collect();
        let token = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
        let clients = nodes.iter().map(|node| node.client(&token)).collect();
        let first_settings = self.first_settings();
        let Self { programs, net, .. } = self;
        let site =
            Site { nodes, inbox, clients, programs, net, settings: Mutex::new(json!({})), dir };
        site.change_settings(first_settings).await;
        site
    }

    /// Gives each node a simulated machine, at 10.0.0.1 and up, beside which a test can put hosts.
    pub async fn start_on_machines(self) -> MachineSite {
        MachineSite::start(&self).await
    }

    fn prepare(&self, config: &mut NodeConfig) {
        config.conf.push_str(self.conf);
        config.timings = self.timings();
        if self.programs.is_empty() {
            return;
        }
        config.off = switched_off(&self.programs);
        config.add_programs();
        if !self.is_packed {
            provide_unpacked(&self.programs, &config.data());
        }
    }

    pub(super) fn timings(&self) -> String {
        match self.has_real_timers {
            true => self.timers.to_owned(),
            false => format!("{SHORT_TIMERS},{}", self.timers),
        }
    }

    pub(super) fn first_settings(&self) -> Value {
        if self.has_real_timers || self.programs.is_empty() {
            return self.settings.clone();
        }
        let mut settings = intervals(5, 2);
        settings["alertmanager"] = json!({"group_wait": "1s", "group_interval": "7s"});
        merge(&mut settings, self.settings.clone());
        settings
    }
}

fn intervals(scrape: u32, evaluation: u32) -> Value {
    let [scrape, evaluation] = [scrape, evaluation].map(|seconds| format!("{seconds}s"));
    json!({"prometheus": {
        "scrape_interval": scrape, "scrape_timeout": scrape, "evaluation_interval": evaluation,
    }})
}
