//! The upgrade routes: who may use them, what they refuse, and the progress that they show.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::level::FIRST_RELEASE;
use watchkeep_store::command::{Change, Space};
use watchkeep_upgrade::rows::{self, PlanOutcome};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/upgrade";

async fn upload(site: &Site, cookie: &str, file: &[u8]) -> TestResponse {
    let request = Request::post(format!("{PATH}/file"))
        .header("host", "mon1:8420")
        .header("origin", "http://mon1:8420")
        .header("cookie", cookie)
        .header("x-wk-request", "1")
        .header("content-type", "application/octet-stream");
    send(&site.router, request.body(Body::from(file.to_vec())).unwrap()).await
}

#[tokio::test]
async fn a_file_that_is_neither_binary_nor_bundle_is_refused_with_the_reason() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let olga = site.cookie("olga").await;
    assert_eq!(upload(&site, &olga, b"#!/bin/sh\n").await.status, StatusCode::FORBIDDEN);
    for (file, reason) in [
        (b"#!/bin/sh\n".as_slice(), "neither"),
        (b"", "neither"),
        (b"PK\x03\x04 and no more", "bundle"),
    ] {
        let refused = upload(&site, &admin, file).await;
        let status = refused.status;
        let problem = refused.json();
        assert_eq!(
            (status, &problem["code"]),
            (StatusCode::UNPROCESSABLE_ENTITY, &"WK-2041".into())
        );
        assert!(problem["detail"].as_str().unwrap().contains(reason), "{problem}");
    }
}

#[tokio::test]
async fn an_admin_starts_and_stops_an_upgrade_and_viewers_see_it() {
    let site = site().await;
    site.register_member().await;
    let admin = site.cookie("admin").await;
    let vera = site.cookie("vera").await;
    let none = site.call(&vera, "GET", PATH, Value::Null).await.json();
    assert_eq!(none, json!({"plan": null, "back": null}));
    let unknown = site.call(&admin, "POST", PATH, json!({"sha256": "0".repeat(64)})).await;
    assert_eq!(unknown.status, StatusCode::NOT_FOUND);
    let back = site.call(&admin, "POST", PATH, json!({"back": true})).await;
    assert_eq!((back.status, &back.json()["code"]), (StatusCode::CONFLICT, &"WK-2042".into()));

    // The test's own binary stands in for an uploaded one.
    let own = site.state.deps().unwrap().upgrades.own().await.unwrap();
    let request = json!({ "sha256": own.sha256 });
    let denied = site.call(&vera, "POST", PATH, request.clone()).await;
    assert_eq!(denied.status, StatusCode::FORBIDDEN);
    for _ in 0..2 {
        let started = site.call(&admin, "POST", PATH, request.clone()).await;
        assert_eq!(
            started.status,
            StatusCode::ACCEPTED,
            "{}",
            String::from_utf8_lossy(&started.body)
        );
    }
    let status = site.call(&vera, "GET", PATH, Value::Null).await.json();
    let plan = &status["plan"];
    assert_eq!((&plan["state"], &plan["by"]), (&json!("running"), &json!("admin")));
    assert_eq!(plan["nodes"][0]["state"], "preparing");
    assert_eq!(plan["waits"]["on"], "answer", "the node has said nothing yet: {plan}");
    let other = json!({"sha256": own.sha256, "rehearsal": true});
    assert_eq!(site.call(&admin, "POST", PATH, other).await.status, StatusCode::CONFLICT);

    let stopped = site.call(&admin, "DELETE", PATH, Value::Null).await.json();
    let plan = &stopped["plan"];
    assert_eq!((&plan["state"], &plan["why"]), (&json!("stopped"), &json!("by admin")));
    let cleared = site.call(&admin, "DELETE", PATH, Value::Null).await.json();
    assert_eq!(cleared, none);
    let audit = site.call(&admin, "GET", "/api/v1/audit?verb=upgrade", Value::Null).await.json();
    let records = audit["items"].as_array().unwrap();
    assert_eq!(records.len(), 3, "{audit}");
    assert!(audit.to_string().contains(&own.sha256), "what was taken is not recorded: {audit}");
}

#[tokio::test]
async fn a_rollback_is_possible_until_the_feature_level_exceeds_the_old_binarys() {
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
    let status = site.call(&admin, "GET", PATH, Value::Null).await.json();
    assert_eq!(status["back"]["version"], "1.0.0", "{status}");
    write(level(plan.back.unwrap().level + 1)).await;
    let status = site.call(&admin, "GET", PATH, Value::Null).await.json();
    assert_eq!(status["back"], Value::Null);
    let back = site.call(&admin, "POST", PATH, json!({"back": true})).await;
    assert!(back.json()["detail"].as_str().unwrap().contains("feature level"), "{:?}", back.status);

    // Members of the first release know nothing of upgrades.
    write(level(FIRST_RELEASE)).await;
    let own = site.state.deps().unwrap().upgrades.own().await.unwrap();
    let early = site.call(&admin, "POST", PATH, json!({ "sha256": own.sha256 })).await;
    assert_eq!((early.status, &early.json()["code"]), (StatusCode::CONFLICT, &"WK-2012".into()));
}
