//! The client against a real server: over the socket, over TLS, and with failover from unreachable nodes.

use super::*;
use crate::output::Format;
use axum::{Router, extract::Query, routing::get};
use rustls::ServerConfig;
use serde_json::json;
use std::{collections::BTreeMap, net::SocketAddr, path::Path, sync::Arc};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
    sync::watch,
};
use watchkeep_api::testing::{service, site};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_peer::{
    ca::{self, Authority, Role},
    cert, tls,
};
use watchkeep_store::testing::PATIENCE;
use watchkeep_web::socket;
use watchkeep_web::{
    listener::{self, ListenerLimits, PublicTls},
    testing::{closed, site::Site},
};

fn common(server: &[String], data_dir: Option<&Path>, token: Option<&str>) -> Common {
    Common {
        output: Format::Json,
        server: server.to_vec(),
        ca: None,
        data_dir: data_dir.map(Path::to_owned),
        token: token.map(str::to_owned),
    }
}

fn failure<T>(outcome: Result<T, Stop>) -> String {
    match outcome {
        Ok(_) => panic!("it worked"),
        Err(Stop::Usage(text)) => text,
        Err(Stop::Failed(error)) => format!("{error:#}"),
    }
}

/// A TLS server with a certificate of `authority` for 127.0.0.1.
async fn tls_listener(site: &Site, authority: &Authority, shutdown: &Shutdown) -> SocketAddr {
    let addresses = vec!["127.0.0.1".parse().unwrap()];
    let issued = authority.issue(&Role::Public { names: Vec::new(), addresses }).unwrap();
    let chain = vec![ca::parse_certificate(&issued.cert_pem).unwrap(), authority.der().clone()];
    let config = ServerConfig::builder_with_provider(tls::provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(chain, tls::private_key(&issued).unwrap())
        .unwrap();
    let (_, configs) = watch::channel(Arc::new(config));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let router = site.router.clone();
    let shutdown = shutdown.clone();
    tokio::spawn(listener::serve(
        listener,
        PublicTls::On(configs),
        router,
        ListenerLimits::default(),
        shutdown,
    ));
    address
}

async fn token(site: &Site, ca_hash: &str) -> String {
    let admin = site.cookie("admin").await;
    let new = json!({"name": "cli", "role": "operator"});
    let made = site.call(&admin, "POST", "/api/v1/tokens", new).await;
    made.json()["token"].as_str().unwrap().replace("cahash", ca_hash)
}

#[test]
fn servers_default_to_https() {
    assert_eq!(base("mon1:8420").ok().as_deref(), Some("https://mon1:8420"));
    assert_eq!(base("http://127.0.0.1:8420/").ok().as_deref(), Some("http://127.0.0.1:8420"));
    assert!(base("ftp://a").is_err() && base("a b").is_err());
    assert_eq!(origin("https://mon1:8420/wk"), "https://mon1:8420");
}

#[test]
fn path_segments_are_escaped() {
    assert_eq!(encode_segment("a/../b"), "a%2F%2E%2E%2Fb");
}

#[tokio::test]
async fn on_a_node_the_socket_is_enough_and_makes_admin() {
    let site = site().await;
    let dir = tempfile::tempdir().unwrap();
    let path = watchkeep_protocol::socket::path_for(dir.path(), own_uid());
    let shutdown = Shutdown::new();
    let listening = socket::bind(&path, own_uid()).unwrap();
    let serving = tokio::spawn(socket::serve(listening, site.router.clone(), shutdown.clone()));
    let client = Client::new(&common(&[], Some(dir.path()), None)).ok().unwrap();
    let me = client.get("/api/v1/session", &[]).await.ok().unwrap();
    assert_eq!(me["role"], "admin");
    let refused = failure(client.get("/api/v1/projects/none", &[]).await);
    assert!(refused.contains("WK-2006") && refused.contains("hint:"), "{refused}");
    shutdown.cancel();
    tokio::time::timeout(PATIENCE, serving).await.expect("the socket closes").unwrap();
}

#[tokio::test]
async fn a_list_of_many_pages_is_read_as_a_whole() {
    let page = |Query(query): Query<BTreeMap<String, String>>| async move {
        axum::Json(match query.get("cursor").map(String::as_str) {
            None => json!({"items": ["a", "b"], "total": 3, "next": "2"}),
            Some("2") => json!({"items": ["c"], "total": 3, "next": null}),
            other => json!({"items": [other], "total": 3, "next": null}),
        })
    };
    let router = Router::new().route("/api/v1/hosts", get(page));
    let dir = tempfile::tempdir().unwrap();
    let listening =
        socket::bind(&watchkeep_protocol::socket::path_for(dir.path(), own_uid()), own_uid())
            .unwrap();
    let shutdown = Shutdown::new();
    let serving = tokio::spawn(socket::serve(listening, router, shutdown.clone()));
    let client = Client::of_node(dir.path()).unwrap();
    let all = client.all("/api/v1/hosts", &[("project", "shop")]).await.ok().unwrap();
    assert_eq!((&all["items"], &all["total"]), (&json!(["a", "b", "c"]), &json!(3)));
    shutdown.cancel();
    tokio::time::timeout(PATIENCE, serving).await.expect("the socket closes").unwrap();
}

#[tokio::test]
async fn a_token_finds_its_cluster_over_tls_and_passes_over_nodes_that_are_gone() {
    let site = site().await;
    let shutdown = Shutdown::new();
    let authority = Authority::create("aabbcc").unwrap();
    let address = tls_listener(&site, &authority, &shutdown).await;
    let gone = "127.0.0.1:1";
    let token = token(&site, &cert::ca_hash(authority.der()).unwrap()).await;
    let servers = [format!("https://{gone}"), format!("https://{address}")];
    let client = Client::new(&common(&servers, None, Some(&token))).ok().unwrap();
    let me = client.get("/api/v1/session", &[]).await.map_err(|e| failure::<()>(Err(e))).unwrap();
    assert_eq!(me["user"], "token/cli");
    shutdown.cancel();
}

#[tokio::test]
async fn a_node_that_is_only_starting_is_passed_over() {
    let site = site().await;
    let shutdown = Shutdown::new();
    let mut servers = Vec::new();
    for router in [service(&closed()), site.router.clone()] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        servers.push(format!("http://{}", listener.local_addr().unwrap()));
        let limits = ListenerLimits::default();
        let end = shutdown.clone();
        tokio::spawn(listener::serve(listener, PublicTls::Off, router, limits, end));
    }
    let token = token(&site, "aa").await;
    let client = |servers: &[String]| Client::new(&common(servers, None, Some(&token))).ok();
    let me = client(&servers).unwrap().get("/api/v1/session", &[]).await;
    assert_eq!(me.map_err(|e| failure::<()>(Err(e))).unwrap()["user"], "token/cli");
    let alone = client(&servers[..1]).unwrap().get("/api/v1/session", &[]).await;
    assert!(failure(alone).contains("WK-2031"));
    shutdown.cancel();
}

