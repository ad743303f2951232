//! A workload that must survive whatever happens to a cluster: a counter that is scraped every second, and an alert
//! that fires throughout and is notified once.

use super::{
    client::Client,
    network::SERVER,
    node::{Node, TIMEOUT},
    program_get,
    wait::eventually,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    net::{IpAddr, SocketAddr},
    time::{Instant, SystemTime, UNIX_EPOCH},
};
use tokio::net::TcpListener;
use watchkeep_demo::inbox::{Inbox, Message};

/// The counter's metric name.
pub const COUNTER: &str = "steady_seconds_total";
const ALERT: &str = "FiresAllAlong";

/// The counter's endpoint, and the inbox that receives the notifications.
pub struct Steady {
    pub inbox: Inbox,
    pub counter: SocketAddr,
}

impl Steady {
    pub async fn serve() -> Self {
        let address: IpAddr = SERVER.parse().unwrap();
        let inbox = Inbox::start(SocketAddr::new(address, 0)).await.unwrap();
        let listener = TcpListener::bind(SocketAddr::new(address, 0)).await.unwrap();
        let counter = listener.local_addr().unwrap();
        let began = Instant::now();
        let metrics = move || async move {
            format!("# TYPE {COUNTER} counter\n{COUNTER} {}\n", began.elapsed().as_secs())
        };
        let router = Router::new().route("/metrics", get(metrics));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { inbox, counter }
    }

    /// Declares the target, the alert rule and its route. Returns once the alert has been notified.
    pub async fn declare(&self, client: &Client) {
        let settings = json!({
            "alertmanager": {"group_wait": "1s", "group_interval": "7s", "default_receiver": null},
            "prometheus": {"evaluation_interval": "2s"},
            "outgoing": {"allow": [self.inbox.addr.to_string()]}});
        let hook = json!({"type": "webhook", "url": format!("{}/hook/people", self.inbox.url())});
        let job = json!({"scrape_interval": "1s", "scrape_timeout": "1s"});
        let target =
            json!({"job": "steady", "project": "steady", "targets": [self.counter.to_string()]});
        let rule = json!({"alert": ALERT, "expr": format!("{COUNTER} >= 0"),
            "labels": {"severity": "critical"}});
        let route = json!({"receiver": "people", "matchers": ["project=\"steady\""]});
        for (kinds, name, spec) in [
            ("settings", "default", settings),
            ("projects", "steady", json!({"title": "Steady"})),
            ("channels", "inbox", hook),
            ("receivers", "people", json!({"channels": ["inbox"]})),
            ("routes", "steady", route),
            ("scrape-jobs", "steady", job),
            ("targets", "steady", target),
            ("rule-groups", "steady", json!({"project": "steady", "rules": [rule]})),
        ] {
            let path = format!("/api/v1/{kinds}/{name}");
            client.request_until_accepted("PUT", &path, json!({ "spec": spec })).await;
        }
        eventually("the alert to be told", TIMEOUT * 2, || async {
            if self.notifications() == ["firing"] {
                Ok(())
            } else {
                Err(format!("{:?}", self.notifications()))
            }
        })
        .await;
    }

    /// The alert's status in each notification, in order. A message that was resent with the same id counts once.
    pub fn notifications(&self) -> Vec<String> {
        let messages = self.inbox.messages(0);
        let mut seen = BTreeSet::new();
        let new = messages.iter().filter(|message| seen.insert(&message.headers["webhook-id"]));
        new.flat_map(alert_statuses).collect()
    }
}

fn alert_statuses(message: &Message) -> Vec<String> {
    let alerts = message.body["data"]["alerts"].as_array().into_iter().flatten();
    let ours = alerts.filter(|alert| alert["labels"]["alertname"] == ALERT);
    ours.map(|alert| alert["status"].as_str().unwrap().to_owned()).collect()
}

pub fn now() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs_f64()
}

/// The times at which a node's Prometheus scraped the counter, between `from` and `until`.
///
/// # Errors
/// Prometheus does not respond, or does not have the counter.
pub async fn scrapes(node: &Node, from: f64, until: f64) -> Result<Vec<f64>, String> {
    let http = crate::harness::http().build().unwrap();
    let url = format!("http://{}:9090/api/v1/query", node.config.address);
    let query = format!("{COUNTER}[{:.0}s]", (until - from).ceil());
    let request = program_get(&http, &node.config.data(), &url);
    let request = request.query(&[("query", query), ("time", until.to_string())]);
    let text = |error: reqwest::Error| error.to_string();
    let response: Value = request.send().await.map_err(text)?.json().await.map_err(text)?;
    times(&response)
}

/// The sample times in a response to `COUNTER[…]`, which must hold one series.
fn times(response: &Value) -> Result<Vec<f64>, String> {
    let series = response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
    let [one] = &series[..] else { return Err(format!("{} series: {response}", series.len())) };
    let values = one["values"].as_array().into_iter().flatten();
    Ok(values.filter_map(|value| value[0].as_f64()).collect())
}

/// Checks that the samples in a response to `COUNTER[…]` are at most `max_gap` seconds apart between `from` and
/// `until`.
///
/// # Errors
/// Lists the gaps.
pub fn check_response_for_gaps(
    response: &Value,
    from: f64,
    until: f64,
    max_gap: f64,
) -> Result<(), String> {
    check_for_gaps(times(response)?, from, until, max_gap)
}

/// Like [`check_response_for_gaps`], for sorted sample times.
///
/// # Errors
/// Lists the gaps.
pub fn check_for_gaps(times: Vec<f64>, from: f64, until: f64, max_gap: f64) -> Result<(), String> {
    let times = times.into_iter().filter(|at| (from..=until).contains(at));
    let times: Vec<f64> = [from].into_iter().chain(times).chain([until]).collect();
    let gaps: Vec<&[f64]> = times.windows(2).filter(|pair| pair[1] - pair[0] > max_gap).collect();
    if gaps.is_empty() {
        Ok(())
    } else {
        Err(format!("holes between {from} and {until}: {gaps:?}"))
    }
}
