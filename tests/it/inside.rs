//! No target can make Prometheus scrape the cluster's own programs, whoever declares it, and a project's users cannot
//! even declare one that tries. Runs on a real node with real programs.

use crate::harness::{
    client::query_path,
    network::FIRST_NODE,
    node::TIMEOUT,
    program_get,
    site::{Site, program::ALL_PROGRAMS},
    wait::eventually,
};
use axum::{Router, http::HeaderMap, response::Redirect, routing::get};
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt as _;
use tokio::net::TcpListener;

/// Prometheus, Alertmanager, and the exporters of the node.
const PORTS: [u16; 4] = [9090, 9093, 9100, 9115];
const CANARY: &str = "bank:canary";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_target_leads_into_the_clusters_own_programs() {
    let site = Site::builder().programs(ALL_PROGRAMS).intervals(2, 2).start().await;
    declare(&site).await;
    let operator = site.project_token("shop", "operator").await;
    // A viewer who may also write targets.
    let targeter = site.project_token("shop", "targeter").await;
    the_programs_require_the_password_and_work_with_it(&site).await;
    a_project_cannot_declare_what_leads_inside(&site, [&operator, &targeter]).await;
    what_an_admin_declares_is_not_let_in(&site, &operator).await;
    a_job_that_probes_through_the_nodes_own_exporter_works(&site).await;
    a_website_check_logs_in_with_its_projects_secret(&site).await;
}

async fn declare(site: &Site) {
    let rules = json!([{"record": CANARY, "expr": "vector(42)"}]);
    for (path, spec) in [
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
        site.put(path, spec).await;
    }
    is_recorded(site).await;
}

/// Queries Prometheus directly, without a scope.
async fn query_prometheus(site: &Site, query: &str) -> Result<Vec<Value>, String> {
    let response = site.nodes[0].config.program_json(9090, &query_path(query)).await?;
    response["data"]["result"].as_array().cloned().ok_or_else(|| response.to_string())
}

async fn is_recorded(site: &Site) {
    eventually("the bank's secret to be in Prometheus", TIMEOUT, || async {
        let found = query_prometheus(site, CANARY).await?;
        if found.len() == 1 { Ok(()) } else { Err(format!("{found:?}")) }
    })
    .await;
}

async fn the_programs_require_the_password_and_work_with_it(site: &Site) {
    eventually("all of them to be up, seen through the node's API", TIMEOUT, || async {
        let up = query_prometheus(site, r#"up{job="watchkeep"} == 1"#).await?;
        if up.len() == PORTS.len() + 1 { Ok(()) } else { Err(format!("{up:?}")) }
    })
    .await;
    for port in PORTS {
        for path in ["/metrics", "/", "/-/healthy"] {
            let url = format!("http://{FIRST_NODE}:{port}{path}");
            let refused = site.http.get(&url).send().await.unwrap().status();
            assert_eq!(refused, 401, "{url}");
            let wrong = site.http.get(&url).basic_auth("watchkeep", Some("guess"));
            assert_eq!(wrong.send().await.unwrap().status(), 401, "{url}");
        }
        let url = format!("http://{FIRST_NODE}:{port}/metrics");
        let good =
            program_get(&site.http, &site.nodes[0].config.data(), &url).send().await.unwrap();
        assert_eq!(good.status(), 200, "{url}");
    }
    let url = format!("http://{FIRST_NODE}:9090/api/v1/status/config");
    let shown = program_get(&site.http, &site.nodes[0].config.data(), &url).send().await.unwrap();
    let shown = shown.text().await.unwrap();
    let file = site.nodes[0].config.data().join(watchkeep_model::process::LOGIN_FILE);
    let password = std::fs::read_to_string(&file).unwrap();
    assert!(password.trim().len() >= 32 && !shown.contains(password.trim()));
    let mode = std::fs::metadata(&file).unwrap().permissions().mode();
    assert_eq!(mode & 0o007, 0, "everybody can read it: {mode:o}");
}

async fn a_project_cannot_declare_what_leads_inside(site: &Site, tokens: [&str; 2]) {
    let guess = format!("http://127.0.0.1:9090/api/v1/query?query={CANARY}==42");
    let probe = json!({"__metrics_path__": "/probe", "__param_module": "http_2xx",
                       "__param_target": guess});
    let target = |address: &str, labels: &Value| json!({"job": "node", "project": "shop", "targets": [address], "labels": labels});
    let none = json!({});
    let exporter = format!("{FIRST_NODE}:9115");
    for token in tokens {
        for (spec, code, at) in [
            (target(&exporter, &probe), "WK-1028", "labels/__metrics_path__"),
            (target("web-1:9100", &probe), "WK-1028", "labels/__metrics_path__"),
            (target(&format!("{FIRST_NODE}:9090"), &none), "WK-1028", "targets/0"),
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
                    site.with_token(token).call(method, &path, body).await.unwrap();
                assert_eq!(status, 422, "{path} {spec}: {problem}");
                let first = &problem["errors"][0];
                let wanted = format!("target/x/spec/{at}");
                assert_eq!((&first["path"], &first["code"]), (&json!(wanted), &json!(code)));
                assert!(!problem.to_string().contains("bank"), "{problem}");
            }
        }
        site.with_token(token).put("targets/good", target("web-1.invalid:9100", &none)).await;
    }
}

