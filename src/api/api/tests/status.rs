//! The routes of `watchkeep-api-status`.

use super::{tenants::create_token, *};
use crate::testing::site;
use futures_util::FutureExt as _;
use serde_json::json;
use std::sync::Arc;
use watchkeep_api_status::Publisher;
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, observed::ProcessState, spec::RoleName};
use watchkeep_task::Task as _;
use watchkeep_web::testing::site::Site;

const OBJECT: &str = "/api/v1/status-pages/acme";
const NOTES: &str = "/api/v1/status-pages/acme/notes";
const PAGE: &str = "/public/acme/";
const JSON: &str = "/public/acme/status.json";

fn page(monitors: &[&str]) -> Value {
    let services = monitors
        .iter()
        .map(|it| json!({"name": format!("<x>{it}"), "monitor": format!("private-{it}:1")}));
    json!({"title": "<x>", "project": "private-shop", "logo": "data:text/html;base64,PHN2Zy8+",
        "groups": [{"name": "<x>", "services": Value::from_iter(services)}]})
}

async fn put_target(site: &Site, name: &str, project: &str) {
    site.put(Kind::Project, project, json!({})).await;
    let spec = json!({"job": "app", "project": project, "targets": [format!("private-{name}:1")]});
    site.put(Kind::Target, &format!("private-{name}"), spec).await;
}

/// All that visitors must not see has `private` in it. Returns the token of the shop's developer, too.
async fn seeded() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Settings, "default", json!({"public_status_pages": true})).await;
    site.put(Kind::ScrapeJob, "app", json!({})).await;
    let mut active = Vec::new();
    for (name, project, health, age_ms) in [
        ("web", "private-shop", "up", 0),
        ("api", "private-shop", "down", 0),
        ("old", "private-shop", "up", 301_000),
        ("vault", "private-bank", "up", 0),
    ] {
        put_target(&site, name, project).await;
        let address = format!("private-{name}:1");
        active.push(json!({"discoveredLabels": {"__address__": address}, "scrapePool": "app",
            "labels": {"job": "app", "instance": address, "project": project}, "health": health,
            "lastScrape": UnixMs(now().0 - age_ms), "lastError": "private reason"}));
    }
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    let targets = json!({"status": "success", "data": {"activeTargets": active}});
    site.cluster.set_response(1, "prometheus", "/api/v1/targets", &targets);
    let scope = ["project=\"private-shop\""];
    let token = create_token(&site, "private-author", RoleName::Developer, &scope).await;
    site.put(Kind::StatusPage, "acme", page(&["web", "api", "old"])).await;
    publish(&site).await;
    (site, token)
}

async fn publish(site: &Site) {
    let deps = site.state.deps().unwrap().clone();
    Publisher { state: site.state.clone(), deps }.round(&mut Arc::default()).await.unwrap();
}

fn states(response: &TestResponse) -> Value {
    let page = response.json();
    page["groups"][0]["services"].as_array().unwrap().iter().map(|it| it["state"].clone()).collect()
}

#[tokio::test]
async fn visitors_get_states_and_notes_as_text_and_nothing_private() {
    let (site, token) = seeded().await;
    site.put(Kind::StatusPage, "acme", page(&["web", "api", "old", "vault"])).await;
    assert_eq!(site.bearer(&token, "POST", NOTES, json!({"text": "<x>"})).await.status, 204);
    publish(&site).await;
    assert_eq!(states(&get(&site.router, JSON).await), json!(["up", "down", "unknown", "unknown"]));
    for (file, expected) in [
        ("?utm_source=mail", "&lt;x&gt;api is down"),
        ("?lang=zh", "api 发生故障"),
        ("feed.atom", "&lt;x&gt;</content>"),
        ("badge.svg?service=%3Cx%3Eweb", "Operational"),
        ("status.json", "\"text\":\"<x>\""),
    ] {
        let response = get(&site.router, &format!("{PAGE}{file}")).await;
        let text = String::from_utf8_lossy(&response.body);
        assert!(text.contains(expected) && !text.contains("private"), "{file}: {text}");
        assert!(file == "status.json" || !text.contains("<x>"), "{file}: {text}");
        assert!(response.header("content-security-policy").starts_with("default-src 'none'"));
    }
    let logo = get(&site.router, "/public/acme/logo").await;
    assert_eq!(logo.header("content-type"), "image/svg+xml");
    assert!(logo.header("content-security-policy").contains("sandbox"));
    assert_eq!(get(&site.router, "/public/acme/badge.svg?service=private-web:1").await.status, 404);
}

