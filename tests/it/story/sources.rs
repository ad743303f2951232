//! What the cluster watches: sites, exporters, relays and senders, all inside the test's process.

use super::estate::name;
use crate::harness::{network::SERVER, remote_write, shared_http};
use axum::{Router, http::StatusCode, routing::get};
use std::{
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::{net::TcpListener, time::sleep};
use watchkeep_story::{Action, Kind, Shape, Story};

const PUSH_INTERVAL: Duration = Duration::from_secs(1);
const PUSH_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone, Copy, Default)]
struct State {
    is_failing: bool,
    is_stopped: bool,
}

/// By monitor.
#[derive(Clone)]
pub struct Sources(Arc<Mutex<Vec<State>>>);

/// A gauge that is 1 while the monitor fails.
pub fn metric(monitor: usize) -> String {
    format!("story_m{monitor}_broken")
}

/// Returns its address.
async fn serve(router: Router) -> String {
    let listener = TcpListener::bind(format!("{SERVER}:0")).await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(axum::serve(listener, router).into_future());
    address
}

/// `None` fails the scrape.
async fn serve_metrics(
    text: impl Fn() -> Option<String> + Clone + Send + Sync + 'static,
) -> String {
    let respond = move || std::future::ready(text().ok_or(StatusCode::SERVICE_UNAVAILABLE));
    serve(Router::new().route("/metrics", get(respond))).await
}

/// An exporter of the monitor's gauge that never fails or stops.
pub async fn serve_bystander(monitor: usize) -> String {
    serve_metrics(move || Some(format!("{} 0\n", metric(monitor)))).await
}

impl Sources {
    pub fn new(story: &Story) -> Self {
        Self(Arc::new(Mutex::new(vec![State::default(); story.monitors.len()])))
    }

    pub fn act(&self, action: Action) {
        let mut states = self.0.lock().unwrap();
        match action {
            Action::Fail(it) => states[it].is_failing = true,
            Action::Recover(it) => states[it].is_failing = false,
            Action::StopSource(it) => states[it].is_stopped = true,
            Action::StartSource(it) => states[it].is_stopped = false,
            _ => unreachable!("{action:?}"),
        }
    }

    /// Of the monitor's gauge; `None` while its source is stopped.
    fn value(&self, monitor: usize) -> Option<u8> {
        let state = self.0.lock().unwrap()[monitor];
        (!state.is_stopped).then_some(u8::from(state.is_failing))
    }

    /// Returns the URL below which each monitor has a page with its name.
    pub async fn serve_sites(&self, story: &Story) -> String {
        let mut router = Router::new().route("/steady", get(StatusCode::OK));
        for (index, monitor) in story.monitors.iter().enumerate() {
            let sources = self.clone();
            let reachable = u8::from(monitor.kind == Kind::Rule(Shape::WantedDown));
            let respond = move || {
                let is_up = sources.value(index) == Some(reachable);
                std::future::ready(if is_up {
                    StatusCode::OK
                } else {
                    StatusCode::SERVICE_UNAVAILABLE
                })
            };
            router = router.route(&format!("/{}", name(story, index)), get(respond));
        }
        format!("http://{}", serve(router).await)
    }

    pub async fn serve_exporter(&self, monitor: usize) -> String {
        self.serve_series(monitor, metric(monitor)).await
    }

    /// Its samples have no timestamps, so they go stale with a failed scrape, and not five minutes later.
    pub async fn serve_relay(&self, monitor: usize) -> String {
        let series = format!("{}{{job=\"remote\",instance=\"far{monitor}\"}}", metric(monitor));
        self.serve_series(monitor, series).await
    }

    async fn serve_series(&self, monitor: usize, series: String) -> String {
        let sources = self.clone();
        serve_metrics(move || Some(format!("{series} {}\n", sources.value(monitor)?))).await
    }

    /// Never returns. It keeps to a node for as long as that works, since the order of samples holds for each node.
    pub async fn push(self, monitor: usize, token: String, mut nodes: [String; 3]) {
        loop {
            if let Some(value) = self.value(monitor) {
                let request =
                    shared_http().post(format!("{}/push/write", nodes[0])).bearer_auth(&token);
                let response =
                    request.body(write_request(monitor, value)).timeout(PUSH_TIMEOUT).send().await;
                if !response.is_ok_and(|it| it.status().is_success()) {
                    nodes.rotate_left(1);
                }
            }
            sleep(PUSH_INTERVAL).await;
        }
    }
}

fn write_request(monitor: usize, value: u8) -> Vec<u8> {
    let labels = [
        ("__name__", metric(monitor)),
        ("instance", format!("far{monitor}")),
        ("job", "remote".to_owned()),
    ];
    remote_write::request([labels], value.into())
}
