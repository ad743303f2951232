//! The states of alerting rules and their history, on real Prometheus. The example is a MySQL server that restarts.

mod story;
mod unseen;

use crate::harness::node::TIMEOUT;
use crate::harness::{
    nodes::Nodes,
    wait::{always, eventually},
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    time::{Duration, Instant},
};
use tokio::{net::TcpListener, task::JoinHandle};

const NET: &str = "127.0.7";
/// Long enough for an alert to pass its `for`, and for its resolution to be resent.
const ALERT_TIMEOUT: Duration = Duration::from_mins(4);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mysql_that_restarts_is_pending_then_firing_then_resolved() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let mut mysql = Mysql::start(Duration::from_secs(1_000)).await;
    let mut nodes = Nodes::start_with_bundle_on_the_first(3, NET);
    let token = nodes.first_write().await;
    let api = Api { token, node: 0, http: nodes.http.clone() };
    api.declare(mysql.address).await;
    api.eventually_observed("both rules to be evaluated with the target up", |rules| {
        rules.iter().all(|rule| rule["health"] == "ok" && rule["state"] == "inactive")
    })
    .await;
    eventually("both Prometheus to see MySQL up for long", ALERT_TIMEOUT, || async {
        let replicas = api.replicas(&nodes, "mysql_uptime > 900").await;
        if replicas.len() == 2 { Ok(()) } else { Err(format!("{replicas:?}")) }
    })
    .await;

    mysql.restart().await;
    let transitions = api.transitions().await;
    assert_eq!(transitions.with_for, ["inactive", "pending", "firing", "inactive"]);
    assert_eq!(transitions.without_for, ["inactive", "firing", "inactive"]);
    assert!(transitions.listed_as_pending, "/alerts never listed it as pending");

    api.assert_history("MysqlRestarted", &["pending", "firing", "resolved"]).await;
    api.assert_history("MysqlRestartedAtOnce", &["firing", "resolved"]).await;
    let history = api.history("MysqlRestarted").await.unwrap();
    let at = |n: usize| seconds(&history[n]["at"]);
    assert!(at(1) - at(0) >= 9.0, "`for` of 10 s: {history:?}");
    let found =
        api.get("/api/v1/alert-history?q=mysql+restartedatonce&state=firing").await.unwrap();
    assert_eq!(found["items"].as_array().unwrap().len(), 1, "{found}");
    api.fired_counts_and_rule_helpers_are_correct().await;
    api.alerts_during_a_total_outage_are_backfilled_from_prometheus(&mut nodes).await;
    api.a_killed_leader_loses_and_invents_nothing(&mut nodes).await;
}

/// A fake MySQL exporter that reports its uptime.
struct Mysql {
    address: SocketAddr,
    server: JoinHandle<()>,
}

impl Mysql {
    async fn start(age: Duration) -> Self {
        // It has an address of its own, so nothing takes the port during the restart.
        let listener = TcpListener::bind(format!("{NET}.9:0")).await.unwrap();
        let address = listener.local_addr().unwrap();
        Self { address, server: serve(listener, age) }
    }

    /// Restarts on the same port, with an uptime of zero.
    async fn restart(&mut self) {
        self.server.abort();
        let _ = (&mut self.server).await;
        let listener = eventually("the port to be free again", TIMEOUT, || async {
            TcpListener::bind(self.address).await.map_err(|error| error.to_string())
        })
        .await;
        self.server = serve(listener, Duration::ZERO);
    }
}

fn serve(listener: TcpListener, age: Duration) -> JoinHandle<()> {
    let began = Instant::now();
    let metrics = move || async move {
        let uptime = (age + began.elapsed()).as_secs_f64();
        format!(
            "# HELP mysql_uptime Seconds since start.\n# TYPE mysql_uptime gauge\nmysql_uptime {uptime:.1}\n"
        )
    };
    let router = Router::new().route("/metrics", get(metrics));
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() })
}

/// The states that were seen from the restart until both rules are inactive again.
struct Transitions {
    with_for: Vec<String>,
    without_for: Vec<String>,
    listed_as_pending: bool,
}

struct Api {
    token: String,
    /// The node that gets the requests (from 0).
    node: usize,
    http: reqwest::Client,
}

impl Api {
    async fn call(&self, method: &str, path: &str, body: Option<Value>) -> Result<Value, String> {
        let url = format!("http://{NET}.{}:8420{path}", self.node + 1);
        let mut request = self.http.request(method.parse().unwrap(), &url).bearer_auth(&self.token);
        if let Some(body) = body {
            request = request.json(&body);
        }
        let response = request.send().await.map_err(|error| error.to_string())?;
        let status = response.status();
        let text = response.text().await.map_err(|error| error.to_string())?;
        if !status.is_success() {
            return Err(format!("{method} {path}: {status} {text}"));
        }
        Ok(serde_json::from_str(&text).unwrap_or(Value::String(text)))
    }