#[tokio::test]
async fn all_targets_are_listed_only_when_a_published_one_has_changed() {
    let (site, _) = seeded().await;
    site.put(Kind::StatusPage, "acme", page(&["old"])).await;
    for (up, n_lists, state) in [(1, 0, "up"), (0, 1, "unknown")] {
        let result = [("up", up), ("checked", now().0 / 1_000)].map(|(part, value)| {
            json!({"metric": {"project": "private-shop", "instance": "private-old:1", "watchkeep_part": part}, "value": [0, value.to_string()]})
        });
        let signals = if up == 1 { &result[..] } else { &result[..1] };
        site.cluster.set_response(
            1,
            "prometheus",
            "/api/v1/query",
            &json!({"data": {"result": signals}}),
        );
        site.cluster.requests.lock().unwrap().clear();
        publish(&site).await;
        assert_eq!(states(&get(&site.router, JSON).await), json!([state]));
        let requests = site.cluster.requests.lock().unwrap();
        assert_eq!(
            requests.iter().filter(|(_, path)| path.starts_with("/api/v1/targets")).count(),
            n_lists
        );
    }
}

#[tokio::test]
async fn an_alert_counts_only_where_the_publisher_chooses_so() {
    for (name, choice, expected) in [
        ("CertificateExpires", "degraded_by_requests", ["up", "down", "unknown"]),
        ("CertificateExpires", "degraded_by_alerts", ["degraded", "down", "unknown"]),
        ("RequestsFail", "degraded_by_requests", ["degraded", "down", "unknown"]),
        (watchkeep_model::dependency::ALERT, "degraded_by_alerts", ["up", "down", "unknown"]),
    ] {
        let (site, token) = seeded().await;
        let alerts = ["web", "api", "old"].iter().enumerate().map(|(n, monitor)| {
            json!({"fingerprint": format!("{n:016x}"), "startsAt": now(), "annotations": {},
                "updatedAt": now(), "endsAt": now(), "receivers": [],
                "status": {"state": "active", "silencedBy": [], "inhibitedBy": []},
                "labels": {"alertname": name, "severity": "warning", "job": "app",
                    "project": "private-shop", "instance": format!("private-{monitor}:1")}})
        });
        site.cluster.component(1, "alertmanager", ProcessState::Ready, None);
        site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &Value::from_iter(alerts));
        let mut spec = page(&["web", "api", "old"]);
        spec["groups"][0]["services"][0][choice] = true.into();
        spec["groups"][0]["services"][1]["degraded_by_alerts"] = true.into();
        assert_eq!(site.bearer(&token, "PUT", OBJECT, json!({"spec": spec})).await.status, 200);
        publish(&site).await;
        assert_eq!(states(&get(&site.router, JSON).await), json!(expected), "{name}");
    }
}

#[tokio::test]
async fn withdrawals_do_not_wait_for_the_publisher() {
    let (site, token) = seeded().await;
    put_target(&site, "web", "private-bank").await;
    let mut waiting = Box::pin(get(&site.router, JSON));
    assert!(waiting.as_mut().now_or_never().is_none(), "the moved monitor is still served");
    publish(&site).await;
    assert_eq!(states(&waiting.await), json!(["unknown", "down", "unknown"]));

    site.put(Kind::Settings, "default", json!({})).await;
    let off = get(&site.router, PAGE).await;
    site.put(Kind::Settings, "default", json!({"public_status_pages": true})).await;
    assert!(site.bearer(&token, "DELETE", OBJECT, Value::Null).await.status.is_success());
    let gone = get(&site.router, PAGE).await;
    assert_eq!([off.status, gone.status], [StatusCode::NOT_FOUND; 2]);
    assert_eq!(off.json()["detail"], gone.json()["detail"]);
}

