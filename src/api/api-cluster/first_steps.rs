//! `/api/v1/first-steps`: the setup checklist of a new cluster.
//!
//! Most items follow from the declared state. The others are facts that no object holds. They have rows of their own,
//! so that applying an old file does not undo them.

use axum::extract::State;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::recipients::lacks_addresses;
use watchkeep_backup::schedule::BACKED_UP_ROW;
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    monitor,
    spec::{RoleName, Settings, User},
};
use watchkeep_render::routing::{self, Branch};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

// Rows of `Space::Cluster` with the time of the event. Older binaries ignore them.
const CLOSED: &str = "first_steps/closed";
const ARRIVED: &str = "first_steps/arrived";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let admin = Policy::Role(RoleName::Admin);
    router.add(admin, routes!(first_steps)).add(admin, routes!(take_first_step))
}

/// The setup checklist of a new cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct FirstSteps {
    /// Something is left, and nobody has closed the list.
    open: bool,
    /// The site has a name.
    named: bool,
    /// Machines are monitored besides those of the cluster.
    monitored: bool,
    /// A receiver that is notified of alerts; none while the alerts of some monitor reach nobody.
    receiver: Option<String>,
    /// Somebody has confirmed that a message arrived.
    arrived: bool,
    /// There is a second administrator, or a backup.
    spare: bool,
    /// Alerts go to the site's own Alertmanager: receivers are notified of what that sends them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    elsewhere: bool,
}

impl FirstSteps {
    fn of(state: &AppState, deps: &Deps) -> Result<Self, Problem> {
        let declared = deps.unconfined_state();
        let exists = |row: &str| -> Result<bool, Problem> {
            Ok(deps.store.row(Space::Cluster, row.as_bytes())?.is_some())
        };
        let settings = declared.settings();
        let tree =
            routing::tree(&declared).map_err(|error| Problem::internal(error.to_string()))?;
        let steps = Self {
            open: false,
            named: !settings.site.trim().is_empty(),
            monitored: [Kind::Host, Kind::Target]
                .iter()
                .any(|kind| declared.of(*kind).next().is_some()),
            receiver: first_receiver(&declared, &tree)
                .filter(|_| routes_all(&declared, &tree))
                .map(str::to_owned),
            arrived: exists(ARRIVED)?,
            spare: has_other_admin(&declared, settings) || exists(BACKED_UP_ROW)?,
            elsewhere: state.settings().own_alertmanager,
        };
        let Self { named, monitored, arrived, spare, .. } = steps;
        let is_done = named && monitored && steps.receiver.is_some() && arrived && spare;
        Ok(Self { open: !is_done && !exists(CLOSED)?, ..steps })
    }
}

fn first_receiver<'a>(state: &DeclaredState, branch: &'a Branch) -> Option<&'a str> {
    let own = branch.receiver.as_deref().filter(|it| !lacks_addresses(state, it));
    own.or_else(|| branch.children.iter().find_map(|it| first_receiver(state, it)))
}

/// Whether a critical alert about each monitor can reach a receiver.
fn routes_all(state: &DeclaredState, tree: &Branch) -> bool {
    let Ok(matching) = routing::Matching::of(tree) else { return false };
    let is_usable = |receiver: &str| !lacks_addresses(state, receiver);
    let is_routed = |monitor: &monitor::Monitor| {
        let mut labels = monitor.labels.clone();
        labels.insert("severity".to_owned(), "critical".to_owned());
        matching.possible_receivers(&labels, &|name| name == "alertname").into_iter().any(is_usable)
    };
    // The default receiver takes whatever is left.
    tree.receiver.as_deref().is_some_and(is_usable) || monitor::all(state).iter().all(is_routed)
}

/// Whether there is still an administrator if one's password is lost.
fn has_other_admin(state: &DeclaredState, settings: &Settings) -> bool {
    let accounts = state.specs::<User>();
    let is_admin = |it: &&User| {
        !it.disabled && it.scope.is_empty() && it.role.built_in() == Some(RoleName::Admin)
    };
    let oidc = settings.sign_in.oidc.iter().flat_map(|it| &it.grants);
    let mut groups = oidc.chain(settings.sign_in.ldap.iter().flat_map(|it| &it.grants));
    accounts.filter(is_admin).count() > 1
        || groups.any(|it| it.scope.is_empty() && it.role.built_in() == Some(RoleName::Admin))
}

fn fact(row: &'static str) -> Change {
    let when = now().to_string().into_bytes();
    Change::PutRow(Space::Cluster, Bytes::from_static(row.as_bytes()), when.into())
}

/// What a new cluster still needs, for the checklist of the portal.
#[utoipa::path(get, path = "/api/v1/first-steps", tag = "cluster",
    responses((status = 200, description = "What is done", body = FirstSteps)))]
async fn first_steps(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<FirstSteps>, Problem> {
    FirstSteps::of(&state, &deps).map(axum::Json)
}

/// Facts for the checklist; those that are omitted stay as they are.
#[derive(Debug, Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct FirstStep {
    /// A message has arrived.
    arrived: Option<bool>,
    /// Nobody needs the list any more.
    closed: Option<bool>,
}

/// Confirm that a message has arrived, or close the list for everybody.
#[utoipa::path(post, path = "/api/v1/first-steps", tag = "cluster", request_body = FirstStep,
    responses((status = 200, description = "What is done now", body = FirstSteps)))]
async fn take_first_step(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(step): Json<FirstStep>,
) -> Result<axum::Json<FirstSteps>, Problem> {
    let facts = [(step.arrived, ARRIVED), (step.closed, CLOSED)].into_iter();
    let change = |(value, row): (Option<bool>, &'static str)| match value? {
        true => Some(fact(row)),
        false => Some(Change::DeleteRow(Space::Cluster, Bytes::from_static(row.as_bytes()))),
    };
    let changes: Vec<Change> = facts.filter_map(change).collect();
    if !changes.is_empty() {
        deps.write(&identity.actor, "a first step", Vec::new(), changes).await?;
    }
    FirstSteps::of(&state, &deps).map(axum::Json)
}
