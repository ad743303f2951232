//! `/api/v1/recipients`: who gets the alerts of a monitor, a rule or a project. `apply` writes the choices.

use super::choice_route::RecipientRoute;
use serde::{Deserialize, Serialize};
use watchkeep_access::{
    Identity,
    policy::{self, Ownership},
};
use watchkeep_admission::recipients::{self, Choice, Routes, Scope, Stored, Subject};
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_render::routing::{self, Matching};
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Query, ScopedDeps},
};

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct SubjectQuery {
    /// `project/NAME`, a monitor's source such as `target/NAME`, or `rule-group/NAME/ALERT`; only the kind for a new
    /// one. Defaults to `settings/default`.
    subject: Option<String>,
    /// The project that it is to belong to.
    project: Option<String>,
}

/// The default, all subjects with a choice, and the projects that a policy or team decides on.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct RecipientChoices {
    items: Vec<RecipientChoice>,
}

/// Who gets the alerts of one subject.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct RecipientChoice {
    /// Empty for a new one.
    subject: String,
    title: String,
    /// Empty if it belongs to no single project.
    project: String,
    /// The number of monitors that share the choice.
    n_monitors: usize,
    /// As `recipients` in `apply`. None if the client may not change it, or its policy was written by hand.
    #[schema(value_type = Option<Object>)]
    choice: Option<Choice>,
    /// Its policy was written by hand.
    custom: bool,
    /// Where its alerts go, in the order of the route tree.
    current: Vec<RecipientRoute>,
    /// Where they would go without a choice.
    inherited: Vec<RecipientRoute>,
}

/// The default recipients, and the projects, rules and monitors that have their own.
#[utoipa::path(get, path = "/api/v1/recipients", tag = "alerts",
    responses((status = 200, description = "The default first", body = RecipientChoices)))]
pub(super) async fn recipient_choices(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<RecipientChoices>, Problem> {
    respond(deps, identity, |reader| {
        let item = |it: Subject| Some(reader.describe(it.key.kind, Some(&it), reader.scope(&it)?));
        let projects = reader.state.of(Kind::Project).map(|it| Subject::of(it.key()));
        let others = Subject::all(reader.state).filter(|it| it.key.kind != Kind::Project);
        let mut items: Vec<_> = projects.chain(others).filter_map(item).collect();
        items.retain(|it| {
            it.project.is_empty() || !it.current.iter().all(RecipientRoute::is_default)
        });
        items.sort_by(|left, right| left.project.cmp(&right.project));
        RecipientChoices { items }
    })
    .await
}

/// Who gets the alerts of one subject. One that does not exist is treated as new.
#[utoipa::path(get, path = "/api/v1/recipients/choice", tag = "alerts", params(SubjectQuery),
    responses((status = 200, description = "The choice and its result", body = RecipientChoice)))]
pub(super) async fn recipient_choice(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<SubjectQuery>,
) -> Result<axum::Json<RecipientChoice>, Problem> {
    let text = query.subject.unwrap_or_else(|| "settings/default".to_owned());
    let kind = text.split('/').next().unwrap_or_default().parse::<Kind>();
    let kind = kind.map_err(|_| Problem::bad_query("`subject` must be like project/shop"))?;
    let project = query.project.filter(|it| !it.is_empty() && deps.visible.holds(it));
    respond(deps, identity, move |reader| {
        let (scope, subject) =
            Subject::parse(&text).and_then(|it| Some((reader.scope(&it)?, it))).unzip();
        let place = Scope::of_project(reader.state, project.as_deref().unwrap_or_default());
        let mut scope = scope.unwrap_or_else(|| place.clone());
        if project.is_some() && scope.project() != place.project() {
            scope.labels.extend(place.labels);
            if scope.projects.len() < 2 {
                scope.projects = place.projects;
            }
        }
        reader.describe(kind, subject.as_ref(), scope)
    })
    .await
}

async fn respond<T: Send + 'static>(
    deps: Deps,
    identity: Identity,
    read: impl FnOnce(&Reader<'_>) -> T + Send + 'static,
) -> Result<axum::Json<T>, Problem> {
    off_runtime(move || {
        // All routes decide who is notified, including those that the client may not see.
        let state = deps.unconfined_state();
        let tree = routing::tree(&state).map_err(|error| Problem::internal(error.to_string()))?;
        let matching = Matching::of(&tree).map_err(|error| Problem::internal(error.to_string()))?;
        Ok(axum::Json(read(&Reader {
            deps: &deps,
            identity: &identity,
            state: &state,
            matching: &matching,
        })))
    })
    .await?
}

struct Reader<'a> {
    deps: &'a Deps,
    identity: &'a Identity,
    state: &'a DeclaredState,
    matching: &'a Matching<'a>,
}

impl Reader<'_> {
    /// `None` unless the client sees some of the subject's alerts.
    fn scope(&self, subject: &Subject) -> Option<Scope> {
        let mut scope = subject.scope(self.state)?;
        if self.deps.visible.is_all() || subject.is_default() {
            return Some(scope);
        }
        let project = scope.projects.iter().find(|it| self.deps.visible.holds(it))?;
        // An exporter on the hosts of several projects must not reveal the routes of the others.
        if scope.labels.get("project") != Some(project) {
            scope.labels.extend(Scope::of_project(self.state, project).labels);
        }
        Some(scope)
    }

    fn describe(&self, kind: Kind, subject: Option<&Subject>, scope: Scope) -> RecipientChoice {
        let choice = match subject.map(|it| recipients::read(self.state, it)) {
            Some(Stored::Chosen(choice)) => Some(choice),
            Some(Stored::Custom) => None,
            None => Some(Choice::default()),
        };
        let chosen = subject.filter(|_| choice.is_some());
        let routes = Routes::new(self.state, self.matching, kind, chosen, &scope.labels);
        let visible = self.deps.state();
        let [current, inherited] = [routes.current(), routes.inherited()].map(|found| {
            found
                .iter()
                .map(|it| RecipientRoute::of(self.state, &visible, &routes, it))
                .collect::<Vec<_>>()
        });
        RecipientChoice {
            subject: subject.map(Subject::id).unwrap_or_default(),
            project: scope.project().unwrap_or_default().to_owned(),
            n_monitors: scope.n_monitors,
            custom: choice.is_none(),
            choice: choice.filter(|_| self.may_choose(kind, scope.project(), subject.is_none())),
            title: scope.title,
            current,
            inherited,
        }
    }

    fn may_choose(&self, kind: Kind, project: Option<&str>, is_new: bool) -> bool {
        let access = &self.identity.access;
        let written = if kind == Kind::Settings { kind } else { Kind::Policy };
        [written, Kind::Receiver].into_iter().all(|kind| match project {
            Some(project) => policy::writable(access, kind, Ownership::Projects).holds(project),
            None if is_new => policy::writes_somewhere(access, kind),
            None => policy::writable(access, kind, Ownership::Shared).is_all(),
        })
    }
}
