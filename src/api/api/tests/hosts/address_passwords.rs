//! Passwords that are written in addresses.

use super::developers::{APPLY, CHANGES, Client, WEBSITES, cluster};
use crate::tests::tenants::MATCHER;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_admission::{
    address_passwords::PasswordMover,
    recipients::{self, Stored, Subject},
};
use watchkeep_model::{Kind, reference::references, spec::RoleName};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::Site;

/// All passwords here begin with it.
const CANARY: &str = "hunter";

async fn assert_hidden(site: &Site) {
    let cookie = site.cookie("admin").await;
    for path in ["export", "history?limit=1000", "audit", "monitors"] {
        let response = site.call(&cookie, "GET", &format!("/api/v1/{path}"), Value::Null).await;
        let text = String::from_utf8_lossy(&response.body);
        assert!(response.status.is_success(), "{path}");
        assert_eq!(text.split([',', '\n']).find(|it| it.contains(CANARY)), None, "{path}");
    }
    let found = site.call(&cookie, "GET", "/api/v1/history?q=hunter", Value::Null).await;
    assert_eq!(found.json()["items"], json!([]));
}

/// The values of the secrets that the objects of a kind use, sorted.
fn passwords(site: &Site, kind: Kind) -> Vec<String> {
    let open = site.state.deps().unwrap().secret_value.clone();
    let state = site.store.state();
    let used = state
        .of(kind)
        .flat_map(|it| references(kind, &it.spec))
        .filter(|it| it.kind == Kind::Secret);
    let mut values: Vec<String> = used.map(|it| open(&it.name).unwrap().expose().clone()).collect();
    values.sort();
    values
}

fn redis(password: &str) -> Value {
    json!([{"kind": "exporter", "name": "cache", "spec": {"program": "redis_exporter", "central": true,
        "environment": {"REDIS_ADDR": format!("redis://app:{password}@db.example:6379")}}}])
}

async fn set_level(site: &Site, level: u32) {
    let meta = json!({"cluster_id": "c", "name": "n", "formed": watchkeep_base::clock::now(), "feature_level": level});
    let row = Change::PutRow(Space::Cluster, "meta".into(), meta.to_string().into());
    site.state.deps().unwrap().write("test", "", Vec::new(), vec![row]).await.unwrap();
}

#[tokio::test]
async fn no_form_keeps_a_password_in_its_address() {
    let site = cluster(true, &["shop", "bank"]).await;
    let operator = Client::new(&site, "ops", RoleName::Operator, &[]).await;
    for [pack, field, scheme] in [
        ["redis", "address", "redis://"],
        ["mongodb", "address", "mongodb://"],
        ["elasticsearch", "address", "https://"],
        ["apache", "address", "http://"],
        ["nginx", "address", "http://"],
        ["postgres", "address", ""],
        ["mysqld", "address", ""],
        ["kafka", "address", ""],
        ["http", "targets", "https://"],
        ["tcp", "targets", ""],
    ] {
        let address = |password| format!("{scheme}app:{password}@db.example:1");
        let form = json!({"values": {field: address("hunter1"), "project": "shop"}});
        let path = format!("/api/v1/packs/{pack}/services");
        let added = operator.call(200, "POST", &path, form).await;
        let path = format!("{path}/{}", added["service"].as_str().unwrap());
        let changed = operator
            .call(200, "PATCH", &path, json!({"values": {field: address("hunter2")}}))
            .await;
        operator.call(200, "PATCH", &path, json!({"values": {"project": "bank"}})).await;
        let form = operator.call(200, "GET", &path, Value::Null).await;
        assert!(!format!("{added}{changed}{form}").contains(CANARY), "{pack}");
        let saved = operator.call(200, "PATCH", &path, json!({"values": form["values"]})).await;
        assert_eq!(saved["index"], Value::Null, "{pack}");
    }
    assert_eq!(passwords(&site, Kind::Exporter).len(), 8);
    assert_hidden(&site).await;
    let all = watchkeep_model::monitor::all(&site.store.state());
    let ids: Vec<_> = all.iter().map(|it| &it.id).collect();
    operator.call(200, "POST", CHANGES, json!({"action": "remove", "monitors": ids})).await;
    assert_eq!(site.store.state().of(Kind::Secret).count(), 0);
}

