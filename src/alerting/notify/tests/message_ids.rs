//! A service that drops repeated ids, responds too late and refuses at random still shows every alert and every end.

use crate::{
    flow_tests::{Node, declared, tuning},
    receipt::State,
    sending::schedule::Tuning,
    testing::Shared,
};
use axum::{Json, Router, extract::State as Extension, http::StatusCode, routing::post};
use proptest::prelude::*;
use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::{Arc, Mutex},
    time::Duration,
};

#[derive(Debug, Clone, Copy)]
enum Behaviour {
    Takes,
    /// The message is shown, and the client does not learn of it.
    RespondsLate,
    Refuses,
}

/// Alerts with their states.
type Content = BTreeSet<(String, String)>;

#[derive(Default)]
struct Service {
    /// After its end, everything is taken.
    script: VecDeque<Behaviour>,
    shown: BTreeMap<String, Content>,
}

async fn receive(
    Extension(service): Extension<Arc<Mutex<Service>>>,
    Json(body): Json<Value>,
) -> StatusCode {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let alerts = body["data"]["alerts"].as_array().unwrap().iter();
    let content =
        alerts.map(|it| (text(&it["labels"]["alertname"]), text(&it["status"]))).collect();
    let mut service = service.lock().unwrap();
    let behaviour = service.script.pop_front().unwrap_or(Behaviour::Takes);
    if !matches!(behaviour, Behaviour::Refuses) {
        service.shown.entry(text(&body["data"]["id"])).or_insert(content);
    }
    match behaviour {
        Behaviour::Takes => StatusCode::OK,
        Behaviour::RespondsLate => StatusCode::GATEWAY_TIMEOUT,
        Behaviour::Refuses => StatusCode::SERVICE_UNAVAILABLE,
    }
}

/// Posts one alert after the other, and ends those that are `true`. Returns all that the service has shown.
async fn run(script: Vec<Behaviour>, ends: &[bool]) -> Content {
    let service = Arc::new(Mutex::new(Service { script: script.into(), ..Service::default() }));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/", listener.local_addr().unwrap());
    let router = Router::new().route("/", post(receive)).with_state(service.clone());
    tokio::spawn(axum::serve(listener, router).into_future());
    let tuning = Tuning { merge_failing: 2, waits: vec![Duration::from_millis(20)], ..tuning() };
    let node = Node::start_with(&Shared::new(declared(&[("hook", url)])), 1, tuning).await;
    for (n, ends) in ends.iter().enumerate() {
        let name = format!("A{n}");
        assert_eq!(node.post(&[(&name, "firing", 1_000)], "").await, 200);
        if *ends {
            assert_eq!(node.post(&[(&name, "resolved", 1_000)], "").await, 200);
        }
    }
    let n_deliveries = ends.len() + ends.iter().filter(|ends| **ends).count();
    let receipts = node.ended(n_deliveries).await;
    assert!(receipts.iter().all(|it| matches!(it.state, State::Delivered | State::Merged)));
    let shown = service.lock().unwrap().shown.values().flatten().cloned().collect();
    node.kill();
    shown
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 24,
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        max_shrink_iters: 0,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn every_alert_is_shown_in_its_last_state(
        script in prop::collection::vec(
            prop_oneof![1 => Just(Behaviour::Takes), 3 => Just(Behaviour::RespondsLate), 2 => Just(Behaviour::Refuses)],
            5..25,
        ),
        ends in prop::collection::vec(any::<bool>(), 2..10),
    ) {
        let runtime = tokio::runtime::Runtime::new().unwrap();
        let shown = runtime.block_on(run(script, &ends));
        for (n, ends) in ends.iter().enumerate() {
            let last = (format!("A{n}"), if *ends { "resolved" } else { "firing" }.to_owned());
            prop_assert!(shown.contains(&last), "{last:?} is not among {shown:?}");
        }
    }
}
