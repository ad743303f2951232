//! Upgrades as people ask for them: who may, what is refused, and what is shown meanwhile.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::level::FIRST_RELEASE;
use watchkeep_store::command::{Change, Space};
use watchkeep_upgrade::rows::{self, PlanOutcome};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/upgrade";

/// Sends a file.
async fn take(site: &Site, cookie: &str, file: &[u8]) -> TestResponse {
    let request = Request::post(format!("{PATH}/file"))
        .header("host", "mon1:8420")
        .header("origin", "http://mon1:8420")
        .header("cookie", cookie)
        .header("x-wk-request", "1")
        .header("content-type", "application/octet-stream");
    send(&site.router, request.body(Body::from(file.to_vec())).unwrap()).await
}

#[tokio::test]
async fn what_is_no_binary_and_no_bundle_is_refused_with_the_reason() {
    let site = site().await;
    let (admin, olga) = (site.cookie("admin").await, site.cookie("olga").await);
    assert_eq!(take(&site, &olga, b"#!/bin/sh\n").await.status, StatusCode::FORBIDDEN);
    for (file, reason) in [
        (b"#!/bin/sh\n".as_slice(), "neither"),
        (b"", "neither"),
        (b"PK\x03\x04 and no more", "bundle"),
    ] {
        let refused = take(&site, &admin, file).await;
        let (status, problem) = (refused.status, refused.json());
        assert_eq!(
            (status, &problem["code"]),
            (StatusCode::UNPROCESSABLE_ENTITY, &"WK-2041".into())
        );
        assert!(problem["detail"].as_str().unwrap().contains(reason), "{problem}");
    }
}

#[tokio::test]
async fn an_upgrade_begins_is_shown_and_ends_when_an_admin_says_so() {
    let site = site().await;
    site.register_member().await;
    let (admin, vera) = (site.cookie("admin").await, site.cookie("vera").await);
    let none = site.call(&vera, "GET", PATH, Value::Null).await.json();
    assert_eq!(none, json!({"plan": null, "back": null}));
    let unknown = site.call(&admin, "POST", PATH, json!({"sha256": "0".repeat(64)})).await;
    assert_eq!(unknown.status, StatusCode::NOT_FOUND);
    let back = site.call(&admin, "POST", PATH, json!({"back": true})).await;
    assert_eq!((back.status, &back.json()["code"]), (StatusCode::CONFLICT, &"WK-2042".into()));

    // The binary of this very test stands for one that was sent before.
    let own = site.state.deps().unwrap().upgrades.own().await.unwrap();
    let wish = json!({ "sha256": own.sha256 });
    let denied = site.call(&vera, "POST", PATH, wish.clone()).await;
    assert_eq!(denied.status, StatusCode::FORBIDDEN);
    for _ in 0..2 {
        let begun = site.call(&admin, "POST", PATH, wish.clone()).await;
        assert_eq!(begun.status, StatusCode::ACCEPTED, "{}", String::from_utf8_lossy(&begun.body));
    }
    let shown = site.call(&vera, "GET", PATH, Value::Null).await.json();
    let plan = &shown["plan"];
    assert_eq!((&plan["state"], &plan["by"]), (&json!("running"), &json!("admin")));
    assert_eq!(plan["nodes"][0]["state"], "preparing");
    assert_eq!(plan["waits"]["on"], "answer", "the node has said nothing yet: {plan}");
    let other = json!({"sha256": own.sha256, "rehearsal": true});
    assert_eq!(site.call(&admin, "POST", PATH, other).await.status, StatusCode::CONFLICT);

    let stopped = site.call(&admin, "DELETE", PATH, Value::Null).await.json();
    let plan = &stopped["plan"];
    assert_eq!((&plan["state"], &plan["why"]), (&json!("stopped"), &json!("by admin")));
    let forgotten = site.call(&admin, "DELETE", PATH, Value::Null).await.json();
    assert_eq!(forgotten, none);
    let audit = site.call(&admin, "GET", "/api/v1/audit?verb=upgrade", Value::Null).await.json();
    let records = audit["items"].as_array().unwrap();
    assert_eq!(records.len(), 3, "{audit}");
    assert!(audit.to_string().contains(&own.sha256), "what was taken is not recorded: {audit}");
}

#[tokio::test]
async fn there_is_a_way_back_until_the_cluster_uses_more_than_that_binary_knows() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let mut plan = watchkeep_upgrade::testing::a_plan("a");
    plan.end =
        Some(PlanOutcome { at: watchkeep_base::clock::now(), done: true, why: String::new() });
    let level = |level: u32| {
        let meta = json!({"cluster_id": "c", "name": "n", "formed": "2026-01-01T00:00:00Z",
            "feature_level": level});
        Change::PutRow(Space::Cluster, "meta".into(), serde_json::to_vec(&meta).unwrap().into())
    };
    let write = async |change| {
        let deps = site.state.deps().unwrap();
        deps.write("system", "test", Vec::new(), vec![change]).await.unwrap();
    };
    write(rows::put_plan(&plan).unwrap()).await;
    let shown = site.call(&admin, "GET", PATH, Value::Null).await.json();
    assert_eq!(shown["back"]["version"], "1.0.0", "{shown}");
    write(level(plan.back.unwrap().level + 1)).await;
    let shown = site.call(&admin, "GET", PATH, Value::Null).await.json();
    assert_eq!(shown["back"], Value::Null);
    let back = site.call(&admin, "POST", PATH, json!({"back": true})).await;
    assert!(back.json()["detail"].as_str().unwrap().contains("feature level"), "{:?}", back.status);

    // Members of the first release know nothing of upgrades.
    write(level(FIRST_RELEASE)).await;
    let own = site.state.deps().unwrap().upgrades.own().await.unwrap();
    let early = site.call(&admin, "POST", PATH, json!({ "sha256": own.sha256 })).await;
    assert_eq!((early.status, &early.json()["code"]), (StatusCode::CONFLICT, &"WK-2012".into()));
}
