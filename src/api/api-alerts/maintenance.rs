//! Maintenances: their states, a preview of what one would cover, and ending a window early.

use super::silences::{self, SilencesByNode};
use axum::{extract::Request, http::StatusCode};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_admission::{Expect, Put, authorize::may_touch, undo};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    dependency::{Coverage, Graph},
    maintenance::{COPIED_FROM, DeclaredMaintenance, KEPT_MS, Schedule, Window},
    monitor::{self, Monitor, Monitors},
    resource::Declared,
    spec::{Maintenance, RoleName},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    change::{self, Author},
    deps::Deps,
    error::Problem,
    extract::{Json, Path, Query, ScopedDeps, parse_name},
    router::GuardedRouter,
    routes,
};

/// Deployment scripts leave many finished maintenances behind.
const MAX_FINISHED: usize = 50;
const PREVIEW_WINDOWS: usize = 3;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(observed_maintenances))
        .add(Policy::Within(RoleName::Viewer), routes!(preview_maintenance))
        .add(Policy::Write(Kind::Maintenance), routes!(end_maintenance))
}

/// A monitor that an object names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct NamedMonitor {
    pub id: String,
    pub name: String,
    /// The display name.
    pub title: String,
}

impl From<&Monitor> for NamedMonitor {
    fn from(monitor: &Monitor) -> Self {
        Self { id: monitor.id.clone(), name: monitor.name.clone(), title: monitor.title.clone() }
    }
}

/// A span of time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct TimeWindow {
    /// RFC 3339.
    pub from: String,
    /// RFC 3339.
    pub until: String,
}

impl From<Window> for TimeWindow {
    fn from(window: Window) -> Self {
        Self { from: window.start.to_string(), until: window.end.to_string() }
    }
}

/// The monitors that the caller may see.
fn visible_monitors(deps: &Deps) -> Monitors {
    monitor::all(&deps.unconfined_state())
        .filtered(|monitor| deps.visible.holds_labels(&monitor.labels))
}

/// Those of `monitors` that the caller may see.
pub(super) fn visible<'m>(deps: &Deps, mut monitors: Vec<&'m Monitor>) -> Vec<&'m Monitor> {
    monitors.retain(|monitor| deps.visible.holds_labels(&monitor.labels));
    monitors
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct MaintenanceQuery {
    /// Only the one with this name.
    name: Option<String>,
    /// Only those that cover the monitor with this id.
    monitor: Option<String>,
    /// `true`: also the 50 finished ones that were changed last.
    finished: Option<String>,
}

/// Maintenances and their states.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MaintenanceStates {
    /// Open ones first, then by their next start, then finished ones.
    pub items: Vec<MaintenanceState>,
}

/// One maintenance.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MaintenanceState {
    /// Name of the object.
    pub name: String,
    /// Its title, or else its name.
    pub title: String,
    /// Empty = all projects.
    pub project: String,
    /// `active`, `scheduled` or `finished`.
    pub state: String,
    /// The open window, or else the next one.
    pub window: Option<TimeWindow>,
    /// It has a `repeat`.
    pub repeats: bool,
    /// `weekly` or `monthly`, if it repeats.
    pub repetition: Option<String>,
    /// The time zone of its schedule.
    pub zone: String,
    /// The monitors that it names.
    pub monitors: Vec<NamedMonitor>,
    /// How many more it covers because they depend on these.
    pub behind: usize,
    /// Names that match no monitor.
    pub unmatched: Vec<String>,
    /// It is outside of your scope, but covers monitors in it. Then `monitors` lists those, and its texts are empty.
    pub outside_scope: bool,
    /// A window is open, and every Alertmanager that responds has its silences.
    pub in_effect: bool,
    /// Who changed it last.
    pub by: String,
}

/// Which maintenances are open or to come, and whether their silences are in effect.
#[utoipa::path(get, path = "/api/v1/observed/maintenances", tag = "silences", params(MaintenanceQuery),
    responses((status = 200, description = "Declared maintenances", body = MaintenanceStates)))]
