//! What the API needs of the rest, as handles and narrow traits, so that it depends on no
//! composition and tests can give it what they like.

use super::error::Problem;
use futures_util::future::BoxFuture;
use std::sync::Arc;
use watchkeep_access::{self as access, Identity, Visibility};
use watchkeep_admission::{Admission, authorize::Authorizer};
use watchkeep_backup::copies::Copies;
use watchkeep_base::redact::Secret;
use watchkeep_channel::alert::Fingerprint;
use watchkeep_egress::outgoing::{Lookup, SecretValue};
use watchkeep_health::Replicas;
use watchkeep_history::replicas::ReplicaBlocks;
use watchkeep_model::{NodeId, UnixMs, audit, cluster::DeclaredState, resource::Declared};
use watchkeep_notify::{
    Inbound,
    receipt::{
        Filter,
        tally::Tally,
        {self},
    },
    record::{delivery::DeliveryId, episode::Episode},
    secret::SecretError,
    sending::{
        push::{Push, PushError, Pushed},
        test_send::{TestAttempt, TestError, TestResult},
    },
};
use watchkeep_observe::metadata::Metadata;
use watchkeep_peer::data_key::DataKey;
use watchkeep_region::Regions;
use watchkeep_scope::{Parts, Projects};
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Precondition, Written},
};
use watchkeep_task::TaskHealth;
use watchkeep_upgrade::Intake;

pub use watchkeep_access::WRITE_DEADLINE;
pub use watchkeep_peer::cluster::{Cluster, ObservedNode, ReachError};

/// Answer of the alert intake.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IntakeResponse {
    /// 200 once durable, 400 for what is no webhook, 413 and 415 for a body that is not taken,
    /// 503 when it could be kept nowhere.
    pub status: u16,
    /// For the log of the sender.
    pub text: String,
}

/// Alerts to people.
pub trait Notify: Send + Sync + 'static {
    /// Takes a webhook of Alertmanager; reads as much of the body as it takes.
    fn accept(&self, inbound: Inbound) -> BoxFuture<'_, IntakeResponse>;

    /// Reads receipts older than `before`, newest first.
    ///
    /// # Errors
    /// The text for the log.
    fn receipts(
        &self,
        filter: &Filter,
        before: Option<DeliveryId>,
        limit: usize,
    ) -> Result<receipt::Page, String>;

    /// One receipt, also of a message on its way.
    ///
    /// # Errors
    /// The text for the log.
    fn receipt(&self, id: DeliveryId) -> Result<Option<receipt::Receipt>, String>;

    /// Counts what became of notifications queued at `since` or later. Blocking.
    ///
    /// # Errors
    /// The text for the log.
    fn tally(&self, since: UnixMs) -> Result<Tally, String>;

    /// The latest episodes of an alert, latest first.
    ///
    /// # Errors
    /// The text for the log.
    fn episodes(&self, fingerprint: Fingerprint) -> Result<Vec<Episode>, String>;

    /// Queues a program's message durably.
    fn push(&self, push: Push) -> BoxFuture<'_, Result<Pushed, PushError>>;

    /// Sends a test and waits for the answers.
    fn test(
        &self,
        tried: TestAttempt,
        by: &str,
    ) -> BoxFuture<'_, Result<Vec<TestResult>, TestError>>;

    /// The write that sets a secret's value in the name of `by`.
    ///
    /// # Errors
    /// There is no such secret, or the value cannot be kept.
    fn put_secret(
        &self,
        name: &str,
        value: &Secret<String>,
        by: &str,
    ) -> Result<(Precondition, Change), SecretError>;

    /// The part of a write that gives a secret its first value in the name of `by`; the same write declares
    /// it, at the time `at`.
    ///
    /// # Errors
    /// The value cannot be kept.
    fn first_secret(
        &self,
        secret: &Declared,
        at: UnixMs,
        value: &Secret<String>,
        by: &str,
    ) -> Result<Change, SecretError>;
}

/// A program that a machine downloads from a node.
pub struct Program {
    /// Holds it from the beginning on.
    pub file: tokio::fs::File,
    /// How much of the file it is: a bundle may follow.
    pub bytes: u64,
    /// Sum of it, lower-case hex.
    pub sha256: String,
    /// `amd64` or `arm64`
    pub arch: &'static str,
}

