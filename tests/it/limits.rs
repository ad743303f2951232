//! One project floods a real Prometheus, with series, alerts or a query. It gets one message, nothing counts as an outage
//! that is none, and the other project's alerts arrive.

use crate::harness::{
    client::query_path,
    network::SERVER,
    remote_write,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use axum::{Router, http::StatusCode};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fmt::Write as _,
    time::{Duration, Instant},
};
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
        let began = Instant::now();
        eventually("the wanted messages", TIMEOUT, || async { self.compare() }).await;
        println!(
            "| {} | {alerts:?} {status} | {} s |",
            self.site.nodes.len(),
            began.elapsed().as_secs()
        );
    }

    fn compare(&self) -> Result<(), String> {
        let line = |it: &Value| {
            let parts = [&it["labels"]["project"], &it["labels"]["alertname"], &it["status"]];
            parts.map(|it| it.as_str().unwrap_or_default()).join(" ")
        };
        let mut received: Vec<String> = self.site.notified_alerts().iter().map(line).collect();
        received.sort();
        (received == self.expected).then_some(()).ok_or_else(|| {
            format!(
                "{received:?} instead of {:?}: {}",
                self.expected,
                json!(self.site.notified_alerts())
            )
        })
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

/// Returns the address of a sender of this project, with its token.
async fn add_sender(site: &Site, project: &str, number: u8) -> reqwest::RequestBuilder {
    let job = format!("jobs/{project}-{number}");
    site.put(&job, json!({"project": project, "schedule": "1d", "push": {}})).await;
    let status = site.get(&format!("/api/v1/{job}/status")).await.unwrap();
    let node = site.on(usize::from(number) % site.nodes.len());
    node.http
        .post(format!("{}/push/write", node.url))
        .bearer_auth(status["token"].as_str().unwrap())
}

/// The text of the refusal, if there is one. Like any sender, it repeats what the cluster cannot take yet.
async fn push(sender: &reqwest::RequestBuilder, n_series: u32) -> String {
    eventually("a Prometheus that takes pushes", TIMEOUT, || async {
        let series =
            (0..n_series).map(|n| [("__name__", "pushed".to_owned()), ("n", n.to_string())]);
        let response = sender
            .try_clone()
            .unwrap()
            .body(remote_write::request(series, 1.0))
            .send()
            .await
            .unwrap();
        let is_final = !response.status().is_server_error();
        let text = response.text().await.unwrap();
        if is_final { Ok(text) } else { Err(text) }
    })
    .await
}

async fn add_project(site: &Site, name: &str, port: u16) -> watch::Sender<Exports> {
    let (sender, exports) = watch::channel(Exports::Series(1));
    let metrics = move || std::future::ready(exports.borrow().response());
    let listener = TcpListener::bind((SERVER, port)).await.unwrap();
    tokio::spawn(async { axum::serve(listener, Router::new().fallback(metrics)).await });
    site.add_notified_project(name).await;
    // Like some packs, it also takes a missing metric for an outage.
    let rule = json!({"alert": "Down", "expr": r#"up == 0 or (up{job="app"} unless queue)"#, "for": "15s"});
    site.put(&format!("rule-groups/{name}"), json!({"project": name, "rules": [rule]})).await;
    let target = json!({"job": "app", "project": name, "targets": [format!("{SERVER}:{port}")]});
    site.put(&format!("targets/{name}"), target).await;
    sender
}

macro_rules! on_one_node_and_on_three {
    ($($test:ident),*) => {$(
        mod $test {
            #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn one_node() {
                super::$test(1).await;
            }

            #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn three_nodes() {
                super::$test(3).await;
            }
        }
    )*};
}

on_one_node_and_on_three!(
    a_flood_neither_invents_nor_hides_an_outage,
    an_oversized_response_is_no_outage_and_churn_is_stopped,
    a_rule_over_its_limit_ends_nothing_and_stays_deleted,
    a_query_many_senders_and_many_targets_leave_room_for_the_other_project
);

async fn a_flood_neither_invents_nor_hides_an_outage(n_nodes: usize) {
    let mut projects = Projects::start(n_nodes, json!({"max_target_series": 5_000})).await;
    projects.add_shop_rule("Gone", "absent(queue)").await;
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
    projects.expect(&["shop Down", "shop Gone"], "firing").await;
    projects.wait_for_shop("down", "").await;
    projects.shop.send_replace(Exports::Series(1));
    projects.expect(&["shop Down", "shop Gone", OVER], "resolved").await;

    projects.shop.send_replace(Exports::Series(4_500));
    projects.expect(&["shop WatchkeepTargetNearLimit"], "firing").await;
    projects.site.change_settings(json!({"prometheus": {"max_target_series": 50_000}})).await;
    projects.expect(&["shop WatchkeepTargetNearLimit"], "resolved").await;
}

async fn an_oversized_response_is_no_outage_and_churn_is_stopped(n_nodes: usize) {
    let mut projects =
        Projects::start(n_nodes, json!({"max_target_series": 5_000, "max_series": 20_000})).await;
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

async fn a_rule_over_its_limit_ends_nothing_and_stays_deleted(n_nodes: usize) {
    let mut projects = Projects::start(n_nodes, json!({"max_rule_alerts": 10})).await;
    projects.add_shop_rule("Orders", "requests_total > 0").await;
    projects.expect(&["shop Orders"], "firing").await;
    projects.shop.send_replace(Exports::Series(500));
    always("no message", Duration::from_secs(30), || async { projects.compare() }).await;
    projects.expect(&["shop WatchkeepRulesFailing"], "firing").await;
    assert!(projects.site.faults("WK-1048").await.unwrap()[0].to_string().contains("limit of 10"));
    projects.bank_fails_and_recovers().await;

    let site = &projects.site;
    let node = site.with_prometheus().await[0];
    let prometheus = Pid::from_raw(site.pids(node, "prometheus")[0].cast_signed()).unwrap();
    kill_process(prometheus, Signal::STOP).unwrap();
    site.delete("rule-groups/orders").await;
    eventually("the reload to time out", TIMEOUT, || async {
        site.faults("WK-3013").await?.pop().ok_or_else(|| "no fault".to_owned())
    })
    .await;
    kill_process(prometheus, Signal::CONT).unwrap();
    eventually("the rule to be gone", TIMEOUT, || async {
        let rules = site.nodes[node].config.program_json(9090, "/api/v1/rules").await?.to_string();
        (!rules.contains("requests_total")).then_some(()).ok_or_else(|| "it is loaded".to_owned())
    })
    .await;
}

async fn a_query_many_senders_and_many_targets_leave_room_for_the_other_project(n_nodes: usize) {
    let limits =
        json!({"max_target_series": 15_000, "max_series": 30_000, "max_query_samples": 100_000});
    let mut projects = Projects::start(n_nodes, limits).await;
    a_query_is_refused_and_the_same_rule_runs(&mut projects).await;

    // Each of three targets is far below its own limit.
    projects.shop.send_replace(Exports::Series(10_500));
    for copy in ["second", "third"] {
        projects.site.put(&format!("scrape-jobs/{copy}"), json!({})).await;
        let target = json!({"job": copy, "project": "shop", "targets": [format!("{SERVER}:9001")]});
        projects.site.put(&format!("targets/{copy}"), target).await;
    }
    projects.expect(&[OVER], "firing").await;
    assert!(projects.site.faults("WK-1070").await.unwrap()[0].to_string().contains("grew most"));
    projects.bank_fails_and_recovers().await;
    projects.shop.send_replace(Exports::Series(1));
    projects.expect(&[OVER], "resolved").await;
    senders_share_their_limit(&mut projects).await;

    // Pushed and recorded series cannot be dropped, so they are named.
    let group = json!({"project": "shop", "rules": [{"record": "copy", "expr": "pushed"}]});
    projects.site.put("rule-groups/copy", group).await;
    projects
        .site
        .get_until("/api/v1/status", |it| {
            it["faults"].to_string().contains("belong to project shop")
        })
        .await;
    projects.bank_fails_and_recovers().await;
}

async fn a_query_is_refused_and_the_same_rule_runs(projects: &mut Projects) {
    projects.shop.send_replace(Exports::Series(500));
    let site = &projects.site;
    site.wait_for_series("count(requests_total) > 500", 1).await;
    let query = "sum(count_over_time(requests_total[5s:20ms]))";
    let shop = site.with_token(&site.project_token("shop", "developer").await);
    let (status, body) =
        shop.call("GET", &format!("/prometheus{}", query_path(query)), Value::Null).await.unwrap();
    assert!(status == 422 && body.to_string().contains("125,500 samples, limit 100,000"), "{body}");
    let bank = site.with_token(&site.project_token("bank", "developer").await);
    assert_eq!(bank.query(query).await.unwrap().len(), 1);
    assert_eq!(bank.query("count_over_time(queue[1m*2])").await.unwrap().len(), 1);
    projects.add_shop_rule("Large", &format!("{query} > 100000")).await;
    projects.expect(&["shop Large"], "firing").await;
    projects.site.delete("rule-groups/large").await;
    projects.expect(&["shop Large"], "resolved").await;
}

async fn senders_share_their_limit(projects: &mut Projects) {
    let site = &projects.site;
    let first = add_sender(site, "shop", 0).await;
    let second = add_sender(site, "shop", 1).await;
    let other = add_sender(site, "bank", 2).await;
    assert_eq!(push(&first, 10_000).await, "");
    assert_eq!(push(&second, 1).await, "");
    site.wait_for_series("watchkeep_sender_max_series == 5000", 1).await;
    let refusal = push(&second, 9_000).await;
    assert!(
        refusal.contains("4000 series were refused") && refusal.contains("all senders"),
        "{refusal}"
    );
    projects.expect(&["shop SenderRefused"], "firing").await;
    assert_eq!(push(&other, 1_000).await, "");
    assert_eq!(push(&first, 10_000).await, "");
}
