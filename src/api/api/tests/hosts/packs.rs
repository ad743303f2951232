//! Packs through the API: one call monitors something, one call stops it.

use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

const SERVICES: &str = "/api/v1/packs/mysqld/services";
const PASSWORD_OF_DB: &str = "hunter-2-of-db";

fn form(host: &str) -> Value {
    json!({"values": {"hosts": host}, "secrets": {"password": PASSWORD_OF_DB}})
}

async fn add_hosts(site: &Site) {
    for n in 1..=2 {
        let spec = json!({"agent": n.to_string().repeat(32), "address": format!("10.0.0.{n}")});
        site.put(Kind::Host, &format!("db-{n}"), spec).await;
    }
}

/// The objects that packs have declared, with their labels `pack` and `service`.
fn declared(site: &Site) -> Vec<String> {
    let state = site.store.state();
    let all = Kind::ALL.iter().flat_map(|kind| state.of(*kind));
    let ours = all.filter_map(|it| {
        let service = it.labels.get("service").map_or("", String::as_str);
        Some(format!("{} {} {service}", it.key(), it.labels.get("pack")?))
    });
    let mut ours: Vec<String> = ours.collect();
    ours.sort();
    ours
}

fn text(response: &TestResponse) -> String {
    String::from_utf8_lossy(&response.body).into_owned()
}

#[tokio::test]
async fn one_call_declares_all_objects_of_a_service_and_another_removes_them() {
    let site = site().await;
    add_hosts(&site).await;
    let olga = site.cookie("olga").await;
    let dry_run = site.call(&olga, "POST", &format!("{SERVICES}?dry_run=true"), form("db-1")).await;
    assert_eq!(dry_run.status, StatusCode::OK, "{}", text(&dry_run));
    assert_eq!(dry_run.json()["changes"].as_array().unwrap().len(), 4);
    assert_eq!(declared(&site), [""; 0], "a dry run writes nothing");

    let created = site.call(&olga, "POST", SERVICES, form("db-1")).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    assert_eq!(created.json()["service"], "mysqld-db-1");
    assert!(!text(&created).contains(PASSWORD_OF_DB));
    let first =
        ["exporter/mysqld-db-1 mysqld mysqld-db-1", "secret/mysqld-db-1 mysqld mysqld-db-1"];
    let shared = ["dashboard/mysqld mysqld ", "rule-group/mysqld mysqld "];
    assert_eq!(declared(&site), [shared[0], first[0], shared[1], first[1]]);
    let value = site.store.row(Space::Secret, b"mysqld-db-1").unwrap();
    assert!(value.is_some(), "the password came with it");

    let again = site.call(&olga, "POST", SERVICES, form("db-1")).await;
    assert_eq!(again.status, StatusCode::CONFLICT, "{}", text(&again));
    let second = site.call(&olga, "POST", SERVICES, form("db-2")).await;
    assert_eq!(second.status, StatusCode::OK, "{}", text(&second));
    assert_eq!(declared(&site).len(), 6, "what they share is there once");

    let vera = site.cookie("vera").await;
    let list = site.call(&vera, "GET", "/api/v1/packs?language=zh", Value::Null).await;
    assert!(!text(&list).contains(PASSWORD_OF_DB));
    let list = list.json();
    let mysql = list.as_array().unwrap().iter().find(|pack| pack["name"] == "mysqld").unwrap();
    let service = json!({"name": "mysqld-db-1", "title": "", "objects": ["exporter/mysqld-db-1", "secret/mysqld-db-1"]});
    assert_eq!(
        (&mysql["title"], &mysql["program"]),
        (&json!("MySQL 和 MariaDB"), &json!("mysqld_exporter"))
    );
    let mut first_service = mysql["services"][0].clone();
    first_service["objects"].as_array_mut().unwrap().sort_by_key(Value::to_string);
    assert_eq!(first_service, service);

    for (name, n_removed, n_left) in [("mysqld-db-1", 2, 4), ("mysqld-db-2", 4, 0)] {
        let path = format!("{SERVICES}/{name}");
        let dry = format!("{path}?dry_run=true");
        let dry_run = site.call(&olga, "DELETE", &dry, Value::Null).await;
        assert_eq!(dry_run.status, StatusCode::OK, "{}", text(&dry_run));
        assert_eq!(dry_run.json()["changes"].as_array().unwrap().len(), n_removed, "{name}");
        let gone = site.call(&olga, "DELETE", &path, Value::Null).await;
        assert_eq!(gone.status, StatusCode::NO_CONTENT, "{}", text(&gone));
        assert_eq!(declared(&site).len(), n_left, "{name}");
        let none = site.call(&olga, "DELETE", &path, Value::Null).await;
        assert_eq!(none.status, StatusCode::NOT_FOUND);
    }
}

