//! Reads from a replica's data why a firing has left it: are the series that the rule read when it last held still
//! there, and are their windows full?
//!
//! ```text
//! expression ─► inputs, condition ─► plan: queries ─► reader ─► facts ─► verdict
//! ```
//!
//! `readings` decides when to read. All but that and `reader` is pure.

mod condition;
mod facts;
mod inputs;
pub(super) mod plan;
pub(super) mod reader;
pub(super) mod readings;
mod scope;
mod verdict;

pub use verdict::{Finding, MAX_WAIT_MS, Verdict};

use super::{SeenRule, track::TrackedAlert};
use std::collections::BTreeSet;
use watchkeep_base::timings::Timings;
use watchkeep_model::{UnixMs, fingerprint::Fingerprint};

/// The firings of one rule that left in the same round. They share their queries.
#[derive(Debug)]
pub struct Departures<'a> {
    pub group: &'a str,
    pub interval_ms: u64,
    /// At least one. Several if they have the same name and labels.
    pub rules: Vec<&'a SeenRule>,
    /// An evaluation that did not have them.
    pub at: UnixMs,
    /// The last round that had them.
    pub last_seen: UnixMs,
    /// The labels that their monitors have changed since they fired.
    pub relabelled: BTreeSet<String>,
    pub firings: Vec<(Fingerprint, &'a TrackedAlert)>,
}

pub(super) fn lookback_ms() -> u64 {
    Timings::get().lookback.as_secs() * 1_000
}

const fn before(at: UnixMs, ms: u64) -> UnixMs {
    UnixMs(at.0.saturating_sub(ms))
}
