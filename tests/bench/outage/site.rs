//! The targets and the receiver. Prometheus reaches all targets through this server as its proxy, since a connection
//! for each would exceed the usual limit of open files.

use axum::{
    Json, Router,
    extract::State,
    http::{StatusCode, Uri},
    routing::{get, post},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    net::{Ipv4Addr, SocketAddr},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};
use tokio::{net::TcpListener, sync::watch, time::Instant};

pub const ALERT: &str = "BenchDown";
pub const RACKS: u8 = 100;
const TARGETS_A_RACK: u8 = 100;
const FAILING_RACKS: u8 = 20;
const SERIES_A_TARGET: usize = 20;
/// Three scrapes of each target by both replicas.
const WARM_UP_SCRAPES: usize = RACKS as usize * TARGETS_A_RACK as usize * 2 * 3;

/// One entry of a static configuration.
pub fn rack(rack: u8) -> Value {
    let targets: Vec<_> = (1..=TARGETS_A_RACK).map(|n| format!("127.9.{rack}.{n}:9999")).collect();
    json!({"targets": targets, "labels": {"rack": rack.to_string()}})
}

pub struct Site {
    pub address: SocketAddr,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    metrics: String,
    is_failing: AtomicBool,
    n_scrapes: watch::Sender<usize>,
    inbox: watch::Sender<Inbox>,
}

/// What has arrived since the last failure or recovery.
#[derive(Default)]
struct Inbox {
    expected_status: &'static str,
    instances: BTreeSet<String>,
    n_messages: usize,
}

impl Site {
    pub async fn start() -> Self {
        let line = |n| format!("bench_value{{n=\"{n}\"}} {n}\n");
        let metrics = (0..SERIES_A_TARGET).map(line).collect();
        let shared = Arc::new(Shared { metrics, ..Shared::default() });
        let routes = Router::new().route("/metrics", get(scrape)).route("/", post(receive));
        let listener = TcpListener::bind("127.0.1.9:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(axum::serve(listener, routes.with_state(shared.clone())).into_future());
        Self { address, shared }
    }

    pub fn url(&self) -> String {
        format!("http://{}/", self.address)
    }

    pub async fn wait_until_scraped(&self) {
        self.shared.n_scrapes.subscribe().wait_for(|n| *n >= WARM_UP_SCRAPES).await.unwrap();
    }

    /// From now on, the targets in a fifth of the racks fail.
    pub fn begin_to_fail(&self) {
        self.shared.is_failing.store(true, Ordering::Relaxed);
    }

    /// Returns when every failed target has been notified, with the times of the first and the last message.
    pub async fn fail(&self) -> Value {
        self.change(true, "firing").await
    }

    /// The same for the recovery.
    pub async fn recover(&self) -> Value {
        self.change(false, "resolved").await
    }

    async fn change(&self, is_failing: bool, expected_status: &'static str) -> Value {
        self.shared.inbox.send_replace(Inbox { expected_status, ..Inbox::default() });
        self.shared.is_failing.store(is_failing, Ordering::Relaxed);
        let began = Instant::now();
        let mut inbox = self.shared.inbox.subscribe();
        inbox.wait_for(|it| it.n_messages > 0).await.unwrap();
        let first_s = began.elapsed().as_secs_f64();
        let n_failing = usize::from(FAILING_RACKS) * usize::from(TARGETS_A_RACK);
        let all = inbox.wait_for(|it| it.instances.len() >= n_failing).await.unwrap();
        json!({"first_s": first_s, "last_s": began.elapsed().as_secs_f64(), "messages": all.n_messages})
    }
}

async fn scrape(State(site): State<Arc<Shared>>, uri: Uri) -> Result<String, StatusCode> {
    site.n_scrapes.send_modify(|n| *n += 1);
    let [_, _, rack, _] = uri.host().unwrap().parse::<Ipv4Addr>().unwrap().octets();
    if rack < FAILING_RACKS && site.is_failing.load(Ordering::Relaxed) {
        return Err(StatusCode::SERVICE_UNAVAILABLE);
    }
    Ok(site.metrics.clone())
}

async fn receive(State(site): State<Arc<Shared>>, Json(body): Json<Value>) {
    // Watchkeep's webhook has Alertmanager's body as `data`.
    let alerts = body.get("data").unwrap_or(&body)["alerts"].as_array().into_iter().flatten();
    site.inbox.send_modify(|inbox| {
        let is_expected = |it: &&Value| {
            it["labels"]["alertname"] == ALERT && it["status"] == inbox.expected_status
        };
        let instance = |it: &Value| it["labels"]["instance"].to_string();
        let instances: Vec<String> = alerts.filter(is_expected).map(instance).collect();
        inbox.n_messages += usize::from(!instances.is_empty());
        inbox.instances.extend(instances);
    });
}
