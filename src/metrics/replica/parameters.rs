//! The parameters of a query, as Prometheus reads them.

use bytes::Bytes;
use http::{Method, Request};
use std::time::Duration;
use watchkeep_model::{UnixMs, duration::duration_ms};
use watchkeep_scope::params::{self, Pairs};

pub(crate) struct Parameters {
    /// An instant query, not a range query.
    pub(crate) is_instant: bool,
    pairs: Pairs,
}

impl Parameters {
    /// `None` if the request is no query.
    pub(crate) fn of(request: &Request<Bytes>) -> Option<Self> {
        let is_instant = match request.uri().path() {
            "/api/v1/query" => true,
            "/api/v1/query_range" => false,
            _ => return None,
        };
        let form: &[u8] = if request.method() == Method::POST { request.body() } else { &[] };
        // A parameter in the form wins over one in the URL.
        let mut pairs = params::read("the body", form).ok()?;
        pairs.extend(
            params::read("the address", request.uri().query().unwrap_or_default().as_bytes())
                .ok()?,
        );
        Some(Self { is_instant, pairs })
    }

    pub(crate) fn get(&self, wanted: &str) -> Option<&str> {
        self.pairs.iter().find(|(name, _)| name == wanted).map(|(_, value)| value.as_str())
    }
}

/// A number of seconds, rounded as Prometheus does.
fn seconds_ms(text: &str) -> Option<u64> {
    let since = Duration::try_from_secs_f64(text.parse().ok()?).ok()?;
    u64::try_from(since.saturating_add(Duration::from_micros(500)).as_millis()).ok()
}

/// An instant in either form that Prometheus takes.
pub(crate) fn instant_ms(text: &str) -> Option<u64> {
    seconds_ms(text).or_else(|| UnixMs::parse(text).ok().map(|at| at.0))
}

/// A duration in either form that Prometheus takes.
pub(crate) fn length_ms(text: &str) -> Option<u64> {
    seconds_ms(text).or_else(|| duration_ms(text))
}
