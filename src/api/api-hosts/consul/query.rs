//! Parameters of Consul's API. Those that mean nothing here (`dc`, `stale`, `near`) are ignored. Those that select and
//! are not implemented are refused: a script that got everything instead might deregister it.

use axum::{extract::FromRequestParts, http::request::Parts};
use std::time::Duration;
use watchkeep_model::duration::parse_duration;
use watchkeep_web::{AppState, error::Problem};

/// The longest wait for a change, as in Consul.
const WAIT_MAX: Duration = Duration::from_mins(10);
/// The wait if the client gives none.
const DEFAULT_WAIT: Duration = Duration::from_mins(5);

/// The query parameters of a request.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ConsulQuery {
    /// The index of the client's last response; makes it a blocking query.
    pub(super) index: Option<u64>,
    /// How long to wait for a change.
    pub(super) wait: Option<Duration>,
    /// An instance must have all of these tags.
    pub(super) tags: Vec<String>,
    /// Only instances of which no check fails.
    pub(super) passing: bool,
}

impl FromRequestParts<AppState> for ConsulQuery {
    type Rejection = Problem;
    async fn from_request_parts(parts: &mut Parts, _: &AppState) -> Result<Self, Problem> {
        let pairs = axum::extract::Query::<Vec<(String, String)>>::try_from_uri(&parts.uri);
        let pairs = pairs.map_err(|rejection| Problem::bad_query(rejection.body_text()))?;
        Self::of(&pairs.0)
    }
}

impl ConsulQuery {
    pub(super) fn of(pairs: &[(String, String)]) -> Result<Self, Problem> {
        let mut query = Self::default();
        for (name, value) in pairs {
            match name.as_str() {
                "index" if !value.is_empty() => {
                    let index = value.parse().map_err(|_| Problem::bad_query("Invalid index"))?;
                    query.index = Some(index).filter(|index| *index > 0);
                }
                "wait" if !value.is_empty() => query.wait = Some(wait(value)?),
                "tag" => query.tags.push(value.clone()),
                "passing" => query.passing = !matches!(value.as_str(), "0" | "false"),
                "filter" if !value.is_empty() => {
                    let detail = "Failed to create boolean expression evaluator: `filter` is not supported \
                                  here; use `tag`";
                    return Err(Problem::bad_query(detail));
                }
                "node-meta" if !value.is_empty() => {
                    let detail = "`node-meta` is not supported here, where nodes have no metadata; use `tag`";
                    return Err(Problem::bad_query(detail));
                }
                _ => {}
            }
        }
        Ok(query)
    }

    /// How long a blocking query waits.
    pub(super) fn timeout(&self) -> Duration {
        self.wait.unwrap_or(DEFAULT_WAIT).min(WAIT_MAX)
    }
}

/// `10s`, `5m`, `1m30s`, and a plain number of seconds, which some clients send.
fn wait(text: &str) -> Result<Duration, Problem> {
    if let Ok(seconds) = text.parse() {
        return Ok(Duration::from_secs(seconds));
    }
    parse_duration(text).map_err(|_| Problem::bad_query("Invalid wait time"))
}
