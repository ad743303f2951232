//! Plays the sources: one server for all targets and relays, and a task for each sender.

use super::{
    clock::Clock,
    scenario::{Scenario, Source, Via},
};
use crate::harness::{
    client::Client, network::SERVER, node::TIMEOUT, site::Site, wait::eventually,
};
use axum::{Router, extract::State, http::StatusCode, routing::get};
use prost::Message as _;
use serde_json::Value;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use tokio::{net::TcpListener, time::sleep};
use watchkeep_base::clock::now_unix_ms;

const SLOW_RESPONSE: Duration = Duration::from_millis(1800);
/// A federated Prometheus scrapes less often than ours, so its timestamps are old.
const ORIGIN_INTERVAL_MS: u64 = 12_000;

#[derive(Clone)]
struct Player {
    name: String,
    source: Source,
    clock: Arc<Clock>,
}

fn players(scenarios: &[Scenario], clock: &Arc<Clock>) -> Vec<Player> {
    let sources = scenarios.iter().flat_map(Scenario::named_sources);
    sources
        .map(|(name, source)| Player { name, source: source.clone(), clock: clock.clone() })
        .collect()
}

pub async fn serve(scenarios: &[Scenario], clock: &Arc<Clock>) -> SocketAddr {
    let mut router: Router = Router::new();
    for player in players(scenarios, clock) {
        let path = format!("/{}", player.name);
        router = router.route(&path, get(scrape).with_state(player));
    }
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(axum::serve(listener, router).into_future());
    address
}

async fn scrape(State(player): State<Player>) -> Result<String, StatusCode> {
    if player.is_down() {
        if player.source.hangs {
            std::future::pending::<()>().await;
        }
        return Err(StatusCode::SERVICE_UNAVAILABLE);
    }
    if player.source.is_slow {
        sleep(SLOW_RESPONSE).await;
    }
    Ok(player.exposition())
}

/// Returns once the first push of each has been accepted.
pub async fn start_senders(site: &Site, scenarios: &[Scenario], clock: &Arc<Clock>) {
    replicas_take_pushes(site).await;
    let mut senders = players(scenarios, clock);
    senders.retain(|it| it.source.via == Via::Sender);
    for player in senders {
        let path = format!("/api/v1/jobs/{}/status", player.name);
        let status = site.request_until_accepted("GET", &path, Value::Null).await;
        let client = site.with_token(status["token"].as_str().unwrap());
        eventually("the first push", TIMEOUT, || player.push(&client)).await;
        tokio::spawn(player.keep_pushing(client));
    }
}

/// The first sender restarts one replica after the other, which must not leave a gap in a scenario.
async fn replicas_take_pushes(site: &Site) {
    eventually("the replicas to take pushes", 2 * TIMEOUT, || async {
        let mut count = 0;
        for node in &site.nodes {
            let flags =
                node.config.program_json(9090, "/api/v1/status/flags").await.unwrap_or_default();
            count += usize::from(flags["data"]["web.enable-remote-write-receiver"] == "true");
        }
        if count == site.nodes.len().min(2) { Ok(()) } else { Err(format!("{count} do")) }
    })
    .await;
}

impl Player {
    fn is_down(&self) -> bool {
        let down = &self.source.down;
        (f64::from(down.start)..f64::from(down.end)).contains(&self.clock.now())
    }

    /// The first label of each is its name.
    fn series(&self, timestamp: u64) -> Vec<Series> {
        let second = self.clock.second(timestamp);
        let age = self.clock.age(timestamp);
        let origin = format!("{}-origin", self.name);
        let mut all = Vec::new();
        for &(text, values) in &self.source.series {
            let Some(value) = values.at(second, age) else { continue };
            let (name, label) = text.split_once(' ').unwrap_or((text, ""));
            let mut pairs = vec![("__name__", name)];
            if self.source.via != Via::Scrape {
                pairs.extend([("instance", origin.as_str()), ("job", "origin")]);
            }
            pairs.extend(label.split_once('='));
            let labels = pairs
                .into_iter()
                .map(|(name, value)| Label { name: name.to_owned(), value: value.to_owned() });
            all.push(Series {
                labels: labels.collect(),
                samples: vec![Sample { value, timestamp }],
            });
        }
        all
    }

    fn exposition(&self) -> String {
        let mut at = now_unix_ms();
        let mut timestamp = String::new();
        if self.source.via == Via::Federation {
            at -= at % ORIGIN_INTERVAL_MS;
            timestamp = format!(" {at}");
        }
        let line = |series: &Series| {
            let name = &series.labels[0].value;
            let value = series.samples[0].value;
            let labels: Vec<String> =
                series.labels[1..].iter().map(|it| format!("{}={:?}", it.name, it.value)).collect();
            format!("{name}{{{}}} {value}{timestamp}\n", labels.join(","))
        };
        self.series(at).iter().map(line).collect()
    }

    async fn keep_pushing(self, client: Client) {
        loop {
            sleep(Duration::from_secs(self.source.interval.into())).await;
            if !self.is_down()
                && let Err(error) = self.push(&client).await
            {
                eprintln!("{} at second {:.0}: {error}", self.name, self.clock.now());
            }
        }
    }

    async fn push(&self, client: &Client) -> Result<(), String> {
        let message = WriteRequest { series: self.series(now_unix_ms()) }.encode_to_vec();
        let body = snap::raw::Encoder::new().compress_vec(&message).unwrap();
        let request = client
            .http
            .post(format!("{}/push/write", client.url))
            .bearer_auth(&client.token)
            .header("content-type", "application/x-protobuf")
            .header("content-encoding", "snappy")
            .body(body);
        let response = request.send().await.and_then(reqwest::Response::error_for_status);
        response.map(drop).map_err(|error| error.to_string())
    }
}

#[derive(prost::Message)]
struct WriteRequest {
    #[prost(message, repeated, tag = "1")]
    series: Vec<Series>,
}

#[derive(prost::Message)]
struct Series {
    #[prost(message, repeated, tag = "1")]
    labels: Vec<Label>,
    #[prost(message, repeated, tag = "2")]
    samples: Vec<Sample>,
}

#[derive(prost::Message)]
struct Label {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(string, tag = "2")]
    value: String,
}

#[derive(prost::Message)]
struct Sample {
    #[prost(double, tag = "1")]
    value: f64,
    #[prost(uint64, tag = "2")]
    timestamp: u64,
}