#[tokio::test]
async fn a_token_is_not_sent_to_a_server_of_another_ca() {
    let site = site().await;
    let shutdown = Shutdown::new();
    let own = Authority::create("aa").unwrap();
    let other = Authority::create("bb").unwrap();
    let address = tls_listener(&site, &other, &shutdown).await;
    let token = token(&site, &cert::ca_hash(own.der()).unwrap()).await;
    let client = Client::new(&common(&[format!("https://{address}")], None, Some(&token)));
    let refused = failure(client.ok().unwrap().get("/api/v1/session", &[]).await);
    assert!(refused.contains("certificate"), "{refused}");
    assert!(!refused.contains(&token), "{refused}");
    shutdown.cancel();
}

#[tokio::test]
async fn plain_http_on_the_tls_port_is_sent_to_https() {
    let site = site().await;
    let shutdown = Shutdown::new();
    let authority = Authority::create("aa").unwrap();
    let address = tls_listener(&site, &authority, &shutdown).await;
    let mut stream = TcpStream::connect(address).await.unwrap();
    let request = format!("GET /targets?a=b HTTP/1.1\r\nHost: {address}\r\n\r\n");
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut response = String::new();
    tokio::time::timeout(PATIENCE, stream.read_to_string(&mut response)).await.unwrap().unwrap();
    assert!(response.starts_with("HTTP/1.1 308"), "{response}");
    assert!(
        response.contains(&format!("Location: https://{address}/targets?a=b\r\n")),
        "{response}"
    );
    shutdown.cancel();
}

#[tokio::test]
async fn login_sees_the_hash_of_the_ca_before_it_sends_anything() {
    let site = site().await;
    let shutdown = Shutdown::new();
    let authority = Authority::create("aa").unwrap();
    let address = tls_listener(&site, &authority, &shutdown).await;
    let (pin, seen) = Pin::capturing();
    let client = Client::anonymous(vec![format!("https://{address}")], &pin).ok().unwrap();
    assert!(client.send(Method::GET, "/-/healthy", |request| request).await.is_ok());
    assert_eq!(seen.lock().unwrap().clone(), cert::ca_hash(authority.der()));
    shutdown.cancel();
}
