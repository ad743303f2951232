//! The second factor: enabling, using and removing it.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_access::totp::TotpSecret;
use watchkeep_base::clock::now;
use watchkeep_base::redact::Secret;
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/session/totp";

/// An authenticator app.
struct App {
    secret: TotpSecret,
    /// The code that confirmed it.
    first: String,
}

/// The code of the time step `ahead` steps from now. The server accepts one step either way.
fn code(secret: &TotpSecret, ahead: i64) -> String {
    secret.code((now().0 / 30_000).checked_add_signed(ahead).unwrap())
}

impl App {
    fn code(&self, ahead: i64) -> String {
        code(&self.secret, ahead)
    }
}

async fn sign_in(site: &Site, totp: Option<&str>) -> TestResponse {
    sign_in_at(&site.router, totp).await
}

async fn sign_in_at(router: &Router, totp: Option<&str>) -> TestResponse {
    let body = json!({"user": "vera", "password": PASSWORD, "totp": totp});
    let request = Request::post("/api/v1/session").header("content-type", "application/json");
    send(router, request.body(Body::from(body.to_string())).unwrap()).await
}

/// Enables a second factor for `vera`, confirmed with the previous step's code.
async fn with_factor(site: &Site) -> (App, String) {
    let cookie = site.cookie("vera").await;
    let created = site.call(&cookie, "POST", PATH, json!({"password": PASSWORD})).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", String::from_utf8_lossy(&created.body));
    let created = created.json();
    let base32 = created["secret"].as_str().unwrap();
    assert!(created["uri"].as_str().unwrap().contains(&format!("secret={base32}&")));
    let bytes = data_encoding::BASE32_NOPAD.decode(base32.as_bytes()).unwrap();
    let secret = TotpSecret::from_bytes(Secret::new(bytes));
    // Retry, since a new step may begin meanwhile and make the code too old.
    for _ in 0..5 {
        let first = code(&secret, -1);
        let confirmed = site.call(&cookie, "PUT", PATH, json!({"code": first})).await;
        if confirmed.status == StatusCode::NO_CONTENT {
            return (App { secret, first }, cookie);
        }
    }
    panic!("no code confirms it");
}

fn assert_code_required(response: &TestResponse, why: &str) {
    assert_eq!(response.status, StatusCode::UNAUTHORIZED, "{why}");
    assert_eq!(response.json()["code"], "WK-2026", "{why}");
    assert_eq!(response.header("set-cookie"), "", "{why}");
}

#[tokio::test]
async fn sign_in_requires_a_code_after_the_password_and_accepts_each_once() {
    let site = site().await;
    let (app, _) = with_factor(&site).await;
    assert_code_required(&sign_in(&site, None).await, "no code");
    assert_code_required(&sign_in(&site, Some("")).await, "an empty code");
    assert_code_required(&sign_in(&site, Some("000000")).await, "a wrong code");
    assert_code_required(&sign_in(&site, Some(&app.first)).await, "the code that confirmed it");
    let code = app.code(0);
    assert_eq!(sign_in(&site, Some(&code)).await.status, StatusCode::CREATED);
    assert_code_required(&sign_in(&site, Some(&code)).await, "a code for the second time");
    assert_eq!(sign_in(&site, Some(&app.code(1))).await.status, StatusCode::CREATED);
    // A wrong password does not reveal that there is a second factor.
    let wrong = site.sign_in("vera", "not the password", "10.0.0.9").await;
    assert_eq!(wrong.json()["code"], "WK-2021");
}

#[tokio::test]
async fn one_code_opens_one_session_whichever_nodes_it_is_sent_to() {
    let site = site().await;
    let (app, _) = with_factor(&site).await;
    let services = [(); 3].map(|()| {
        let state = closed();
        state.open(site.state.deps().unwrap().clone());
        service(&state)
    });
    let code = app.code(0);
    let attempts = services.iter().map(|service| sign_in_at(service, Some(&code)));
    let responses = futures_util::future::join_all(attempts).await;
    let n_signed_in =
        responses.iter().filter(|response| response.status == StatusCode::CREATED).count();
    assert_eq!(n_signed_in, 1);
}

#[tokio::test]
async fn codes_are_rate_limited_even_with_the_right_password() {
    let site = site().await;
    let (app, _) = with_factor(&site).await;
    let wrong = format!("{:06}", (app.code(0).parse::<u32>().unwrap() + 1) % 1_000_000);
    let mut n_attempts = 0;
    for n in 0..30 {
        // From a new address each time, with a password-only attempt in between.
        let body = json!({"user": "vera", "password": PASSWORD, "totp": wrong});
        let response = site.sign_in_with(&body, &format!("10.1.{n}.1")).await;
        if response.status == StatusCode::TOO_MANY_REQUESTS {
            break;
        }
        n_attempts += 1;
        assert_code_required(
            &site.sign_in("vera", PASSWORD, &format!("10.2.{n}.1")).await,
            "no code",
        );
    }
    assert_eq!(n_attempts, 10);
    let right = json!({"user": "vera", "password": PASSWORD, "totp": app.code(0)});
    let response = site.sign_in_with(&right, "10.3.0.1").await;
    assert_eq!(response.status, StatusCode::TOO_MANY_REQUESTS);
    let wait: u64 = response.header("retry-after").parse().unwrap();
    assert!(wait > 60 && wait <= 3600, "{wait}");
}