async fn observed_maintenances(
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<MaintenanceQuery>,
) -> Result<axum::Json<MaintenanceStates>, Problem> {
    let has_any = deps.unconfined_state().of(Kind::Maintenance).next().is_some();
    let remote = if has_any { silences::fetch_all(&deps).await } else { SilencesByNode::new() };
    let list = move || {
        let whole = deps.unconfined_state();
        let confined = deps.state();
        let now = now();
        let graph = Graph::of(&whole);
        let is_visible = |it: &DeclaredMaintenance<'_>| {
            confined.get(Kind::Maintenance, it.object.name.as_str()).is_some()
        };
        let item = |(maintenance, window): (DeclaredMaintenance<'_>, Option<Window>)| {
            let covered = visible(&deps, maintenance.covered(&graph));
            if query.monitor.as_ref().is_some_and(|id| covered.iter().all(|it| it.id != *id)) {
                return None;
            }
            let described = || describe(&maintenance, window, &graph, &remote, now);
            if is_visible(&maintenance) {
                return Some(described());
            }
            (!covered.is_empty()).then(|| described().redacted(covered))
        };
        listed(&whole, &query, is_visible, now).into_iter().filter_map(item).collect::<Vec<_>>()
    };
    let items = tokio::task::spawn_blocking(list).await;
    let items = items.map_err(|error| Problem::internal(error.to_string()))?;
    Ok(axum::Json(MaintenanceStates { items }))
}

impl MaintenanceState {
    /// Confines it for a client that may see only these of its monitors.
    fn redacted(self, covered: Vec<&Monitor>) -> Self {
        Self {
            name: String::new(),
            title: String::new(),
            project: String::new(),
            monitors: covered.into_iter().map(Into::into).collect(),
            behind: 0,
            unmatched: Vec::new(),
            outside_scope: true,
            by: String::new(),
            ..self
        }
    }
}

/// The maintenances to list, each with its open or next window. Those that the caller may not see are found neither
/// by name nor once they are finished.
fn listed<'s>(
    state: &'s DeclaredState,
    query: &MaintenanceQuery,
    is_visible: impl Fn(&DeclaredMaintenance<'_>) -> bool,
    now: UnixMs,
) -> Vec<(DeclaredMaintenance<'s>, Option<Window>)> {
    let named = DeclaredMaintenance::all(state).filter(|it| {
        query.name.as_deref().is_none_or(|name| name == it.object.name.as_str() && is_visible(it))
    });
    let (mut listed, mut finished): (Vec<_>, Vec<_>) = named
        .map(|it| {
            let window = it.schedule.next(now);
            (it, window)
        })
        .partition(|(_, window)| window.is_some());
    listed.sort_by_key(|(_, window)| *window);
    if query.finished.as_deref() == Some("true") {
        finished.retain(|(it, _)| is_visible(it));
        finished.sort_by_key(|(it, _)| std::cmp::Reverse(it.object.updated));
        listed.extend(finished.into_iter().take(MAX_FINISHED));
    }
    listed
}

fn describe(
    maintenance: &DeclaredMaintenance<'_>,
    window: Option<Window>,
    graph: &Graph,
    remote: &SilencesByNode,
    now: UnixMs,
) -> MaintenanceState {
    let spec = &maintenance.spec;
    let all = graph.monitors();
    let project = spec.project.as_deref();
    let names = &spec.monitors;
    let open = maintenance.schedule.windows(now, UnixMs(now.0 + 1)).last();
    let is_posted = |window: Window| {
        let wanted = watchkeep_silence::maintenance::of_windows(maintenance, graph, &[window]);
        !wanted.is_empty() && wanted.iter().all(|it| silences::missing(it, remote, now).is_empty())
    };
    MaintenanceState {
        name: maintenance.object.name.to_string(),
        title: maintenance.title().to_owned(),
        project: project.unwrap_or_default().to_owned(),
        state: match (open, window) {
            (Some(_), _) => "active",
            (None, Some(_)) => "scheduled",
            (None, None) => "finished",
        }
        .into(),
        window: open.or(window).map(TimeWindow::from),
        repeats: spec.repeat.is_some(),
        repetition: spec
            .repeat
            .as_ref()
            .map(|it| if it.week.or(it.day).is_some() { "monthly" } else { "weekly" }.into()),
        zone: if spec.zone.is_empty() { "UTC" } else { &spec.zone }.to_owned(),
        monitors: all.select(project, names).into_iter().map(Into::into).collect(),
        behind: graph.coverage(project, names).behind.len(),
        unmatched: all.unmatched(project, names).into_iter().map(Into::into).collect(),
        outside_scope: false,
        in_effect: !remote.is_empty() && open.is_some_and(is_posted),
        by: maintenance.object.by.clone(),
    }
}

/// A maintenance that is not saved yet.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MaintenanceDraft {
    /// The spec of a `maintenance`.
    #[schema(value_type = Object)]
    spec: Maintenance,
}

