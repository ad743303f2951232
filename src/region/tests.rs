//! The way to a region, with servers on loopback.

use super::{
    figures::ask as ask_all,
    line::{Line, LineSettings},
    trouble::Meaning,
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
use watchkeep_egress::outgoing::{Guard, Lookup};
use watchkeep_model::{Kind, fixture, spec::Region};

const TOKEN: &str = "wka1.cahash.centre.secret";

/// Answers whoever shows the token.
async fn server() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let answer = async |headers: HeaderMap| {
        if headers["authorization"] == format!("Bearer {TOKEN}") {
            (StatusCode::OK, json!({"name": "eu"}).to_string())
        } else {
            (StatusCode::UNAUTHORIZED, json!({"detail": "it was revoked"}).to_string())
        }
    };
    let app = Router::new().route("/api/v1/status", get(answer));
    tokio::spawn(async move { axum::serve(listener, app).await });
    address
}

fn line(servers: &[SocketAddr], token: &str, allow: &[SocketAddr]) -> Line {
    let mut state = fixture::empty();
    let allow: Vec<String> = allow.iter().map(ToString::to_string).collect();
    let settings = json!({"outgoing": {"allow": allow}});
    fixture::put(&mut state, Kind::Settings, "default", settings);
    let servers: Vec<String> = servers.iter().map(|address| format!("http://{address}/")).collect();
    let region = json!({"servers": servers, "token_secret": "eu"});
    let region: Region = serde_json::from_value(region).unwrap();
    let token = Secret::new(token.to_owned());
    let lookup: Lookup = Arc::new(|name| Box::pin(async move { Err(name) }));
    Line::new(LineSettings::of(&region, &token, Guard::of(&state)), &token, &lookup).unwrap()
}

async fn ask(line: &Line) -> Result<Value, (Meaning, String)> {
    let answer = line.read::<Value>("/api/v1/status", "").await;
    answer.map_err(|trouble| (trouble.meaning, trouble.said))
}

#[tokio::test]
async fn servers_are_tried_in_turn_and_insides_only_where_they_are_listed() {
    let (gone, there) = (SocketAddr::from(([127, 0, 0, 1], 1)), server().await);
    let servers = [gone, there];
    assert_eq!(ask(&line(&servers, TOKEN, &servers)).await, Ok(json!({"name": "eu"})));
    let (meaning, said) = ask(&line(&[gone], TOKEN, &servers)).await.unwrap_err();
    assert_eq!(meaning, Meaning::Silent, "{said}");
    let (meaning, said) = ask(&line(&[there], TOKEN, &[])).await.unwrap_err();
    assert_eq!((meaning, said), (Meaning::Inside, there.to_string()));
}

#[tokio::test]
async fn a_region_that_is_slow_to_list_its_alerts_is_not_lost() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let there = listener.local_addr().unwrap();
    let status = async || r#"{"cluster": {"name": "eu", "quorum": true}, "nodes": []}"#;
    let app = Router::new()
        .route("/api/v1/status", get(status))
        .fallback(std::future::pending::<StatusCode>);
    tokio::spawn(async move { axum::serve(listener, app).await });
    // Each server would be waited for eight seconds.
    let line = line(&[there; 10], TOKEN, &[there]);
    let asked = timeout(Duration::from_secs(75), ask_all(&line, Duration::from_millis(300)));
    let figures = asked.await.expect("an answer in time").unwrap();
    assert_eq!((figures.cluster.as_str(), figures.alerts), ("eu", None));
}

#[tokio::test]
async fn a_refused_token_is_said_in_the_words_of_the_region() {
    let there = server().await;
    let (meaning, said) = ask(&line(&[there], "wka1.a.b.c", &[there])).await.unwrap_err();
    assert_eq!(meaning, Meaning::Token);
    assert!(said.ends_with("it was revoked"), "{said}");
}
