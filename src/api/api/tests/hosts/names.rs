//! The names that one project chooses neither block nor reach another.

use super::developers::{APPLY, Client, cluster};
use crate::tests::tenants::MATCHER;
use serde_json::{Value, json};
use watchkeep_model::{Kind, spec::RoleName};

#[tokio::test]
async fn a_developers_scrape_job_blocks_no_pack() {
    let site = cluster(true, &["shop", "bank"]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    let operator = Client::new(&site, "ops", RoleName::Operator, &[]).await;
    for (pack, job, status) in
        [("tcp", "blackbox-tcp", 422), ("haproxy", "haproxy", 200), ("java", "java", 200)]
    {
        let spec = json!({"job": job, "project": "shop", "targets": ["app.example:80"]});
        let objects = json!([{"kind": "scrape-job", "name": job, "spec": {}},
            {"kind": "target", "name": format!("own-{job}"), "spec": spec}]);
        dev.call(status, "POST", APPLY, objects).await;
        let form =
            json!({"name": pack, "values": {"targets": "bank.example:80", "project": "bank"}});
        operator.call(200, "POST", &format!("/api/v1/packs/{pack}/services"), form).await;
    }
    let state = site.store.state();
    assert_eq!(*state.get(Kind::ScrapeJob, "java").unwrap().spec, json!({}));
    let labels = &state.get(Kind::Target, "java").unwrap().spec["labels"];
    assert_eq!(labels["__metrics_path__"], "/actuator/prometheus");
}

#[tokio::test]
async fn the_audit_names_no_monitor_of_another_project() {
    let site = cluster(true, &["shop", "bank"]).await;
    let viewer = Client::new(&site, "view", RoleName::Viewer, &[MATCHER]).await;
    let operator = Client::new(&site, "ops", RoleName::Operator, &[]).await;
    for (name, project) in [("vault", "bank"), ("cart", "shop")] {
        let form =
            json!({"name": name, "values": {"targets": "a.example:8404", "project": project}});
        operator.call(200, "POST", "/api/v1/packs/haproxy/services", form).await;
    }
    let audit = viewer.call(200, "GET", "/api/v1/audit", Value::Null).await.to_string();
    assert!(audit.contains("dashboard") && audit.contains("monitors cart"), "{audit}");
    assert!(!audit.contains("vault"), "{audit}");
    let found = viewer.call(200, "GET", "/api/v1/audit?q=vault", Value::Null).await;
    assert_eq!(found["items"], json!([]));
}

#[tokio::test]
async fn a_new_title_is_one_short_line_and_a_stored_one_is_shown_so() {
    let site = cluster(true, &["shop"]).await;
    let operator = Client::new(&site, "ops", RoleName::Operator, &[]).await;
    let spec =
        |title: &str, schedule| json!({"title": title, "project": "shop", "schedule": schedule});
    let job = |title: &str| json!([{"kind": "job", "name": "backup", "spec": spec(title, "2d")}]);
    let stored = format!("a\n\u{1b}{}", "x".repeat(900));
    site.put(Kind::Job, "backup", spec(&stored, "1d")).await;
    for title in ["a\nb", "\u{1b}[2J", &"x".repeat(201)] {
        operator.call(422, "POST", APPLY, job(title)).await;
    }
    operator.call(200, "POST", APPLY, job(&stored)).await;
    let renamed = operator.call(200, "POST", APPLY, job(&"备".repeat(200))).await;
    operator.undo(&renamed).await;
    let shown = operator.first_monitor().await.to_string();
    assert!(shown.contains(&format!("\"a  {}\"", "x".repeat(197))), "{shown}");
}
