//! Lists that another system maintains, and sends whole each time.

use crate::testing::site;
use crate::tests::{tenants::create_token, *};
use rustls_pki_types::PrivateKeyDer;
use serde_json::json;
use std::{
    collections::BTreeSet,
    io,
    net::SocketAddr,
    sync::{Arc, Mutex},
};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use watchkeep_base::{redact::Secret, shutdown::Shutdown};
use watchkeep_discovery::Puller;
use watchkeep_model::{HostId, Kind, spec::RoleName};
use watchkeep_store::testing::PATIENCE;
use watchkeep_task::{Runner, TaskHealth, TaskSpec};
use watchkeep_web::testing::site::*;

const TARGETS: &str = "/api/v1/targets?source=cmdb&prune=true";

fn target(name: &str, address: &str) -> Value {
    json!({"name": name, "labels": {"rack": "7"},
        "spec": {"job": "node", "project": "shop", "targets": [address]}})
}

async fn shop() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({"environment": "production"})).await;
    site.put(Kind::ScrapeJob, "node", json!({})).await;
    let olga = site.cookie("olga").await;
    (site, olga)
}

fn text(response: &TestResponse) -> String {
    String::from_utf8_lossy(&response.body).into_owned()
}

fn addresses(site: &Site) -> Vec<String> {
    let state = site.store.state();
    state.of(Kind::Target).map(|it| format!("{} {}", it.name, it.spec["targets"][0])).collect()
}

#[tokio::test]
async fn a_list_is_synced_and_the_same_list_changes_nothing() {
    let (site, olga) = shop().await;
    let own = json!({"job": "node", "project": "shop", "targets": ["own:1"]});
    site.put(Kind::Target, "own", own).await;
    let list = |n: u8| -> Value {
        let items = (1..=n).map(|n| target(&format!("t{n}"), "a:1"));
        json!({"items": items.collect::<Vec<_>>()})
    };
    let created = site.call(&olga, "PUT", TARGETS, list(10)).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    assert_eq!(created.json()["changes"].as_array().unwrap().len(), 10);
    let again = site.call(&olga, "PUT", TARGETS, list(10)).await.json();
    assert_eq!((&again["changes"], &again["index"]), (&json!([]), &Value::Null));

    let fewer = site.call(&olga, "PUT", TARGETS, list(9)).await;
    assert_eq!(fewer.status, StatusCode::OK, "{}", text(&fewer));
    assert_eq!(addresses(&site).len(), 10, "nine, and the one that a person declared");
    // Half a list, or an empty one, is probably an error of the source.
    for half in [list(4), list(0)] {
        let held = site.call(&olga, "PUT", TARGETS, half).await;
        assert_eq!((held.status, &held.json()["code"]), (StatusCode::CONFLICT, &json!("WK-3033")));
    }
    assert_eq!(addresses(&site).len(), 10);
    let faults = async || {
        let status = site.call(&olga, "GET", "/api/v1/status", Value::Null).await.json();
        let faults = status["faults"].as_array().unwrap().clone();
        faults.iter().filter(|fault| fault["code"] == "WK-3033").count()
    };
    assert_eq!(faults().await, 1);
    let confirmed = site.call(&olga, "PUT", &format!("{TARGETS}&max_removed=100"), list(0)).await;
    assert_eq!(confirmed.status, StatusCode::OK, "{}", text(&confirmed));
    assert_eq!((addresses(&site), faults().await), (vec!["own \"own:1\"".to_owned()], 0));
}

