//! `POST /api/v1/reports/test`: a report now, to see what a schedule will send.

use super::messages::{PushedMessage, refused};
use axum::{extract::State, http::StatusCode};
use serde::Deserialize;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::{
    UnixMs,
    maintenance::Window,
    spec::{ReportSchedule, RoleName, ScheduledReport},
    wall_clock,
};
use watchkeep_notify::sending::push::Push;
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

const DAY_MS: u64 = 86_400_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Admin), routes!(test_report))
}

/// A report that need not be saved.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
struct ReportDraft {
    /// As an item of `reports` in the settings.
    #[schema(value_type = Object)]
    report: ScheduledReport,
}

/// Send a report now: of the last 7 days if it is weekly, of the last 30 if it is monthly.
#[utoipa::path(post, path = "/api/v1/reports/test", tag = "alerts", request_body = ReportDraft,
    responses((status = 202, description = "It is queued", body = PushedMessage)))]
async fn test_report(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Json(ReportDraft { report }): Json<ReportDraft>,
) -> Result<(StatusCode, axum::Json<PushedMessage>), Problem> {
    wall_clock::zone(&report.location).map_err(|it| {
        Problem::invalid(vec![ProblemItem::new("report/location", "WK-1005", it.to_string())])
    })?;
    let end = now();
    let days = if report.schedule == ReportSchedule::Weekly { 7 } else { 30 };
    let period = Window { start: UnixMs(end.0.saturating_sub(days * DAY_MS)), end };
    let replicas = deps.replicas();
    let push = watchkeep_report::message(
        &deps.store,
        &replicas,
        &state.cache::<watchkeep_health::monitor::Observer>(),
        &report,
        period,
    )
    .await
    .map_err(|error| Problem::no_replica(ErrorChain(&error).to_string()))?;
    let sender = state.settings().brand.name.to_string();
    let push = Push { sender, ..push };
    let pushed = notifier::of(&deps).push(push).await.map_err(refused)?;
    let response = PushedMessage { id: pushed.id.to_string(), repeated: pushed.repeated };
    Ok((StatusCode::ACCEPTED, axum::Json(response)))
}
