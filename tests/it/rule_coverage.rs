//! What is monitored has a rule, and the rule runs: with a real Prometheus.

use crate::harness::{
    network::SERVER,
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::eventually,
};
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn monitors_bring_their_alerts_no_project_can_break_them_and_a_failing_rule_is_reported() {
    let site = Site::builder().programs(ALERTING).intervals(2, 1).start().await;
    declare(&site).await;

    is_active(&site, r#"alertname="EndpointDown",project="bank",job="ledger""#).await;
    // The shop's two series become one alert, and the rule goes on working for the bank.
    is_active(&site, r#"alertname="HostDown",project="shop""#).await;
    is_active(&site, r#"alertname="HostDown",project="bank""#).await;
    link_has_the_declared_expression(&site).await;

    is_active(&site, r#"alertname="WatchkeepRulesFailing",project="shop",rule_group="join""#).await;
    assert_eq!(failing_groups(&site).await, ["rule-group/join"]);
    let repaired =
        json!({"project": "shop", "rules": [{"alert": "Join", "expr": "vector(0) > 1"}]});
    site.put("rule-groups/join", repaired).await;

    site.cli(&["delete", "rule-group", "endpoint"]).unwrap();
    let output = site.nodes[0].config.run(&["monitor", "list", "ledger"]);
    assert!(output.status.success(), "{output:?}");
    let [list, hints] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
    assert!(list.contains("No alert is set up"), "{list}");
    assert!(hints.contains("watchkeep monitor endpoint --add-alerts"), "{hints}");
    eventually("the fault to end", TIMEOUT, || async {
        let groups = failing_groups(&site).await;
        if groups.is_empty() { Ok(()) } else { Err(format!("{groups:?}")) }
    })
    .await;
    let down_alerts = async || {
        site.get("/api/v1/monitors?q=ledger").await.unwrap()["items"][0]["down_alerts"].clone()
    };
    assert_eq!(down_alerts().await, json!([]), "deleted rules stay deleted");
    site.cli(&["monitor", "endpoint", "--add-alerts"]).unwrap();
    assert_eq!(down_alerts().await, json!(["EndpointDown"]));
    endpoint_is_added_and_removed(&site);
}

fn endpoint_is_added_and_removed(site: &Site) {
    let bare = site.nodes[0].config.run(&["monitor", "endpoint"]);
    assert!(bare.status.success(), "{bare:?}");
    assert!(String::from_utf8_lossy(&bare.stderr).contains("needs an address"), "{bare:?}");
    let listener = std::net::TcpListener::bind((SERVER, 0)).unwrap();
    let address = listener.local_addr().unwrap().to_string();
    site.cli(&["monitor", "endpoint", &address, "--name", "till"]).unwrap();
    site.cli(&["monitor", "endpoint", "--remove", "till", "--dry-run"]).unwrap();
    site.cli(&["monitor", "endpoint", "--remove", "till"]).unwrap();
    assert!(site.cli(&["monitor", "endpoint", "--remove", "till"]).is_err());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_alert_of_a_removed_scrape_pool_ends_although_prometheus_goes_on_firing_it() {
    let site = Site::builder().programs(ALERTING).intervals(5, 1).start().await;
    let listener = tokio::net::TcpListener::bind((SERVER, 0)).await.unwrap();
    let exporter = listener.local_addr().unwrap().to_string();
    let metrics = axum::Router::new().fallback(async || "broken 1\n");
    tokio::spawn(async { axum::serve(listener, metrics).await });
    let rule = json!({"alert": "Broken", "expr": "broken == 1", "labels": {"severity": "info"}});
    for (name, spec) in [
        ("projects/shop", json!({})),
        ("scrape-jobs/lone", json!({})),
        ("rule-groups/broken", json!({"rules": [rule]})),
        ("targets/lone", json!({"job": "lone", "project": "shop", "targets": [exporter]})),
    ] {
        site.put(name, spec).await;
    }
    let reaches = async |state: &str| {
        eventually(state, TIMEOUT, || async {
            let history = site.get("/api/v1/alert-history").await.unwrap();
            let mut items = history["items"].as_array().unwrap().iter();
            let found = items.find(|it| it["alert"] == "Broken" && it["state"] == state);
            found.cloned().ok_or_else(|| history.to_string())
        })
        .await
    };
    reaches("firing").await;

    // Sooner than the two intervals after which Prometheus would write stale markers.
    site.cli(&["delete", "target", "lone"]).unwrap();
    site.cli(&["delete", "scrape-job", "lone"]).unwrap();
    assert_eq!(reaches("resolved").await["end_reason"], "removed");
    is_active(&site, r#"alertname="Broken""#).await;
}

async fn declare(site: &Site) {
    let target = |job: &str, port: u16| json!({"job": job, "project": "bank", "targets": [format!("{SERVER}:{port}")]});
    let twin = |severity: &str| {
        let labels = json!({"job": "node", "instance": "x", "severity": severity});
        json!({"record": "up", "expr": "vector(0)", "labels": labels})
    };
    let side = |value: &str| format!(r#"label_replace(vector(1), "a", "{value}", "", "")"#);
    let join = format!("vector(1) * on () group_left (a) ({} or {})", side("1"), side("2"));
    let always = json!({"alert": "Always", "expr": "vector(1)", "labels": {"severity": "info"}});
    for (name, spec) in [
        ("projects/shop", json!({})),
        ("projects/bank", json!({})),
        ("scrape-jobs/node", json!({})),
        ("scrape-jobs/ledger", json!({})),
        ("rule-groups/twins", json!({"project": "shop", "rules": [twin("a"), twin("b")]})),
        (
            "rule-groups/join",
            json!({"project": "shop", "rules": [{"alert": "Join", "expr": join}]}),
        ),
        ("rule-groups/always", json!({"rules": [always]})),
        ("targets/machine", target("node", 9100)),
        ("targets/ledger", target("ledger", 8080)),
    ] {
        site.put(name, spec).await;
    }
}

/// Waits until an alert with these labels is pending or firing.
async fn is_active(site: &Site, matchers: &str) {
    let query = format!("ALERTS{{{matchers}}}");
    eventually(matchers, TIMEOUT, || async {
        site.query(&query).await?.pop().ok_or_else(|| "no such alert".to_owned())
    })
    .await;
}

async fn link_has_the_declared_expression(site: &Site) {
    let alert = eventually("the alert Always", TIMEOUT, || async {
        let path = "/api/v1/alerts?q=Always";
        let list = site.get(path).await?;
        let text = list["items"][0].to_string();
        if text.contains("g0.expr") { Ok(text) } else { Err(list.to_string()) }
    })
    .await;
    assert!(alert.contains("g0.expr=vector%281%29&"), "{alert}");
}

async fn failing_groups(site: &Site) -> Vec<Value> {
    let status = site.get("/api/v1/status").await.unwrap();
    let faults = status["faults"].as_array().unwrap().iter();
    faults.filter(|it| it["code"] == "WK-1048").map(|it| it["object"].clone()).collect()
}
