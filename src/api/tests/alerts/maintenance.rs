//! Maintenances and dependencies.

use crate::testing::site;
use crate::tests::{
    tenants::{MATCHER, made_token},
    *,
};
use serde_json::json;
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, observed::ProcessState, spec::RoleName, wall_clock};
use watchkeep_silence::{maintenance::silences, remote::PostableSilence};
use watchkeep_web::testing::site::Site;

const LIST: &str = "/api/v1/observed/maintenances";

/// The shop's machine `web:9100`, and the bank's probe of it.
async fn seeded() -> Site {
    let site = site().await;
    for (project, job, address) in [("shop", "node", "web:9100"), ("bank", "tcp", "web:22")] {
        site.put(Kind::Project, project, json!({})).await;
        let target = json!({"job": job, "project": project, "targets": [address]});
        site.put(Kind::Target, project, target).await;
    }
    site
}

/// Open from now on, and again in a week.
fn weekly(project: Option<&str>) -> Value {
    let (date, _) = wall_clock::shown(&wall_clock::zone("").unwrap(), now());
    let weekday = date.strftime("%A").to_string().to_lowercase();
    json!({"title": "Patch night", "project": project, "monitors": ["web:9100"],
        "starts": format!("{date}T00:00"), "duration": "2d", "repeat": {"weekdays": [weekday]}})
}

#[tokio::test]
async fn a_maintenance_is_in_effect_once_alertmanager_has_it_and_recurs_after_an_early_end() {
    let site = seeded().await;
    let (olga, vera) = (site.cookie("olga").await, site.cookie("vera").await);
    site.put(Kind::Maintenance, "patch", weekly(Some("shop"))).await;
    let alert = |n: u8, project: &str| {
        json!({"fingerprint": format!("{n:016x}"), "annotations": {}, "receivers": [],
            "labels": {"alertname": "HostDown", "project": project, "job": "node", "instance": "web:9100"},
            "startsAt": "2026-01-01T00:00:00Z", "updatedAt": "2026-01-01T00:00:00Z",
            "status": {"state": "suppressed", "silencedBy": ["a"], "inhibitedBy": []}})
    };
    site.cluster.component(1, "alertmanager", ProcessState::Ready, None);
    site.cluster.answer(
        1,
        "alertmanager",
        "/api/v2/alerts",
        &json!([alert(1, "shop"), alert(2, "bank")]),
    );
    site.cluster.answer(1, "alertmanager", "/api/v2/silences", &json!([]));
    let state = async || {
        let list = site.call(&vera, "GET", LIST, Value::Null).await.json();
        json!([list["items"][0]["state"], list["items"][0]["in_effect"]])
    };
    assert_eq!(state().await, json!(["active", false]));
    let held: Vec<Value> = silences(&site.store.state(), now())
        .iter()
        .map(|silence| {
            let mut held = json!(PostableSilence::of(silence, None, now()));
            (held["id"], held["status"]) = (json!("a"), json!({"state": "active"}));
            held
        })
        .collect();
    site.cluster.answer(1, "alertmanager", "/api/v2/silences", &json!(held));
    assert_eq!(state().await, json!(["active", true]));
    let alerts = site.call(&vera, "GET", "/api/v1/alerts?sort=project", Value::Null).await.json();
    assert_eq!(alerts["items"][0]["maintenance"], Value::Null, "the bank's");
    assert_eq!(alerts["items"][1]["maintenance"]["title"], "Patch night");

    let end = "/api/v1/maintenances/patch/end";
    assert_eq!(site.call(&vera, "POST", end, Value::Null).await.status, StatusCode::FORBIDDEN);
    for _ in 0..2 {
        assert_eq!(site.call(&olga, "POST", end, Value::Null).await.status, StatusCode::NO_CONTENT);
    }
    assert_eq!(state().await, json!(["scheduled", false]));
    let object = site.call(&vera, "GET", "/api/v1/maintenances/patch", Value::Null).await.json();
    assert_eq!(object["spec"]["ended_early"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn only_an_operator_for_all_projects_maintains_or_links_across_them() {
    let site = seeded().await;
    let olga = site.cookie("olga").await;
    let developer = made_token(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    let (preview, draft) = ("/api/v1/maintenances/preview", json!({"spec": weekly(None)}));
    let wide = site.call(&olga, "POST", preview, draft.clone()).await.json();
    assert_eq!((&wide["project"], &wide["covered"]), (&Value::Null, &json!(2)), "{wide}");
    assert_eq!(wide["windows"].as_array().unwrap().len(), 3);
    let own = site.bearer(&developer, "POST", preview, draft).await.json();
    assert_eq!((&own["project"], &own["covered"]), (&json!("shop"), &json!(1)), "{own}");

    let link = |project| json!({"project": project, "parent": "web:9100", "monitors": ["web:22"]});
    for (project, is_allowed) in [(None, false), (Some("bank"), false), (Some("shop"), true)] {
        for (kind, spec) in [("maintenance", weekly(project)), ("dependency", link(project))] {
            let batch = json!([{"kind": kind, "name": "own", "spec": spec}]);
            let response = site.bearer(&developer, "POST", "/api/v1/apply", batch).await;
            assert_eq!(response.status.is_success(), is_allowed, "{kind} of {project:?}");
        }
    }
    site.put(Kind::Maintenance, "wide", weekly(None)).await;
    site.put(Kind::Dependency, "wide", link(None)).await;
    for path in [LIST, "/api/v1/observed/dependencies"] {
        let list = site.bearer(&developer, "GET", path, Value::Null).await.json();
        assert_eq!(list["items"].as_array().unwrap().len(), 1, "{list}");
    }
    let list = site.call(&olga, "GET", "/api/v1/observed/dependencies", Value::Null).await.json();
    assert_eq!(
        list["items"][0]["unmatched"],
        json!(["web:22"]),
        "the shop's cannot name the bank's"
    );
    assert_eq!(list["items"][1]["monitors"][0]["name"], "web:22");
}
