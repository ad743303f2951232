//! The product's main promises, on three real nodes with real Prometheus, Alertmanager and exporters. The scenarios
//! run in order on one demo, which those of `tenants` and `safety` share.

mod killed;
mod missed;

use crate::harness::node::TIMEOUT;
use crate::{
    harness::{
        demo::Demo,
        wait::{always, eventually},
    },
    safety, tenants,
};
use base64::Engine as _;
use serde_json::{Value, json};
use std::{collections::BTreeSet, time::Duration};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn three_nodes_keep_the_promises() {
    let demo = Demo::start().await;
    let promises = Promises { demo };
    promises.both_prometheus_scrape_both_hosts_with_project_labels().await;
    // The first only watches the inbox, for half a minute.
    tokio::join!(promises.one_alert_reaches_the_inbox_exactly_once(), async {
        tenants::a_developer_of_one_project_sees_that_project_and_nothing_of_another(
            &promises.demo,
        )
        .await;
        safety::changes_that_break_something_undo_themselves(&promises.demo).await;
    });
    promises.the_explained_receiver_is_the_notified_one().await;
    promises.an_imported_rule_for_all_hosts_notifies_the_people_of_each().await;
    promises.an_alertmanager_that_missed_a_beginning_does_not_swallow_the_end().await;
    promises.any_node_serves_queries().await;
    promises.a_new_token_is_valid_on_every_node_at_once().await;
    promises.a_rule_with_a_syntax_error_is_refused_with_its_position().await;
    promises.set_automatic_undo(false).await;
    promises.what_only_prometheus_refuses_is_rolled_back_and_shown().await;
    promises.set_automatic_undo(true).await;
    promises.a_killed_control_plane_leaves_its_programs_and_finds_them_again().await;
    promises.no_acknowledged_write_is_lost_while_nodes_are_killed().await;
    promises.demo.stop_and_leave_nothing_behind();
}

struct Promises {
    demo: Demo,
}

impl Promises {
    async fn both_prometheus_scrape_both_hosts_with_project_labels(&self) {
        let replicas = self.demo.components(0, "prometheus").await.unwrap();
        assert_eq!(replicas.len(), 2, "{replicas:?}");
        let wanted = [("payments", "retail", "sam-ortiz"), ("web-shop", "retail", "li-na")];
        // A scrape can time out on a busy machine; then the next one counts.
        eventually("both Prometheus to see both hosts up", TIMEOUT, || async {
            let mut n_right = 0;
            for n in 1..=3 {
                let query = "up%7Bjob%3D%22node%22%7D%20%3D%3D%201";
                let url = format!("http://127.0.0.{n}:9090/api/v1/query?query={query}");
                let Ok(response) = self.demo.program_get(n, &url).send().await else { continue };
                let response: Value = response.json().await.map_err(|error| error.to_string())?;
                let series =
                    response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
                let of = |series: &Value| {
                    let text =
                        |label: &str| series["metric"][label].as_str().unwrap_or("-").to_owned();
                    (text("project"), text("department"), text("owner"))
                };
                let seen: BTreeSet<_> = series.iter().map(of).collect();
                let wanted = wanted.map(|(a, b, c)| (a.to_owned(), b.to_owned(), c.to_owned()));
                if seen != BTreeSet::from(wanted) {
                    return Err(response.to_string());
                }
                n_right += 1;
            }
            if n_right == 2 { Ok(()) } else { Err(format!("{n_right} answer")) }
        })
        .await;
    }

    async fn one_alert_reaches_the_inbox_exactly_once(&self) {
        eventually("the ready file to say that the inbox is ready", TIMEOUT, || async {
            if self.demo.ready_now().inbox_ready { Ok(()) } else { Err("not yet".into()) }
        })
        .await;
        eventually("all three Alertmanagers to know the alert", TIMEOUT, || async {
            for n in 1..=3 {
                let url = format!(
                    "http://127.0.0.{n}:9093/api/v2/alerts?filter=alertname%3D%22DemoHostIsUp%22"
                );
                let alerts: Value = self
                    .demo
                    .program_get(n, &url)
                    .send()
                    .await
                    .map_err(|e| e.to_string())?
                    .json()
                    .await
                    .map_err(|e| e.to_string())?;
                if alerts.as_array().is_none_or(|alerts| alerts.len() != 1) {
                    return Err(format!("Alertmanager {n}: {alerts}"));
                }
            }
            Ok(())
        })
        .await;
        // Longer than two group intervals of the demo plus the peer waits of all three Alertmanagers.
        always("exactly one notification of the firing alert", Duration::from_secs(35), || async {
            let messages: Vec<Value> = self.notifications("DemoHostIsUp").await;
            if messages.len() == 1 {
                Ok(())
            } else {
                Err(format!("{} messages: {messages:?}", messages.len()))
            }
        })
        .await;
        let receipts = self.demo.get(1, "/api/v1/receipts").await.unwrap();
        let receipts = receipts["items"].as_array().unwrap();
        assert!(
            receipts.iter().any(|receipt| receipt.to_string().contains("delivered")),
            "{receipts:?}"
        );
    }

