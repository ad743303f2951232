//! All three machines lose their power while alerts fire. None of them is notified as resolved or as new, and an
//! acknowledgement outlasts it. One round; twenty with `WATCHKEEP_TEST_LONG`.

use crate::harness::{
    http, is_long,
    network::NET,
    node::TIMEOUT,
    nodes::end_leftovers,
    program_get,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_base::clock::now;

/// The alerts that fire all the time, and their `for`.
const STANDING: [(&str, &str); 3] = [("AtOnce", "0s"), ("OneMinute", "1m"), ("TenMinutes", "10m")];
/// Seconds without power, round by round.
const PAUSES: [u64; 5] = [1, 20, 0, 7, 65];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_is_resolved_or_notified_again_after_a_power_cut_of_all_nodes() {
    let grouping = json!({"alertmanager": {"group_wait": "1s", "group_interval": "7s"}});
    // A Prometheus that resends sooner would hide a false end.
    let mut site = Site::builder()
        .nodes(3)
        .programs(ALERTING)
        .real_timers()
        .intervals(2, 2)
        .settings(grouping)
        .start()
        .await;
    site.add_notified_project("shop").await;
    standing_rules(&site, false).await;
    let mut expected: Vec<String> = STANDING.map(|(name, _)| format!("{name} firing")).into();
    has_notified(&site, &expected).await;
    let fingerprint = find_alert(&site, "AtOnce").await["fingerprint"].as_str().unwrap().to_owned();
    site.post(&format!("/api/v1/alerts/{fingerprint}/acknowledge"), json!({})).await;

    for pause in PAUSES.into_iter().cycle().take(if is_long() { 20 } else { 1 }) {
        one_replica_resolves_all_alerts(&site, &expected).await;
        // From now on a Prometheus that starts is pending for them, like one that has lost its history.
        standing_rules(&site, true).await;
        end_leftovers(site.dir());
        for node in &mut site.nodes {
            node.ended().await;
        }
        tokio::time::sleep(Duration::from_secs(pause)).await;
        (0..3).for_each(|n| site.restart(n));

        // An end that is real is notified only once the replicas have caught up; a false one would be there by then.
        for (expr, status) in [("vector(1)", "firing"), ("vector(1) == 0", "resolved")] {
            put_rules(&site, "passing", json!([{"alert": "Passing", "expr": expr}])).await;
            expected.push(format!("Passing {status}"));
            has_notified(&site, &expected).await;
        }
        let alert = find_alert(&site, "AtOnce").await;
        assert!(alert["acknowledged"].is_object(), "{alert}");
    }
}

async fn put_rules(site: &Site, group: &str, rules: Value) {
    site.put(&format!("rule-groups/{group}"), json!({"project": "shop", "rules": rules})).await;
}

/// They begin without their `for`, so that the test need not wait ten minutes.
async fn standing_rules(site: &Site, with_for: bool) {
    let rule = |(name, hold)| json!({"alert": name, "expr": "vector(1)", "for": if with_for { hold } else { "0s" }});
    put_rules(site, "standing", STANDING.map(rule).into()).await;
}

async fn find_alert(site: &Site, name: &str) -> Value {
    eventually(name, TIMEOUT, || async {
        let list = site.get("/api/v1/alerts").await?;
        let mut alerts = list["items"].as_array().into_iter().flatten();
        alerts.find(|alert| alert["name"] == name).cloned().ok_or_else(|| list.to_string())
    })
    .await
}

/// As a replica on a replaced machine does. The end waits in the store, since another replica still fires.
async fn one_replica_resolves_all_alerts(site: &Site, expected: &[String]) {
    const PATH: &str = "/alertmanager/api/v2/alerts";
    let (_, known) = site.call("GET", PATH, Value::Null).await.unwrap();
    let is_standing =
        |it: &&Value| STANDING.iter().any(|(name, _)| it["labels"]["alertname"] == *name);
    let end = |it: &Value| {
        json!({"labels": it["labels"], "startsAt": it["startsAt"], "endsAt": now().to_string(),
            "generatorURL": it["generatorURL"]})
    };
    let ends: Value = known.as_array().unwrap().iter().filter(is_standing).map(end).collect();
    assert_ne!(ends, json!([]), "{known}");
    // Only a node's own programs may post alerts.
    let client = http().build().unwrap();
    let url = format!("http://{NET}.1:9093/api/v2/alerts");
    let mut request =
        program_get(&client, &site.nodes[0].config.data(), &url).json(&ends).build().unwrap();
    *request.method_mut() = reqwest::Method::POST;
    client.execute(request).await.unwrap().error_for_status().unwrap();
    always("no end while a replica fires", Duration::from_secs(10), || async {
        compare(site, expected)
    })
    .await;
}

async fn has_notified(site: &Site, expected: &[String]) {
    eventually(expected.last().unwrap(), TIMEOUT, || async { compare(site, expected) }).await;
}

/// Panics at a message too many.
fn compare(site: &Site, expected: &[String]) -> Result<(), String> {
    let messages = site.inbox.messages(0);
    let alerts = messages.iter().flat_map(|it| it.body["data"]["alerts"].as_array().unwrap());
    let line = |it: &Value| {
        format!(
            "{} {}",
            it["labels"]["alertname"].as_str().unwrap(),
            it["status"].as_str().unwrap()
        )
    };
    let mut missing = expected.to_vec();
    for line in alerts.map(line) {
        let position = missing.iter().position(|it| *it == line);
        missing.remove(position.unwrap_or_else(|| panic!("{line} is one too many: {messages:#?}")));
    }
    if missing.is_empty() { Ok(()) } else { Err(format!("missing: {missing:?}")) }
}