#[tokio::test]
async fn a_developer_publishes_only_valid_pages_of_their_own_monitors() {
    let (site, token) = seeded().await;
    let put = async |spec: Value| site.bearer(&token, "PUT", OBJECT, json!({"spec": spec})).await;
    let foreign = put(page(&["vault"])).await;
    let missing = put(page(&["typo"])).await;
    assert_eq!(foreign.status, 422);
    assert_eq!(foreign.json()["errors"], missing.json()["errors"]);
    assert_eq!(put(page(&["web", "web"])).await.status, 422);
    for (field, value, status) in [
        ("project", Value::Null, 403),
        ("project", json!("private-bank"), 403),
        ("title", json!(" "), 422),
        ("logo", json!("data:image/png;base64,PGh0bWw+"), 422),
    ] {
        let mut spec = page(&["web"]);
        spec[field] = value;
        assert_eq!(put(spec).await.status.as_u16(), status, "{field}");
    }
}

#[tokio::test]
async fn the_latest_notes_outlast_a_write_that_leaves_them_out() {
    let (site, token) = seeded().await;
    let mut full = page(&["web"]);
    full["notes"] = vec![json!({"at": "2026-01-01T00:00:00Z", "text": "old"}); 50].into();
    site.put(Kind::StatusPage, "acme", full).await;
    assert_eq!(site.bearer(&token, "POST", NOTES, json!({"text": "new"})).await.status, 204);
    assert_eq!(
        site.bearer(&token, "PUT", OBJECT, json!({"spec": page(&["api"])})).await.status,
        200
    );
    let stored = site.bearer(&token, "GET", OBJECT, Value::Null).await.json();
    let notes = stored["spec"]["notes"].as_array().unwrap();
    assert_eq!((notes.len(), &notes[0]["text"]), (50, &json!("new")));
    let mut emptied = json!({"spec": page(&["web"])});
    emptied["spec"]["notes"] = json!([]);
    assert_eq!(site.bearer(&token, "PUT", OBJECT, emptied).await.status, 200);
    let stored = site.bearer(&token, "GET", OBJECT, Value::Null).await.json();
    assert_eq!(stored["spec"]["notes"], json!([]));
}

#[tokio::test]
async fn the_separate_listener_serves_pages_and_nothing_else() {
    let (site, _) = seeded().await;
    let router = watchkeep_api_status::router(&site.state);
    for path in
        ["/", "/api/v1/session", "/metrics", "/brand/manifest", "/public/", "/public/typo/", OBJECT]
    {
        let response = get(&router, path).await;
        assert_eq!(response.status, 404, "{path}");
        assert_eq!(response.header("content-type"), "text/plain; charset=utf-8");
        assert_eq!(String::from_utf8_lossy(&response.body), "404 Not Found\n");
    }
    assert_eq!(get(&router, "/public/acme?lang=zh").await.header("location"), "./acme/?lang=zh");
    let with = |name: &str, value: &str| {
        Request::get(PAGE).header(name, value).body(Body::empty()).unwrap()
    };
    let first = send(&router, with("accept-encoding", "br, gzip")).await;
    assert_eq!(first.header("content-encoding"), "gzip");
    assert_eq!(send(&router, with("if-none-match", first.header("etag"))).await.status, 304);
}

