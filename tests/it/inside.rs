//! No target can make Prometheus scrape the cluster's own programs, whoever declares it, and a project's users cannot
//! even declare one that tries. Runs on a real node with real programs.

use crate::harness::{
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    program_get,
    wait::eventually,
};
use axum::{Router, http::HeaderMap, response::Redirect, routing::get};
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt as _;
use tempfile::TempDir;
use tokio::net::TcpListener;

const ADDRESS: &str = "127.0.29.1";
/// Prometheus, Alertmanager, and the exporters of the node.
const PORTS: [u16; 4] = [9090, 9093, 9100, 9115];
const CANARY: &str = "bank:canary";

struct Site {
    /// Holds the node's files.
    _dir: TempDir,
    node: Node,
    admin: String,
    /// The token of an operator of the project `shop`.
    operator: String,
    /// The token of a viewer of `shop` who may also write targets.
    targeter: String,
    http: reqwest::Client,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_target_leads_into_the_clusters_own_programs() {
    let site = Site::begin().await;
    site.the_programs_require_the_password_and_work_with_it().await;
    site.a_project_cannot_declare_what_leads_inside().await;
    site.what_an_admin_declares_is_not_let_in().await;
    site.a_job_that_probes_through_the_nodes_own_exporter_works().await;
    site.a_website_check_logs_in_with_its_projects_secret().await;
}

impl Site {
    async fn begin() -> Self {
        let _ = rustls::crypto::ring::default_provider().install_default();
        let dir = tempfile::tempdir().unwrap();
        std::fs::set_permissions(dir.path(), std::fs::Permissions::from_mode(0o755)).unwrap();
        let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
        config.add_unpacked_programs();
        let node = config.start();
        let admin = admin_token(&[&node]).await;
        let http = crate::harness::http().build().unwrap();
        let unset = String::new;
        let mut site = Self { _dir: dir, node, admin, operator: unset(), targeter: unset(), http };
        let rules = json!([{"record": CANARY, "expr": "vector(42)"}]);
        for (path, spec) in [
            (
                "settings/default",
                json!({"prometheus": {"scrape_interval": "1s", "scrape_timeout": "1s"}}),
            ),
            ("departments/retail", json!({})),
            ("projects/shop", json!({"department": "retail"})),
            ("projects/bank", json!({"department": "retail"})),
            ("scrape-jobs/node", json!({})),
            ("roles/targeter", json!({"base": "viewer", "write": ["target"]})),
            ("rule-groups/bank", json!({"project": "bank", "interval": "1s", "rules": rules})),
            // A project's users can only use jobs in which the project already has targets.
            (
                "targets/till",
                json!({"job": "node", "project": "shop", "targets": ["till.invalid:9100"]}),
            ),
            (
                "targets/bank",
                json!({"job": "node", "project": "bank", "targets": ["vault.invalid:9100"]}),
            ),
        ] {
            let result = site.put(&site.admin, path, spec).await;
            assert!(result.0 < 300, "{path}: {result:?}");
        }
        site.operator = site.token("op", "operator").await;
        site.targeter = site.token("tg", "targeter").await;
        site.is_recorded().await;
        site
    }

    async fn token(&self, name: &str, role: &str) -> String {
        let body = json!({"name": name, "role": role, "scope": ["project=\"shop\""]});
        let created = self.node.call(&self.admin, "POST", "/api/v1/tokens", body).await.unwrap();
        assert_eq!(created.0, 201, "{created:?}");
        created.1["token"].as_str().unwrap().to_owned()
    }

    async fn put(&self, token: &str, path: &str, spec: Value) -> (u16, Value) {
        let path = format!("/api/v1/{path}");
        self.node.call(token, "PUT", &path, json!({ "spec": spec })).await.unwrap()
    }

    /// Queries Prometheus directly, without a scope.
    async fn query(&self, query: &str) -> Result<Vec<Value>, String> {
        let url = format!("http://{ADDRESS}:9090/api/v1/query");
        let request =
            program_get(&self.http, &self.node.config.data(), &url).query(&[("query", query)]);
        let response = request.send().await.map_err(|error| error.to_string())?;
        let response: Value = response.json().await.map_err(|error| error.to_string())?;
        response["data"]["result"].as_array().cloned().ok_or_else(|| response.to_string())
    }

