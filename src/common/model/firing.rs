//! Terms for the end of a firing, shared by the history and the messages.

use serde::{Deserialize, Serialize};

/// Why a firing ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EndReason {
    /// It goes on as another alert, with other labels or another severity. Level 5.
    Replaced,
    /// Its rule or threshold was changed. Level 5.
    Changed,
    /// Its monitor or rule was removed. Level 5.
    Removed,
    /// Its condition no longer holds. Level 5.
    Recovered,
}

impl EndReason {
    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Replaced => "replaced",
            Self::Changed => "changed",
            Self::Removed => "removed",
            Self::Recovered => "recovered",
        }
    }
}

/// Whether the Prometheus and Thanos Rule of one node have caught up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CatchUp {
    Done,
    /// One of them has just started.
    AfterStart,
    /// The node is cut off from the others, or was so until a moment ago.
    AfterCut,
}
