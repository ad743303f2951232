//! Streaming responses end when the client loses its access.

use crate::tests::{tenants::*, *};
use axum::body::BodyDataStream;
use futures_util::StreamExt as _;
use serde_json::json;
use std::sync::atomic::{AtomicUsize, Ordering};
use watchkeep_model::{Kind, UnixMs, label::Labels, resource::Key, spec::RoleName};
use watchkeep_store::{
    command::{Change, Space},
    testing::PATIENCE,
};
use watchkeep_web::testing::site::*;

const EVENTS: &str = "/api/v1/events";

async fn open(router: &Router, path: &str, header: &str, value: &str) -> BodyDataStream {
    let request = Request::get(path).header(header, value).body(Body::empty()).unwrap();
    let response = router.clone().oneshot(request).await.unwrap();
    assert_eq!(response.status(), StatusCode::OK);
    response.into_body().into_data_stream()
}

/// The next part; `None` = the stream ended.
async fn next(stream: &mut BodyDataStream) -> Option<String> {
    let part = tokio::time::timeout(PATIENCE, stream.next()).await.expect("in time");
    part.map(|part| String::from_utf8_lossy(&part.unwrap()).into_owned())
}

async fn until(stream: &mut BodyDataStream, expected: &str) -> String {
    let mut text = String::new();
    while !text.contains(expected) {
        text.push_str(&next(stream).await.unwrap_or_else(|| panic!("ended: {text}")));
    }
    text
}

/// Reads to the end of the stream. Keep-alives arrive as long as it is open, so the timeout is for the whole.
async fn rest(stream: &mut BodyDataStream) -> String {
    let mut text = String::new();
    let read_all = async {
        while let Some(part) = next(stream).await {
            text.push_str(&part);
        }
    };
    tokio::time::timeout(PATIENCE, read_all).await.expect("the stream ends");
    text
}

async fn write(site: &Site, change: Change) {
    let deps = site.state.deps().unwrap();
    deps.write("system", "test", Vec::new(), vec![change]).await.unwrap();
}

fn delete(kind: Kind, name: &str) -> Change {
    Change::Delete(Key { kind, name: name.parse().unwrap() })
}

fn target(project: &str) -> Value {
    json!({"job": "j", "project": project, "targets": ["a:9100"]})
}

/// Asserts that `change` ends the client's stream before it reports any later write.
async fn assert_stream_ends(tenants: &Tenants, header: &str, value: &str, change: Change) {
    // Unique names, since putting an unchanged object makes no event.
    static CALLS: AtomicUsize = AtomicUsize::new(0);
    let call = CALLS.fetch_add(1, Ordering::Relaxed);
    let named = |what: &str| format!("{what}-{call}");
    let mut stream = open(&tenants.site.router, EVENTS, header, value).await;
    tenants.site.put(Kind::Target, &named("before"), target("shop")).await;
    until(&mut stream, &named("target/before")).await;
    let description = format!("{change:?}");
    write(&tenants.site, change).await;
    tenants.site.put(Kind::Target, &named("late"), target("bank")).await;
    tenants.site.put(Kind::Target, &named("mine"), target("shop")).await;
    let text = rest(&mut stream).await;
    assert!(
        !text.contains("target/late") && !text.contains("target/mine"),
        "{description}: {text}"
    );
}

async fn token(site: &Site, name: &str, scope: &[&str]) -> String {
    format!("Bearer {}", create_token(site, name, RoleName::Viewer, scope).await)
}

#[tokio::test]
async fn deleting_narrowing_or_expiring_a_token_ends_its_streams() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let wide = &[r#"project=~"shop|bank""#];
    for (name, change) in [
        ("gone", delete(Kind::Token, "gone")),
        (
            "shrunk",
            Change::Put {
                kind: Kind::Token,
                name: "shrunk".parse().unwrap(),
                labels: Labels::new(),
                spec: json!({"role": "viewer", "scope": [MATCHER]}),
            },
        ),
        (
            "expired",
            Change::Put {
                kind: Kind::Token,
                name: "expired".parse().unwrap(),
                labels: Labels::new(),
                spec: json!({"role": "viewer", "scope": wide, "expires": "2020-01-01T00:00:00Z"}),
            },
        ),
    ] {
        let token = token(site, name, wide).await;
        assert_stream_ends(&tenants, "authorization", &token, change).await;
    }
}