    async fn the_explained_receiver_is_the_notified_one(&self) {
        let labels =
            json!({"alertname": "DemoHostIsUp", "project": "web-shop", "severity": "info"});
        let request = json!({ "labels": labels });
        let explain = "/api/v1/routes/explain";
        let (status, response) = self.demo.call(2, "POST", explain, Some(request)).await.unwrap();
        assert_eq!(status, 200, "{response}");
        assert_eq!(response["words"], "policy Retail → receiver team-retail");
        let receipts = self.demo.get(0, "/api/v1/receipts").await.unwrap();
        let receivers: BTreeSet<&str> = receipts["items"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|receipt| receipt.to_string().contains("DemoHostIsUp"))
            .filter_map(|receipt| receipt["receiver"].as_str())
            .collect();
        assert_eq!(receivers, BTreeSet::from(["team-retail"]), "{receipts}");
    }

    /// This holds even if an admin imports the rule into one project.
    async fn an_imported_rule_for_all_hosts_notifies_the_people_of_each(&self) {
        let spec = json!({"project": "payments", "receiver": "team-platform", "order": 1});
        let (status, response) =
            self.demo.put(0, "routes", "payments", "route", spec).await.unwrap();
        assert!(status < 300, "{status} {response}");
        let rules = "groups:\n- name: hosts\n  rules:\n  - alert: EveryHost\n    \
                     expr: up{job=\"node\"} == 1\n    labels: {severity: info}\n";
        let content = base64::engine::general_purpose::STANDARD.encode(rules);
        let files = json!({"files": [{"file": "rules.yml", "content": content}]});
        for action in ["create", "unchanged"] {
            let path = "/api/v1/import?project=web-shop";
            let (status, done) =
                self.demo.call(1, "POST", path, Some(files.clone())).await.unwrap();
            let object = &done["files"][0]["objects"][0];
            assert_eq!((status, &object["action"]), (200, &json!(action)), "{done}");
        }
        let wanted = [("payments", "platform"), ("web-shop", "retail")];
        eventually("the people of both hosts to be told", TIMEOUT, || async {
            let mut notified = Vec::new();
            for message in self.notifications("EveryHost").await {
                let alerts = message["body"]["data"]["alerts"].as_array().into_iter().flatten();
                let text = |value: &Value| value.as_str().unwrap_or("-").to_owned();
                let projects = alerts.map(|alert| text(&alert["labels"]["project"]));
                notified.extend(projects.map(|project| (project, text(&message["receiver"]))));
            }
            notified.sort();
            let notified: Vec<_> =
                notified.iter().map(|(of, to)| (of.as_str(), to.as_str())).collect();
            if notified == wanted { Ok(()) } else { Err(format!("{notified:?}")) }
        })
        .await;
    }

    async fn a_new_token_is_valid_on_every_node_at_once(&self) {
        for n in 0..12 {
            let name = format!("quick-{n}");
            let body = json!({"name": name, "title": name, "role": "viewer"});
            let created =
                self.demo.call(n % 3, "POST", "/api/v1/tokens", Some(body)).await.unwrap();
            let token = created.1["token"].as_str().unwrap_or_else(|| panic!("{created:?}"));
            for node in &self.demo.ready.nodes {
                let url = format!("{}/api/v1/session", node.url);
                let response = self.demo.http.get(&url).bearer_auth(token).send().await.unwrap();
                assert_eq!(response.status(), 200, "{url}");
            }
        }
    }

    /// A message that was resent with the same id counts once: its sender may have lost leadership before it recorded
    /// the delivery.
    async fn notifications(&self, alertname: &str) -> Vec<Value> {
        let mut all = self.demo.inbox().await;
        let mut known = BTreeSet::new();
        all.retain(|message| message["body"].to_string().contains(alertname));
        all.retain(|message| known.insert(message["headers"]["webhook-id"].to_string()));
        all
    }