#[tokio::test]
async fn an_edit_keeps_the_password_unless_it_sets_one_and_never_shows_it() {
    let site = site().await;
    add_hosts(&site).await;
    let olga = site.cookie("olga").await;
    let vera = site.cookie("vera").await;
    assert_eq!(site.call(&olga, "POST", SERVICES, form("db-1")).await.status, StatusCode::OK);
    let path = format!("{SERVICES}/mysqld-db-1");
    let password = || site.store.row(Space::Secret, b"mysqld-db-1").unwrap();
    let first = password();

    let rename = json!({"title": "订单库"});
    let refused = site.call(&vera, "PATCH", &path, rename.clone()).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN, "{}", text(&refused));
    let renamed = site.call(&olga, "PATCH", &path, rename).await;
    assert_eq!(renamed.status, StatusCode::OK, "{}", text(&renamed));
    assert_eq!(password(), first);
    let service = site.call(&vera, "GET", &path, Value::Null).await;
    assert!(!text(&service).contains(PASSWORD_OF_DB));
    assert_eq!(service.json()["title"], "订单库");
    assert_eq!(service.json()["sealed"], json!(["password"]));

    let change = json!({"secrets": {"password": "another-one"}});
    let refused = site.call(&vera, "PATCH", &path, change.clone()).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN, "{}", text(&refused));
    assert_eq!(password(), first);
    let changed = site.call(&olga, "PATCH", &path, change).await;
    assert_eq!(changed.status, StatusCode::OK, "{}", text(&changed));
    assert_ne!(password(), first);
}

#[tokio::test]
async fn shared_objects_keep_manual_edits_and_stay_while_they_are_referred_to() {
    let site = site().await;
    add_hosts(&site).await;
    let olga = site.cookie("olga").await;
    assert_eq!(site.call(&olga, "POST", SERVICES, form("db-1")).await.status, StatusCode::OK);
    let path = "/api/v1/rule-groups/mysqld";
    let mut group = site.call(&olga, "GET", path, Value::Null).await.json();
    group["spec"]["rules"].as_array_mut().unwrap().truncate(1);
    let body = json!({"labels": group["labels"], "spec": group["spec"]});
    assert!(site.call(&olga, "PUT", path, body).await.status.is_success());
    let test = json!({"rule_groups": ["mysqld"], "tests": [{}]});
    site.put(Kind::RuleTest, "own", test).await;

    assert_eq!(site.call(&olga, "POST", SERVICES, form("db-2")).await.status, StatusCode::OK);
    let rules = |site: &Site| {
        let state = site.store.state();
        state.get(Kind::RuleGroup, "mysqld").map(|it| it.spec["rules"].as_array().unwrap().len())
    };
    assert_eq!(rules(&site), Some(1));
    for name in ["mysqld-db-1", "mysqld-db-2"] {
        let gone = site.call(&olga, "DELETE", &format!("{SERVICES}/{name}"), Value::Null).await;
        assert_eq!(gone.status, StatusCode::NO_CONTENT, "{}", text(&gone));
    }
    assert_eq!(declared(&site), ["rule-group/mysqld mysqld "], "a test refers to it");
}

#[tokio::test]
async fn an_invalid_form_is_refused_field_by_field() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let invalid = json!({"values": {"hosts": "db-1", "password": PASSWORD_OF_DB, "x": "y"}});
    let refused = site.call(&olga, "POST", SERVICES, invalid).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    let problem = refused.json();
    let paths = problem["errors"].as_array().unwrap().iter().map(|it| it["path"].clone());
    assert_eq!(paths.collect::<Vec<_>>(), ["values/password", "values/x"]);
    let malformed = json!({"values": {"hosts": 7}, "secrets": {"password": PASSWORD_OF_DB}});
    let named = json!({"name": "NO NAME", "values": {"hosts": "a"}, "secrets": {"password": "x"}});
    let none = "/api/v1/packs/none/services";
    for (path, body, status) in
        [(SERVICES, malformed, 400), (SERVICES, named, 422), (none, form("a"), 404)]
    {
        let response = site.call(&olga, "POST", path, body).await;
        assert_eq!(response.status, status, "{}", text(&response));
        assert!(!text(&response).contains(PASSWORD_OF_DB));
    }
    assert!(!text(&refused).contains(PASSWORD_OF_DB));
    assert_eq!(declared(&site), [""; 0]);
}

