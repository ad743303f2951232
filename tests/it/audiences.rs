//! A rule for all projects, on a real Prometheus. The receivers that are listed for it are those that get the
//! message, a developer sees only their part of it, and the report names the machine.

use crate::harness::{
    network::SERVER,
    node::TIMEOUT,
    site::{
        Site,
        program::{ALERTING, Program::NodeExporter},
    },
    wait::eventually,
};
use axum::{Router, routing::get};
use serde_json::{Value, json};
use std::net::SocketAddr;
use tokio::net::TcpListener;

const METRICS: &str = "node_memory_MemAvailable_bytes 250\nnode_memory_MemTotal_bytes 1000\n";
/// Fires for every machine.
const FIRING: &str = "node_memory_MemAvailable_bytes < 500 and up == 1";
/// Watches every machine but the node itself, and never fires.
const QUIET: &str = r#"node_memory_MemAvailable_bytes{project!=""} < 1 and up == 0"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rule_for_all_projects_names_who_is_notified_in_each() {
    let server = serve_metrics().await;
    // Firings and availability are compared exactly, so a busy machine must not fail a scrape.
    let site = Site::builder()
        .programs(ALERTING)
        .programs(&[NodeExporter])
        .intervals(4, 1)
        .settings(json!({"alertmanager": {"group_wait": "0s", "default_receiver": null}}))
        .start()
        .await;
    declare(&site, server).await;
    let message = received(&site, "MemoryShort").await;
    assert!(message.contains("web-3") && !message.contains("lab-1"), "{message}");
    let alerts = site.get_until("/api/v1/alerts?q=MemoryShort", |it| it["total"] == 2).await;
    for alert in alerts["items"].as_array().unwrap() {
        let (name, receivers) = if alert["project"] == "shop" {
            ("web-3", json!(["ops"]))
        } else {
            ("lab-1", json!([]))
        };
        assert_eq!((&alert["monitor"]["name"], &alert["receivers"]), (&json!(name), &receivers));
    }
    let list = site.nodes[0].config.run(&["alert", "list", "--project", "shop"]).stdout;
    assert!(String::from_utf8_lossy(&list).contains("web-3"));

    list_form_and_command_line_agree(&site).await;
    a_developer_sees_their_part(&site).await;
    the_report_has_the_chosen_project(&site).await;
    the_overview_counts_only_rules_that_notify_nobody(&site).await;
}

async fn serve_metrics() -> SocketAddr {
    let router = Router::new().route("/metrics", get(async || METRICS));
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(axum::serve(listener, router).into_future());
    address
}

/// Receivers and projects of each audience.
fn summarise(audiences: &Value) -> Value {
    let all = audiences.as_array().unwrap().iter();
    all.map(|it| json!([it["receivers"], it["projects"]])).collect()
}

async fn declare(site: &Site, server: SocketAddr) {
    site.add_channel("hook").await;
    let machine = |project: &str, host: &str| json!({"job": "node", "project": project, "targets": [server], "labels": {"host": host}});
    let rule = json!({"alert": "MemoryShort", "expr": FIRING, "labels": {"severity": "critical"}});
    for (name, spec) in [
        ("departments/retail", json!({"title": "Retail"})),
        ("projects/shop", json!({"department": "retail"})),
        ("projects/lab", json!({})),
        ("projects/empty", json!({})),
        ("receivers/ops", json!({"title": "Ops", "channels": ["hook"]})),
        ("policies/retail", json!({"departments": ["retail"], "receiver": "ops"})),
        ("scrape-jobs/node", json!({})),
        ("targets/web-3", machine("shop", "web-3")),
        ("targets/lab-1", machine("lab", "lab-1")),
        ("rule-groups/firing", json!({"rules": [rule]})),
    ] {
        site.put(name, spec).await;
    }
    site.delete_alerts_of_pack("node").await;
}

