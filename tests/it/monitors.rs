//! A real website and a real Redis stop. The list, the monitor, the project, the report and the command line all show
//! it.

use crate::harness::{
    home, needs,
    network::SERVER,
    node::TIMEOUT,
    site::{
        Site,
        program::{ALERTING, Program::BlackboxExporter},
    },
    wait::eventually,
    write_private,
};
use axum::{Router, http::StatusCode, routing::get};
use serde_json::{Value, json};
use std::{
    process::Stdio,
    sync::{Arc, Mutex},
};
use tokio::{net::TcpListener, process::Command, sync::oneshot};
use watchkeep_base::clock::now;
use watchkeep_model::UnixMs;

const PASSWORD: &str = "of-the-cache";
/// The website fails these of its first 24 requests.
const FAILING: std::ops::Range<usize> = 6..12;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopped_website_and_a_stopped_redis_are_down_everywhere() {
    needs::installed("redis-server");
    let dir = home();
    let mut redis = Command::new("redis-server");
    redis.args(["--bind", SERVER, "--requirepass", PASSWORD, "--save", ""]);
    let mut redis =
        redis.current_dir(dir.path()).stdout(Stdio::null()).kill_on_drop(true).spawn().unwrap();
    let (url, requests, stop_website) = website().await;
    // The prober takes half a second off the time-out, and a late probe would count as an outage.
    let site = Site::builder()
        .programs(ALERTING)
        .programs(&[BlackboxExporter])
        .intervals(2, 15)
        .start()
        .await;
    declare(&site, &url).await;

    assert_eq!(wait_for(&site, &url, "down").await["reason"], "HTTP 503");
    assert_eq!(wait_for(&site, "cache", "up").await["type"], "database");
    let last = eventually("24 checks and one more", TIMEOUT, || async {
        let requests = requests.lock().unwrap();
        requests.get(24).map(|_| requests[23]).ok_or_else(|| format!("{}", requests.len()))
    })
    .await;
    let report = site.get(&format!("/api/v1/availability?project=shop&to={last}")).await.unwrap();
    // Six of 24 checks failed. Downtime is exact to a check of 2 s, and the time observed to a step of 5 s.
    let [down, observed] =
        ["down_seconds", "observed_seconds"].map(|it| report["items"][0][it].as_u64().unwrap());
    assert!(down.abs_diff(12) <= 2 && observed.abs_diff(48) <= 5, "{report}");
    let website = wait_for(&site, &url, "up").await;
    // The list has the same downtime and precision, and has observed it for longer.
    let lowest = 1.0 - (12.0 + 2.0) / (48.0 - 5.0);
    assert!((lowest..1.0).contains(&website["availability"].as_f64().unwrap()), "{website}");

    let mut firsts = Vec::new();
    for sort in ["uptime", "-uptime"] {
        let page = site.get(&format!("/api/v1/monitors?sort={sort}&limit=1")).await.unwrap();
        firsts.push(page["items"][0]["availability"].as_f64().unwrap());
    }
    assert!(firsts[0] < firsts[1], "{firsts:?}");

    drop(stop_website);
    redis.kill().await.unwrap();
    for (name, reason) in [
        (&*url, "The connection is refused, or the host is unreachable"),
        ("cache", "The exporter cannot connect or log in to the server"),
    ] {
        let id = find_monitor(&site, name).await["id"].as_str().unwrap().to_owned();
        let path = format!("/api/v1/monitors/{id}");
        // It returns after one scrape.
        let (_, check) = site.call("POST", &format!("{path}/check"), Value::Null).await.unwrap();
        assert_eq!((&check["up"], &check["fresh"]), (&json!(false), &json!(true)), "{check}");
        for monitor in [site.get(&path).await.unwrap(), find_monitor(&site, name).await] {
            assert_eq!(monitor["state"], "down");
            assert!(monitor["reason"].as_str().unwrap().starts_with(reason), "{monitor}");
        }
        let list = site.cli(&["monitor", "list", "--state", "down", "--wide"]).unwrap();
        assert!(list.lines().any(|it| it.contains(name) && it.contains(reason)), "{list}");
    }
    let overview = site.get("/api/v1/overview").await.unwrap();
    for project in overview["items"].as_array().unwrap() {
        assert_eq!(
            (&project["state"], &project["targets"]["down"]),
            (&json!("critical"), &json!(1))
        );
    }
    assert_eq!(site.get("/api/v1/observed/targets").await.unwrap()["items"][0]["state"], "down");
    maintenance_is_counted_apart(&site, &url).await;
    the_message_has_the_exporters_words(&site).await;
    a_pause_ends_the_alert_until_it_is_resumed(&site).await;
}

/// Starts the website. Returns its URL, the times of its requests, and a handle that stops it when dropped.
async fn website() -> (String, Arc<Mutex<Vec<UnixMs>>>, oneshot::Sender<()>) {
    let requests = Arc::new(Mutex::new(Vec::new()));
    let log = Arc::clone(&requests);
    let page = move || async move {
        let mut log = log.lock().unwrap();
        let fails = FAILING.contains(&log.len());
        log.push(now());
        if fails { StatusCode::SERVICE_UNAVAILABLE } else { StatusCode::OK }
    };
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let url = format!("http://{}/", listener.local_addr().unwrap());
    let (stop, stopped) = oneshot::channel();
    let server = axum::serve(listener, Router::new().route("/", get(page)));
    tokio::spawn(
        server.with_graceful_shutdown(async { stopped.await.unwrap_or_default() }).into_future(),
    );
    (url, requests, stop)
}

