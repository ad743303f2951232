//! The region client against servers on loopback.

use super::{
    alerts,
    client::{ClientSettings, RegionClient},
    error::ErrorKind,
    figures::fetch,
    obstacle::RegionObstacle,
};
use axum::{
    Router,
    http::{HeaderMap, StatusCode},
    routing::get,
};
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{net::TcpListener, time::timeout};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::{Guard, Lookup, LookupError};
use watchkeep_model::{Kind, fixture, spec::Region};

const TOKEN: &str = "wka1.cahash.centre.secret";

/// Accepts requests with the token.
async fn server() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let response = async |headers: HeaderMap| {
        if headers["authorization"] == format!("Bearer {TOKEN}") {
            (StatusCode::OK, json!({"name": "eu"}).to_string())
        } else {
            (StatusCode::UNAUTHORIZED, json!({"detail": "it was revoked"}).to_string())
        }
    };
    let app = Router::new().route("/api/v1/status", get(response));
    tokio::spawn(async move { axum::serve(listener, app).await });
    address
}

fn client(servers: &[SocketAddr], token: &str, allow: &[SocketAddr]) -> RegionClient {
    let mut state = fixture::empty();
    let allow: Vec<String> = allow.iter().map(ToString::to_string).collect();
    let settings = json!({"outgoing": {"allow": allow}});
    fixture::put(&mut state, Kind::Settings, "default", settings);
    let servers: Vec<String> = servers.iter().map(|address| format!("http://{address}/")).collect();
    let region = json!({"servers": servers, "token_secret": "eu"});
    let region: Region = serde_json::from_value(region).unwrap();
    let token = Secret::new(token.to_owned());
    let lookup: Lookup = Arc::new(|_| Box::pin(async { Err(LookupError::NoSuchName) }));
    RegionClient::new(ClientSettings::of(&region, &token, Guard::of(&state)), &token, &lookup)
        .unwrap()
}

async fn get_status(client: &RegionClient) -> Result<Value, (ErrorKind, String)> {
    let response = client.read::<Value>("/api/v1/status", "").await;
    response.map_err(|error| (error.kind, error.detail))
}

#[tokio::test]
async fn servers_are_tried_in_turn_and_internal_ones_only_if_allowed() {
    let gone = SocketAddr::from(([127, 0, 0, 1], 1));
    let live = server().await;
    let servers = [gone, live];
    assert_eq!(get_status(&client(&servers, TOKEN, &servers)).await, Ok(json!({"name": "eu"})));
    let (kind, detail) = get_status(&client(&[gone], TOKEN, &servers)).await.unwrap_err();
    assert_eq!(kind, ErrorKind::Unreachable, "{detail}");
    let (kind, detail) = get_status(&client(&[live], TOKEN, &[])).await.unwrap_err();
    assert_eq!((kind, detail), (ErrorKind::Blocked, live.to_string()));
}

#[tokio::test]
async fn a_region_that_is_slow_to_list_its_alerts_is_not_lost() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let live = listener.local_addr().unwrap();
    let status = async || r#"{"cluster": {"name": "eu", "quorum": true}, "nodes": []}"#;
    let app = Router::new()
        .route("/api/v1/status", get(status))
        .fallback(std::future::pending::<StatusCode>);
    tokio::spawn(async move { axum::serve(listener, app).await });
    // Each server would take eight seconds to time out.
    let client = client(&[live; 10], TOKEN, &[live]);
    let fetched = timeout(Duration::from_secs(75), fetch(&client, Duration::from_millis(300)));
    let figures = fetched.await.expect("an answer in time").unwrap();
    assert_eq!((figures.cluster.as_str(), figures.alerts), ("eu", None));
}

#[tokio::test]
async fn a_refused_token_includes_the_regions_message() {
    let live = server().await;
    let (kind, detail) = get_status(&client(&[live], "wka1.a.b.c", &[live])).await.unwrap_err();
    assert_eq!(kind, ErrorKind::Token);
    assert!(detail.ends_with("it was revoked"), "{detail}");
}

#[tokio::test]
async fn a_region_without_the_store_api_is_too_old() {
    let live = server().await;
    let response = client(&[live], TOKEN, &[live]).store_api("Info", bytes::Bytes::new()).await;
    assert_eq!(response.err(), Some(RegionObstacle::TooOld));
}

#[tokio::test]
async fn a_confined_token_is_noticed_without_a_refusal_and_its_alerts_are_partial() {
    for (everywhere, of_queries, of_alerts) in [
        (None, RegionObstacle::Confined, Some(RegionObstacle::Confined)),
        // The server has no Store API, so this shows that it was requested.
        (Some("viewer"), RegionObstacle::TooOld, None),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let live = listener.local_addr().unwrap();
        let status = r#"{"cluster": {"name": "eu", "quorum": true}, "nodes": []}"#;
        let app = Router::new()
            .route("/api/v1/status", get(status))
            .route("/api/v1/session", get(json!({"everywhere": everywhere}).to_string()))
            .route("/api/v1/alerts", get(r#"{"items": [{}]}"#));
        tokio::spawn(async move { axum::serve(listener, app).await });
        let client = client(&[live], TOKEN, &[live]);
        let polled = fetch(&client, Duration::from_secs(30)).await.unwrap().obstacle;
        assert_eq!(polled, Some(of_queries));
        let list = alerts::cached(&client, None, polled).await;
        assert_eq!((list.items.len(), list.obstacle), (1, of_alerts));
    }
}

#[tokio::test]
async fn the_portal_is_at_the_public_url_or_else_on_a_server_that_responds() {
    let public = Some("https://eu.example/mon");
    for (declared, expected) in [(public, public), (None, None), (Some("ftp://eu.example"), None)] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let live = listener.local_addr().unwrap();
        let status = r#"{"cluster": {"name": "eu", "quorum": true}, "nodes": []}"#;
        let settings = json!({"spec": {"public_url": declared}}).to_string();
        let app = Router::new()
            .route("/api/v1/status", get(status))
            .route("/api/v1/session", get(r#"{"everywhere": "viewer"}"#))
            .route("/api/v1/settings/default", get(settings));
        tokio::spawn(async move { axum::serve(listener, app).await });
        // Bound but not listening, so it refuses connections.
        let stopped = tokio::net::TcpSocket::new_v4().unwrap();
        stopped.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let servers = [stopped.local_addr().unwrap(), live];
        let figures =
            fetch(&client(&servers, TOKEN, &servers), Duration::from_secs(30)).await.unwrap();
        assert_eq!(figures.portal.unwrap(), expected.unwrap_or(&format!("http://{live}")));
    }
}
