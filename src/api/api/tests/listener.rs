//! Tests the public port against clients that send incomplete requests, open too many connections, or send nothing.

use crate::testing::{service, site};
use axum::Router;
use axum::routing::get;
use std::net::Ipv4Addr;
use std::{net::SocketAddr, time::Duration};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::{
    net::{TcpListener, TcpStream},
    time::timeout,
};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_web::listener::*;
use watchkeep_web::proxies::Proxies;

/// Longer than anything here takes.
const TEST_TIMEOUT: Duration = watchkeep_store::testing::PATIENCE;
const SHORT: Duration = Duration::from_millis(200);
/// Not reached by any test.
const LONG: Duration = Duration::from_secs(3600);

const NO_TIMEOUTS: Timeouts =
    Timeouts { head: LONG, anonymous_body: LONG, body: LONG, idle: LONG, write: LONG };

async fn start(router: Router, limits: Limits, timeouts: Timeouts) -> (SocketAddr, Shutdown) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    let shutdown = Shutdown::new();
    let limits_and_timeouts = ListenerLimits { limits, timeouts, proxies: Proxies::default() };
    tokio::spawn(serve(listener, PublicTls::Off, router, limits_and_timeouts, shutdown.clone()));
    (address, shutdown)
}

fn limits(loopback: usize) -> Limits {
    Limits { all: 8, spare: 2, source: 4, loopback }
}

/// Sends these bytes and nothing more.
async fn send(address: SocketAddr, bytes: &[u8]) -> TcpStream {
    let mut stream = TcpStream::connect(address).await.unwrap();
    // It may be closed already.
    let _ = stream.write_all(bytes).await;
    stream
}

/// Reads until the server closes the connection.
async fn read_to_end(mut stream: TcpStream) -> String {
    let mut text = Vec::new();
    let read = timeout(TEST_TIMEOUT, stream.read_to_end(&mut text)).await.expect("closed in time");
    // A reset counts as closed.
    let _ = read;
    String::from_utf8_lossy(&text).into_owned()
}

const HEALTH_REQUEST: &[u8] = b"GET /-/healthy HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

async fn is_healthy(address: SocketAddr) -> bool {
    read_to_end(send(address, HEALTH_REQUEST).await).await.starts_with("HTTP/1.1 200")
}

fn with_incomplete_body(head: &str) -> String {
    format!("{head}\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{{")
}

#[tokio::test]
async fn an_incomplete_body_of_an_anonymous_request_times_out() {
    let site = site().await;
    let timeouts = Timeouts { anonymous_body: SHORT, ..NO_TIMEOUTS };
    let (address, _shutdown) = start(service(&site.state), limits(3), timeouts).await;
    let request = with_incomplete_body("POST /api/v1/session HTTP/1.1");
    let mut held = Vec::new();
    for _ in 0..3 {
        held.push(send(address, request.as_bytes()).await);
    }
    for stream in held {
        let response = read_to_end(stream).await;
        assert!(response.starts_with("HTTP/1.1 408"), "{response}");
        assert!(
            response.contains("WK-2013") && response.contains("connection: close"),
            "{response}"
        );
    }
    let until_accepted = async { while !is_healthy(address).await {} };
    timeout(TEST_TIMEOUT, until_accepted).await.expect("the connections are free again");
}

#[tokio::test]
async fn a_stalled_body_of_an_authenticated_request_times_out() {
    let site = site().await;
    let cookie = site.cookie("admin").await;
    let timeouts = Timeouts { body: SHORT, ..NO_TIMEOUTS };
    let (address, _shutdown) = start(service(&site.state), limits(3), timeouts).await;
    let head = format!("POST /api/v1/apply HTTP/1.1\r\nCookie: {cookie}\r\nX-WK-Request: 1");
    let head = format!("{head}\r\nOrigin: http://a");
    let response = read_to_end(send(address, with_incomplete_body(&head).as_bytes()).await).await;
    assert!(response.starts_with("HTTP/1.1 408"), "{response}");
}

#[tokio::test]
async fn one_source_does_not_take_all_connections() {
    let router = Router::new().route("/-/healthy", get(async || "ok"));
    let (address, _shutdown) = start(router, limits(2), NO_TIMEOUTS).await;
    let held = [send(address, b"G").await, send(address, b"G").await];
    assert_eq!(read_to_end(send(address, HEALTH_REQUEST).await).await, "", "dropped at once");
    drop(held);
    let until_accepted = async { while !is_healthy(address).await {} };
    timeout(TEST_TIMEOUT, until_accepted).await.expect("the connections are free again");
}

#[tokio::test]
async fn a_silent_client_is_disconnected() {
    let router = Router::new().route("/-/healthy", get(async || "ok"));
    let timeouts = Timeouts { head: SHORT, ..NO_TIMEOUTS };
    let (address, _shutdown) = start(router.clone(), limits(8), timeouts).await;
    for partial in [&b""[..], b"PRI * HTTP/2", b"GET / HTTP/1.1\r\nHo"] {
        read_to_end(send(address, partial).await).await;
    }
    let timeouts = Timeouts { idle: SHORT, ..NO_TIMEOUTS };
    let (address, _shutdown) = start(router, limits(8), timeouts).await;
    let response =
        read_to_end(send(address, b"GET /-/healthy HTTP/1.1\r\nHost: a\r\n\r\n").await).await;
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    // Only the start of HTTP/2: the preface and an empty SETTINGS frame.
    let preface = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";
    let timeouts = Timeouts { head: SHORT, ..NO_TIMEOUTS };
    let router = Router::new().route("/-/healthy", get(async || "ok"));
    let (address, _shutdown) = start(router, limits(8), timeouts).await;
    read_to_end(send(address, preface).await).await;
}

#[tokio::test]
async fn a_slow_response_completes_but_an_unread_one_times_out() {
    let slow = get(async || {
        tokio::time::sleep(SHORT * 2).await;
        "done"
    });
    let large = get(async || vec![b'x'; 64 << 20]);
    let router = Router::new().route("/slow", slow).route("/large", large);
    let timeouts = Timeouts { head: LONG, idle: SHORT, write: SHORT, ..NO_TIMEOUTS };
    let (address, _shutdown) = start(router, limits(1), timeouts).await;
    let response = read_to_end(send(address, b"GET /slow HTTP/1.1\r\nHost: a\r\n\r\n").await).await;
    assert!(response.ends_with("done"), "{response}");
    let held = send(address, b"GET /large HTTP/1.1\r\nHost: a\r\n\r\n").await;
    let until_accepted = async {
        let request = b"GET /slow HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
        while !read_to_end(send(address, request).await).await.ends_with("done") {}
    };
    timeout(TEST_TIMEOUT, until_accepted).await.expect("the connection is free again");
    drop(held);
}
