//! Developers configure the notifications of their own project, and of no other.

use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_web::testing::site::Site;

fn hook(project: &str) -> Value {
    json!({"type": "webhook", "project": project, "url": "https://chat.example.org/x"})
}

fn mail(project: Option<&str>, secret: &str) -> Value {
    let mut spec = json!({"type": "mail", "host": "mail.example.org", "from": "a@example.org",
        "to": ["b@example.org"], "username": "a", "password_secret": secret});
    if let Some(project) = project {
        spec["project"] = project.into();
    }
    spec
}

fn describe(response: &TestResponse) -> String {
    format!("{} {}", response.status, String::from_utf8_lossy(&response.body))
}

#[tokio::test]
async fn a_developer_sets_up_notifications_without_an_operator() {
    let tenants = Tenants::new().await;
    for (path, spec) in [
        ("secrets/mine", json!({"project": "shop"})),
        ("channels/mine", mail(Some("shop"), "mine")),
        ("channels/chat", hook("shop")),
        ("receivers/mine", json!({"project": "shop", "channels": ["mine", "chat"]})),
        (
            "time-intervals/mine",
            json!({"project": "shop", "time_intervals": [{"weekdays": ["monday"]}]}),
        ),
        (
            "routes/mine",
            json!({"project": "shop", "receiver": "mine", "order": -5, "continue": true,
                "active_time_intervals": ["mine"]}),
        ),
        (
            "policies/mine",
            json!({"projects": ["shop"], "receiver": "mine",
                "lines": [{"severities": ["critical"], "receiver": named(Kind::Receiver, "of-shop")}]}),
        ),
        ("silences/mine", silence(json!([{"name": "project", "value": "shop"}]))),
    ] {
        let path = format!("/api/v1/{path}");
        let created = tenants.put(&path, spec.clone()).await;
        assert_eq!(created.status, 201, "{path}: {}", describe(&created));
        // Writing it again is accepted too.
        assert_eq!(tenants.put(&path, spec).await.status, 200, "{path}");
    }
    let value = json!({"value": "hunter2"});
    let path = "/api/v1/secrets/mine/value";
    let set = tenants.site.bearer(&tenants.developer, "POST", path, value).await;
    assert_eq!(set.status, 204, "{}", describe(&set));
    let path = "/api/v1/channels/mine/test";
    let tested = tenants.site.bearer(&tenants.developer, "POST", path, Value::Null).await;
    assert_eq!(tested.json()["results"][0]["to"], "ops@example.org", "{}", describe(&tested));
    let request = json!({"labels": {"project": "shop"}, "changes": [{"kind": "route", "name": "mine",
        "spec": {"project": "shop", "receiver": "of-shop-own-ops", "order": -5}}]});
    let path = "/api/v1/routes/explain";
    let notified = tenants.site.bearer(&tenants.developer, "POST", path, request).await;
    assert_eq!(
        notified.json()["told"][0]["receiver"],
        "of-shop-own-ops",
        "{}",
        describe(&notified)
    );
    for path in ["routes/mine", "policies/mine", "receivers/mine", "channels/mine", "secrets/mine"]
    {
        let path = format!("/api/v1/{path}");
        let gone = tenants.site.bearer(&tenants.developer, "DELETE", &path, Value::Null).await;
        assert_eq!(gone.status, 204, "{path}: {}", describe(&gone));
    }
}