#[tokio::test]
async fn a_project_syncs_its_own_list_and_touches_no_other() {
    let (site, olga) = shop().await;
    site.put(Kind::Project, "bank", json!({})).await;
    let item = |name: &str, job: &str, project: &str| {
        let spec = json!({"job": job, "project": project, "targets": [format!("{name}:1")]});
        json!({"name": name, "spec": spec})
    };
    let theirs = json!({"items": [item("vault", "vault", "bank")]});
    let created = site.call(&olga, "PUT", TARGETS, theirs.clone()).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));

    let token = create_token(&site, "ci", RoleName::Operator, &["project=\"shop\""]).await;
    let put =
        async |items: Value| site.bearer(&token, "PUT", TARGETS, json!({ "items": items })).await;
    let created = put(json!([item("till", "till", "shop"), item("cart", "vault", "shop")])).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    assert_eq!(addresses(&site), ["cart \"cart:1\"", "till \"till:1\"", "vault \"vault:1\""]);
    assert_eq!(*site.store.state().get(Kind::ScrapeJob, "till").unwrap().spec, json!({}));
    for (wrong, status) in
        [(item("vault", "till", "shop"), 422), (item("new", "till", "bank"), 403)]
    {
        let refused =
            put(json!([item("till", "till", "shop"), item("cart", "vault", "shop"), wrong])).await;
        assert_eq!(refused.status, status, "{}", text(&refused));
    }
    // The two lists are independent, although they have the same name.
    let fewer = put(json!([item("till", "till", "shop")])).await;
    assert_eq!(fewer.status, StatusCode::OK, "{}", text(&fewer));
    assert_eq!(addresses(&site), ["till \"till:1\"", "vault \"vault:1\""]);
    let again = site.call(&olga, "PUT", TARGETS, theirs).await.json();
    assert_eq!(again["changes"], json!([]), "{again}");
}

#[tokio::test]
async fn manual_changes_survive_a_sync() {
    let (site, olga) = shop().await;
    let list = |address: &str| json!({"items": [target("web", address), target("db", address)]});
    assert_eq!(site.call(&olga, "PUT", TARGETS, list("a:1")).await.status, StatusCode::OK);
    let body = json!({"spec": {"job": "node", "project": "shop", "targets": ["mine:1"]}});
    assert!(site.call(&olga, "PUT", "/api/v1/targets/web", body).await.status.is_success());
    let next = site.call(&olga, "PUT", TARGETS, list("a:2")).await;
    let stays = json!(["target/web/labels/rack", "target/web/spec/targets"]);
    assert_eq!(next.json()["stays"], stays, "{}", text(&next));
    assert_eq!(addresses(&site), ["db \"a:2\"", "web \"mine:1\""]);
}

#[tokio::test]
async fn a_source_labels_hosts_but_cannot_create_them() {
    let (site, olga) = shop().await;
    let spec = json!({"agent": HostId(1).to_string(), "address": "10.0.0.7"});
    site.put(Kind::Host, "db-1", spec).await;
    let path = "/api/v1/hosts?source=cmdb&prune=true";
    let host = |name: &str, spec: Value| json!({"name": name, "labels": {"project": "shop"}, "spec": spec});
    let list = [host("db-1", json!({"title": "Orders"})), host("db-2", json!({}))];
    let list = json!({ "items": list });
    let response = site.call(&olga, "PUT", path, list).await;
    assert_eq!(response.json()["missing"], json!(["db-2"]), "{}", text(&response));
    let state = site.store.state();
    let db = state.get(Kind::Host, "db-1").unwrap();
    assert_eq!((db.labels["project"].as_str(), &db.spec["title"]), ("shop", &json!("Orders")));

    for (invalid, status) in [
        (json!({"items": [host("db-1", json!({"address": "10.0.0.9"}))]}), 422),
        (json!({"items": [host("db-1", json!({})), host("db-1", json!({}))]}), 422),
        (json!({"items": [{"name": "db-1", "labels": {"project": "shpo"}}]}), 422),
        (json!({"hosts": []}), 400),
    ] {
        let response = site.call(&olga, "PUT", path, invalid).await;
        assert_eq!(response.status, status, "{}", text(&response));
    }
    let nameless =
        site.call(&olga, "PUT", "/api/v1/hosts?source=NO%20NAME", json!({"items": []})).await;
    assert_eq!(nameless.status, StatusCode::BAD_REQUEST);
    let vera = site.cookie("vera").await;
    assert_eq!(
        site.call(&vera, "PUT", path, json!({"items": []})).await.status,
        StatusCode::FORBIDDEN
    );
}

struct TlsListener(TcpListener, TlsAcceptor);