/// What a maintenance would do.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MaintenancePreview {
    /// The open window and the next ones, up to three.
    pub windows: Vec<TimeWindow>,
    /// How many monitors it covers, with the exporters and probes of machines, and with those behind.
    pub covered: usize,
    /// How many of these are covered because they depend on another one.
    pub behind: usize,
    /// Names that match no monitor.
    pub unmatched: Vec<String>,
    /// The project to save it with: the spec's, or else the one that its monitors are of. None = all projects.
    pub project: Option<String>,
}

/// When would this maintenance be open, and what would it cover?
#[utoipa::path(post, path = "/api/v1/maintenances/preview", tag = "silences",
    request_body = MaintenanceDraft,
    responses((status = 200, description = "Nothing was saved", body = MaintenancePreview)))]
async fn preview_maintenance(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(MaintenanceDraft { spec }): Json<MaintenanceDraft>,
) -> Result<axum::Json<MaintenancePreview>, Problem> {
    let schedule = Schedule::parse(&spec).map_err(|errors| {
        let item = |(path, message): (&str, String)| {
            ProblemItem::new(format!("spec/{path}"), "WK-1005", message)
        };
        Problem::invalid(errors.into_iter().map(item).collect())
    })?;
    let all = visible_monitors(&deps);
    let names = &spec.monitors;
    let may_cross =
        policy::writable(&identity.access, Kind::Maintenance, Ownership::Shared).is_all();
    // An operator's maintenance of a machine also covers other projects' probes of it.
    let selected = if may_cross { all.covered(None, names) } else { all.select(None, names) };
    let project = spec.project.as_deref().or_else(|| sole_project(&selected));
    let windows = schedule.windows(now(), UnixMs(u64::MAX)).take(PREVIEW_WINDOWS);
    let graph = Graph::of(&deps.unconfined_state());
    let Coverage { named, behind, .. } = graph.coverage(project, names);
    let [named, behind] = [named, behind].map(|monitors| visible(&deps, monitors).len());
    Ok(axum::Json(MaintenancePreview {
        windows: windows.map(TimeWindow::from).collect(),
        covered: named + behind,
        behind,
        unmatched: all.unmatched(project, names).into_iter().map(Into::into).collect(),
        project: project.map(str::to_owned),
    }))
}

fn sole_project<'m>(monitors: &[&'m Monitor]) -> Option<&'m str> {
    let projects: BTreeSet<&str> = monitors.iter().map(|it| it.project()).collect();
    projects.first().copied().filter(|project| projects.len() == 1 && !project.is_empty())
}

/// End the open window now, if there is one. The object stays for reports, and later windows open as planned.
#[utoipa::path(post, path = "/api/v1/maintenances/{name}/end", tag = "silences",
    params(("name" = String, Path, description = "Name of the maintenance")),
    responses((status = 204, description = "No window is open any more")))]
async fn end_maintenance(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    request: Request,
) -> Result<StatusCode, Problem> {
    let (parts, _) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let name = parse_name(Kind::Maintenance, &name)?;
    let state = deps.state();
    let now = now();
    let found = state.get(Kind::Maintenance, name.as_str()).and_then(DeclaredMaintenance::of);
    let found = found.ok_or_else(|| Problem::missing(format!("maintenance {name}")))?;
    let open_window =
        |it: &DeclaredMaintenance<'_>| it.schedule.next(now).filter(|window| window.contains(now));
    let own_window = open_window(&found);
    // Monitors that have left its project during this window took a copy along. Somebody who may not change a copy
    // may have ended the original alone.
    let copies = DeclaredMaintenance::all(&state).filter(|it| {
        it.object.labels.get(COPIED_FROM).is_some_and(|original| original == name.as_str())
            && it.object.name != name
            && open_window(it).is_some_and(|window| {
                window.contains(it.object.created) && own_window.is_none_or(|own| own == window)
            })
            && may_touch(&deps.unconfined_state(), &it.object.key(), &author.identity).is_ok()
    });
    let ended = |DeclaredMaintenance { object, spec, .. }| {
        let mut spec = spec.clone();
        spec.ended_early.retain(|at| UnixMs::parse(at).is_ok_and(|at| now.since(at) < KEPT_MS));
        spec.ended_early.push(now.to_string());
        let declared = Declared { spec: serde_json::json!(spec), ..undo::declared(object) };
        Put { expect: Expect::Revision(object.revision), ..Put::new(declared) }
    };
    let puts: Vec<Put> = copies.chain(own_window.map(|_| found)).map(ended).collect();
    if puts.is_empty() {
        return Ok(StatusCode::NO_CONTENT);
    }
    let request = watchkeep_admission::Request { puts, ..author.request("ended") };
    change::submit(&deps, &author, request).await?;
    Ok(StatusCode::NO_CONTENT)
}
