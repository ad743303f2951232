//! Formation: running the same command on every machine yields exactly one cluster.
//!
//! ```text
//!            propose (own id lowest, everybody blank and seeing everybody)
//!   blank ───────────────────────────────► prepared ──all acknowledged──► committed
//!     ▲  ◄── abandoned: it can never commit ──┘  │                            ▲
//!     ├──────────── handed over by a committed node that lists us ────────────┤
//!     └──────────── let in by a cluster that was formed without us ───────────┘ (joined)
//! ```
//!
//! Invariants: a node writes each state to disk before it announces it; only the proposer decides to commit, and only
//! after every listed node has acknowledged that same record; no node starts Raft before `committed`. There is no
//! timeout and no smaller cluster: until all nodes are up, the status says which are missing. The formation token
//! authenticates both sides, bound to the connection. Called by `app` only. ../DESIGN.md explains why no crash can
//! yield two clusters.

pub(crate) mod channel;
mod decide;
mod drive;
mod joining;
mod listener;
mod message;
mod negotiation;
mod record;
mod status;
#[cfg(test)]
mod tests;

pub use message::Offer;
pub use record::{Origin, Record};
pub use status::{FormationStatus, PeerNote};

use super::{
    ca::{Authority, CaError, Role},
    data_key::{DataKey, KeyError, KeyFile},
    identity::{IdentityError, NodeDir},
    join::Gatekeeper,
    replacement::Keys,
    resolve::Endpoint,
    server::FormationListener,
    tls::{Identity, TlsError},
    token::Token,
};
use channel::Secure;
use futures_util::future::BoxFuture;
use negotiation::{Negotiation, Phase};
use std::sync::Arc;
use tokio::sync::watch;
use watchkeep_model::cluster::Member;

/// The settings that this machine was started with.
#[derive(Debug, Clone)]
pub struct Plan {
    /// This node as the others will know it; its id is the data directory's.
    pub me: Member,
    /// The `cluster` external label.
    pub cluster_name: String,
    /// All entries of `--cluster`, this node's among them; one entry for a single node.
    pub entries: Vec<Endpoint>,
    /// The index of this node's entry.
    pub own: usize,
    /// Needed for more than one entry.
    pub token: Option<Token>,
    /// Why this node must not found a cluster. It may still join one.
    pub founding_obstacle: Option<String>,
}

/// Why formation cannot continue without an operator.
#[derive(Debug, thiserror::Error)]
pub enum FormationError {
    /// The node's own files.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    /// The key file.
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The cluster CA.
    #[error(transparent)]
    Ca(#[from] CaError),
    /// Certificates do not fit.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// Several entries but no token.
    #[error(
        "--cluster needs --token-file: make one with `watchkeep token new --formation` and copy \
         it to every machine"
    )]
    NoToken,
    /// An unfinished formation was begun with another command.
    #[error(
        "a formation with {members} is unfinished in this data directory: run the same command as \
         before, or remove formation.json to start over"
    )]
    OtherCommand {
        /// Names and addresses of its members.
        members: String,
    },
    /// The record on disk does not list this node.
    #[error("formation.json does not list this node {node}: was the data directory copied?")]
    NotListed {
        /// This node.
        node: watchkeep_model::NodeId,
    },
}

/// The result of formation: all that is needed to start Raft, the listeners and rendering.
pub struct FormedNode {
    /// What all members agreed on.
    pub record: Record,
    /// The CA, opened.
    pub authority: Authority,
    /// The cluster's data key.
    pub data_key: DataKey,
    /// This node's TLS identity.
    pub identity: Identity,
    /// This node proposed the record. It alone makes the first admin.
    pub initial: bool,
    /// The join token row that the cluster stores for the formation token.
    pub first_token: Option<Vec<u8>>,
}

/// The record and its CA as of now: a [replacement](crate::replacement) changes both.
pub struct Current {
    pub record: Record,
    pub authority: Authority,
}

impl Current {
    /// Switches to other keys, and persists that. Blocking.
    ///
    /// # Errors
    /// `data_key` lacks one of them, or the record cannot be written.
    pub fn with_keys(
        &self,
        keys: Keys,
        dir: &NodeDir,
        data_key: &DataKey,
    ) -> Result<Self, FormationError> {
        let record = self.record.with_keys(keys);
        let authority = record.authority(data_key)?;
        dir.save_formation(Some(&record::OnDisk { record: record.clone(), committed: true }))?;
        Ok(Self { record, authority })
    }
}

/// A formation in progress, or one that finished before a restart.
pub struct Formation {
    negotiation: Arc<Negotiation>,
    secure: Option<Arc<Secure>>,
}

