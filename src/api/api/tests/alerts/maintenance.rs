//! Maintenances and dependencies.

use crate::testing::site;
use crate::tests::{
    tenants::{MATCHER, create_token},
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
    let (date, _) = wall_clock::to_local(&wall_clock::zone("").unwrap(), now());
    let weekday = date.strftime("%A").to_string().to_lowercase();
    json!({"title": "Patch night", "project": project, "monitors": ["web:9100"],
        "starts": format!("{date}T00:00"), "duration": "2d", "repeat": {"weekdays": [weekday]}})
}

#[tokio::test]
async fn a_maintenance_is_in_effect_once_alertmanager_has_it_and_recurs_after_an_early_end() {
    let site = seeded().await;
    let olga = site.cookie("olga").await;
    let vera = site.cookie("vera").await;
    site.put(Kind::Maintenance, "patch", weekly(Some("shop"))).await;
    let alert = |n: u8, project: &str| {
        json!({"fingerprint": format!("{n:016x}"), "annotations": {}, "receivers": [],
            "labels": {"alertname": "HostDown", "project": project, "job": "node", "instance": "web:9100"},
            "startsAt": "2026-01-01T00:00:00Z", "updatedAt": "2026-01-01T00:00:00Z",
            "status": {"state": "suppressed", "silencedBy": ["a"], "inhibitedBy": []}})
    };
    site.cluster.component(1, "alertmanager", ProcessState::Ready, None);
    site.cluster.set_response(
        1,
        "alertmanager",
        "/api/v2/alerts",
        &json!([alert(1, "shop"), alert(2, "bank")]),
    );
    site.cluster.set_response(1, "alertmanager", "/api/v2/silences", &json!([]));
    let state = async || {
        let list = site.call(&vera, "GET", LIST, Value::Null).await.json();
        json!([list["items"][0]["state"], list["items"][0]["in_effect"]])
    };
    assert_eq!(state().await, json!(["active", false]));
    let posted: Vec<Value> = silences(&site.store.state(), now())
        .iter()
        .map(|silence| {
            let mut posted = json!(PostableSilence::of(silence, None, now()));
            (posted["id"], posted["status"]) = (json!("a"), json!({"state": "active"}));
            posted
        })
        .collect();
    site.cluster.set_response(1, "alertmanager", "/api/v2/silences", &json!(posted));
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
    let developer = create_token(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    let preview = "/api/v1/maintenances/preview";
    let draft = json!({"spec": weekly(None)});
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
        let items = list["items"].as_array().unwrap().iter();
        let items: Value = items.map(|it| json!([it["name"], it["outside_scope"]])).collect();
        assert_eq!(items, json!([["own", false], ["", true]]));
    }
    let list = site.call(&olga, "GET", "/api/v1/observed/dependencies", Value::Null).await.json();
    assert_eq!(
        list["items"][0]["unmatched"],
        json!(["web:22"]),
        "the shop's cannot name the bank's"
    );
    assert_eq!(list["items"][1]["monitors"][0]["name"], "web:22");
}

