//! Merges an alert's states in Prometheus with the firings that Alertmanager reported to the notifier. A firing that both
//! have is listed once, with Prometheus' timestamps.
//!
//! ```text
//! Prometheus    pending ── firing ──────────────────────── resolved
//! Alertmanager               firing ── resolved   firing ── resolved     (it lost the alert in between)
//! timeline      pending, firing, resolved, firing, resolved
//! ```

use super::Entry;
use watchkeep_model::{UnixMs, firing::EndReason};
use watchkeep_notify::record::episode::Episode;
use watchkeep_observe::rules::{State, Transition};

/// From when to when an alert fired.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Firing {
    /// Zero if the history no longer has the start.
    pub(super) from: UnixMs,
    /// `None` = it still fires.
    pub(super) to: Option<UnixMs>,
}

impl Firing {
    const fn of(episode: &Episode) -> Self {
        Self { from: episode.span.starts_at, to: episode.span.ends_at }
    }

    fn end(self) -> UnixMs {
        self.to.unwrap_or(UnixMs(u64::MAX))
    }

    fn overlaps(self, other: Self) -> bool {
        self.from <= other.end() && other.from <= self.end()
    }
}

/// Adds the entries of both sources, and returns the firings of both, unordered.
pub(super) fn of_states<'a>(
    episodes: &[Episode],
    states: &[Transition],
    entries: &mut Vec<Entry<'a>>,
) -> Vec<Firing> {
    entries.extend(states.iter().map(of_transition));
    let mut firings = firings(states);
    let notified: Vec<Firing> = episodes.iter().map(Firing::of).collect();
    for (episode, stored) in notified.iter().zip(episodes) {
        let same = firings.iter().find(|firing| firing.overlaps(*episode));
        let others =
            || notified.iter().filter(|other| same.is_some_and(|same| same.overlaps(**other)));
        let first = others().all(|other| other.from >= episode.from);
        let last = others().all(|other| other.end() <= episode.end());
        if same.is_none() || !first {
            entries.push(Entry::plain(episode.from, "firing", ""));
        }
        let has_end_entry = same.is_some_and(|same| last && same.to.is_some());
        let end = stored.end_reason.map(EndReason::as_str);
        let resolved = |at| Entry { end, ..Entry::plain(at, "resolved", "") };
        entries.extend(episode.to.filter(|_| !has_end_entry).map(resolved));
    }
    firings.extend(notified);
    firings
}

fn of_transition<'a>(transition: &Transition) -> Entry<'a> {
    // An alert that clears before it fires has no value worth showing.
    let shown = transition.value.filter(|_| transition.to != State::Inactive);
    let text = shown.map_or_else(String::new, |value| value.to_string());
    let end = transition.reason.map(EndReason::as_str);
    Entry { end, ..Entry::plain(transition.at, transition.to.as_str(), text) }
}

/// `states` is oldest first.
fn firings(states: &[Transition]) -> Vec<Firing> {
    let mut firings: Vec<Firing> = Vec::new();
    for transition in states {
        let at = transition.at;
        match (transition.to, firings.last_mut()) {
            (State::Firing, _) => firings.push(Firing { from: at, to: None }),
            (State::Resolved, Some(open @ Firing { to: None, .. })) => open.to = Some(at),
            (State::Resolved, _) => firings.push(Firing { from: UnixMs(0), to: Some(at) }),
            _ => {}
        }
    }
    firings
}
