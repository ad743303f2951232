//! Developers manage the websites and metrics endpoints of their projects, without an operator.

use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_admission::pack_alerts::Keeper;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_web::testing::site::*;

pub(super) const WEBSITES: &str = "/api/v1/packs/http/services";
pub(super) const APPLY: &str = "/api/v1/apply";
pub(super) const CHANGES: &str = "/api/v1/monitor-changes";
const TRIAL: &str = "/api/v1/websites/trial";

pub(super) struct Client<'s> {
    site: &'s Site,
    token: String,
}

impl<'s> Client<'s> {
    pub(super) async fn new(site: &'s Site, name: &str, role: RoleName, scope: &[&str]) -> Self {
        Self { site, token: create_token(site, name, role, scope).await }
    }

    pub(super) async fn call(&self, status: u16, method: &str, path: &str, body: Value) -> Value {
        let response = self.site.bearer(&self.token, method, path, body).await;
        let text = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status, status, "{method} {path}: {text}");
        serde_json::from_str(&text).unwrap_or_default()
    }

    pub(super) async fn undo(&self, applied: &Value) {
        let path = format!("/api/v1/history/{}/revert", applied["index"].as_str().unwrap());
        self.call(200, "POST", &path, Value::Null).await;
    }

    pub(super) async fn first_monitor(&self) -> Value {
        self.call(200, "GET", "/api/v1/monitors", Value::Null).await["items"][0].clone()
    }

    /// The invalid CA ends a trial after its authorization, before it connects. Returns the first error's path.
    async fn trial_error(&self, address: &str) -> Value {
        let trial = json!({"address": address, "ca": "no certificate"});
        self.call(422, "POST", TRIAL, trial).await["errors"][0]["path"].clone()
    }
}

pub(super) async fn cluster(is_on: bool, projects: &[&str]) -> Site {
    let site = site().await;
    site.put(Kind::Settings, "default", json!({"developers_edit_targets": is_on})).await;
    for project in projects {
        site.put(Kind::Project, project, json!({})).await;
    }
    site
}

fn website(name: &str) -> Value {
    json!({"name": name, "values": {"targets": format!("https://{name}.example/")}})
}

fn endpoint(project: &str, address: &str) -> Value {
    let spec = json!({"job": "app", "project": project, "targets": [address]});
    json!([{"kind": "scrape-job", "name": "app", "spec": {}}, {"kind": "target", "name": "api", "spec": spec}])
}

#[tokio::test]
async fn the_first_website_is_tried_added_edited_and_removed() {
    for (projects, scope) in [(vec!["shop", "bank"], vec![MATCHER]), (vec![], vec![])] {
        let site = cluster(true, &projects).await;
        let dev = Client::new(&site, "dev", RoleName::Developer, &scope).await;
        assert_eq!(dev.trial_error("https://front.example/").await, "ca");
        let mut form = website("front");
        form["values"]["user"] = "ann".into();
        form["secrets"] = json!({"password": "first-password"});
        dev.call(200, "POST", &format!("{WEBSITES}?dry_run=true"), form.clone()).await;
        dev.call(200, "POST", WEBSITES, form).await;
        assert_eq!(dev.first_monitor().await["down_alerts"], json!(["WebsiteDown"]));

        let colleague = Client::new(&site, "colleague", RoleName::Developer, &scope).await;
        let path = format!("{WEBSITES}/front");
        colleague.call(200, "PATCH", &path, json!({"title": "Shop front"})).await;
        colleague.call(200, "PATCH", &path, json!({"secrets": {"password": "another-one"}})).await;
        assert_eq!(dev.first_monitor().await["title"], "Shop front");
        dev.call(204, "DELETE", &path, Value::Null).await;
        assert!(site.store.state().get(Kind::Secret, "front-password").is_none());
        dev.call(200, "POST", WEBSITES, website("next")).await;
    }
}

