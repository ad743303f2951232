//! Tests a bucket of a fake service that checks signatures as S3 does.

use super::{Verdict::Good, *};
use axum::{
    Router,
    extract::State,
    http::{HeaderMap, Method, StatusCode, Uri},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, Mutex},
};
use watchkeep_model::{Kind, spec::S3Place};
use watchkeep_s3::sign;
use watchkeep_web::testing::site::{Site, bare_site};

/// A bucket's settings, with the fields of `more`.
fn place(more: Value) -> S3Place {
    let mut place = json!({
        "endpoint": "s3.example:9000", "bucket": "metrics", "access_key": "AK", "secret_key": "s3",
    });
    place.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    serde_json::from_value(place).unwrap()
}

/// Keeps the objects of the bucket `metrics`.
#[derive(Clone)]
struct Service {
    address: SocketAddr,
    /// Of the access key `AK`.
    secret: &'static str,
    /// A method that is denied.
    forbids: &'static str,
    objects: Arc<Mutex<BTreeMap<String, String>>>,
    /// Keys of what was written.
    written: Arc<Mutex<Vec<String>>>,
}

impl Service {
    async fn start(secret: &'static str, forbids: &'static str) -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let objects = Arc::default();
        let written = Arc::default();
        let service = Self { address, secret, forbids, objects, written };
        let router = Router::new().fallback(handle).with_state(service.clone());
        tokio::spawn(async move { axum::serve(listener, router).await });
        service
    }

    /// The result of each step, and all reasons concatenated.
    async fn check(&self, site: &Site, more: Value) -> (Vec<(Operation, Verdict)>, String) {
        let mut place = place(json!({
            "endpoint": self.address.to_string(), "insecure": true, "secret_key": "oidc",
        }));
        if let Some(bucket) = more["bucket"].as_str() {
            place.bucket = bucket.to_owned();
        }
        place.prefix = more["prefix"].as_str().unwrap_or_default().to_owned();
        let steps = attempt(site.state.deps().unwrap(), &StoragePlace::S3(place)).await;
        let why: Vec<&str> = steps.iter().map(|it| it.why.as_str()).collect();
        (
            steps
                .iter()
                .map(|it| (it.step.known().unwrap(), it.verdict.known().unwrap()))
                .collect(),
            why.concat(),
        )
    }
}

async fn handle(
    State(service): State<Service>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: String,
) -> (StatusCode, String) {
    let refused = |status, code: &str| (status, format!("<Error><Code>{code}</Code></Error>"));
    if !is_signed(&method, &uri, &headers, &body, service.secret) {
        return refused(StatusCode::FORBIDDEN, "SignatureDoesNotMatch");
    }
    if method == service.forbids {
        return refused(StatusCode::FORBIDDEN, "AccessDenied");
    }
    let Some(key) = uri.path().strip_prefix("/metrics/") else {
        return refused(StatusCode::NOT_FOUND, "NoSuchBucket");
    };
    let mut objects = service.objects.lock().unwrap();
    match method.as_str() {
        "PUT" => {
            service.written.lock().unwrap().push(key.to_owned());
            objects.insert(key.to_owned(), body);
            (StatusCode::OK, String::new())
        }
        "DELETE" => {
            objects.remove(key);
            (StatusCode::NO_CONTENT, String::new())
        }
        _ if key.is_empty() => {
            let entries =
                objects.keys().map(|key| format!("<Contents><Key>{key}</Key></Contents>"));
            (StatusCode::OK, entries.collect())
        }
        _ => match objects.get(key) {
            Some(text) => (StatusCode::OK, text.clone()),
            None => refused(StatusCode::NOT_FOUND, "NoSuchKey"),
        },
    }
}

fn is_signed(method: &Method, uri: &Uri, headers: &HeaderMap, body: &str, secret: &str) -> bool {
    let text = |name: &str| headers[name].to_str().unwrap().to_owned();
    let authorization = text("authorization");
    let (_, names) = authorization.split_once("SignedHeaders=").unwrap();
    let (names, _) = names.split_once(',').unwrap();
    let signed: Vec<(&str, String)> = names.split(';').map(|name| (name, text(name))).collect();
    let sum = sign::sum(body.as_bytes());
    let stamp = text("x-amz-date");
    let request = sign::Request {
        method: method.as_str(),
        path: uri.path(),
        query: uri.query().unwrap_or_default(),
        headers: &signed,
        body: &sum,
        stamp: &stamp,
        region: "us-east-1",
    };
    authorization == request.authorization("AK", secret)
}

async fn allowing(service: &Service) -> Site {
    let site = bare_site().await;
    let allow = json!({"outgoing": {"allow": [service.address.to_string()]}});
    site.put(Kind::Settings, "default", allow).await;
    site
}

/// The value of the secret `oidc` on the test node.
const SECRET: &str = "client secret";

#[tokio::test]
async fn a_bucket_is_written_read_listed_and_left_empty() {
    let service = Service::start(SECRET, "").await;
    let site = allowing(&service).await;
    let (steps, why) = service.check(&site, json!({"prefix": "site-a"})).await;
    let all =
        [Operation::Secret, Operation::Write, Operation::Read, Operation::List, Operation::Delete];
    assert_eq!(steps, all.map(|step| (step, Good)), "{why}");
    assert!(service.objects.lock().unwrap().is_empty());
    assert!(service.written.lock().unwrap()[0].starts_with("site-a/watchkeep-test-"));
}

#[tokio::test]
async fn a_failure_is_explained() {
    let service = Service::start("another", "").await;
    let (steps, why) = service.check(&allowing(&service).await, json!({})).await;
    assert_eq!(steps.len(), 2);
    assert!(why.contains("secret `oidc` is not the key") && !why.contains(SECRET), "{why}");

    let service = Service::start(SECRET, "DELETE").await;
    let site = allowing(&service).await;
    let (_, why) = service.check(&site, json!({"bucket": "others"})).await;
    assert!(why.contains("there is no bucket `others`"), "{why}");
    let (steps, why) = service.check(&site, json!({})).await;
    assert_eq!(steps.last(), Some(&(Operation::Delete, Verdict::Bad)));
    assert!(why.contains("s3:DeleteObject"), "{why}");
}

#[tokio::test]
async fn an_internal_address_is_not_requested_unless_it_is_allowed() {
    let service = Service::start(SECRET, "").await;
    let (steps, why) = service.check(&bare_site().await, json!({})).await;
    assert_eq!(steps.last(), Some(&(Operation::Write, Verdict::Bad)));
    assert!(why.contains("outgoing.allow"), "{why}");
    assert!(service.written.lock().unwrap().is_empty());
}

#[test]
fn a_slow_step_passes_and_is_reported_as_slow() {
    let mut log = StepLog::default();
    let began = Instant::now().checked_sub(SLOW).unwrap();
    assert!(log.record(Operation::Read, began, Ok::<_, String>(())));
    assert_eq!(log.0[0].verdict, Verdict::Slow);
}
