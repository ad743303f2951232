//! The sealed sign-in that Grafana passes on to its data source.

use crate::testing::site;
use axum::http::{Request, StatusCode, request::Parts};
use serde_json::Value;
use watchkeep_base::clock::now;
use watchkeep_web::auth::delegation::{PURPOSE, open, seal};

fn parts(header: &str, value: &str) -> Parts {
    Request::get("/").header(header, value).body(()).unwrap().into_parts().0
}

#[tokio::test]
async fn a_delegated_credential_ends_with_the_session() {
    let site = site().await;
    let cookie = site.cookie("vera").await;
    let sealed = seal(&site.state, &parts("cookie", &cookie)).unwrap();
    assert!(!sealed.contains(cookie.split('=').nth(1).unwrap()));
    assert_eq!(open(&site.state, &sealed).unwrap().actor, "vera");
    let signed_out = site.call(&cookie, "DELETE", "/api/v1/session", Value::Null).await;
    assert!(signed_out.status.is_success());
    let error = open(&site.state, &sealed).unwrap_err();
    assert_eq!(error.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn a_delegated_credential_cannot_be_forged() {
    let site = site().await;
    assert!(seal(&site.state, &parts("accept", "*/*")).is_err(), "nothing is shown");
    let key = site.state.deps().unwrap().data_key.clone();
    let cookie = site.cookie("vera").await;
    let id = cookie.split('=').nth(1).unwrap();
    let sealed_for = |purpose: &str, until: u64| {
        key.seal(purpose, format!("session {until} {id}").as_bytes()).unwrap()
    };
    let soon = now().0 + 60_000;
    assert!(open(&site.state, &sealed_for(PURPOSE, soon)).is_ok());
    for bad in
        [sealed_for("device", soon), sealed_for(PURPOSE, now().0 - 1), id.to_owned(), String::new()]
    {
        assert!(open(&site.state, &bad).is_err(), "{bad}");
    }
}
