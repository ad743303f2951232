//! Queries that choose a region. `tests/it/regions` has real ones.

use crate::tests::tenants::{MATCHER, Tenants, create_token};
use serde_json::{Value, json};
use watchkeep_model::{observed::ProcessState, spec::RoleName};

const QUERY: &str = "/prometheus/regions/_all/api/v1/query?query=up";

#[tokio::test]
async fn a_confined_client_learns_the_choices_and_no_address() {
    let tenants = Tenants::new().await;
    let choices = tenants.get("/api/v1/query-regions").await.json();
    assert_eq!(choices["union"], "no_thanos");
    assert!(!choices.to_string().contains("example.org"), "{choices}");
    let name = choices["regions"][0]["name"].as_str().unwrap();
    for (path, code) in [
        (QUERY.to_owned(), "WK-3091"),
        (QUERY.replace("_all", name), "WK-3090"),
        (QUERY.replace("_all", "gone"), "WK-2006"),
        (format!("/prometheus/regions/{name}/api/v1/targets"), "WK-2034"),
        (format!("/prometheus/regions/{name}/regions/its-own/api/v1/query"), "WK-2034"),
    ] {
        let error = tenants.get(&path).await.json();
        assert!(error["status"] == "error" && error["code"] == code, "{path}: {error}");
    }
    let metrics = tenants.get(&format!("/api/v1/rules/metrics?region={name}")).await.json();
    assert_eq!(metrics["code"], "WK-3090", "{metrics}");
}

#[tokio::test]
async fn a_query_over_all_regions_is_confined_and_says_what_is_missing() {
    let tenants = Tenants::new().await;
    let cluster = &tenants.site.cluster;
    tenants.site.register_member().await;
    let warn = |warning: &str| {
        let body = format!(r#"{{"status":"success","data":[],"warnings":["{warning}"]}}"#);
        cluster.component(1, "thanos_regions", ProcessState::Ready, Some((200, body)));
    };
    warn("region eu is missing or incomplete: its Watchkeep is too old (WK-3090)");
    let response = tenants.get(QUERY).await.json();
    assert_eq!(response["missing_regions"], json!([{"name": "eu", "obstacle": "too_old"}]));
    let sent = cluster.last.lock().unwrap().take().unwrap();
    assert!(String::from_utf8_lossy(sent.body()).contains("shop"));

    warn("fetch series for Store Gateway Addr: 10.9.8.7:8422 MinTime: 0");
    assert_eq!(tenants.get(QUERY).await.json()["code"], "WK-3091");
    warn("region eu: Addr: 10.9.8.7:8422 MinTime: 0");
    assert_eq!(tenants.get(QUERY).await.json()["status"], "success");
}

#[tokio::test]
async fn the_empty_result_of_a_starting_thanos_is_not_passed_on() {
    let tenants = Tenants::new().await;
    let empty = Some((200, r#"{"status":"success","data":[]}"#.to_owned()));
    tenants.site.cluster.component(1, "thanos_regions", ProcessState::Starting, empty);
    assert_eq!(tenants.get(QUERY).await.json()["code"], "WK-3091");
}

#[tokio::test]
async fn the_store_api_needs_thanos_and_a_token_for_all_projects() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let centre = create_token(site, "centre", RoleName::Viewer, &[]).await;
    let confined = create_token(site, "confined", RoleName::Viewer, &[MATCHER]).await;
    let status = async |token: &str, method: &str| {
        let path = format!("/api/v1/store-api/{method}");
        site.bearer(token, "POST", &path, Value::Null).await.status.as_u16()
    };
    assert_eq!(status(&centre, "Info").await, 409);
    site.cluster.component(1, "thanos_query", ProcessState::Ready, None);
    assert_eq!(status(&centre, "Info").await, 200);
    assert_eq!(status(&centre, "RemoteWrite").await, 400);
    assert_eq!(status(&confined, "Series").await, 403);
}

#[tokio::test]
async fn a_thanos_that_cannot_start_is_failing_until_one_is_ready() {
    let tenants = Tenants::new().await;
    let cluster = &tenants.site.cluster;
    let union = async || tenants.get("/api/v1/query-regions").await.json()["union"].clone();
    cluster.component(1, "thanos_query", ProcessState::Ready, None);
    cluster.component(1, "thanos_regions", ProcessState::Starting, None);
    assert_eq!(union().await, "starting");
    cluster.nodes.lock().unwrap().last_mut().unwrap().status.components[0].error =
        Some("address already in use".to_owned());
    assert_eq!(union().await, "failing");
    cluster.component(2, "thanos_regions", ProcessState::Ready, None);
    assert_eq!(union().await, "ready");
}
