//! Queries from a centre over its regions, with real Thanos. The regions speak plain HTTP/1.1, as behind a reverse proxy.

use crate::{
    harness::{
        client::{Client, query_path},
        home, needs,
        site::{
            Site, object,
            program::{
                ALERTING,
                Program::{Prometheus, Thanos},
            },
        },
    },
    released::beside,
    storage::stores_and_serves,
};
use rustix::process::{Signal, kill_process};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

const ALL: &str = "_all";
const SUM: &str = "sum by (region) (orders)";
const SERIES: &str = "/prometheus/regions/_all/api/v1/series?match[]=orders";
const CHOICES: &str = "/api/v1/query-regions";
/// The manual's 15 seconds, and time for the query itself.
const PARTIAL_WITHIN: Duration = Duration::from_secs(20);
/// The last release without the Store API.
const OLD_RELEASE: &str = "8f671f3";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_query_sums_all_regions_and_names_the_one_that_is_cut_off() {
    let centre = Site::builder().programs(ALERTING).programs(&[Thanos]).start().await;
    let eu = Site::builder().second().nodes(3).programs(&[Prometheus, Thanos]).start().await;
    let us = Site::builder().network(12).programs(ALERTING).programs(&[Thanos]).start().await;
    for (site, unit) in [(&centre, 1), (&eu, 10), (&us, 100)] {
        record_orders(site, unit).await;
    }
    centre
        .add_regions(&[("eu", &eu), ("us", &us)], &[r#"{__name__=~"region:.+"}"#, "orders"])
        .await;
    // A region that is a centre itself, and has copies of the other.
    us.add_regions(&[("eu", &eu)], &["orders"]).await;
    us.wait_for_series(r#"orders{region="eu"}"#, 2).await;
    centre.wait_for_series(r#"count by (region) (orders{region=~"eu|us"})"#, 2).await;
    eu.wait_until_ready(&[("thanos_sidecar", 2)]).await;
    let choices = centre.get_until(CHOICES, |it| it["union"] == "ready").await;
    let own = choices["own"].as_str().unwrap();

    gives(&centre, ALL, SUM, json!({own: 7, "eu": 70, "us": 700})).await;
    gives(&centre, "eu", "sum(orders)", json!({"": 70})).await;
    selects_by_region(&centre).await;
    counts_totals_once(&centre).await;
    let confined = centre.with_token(&centre.project_token("shop", "viewer").await);
    gives(&confined, ALL, SUM, json!({own: 3, "eu": 30, "us": 300})).await;
    gives(&confined, "eu", "sum(orders)", json!({"": 30})).await;
    lists_alerts(&centre, &confined, &us).await;
    let stranger = centre.with_token(&centre.project_token("bank", "viewer").await);
    let empty = stranger.get(&path("eu", SUM)).await.unwrap();
    assert!(empty["warnings"].to_string().contains("also declared here"), "{empty}");
    counts_a_second_name_once(&centre, &eu, json!({own: 7, "eu": 70, "us": 700})).await;

    kill_process(us.nodes[0].pid(), Signal::STOP).unwrap();
    lacks_us(&centre, json!({own: 7, "eu": 70})).await;
    kill_process(us.nodes[0].pid(), Signal::CONT).unwrap();
    gives(&centre, ALL, SUM, json!({own: 7, "eu": 70, "us": 700})).await;

    us.delete(&format!("tokens/{}", centre.nodes[0].config.address)).await;
    let partial = lacks_us(&centre, json!({own: 7, "eu": 70})).await;
    assert_eq!(partial["missing_regions"][0]["obstacle"], "token", "{partial}");
    let list = centre.get(SERIES).await.unwrap();
    assert_eq!(list["missing_regions"], partial["missing_regions"], "{list}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn history_comes_from_a_regions_store_and_older_regions_are_named() {
    let releases = needs::path(beside::VARIABLE, "a folder of releases");
    let dir = home();
    let binary = beside::unpack(&releases.join(OLD_RELEASE).join("watchkeep.zst"), dir.path());
    let eu = Site::builder().second().programs(&[Prometheus, Thanos]).real_timers().start().await;
    let folder = eu.dir().join("store");
    let settings = json!({"storage": {"place": {"type": "directory", "directory": folder}}});
    stores_and_serves(&eu, settings, &folder).await;
    let old = Site::builder().network(12).programs(&[Prometheus]).real_timers().intervals(5, 2);
    let old = old.start_with(|_, config| config.command = vec![binary.clone().into()]).await;
    let plain = Site::builder().network(13).programs(&[Prometheus]).start().await;
    let centre = Site::builder().programs(&[Prometheus, Thanos]).start().await;
    centre.add_regions(&[("eu", &eu), ("old", &old), ("plain", &plain)], &[]).await;

    let missing =
        json!([{"name": "old", "obstacle": "too_old"}, {"name": "plain", "obstacle": "no_thanos"}]);
    let history = path(ALL, "last_over_time(long_ago[31d])");
    centre
        .get_until(&history, |it| {
            by_region(it) == json!({"eu": 42}) && it["missing_regions"] == missing
        })
        .await;
    let totals = path(ALL, r#"count by (region) (region:targets:count{region=~"old|plain"})"#);
    centre.get_until(&totals, |it| by_region(it) == json!({"old": 1, "plain": 1})).await;
    for (name, site) in [("old", &old), ("plain", &plain)] {
        record_orders(site, 1).await;
        gives(&centre, name, "sum(orders)", json!({"": 7})).await;
    }
    let list = centre.cli(&["region", "list"]).unwrap();
    let list = list.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(list.contains("too old") && list.contains("does not run Thanos"), "{list}");
}

/// Seven units, of which three are the shop's. Two of those have a `region` of their own.
async fn record_orders(site: &Site, unit: u32) {
    let record = |n: u32, labels: Value| json!({"record": "orders", "expr": format!("vector({})", n * unit), "labels": labels});
    let rules = [
        record(1, json!({"project": "shop"})),
        record(2, json!({"project": "shop", "region": "aws"})),
        record(4, json!({"project": "bank"})),
        json!({"alert": "Busy", "expr": "sum by (project) (orders) > 0"}),
    ];
    site.apply(&[
        object("project", "shop", json!({})),
        object("rule-group", "orders", json!({"rules": rules})),
    ])
    .await;
}

fn path(choice: &str, query: &str) -> String {
    format!("/prometheus/regions/{choice}{}", query_path(query))
}

fn by_region(response: &Value) -> Value {
    let series = response["data"]["result"].as_array().into_iter().flatten();
    let pairs = series.map(|it| {
        let value: u64 = it["value"][1].as_str().unwrap().parse().unwrap();
        (it["metric"]["region"].as_str().unwrap_or_default().to_owned(), json!(value))
    });
    Value::Object(pairs.collect())
}

/// Waits for a complete result with these values.
async fn gives(client: &Client, choice: &str, query: &str, expected: Value) {
    let holds = |it: &Value| by_region(it) == expected && it["warnings"].is_null();
    client.get_until(&path(choice, query), holds).await;
}

async fn selects_by_region(centre: &Site) {
    gives(centre, ALL, r#"orders{region=~"e.", exported_region="aws"}"#, json!({"eu": 20})).await;
    let data = async |path: &str| {
        let path =
            format!("/prometheus/regions/_all/api/v1/{path}?match[]=orders{{region=\"eu\"}}");
        centre.get(&path).await.unwrap()["data"].take()
    };
    assert_eq!(data("label/region/values").await, json!(["eu"]));
    assert_eq!(data("labels").await, json!(["__name__", "exported_region", "project", "region"]));
    assert_eq!(data("series").await.as_array().unwrap().len(), 3);
    for choice in [ALL, "eu"] {
        let metrics = format!("/api/v1/rules/metrics?q=orders&region={choice}");
        assert_eq!(centre.get(&metrics).await.unwrap()["items"][0]["name"], "orders");
        let (status, error) = centre.call("GET", &path(choice, "sum("), Value::Null).await.unwrap();
        assert_eq!(status, 400, "{error}");
    }
}

async fn counts_totals_once(centre: &Site) {
    centre.wait_for_series(r#"region:targets:count{region=~"eu|us"}"#, 2).await;
    gives(centre, ALL, "count(region:targets:count)", json!({"": 3})).await;
    let local = centre.query(r#"up{job="watchkeep", region!=""}"#).await.unwrap();
    assert!(local.is_empty(), "the centre's own queries have changed: {local:?}");
}

async fn lists_alerts(centre: &Site, confined: &Client, us: &Site) {
    let all = centre.get_until("/api/v1/alerts?q=Busy&region=_all", |it| it["total"] == 4).await;
    assert_eq!(all["missing_regions"][0]["name"], "eu", "it has no Alertmanager: {all}");
    let list = confined.get("/api/v1/alerts?q=Busy&region=us").await.unwrap();
    let alert = &list["items"][0];
    assert!(list["total"] == 1 && alert["project"] == "shop", "{list}");
    assert_eq!(alert["labels"]["region"], "us");
    let page = alert["region"]["url"].as_str().unwrap().strip_prefix(&us.url).unwrap();
    assert_eq!(us.get(&format!("/api/v1{page}")).await.unwrap()["name"], "Busy");
    us.change_settings(json!({"public_url": format!("{}/public", us.url)})).await;
    let is_public =
        |it: &Value| it["items"][0]["region"]["url"].to_string().contains("/public/alerts/");
    confined.get_until("/api/v1/alerts?q=Busy&region=us", is_public).await;
    let listed = centre.nodes[0].config.run(&["alert", "list", "--all-regions"]);
    assert_eq!(listed.status.code(), Some(3), "eu is missing: {listed:?}");
    let table = String::from_utf8_lossy(&listed.stdout);
    assert!(table.contains(alert["fingerprint"].as_str().unwrap()), "{table}");
}

async fn counts_a_second_name_once(centre: &Site, eu: &Site, sums: Value) {
    centre.put("regions/europe", json!({"servers": [eu.url], "token_secret": "eu"})).await;
    let warnings = json!(["region europe is left out: it is the same cluster as eu"]);
    centre
        .get_until(&path(ALL, SUM), |it| by_region(it) == sums && it["warnings"] == warnings)
        .await;
    // Thanos itself returns no warnings on this path.
    let list = centre.get(SERIES).await.unwrap();
    assert_eq!(list["warnings"], warnings, "{list}");
    assert_eq!(list["data"].as_array().unwrap().len(), 9, "{list}");
    gives(centre, ALL, r#"sum(orders{region="europe"})"#, json!({"": 70})).await;
    centre.delete("regions/europe").await;
}

async fn lacks_us(centre: &Site, rest: Value) -> Value {
    let began = Instant::now();
    let partial = centre.get(&path(ALL, SUM)).await.unwrap();
    assert!(began.elapsed() < PARTIAL_WITHIN, "{:?}", began.elapsed());
    assert_eq!(by_region(&partial), rest, "{partial}");
    assert!(partial["warnings"].to_string().contains("region us is missing"), "{partial}");
    let (status, error) = centre.call("GET", &path("us", SUM), Value::Null).await.unwrap();
    assert!(status == 503 && error["code"] == "WK-3090", "{status} {error}");
    partial
}