/// This includes a target that redirects Prometheus.
async fn what_an_admin_declares_is_not_let_in(site: &Site, operator: &str) {
    let federate = format!("http://{FIRST_NODE}:9090/federate?match[]={{__name__!=\"\"}}");
    let router =
        Router::new().route("/metrics", get(move || async move { Redirect::to(&federate) }));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let redirector = listener.local_addr().unwrap().to_string();
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    let own = PORTS.map(|port| format!("{FIRST_NODE}:{port}"));
    let probe = json!({"__metrics_path__": "/probe", "__param_module": "http_2xx",
                       "__param_target": format!("http://{FIRST_NODE}:9090/federate")});
    site.put("scrape-jobs/asks", json!({})).await;
    for (name, job, addresses, labels) in [
        ("own", "node", own.to_vec(), json!({})),
        ("redirect", "node", vec![redirector], json!({})),
        ("probe", "asks", vec![format!("{FIRST_NODE}:9115")], probe),
    ] {
        let spec = json!({"job": job, "project": "shop", "targets": addresses,
                          "labels": labels});
        site.put(&format!("targets/{name}"), spec).await;
    }
    let wanted = PORTS.len() + 2;
    eventually("all of them to be refused", TIMEOUT, || async {
        let path = "/api/v1/observed/targets?project=shop&limit=100";
        let (_, page) = site.with_token(operator).call("GET", path, Value::Null).await?;
        let refused = |it: &&Value| {
            it["state"] == "down" && it["error"].as_str().is_some_and(|e| e.contains("401"))
        };
        let items = page["items"].as_array().ok_or_else(|| page.to_string())?;
        let n_refused = items.iter().filter(refused).count();
        if n_refused == wanted { Ok(()) } else { Err(page.to_string()) }
    })
    .await;
    let leaked =
        query_prometheus(site, r#"{project="shop",__name__!~"up|scrape_.*|region:.*|ALERTS.*"}"#)
            .await
            .unwrap();
    assert!(leaked.is_empty(), "{leaked:?}");
}

async fn a_website_check_logs_in_with_its_projects_secret(site: &Site) {
    let page = |headers: HeaderMap| async move {
        let is_known = headers.get("authorization").is_some_and(|it| it == "Bearer hush-4c1e");
        if is_known { "welcome" } else { "who are you?" }
    };
    let router = Router::new().route("/", get(page));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let website = format!("http://{}/", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    for (project, secrets) in [("shop", json!({"token": "hush-4c1e"})), ("bank", json!({}))] {
        let values = json!({"targets": website, "project": project, "contains": "welcome", "alert_after": "0s"});
        let form = json!({"name": format!("{project}-site"), "values": values, "secrets": secrets});
        let created = site.call("POST", "/api/v1/packs/http/services", form).await.unwrap();
        assert_eq!(created.0, 200, "{created:?}");
    }
    eventually("the site to be up with the token only", TIMEOUT, || async {
        let up =
            query_prometheus(site, r#"probe_success{job="blackbox-http",project="shop"} == 1"#)
                .await?;
        let down =
            query_prometheus(site, r#"probe_success{job="blackbox-http",project="bank"} == 0"#)
                .await?;
        if up.len() == 1 && down.len() == 1 { Ok(()) } else { Err(format!("{up:?} {down:?}")) }
    })
    .await;
}

async fn a_job_that_probes_through_the_nodes_own_exporter_works(site: &Site) {
    let router = Router::new().route("/", get(|| async { "here" }));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let website = format!("http://{}/", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    let relabel = json!([
        {"source_labels": ["__address__"], "target_label": "__param_target"},
        {"source_labels": ["__param_target"], "target_label": "instance"},
        {"target_label": "__address__", "replacement": format!("{FIRST_NODE}:9115")},
    ]);
    let job = json!({"metrics_path": "/probe", "params": {"module": ["http_2xx"]},
                     "relabel_configs": relabel});
    for (path, spec) in [
        ("scrape-jobs/sites", job),
        ("targets/site", json!({"job": "sites", "project": "shop", "targets": [website]})),
    ] {
        site.put(path, spec).await;
    }
    eventually("the site to be probed", TIMEOUT, || async {
        let found =
            query_prometheus(site, r#"probe_success{job="sites",project="shop"} == 1"#).await?;
        if found.len() == 1 { Ok(()) } else { Err(format!("{found:?}")) }
    })
    .await;
}
