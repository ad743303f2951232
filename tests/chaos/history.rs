//! The clients' operations and their results. The checkers get nothing else.

use serde::Serialize;

/// One operation of one client.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Op {
    pub client: u32,
    /// The node that responded, or was tried last (from 0).
    pub node: usize,
    /// Name of the object.
    pub key: String,
    /// Microseconds since the start of the run, before the first byte was sent.
    pub call_us: u64,
    /// Microseconds since the start of the run, after the response.
    pub ret_us: u64,
    pub end: End,
    pub what: Exchange,
}

/// How an operation ended, as the client knows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum End {
    /// It got a definite response.
    Ok,
    /// It certainly did not take effect.
    Fail,
    /// It may have taken effect, or still may.
    Info,
}

/// The request, and its result if the operation ended with [`End::Ok`].
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Exchange {
    /// A linearizable read; `None` = there is no such object.
    Read(Option<Seen>),
    /// A read that must be at least as new as `at_least`, a revision of this very object.
    Fresh { at_least: u64, found: Option<Seen> },
    /// An unconditional write of a unique value.
    Put { value: String, revision: u64 },
    /// A write of such a value if the object is at `expected` (`None` = if it is not there).
    Swap { expected: Option<u64>, value: String, outcome: Swapped },
    /// An acknowledged write, sent again with its idempotency key. It must change nothing, and return the first
    /// revision.
    Repeat { first: u64, again: u64 },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Swapped {
    /// At this revision.
    Done(u64),
    /// The object had another revision.
    Lost,
}

/// A value as it was read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Seen {
    pub value: String,
    pub revision: u64,
}

impl Op {
    /// Value and revision of a write that was acknowledged.
    pub fn acknowledged(&self) -> Option<(&str, u64)> {
        match (&self.what, self.end) {
            (Exchange::Put { value, revision }, End::Ok)
            | (Exchange::Swap { value, outcome: Swapped::Done(revision), .. }, End::Ok) => {
                Some((value, *revision))
            }
            _ => None,
        }
    }

    /// What a read of any kind found.
    pub fn seen(&self) -> Option<&Seen> {
        match (&self.what, self.end) {
            (Exchange::Read(found) | Exchange::Fresh { found, .. }, End::Ok) => found.as_ref(),
            _ => None,
        }
    }

    /// The value that a write tried to store, whatever its outcome.
    pub fn written(&self) -> Option<&str> {
        match &self.what {
            Exchange::Put { value, .. } | Exchange::Swap { value, .. } => Some(value),
            _ => None,
        }
    }
}
