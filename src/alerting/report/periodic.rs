//! The report of a period as a message: availability by department or owner, outages, and the use of machines.
//! [`crate::ScheduledMessages`] sends it on schedule.

mod text;

use crate::incidents::{Incident, covers, critical_incidents};
use jiff::tz::TimeZone;
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_base::clock::now;
use watchkeep_channel::format_time;
use watchkeep_health::{
    declared::{DeclaredProjects, Project},
    monitor::{
        Freshness, MetricsError, Observation, Observer, Status, history::History, load::Load,
        outage_lines, uptime::Uptime,
    },
};
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    maintenance::Window,
    spec::{ReportGrouping, ScheduledReport, Settings},
    wall_clock::{self, InvalidZone},
};
use watchkeep_notify::sending::push::Push;
use watchkeep_replica::Replicas;
use watchkeep_store::{Store, StoreError};

/// Why a report could not be made.
#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    #[error(transparent)]
    Metrics(#[from] MetricsError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    TimeZone(#[from] InvalidZone),
    /// A blocking task has panicked.
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}

/// Sums over monitors.
#[derive(Debug, Clone, Default, PartialEq)]
struct Totals {
    /// The number of monitors that were checked outside of maintenance.
    monitors: u32,
    uptime: Uptime,
}

#[derive(Debug)]
struct OutageRow {
    monitor: String,
    /// In the report's time zone.
    start: String,
    down_ms: u64,
    /// A monitor that it depends on, and that was down too.
    parent: Option<String>,
}

/// A department or an owner.
#[derive(Debug, Default)]
struct Group {
    /// Empty for projects without one.
    title: String,
    totals: Totals,
    /// By title; an empty one for monitors without a project.
    projects: BTreeMap<String, Totals>,
}

#[derive(Debug, Default)]
struct Report {
    groups: Vec<Group>,
    /// By title, those with the most downtime first.
    monitors: Vec<(String, Uptime)>,
    /// The longest first.
    outages: Vec<OutageRow>,
    incidents: Vec<Incident>,
    /// The busiest first.
    machines: Vec<(String, Load)>,
    coverage: Coverage,
}

/// How much of the period has data.
#[derive(Debug, Default, PartialEq, Eq)]
enum Coverage {
    #[default]
    Nothing,
    /// In the report's time zone.
    Since(String),
    Whole,
}

/// The message for `period`, without a sender or key.
///
/// # Errors
/// Prometheus does not respond or the store cannot be read.
pub async fn message(
    store: &Store,
    replicas: &Replicas,
    observer: &Observer,
    spec: &ScheduledReport,
    period: Window,
) -> Result<Push, ReportError> {
    let state = store.state();
    let settings = state.settings();
    let of = store.clone();
    let projects = spec.projects.clone();
    let incidents = move || critical_incidents(&of, period, &projects, now());
    let incidents = tokio::task::spawn_blocking(incidents).await?;
    let zone = zone(spec, settings)?;
    let observation = observer.observe(replicas, &state, Freshness::Complete).await?;
    let report = Report {
        incidents: incidents?,
        ..measure((store, replicas), &state, observation, spec, (period, &zone)).await?
    };
    let [first, last] = [period.start, UnixMs(period.end.0.saturating_sub(1))]
        .map(|at| wall_clock::to_local(&zone, at).0);
    let by = if spec.group_by == ReportGrouping::Owner { "&by=owner" } else { "" };
    let link = |portal: &String| {
        let portal = portal.trim_end_matches('/');
        (String::new(), format!("{portal}/report?first={first}&last={last}{by}"))
    };
    Ok(Push {
        receiver: spec.receiver.clone(),
        title: text::title(spec, first, last),
        text: text::text(spec, &report),
        // A message with `info` would be given up too soon.
        severity: "warning",
        links: settings.public_url.iter().map(link).collect(),
        sender: String::new(),
        key: None,
    })
}

/// The report's time zone, or else the site's.
pub(crate) fn zone(spec: &ScheduledReport, settings: &Settings) -> Result<TimeZone, InvalidZone> {
    wall_clock::zone(if spec.location.is_empty() { &settings.time_zone } else { &spec.location })
}

