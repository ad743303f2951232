//! `/api/v1/storage`: the state of long-term storage, and a test of its place.

pub(crate) mod blocks;
pub(crate) mod import;
mod local;
pub(crate) mod reports;

use super::program::{self, TIMEOUT};
use crate::storage_place::{self, StorageStep};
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
    spec::{RoleName, StoragePlace},
};
use watchkeep_render::{garage, thanos};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// Log lines to search for the reason of a halt: a halted Compact goes on logging other things.
const HALT_LINES: usize = 5000;
/// Log lines to search for a program's last attempt; each one tries at least every five minutes.
const LAST_LINES: usize = 500;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Viewer), routes!(storage))
        .add(Policy::Role(RoleName::Admin), routes!(check_storage_place))
        .add_all(&[import::routes])
}

/// Long-term storage as Thanos' programs see it.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageState {
    /// `s3`, `directory` or `site`; none = no place is declared, and only `local_only` has entries.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Its location, for display.
    pub place: String,
    /// What each Prometheus has uploaded.
    pub uploads: Vec<StorageUploads>,
    /// The Stores, which serve queries from it.
    pub stores: Vec<StorageReader>,
    /// Compact; none = it does not run at the moment.
    pub compact: Option<StorageCompact>,
    /// Gaps and overlaps of its blocks; none = no Store reports them.
    pub blocks: Option<StorageBlocks>,
    /// The nodes that hold the data; only for `site`.
    pub nodes: Vec<StorageNode>,
    /// The blocks of each Prometheus that are not in long-term storage; all of them if there is no such storage.
    pub local_only: Vec<local::LocalOnlyBlocks>,
}

/// Long-term storage: what was uploaded, who reads it, and whether old blocks are merged and deleted. Counts are since
/// each program started.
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
        kind: kind.map(str::to_owned),
        place,
        uploads: Vec::new(),
        stores: Vec::new(),
        compact: None,
        blocks: None,
        nodes: Vec::new(),
        local_only: local::only(&deps).await,
    };
    if kind.is_some() {
        // Errors may quote a log, which only operators may read.
        let reads_logs = identity.access.within(RoleName::Operator).is_all();
        let nodes = async {
            match &declared {
                Some(StoragePlace::Site(_)) => garage_nodes(&deps).await,
                _ => Vec::new(),
            }
        };
        let nodes = tokio::join!(add_thanos_reports(&deps, &mut state, reads_logs), nodes).1;
        state.nodes = nodes;
    }
    axum::Json(state)
}

fn declared(state: &DeclaredState) -> Option<StoragePlace> {
    state.settings().storage.as_ref().map(|storage| storage.place.clone())
}

/// A program on a node.
struct Program<'a> {
    deps: &'a Deps,
    node: NodeId,
    node_name: String,
    name: String,
    reads_logs: bool,
}

async fn add_thanos_reports(deps: &Deps, state: &mut StorageState, reads_logs: bool) {
    let nodes = deps.cluster.nodes();
    let declared = deps.unconfined_state();
    let programs = |is_wanted: fn(&str) -> bool| {
        let mut programs = Vec::new();
        for node in &nodes {
            let id = node.status.id;
            let Some(member) = declared.members.get(&id) else { continue };
            for it in node.status.components.iter().filter(|it| is_wanted(&it.name)) {
                let node_name = member.name.clone();
                let name = it.name.clone();
                programs.push(Program { deps, node: id, node_name, name, reads_logs });
            }
        }
        programs.sort_by(|a, b| (&a.node_name, &a.name).cmp(&(&b.node_name, &b.name)));
        programs
    };
    let sidecars = programs(|name| Shard::any().any(|shard| shard.sidecar() == name));
    let stores = programs(|name| name == thanos::STORE);
    let compact = programs(|name| name == thanos::COMPACT);
    let (uploads, stores, compact, blocks) = tokio::join!(
        join_all(sidecars.iter().map(Program::uploads)),
        join_all(stores.iter().map(Program::reader_report)),
        join_all(compact.iter().map(Program::compact_report)),
        blocks_by(&stores),
    );
    (state.uploads, state.stores, state.blocks) = (uploads, stores, blocks);
    // A node that is gone may still be listed as running it.
    state.compact = compact.into_iter().min_by_key(|it| it.is_silent);
}

