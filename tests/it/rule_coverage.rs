//! What is monitored has a rule, and the rule runs: with a real Prometheus.

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program,
    wait::eventually,
};
use serde_json::{Value, json};
use tokio::process::Command;

const ADDRESS: &str = "127.0.176.1";
/// Nothing listens there.
const DEAD: &str = "127.0.176.2";

struct Site {
    node: Node,
    token: String,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn monitors_bring_their_alerts_no_project_can_break_them_and_a_failing_rule_is_reported() {
    let dir = home();
    let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
    config.add_unpacked_programs();
    let node = config.start();
    let site = Site { token: admin_token(&[&node]).await, node };
    site.declare().await;

    site.is_active(r#"alertname="EndpointDown",project="bank",job="ledger""#).await;
    // The shop's two series become one alert, and the rule goes on working for the bank.
    site.is_active(r#"alertname="HostDown",project="shop""#).await;
    site.is_active(r#"alertname="HostDown",project="bank""#).await;
    site.link_has_the_declared_expression().await;

    site.is_active(r#"alertname="WatchkeepRulesFailing",project="shop",rule_group="join""#).await;
    assert_eq!(site.failing_groups().await, ["rule-group/join"]);
    let repaired =
        json!({"project": "shop", "rules": [{"alert": "Join", "expr": "vector(0) > 1"}]});
    site.node.put(&site.token, "rule-groups/join", repaired).await;

    site.cli(&["delete", "rule-group", "endpoint"]).await;
    let (list, hints) = site.cli(&["monitor", "list", "ledger"]).await;
    assert!(list.contains("No alert is set up"), "{list}");
    assert!(hints.contains("watchkeep monitor endpoint --add-alerts"), "{hints}");
    eventually("the fault to end", TIMEOUT, || async {
        let groups = site.failing_groups().await;
        if groups.is_empty() { Ok(()) } else { Err(format!("{groups:?}")) }
    })
    .await;
    let down_alerts =
        async || site.get("/api/v1/monitors?q=ledger").await["items"][0]["down_alerts"].clone();
    assert_eq!(down_alerts().await, json!([]), "deleted rules stay deleted");
    site.cli(&["monitor", "endpoint", "--add-alerts"]).await;
    assert_eq!(down_alerts().await, json!(["EndpointDown"]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_alert_of_a_removed_scrape_pool_ends_although_prometheus_goes_on_firing_it() {
    let dir = home();
    let mut config = NodeConfig::new(&dir.path().join("n1"), "127.0.176.3");
    config.add_unpacked_programs();
    let node = config.start();
    let site = Site { token: admin_token(&[&node]).await, node };
    let listener = tokio::net::TcpListener::bind("127.0.176.4:0").await.unwrap();
    let exporter = listener.local_addr().unwrap().to_string();
    let metrics = axum::Router::new().fallback(async || "broken 1\n");
    tokio::spawn(async { axum::serve(listener, metrics).await });
    let rule = json!({"alert": "Broken", "expr": "broken == 1", "labels": {"severity": "info"}});
    for (name, spec) in [
        (
            "settings/default",
            json!({"prometheus": {"scrape_interval": "5s", "scrape_timeout": "5s", "evaluation_interval": "1s"}}),
        ),
        ("projects/shop", json!({})),
        ("scrape-jobs/lone", json!({})),
        ("rule-groups/broken", json!({"rules": [rule]})),
        ("targets/lone", json!({"job": "lone", "project": "shop", "targets": [exporter]})),
    ] {
        site.node.put(&site.token, name, spec).await;
    }
    let reaches = async |state: &str| {
        eventually(state, TIMEOUT, || async {
            let history = site.get("/api/v1/alert-history").await;
            let mut items = history["items"].as_array().unwrap().iter();
            let found = items.find(|it| it["alert"] == "Broken" && it["state"] == state);
            found.cloned().ok_or_else(|| history.to_string())
        })
        .await
    };
    reaches("firing").await;

    // Sooner than the two intervals after which Prometheus would write stale markers.
    site.cli(&["delete", "target", "lone"]).await;
    site.cli(&["delete", "scrape-job", "lone"]).await;
    assert_eq!(reaches("resolved").await["end_reason"], "removed");
    site.is_active(r#"alertname="Broken""#).await;
}

impl Site {
    async fn declare(&self) {
        let intervals =
            json!({"scrape_interval": "1s", "scrape_timeout": "1s", "evaluation_interval": "1s"});
        let target = |job: &str, port: u16| json!({"job": job, "project": "bank", "targets": [format!("{DEAD}:{port}")]});
        let twin = |severity: &str| {
            let labels = json!({"job": "node", "instance": "x", "severity": severity});
            json!({"record": "up", "expr": "vector(0)", "labels": labels})
        };
        let side = |value: &str| format!(r#"label_replace(vector(1), "a", "{value}", "", "")"#);
        let join = format!("vector(1) * on () group_left (a) ({} or {})", side("1"), side("2"));
        let always =
            json!({"alert": "Always", "expr": "vector(1)", "labels": {"severity": "info"}});
        for (name, spec) in [
            ("settings/default", json!({"prometheus": intervals})),
            ("projects/shop", json!({})),
            ("projects/bank", json!({})),
            ("scrape-jobs/node", json!({})),
            ("scrape-jobs/ledger", json!({})),
            ("rule-groups/twins", json!({"project": "shop", "rules": [twin("a"), twin("b")]})),
            (
                "rule-groups/join",
                json!({"project": "shop", "rules": [{"alert": "Join", "expr": join}]}),
            ),
            ("rule-groups/always", json!({"rules": [always]})),
            ("targets/machine", target("node", 9100)),
            ("targets/ledger", target("ledger", 8080)),
        ] {
            self.node.put(&self.token, name, spec).await;
        }
    }

    /// Waits until an alert with these labels is pending or firing.
    async fn is_active(&self, matchers: &str) {
        let query =
            watchkeep_observe::prometheus::form(&[("query", &format!("ALERTS{{{matchers}}}"))]);
        let path = format!("/prometheus/api/v1/query?{query}");
        eventually(matchers, TIMEOUT, || async {
            let (_, body) = self.node.call(&self.token, "GET", &path, Value::Null).await?;
            body["data"]["result"].get(0).map(drop).ok_or_else(|| body.to_string())
        })
        .await;
    }

    async fn link_has_the_declared_expression(&self) {
        let alert = eventually("the alert Always", TIMEOUT, || async {
            let path = "/api/v1/alerts?q=Always";
            let (_, list) = self.node.call(&self.token, "GET", path, Value::Null).await?;
            let text = list["items"][0].to_string();
            if text.contains("g0.expr") { Ok(text) } else { Err(list.to_string()) }
        })
        .await;
        assert!(alert.contains("g0.expr=vector%281%29&"), "{alert}");
    }

    async fn failing_groups(&self) -> Vec<Value> {
        let status = self.get("/api/v1/status").await;
        let faults = status["faults"].as_array().unwrap().iter();
        faults.filter(|it| it["code"] == "WK-1048").map(|it| it["object"].clone()).collect()
    }

    async fn get(&self, path: &str) -> Value {
        let (status, body) = self.node.call(&self.token, "GET", path, Value::Null).await.unwrap();
        assert_eq!(status, 200, "{path}: {body}");
        body
    }

    /// Standard output and standard error.
    async fn cli(&self, args: &[&str]) -> (String, String) {
        let mut command = Command::new(program());
        command.args(args).arg("--data-dir").arg(self.node.config.data());
        let output = command.output().await.unwrap();
        let texts = [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
        assert!(output.status.success(), "{}", texts[1]);
        texts.into()
    }
}