#[tokio::test]
async fn services_need_an_operator_and_a_freed_name_can_be_reused() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let vera = site.cookie("vera").await;
    assert_eq!(
        site.call(&vera, "POST", SERVICES, form("db-1")).await.status,
        StatusCode::FORBIDDEN
    );
    let confined = site.bearer(&tenants.developer, "POST", SERVICES, form("db-1")).await;
    assert_eq!(confined.status, StatusCode::FORBIDDEN, "{}", text(&confined));
    assert!(text(&confined).contains("operator for all projects"), "{}", text(&confined));

    add_hosts(site).await;
    let olga = site.cookie("olga").await;
    let other = create_token(site, "op", RoleName::Operator, &[]).await;
    assert_eq!(site.call(&olga, "POST", SERVICES, form("db-1")).await.status, StatusCode::OK);
    let path = format!("{SERVICES}/mysqld-db-1");
    let foreign = site.bearer(&tenants.developer, "DELETE", &path, Value::Null).await;
    assert!([403, 404].contains(&foreign.status.as_u16()), "{}", text(&foreign));
    assert_eq!(site.call(&olga, "DELETE", &path, Value::Null).await.status, StatusCode::NO_CONTENT);
    // The value of the deleted secret may still be there.
    let reused = site.bearer(&other, "POST", SERVICES, form("db-1")).await;
    assert_eq!(reused.status, StatusCode::OK, "{}", text(&reused));
}

#[tokio::test]
async fn a_host_that_does_not_exist_is_refused_by_name() {
    let site = site().await;
    add_hosts(&site).await;
    let olga = site.cookie("olga").await;
    for path in [SERVICES.to_owned(), format!("{SERVICES}?dry_run=true")] {
        let refused = site.call(&olga, "POST", &path, form("db-1, db-9")).await;
        assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY, "{}", text(&refused));
        let errors = refused.json()["errors"].clone();
        assert_eq!(errors.as_array().unwrap().len(), 1, "{errors}");
        assert_eq!(errors[0]["code"], "WK-1010");
        assert!(errors[0]["message"].as_str().unwrap().contains("no host `db-9`"), "{errors}");
    }
    assert_eq!(declared(&site), [""; 0]);
}

#[tokio::test]
async fn the_pack_for_machines_adds_and_removes_its_inhibition() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let path = "/api/v1/packs/node/services";
    let created = site.call(&olga, "POST", path, json!({})).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    assert_eq!(
        declared(&site),
        [
            "inhibition/node-disk-full node ",
            "inhibition/node-host-down node ",
            "rule-group/node node node"
        ]
    );
    for path in [path.to_owned(), format!("{path}?dry_run=true")] {
        let again = site.call(&olga, "POST", &path, json!({"name": "web-3"})).await;
        assert_eq!(again.status, StatusCode::CONFLICT);
        assert!(text(&again).contains("add a threshold"), "{}", text(&again));
    }
    site.call(&olga, "DELETE", &format!("{path}/node"), Value::Null).await;
    assert_eq!(declared(&site), [""; 0]);
}

#[tokio::test]
async fn only_its_own_project_may_use_the_login_of_a_website() {
    let tenants = Tenants::new().await;
    let olga = tenants.site.cookie("olga").await;
    for project in ["shop", "bank"] {
        let values = json!({"targets": format!("https://{project}.example/"), "project": project, "user": "ann"});
        let form =
            json!({"name": project, "values": values, "secrets": {"password": PASSWORD_OF_DB}});
        let created = tenants.site.call(&olga, "POST", "/api/v1/packs/http/services", form).await;
        assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
        assert!(!text(&created).contains(PASSWORD_OF_DB));
    }
    let operator = create_token(&tenants.site, "op", RoleName::Operator, &[MATCHER]).await;
    for (secret, is_allowed) in [("shop-password", true), ("bank-password", false)] {
        let login = json!({"username": "ann", "password_secret": secret});
        let spec = json!({"job": "blackbox-http", "project": "shop", "targets": ["https://new.example/"],
            "check": {"basic_auth": login}});
        let response = tenants
            .site
            .bearer(&operator, "PUT", "/api/v1/targets/shop", json!({"spec": spec}))
            .await;
        assert_eq!(response.status.is_success(), is_allowed, "{}", text(&response));
    }
}

