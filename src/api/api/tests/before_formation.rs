//! The API before there is a cluster.

use super::*;
use watchkeep_access::Policy;

#[tokio::test]
async fn the_page_and_health_respond_at_once_and_readiness_gives_the_reason() {
    let state = closed();
    let router = service(&state);
    assert_eq!(get(&router, "/-/healthy").await.status, StatusCode::OK);
    let ready = get(&router, "/-/ready").await;
    assert_eq!(ready.status, StatusCode::SERVICE_UNAVAILABLE);
    assert!(String::from_utf8_lossy(&ready.body).contains("waiting for 10.0.0.3"));
    let page = get(&router, "/targets").await;
    assert_eq!(page.status, StatusCode::OK);
    assert!(page.header("content-type").starts_with("text/html"));
    let policy = page.header("content-security-policy");
    assert!(policy.contains("default-src 'none'") && policy.contains("frame-ancestors 'none'"));
    assert!(!policy.contains("unsafe"));
}

#[tokio::test]
async fn every_other_route_returns_503_with_the_reason() {
    let state = closed();
    let built = crate::build(&state);
    let mut n_checked = 0;
    for route in built.declared.iter().filter(|route| route.policy != Policy::Open) {
        let path = route.path.replace(['{', '}', '*'], "");
        let request = Request::builder().method(route.method.as_str()).uri(&path);
        let response = send(&built.router, request.body(Body::empty()).unwrap()).await;
        assert_eq!(response.status, StatusCode::SERVICE_UNAVAILABLE, "{} {path}", route.method);
        // Visitors of a status page must not learn the addresses of the members.
        let is_public = path.starts_with("/public/");
        assert_eq!(
            String::from_utf8_lossy(&response.body).contains("10.0.0.3"),
            !is_public,
            "{path}"
        );
        // Clients of Consul and Alertmanager get plain text.
        if !is_public && !path.starts_with("/v1/") && !path.starts_with("/alertmanager/api/") {
            assert_eq!(response.json()["code"], "WK-2031", "{path}");
        }
        n_checked += 1;
    }
    assert!(n_checked > 30, "only {n_checked} routes");
}

#[tokio::test]
async fn unknown_paths_are_problems_below_our_own_prefixes_and_the_portal_elsewhere() {
    let router = service(&closed());
    for path in ["/api/v1/nothing", "/api", "/assets/none.js", "/-/x", "/thanos/x"] {
        let response = get(&router, path).await;
        assert_eq!(response.status, StatusCode::NOT_FOUND, "{path}");
        assert_eq!(response.header("content-type"), "application/problem+json; charset=utf-8");
        let problem = response.json();
        assert_eq!(problem["code"], "WK-2005", "{path}");
        assert_eq!(problem["instance"], path);
        assert_eq!(problem["type"], "/help/WK-2005");
        assert_eq!(problem["request_id"], response.header("x-request-id"));
    }
    let consul = get(&router, "/v1/x").await;
    assert_eq!(consul.status, StatusCode::NOT_IMPLEMENTED);
    assert!(consul.header("content-type").starts_with("text/plain"));
    for path in ["/cluster/node-1", "/hosts/web-1.example.com", "/dashboards/redis-1.x"] {
        let page = get(&router, path).await;
        assert_eq!(page.status, StatusCode::OK, "{path}");
        assert!(page.header("content-type").starts_with("text/html"), "{path}");
    }
    assert_eq!(get(&router, "/old-asset.js").await.status, StatusCode::NOT_FOUND);
    let post = Request::post("/targets").body(Body::empty()).unwrap();
    assert_eq!(send(&router, post).await.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn a_wrong_method_is_405_and_names_the_right_ones() {
    let router = service(&closed());
    let request = Request::delete("/api/v1/status").body(Body::empty()).unwrap();
    let response = send(&router, request).await;
    assert_eq!(response.status, StatusCode::METHOD_NOT_ALLOWED);
    assert_eq!(response.json()["code"], "WK-2007");
    assert!(response.header("allow").contains("GET"));
}
