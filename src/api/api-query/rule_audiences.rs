//! Who is notified of a rule's alerts, as the API shows it; `POST /api/v1/rules/audiences` for a rule that is not saved.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_health::receivers::{AlertingRule, Audience, AudienceCache, title};
use watchkeep_model::{
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
    spec::{RoleName, RuleGroup},
};
use watchkeep_scope::{Projects, promql};
use watchkeep_web::{
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

const MAX_AUDIENCES: usize = 50;
const MAX_PROJECTS: usize = 20;
const MAX_TITLES: usize = 8;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(rule_audiences))
}

/// Alerts of a rule that reach the same receivers.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RuleAudience {
    /// Titles of the receivers; empty = nobody.
    pub receivers: Vec<String>,
    /// The projects that have such series, at most 20; an empty name stands for series without one. Empty for a rule
    /// of all projects that has no series: `receivers` are then all that it could reach.
    pub projects: Vec<String>,
    /// How many projects there are.
    pub n_projects: usize,
    /// The labels of one such alert, for `/api/v1/routes/explain`.
    pub labels: Labels,
}

impl RuleAudience {
    /// The audiences within `projects`; the one without recipients comes first.
    pub(crate) fn list(state: &DeclaredState, all: &[Audience], projects: &Projects) -> Vec<Self> {
        let mut by_receivers: BTreeMap<&[String], Self> = BTreeMap::new();
        for audience in all.iter().filter(|it| is_within(it, projects)) {
            let merged = by_receivers.entry(&audience.receivers).or_insert_with(|| Self {
                receivers: audience.receivers.iter().map(|name| title(state, name)).collect(),
                projects: Vec::new(),
                n_projects: 0,
                labels: audience.labels.clone(),
            });
            merged.n_projects += usize::from(audience.project.is_some());
            if merged.projects.len() < MAX_PROJECTS {
                merged.projects.extend(audience.project.clone());
            }
        }
        by_receivers.into_values().take(MAX_AUDIENCES).collect()
    }

    /// The titles of all receivers, comma-separated.
    pub(crate) fn titles(audiences: &[Self]) -> String {
        let mut titles: Vec<&str> = Vec::new();
        for title in audiences.iter().flat_map(|audience| &audience.receivers) {
            if !titles.contains(&title.as_str()) {
                titles.push(title);
            }
        }
        if titles.len() > MAX_TITLES {
            titles.truncate(MAX_TITLES);
            titles.push("…");
        }
        titles.join(", ")
    }
}

pub(crate) fn is_within(audience: &Audience, projects: &Projects) -> bool {
    projects.holds(audience.project.as_deref().unwrap_or_default())
}

/// The parts of an alerting rule that decide who is notified.
#[derive(Debug, Default, Deserialize, utoipa::ToSchema)]
#[serde(default, deny_unknown_fields)]
struct AudienceRequest {
    /// None = a rule for all projects.
    project: String,
    /// Name of its rule group; one that exists adds its labels.
    group: String,
    /// Name of the alert.
    alert: String,
    /// `PromQL`. One that is not valid has no series.
    expr: String,
    labels: Labels,
}

/// Who would be notified.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct RuleAudiences {
    /// At most 50, the one that reaches nobody first.
    items: Vec<RuleAudience>,
}

/// Who would be notified of a rule's alerts, by the series that it watches. Writes nothing.
#[utoipa::path(post, path = "/api/v1/rules/audiences", tag = "rules", request_body = AudienceRequest,
    responses((status = 200, description = "Receivers by project", body = RuleAudiences)))]
async fn rule_audiences(
    ScopedDeps(deps): ScopedDeps,
    Json(request): Json<AudienceRequest>,
) -> Result<axum::Json<RuleAudiences>, Problem> {
    let AudienceRequest { project, group, alert, expr, labels: own } = request;
    if !deps.visible.holds(&project) {
        return Err(Problem::forbidden("`project` must be in your scope"));
    }
    let group: Option<RuleGroup> = deps.state().spec(&group).cloned();
    let group = group.filter(|group| group.project == project);
    let read_all_projects =
        deps.visible.is_all() && group.as_ref().is_some_and(|group| group.read_all_projects);
    let mut labels = group.map(|group| group.labels).unwrap_or_default();
    labels.extend(own);
    labels.insert("alertname".to_owned(), alert);
    if !deps.visible.is_all() {
        // The dimensions of another project would reveal who is notified there.
        labels.retain(|name, _| !DIMENSIONS.contains(&name.as_str()));
    }
    let is_wide = project.is_empty() || read_all_projects;
    let readable = if is_wide { Projects::All } else { Projects::only([project.as_str()]) };
    let expr = promql::confine(&expr, &readable).unwrap_or_default();
    let rule = AlertingRule { expr, labels, project, read_all_projects };
    // A draft changes with every keystroke, so it gets a cache of its own.
    let cache = AudienceCache::default();
    let state = deps.unconfined_state();
    let replicas = deps.replicas();
    let found = cache.get(&replicas, &state, vec![rule]).await;
    let items = found.values().flat_map(|all| RuleAudience::list(&state, all, &deps.visible));
    Ok(axum::Json(RuleAudiences { items: items.collect() }))
}
