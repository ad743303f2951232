//! The shop that the demo monitors: a website that fails now and then, and the metrics of a service.

use axum::{Router, http::StatusCode, routing::get};
use std::{io, net::SocketAddr, ops::Range, time::Duration};
use tokio::{net::TcpListener, task::JoinSet, time::Instant};

const CYCLE: Duration = Duration::from_mins(30);
/// Soon enough to be seen, and longer than the two minutes that `WebsiteDown` waits.
const OUTAGE: Range<Duration> = Duration::from_mins(2)..Duration::from_mins(5);

/// Serves until the result is dropped.
pub(super) async fn start(address: SocketAddr) -> io::Result<JoinSet<io::Result<()>>> {
    let listener = TcpListener::bind(address).await?;
    let started = Instant::now();
    let router = Router::new()
        .route("/shop", get(move || async move { page(started.elapsed()) }))
        .route("/metrics", get(move || async move { metrics(started.elapsed()) }));
    let mut server = JoinSet::new();
    server.spawn(axum::serve(listener, router).into_future());
    Ok(server)
}

fn page(uptime: Duration) -> (StatusCode, &'static str) {
    if OUTAGE.contains(&Duration::from_secs(uptime.as_secs() % CYCLE.as_secs())) {
        (StatusCode::SERVICE_UNAVAILABLE, "The demo's shop is down on purpose for three minutes.\n")
    } else {
        (StatusCode::OK, "The demo's shop is open.\n")
    }
}

/// One route of the service, with its part of all requests, the part of those that fails, and its mean time.
struct Route {
    path: &'static str,
    share: f64,
    failing: f64,
    mean_seconds: f64,
}

const ROUTES: [Route; 3] = [
    Route { path: "/cart", share: 0.6, failing: 0.0, mean_seconds: 0.03 },
    Route { path: "/checkout", share: 0.3, failing: 0.005, mean_seconds: 0.12 },
    Route { path: "/payments", share: 0.1, failing: 0.08, mean_seconds: 0.4 },
];
const BUCKETS: [f64; 7] = [0.01, 0.05, 0.1, 0.25, 0.5, 2.5, f64::INFINITY];

/// Between 6 and 14 requests a second, after those of the sample history. About one in a hundred fails.
fn metrics(uptime: Duration) -> String {
    let seconds = uptime.as_secs_f64();
    let all = (seconds / 50.0).sin().mul_add(200.0, seconds.mul_add(10.0, 2e7));
    let mut counters = vec!["# TYPE http_requests_total counter".to_owned()];
    let mut times = vec!["# TYPE http_request_duration_seconds histogram".to_owned()];
    for Route { path, share, failing, mean_seconds } in ROUTES {
        let requests = all * share;
        for (code, part) in
            [(200, 1.0 - failing), (500, failing)].into_iter().filter(|it| it.1 > 0.0)
        {
            counters.push(format!(
                r#"http_requests_total{{code="{code}",handler="{path}"}} {}"#,
                (requests * part).floor()
            ));
        }
        let mut add = |suffix: &str, labels: &str, value: f64| {
            times.push(format!(
                r#"http_request_duration_seconds_{suffix}{{handler="{path}"{labels}}} {value}"#
            ));
        };
        for limit in BUCKETS {
            let faster = -(-limit / mean_seconds).exp_m1();
            add(
                "bucket",
                &format!(r#",le="{limit}""#).replace("inf", "+Inf"),
                (requests * faster).floor(),
            );
        }
        add("sum", "", requests * mean_seconds);
        add("count", "", requests.floor());
    }
    [counters, times].concat().join("\n") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_website_fails_for_three_minutes_of_every_thirty() {
        let fails = |minute: &u64| page(Duration::from_mins(*minute)).0.is_server_error();
        assert_eq!((0..60).filter(fails).collect::<Vec<_>>(), [2, 3, 4, 32, 33, 34]);
    }
}
