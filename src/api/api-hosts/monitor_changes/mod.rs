//! `POST /api/v1/monitor-changes`: one action on a selection of monitors, as one revision.

mod draft;
mod lists;
mod moving;
mod pausing;
mod removal;

use axum::{
    extract::{FromRequest as _, State},
    response::{IntoResponse as _, Response},
};
use draft::Draft;
use serde::Deserialize;
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{
    Request,
    packs::OfferedPacks,
    recipients::{Choice, Subject},
};
use watchkeep_model::monitor;
use watchkeep_web::{
    AppState,
    change::{self, Author},
    context::INDEX,
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    extract::{Json, Query, ScopedDeps, flag},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, Applied};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::WriteSome, routes!(change_monitors))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
struct ChangeQuery {
    /// `true`: reports what would happen, and writes nothing.
    dry_run: Option<String>,
}

/// An action on several monitors.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
struct MonitorChange {
    /// Their ids.
    monitors: Vec<String>,
    /// `pause`, `resume`, `remove`, `move`, `notify`, `edit`, or `separate`, which takes addresses out of their list
    /// into an object of their own. `move` and `notify` do that where they need to.
    action: String,
    /// For `move`: their new project.
    #[serde(default)]
    project: Option<String>,
    /// For `notify`: who gets their alerts, as `recipients` in `apply`.
    #[serde(default)]
    #[schema(value_type = Option<Object>)]
    recipients: Option<Choice>,
    /// For `edit` of one monitor: its new name.
    #[serde(default)]
    title: Option<String>,
    /// For `edit` of one monitor: its new address.
    #[serde(default)]
    address: Option<String>,
}

struct Prepared {
    request: Request,
    titles: Titles,
    warnings: Vec<String>,
}

/// By `KIND/NAME` of an object, the title of the monitor that it is changed for.
#[derive(Default)]
struct Titles(BTreeMap<String, String>);

impl Titles {
    /// Puts the monitor before a message about the object at `path`.
    fn prefix(&self, path: &str, message: &mut String) {
        let key = path.split(['/', ' ', ':']).take(2).collect::<Vec<_>>().join("/");
        if let Some(title) = self.0.get(&key) {
            *message = format!("{title}: {message}");
        }
    }

    fn explain(&self, mut problem: Problem) -> Problem {
        let detail = problem.detail.clone();
        self.prefix(&detail, &mut problem.detail);
        for error in &mut problem.errors {
            self.prefix(&error.path, &mut error.message);
        }
        problem
    }
}

/// Pause, resume, remove, move or edit monitors, or choose who gets their alerts: all or nothing.
#[utoipa::path(post, path = "/api/v1/monitor-changes", tag = "config", params(ChangeQuery),
    request_body = MonitorChange,
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn change_monitors(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<ChangeQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let request = axum::extract::Request::from_parts(parts, body);
    let Json(body) = Json::<MonitorChange>::from_request(request, &state).await?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    let (prepared, deps, author) =
        off_runtime(move || (prepare(&deps, &author, &body), deps, author)).await?;
    let Prepared { request: batch, titles, warnings } = prepared?;
    let outcome = match dry_run {
        true => change::dry_run(&deps, &author, batch).await,
        false => change::submit(&deps, &author, batch).await,
    };
    let mut outcome = outcome.map_err(|problem| titles.explain(problem))?;
    outcome.warnings.extend(warnings);
    for error in &mut outcome.plan.errors {
        titles.prefix(&error.path, &mut error.message);
    }
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = apply::applied(&deps, dry_run, index.clone(), outcome).await?;
    Ok((index.map(|index| [(INDEX, index)]), axum::Json(applied)).into_response())
}

fn prepare(deps: &Deps, author: &Author, body: &MonitorChange) -> Result<Prepared, Problem> {
    let state = deps.unconfined_state();
    let offered = OfferedPacks::read(&deps.store)?;
    let all = monitor::all(&state);
    let visible: BTreeMap<_, _> = all
        .iter()
        .filter(|it| deps.visible.holds_labels(&it.labels))
        .map(|it| (&it.id, it))
        .collect();
    let mut selected = BTreeMap::new();
    for id in &body.monitors {
        let monitor =
            visible.get(id).ok_or_else(|| Problem::missing(format!("monitor {id:.300}")))?;
        selected.insert(id, *monitor);
    }
    let mut request = author.request(&format!("{:.10} monitors", body.action));
    let mut draft = Draft::new(&state, &author.identity, selected.into_values().collect());
    if ["move", "notify", "separate"].contains(&body.action.as_str()) {
        lists::separate(&mut draft, deps, body.project.as_deref(), &mut request)?;
    }
    let separated = draft.after.clone();
    let all_separated = monitor::all(&separated);
    let mut draft = draft.continued(&separated, &all_separated);
    if (body.action == "edit") != (body.title.is_some() || body.address.is_some()) {
        return Err(Problem::malformed(
            "`edit` needs `title` or `address`, and no other action takes them",
        ));
    }
    match (body.action.as_str(), &body.project, &body.recipients) {
        ("separate", None, None) => {}
        ("edit", None, None) => {
            lists::edit(&mut draft, deps, body.title.as_deref(), body.address.as_deref())?
        }
        ("pause", None, None) => pausing::pause(&mut draft)?,
        ("resume", None, None) => pausing::resume(&mut draft)?,
        ("remove", None, None) => request.rows.extend(removal::remove(&mut draft, &offered.packs)?),
        ("move", Some(project), None) => moving::move_to(&mut draft, &offered.packs, project)?,
        ("notify", None, Some(choice)) => {
            request.choices.clear();
            for (source, monitors) in draft.sources() {
                draft.require_all(&monitors)?;
                let subject = Subject::of(source.key());
                for key in [
                    subject.id(),
                    format!("policy/{}", subject.name()),
                    format!("receiver/{}", subject.name()),
                ] {
                    draft.titles.0.insert(key, monitors[0].title.clone());
                }
                request.choices.push((subject, choice.clone()));
            }
        }
        _ => {
            return Err(Problem::malformed(
                "`action` must be pause, resume, remove, edit, separate, move with `project`, or notify with `recipients`",
            ));
        }
    }
    Ok(draft.finish(request))
}
