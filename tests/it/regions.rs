//! A centre and two regions, each a cluster of one node with a real Prometheus. The centre shows the totals, alerts
//! and receipts of both. A region that stops is shown as lost, and comes back by itself.

mod queries;

use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT},
    site::{Site, program::ALL_PROGRAMS},
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
    process::Output,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use watchkeep_demo::inbox::Inbox;

/// The limit for a region to be shown as lost, or as back once it starts.
const DETECT_WITHIN: Duration = Duration::from_secs(60);
/// Uses TLS, as clusters normally do. The centre verifies it by the CA hash in its token.
const EU: &str = "127.0.10.2";
/// Uses plain HTTP, as behind a proxy that terminates TLS.
const US: &str = "127.0.10.3";
/// The inbox that both regions notify.
const INBOX: &str = "127.0.10.9:8480";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_centre_sees_its_regions_and_reports_when_one_is_lost() {
    let dir = home();
    let start = |name: &str, address: &str| {
        let mut config = NodeConfig::new(&dir.path().join(name), address);
        config.add_unpacked_programs();
        if address == EU {
            config.public = String::new();
        }
        config.start()
    };
    let eu = start("eu", EU);
    let us = start("us", US);
    let site = Site::builder().programs(ALL_PROGRAMS).real_timers().start().await;
    shorten_intervals_and_allow_regions(&site).await;
    let _inbox = Inbox::start(INBOX.parse().unwrap()).await.unwrap();
    let eu_token = region(&eu).await;
    let us_token = region(&us).await;

    enrols_over_the_command_line(&site, &eu_token);
    names_a_wrong_token(&site, &eu_token).await;
    set_token(&site, "us", &us_token).await;
    for name in ["eu", "us"] {
        sees(&site, "its alert, and who was notified", name, |it| {
            let has = |part: &str, word: &str| it[part].to_string().contains(word);
            it["state"] == "reachable" && has("alerts", "SoldOut") && has("receipts", "keepers")
        })
        .await;
    }
    has_totals_of_both(&site).await;
    hands_rules_down_with_an_operator_token(&site, &us).await;
    keeps_the_series_and_sends_the_other_rules_when_a_region_gets_shards(&site, &us).await;

    let config = eu.stop();
    let began = Instant::now();
    let lost = sees(&site, "its loss", "eu", |it| it["lost"]["meaning"] == "silent").await;
    assert!(began.elapsed() < DETECT_WITHIN, "its loss was seen after {:?}", began.elapsed());
    assert_eq!(lost["state"], "lost");
    assert_eq!(lost["last"]["nodes"].as_array().unwrap().len(), 1, "what it said last: {lost}");
    sees(&site, "that the other one goes on", "us", |it| it["state"] == "reachable").await;
    eventually("the fault to be shown", TIMEOUT, || async {
        let faults = site.faults("WK-3050").await?;
        let is_match = faults.iter().any(|fault| fault["object"] == "region/eu");
        if is_match { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;

    let _eu = config.start();
    let began = Instant::now();
    sees(&site, "its return", "eu", |it| it["state"] == "reachable").await;
    assert!(began.elapsed() < DETECT_WITHIN, "its return was seen after {:?}", began.elapsed());

    // The centre stops.
    drop(site);
    works_without_the_centre(&us, &us_token).await;
}

/// Without its centre, the region still evaluates its rules: a new firing of its alert begins.
async fn works_without_the_centre(region: &Node, token: &Path) {
    let token = fs::read_to_string(token).unwrap();
    let begins = || async {
        let path = "/api/v1/alerts?state=firing";
        let (_, list) = region.call(token.trim(), "GET", path, Value::Null).await?;
        let mut alerts = list["items"].as_array().into_iter().flatten();
        let alert = alerts.find(|alert| alert["name"] == "SoldOut").ok_or_else(|| list.to_string());
        Ok::<_, String>(alert?["starts_at"].clone())
    };
    let before = eventually("the alert of the region", TIMEOUT, &begins).await;
    eventually("the next alert of the region", TIMEOUT, || async {
        let now = begins().await?;
        if now == before { Err(format!("still that of {now}")) } else { Ok(()) }
    })
    .await;
}

/// Gives a region an alert that fires. Returns a file with a token that can read everything there.
async fn region(node: &Node) -> PathBuf {
    // It fires anew every 20 seconds, because an alert that Prometheus fires before it knows an Alertmanager is
    // resent only after a minute.
    let expr = "vector(time()) % 20 < 15";
    let rule = json!({"alert": "SoldOut", "expr": expr, "labels": {"severity": "critical"}});
    let quick =
        json!({"scrape_interval": "1s", "scrape_timeout": "1s", "evaluation_interval": "1s"});
    let alertmanager = json!({"group_wait": "1s", "default_receiver": "keepers"});
    let hook = json!({"type": "webhook", "url": format!("http://{INBOX}/hook/keepers")});
    let objects = json!([
        {"kind": "settings", "name": "default",
            "spec": {"prometheus": quick, "alertmanager": alertmanager, "outgoing": {"allow": [INBOX]}}},
        {"kind": "channel", "name": "inbox", "spec": hook},
        {"kind": "receiver", "name": "keepers", "spec": {"channels": ["inbox"]}},
        {"kind": "rule-group", "name": "shop", "spec": {"rules": [rule]}},
    ]);
    let file = node.config.home.join("objects.json");
    fs::write(&file, objects.to_string()).unwrap();
    let apply = ["apply", "-f", file.to_str().unwrap()];
    let done = |output: Output| match output.status.success() {
        true => Ok(output.stdout),
        false => Err(String::from_utf8_lossy(&output.stderr).into_owned()),
    };
    eventually("a region to take rules", TIMEOUT, || async { done(node.config.run(&apply)) }).await;
    let created = node.config.run(&["token", "new", "--name", "centre", "--role", "viewer"]);
    let file = node.config.home.join("centre.token");
    fs::write(&file, done(created).unwrap()).unwrap();
    file
}

async fn shorten_intervals_and_allow_regions(site: &Site) {
    let allow = [EU, US].map(|address| format!("{address}:8420"));
    let spec = json!({"prometheus": {"scrape_interval": "1s", "scrape_timeout": "1s"},
        "outgoing": {"allow": allow}});
    let path = "/api/v1/settings/default";
    site.request("PUT", path, json!({ "spec": spec })).await.unwrap();
}

fn enrols_over_the_command_line(site: &Site, token: &Path) {
    let url = format!("https://{EU}:8420");
    let file = token.to_str().unwrap();
    let args = ["region", "add", "eu", &url, "--token-file", file];
    let output = site.nodes[0].config.run(&args);
    let shown = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && shown.contains("reachable"), "{output:?}");
}

/// The token is that of another region.
async fn names_a_wrong_token(site: &Site, other: &Path) {
    site.request("PUT", "/api/v1/secrets/us", json!({"spec": {}})).await.unwrap();
    set_token(site, "us", other).await;
    for (name, secret, url) in [
        ("us", "us", format!("http://{US}:8420")),
        ("eu", "region-eu", format!("https://{EU}:8420")),
    ] {
        let spec = json!({"servers": [url], "token_secret": secret, "interval": "1s"});
        let path = format!("/api/v1/regions/{name}");
        site.request("PUT", &path, json!({ "spec": spec })).await.unwrap();
    }
    let refused = sees(site, "a wrong token", "us", |it| it["lost"]["meaning"] == "token").await;
    let text = refused["lost"]["text"].as_str().unwrap();
    assert!(text.contains("refuses the token"), "{refused}");
}

async fn set_token(site: &Site, secret: &str, file: &Path) {
    let value = json!({"value": fs::read_to_string(file).unwrap().trim()});
    site.request("POST", &format!("/api/v1/secrets/{secret}/value"), value).await.unwrap();
}

/// Waits until the centre's view of a region satisfies `is_match`.
async fn sees(site: &Site, what: &str, name: &str, is_match: impl Fn(&Value) -> bool) -> Value {
    eventually(&format!("{what}: {name}"), TIMEOUT, || async {
        let path = format!("/api/v1/observed/regions/{name}");
        let view = site.get(&path).await?;
        if is_match(&view) { Ok(view) } else { Err(view.to_string()) }
    })
    .await
}

/// A viewer's token cannot hand rules down, but an operator's can. The region's own group of the same name is
/// kept.
async fn hands_rules_down_with_an_operator_token(site: &Site, us: &Node) {
    for name in ["shop", "shared"] {
        let rule = json!({"alert": "Shared", "expr": "vector(0) > 1"});
        let group = json!({"labels": {"regions": "us"}, "spec": {"rules": [rule]}});
        site.request("PUT", &format!("/api/v1/rule-groups/{name}"), group).await.unwrap();
    }
    sees(site, "that its token is too weak", "us", |it| {
        it["handed"]["trouble"].as_str().is_some_and(|why| why.contains("operator"))
    })
    .await;
    let created = us.config.run(&["token", "new", "--name", "hands-down", "--role", "operator"]);
    let file = us.config.home.join("operator.token");
    fs::write(&file, created.stdout).unwrap();
    set_token(site, "us", &file).await;
    sees(site, "that it has taken them", "us", |it| {
        it["handed"]["trouble"] == "" && it["handed"]["stays"] == json!(["rule-group/shop"])
    })
    .await;
    let stored = us.config.run(&["get", "rule-group", "shared"]);
    assert!(stored.status.success(), "{stored:?}");
}

async fn keeps_the_series_and_sends_the_other_rules_when_a_region_gets_shards(
    site: &Site,
    us: &Node,
) {
    let sharded = us.config.run(&["settings", "set", "prometheus.shards=2"]);
    assert!(sharded.status.success(), "{sharded:?}");
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    for (name, expr) in [("refused", "absent(up)"), ("second", "up > 1")] {
        let rules = json!([{"alert": "Shared", "expr": expr}]);
        let group = json!({"labels": {"regions": "us"}, "spec": {"rules": rules}});
        site.request("PUT", &format!("/api/v1/rule-groups/{name}"), group).await.unwrap();
    }
    eventually("the other rule, and the refusal as a fault", TIMEOUT, || async {
        let faults = json!(site.faults("WK-3051").await?).to_string();
        let has_other = us.config.run(&["get", "rule-group", "second"]).status.success();
        if has_other && faults.contains("rule-group/refused") { Ok(()) } else { Err(faults) }
    })
    .await;
    let list = site.nodes[0].config.run(&["region", "list"]);
    assert!(
        list.status.code() == Some(3) && String::from_utf8_lossy(&list.stdout).contains("absent"),
        "{list:?}"
    );
    site.request("DELETE", "/api/v1/rule-groups/refused", Value::Null).await.unwrap();

    let totals = r#"region:targets:count{region="us"}"#;
    eventually("totals from the shards", TIMEOUT, || async {
        let fresh = site.query(&format!("timestamp({totals}) > {}", since + 2)).await?;
        if fresh.is_empty() { Err("none".to_owned()) } else { Ok(()) }
    })
    .await;
    let twice = site
        .query(&format!("count by (project) (last_over_time({totals}[1h])) > 1"))
        .await
        .unwrap();
    assert_eq!(twice, Vec::<Value>::new());
}

/// Each region's totals are labelled with the name that the centre has for it.
async fn has_totals_of_both(site: &Site) {
    eventually("totals of both regions", TIMEOUT, || async {
        let query = "/prometheus/api/v1/query?query=region%3Atargets%3Acount%7Bregion!%3D%22%22%7D";
        let response = site.get(query).await?;
        let series = response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
        let regions = series.iter().filter_map(|one| one["metric"]["region"].as_str());
        let mut regions: Vec<&str> = regions.collect();
        regions.sort_unstable();
        if regions == ["eu", "us"] { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
}
