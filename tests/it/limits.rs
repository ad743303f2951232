//! One project floods a real Prometheus, with series or with alerts. It gets one message, nothing counts as an outage
//! that is none, and the other project's alerts arrive.

use crate::harness::{
    network::SERVER,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use axum::{Router, http::StatusCode};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{fmt::Write as _, time::Duration};
use tokio::{net::TcpListener, sync::watch};
use watchkeep_base::clock::now_unix_ms;

const TIMEOUT: Duration = Duration::from_secs(90);
const OVER: &str = "shop WatchkeepTargetOverLimit";

/// What a target responds.
#[derive(Clone, Copy)]
enum Exports {
    Series(u32),
    NewSeries(u32),
    Oversized,
    Failure,
}

impl Exports {
    fn response(self) -> Result<String, StatusCode> {
        let series = |count: u32, prefix: u64| {
            (0..count).fold("queue 1\n".to_owned(), |mut text, n| {
                writeln!(text, r#"requests_total{{code="{}",order_id="{prefix}-{n}"}} 1"#, n % 3)
                    .unwrap();
                text
            })
        };
        match self {
            Self::Series(count) => Ok(series(count, 0)),
            Self::NewSeries(count) => Ok(series(count, now_unix_ms())),
            Self::Oversized => Ok("requests_total{order_id=\"1\"} 1\n".repeat(600_000)),
            Self::Failure => Err(StatusCode::BAD_GATEWAY),
        }
    }
}

struct Projects {
    site: Site,
    shop: watch::Sender<Exports>,
    bank: watch::Sender<Exports>,
    /// `PROJECT ALERT STATUS`
    expected: Vec<String>,
}

impl Projects {
    async fn start(n_nodes: usize, limits: Value) -> Self {
        let site = Site::builder().nodes(n_nodes).programs(ALERTING).intervals(1, 1).start().await;
        site.change_settings(json!({"prometheus": limits})).await;
        site.wait_for_series("max(watchkeep_max_series)", 1).await;
        site.put("scrape-jobs/app", json!({})).await;
        let shop = add_project(&site, "shop", 9001).await;
        let bank = add_project(&site, "bank", 9002).await;
        site.wait_for_series("queue", 2).await;
        Self { site, shop, bank, expected: Vec::new() }
    }

    async fn expect(&mut self, alerts: &[&str], status: &str) {
        self.expected.extend(alerts.iter().map(|it| format!("{it} {status}")));
        self.expected.sort();
        eventually("the wanted messages", TIMEOUT, || async { self.compare() }).await;
    }

    fn compare(&self) -> Result<(), String> {
        let line = |it: &Value| {
            let parts = [&it["labels"]["project"], &it["labels"]["alertname"], &it["status"]];
            parts.map(|it| it.as_str().unwrap_or_default()).join(" ")
        };
        let mut received: Vec<String> = self.site.notified_alerts().iter().map(line).collect();
        received.sort();
        (received == self.expected)
            .then_some(())
            .ok_or_else(|| format!("{received:?} instead of {:?}", self.expected))
    }

    async fn wait_for_shop(&self, state: &str, text: &str) {
        let holds = |it: &Value| it["items"][0]["state"] == state && it.to_string().contains(text);
        self.site.get_until("/api/v1/monitors?project=shop", holds).await;
    }

    /// Takes longer than a false outage of the shop would need to be notified.
    async fn bank_fails_and_recovers(&mut self) {
        self.bank.send_replace(Exports::Failure);
        self.expect(&["bank Down"], "firing").await;
        self.bank.send_replace(Exports::Series(1));
        self.expect(&["bank Down"], "resolved").await;
    }

    async fn add_shop_rule(&self, alert: &str, expr: &str) {
        let group = json!({"project": "shop", "rules": [{"alert": alert, "expr": expr}]});
        self.site.put(&format!("rule-groups/{}", alert.to_lowercase()), group).await;
    }
}

async fn add_project(site: &Site, name: &str, port: u16) -> watch::Sender<Exports> {
    let (sender, exports) = watch::channel(Exports::Series(1));
    let metrics = move || std::future::ready(exports.borrow().response());
    let listener = TcpListener::bind((SERVER, port)).await.unwrap();
    tokio::spawn(async { axum::serve(listener, Router::new().fallback(metrics)).await });
    site.add_notified_project(name).await;
    // Like some packs, it also takes a missing metric for an outage.
    let rule = json!({"alert": "Down", "expr": "up == 0 or (up unless queue)", "for": "15s"});
    site.put(&format!("rule-groups/{name}"), json!({"project": name, "rules": [rule]})).await;
    let target = json!({"job": "app", "project": name, "targets": [format!("{SERVER}:{port}")]});
    site.put(&format!("targets/{name}"), target).await;
    sender
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_flood_is_dropped_and_named_and_neither_invents_nor_hides_an_outage() {
    let mut projects = Projects::start(3, json!({"max_target_series": 5_000})).await;
    projects.add_shop_rule("Queue", "queue > 0").await;
    projects.expect(&["shop Queue"], "firing").await;

    projects.shop.send_replace(Exports::Series(19_999));
    projects.expect(&[OVER], "firing").await;
    let cause = "20,000 series, limit 5,000; most are `requests_total`, by `order_id`";
    assert!(projects.site.notified_alerts()[1]["annotations"].to_string().contains(cause));
    projects.wait_for_shop("unknown", cause).await;
    projects.site.wait_for_series("count by (project) (requests_total)", 1).await;
    assert_eq!(projects.site.faults("WK-1070").await.unwrap().len(), 1);
    projects.bank_fails_and_recovers().await;

    projects.shop.send_replace(Exports::Failure);
    projects.expect(&["shop Down"], "firing").await;
    projects.wait_for_shop("down", "").await;
    projects.shop.send_replace(Exports::Series(1));
    projects.expect(&["shop Down", OVER], "resolved").await;

    projects.shop.send_replace(Exports::Series(4_500));
    projects.expect(&["shop WatchkeepTargetNearLimit"], "firing").await;
    projects.site.change_settings(json!({"prometheus": {"max_target_series": 50_000}})).await;
    projects.expect(&["shop WatchkeepTargetNearLimit"], "resolved").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_oversized_response_is_no_outage_and_churn_is_stopped() {
    let mut projects =
        Projects::start(1, json!({"max_target_series": 5_000, "max_series": 20_000})).await;
    projects.shop.send_replace(Exports::Oversized);
    projects.expect(&[OVER], "firing").await;
    projects.wait_for_shop("unknown", "a response of more than 16 MB").await;
    projects.bank_fails_and_recovers().await;
    projects.shop.send_replace(Exports::Series(1));
    projects.expect(&[OVER], "resolved").await;
    projects.wait_for_shop("up", "").await;
    let list = projects.site.get("/api/v1/monitors?project=shop").await.unwrap();
    let monitor = &list["items"][0];
    let path = format!("/api/v1/monitors/{}/events", monitor["id"].as_str().unwrap());
    for past in [monitor, &projects.site.get(&path).await.unwrap()] {
        assert!(past["availability"].as_f64().is_none_or(|it| it >= 1.0), "{past}");
    }

    projects.shop.send_replace(Exports::NewSeries(2_000));
    projects.expect(&[OVER], "firing").await;
    projects
        .wait_for_shop("unknown", "new series an hour, limit 5,000; most are `requests_total`")
        .await;
    projects.site.wait_for_series("delta(prometheus_tsdb_head_series[5s]) < 500", 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rule_over_its_limit_ends_nothing_and_its_deletion_outlasts_a_hanging_prometheus() {
    let mut projects = Projects::start(1, json!({"max_rule_alerts": 10})).await;
    projects.add_shop_rule("Orders", "requests_total > 0").await;
    projects.expect(&["shop Orders"], "firing").await;
    projects.shop.send_replace(Exports::Series(500));
    always("no message", Duration::from_secs(30), || async { projects.compare() }).await;
    projects.expect(&["shop WatchkeepRulesFailing"], "firing").await;

    let site = &projects.site;
    let prometheus = Pid::from_raw(site.pids(0, "prometheus")[0].cast_signed()).unwrap();
    kill_process(prometheus, Signal::STOP).unwrap();
    site.delete("rule-groups/orders").await;
    eventually("the reload to time out", TIMEOUT, || async {
        site.faults("WK-3013").await?.pop().ok_or_else(|| "no fault".to_owned())
    })
    .await;
    kill_process(prometheus, Signal::CONT).unwrap();
    eventually("the rule to be gone", TIMEOUT, || async {
        let rules = site.get("/prometheus/api/v1/rules").await?.to_string();
        (!rules.contains("requests_total")).then_some(()).ok_or_else(|| "it is loaded".to_owned())
    })
    .await;
}
