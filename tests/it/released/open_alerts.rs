//! An upgrade from 0.3.0 and a rollback, with alerts that fire, are acknowledged or silenced, and two that 0.3.0 has
//! lost track of.

use super::beside::unpack;
use crate::harness::{
    home, needs,
    network::SERVER,
    node::TIMEOUT,
    program,
    site::{Site, program::ALL_PROGRAMS},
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

/// Two of Alertmanager's repeats.
const QUIET: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_alerts_carry_over_and_what_was_swallowed_is_notified() {
    let dir = home();
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    let old = unpack(&releases.join("5aef0c9/watchkeep.zst"), dir.path());
    let mut parts = Parts::start(&old).await;
    parts.silence("silenced").await;
    parts.set_broken(&["standing", "acknowledged", "silenced", "swallowed", "ended"]);
    parts
        .expect(&["standing firing", "acknowledged firing", "swallowed firing", "ended firing"])
        .await;
    for name in ["acknowledged", "swallowed"] {
        let fingerprint = parts.alert(name).await["fingerprint"].as_str().unwrap().to_owned();
        parts
            .site
            .request_until_accepted(
                "POST",
                &format!("/api/v1/alerts/{fingerprint}/acknowledge"),
                json!({}),
            )
            .await;
    }

    // Their ends come under a silence, and Prometheus forgets them in a restart.
    for name in ["swallowed", "ended"] {
        parts.silence(name).await;
        parts.has_state(name, "silenced").await;
    }
    parts.set_broken(&["standing", "acknowledged", "silenced"]);
    parts.history_has("resolved", 2).await;
    parts.restart(&old);
    for name in ["swallowed", "ended"] {
        parts
            .site
            .request_until_accepted("DELETE", &format!("/api/v1/silences/{name}"), Value::Null)
            .await;
    }
    parts.set_broken(&["standing", "acknowledged", "silenced", "swallowed"]);
    parts.history_has("firing", 6).await;
    parts.has_state("swallowed", "firing").await;
    parts.stays_quiet().await;

    parts.restart(&program());
    parts.expect(&["swallowed firing", "ended resolved"]).await;
    parts.stays_quiet().await;
    assert!(parts.alert("acknowledged").await["acknowledged"].is_object());
    assert!(parts.alert("swallowed").await["acknowledged"].is_null());
    parts.has_state("silenced", "silenced").await;

    parts.restart(&old);
    parts.has_state("standing", "firing").await;
    parts.set_broken(&["acknowledged", "silenced", "swallowed"]);
    parts.expect(&["standing resolved"]).await;
    parts.stays_quiet().await;
    assert!(parts.alert("acknowledged").await["acknowledged"].is_object());
}

/// Parts that the test breaks and repairs, and the messages that are due about them.
struct Parts {
    site: Site,
    metrics: Arc<Mutex<String>>,
    expected: Vec<String>,
}

impl Parts {
    async fn start(binary: &Path) -> Self {
        let listener = TcpListener::bind(format!("{SERVER}:0")).await.unwrap();
        let target = listener.local_addr().unwrap();
        let metrics = Arc::<Mutex<String>>::default();
        let served = metrics.clone();
        let router =
            Router::new().route("/metrics", get(async move || served.lock().unwrap().clone()));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        let grouping = json!({"alertmanager": {"group_wait": "1s", "group_interval": "7s"}});
        let site = Site::builder()
            .programs(ALL_PROGRAMS)
            .real_timers()
            .packed()
            .intervals(2, 2)
            .settings(grouping)
            .start_with(|_, config| config.command = vec![binary.into()])
            .await;
        site.add_notified_project("shop").await;
        for (path, spec) in [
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
            site.put(path, spec).await;
        }
        Self { site, metrics, expected: Vec::new() }
    }

    /// Restarts the node, and its programs, with this binary.
    fn restart(&mut self, binary: &Path) {
        self.site.nodes[0].config.command = vec![binary.into()];
        self.site.restart(0);
    }

    fn set_broken(&self, parts: &[&str]) {
        *self.metrics.lock().unwrap() =
            parts.iter().map(|it| format!("broken{{part=\"{it}\"}} 1\n")).collect();
    }

    async fn silence(&self, part: &str) {
        let spec = json!({"matchers": [{"name": "part", "value": part}], "comment": "repair",
            "startsAt": now().to_string(), "endsAt": watchkeep_model::UnixMs(now().0 + 3_600_000).to_string()});
        self.site.put(&format!("silences/{part}"), spec).await;
    }

    /// Null if it is not listed.
    async fn alert(&self, part: &str) -> Value {
        let list = self
            .site
            .request_until_accepted("GET", "/api/v1/alerts?consistency=strong", Value::Null)
            .await;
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
                .site
                .request_until_accepted(
                    "GET",
                    &format!("/api/v1/alert-history?alert=Broken&state={state}"),
                    Value::Null,
                )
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
        let messages = self.site.inbox.messages(0);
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
