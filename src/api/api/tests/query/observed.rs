//! Routes that merge the responses of the programs on all nodes.

use crate::testing::site;
use crate::tests::{config::reads::seed, *};
use serde_json::json;
use watchkeep_model::observed::ProcessState;

#[tokio::test]
async fn queries_fail_over_to_a_healthy_replica_and_pass_no_cookie_back() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let none = site.call(&vera, "GET", "/prometheus/api/v1/query?query=up", Value::Null).await;
    assert_eq!(
        (none.status, none.json()["code"].as_str()),
        (StatusCode::SERVICE_UNAVAILABLE, Some("WK-2033"))
    );
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    site.cluster.component(2, "prometheus", ProcessState::Ready, Some((503, "starting".into())));
    site.cluster.component(3, "prometheus", ProcessState::Ready, Some((200, "{\"ok\":1}".into())));
    let response = site.call(&vera, "GET", "/prometheus/api/v1/query?query=up", Value::Null).await;
    assert_eq!((response.status, response.json()["ok"].as_u64()), (StatusCode::OK, Some(1)));
    assert_eq!((response.header("x-wk-replica"), response.header("set-cookie")), ("3", ""));
    let requests = site.cluster.requests.lock().unwrap().clone();
    assert_eq!(requests.iter().map(|(node, _)| *node).collect::<Vec<_>>(), [1, 2, 3]);
    assert_eq!(requests[0].1, "/api/v1/query?query=up");
    for bad in
        ["/prometheus/-/quit", "/prometheus/api/v1/query/../admin", "/prometheus//api/v1/query"]
    {
        let response = site.call(&vera, "GET", bad, Value::Null).await;
        assert_eq!(
            (response.status, response.json()["code"].as_str()),
            (StatusCode::FORBIDDEN, Some("WK-2034")),
            "{bad}"
        );
    }
    assert_eq!(site.cluster.requests.lock().unwrap().len(), 3);
}

#[tokio::test]
async fn declared_targets_are_joined_with_what_prometheus_sees() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let path = "/api/v1/observed/targets?project=shop";
    let without_prometheus = site.call(&vera, "GET", path, Value::Null).await.json();
    assert_eq!(
        (
            without_prometheus["facets"]["state"]["unknown"].as_u64(),
            without_prometheus["as_of"].is_null()
        ),
        (Some(3), true)
    );
    let active = json!({"data": {"activeTargets": [
        {"scrapePool": "node", "discoveredLabels": {"__address__": "10.0.0.1:9100"},
         "labels": {"job": "node", "project": "shop"}, "health": "down", "lastError": "refused",
         "lastScrape": "2026-01-01T00:00:00Z", "lastScrapeDuration": 0.1},
        {"scrapePool": "other", "discoveredLabels": {"__address__": "10.0.0.2:9100"},
         "labels": {}, "health": "up"}]}});
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, active.to_string())));
    let deadline = std::time::Instant::now() + watchkeep_store::testing::PATIENCE;
    let response = loop {
        let response = site.call(&vera, "GET", path, Value::Null).await.json();
        if !response["as_of"].is_null() {
            break response;
        }
        assert!(std::time::Instant::now() < deadline, "the cache never refreshed");
        tokio::task::yield_now().await;
    };
    assert_eq!(response["facets"]["state"], json!({"down": 1, "unknown": 2}));
    assert_eq!(response["replica"], "1");
    let encodings = site.cluster.encodings.lock().unwrap().clone();
    assert_eq!(encodings["/api/v1/targets"], "gzip", "a long list is not passed on else");
    let down = format!("{path}&state=down");
    let item = site.call(&vera, "GET", &down, Value::Null).await.json()["items"][0].clone();
    assert_eq!((item["name"].as_str(), item["error"].as_str()), (Some("shop-1"), Some("refused")));
}

#[tokio::test]
async fn alerts_are_merged_filtered_by_scope_and_name_missing_replicas() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let alert = |fingerprint: &str, project: &str, severity: &str| {
        json!({"fingerprint": fingerprint, "annotations": {}, "receivers": [{"name": "web"}],
               "labels": {"alertname": "A", "project": project, "severity": severity},
               "startsAt": "2026-01-01T00:00:00Z", "updatedAt": "2026-01-01T00:00:00Z",
               "status": {"state": "active", "silencedBy": [], "inhibitedBy": []}})
    };
    let one = json!([
        alert("00000000000000f1", "shop", "warning"),
        alert("00000000000000f2", "lab", "critical")
    ]);
    let two = json!([
        alert("00000000000000f1", "shop", "warning"),
        alert("00000000000000f3", "shop", "critical")
    ]);
    site.cluster.component(1, "alertmanager", ProcessState::Ready, Some((200, one.to_string())));
    site.cluster.component(2, "alertmanager", ProcessState::Ready, Some((200, two.to_string())));
    site.cluster.component(3, "alertmanager", ProcessState::Ready, None);
    let all = site.call(&vera, "GET", "/api/v1/alerts", Value::Null).await.json();
    assert_eq!((all["total"].as_u64(), all["missing"].clone()), (Some(3), json!(["3"])));
    let shop = site
        .call(&vera, "GET", "/api/v1/alerts?project=shop&severity=critical", Value::Null)
        .await
        .json();
    assert_eq!((shop["total"].as_u64(), shop["outside"].as_u64()), (Some(1), Some(1)));
    assert_eq!(shop["facets"]["severity"], json!({"critical": 1, "warning": 1}));
    let single =
        site.call(&vera, "GET", "/api/v1/alerts/00000000000000f3", Value::Null).await.json();
    assert_eq!(single["receipts"][0]["alerts"][0]["fingerprint"], "00000000000000f3");
    for missing in ["00000000000000f8", "f9"] {
        let path = format!("/api/v1/alerts/{missing}");
        let response = site.call(&vera, "GET", &path, Value::Null).await;
        assert_eq!(response.status, StatusCode::NOT_FOUND, "{missing}");
    }
}

