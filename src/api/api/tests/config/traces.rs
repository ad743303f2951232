//! Another tenant's activity does not leak through side channels.

use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::Kind;

#[tokio::test]
async fn nothing_reveals_that_a_revision_belongs_to_another_project() {
    let tenants = Tenants::new().await;
    let target = |project: &str| json!({"job": "j", "project": project, "targets": ["a:9100"]});
    let mine = tenants.site.put(Kind::Target, "mine", target("shop")).await;
    let theirs = tenants.site.put(Kind::Target, "theirs", target("bank")).await;
    let last = tenants.site.put(Kind::Target, "mine2", target("shop")).await;
    let never = last + 1_000_000;
    let get = async |path: String| {
        let response = tenants.get(&path).await;
        let text = String::from_utf8_lossy(&response.body).into_owned();
        (response.status, text)
    };
    let path = |one: u64, other: u64| format!("/api/v1/history/{one}?against={other}");
    for (one, other) in [(theirs, theirs), (theirs, mine), (mine, theirs)] {
        let (status, text) = get(path(one, other)).await;
        assert_eq!(status, StatusCode::NOT_FOUND, "{one} {other}: {text}");
    }
    // The same as for a revision that never existed, except for its number and the request id.
    let detail = async |number: u64| {
        let response = tenants.get(&path(mine, number)).await.json();
        response["detail"].as_str().unwrap().replace(&number.to_string(), "N")
    };
    assert_eq!(detail(theirs).await, detail(never).await);
    let (status, text) = get(path(mine, last)).await;
    assert_eq!(status, StatusCode::OK, "{text}");
    assert!(text.contains("mine2") && !text.contains("theirs"), "{text}");
}

#[tokio::test]
async fn the_member_list_shows_scoped_users_no_more_than_the_status() {
    let tenants = Tenants::new().await;
    tenants.site.register_member().await;
    let vera = tenants.site.cookie("vera").await;
    let unscoped = tenants.site.call(&vera, "GET", "/api/v1/members", Value::Null).await.json();
    let line = &unscoped["items"][0];
    assert_eq!(
        (&line["address"], &line["url"]),
        (&json!("10.9.8.7"), &json!("https://10.9.8.7:8420"))
    );
    let scoped = tenants.get("/api/v1/members").await.json();
    let line = &scoped["items"][0];
    assert_eq!((&line["address"], &line["url"]), (&json!(""), &json!("")));
    assert_eq!((&line["id"], &line["name"]), (&json!("1"), &json!("n1")));
    let status = tenants.get("/api/v1/status").await.json();
    assert_eq!(status["nodes"][0]["address"], "");
}