#[tokio::test]
async fn a_file_is_applied_again_without_a_change_and_a_new_password_is_undone() {
    let site = cluster(true, &[]).await;
    let first = Client::new(&site, "first", RoleName::Operator, &[]).await;
    let second = Client::new(&site, "second", RoleName::Operator, &[]).await;
    first.call(200, "POST", APPLY, redis("hunter%2F1")).await;
    assert_eq!(second.call(200, "POST", APPLY, redis("hunter%2F1")).await["index"], Value::Null);
    let changed = first.call(200, "POST", APPLY, redis("hunter2")).await;
    assert_eq!(passwords(&site, Kind::Exporter), ["hunter2"]);
    first.undo(&changed).await;
    assert_eq!(passwords(&site, Kind::Exporter), ["hunter/1"]);
    // Only who knows the password may send it elsewhere.
    for (password, status) in [("$(cache-password)", 403), ("hunter%2F1", 200)] {
        let moved = redis(password).to_string().replace("db.example", "other.example");
        second.call(status, "POST", APPLY, serde_json::from_str(&moved).unwrap()).await;
    }
    assert_hidden(&site).await;
}

#[tokio::test]
async fn each_website_of_a_developers_list_gets_only_its_own_login() {
    let site = cluster(true, &["shop", "bank"]).await;
    set_level(&site, 7).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    dev.call(200, "POST", WEBSITES, json!({"values": {"targets": "https://first.example/"}})).await;
    let foreign = site.put(Kind::Secret, "one-password", json!({"project": "bank"})).await;
    let target = |name, addresses: &[&str]| json!({"kind": "target", "name": name, "spec": {"job": "blackbox-http", "project": "shop", "targets": addresses}});
    let file = json!([
        target(
            "list",
            &[
                "https://a:hunter1@a.example/",
                "https://b:hunter2@a.example/",
                "https://open.example/"
            ]
        ),
        target("one", &["https://c:hunter3@c.example/", "https://c:hunter3@d.example/"]),
    ]);
    let applied = dev.call(200, "POST", APPLY, file.clone()).await;
    assert_eq!(dev.call(200, "POST", APPLY, file).await["index"], Value::Null);
    assert_eq!(passwords(&site, Kind::Target), ["hunter1", "hunter2", "hunter3"]);
    let state = site.store.state();
    assert_eq!(
        *state.get(Kind::Target, "list").unwrap().spec,
        target("list", &["https://open.example/"])["spec"]
    );
    assert_eq!(
        state.get(Kind::Target, "one").unwrap().spec["check"],
        json!({"status": ["200-299", "300-399"], "basic_auth": {"username": "c", "password_secret": "one-password-2"}})
    );
    assert_eq!(state.get(Kind::Secret, "one-password").unwrap().revision.0, foreign);
    assert_hidden(&site).await;
    dev.undo(&applied).await;
    assert_eq!(site.store.state().of(Kind::Secret).count(), 1);
}

#[tokio::test]
async fn a_stored_password_moves_after_the_upgrade_and_its_revision_can_be_undone() {
    for written in [&["hunter1"][..], &["hunter1", "hunter2"]] {
        let site = cluster(true, &[]).await;
        let operator = Client::new(&site, "ops", RoleName::Operator, &[]).await;
        let deps = site.state.deps().unwrap();
        let mover = PasswordMover { admission: deps.admission.clone(), vault: deps.vault() };
        let mut tried = BTreeSet::new();
        set_level(&site, 7).await;
        let mut applied = Value::Null;
        for password in written {
            applied = operator.call(200, "POST", APPLY, redis(password)).await;
        }
        mover.move_all(&mut tried).await.unwrap();
        assert_eq!(site.store.state().of(Kind::Secret).count(), 0);

        set_level(&site, 8).await;
        mover.move_all(&mut tried).await.unwrap();
        let (last, earlier) = written.split_last().unwrap();
        assert_eq!(passwords(&site, Kind::Exporter), [*last]);
        assert_eq!(operator.call(200, "POST", APPLY, redis(last)).await["index"], Value::Null);
        operator.undo(&applied).await;
        assert_eq!(passwords(&site, Kind::Exporter), earlier);
        assert_hidden(&site).await;
    }
}