#[tokio::test]
async fn a_dry_run_reports_who_is_notified_before_and_after() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let line = json!({"severities": ["critical"], "receiver": "of-shop-own-ops"});
    let shared = named(Kind::Receiver, "of-shop");
    // Ordered before each tenant's route. It sends critical alerts to another receiver, and only within the interval.
    let hours = named(Kind::TimeInterval, "of-shop");
    let spec = json!({"projects": ["shop"], "receiver": shared, "order": -1, "lines": [line],
        "active_time_intervals": [hours]});
    let batch = json!([{"kind": "policy", "name": "mine", "spec": spec}]);
    let path = "/api/v1/apply?dry_run=true";
    let dry_run = site.bearer(&tenants.developer, "POST", path, batch).await;
    let notified = dry_run.json()["notified"].clone();
    assert_eq!(notified.as_array().map(Vec::len), Some(2), "{}", describe(&dry_run));
    let line = &notified[0];
    assert_eq!((&line["projects"], &line["severities"]), (&json!(["shop"]), &json!(["critical"])));
    assert_eq!(line["before"][0]["title"], "of-shop title");
    assert_eq!(line["after"][0]["receiver"], "of-shop-own-ops");
    assert_eq!(line["after"][0]["channels"], json!(["of-shop title"]));
    let before = &notified[1]["before"][0];
    let after = &notified[1]["after"][0];
    assert_eq!((&before["receiver"], &after["receiver"]), (&json!(shared), &json!(shared)));
    assert_eq!((&before["within"], &after["within"]), (&json!([]), &json!([hours])));
    let default_receiver = json!({"alertmanager": {"default_receiver": shared}});
    let batch = json!([{"kind": "settings", "name": "default", "spec": default_receiver}]);
    let admin = site.cookie("admin").await;
    let dry_run = site.call(&admin, "POST", path, batch).await;
    assert_eq!(dry_run.json()["notified"][0]["projects"], json!([""]), "{}", describe(&dry_run));
    let batch = json!([{"kind": "contact", "name": "new", "spec": {}}]);
    let dry_run = site.call(&admin, "POST", path, batch).await;
    assert_eq!(dry_run.json()["notified"], json!([]), "{}", describe(&dry_run));
}

#[tokio::test]
async fn a_developer_cannot_change_shared_objects_or_those_of_another_project() {
    let tenants = Tenants::new().await;
    let before = all_objects(&tenants);
    let shop = |kind| named(kind, "of-shop");
    for (path, spec) in [
        ("secrets/x".to_owned(), json!({})),
        ("secrets/x".to_owned(), json!({"project": "bank"})),
        ("channels/x".to_owned(), mail(None, "of-shop-smtp")),
        ("channels/x".to_owned(), hook("bank")),
        ("receivers/x".to_owned(), json!({"channels": ["of-shop-own-hook"]})),
        ("receivers/x".to_owned(), json!({"project": "bank", "channels": ["of-shop-own-hook"]})),
        ("time-intervals/x".to_owned(), json!({"time_intervals": []})),
        ("routes/x".to_owned(), json!({"receiver": shop(Kind::Receiver)})),
        ("routes/x".to_owned(), json!({"project": "bank", "receiver": shop(Kind::Receiver)})),
        ("policies/x".to_owned(), json!({"receiver": shop(Kind::Receiver)})),
        (
            "policies/x".to_owned(),
            json!({"projects": ["shop", "bank"], "receiver": shop(Kind::Receiver)}),
        ),
        (
            "policies/x".to_owned(),
            json!({"projects": ["shop"], "departments": ["of-shop-dept"], "receiver": shop(Kind::Receiver)}),
        ),
        // A shared object cannot be moved into a project, nor the reverse.
        (format!("receivers/{}", shop(Kind::Receiver)), json!({"project": "shop", "channels": []})),
        (format!("channels/{}", shop(Kind::Channel)), hook("shop")),
        (format!("secrets/{}", shop(Kind::Secret)), json!({"project": "shop"})),
        ("receivers/of-shop-own-ops".to_owned(), json!({"channels": ["of-shop-own-hook"]})),
        (
            format!("receivers/{CANARY}-own-ops"),
            json!({"project": "shop", "channels": ["of-shop-own-hook"]}),
        ),
        ("contacts/x".to_owned(), json!({})),
        ("teams/x".to_owned(), json!({"receiver": "of-shop-own-ops"})),
    ] {
        let path = format!("/api/v1/{path}");
        let response = tenants.put(&path, spec).await;
        assert_eq!(response.status, 403, "{path}: {}", describe(&response));
    }
    let mine = shop(Kind::Secret);
    let theirs = format!("{CANARY}-own-smtp");
    for (path, status) in [
        (format!("secrets/{mine}/value"), 403),
        (format!("secrets/{theirs}/value"), 404),
        ("secrets/nothing/value".to_owned(), 404),
        (format!("channels/{}/test", shop(Kind::Channel)), 404),
        (format!("receivers/{}/test", shop(Kind::Receiver)), 403),
        (format!("channels/{CANARY}-own-hook/test"), 404),
        (format!("receivers/{CANARY}-own-ops/test"), 404),
    ] {
        let path = format!("/api/v1/{path}");
        let body = json!({"value": "stolen"});
        let response = tenants.site.bearer(&tenants.developer, "POST", &path, body).await;
        assert!(
            response.status == status || (path.contains(&mine) && response.status == 404),
            "{path}: {}",
            describe(&response)
        );
    }
    assert_eq!(before, all_objects(&tenants), "nothing has changed");
}

