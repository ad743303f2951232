//! `/api/v1/dashboard-list` lists the declared and built-in dashboards that the client may see, without their panels.
//! `/api/v1/dashboards/built-in/NAME` returns a built-in one. Declared dashboards are read and written like all
//! declared objects.

use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_access::{Identity, Policy};
use watchkeep_dashboard::{self as dashboard, built_in};
use watchkeep_model::{Kind, Resource, language::Language};
use watchkeep_web::{
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    list::{self, Page, Scope},
    preferences,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let reader = Policy::Read(Kind::Dashboard);
    router.add(reader, routes!(dashboard_list)).add(reader, routes!(built_in_dashboard))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct DashboardQuery {
    /// Items per page, 1 to 1000; default 50.
    #[param(value_type = Option<u32>)]
    limit: Option<String>,
    /// `next` of the previous page.
    cursor: Option<String>,
    /// Words that must all occur in name, title, description or tags.
    q: Option<String>,
    /// `en` or `zh`, for the built-in dashboards. Default: the account's language, else the browser's.
    #[param(value_type = Option<String>)]
    language: Option<Language>,
    /// Only this department.
    department: Option<String>,
    /// Only this project.
    project: Option<String>,
    /// Only projects of this owner.
    owner: Option<String>,
    /// Only this environment.
    environment: Option<String>,
}

/// A page of dashboards: the declared ones, then the built-in ones, each by title.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct DashboardList {
    /// Items and total.
    #[serde(flatten)]
    page: Page<DashboardLine>,
}

/// One dashboard without its panels.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct DashboardLine {
    /// Unique among the declared ones, and among the built-in ones.
    name: String,
    /// The display name; defaults to `name`.
    title: String,
    /// May be empty.
    description: String,
    tags: Vec<String>,
    /// The owning project; empty = shared.
    project: String,
    /// The number of panels, without rows.
    panels: usize,
    /// It comes with the product and cannot be changed.
    built_in: bool,
    /// RFC 3339: its last change; none for built-in ones.
    updated: Option<String>,
    /// Who made it; empty for built-in ones.
    by: String,
}

impl DashboardLine {
    fn new(name: &str, model: &Value) -> Self {
        let text = |field: &str| model[field].as_str().unwrap_or_default();
        let tags = model["tags"].as_array().into_iter().flatten().filter_map(Value::as_str);
        Self {
            name: name.to_owned(),
            title: Some(text("title")).filter(|title| !title.is_empty()).unwrap_or(name).to_owned(),
            description: text("description").to_owned(),
            tags: tags.map(str::to_owned).collect(),
            project: text("project").to_owned(),
            panels: dashboard::panels(model).len(),
            built_in: false,
            updated: None,
            by: String::new(),
        }
    }

    fn declared(object: &Resource) -> Self {
        let updated = Some(object.updated.to_string());
        let by = object.by.clone();
        Self { updated, by, ..Self::new(object.name.as_str(), &object.spec) }
    }

    fn has_words(&self, q: Option<&str>) -> bool {
        let texts = [&self.name, &self.title, &self.description].into_iter().chain(&self.tags);
        list::matches_words(q, texts.map(String::as_str))
    }
}

/// Declared and built-in dashboards, without their panels.
#[utoipa::path(get, path = "/api/v1/dashboard-list", tag = "dashboards", params(DashboardQuery),
    responses((status = 200, description = "One page", body = DashboardList)))]
async fn dashboard_list(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
    Query(query): Query<DashboardQuery>,
) -> Result<axum::Json<DashboardList>, Problem> {
    let window = list::window(query.limit.as_deref(), query.cursor.as_deref())?;
    let language = preferences::language(&deps, &identity, &headers, query.language);
    let scope = Scope {
        department: query.department,
        project: query.project,
        owner: query.owner,
        environment: query.environment,
    };
    let state = deps.visibility(&identity).state_for(Kind::Dashboard);
    let in_scope = |object: &&Resource| {
        list::dimensions(&state, object).is_none_or(|labels| scope.holds(&labels))
    };
    let declared = state.of(Kind::Dashboard).filter(in_scope).map(DashboardLine::declared);
    let built_in = built_in::all().iter().map(|it| {
        let line = DashboardLine::new(it.name, &it.model(language));
        DashboardLine { built_in: true, ..line }
    });
    let mut lines: Vec<DashboardLine> =
        declared.chain(built_in).filter(|line| line.has_words(query.q.as_deref())).collect();
    lines.sort_by_cached_key(|line| (line.built_in, line.title.to_lowercase(), line.name.clone()));
    Ok(axum::Json(DashboardList { page: Page::cut(lines, window) }))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct LanguageQuery {
    /// `en` or `zh`; else the account's, else the browser's.
    #[param(value_type = Option<String>)]
    language: Option<Language>,
}

/// A dashboard that comes with the product.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct BuiltInDashboard {
    /// Unique among them.
    name: String,
    /// The display name.
    title: String,
    /// Grafana's classic JSON model, as in the `spec` of a dashboard.
    #[schema(value_type = Object)]
    spec: Value,
}

/// A built-in dashboard. To change one, declare a copy.
#[utoipa::path(get, path = "/api/v1/dashboards/built-in/{name}", tag = "dashboards",
    params(("name" = String, Path, description = "`machines`, …"), LanguageQuery),
    responses((status = 200, description = "The dashboard", body = BuiltInDashboard)))]
async fn built_in_dashboard(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
    Path(name): Path<String>,
    Query(query): Query<LanguageQuery>,
) -> Result<axum::Json<BuiltInDashboard>, Problem> {
    let found = built_in::all().iter().find(|it| it.name == name);
    let found = found.ok_or_else(|| {
        let shown: String = name.chars().take(80).collect();
        Problem::missing(format!("built-in dashboard `{shown}`"))
    })?;
    let language = preferences::language(&deps, &identity, &headers, query.language);
    let spec = found.model(language);
    let title = spec["title"].as_str().unwrap_or_default().to_owned();
    Ok(axum::Json(BuiltInDashboard { name, title, spec }))
}
