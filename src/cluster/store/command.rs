//! The content of a write: actor, reason, time, preconditions and changes.
//!
//! The state machine only stores rows and does not interpret them. Every decision (is this rule
//! valid, which episode does this alert belong to) is made before the write, from a state that was
//! read, and guarded by preconditions. So a newer binary can decide differently without making a
//! mixed cluster diverge.

use bytes::Bytes;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{Kind, Name, Revision, UnixMs, audit::Note, label::Labels, resource::Key};

/// One write, applied whole or not at all. At most 1 MiB encoded; [`super::Store::write`] stages
/// larger ones by itself.
#[derive(Debug, Clone, PartialEq)]
pub struct Command {
    /// Random. A repeated request returns the first outcome and is not applied again.
    pub request: u128,
    /// Account, `system`, or `node/ID`.
    pub actor: String,
    /// Shown in the history; may be empty.
    pub why: String,
    /// Proposer's clock. `apply` never reads one.
    pub at: UnixMs,
    /// All must hold, else nothing changes.
    pub preconditions: Vec<Precondition>,
    /// Applied in order.
    pub changes: Vec<Change>,
}

impl Command {
    /// A command with the current time and a new request id.
    ///
    /// # Errors
    /// The system's random number generator failed.
    pub fn new(
        actor: impl Into<String>,
        why: impl Into<String>,
        preconditions: Vec<Precondition>,
        changes: Vec<Change>,
    ) -> Result<Self, getrandom::Error> {
        let mut request = [0; 16];
        getrandom::fill(&mut request)?;
        Ok(Self {
            request: u128::from_ne_bytes(request),
            actor: actor.into(),
            why: why.into(),
            at: UnixMs(now_unix_ms()),
            preconditions,
            changes,
        })
    }
}

/// What must be true of the state the command is applied to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Precondition {
    /// The object exists and last changed at this revision.
    Revision(Key, Revision),
    /// There is no such object.
    Absent(Key),
    /// The object exists.
    Exists(Key),
    /// The row last changed at this index; `None` = there is no such row.
    Row(Space, Bytes, Option<Revision>),
}

/// One change.
#[derive(Debug, Clone, PartialEq)]
pub enum Change {
    /// Creates or replaces an object. An equal one is left as it is (no new revision).
    Put {
        kind: Kind,
        name: Name,
        /// Its own labels.
        labels: Labels,
        /// Its content, checked by admission.
        spec: serde_json::Value,
    },
    /// Removes an object; one that is not there is no error.
    Delete(Key),
    /// Creates or replaces a private row. At most 256 KiB.
    PutRow(Space, Bytes, Bytes),
    /// Removes a private row.
    DeleteRow(Space, Bytes),
    /// Something to be recorded in the audit, with the objects that the command changes.
    Note(NoteText),
    /// Removes the audit records below this number; what is left is still a chain.
    PruneAudit(u64),
}

/// The JSON of a [`Note`], kept unchanged because a newer binary may have added fields.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NoteText(pub(super) String);

impl From<&Note> for Change {
    fn from(note: &Note) -> Self {
        Self::Note(NoteText(note.text()))
    }
}

macro_rules! spaces {
    ($($(#[$doc:meta])+ $since:literal $variant:ident = $number:literal),* $(,)?) => {
        /// Key spaces of private rows: state that is replicated but is no declared resource. Numbers
        /// are part of the disk format: never reuse one.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Space { $($(#[$doc])+ $variant = $number),* }

        impl Space {
            /// Every space.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// Lowest feature level at which every member knows it: an older binary has to stop at
            /// an entry with a row of a space that it cannot read.
            #[must_use]
            pub const fn since_level(self) -> u32 {
                match self { $(Self::$variant => $since),* }
            }
        }
    };
}

// The number before each name is the feature level from which its rows may be written. Use
// `model::level::FEATURE_LEVEL` for a new space.
spaces! {
    /// Facts about the cluster: `meta`, `ca`, `ca_key` (sealed), `trusted_keys/ID`, `formed_by`.
    1 Cluster = 1,
    /// `NODE_ID` → `model::cluster::Member` as JSON.
    1 Member = 2,
    /// `USER` → password hash, `token/ID` → token hash, `disabled/USER` → when that was,
    /// `vouched/ID` → the external user who created a screen's link.
    1 Credential = 3,
    /// Hash of the session id → session.
    1 Session = 4,
    /// Counters of failed sign-ins.
    1 Login = 5,
    /// Cluster and enrolment tokens (hashes).
    1 JoinToken = 6,
    /// Leases of singletons.
    1 Lease = 7,
    /// Bundles and blobs known to the cluster.
    1 Bundle = 8,
    /// Alert episodes, by fingerprint and episode.
    1 Episode = 9,
    /// Deliveries that are not finished, in order.
    1 Delivery = 10,
    /// Receipts, in order of time.
    1 Receipt = 11,
    /// The audit: written by [`Change::Note`] alone.
    1 Audit = 12,
    /// `NAME` → sealed value of a secret.
    1 Secret = 14,
    /// Faults that stay until a user acts on them: `CODE/KIND/NAME`.
    1 Fault = 15,
    /// What is pending or firing, and how often rules fired.
    1 AlertState = 16,
    /// Changes of alert states, newest first.
    1 AlertLog = 17,
    /// `USER/preferences`, `USER/grafana`, `USER/draft/KIND`: an account's personal data.
    1 Account = 18,
    /// `NODE_ID` → `model::standing::Standing` as JSON: who joins, leaves or was removed.
    1 Standing = 19,
    /// Who has taken an alert, by fingerprint.
    3 Care = 20,
    /// Pending escalation steps of alerts that are not taken, in order of time.
    3 Step = 21,
    /// `HOST_ID` → JSON: a host's latest report about itself.
    3 Host = 22,
    /// `EXPORTER` → `model::deployment::Deployment` as JSON: the rollout to its hosts.
    3 Deployment = 23,
    /// `SOURCE/KIND/NAME` → JSON: an object as it was last synced from another system.
    3 Source = 24,
    /// A cluster upgrade and each node's progress: `plan`, `node/NODE_ID`.
    3 Upgrade = 25,
    /// `pull/SOURCE` → the result of its last pull, `ask/SOURCE` → a request to pull now,
    /// `check/TARGET/ID` → the status reported by a service registered over `/v1`,
    /// `found/HOST/PACK` → marks that this service was once monitored automatically.
    4 Discovery = 26,
    /// `PROGRAM` → `model::version_rollout::VersionRollout` as JSON: the version that hosts run, and the rollout of a newer one.
    4 Renewal = 27,
    /// `clock`, and `run/JOB/…`: what jobs have reported; see the crate `job`.
    5 Job = 28,
    /// Outages and observed time of monitors; see `health::monitor::record`.
    7 Availability = 29,
}

/// What applying a command did.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Written {
    /// Log index; also the revision of everything it changed.
    pub index: u64,
    /// Objects that really changed (an equal put changes nothing).
    pub changed: Vec<Key>,
}

/// Why a command changed nothing although it was applied.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("precondition {position} failed")]
pub struct PreconditionFailed {
    /// Which of [`Command::preconditions`], from 0.
    pub position: usize,
    /// The actual revision; `None` if the object or row does not exist.
    pub found: Option<Revision>,
}
