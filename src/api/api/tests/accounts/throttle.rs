//! Rate limits for sign-ins, and who is locked out by them.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_web::testing::site::*;

#[tokio::test]
async fn the_eleventh_attempt_in_a_minute_is_refused_even_with_the_right_password() {
    let site = site().await;
    for n in 0..10 {
        let from = format!("10.0.1.{n}");
        let response = site.sign_in("vera", "not the password", &from).await;
        assert_eq!(response.status, StatusCode::UNAUTHORIZED, "try {n}");
        site.renew_failed_sign_ins().await;
    }
    let response = site.sign_in("vera", PASSWORD, "10.0.2.1").await;
    assert_eq!(response.status, StatusCode::TOO_MANY_REQUESTS);
    assert_eq!(response.json()["code"], "WK-2024");
    let wait: u64 = response.header("retry-after").parse().unwrap();
    assert!((1..=60).contains(&wait));
    // Another account from another address is not affected.
    assert_eq!(site.sign_in("olga", PASSWORD, "10.0.2.1").await.status, StatusCode::CREATED);
}

#[tokio::test]
async fn one_source_cannot_try_many_accounts() {
    let site = site().await;
    for n in 0..10 {
        let response = site.sign_in(&format!("user-{n}"), "not the password", "10.9.9.9").await;
        assert_eq!(response.status, StatusCode::UNAUTHORIZED, "try {n}");
        site.renew_failed_sign_ins().await;
    }
    let response = site.sign_in("vera", PASSWORD, "10.9.9.9").await;
    assert_eq!(response.status, StatusCode::TOO_MANY_REQUESTS);
}

#[tokio::test]
async fn concurrent_attempts_are_all_counted() {
    let site = site().await;
    let attempts = (0..24).map(|n| {
        let from = format!("10.3.0.{n}");
        let site = &site;
        async move { site.sign_in("vera", "not the password", &from).await.status }
    });
    let statuses = futures_util::future::join_all(attempts).await;
    let n_checked = statuses.iter().filter(|s| **s == StatusCode::UNAUTHORIZED).count();
    assert!(n_checked <= 10, "{n_checked} of 24 tries reached the password: {statuses:?}");
    assert!(statuses.iter().all(|s| s.is_client_error()), "{statuses:?}");
}

#[tokio::test]
async fn successful_sign_ins_do_not_use_up_attempts() {
    let site = site().await;
    for n in 0..25 {
        let response = site.sign_in("vera", PASSWORD, "10.0.0.7").await;
        assert_eq!(response.status, StatusCode::CREATED, "sign-in {n}");
    }
}

/// The device cookie that a response sets.
fn device(response: &TestResponse) -> String {
    let mut all = response.headers.get_all("set-cookie").iter().map(|it| it.to_str().unwrap());
    let set = all.find(|it| it.starts_with("wk_device=")).expect("a browser is known");
    for part in ["HttpOnly", "SameSite=Lax", "Max-Age=15552000"] {
        assert!(set.contains(part), "{set}");
    }
    set.split(';').next().unwrap().to_owned()
}

#[tokio::test]
async fn failed_attempts_of_others_do_not_lock_out_a_known_browser() {
    let site = site().await;
    let vera = device(&site.sign_in("vera", PASSWORD, "10.0.0.1").await);
    let olga = device(&site.sign_in("olga", PASSWORD, "10.0.0.1").await);
    for n in 0..10 {
        let wrong = site.sign_in("vera", "not the password", &format!("10.0.1.{n}")).await;
        assert_eq!(wrong.status, StatusCode::UNAUTHORIZED);
        site.renew_failed_sign_ins().await;
    }
    for (cookie, status) in [
        ("", StatusCode::TOO_MANY_REQUESTS),
        (olga.as_str(), StatusCode::TOO_MANY_REQUESTS),
        ("wk_device=made-up", StatusCode::TOO_MANY_REQUESTS),
        (vera.as_str(), StatusCode::CREATED),
        ("", StatusCode::TOO_MANY_REQUESTS),
    ] {
        let response = site.sign_in_from(cookie, "vera", PASSWORD, "10.0.2.1").await;
        assert_eq!(response.status, status, "{cookie}");
        site.renew_failed_sign_ins().await;
    }
    // The browser's own attempts are still counted, from whichever address.
    for n in 0..10 {
        let from = format!("10.0.3.{n}");
        let wrong = site.sign_in_from(&vera, "vera", "not the password", &from).await;
        assert_eq!(wrong.status, StatusCode::UNAUTHORIZED, "try {n}");
        site.renew_failed_sign_ins().await;
    }
    let locked = site.sign_in_from(&vera, "vera", PASSWORD, "10.0.4.1").await;
    assert_eq!(locked.status, StatusCode::TOO_MANY_REQUESTS);
}

#[tokio::test]
async fn a_password_change_invalidates_the_device_cookie() {
    let site = site().await;
    let known = device(&site.sign_in("vera", PASSWORD, "10.0.0.1").await);
    let cookie = site.cookie("vera").await;
    let new = json!({"password": "a new long password", "current": PASSWORD});
    let set = site.call(&cookie, "POST", "/api/v1/users/vera/password", new).await;
    let renewed = device(&set);
    for n in 0..10 {
        site.sign_in("vera", "not the password", &format!("10.0.1.{n}")).await;
        site.renew_failed_sign_ins().await;
    }
    let sign_in = |cookie: String| {
        let site = &site;
        async move { site.sign_in_from(&cookie, "vera", "a new long password", "10.0.2.1").await }
    };
    assert_eq!(sign_in(known).await.status, StatusCode::TOO_MANY_REQUESTS);
    assert_eq!(sign_in(renewed).await.status, StatusCode::CREATED);
}