async fn measure(
    (store, replicas): (&Store, &Replicas),
    state: &Arc<DeclaredState>,
    observation: Observation,
    spec: &ScheduledReport,
    (period, zone): (Window, &TimeZone),
) -> Result<Report, ReportError> {
    let of = Arc::clone(state);
    let declared = tokio::task::spawn_blocking(move || DeclaredProjects::of(&of)).await?;
    let now = observation.clone();
    let of = Arc::clone(state);
    let changes = store.clone();
    let past =
        tokio::task::spawn_blocking(move || now.of_removed(&changes, &of, period.start)).await;
    let past = past??;
    let [current, removed] = [&observation, &past].map(|it| {
        let mut statuses = it.statuses(None, period.end);
        statuses.retain(|status| covers(&spec.projects, status.entry.monitor.project()));
        statuses
    });
    let history = History { replicas, state, catalog: &observation.catalog };
    let rows = history.measure(store, &current, &removed, period).await?;
    let title = |status: &Status<'_>| status.entry.monitor.title.clone();

    let projects = rows.iter().map(|row| (row.status.entry.monitor.project(), &row.uptime));
    let groups = groups(state, &declared.projects, spec.group_by, projects);
    let mut monitors: Vec<_> =
        rows.iter().map(|row| (title(row.status), row.uptime.clone())).collect();
    monitors.sort_by(|a, b| b.1.down_ms.cmp(&a.1.down_ms).then_with(|| a.0.cmp(&b.0)));
    let outages = outage_lines(&rows, state).into_iter().map(|line| OutageRow {
        monitor: title(line.of.status),
        start: format_time(line.outage.start, spec.language, Some(zone)),
        down_ms: line.outage.down_ms,
        parent: line.parent.map(|row| title(row.status)),
    });
    let mut outages: Vec<_> = outages.collect();
    outages.sort_by_key(|it| std::cmp::Reverse(it.down_ms));
    let loads = history.load(&current.iter().collect::<Vec<_>>(), period).await?;
    let machines =
        current.iter().zip(loads).filter_map(|(status, load)| Some((title(status), load?)));
    let mut machines: Vec<_> = machines.filter(|(_, load)| highest(load).is_some()).collect();
    machines.sort_by(|a, b| highest(&b.1).unwrap_or(0.0).total_cmp(&highest(&a.1).unwrap_or(0.0)));
    let coverage = match rows.iter().filter_map(|row| row.uptime.data_from).min() {
        None => Coverage::Nothing,
        Some(at) if at > period.start => {
            Coverage::Since(format_time(at, spec.language, Some(zone)))
        }
        Some(_) => Coverage::Whole,
    };
    Ok(Report { groups, monitors, outages, machines, coverage, ..Report::default() })
}

fn highest(load: &Load) -> Option<f64> {
    [load.average.cpu, load.average.memory, load.peak.disk].into_iter().flatten().reduce(f64::max)
}

/// By title; the group without one comes last.
fn groups<'m>(
    state: &DeclaredState,
    projects: &[Project],
    by: ReportGrouping,
    monitors: impl Iterator<Item = (&'m str, &'m Uptime)>,
) -> Vec<Group> {
    let title = |title: &str, name: &str| if title.is_empty() { name } else { title }.to_owned();
    let projects: BTreeMap<&str, &Project> = projects.iter().map(|it| (&*it.name, it)).collect();
    let mut groups: BTreeMap<Option<&str>, Group> = BTreeMap::new();
    for (name, uptime) in monitors {
        let project = projects.get(name);
        let parent = project.and_then(|project| match by {
            ReportGrouping::Department => project.department.as_ref(),
            ReportGrouping::Owner => project.owner.as_ref(),
        });
        let group = groups.entry(parent.map(|it| &*it.name)).or_default();
        group.title = parent.map(|it| title(&it.title, &it.name)).unwrap_or_default();
        group.totals.add(uptime);
        let project = title(&project.map(|it| it.title(state)).unwrap_or_default(), name);
        group.projects.entry(project).or_default().add(uptime);
    }
    let mut groups: Vec<Group> = groups.into_values().collect();
    groups.sort_by_key(|group| (group.title.is_empty(), group.title.to_lowercase()));
    groups
}

impl Totals {
    fn add(&mut self, uptime: &Uptime) {
        self.monitors += u32::from(uptime.observed_ms > 0);
        self.uptime += uptime;
    }
}
