//! How often somebody may try to sign in, and whom the tries of others keep out.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_web::testing::site::*;

#[tokio::test]
async fn the_eleventh_wrong_try_in_a_minute_is_refused_even_with_the_right_password() {
    let site = site().await;
    for n in 0..10 {
        let from = format!("10.0.1.{n}");
        let answer = site.sign_in("vera", "not the password", &from).await;
        assert_eq!(answer.status, StatusCode::UNAUTHORIZED, "try {n}");
        site.renew_failed_sign_ins().await;
    }
    let answer = site.sign_in("vera", PASSWORD, "10.0.2.1").await;
    assert_eq!(answer.status, StatusCode::TOO_MANY_REQUESTS);
    assert_eq!(answer.json()["code"], "WK-2024");
    let wait: u64 = answer.header("retry-after").parse().unwrap();
    assert!((1..=60).contains(&wait));
    // Another account from another place is not touched.
    assert_eq!(site.sign_in("olga", PASSWORD, "10.0.2.1").await.status, StatusCode::CREATED);
}

#[tokio::test]
async fn one_source_cannot_try_many_accounts() {
    let site = site().await;
    for n in 0..10 {
        let answer = site.sign_in(&format!("user-{n}"), "not the password", "10.9.9.9").await;
        assert_eq!(answer.status, StatusCode::UNAUTHORIZED, "try {n}");
        site.renew_failed_sign_ins().await;
    }
    let answer = site.sign_in("vera", PASSWORD, "10.9.9.9").await;
    assert_eq!(answer.status, StatusCode::TOO_MANY_REQUESTS);
}

#[tokio::test]
async fn tries_at_the_same_moment_are_all_counted() {
    let site = site().await;
    let tries = (0..24).map(|n| {
        let from = format!("10.3.0.{n}");
        let site = &site;
        async move { site.sign_in("vera", "not the password", &from).await.status }
    });
    let statuses = futures_util::future::join_all(tries).await;
    let looked_at = statuses.iter().filter(|s| **s == StatusCode::UNAUTHORIZED).count();
    assert!(looked_at <= 10, "{looked_at} of 24 tries reached the password: {statuses:?}");
    assert!(statuses.iter().all(|s| s.is_client_error()), "{statuses:?}");
}

#[tokio::test]
async fn good_sign_ins_do_not_use_up_the_tries() {
    let site = site().await;
    for n in 0..25 {
        let answer = site.sign_in("vera", PASSWORD, "10.0.0.7").await;
        assert_eq!(answer.status, StatusCode::CREATED, "sign-in {n}");
    }
}

/// The cookie by which the browser is known.
fn device(answer: &TestResponse) -> String {
    let mut all = answer.headers.get_all("set-cookie").iter().map(|it| it.to_str().unwrap());
    let set = all.find(|it| it.starts_with("wk_device=")).expect("a browser is known");
    for part in ["HttpOnly", "SameSite=Lax", "Max-Age=15552000"] {
        assert!(set.contains(part), "{set}");
    }
    set.split(';').next().unwrap().to_owned()
}

#[tokio::test]
async fn wrong_tries_of_others_do_not_lock_out_the_browser_that_an_account_uses() {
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
        let answer = site.sign_in_from(cookie, "vera", PASSWORD, "10.0.2.1").await;
        assert_eq!(answer.status, status, "{cookie}");
        site.renew_failed_sign_ins().await;
    }
    // Its own tries are counted all the same, wherever they come from.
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
async fn a_browser_is_known_by_the_password_that_it_signed_in_with() {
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