#[tokio::test]
async fn a_service_follows_a_new_address_and_its_undo() {
    let (site, _) = seeded().await;
    let olga = site.cookie("olga").await;
    let shown = async || {
        let list = site.call(&olga, "GET", "/api/v1/observed/status-pages", Value::Null).await;
        list.json()["items"][0]["monitors"].as_array().unwrap().clone()
    };
    let before = shown().await;
    let body = json!({"spec": {"job": "app", "project": "private-shop", "targets": ["new:1"]}});
    let written = site.call(&olga, "PUT", "/api/v1/targets/private-web", body).await.json();
    let after = shown().await;
    assert_ne!(after[0], before[0], "{written}");
    assert_eq!(after[1..], before[1..]);
    let undo = format!("/api/v1/history/{}/revert", written["revision"].as_str().unwrap());
    assert_eq!(site.call(&olga, "POST", &undo, Value::Null).await.status, 200);
    assert_eq!(shown().await, before);
}

#[tokio::test]
async fn a_developer_neither_reads_nor_takes_over_the_pages_of_others() {
    let (site, token) = seeded().await;
    for project in [json!("private-bank"), Value::Null] {
        let mut spec = page(&["vault"]);
        spec["project"] = project;
        site.put(Kind::StatusPage, "acme", spec).await;
        let list = site.bearer(&token, "GET", "/api/v1/observed/status-pages", Value::Null).await;
        assert_eq!(list.json()["items"], json!([]));
        assert_eq!(site.bearer(&token, "GET", OBJECT, Value::Null).await.status, 404);
        assert_eq!(site.bearer(&token, "POST", NOTES, json!({"text": "x"})).await.status, 404);
        let own = json!({"spec": page(&["web"])});
        assert_eq!(site.bearer(&token, "PUT", OBJECT, own).await.status, 403);
    }
}

#[tokio::test]
async fn an_old_export_keeps_newer_notes_and_an_empty_text_or_a_known_revision_removes_them() {
    let (site, developer) = seeded().await;
    let admin = create_token(&site, "ci", RoleName::Admin, &[]).await;
    for token in [developer, admin] {
        let mut export = json!({"kind": "status-page", "name": "acme", "spec": page(&["web"])});
        export["spec"]["notes"] = json!([{"at": "2026-01-01T00:00:00Z", "text": "old"}]);
        let stored = async || site.bearer(&token, "GET", OBJECT, Value::Null).await.json();
        // The texts afterwards, and whether the response says that notes are kept.
        let apply = async |object: &Value| {
            let response = site.bearer(&token, "POST", "/api/v1/apply", json!([object])).await;
            assert_eq!(response.status, 200, "{}", response.json());
            let after = stored().await;
            let notes = after["spec"]["notes"].as_array().unwrap();
            let texts: Value = notes.iter().map(|it| it["text"].clone()).collect();
            (texts, response.json()["warnings"].to_string().contains("are kept"))
        };
        assert_eq!(apply(&export).await, (json!(["old"]), false));
        assert_eq!(site.bearer(&token, "POST", NOTES, json!({"text": "new"})).await.status, 204);
        for (text, texts) in [("corrected", json!(["new", "corrected"])), ("", json!(["new"]))] {
            export["spec"]["notes"][0]["text"] = text.into();
            assert_eq!(apply(&export).await, (texts, true));
        }
        let revision = stored().await["revision"].clone();
        export["spec"]["notes"] = json!([]);
        assert_eq!(apply(&export).await, (json!(["new"]), true));
        export["if_match"] = revision;
        assert_eq!(apply(&export).await, (json!([]), false));
    }
}

#[tokio::test]
async fn publishing_a_rarely_checked_monitor_is_warned_of() {
    let (site, token) = seeded().await;
    for (interval, is_warned) in [("5m", false), ("10m", true)] {
        site.put(Kind::ScrapeJob, "app", json!({"scrape_interval": interval})).await;
        let batch = json!([{"kind": "status-page", "name": "acme", "spec": page(&["web"])}]);
        let plan = site.bearer(&token, "POST", "/api/v1/apply?dry_run=true", batch).await.json();
        assert_eq!(plan.to_string().contains("more often: <x>web"), is_warned, "{plan}");
    }
}