    async fn is_recorded(&self) {
        eventually("the bank's secret to be in Prometheus", TIMEOUT, || async {
            let found = self.query(CANARY).await?;
            if found.len() == 1 { Ok(()) } else { Err(format!("{found:?}")) }
        })
        .await;
    }

    async fn the_programs_require_the_password_and_work_with_it(&self) {
        eventually("all of them to be up, seen through the node's API", TIMEOUT, || async {
            let up = self.query(r#"up{job="watchkeep"} == 1"#).await?;
            if up.len() == PORTS.len() + 1 { Ok(()) } else { Err(format!("{up:?}")) }
        })
        .await;
        for port in PORTS {
            for path in ["/metrics", "/", "/-/healthy"] {
                let url = format!("http://{ADDRESS}:{port}{path}");
                let refused = self.http.get(&url).send().await.unwrap().status();
                assert_eq!(refused, 401, "{url}");
                let wrong = self.http.get(&url).basic_auth("watchkeep", Some("guess"));
                assert_eq!(wrong.send().await.unwrap().status(), 401, "{url}");
            }
            let url = format!("http://{ADDRESS}:{port}/metrics");
            let good =
                program_get(&self.http, &self.node.config.data(), &url).send().await.unwrap();
            assert_eq!(good.status(), 200, "{url}");
        }
        let url = format!("http://{ADDRESS}:9090/api/v1/status/config");
        let shown = program_get(&self.http, &self.node.config.data(), &url).send().await.unwrap();
        let shown = shown.text().await.unwrap();
        let file = self.node.config.data().join(watchkeep_model::process::LOGIN_FILE);
        let password = std::fs::read_to_string(&file).unwrap();
        assert!(password.trim().len() >= 32 && !shown.contains(password.trim()));
        let mode = std::fs::metadata(&file).unwrap().permissions().mode();
        assert_eq!(mode & 0o007, 0, "everybody can read it: {mode:o}");
    }

    async fn a_project_cannot_declare_what_leads_inside(&self) {
        let guess = format!("http://127.0.0.1:9090/api/v1/query?query={CANARY}==42");
        let probe = json!({"__metrics_path__": "/probe", "__param_module": "http_2xx",
                           "__param_target": guess});
        let target = |address: &str, labels: &Value| json!({"job": "node", "project": "shop", "targets": [address], "labels": labels});
        let (none, exporter) = (json!({}), format!("{ADDRESS}:9115"));
        for token in [&self.operator, &self.targeter] {
            for (spec, code, at) in [
                (target(&exporter, &probe), "WK-1028", "labels/__metrics_path__"),
                (target("web-1:9100", &probe), "WK-1028", "labels/__metrics_path__"),
                (target(&format!("{ADDRESS}:9090"), &none), "WK-1028", "targets/0"),
                (target("127.0.0.1:9090", &none), "WK-1028", "targets/0"),
                (target("localhost:9090", &none), "WK-1028", "targets/0"),
                (target("[::ffff:127.0.0.1]:9090", &none), "WK-1028", "targets/0"),
                (target("web-1:9100", &json!({"instance": "x"})), "WK-1028", "labels/instance"),
                (target("VAULT.invalid.:9100", &none), "WK-1029", "targets/0"),
            ] {
                let document = json!([{"kind": "target", "name": "x", "spec": spec}]);
                for (method, path, body) in [
                    ("PUT", "targets/x", json!({ "spec": spec })),
                    ("POST", "apply", document.clone()),
                    ("POST", "apply?dry_run=true", document.clone()),
                    ("POST", "apply?partial=true", document.clone()),
                ] {
                    let path = format!("/api/v1/{path}");
                    let (status, problem) =
                        self.node.call(token, method, &path, body).await.unwrap();
                    assert_eq!(status, 422, "{path} {spec}: {problem}");
                    let first = &problem["errors"][0];
                    let wanted = format!("target/x/spec/{at}");
                    assert_eq!((&first["path"], &first["code"]), (&json!(wanted), &json!(code)));
                    assert!(!problem.to_string().contains("bank"), "{problem}");
                }
            }
            let good = self.put(token, "targets/good", target("web-1.invalid:9100", &none)).await;
            assert!(good.0 < 300, "{good:?}");
        }
    }

    /// This includes a target that redirects Prometheus.
    async fn what_an_admin_declares_is_not_let_in(&self) {
        let federate = format!("http://{ADDRESS}:9090/federate?match[]={{__name__!=\"\"}}");
        let router =
            Router::new().route("/metrics", get(move || async move { Redirect::to(&federate) }));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let redirector = listener.local_addr().unwrap().to_string();
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        let own = PORTS.map(|port| format!("{ADDRESS}:{port}"));
        let probe = json!({"__metrics_path__": "/probe", "__param_module": "http_2xx",
                           "__param_target": format!("http://{ADDRESS}:9090/federate")});
        let response = self.put(&self.admin, "scrape-jobs/asks", json!({})).await;
        assert!(response.0 < 300, "{response:?}");
        for (name, job, addresses, labels) in [
            ("own", "node", own.to_vec(), json!({})),
            ("redirect", "node", vec![redirector], json!({})),
            ("probe", "asks", vec![format!("{ADDRESS}:9115")], probe),
        ] {
            let spec = json!({"job": job, "project": "shop", "targets": addresses,
                              "labels": labels});
            let response = self.put(&self.admin, &format!("targets/{name}"), spec).await;
            assert!(response.0 < 300, "{response:?}");
        }
        let wanted = PORTS.len() + 2;
        eventually("all of them to be refused", TIMEOUT, || async {
            let path = "/api/v1/observed/targets?project=shop&limit=100";
            let (_, page) = self.node.call(&self.operator, "GET", path, Value::Null).await?;
            let refused = |it: &&Value| {
                it["state"] == "down" && it["error"].as_str().is_some_and(|e| e.contains("401"))
            };
            let items = page["items"].as_array().ok_or_else(|| page.to_string())?;
            let n_refused = items.iter().filter(refused).count();
            if n_refused == wanted { Ok(()) } else { Err(page.to_string()) }
        })
        .await;
        let leaked = self
            .query(r#"{project="shop",__name__!~"up|scrape_.*|region:.*|ALERTS.*"}"#)
            .await
            .unwrap();
        assert!(leaked.is_empty(), "{leaked:?}");
    }

    async fn a_website_check_logs_in_with_its_projects_secret(&self) {
        let page = |headers: HeaderMap| async move {
            let is_known = headers.get("authorization").is_some_and(|it| it == "Bearer hush-4c1e");
            if is_known { "welcome" } else { "who are you?" }
        };
        let router = Router::new().route("/", get(page));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let site = format!("http://{}/", listener.local_addr().unwrap());
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        for (project, secrets) in [("shop", json!({"token": "hush-4c1e"})), ("bank", json!({}))] {
            let values = json!({"targets": site, "project": project, "contains": "welcome", "alert_after": "0s"});
            let form =
                json!({"name": format!("{project}-site"), "values": values, "secrets": secrets});
            let created = self
                .node
                .call(&self.admin, "POST", "/api/v1/packs/http/services", form)
                .await
                .unwrap();
            assert_eq!(created.0, 200, "{created:?}");
        }
        eventually("the site to be up with the token only", TIMEOUT, || async {
            let up =
                self.query(r#"probe_success{job="blackbox-http",project="shop"} == 1"#).await?;
            let down =
                self.query(r#"probe_success{job="blackbox-http",project="bank"} == 0"#).await?;
            if up.len() == 1 && down.len() == 1 { Ok(()) } else { Err(format!("{up:?} {down:?}")) }
        })
        .await;
    }

    async fn a_job_that_probes_through_the_nodes_own_exporter_works(&self) {
        let router = Router::new().route("/", get(|| async { "here" }));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let site = format!("http://{}/", listener.local_addr().unwrap());
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        let relabel = json!([
            {"source_labels": ["__address__"], "target_label": "__param_target"},
            {"source_labels": ["__param_target"], "target_label": "instance"},
            {"target_label": "__address__", "replacement": format!("{ADDRESS}:9115")},
        ]);
        let job = json!({"metrics_path": "/probe", "params": {"module": ["http_2xx"]},
                         "relabel_configs": relabel});
        for (path, spec) in [
            ("scrape-jobs/sites", job),
            ("targets/site", json!({"job": "sites", "project": "shop", "targets": [site]})),
        ] {
            let response = self.put(&self.admin, path, spec).await;
            assert!(response.0 < 300, "{response:?}");
        }
        eventually("the site to be probed", TIMEOUT, || async {
            let found = self.query(r#"probe_success{job="sites",project="shop"} == 1"#).await?;
            if found.len() == 1 { Ok(()) } else { Err(format!("{found:?}")) }
        })
        .await;
    }
}
