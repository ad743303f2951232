//! A target that runs but cannot be read, because it is too slow or its metrics are invalid. To Prometheus that is a
//! failed scrape like any other. So for scrapes that ask for it, the scrape port responds with one series that says so.

use super::scrape_port::METRICS_TYPE;
use axum::response::{IntoResponse as _, Response};
use http::{Request, StatusCode, header};
use std::time::Duration;
use watchkeep_model::monitor::{UNREADABLE, UNREADABLE_PARAMETER};

/// Prometheus' header with the timeout of a scrape.
pub(super) const TIMEOUT_HEADER: &str = "x-prometheus-scrape-timeout-seconds";
/// The part of the timeout after which the response is sent. The rest is for its way back.
const SHARE: f64 = 0.95;

/// How long the exporter may take; `None` unless the scrape asks for [`UNREADABLE`].
pub(super) fn patience<B>(request: &Request<B>) -> Option<Duration> {
    let mut names = request.uri().query()?.split('&').filter_map(|pair| pair.split('=').next());
    names.find(|name| *name == UNREADABLE_PARAMETER)?;
    let seconds: f64 = request.headers().get(TIMEOUT_HEADER)?.to_str().ok()?.parse().ok()?;
    Duration::try_from_secs_f64(seconds * SHARE).ok()
}

/// The line in an exporter's error that names a repeated series, as Prometheus' client for Go words it. Other errors may
/// mean that the server is down.
pub(super) fn repeated_series(error: &str) -> Option<&str> {
    error.lines().find(|line| line.contains("was collected before"))
}

pub(super) fn response(cause: StatusCode) -> Response {
    let series = format!("{UNREADABLE} {}\n", cause.as_u16());
    ([(header::CONTENT_TYPE, METRICS_TYPE)], series).into_response()
}
