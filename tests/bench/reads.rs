//! Reads: queries through the portal's API, with and without a scope, compared with querying Prometheus directly; and
//! lists.

use super::{
    demo_replicas,
    harness::{demo::Demo, wait::eventually},
    ms, percentile, print,
};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

const SPAN: Duration = Duration::from_secs(6);
pub const CLIENTS: [usize; 3] = [1, 10, 100];
const QUERY: &str = "sum by (instance) (rate(node_cpu_seconds_total[5m]))";
const TIMEOUT: Duration = Duration::from_secs(60);
const LISTS: [&str; 5] = [
    "/api/v1/targets?limit=50",
    "/api/v1/rule-groups?limit=50",
    "/api/v1/observed/targets?limit=50",
    "/api/v1/alerts?limit=50",
    "/api/v1/receipts?limit=50",
];

/// An endpoint to query.
struct Endpoint {
    what: &'static str,
    url: String,
    token: Option<String>,
}

pub async fn reads() {
    let demo = Demo::start().await;
    let direct = direct(&demo).await;
    let portal = format!("{}/prometheus/api/v1/query", demo.ready.nodes[0].url);
    let endpoint = |what, url: &str, token: Option<&str>| Endpoint {
        what,
        url: url.to_owned(),
        token: token.map(str::to_owned),
    };
    let scoped = scoped(&demo).await;
    let endpoints = [
        endpoint("prometheus itself", &direct, None),
        endpoint("portal, everything", &portal, Some(&demo.ready.admin.token)),
        endpoint("portal, one project", &portal, Some(&scoped)),
    ];
    for clients in CLIENTS {
        for endpoint in &endpoints {
            queries(&demo, endpoint, clients).await;
        }
    }
    for (what, token) in [("everything", &demo.ready.admin.token), ("one project", &scoped)] {
        for path in LISTS {
            list(&demo, what, token, path).await;
        }
    }
}

/// The query URL of a Prometheus, once it has results.
async fn direct(demo: &Demo) -> String {
    let replica = demo_replicas(demo).await.remove(0);
    let url = replica.split("/rules?").next().map(|base| format!("{base}/query")).unwrap();
    eventually("rates of both hosts", TIMEOUT, || async {
        let sent = demo.program_get_at(&url).query(&[("query", QUERY)]).send().await;
        let text = sent.map_err(|e| e.to_string())?.text().await.map_err(|e| e.to_string())?;
        let response: Value = serde_json::from_str(&text).map_err(|e| e.to_string())?;
        match response["data"]["result"].as_array().map(Vec::len) {
            Some(2..) => Ok(()),
            _ => Err(text),
        }
    })
    .await;
    url
}

async fn scoped(demo: &Demo) -> String {
    let new = json!({"name": "bench", "role": "developer", "scope": ["project=\"web-shop\""]});
    let (status, created) = demo.call(0, "POST", "/api/v1/tokens", Some(new)).await.unwrap();
    assert_eq!(status, 201, "{created}");
    created["token"].as_str().unwrap().to_owned()
}

async fn queries(demo: &Demo, endpoint: &Endpoint, clients: usize) {
    let request = || {
        let request = match &endpoint.token {
            Some(token) => demo.http.get(&endpoint.url).bearer_auth(token),
            None => demo.program_get_at(&endpoint.url),
        };
        request.query(&[("query", QUERY)])
    };
    let (rate, mut times) = load(clients, &request).await.unwrap();
    print(json!({
        "figure": "query", "of": endpoint.what, "clients": clients, "per_second": rate,
        "latency_ms": {"p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99))},
    }));
}

async fn list(demo: &Demo, what: &str, token: &str, path: &str) {
    let url = format!("{}{path}", demo.ready.nodes[0].url);
    let (rate, mut times) = load(10, &|| demo.http.get(&url).bearer_auth(token)).await.unwrap();
    print(json!({
        "figure": "list", "of": path, "shown": what, "clients": 10, "per_second": rate,
        "latency_ms": {"p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99))},
    }));
}

/// Runs `clients` clients that each send requests back to back. Returns the rate per second, and all latencies.
///
/// # Errors
/// The first request that fails or gets an error status.
pub async fn load(
    clients: usize,
    request: &impl Fn() -> reqwest::RequestBuilder,
) -> Result<(f64, Vec<Duration>), String> {
    let started = Instant::now();
    let one = async |_| {
        let mut times = Vec::new();
        while started.elapsed() < SPAN {
            let begun = Instant::now();
            let response = request().send().await.map_err(|error| error.to_string())?;
            let status = response.status();
            let text = response.bytes().await.map_err(|error| error.to_string())?;
            if !status.is_success() {
                return Err(format!("{status} {}", String::from_utf8_lossy(&text)));
            }
            times.push(begun.elapsed());
        }
        Ok(times)
    };
    let all = futures_util::future::try_join_all((0..clients).map(one)).await?;
    let times: Vec<Duration> = all.into_iter().flatten().collect();
    #[expect(clippy::cast_precision_loss, reason = "a rate")]
    let rate = (times.len() as f64 / started.elapsed().as_secs_f64()).round();
    Ok((rate, times))
}