    async fn get(&self, path: &str) -> Result<Value, String> {
        self.call("GET", path, None).await
    }

    async fn put(&self, plural: &str, kind: &str, name: &str, spec: Value) {
        let path = format!("/api/v1/{plural}/{name}");
        let body = json!({"kind": kind, "name": name, "spec": spec});
        eventually("an object to be taken", ALERT_TIMEOUT, || async {
            self.call("PUT", &path, Some(body.clone())).await.map(drop)
        })
        .await;
    }

    async fn declare(&self, mysql: SocketAddr) {
        self.put("projects", "project", "shop", json!({"title": "Shop"})).await;
        let job = json!({"scrape_interval": "5s", "scrape_timeout": "3s"});
        self.put("scrape-jobs", "scrape-job", "mysql", job).await;
        let target = json!({"job": "mysql", "project": "shop", "targets": [mysql.to_string()]});
        self.put("targets", "target", "mysql", target).await;
        let rule = |alert: &str| {
            json!({"alert": alert, "expr": "mysql_uptime < 30",
                   "labels": {"severity": "warning"}, "annotations": {"summary": "restarted"}})
        };
        let mut with_for = rule("MysqlRestarted");
        with_for["for"] = json!("10s");
        let rules = json!([with_for, rule("MysqlRestartedAtOnce")]);
        // Short enough that even a late evaluation still sees a low uptime.
        let group = json!({"project": "shop", "interval": "5s", "rules": rules});
        self.put("rule-groups", "rule-group", "mysql", group).await;
    }

    async fn observed(&self) -> Result<Vec<Value>, String> {
        let page = self.get("/api/v1/observed/rules?group=mysql&sort=name").await?;
        page["items"].as_array().cloned().ok_or_else(|| page.to_string())
    }

    async fn eventually_observed(&self, what: &str, holds: impl Fn(&[Value]) -> bool) {
        eventually(what, ALERT_TIMEOUT, || async {
            let rules = self.observed().await?;
            if rules.len() == 2 && holds(&rules) { Ok(()) } else { Err(format!("{rules:?}")) }
        })
        .await;
    }

    /// Records the states of both rules, from inactive through firing back to inactive.
    async fn transitions(&self) -> Transitions {
        let (with_for, without_for, listed) = (
            std::cell::RefCell::default(),
            std::cell::RefCell::default(),
            std::cell::Cell::new(false),
        );
        let record = |seen: &std::cell::RefCell<Vec<String>>, rule: &Value| {
            let state = rule["state"].as_str().unwrap_or_default().to_owned();
            // A replica reports `unknown` while it reloads, which is irrelevant here.
            if state != "unknown" && seen.borrow().last() != Some(&state) {
                seen.borrow_mut().push(state);
            }
        };
        eventually("all to be quiet again after the firing", ALERT_TIMEOUT, || async {
            let rules = self.observed().await?;
            record(&with_for, &rules[0]);
            record(&without_for, &rules[1]);
            if with_for.borrow().last().is_some_and(|state| state == "pending") {
                let page = self.get("/api/v1/alerts?state=pending").await?;
                // Built-in alerts can be pending, too, and the more severe come first.
                let mut items = page["items"].as_array().into_iter().flatten();
                listed.set(listed.get() || items.any(|it| it["name"] == "MysqlRestarted"));
            }
            let is_resolved = |seen: &std::cell::RefCell<Vec<String>>| {
                let seen = seen.borrow();
                seen.iter().any(|s| s == "firing") && seen.last().is_some_and(|s| s == "inactive")
            };
            if is_resolved(&with_for) && is_resolved(&without_for) {
                Ok(())
            } else {
                Err(format!("{rules:?}"))
            }
        })
        .await;
        Transitions {
            with_for: with_for.take(),
            without_for: without_for.take(),
            listed_as_pending: listed.get(),
        }
    }

    /// Oldest first.
    async fn history(&self, alert: &str) -> Result<Vec<Value>, String> {
        let page = self.get(&format!("/api/v1/alert-history?alert={alert}")).await?;
        let mut items = page["items"].as_array().cloned().ok_or_else(|| page.to_string())?;
        items.reverse();
        Ok(items)
    }

