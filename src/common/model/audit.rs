//! Audit records and their hash chain. Each record's hash is the SHA-256 of the previous hash and its own text, so no
//! record can be changed, removed or inserted without changing all later hashes.
//!
//! ```text
//! anchor (seq, hash) ─► record 1: SHA-256(anchor.hash ‖ text 1) ─► record 2: SHA-256(…) ─► head
//! ```
//!
//! The text is the JSON of a [`Record`] exactly as it was first written, and is never serialised again: a record with
//! fields of a newer binary keeps its bytes on every node. Its sequence number is part of the text. The store builds the
//! texts from [`Note::text`] and the changes that it applied; the API and `cli` read and verify them.

use super::UnixMs;
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// A link of the chain.
pub type Hash = [u8; 32];
/// What the chain of a new cluster begins with.
pub const GENESIS: Hash = [0; 32];
/// The format's name, in the first line of an export.
pub const EXPORT_FORMAT: &str = "watchkeep-audit-1";
/// The most objects that one record lists. The history has all of them.
pub const OBJECTS_MAX: usize = 200;

/// What was done, or tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verb {
    /// Declared objects were created, changed or deleted.
    Change,
    /// A revision was reverted.
    Revert,
    /// Somebody signed in, or tried to.
    SignIn,
    /// Somebody signed out.
    SignOut,
    /// A session was revoked: the user's own from elsewhere, or another user's.
    SessionEnd,
    /// A password was set.
    PasswordSet,
    /// A second factor was enabled, or its setup was started.
    FactorSet,
    /// A second factor was turned off, by its owner or an admin.
    FactorRemove,
    /// An API token was created.
    TokenMake,
    /// An API token was revoked.
    TokenRevoke,
    /// An API token was used from an address it was not used from before.
    TokenNewAddress,
    /// The value of a secret was set.
    SecretSet,
    /// A token that lets machines join was created.
    JoinTokenMake,
    /// A join token was revoked.
    JoinTokenRevoke,
    /// The feature level was raised, or the wait before that was set.
    LevelRaise,
    /// A replacement of the CA and the data key was started. Level 5.
    KeysReplace,
    /// An upgrade of all nodes was started, or ended.
    Upgrade,
    /// A machine was let into the cluster.
    MemberJoin,
    /// A node was taken out, or left.
    MemberRemove,
    /// Components of a bundle became available to the cluster.
    BundleAdd,
    /// A component was rolled back to an older version.
    BundleBack,
    /// A backup was made.
    SnapshotSave,
    /// The audit itself was exported.
    AuditExport,
    /// Expired records were removed.
    AuditPrune,
    /// A fault that stays until somebody acts on it was dismissed.
    FaultDismiss,
    /// An alert was acknowledged.
    AlertAcknowledge,
    /// An alert was assigned.
    AlertAssign,
    /// An alert was commented on.
    AlertComment,
    /// An acknowledgement was withdrawn.
    AlertRelease,
    /// The cluster was formed.
    Form,
    /// This cluster was made from a backup of another.
    Restore,
    /// This cluster was recovered from one node of another.
    Recover,
    /// A node has repaired damage by itself.
    Repair,
    /// Any other request that was refused for lack of permission.
    Request,
    /// A verb of a newer binary.
    #[serde(other)]
    Other,
}

/// The outcome of an action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    /// It was done.
    Done,
    /// It was refused: nothing was changed.
    Refused,
}

/// The part of a record that the acting code supplies. Texts are short and hold no secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    /// When, by the writer's clock.
    pub at: UnixMs,
    /// Account, `token/NAME`, `local/UID`, `node/ID` or `system`; empty if unknown.
    pub actor: String,
    pub verb: Verb,
    pub outcome: Ending,
    /// Code of the refusal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// `session`, `token`, `socket` or `link`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub via: Option<String>,
    /// Source address, or `uid N` on a node's own socket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The client's user agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Id of the request, as in its response and in the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// Method and path.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub route: Option<String>,
    /// The subject, if it is not a declared object: `user/ann`, `secret/smtp`, `node/7`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<String>,
    /// The reason that was given.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
    /// How many times in a row, until `last`; 0 and 1 are once.
    #[serde(default, skip_serializing_if = "is_once")]
    pub count: u32,
    /// The time of the last repetition, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<UnixMs>,
}

const fn is_once(count: &u32) -> bool {
    *count < 2
}

impl Note {
    /// A note for a successful action, without the optional fields.
    #[must_use]
    pub fn done(at: UnixMs, actor: impl Into<String>, verb: Verb) -> Self {
        Self {
            at,
            actor: actor.into(),
            verb,
            outcome: Ending::Done,
            code: None,
            via: None,
            from: None,
            agent: None,
            request: None,
            route: None,
            about: None,
            why: String::new(),
            count: 1,
            last: None,
        }
    }

    /// Sets the subject, for one that is not a declared object.
    #[must_use]
    pub fn about(mut self, what: impl Into<String>) -> Self {
        self.about = Some(what.into());
        self
    }

