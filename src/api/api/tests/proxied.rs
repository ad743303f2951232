//! The client's address behind a trusted proxy (10.77.0.0/16) and an untrusted one, and what anonymous clients learn.

use super::*;
use crate::testing::site;
use axum::http::request::Builder;
use serde_json::json;
use watchkeep_web::{auth::RemoteAddress, proxies::Scheme, testing::site::*};

const PROXY: &str = "10.77.0.1";

fn from(peer: &str, request: Builder, body: Body) -> Request<Body> {
    let mut request = request.body(body).unwrap();
    request.extensions_mut().insert(RemoteAddress(peer.parse().unwrap()));
    request.extensions_mut().insert(Scheme::Http);
    request
}

async fn sign_in(
    site: &Site,
    peer: &str,
    lines: &[&str],
    headers: &[(&str, &str)],
) -> TestResponse {
    let mut request = Request::post("/api/v1/session").header("content-type", "application/json");
    for line in lines {
        request = request.header("x-forwarded-for", *line);
    }
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let body = json!({"user": "vera", "password": PASSWORD}).to_string();
    send(&site.router, from(peer, request, Body::from(body))).await
}

/// The source address that the session list shows for a new session.
async fn opened_from(site: &Site, response: &TestResponse) -> String {
    assert_eq!(response.status, StatusCode::CREATED);
    let cookie = response.header("set-cookie").split(';').next().unwrap().to_owned();
    let all = site.call(&cookie, "GET", "/api/v1/sessions", Value::Null).await;
    let all = all.json();
    let own = all["items"].as_array().unwrap().iter().find(|item| item["current"] == true);
    own.unwrap_or_else(|| panic!("{all}"))["from"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn the_source_is_the_forwarded_address_only_behind_a_trusted_proxy() {
    let site = site().await;
    for (peer, lines, expected) in [
        (PROXY, &["198.51.100.1"][..], "198.51.100.1"),
        (PROXY, &["127.0.0.1, 198.51.100.1"], "198.51.100.1"),
        (PROXY, &["127.0.0.1", "198.51.100.1", "10.77.3.3"], "198.51.100.1"),
        (PROXY, &["198.51.100.1, nobody"], PROXY),
        (PROXY, &[], PROXY),
        ("203.0.113.9", &["198.51.100.1"], "203.0.113.9"),
    ] {
        let response = sign_in(&site, peer, lines, &[]).await;
        assert_eq!(opened_from(&site, &response).await, expected, "{peer} {lines:?}");
        site.clear_failed_sign_ins().await;
    }
}

#[tokio::test]
async fn failed_sign_ins_behind_a_proxy_do_not_lock_out_other_clients() {
    let site = site().await;
    let wrong = json!({"user": "nobody", "password": "wrong wrong wrong"}).to_string();
    let guess = |source: &str| {
        let request = Request::post("/api/v1/session").header("content-type", "application/json");
        let request = request.header("x-forwarded-for", source);
        from(PROXY, request, Body::from(wrong.clone()))
    };
    let mut last = StatusCode::OK;
    for _ in 0..11 {
        last = send(&site.router, guess("198.51.100.1")).await.status;
        site.renew_failed_sign_ins().await;
    }
    assert_eq!(last, StatusCode::TOO_MANY_REQUESTS);
    assert_eq!(sign_in(&site, PROXY, &["198.51.100.2"], &[]).await.status, StatusCode::CREATED);
    let same = sign_in(&site, PROXY, &["198.51.100.1"], &[]).await;
    assert_eq!(same.status, StatusCode::TOO_MANY_REQUESTS);
}

#[tokio::test]
async fn the_origins_scheme_is_compared_with_the_forwarded_one() {
    let site = site().await;
    let own = [("host", "mon.example.org"), ("origin", "https://mon.example.org")];
    let with = |more: &[(&'static str, &'static str)]| [&own[..], more].concat();
    for (peer, headers, expected) in [
        (PROXY, with(&[("x-forwarded-proto", "https")]), StatusCode::CREATED),
        (PROXY, with(&[("x-forwarded-proto", "http")]), StatusCode::FORBIDDEN),
        ("203.0.113.9", with(&[]), StatusCode::FORBIDDEN),
        ("203.0.113.9", with(&[("x-forwarded-proto", "https")]), StatusCode::FORBIDDEN),
        ("203.0.113.9", with(&[("sec-fetch-site", "same-origin")]), StatusCode::CREATED),
    ] {
        let response = sign_in(&site, peer, &[], &headers).await;
        assert_eq!(response.status, expected, "{peer} {headers:?}");
    }
}

#[tokio::test]
async fn anonymous_clients_cannot_wait_for_an_index_or_learn_it() {
    let site = site().await;
    let with_future_index = |request: Builder| {
        request.header("x-wk-min-index", "99999999999").body(Body::empty()).unwrap()
    };
    for path in ["/api/v1/status", "/api/v1/session/oidc", "/v1/notify/x"] {
        let response = send(&site.router, with_future_index(Request::get(path))).await;
        assert!(response.headers.get("x-wk-index").is_none(), "{path} {}", response.status);
        // That is the error after waiting for the index in vain.
        assert!(!String::from_utf8_lossy(&response.body).contains("WK-2032"), "{path}");
    }
    let bad = Request::get("/api/v1/status").header("authorization", "Bearer x");
    assert_eq!(send(&site.router, with_future_index(bad)).await.status, StatusCode::UNAUTHORIZED);
    let vera = site.cookie("vera").await;
    let request = Request::get("/api/v1/status").header("cookie", vera);
    let known = request.header("x-wk-min-index", "1").body(Body::empty()).unwrap();
    let known = send(&site.router, known).await;
    assert_eq!(known.status, StatusCode::OK);
    assert!(known.header("x-wk-index").parse::<u64>().unwrap() > 0);
}

#[tokio::test]
async fn two_host_headers_are_rejected() {
    let site = site().await;
    let request = Request::get("/-/healthy").header("host", "a").header("host", "b");
    let response = send(&site.router, request.body(Body::empty()).unwrap()).await;
    assert_eq!(response.status, StatusCode::BAD_REQUEST);
    assert_eq!(response.json()["code"], "WK-2001");
}

#[test]
fn hsts_is_sent_only_when_it_is_enabled() {
    let state = |hsts| {
        let (_, waiting) = watch::channel(String::new());
        AppState::new(Settings { hsts, ..settings() }, waiting)
    };
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        for (hsts, expected) in [(true, "max-age=15552000"), (false, "")] {
            let response = get(&service(&state(hsts)), "/-/healthy").await;
            assert_eq!(response.header("strict-transport-security"), expected);
        }
    });
}
