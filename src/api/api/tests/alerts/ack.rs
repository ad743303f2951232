//! The acknowledgement link in a message: what it shows and what it allows.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_base::clock::now;
use watchkeep_channel::message::Item;
use watchkeep_model::{Kind, UnixMs, fingerprint::Fingerprint};
use watchkeep_notify::{
    content::link::{PURPOSE, Signer, Ticket},
    record::{delivery::DeliveryId, handling},
};
use watchkeep_web::testing::site::*;

/// The fingerprint of a firing alert, of which ops@example.org was notified.
const FIRING: u64 = 0xfa;

pub(super) fn link(site: &Site, fingerprint: u64, episode: u32) -> String {
    let key = site.state.deps().unwrap().data_key.clone();
    let item = Item { fingerprint: Fingerprint(fingerprint), episode };
    let text = Signer::new(key.derive(PURPOSE)).sign(Ticket { item, message: DeliveryId(7) });
    format!("/ack?t={text}")
}

async fn open(site: &Site, method: &str, path: &str, headers: &[(&str, &str)]) -> TestResponse {
    let mut request = Request::builder().method(method).uri(path).header("host", "mon1:8420");
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    send(&site.router, request.body(Body::empty()).unwrap()).await
}

fn text(response: &TestResponse) -> String {
    String::from_utf8(response.body.clone()).unwrap()
}

fn holder(site: &Site) -> Option<String> {
    let deps = site.state.deps().unwrap();
    let holder = handling::holder(&deps.store, Fingerprint(FIRING), UnixMs(0)).unwrap();
    holder.map(|holder| holder.person.id)
}

#[tokio::test]
async fn opening_a_link_changes_nothing_and_its_button_acknowledges_without_a_sign_in() {
    let site = site().await;
    site.put(Kind::Contact, "cho", json!({"title": "Cho Min", "mail": "OPS@example.org"})).await;
    let path = link(&site, FIRING, 1);
    for method in ["GET", "HEAD", "GET"] {
        let page = open(&site, method, &path, &[]).await;
        assert_eq!(page.status, StatusCode::OK);
        assert_eq!(holder(&site), None, "{method}");
    }
    let page = open(&site, "GET", &path, &[]).await;
    let body = text(&page);
    for part in ["DiskFull", "&lt;b&gt;db-01&lt;/b&gt; is full", "Cho Min", "<form method=\"post\""]
    {
        assert!(body.contains(part), "{part}: {body}");
    }
    let policy = page.header("content-security-policy");
    assert!(policy.starts_with("default-src 'none'") && policy.contains("frame-ancestors 'none'"));
    // This also works in a signed-in browser, although the request has no CSRF header.
    let cookie = site.cookie("olga").await;
    let done = open(&site, "POST", &path, &[("cookie", &cookie)]).await;
    assert_eq!((done.status, done.header("location")), (StatusCode::SEE_OTHER, &path[4..]));
    assert_eq!(holder(&site).as_deref(), Some("contact/cho"));
    let after = text(&open(&site, "GET", &path, &[("accept-language", "zh-CN")]).await);
    assert!(after.contains("由你处理") && !after.contains("确认</button>"), "{after}");
    assert!(
        after.contains("开始于 2026-01-01 07:58 UTC+8"),
        "from the first failed check: {after}"
    );
    let admin = site.cookie("admin").await;
    let path = "/api/v1/audit?verb=alert-acknowledge";
    let record = site.call(&admin, "GET", path, Value::Null).await.json()["items"][0].clone();
    assert_eq!((&record["actor"], &record["via"]), (&json!("contact/cho"), &json!("link")));
    assert!(!record.to_string().contains("t="), "the link itself is nowhere: {record}");
}

