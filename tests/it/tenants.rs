//! Two projects on a real cluster. A user who is confined to one sees nothing of the other, neither through the API
//! nor through the programs behind it.

mod hidden;
mod http;
mod tables;
mod wire;

use crate::harness::node::TIMEOUT;
use crate::harness::{demo::Demo, wait::eventually};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const OWN: &str = "web-shop";
const OWN_ADDRESS: &str = "127.0.0.11";
/// What identifies the other project: its name, and the address and host of its target.
const OTHERS: [&str; 3] = ["payments", "127.0.0.12", "sample-2"];

struct Developer<'a> {
    demo: &'a Demo,
    token: String,
}

/// Runs on the demo of `cluster`, before any other scenario has declared something there.
pub async fn a_developer_of_one_project_sees_that_project_and_nothing_of_another(demo: &Demo) {
    let new = json!({
        "name": "shop-dev", "role": "developer", "scope": [format!("project=\"{OWN}\"")]
    });
    let (status, created) = demo.call(0, "POST", "/api/v1/tokens", Some(new)).await.unwrap();
    assert_eq!(status, 201, "{created}");
    let developer = Developer { demo, token: created["token"].as_str().unwrap().to_owned() };
    developer.queries_every_program_and_finds_only_its_own().await;
    developer.gets_no_further_by_other_ways().await;
    developer.plays_tricks_with_http().await;
    developer.reads_the_api_and_finds_only_its_own().await;
    developer.has_its_rules_confined().await;
}