    /// As JSON: what the store keeps.
    #[must_use]
    pub fn text(&self) -> String {
        serde_json::to_string(self).expect("plain data has a JSON form")
    }
}

/// One object that a record's command changed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectChange {
    pub kind: String,
    pub name: String,
    /// Its revision before; none = it was created.
    pub before: Option<String>,
    /// Its revision now; none = it was deleted.
    pub after: Option<String>,
}

/// A record as it is read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// Position in the chain, from 1, without gaps.
    pub seq: u64,
    /// Log index; the revision of everything it changed.
    pub index: u64,
    /// What it changed, at most [`OBJECTS_MAX`].
    #[serde(default)]
    pub objects: Vec<ObjectChange>,
    /// How many objects it changed.
    #[serde(default)]
    pub n_objects: u64,
    #[serde(flatten)]
    pub note: Note,
}

/// The hash of a record with this text after one with the hash `previous`.
#[must_use]
pub fn link(previous: &Hash, text: &[u8]) -> Hash {
    Sha256::new().chain_update(previous).chain_update(text).finalize().into()
}

/// One end of the chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChainEnd {
    /// Position.
    pub seq: u64,
    /// Hash of the record there.
    pub hash: Hash,
}

/// A hash in lower-case hex.
#[must_use]
pub fn hex(hash: &Hash) -> String {
    HEXLOWER.encode(hash)
}

/// Reads [`hex`].
#[must_use]
pub fn parse_hex(text: &str) -> Option<Hash> {
    HEXLOWER.decode(text.trim().to_ascii_lowercase().as_bytes()).ok()?.try_into().ok()
}

/// Where the chain is broken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("record {seq}: {reason}")]
pub struct ChainError {
    /// The first record that does not fit.
    pub seq: u64,
    pub reason: String,
}

/// Verifies a chain record by record, from its anchor.
#[derive(Debug, Clone)]
pub struct Walk {
    at: ChainEnd,
    n_records: u64,
}

impl Walk {
    /// Starts after `anchor`.
    #[must_use]
    pub const fn from(anchor: ChainEnd) -> Self {
        Self { at: anchor, n_records: 0 }
    }

    /// The last record that was verified.
    #[must_use]
    pub const fn end(&self) -> ChainEnd {
        self.at
    }

    /// How many records were verified.
    #[must_use]
    pub const fn n_records(&self) -> u64 {
        self.n_records
    }

    /// Verifies the next record.
    ///
    /// # Errors
    /// The chain is broken there. The position does not advance.
    pub fn step(&mut self, hash: &Hash, text: &str) -> Result<(), ChainError> {
        #[derive(Deserialize)]
        struct Seq {
            seq: u64,
        }
        let wanted = self.at.seq + 1;
        let broken = |reason: String| Err(ChainError { seq: wanted, reason });
        match serde_json::from_str::<Seq>(text) {
            Ok(Seq { seq }) if seq == wanted => {}
            Ok(Seq { seq }) => return broken(format!("is missing: {seq} stands in its place")),
            Err(error) => return broken(format!("cannot be read: {error}")),
        }
        if link(&self.at.hash, text.as_bytes()) != *hash {
            return broken("its hash is not that of its text after the record before it".into());
        }
        self.at = ChainEnd { seq: wanted, hash: *hash };
        self.n_records += 1;
        Ok(())
    }
}

/// First line of an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditFileHead {
    /// [`EXPORT_FORMAT`].
    pub format: String,
    /// Id of the cluster.
    pub cluster: String,
    /// Number of the record before the first one; 0 = there was none.
    pub seq: u64,
    pub hash: String,
}

impl AuditFileHead {
    /// The head of an export of `cluster` that starts after `anchor`.
    #[must_use]
    pub fn new(cluster: &str, anchor: ChainEnd) -> Self {
        let format = EXPORT_FORMAT.to_owned();
        let hash = hex(&anchor.hash);
        Self { format, cluster: cluster.to_owned(), seq: anchor.seq, hash }
    }

    /// Where the chain starts; `None` if the file is not an export.
    #[must_use]
    pub fn anchor(&self) -> Option<ChainEnd> {
        let hash = parse_hex(&self.hash).filter(|_| self.format == EXPORT_FORMAT)?;
        Some(ChainEnd { seq: self.seq, hash })
    }
}

/// One record as a line of an export. Its text is embedded unchanged.
#[must_use]
pub fn line(hash: &Hash, text: &str) -> String {
    format!("{{\"hash\":\"{}\",\"record\":{text}}}\n", hex(hash))
}

/// Parses a [`line`] without its newline.
#[must_use]
pub fn parse_line(line: &str) -> Option<(Hash, &str)> {
    let (hash, rest) = line.strip_prefix("{\"hash\":\"")?.split_once('"')?;
    let text = rest.strip_prefix(",\"record\":")?.strip_suffix('}')?;
    Some((parse_hex(hash)?, text))
}

#[cfg(test)]
#[path = "audit_tests.rs"]
mod tests;