#[tokio::test]
async fn the_first_endpoint_gets_an_alert() {
    let site = cluster(true, &["shop"]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    dev.call(200, "POST", APPLY, endpoint("shop", "api.example:8080")).await;
    Keeper(site.state.deps().unwrap().admission.clone()).reconcile().await.unwrap();
    assert_eq!(dev.first_monitor().await["down_alerts"][0], "EndpointDown");
    dev.call(200, "POST", APPLY, endpoint("shop", "api.example:8081")).await;
    dev.call(204, "DELETE", "/api/v1/targets/api", Value::Null).await;
}

#[tokio::test]
async fn edits_are_undone_newest_first() {
    let site = cluster(true, &["shop"]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[]).await;
    dev.call(200, "POST", APPLY, endpoint("shop", "a:1")).await;
    let first = dev.call(200, "POST", APPLY, endpoint("shop", "b:1")).await;
    let second = dev.call(200, "POST", APPLY, endpoint("shop", "c:1")).await;
    dev.undo(&second).await;
    dev.undo(&first).await;
    assert_eq!(dev.first_monitor().await["address"], "a:1");
}

#[tokio::test]
async fn undoing_a_first_monitor_leaves_the_shared_objects() {
    let site = cluster(true, &[]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[]).await;
    let added = dev.call(200, "POST", WEBSITES, website("front")).await;
    let path = format!("/api/v1/history/{}", added["index"].as_str().unwrap());
    let changes = dev.call(200, "GET", &path, Value::Null).await;
    for change in changes["items"].as_array().unwrap() {
        assert_eq!(change["may_revert"], change["kind"] == "target", "{change}");
    }
    let rules = format!("{path}/revert?kind=rule-group&name=blackbox-http");
    dev.call(403, "POST", &rules, Value::Null).await;
    dev.call(200, "POST", &format!("{path}/revert"), Value::Null).await;
    assert!(site.store.state().get(Kind::Target, "front").is_none());
    assert!(site.store.state().get(Kind::RuleGroup, "blackbox-http").is_some());
}

#[tokio::test]
async fn the_guards_of_a_confined_operator_hold() {
    let site = cluster(true, &["shop", "bank"]).await;
    site.put(Kind::ScrapeJob, "app", json!({})).await;
    let ledger = json!({"job": "app", "project": "bank", "targets": ["ledger.example:80"]});
    site.put(Kind::Target, "ledger", ledger).await;
    let confined = Client::new(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    let unconfined = Client::new(&site, "all", RoleName::Developer, &[]).await;
    for dev in [&confined, &unconfined] {
        let mut redirected = endpoint("shop", "api.example:80");
        redirected[1]["spec"]["labels"] = json!({"__address__": "ledger.example:80"});
        for batch in [endpoint("shop", "localhost:9090"), redirected] {
            assert_eq!(dev.call(422, "POST", APPLY, batch).await["errors"][0]["code"], "WK-1028");
        }
        assert_ne!(dev.trial_error("http://localhost:9090/").await, "ca");
        let job = json!({"kind": "scrape-job", "name": "own", "spec": {"metrics_path": "/x"}});
        let project = json!({"kind": "project", "name": "default", "spec": {"system": "bank"}});
        for document in [job, project] {
            dev.call(403, "POST", APPLY, json!([document])).await;
        }
        dev.call(403, "POST", "/api/v1/packs/node/services", json!({})).await;
    }
    confined.call(403, "POST", APPLY, endpoint("bank", "api.example:80")).await;
    let taken = confined.call(422, "POST", APPLY, endpoint("shop", "ledger.example:80")).await;
    assert_eq!(taken["errors"][0]["code"], "WK-1029");

    site.put(Kind::ScrapeJob, "blackbox-http", json!({"proxy_url": "http://bank.example"})).await;
    assert_ne!(confined.trial_error("https://front.example/").await, "ca", "the job was changed");
}

#[tokio::test]
async fn without_the_setting_targets_need_an_operator() {
    let site = cluster(false, &["shop"]).await;
    let operator = Client::new(&site, "op", RoleName::Operator, &[MATCHER]).await;
    operator.call(403, "POST", WEBSITES, website("front")).await;
    let global = Client::new(&site, "global", RoleName::Operator, &[]).await;
    global.call(200, "POST", WEBSITES, website("front")).await;
    let path = format!("{WEBSITES}/front");
    for (name, scope) in [("dev", vec![MATCHER]), ("all", vec![])] {
        let dev = Client::new(&site, name, RoleName::Developer, &scope).await;
        dev.call(403, "POST", WEBSITES, website("next")).await;
        dev.call(403, "POST", TRIAL, json!({})).await;
        dev.call(403, "POST", APPLY, endpoint("shop", "api.example:80")).await;
        dev.call(403, "POST", APPLY, json!([{"kind": "project", "name": "default", "spec": {}}]))
            .await;
        dev.call(403, "PATCH", &path, json!({"title": "Mine"})).await;
        dev.call(403, "DELETE", &path, Value::Null).await;
        dev.call(200, "POST", "/api/v1/packs/job/services", json!({"name": name})).await;
    }
}

#[tokio::test]
async fn a_developer_pauses_only_their_own_monitors() {
    let site = cluster(false, &["shop", "bank"]).await;
    for project in ["shop", "bank"] {
        site.put(Kind::Job, project, json!({"project": project, "schedule": "1d"})).await;
    }
    let dev = Client::new(&site, "dev", RoleName::Developer, &[MATCHER]).await;
    dev.call(
        404,
        "POST",
        CHANGES,
        json!({"action": "pause", "monitors": ["job:shop", "job:bank"]}),
    )
    .await;
    assert_eq!(site.store.state().of(Kind::Pause).count(), 0);
    for (action, state) in [("pause", "paused"), ("resume", "unknown")] {
        dev.call(200, "POST", CHANGES, json!({"action": action, "monitors": ["job:shop"]})).await;
        assert_eq!(dev.first_monitor().await["state"], state);
    }
}

#[tokio::test]
async fn a_viewer_neither_pauses_nor_resumes() {
    let site = cluster(true, &["shop"]).await;
    site.put(Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})).await;
    let viewer = Client::new(&site, "viewer", RoleName::Viewer, &[]).await;
    let op = Client::new(&site, "op", RoleName::Operator, &[]).await;
    for (action, before) in [("pause", "unknown"), ("resume", "paused")] {
        let body = json!({"action": action, "monitors": ["job:backup"]});
        viewer.call(403, "POST", CHANGES, body.clone()).await;
        assert_eq!(viewer.first_monitor().await["state"], before);
        op.call(200, "POST", CHANGES, body).await;
    }
}