    /// Like `history`, but retries until a node responds.
    async fn wait_for_history(&self, alert: &str) -> Vec<Value> {
        eventually("a node to tell the history", ALERT_TIMEOUT, || self.history(alert)).await
    }

    async fn assert_history(&self, alert: &str, wanted: &[&str]) {
        self.assert_history_in_group("mysql", alert, wanted).await;
    }

    async fn assert_history_in_group(&self, group: &str, alert: &str, wanted: &[&str]) {
        let entries = eventually("the history", ALERT_TIMEOUT, || async {
            let entries = self.history(alert).await?;
            if entries.len() >= wanted.len() { Ok(entries) } else { Err(format!("{entries:?}")) }
        })
        .await;
        let states: Vec<&str> =
            entries.iter().map(|item| item["state"].as_str().unwrap()).collect();
        assert_eq!(states, wanted, "{entries:?}");
        assert!(entries.iter().all(|item| item["project"] == "shop" && item["group"] == group));
        assert!(entries.windows(2).all(|pair| seconds(&pair[0]["at"]) <= seconds(&pair[1]["at"])));
    }

    async fn fired_counts_and_rule_helpers_are_correct(&self) {
        let rules = self.observed().await.unwrap();
        assert_eq!((&rules[0]["fired_7d"], &rules[1]["fired_30d"]), (&json!(1), &json!(1)));
        let rule = json!({"project": "shop", "expr": "600 > mysql_uptime", "range": "6h"});
        let preview = self.call("POST", "/api/v1/rules/preview", Some(rule)).await.unwrap();
        assert_eq!(preview["threshold"], json!({"op": "<", "value": 600.0}), "{preview}");
        assert_eq!((&preview["n_series"], &preview["firing_now"]), (&json!(1), &json!(1)));
        assert_eq!(preview["warnings"], json!([]));
        let bad = json!({"expr": "mysql_uptime > on (x) mysql_uptime > 1 and", "range": "6h"});
        let refused = self.call("POST", "/api/v1/rules/preview", Some(bad)).await.unwrap_err();
        assert!(refused.contains("422") && refused.contains("\"expr\""), "{refused}");
        eventually("the metric's type", ALERT_TIMEOUT, || async {
            let page = self.get("/api/v1/rules/metrics?q=mysql_uptime").await?;
            let kind = &page["items"][0]["type"];
            if kind == "gauge" { Ok(()) } else { Err(page.to_string()) }
        })
        .await;
    }

    /// One alert keeps firing while the leader is killed.
    async fn a_killed_leader_loses_and_invents_nothing(&self, nodes: &mut Nodes) {
        let rules = json!([{"alert": "AlwaysOn", "expr": "vector(1)"}]);
        let group = json!({"project": "shop", "interval": "5s", "rules": rules});
        self.put("rule-groups", "rule-group", "always", group).await;
        let is_in_history = |alert: &'static str| async move {
            let entries = self.history(alert).await?;
            if entries.is_empty() { Err("nothing".to_owned()) } else { Ok(()) }
        };
        eventually("it to be in the history", ALERT_TIMEOUT, || is_in_history("AlwaysOn")).await;
        let status = self.get("/api/v1/status").await.unwrap();
        let leader = status["cluster"]["leader"].as_str().unwrap();
        let line = status["nodes"].as_array().unwrap().iter().find(|node| node["id"] == leader);
        let address = line.unwrap()["address"].as_str().unwrap().to_owned();
        let killed = (0..3).find(|n| address.contains(&format!("{NET}.{}", n + 1))).unwrap();
        nodes.kill(killed);
        let other =
            Self { token: self.token.clone(), node: (killed + 1) % 3, http: self.http.clone() };
        let rules = json!([{"alert": "AfterTheKill", "expr": "vector(1)"}]);
        let group = json!({"project": "shop", "interval": "5s", "rules": rules});
        other.put("rule-groups", "rule-group", "after", group).await;
        eventually("the new leader to write the history", ALERT_TIMEOUT, || async {
            let entries = other.history("AfterTheKill").await?;
            if entries.is_empty() { Err("nothing".to_owned()) } else { Ok(()) }
        })
        .await;
        always("exactly one firing of what fired all the time", Duration::from_secs(8), || async {
            let entries = other.wait_for_history("AlwaysOn").await;
            if entries.len() == 1 { Ok(()) } else { Err(format!("{entries:?}")) }
        })
        .await;
    }
}

fn seconds(at: &Value) -> f64 {
    let at: jiff::Timestamp = at.as_str().unwrap().parse().unwrap();
    at.as_duration().as_secs_f64()
}
