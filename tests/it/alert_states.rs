//! The states of alerting rules and their history, on real Prometheus. The example is a MySQL server that restarts.

mod story;
mod unseen;

use crate::harness::{
    client::Client,
    network::{NET, SERVER},
    node::TIMEOUT,
    site::Site,
    wait::{always, eventually},
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    time::{Duration, Instant},
};
use tokio::{net::TcpListener, task::JoinHandle};
use unseen::{alerts_during_a_total_outage_are_backfilled_from_prometheus, replicas_with};

/// Long enough for an alert to pass its `for`, and for its resolution to be resent.
const ALERT_TIMEOUT: Duration = Duration::from_mins(4);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mysql_that_restarts_is_pending_then_firing_then_resolved() {
    let mut mysql = Mysql::start(Duration::from_secs(1_000)).await;
    let mut site = Site::builder()
        .nodes(3)
        .real_timers()
        .start_with(|n, config| match n {
            0 => config.add_programs(),
            _ => config.args = vec!["--allow-unsigned".into()],
        })
        .await;
    declare(&site, mysql.address).await;
    eventually_observed(&site, "both rules to be evaluated with the target up", |rules| {
        rules.iter().all(|rule| rule["health"] == "ok" && rule["state"] == "inactive")
    })
    .await;
    eventually("both Prometheus to see MySQL up for long", ALERT_TIMEOUT, || async {
        let replicas = replicas_with(&site, "mysql_uptime > 900").await;
        if replicas.len() == 2 { Ok(()) } else { Err(format!("{replicas:?}")) }
    })
    .await;

    mysql.restart().await;
    let transitions = transitions(&site).await;
    assert_eq!(transitions.with_for, ["inactive", "pending", "firing", "inactive"]);
    assert_eq!(transitions.without_for, ["inactive", "firing", "inactive"]);
    assert!(transitions.listed_as_pending, "/alerts never listed it as pending");

    assert_history(&site, "MysqlRestarted", &["pending", "firing", "resolved"]).await;
    assert_history(&site, "MysqlRestartedAtOnce", &["firing", "resolved"]).await;
    let history = history_of(&site, "MysqlRestarted").await.unwrap();
    let at = |n: usize| seconds(&history[n]["at"]);
    assert!(at(1) - at(0) >= 9.0, "`for` of 10 s: {history:?}");
    let found =
        site.get("/api/v1/alert-history?q=mysql+restartedatonce&state=firing").await.unwrap();
    assert_eq!(found["items"].as_array().unwrap().len(), 1, "{found}");
    fired_counts_and_rule_helpers_are_correct(&site).await;
    alerts_during_a_total_outage_are_backfilled_from_prometheus(&mut site).await;
    a_killed_leader_loses_and_invents_nothing(&site).await;
}

/// A fake MySQL exporter that reports its uptime.
struct Mysql {
    address: SocketAddr,
    server: JoinHandle<()>,
}

