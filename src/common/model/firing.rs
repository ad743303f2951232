//! Terms for the end of a firing, shared by the history and the messages.

use serde::{Deserialize, Serialize};

const LEVEL: u32 = 7;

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
    /// Its monitor was paused. Level 7.
    Paused,
    /// A series that its rule read is no longer reported. Level 7.
    Gone,
    /// Its rule no longer applies: the value is not a number, or only a side condition has ended. Level 7.
    Unmatched,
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
            Self::Paused => "paused",
            Self::Gone => "gone",
            Self::Unmatched => "unmatched",
            Self::Recovered => "recovered",
        }
    }

    /// The closest reason that every node of a cluster at this feature level can read.
    #[must_use]
    pub const fn at_level(self, level: u32) -> Self {
        match self {
            Self::Gone if level < LEVEL => Self::Removed,
            Self::Unmatched if level < LEVEL => Self::Changed,
            _ => self,
        }
    }
}

/// The values of the label `replica` that are removed from alerts; `None` for all. These two are Prometheus' external
/// label, which relabelling cannot distinguish from an exporter's. All nodes must agree, or one alert would be two.
#[must_use]
pub const fn own_replica_labels(level: u32) -> Option<[&'static str; 2]> {
    if level < LEVEL { None } else { Some(["a", "b"]) }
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
