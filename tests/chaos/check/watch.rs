//! Checks that a watcher was notified of every change. An event lists the objects that changed between the previous
//! event's index and its own. So every acknowledged write falls into exactly one event's span, and that event must
//! name the object or ask for everything to be read again.

use super::{super::history::Op, Verdict};
use serde::Serialize;
use std::collections::BTreeSet;

/// One event as a watcher got it.
#[derive(Debug, Clone, Serialize)]
pub struct ChangeEvent {
    /// Changes after this index…
    pub after: u64,
    /// …up to this one.
    pub upto: u64,
    pub keys: BTreeSet<String>,
    /// The event asks for everything to be read again.
    pub all: bool,
}

/// All events that one watcher received, in order.
#[derive(Debug, Default, Serialize)]
pub struct Watched {
    pub watcher: usize,
    pub heard: Vec<ChangeEvent>,
    /// Events whose index was not above that of the one before.
    pub went_back: Vec<String>,
}

/// Checks one watcher.
pub fn check(history: &[Op], watched: &Watched) -> Verdict {
    let mut verdict = Verdict::default();
    let who = watched.watcher;
    verdict
        .violations
        .extend(watched.went_back.iter().map(|what| format!("watcher {who} went back: {what}")));
    let Some(first) = watched.heard.first() else {
        verdict.violations.push(format!("watcher {who} heard nothing"));
        return verdict;
    };
    for (op, at) in history.iter().filter_map(|op| Some((op, op.acknowledged()?.1))) {
        if at <= first.after {
            continue;
        }
        let mut spans = watched.heard.iter().filter(|heard| heard.after < at && at <= heard.upto);
        if !spans.any(|heard| heard.all || heard.keys.contains(&op.key)) {
            let key = &op.key;
            verdict.violations.push(format!("watcher {who} never heard of {key} at {at}"));
        }
    }
    verdict
}
