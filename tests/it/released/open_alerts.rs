//! An upgrade from 0.3.0 and a rollback, with alerts that fire, are acknowledged or silenced, and two that 0.3.0 has
//! lost track of.

use super::{beside::unpack, open_folder};
use crate::harness::{
    needs,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program,
    wait::{always, eventually},
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    path::Path,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::net::TcpListener;
use watchkeep_base::clock::now;
use watchkeep_demo::inbox::Inbox;

const NET: &str = "127.0.98";
/// Two of Alertmanager's repeats.
const QUIET: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_alerts_carry_over_and_what_was_swallowed_is_notified() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let dir = open_folder();
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    let old = unpack(&releases.join("5aef0c9/watchkeep.zst"), dir.path());
    let mut site = Site::start(dir.path(), &old).await;
    site.silence("silenced").await;
    site.set_broken(&["standing", "acknowledged", "silenced", "swallowed", "ended"]);
    site.expect(&["standing firing", "acknowledged firing", "swallowed firing", "ended firing"])
        .await;
    for name in ["acknowledged", "swallowed"] {
        let fingerprint = site.alert(name).await["fingerprint"].as_str().unwrap().to_owned();
        site.call("POST", &format!("alerts/{fingerprint}/acknowledge"), json!({})).await;
    }

    // Their ends come under a silence, and Prometheus forgets them in a restart.
    for name in ["swallowed", "ended"] {
        site.silence(name).await;
        site.has_state(name, "silenced").await;
    }
    site.set_broken(&["standing", "acknowledged", "silenced"]);
    site.history_has("resolved", 2).await;
    site = site.restart(&old);
    for name in ["swallowed", "ended"] {
        site.call("DELETE", &format!("silences/{name}"), Value::Null).await;
    }
    site.set_broken(&["standing", "acknowledged", "silenced", "swallowed"]);
    site.history_has("firing", 6).await;
    site.has_state("swallowed", "firing").await;
    site.stays_quiet().await;

    site = site.restart(&program());
    site.expect(&["swallowed firing", "ended resolved"]).await;
    site.stays_quiet().await;
    assert!(site.alert("acknowledged").await["acknowledged"].is_object());
    assert!(site.alert("swallowed").await["acknowledged"].is_null());
    site.has_state("silenced", "silenced").await;

    site = site.restart(&old);
    site.has_state("standing", "firing").await;
    site.set_broken(&["acknowledged", "silenced", "swallowed"]);
    site.expect(&["standing resolved"]).await;
    site.stays_quiet().await;
    assert!(site.alert("acknowledged").await["acknowledged"].is_object());
}

struct Site {
    node: Node,
    token: String,
    inbox: Inbox,
    metrics: Arc<Mutex<String>>,
    expected: Vec<String>,
}

impl Site {
    async fn start(dir: &Path, binary: &Path) -> Self {
        let inbox = Inbox::start(format!("{NET}.9:0").parse().unwrap()).await.unwrap();
        let listener = TcpListener::bind(format!("{NET}.9:0")).await.unwrap();
        let (target, metrics) = (listener.local_addr().unwrap(), Arc::<Mutex<String>>::default());
        let served = metrics.clone();
        let router =
            Router::new().route("/metrics", get(async move || served.lock().unwrap().clone()));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        let mut config = NodeConfig::new(dir, &format!("{NET}.1"));
        config.add_programs();
        config.command = vec![binary.into()];
        let node = config.start();
        let token = admin_token(&[&node]).await;
        let settings = json!({
            "outgoing": {"allow": [inbox.addr.to_string()]},
            "prometheus": {"scrape_interval": "2s", "scrape_timeout": "2s", "evaluation_interval": "2s"},
            "alertmanager": {"default_receiver": null, "group_wait": "1s", "group_interval": "7s"},
        });
        for (path, spec) in [
            ("settings/default", settings),
            ("projects/shop", json!({})),
            (
                "channels/hook",
                json!({"type": "webhook", "url": format!("{}/hook/shop", inbox.url())}),
            ),
            ("receivers/shop", json!({"project": "shop", "channels": ["hook"]})),
            ("policies/shop", json!({"projects": ["shop"], "receiver": "shop"})),
            ("scrape-jobs/parts", json!({})),
            (
                "targets/parts",
                json!({"job": "parts", "project": "shop", "targets": [target.to_string()]}),
            ),
            (
                "rule-groups/parts",
                json!({"project": "shop", "rules": [{"alert": "Broken", "expr": "broken == 1"}]}),
            ),
        ] {
            node.put(&token, path, spec).await;
        }
        Self { node, token, inbox, metrics, expected: Vec::new() }
    }

    /// Restarts the node, and its programs, with this binary.
    fn restart(self, binary: &Path) -> Self {
        let config = NodeConfig { command: vec![binary.into()], ..self.node.stop() };
        Self { node: config.start(), ..self }
    }

    fn set_broken(&self, parts: &[&str]) {
        *self.metrics.lock().unwrap() =
            parts.iter().map(|it| format!("broken{{part=\"{it}\"}} 1\n")).collect();
    }

    async fn call(&self, method: &str, path: &str, body: Value) -> Value {
        eventually(path, TIMEOUT, || async {
            match self
                .node
                .call(&self.token, method, &format!("/api/v1/{path}"), body.clone())
                .await?
            {
                (200..300, response) => Ok(response),
                (status, response) => Err(format!("{status} {response}")),
            }
        })
        .await
    }

    async fn silence(&self, part: &str) {
        let spec = json!({"matchers": [{"name": "part", "value": part}], "comment": "repair",
            "startsAt": now().to_string(), "endsAt": watchkeep_model::UnixMs(now().0 + 3_600_000).to_string()});
        self.node.put(&self.token, &format!("silences/{part}"), spec).await;
    }

    /// Null if it is not listed.
    async fn alert(&self, part: &str) -> Value {
        let list = self.call("GET", "alerts?consistency=strong", Value::Null).await;
        list["items"]
            .as_array()
            .unwrap()
            .iter()
            .find(|it| it["labels"]["part"] == part)
            .cloned()
            .unwrap_or_default()
    }

    async fn has_state(&self, part: &str, state: &str) {
        eventually(&format!("{part} to be {state}"), TIMEOUT, || async {
            let alert = self.alert(part).await;
            if alert["state"] == state { Ok(()) } else { Err(alert.to_string()) }
        })
        .await;
    }

    async fn history_has(&self, state: &str, count: usize) {
        eventually("the history", TIMEOUT, || async {
            let page = self
                .call("GET", &format!("alert-history?alert=Broken&state={state}"), Value::Null)
                .await;
            if page["items"].as_array().unwrap().len() == count {
                Ok(())
            } else {
                Err(page.to_string())
            }
        })
        .await;
    }

    async fn expect(&mut self, messages: &[&str]) {
        self.expected.extend(messages.iter().map(ToString::to_string));
        eventually(&messages.join(", "), TIMEOUT, || async { self.compare() }).await;
    }

    async fn stays_quiet(&self) {
        always("no further message", QUIET, || async { self.compare() }).await;
    }

    fn compare(&self) -> Result<(), String> {
        let messages = self.inbox.messages(0);
        let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
        let line = |it: &Value| {
            Some(format!("{} {}", it["labels"]["part"].as_str()?, it["status"].as_str()?))
        };
        let received: Vec<String> = alerts.filter_map(line).collect();
        let is_same = received.len() == self.expected.len()
            && BTreeSet::from_iter(&received) == BTreeSet::from_iter(&self.expected);
        if is_same { Ok(()) } else { Err(format!("{received:?} instead of {:?}", self.expected)) }
    }
}
