//! The demo as a person starts it. All other tests start a minimal one.

use crate::harness::{demo::Demo, node::TIMEOUT, wait::eventually};
use serde_json::json;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_demo_opens_on_named_monitors_with_a_day_of_history() {
    let demo = Demo::with_flags(&["--nodes", "1", "--network", "127.0.10.0"]).await;
    let website = "http://127.0.10.21:8080/shop";
    // The website's first outage and the alerts about this very machine may have begun.
    let list = eventually("all monitors to be checked", TIMEOUT, || async {
        let list = demo.get(0, "/api/v1/monitors?sort=name").await?;
        let mut monitors = list["items"].as_array().unwrap().iter();
        let is_checked = monitors.all(|it| it["state"] != "unknown" && it["availability"].is_f64());
        if is_checked { Ok(list) } else { Err(list.to_string()) }
    })
    .await;
    let monitors = list["items"].as_array().unwrap();
    let names: Vec<_> = monitors.iter().map(|it| json!([it["name"], it["type"]])).collect();
    assert_eq!(
        json!(names),
        json!([
            ["backup-1", "machine"],
            ["checkout", "application"],
            ["pay-1", "machine"],
            [website, "website"],
            ["web-1", "machine"],
        ])
    );
    assert!(monitors.iter().all(|it| it["notifies"] != json!([])), "{list}");
    assert!((0.95..0.98).contains(&monitors[3]["availability"].as_f64().unwrap()), "{list}");

    let report = demo.get(0, "/api/v1/availability?day=true&machines=true").await.unwrap();
    for project in report["items"].as_array().unwrap() {
        assert!(project["day"].as_array().unwrap().len() >= 47, "{project}");
    }
    for machine in report["machines"].as_array().unwrap() {
        assert!((0.2..0.4).contains(&machine["cpu_average"].as_f64().unwrap()), "{machine}");
    }
    assert!(report["data_from"].as_str() > report["from"].as_str(), "{report}");
    let from = watchkeep_model::UnixMs(watchkeep_base::clock::now().0 - 90 * 86_400_000);
    let path = format!("/api/v1/availability?machines=true&from={from}");
    let quarter = demo.get(0, &path).await.unwrap();
    for (at, machine) in report["machines"].as_array().unwrap().iter().enumerate() {
        let [week, longer] =
            [machine, &quarter["machines"][at]].map(|it| it["cpu_peak"].as_f64().unwrap());
        assert!(longer >= week - 1e-9, "a longer period has a lower peak: {longer} < {week}");
    }
    // With other labels than today's, the past would be series of its own.
    let query = "/prometheus/api/v1/query?query=count(last_over_time(up{project!=\"\"}[1d]))";
    assert_eq!(demo.get(0, query).await.unwrap()["data"]["result"][0]["value"][1], "5");
    let settings = demo.get(0, "/api/v1/settings/default").await.unwrap();
    assert_eq!(settings["spec"]["alertmanager"]["default_receiver"], "team-platform");
    demo.stop_and_leave_nothing_behind();
}
