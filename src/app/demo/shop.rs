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

/// Between 6 and 14 requests a second, after those of the sample history.
fn metrics(uptime: Duration) -> String {
    let seconds = uptime.as_secs_f64();
    let requests = (seconds / 50.0).sin().mul_add(200.0, seconds.mul_add(10.0, 2e6)).floor();
    format!("# TYPE http_requests_total counter\nhttp_requests_total{{code=\"200\"}} {requests}\n")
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
