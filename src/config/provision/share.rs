//! Shares programs across the cluster: a node announces what it has, and fetches what it lacks from
//! other nodes, or from upstream if that is allowed. It accepts a program by its signature, checked
//! against its own and the cluster's trusted keys, whichever node offers it.
//!
//! Removing a trusted key affects later imports only; programs signed with it keep running until
//! the node restarts.

mod announcing;

use super::{
    components,
    sources::{self, Sources},
    upstream::Upstream,
};
use bytes::Bytes;
use std::{fs::File, path::PathBuf, sync::Arc, time::Duration};
use tokio::sync::{Notify, watch};
use watchkeep_admission::versions;
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_bundle::{Accepted, BundleError, Item, Library};
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::{
    Kind, NodeId, UnixMs,
    audit::{Note, Verb},
};
use watchkeep_peer::{blob::fetch_blob, client::PeerClient};
use watchkeep_render::NodeFacts;
use watchkeep_store::{
    Event, Store, Subscription,
    command::{Change, Command},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const RETRY_INTERVAL: Duration = Duration::from_secs(30);
/// Replaces the retry interval while a download may become due.
const DOWNLOAD_POLL_INTERVAL: Duration = Duration::from_secs(2);
const DEADLINE: Duration = Duration::from_secs(10);
/// Far more than there ever are: a row that is not read would be written again and again.
const MAX_ROWS: usize = 100_000;

/// Shares components until shutdown.
pub struct Share {
    pub me: NodeId,
    /// Holds the announcements.
    pub store: Store,
    pub client: PeerClient,
    /// The programs on this node.
    pub library: Library,
    /// Where bundles are searched for on this machine.
    pub sources: Sources,
    /// Receives faults about bundles.
    pub notes: Notes,
    /// Publishes the programs that hosts can download.
    pub host_programs: watch::Sender<Vec<Item>>,
    /// Downloads what no node has.
    pub upstream: Upstream,
    /// Updated when the available builds change.
    pub facts: watch::Sender<Option<Arc<NodeFacts>>>,
    /// Folder for transfers in progress.
    pub incoming: PathBuf,
    /// Notified when a bundle was uploaded or a download has ended.
    pub bundle_arrived: Arc<Notify>,
}

#[async_trait]
impl Task for Share {
    type State = Subscription;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, events: &mut Subscription) {
        let pause = if self.upstream.is_busy() { DOWNLOAD_POLL_INTERVAL } else { RETRY_INTERVAL };
        tokio::select! {
        () = events.wait_for(is_relevant) => {}
        () = self.bundle_arrived.notified() => {}
        () = tokio::time::sleep(pause) => {}
        }
    }

    async fn round(&mut self, events: &mut Subscription) -> RoundResult {
        events.start(&self.store);
        // Cancel safe: a partial download is fetched again, and a file is stored whole or not at all.
        Ok(self.exchange().await?)
    }
}

impl Share {
    async fn exchange(&mut self) -> anyhow::Result<()> {
        self.scan_local_bundles().await?;
        let announced = self.announced()?;
        self.announce(&announced).await?;
        let library = self.library.clone();
        let rows = announcing::one_per_blob(announced.clone());
        for row in tokio::task::spawn_blocking(move || library.missing(&rows)).await?? {
            // After damage to the list of items, the blob is still here, and a single node has nobody to fetch it from.
            let library = self.library.clone();
            let local = row.clone();
            let adopt = move || {
                library
                    .open_blob(&local.item.sha256)
                    .and_then(|mut blob| library.add_blob(local, &mut blob))
            };
            if tokio::task::spawn_blocking(adopt).await?.is_err() {
                self.fetch(row).await?;
            }
        }
        self.upstream.round(&self.library, &announced)?;
        self.unpack().await
    }

    fn announced(&self) -> anyhow::Result<Vec<Accepted>> {
        let rows = self.store.rows(announcing::SPACE, b"", MAX_ROWS)?.into_iter();
        Ok(rows.filter_map(|(_, _, row)| serde_json::from_slice(&row).ok()).collect())
    }