    async fn any_node_serves_queries(&self) {
        for n in 0..3 {
            eventually("an answer through every node", TIMEOUT, || async {
                let response = self.demo.get(n, "/prometheus/api/v1/query?query=count(up)").await?;
                if response["status"] == "success" { Ok(()) } else { Err(response.to_string()) }
            })
            .await;
        }
    }

    async fn a_rule_with_a_syntax_error_is_refused_with_its_position(&self) {
        let spec = json!({"project": "web-shop", "rules": [{"alert": "Broken", "expr": "sum by (x (up)"}]});
        let (status, problem) =
            self.demo.put(1, "rule-groups", "broken", "rule-group", spec).await.unwrap();
        assert_eq!(status, 422, "{problem}");
        let error = &problem["errors"][0];
        assert!(error["path"].as_str().unwrap().contains("rules/0/expr"), "{problem}");
        assert!(error["message"].as_str().unwrap().contains(':'), "{problem}");
        assert_eq!(problem["code"].as_str().unwrap().split('-').next(), Some("WK"), "{problem}");
        let (status, _) =
            self.demo.call(1, "GET", "/api/v1/rule-groups/broken", None).await.unwrap();
        assert_eq!(status, 404);
    }

    /// Turns automatic undo on or off. `safety.rs` tests the feature itself.
    async fn set_automatic_undo(&self, undo: bool) {
        let mut settings = self.demo.get(0, "/api/v1/settings/default").await.unwrap();
        settings["spec"]["safety"]["undo"] = json!(undo);
        let spec = settings["spec"].clone();
        let (status, response) =
            self.demo.put(0, "settings", "default", "settings", spec).await.unwrap();
        assert!(status < 300, "{status} {response}");
    }

    /// promtool only checks that a CA file exists. Prometheus reads it when it applies the configuration to an
    /// existing scrape pool.
    async fn what_only_prometheus_refuses_is_rolled_back_and_shown(&self) {
        let bad_ca = self.demo.ready.nodes[0].data_dir.parent().unwrap().join("watchkeep.toml");
        let spec = json!({"tls_config": {"ca_file": bad_ca}});
        let (status, response) =
            self.demo.put(0, "scrape-jobs", "node", "scrape-job", spec).await.unwrap();
        assert!(status < 300, "{status} {response}");
        let faults = eventually("the refusal to be shown as a fault", TIMEOUT, || async {
            let status = self.demo.get(2, "/api/v1/status").await?;
            let faults: Vec<Value> = status["faults"].as_array().ok_or("no faults")?.clone();
            let refused = faults.iter().filter(|fault| fault["code"] == "WK-3012");
            let refused: Vec<Value> = refused.cloned().collect();
            if refused.len() >= 2 { Ok(refused) } else { Err(format!("{faults:?}")) }
        })
        .await;
        let message = faults[0]["message"].as_str().unwrap();
        assert!(message.contains("last good") && message.contains("CA cert"), "{message}");
        for n in 1..=3 {
            let url = format!("http://127.0.0.{n}:9090/api/v1/status/config");
            let Ok(response) = self.demo.program_get(n, &url).send().await else { continue };
            let config: Value = response.json().await.unwrap();
            let config = config.to_string();
            assert!(!config.contains("watchkeep.toml"), "the refused config is still active");
        }
        let metrics = eventually("the metric to say so", TIMEOUT, || async {
            for n in 0..3 {
                let (_, text) = self.demo.call(n, "GET", "/metrics", None).await?;
                let text = text.as_str().unwrap_or_default().to_owned();
                if text
                    .contains("watchkeep_config_last_apply_successful{component=\"prometheus\"} 0")
                {
                    return Ok(text);
                }
            }
            Err("1 everywhere".into())
        })
        .await;
        assert!(metrics.contains("watchkeep_process_up{process=\"prometheus\"} 1"), "{metrics}");
        let (status, response) =
            self.demo.put(1, "scrape-jobs", "node", "scrape-job", json!({})).await.unwrap();
        assert!(status < 300, "{status} {response}");
        eventually("the fault to go with its cause", TIMEOUT, || async {
            let status = self.demo.get(2, "/api/v1/status").await?;
            let faults = status["faults"].as_array().ok_or("no faults")?.clone();
            if faults.iter().any(|fault| fault["code"] == "WK-3012") {
                Err(format!("{faults:?}"))
            } else {
                Ok(())
            }
        })
        .await;
    }
}