impl axum::serve::Listener for TlsListener {
    type Io = TlsStream<TcpStream>;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Self::Io, Self::Addr) {
        loop {
            let (stream, from) = self.0.accept().await.unwrap();
            if let Ok(stream) = self.1.accept(stream).await {
                return (stream, from);
            }
        }
    }

    fn local_addr(&self) -> io::Result<Self::Addr> {
        self.0.local_addr()
    }
}

/// A TLS listener, and its self-signed certificate.
async fn tls_listener() -> (TlsListener, String) {
    let params = rcgen::CertificateParams::new(vec!["127.0.0.1".to_owned()]).unwrap();
    let key = rcgen::KeyPair::generate().unwrap();
    let certificate = params.self_signed(&key).unwrap();
    let key = PrivateKeyDer::try_from(key.serialize_der()).unwrap();
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let config = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate.der().clone()], key)
        .unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    (TlsListener(listener, TlsAcceptor::from(Arc::new(config))), certificate.pem())
}

#[tokio::test]
async fn a_consul_source_sends_its_filters_and_its_token() {
    let (site, _) = shop().await;
    let requests: Arc<Mutex<BTreeSet<String>>> = Arc::default();
    let seen = Arc::clone(&requests);
    let consul = move |request: Request<Body>| {
        let token = request.headers().get("x-consul-token").and_then(|it| it.to_str().ok());
        let line = format!("{} {}", token.unwrap_or_default(), request.uri());
        // Ignore blocking queries: they may or may not have arrived.
        if !line.contains("index=") {
            seen.lock().unwrap().insert(line);
        }
        let service = json!({"Service": "web", "Port": 80});
        let response = match request.uri().path() {
            "/v1/catalog/services" => json!({"consul": [], "db": [], "web": []}),
            _ => json!([{"Node": {"Address": "10.0.0.1"}, "Service": service}]),
        };
        async move { axum::Json(response) }
    };
    let (listener, ca) = tls_listener().await;
    let address = listener.0.local_addr().unwrap().to_string();
    let router = axum::Router::new().fallback(consul);
    tokio::spawn(async move { axum::serve(listener, router).await });

    site.put(Kind::Settings, "default", json!({"outgoing": {"allow": [address]}})).await;
    let source = json!({"type": "consul", "url": format!("https://{address}"), "ca": ca, "project": "shop",
        "token_secret": "consul", "datacenter": "lab", "services": ["web"], "tags": ["a", "b"],
        "filter": "Service.Meta.env == \"prod\""});
    site.put(Kind::Source, "consul", source).await;
    let deps = site.state.deps().unwrap();
    let puller = Puller {
        store: site.store.clone(),
        admission: deps.admission.clone(),
        secrets: Arc::new(|name| Ok(Secret::new(format!("token-of-{name}\n")))),
        lookup: deps.lookup.clone(),
    };
    let shutdown = Shutdown::new();
    let mut events = site.store.subscribe(site.store.state().index);
    Runner::new(TaskHealth::default(), shutdown.clone())
        .spawn(TaskSpec::every_node("sources"), puller);
    let found = async {
        while addresses(&site).is_empty() {
            events.recv().await.unwrap();
        }
    };
    tokio::time::timeout(PATIENCE, found).await.expect("its service as a target");
    shutdown.cancel();
    let found = addresses(&site).concat();
    assert!(found.ends_with(" \"10.0.0.1:80\""), "{found}");
    let expected = [
        "token-of-consul /v1/catalog/services?dc=lab",
        "token-of-consul /v1/health/service/web?dc=lab&tag=a&tag=b&filter=Service.Meta.env+%3D%3D+%22prod%22",
    ];
    assert_eq!(*requests.lock().unwrap(), BTreeSet::from(expected.map(str::to_owned)));
}

async fn apply_yaml(site: &Site, token: &str, query: &str, yaml: String) {
    let request = Request::builder().method("POST").uri(format!("/api/v1/apply{query}"));
    let request = request.header("authorization", format!("Bearer {token}"));
    let request = request.header("content-type", "application/yaml");
    let response = send(&site.router, request.body(Body::from(yaml)).unwrap()).await;
    assert_eq!(response.status, StatusCode::OK, "{}", text(&response));
}

