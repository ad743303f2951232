//! The list of monitors, and one of them.

use super::{
    behind::Behind,
    figures::Figures,
    observe,
    order::Order,
    response::{self, Monitor, Monitors},
    visible,
};
use axum::{Json, extract::State};
use http::HeaderMap;
use std::{
    cmp::Ordering,
    collections::{BTreeMap, HashSet},
};
use watchkeep_access::Policy;
use watchkeep_api_alerts::alerts;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::Status;
use watchkeep_model::spec::RoleName;
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    language,
    list::{self, Page, Scope},
    router::GuardedRouter,
    routes,
};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(list_monitors))
        .add(Policy::Within(RoleName::Viewer), routes!(get_monitor))
}

watchkeep_web::list_query! {
    struct MonitorQuery {
        /// Words that must all occur in the title, the name, the address or the labels; or an id.
        q: Option<String>,
        /// `state` (worst first, the default), `name`, `type`, `project`, `uptime`, `cpu`, `memory` or `disk`; `-` reverses
        /// it. Monitors without the value come last.
        sort: Option<String>,
        /// Comma-separated: `down,degraded`.
        state: Option<String>,
        /// Comma-separated: `machine,website`.
        #[serde(rename = "type")]
        monitor_type: Option<String>,
        /// Leaves out the monitors behind a parent that is down; the facets still count them.
        fold: bool,
        /// Only the monitors that are behind the one with this id.
        behind: Option<String>,
        /// Only the monitors that this object declares: `target/shop`.
        source: Option<String>,
    }
}

/// Everything that is watched, with its state and the reason.
#[utoipa::path(get, path = "/api/v1/monitors", tag = "observed", params(MonitorQuery),
    responses((status = 200, description = "One item per monitor", body = Monitors)))]
async fn list_monitors(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Query(query): Query<MonitorQuery>,
) -> Result<Json<Monitors>, Problem> {
    let window = query.window()?;
    let order = Order::parse(query.sort.as_deref())?;
    let strong = query.consistency.as_deref() == Some("strong");
    let (observation, alerts) =
        tokio::join!(observe(&state, &deps), alerts::all_alerts(&state, &deps, strong));
    let observation = observation?;
    let alerts = alerts.ok();
    let scope = query.scope();
    let alerts = alerts.as_ref().map(|all| &all.alerts[..]);
    let statuses = visible(&deps, &scope, observation.statuses(alerts, now()));
    let behind = Behind::among(&statuses, &deps.unconfined_state());
    let (statuses, facets) = filter(statuses, &behind, &query);
    let figures = match observation.scrapes.as_of.and(order.measure()) {
        Some(measure) => {
            Some(Figures::load((&state, &deps), &observation, &statuses, measure).await?)
        }
        None => None,
    };
    let statuses = order.sorted(statuses, figures.as_deref(), window.0.saturating_add(window.1));
    let Page { items: listed, total, next, .. } = Page::cut(statuses, window);
    let known = (alerts.unwrap_or_default(), &behind);
    let language = language::of_response(&headers);
    let mut items = response::monitors(&deps, &observation, &listed, known, language).await;
    // The page's own figures are newer, and could contradict its order.
    if let Some(figures) = figures {
        for (item, status) in items.iter_mut().zip(&listed) {
            item.set_figure(figures.of(&status.entry.monitor));
        }
    }
    let as_of = observation.scrapes.as_of.map(|at| at.to_string());
    Ok(Json(Monitors { page: Page { items, total, next, facets }, as_of }))
}

/// One monitor.
#[utoipa::path(get, path = "/api/v1/monitors/{id}", tag = "observed",
    params(("id" = String, Path, description = "Its `id` in the list")),
    responses((status = 200, description = "The monitor", body = Monitor)))]
async fn get_monitor(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<Json<Monitor>, Problem> {
    let (observation, alerts) =
        tokio::join!(observe(&state, &deps), alerts::all_alerts(&state, &deps, false));
    let observation = observation?;
    let alerts = alerts.ok();
    let alerts = alerts.as_ref().map(|all| &all.alerts[..]);
    let mut statuses = visible(&deps, &Scope::default(), observation.statuses(alerts, now()));
    let behind = Behind::among(&statuses, &deps.unconfined_state());
    statuses.retain(|status| status.entry.monitor.id == id);
    let known = (alerts.unwrap_or_default(), &behind);
    let language = language::of_response(&headers);
    let mut found = response::monitors(&deps, &observation, &statuses, known, language).await;
    found.pop().map(Json).ok_or_else(|| Problem::missing(format!("monitor {id}")))
}

type Facets = BTreeMap<String, BTreeMap<String, usize>>;

fn filter<'o>(
    mut all: Vec<Status<'o>>,
    behind: &Behind<'_>,
    query: &MonitorQuery,
) -> (Vec<Status<'o>>, Facets) {
    all.retain(|status| {
        let monitor = &status.entry.monitor;
        let texts = [&monitor.title, &monitor.name, &monitor.address]
            .into_iter()
            .chain(status.labels().values());
        query.source.as_ref().is_none_or(|it| *it == monitor.source.to_string())
            && (query.q.as_ref() == Some(&monitor.id)
                || list::matches_words(query.q.as_deref(), texts.map(String::as_str)))
    });
    let is_among = |wanted: Option<&str>, value: &str| {
        wanted.is_none_or(|wanted| wanted.is_empty() || wanted.split(',').any(|it| it == value))
    };
    let mut states = BTreeMap::new();
    let mut types = BTreeMap::new();
    all.retain(|status| {
        let state = status.state().as_str();
        let monitor_type = status.monitor_type().as_str();
        let in_state = is_among(query.state.as_deref(), state);
        let of_type = is_among(query.monitor_type.as_deref(), monitor_type);
        *states.entry(state).or_default() += usize::from(of_type);
        *types.entry(monitor_type).or_default() += usize::from(in_state);
        in_state && of_type
    });
    let parent = |status: &Status<'_>| behind.parent(&status.entry.monitor.id).map(|it| &it.id);
    if query.behind.is_some() {
        all.retain(|status| parent(status) == query.behind.as_ref());
    } else if query.fold {
        // A search or filter may have left out the parent.
        let listed: HashSet<&String> = all.iter().map(|status| &status.entry.monitor.id).collect();
        all.retain(|status| parent(status).is_none_or(|id| !listed.contains(id)));
    }
    let facet = |counts: BTreeMap<&str, usize>| {
        let counts = counts.into_iter().filter(|(_, count)| *count > 0);
        counts.map(|(value, count)| (value.to_owned(), count)).collect()
    };
    let facets = [("state".to_owned(), facet(states)), ("type".to_owned(), facet(types))].into();
    (all, facets)
}

/// `web-2` comes before `Web-10`.
pub(super) fn natural(a: &str, b: &str) -> Ordering {
    fn chunks(text: &str) -> impl Iterator<Item = usize> {
        let chunks = text.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
        chunks.flat_map(|chunk| {
            let rank = if chunk[0].is_ascii_digit() { chunk.len() } else { usize::MAX };
            let letters = chunk.iter().map(|it| usize::from(it.to_ascii_lowercase()));
            [rank].into_iter().chain(letters).chain([0])
        })
    }
    chunks(a).cmp(chunks(b))
}
