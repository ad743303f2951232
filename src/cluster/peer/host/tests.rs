use super::{HostClient, HostKey, Presented};
use crate::{
    cert,
    testing::{authority, papers, papers_at, serve_hosts},
};
use axum::{
    Extension, Router,
    body::{Body, to_bytes},
    routing::get,
};
use http::Request;
use std::{sync::Arc, time::Duration};
use watchkeep_base::{clock::now_unix_ms, eventually::PATIENCE, shutdown::Shutdown};

#[tokio::test]
async fn a_host_fails_over_to_another_node() {
    let authority = Arc::new(authority());
    let ends = [Shutdown::new(), Shutdown::new()];
    let who = |id: u64| Router::new().route("/who", get(move || async move { id.to_string() }));
    let nodes = vec![
        serve_hosts(&authority, 1, who(1), &ends[0]).await,
        serve_hosts(&authority, 2, who(2), &ends[1]).await,
    ];
    let key = HostKey::mint().unwrap();
    let own = papers(&authority, &key.public()).identity(&key).unwrap();
    let ca_hash = cert::ca_hash(authority.der()).unwrap();
    let host = HostClient::new(&own, &ca_hash, nodes).unwrap();
    let ask = async || {
        let response = host.send(Request::get("/who").body(Body::empty()).unwrap()).await.ok()?;
        let body = to_bytes(Body::new(response.into_body()), 9).await;
        body.ok().map(|body| body.to_vec())
    };
    assert_eq!(ask().await.unwrap(), b"1");
    ends[0].cancel();
    // A request in flight may be lost with its node.
    let other = async { while ask().await.is_none_or(|node| node != b"2") {} };
    tokio::time::timeout(PATIENCE, other).await.expect("the other node");
    ends[1].cancel();
}

#[tokio::test]
async fn a_certificate_with_wrong_dates_is_marked_and_refused_400_days_after_its_end() {
    let authority = Arc::new(authority());
    let end = Shutdown::new();
    let respond = async |Extension(it): Extension<Presented>| [("valid", it.was_valid.to_string())];
    let node = serve_hosts(&authority, 1, Router::new().route("/", get(respond)), &end).await;
    let ca_hash = cert::ca_hash(authority.der()).unwrap();
    for (age_days, was_valid) in
        [(89, Some(true)), (91, Some(false)), (489, Some(false)), (491, None), (-3000, Some(false))]
    {
        let key = HostKey::mint().unwrap();
        let issued =
            Duration::from_millis(now_unix_ms().saturating_add_signed(age_days * -86_400_000));
        let own = papers_at(&authority, &key.public(), issued).identity(&key).unwrap();
        let host = HostClient::new(&own, &ca_hash, vec![node.clone()]).unwrap();
        let response = host.send(Request::get("/").body(Body::empty()).unwrap()).await;
        assert_eq!(
            response.ok().map(|it| it.headers()["valid"] == "true"),
            was_valid,
            "{age_days}"
        );
    }
    end.cancel();
}

#[tokio::test]
async fn a_certificate_with_the_id_of_another_key_is_not_served() {
    let authority = Arc::new(authority());
    let end = Shutdown::new();
    let node = serve_hosts(&authority, 1, Router::new(), &end).await;
    let role = crate::ca::Role::Host {
        id: HostKey::mint().unwrap().id(),
        address: crate::testing::LOOPBACK,
    };
    let forged = crate::testing::identity_of(&authority, crate::testing::CLUSTER, &role);
    let host =
        HostClient::new(&forged, &cert::ca_hash(authority.der()).unwrap(), vec![node]).unwrap();
    assert!(host.send(Request::get("/").body(Body::empty()).unwrap()).await.is_err());
    end.cancel();
}

#[tokio::test]
async fn a_tunnel_passes_metrics_and_a_refused_login_but_no_redirect() {
    use tower::ServiceExt as _;
    let host = HostKey::mint().unwrap().id();
    let tunnels = super::Tunnels::default();
    let (near, far) = tokio::io::duplex(4096);
    let respond = async |axum::extract::Path(status): axum::extract::Path<u16>| {
        (http::StatusCode::from_u16(status).unwrap(), [("location", "/elsewhere")])
    };
    let routes = Router::new().route("/{status}", get(respond));
    tokio::spawn(async move { crate::connection::serve_http(far, routes, &Shutdown::new()).await });
    tunnels.accept(host, near).await.unwrap();
    let other = HostKey::mint().unwrap().id();
    for (host, sent, expected) in
        [(host, 200, 200), (host, 403, 403), (host, 302, 502), (host, 404, 502), (other, 200, 404)]
    {
        let request = Request::get(format!("/peer/v1/hosts/{host}/{sent}")).body(Body::empty());
        let response = tunnels.peer_router().oneshot(request.unwrap()).await.unwrap();
        assert_eq!(
            (response.status().as_u16(), response.headers().get("location")),
            (expected, None)
        );
    }
}