/// The shop's `app:80` is behind its `web:9100`, which is behind the bank's `switch:22`.
async fn chained() -> (Site, String) {
    let site = seeded().await;
    for (name, project, address) in [("app", "shop", "app:80"), ("switch", "bank", "switch:22")] {
        let target = json!({"job": "tcp", "project": project, "targets": [address]});
        site.put(Kind::Target, name, target).await;
    }
    site.put(Kind::Dependency, "uplink", json!({"parent": "switch:22", "monitors": ["web:9100"]}))
        .await;
    let own = json!({"project": "shop", "parent": "web:9100", "monitors": ["app:80"]});
    site.put(Kind::Dependency, "own", own).await;
    let developer = create_token(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    (site, developer)
}

#[tokio::test]
async fn a_confined_user_sees_that_their_monitors_are_covered_but_no_details() {
    let (site, developer) = chained().await;
    let get = async |path: &str| site.bearer(&developer, "GET", path, Value::Null).await.json();
    let draft = json!({"spec": weekly(None)});
    let preview =
        site.bearer(&developer, "POST", "/api/v1/maintenances/preview", draft).await.json();
    assert_eq!([&preview["covered"], &preview["behind"]], [2, 1], "{preview}");

    let mut of_bank = weekly(Some("bank"));
    of_bank["monitors"] = json!(["switch:22"]);
    site.put(Kind::Maintenance, "of-bank", of_bank).await;
    assert_eq!(get(LIST).await["items"], json!([]));
    site.put(Kind::Maintenance, "wide", weekly(None)).await;
    let app = get("/api/v1/monitors?q=app:80").await["items"][0].clone();
    assert_eq!(
        (&app["state"], &app["held_back"]),
        (&json!("maintenance"), &json!(["maintenance"]))
    );
    let windows = get(&format!("{LIST}?monitor={}", app["id"].as_str().unwrap())).await;
    assert_eq!(windows["items"][0]["state"], "active", "{windows}");
    let links = get("/api/v1/observed/dependencies").await;
    assert_eq!(links["items"][1]["monitors"][0]["name"], "web:9100", "{links}");
    let shown = json!([app, windows, links]).to_string();
    for hidden in ["wide", "Patch night", "bank", "switch", "uplink", "web:22"] {
        assert!(!shown.contains(hidden), "{hidden}: {shown}");
    }
    assert_eq!(get(&format!("{LIST}?name=wide")).await["items"], json!([]));
}

#[tokio::test]
async fn a_monitor_reports_why_its_alerts_are_held_back() {
    let (site, developer) = chained().await;
    let id = |n: u8| format!("{n:016x}");
    let alert = |n: u8,
                 name: &str,
                 [project, job, instance]: [&str; 3],
                 silences: &[&str],
                 sources: &[u8]| {
        let state = if silences.is_empty() && sources.is_empty() { "active" } else { "suppressed" };
        let sources: Vec<String> = sources.iter().copied().map(id).collect();
        json!({"fingerprint": id(n), "annotations": {}, "receivers": [],
            "labels": {"alertname": name, "project": project, "job": job, "instance": instance},
            "startsAt": "2026-01-01T00:00:00Z", "updatedAt": "2026-01-01T00:00:00Z",
            "status": {"state": state, "silencedBy": silences, "inhibitedBy": sources}})
    };
    let switch = ["bank", "tcp", "switch:22"];
    let web = ["shop", "node", "web:9100"];
    let app = ["shop", "tcp", "app:80"];
    let alerts = json!([
        alert(1, "DependencyDown", switch, &[], &[]),
        alert(2, "PortDown", switch, &[], &[1]),
        alert(3, "HostDown", web, &[], &[1]),
        alert(4, "PortDown", app, &["a"], &[]),
        alert(5, "PortSlow", app, &[], &[3]),
    ]);
    site.cluster.component(1, "alertmanager", ProcessState::Ready, None);
    site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &alerts);
    let own =
        site.bearer(&developer, "GET", "/api/v1/monitors?sort=name", Value::Null).await.json();
    assert_eq!(own["items"][0]["held_back"], json!(["silence", "inhibition"]), "{own}");
    assert_eq!(own["items"][1]["held_back"], json!(["dependency"]), "{own}");
    let vera = site.cookie("vera").await;
    let parent = site.call(&vera, "GET", "/api/v1/monitors?q=switch", Value::Null).await.json();
    assert_eq!(parent["items"][0]["held_back"], json!([]), "its own alert reports it");
}

#[tokio::test]
async fn the_history_of_a_shared_object_names_no_monitor_of_another_project() {
    let (site, developer) = chained().await;
    let olga = site.cookie("olga").await;
    let form = json!({"name": "vault", "values": {"project": "bank"}});
    let created = site.call(&olga, "POST", "/api/v1/packs/job/services", form).await;
    assert!(created.status.is_success(), "{}", created.json());
    let all = site.call(&olga, "GET", "/api/v1/history", Value::Null).await.json();
    assert_eq!(all["items"][0]["why"], "monitors vault");
    let revision = format!("/api/v1/history/{}", all["items"][0]["revision"].as_str().unwrap());
    for (path, has_items) in
        [("/api/v1/history", true), (&revision, true), ("/api/v1/history?q=vault", false)]
    {
        let seen = site.bearer(&developer, "GET", path, Value::Null).await.json();
        assert_eq!(seen["items"][0].is_object(), has_items, "{path}: {seen}");
        assert!(!seen.to_string().contains("vault"), "{path}: {seen}");
    }
}
