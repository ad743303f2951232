//! The result of a monitor's next check.
//!
//! Prometheus does the check. A request of our own would have other credentials, certificates and relabelling, and
//! could pass where the real one fails.

use super::{find, observe};
use axum::{Json, extract::State};
use http::HeaderMap;
use serde::Serialize;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::Freshness;
use watchkeep_health::monitor::State as MonitorState;
use watchkeep_model::{UnixMs, spec::RoleName};
use watchkeep_observe::single_flight::FRESH;
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::observation::observe_within;

/// Longer than the default interval and time-out of a scrape together.
const TIMEOUT: Duration = Duration::from_secs(28);

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(check_monitor))
}

/// The result of a check.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorCheckResult {
    up: bool,
    /// In the language of the request.
    reason: String,
    /// How long the check took.
    duration_ms: Option<f64>,
    /// The check began after this request. If none does within 28 seconds, the result is that of the last one.
    fresh: bool,
}

/// Waits for the next check of a monitor, and returns its result.
#[utoipa::path(post, path = "/api/v1/monitors/{id}/check", tag = "observed",
    params(("id" = String, Path, description = "Its `id` in the list")),
    responses((status = 200, description = "The result", body = MonitorCheckResult)))]
async fn check_monitor(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<Json<MonitorCheckResult>, Problem> {
    let requested = now();
    let deadline = Instant::now() + TIMEOUT;
    let mut fresh = false;
    loop {
        let observation = match fresh {
            // Cached metrics may be older than the scrape that was just seen.
            true => observe_within(&state, &deps, Freshness::Current).await?,
            false => observe(&state, &deps).await?,
        };
        let status = find(&deps, observation.statuses(Some(&[]), now()), &id)?;
        let is_paused = status.state() == MonitorState::Paused;
        if fresh || is_paused || observation.scrapes.as_of.is_none() || Instant::now() >= deadline {
            return Ok(Json(MonitorCheckResult {
                up: status.reason.state() == MonitorState::Up,
                reason: status.reason_text(language::of_response(&headers)),
                duration_ms: status.scrape.and_then(|scrape| scrape.scrape_ms),
                fresh,
            }));
        }
        // One more round follows, since the scrape's metrics are queried apart from the scrape itself.
        let began = status.scrape.and_then(|it| UnixMs::parse(it.last_scrape.as_deref()?).ok());
        fresh = began.is_some_and(|began| began >= requested);
        sleep(FRESH).await;
    }
}
