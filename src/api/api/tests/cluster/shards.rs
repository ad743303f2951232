//! Several shards without Thanos: a query at any node covers all of them.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_api_query::shard_series;
use watchkeep_model::{Kind, cluster::FEATURE_LEVEL, observed::ProcessState};
use watchkeep_render::entry;
use watchkeep_store::command::{Change, Space};

#[tokio::test]
async fn an_unreadable_shard_is_reported_as_missing_and_all_unreadable_is_an_error() {
    let site = site().await;
    site.register_member().await;
    site.put(Kind::Settings, "default", json!({"prometheus": {"shards": 2}})).await;
    let vera = site.cookie("vera").await;
    let request =
        async || site.call(&vera, "GET", "/prometheus/api/v1/query?query=up", Value::Null).await;
    assert!(request().await.status.is_server_error(), "nobody sees all shards");

    site.cluster.component(1, entry::NAME, ProcessState::Ready, None);
    let lost = |shard: u8| {
        format!("remote_read: remote server http://127.0.0.1:8423/shards/{shard}/read returned 502")
    };
    for (warnings, expected) in [
        (json!([lost(1), "PromQL info: x"]), Some(1)),
        (json!(["PromQL info: x"]), Some(0)),
        (json!([lost(0), lost(1)]), None),
    ] {
        let body = json!({"status": "success", "data": {"result": []}, "warnings": warnings});
        site.cluster.set_response(1, entry::NAME, "/api/v1/query", &body);
        let response = request().await;
        let Some(n_missing) = expected else {
            assert!(response.status.is_server_error(), "{}", response.status);
            continue;
        };
        let response = response.json();
        assert!(!response.to_string().contains("8423"), "{response}");
        assert_eq!(response["missing"].as_array().map_or(0, Vec::len), n_missing, "{response}");
    }
}

#[tokio::test]
async fn the_first_shard_serves_all_queries_until_the_second_has_settled() {
    let site = site().await;
    let began = "2026-01-01T00:00:00Z";
    let meta = json!({"cluster_id": "c", "name": "n", "formed": began, "feature_level": FEATURE_LEVEL,
        "settled": {"shards": 1, "running": 1, "since": began}});
    let row = serde_json::to_vec(&meta).unwrap().into();
    let change = Change::PutRow(Space::Cluster, "meta".into(), row);
    let deps = site.state.deps().unwrap();
    deps.write("system", "meta", Vec::new(), vec![change]).await.unwrap();
    site.put(Kind::Settings, "default", json!({"prometheus": {"shards": 2}})).await;
    let series = json!({"status": "success", "data": {"result": []}}).to_string();
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, series)));
    let vera = site.cookie("vera").await;
    let response = site.call(&vera, "GET", "/prometheus/api/v1/query?query=up", Value::Null).await;
    assert_eq!(response.json()["status"], "success");
}

#[tokio::test]
async fn a_shard_is_read_from_the_first_replica_that_responds() {
    let site = site().await;
    site.cluster.component(1, "prometheus_1", ProcessState::Ready, None);
    let series = Some((200, "series".to_owned()));
    site.cluster.component(2, "prometheus_1", ProcessState::Ready, series);
    let deps = site.state.deps().unwrap();
    let router = shard_series::router(deps.replicas(), deps.store.clone());
    let request = async |path: &str, body: &'static [u8]| {
        send(&router, Request::post(path).body(Body::from(body)).unwrap()).await
    };
    // Protobuf's `ReadRequest` with an empty query, as Snappy writes it.
    let all = b"\x02\x04\x0a\x00";
    let response = request("/1/read", all).await;
    assert_eq!((response.status, &response.body[..]), (StatusCode::OK, &b"series"[..]));
    assert_eq!(response.header("set-cookie"), "");
    let requests = site.cluster.requests.lock().unwrap().clone();
    assert_eq!(requests, [1, 2].map(|node| (node, "/api/v1/read".to_owned())));
    assert_eq!(request("/0/read", all).await.status, StatusCode::BAD_GATEWAY);
    assert_eq!(request("/9/read", all).await.status, StatusCode::NOT_FOUND);
    assert_eq!(request("/1/read", b"hello").await.status, StatusCode::BAD_REQUEST);
}

#[tokio::test]
async fn a_centre_gets_totals_over_all_shards_or_none() {
    let site = site().await;
    site.register_member().await;
    site.put(Kind::Settings, "default", json!({"prometheus": {"shards": 2}})).await;
    site.cluster.component(1, entry::NAME, ProcessState::Ready, None);
    let vera = site.cookie("vera").await;
    let total = json!({"result": [{"metric": {"project": "shop"}, "value": [1, "12"]}]});
    let lost = "remote_read: http://127.0.0.1:8423/shards/1/read returned 502";
    for (warnings, expected) in
        [(json!([]), Some(",instance=\"\",project=\"shop\"} 12\n")), (json!([lost]), None)]
    {
        let body = json!({"status": "success", "data": total, "warnings": warnings});
        site.cluster.set_response(1, entry::NAME, "/api/v1/query", &body);
        let path = "/prometheus/federate?match%5B%5D=region:targets:count";
        let response = site.call(&vera, "GET", path, Value::Null).await;
        match expected {
            Some(text) => assert!(response.body.ends_with(text.as_bytes()), "{:?}", response.body),
            None => assert!(response.status.is_server_error(), "{}", response.status),
        }
    }
}

#[tokio::test]
async fn a_query_does_not_wait_for_a_dead_machine_that_still_counts_as_ready() {
    let site = site().await;
    site.register_member().await;
    let vera = site.cookie("vera").await;
    let response = json!({"status": "success", "data": {"result": []}}).to_string();
    for node in [2, 3] {
        site.cluster.component(
            node,
            "prometheus",
            ProcessState::Ready,
            Some((200, response.clone())),
        );
    }
    *site.cluster.hanging_node.lock().unwrap() = Some(2);
    tokio::time::pause();
    let began = tokio::time::Instant::now();
    let response = site.call(&vera, "GET", "/prometheus/api/v1/targets", Value::Null).await;
    assert_eq!(response.json()["status"], "success");
    assert!(began.elapsed() <= std::time::Duration::from_secs(3), "{:?}", began.elapsed());
    assert_eq!(site.cluster.requests.lock().unwrap().last().unwrap().0, 3);
}