async fn list_form_and_command_line_agree(site: &Site) {
    let rules = json!([{"alert": "Quiet", "expr": QUIET},
        {"alert": "OnlyLab", "expr": "up{project=\"lab\"} == 0"},
        {"alert": "Gone", "expr": "absent(up{project=\"shop\",department=\"retail\"})"}]);
    site.put("rule-groups/quiet", json!({ "rules": rules })).await;
    let list = site.get("/api/v1/observed/rules?group=quiet&sort=name").await.unwrap();
    let [gone, only_lab, quiet] = [0, 1, 2].map(|at| &list["items"][at]);
    assert_eq!(summarise(&quiet["audiences"]), json!([[[], ["lab"]], [["Ops"], ["shop"]]]));
    assert_eq!(
        (&quiet["receivers_words"], &only_lab["receivers_words"]),
        (&json!("Ops"), &json!(""))
    );
    assert_eq!(summarise(&gone["audiences"]), json!([[["Ops"], ["shop"]]]));
    let draft = json!({"alert": "Quiet", "expr": QUIET});
    let form = site.post("/api/v1/rules/audiences", draft).await;
    assert_eq!(form["items"], quiet["audiences"]);
    for (audience, is_nobody) in [(&form["items"][0], true), (&form["items"][1], false)] {
        let labels = json!({"labels": audience["labels"]});
        let route = site.post("/api/v1/routes/explain", labels).await;
        assert_eq!(route["nobody"], is_nobody);
    }
    let table =
        String::from_utf8(site.nodes[0].config.run(&["alert", "who", "--rule", "Quiet"]).stdout)
            .unwrap();
    let words: Vec<&str> = table.lines().skip(1).flat_map(str::split_whitespace).collect();
    assert_eq!(words, ["quiet", "lab", "nobody", "quiet", "shop", "Ops"]);
}

async fn the_overview_counts_only_rules_that_notify_nobody(site: &Site) {
    let policy = json!({"matchers": ["host=\"lab-1\""], "receiver": "ops"});
    site.put("policies/lab-1", policy).await;
    let rules =
        json!([{"alert": "ByHost", "expr": QUIET}, {"alert": "Summed", "expr": "sum(up) < 0"}]);
    site.put("rule-groups/lab", json!({"project": "lab", "rules": rules})).await;
    let overview = site.get("/api/v1/overview?project=lab").await.unwrap();
    let rules = &overview["items"][0]["rules"];
    assert_eq!((&rules["total"], &rules["untold"]), (&json!(2), &json!(1)), "{overview}");
}

async fn a_developer_sees_their_part(site: &Site) {
    let developer = site.with_token(&site.project_token("shop", "developer").await);
    let rules = "/api/v1/observed/rules?sort=name";
    let of_both = |page: &Value| page["items"][0]["fired_7d"] == 2;
    site.get_until(&format!("{rules}&group=firing"), of_both).await;
    let list = developer.get(rules).await.unwrap();
    let names: Vec<&Value> =
        list["items"].as_array().unwrap().iter().map(|it| &it["rule"]).collect();
    assert_eq!(
        names,
        ["Gone", "MemoryShort", "Quiet", "WatchkeepTargetNearLimit", "WatchkeepTargetOverLimit"]
    );
    let firing = &list["items"][1];
    assert_eq!((&firing["n_active"], &firing["fired_7d"]), (&json!(1), &json!(1)));
    assert_eq!(firing["shared"]["expr"], FIRING);
    assert_eq!(summarise(&firing["audiences"]), json!([[["Ops"], ["shop"]]]));
    assert!(!list.to_string().contains("\"lab\"") && !list.to_string().contains("lab-1"), "{list}");
    let overview = developer.get("/api/v1/overview").await.unwrap();
    let days = overview["items"][0]["fired"].as_array().unwrap();
    assert_eq!(days.iter().filter_map(Value::as_u64).sum::<u64>(), 1, "{overview}");
}

async fn the_report_has_the_chosen_project(site: &Site) {
    // Availability is measured in steps of five seconds, and a monitor younger than one has none.
    let is_measured = |it: &Value| it["items"][0]["observed_seconds"].as_u64() > Some(0);
    site.get_until("/api/v1/availability?project=shop", is_measured).await;
    let report = json!({"receiver": "ops", "schedule": "weekly", "projects": ["shop"]});
    site.post("/api/v1/reports/test", json!({ "report": report })).await;
    let text = received(site, "Weekly report").await;
    for line in ["Retail: 100 %, 1 monitor", "- MemoryShort on web-3 (shop)", "memory 75 % / 75 %"]
    {
        assert!(text.contains(line), "{line}: {text}");
    }
    assert!(!text.contains("lab-1"), "{text}");
}

async fn received(site: &Site, text: &str) -> String {
    eventually(text, TIMEOUT, || async {
        let inbox = site.inbox.messages(0);
        let found = inbox.iter().map(|it| it.body.to_string()).find(|it| it.contains(text));
        found.ok_or_else(|| format!("{inbox:?}"))
    })
    .await
}