/// What machines need that become hosts.
pub trait Installer: Send + Sync + 'static {
    /// The program that runs here, opened anew.
    fn program(&self) -> BoxFuture<'_, std::io::Result<Program>>;

    /// By what curl's `--pinnedpubkey` knows the public port; `None` where it speaks no TLS.
    fn pin(&self) -> Option<String>;

    /// The same for PowerShell, which cannot get at the key's bytes: SHA-256 of the certificate, in Base64.
    fn certificate_pin(&self) -> Option<String>;

    /// The installer of `windows_exporter`; `None` while no bundle has brought it.
    fn for_windows(&self) -> BoxFuture<'_, std::io::Result<Option<Program>>>;
}

/// Everything a formed node has.
#[derive(Clone)]
pub struct Deps {
    /// This node.
    pub node: NodeId,
    /// The replicated store.
    pub store: Store,
    /// The way declared objects get into it.
    pub admission: Admission,
    /// The other nodes.
    pub cluster: Arc<dyn Cluster>,
    /// Alerts to people.
    pub notify: Arc<dyn Notify>,
    /// Which metrics there are.
    pub metadata: Metadata,
    /// Our own metrics as Prometheus text.
    pub metrics: Arc<dyn Fn() -> String + Send + Sync>,
    /// SHA-256 over the CA's public key, as in tokens.
    pub ca_hash: Arc<dyn Fn() -> String + Send + Sync>,
    /// Seals what the store keeps or a browser carries.
    pub data_key: DataKey,
    /// Opens the value of a declared secret; the error is for people.
    pub secret_value: SecretValue,
    /// For machines that become hosts.
    pub installer: Arc<dyn Installer>,
    /// Takes binaries and bundles.
    pub upgrades: Intake,
    /// The blocks of each Prometheus.
    pub blocks: ReplicaBlocks,
    /// The backups on each node.
    pub backups: Copies,
    /// Resolves the names of other sites.
    pub lookup: Lookup,
    /// Other clusters that this one is the centre of.
    pub regions: Arc<Regions>,
    /// The background tasks of this node.
    pub tasks: TaskHealth,
    /// The projects that whoever asks may see.
    pub seen: Projects,
    /// Parts of the declared state that were worked out lately.
    pub parts: Parts,
}

impl Deps {
    /// The same handles for somebody who may see these projects.
    #[must_use]
    pub fn confined(self, seen: Projects) -> Self {
        Self { seen, ..self }
    }

    /// The declared state as of now on this node, as far as it may be seen.
    #[must_use]
    pub fn state(&self) -> Arc<DeclaredState> {
        self.parts.of(&self.whole(), &self.seen)
    }

    /// The declared state as of now on this node, also what may not be shown.
    #[must_use]
    pub fn whole(&self) -> Arc<DeclaredState> {
        self.store.state()
    }

    /// What a client sees as of now.
    #[must_use]
    pub fn sight(&self, identity: &Identity) -> Visibility {
        Visibility::new(identity.access.clone(), self.whole(), self.parts.clone())
    }

    /// Decides what a client may change, by the state as of now.
    #[must_use]
    pub fn authorizer(&self, identity: &Identity) -> Authorizer {
        Authorizer::new(self.store.clone(), self.parts.clone(), identity.clone())
    }

    /// `NUMBER:HASH` of the newest audit record on this node.
    #[must_use]
    pub fn audit_head(&self) -> String {
        let head = self.store.audit_ends().map(|ends| ends.head);
        head.map(|head| format!("{}:{}", head.seq, audit::hex(&head.hash))).unwrap_or_default()
    }

    /// The way to the instances of the programs.
    #[must_use]
    pub fn replicas(&self) -> Replicas {
        Replicas { cluster: self.cluster.clone(), me: self.node }
    }

    /// Writes with a fresh request id.
    ///
    /// # Errors
    /// As [`Store::write`].
    pub async fn write(
        &self,
        actor: &str,
        why: &str,
        preconditions: Vec<Precondition>,
        changes: Vec<Change>,
    ) -> Result<Written, WriteError> {
        access::write(&self.store, actor, why, preconditions, changes).await
    }
}

/// Does what takes long on a large site on a thread of its own: other requests go on meanwhile.
///
/// # Errors
/// 500: it panicked.
pub fn off_runtime<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = Result<T, Problem>> {
    let work = tokio::task::spawn_blocking(work);
    async move { work.await.map_err(|error| Problem::internal(error.to_string())) }
}