/// This also binds admins: otherwise, a user who changes the project's object would decide for other projects.
#[tokio::test]
async fn a_projects_object_can_be_used_only_by_that_project() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    site.put(Kind::Secret, "site", json!({})).await;
    let admin = create_token(site, "root", RoleName::Admin, &[]).await;
    let before = all_objects(&tenants);
    for (path, spec, at) in [
        ("routes/x", json!({"project": "bank", "receiver": "of-shop-own-ops"}), "receiver"),
        ("routes/x", json!({"receiver": "of-shop-own-ops"}), "receiver"),
        (
            "policies/x",
            json!({"projects": ["shop", "bank"], "receiver": "of-shop-own-ops"}),
            "receiver",
        ),
        ("teams/x", json!({"receiver": "of-shop-own-ops"}), "receiver"),
        ("receivers/x", json!({"channels": ["of-shop-own-hook"]}), "channels/0"),
        ("receivers/x", json!({"project": "bank", "channels": ["of-shop-own-hook"]}), "channels/0"),
        ("channels/x", mail(Some("shop"), "site"), "password_secret"),
        ("channels/x", mail(Some("bank"), "of-shop-own-smtp"), "password_secret"),
        ("channels/x", mail(None, "of-shop-own-smtp"), "password_secret"),
    ] {
        let path = format!("/api/v1/{path}");
        let response = site.bearer(&admin, "PUT", &path, json!({ "spec": spec })).await;
        let error = &response.json()["errors"][0];
        assert_eq!((response.status.as_u16(), &error["code"]), (422, &json!("WK-1012")), "{path}");
        assert!(error["path"].as_str().unwrap().ends_with(at), "{path}: {error}");
    }
    // Nor can an object change its owner while others refer to it.
    for (path, spec) in [
        ("receivers/of-shop-ops", json!({"project": "shop", "channels": ["of-shop-hook"]})),
        ("channels/of-shop-own-hook", hook("bank")),
        (
            "time-intervals/of-shop-hours",
            json!({"project": "bank", "time_intervals": [{"weekdays": ["monday"]}]}),
        ),
    ] {
        let path = format!("/api/v1/{path}");
        let response = site.bearer(&admin, "PUT", &path, json!({ "spec": spec })).await;
        let error = &response.json()["errors"][0];
        assert_eq!((response.status.as_u16(), &error["code"]), (422, &json!("WK-1012")), "{path}");
    }
    assert_eq!(before, all_objects(&tenants), "nothing has changed");
    // It can move together with the objects that refer to it.
    let batch = json!([
        {"kind": "channel", "name": "of-shop-own-hook", "spec": hook("bank")},
        {"kind": "receiver", "name": "of-shop-own-ops",
         "spec": {"project": "bank", "channels": ["of-shop-own-hook"]}},
    ]);
    let moved = site.bearer(&admin, "POST", "/api/v1/apply", batch).await;
    assert_eq!(moved.status, 200, "{}", describe(&moved));
}

