//! `/api/v1/observed/regions`: the other clusters that this one polls as their centre, as this node sees them.

use super::status::FaultLine;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_api_alerts::{alerts::Alert, receipts::Receipt};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, cluster::DeclaredState, spec::Region};
use watchkeep_region::{self as region, Lost, RegionObservation, RegionObstacle, SyncResult};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps},
    open::Open,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Read(Kind::Region), routes!(observed_regions))
        .add(Policy::Read(Kind::Region), routes!(observed_region))
}

/// Whether a region responds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum RegionState {
    Reachable,
    /// It does not respond, so its figures are old.
    Lost,
    /// It has not been polled yet.
    Unknown,
}

/// Another cluster as this node sees it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ObservedRegion {
    /// Name of the `region`.
    pub name: String,
    /// The display name; may be empty.
    pub title: String,
    /// Address of its own portal.
    pub url: String,
    #[schema(value_type = RegionState)]
    pub state: Open<RegionState>,
    /// Why it does not respond, if it is lost.
    pub lost: Option<RegionLost>,
    /// Its last figures; none if it has never responded to this node.
    pub last: Option<RegionFigures>,
    /// The distribution of rules and dashboards to it; none if there are none for it.
    pub handed: Option<RegionHanded>,
    /// Why it is missing from queries over all regions.
    #[schema(value_type = Option<RegionObstacle>)]
    pub obstacle: Option<Open<RegionObstacle>>,
}

/// The result of sending rules and dashboards to a region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RegionHanded {
    /// Since when this result holds, RFC 3339.
    pub since: String,
    /// The number of objects for the region.
    pub n_objects: usize,
    /// What the region keeps unchanged, since its own users have declared or changed it.
    pub stays: Vec<String>,
    /// Why it accepted nothing; empty on success.
    pub trouble: String,
}

/// A region that does not respond.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RegionLost {
    /// RFC 3339.
    pub since: String,
    /// `secret`, `token`, `role`, `inside`, `name`, `certificate`, `late`, `silent` or `broken`.
    pub meaning: String,
    /// An explanation, with what to do.
    pub text: String,
    /// The error, and the address at which it occurred.
    pub said: String,
}

/// The figures that a region reports.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RegionFigures {
    /// The time of the report, RFC 3339.
    pub at: String,
    /// Its age in seconds.
    pub age_seconds: u64,
    /// The name of the region's cluster.
    pub cluster: String,
    /// Whether it has a quorum.
    pub quorum: bool,
    pub nodes: Vec<RegionNode>,
    /// The number of its faults.
    pub n_faults: usize,
    /// Its firing alerts; none if it cannot tell.
    pub alerts: Option<RegionAlerts>,
}

/// A node of a region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RegionNode {
    /// The display name.
    pub name: String,
    /// `ready`, `degraded`, `silent` or `gone`.
    #[schema(value_type = String)]
    pub state: Open<crate::status::NodeState>,
    /// The version of its binary.
    pub version: String,
}

/// Alerts that fire in a region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RegionAlerts {
    pub total: usize,
    /// The counts by severity.
    pub severities: BTreeMap<String, usize>,
}

/// A region with its worst alerts and newest receipts.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct RegionDetail {
    /// As in the list.
    #[serde(flatten)]
    region: ObservedRegion,
    /// Its firing alerts, the most severe first; at most 100.
    alerts: Vec<Alert>,
    /// Newest first; at most 100.
    receipts: Vec<Receipt>,
}

/// The regions, with their states and their last figures.
#[utoipa::path(get, path = "/api/v1/observed/regions", tag = "observed",
    responses((status = 200, description = "By name", body = Vec<ObservedRegion>)))]
async fn observed_regions(ScopedDeps(deps): ScopedDeps) -> axum::Json<Vec<ObservedRegion>> {
    let state = deps.unconfined_state();
    let seen = deps.regions.observations();
    let names = state.of(Kind::Region).map(|region| region.name.as_str());
    let regions = names.filter_map(|name| observed(&deps, &state, name, seen.get(name)));
    axum::Json(regions.collect())
}

