//! A rule for all projects, on a real Prometheus. The receivers that are listed for it are those that get the
//! message, a developer sees only their part of it, and the report names the machine.

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program,
    wait::eventually,
};
use axum::{
    Json, Router,
    routing::{get, post},
};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
};
use tokio::{net::TcpListener, process::Command};

const ADDRESS: &str = "127.0.131.1";
const SERVER: &str = "127.0.131.2";
const METRICS: &str = "node_memory_MemAvailable_bytes 250\nnode_memory_MemTotal_bytes 1000\n";
/// Fires for every machine.
const FIRING: &str = "node_memory_MemAvailable_bytes < 500 and up == 1";
/// Watches every machine but the node itself, and never fires.
const QUIET: &str = r#"node_memory_MemAvailable_bytes{project!=""} < 1 and up == 0"#;

struct Site {
    node: Node,
    token: String,
    inbox: Arc<Mutex<Vec<Value>>>,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rule_for_all_projects_names_who_is_notified_in_each() {
    let dir = home();
    let inbox: Arc<Mutex<Vec<Value>>> = Arc::default();
    let server = serve(Arc::clone(&inbox)).await;
    let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
    config.add_unpacked_programs();
    let node = config.start();
    let site = Site { token: admin_token(&[&node]).await, node, inbox };
    site.declare(server).await;
    let message = site.received("MemoryShort").await;
    assert!(message.contains("web-3") && !message.contains("lab-1"), "{message}");
    let alerts =
        site.get_until(&site.token, "/api/v1/alerts?q=MemoryShort", |it| it["total"] == 2).await;
    for alert in alerts["items"].as_array().unwrap() {
        let (name, receivers) = if alert["project"] == "shop" {
            ("web-3", json!(["ops"]))
        } else {
            ("lab-1", json!([]))
        };
        assert_eq!((&alert["monitor"]["name"], &alert["receivers"]), (&json!(name), &receivers));
    }
    assert!(site.cli(&["alert", "list", "--project", "shop"]).await.contains("web-3"));

    site.list_form_and_command_line_agree().await;
    site.a_developer_sees_their_part().await;
    site.the_report_has_the_chosen_project().await;
    site.the_overview_counts_only_rules_that_notify_nobody().await;
}

/// Serves a machine's metrics, and an inbox for webhooks.
async fn serve(inbox: Arc<Mutex<Vec<Value>>>) -> SocketAddr {
    let receive = move |Json(body): Json<Value>| async move { inbox.lock().unwrap().push(body) };
    let router =
        Router::new().route("/metrics", get(async || METRICS)).route("/inbox", post(receive));
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(axum::serve(listener, router).into_future());
    address
}

/// Receivers and projects of each audience.
fn summarise(audiences: &Value) -> Value {
    let all = audiences.as_array().unwrap().iter();
    all.map(|it| json!([it["receivers"], it["projects"]])).collect()
}

impl Site {
    async fn declare(&self, server: SocketAddr) {
        // Firings and availability are compared exactly, so a busy machine must not fail a scrape.
        let settings = json!({
            "prometheus": {"scrape_interval": "4s", "scrape_timeout": "4s", "evaluation_interval": "1s"},
            "alertmanager": {"group_wait": "0s", "default_receiver": null}, "outgoing": {"allow": [server]}});
        let machine = |project: &str, host: &str| json!({"job": "node", "project": project, "targets": [server], "labels": {"host": host}});
        let rule =
            json!({"alert": "MemoryShort", "expr": FIRING, "labels": {"severity": "critical"}});
        for (name, spec) in [
            ("settings/default", settings),
            ("departments/retail", json!({"title": "Retail"})),
            ("projects/shop", json!({"department": "retail"})),
            ("projects/lab", json!({})),
            ("projects/empty", json!({})),
            ("channels/hook", json!({"type": "webhook", "url": format!("http://{server}/inbox")})),
            ("receivers/ops", json!({"title": "Ops", "channels": ["hook"]})),
            ("policies/retail", json!({"departments": ["retail"], "receiver": "ops"})),
            ("scrape-jobs/node", json!({})),
            ("targets/web-3", machine("shop", "web-3")),
            ("targets/lab-1", machine("lab", "lab-1")),
            ("rule-groups/firing", json!({"rules": [rule]})),
        ] {
            self.node.put(&self.token, name, spec).await;
        }
        self.node.delete_alerts_of_pack(&self.token, "node").await;
    }