#[tokio::test]
async fn a_token_that_expires_ends_its_streams_without_a_write() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let token = token(site, "brief", &[]).await;
    // On a busy machine the token may expire before the stream is open, so retry with a longer lifetime.
    for seconds in [3, 30, 120] {
        let end = UnixMs(watchkeep_base::clock::now().0 + seconds * 1_000);
        let spec = json!({"role": "viewer", "expires": end.to_string()});
        site.put(Kind::Token, "brief", spec).await;
        let request = Request::get(EVENTS).header("authorization", &token);
        let response = site.router.clone().oneshot(request.body(Body::empty()).unwrap()).await;
        let response = response.unwrap();
        if response.status() == StatusCode::OK {
            let before = format!("before-{seconds}");
            site.put(Kind::Target, &before, target("bank")).await;
            let text = rest(&mut response.into_body().into_data_stream()).await;
            assert!(watchkeep_base::clock::now() >= end, "it ended too soon: {text}");
            if text.contains(&format!("target/{before}")) {
                return;
            }
        }
        assert!(watchkeep_base::clock::now() >= end, "not served while it counts");
    }
    panic!("nobody ever listened in time");
}

#[tokio::test]
async fn a_session_that_ends_and_an_account_that_is_disabled_end_their_streams() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let olga = site.cookie("olga").await;
    let id = olga.split_once('=').unwrap().1;
    assert_stream_ends(&tenants, "cookie", &olga, watchkeep_access::session::close(id)).await;
    let vera = site.cookie("vera").await;
    let disabled = Change::Put {
        kind: Kind::User,
        name: "vera".parse().unwrap(),
        labels: Labels::new(),
        spec: json!({"role": "viewer", "disabled": true}),
    };
    assert_stream_ends(&tenants, "cookie", &vera, disabled).await;
}

#[tokio::test]
async fn unrelated_changes_do_not_end_a_sessions_stream() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let vera = site.cookie("vera").await;
    let mut stream = open(&site.router, EVENTS, "cookie", &vera).await;
    // Other users sign in, and roles change.
    site.cookie("olga").await;
    site.put(Kind::Role, "role", json!({"title": "x", "base": "viewer"})).await;
    site.put(Kind::Target, "after", target("bank")).await;
    until(&mut stream, "target/after").await;
}

#[tokio::test]
async fn a_followed_log_ends_when_the_token_is_revoked() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    site.cluster.follow();
    let token = create_token(site, "reader", RoleName::Operator, &[]).await;
    site.register_member().await;
    let path = "/api/v1/logs/1/prometheus?tail=1&follow=true";
    let bearer = format!("Bearer {token}");
    let mut stream = open(&site.router, path, "authorization", &bearer).await;
    assert_eq!(next(&mut stream).await.as_deref(), Some("line 0\n"));
    write(site, delete(Kind::Token, "reader")).await;
    assert_eq!(next(&mut stream).await, None);
}

#[tokio::test]
async fn changes_in_other_projects_are_not_even_reported_as_a_topic() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let bearer = format!("Bearer {}", tenants.developer);
    let mut stream = open(&site.router, EVENTS, "authorization", &bearer).await;
    site.put(Kind::Target, "theirs", target("bank")).await;
    write(site, delete(Kind::Target, "theirs")).await;
    site.put(Kind::Route, "mine", json!({"project": "shop", "receiver": "of-shop-ops"})).await;
    let text = until(&mut stream, "route/mine").await;
    assert!(!text.contains("targets"), "{text}");
    // The deletion of the client's own object is reported, although the object is no longer visible.
    write(site, delete(Kind::Route, "mine")).await;
    until(&mut stream, "routes").await;
    let row = Change::PutRow(Space::Fault, "x".into(), "x".into());
    write(site, row).await;
    until(&mut stream, "status").await;
}
