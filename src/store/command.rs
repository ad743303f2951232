//! What a write says: who, why, when, under which conditions, and which rows change.
//!
//! The state machine knows rows, not meanings: everything that needs judgement (is this rule
//! valid, which episode does this alert belong to) is decided before, against a read state, and
//! guarded by preconditions. So a newer binary can change its judgement without a mixed cluster
//! diverging.

use bytes::Bytes;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{Kind, Name, Revision, UnixMs, audit::Note, label::Labels, resource::Key};

/// One write, applied whole or not at all. At most 1 MiB encoded; [`super::Store::write`] stages
/// larger ones by itself.
#[derive(Debug, Clone, PartialEq)]
pub struct Command {
    /// Random; a repeated one answers with the first outcome instead of applying again.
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
    /// One of now, with a request id of its own.
    ///
    /// # Errors
    /// The system gave no randomness.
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

/// The JSON of a [`Note`], kept byte by byte: a newer binary may say more in it.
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

// Before the name the feature level from which on its rows may be written:
// `model::level::FEATURE_LEVEL` for a new one.
spaces! {
    /// Facts about the cluster: `meta`, `ca`, `ca_key` (sealed), `trusted_keys/ID`, `formed_by`.
    1 Cluster = 1,
    /// `NODE_ID` → `model::cluster::Member` as JSON.
    1 Member = 2,
    /// `USER` → password hash, `token/ID` → token hash, `disabled/USER` → when that was,
    /// `vouched/ID` → who from outside made the link of a screen.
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
    /// Faults that stay until somebody acts on them: `CODE/KIND/NAME`.
    1 Fault = 15,
    /// What is pending or firing, and how often rules fired.
    1 AlertState = 16,
    /// Changes of alert states, newest first.
    1 AlertLog = 17,
    /// `USER/preferences`, `USER/grafana`, `USER/draft/KIND`: what an account keeps for itself.
    1 Account = 18,
    /// `NODE_ID` → `model::standing::Standing` as JSON: who joins, leaves or was removed.
    1 Standing = 19,
    /// Who looks after an alert, by fingerprint.
    3 Care = 20,
    /// Who is told next while nobody takes an alert, in order of time.
    3 Step = 21,
    /// `HOST_ID` → `model::host::Kept` as JSON: what a host said of itself last.
    3 Host = 22,
    /// `EXPORTER` → `model::deployment::Deployment` as JSON: how it comes to its hosts.
    3 Deployment = 23,
    /// `SOURCE/KIND/NAME` → `admission::sync::Known` as JSON: what another system said of an object last.
    3 Source = 24,
    /// A binary for all nodes and how far each is: `plan`, `node/NODE_ID`.
    3 Upgrade = 25,
    /// `pull/SOURCE` → how its last pull went, `ask/SOURCE` → a pull that somebody wants now,
    /// `check/TARGET/ID` → what a service registered over `/v1` says of itself.
    /// `found/HOST/PACK` = what runs there was monitored once without anybody's doing.
    4 Discovery = 26,
    /// `PROGRAM` → `model::renewal::Renewal` as JSON: which version hosts run, and how a newer one comes to them.
    4 Renewal = 27,
    /// `clock`, and `run/JOB/…`: what jobs have reported; see the crate `job`.
    5 Job = 28,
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
    /// The revision that is there instead; `None` = nothing is there.
    pub found: Option<Revision>,
}