    /// Applies the current trusted keys and excluded versions, and imports the bundles on this machine.
    async fn scan_local_bundles(&mut self) -> anyhow::Result<()> {
        let keys = sources::cluster_keys(&self.store.state());
        let left = versions::left(&self.store)?;
        self.library = self.library.with_trust(self.sources.trust(&keys)).without(left);
        let library = self.library.clone();
        let notes = self.notes.clone();
        let mut sources = self.sources.clone();
        let scan = move || {
            let changed = sources.scan(&library, &keys, &notes);
            (sources, changed)
        };
        let (sources, changed) = tokio::task::spawn_blocking(scan).await?;
        self.sources = sources;
        changed?;
        Ok(())
    }

    /// Unpacks the library's builds and publishes them to the reconciler and to hosts. This includes
    /// what `watchkeep bundle import` has added from another process.
    async fn unpack(&self) -> anyhow::Result<()> {
        let library = self.library.clone();
        let unpack = move || {
            let builds = components::builds(&library);
            let obstacles = components::obstacles(&library);
            Ok::<_, BundleError>((library.offered()?, builds, obstacles))
        };
        let (programs, builds, obstacles) = tokio::task::spawn_blocking(unpack).await??;
        self.host_programs.send_if_modified(|known| {
            let changed = *known != programs;
            *known = programs;
            changed
        });
        self.facts.send_if_modified(|facts| {
            let Some(known) = facts.as_deref() else { return false };
            let mut now = NodeFacts { obstacles, ..known.clone() };
            now.add_builds(builds);
            let changed = now != *known;
            if changed {
                *facts = Some(Arc::new(now));
            }
            changed
        });
        Ok(())
    }

    /// Writes rows for what is here and not announced yet.
    async fn announce(&self, announced: &[Accepted]) -> anyhow::Result<()> {
        let library = self.library.clone();
        let here = tokio::task::spawn_blocking(move || library.items()).await??;
        let put = |(key, row): (Bytes, Vec<u8>)| Change::PutRow(announcing::SPACE, key, row.into());
        let mut changes: Vec<Change> =
            announcing::unannounced(&here, announced)?.into_iter().map(put).collect();
        if changes.is_empty() {
            return Ok(());
        }
        changes.push((&audit_note(self.me, &here, announced)).into());
        let actor = format!("node/{}", self.me);
        let command = Command::new(actor, "components found in a bundle", Vec::new(), changes)?;
        self.store.write(command, DEADLINE).await?;
        Ok(())
    }

    /// Tries one member after the other. Returns `false` if none has the program.
    async fn fetch(&self, row: Accepted) -> anyhow::Result<bool> {
        let others: Vec<NodeId> =
            self.store.state().members.keys().copied().filter(|node| *node != self.me).collect();
        tokio::fs::create_dir_all(&self.incoming).await?;
        let file = self.incoming.join(&row.item.sha256);
        for node in others {
            let got = fetch_blob(&self.client, node, &row.item.sha256, row.item.size, &file).await;
            if let Err(error) = got {
                tracing::debug!(%node, error = %ErrorChain(&error), "blob not had from this node");
                continue;
            }
            tracing::info!(component = %row.item.name, version = row.item.version, from = %node, "component fetched");
            let library = self.library.clone();
            let path = file.clone();
            tokio::task::spawn_blocking(move || -> anyhow::Result<()> {
                library.add_blob(row, &mut File::open(&path)?)?;
                Ok(std::fs::remove_file(&path)?)
            })
            .await??;
            return Ok(true);
        }
        Ok(false)
    }
}

/// The audit entry for components that became available.
fn audit_note(me: NodeId, here: &[Accepted], announced: &[Accepted]) -> Note {
    let new = here.iter().filter(|row| !announced.contains(row));
    let names: Vec<String> =
        new.map(|row| format!("{} {}", row.item.name, row.item.version)).collect();
    let why: String = names.join(", ").chars().take(500).collect();
    let done = Note::done(UnixMs(now_unix_ms()), format!("node/{me}"), Verb::BundleAdd);
    Note { why, ..done }.about(format!("{} components", names.len()))
}

/// Rows of bundles, the settings, or an exporter whose program may have to be downloaded.
fn is_relevant(event: &Event) -> bool {
    match event {
        Event::Changed { rows, keys, .. } => {
            rows.iter().any(|(space, _)| *space == announcing::SPACE)
                || keys.iter().any(|key| matches!(key.kind, Kind::Settings | Kind::Exporter))
        }
        Event::Resync { .. } => true,
    }
}