#[tokio::test]
async fn a_stored_website_keeps_its_recipients_when_its_old_export_is_applied() {
    let site = cluster(true, &["shop"]).await;
    let operator = Client::new(&site, "ops", RoleName::Operator, &[]).await;
    operator
        .call(200, "POST", WEBSITES, json!({"values": {"targets": "https://first.example/"}}))
        .await;
    site.put(Kind::Channel, "hook", json!({"type": "webhook", "url": "http://hook.example/"}))
        .await;
    let addresses = ["https://a.b:hunter.1@a.example/", "https://a.b:hunter.1@b.example/"];
    let stored = Change::Put {
        kind: Kind::Target,
        name: "old".parse().unwrap(),
        labels: Default::default(),
        spec: json!({"job": "blackbox-http", "project": "shop", "targets": addresses}),
    };
    site.state.deps().unwrap().write("ops", "", Vec::new(), vec![stored]).await.unwrap();
    let all = watchkeep_model::monitor::all(&site.store.state());
    let ids: Vec<_> = all.iter().map(|it| &it.id).collect();
    let choice =
        json!({"action": "notify", "monitors": ids, "recipients": {"first": ["channel/hook"]}});
    operator.call(200, "POST", CHANGES, choice).await;
    let state = site.store.state();
    let file = json!([state.get(Kind::Target, "old"), state.get(Kind::Policy, "who.target.old")]);
    let status = || operator.call(200, "GET", "/api/v1/status", Value::Null);
    assert!(status().await.to_string().contains("watchkeep get target old | watchkeep apply"));
    assert!(!operator.call(200, "POST", APPLY, file.clone()).await.to_string().contains(CANARY));
    assert!(!status().await.to_string().contains("WK-1062"));
    assert_eq!(operator.call(200, "POST", APPLY, file).await["index"], Value::Null);
    let subject = Subject::parse("target/old").unwrap();
    assert!(matches!(recipients::read(&site.store.state(), &subject), Stored::Chosen(_)));
    assert_hidden(&site).await;
}

#[tokio::test]
async fn an_imported_probe_gets_its_password_from_a_secret() {
    let site = cluster(true, &["shop"]).await;
    let admin = Client::new(&site, "root", RoleName::Admin, &[]).await;
    let config = "scrape_configs:
- job_name: pages
  metrics_path: /probe
  params: {module: [http_2xx]}
  static_configs: [{targets: ['https://app:hunter1@a.example/', 'https://b.example/']}]
  relabel_configs:
  - {source_labels: [__address__], target_label: __param_target}
  - {source_labels: [__param_target], target_label: instance}
  - {target_label: __address__, replacement: 'localhost:9115'}
";
    let files =
        [["prometheus.yml", config], ["blackbox.yml", "modules: {http_2xx: {prober: http}}"]];
    let files = files.map(|[name, text]| json!({"file": name, "content": STANDARD.encode(text)}));
    for is_first in [true, false] {
        let done =
            admin.call(200, "POST", "/api/v1/import?project=shop", json!({"files": files})).await;
        assert_eq!(done["index"].is_string(), is_first, "{done}");
        assert!(!done.to_string().contains(CANARY), "{done}");
    }
    assert_eq!(passwords(&site, Kind::Target), ["hunter1"]);
    assert_hidden(&site).await;
}

#[tokio::test]
async fn undoing_a_removal_returns_the_password_or_says_that_it_is_gone() {
    let site = cluster(true, &["shop"]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    let form = json!({"name": "front", "values": {"targets": "https://app:hunter1@a.example/"}});
    dev.call(200, "POST", WEBSITES, form).await;
    for is_swept in [false, true] {
        dev.call(204, "DELETE", &format!("{WEBSITES}/front"), Value::Null).await;
        let removal = site.store.history(None, None, 1).unwrap()[0].revision;
        if is_swept {
            let sweep = Change::DeleteRow(Space::Secret, "front-password".into());
            site.state.deps().unwrap().write("test", "", Vec::new(), vec![sweep]).await.unwrap();
        }
        let path = format!("/api/v1/history/{removal}/revert");
        let undone = dev.call(200, "POST", &path, Value::Null).await;
        assert_eq!(
            undone["warnings"].to_string().contains("without its value"),
            is_swept,
            "{undone}"
        );
        let state = site.store.state();
        let secret = state.get(Kind::Secret, "front-password").unwrap();
        assert_eq!(watchkeep_notify::secret::lacks_value(&site.store, secret), is_swept);
    }
}
