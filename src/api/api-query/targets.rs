//! `/api/v1/observed/targets`: what is declared, joined with what a healthy Prometheus sees.

use crate::monitors;
use axum::extract::State;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_discovery::SOURCE_LABEL;
use watchkeep_health::monitor::{Observation, State as MonitorState, Status};
use watchkeep_model::{
    Kind, cluster::DeclaredState, label::Labels, language::Language, spec::RoleName,
};
use watchkeep_web::{
    AppState,
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Query, ScopedDeps},
    list::{self, Page},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(observed_targets))
}

/// One scraped address.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub(crate) struct ObservedTarget {
    /// Name of the declared target.
    pub name: String,
    /// One of its `spec.targets`.
    pub address: String,
    /// Its scrape job.
    pub job: String,
    pub project: String,
    /// The discovery source that reported it; none = it was declared by hand.
    pub source: Option<String>,
    /// Id of the monitor that it is.
    pub monitor: String,
    /// `up`, `down` (the scrape fails, or the website or server behind it), or `unknown` while it has not been scraped.
    pub state: String,
    /// All labels of its series, dimensions included.
    pub labels: Labels,
    /// RFC 3339.
    pub last_scrape: Option<String>,
    /// How long the last scrape took.
    pub scrape_ms: Option<f64>,
    /// Why it is down; for a failed scrape, in Prometheus' words.
    pub error: Option<String>,
}

/// A page of targets.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ObservedTargets {
    /// Items, total, facets.
    #[serde(flatten)]
    pub page: Page<ObservedTarget>,
    /// When Prometheus responded; none when none did.
    pub as_of: Option<String>,
    /// Id of the node whose Prometheus responded.
    pub replica: Option<String>,
}

watchkeep_web::list_query! {
    pub(crate) struct TargetQuery {
        /// Words that must all occur.
        q: Option<String>,
        /// `name`, `state`, `job`, `project`, `address` or `last_scrape`; a leading `-` reverses the order.
        sort: Option<String>,
        /// Comma-separated: `down,unknown`.
        state: Option<String>,
        /// Only this scrape job.
        job: Option<String>,
    }
}

/// Declared targets with their health.
#[utoipa::path(get, path = "/api/v1/observed/targets", tag = "observed", params(TargetQuery),
    responses((status = 200, description = "One item per scraped address", body = ObservedTargets)))]
async fn observed_targets(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<TargetQuery>,
) -> Result<axum::Json<ObservedTargets>, Problem> {
    let window = query.window()?;
    let observation = monitors::observe(&state, &deps).await?;
    let as_of = observation.scrapes.as_of;
    let replica = observation.scrapes.replica;
    let page = off_runtime(move || page(&deps, &observation, &query, window)).await??;
    Ok(axum::Json(ObservedTargets {
        page,
        as_of: as_of.map(|at| at.to_string()),
        replica: replica.map(|node| node.to_string()),
    }))
}

fn page(
    deps: &Deps,
    observation: &Observation,
    query: &TargetQuery,
    window: (usize, usize),
) -> Result<Page<ObservedTarget>, Problem> {
    let all = join(deps, observation, query);
    let facets = facets(&all, query);
    let mut items: Vec<ObservedTarget> =
        all.into_iter().filter(|t| in_state(t, query) && in_job(t, query)).collect();
    sort(&mut items, query.sort.as_deref())?;
    let mut page = Page::cut(items, window);
    page.facets = facets;
    Ok(page)
}

fn in_state(target: &ObservedTarget, query: &TargetQuery) -> bool {
    query.state.as_deref().is_none_or(|wanted| wanted.split(',').any(|s| s == target.state))
}

fn in_job(target: &ObservedTarget, query: &TargetQuery) -> bool {
    query.job.as_deref().is_none_or(|job| job == target.job)
}

fn join(deps: &Deps, observation: &Observation, query: &TargetQuery) -> Vec<ObservedTarget> {
    let scope = query.scope();
    let state = deps.unconfined_state();
    let mut statuses = monitors::visible(deps, &scope, observation.statuses(None, now()));
    statuses.retain(|status| status.entry.monitor.source.kind == Kind::Target);
    let has_words = |item: &ObservedTarget| {
        let source = item.source.as_deref().unwrap_or_default();
        let texts = [item.name.as_str(), &item.address, &item.job, &item.project, source];
        let labels = item.labels.values().map(String::as_str);
        list::matches_words(query.q.as_deref(), texts.into_iter().chain(labels))
    };
    statuses.iter().filter_map(|status| item(&state, status)).filter(has_words).collect()
}

fn item(state: &DeclaredState, status: &Status<'_>) -> Option<ObservedTarget> {
    let monitor = &status.entry.monitor;
    let scrape = status.scrape;
    let object = state.get(Kind::Target, monitor.source.name.as_str())?;
    let error = scrape.and_then(|scrape| scrape.error.clone());
    let is_down = error.is_some() || status.reason.state() == MonitorState::Down;
    let health = match status.reason.state() {
        // This list has only Prometheus' three states.
        MonitorState::Paused => MonitorState::Unknown,
        _ if is_down => MonitorState::Down,
        other => other,
    };
    Some(ObservedTarget {
        name: object.name.to_string(),
        address: monitor.address.clone(),
        job: object.spec["job"].as_str()?.to_owned(),
        project: monitor.project().to_owned(),
        source: object.labels.get(SOURCE_LABEL).cloned(),
        monitor: monitor.id.clone(),
        state: health.as_str().to_owned(),
        labels: status.labels().clone(),
        last_scrape: scrape.and_then(|scrape| scrape.last_scrape.clone()),
        scrape_ms: scrape.and_then(|scrape| scrape.scrape_ms),
        error: error.or_else(|| is_down.then(|| status.reason_text(Language::En))),
    })
}

fn facets(
    all: &[ObservedTarget],
    query: &TargetQuery,
) -> BTreeMap<String, BTreeMap<String, usize>> {
    let mut facets: BTreeMap<String, BTreeMap<String, usize>> = BTreeMap::new();
    let mut count = |facet: &str, value: &str| {
        *facets.entry(facet.into()).or_default().entry(value.into()).or_default() += 1;
    };
    for target in all {
        if in_job(target, query) {
            count("state", &target.state);
        }
        if in_state(target, query) {
            count("job", &target.job);
        }
        if in_state(target, query) && in_job(target, query) {
            count("project", &target.project);
        }
    }
    facets
}

fn sort(items: &mut [ObservedTarget], sort: Option<&str>) -> Result<(), Problem> {
    let text = sort.filter(|text| !text.is_empty()).unwrap_or("name");
    let (field, reverse) = text.strip_prefix('-').map_or((text, false), |field| (field, true));
    let key: fn(&ObservedTarget) -> &str = match field {
        "name" => |t| &t.name,
        "state" => |t| &t.state,
        "job" => |t| &t.job,
        "project" => |t| &t.project,
        "address" => |t| &t.address,
        "last_scrape" => |t| t.last_scrape.as_deref().unwrap_or_default(),
        _ => {
            let detail = "`sort` must be name, state, job, project, address or last_scrape";
            return Err(Problem::bad_query(detail));
        }
    };
    items.sort_by(|a, b| {
        let order =
            key(a).cmp(key(b)).then_with(|| (&a.name, &a.address).cmp(&(&b.name, &b.address)));
        if reverse { order.reverse() } else { order }
    });
    Ok(())
}
