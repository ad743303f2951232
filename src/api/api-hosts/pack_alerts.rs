//! Counts the monitors that lack an outage alert, and adds the alerts of packs for monitors that exist already.

use super::packs::{MonitorQuery, find};
use axum::{
    Json,
    extract::State,
    http::request::Parts,
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{
    Expect, Put, Request,
    pack_alerts::{admit_packs, expected},
    packs::OfferedPacks,
};
use watchkeep_base::clock::now;
use watchkeep_health::monitor::{Catalog, Observation, OutageAlert, Rules};
use watchkeep_model::{resource::Declared, spec::RoleName};
use watchkeep_pack::{MonitorType, requests::REQUESTS};
use watchkeep_web::{
    AppState,
    change::{self, Author},
    context::INDEX,
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    extract::{Path, Query, ScopedDeps, flag},
    preferences,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::{
    apply::{self, Applied},
    observation::observe,
};

/// After this time the declarations alone say what a monitor is: `watchkeep status` must not wait for a Prometheus.
const OBSERVATION_TIMEOUT: Duration = Duration::from_secs(3);

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::WriteSome, routes!(add_pack_alerts))
        .add(Policy::Within(RoleName::Viewer), routes!(missing_alerts))
        .add(Policy::WriteSome, routes!(add_missing_alerts))
}

/// The monitors in your scope that no rule reports when they are down. Those with a `never` threshold do not count.
#[derive(Debug, Default, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MissingAlerts {
    /// How many they are.
    pub monitors: usize,
    /// The packs whose alerts would report them.
    pub packs: BTreeSet<String>,
}

/// How many monitors lack an outage alert.
#[utoipa::path(get, path = "/api/v1/missing-alerts", tag = "packs",
    responses((status = 200, description = "Their number", body = MissingAlerts)))]
async fn missing_alerts(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
) -> Result<Json<MissingAlerts>, Problem> {
    count(&state, &deps).await.map(Json)
}

/// Add the alerts of all packs whose monitors lack an outage alert, as one change.
#[utoipa::path(post, path = "/api/v1/missing-alerts", tag = "packs", params(MonitorQuery),
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn add_missing_alerts(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<MonitorQuery>,
    parts: Parts,
) -> Result<Response, Problem> {
    add(&state, &deps, identity, None, &query, &parts).await
}

/// Add the missing rule groups of a pack. In a group that exists, the rules that report an outage are restored. Its
/// monitors that were imported with rules get its other alerts, too.
#[utoipa::path(post, path = "/api/v1/packs/{pack}/alerts", tag = "packs",
    params(("pack" = String, Path, description = "Name of the pack"), MonitorQuery),
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn add_pack_alerts(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Query(query): Query<MonitorQuery>,
    parts: Parts,
) -> Result<Response, Problem> {
    add(&state, &deps, identity, Some(name), &query, &parts).await
}

async fn observation(state: &AppState, deps: &Deps) -> Result<Observation, Problem> {
    if let Ok(observed) =
        tokio::time::timeout(OBSERVATION_TIMEOUT, Box::pin(observe(state, deps))).await
    {
        return observed;
    }
    let declared = deps.unconfined_state();
    let catalog = off_runtime(move || Catalog::cached(&declared)).await?;
    Ok(Observation {
        catalog,
        scrapes: Arc::default(),
        signals: Arc::default(),
        past_signals: Arc::default(),
    })
}

async fn count(state: &AppState, deps: &Deps) -> Result<MissingAlerts, Problem> {
    let observation = observation(state, deps).await?;
    let deps = deps.clone();
    off_runtime(move || {
        // The leader adds the alerts of a first monitor in a moment.
        let rules = Rules::of(Arc::new(expected(&deps.store, &deps.unconfined_state())?));
        let mut missing = MissingAlerts::default();
        for status in observation.statuses(None, now()) {
            if deps.visible.holds(status.entry.monitor.project())
                && rules.outage_alert(&status) == OutageAlert::Missing
            {
                missing.monitors += 1;
                missing.packs.extend(rules.offered_pack(&status).map(|it| it.name.to_string()));
            }
        }
        Ok(missing)
    })
    .await?
}

/// The imported rule groups, without the jobs of a pack's monitors in `replaces_packs`.
async fn admitting(state: &AppState, deps: &Deps, pack: String) -> Result<Vec<Declared>, Problem> {
    let observation = observation(state, deps).await?;
    let visible = deps.state();
    off_runtime(move || {
        let statuses = observation.statuses(None, now());
        let own = statuses.iter().filter(|it| match pack.as_str() {
            REQUESTS => it.monitor_type() == MonitorType::Application,
            name => it.pack.is_some_and(|it| it.name.as_str() == name),
        });
        admit_packs(&visible, own.map(|it| &it.entry.monitor.labels))
    })
    .await
}

/// Without a `pack`, those that are missing.
async fn add(
    state: &AppState,
    deps: &Deps,
    identity: Identity,
    pack: Option<String>,
    query: &MonitorQuery,
    parts: &Parts,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let author = Author::of(identity, parts)?;
    let language = preferences::language(deps, &author.identity, &parts.headers, query.language);
    if !dry_run {
        deps.store.barrier(WRITE_DEADLINE).await?;
    }
    let declared = deps.unconfined_state();
    let mut objects = Vec::new();
    let names = match pack {
        Some(name) => {
            objects = admitting(state, deps, name.clone()).await?;
            vec![name]
        }
        None => Vec::from_iter(count(state, deps).await?.packs),
    };
    let offered = OfferedPacks::read(&deps.store)?;
    for name in &names {
        let missing = find(&offered, name)?.missing_alerts(&declared, language);
        objects.extend(missing.map_err(|error| Problem::internal(error.to_string()))?);
    }
    let put = |object: Declared| {
        let stored = declared.get(object.kind, object.name.as_str());
        let expect = stored.map_or(Expect::Any, |it| Expect::Revision(it.revision));
        Put { expect, ..Put::new(object) }
    };
    let puts = objects.into_iter().map(put).collect();
    let request =
        Request { puts, ..author.request(&format!("adds the alerts of {}", names.join(", "))) };
    let outcome = match dry_run {
        true => change::dry_run(deps, &author, request).await?,
        false => change::submit(deps, &author, request).await?,
    };
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = Json(apply::applied(deps, dry_run, index.clone(), outcome).await?);
    Ok((index.map(|index| [(INDEX, index)]), applied).into_response())
}