#[tokio::test]
async fn disabling_needs_password_and_code_or_an_admin() {
    let site = site().await;
    let (app, cookie) = with_factor(&site).await;
    let off = format!("{PATH}/off");
    let body = |password: &str, code: &str| json!({"password": password, "code": code});
    for wrong in [body("not the password", &app.code(0)), body(PASSWORD, "000000")] {
        let response = site.call(&cookie, "POST", &off, wrong.clone()).await;
        assert_eq!(response.status, StatusCode::FORBIDDEN, "{wrong}");
    }
    let again = site.call(&cookie, "POST", PATH, json!({"password": PASSWORD})).await;
    assert_eq!(again.status, StatusCode::CONFLICT);
    let response = site.call(&cookie, "POST", &off, body(PASSWORD, &app.code(0))).await;
    assert_eq!(response.status, StatusCode::NO_CONTENT);
    assert_eq!(sign_in(&site, None).await.status, StatusCode::CREATED);

    let (_, cookie) = with_factor(&site).await;
    let reset = "/api/v1/users/vera/totp";
    let own = site.call(&cookie, "DELETE", reset, Value::Null).await;
    assert_eq!(own.status, StatusCode::FORBIDDEN);
    let admin = site.cookie("admin").await;
    let removed = site.call(&admin, "DELETE", reset, Value::Null).await;
    assert_eq!(removed.status, StatusCode::NO_CONTENT);
    assert_eq!(sign_in(&site, None).await.status, StatusCode::CREATED);

    // An admin's session, which may have been left open, cannot remove its own second factor. A token can.
    let own = "/api/v1/users/admin/totp";
    let refused = site.call(&admin, "DELETE", own, Value::Null).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
    let new = json!({"name": "t", "role": "admin"});
    let created = site.call(&admin, "POST", "/api/v1/tokens", new).await.json();
    let token = created["token"].as_str().unwrap();
    let by_token = site.bearer(token, "DELETE", own, Value::Null).await;
    assert_eq!(by_token.status, StatusCode::NO_CONTENT);
}

#[tokio::test]
async fn enabling_needs_the_password_and_a_first_code() {
    let site = site().await;
    let cookie = site.cookie("vera").await;
    let wrong = site.call(&cookie, "POST", PATH, json!({"password": "guessed"})).await;
    assert_eq!(wrong.status, StatusCode::FORBIDDEN);
    let none = site.call(&cookie, "PUT", PATH, json!({"code": "123456"})).await;
    assert_eq!(none.status, StatusCode::NOT_FOUND);
    let started = site.call(&cookie, "POST", PATH, json!({"password": PASSWORD})).await;
    assert_eq!(started.status, StatusCode::CREATED);
    let wrong = site.call(&cookie, "PUT", PATH, json!({"code": "1"})).await;
    assert_eq!((wrong.status, &wrong.json()["code"]), (StatusCode::FORBIDDEN, &json!("WK-2026")));
    assert_eq!(sign_in(&site, None).await.status, StatusCode::CREATED);
    let shown = site.call(&cookie, "GET", PATH, Value::Null).await.json();
    assert_eq!(shown, json!({"enabled": false, "since": null}));
}

#[tokio::test]
async fn the_secret_is_stored_sealed_and_a_damaged_row_blocks_the_sign_in() {
    let site = site().await;
    let (app, _) = with_factor(&site).await;
    let (_, row) = site.store.row(Space::Credential, b"totp/vera").unwrap().unwrap();
    let text = String::from_utf8(row.to_vec()).unwrap();
    let base32 = app.secret.to_base32();
    assert!(!text.contains(base32.expose().as_str()) && text.contains("sealed"), "{text}");
    let damaged = Change::PutRow(
        Space::Credential,
        "totp/vera".into(),
        text.replace("\"v\":1", "\"v\":\"x\"").into(),
    );
    let deps = site.state.deps().unwrap();
    deps.write("test", "damage", Vec::new(), vec![damaged]).await.unwrap();
    let response = sign_in(&site, Some(&app.code(0))).await;
    assert_eq!(response.status, StatusCode::INTERNAL_SERVER_ERROR);
    assert_eq!(response.header("set-cookie"), "");
}
