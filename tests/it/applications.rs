//! A confined developer adds real applications, which then fail 35 % of their requests. The rules have their real waits.

use crate::harness::{
    needs,
    network::SERVER,
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::{always, eventually},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use tokio::{
    process::{Child, Command},
    task::JoinHandle,
};

/// `flask` is not in the table of conventions.
const LIBRARIES: [&str; 9] = [
    "django",
    "express",
    "fastapi",
    "fastify",
    "flask",
    "grpc",
    "opentelemetry",
    "promhttp",
    "spring",
];
/// Its traffic stops while it fails.
const ABANDONED: &str = "fastapi";
const DEAD: &str = "django";
/// It recovers by a restart, after which it has no series of failures.
const REDEPLOYED: &str = "express";
const ALERT_TIMEOUT: Duration = Duration::from_mins(9);

struct Application {
    library: &'static str,
    port: u16,
    process: Child,
    traffic: Option<JoinHandle<()>>,
}

impl Application {
    async fn start(library: &'static str, port: u16) -> Self {
        let mut command = Command::new(needs::path(
            "WATCHKEEP_TEST_APPLICATIONS",
            "what scripts/applications prints",
        ));
        let process =
            command.args([library, SERVER, &port.to_string()]).kill_on_drop(true).spawn().unwrap();
        eventually(library, ALERT_TIMEOUT, || async {
            tokio::net::TcpStream::connect((SERVER, port)).await.map_err(|it| it.to_string())
        })
        .await;
        Self { library, port, process, traffic: None }
    }

    /// Seven of twenty requests go to `/orders`. Health checks come on top, and always succeed.
    fn send_traffic(&mut self, status_of_orders: u16) {
        self.stop_traffic();
        let url = format!("http://{SERVER}:{}", self.port);
        self.traffic = Some(tokio::spawn(async move {
            let client = crate::harness::http().build().unwrap();
            let mut ticks = tokio::time::interval(Duration::from_millis(400));
            for number in (0..25).cycle() {
                ticks.tick().await;
                let path = match number * 7 % 25 {
                    0..7 => format!("orders?status={status_of_orders}"),
                    7..20 => "items?status=200".to_owned(),
                    _ => "health?status=200".to_owned(),
                };
                client.get(format!("{url}/{path}")).send().await.unwrap();
            }
        }));
    }

    fn stop_traffic(&mut self) {
        self.traffic.take().inspect(|it| it.abort());
    }
}

impl Drop for Application {
    fn drop(&mut self) {
        self.stop_traffic();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_library_gives_one_message_with_its_worst_route_and_a_true_end() {
    let site = Site::builder()
        .programs(ALERTING)
        .real_timers()
        .intervals(15, 15)
        .settings(json!({"developers_edit_targets": true}))
        .start()
        .await;
    site.add_notified_project("shop").await;
    // Otherwise a developer may not add an address on loopback.
    let addresses = (8101..).take(LIBRARIES.len()).map(|port| format!("{SERVER}:{port}"));
    let allowed = Vec::from_iter(addresses.chain([site.inbox.addr.to_string()]));
    site.change_settings(json!({"outgoing": {"allow": allowed}})).await;
    let developer = site.with_token(&site.project_token("shop", "developer").await);
    site.put("scrape-jobs/app", json!({})).await;
    let mut applications = Vec::new();
    for (library, port) in LIBRARIES.into_iter().zip(8101..) {
        let mut application = Application::start(library, port).await;
        application.send_traffic(200);
        applications.push(application);
        let targets = [format!("{SERVER}:{port}")];
        if library == "spring" {
            let form = json!({"name": library, "values": {"project": "shop", "targets": targets}});
            site.post("/api/v1/packs/java/services", form).await;
        } else {
            let spec =
                json!({"title": library, "job": "app", "project": "shop", "targets": targets});
            developer.put(&format!("targets/{library}"), spec).await;
        }
    }
    eventually("all to be recognised", ALERT_TIMEOUT, || async {
        let found = developer.query("watchkeep:sustained_errors:ratio == 0").await?;
        (found.len() == LIBRARIES.len()).then_some(()).ok_or_else(|| format!("{found:?}"))
    })
    .await;

    applications.iter_mut().for_each(|it| it.send_traffic(500));
    let began = Instant::now();
    let firing = eventually("a message for each", ALERT_TIMEOUT, || async {
        notified(&site, "firing", &LIBRARIES)
    })
    .await;
    println!("the last message came after {:.0?}", began.elapsed());
    for (library, alert) in firing {
        let summary = alert["annotations"]["summary"].as_str().unwrap();
        println!("{summary}");
        let share = summary.strip_prefix(&format!("{library}: ")).and_then(|it| it.split_once('%'));
        assert!(
            share.is_some_and(|(it, _)| ("33"..="37").contains(&it)) && summary.ends_with("orders"),
            "{summary}"
        );
    }
    let monitors = developer.get("/api/v1/monitors").await.unwrap();
    site.put("projects/bank", json!({})).await;
    let stranger = site.with_token(&site.project_token("bank", "developer").await);
    for monitor in monitors["items"].as_array().unwrap() {
        assert_eq!(monitor["state"], "degraded", "{monitor}");
        let path = format!("/api/v1/monitors/{}/requests", monitor["id"].as_str().unwrap());
        assert_eq!(stranger.call("GET", &path, Value::Null).await.unwrap().0, 404);
        let page = developer.get(&path).await.unwrap();
        assert_eq!(page["routes"].as_array().unwrap().len(), 2, "{page}");
        assert_eq!(
            page["routes"][0]["mean_seconds"].is_null(),
            monitor["title"] == "promhttp",
            "{page}"
        );
        let graph =
            page["graphs"]["failed_ratio"].as_str().unwrap().replace("$__rate_interval", "2m");
        assert_eq!(developer.query(&format!("{graph} > 0.3")).await.unwrap().len(), 1, "{page}");
    }

    for application in &mut applications {
        application.stop_traffic();
        if [DEAD, REDEPLOYED].contains(&application.library) {
            application.process.kill().await.unwrap();
        }
        if application.library == REDEPLOYED {
            *application = Application::start(REDEPLOYED, application.port).await;
        }
        if ![DEAD, ABANDONED].contains(&application.library) {
            application.send_traffic(200);
        }
    }
    let began = Instant::now();
    let mended = Vec::from_iter(LIBRARIES.into_iter().filter(|it| ![DEAD, ABANDONED].contains(it)));
    let ends =
        eventually("the ends", ALERT_TIMEOUT, || async { notified(&site, "resolved", &mended) })
            .await;
    println!("the last end came after {:.0?}", began.elapsed());
    assert!(ends.values().all(|it| it["endReason"] == "recovered"), "{ends:?}");
    // Until the rules' window of ten minutes is empty, and the alert's five have passed.
    let rest = (Duration::from_mins(16) + TIMEOUT).saturating_sub(began.elapsed());
    always("no false recovery", rest, || async { notified(&site, "resolved", &mended).map(drop) })
        .await;
    notified(&site, "firing", &LIBRARIES).unwrap();
}

/// The alerts about requests by library, if each of `expected` was notified once, and no other.
fn notified(
    site: &Site,
    status: &str,
    expected: &[&str],
) -> Result<BTreeMap<&'static str, Value>, String> {
    let mut alerts = site.notified_alerts();
    alerts.retain(|it| {
        it["status"] == status && it["labels"]["alertname"].as_str().unwrap().contains("Requests")
    });
    let library = |alert: &Value| {
        let mut all = LIBRARIES.into_iter().zip(8101..);
        all.find(|(_, port)| alert["labels"]["instance"] == format!("{SERVER}:{port}")).unwrap().0
    };
    alerts.sort_by_key(library);
    let found: Vec<&str> = alerts.iter().map(library).collect();
    if found == expected {
        Ok(found.into_iter().zip(alerts).collect())
    } else {
        Err(format!("{found:?}"))
    }
}