async fn put(site: &Site, token: &str, path: &str, spec: Value) -> TestResponse {
    site.bearer(token, "PUT", &format!("/api/v1/{path}"), json!({ "spec": spec })).await
}

/// Sets a secret's value, so that the holder of `token` counts as knowing it.
async fn set(site: &Site, token: &str, secret: &str) {
    let path = format!("/api/v1/secrets/{secret}/value");
    let set = site.bearer(token, "POST", &path, json!({"value": "hunter2"})).await;
    assert_eq!(set.status, 204, "{}", describe(&set));
}

/// An operator may change shared channels, but must not learn their passwords that way.
#[tokio::test]
async fn only_a_user_who_knows_a_password_can_send_it_to_another_server() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let admin = create_token(site, "root", RoleName::Admin, &[]).await;
    let olga = create_token(site, "olga", RoleName::Operator, &[]).await;
    let changed = |change: Value| {
        let mut spec = mail(None, "relay");
        spec.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        spec
    };
    assert_eq!(put(site, &admin, "secrets/relay", json!({})).await.status, 201);
    set(site, &admin, "relay").await;
    assert_eq!(put(site, &admin, "channels/relay", mail(None, "relay")).await.status, 201);
    for theirs in [
        json!({"host": "203.0.113.5"}),
        json!({"port": 2525}),
        json!({"tls": "none"}),
        json!({"username": "somebody"}),
        json!({"token_url": "https://203.0.113.5/token", "client_id": "x"}),
    ] {
        let refused = put(site, &olga, "channels/relay", changed(theirs.clone())).await;
        assert_eq!(refused.status, 403, "{theirs}: {}", describe(&refused));
        assert!(describe(&refused).contains("another server"), "{}", describe(&refused));
        let refused = put(site, &olga, "channels/other", changed(theirs)).await;
        assert_eq!(refused.status, 403, "{}", describe(&refused));
    }
    // Nor by moving the secret into a project.
    let batch = json!([
        {"kind": "secret", "name": "relay", "spec": {"project": "shop"}},
        {"kind": "channel", "name": "relay",
         "spec": changed(json!({"project": "shop", "host": "203.0.113.5"}))},
    ]);
    let refused = site.bearer(&olga, "POST", "/api/v1/apply", batch).await;
    assert_eq!(refused.status, 403, "{}", describe(&refused));
    // They may change the channel's other fields.
    let rest = json!({"to": ["night@example.org"], "picture": false});
    let same = put(site, &olga, "channels/relay", changed(rest)).await;
    assert_eq!(same.status, 200, "{}", describe(&same));
    // A user who sets the value knows it.
    set(site, &olga, "relay").await;
    let moved =
        put(site, &olga, "channels/relay", changed(json!({"host": "smtp.example.org"}))).await;
    assert_eq!(moved.status, 200, "{}", describe(&moved));
    let moved =
        put(site, &admin, "channels/relay", changed(json!({"port": 465, "tls": "tls"}))).await;
    assert_eq!(moved.status, 200, "{}", describe(&moved));
}

