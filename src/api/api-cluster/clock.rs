//! `/api/v1/clock`: an admin confirms the clock after a jump.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, audit::Verb, spec::RoleName};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::{
    WriteError,
    trusted_time::{LEVEL, TrustedTime},
};
use watchkeep_web::{
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Admin), routes!(confirm_clock))
}

/// What the admin knows to be true.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClockConfirmation {
    /// Today's date in any time zone, as `2027-03-31`.
    date: String,
}

/// The time that the cluster trusts now.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ConfirmedClock {
    /// RFC 3339.
    pub time: String,
}

/// Confirm the clock of the responding node after a jump. What has expired by it is then deleted.
#[utoipa::path(post, path = "/api/v1/clock", tag = "cluster", request_body = ClockConfirmation,
    responses((status = 200, description = "Confirmed", body = ConfirmedClock)))]
async fn confirm_clock(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(ClockConfirmation { date }): Json<ClockConfirmation>,
) -> Result<axum::Json<ConfirmedClock>, Problem> {
    let on_date = |time: &str| {
        let item = ProblemItem::new("date", "WK-1005", "must be a date like 2027-03-31");
        UnixMs::parse(&format!("{date}T{time}")).map_err(|_| Problem::invalid(vec![item]))
    };
    let now = now();
    // From its start in the first time zone to its end in the last.
    if !(on_date("00:00:00+14:00")?..=on_date("23:59:59-12:00")?).contains(&now) {
        let detail = format!("the node's clock shows {now}, which is not {date}: correct it first");
        return Err(Problem::new(StatusCode::CONFLICT, "WK-3210", detail));
    }
    let level = deps.state().meta.feature_level;
    if (1..LEVEL).contains(&level) {
        let what = "confirming the clock".to_owned();
        return Err(WriteError::TooNew { what, needs: LEVEL, level }.into());
    }
    let mut note = identity.note(Verb::FaultDismiss).about("clock");
    note.why = "clock confirmed".to_owned();
    let changes = vec![TrustedTime::confirmed(now).put(), (&note).into()];
    deps.write(&identity.actor, &note.why, Vec::new(), changes).await?;
    Ok(axum::Json(ConfirmedClock { time: now.to_string() }))
}