#[tokio::test]
async fn a_target_that_returns_to_its_list_is_still_paused() {
    let site = cluster(false, &["shop"]).await;
    site.put(Kind::ScrapeJob, "app", json!({})).await;
    let op = Client::new(&site, "op", RoleName::Operator, &[]).await;
    let path = "/api/v1/targets?source=cmdb&prune=true&max_removed=100";
    let spec = json!({"job": "app", "project": "shop", "targets": ["api.example:80"]});
    let list = json!({"items": [{"name": "api", "spec": spec}]});
    op.call(200, "PUT", path, list.clone()).await;
    let ids = [op.first_monitor().await["id"].clone()];
    op.call(200, "POST", CHANGES, json!({"action": "pause", "monitors": ids})).await;
    op.call(200, "PUT", path, json!({"items": []})).await;
    assert_eq!(site.store.state().of(Kind::Target).count(), 0);
    op.call(200, "PUT", path, list).await;
    assert_eq!(op.first_monitor().await["state"], "paused");

    op.call(200, "PUT", path, json!({"items": []})).await;
    let admin = Client::new(&site, "boss", RoleName::Admin, &[]).await;
    admin.call(204, "DELETE", "/api/v1/projects/shop", Value::Null).await;
    assert_eq!(site.store.state().of(Kind::Pause).count(), 0, "it goes with its project");
}

#[tokio::test]
async fn a_pause_follows_an_edit_a_move_a_removal_and_its_undo() {
    let site = cluster(true, &["shop"]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[]).await;
    dev.call(200, "POST", WEBSITES, website("front")).await;
    site.put(Kind::Project, "bank", json!({})).await;
    let change = async |mut body: Value| {
        body["monitors"] = json!([dev.first_monitor().await["id"]]);
        dev.call(200, "POST", CHANGES, body).await
    };
    change(json!({"action": "pause"})).await;
    let edit = json!({"values": {"targets": "https://new.example/"}});
    dev.call(200, "PATCH", &format!("{WEBSITES}/front"), edit).await;
    change(json!({"action": "move", "project": "bank"})).await;
    let removed = change(json!({"action": "remove"})).await;
    assert_eq!(site.store.state().of(Kind::Pause).count(), 0);
    dev.undo(&removed).await;
    let monitor = dev.first_monitor().await;
    assert_eq!([&monitor["state"], &monitor["project"]], ["paused", "bank"]);
}