impl Formation {
    /// Loads the state of formation from disk. Blocking.
    pub fn open(plan: Plan, dir: NodeDir, keys: KeyFile) -> Result<Self, FormationError> {
        let token = plan.token.clone();
        let alone = plan.entries.len() == 1;
        let negotiation = Arc::new(Negotiation::open(plan, dir, keys)?);
        if token.is_none() && !alone && !matches!(negotiation.phase(), Phase::Committed(_)) {
            return Err(FormationError::NoToken);
        }
        let secure = match token {
            Some(Token::Formation(token)) => Some(Arc::new(Secure::new(token)?)),
            Some(Token::Node(_)) | None => None,
        };
        Ok(Self { negotiation, secure })
    }

    /// From now on, machines with the formation token may join. A second call has no effect.
    pub fn set_gatekeeper(&self, gatekeeper: Arc<dyn Gatekeeper>) {
        let _ = self.negotiation.gatekeeper.set(gatekeeper);
    }

    /// For [`super::server::PeerServer::set_formation`]; `None` without a token. Keep it mounted
    /// after formation: a member that crashed in the middle comes back to it.
    #[must_use]
    pub fn listener(&self) -> Option<Arc<dyn FormationListener>> {
        let secure = Arc::clone(self.secure.as_ref()?);
        Some(Arc::new(listener::Listener::new(Arc::clone(&self.negotiation), secure)))
    }

    /// The progress of formation, with what it is waiting for.
    #[must_use]
    pub fn status(&self) -> watch::Receiver<FormationStatus> {
        self.negotiation.status.subscribe()
    }

    /// Whether it finished before a restart; [`Self::run`] then needs no network.
    #[must_use]
    pub fn is_formed(&self) -> bool {
        matches!(self.negotiation.phase(), Phase::Committed(_))
    }

    /// Forms the cluster, however long that takes. Cancel safe: it can resume from what is on disk.
    ///
    /// # Errors
    /// Own files or keys cannot be used.
    pub fn run(&self) -> BoxFuture<'_, Result<FormedNode, FormationError>> {
        Box::pin(async move {
            let record = match &self.negotiation.plan.token {
                Some(Token::Node(token)) => joining::to_member(&self.negotiation, token).await?,
                _ => drive::to_commit(&self.negotiation, self.secure.as_deref()).await?,
            };
            let negotiation = Arc::clone(&self.negotiation);
            tokio::task::spawn_blocking(move || finish(&negotiation, record)).await.map_err(
                |error| IdentityError::File {
                    path: self.negotiation.dir.dir().to_owned(),
                    source: std::io::Error::other(error),
                },
            )?
        })
    }
}

/// This node's member entry as of when it joined; `None` if it is in no cluster yet. Blocking.
///
/// # Errors
/// The record cannot be read.
pub fn known(dir: &NodeDir) -> Result<Option<Member>, IdentityError> {
    let me = dir.node_id();
    Ok(committed(dir)?.and_then(|record| record.members.into_iter().find(|member| member.id == me)))
}

/// The record of the cluster that this node has formed or joined. Blocking.
pub fn committed(dir: &NodeDir) -> Result<Option<Record>, IdentityError> {
    Ok(dir.formation::<record::OnDisk>()?.filter(|kept| kept.committed).map(|kept| kept.record))
}

/// Writes the files that a node of a restored cluster starts from, the key first. Blocking.
///
/// # Errors
/// Own files or the key file cannot be written.
pub fn keep_restored(
    dir: &NodeDir,
    keys: &KeyFile,
    record: &Record,
    data_key: &DataKey,
) -> Result<(), FormationError> {
    keys.add(&record.cluster_id, data_key)?;
    dir.save_formation(Some(&record::OnDisk { record: record.clone(), committed: true }))?;
    dir.bind_to_cluster(&record.cluster_id)?;
    Ok(())
}

/// Opens the keys of a committed record and issues this node's certificate. Completes what a crash left undone.
fn finish(negotiation: &Negotiation, record: Record) -> Result<FormedNode, FormationError> {
    let me = negotiation.dir.node_id();
    negotiation.persist(|| negotiation.dir.bind_to_cluster(&record.cluster_id))?;
    let data_key = negotiation.keys.get(&record.cluster_id)?;
    let authority = record.authority(&data_key)?;
    let role = Role::Node { id: me, addresses: negotiation.addresses() };
    let issued = negotiation.persist(|| negotiation.dir.certificate("node", &role, &authority))?;
    let identity = Identity::of_node(me, &record.cluster_id, &authority, &issued)?;
    negotiation.status.send_replace(FormationStatus::formed(&record));
    let initial = record.origin == Origin::Formed && record.proposer == me;
    let first_token = match &negotiation.plan.token {
        Some(Token::Formation(token)) => Some(record.join_token_row(token)),
        _ => None,
    };
    Ok(FormedNode { record, authority, data_key, identity, initial, first_token })
}
