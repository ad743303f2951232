//! The processor time of remote write into a pair: through a node, and straight into the same two Prometheus.

use super::{hosts::processor, print};
use crate::harness::{
    home, http,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    program_get,
    wait::eventually,
};
use bytes::Bytes;
use serde_json::{Value, json};
use std::time::Duration;
use watchkeep_base::clock::now;

/// Prometheus' default.
const BATCH: usize = 2_000;
/// Each is sent once a second.
const BATCHES: u32 = 25;
const SECONDS: u32 = 45;

pub async fn push() {
    let dir = home();
    let nodes = NodeConfig::three(dir.path()).map(|mut config| {
        config.add_unpacked_programs();
        config.start()
    });
    let admin = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
    nodes[0].put(&admin, "projects/shop", json!({})).await;
    nodes[0]
        .put(&admin, "jobs/bench", json!({"project": "shop", "schedule": "1d", "push": {}}))
        .await;
    let (_, status) =
        nodes[0].call(&admin, "GET", "/api/v1/jobs/bench/status", Value::Null).await.unwrap();
    let client = http().build().unwrap();
    let direct = |node: &Node| {
        let url = format!("http://{}:9090/api/v1/write", node.config.address);
        let request = program_get(&client, &node.config.data(), &url).build().unwrap();
        client.post(url).headers(request.headers().clone())
    };
    let pair = eventually("both receivers", TIMEOUT, || async {
        let mut pair = Vec::new();
        for node in &nodes {
            let response = direct(node).body(compress(&[])).send().await;
            pair.extend(response.is_ok_and(|it| it.status() == 204).then_some(node));
        }
        if pair.len() == 2 { Ok(pair) } else { Err(format!("{} of them", pair.len())) }
    })
    .await;
    let through = client
        .post(format!("{}/push/write", pair[0].config.url()))
        .bearer_auth(status["token"].as_str().unwrap());
    let targets = [
        ("nothing", Vec::new()),
        ("Prometheus' own receivers", pair.iter().map(|node| direct(node)).collect()),
        ("one node", vec![through]),
    ];
    for (target, requests) in targets {
        // The first samples create the series.
        send(&requests, 5).await;
        let before = spent(&nodes);
        let took = send(&requests, SECONDS).await;
        let percent =
            |at: usize| (spent(&nodes)[at] - before[at]).as_secs_f64() * 100.0 / took.as_secs_f64();
        print(json!({
            "figure": "remote_write_core_percent", "to": target, "nodes": percent(0), "prometheus": percent(1),
            "samples_per_second": f64::from(SECONDS * BATCHES) * 2_000.0 / took.as_secs_f64(),
        }));
    }
}

/// Of all nodes, and of all Prometheus.
fn spent(nodes: &[Node]) -> [Duration; 2] {
    let own = nodes.iter().map(|node| node.pid().as_raw_nonzero().get().unsigned_abs());
    let prometheus = nodes.iter().flat_map(|node| pids(&node.config.home, "prometheus"));
    [own.map(processor).sum(), prometheus.map(processor).sum()]
}

async fn send(requests: &[reqwest::RequestBuilder], seconds: u32) -> Duration {
    // The time is the last field of a batch's series, and is replaced in place.
    let mut batches: Vec<(Vec<u8>, Vec<usize>)> = (0..BATCHES).map(batch).collect();
    let began = tokio::time::Instant::now();
    let mut ticks = tokio::time::interval(Duration::from_secs(1) / BATCHES);
    for _ in 0..seconds {
        for (message, ends) in &mut batches {
            ticks.tick().await;
            let time = varint(now().0);
            ends.iter().for_each(|end| message[end - time.len()..*end].copy_from_slice(&time));
            let body = compress(message);
            for request in requests {
                let response =
                    request.try_clone().unwrap().body(body.clone()).send().await.unwrap();
                assert_eq!(response.status(), 204, "{:?}", response.text().await);
            }
        }
    }
    began.elapsed()
}

/// With the labels of a container's series; and where each series ends.
fn batch(number: u32) -> (Vec<u8>, Vec<usize>) {
    let mut message = Vec::new();
    let mut ends = Vec::new();
    for n in 0..BATCH {
        let name = format!("container_metric_{}_total", n % 50);
        let pod = format!("shop-{number}-{}", n / 50);
        let labels = [
            ("__name__", &*name),
            ("container", "app"),
            ("instance", "10.42.0.17:10250"),
            ("job", "kubelet"),
            ("namespace", "production"),
            ("pod", &pod),
        ];
        let label = |(name, value): (&str, &str)| {
            field(1, &[field(1, name.as_bytes()), field(2, value.as_bytes())].concat())
        };
        let sample = [&[9][..], &1.5_f64.to_le_bytes(), &[16], &varint(now().0)].concat();
        message.extend(field(1, &[labels.map(label).concat(), field(2, &sample)].concat()));
        ends.push(message.len());
    }
    (message, ends)
}

fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
    [&[number << 3 | 2][..], &varint(bytes.len() as u64), bytes].concat()
}

fn varint(number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    prost::encode_length_delimiter(usize::try_from(number).unwrap(), &mut bytes).unwrap();
    bytes
}

fn compress(message: &[u8]) -> Bytes {
    snap::raw::Encoder::new().compress_vec(message).unwrap().into()
}
