//! A target that runs but cannot be read, because it is too slow or its metrics are invalid. To Prometheus that is a
//! failed scrape like any other. So for scrapes that ask for it, the scrape port responds with one series that says so.
//! A scrape may instead ask that a timeout counts as an outage of the server.

use super::{resolve::Endpoint, scrape_port::METRICS_TYPE};
use axum::{
    extract::Query,
    response::{IntoResponse as _, Response},
};
use http::{Request, StatusCode, header};
use std::{collections::BTreeMap, time::Duration};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
    time::{Instant, sleep, sleep_until, timeout_at},
};
use watchkeep_model::{
    label::is_metric_name,
    monitor::{
        SERVER_METRIC_PARAMETER, SERVER_PARAMETER, UNREADABLE, UNREADABLE_PARAMETER,
        UP_METRIC_PARAMETER,
    },
};

/// Prometheus' header with the timeout of a scrape.
pub(super) const TIMEOUT_HEADER: &str = "x-prometheus-scrape-timeout-seconds";
/// The part of the timeout after which the response is sent. The rest is for its way back.
const SHARE: f64 = 0.95;
/// Keeps any header from overflowing the clock.
const LONGEST_LIMIT: Duration = Duration::from_hours(1);

/// What a scrape asks for if its exporter is late.
pub(super) struct Deadline {
    limit: Option<Duration>,
    parameters: BTreeMap<String, String>,
}

impl Deadline {
    pub(super) fn of<B>(request: &Request<B>) -> Self {
        let parameters = Query::try_from_uri(request.uri()).map(|Query(it)| it).unwrap_or_default();
        Self { limit: time_limit(request), parameters }
    }

    /// Whether the scrape asks for [`UNREADABLE`].
    pub(super) fn may_be_unreadable(&self) -> bool {
        self.parameters.contains_key(UNREADABLE_PARAMETER)
    }

    /// Returns the response for a late exporter when the time is over; never, if the scrape asks for none.
    pub(super) async fn passed(&self) -> Response {
        let mut down_metric = self.metric(UP_METRIC_PARAMETER);
        let is_requested = down_metric.is_some() || self.may_be_unreadable();
        let Some(limit) = self.limit.filter(|_| is_requested) else {
            return std::future::pending().await;
        };
        let end = Instant::now() + limit;
        // Most scrapes are over by then, and cost the server no further connection.
        sleep(limit / 2).await;
        if let Some(server) = self.parameters.get(SERVER_PARAMETER)
            && hangs(server, end).await
        {
            down_metric = self.metric(SERVER_METRIC_PARAMETER);
        }
        sleep_until(end).await;
        down_metric.map_or_else(|| response(StatusCode::GATEWAY_TIMEOUT), |it| series(it, 0))
    }

    fn metric(&self, parameter: &str) -> Option<&str> {
        self.parameters.get(parameter).map(String::as_str).filter(|it| is_metric_name(it))
    }
}

/// How long the response to a scrape may take.
pub(super) fn time_limit<B>(request: &Request<B>) -> Option<Duration> {
    let seconds: f64 = request.headers().get(TIMEOUT_HEADER)?.to_str().ok()?.parse().ok()?;
    let limit = Duration::try_from_secs_f64(seconds * SHARE).ok()?;
    Some(limit.min(LONGEST_LIMIT))
}

/// Tells a server that hangs from a slow one, in any protocol. The kernel accepts connections for both, but only a
/// process that runs closes one that its client has ended.
async fn hangs(server: &str, end: Instant) -> bool {
    let Some(server) = Endpoint::parse(server, 0).ok().filter(|it| it.port != 0) else {
        return false;
    };
    let Ok(Ok(addresses)) = timeout_at(end, server.resolve()).await else { return false };
    let reaction = async {
        let mut stream = TcpStream::connect(addresses.as_slice()).await?;
        stream.shutdown().await?;
        stream.read_u8().await
    };
    timeout_at(end, reaction).await.is_err()
}

/// The line in an exporter's error that names a repeated series, as Prometheus' client for Go words it. Other errors may
/// mean that the server is down.
pub(super) fn repeated_series(error: &str) -> Option<&str> {
    error.lines().find(|line| line.contains("was collected before"))
}

pub(super) fn response(cause: StatusCode) -> Response {
    series(UNREADABLE, cause.as_u16())
}

fn series(metric: &str, value: u16) -> Response {
    ([(header::CONTENT_TYPE, METRICS_TYPE)], format!("{metric} {value}\n")).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::to_bytes;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn a_late_exporter_is_an_outage_unless_its_server_may_be_slow_and_reacts() {
        let frozen = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let running = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let slow = |server: &TcpListener| {
            let port = server.local_addr().unwrap().port();
            format!(
                "{UNREADABLE_PARAMETER}=1&{SERVER_METRIC_PARAMETER}=db_up&{SERVER_PARAMETER}=127.0.0.1%3A{port}"
            )
        };
        let cases = [
            (format!("{UP_METRIC_PARAMETER}=db_up"), "db_up 0\n"),
            (format!("{UNREADABLE_PARAMETER}=1"), "watchkeep_target_unreadable 504\n"),
            (slow(&running), "watchkeep_target_unreadable 504\n"),
            (slow(&frozen), "db_up 0\n"),
        ];
        tokio::spawn(async move { running.accept().await.unwrap().0.read_u8().await });
        let checks = cases.map(|(query, expected)| async move {
            let request = Request::get(format!("/?{query}")).header(TIMEOUT_HEADER, "2");
            let response = Deadline::of(&request.body(()).unwrap()).passed().await;
            assert_eq!(to_bytes(response.into_body(), 100).await.unwrap(), expected, "{query}");
        });
        futures_util::future::join_all(checks).await;
    }
}