/// One region, with its alerts and receipts.
#[utoipa::path(get, path = "/api/v1/observed/regions/{name}", tag = "observed",
    params(("name" = String, Path, description = "Name of the region")),
    responses((status = 200, description = "As this node sees it", body = RegionDetail)))]
async fn observed_region(
    ScopedDeps(deps): ScopedDeps,
    Path(name): Path<String>,
) -> Result<axum::Json<RegionDetail>, Problem> {
    let seen = deps.regions.observations().remove(&name);
    let region = observed(&deps, &deps.unconfined_state(), &name, seen.as_ref());
    let region = region.ok_or_else(|| Problem::missing(format!("region {name}")))?;
    let figures = seen.and_then(|seen| seen.last_status).map(|(_, figures)| figures);
    let alerts = figures.as_ref().and_then(|figures| figures.alerts.as_ref());
    Ok(axum::Json(RegionDetail {
        region,
        alerts: alerts.map(|alerts| readable(&alerts.worst)).unwrap_or_default(),
        receipts: figures.map(|figures| readable(&figures.receipts)).unwrap_or_default(),
    }))
}

/// The items that this release can parse; the region may run another one.
fn readable<T: DeserializeOwned>(items: &[Value]) -> Vec<T> {
    items.iter().filter_map(|item| T::deserialize(item).ok()).collect()
}

fn observed(
    deps: &Deps,
    state: &DeclaredState,
    name: &str,
    seen: Option<&RegionObservation>,
) -> Option<ObservedRegion> {
    let region: &Region = state.spec(name)?;
    let lost = seen.and_then(|seen| seen.lost.as_ref());
    let last = seen.and_then(|seen| seen.last_status.as_ref());
    Some(ObservedRegion {
        name: name.to_owned(),
        title: region.title.clone(),
        url: deps.regions.portal(name, region),
        state: match (lost, last) {
            (Some(_), _) => RegionState::Lost,
            (None, Some(_)) => RegionState::Reachable,
            (None, None) => RegionState::Unknown,
        }
        .into(),
        lost: lost.map(Into::into),
        last: last.map(|(at, figures)| RegionFigures {
            at: at.to_string(),
            age_seconds: now().since(*at) / 1000,
            cluster: figures.cluster.clone(),
            quorum: figures.quorum,
            nodes: figures.nodes.iter().map(Into::into).collect(),
            n_faults: figures.n_faults,
            alerts: figures.alerts.as_ref().map(|alerts| RegionAlerts {
                total: alerts.total,
                severities: alerts.severities.clone(),
            }),
        }),
        handed: deps.regions.sync_result(name).map(Into::into),
        obstacle: seen.and_then(RegionObservation::obstacle).map(Open::from),
    })
}

impl From<SyncResult> for RegionHanded {
    fn from(result: SyncResult) -> Self {
        let SyncResult { since, n_objects, preserved: stays, error: trouble } = result;
        Self { since: since.to_string(), n_objects, stays, trouble }
    }
}

impl From<&Lost> for RegionLost {
    fn from(lost: &Lost) -> Self {
        Self {
            since: lost.since.to_string(),
            meaning: lost.error.kind.as_str().to_owned(),
            text: lost.error.kind.advice().to_owned(),
            said: lost.error.detail.clone(),
        }
    }
}

impl From<&region::Node> for RegionNode {
    fn from(node: &region::Node) -> Self {
        Self {
            name: node.name.clone(),
            state: Open::named(&node.state),
            version: node.version.clone(),
        }
    }
}

/// Regions that this node cannot query, or that lack rules or dashboards.
pub(super) fn faults(deps: &Deps) -> impl Iterator<Item = FaultLine> {
    deps.regions.observations().into_iter().filter_map(|(name, seen)| {
        let (code, message, since) = if let Some(lost) = seen.lost {
            (region::CODE, format!("cannot be queried: {}", lost.error), lost.since)
        } else {
            let handed = deps.regions.sync_result(&name).filter(|it| !it.error.is_empty())?;
            ("WK-3051", format!("lacks rules or dashboards: {}", handed.error), handed.since)
        };
        Some(FaultLine {
            node: None,
            code: code.to_owned(),
            object: format!("region/{name}"),
            message: format!("region {name} {message}"),
            since: since.to_string(),
        })
    })
}