/// The blocks according to the first Store that responds, since all read the same ones. This node's is tried first.
async fn blocks_by(stores: &[Program<'_>]) -> Option<StorageBlocks> {
    let (near, far): (Vec<_>, Vec<_>) = stores.iter().partition(|it| it.node == it.deps.node);
    for store in near.into_iter().chain(far) {
        let response = store.get(blocks::PATH).await;
        let declared = store.deps.unconfined_state();
        let cluster = &declared.meta.cluster_id;
        let known = response.ok().and_then(|response| StorageBlocks::read(&response, cluster));
        if known.is_some() {
            return known;
        }
    }
    None
}

/// The state of each member's Garage, by node name.
async fn garage_nodes(deps: &Deps) -> Vec<StorageNode> {
    let nodes = deps.cluster.nodes();
    let declared = deps.unconfined_state();
    let runs = |id: NodeId| {
        let seen = nodes.iter().find(|node| node.status.id == id);
        seen.is_some_and(|node| node.status.components.iter().any(|it| it.name == garage::NAME))
    };
    let queries = declared.members.values().map(|member| async move {
        let node_name = member.name.clone();
        let name = garage::NAME.to_owned();
        let program = Program { deps, node: member.id, node_name, name, reads_logs: false };
        let metrics = if runs(member.id) { Some(program.metrics().await) } else { None };
        StorageNode::new(&program.node_name, member.id, metrics)
    });
    let mut garage_nodes = join_all(queries).await;
    garage_nodes.sort_by(|a, b| a.node.cmp(&b.node));
    garage_nodes
}

impl Program<'_> {
    async fn uploads(&self) -> StorageUploads {
        let metrics = self.metrics().await;
        let mut report = StorageUploads::new(&self.node_name, &self.name, metrics);
        if report.has_failed && report.error.is_empty() {
            let log = self.log(LAST_LINES).await;
            report.error =
                self.confined_error(reports::recent_error(&log, watchkeep_base::clock::now()));
        }
        report
    }

    async fn reader_report(&self) -> StorageReader {
        let mut report = StorageReader::new(&self.node_name, self.metrics().await);
        if report.has_failed && report.error.is_empty() {
            report.error = self.confined_error(reports::sync_error(&self.log(LAST_LINES).await));
        }
        report
    }

    async fn compact_report(&self) -> StorageCompact {
        let mut report = StorageCompact::new(&self.node_name, self.metrics().await);
        if report.halted {
            report.error = self.confined_error(reports::halt_reason(&self.log(HALT_LINES).await));
        } else if report.has_failed && !report.is_silent {
            report.error =
                self.confined_error(reports::retriable_error(&self.log(LAST_LINES).await));
        }
        report
    }

    async fn metrics(&self) -> Result<String, String> {
        let metrics = self.get("/metrics").await?;
        Ok(String::from_utf8_lossy(&metrics).into_owned())
    }

    async fn get(&self, path: &str) -> Result<Bytes, String> {
        program::fetch(self.deps, self.node, &self.name, path).await
    }

    /// An error from the log. A client that may not read logs learns only that there is one.
    fn confined_error(&self, error: Option<String>) -> String {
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
        let text = timeout(TIMEOUT, read).await.unwrap_or_default();
        String::from_utf8_lossy(&text).into_owned()
    }
}

/// The place to test.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StorageTestRequest {
    /// None = the declared one.
    #[serde(default)]
    place: Option<StoragePlace>,
}

/// The result of the test.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageChecked {
    /// In the order in which they ran. The steps after a failure are skipped, except the deletion.
    pub steps: Vec<StorageStep>,
}

/// Test a place for long-term storage, declared or not: this node writes a small object there, reads it, lists it and
/// deletes it.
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
    Ok(axum::Json(StorageChecked { steps: storage_place::attempt(&deps, &place).await }))
}