#[tokio::test]
async fn a_recipient_silences_only_this_alert_and_is_named_in_the_audit() {
    let site = site().await;
    site.put(Kind::Contact, "cho", json!({"title": "Cho Min", "mail": "OPS@example.org"})).await;
    let path = link(&site, FIRING, 1);
    let silences = || {
        let state = site.state.deps().unwrap().unconfined_state();
        state.of(Kind::Silence).cloned().collect::<Vec<_>>()
    };
    let four_hours = format!("{path}&silence=4h");
    assert_eq!(open(&site, "GET", &four_hours, &[]).await.status, StatusCode::OK);
    let never = open(&site, "POST", &format!("{path}&silence=9999h"), &[]).await;
    assert_eq!((never.status, silences().len()), (StatusCode::NOT_FOUND, 0));
    for _ in 0..2 {
        let done = open(&site, "POST", &four_hours, &[]).await;
        assert_eq!((done.status, done.header("location")), (StatusCode::SEE_OTHER, &path[4..]));
    }
    let all = silences();
    let [silence] = all.as_slice() else { panic!("two taps, one silence: {all:?}") };
    let spec = &silence.spec;
    let matchers = spec["matchers"].as_array().unwrap();
    assert!(matchers.iter().any(|it| it["name"] == "alertname" && it["value"] == "DiskFull"));
    let at = |name: &str| UnixMs::parse(spec[name].as_str().unwrap()).unwrap();
    assert_eq!(at("endsAt").since(at("startsAt")), 4 * 3_600_000);
    assert_eq!((silence.by.as_str(), holder(&site)), ("contact/cho", None));
    let page = text(&open(&site, "GET", &path, &[]).await);
    assert!(page.contains("Silenced until ") && !page.contains("silence=1h"), "{page}");
    let admin = site.cookie("admin").await;
    let path = "/api/v1/audit?actor=contact/cho";
    let records = site.call(&admin, "GET", path, Value::Null).await.json();
    let records = records["items"].as_array().unwrap();
    let changed = records.iter().find(|record| record["verb"] == "change").unwrap();
    assert_eq!(changed["via"], "link", "{changed}");
}

#[tokio::test]
async fn the_first_to_acknowledge_keeps_the_alert_unless_it_is_taken_over() {
    let site = site().await;
    let path = link(&site, FIRING, 1);
    let deps = site.state.deps().unwrap();
    let ann = handling::Person { id: "ann".into(), name: "Ann <Li>".into() };
    let request = handling::ActionRequest::Take { over: false };
    let act = handling::Act { by: ann, at: now(), request, text: String::new() };
    let mut row = handling::Handling::of(None, now(), now());
    row.act(&act).unwrap();
    let (condition, change) = row.write(Fingerprint(FIRING), None);
    deps.write("ann", "", vec![condition], vec![change]).await.unwrap();
    assert_eq!(open(&site, "POST", &path, &[]).await.status, StatusCode::SEE_OTHER);
    assert_eq!(holder(&site).as_deref(), Some("ann"));
    let page = text(&open(&site, "GET", &path, &[]).await);
    assert!(
        page.contains("Ann &lt;Li&gt; is handling this alert") && page.contains("over=1"),
        "{page}"
    );
    let over = format!("{path}&over=1");
    assert_eq!(open(&site, "POST", &over, &[]).await.status, StatusCode::SEE_OTHER);
    assert_eq!(holder(&site).as_deref(), Some("ops@example.org"));
}

#[tokio::test]
async fn a_tampered_or_outdated_link_does_nothing_and_reveals_nothing() {
    let site = site().await;
    let good = link(&site, FIRING, 1);
    for (path, status) in [
        ("/ack".to_owned(), StatusCode::NOT_FOUND),
        ("/ack?t=%3Cb%3E".to_owned(), StatusCode::NOT_FOUND),
        (good[..good.len() - 1].to_owned(), StatusCode::NOT_FOUND),
        (link(&site, FIRING, 2), StatusCode::GONE),
        (link(&site, 0xf9, 1), StatusCode::GONE),
        (link(&site, 0xf8, 1), StatusCode::GONE),
    ] {
        for method in ["GET", "POST"] {
            let response = open(&site, method, &path, &[]).await;
            assert_eq!(response.status, status, "{method} {path}");
            assert!(!text(&response).contains("DiskFull"), "{path}");
        }
    }
    assert_eq!(holder(&site), None);
}