impl Developer<'_> {
    async fn send(&self, n: usize, method: &str, path: &str, form: Option<&str>) -> (u16, String) {
        let url = format!("{}{path}", self.demo.ready.nodes[n].url);
        let mut request = self.demo.http.request(method.parse().unwrap(), url);
        if let Some(form) = form {
            let kind = "application/x-www-form-urlencoded";
            request = request.header("content-type", kind).body(form.to_owned());
        }
        let response = request.bearer_auth(&self.token).send().await.unwrap();
        (response.status().as_u16(), response.text().await.unwrap())
    }

    fn is_clean(path: &str, text: &str) {
        for other in OTHERS {
            assert!(!text.contains(other), "{path} shows {other}: {text}");
        }
    }

    /// Polls until the response has the own project, since a replica may not have scraped yet.
    async fn finds_its_own(&self, n: usize, path: &str) -> String {
        let found = eventually("something of its own", TIMEOUT, || async {
            let (status, text) = self.send(n, "GET", path, None).await;
            if status == 200 && text.contains(OWN) {
                Ok(text)
            } else {
                Err(format!("{path}: {status} {text}"))
            }
        });
        let text = found.await;
        Self::is_clean(path, &text);
        text
    }

    async fn queries_every_program_and_finds_only_its_own(&self) {
        for n in 0..3 {
            for path in [
                "/prometheus/api/v1/query?query=up",
                "/prometheus/api/v1/query?query=count+by+(project)+(%7B__name__%3D~%22.%2B%22%7D)",
                "/prometheus/api/v1/series?match%5B%5D=up",
                "/prometheus/api/v1/series?match%5B%5D=%7Bproject%3D~%22.%2B%22%7D",
                "/prometheus/api/v1/label/project/values",
                "/prometheus/api/v1/targets",
                "/prometheus/api/v1/rules",
                "/prometheus/api/v1/alerts",
                "/prometheus/federate?match%5B%5D=up",
                "/alertmanager/api/v2/alerts",
                "/alertmanager/api/v2/alerts/groups",
            ] {
                self.finds_its_own(n, path).await;
            }
        }
        let names = self.finds_its_own(0, "/prometheus/api/v1/label/project/values").await;
        let names: Value = serde_json::from_str(&names).unwrap();
        assert_eq!(names["data"], json!([OWN]));
        let form = "query=count+by+(project)+(up)&query=up";
        let (status, text) = self.send(0, "POST", "/prometheus/api/v1/query", Some(form)).await;
        assert_eq!(status, 400, "a parameter twice: {text}");
        let form = "query=count+by+(project)+(up)";
        let (status, text) = self.send(0, "POST", "/prometheus/api/v1/query", Some(form)).await;
        assert!(status == 200 && text.contains(OWN), "{status} {text}");
        Self::is_clean("POST", &text);
    }

    async fn gets_no_further_by_other_ways(&self) {
        for path in [
            "/prometheus/api/v1/query?query=up%7Bproject%3D%22payments%22%7D",
            "/prometheus/api/v1/query?query=up+or+up%7Bproject%3D~%22pay.*%22%7D",
            "/prometheus/api/v1/query?query=label_replace(up%2C%22project%22%2C%22x%22%2C%22%22%2C%22%22)",
            "/prometheus/api/v1/query?query=up+%40+end()+unless+up%7Bproject%3D%22web-shop%22%7D",
            "/prometheus/api/v1/query?query=up&query=up%7Bproject%3D%22payments%22%7D",
            "/prometheus/api/v1/query?query=up%7B",
            "/prometheus/api/v1/../v1/targets",
            "/prometheus/api/v1/%71uery?query=up",
            "/prometheus//api/v1/query?query=up",
            "/prometheus/api/v1/status/config",
            "/alertmanager/api/v2/status",
            "/alertmanager/api/v2/receivers",
        ] {
            let (status, text) = self.send(1, "GET", path, None).await;
            assert!(status < 500, "{path}: {status} {text}");
            // A refusal echoes the request.
            let without_echo = text.replace("payments", "").replace("pay.*", "");
            let refused = (400..500).contains(&status);
            Self::is_clean(path, if refused { &without_echo } else { &text });
        }
        for (path, wanted) in [
            // Alertmanager's own "not found" is passed on, and not treated as a failure to respond.
            ("/alertmanager/api/v2/silence/01a2051f-34df-3260-d1f1-fd37e2982ba1", 404),
            ("/prometheus/api/v1/status/buildinfo", 200),
        ] {
            let (status, text) = self.send(1, "GET", path, None).await;
            assert_eq!(status, wanted, "{path}: {text}");
            let (status, response) = self.demo.call(1, "GET", path, None).await.unwrap();
            assert_eq!(status, wanted, "{path} without a scope: {response}");
            assert!(
                status == 200 || response.to_string().contains("WK-2006"),
                "{path}: {response}"
            );
        }
    }

    async fn reads_the_api_and_finds_only_its_own(&self) {
        for path in [
            "/api/v1/projects",
            "/api/v1/targets",
            "/api/v1/observed/targets",
            "/api/v1/observed/rules",
            "/api/v1/alerts",
            "/api/v1/export",
            "/api/v1/history?limit=1000",
            "/api/v1/session",
        ] {
            self.finds_its_own(2, path).await;
        }
        // These requests feed query completion and the choices of dashboard variables.
        let instances = "/prometheus/api/v1/label/instance/values?match%5B%5D=up";
        let (_, text) = self.send(2, "GET", instances, None).await;
        assert!(text.contains(OWN_ADDRESS), "{text}");
        for path in [
            instances,
            "/prometheus/api/v1/label/instance/values",
            "/prometheus/api/v1/label/__name__/values",
            "/prometheus/api/v1/labels",
            "/prometheus/api/v1/metadata",
            "/api/v1/rules/metrics?q=up",
            "/api/v1/dashboard-list",
            "/api/v1/status",
            "/api/v1/receipts?limit=100",
            "/api/v1/silences",
        ] {
            let (status, text) = self.send(2, "GET", path, None).await;
            assert_eq!(status, 200, "{path}: {text}");
            Self::is_clean(path, &text);
        }
        for path in ["/api/v1/users", "/api/v1/snapshot", "/api/v1/routes/tree", "/metrics"] {
            let (status, text) = self.send(2, "GET", path, None).await;
            assert_eq!(status, 403, "{path}: {text}");
        }
    }

    async fn has_its_rules_confined(&self) {
        let url = format!("{}/api/v1/rule-groups/shop-sum", self.demo.ready.nodes[0].url);
        let spec = json!({"project": OWN, "rules": [{"record": "tenants:up:count", "expr": "count by (host) (up)"}]});
        let put = self.demo.http.put(url).bearer_auth(&self.token).json(&json!({ "spec": spec }));
        let response = put.send().await.unwrap();
        assert_eq!(response.status(), 201, "{}", response.text().await.unwrap());
        let hosts = eventually("the rule to run", TIMEOUT, || async {
            let path = "/api/v1/label/host/values?match%5B%5D=tenants:up:count";
            let mut hosts = BTreeSet::new();
            for n in 1..=3 {
                let url = format!("http://127.0.0.{n}:9090{path}");
                let Ok(response) = self.demo.program_get(n, &url).send().await else { continue };
                let response: Value = response.json().await.map_err(|error| error.to_string())?;
                let names = response["data"].as_array().into_iter().flatten();
                hosts.extend(names.filter_map(|name| name.as_str().map(ToOwned::to_owned)));
            }
            if hosts.is_empty() { Err("no series".to_owned()) } else { Ok(hosts) }
        });
        assert_eq!(hosts.await, BTreeSet::from(["sample-1".to_owned()]));
    }
}
