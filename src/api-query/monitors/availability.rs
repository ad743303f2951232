//! The availability of projects over a period.

use super::{list::natural, observe, visible};
use axum::{Json, extract::State};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::{
    Status,
    history::{Checks, Day, History, Period},
    load::Load,
};
use watchkeep_model::{UnixMs, maintenance::Window, spec::RoleName};
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Query, ScopedDeps},
    list::Scope,
    router::GuardedRouter,
    routes,
};

const DAY_MS: u64 = 86_400_000;
const DEFAULT_PERIOD_MS: u64 = 7 * DAY_MS;
const MAX_PERIOD_MS: u64 = 366 * DAY_MS;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(availability))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
struct AvailabilityQuery {
    /// RFC 3339; default: seven days before `to`. At most 366 days before it.
    from: Option<String>,
    /// RFC 3339; default: now.
    to: Option<String>,
    /// Also the last day in half hours.
    day: bool,
    /// Also the load of machines.
    machines: bool,
    /// Only this department.
    department: Option<String>,
    /// Only this project.
    project: Option<String>,
    /// Only projects of this owner.
    owner: Option<String>,
    /// Only this environment.
    environment: Option<String>,
}

/// The availability of projects.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct Availability {
    /// RFC 3339.
    from: String,
    /// RFC 3339.
    to: String,
    /// Projects that have monitors, by name.
    items: Vec<ProjectAvailability>,
    /// With `machines`: each of them, by project and name.
    machines: Vec<MachineLoad>,
}

/// What a machine used, from 0 to 1; none without data.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MachineLoad {
    /// Of its monitor.
    id: String,
    name: String,
    project: String,
    cpu_average: Option<f64>,
    /// Of the busiest five minutes; beyond a week, of a longer time.
    cpu_peak: Option<f64>,
    memory_average: Option<f64>,
    memory_peak: Option<f64>,
    /// Of the fullest file system.
    disk_peak: Option<f64>,
}

/// The monitors that a project has today, over the period.
#[derive(Debug, Default, Serialize, utoipa::ToSchema)]
struct ProjectAvailability {
    /// Empty for monitors without a project.
    project: String,
    /// Monitors that were checked in the period, outside of maintenance.
    monitors: u32,
    /// The average of their shares of checks that found them up; none if there are none.
    availability: Option<f64>,
    /// Time in maintenance, summed over all of its monitors.
    maintenance_seconds: u64,
    /// With `day`: the half hours of the last day that have checks outside of maintenance, the oldest first.
    day: Vec<AvailabilityPoint>,
}

/// Half an hour of a project.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct AvailabilityPoint {
    /// RFC 3339: its start.
    at: String,
    availability: f64,
}

/// How much of a period the monitors of each project were up, leaving out maintenance.
#[utoipa::path(get, path = "/api/v1/availability", tag = "observed", params(AvailabilityQuery),
    responses((status = 200, description = "One item per project", body = Availability)))]
async fn availability(
    State(front): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<AvailabilityQuery>,
) -> Result<Json<Availability>, Problem> {
    let period = period(&query, now())?;
    let AvailabilityQuery { department, project, owner, environment, day, machines, .. } = query;
    let scope = Scope { department, project, owner, environment };
    let observation = observe(&front, &deps).await?;
    let statuses = visible(&deps, &scope, observation.statuses(None, now()));
    let statuses: Vec<_> = statuses.iter().collect();
    let (state, replicas) = (deps.whole(), deps.replicas());
    let history = History { replicas: &replicas, state: &state, catalog: &observation.catalog };
    let periods = history.period(&statuses, period).await.map_err(Problem::no_replica)?;
    let mut projects: BTreeMap<&str, ProjectAvailability> = BTreeMap::new();
    for (status, period) in statuses.iter().zip(periods) {
        projects.entry(status.entry.monitor.project()).or_default().add(period);
    }
    if day {
        let days = history.day(&statuses, now()).await.map_err(Problem::no_replica)?;
        let of_projects = statuses.iter().map(|status| status.entry.monitor.project()).zip(&days);
        for ((project, at), availability) in half_hours(of_projects) {
            let point = AvailabilityPoint { at: at.to_string(), availability };
            projects.entry(project).or_default().day.push(point);
        }
    }
    let machines = if machines { loads(&history, &statuses, period).await? } else { Vec::new() };
    let items = projects.into_iter();
    let items = items.map(|(name, sum)| ProjectAvailability { project: name.to_owned(), ..sum });
    Ok(Json(Availability {
        from: period.start.to_string(),
        to: period.end.to_string(),
        items: items.collect(),
        machines,
    }))
}

async fn loads(
    history: &History<'_>,
    statuses: &[&Status<'_>],
    period: Window,
) -> Result<Vec<MachineLoad>, Problem> {
    let loads = history.load(statuses, period).await.map_err(Problem::no_replica)?;
    let machines = statuses.iter().zip(loads).filter_map(|(status, load)| {
        let (monitor, Load { average, peak }) = (&status.entry.monitor, load?);
        Some(MachineLoad {
            id: monitor.id.clone(),
            name: monitor.name.clone(),
            project: monitor.project().to_owned(),
            cpu_average: average.cpu,
            cpu_peak: peak.cpu,
            memory_average: average.memory,
            memory_peak: peak.memory,
            disk_peak: peak.disk,
        })
    });
    let mut machines: Vec<_> = machines.collect();
    machines.sort_by(|a, b| a.project.cmp(&b.project).then_with(|| natural(&a.name, &b.name)));
    Ok(machines)
}

/// For each project and half hour, the average availability of its monitors.
fn half_hours<'a, 'd>(
    days: impl Iterator<Item = (&'a str, &'d Day)>,
) -> Vec<((&'a str, UnixMs), f64)> {
    let mut sums: BTreeMap<_, Checks> = BTreeMap::new();
    for (project, day) in days {
        for bucket in day.buckets.iter().filter(|bucket| !bucket.maintenance) {
            if let Some(up) = bucket.checks.availability() {
                *sums.entry((project, bucket.start)).or_default() += Checks { up, total: 1.0 };
            }
        }
    }
    sums.into_iter().filter_map(|(key, sum)| Some((key, sum.availability()?))).collect()
}

impl ProjectAvailability {
    fn add(&mut self, period: Period) {
        self.maintenance_seconds += period.maintenance_ms / 1000;
        if let Some(own) = period.checks.availability() {
            let sum = self.availability.unwrap_or_default() * f64::from(self.monitors) + own;
            self.monitors += 1;
            self.availability = Some(sum / f64::from(self.monitors));
        }
    }
}

fn period(query: &AvailabilityQuery, now: UnixMs) -> Result<Window, Problem> {
    let parse = |name: &str, text: Option<&str>| {
        let invalid = |_| Problem::bad_query(format!("`{name}` must be like 2026-01-31T00:00:00Z"));
        text.map(UnixMs::parse).transpose().map_err(invalid)
    };
    let end = parse("to", query.to.as_deref())?.map_or(now, |to| to.min(now));
    let start = parse("from", query.from.as_deref())?;
    let start = start.unwrap_or(UnixMs(end.0.saturating_sub(DEFAULT_PERIOD_MS)));
    if !(1..=MAX_PERIOD_MS).contains(&end.since(start)) {
        return Err(Problem::bad_query(
            "`from` must be in the past, and at most 366 days before `to`",
        ));
    }
    Ok(Window { start, end })
}
