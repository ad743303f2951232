//! One bundle for the whole cluster: a node announces what it has, and fetches from the others
//! what it lacks, or from upstream where it may. What a node believes is decided by the trusted
//! keys, its own and the cluster's, not by who offers it.
//!
//! A key that is no longer trusted counts for what is taken from then on; programs that run under
//! it go on until the node starts again.

mod announcing;

use super::{
    components,
    notes::Notes,
    sources::{self, Sources},
    upstream::Upstream,
};
use bytes::Bytes;
use std::{fs::File, path::PathBuf, sync::Arc, time::Duration};
use tokio::sync::{Notify, mpsc, watch};
use watchkeep_admission::versions;
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_bundle::{Accepted, BundleError, Item, Library};
use watchkeep_model::{
    Kind, NodeId, UnixMs,
    audit::{Note, Verb},
};
use watchkeep_peer::{blob::fetch_blob, client::PeerClient};
use watchkeep_render::NodeFacts;
use watchkeep_store::{
    Event, Store,
    command::{Change, Command},
};
use watchkeep_task::{RoundResult, Task};

/// Looks again for what could not be had.
const LOOK_AGAIN: Duration = Duration::from_secs(30);
/// The same while a download may become due.
const WHILE_MISSING: Duration = Duration::from_secs(2);
const DEADLINE: Duration = Duration::from_secs(10);
/// Far more than there ever are: a row that is not read would be written again and again.
const ROWS: usize = 100_000;

/// Shares components until shutdown.
pub struct Share {
    /// This node.
    pub me: NodeId,
    /// Where announcements are.
    pub store: Store,
    /// The way to the others.
    pub client: PeerClient,
    /// What is here.
    pub library: Library,
    /// Where more of it may turn up on this machine.
    pub sources: Sources,
    /// What is wrong with bundles.
    pub notes: Notes,
    /// Told what there is for hosts.
    pub shelf: watch::Sender<Vec<Item>>,
    /// The last resort.
    pub upstream: Upstream,
    /// Told when there is more.
    pub facts: watch::Sender<Option<Arc<NodeFacts>>>,
    /// For files on their way.
    pub incoming: PathBuf,
    /// Told when somebody has brought a bundle.
    pub brought: Arc<Notify>,
}

impl Task for Share {
    type State = Option<mpsc::Receiver<Event>>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, events: &mut Option<mpsc::Receiver<Event>>) {
        let Some(events) = events else { return };
        let pause = if self.upstream.is_busy() { WHILE_MISSING } else { LOOK_AGAIN };
        let concerned = async {
            while let Some(event) = events.recv().await {
                if concerns_us(&event) {
                    return;
                }
            }
            std::future::pending().await
        };
        tokio::select! {
        () = concerned => {}
        () = self.brought.notified() => {}
        () = tokio::time::sleep(pause) => {}
        }
    }

    async fn round(&mut self, events: &mut Option<mpsc::Receiver<Event>>) -> RoundResult {
        events.get_or_insert_with(|| self.store.subscribe(self.store.state().index));
        // Cancel safe: a partial download is fetched again, and a file is stored whole or not at all.
        Ok(self.exchange().await?)
    }
}

impl Share {
    async fn exchange(&mut self) -> anyhow::Result<()> {
        self.look_here().await?;
        let announced = self.announced()?;
        self.announce(&announced).await?;
        let (library, rows) = (self.library.clone(), announcing::once_each(announced.clone()));
        for row in tokio::task::spawn_blocking(move || library.missing(&rows)).await?? {
            self.fetch(row).await?;
        }
        self.upstream.round(&self.library, &announced)?;
        self.unpack().await
    }

    fn announced(&self) -> anyhow::Result<Vec<Accepted>> {
        let rows = self.store.rows(announcing::SPACE, b"", ROWS)?.into_iter();
        Ok(rows.filter_map(|(_, _, row)| serde_json::from_slice(&row).ok()).collect())
    }

    /// Looks at the bundles on this machine under the keys that count now, and at the versions that
    /// are not to run.
    async fn look_here(&mut self) -> anyhow::Result<()> {
        let keys = sources::cluster_keys(&self.store.state());
        let left = versions::left(&self.store)?;
        self.library = self.library.with_trust(self.sources.trust(&keys)).without(left);
        let (library, notes) = (self.library.clone(), self.notes.clone());
        let mut sources = self.sources.clone();
        let look = move || {
            let more = sources.look(&library, &keys, &notes);
            (sources, more)
        };
        let (sources, more) = tokio::task::spawn_blocking(look).await?;
        self.sources = sources;
        more?;
        Ok(())
    }

    /// Gives the reconciler what the library can offer now besides what it has; also what
    /// `watchkeep bundle import` brought beside us.
    async fn unpack(&self) -> anyhow::Result<()> {
        let library = self.library.clone();
        let unpack = move || {
            let (builds, obstacles) =
                (components::builds(&library), components::obstacles(&library));
            Ok::<_, BundleError>((library.offered()?, builds, obstacles))
        };
        let (programs, builds, obstacles) = tokio::task::spawn_blocking(unpack).await??;
        self.shelf.send_if_modified(|known| {
            let more = *known != programs;
            *known = programs;
            more
        });
        self.facts.send_if_modified(|facts| {
            let Some(known) = facts.as_deref() else { return false };
            let mut now = NodeFacts { obstacles, ..known.clone() };
            now.take(builds);
            let more = now != *known;
            if more {
                *facts = Some(Arc::new(now));
            }
            more
        });
        Ok(())
    }

    /// Writes rows for what is here and not announced yet.
    async fn announce(&self, announced: &[Accepted]) -> anyhow::Result<()> {
        let library = self.library.clone();
        let here = tokio::task::spawn_blocking(move || library.items()).await??;
        let put = |(key, row): (Bytes, Vec<u8>)| Change::PutRow(announcing::SPACE, key, row.into());
        let mut changes: Vec<Change> =
            announcing::unsaid(&here, announced)?.into_iter().map(put).collect();
        if changes.is_empty() {
            return Ok(());
        }
        changes.push((&added(self.me, &here, announced)).into());
        let actor = format!("node/{}", self.me);
        let command = Command::new(actor, "components found in a bundle", Vec::new(), changes)?;
        self.store.write(command, DEADLINE).await?;
        Ok(())
    }

    /// Asks one member after the other. `false`: nobody has it now.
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
            let (library, path) = (self.library.clone(), file.clone());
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

/// What the audit says of components that became available.
fn added(me: NodeId, here: &[Accepted], announced: &[Accepted]) -> Note {
    let new = here.iter().filter(|row| !announced.contains(row));
    let names: Vec<String> =
        new.map(|row| format!("{} {}", row.item.name, row.item.version)).collect();
    let why: String = names.join(", ").chars().take(500).collect();
    let done = Note::done(UnixMs(now_unix_ms()), format!("node/{me}"), Verb::BundleAdd);
    Note { why, ..done }.about(format!("{} components", names.len()))
}

/// Rows of bundles, the settings, or an exporter whose program may have to be downloaded.
fn concerns_us(event: &Event) -> bool {
    match event {
        Event::Changed { rows, keys, .. } => {
            rows.iter().any(|(space, _)| *space == announcing::SPACE)
                || keys.iter().any(|key| matches!(key.kind, Kind::Settings | Kind::Exporter))
        }
        Event::Resync { .. } => true,
    }
}
