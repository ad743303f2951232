//! Read consistency: `X-WK-Min-Index` and `consistency=strong`. Only for authenticated clients, since waiting holds a
//! connection.

use super::{AppState, error::Problem};
use axum::http::{HeaderName, HeaderValue, StatusCode, request::Parts};
use std::time::Duration;

const MIN_INDEX: HeaderName = HeaderName::from_static("x-wk-min-index");
/// How long a read waits for the requested index.
const WAIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The consistency that a read requests.
#[derive(Default)]
pub(crate) struct ConsistencyQuery {
    min_index: Option<u64>,
    strong: bool,
}

impl ConsistencyQuery {
    /// Reads it from a safe request below `/api/` or `/v1/`.
    pub(crate) fn of(parts: &Parts) -> Result<Self, Problem> {
        let path = parts.uri.path();
        let api = path.starts_with("/api/") || path.starts_with("/v1/");
        if !api || !super::auth::is_safe(&parts.method) {
            return Ok(Self::default());
        }
        let number = |value: &HeaderValue| {
            let number = value.to_str().ok().and_then(|text| text.parse().ok());
            number.ok_or_else(|| Problem::malformed("X-WK-Min-Index must be a number"))
        };
        let mut pairs = parts.uri.query().unwrap_or_default().split('&');
        Ok(Self {
            min_index: parts.headers.get(MIN_INDEX).map(number).transpose()?,
            strong: pairs.any(|pair| pair == "consistency=strong"),
        })
    }

    /// Waits until this node has caught up that far.
    ///
    /// # Errors
    /// 503 on a timeout, or without a quorum.
    pub(crate) async fn wait(self, state: &AppState) -> Result<(), Problem> {
        if let Some(wanted) = self.min_index
            && !state.deps()?.store.wait_applied(wanted, WAIT_TIMEOUT).await
        {
            return Err(behind(format!("index {wanted} is not applied on this node yet")));
        }
        if self.strong {
            state.deps()?.store.barrier(WAIT_TIMEOUT).await?;
        }
        Ok(())
    }
}

fn behind(detail: String) -> Problem {
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2032", detail).retry(1)
}
