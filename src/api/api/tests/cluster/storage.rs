//! Long-term storage: its status, and who may test a place.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{Kind, observed::ProcessState};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/storage";
const CHECK: &str = "/api/v1/storage/check";

async fn declared(folder: &str) -> Site {
    let site = site().await;
    site.register_member().await;
    let place = json!({"type": "directory", "directory": folder});
    site.put(Kind::Settings, "default", json!({"storage": {"place": place}})).await;
    site
}

#[tokio::test]
async fn the_status_shows_what_the_programs_report() {
    let site = declared("/srv/blocks").await;
    let ok = |text: &str| Some((200, text.to_owned()));
    let ready = ProcessState::Ready;
    site.cluster.component(1, "thanos_sidecar", ready, ok("thanos_shipper_uploads_total 3\n"));
    let loaded = "thanos_bucket_store_blocks_loaded 7\n\
        thanos_blocks_meta_synced{state=\"label-excluded\"} 2\n";
    site.cluster.component(1, "thanos_store", ready, ok(loaded));
    let hours = |name: &str, from: u64, to: u64| json!({"ulid": name, "minTime": from * 3_600_000, "maxTime": to * 3_600_000, "thanos": {"labels": {"watchkeep_origin": "another/1"}}});
    let blocks = json!({"status": "success", "data": {"refreshedAt": "2026-11-21T12:00:00Z",
        "blocks": [hours("01A", 0, 2), hours("01B", 4, 8), hours("01C", 6, 8)]}});
    site.cluster.set_response(1, "thanos_store", "/api/v1/blocks", &blocks);
    site.cluster.component(1, "thanos_compact", ready, ok("thanos_compact_halted 1\n"));
    let vera = site.cookie("vera").await;
    let response = site.call(&vera, "GET", PATH, Value::Null).await;
    assert_eq!(response.status, StatusCode::OK);
    let status = response.json();
    assert_eq!((&status["type"], &status["place"]), (&json!("directory"), &json!("/srv/blocks")));
    assert_eq!(status["uploads"][0]["blocks"], 3, "{status}");
    assert_eq!(status["uploads"][0]["program"], "prometheus");
    assert_eq!(
        (&status["stores"][0]["blocks"], &status["stores"][0]["left_out"]),
        (&json!(7), &json!(2))
    );
    assert_eq!(status["blocks"]["foreign"], 3, "{status}");
    assert_eq!(status["compact"]["halted"], true);
    let gap = &status["blocks"]["gaps"][0];
    let overlap = &status["blocks"]["overlaps"][0];
    assert_eq!(gap["from"], "1970-01-01T02:00:00.000Z", "{status}");
    assert_eq!(overlap["blocks"], json!(["01B", "01C"]));
}

#[tokio::test]
async fn everyone_sees_that_a_program_fails_but_only_operators_see_why() {
    let site = declared("/srv/blocks").await;
    let retried = Some((200, "thanos_compact_retries_total 1\n".to_owned()));
    site.cluster.component(1, "thanos_compact", ProcessState::Ready, retried);
    for (user, expected) in [("vera", "it fails; operators see why"), ("olga", "Access Denied.")] {
        let cookie = site.cookie(user).await;
        let status = site.call(&cookie, "GET", PATH, Value::Null).await.json();
        assert_eq!(status["compact"]["error"], expected, "{status}");
    }
}

#[tokio::test]
async fn no_program_is_queried_without_a_declared_place() {
    let site = site().await;
    site.cluster.component(1, "thanos_sidecar", ProcessState::Ready, None);
    let vera = site.cookie("vera").await;
    let status = site.call(&vera, "GET", PATH, Value::Null).await.json();
    assert_eq!((&status["type"], &status["uploads"]), (&Value::Null, &json!([])));
    assert!(site.cluster.requests.lock().unwrap().is_empty());
}

#[tokio::test]
async fn an_admin_tests_the_declared_place_or_another_one() {
    let dir = tempfile::tempdir().unwrap();
    let site = declared(dir.path().to_str().unwrap()).await;
    let admin = site.cookie("admin").await;
    let response = site.call(&admin, "POST", CHECK, json!({})).await;
    let steps = response.json()["steps"].as_array().unwrap().clone();
    assert_eq!(steps.len(), 4);
    assert!(steps.iter().all(|step| step["went"] == "good"), "{steps:?}");

    let place = json!({"place": {"type": "directory", "directory": "blocks"}});
    let response = site.call(&admin, "POST", CHECK, place).await;
    assert_eq!(response.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(response.json()["errors"][0]["path"], "storage/place/directory");

    let olga = site.cookie("olga").await;
    let response = site.call(&olga, "POST", CHECK, json!({})).await;
    assert_eq!(response.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn the_sites_own_storage_cannot_be_tested_before_it_is_declared() {
    let site = declared("/srv/blocks").await;
    let admin = site.cookie("admin").await;
    let place = json!({"place": {"type": "site", "size_gib": 10}});
    let tested = site.call(&admin, "POST", CHECK, place).await.json();
    assert!(tested.to_string().contains("apply them, then try it"), "{tested}");
}
