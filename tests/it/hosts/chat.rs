//! A fake chat on the first node that gets all of a site's alerts, and other helpers for the tests of hosts.

use crate::harness::{
    machine::{Machine, runtime_on},
    node::TIMEOUT,
    site::machines::MachineSite,
    wait::eventually,
};
use serde_json::Value;
use tokio::runtime::Runtime;
use watchkeep_demo::inbox::Inbox;

const DECLARED: &str = r#"
kind: settings
name: default
spec:
  prometheus: {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 2s}
  alertmanager: {group_wait: 1s, group_interval: 7s, default_receiver: ops}
  outgoing: {allow: ["10.0.0.1:8000"]}
---
{kind: channel, name: chat, spec: {type: webhook, url: "http://10.0.0.1:8000/hook/chat"}}
---
{kind: receiver, name: ops, spec: {channels: [chat]}}
---
{kind: project, name: shop, spec: {}}
"#;

pub struct Chat {
    inbox: Inbox,
    runtime: Option<Runtime>,
}

impl Drop for Chat {
    fn drop(&mut self) {
        self.runtime.take().into_iter().for_each(Runtime::shutdown_background);
    }
}

impl Chat {
    /// Also declares the project `shop`.
    pub async fn open(site: &MachineSite) -> Self {
        let runtime = runtime_on(&site.node);
        let inbox = runtime.spawn(Inbox::start("10.0.0.1:8000".parse().unwrap())).await;
        site.apply(DECLARED).await;
        Self { inbox: inbox.unwrap().unwrap(), runtime: Some(runtime) }
    }

    /// The alerts of all messages so far, in their order.
    pub fn alerts(&self) -> Vec<Value> {
        let messages = self.inbox.messages(0);
        let alerts = messages.iter().filter_map(|it| it.body["data"]["alerts"].as_array());
        alerts.flatten().cloned().collect()
    }

    /// Waits until the messages about alerts whose names begin with `prefix` are these. Panics at any other.
    pub async fn receives(&self, prefix: &str, expected: &[&str]) {
        eventually("the messages", TIMEOUT, || async {
            let alerts = self.alerts();
            let line = |it: &Value| {
                let parts = [&it["labels"]["alertname"], &it["labels"]["instance"], &it["status"]];
                parts.map(|part| part.as_str().unwrap_or_default()).join(" ")
            };
            let lines: Vec<String> =
                alerts.iter().map(line).filter(|it| it.starts_with(prefix)).collect();
            assert!(expected.get(..lines.len()).is_some_and(|it| lines == it), "{lines:#?}");
            if lines == expected { Ok(()) } else { Err(format!("{lines:?}")) }
        })
        .await;
    }
}

/// The value of `query` in the Prometheus of this node.
pub fn value(node: &Machine, query: &str) -> Result<String, String> {
    let response = node.prometheus_query(query);
    let body = response.lines().last().and_then(|it| serde_json::from_str::<Value>(it).ok());
    let value = body.and_then(|it| Some(it["data"]["result"][0]["value"][1].as_str()?.to_owned()));
    value.ok_or(response)
}

/// Waits until `query` has this value in every replica.
pub async fn replicas_have(site: &MachineSite, query: &str, expected: &str) {
    eventually(query, TIMEOUT, || async {
        let values: Vec<_> = site.nodes().iter().map(|node| value(node, query)).collect();
        let agreeing = values.iter().filter(|it| it.as_deref() == Ok(expected)).count();
        if agreeing == values.len().min(2) { Ok(()) } else { Err(format!("{values:?}")) }
    })
    .await;
}

/// Waits until the monitor of this name has this `state: reason`.
pub async fn monitor_is(site: &MachineSite, name: &str, expected: &str) {
    eventually(expected, TIMEOUT, || async {
        let list = site.client.get("/api/v1/monitors?limit=1000").await?;
        let found = list["items"].as_array().into_iter().flatten().find(|it| it["name"] == name);
        let state =
            found.map(|it| [&it["state"], &it["reason"]].map(|it| it.as_str().unwrap()).join(": "));
        if state.as_deref() == Some(expected) { Ok(()) } else { Err(list.to_string()) }
    })
    .await;
}
