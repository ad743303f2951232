//! `/api/v1/on-call`: who is on call, until when, and on which days.

use super::maintenance::TimeWindow;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::recipients::in_use;
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    rotation::{self, Day, OnCallShift},
    spec::{Contact, Rotation},
    wall_clock,
};
use watchkeep_notify::audience::on_call;
use watchkeep_web::{
    error::Problem,
    extract::{Query, ScopedDeps},
    lenient,
    router::GuardedRouter,
    routes,
};

/// A week.
const DEFAULT_DAYS: usize = 7;
const MAX_DAYS: usize = 92;
/// How far ahead gaps are listed.
const GAPS_AHEAD_MS: u64 = 28 * 86_400_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Read(Kind::Rotation), routes!(on_call_list))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct OnCallQuery {
    /// At this time, RFC 3339; none = now.
    at: Option<String>,
    /// The first day that is listed, such as `2026-01-05`; defaults to the day of `at`.
    first: Option<String>,
    /// The number of days to list, up to 92; default 7.
    #[param(value_type = Option<u32>, maximum = 92)]
    days: Option<String>,
}

impl OnCallQuery {
    fn days(&self) -> Result<usize, Problem> {
        let Some(text) = self.days.as_deref().filter(|text| !text.is_empty()) else {
            return Ok(DEFAULT_DAYS);
        };
        let days = text.parse::<usize>().ok().filter(|days| *days <= MAX_DAYS);
        days.ok_or_else(|| Problem::bad_query(format!("`days` must be 0 to {MAX_DAYS}")))
    }
}

/// Who is on call.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct OnCallList {
    /// The requested time, RFC 3339.
    pub at: String,
    /// One for each rotation, by name.
    pub items: Vec<OnCallRotation>,
}

/// A rotation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct OnCallRotation {
    pub name: String,
    /// The display name; defaults to `name`.
    pub title: String,
    /// The owning project; empty = shared.
    pub project: String,
    /// Who is on call.
    pub now: OnCallTurn,
    /// Who takes over; none = nobody within a year.
    pub next: Option<OnCallTurn>,
    /// The contact on call has no working channel, so others are notified, if there are any.
    pub unreachable: bool,
    /// No route or step leads to it, so it gets no alerts.
    pub unused: bool,
    /// Times in the next four weeks in which nobody is on call, or only a contact who is away.
    pub gaps: Vec<TimeWindow>,
    /// Day by day.
    #[serde(deserialize_with = "lenient::unread")]
    days: Vec<OnCallDay>,
}

/// An unbroken shift of one contact.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct OnCallTurn {
    /// Name of the contact; empty = nobody, on a day that is not staffed.
    pub contact: String,
    /// The contact's display name; defaults to its name.
    pub title: String,
    /// When the next one takes over, RFC 3339; none = not within a year.
    pub until: Option<String>,
}

/// One day of a rotation, from one handover to the next.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct OnCallDay {
    /// The date of the handover in the rotation's time zone: `2026-01-05`.
    date: String,
    /// When it begins, RFC 3339.
    from: String,
    /// When it ends, RFC 3339.
    until: String,
    /// Name of the contact who is on call at the handover; empty = nobody.
    contact: String,
    /// The contact's display name; defaults to its name.
    title: String,
    /// The display name of the contact who is being replaced; none = no swap.
    instead_of: Option<String>,
    /// Who is on call from the handover on, one after the other; more than one with swaps by the hour.
    shifts: Vec<OnCallTurn>,
}

/// Who is on call at a time, and on the days around it.
#[utoipa::path(get, path = "/api/v1/on-call", tag = "alerts", params(OnCallQuery),
    responses((status = 200, description = "Every rotation that may be seen", body = OnCallList)))]
async fn on_call_list(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<OnCallQuery>,
) -> Result<axum::Json<OnCallList>, Problem> {
    let at = match query.at.as_deref().filter(|text| !text.is_empty()) {
        None => now(),
        Some(text) => UnixMs::parse(text)
            .map_err(|_| Problem::bad_query("`at` must be a time like 2026-01-31T15:00:00Z"))?,
    };
    let first = match query.first.as_deref().filter(|text| !text.is_empty()) {
        None => None,
        Some(text) => {
            let date = wall_clock::date(text);
            Some(date.ok_or_else(|| Problem::bad_query("`first` must be a day like 2026-01-05"))?)
        }
    };
    let days = query.days()?;
    let state = deps.visibility(&identity).state_for(Kind::Rotation);
    let rotation = |object: &Resource| {
        let schedule = on_call::read(&state, object.name.as_str())?;
        let Rotation { title, project, .. } = object.spec()?;
        let now = schedule.shift_at(at);
        let listed_days = schedule.days(first.unwrap_or_else(|| schedule.date(at)), days);
        let gaps = schedule.gaps(at, UnixMs(at.0.saturating_add(GAPS_AHEAD_MS)));
        Some(OnCallRotation {
            name: object.name.to_string(),
            title: if title.is_empty() { object.name.to_string() } else { title.clone() },
            project: project.clone().unwrap_or_default(),
            next: now.until.map(|until| shift_view(&state, &schedule.shift_at(until))),
            now: shift_view(&state, &now),
            unreachable: on_call::unreachable(&deps.unconfined_state(), object.name.as_str(), at)
                .is_some(),
            unused: !in_use(&deps.unconfined_state()).has(Kind::Rotation, object.name.as_str()),
            gaps: gaps.into_iter().map(TimeWindow::from).collect(),
            days: listed_days.map(|it| day_view(&state, &schedule, &it)).collect(),
        })
    };
    let items = state.of(Kind::Rotation).filter_map(rotation).collect();
    Ok(axum::Json(OnCallList { at: at.to_string(), items }))
}

fn shift_view(state: &DeclaredState, shift: &OnCallShift<'_>) -> OnCallTurn {
    OnCallTurn {
        contact: shift.contact.to_owned(),
        title: contact_title(state, shift.contact),
        until: shift.until.map(|until| until.to_string()),
    }
}

fn day_view(state: &DeclaredState, rotation: &rotation::Rotation, day: &Day<'_>) -> OnCallDay {
    let shifts = rotation.shifts(day.from, day.until).into_iter();
    let shifts = shifts.map(|(contact, window)| OnCallShift { contact, until: Some(window.end) });
    let is_replaced = day.regular != day.contact && !day.regular.is_empty();
    OnCallDay {
        date: day.date.to_string(),
        from: day.from.to_string(),
        until: day.until.to_string(),
        contact: day.contact.to_owned(),
        title: contact_title(state, day.contact),
        instead_of: is_replaced.then(|| contact_title(state, day.regular)),
        shifts: shifts.map(|shift| shift_view(state, &shift)).collect(),
    }
}

fn contact_title(state: &DeclaredState, contact: &str) -> String {
    let title =
        state.spec::<Contact>(contact).map(|it| it.title.clone()).filter(|title| !title.is_empty());
    title.unwrap_or_else(|| contact.to_owned())
}