#[tokio::test]
async fn monitors_of_two_projects_get_recipients_with_one_undo() {
    let site = cluster(false, &["shop", "bank"]).await;
    for project in ["shop", "bank"] {
        site.put(Kind::Job, project, json!({"project": project, "schedule": "1d"})).await;
    }
    site.put(Kind::Contact, "ann", json!({"mail": "ann@example.org"})).await;
    let op = Client::new(&site, "op", RoleName::Operator, &[]).await;
    let first = json!(["contact/ann"]);
    let body = json!({"action": "notify", "monitors": ["job:shop", "job:bank"], "recipients": {"first": first}});
    let applied = op.call(200, "POST", CHANGES, body).await;
    for job in ["shop", "bank"] {
        let path = format!("/api/v1/recipients/choice?subject=job/{job}");
        assert_eq!(op.call(200, "GET", &path, Value::Null).await["choice"]["first"], first);
    }
    op.undo(&applied).await;
    assert_eq!(site.store.state().of(Kind::Policy).count(), 0);
}

#[tokio::test]
async fn a_selection_is_moved_or_paused_with_one_undo() {
    let site = cluster(false, &["shop", "bank"]).await;
    for name in ["a", "b"] {
        site.put(Kind::Job, name, json!({"project": "shop", "schedule": "1d"})).await;
    }
    let op = Client::new(&site, "op", RoleName::Operator, &[]).await;
    let both = async |field: &str| {
        let list = op.call(200, "GET", "/api/v1/monitors", Value::Null).await;
        [list["items"][0][field].clone(), list["items"][1][field].clone()]
    };
    for (mut body, field, before, after) in [
        (json!({"action": "move", "project": "bank"}), "project", "shop", "bank"),
        (json!({"action": "pause"}), "state", "unknown", "paused"),
    ] {
        body["monitors"] = json!(["job:a", "job:b"]);
        let applied = op.call(200, "POST", CHANGES, body).await;
        assert_eq!(both(field).await, [after; 2]);
        op.undo(&applied).await;
        assert_eq!(both(field).await, [before; 2]);
    }
}

#[tokio::test]
async fn removed_hosts_take_along_only_what_runs_on_them() {
    let site = cluster(false, &[]).await;
    for n in ["1", "2"] {
        let spec = json!({"agent": n.repeat(32), "address": format!("192.0.2.{n}")});
        site.put(Kind::Host, &format!("db-{n}"), spec).await;
    }
    let local = json!({"program": "redis_exporter", "hosts": ["db-1", "db-2"]});
    site.put(Kind::Exporter, "local", local).await;
    let remote = json!({"program": "redis_exporter", "central": true, "parameters": {"redis.addr": "db-1:6379"}});
    site.put(Kind::Exporter, "remote", remote).await;
    let op = Client::new(&site, "op", RoleName::Operator, &[]).await;
    let hosts = ["host:db-1", "host:db-2"];
    let counts =
        || [Kind::Host, Kind::Exporter, Kind::Pause].map(|it| site.store.state().of(it).count());
    op.call(200, "POST", CHANGES, json!({"action": "pause", "monitors": hosts})).await;
    let removed =
        op.call(200, "POST", CHANGES, json!({"action": "remove", "monitors": hosts})).await;
    assert_eq!(counts(), [0, 1, 0]);
    assert_eq!(op.first_monitor().await["name"], "remote");
    op.undo(&removed).await;
    assert_eq!(counts(), [2, 2, 2]);
}

#[tokio::test]
async fn one_address_of_several_is_removed_alone() {
    let site = cluster(true, &["shop", "bank"]).await;
    let dev = Client::new(&site, "dev", RoleName::Developer, &[]).await;
    let mut batch = endpoint("shop", "");
    batch[1]["spec"]["targets"] = json!(["a.example:80", "b.example:80"]);
    dev.call(200, "POST", APPLY, batch).await;
    let ids = [dev.first_monitor().await["id"].clone()];
    dev.call(200, "POST", CHANGES, json!({"action": "remove", "monitors": ids})).await;
    assert_eq!(dev.first_monitor().await["address"], "b.example:80");
}