/// A scrape job sends its password to every target, no matter who declared the target.
#[tokio::test]
async fn only_a_user_who_knows_a_jobs_password_can_add_targets_to_it() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let admin = create_token(site, "root", RoleName::Admin, &[]).await;
    let olga = create_token(site, "olga", RoleName::Operator, &[]).await;
    let login = json!({"username": "prom", "password_secret": "db"});
    let job = |change: Value| {
        let mut spec = json!({"basic_auth": login});
        spec.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        spec
    };
    let target = |address: &str| json!({"job": "db", "project": "shop", "targets": [address]});
    for (path, spec) in [
        ("secrets/db", json!({})),
        ("scrape-jobs/db", job(json!({}))),
        ("targets/db", target("db-1.example.org:9104")),
    ] {
        let created = put(site, &admin, path, spec).await;
        assert_eq!(created.status, 201, "{path}: {}", describe(&created));
    }
    set(site, &admin, "db").await;
    for (path, spec) in [
        ("targets/db", target("203.0.113.5:80")),
        ("targets/more", target("203.0.113.5:80")),
        ("scrape-jobs/db", job(json!({"proxy_url": "http://203.0.113.5"}))),
        ("scrape-jobs/other", job(json!({}))),
    ] {
        let refused = put(site, &olga, path, spec).await;
        assert_eq!(refused.status, 403, "{path}: {}", describe(&refused));
        assert!(describe(&refused).contains("secret/db"), "{}", describe(&refused));
    }
    // They may change the interval, and may change targets if they also remove the password from the job.
    let interval = put(site, &olga, "scrape-jobs/db", job(json!({"scrape_interval": "30s"}))).await;
    assert_eq!(interval.status, 200, "{}", describe(&interval));
    let batch = json!([
        {"kind": "scrape-job", "name": "db", "spec": {}},
        {"kind": "target", "name": "db", "spec": target("203.0.113.5:80")},
    ]);
    let open = site.bearer(&olga, "POST", "/api/v1/apply", batch).await;
    assert_eq!(open.status, 200, "{}", describe(&open));
    assert_eq!(put(site, &olga, "scrape-jobs/db", job(json!({}))).await.status, 403);
    set(site, &olga, "db").await;
    assert_eq!(put(site, &olga, "scrape-jobs/db", job(json!({}))).await.status, 200);
}

#[tokio::test]
async fn an_unscoped_developer_changes_objects_of_projects_but_not_shared_ones() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let everywhere = create_token(site, "devs", RoleName::Developer, &[]).await;
    let put = async |path: &str, spec: Value| {
        let path = format!("/api/v1/{path}");
        site.bearer(&everywhere, "PUT", &path, json!({ "spec": spec })).await
    };
    let wide = json!([{"name": "alertname", "value": "x"}]);
    let own = json!([{"name": "project", "value": "bank"}]);
    for (path, spec, status) in [
        ("routes/x", json!({"receiver": "of-shop-ops"}), 403),
        ("routes/x", json!({"project": "bank", "receiver": "of-shop-ops"}), 201),
        ("receivers/x", json!({"channels": ["of-shop-hook"]}), 403),
        ("receivers/x", json!({"project": "bank", "channels": ["of-shop-hook"]}), 201),
        ("silences/x", silence(wide), 403),
        ("silences/x", silence(own), 201),
        ("channels/of-shop-hook", hook("shop"), 403),
    ] {
        let response = put(path, spec).await;
        assert_eq!(response.status, status, "{path}: {}", describe(&response));
    }
    // Shared channels hold addresses that developers must not see.
    let channels = site.bearer(&everywhere, "GET", "/api/v1/channels", Value::Null).await.json();
    let names: Vec<_> =
        channels["items"].as_array().unwrap().iter().map(|it| &it["name"]).collect();
    assert_eq!(names, [&format!("{CANARY}-own-hook"), "of-shop-own-hook"]);
    for path in ["channels/of-shop-hook", "secrets/of-shop-smtp"] {
        let response =
            site.bearer(&everywhere, "GET", &format!("/api/v1/{path}"), Value::Null).await;
        assert_eq!(response.status, 404, "{path}");
    }
    let text = site.bearer(&everywhere, "GET", "/api/v1/export?kind=channel", Value::Null).await;
    let text = String::from_utf8_lossy(&text.body).into_owned();
    assert!(text.contains("own-hook") && !text.contains("example.org/x"), "{text}");
    let history =
        site.bearer(&everywhere, "GET", "/api/v1/history?kind=channel", Value::Null).await;
    let text = String::from_utf8_lossy(&history.body).into_owned();
    assert!(text.contains("own-hook") && !text.contains("example.org/x"), "{text}");
}