    async fn list_form_and_command_line_agree(&self) {
        let rules = json!([{"alert": "Quiet", "expr": QUIET},
            {"alert": "OnlyLab", "expr": "up{project=\"lab\"} == 0"},
            {"alert": "Gone", "expr": "absent(up{project=\"shop\",department=\"retail\"})"}]);
        self.node.put(&self.token, "rule-groups/quiet", json!({ "rules": rules })).await;
        let list = self.get(&self.token, "/api/v1/observed/rules?group=quiet&sort=name").await;
        let [gone, only_lab, quiet] = [0, 1, 2].map(|at| &list["items"][at]);
        assert_eq!(summarise(&quiet["audiences"]), json!([[[], ["lab"]], [["Ops"], ["shop"]]]));
        assert_eq!(
            (&quiet["receivers_words"], &only_lab["receivers_words"]),
            (&json!("Ops"), &json!(""))
        );
        assert_eq!(summarise(&gone["audiences"]), json!([[["Ops"], ["shop"]]]));
        let draft = json!({"alert": "Quiet", "expr": QUIET});
        let form = self.post(&self.token, "/api/v1/rules/audiences", draft).await;
        assert_eq!(form["items"], quiet["audiences"]);
        for (audience, is_nobody) in [(&form["items"][0], true), (&form["items"][1], false)] {
            let labels = json!({"labels": audience["labels"]});
            let route = self.post(&self.token, "/api/v1/routes/explain", labels).await;
            assert_eq!(route["nobody"], is_nobody);
        }
        let table = self.cli(&["alert", "who", "--rule", "Quiet"]).await;
        let words: Vec<&str> = table.lines().skip(1).flat_map(str::split_whitespace).collect();
        assert_eq!(words, ["quiet", "lab", "nobody", "quiet", "shop", "Ops"]);
    }

    async fn the_overview_counts_only_rules_that_notify_nobody(&self) {
        let policy = json!({"matchers": ["host=\"lab-1\""], "receiver": "ops"});
        self.node.put(&self.token, "policies/lab-1", policy).await;
        let rules =
            json!([{"alert": "ByHost", "expr": QUIET}, {"alert": "Summed", "expr": "sum(up) < 0"}]);
        self.node
            .put(&self.token, "rule-groups/lab", json!({"project": "lab", "rules": rules}))
            .await;
        let overview = self.get(&self.token, "/api/v1/overview?project=lab").await;
        let rules = &overview["items"][0]["rules"];
        assert_eq!((&rules["total"], &rules["untold"]), (&json!(2), &json!(1)), "{overview}");
    }

    async fn a_developer_sees_their_part(&self) {
        let new = json!({"name": "dev", "role": "developer", "scope": ["project=\"shop\""]});
        let created = self.post(&self.token, "/api/v1/tokens", new).await;
        let developer = created["token"].as_str().unwrap();
        let rules = "/api/v1/observed/rules?sort=name";
        let of_both = |page: &Value| page["items"][0]["fired_7d"] == 2;
        self.get_until(&self.token, &format!("{rules}&group=firing"), of_both).await;
        let list = self.get(developer, rules).await;
        let names: Vec<&Value> =
            list["items"].as_array().unwrap().iter().map(|it| &it["rule"]).collect();
        assert_eq!(names, ["Gone", "MemoryShort", "Quiet"]);
        let firing = &list["items"][1];
        assert_eq!((&firing["n_active"], &firing["fired_7d"]), (&json!(1), &json!(1)));
        assert_eq!(firing["shared"]["expr"], FIRING);
        assert_eq!(summarise(&firing["audiences"]), json!([[["Ops"], ["shop"]]]));
        assert!(
            !list.to_string().contains("\"lab\"") && !list.to_string().contains("lab-1"),
            "{list}"
        );
        let overview = self.get(developer, "/api/v1/overview").await;
        let days = overview["items"][0]["fired"].as_array().unwrap();
        assert_eq!(days.iter().filter_map(Value::as_u64).sum::<u64>(), 1, "{overview}");
    }

    async fn the_report_has_the_chosen_project(&self) {
        // Availability is measured in steps of five seconds, and a monitor younger than one has none.
        let is_measured = |it: &Value| it["items"][0]["observed_seconds"].as_u64() > Some(0);
        self.get_until(&self.token, "/api/v1/availability?project=shop", is_measured).await;
        let report = json!({"receiver": "ops", "schedule": "weekly", "projects": ["shop"]});
        self.post(&self.token, "/api/v1/reports/test", json!({ "report": report })).await;
        let text = self.received("Weekly report").await;
        for line in
            ["Retail: 100 %, 1 monitor", "- MemoryShort on web-3 (shop)", "memory 75 % / 75 %"]
        {
            assert!(text.contains(line), "{line}: {text}");
        }
        assert!(!text.contains("lab-1"), "{text}");
    }

    async fn received(&self, text: &str) -> String {
        eventually(text, TIMEOUT, || async {
            let inbox = self.inbox.lock().unwrap();
            let found = inbox.iter().map(Value::to_string).find(|it| it.contains(text));
            found.ok_or_else(|| format!("{inbox:?}"))
        })
        .await
    }

    async fn get_until(&self, token: &str, path: &str, holds: impl Fn(&Value) -> bool) -> Value {
        eventually(path, TIMEOUT, || async {
            let body = self.get(token, path).await;
            if holds(&body) { Ok(body) } else { Err(body.to_string()) }
        })
        .await
    }

    async fn get(&self, token: &str, path: &str) -> Value {
        let (status, body) = self.node.call(token, "GET", path, Value::Null).await.unwrap();
        assert_eq!(status, 200, "{path}: {body}");
        body
    }

    async fn post(&self, token: &str, path: &str, body: Value) -> Value {
        let (status, body) = self.node.call(token, "POST", path, body).await.unwrap();
        assert!(status < 300, "{path}: {body}");
        body
    }

    async fn cli(&self, args: &[&str]) -> String {
        let mut command = Command::new(program());
        command.args(args).arg("--data-dir").arg(self.node.config.data());
        String::from_utf8(command.output().await.unwrap().stdout).unwrap()
    }
}
