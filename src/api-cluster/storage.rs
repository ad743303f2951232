//! `/api/v1/storage`: where series are kept for years, and how far they got there.

mod blocks;
mod import;
mod local;
mod reports;

use super::program::{self, PATIENCE};
use crate::bucket::{self, StorageStep};
use blocks::StorageBlocks;
use bytes::Bytes;
use futures_util::{StreamExt as _, future::join_all};
use reports::{StorageCompact, StorageNode, StorageReader, StorageUploads};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::check_storage;
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    shard::Shard,
    spec::{RoleName, StoragePlace, StorageSettings},
};
use watchkeep_render::{self as render, garage, thanos};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// One that has halted goes on with writing of other things.
const LINES: usize = 5000;
/// Within which a program has said how its last try went: each tries at least every five minutes.
const LAST_LINES: usize = 500;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Viewer), routes!(storage))
        .add(Policy::Role(RoleName::Admin), routes!(check_storage_place))
        .add_all(&[import::routes])
}

/// Long-term storage as Thanos' programs see it.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct StorageState {
    /// `s3`, `directory` or `site`; none = no place is declared, and only `local_only` has entries.
    #[serde(rename = "type")]
    kind: Option<&'static str>,
    /// Where it is, for people.
    place: String,
    /// What each Prometheus has brought there.
    uploads: Vec<StorageUploads>,
    /// Who answers from there.
    stores: Vec<StorageReader>,
    /// Who keeps order there; none = nobody at the moment.
    compact: Option<StorageCompact>,
    /// What is wrong with the blocks there; none = no Store tells.
    blocks: Option<StorageBlocks>,
    /// The nodes that keep it themselves; only for `site`.
    nodes: Vec<StorageNode>,
    /// What each Prometheus has that is not in long-term storage; without that, all of its blocks.
    local_only: Vec<local::LocalOnlyBlocks>,
}

/// Where series are kept for years: what was uploaded, who reads it, and whether old blocks are merged and
/// deleted. Counts are since each program started.
#[utoipa::path(get, path = "/api/v1/storage", tag = "cluster",
    responses((status = 200, description = "As its programs say", body = StorageState)))]
async fn storage(ScopedDeps(deps): ScopedDeps, identity: Identity) -> axum::Json<StorageState> {
    let declared = declared(&deps.unconfined_state());
    let (kind, place) = match &declared {
        None => (None, String::new()),
        Some(StoragePlace::Directory(place)) => (Some("directory"), place.directory.clone()),
        Some(StoragePlace::S3(place)) => {
            let parts = [&place.endpoint, &place.bucket, &place.prefix].map(String::as_str);
            (Some("s3"), parts.join("/").trim_end_matches('/').to_owned())
        }
        Some(StoragePlace::Site(place)) => {
            (Some("site"), format!("Garage ({} GiB)", place.size_gib))
        }
    };
    let mut state = StorageState {
        kind,
        place,
        uploads: Vec::new(),
        stores: Vec::new(),
        compact: None,
        blocks: None,
        nodes: Vec::new(),
        local_only: local::only(&deps).await,
    };
    if kind.is_some() {
        // What went wrong may repeat a log, which operators read.
        let reads_logs = identity.access.within(RoleName::Operator).is_all();
        let nodes = async {
            match &declared {
                Some(StoragePlace::Site(_)) => keeping(&deps).await,
                _ => Vec::new(),
            }
        };
        let nodes = tokio::join!(look(&deps, &mut state, reads_logs), nodes).1;
        state.nodes = nodes;
    }
    axum::Json(state)
}

fn declared(state: &DeclaredState) -> Option<StoragePlace> {
    let settings = render::settings(state).ok()?;
    settings.storage.map(|StorageSettings { place, .. }| place)
}

/// A program on a node.
struct Program<'a> {
    deps: &'a Deps,
    node: NodeId,
    /// Of the node.
    shown: String,
    name: String,
    reads_logs: bool,
}

async fn look(deps: &Deps, state: &mut StorageState, reads_logs: bool) {
    let (nodes, whole) = (deps.cluster.nodes(), deps.unconfined_state());
    let programs = |is_one: fn(&str) -> bool| {
        let mut programs = Vec::new();
        for node in &nodes {
            let id = node.status.id;
            let Some(member) = whole.members.get(&id) else { continue };
            for it in node.status.components.iter().filter(|it| is_one(&it.name)) {
                let (shown, name) = (member.name.clone(), it.name.clone());
                programs.push(Program { deps, node: id, shown, name, reads_logs });
            }
        }
        programs.sort_by(|a, b| (&a.shown, &a.name).cmp(&(&b.shown, &b.name)));
        programs
    };
    let sidecars = programs(|name| Shard::any().any(|shard| shard.sidecar() == name));
    let stores = programs(|name| name == thanos::STORE);
    let compact = programs(|name| name == thanos::COMPACT);
    let (uploads, stores, compact, blocks) = tokio::join!(
        join_all(sidecars.iter().map(Program::uploads)),
        join_all(stores.iter().map(Program::reads)),
        join_all(compact.iter().map(Program::compacts)),
        blocks_by(&stores),
    );
    (state.uploads, state.stores, state.blocks) = (uploads, stores, blocks);
    // A node that is gone may still be said to run it.
    state.compact = compact.into_iter().min_by_key(|it| it.is_silent);
}