#[tokio::test]
async fn a_file_that_removes_a_note_also_applies_to_a_page_that_is_new_or_has_none() {
    let (site, token) = seeded().await;
    for name in ["acme", "second"] {
        let mut object = json!({"kind": "status-page", "name": name, "spec": page(&["web"])});
        object["spec"]["notes"] = json!([{"at": "2026-01-01T00:00:00Z", "text": ""}]);
        let response = site.bearer(&token, "POST", "/api/v1/apply", json!([object])).await;
        assert_eq!(response.status, 200, "{}", response.json());
        let state = site.store.state();
        assert!(state.get(Kind::StatusPage, name).unwrap().spec["notes"][0].is_null());
    }
}

#[tokio::test]
async fn each_page_has_its_own_services_and_visitors_cause_no_query() {
    let (site, _) = seeded().await;
    site.put(Kind::StatusPage, "second", page(&["api"])).await;
    publish(&site).await;
    let n_requests = || site.cluster.requests.lock().unwrap().len();
    let before = n_requests();
    assert!(before > 0);
    assert_eq!(states(&get(&site.router, JSON).await), json!(["up", "down", "unknown"]));
    assert_eq!(states(&get(&site.router, "/public/second/status.json").await), json!(["down"]));
    for file in ["", "feed.atom", "icon.svg", "logo", "badge.svg?service=%3Cx%3Eweb"] {
        assert_eq!(get(&site.router, &format!("{PAGE}{file}")).await.status, 200, "{file}");
    }
    assert_eq!(n_requests(), before);
}

#[tokio::test]
async fn a_display_name_is_refused_with_the_id_to_write() {
    let (site, token) = seeded().await;
    for (name, project) in [("own", "private-shop"), ("foreign", "private-bank")] {
        let spec = json!({"job": "app", "project": project, "targets": ["x:1"], "title": "Shop"});
        site.put(Kind::Target, name, spec).await;
    }
    let put = async |monitor: &str| {
        let mut spec = page(&["web"]);
        spec["groups"][0]["services"][0]["monitor"] = json!(monitor);
        site.bearer(&token, "PUT", OBJECT, json!({"spec": spec})).await
    };
    let errors = put("Shop").await.json()["errors"].to_string();
    assert!(!errors.contains("foreign"), "{errors}");
    let id = errors.split('`').find(|it| it.starts_with("target:own:")).unwrap();
    assert_eq!(put(id).await.status, 200);
}

#[tokio::test]
async fn a_note_that_is_dated_ahead_hides_no_incident() {
    for (ahead_ms, status) in [(60_000, 200), (3_600_000, 422)] {
        let (site, token) = seeded().await;
        let mut spec = page(&["api"]);
        let at = UnixMs(now().0 + ahead_ms);
        spec["notes"] = json!([{"at": at, "status": "resolved", "text": "All is well"}]);
        let batch = json!([{"kind": "status-page", "name": "acme", "spec": spec}]);
        let response = site.bearer(&token, "POST", "/api/v1/apply", batch).await;
        assert_eq!(response.status.as_u16(), status, "{}", response.json());

        site.put(Kind::StatusPage, "acme", spec).await;
        let note = json!({"status": "identified", "text": "Rolling back"});
        assert_eq!(site.bearer(&token, "POST", NOTES, note).await.status, 204);
        publish(&site).await;
        let shown = get(&site.router, PAGE).await;
        let html = String::from_utf8_lossy(&shown.body);
        let (above, _) = html.split_once("<li class=\"service\">").unwrap();
        assert!(above.contains("Rolling back") && !above.contains("All is well"), "{above}");
    }
}

#[tokio::test]
async fn an_operator_cannot_allow_public_pages() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let body = json!({"spec": {"public_status_pages": true}});
    assert_eq!(site.call(&olga, "PUT", "/api/v1/settings/default", body).await.status, 403);
}
