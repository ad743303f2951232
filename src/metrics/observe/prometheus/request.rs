//! Requests to Prometheus' API.

use bytes::Bytes;
use http::{HeaderValue, Method, Request, header::CONTENT_TYPE};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::fmt;
use watchkeep_model::UnixMs;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueryRequest {
    /// `/api/v1/…`, with the query of a GET.
    pub path: String,
    /// Body of a POST (a form); `None` = GET.
    pub form: Option<String>,
}

impl QueryRequest {
    /// A GET; `path` may carry a query.
    #[must_use]
    pub fn get(path: impl Into<String>) -> Self {
        Self { path: path.into(), form: None }
    }

    /// An instant query, by default for now.
    #[must_use]
    pub fn instant(expression: &str) -> Self {
        Self::get("/api/v1/query").with("query", expression)
    }

    /// A range query. The times are in any form that Prometheus takes.
    #[must_use]
    pub fn range(
        expression: &str,
        start: impl fmt::Display,
        end: impl fmt::Display,
        step: impl fmt::Display,
    ) -> Self {
        Self::get("/api/v1/query_range")
            .with("query", expression)
            .with("start", start)
            .with("end", end)
            .with("step", step)
    }

    #[must_use]
    pub fn at(self, time: UnixMs) -> Self {
        self.with("time", UnixSeconds(time))
    }

    /// Adds a parameter. That makes it a POST, since expressions may be long.
    #[must_use]
    pub fn with(self, name: &str, value: impl fmt::Display) -> Self {
        let before = self.form.map(|it| it + "&").unwrap_or_default();
        Self { form: Some(before + &form(&[(name, &value.to_string())])), ..self }
    }

    /// Path and parameters, for a client that sends only GET.
    #[must_use]
    pub fn url(&self) -> String {
        self.form.as_ref().map_or_else(|| self.path.clone(), |form| format!("{}?{form}", self.path))
    }

    #[must_use]
    pub fn to_http(&self) -> Request<Bytes> {
        let mut request = Request::new(Bytes::new());
        *request.uri_mut() = self.path.parse().unwrap_or_default();
        if let Some(form) = &self.form {
            *request.method_mut() = Method::POST;
            *request.body_mut() = form.clone().into();
            request.headers_mut().insert(
                CONTENT_TYPE,
                HeaderValue::from_static("application/x-www-form-urlencoded"),
            );
        }
        request
    }
}

/// `name=value&…`, percent-encoded.
#[must_use]
pub fn form(fields: &[(&str, &str)]) -> String {
    let encode = |text| utf8_percent_encode(text, NON_ALPHANUMERIC).to_string();
    let pairs = fields.iter().map(|(name, value)| format!("{}={}", encode(*name), encode(*value)));
    pairs.collect::<Vec<_>>().join("&")
}

/// A time as Prometheus takes it, in a parameter and after `@`.
pub struct UnixSeconds(pub UnixMs);

impl fmt::Display for UnixSeconds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03}", self.0.0 / 1000, self.0.0 % 1000)
    }
}