fn list_of(names: &[&str], address: &str) -> Value {
    json!({"items": names.iter().map(|name| target(name, address)).collect::<Vec<_>>()})
}

#[tokio::test]
async fn an_export_gives_targets_back_to_their_source_and_keeps_manual_changes() {
    let (old, olga) = shop().await;
    old.call(&olga, "PUT", TARGETS, list_of(&["copied", "db", "gone", "web"], "a:1")).await;
    old.put(Kind::Target, "web", target("web", "mine:1")["spec"].clone()).await;
    let export = text(&old.call(&olga, "GET", "/api/v1/export?kind=target", Value::Null).await);
    let export = export.replace("name: copied", "name: copy");

    let copy = r#"copy "a:1""#;
    let web = r#"web "mine:1""#;
    for (scope, expected) in [
        (vec![], vec![copy, r#"db "a:2""#, web]),
        // A project cannot add to the list of a source for all projects.
        (vec![r#"project="shop""#], vec![copy, r#"db "a:1""#, r#"gone "a:1""#, web]),
    ] {
        let (new, olga) = shop().await;
        let token = create_token(&new, "ci", RoleName::Operator, &scope).await;
        apply_yaml(&new, &token, "", export.clone()).await;
        let next = new.call(&olga, "PUT", TARGETS, list_of(&["db", "web"], "a:2")).await;
        assert_eq!(addresses(&new), expected, "{}", text(&next));
    }
}

#[tokio::test]
async fn a_list_names_the_targets_of_others_and_adopts_them_on_request() {
    let (site, olga) = shop().await;
    for name in ["db", "own", "web"] {
        site.put(Kind::Target, name, target(name, "a:1")["spec"].clone()).await;
    }
    let list = list_of(&["db", "web"], "a:2");
    let first = site.call(&olga, "PUT", TARGETS, list.clone()).await;
    assert_eq!(first.json()["not_owned"], json!(["db", "web"]));
    let adopted = site.call(&olga, "PUT", &format!("{TARGETS}&adopt=true"), list).await;
    assert_eq!(adopted.json()["not_owned"], Value::Null);
    site.call(&olga, "PUT", TARGETS, list_of(&["db"], "a:2")).await;
    assert_eq!(addresses(&site), [r#"db "a:2""#, r#"own "a:1""#]);
}

#[tokio::test]
async fn a_source_does_not_own_the_name_of_a_refused_target() {
    let (old, olga) = shop().await;
    old.put(Kind::Project, "bank", json!({})).await;
    let mut list = list_of(&["db", "web"], "a:1");
    list["items"][1]["spec"]["project"] = json!("bank");
    old.call(&olga, "PUT", TARGETS, list).await;
    let export = text(&old.call(&olga, "GET", "/api/v1/export?kind=target", Value::Null).await);

    let (new, olga) = shop().await;
    let token = create_token(&new, "ci", RoleName::Operator, &[]).await;
    apply_yaml(&new, &token, "?partial=true", export).await;
    assert_eq!(addresses(&new), [r#"db "a:1""#]);
    new.put(Kind::Target, "web", target("web", "mine:1")["spec"].clone()).await;
    new.call(&olga, "PUT", TARGETS, list_of(&["db"], "a:2")).await;
    assert_eq!(addresses(&new), [r#"db "a:2""#, r#"web "mine:1""#]);
}

#[tokio::test]
async fn the_former_source_does_not_prune_an_adopted_target() {
    let (site, olga) = shop().await;
    site.call(&olga, "PUT", TARGETS, list_of(&["db", "web"], "a:1")).await;
    let adopt = "/api/v1/targets?source=netbox&adopt=true";
    site.call(&olga, "PUT", adopt, list_of(&["web"], "a:1")).await;
    site.call(&olga, "PUT", TARGETS, list_of(&["db"], "a:2")).await;
    assert_eq!(addresses(&site), [r#"db "a:2""#, r#"web "a:1""#]);
}
