//! Listing and ending sessions.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

async fn sessions(site: &Site, cookie: &str, query: &str) -> Vec<Value> {
    let response = site.call(cookie, "GET", &format!("/api/v1/sessions{query}"), Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    response.json()["items"].as_array().unwrap().clone()
}

async fn is_valid(site: &Site, cookie: &str) -> bool {
    site.call(cookie, "GET", "/api/v1/session", Value::Null).await.status == StatusCode::OK
}

#[tokio::test]
async fn users_list_and_end_only_their_own_sessions() {
    let site = site().await;
    let current_cookie = site.cookie("vera").await;
    let other_cookie = site.cookie("vera").await;
    let olga = site.cookie("olga").await;
    let own_sessions = sessions(&site, &current_cookie, "").await;
    assert_eq!(own_sessions.len(), 2);
    assert_eq!(own_sessions.iter().filter(|it| it["current"] == true).count(), 1);
    assert!(own_sessions.iter().all(|it| it["user"] == "vera" && it["from"] == "10.0.0.1"));
    // The list does not contain the cookie.
    let text = serde_json::to_string(&own_sessions).unwrap();
    let secret = other_cookie.split_once('=').unwrap().1;
    assert!(!text.contains(secret));

    for path in ["/api/v1/sessions?user=olga", "/api/v1/sessions?user=*"] {
        for method in ["GET", "DELETE"] {
            let response = site.call(&current_cookie, method, path, Value::Null).await;
            assert_eq!(response.status, StatusCode::FORBIDDEN, "{method} {path}");
        }
    }
    let olgas_id = sessions(&site, &olga, "").await[0]["id"].as_str().unwrap().to_owned();
    let path = format!("/api/v1/sessions/{olgas_id}");
    let denied = site.call(&current_cookie, "DELETE", &path, Value::Null).await;
    assert_eq!(denied.status, StatusCode::NOT_FOUND, "not told that it exists");
    assert!(is_valid(&site, &olga).await);

    let other = own_sessions.iter().find(|it| it["current"] == false).unwrap();
    let path = format!("/api/v1/sessions/{}", other["id"].as_str().unwrap());
    let ended = site.call(&current_cookie, "DELETE", &path, Value::Null).await;
    assert_eq!(ended.status, StatusCode::NO_CONTENT);
    assert!(is_valid(&site, &current_cookie).await && !is_valid(&site, &other_cookie).await);
}

#[tokio::test]
async fn signing_out_everywhere_keeps_the_current_session() {
    let site = site().await;
    let cookies = [site.cookie("vera").await, site.cookie("vera").await, site.cookie("vera").await];
    let ended = site.call(&cookies[1], "DELETE", "/api/v1/sessions", Value::Null).await;
    assert_eq!(ended.json(), json!({"n_ended": 2}));
    for (index, cookie) in cookies.iter().enumerate() {
        assert_eq!(is_valid(&site, cookie).await, index == 1);
    }
}

#[tokio::test]
async fn admins_list_and_end_all_sessions_and_a_new_password_ends_the_old_ones() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let vera = site.cookie("vera").await;
    let olga = site.cookie("olga").await;
    assert_eq!(sessions(&site, &admin, "?user=*").await.len(), 3);
    assert_eq!(sessions(&site, &admin, "?user=vera").await.len(), 1);
    let id = sessions(&site, &admin, "?user=olga").await[0]["id"].as_str().unwrap().to_owned();
    site.call(&admin, "DELETE", &format!("/api/v1/sessions/{id}"), Value::Null).await;
    assert!(!is_valid(&site, &olga).await);

    let second = site.cookie("vera").await;
    let body = json!({"current": PASSWORD, "password": "another horse battery"});
    let changed = site.call(&vera, "POST", "/api/v1/users/vera/password", body).await;
    assert_eq!(changed.status, StatusCode::NO_CONTENT);
    assert!(!is_valid(&site, &second).await && !is_valid(&site, &vera).await);
    let renewed = changed.header("set-cookie").split(';').next().unwrap().to_owned();
    assert!(is_valid(&site, &renewed).await);
    let remaining = sessions(&site, &admin, "?user=vera").await;
    assert_eq!(remaining.len(), 1);
}

#[tokio::test]
async fn a_session_of_an_older_binary_is_listed_without_the_newer_fields() {
    let site = site().await;
    let cookie = site.cookie("vera").await;
    let deps = site.state.deps().unwrap();
    let space = Space::Session;
    let (key, _, row) = site.store.rows(space, b"", 1).unwrap().remove(0);
    let mut old: Value = serde_json::from_slice(&row).unwrap();
    for field in ["from", "agent", "last_from"] {
        old.as_object_mut().unwrap().remove(field);
    }
    let put = Change::PutRow(space, key, serde_json::to_vec(&old).unwrap().into());
    deps.write("system", "store a session in the old format", Vec::new(), vec![put]).await.unwrap();
    let own_sessions = sessions(&site, &cookie, "").await;
    assert_eq!((own_sessions.len(), &own_sessions[0]["from"]), (1, &Value::Null));
}

/// Moves the last use of every session back by `minutes`.
async fn backdate_last_use(site: &Site, minutes: u64) {
    let rows = site.store.rows(Space::Session, b"", 100).unwrap();
    let backdated = rows.into_iter().map(|(key, _, row)| {
        let mut row: Value = serde_json::from_slice(&row).unwrap();
        let last = watchkeep_model::UnixMs::parse(row["last"].as_str().unwrap()).unwrap();
        row["last"] = json!(watchkeep_model::UnixMs(last.0 - minutes * 60_000).to_string());
        Change::PutRow(Space::Session, key, serde_json::to_vec(&row).unwrap().into())
    });
    let deps = site.state.deps().unwrap();
    deps.write("test", "backdate the sessions", Vec::new(), backdated.collect()).await.unwrap();
}

/// Waits until only `n_before` tasks are alive, that is, until a request's background tasks have ended.
async fn wait_for_background_tasks(n_before: usize) {
    let metrics = tokio::runtime::Handle::current().metrics();
    let all_ended = async {
        while metrics.num_alive_tasks() > n_before {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(watchkeep_store::testing::PATIENCE, all_ended).await.expect("tasks end");
}

#[tokio::test]
async fn a_concurrent_update_of_the_last_use_does_not_undo_a_sign_out() {
    for (minutes, from) in [(31, "10.0.0.1"), (2, "10.0.0.2")] {
        let site = site().await;
        let cookie = site.cookie("vera").await;
        let session_id = sessions(&site, &cookie, "").await[0]["id"].as_str().unwrap().to_owned();
        for path in ["/api/v1/session".to_owned(), format!("/api/v1/sessions/{session_id}")] {
            let cookie = match path.ends_with("session") {
                true => site.cookie("vera").await,
                false => cookie.clone(),
            };
            backdate_last_use(&site, minutes).await;
            let n_before = tokio::runtime::Handle::current().metrics().num_alive_tasks();
            let response = site.call_from(from, &cookie, "DELETE", &path).await;
            assert_eq!(response.status, StatusCode::NO_CONTENT);
            wait_for_background_tasks(n_before).await;
            assert!(
                !is_valid(&site, &cookie).await,
                "DELETE {path} after {minutes} min from {from}"
            );
        }
    }
}
