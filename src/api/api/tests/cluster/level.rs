//! The feature level: what delays a raise, and who may raise it, which rules out a rollback.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{
    level::{FEATURE_LEVEL, FIRST_RELEASE},
    observed::ProcessState,
};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

/// A cluster of one node, at the level of the first release.
async fn upgraded() -> Site {
    let site = site().await;
    site.register_member().await;
    let meta = json!({"cluster_id": "c", "name": "n", "formed": "2026-01-01T00:00:00Z",
        "feature_level": FIRST_RELEASE, "of_tomorrow": true});
    let row = serde_json::to_vec(&meta).unwrap().into();
    let change = Change::PutRow(Space::Cluster, "meta".into(), row);
    let deps = site.state.deps().unwrap();
    deps.write("system", "meta", Vec::new(), vec![change]).await.unwrap();
    site
}

/// Sets the level that the node's binary supports.
fn set_node_level(site: &Site, level: u32) {
    site.cluster.nodes.lock().unwrap().clear();
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    site.cluster.nodes.lock().unwrap()[0].status.level = level;
}

#[tokio::test]
async fn an_admin_raises_the_level_once_every_node_supports_it() {
    let site = upgraded().await;
    let admin = site.cookie("admin").await;
    let vera = site.cookie("vera").await;
    let confirm = json!({ "level": FIRST_RELEASE + 1 });

    set_node_level(&site, FIRST_RELEASE);
    let level = site.call(&vera, "GET", "/api/v1/level", Value::Null).await.json();
    assert_eq!(level["level"], FIRST_RELEASE);
    assert_eq!(level["next"]["behind"][0]["level"], FIRST_RELEASE, "{level}");
    let early = site.call(&admin, "POST", "/api/v1/level", confirm.clone()).await;
    assert_eq!((early.status, &early.json()["code"]), (StatusCode::CONFLICT, &"WK-2012".into()));

    set_node_level(&site, FEATURE_LEVEL);
    let denied = site.call(&vera, "POST", "/api/v1/level", confirm.clone()).await;
    assert_eq!(denied.status, StatusCode::FORBIDDEN);
    let skipped = json!({ "level": FEATURE_LEVEL + 1 });
    let skipped = site.call(&admin, "POST", "/api/v1/level", skipped).await;
    assert_eq!(skipped.status, StatusCode::CONFLICT);
    for _ in 0..2 {
        let done = site.call(&admin, "POST", "/api/v1/level", confirm.clone()).await;
        assert_eq!((done.status, &done.json()["level"]), (StatusCode::OK, &confirm["level"]));
    }
    assert_eq!(site.store.state().meta.feature_level, FIRST_RELEASE + 1);
    let (_, row) = site.store.row(Space::Cluster, b"meta").unwrap().unwrap();
    let meta: Value = serde_json::from_slice(&row).unwrap();
    assert_eq!(meta["of_tomorrow"], true, "what a newer binary wrote stays");
    let audit = site.call(&admin, "GET", "/api/v1/audit?verb=level-raise", Value::Null).await;
    assert_eq!(audit.json()["items"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn an_admin_sets_how_long_a_rollback_stays_possible() {
    let site = upgraded().await;
    set_node_level(&site, FEATURE_LEVEL);
    let admin = site.cookie("admin").await;
    let level = site.call(&admin, "GET", "/api/v1/level", Value::Null).await.json();
    assert_eq!(level["wait_s"], 24 * 3600, "a day, unless it is set");
    for wait in [json!(5), Value::Null, json!(0)] {
        let set = site.call(&admin, "PUT", "/api/v1/level", json!({ "wait_s": wait })).await;
        assert_eq!((set.status, &set.json()["wait_s"]), (StatusCode::OK, &wait));
    }
    let endless = json!({ "wait_s": u64::MAX });
    let endless = site.call(&admin, "PUT", "/api/v1/level", endless).await;
    assert_eq!(endless.status, StatusCode::UNPROCESSABLE_ENTITY);
}