/// What the first Store that tells knows of blocks: all read the same ones. That of this node is near.
async fn blocks_by(stores: &[Program<'_>]) -> Option<StorageBlocks> {
    let (near, far): (Vec<_>, Vec<_>) = stores.iter().partition(|it| it.node == it.deps.node);
    for store in near.into_iter().chain(far) {
        let answer = store.ask(blocks::PATH).await;
        let whole = store.deps.unconfined_state();
        let cluster = &whole.meta.cluster_id;
        let known = answer.ok().and_then(|answer| StorageBlocks::read(&answer, cluster));
        if known.is_some() {
            return known;
        }
    }
    None
}

/// What the Garage of each member says, in the order of their names.
async fn keeping(deps: &Deps) -> Vec<StorageNode> {
    let (nodes, whole) = (deps.cluster.nodes(), deps.unconfined_state());
    let runs = |id: NodeId| {
        let seen = nodes.iter().find(|node| node.status.id == id);
        seen.is_some_and(|node| node.status.components.iter().any(|it| it.name == garage::NAME))
    };
    let asked = whole.members.values().map(|member| async move {
        let (shown, name) = (member.name.clone(), garage::NAME.to_owned());
        let program = Program { deps, node: member.id, shown, name, reads_logs: false };
        let said = if runs(member.id) { Some(program.metrics().await) } else { None };
        StorageNode::new(&program.shown, member.id, said)
    });
    let mut keeping = join_all(asked).await;
    keeping.sort_by(|a, b| a.node.cmp(&b.node));
    keeping
}

impl Program<'_> {
    async fn uploads(&self) -> StorageUploads {
        let metrics = self.metrics().await;
        let mut told = StorageUploads::new(&self.shown, &self.name, metrics);
        if told.has_failed && told.error.is_empty() {
            let log = self.log(LAST_LINES).await;
            told.error = self.shared(reports::recent_error(&log, watchkeep_base::clock::now()));
        }
        told
    }

    async fn reads(&self) -> StorageReader {
        let mut told = StorageReader::new(&self.shown, self.metrics().await);
        if told.has_failed && told.error.is_empty() {
            told.error = self.shared(reports::unread_by(&self.log(LAST_LINES).await));
        }
        told
    }

    async fn compacts(&self) -> StorageCompact {
        let mut told = StorageCompact::new(&self.shown, self.metrics().await);
        if told.halted {
            told.error = self.shared(reports::halted_by(&self.log(LINES).await));
        } else if told.has_failed && !told.is_silent {
            told.error = self.shared(reports::held_up_by(&self.log(LAST_LINES).await));
        }
        told
    }

    async fn metrics(&self) -> Result<String, String> {
        let metrics = self.ask("/metrics").await?;
        Ok(String::from_utf8_lossy(&metrics).into_owned())
    }

    async fn ask(&self, path: &str) -> Result<Bytes, String> {
        program::ask(self.deps, self.node, &self.name, path).await
    }

    /// What its log says is wrong, as far as whoever asks may know: that it fails is for everybody.
    fn shared(&self, error: Option<String>) -> String {
        match error {
            Some(_) if !self.reads_logs => "it fails; operators see why".to_owned(),
            error => error.unwrap_or_default(),
        }
    }

    /// The end of its log.
    async fn log(&self, lines: usize) -> String {
        let read = async {
            let mut text = Vec::new();
            if let Ok(mut log) = self.deps.cluster.log(self.node, &self.name, lines, false).await {
                while let Some(Ok(part)) = log.next().await {
                    text.extend_from_slice(&part);
                }
            }
            text
        };
        let text = timeout(PATIENCE, read).await.unwrap_or_default();
        String::from_utf8_lossy(&text).into_owned()
    }
}

/// What is to be tried.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StorageTestRequest {
    /// None = the declared one.
    #[serde(default)]
    place: Option<StoragePlace>,
}

/// How a place did.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct StorageChecked {
    /// In the order in which they were tried; what follows a bad one is left out, but for deleting.
    steps: Vec<StorageStep>,
}

/// Try a place for series, declared or not: this node writes a small object there, reads it, finds it in a
/// list and deletes it.
#[utoipa::path(post, path = "/api/v1/storage/check", tag = "cluster",
    request_body(content = serde_json::Value,
        description = "`place` as in `storage` of the settings; without it the declared one is tried"),
    responses((status = 200, description = "How it went", body = StorageChecked)))]
async fn check_storage_place(
    ScopedDeps(deps): ScopedDeps,
    Json(StorageTestRequest { place }): Json<StorageTestRequest>,
) -> Result<axum::Json<StorageChecked>, Problem> {
    let place = place.or_else(|| declared(&deps.unconfined_state()));
    let place = place.ok_or_else(|| Problem::missing("place for series in the settings"))?;
    let errors = check_storage(&place);
    if !errors.is_empty() {
        return Err(watchkeep_web::change::refused(&errors));
    }
    Ok(axum::Json(StorageChecked { steps: bucket::attempt(&deps, &place).await }))
}
