//! `/api/v1/observed/targets`: what is declared, joined with what a healthy Prometheus sees.

use axum::extract::State;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, HashMap},
    convert::Infallible,
    sync::Arc,
};
use watchkeep_access::Policy;
use watchkeep_discovery::SOURCE_LABEL;
use watchkeep_health::targets::{ObservedScrapes, longer, see};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    spec::{self, RoleName},
};
use watchkeep_scope::Projects;
use watchkeep_web::{
    AppState,
    cache::{FRESH, TimedCache},
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Query, ScopedDeps},
    list::{self, Page, Scope},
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
    /// Its project.
    pub project: String,
    /// The other system that said that it is there; none = somebody declared it.
    pub source: Option<String>,
    /// `up`, `down`, or `unknown` while no Prometheus has scraped it.
    pub state: String,
    /// All labels of its series, dimensions included.
    pub labels: Labels,
    /// RFC 3339.
    pub last_scrape: Option<String>,
    /// How long the last scrape took.
    pub scrape_ms: Option<f64>,
    /// Why the last scrape failed, in Prometheus' words.
    pub error: Option<String>,
}

/// A page of targets.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ObservedTargets {
    /// Items, total, facets.
    #[serde(flatten)]
    pub page: Page<ObservedTarget>,
    /// When Prometheus answered; none when none did.
    pub as_of: Option<String>,
    /// Id of the node whose Prometheus answered.
    pub replica: Option<String>,
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct TargetQuery {
    /// Items a page, 1 to 1000.
    limit: Option<String>,
    /// Items to skip.
    offset: Option<String>,
    /// `next` of the page before.
    cursor: Option<String>,
    /// Words that must all occur.
    q: Option<String>,
    /// `name`, `state`, `job`, `project`, `address` or `last_scrape`; `-` turns it around.
    sort: Option<String>,
    /// Comma-separated: `down,unknown`.
    state: Option<String>,
    /// Only this scrape job.
    job: Option<String>,
    /// Only this department.
    department: Option<String>,
    /// Only this project.
    project: Option<String>,
    /// Only projects of this owner.
    owner: Option<String>,
    /// Only this environment.
    environment: Option<String>,
    /// `strong`: as of no earlier than this request.
    consistency: Option<String>,
}

/// The last observation.
pub(crate) type Cache = TimedCache<ObservedScrapes>;

/// Declared targets with their health.
#[utoipa::path(get, path = "/api/v1/observed/targets", tag = "observed", params(TargetQuery),
    responses((status = 200, description = "One item per scraped address", body = ObservedTargets)))]
async fn observed_targets(
    State(front): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<TargetQuery>,
) -> Result<axum::Json<ObservedTargets>, Problem> {
    let window =
        list::window(query.limit.as_deref(), query.offset.as_deref().or(query.cursor.as_deref()))?;
    let observation = observe(&front, &deps).await;
    let (as_of, replica) = (observation.as_of, observation.replica);
    let page = off_runtime(move || page(&deps, &observation, &query, window)).await??;
    Ok(axum::Json(ObservedTargets {
        page,
        as_of: as_of.map(|at| at.to_string()),
        replica: replica.map(|node| node.to_string()),
    }))
}

fn page(
    deps: &Deps,
    observation: &ObservedScrapes,
    query: &TargetQuery,
    window: (usize, usize),
) -> Result<Page<ObservedTarget>, Problem> {
    let all = join(&deps.state(), observation, &deps.seen, query);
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

/// What Prometheus sees, asked at most once a second; less often on a large site.
pub(super) async fn observe(front: &AppState, deps: &Deps) -> Arc<ObservedScrapes> {
    let state = deps.whole();
    let fetched = async { Ok::<_, Infallible>(see(&deps.replicas(), &state).await) };
    let Ok(observation) = front.cache::<Cache>().get_for(FRESH + longer(&state), fetched).await;
    observation
}

fn join(
    state: &DeclaredState,
    observation: &ObservedScrapes,
    projects: &Projects,
    query: &TargetQuery,
) -> Vec<ObservedTarget> {
    let scope = Scope {
        department: query.department.clone(),
        project: query.project.clone(),
        owner: query.owner.clone(),
        environment: query.environment.clone(),
    };
    let mut items = Vec::new();
    let mut of_project: HashMap<String, Labels> = HashMap::new();
    for object in state.of(Kind::Target) {
        let Ok(target) = object.spec_as::<spec::Target>() else { continue };
        let dimensions = of_project
            .entry(target.project.clone())
            .or_insert_with(|| state.project_labels(&target.project));
        if !scope.holds(dimensions) {
            continue;
        }
        for address in &target.targets {
            let source = object.labels.get(SOURCE_LABEL).cloned();
            let item =
                item(object.name.as_str(), &target, address, dimensions, (observation, projects));
            let item = ObservedTarget { source, ..item };
            let labels = item.labels.values().map(String::as_str);
            let source = item.source.as_deref().unwrap_or_default();
            let texts = [item.name.as_str(), address.as_str(), &item.job, &item.project, source];
            if list::matches_words(query.q.as_deref(), texts.into_iter().chain(labels)) {
                items.push(item);
            }
        }
    }
    items
}

fn item(
    name: &str,
    target: &spec::Target,
    address: &str,
    dimensions: &Labels,
    (observation, projects): (&ObservedScrapes, &Projects),
) -> ObservedTarget {
    let mut declared = dimensions.clone();
    declared.extend(target.labels.clone());
    let seen = observation.find(&target.job, address, || declared.clone());
    // Of the same job and address, and another project's.
    let seen = seen.filter(|seen| projects.holds_labels(&seen.labels));
    let state = seen.map_or("unknown", |seen| seen.health.as_str());
    ObservedTarget {
        name: name.into(),
        address: address.into(),
        job: target.job.clone(),
        project: target.project.clone(),
        source: None,
        state: state.into(),
        labels: seen.map_or(declared, |seen| seen.labels.clone()),
        last_scrape: seen.and_then(|seen| seen.last_scrape.clone()),
        scrape_ms: seen.and_then(|seen| seen.scrape_ms),
        error: seen.and_then(|seen| seen.error.clone()),
    }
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