impl Mysql {
    async fn start(age: Duration) -> Self {
        let listener = TcpListener::bind(format!("{SERVER}:0")).await.unwrap();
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

async fn declare(site: &Site, mysql: SocketAddr) {
    site.put("projects/shop", json!({"title": "Shop"})).await;
    let job = json!({"scrape_interval": "5s", "scrape_timeout": "3s"});
    site.put("scrape-jobs/mysql", job).await;
    let target = json!({"job": "mysql", "project": "shop", "targets": [mysql.to_string()]});
    site.put("targets/mysql", target).await;
    let rule = |alert: &str| {
        json!({"alert": alert, "expr": "mysql_uptime < 30",
               "labels": {"severity": "warning"}, "annotations": {"summary": "restarted"}})
    };
    let mut with_for = rule("MysqlRestarted");
    with_for["for"] = json!("10s");
    let rules = json!([with_for, rule("MysqlRestartedAtOnce")]);
    // Short enough that even a late evaluation still sees a low uptime.
    let group = json!({"project": "shop", "interval": "5s", "rules": rules});
    site.put("rule-groups/mysql", group).await;
}

async fn observed(site: &Site) -> Result<Vec<Value>, String> {
    let page = site.get("/api/v1/observed/rules?group=mysql&sort=name").await?;
    page["items"].as_array().cloned().ok_or_else(|| page.to_string())
}

async fn eventually_observed(site: &Site, what: &str, holds: impl Fn(&[Value]) -> bool) {
    eventually(what, ALERT_TIMEOUT, || async {
        let rules = observed(site).await?;
        if rules.len() == 2 && holds(&rules) { Ok(()) } else { Err(format!("{rules:?}")) }
    })
    .await;
}

/// Records the states of both rules, from inactive through firing back to inactive.
async fn transitions(site: &Site) -> Transitions {
    let with_for = std::cell::RefCell::default();
    let without_for = std::cell::RefCell::default();
    let listed = std::cell::Cell::new(false);
    let record = |seen: &std::cell::RefCell<Vec<String>>, rule: &Value| {
        let state = rule["state"].as_str().unwrap_or_default().to_owned();
        // A replica reports `unknown` while it reloads, which is irrelevant here.
        if state != "unknown" && seen.borrow().last() != Some(&state) {
            seen.borrow_mut().push(state);
        }
    };
    eventually("all to be quiet again after the firing", ALERT_TIMEOUT, || async {
        let rules = observed(site).await?;
        record(&with_for, &rules[0]);
        record(&without_for, &rules[1]);
        if with_for.borrow().last().is_some_and(|state| state == "pending") {
            let page = site.get("/api/v1/alerts?state=pending").await?;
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
async fn history_of(client: &Client, alert: &str) -> Result<Vec<Value>, String> {
    let page = client.get(&format!("/api/v1/alert-history?alert={alert}")).await?;
    let mut items = page["items"].as_array().cloned().ok_or_else(|| page.to_string())?;
    items.reverse();
    Ok(items)
}

/// Like `history_of`, but retries until a node responds.
async fn wait_for_history(client: &Client, alert: &str) -> Vec<Value> {
    eventually("a node to tell the history", ALERT_TIMEOUT, || history_of(client, alert)).await
}

async fn assert_history(site: &Site, alert: &str, wanted: &[&str]) {
    assert_history_in_group(site, "mysql", alert, wanted).await;
}

async fn assert_history_in_group(site: &Site, group: &str, alert: &str, wanted: &[&str]) {
    let entries = eventually("the history", ALERT_TIMEOUT, || async {
        let entries = history_of(site, alert).await?;
        if entries.len() >= wanted.len() { Ok(entries) } else { Err(format!("{entries:?}")) }
    })
    .await;
    let states: Vec<&str> = entries.iter().map(|item| item["state"].as_str().unwrap()).collect();
    assert_eq!(states, wanted, "{entries:?}");
    assert!(entries.iter().all(|item| item["project"] == "shop" && item["group"] == group));
    assert!(entries.windows(2).all(|pair| seconds(&pair[0]["at"]) <= seconds(&pair[1]["at"])));
}

async fn fired_counts_and_rule_helpers_are_correct(site: &Site) {
    let rules = observed(site).await.unwrap();
    assert_eq!((&rules[0]["fired_7d"], &rules[1]["fired_30d"]), (&json!(1), &json!(1)));
    let rule = json!({"project": "shop", "expr": "600 > mysql_uptime", "range": "6h"});
    let preview = site.request("POST", "/api/v1/rules/preview", rule).await.unwrap();
    assert_eq!(preview["threshold"], json!({"op": "<", "value": 600.0}), "{preview}");
    assert_eq!((&preview["n_series"], &preview["firing_now"]), (&json!(1), &json!(1)));
    assert_eq!(preview["warnings"], json!([]));
    let bad = json!({"expr": "mysql_uptime > on (x) mysql_uptime > 1 and", "range": "6h"});
    let refused = site.request("POST", "/api/v1/rules/preview", bad).await.unwrap_err();
    assert!(refused.contains("422") && refused.contains("\"expr\""), "{refused}");
    eventually("the metric's type", ALERT_TIMEOUT, || async {
        let page = site.get("/api/v1/rules/metrics?q=mysql_uptime").await?;
        let kind = &page["items"][0]["type"];
        if kind == "gauge" { Ok(()) } else { Err(page.to_string()) }
    })
    .await;
}

/// One alert keeps firing while the leader is killed.
async fn a_killed_leader_loses_and_invents_nothing(site: &Site) {
    let rules = json!([{"alert": "AlwaysOn", "expr": "vector(1)"}]);
    let group = json!({"project": "shop", "interval": "5s", "rules": rules});
    site.put("rule-groups/always", group).await;
    let is_in_history = |alert: &'static str| async move {
        let entries = history_of(site, alert).await?;
        if entries.is_empty() { Err("nothing".to_owned()) } else { Ok(()) }
    };
    eventually("it to be in the history", ALERT_TIMEOUT, || is_in_history("AlwaysOn")).await;
    let status = site.get("/api/v1/status").await.unwrap();
    let leader = status["cluster"]["leader"].as_str().unwrap();
    let line = status["nodes"].as_array().unwrap().iter().find(|node| node["id"] == leader);
    let address = line.unwrap()["address"].as_str().unwrap().to_owned();
    let killed = (0..3).find(|n| address.contains(&format!("{NET}.{}", n + 1))).unwrap();
    site.kill(killed);
    let other = site.on((killed + 1) % 3);
    let rules = json!([{"alert": "AfterTheKill", "expr": "vector(1)"}]);
    let group = json!({"project": "shop", "interval": "5s", "rules": rules});
    other.put("rule-groups/after", group).await;
    eventually("the new leader to write the history", ALERT_TIMEOUT, || async {
        let entries = history_of(other, "AfterTheKill").await?;
        if entries.is_empty() { Err("nothing".to_owned()) } else { Ok(()) }
    })
    .await;
    always("exactly one firing of what fired all the time", Duration::from_secs(8), || async {
        let entries = wait_for_history(other, "AlwaysOn").await;
        if entries.len() == 1 { Ok(()) } else { Err(format!("{entries:?}")) }
    })
    .await;
}

fn seconds(at: &Value) -> f64 {
    let at: jiff::Timestamp = at.as_str().unwrap().parse().unwrap();
    at.as_duration().as_secs_f64()
}
