//! All three machines lose their power while alerts fire. None of them is notified as resolved or as new, and an
//! acknowledgement outlasts it. One round; twenty with `WATCHKEEP_TEST_LONG`.

use crate::harness::{
    home, http, is_long,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    nodes::end_leftovers,
    program_get,
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_base::clock::now;
use watchkeep_demo::inbox::Inbox;

const NET: &str = "127.0.75";
/// The alerts that fire all the time, and their `for`.
const STANDING: [(&str, &str); 3] = [("AtOnce", "0s"), ("OneMinute", "1m"), ("TenMinutes", "10m")];
/// Seconds without power, round by round.
const PAUSES: [u64; 5] = [1, 20, 0, 7, 65];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_is_resolved_or_notified_again_after_a_power_cut_of_all_nodes() {
    let dir = home();
    let inbox = Inbox::start(format!("{NET}.9:0").parse().unwrap()).await.unwrap();
    let mut configs = NodeConfig::three(dir.path(), NET);
    configs.iter_mut().for_each(NodeConfig::add_unpacked_programs);
    let nodes = configs.clone().map(NodeConfig::start);
    let token = admin_token(&nodes.each_ref()).await;
    let mut site = Site { nodes, token, inbox };
    site.declare().await;
    let mut expected: Vec<String> = STANDING.map(|(name, _)| format!("{name} firing")).into();
    site.has_notified(&expected).await;
    let fingerprint = site.alert("AtOnce").await["fingerprint"].as_str().unwrap().to_owned();
    site.post(&format!("/api/v1/alerts/{fingerprint}/acknowledge"), json!({})).await;

    for pause in PAUSES.into_iter().cycle().take(if is_long() { 20 } else { 1 }) {
        site.one_replica_resolves_all_alerts(&expected).await;
        // From now on a Prometheus that starts is pending for them, like one that has lost its history.
        site.standing_rules(true).await;
        end_leftovers(dir.path());
        for node in &mut site.nodes {
            node.ended().await;
        }
        tokio::time::sleep(Duration::from_secs(pause)).await;
        site.nodes = configs.clone().map(NodeConfig::start);

        // An end that is real is notified only once the replicas have caught up; a false one would be there by then.
        for (expr, status) in [("vector(1)", "firing"), ("vector(1) == 0", "resolved")] {
            site.rules("passing", json!([{"alert": "Passing", "expr": expr}])).await;
            expected.push(format!("Passing {status}"));
            site.has_notified(&expected).await;
        }
        let alert = site.alert("AtOnce").await;
        assert!(alert["acknowledged"].is_object(), "{alert}");
    }
}

struct Site {
    nodes: [Node; 3],
    token: String,
    inbox: Inbox,
}

impl Site {
    async fn put(&self, name: &str, spec: Value) {
        self.nodes[0].put(&self.token, name, spec).await;
    }

    async fn post(&self, path: &str, body: Value) {
        let (status, response) = self.nodes[0].call(&self.token, "POST", path, body).await.unwrap();
        assert!(status < 300, "{path}: {status} {response}");
    }

    async fn declare(&self) {
        let settings = json!({
            "outgoing": {"allow": [self.inbox.addr.to_string()]},
            "prometheus": {"scrape_interval": "2s", "scrape_timeout": "2s", "evaluation_interval": "2s"},
            "alertmanager": {"default_receiver": null, "group_wait": "1s", "group_interval": "7s"},
        });
        self.put("settings/default", settings).await;
        self.put("projects/shop", json!({})).await;
        let hook = json!({"type": "webhook", "url": format!("{}/hook/shop", self.inbox.url())});
        self.put("channels/hook", hook).await;
        self.put("receivers/shop", json!({"project": "shop", "channels": ["hook"]})).await;
        self.put("policies/shop", json!({"projects": ["shop"], "receiver": "shop"})).await;
        self.standing_rules(false).await;
    }

    async fn rules(&self, group: &str, rules: Value) {
        self.put(&format!("rule-groups/{group}"), json!({"project": "shop", "rules": rules})).await;
    }

    /// They begin without their `for`, so that the test need not wait ten minutes.
    async fn standing_rules(&self, with_for: bool) {
        let rule = |(name, hold)| json!({"alert": name, "expr": "vector(1)", "for": if with_for { hold } else { "0s" }});
        self.rules("standing", STANDING.map(rule).into()).await;
    }

    async fn alert(&self, name: &str) -> Value {
        eventually(name, TIMEOUT, || async {
            let (_, list) =
                self.nodes[0].call(&self.token, "GET", "/api/v1/alerts", Value::Null).await?;
            let mut alerts = list["items"].as_array().into_iter().flatten();
            alerts.find(|alert| alert["name"] == name).cloned().ok_or_else(|| list.to_string())
        })
        .await
    }

    /// As a replica on a replaced machine does. The end waits in the store, since another replica still fires.
    async fn one_replica_resolves_all_alerts(&self, expected: &[String]) {
        const PATH: &str = "/alertmanager/api/v2/alerts";
        let (_, known) = self.nodes[0].call(&self.token, "GET", PATH, Value::Null).await.unwrap();
        let is_standing =
            |it: &&Value| STANDING.iter().any(|(name, _)| it["labels"]["alertname"] == *name);
        let end = |it: &Value| {
            json!({"labels": it["labels"], "startsAt": it["startsAt"], "endsAt": now().to_string(),
                "generatorURL": it["generatorURL"]})
        };
        let ends: Value = known.as_array().unwrap().iter().filter(is_standing).map(end).collect();
        assert_ne!(ends, json!([]), "{known}");
        // Only a node's own programs may post alerts.
        let (client, url) = (http().build().unwrap(), format!("http://{NET}.1:9093/api/v2/alerts"));
        let mut request =
            program_get(&client, &self.nodes[0].config.data(), &url).json(&ends).build().unwrap();
        *request.method_mut() = reqwest::Method::POST;
        client.execute(request).await.unwrap().error_for_status().unwrap();
        always("no end while a replica fires", Duration::from_secs(10), || async {
            self.compare(expected)
        })
        .await;
    }

    async fn has_notified(&self, expected: &[String]) {
        eventually(expected.last().unwrap(), TIMEOUT, || async { self.compare(expected) }).await;
    }

    /// Panics at a message too many.
    fn compare(&self, expected: &[String]) -> Result<(), String> {
        let messages = self.inbox.messages(0);
        let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
        let line = |it: &Value| {
            format!(
                "{} {}",
                it["labels"]["alertname"].as_str().unwrap(),
                it["status"].as_str().unwrap()
            )
        };
        let mut missing = expected.to_vec();
        for line in alerts.map(line) {
            let position = missing.iter().position(|it| *it == line);
            missing.remove(
                position.unwrap_or_else(|| panic!("{line} is one too many: {messages:#?}")),
            );
        }
        if missing.is_empty() { Ok(()) } else { Err(format!("missing: {missing:?}")) }
    }
}
