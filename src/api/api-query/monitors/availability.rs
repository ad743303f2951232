//! The availability of projects and monitors over a period.

use super::{list::natural, observe, visible};
use axum::{Json, extract::State};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::{
    Measured, OutageLine, Status,
    day::{self, Day},
    history::History,
    load::Load,
    outage_lines,
    uptime::Uptime,
};
use watchkeep_model::{UnixMs, maintenance::Window, spec::RoleName};
use watchkeep_web::{
    AppState,
    deps::off_runtime,
    error::Problem,
    extract::{Query, ScopedDeps},
    list::Scope,
    router::GuardedRouter,
    routes,
};

const MAX_OUTAGES: usize = 10_000;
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
    /// Also a row for each monitor, and the outages.
    monitors: bool,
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
    /// RFC 3339: from when there is data, which can be later than `from`; none if there is no data.
    data_from: Option<String>,
    /// Projects that have monitors, by name.
    items: Vec<ProjectAvailability>,
    /// With `machines`: each of them, by project and name.
    machines: Vec<MachineLoad>,
    /// With `monitors`: by project and title, with those that were removed during the period.
    monitors: Vec<MonitorAvailability>,
    /// With `monitors`: the newest 10,000.
    outages: Vec<MonitorOutage>,
    /// How many outages there were.
    n_outages: usize,
}

/// One monitor over the period.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorAvailability {
    id: String,
    title: String,
    project: String,
    /// It was deleted, or has another address now.
    removed: bool,
    /// None if it was not observed.
    availability: Option<f64>,
    /// The time with data, outside of maintenance.
    observed_seconds: u64,
    down_seconds: u64,
    maintenance_seconds: u64,
    n_outages: usize,
}

/// A time in which a monitor was down.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorOutage {
    /// The monitor's id; none if it was removed.
    id: Option<String>,
    title: String,
    project: String,
    /// RFC 3339.
    from: String,
    /// RFC 3339; none if it was still down at the end of the period.
    to: Option<String>,
    down_seconds: u64,
    /// Title of a monitor that it depends on, and that was down at the same time.
    parent: Option<String>,
}

/// What a machine used, from 0 to 1; none without data.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MachineLoad {
    /// The id of its monitor.
    id: String,
    name: String,
    title: String,
    project: String,
    cpu_average: Option<f64>,
    /// The CPU use in the busiest five minutes.
    cpu_peak: Option<f64>,
    memory_average: Option<f64>,
    memory_peak: Option<f64>,
    /// The peak use of the fullest file system.
    disk_peak: Option<f64>,
}

/// The monitors that a project had during the period.
#[derive(Debug, Default, Serialize, utoipa::ToSchema)]
struct ProjectAvailability {
    /// Empty for monitors without a project.
    project: String,
    /// Monitors that were checked in the period, outside of maintenance.
    monitors: u32,
    /// The share of `observed_seconds` in which they were up; none if there are none.
    availability: Option<f64>,
    /// With data and outside of maintenance, summed over its monitors.
    observed_seconds: u64,
    /// Summed over its monitors.
    down_seconds: u64,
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
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<AvailabilityQuery>,
) -> Result<Json<Availability>, Problem> {
    let period = period(&query, now())?;
    let AvailabilityQuery {
        department, project, owner, environment, day, machines, monitors, ..
    } = query;
    let scope = Scope { department, project, owner, environment };
    let observation = observe(&state, &deps).await?;
    let declared = deps.unconfined_state();
    let replicas = deps.replicas();
    let of = observation.clone();
    let store = deps.store.clone();
    let whole = declared.clone();
    let past = off_runtime(move || of.of_removed(&store, &whole, period.start)).await??;
    let [current, removed] =
        [&observation, &past].map(|it| visible(&deps, &scope, it.statuses(None, now())));
    let history = History { replicas: &replicas, state: &declared, catalog: &observation.catalog };
    let rows = history
        .measure(&deps.store, &current, &removed, period)
        .await
        .map_err(super::metrics_problem)?;
    let mut projects = projects(&rows);
    let current: Vec<_> = current.iter().collect();
    if day {
        let until = now();
        let days =
            history.day(&deps.store, &current, until).await.map_err(super::metrics_problem)?;
        let of_projects = current.iter().map(|status| status.entry.monitor.project()).zip(&days);
        for ((project, at), availability) in half_hours(of_projects, until) {
            let point = AvailabilityPoint { at: at.to_string(), availability };
            projects.entry(project).or_default().day.push(point);
        }
    }
    let listed = if monitors { &rows[..] } else { &[] };
    let outages = outage_lines(listed, &declared);
    let mut monitors: Vec<_> = listed.iter().map(MonitorAvailability::from).collect();
    monitors.sort_by(|a, b| a.project.cmp(&b.project).then_with(|| natural(&a.title, &b.title)));
    Ok(Json(Availability {
        from: period.start.to_string(),
        to: period.end.to_string(),
        data_from: rows
            .iter()
            .filter_map(|row| row.uptime.data_from)
            .min()
            .map(|at| at.to_string()),
        items: projects.into_values().collect(),
        machines: if machines { loads(&history, &current, period).await? } else { Vec::new() },
        monitors,
        n_outages: rows.iter().map(|row| row.uptime.outages.len()).sum(),
        outages: outages.iter().take(MAX_OUTAGES).map(MonitorOutage::from).collect(),
    }))
}

