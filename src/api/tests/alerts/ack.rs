//! The link in a message: who may do what with it, and what it shows.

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

/// Of an alert that fires, told to ops@example.org.
const FIRES: u64 = 0xfa;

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

fn text(answer: &TestResponse) -> String {
    String::from_utf8(answer.body.clone()).unwrap()
}

fn holder(site: &Site) -> Option<String> {
    let deps = site.state.deps().unwrap();
    let holder = handling::holder(&deps.store, Fingerprint(FIRES), UnixMs(0)).unwrap();
    holder.map(|holder| holder.person.id)
}

#[tokio::test]
async fn opening_a_link_changes_nothing_and_its_button_takes_the_alert_without_signing_in() {
    let site = site().await;
    site.put(Kind::Contact, "cho", json!({"title": "Cho Min", "mail": "OPS@example.org"})).await;
    let path = link(&site, FIRES, 1);
    for method in ["GET", "HEAD", "GET"] {
        let page = open(&site, method, &path, &[]).await;
        assert_eq!(page.status, StatusCode::OK);
        assert_eq!(holder(&site), None, "{method}");
    }
    let page = open(&site, "GET", &path, &[]).await;
    let said = text(&page);
    for part in ["DiskFull", "&lt;b&gt;db-01&lt;/b&gt; is full", "Cho Min", "<form method=\"post\""]
    {
        assert!(said.contains(part), "{part}: {said}");
    }
    let policy = page.header("content-security-policy");
    assert!(policy.starts_with("default-src 'none'") && policy.contains("frame-ancestors 'none'"));
    // Also in a browser that is signed in, whose cookie alone would not do.
    let cookie = site.cookie("olga").await;
    let done = open(&site, "POST", &path, &[("cookie", &cookie)]).await;
    assert_eq!((done.status, done.header("location")), (StatusCode::SEE_OTHER, &path[4..]));
    assert_eq!(holder(&site).as_deref(), Some("contact/cho"));
    let after = text(&open(&site, "GET", &path, &[("accept-language", "zh-CN")]).await);
    assert!(after.contains("由你处理") && !after.contains("确认</button>"), "{after}");
    let admin = site.cookie("admin").await;
    let path = "/api/v1/audit?verb=alert-acknowledge";
    let record = site.call(&admin, "GET", path, Value::Null).await.json()["items"][0].clone();
    assert_eq!((&record["actor"], &record["via"]), (&json!("contact/cho"), &json!("link")));
    assert!(!record.to_string().contains("t="), "the link itself is nowhere: {record}");
}

#[tokio::test]
async fn whoever_was_told_silences_this_alert_alone_and_the_audit_says_who() {
    let site = site().await;
    site.put(Kind::Contact, "cho", json!({"title": "Cho Min", "mail": "OPS@example.org"})).await;
    let path = link(&site, FIRES, 1);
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
async fn who_was_faster_keeps_the_alert_unless_it_is_taken_over() {
    let site = site().await;
    let path = link(&site, FIRES, 1);
    let deps = site.state.deps().unwrap();
    let ann = handling::Person { id: "ann".into(), name: "Ann <Li>".into() };
    let wish = handling::ActionRequest::Take { over: false };
    let act = handling::Act { by: ann, at: now(), wish, text: String::new() };
    let mut care = handling::Handling::of(None, now(), now());
    care.act(&act).unwrap();
    let (condition, change) = care.write(Fingerprint(FIRES), None);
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
async fn a_link_is_worth_nothing_bent_or_for_another_firing_and_tells_nothing_then() {
    let site = site().await;
    let good = link(&site, FIRES, 1);
    for (path, status) in [
        ("/ack".to_owned(), StatusCode::NOT_FOUND),
        ("/ack?t=%3Cb%3E".to_owned(), StatusCode::NOT_FOUND),
        (good[..good.len() - 1].to_owned(), StatusCode::NOT_FOUND),
        (link(&site, FIRES, 2), StatusCode::GONE),
        (link(&site, 0xf9, 1), StatusCode::GONE),
        (link(&site, 0xf8, 1), StatusCode::GONE),
    ] {
        for method in ["GET", "POST"] {
            let answer = open(&site, method, &path, &[]).await;
            assert_eq!(answer.status, status, "{method} {path}");
            assert!(!text(&answer).contains("DiskFull"), "{path}");
        }
    }
    assert_eq!(holder(&site), None);
}
