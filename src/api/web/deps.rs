//! What the routes need from the rest of a node, as handles and narrow traits. So they do not depend on `app`, and
//! tests can pass fakes.

use super::error::Problem;
use futures_util::future::BoxFuture;
use std::{any::Any, sync::Arc};
use watchkeep_access::{self as access, Identity, Visibility};
use watchkeep_admission::{
    Admission,
    address_passwords::{SealSecret, Vault},
    authorize::Authorizer,
};
use watchkeep_backup::{copies::Copies, job::BackupDeps};
use watchkeep_egress::outgoing::{Lookup, SecretValue};
use watchkeep_model::{NodeId, audit, cluster::DeclaredState, trial::RunTrial};
use watchkeep_observe::metadata::Metadata;
use watchkeep_peer::data_key::DataKey;
use watchkeep_region::Regions;
use watchkeep_replica::Replicas;
use watchkeep_scope::{Projects, ScopeCache};
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Precondition, Written},
};
use watchkeep_task::TaskHealth;
use watchkeep_tsdb::replicas::ReplicaBlocks;
use watchkeep_upgrade::Intake;

pub use watchkeep_access::WRITE_DEADLINE;
pub use watchkeep_peer::cluster::{Cluster, ObservedNode, ReachError};

/// A program that a machine downloads from a node.
pub struct Program {
    /// The program starts at the beginning of this file.
    pub file: tokio::fs::File,
    /// The program's length: a bundle may follow it in the file.
    pub bytes: u64,
    /// Lower-case hex.
    pub sha256: String,
    /// `amd64` or `arm64`
    pub arch: &'static str,
}

/// A certificate of the public port that the cluster's CA has issued.
#[derive(Debug, Clone)]
pub struct ClusterCertificate {
    /// PEM.
    pub ca: String,
    /// The host names and IP addresses that it is valid for.
    pub names: Vec<String>,
}

/// What the install scripts of hosts download.
pub trait Installer: Send + Sync + 'static {
    /// Opens the binary of this node.
    fn program(&self) -> BoxFuture<'_, std::io::Result<Program>>;

    /// The public port's key, for curl's `--pinnedpubkey`; `None` without TLS.
    fn pin(&self) -> Option<String>;

    /// The pin for PowerShell, which cannot read the key's bytes: the SHA-256 of the certificate, in Base64.
    fn certificate_pin(&self) -> Option<String>;

    /// `None` without TLS, and with a certificate of the operator.
    fn cluster_certificate(&self) -> Option<ClusterCertificate>;

    /// Opens the installer of `windows_exporter`, and returns its version too; `None` if no bundle on this node contains it.
    fn for_windows(&self) -> BoxFuture<'_, std::io::Result<Option<(Program, String)>>>;
}

/// The handles of a node whose cluster is formed.
#[derive(Clone)]
pub struct Deps {
    /// This node.
    pub node: NodeId,
    /// The replicated store.
    pub store: Store,
    /// Validates and writes declared objects.
    pub admission: Admission,
    /// The other nodes.
    pub cluster: Arc<dyn Cluster>,
    /// Opaque here, so that this crate does not depend on the channels; `web-alerts` makes and reads it.
    pub notifier: Arc<dyn Any + Send + Sync>,
    /// Metadata of the scraped metrics.
    pub metadata: Metadata,
    /// Our own metrics as Prometheus text.
    pub metrics: Arc<dyn Fn() -> String + Send + Sync>,
    /// SHA-256 over the CA's public key, as in tokens.
    pub ca_hash: Arc<dyn Fn() -> String + Send + Sync>,
    /// Encrypts sensitive data before it is written to the store or sent to a browser.
    pub data_key: DataKey,
    /// Decrypts a declared secret. Its error is shown to users.
    pub secret_value: SecretValue,
    /// Encrypts the value of a new secret.
    pub seal_secret: SealSecret,
    /// Tries an exporter's login from a node.
    pub run_trial: RunTrial,
    /// Downloads for new hosts.
    pub installer: Arc<dyn Installer>,
    /// Accepts uploaded binaries and bundles.
    pub upgrades: Intake,
    /// The blocks of each Prometheus.
    pub blocks: ReplicaBlocks,
    /// The backups on each node.
    pub backups: Copies,
    /// Resolves host names for outgoing connections.
    pub lookup: Lookup,
    /// Other clusters that this one polls.
    pub regions: Arc<Regions>,
    /// The background tasks of this node.
    pub tasks: TaskHealth,
    /// The projects that the client may see.
    pub visible: Projects,
    /// Cache of the declared state as each scope sees it.
    pub scope_cache: ScopeCache,
}

impl Deps {
    /// The same handles, confined to these projects.
    #[must_use]
    pub fn confined(self, visible: Projects) -> Self {
        Self { visible, ..self }
    }

    /// This node's current declared state, confined to what the client may see.
    #[must_use]
    pub fn state(&self) -> Arc<DeclaredState> {
        self.scope_cache.of(&self.unconfined_state(), &self.visible)
    }

    /// This node's current declared state, including what the client must not be shown.
    #[must_use]
    pub fn unconfined_state(&self) -> Arc<DeclaredState> {
        self.store.state()
    }

    /// What a client sees as of now.
    #[must_use]
    pub fn visibility(&self, identity: &Identity) -> Visibility {
        Visibility::new(identity.access.clone(), self.unconfined_state(), self.scope_cache.clone())
    }

    /// Decides what a client may change, by the state as of now.
    #[must_use]
    pub fn authorizer(&self, identity: &Identity) -> Authorizer {
        Authorizer::new(self.store.clone(), self.scope_cache.clone(), identity.clone())
    }

    /// Access to the values of secrets.
    #[must_use]
    pub fn vault(&self) -> Vault {
        Vault { open: self.secret_value.clone(), seal: self.seal_secret.clone() }
    }

    /// The parts that making a backup needs.
    #[must_use]
    pub fn for_backups(&self) -> BackupDeps {
        BackupDeps {
            node: self.node,
            store: self.store.clone(),
            cluster: Arc::clone(&self.cluster),
            copies: self.backups.clone(),
            data_key: self.data_key.clone(),
            secret_value: self.secret_value.clone(),
            lookup: self.lookup.clone(),
        }
    }

    /// `NUMBER:HASH` of the newest audit record on this node.
    #[must_use]
    pub fn audit_head(&self) -> String {
        let head = self.store.audit_ends().map(|ends| ends.head);
        head.map(|head| format!("{}:{}", head.seq, audit::hex(&head.hash))).unwrap_or_default()
    }

    /// Access to the instances of the components on all nodes.
    #[must_use]
    pub fn replicas(&self) -> Replicas {
        Replicas { cluster: self.cluster.clone(), me: self.node }
    }

    /// Writes with a fresh request id.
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

/// Runs work that is slow on a large site on a blocking thread, so that other requests go on.
///
/// # Errors
/// 500: it panicked.
pub fn off_runtime<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = Result<T, Problem>> {
    let work = tokio::task::spawn_blocking(work);
    async move { work.await.map_err(|error| Problem::internal(error.to_string())) }
}
