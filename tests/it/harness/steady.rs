//! What has to go on whatever happens to a cluster: a counter that is scraped every second, and an alert
//! that fires all along, of which people hear once.

use super::{
    ask,
    node::{Node, PATIENCE},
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

/// Its name in Prometheus.
pub const COUNTER: &str = "steady_seconds_total";
const ALERT: &str = "FiresAllAlong";

/// Counter and inbox; both end when it is dropped.
pub struct Steady {
    pub inbox: Inbox,
    pub counter: SocketAddr,
}

impl Steady {
    /// Both listen at this address.
    pub async fn serve(address: IpAddr) -> Self {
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

    /// Has a cluster scrape it, judge and tell; returns once people have heard of the alert.
    pub async fn declare(&self, node: &Node, token: &str) {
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
            eventually(&path, PATIENCE, || async {
                match node.call(token, "PUT", &path, json!({ "spec": spec })).await? {
                    (200..=299, _) => Ok(()),
                    (status, answer) => Err(format!("{status} {answer}")),
                }
            })
            .await;
        }
        eventually("the alert to be told", PATIENCE * 2, || async {
            if self.told() == ["firing"] { Ok(()) } else { Err(format!("{:?}", self.told())) }
        })
        .await;
    }

    /// What people were told of the alert, in order. A message that came again under its id counts once.
    pub fn told(&self) -> Vec<String> {
        let (messages, mut seen) = (self.inbox.messages(0), BTreeSet::new());
        let new = messages.iter().filter(|message| seen.insert(&message.headers["webhook-id"]));
        new.flat_map(of_the_alert).collect()
    }
}

fn of_the_alert(message: &Message) -> Vec<String> {
    let alerts = message.body["data"]["alerts"].as_array().into_iter().flatten();
    let ours = alerts.filter(|alert| alert["labels"]["alertname"] == ALERT);
    ours.map(|alert| alert["status"].as_str().unwrap().to_owned()).collect()
}

pub fn now() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs_f64()
}

/// When the Prometheus of a node has scraped the counter, between `from` and `until`.
///
/// # Errors
/// None answers there, or it does not know the counter.
pub async fn scrapes(node: &Node, from: f64, until: f64) -> Result<Vec<f64>, String> {
    let http = crate::harness::http().build().unwrap();
    let url = format!("http://{}:9090/api/v1/query", node.plan.address);
    let query = format!("{COUNTER}[{:.0}s]", (until - from).ceil());
    let asked = ask(&http, &node.plan.data(), &url);
    let asked = asked.query(&[("query", query), ("time", until.to_string())]);
    let text = |error: reqwest::Error| error.to_string();
    let answer: Value = asked.send().await.map_err(text)?.json().await.map_err(text)?;
    times(&answer)
}

/// Of the samples of the one counter in an answer to `COUNTER[…]`.
fn times(answer: &Value) -> Result<Vec<f64>, String> {
    let series = answer["data"]["result"].as_array().ok_or_else(|| answer.to_string())?;
    let [one] = &series[..] else { return Err(format!("{} series: {answer}", series.len())) };
    let values = one["values"].as_array().into_iter().flatten();
    Ok(values.filter_map(|value| value[0].as_f64()).collect())
}

/// Sees that samples of the one counter in an answer to `COUNTER[…]` are nowhere further apart than
/// `widest` seconds between `from` and `until`.
///
/// # Errors
/// Where they are.
pub fn is_whole(answer: &Value, from: f64, until: f64, widest: f64) -> Result<(), String> {
    has_no_hole(times(answer)?, from, until, widest)
}

/// The same of times in order.
///
/// # Errors
/// Where they are further apart.
pub fn has_no_hole(times: Vec<f64>, from: f64, until: f64, widest: f64) -> Result<(), String> {
    let times = times.into_iter().filter(|at| (from..=until).contains(at));
    let times: Vec<f64> = [from].into_iter().chain(times).chain([until]).collect();
    let holes: Vec<&[f64]> = times.windows(2).filter(|pair| pair[1] - pair[0] > widest).collect();
    if holes.is_empty() {
        Ok(())
    } else {
        Err(format!("holes between {from} and {until}: {holes:?}"))
    }
}
