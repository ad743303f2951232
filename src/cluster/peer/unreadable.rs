//! A target that runs but cannot be read, because it is too slow or its metrics are invalid. To Prometheus that is a
//! failed scrape like any other. So for scrapes that ask for it, the scrape port responds with one series that says so.
//! A scrape may instead ask that a timeout counts as an outage of the server.

use super::scrape_port::METRICS_TYPE;
use axum::response::{IntoResponse as _, Response};
use http::{Request, StatusCode, header};
use std::time::Duration;
use watchkeep_model::{
    label::is_metric_name,
    monitor::{UNREADABLE, UNREADABLE_PARAMETER, UP_METRIC_PARAMETER},
};

/// Prometheus' header with the timeout of a scrape.
pub(super) const TIMEOUT_HEADER: &str = "x-prometheus-scrape-timeout-seconds";
/// The part of the timeout after which the response is sent. The rest is for its way back.
const SHARE: f64 = 0.95;

fn parameter<'r, B>(request: &'r Request<B>, name: &str) -> Option<&'r str> {
    let mut pairs =
        request.uri().query()?.split('&').map(|it| it.split_once('=').unwrap_or((it, "")));
    pairs.find_map(|(key, value)| (key == name).then_some(value))
}

/// Whether the scrape asks for [`UNREADABLE`].
pub(super) fn is_requested<B>(request: &Request<B>) -> bool {
    parameter(request, UNREADABLE_PARAMETER).is_some()
}

/// How long the exporter may take, and the response after that; `None` unless the scrape asks for one.
pub(super) fn deadline<B>(request: &Request<B>) -> Option<(Duration, Response)> {
    let late = match parameter(request, UP_METRIC_PARAMETER) {
        Some(metric) if is_metric_name(metric) => series(metric, 0),
        _ if is_requested(request) => response(StatusCode::GATEWAY_TIMEOUT),
        _ => return None,
    };
    let seconds: f64 = request.headers().get(TIMEOUT_HEADER)?.to_str().ok()?.parse().ok()?;
    Some((Duration::try_from_secs_f64(seconds * SHARE).ok()?, late))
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
