//! Dashboards through the API: who sees and changes which, the list, and the built-in ones.

use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::{Kind, spec::RoleName};

fn titles(response: &TestResponse) -> Vec<String> {
    let list = response.json();
    let items = list["items"].as_array().unwrap_or_else(|| panic!("{list}"));
    items.iter().map(|item| item["title"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test]
async fn the_list_has_dashboards_in_scope_shared_ones_and_built_in_ones() {
    let tenants = Tenants::new().await;
    let model = json!({"title": "Night shift", "tags": ["ops"], "panels": [
        {"type": "row", "panels": [{"type": "stat"}]}, {"type": "stat"}]});
    tenants.site.put(Kind::Dashboard, "night", model).await;
    let all = tenants.get("/api/v1/dashboard-list?language=en&limit=2").await;
    assert_eq!(titles(&all), ["Night shift", "of-shop title"]);
    let first = &all.json()["items"][0];
    for (field, value) in [
        ("name", json!("night")),
        ("tags", json!(["ops"])),
        ("panels", json!(2)),
        ("project", json!("")),
        ("built_in", json!(false)),
        ("by", json!("system")),
    ] {
        assert_eq!(first[field], value, "{first}");
    }
    assert_eq!((&all.json()["total"], &all.json()["next"]), (&json!(8), &json!("2")));
    let chinese = tenants.get("/api/v1/dashboard-list?language=zh&q=node_exporter").await;
    assert_eq!(titles(&chinese), ["主机"]);
    let of_bank = tenants.get("/api/v1/dashboard-list?project=bank&language=en&limit=1").await;
    assert_eq!(titles(&of_bank), ["Night shift"], "what is for everybody is in every scope");
    let read = tenants.get("/api/v1/dashboards/night").await;
    assert_eq!((read.status.as_u16(), &read.json()["spec"]["tags"]), (200, &json!(["ops"])));
    // A user whose scope selects no project sees no dashboards at all.
    let nobody = create_token(&tenants.site, "no", RoleName::Viewer, &[r#"project="none""#]).await;
    let none = tenants.site.bearer(&nobody, "GET", "/api/v1/dashboards", Value::Null).await;
    assert_eq!(none.json()["total"], 0);
}

#[tokio::test]
async fn developers_change_their_projects_dashboards_and_operators_the_shared_ones() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let of = |project: &str| json!({"title": "T", "project": project, "panels": []});
    let theirs = named(Kind::Dashboard, CANARY);
    for (name, spec, status) in [
        ("mine", of("shop"), 201),
        ("theirs", of("bank"), 403),
        (theirs.as_str(), of("shop"), 403),
        ("all", of(""), 403),
        ("all", json!({"title": "T"}), 403),
        ("mine", json!({"title": "T"}), 403),
    ] {
        let response = tenants.put(&format!("/api/v1/dashboards/{name}"), spec).await;
        let text = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status, status, "{name}: {text}");
    }
    let vera = site.cookie("vera").await;
    let olga = site.cookie("olga").await;
    for (cookie, status) in [(&vera, 403), (&olga, 201)] {
        let body = json!({"spec": {"title": "T"}});
        let response = site.call(cookie, "PUT", "/api/v1/dashboards/all", body).await;
        assert_eq!(response.status, status);
    }
    // Unknown fields are returned unchanged.
    let unusual = json!({"title": "T", "x-own": [1.5, null, {"": "é"}], "panels": [{"type": "unknown", "a": -7}]});
    let created =
        site.call(&olga, "PUT", "/api/v1/dashboards/odd", json!({ "spec": unusual })).await;
    assert_eq!(created.json()["spec"], unusual);
}

#[tokio::test]
async fn built_in_dashboards_are_read_in_both_languages_and_cannot_be_changed() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let path = "/api/v1/dashboards/built-in/machines";
    let get = async |query: &str| {
        site.call(&olga, "GET", &format!("{path}{query}"), Value::Null).await.json()
    };
    let en = get("?language=en").await;
    let zh = get("?language=zh").await;
    assert_eq!((&en["title"], &zh["title"]), (&json!("Machines"), &json!("主机")));
    assert_eq!(en["spec"]["title"], "Machines");
    let chosen = json!({"language": "zh"});
    let set = site.call(&olga, "PUT", "/api/v1/session/language", chosen).await;
    assert!(set.status.is_success());
    assert_eq!(get("").await, zh, "the language of the account");
    let bad = site.call(&olga, "GET", &format!("{path}?language=fr"), Value::Null).await;
    let put = site.call(&olga, "PUT", path, json!({"spec": en["spec"]})).await;
    let none = site.call(&olga, "GET", "/api/v1/dashboards/built-in/x", Value::Null).await;
    assert_eq!([bad.status.as_u16(), put.status.as_u16(), none.status.as_u16()], [400, 405, 404]);
    let copy = json!({"spec": en["spec"]});
    let copied = site.call(&olga, "PUT", "/api/v1/dashboards/machines", copy).await;
    assert_eq!(copied.status, 201, "{}", String::from_utf8_lossy(&copied.body));
}

#[tokio::test]
async fn an_import_reports_which_panels_can_be_drawn() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let export = json!({"dashboard": {"title": "Orders", "panels": [
        {"id": 1, "type": "stat", "title": "a"}, {"id": 2, "type": "geomap", "title": "b"}]}});
    let path = "/api/v1/import";
    let response = site.call(&olga, "POST", path, export.clone()).await.json();
    let file = &response["files"][0];
    assert_eq!((&file["kind"], &file["problems"]), (&json!("dashboard"), &json!([])), "{response}");
    let object = &file["objects"][0];
    assert_eq!((&object["name"], &object["action"]), (&json!("orders"), &json!("create")));
    let drawn = json!({"id": 1, "title": "a", "type": "stat", "drawn": true});
    assert_eq!(object["panels"][0], drawn);
    assert_eq!(object["panels"][1]["drawn"], false);
    assert!(object["panels"][1]["reason"].as_str().unwrap().contains("geomap"));
    assert!(site.store.state().get(Kind::Dashboard, "orders").is_some());
    // Replacing it with other panels needs a confirmed plan.
    let changed = json!({"title": "Orders", "panels": []});
    assert_eq!(site.call(&olga, "POST", path, changed).await.status, 409);
}