#[tokio::test]
async fn a_monitor_that_moved_to_the_nodes_keeps_the_project_of_its_deleted_host() {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    let host = Change::Put {
        kind: Kind::Host,
        name: "db-1".parse().unwrap(),
        labels: [("project".to_owned(), "shop".to_owned())].into(),
        spec: json!({"agent": "1".repeat(32), "address": "10.0.0.1"}),
    };
    site.state.deps().unwrap().write("system", "seed", Vec::new(), vec![host]).await.unwrap();
    let olga = site.cookie("olga").await;
    let service = format!("{SERVICES}/mysqld-db-1");
    for (method, path, body) in [
        ("POST", SERVICES, form("db-1")),
        (
            "PATCH",
            service.as_str(),
            json!({"values": {"central": "true", "address": "10.0.0.1:3306"}}),
        ),
        ("DELETE", "/api/v1/hosts/db-1", Value::Null),
        ("PATCH", service.as_str(), json!({"values": {"user": "ann"}})),
    ] {
        let response = site.call(&olga, method, path, body).await;
        assert!(response.status.is_success(), "{}", text(&response));
        let all = watchkeep_model::monitor::all(&site.store.state());
        let monitor = all.iter().find(|it| it.id == "exporter:mysqld-db-1:db-1").unwrap();
        assert_eq!(monitor.label("project"), "shop", "{method} {path}");
    }
}

fn remote(address: &str, password: &str) -> Value {
    json!({"values": {"address": address}, "secrets": {"password": password}, "try_login": true})
}

#[tokio::test]
async fn an_address_that_no_host_has_is_tried_from_the_nodes() {
    let site = site().await;
    site.register_member().await;
    add_hosts(&site).await;
    let olga = site.cookie("olga").await;
    let path = format!("{SERVICES}?dry_run=true");
    for (address, password, expected) in [
        ("10.0.0.2:3306", PASSWORD, json!(["mysqld-db-2", null])),
        ("10.0.0.9:3306", PASSWORD, json!(["mysqld-10.0.0.9-3306", "up"])),
        ("10.0.0.9:3306", "wrong", json!(["mysqld-10.0.0.9-3306", "failed"])),
        ("10.9.8.7:3306", PASSWORD, json!(["mysqld-10.9.8.7-3306", "untried"])),
    ] {
        let body = site.call(&olga, "POST", &path, remote(address, password)).await.json();
        assert_eq!(json!([body["service"], body["logins"][0]["finding"]]), expected, "{body}");
    }
    assert_eq!(declared(&site), [""; 0]);
    for (user, sees_nodes) in [("olga", true), ("vera", false)] {
        let list = site.call(&site.cookie(user).await, "GET", "/api/v1/packs", Value::Null).await;
        assert_eq!(text(&list).contains("'@'10.9.8.7'"), sees_nodes, "{user}");
    }
}

#[tokio::test]
async fn a_login_is_tried_only_for_a_client_that_could_save_it() {
    let site = Tenants::new().await.site;
    site.register_member().await;
    let confined = create_token(&site, "shop-op", RoleName::Operator, &[MATCHER]).await;
    let mut form = remote("10.0.0.9:3306", PASSWORD);
    let olga = site.cookie("olga").await;
    assert_eq!(site.call(&olga, "POST", SERVICES, form.clone()).await.status, StatusCode::OK);
    (form["name"], form["values"]["project"]) = (json!("own"), json!("shop"));
    let refused = site.bearer(&confined, "POST", &format!("{SERVICES}?dry_run=true"), form).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN, "{}", text(&refused));

    let path = format!("{SERVICES}/mysqld-10.0.0.9-3306?dry_run=true");
    let change = json!({"values": {"address": "10.0.0.8:3306"}, "try_login": true});
    let other = create_token(&site, "op", RoleName::Operator, &[]).await;
    let refused = site.bearer(&other, "PATCH", &path, change.clone()).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN, "{}", text(&refused));
    let tried = site.call(&olga, "PATCH", &path, change).await;
    assert_eq!(tried.json()["logins"][0]["finding"], "up", "{}", text(&tried));
}