async fn declare(site: &Site, url: &str) {
    site.put("projects/shop", json!({})).await;
    site.add_notified_project("till").await;
    monitor_redis_from_the_node(site).await;
    site.cli(&["monitor", "http", url, "--project", "shop"]).unwrap();
}

async fn monitor_redis_from_the_node(site: &Site) {
    let address = format!("{SERVER}:6379");
    site.change_settings(json!({"outgoing": {"allow": [site.inbox.addr, address]}})).await;
    let form = json!({"values": {"central": "true", "address": address}, "try_login": true});
    eventually("the node to have the exporter", TIMEOUT, || async {
        let path = "/api/v1/packs/redis/services?dry_run=true";
        let logins = site.request("POST", path, form.clone()).await?["logins"].to_string();
        if logins.contains("NOAUTH") { Ok(()) } else { Err(logins) }
    })
    .await;
    let monitor = |password: &str| {
        let file = write_private(&site.dir().join(password), password);
        let line = format!(
            "monitor redis --central --name cache --project till --set address=redis://{address} --secret-file password={}",
            file.display()
        );
        site.cli(&line.split(' ').collect::<Vec<_>>())
    };
    let refusal = monitor("mistyped").unwrap_err();
    assert!(refusal.contains("WRONGPASS"), "{refusal}");
    monitor(PASSWORD).unwrap();
    let hint = site.cli(&["logs", "cache"]).unwrap_err();
    assert!(hint.contains("central/logs/exporter-cache.log"), "{hint}");
    assert!(!site.nodes[0].config.data().join("trial").exists());
}

async fn the_message_has_the_exporters_words(site: &Site) {
    let has_words = |it: &Value| it.to_string().contains("6379: connect: connection refused");
    site.get_until("/api/v1/monitors/exporter:cache:", |it| has_words(&it["reason"])).await;
    let path = "/api/v1/rule-groups/redis";
    let mut group = site.get(path).await.unwrap();
    group["spec"]["rules"][0]["for"] = json!("0s");
    let body = json!({"labels": group["labels"], "spec": group["spec"]});
    site.request("PUT", path, body).await.unwrap();
    eventually("the message", TIMEOUT, || async {
        let alerts = site.notified_alerts();
        if alerts.iter().any(has_words) { Ok(()) } else { Err(format!("{alerts:?}")) }
    })
    .await;
}

async fn a_pause_ends_the_alert_until_it_is_resumed(site: &Site) {
    let last_message_has = |field: &'static str, value: &'static str| {
        eventually(value, TIMEOUT, move || async move {
            let alerts = site.notified_alerts();
            let last = alerts.iter().rfind(|it| it["labels"]["exporter"] == "cache");
            if last.is_some_and(|it| it[field] == value) {
                Ok(())
            } else {
                Err(format!("{alerts:?}"))
            }
        })
    };
    site.cli(&["monitor", "pause", "cache"]).unwrap();
    last_message_has("endReason", "paused").await;
    site.get_until("/api/v1/monitors/exporter:cache:", |it| {
        it["state"] == "paused" && it["last_scrape"].is_null()
    })
    .await;
    site.get_until("/api/v1/overview?project=till", |it| {
        it["items"][0]["targets"] == json!({"up": 0, "down": 0, "unknown": 0, "paused": 1})
    })
    .await;
    let pause_event = async || {
        let events = site.get("/api/v1/monitors/exporter:cache:/events").await.unwrap();
        events["items"].as_array().unwrap().iter().find(|it| it["paused"] == true).unwrap().clone()
    };
    assert!(pause_event().await["to"].is_null());
    site.cli(&["monitor", "resume", "exporter:cache:"]).unwrap();
    wait_for(site, "cache", "down").await;
    assert!(pause_event().await["to"].is_string());
    last_message_has("status", "firing").await;
}

async fn maintenance_is_counted_apart(site: &Site, url: &str) {
    let starts = UnixMs(now().0 - 3_600_000).to_string();
    let spec =
        json!({"project": "shop", "monitors": [url], "starts": starts[..16], "duration": "2h"});
    site.put("maintenances/repair", spec).await;
    let before = wait_for(site, url, "maintenance").await;
    let path = format!("/api/v1/monitors/{}/check", before["id"].as_str().unwrap());
    site.call("POST", &path, Value::Null).await.unwrap();
    let during = find_monitor(site, url).await["availability"].clone();
    site.call("POST", &path, Value::Null).await.unwrap();
    assert_eq!(find_monitor(site, url).await["availability"], during, "it is still down");
    // The outage before the maintenance was declared stays.
    assert!(during.as_f64().unwrap() < 0.8, "{during}");
    let report = site.get("/api/v1/availability?project=shop").await.unwrap();
    assert!(
        (1..600).contains(&report["items"][0]["maintenance_seconds"].as_u64().unwrap()),
        "{report}"
    );
}

async fn find_monitor(site: &Site, name: &str) -> Value {
    let list = site.get("/api/v1/monitors").await.unwrap();
    list["items"].as_array().unwrap().iter().find(|it| it["name"] == name).unwrap().clone()
}

async fn wait_for(site: &Site, name: &str, state: &str) -> Value {
    eventually(&format!("{name} to be {state}"), TIMEOUT, || async {
        let monitor = find_monitor(site, name).await;
        if monitor["state"] == state { Ok(monitor) } else { Err(monitor.to_string()) }
    })
    .await
}
