//! The list of monitors, sorted by a measured figure.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, observed::ProcessState};
use watchkeep_web::testing::site::*;

/// `a:1` and `a:2` were observed all day, and one of them was down for a moment.
fn set_outage(site: &Site, down: &str) {
    let at = now().0 / 1_800_000 * 1_800;
    let parts =
        [("a:1", "observed:up", "86400"), ("a:2", "observed:up", "86400"), (down, "down:up", "0")];
    let result = parts.map(|(instance, part, value)| {
        json!({"metric": {"project": "shop", "instance": instance, "watchkeep_part": part}, "values": [[at, value]]})
    });
    let response = json!({"status": "success", "data": {"result": result}});
    site.cluster.set_response(1, "prometheus", "/api/v1/query", &response);
    site.cluster.set_response(1, "prometheus", "/api/v1/query_range", &response);
}

/// The address and uptime of the first monitor.
async fn first(site: &Site, cookie: &str, query: &str) -> Value {
    let path = format!("/api/v1/monitors?limit=1&{query}");
    let response = site.call(cookie, "GET", &path, Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    let page = response.json();
    json!([page["items"][0]["address"], page["items"][0]["availability"]])
}

#[tokio::test]
async fn a_long_list_is_sorted_by_shared_figures_and_shows_them() {
    let site = site().await;
    let addresses: Vec<String> = (1..=201).map(|port| format!("a:{port}")).collect();
    let target = |project: &str| json!({"job": "app", "project": project, "targets": addresses});
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Project, "bank", json!({})).await;
    site.put(Kind::Target, "web", target("shop")).await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    let targets = json!({"status": "success", "data": {"activeTargets": []}});
    site.cluster.set_response(1, "prometheus", "/api/v1/targets", &targets);
    let vera = site.cookie("vera").await;

    set_outage(&site, "a:2");
    let worst = first(&site, &vera, "sort=uptime").await;
    assert!(worst[0] == "a:2" && worst[1].as_f64().unwrap() < 1.0, "{worst}");
    set_outage(&site, "a:1");
    assert_eq!(first(&site, &vera, "sort=-uptime").await, json!(["a:1", 1.0]));
    let searched = first(&site, &vera, "sort=uptime&q=a:2").await;
    assert_eq!(searched, json!(["a:2", 1.0]), "a short list is queried anew");

    site.put(Kind::Target, "web", target("bank")).await;
    let taken = first(&site, &vera, "sort=uptime").await;
    assert_eq!(taken[1], Value::Null, "the figures are another project's");
}

#[tokio::test]
async fn machines_are_sorted_by_usage_and_those_without_it_come_last() {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    let target = json!({"job": "node", "project": "shop", "targets": ["a:1", "b:1", "c:1", "d:1"]});
    site.put(Kind::Target, "machines", target).await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    let targets = json!({"status": "success", "data": {"activeTargets": []}});
    site.cluster.set_response(1, "prometheus", "/api/v1/targets", &targets);
    let busiest = [("cpu", "b:1"), ("memory", "c:1"), ("disk", "d:1")];
    let result = busiest.map(|(part, busy)| {
        busiest.map(|(_, instance)| {
            let free = if instance == busy { "0.25" } else { "0.5" };
            json!({"metric": {"project": "shop", "instance": instance, "watchkeep_part": part},
                   "value": [0, free]})
        })
    });
    let response = json!({"status": "success", "data": {"result": result.concat()}});
    site.cluster.set_response(1, "prometheus", "/api/v1/query", &response);
    let vera = site.cookie("vera").await;

    for (column, busy) in busiest {
        assert_eq!(first(&site, &vera, &format!("sort=-{column}")).await[0], busy, "{column}");
    }
    assert_eq!(first(&site, &vera, "sort=cpu").await[0], "c:1");
}