fn projects<'r>(rows: &'r [Measured<'_>]) -> BTreeMap<&'r str, ProjectAvailability> {
    let mut sums: BTreeMap<&str, (u32, Uptime)> = BTreeMap::new();
    for row in rows {
        let (monitors, sum) = sums.entry(row.status.entry.monitor.project()).or_default();
        *monitors += u32::from(row.uptime.observed_ms > 0);
        *sum += &row.uptime;
    }
    let project = |(name, (monitors, sum)): (&'r str, (u32, Uptime))| {
        let item = ProjectAvailability {
            project: name.to_owned(),
            monitors,
            availability: sum.availability(),
            observed_seconds: seconds(sum.observed_ms),
            down_seconds: seconds(sum.down_ms),
            maintenance_seconds: seconds(sum.maintenance_ms),
            day: Vec::new(),
        };
        (name, item)
    };
    sums.into_iter().map(project).collect()
}

pub(super) const fn seconds(ms: u64) -> u64 {
    (ms + 500) / 1_000
}

impl From<&Measured<'_>> for MonitorAvailability {
    fn from(Measured { status, is_removed, uptime }: &Measured<'_>) -> Self {
        let monitor = &status.entry.monitor;
        Self {
            id: monitor.id.clone(),
            title: monitor.title.clone(),
            project: monitor.project().to_owned(),
            removed: *is_removed,
            availability: uptime.availability(),
            observed_seconds: seconds(uptime.observed_ms),
            down_seconds: seconds(uptime.down_ms),
            maintenance_seconds: seconds(uptime.maintenance_ms),
            n_outages: uptime.outages.len(),
        }
    }
}

impl From<&OutageLine<'_>> for MonitorOutage {
    fn from(OutageLine { of, outage, parent }: &OutageLine<'_>) -> Self {
        let monitor = &of.status.entry.monitor;
        Self {
            id: (!of.is_removed).then(|| monitor.id.clone()),
            title: monitor.title.clone(),
            project: monitor.project().to_owned(),
            from: outage.start.to_string(),
            to: (of.is_removed || !outage.reaches_end).then(|| outage.end.to_string()),
            down_seconds: seconds(outage.down_ms),
            parent: parent.map(|row| row.status.entry.monitor.title.clone()),
        }
    }
}

async fn loads(
    history: &History<'_>,
    statuses: &[&Status<'_>],
    period: Window,
) -> Result<Vec<MachineLoad>, Problem> {
    let loads = history.load(statuses, period).await.map_err(super::metrics_problem)?;
    let machines = statuses.iter().zip(loads).filter_map(|(status, load)| {
        let monitor = &status.entry.monitor;
        let Load { average, peak } = load?;
        Some(MachineLoad {
            id: monitor.id.clone(),
            name: monitor.name.clone(),
            title: monitor.title.clone(),
            project: monitor.project().to_owned(),
            cpu_average: average.cpu,
            cpu_peak: peak.cpu,
            memory_average: average.memory,
            memory_peak: peak.memory,
            disk_peak: peak.disk,
        })
    });
    let mut machines: Vec<_> = machines.collect();
    machines.sort_by(|a, b| a.project.cmp(&b.project).then_with(|| natural(&a.title, &b.title)));
    Ok(machines)
}

/// For each project and half hour, its availability.
fn half_hours<'a, 'd>(
    days: impl Iterator<Item = (&'a str, &'d Day)>,
    now: UnixMs,
) -> Vec<((&'a str, UnixMs), f64)> {
    let periods = day::half_hours(now);
    let mut sums: BTreeMap<_, Uptime> = BTreeMap::new();
    for (project, day) in days {
        for (period, uptime) in periods.iter().zip(&day.buckets) {
            *sums.entry((project, period.start)).or_default() += uptime;
        }
    }
    sums.into_iter().filter_map(|(key, sum)| Some((key, sum.availability()?))).collect()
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