#[tokio::test]
async fn logs_and_receipts_and_intake_reach_their_owners() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let admin = site.cookie("admin").await;
    let missing = site.call(&olga, "GET", "/api/v1/logs/9/prometheus", Value::Null).await;
    assert_eq!(missing.status, StatusCode::NOT_FOUND);
    let created = site
        .call(&admin, "POST", "/api/v1/tokens", json!({"name": "am", "role": "operator"}))
        .await;
    let token = created.json()["token"].as_str().unwrap().to_owned();
    let accepted = site.bearer(&token, "POST", "/api/v1/notify/web", json!({"version": "4"})).await;
    assert_eq!(
        (accepted.status, String::from_utf8_lossy(&accepted.body).as_ref()),
        (StatusCode::OK, "web from token/am: 15 bytes")
    );
    let request = Request::post("/api/v1/notify/web")
        .header("authorization", format!("Bearer {token}"))
        .body(Body::from("nonsense"))
        .unwrap();
    let refused = send(&site.router, request).await;
    assert_eq!(
        (refused.status, refused.json()["code"].as_str()),
        (StatusCode::BAD_REQUEST, Some("WK-2040"))
    );
    // The intake has its own size limit, and its errors are passed on.
    let large = format!("{{{}", " ".repeat(2 << 20));
    let post = |encoding: &'static str, body: String| {
        let request = Request::post("/api/v1/notify/web")
            .header("authorization", format!("Bearer {token}"))
            .header(if encoding.is_empty() { "x-none" } else { "content-encoding" }, encoding);
        send(&site.router, request.body(Body::from(body)).unwrap())
    };
    for (encoding, body, status, code) in
        [("", large, 413, "WK-2004"), ("br", "{}".into(), 415, "WK-2003")]
    {
        let refused = post(encoding, body).await;
        assert_eq!(
            (refused.status.as_u16(), refused.json()["code"].as_str()),
            (status, Some(code))
        );
    }
    let receipts =
        site.call(&olga, "GET", "/api/v1/receipts?fingerprint=00000000000000f1", Value::Null).await;
    let receipt = receipts.json()["items"][0].clone();
    assert_eq!(receipt["alerts"][0]["fingerprint"], "00000000000000f1");
    assert_eq!((&receipt["type"], &receipt["to"]), (&json!("mail"), &json!("ops@example.org")));
    assert_eq!(receipt["attempts"][0]["outcome"], "accepted");
    let others = site.call(&olga, "GET", "/api/v1/receipts?department=other", Value::Null).await;
    assert_eq!(others.json()["items"], json!([]));
    for bad in ["fingerprint=x", "state=lost", "cursor=x", "before=x", "limit=0"] {
        let path = format!("/api/v1/receipts?{bad}");
        let response = site.call(&olga, "GET", &path, Value::Null).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{bad}");
    }
}

#[tokio::test]
async fn a_replica_that_has_just_started_comes_last_and_a_blind_one_is_left_out() {
    let site = site().await;
    let cookie = site.cookie("vera").await;
    let query =
        async || site.call(&cookie, "GET", "/prometheus/api/v1/query?query=up", Value::Null).await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, "{}".into())));
    site.cluster.component(2, "prometheus", ProcessState::Ready, Some((200, "{}".into())));
    assert_eq!(query().await.header("x-wk-replica"), "1");

    let config =
        json!({"component": "prometheus", "rendered_index": 1, "live_index": 1, "live_hash": ""});
    site.cluster.nodes.lock().unwrap()[1].status.configs =
        vec![serde_json::from_value(config).unwrap()];
    site.cluster.nodes.lock().unwrap()[0].status.configs.clear();
    assert_eq!(query().await.header("x-wk-replica"), "2");

    let fault = json!({"code": "WK-3202", "object": "component/prometheus", "message": "", "since": "2027-01-01T00:00:00Z"});
    site.cluster.nodes.lock().unwrap()[1].status.faults =
        vec![serde_json::from_value(fault).unwrap()];
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((503, "{}".into())));
    assert_eq!(query().await.status, StatusCode::SERVICE_UNAVAILABLE);
}
