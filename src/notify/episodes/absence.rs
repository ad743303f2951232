//! Whether this node's own Prometheus may be taken at its word. While the node is without quorum
//! its machine is cut off, as a rule, and everything it watches looks down; and for a while after
//! that, until targets were scraped and rules evaluated again.
//!
//! ```text
//! present ──no quorum for a while──► away ──quorum──► back ──settled──► present
//!                                     ▲                 │
//!                                     └────no quorum────┘
//! ```

use super::timing;
use crate::Programs;
use std::{
    sync::{Mutex, OnceLock, PoisonError},
    time::Duration,
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    host::RECONNECT,
    observed::{ProcessState, ProcessStatus},
    shard::{self, Shard},
};

/// Rules look back: a gap stays in view for about its own length, if it is no longer than this.
const LONGEST_SHADOW_MS: u64 = 300_000;

/// Where this node has been.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Absence {
    /// Among the others.
    #[default]
    Present,
    /// Without quorum.
    Away {
        /// Since when.
        since: UnixMs,
    },
    /// It has quorum again.
    Back {
        /// Since when.
        at: UnixMs,
        /// For how long it was away.
        gap_ms: u64,
    },
}

impl Absence {
    /// Its Prometheus may have run on without the node, and so without the outbound hosts, which take a while to
    /// connect again.
    pub(crate) fn restarted(now: UnixMs) -> Self {
        Self::Back { at: UnixMs(now.0 + RECONNECT.as_secs() * 1_000), gap_ms: 0 }
    }

    /// What follows: `lost` is how long there has been no quorum, `hold` how long that may last
    /// (every change of leaders does), `settle_ms` as [`super::timing::settle_ms`] says.
    pub(crate) fn next(
        self,
        lost: Option<Duration>,
        now: UnixMs,
        hold: Duration,
        settle_ms: u64,
    ) -> Self {
        let lost_since = |lost: Duration| {
            UnixMs(now.0.saturating_sub(u64::try_from(lost.as_millis()).unwrap_or(u64::MAX)))
        };
        match (self, lost) {
            (Self::Away { .. }, Some(_)) => self,
            (Self::Away { since }, None) => Self::Back { at: now, gap_ms: now.since(since) },
            (Self::Back { gap_ms, .. }, Some(lost)) if lost >= hold => {
                // What is left of the gap before is still in view.
                Self::Away { since: UnixMs(lost_since(lost).0.saturating_sub(gap_ms)) }
            }
            (Self::Present, Some(lost)) if lost >= hold => Self::Away { since: lost_since(lost) },
            (Self::Back { .. }, None) if self.doubt_ms(now, settle_ms).is_none() => Self::Present,
            _ => self,
        }
    }

    /// How long it was, or is by now, without quorum, as far as rules look back on it.
    pub(crate) fn gap_ms(self, now: UnixMs) -> u64 {
        let gap_ms = match self {
            Self::Present => 0,
            Self::Away { since } => now.since(since),
            Self::Back { gap_ms, .. } => gap_ms,
        };
        gap_ms.min(LONGEST_SHADOW_MS)
    }

    /// For how long what this node's replica alone fires is not believed; `None` = it is.
    pub(crate) fn doubt_ms(self, now: UnixMs, settle_ms: u64) -> Option<u64> {
        let whole_ms = settle_ms + self.gap_ms(now);
        match self {
            Self::Present => None,
            Self::Away { .. } => Some(whole_ms),
            Self::Back { at, .. } => (at.0 + whole_ms).checked_sub(now.0).filter(|left| *left > 0),
        }
    }

    /// Its replica has not evaluated what it scraped since it is back.
    pub(crate) fn is_unsettled(self, now: UnixMs, settle_ms: u64) -> bool {
        match self {
            Self::Present => false,
            Self::Away { .. } => true,
            Self::Back { at, .. } => now.since(at) < settle_ms,
        }
    }
}

/// A Prometheus that has started needs two rounds: a rate has no value before the second scrape.
fn is_catching_up(status: &ProcessStatus, now: UnixMs, settle_ms: u64) -> bool {
    let name = status.name.replace('-', "_");
    (name == shard::RULE || Shard::of_prometheus(&name).is_some())
        && (status.state == ProcessState::Starting
            || status.state == ProcessState::Ready && now.since(status.since) < 2 * settle_ms)
}

/// Shared by who follows it and who asks.
#[derive(Debug, Default)]
pub(crate) struct Whereabouts {
    absence: Mutex<Absence>,
    programs: OnceLock<Programs>,
}

impl Whereabouts {
    pub(crate) fn get(&self) -> Absence {
        *self.absence.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Set once, at the start of the node.
    pub(crate) fn follow(&self, programs: Programs) {
        let _ = self.programs.set(programs);
    }

    /// Whether this node's replica has not scraped and evaluated everything since it started, or came back.
    pub(crate) fn are_unsettled(&self, state: &DeclaredState) -> bool {
        self.get().is_unsettled(UnixMs(now_unix_ms()), timing::settle_ms(state))
            || self.is_starting(state)
    }

    /// The same for its start alone.
    pub(crate) fn is_starting(&self, state: &DeclaredState) -> bool {
        let (now, settle_ms) = (UnixMs(now_unix_ms()), timing::settle_ms(state));
        self.programs.get().is_some_and(|programs| {
            programs.borrow().values().any(|status| is_catching_up(status, now, settle_ms))
        })
    }

    pub(crate) fn set(&self, absence: Absence) {
        *self.absence.lock().unwrap_or_else(PoisonError::into_inner) = absence;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOLD: Duration = Duration::from_secs(5);
    const SETTLE: u64 = 45_000;

    fn after(from: Absence, lost_s: Option<u64>, now_s: u64) -> Absence {
        from.next(lost_s.map(Duration::from_secs), UnixMs(now_s * 1_000), HOLD, SETTLE)
    }

    #[test]
    fn a_prometheus_that_has_just_started_is_unsettled() {
        let is_unsettled = |name: &str, ready_for_ms: u64| {
            let status = ProcessStatus {
                name: name.to_owned(),
                state: ProcessState::Ready,
                pid: Some(1),
                restarts: 0,
                since: UnixMs(now_unix_ms() - ready_for_ms),
                adopted: false,
                error: None,
                failing: None,
            };
            let whereabouts = Whereabouts::default();
            whereabouts.follow(tokio::sync::watch::channel([(name.to_owned(), status)].into()).1);
            whereabouts.are_unsettled(&watchkeep_model::fixture::Declared::new().state())
        };
        assert!(is_unsettled("prometheus", 2_000) && is_unsettled("prometheus-1", SETTLE));
        assert!(!is_unsettled("prometheus", 2 * SETTLE) && !is_unsettled("alertmanager", 0));
    }

    #[test]
    fn after_a_restart_it_is_doubted_until_hosts_have_reconnected_and_were_scraped() {
        let restarted = Absence::restarted(UnixMs(100_000));
        assert_eq!(restarted.doubt_ms(UnixMs(100_000), SETTLE), Some(75_000));
        assert!(restarted.is_unsettled(UnixMs(174_000), SETTLE));
        assert_eq!(after(restarted, None, 175), Absence::Present);
    }

    #[test]
    fn a_change_of_leaders_is_no_absence() {
        assert_eq!(after(Absence::Present, Some(4), 100), Absence::Present);
        assert_eq!(after(Absence::Present, None, 101), Absence::Present);
    }

    #[test]
    fn who_was_away_is_doubted_until_it_has_settled_and_its_gap_is_out_of_view() {
        let away = after(Absence::Present, Some(6), 106);
        assert_eq!(away, Absence::Away { since: UnixMs(100_000) });
        let back = after(after(away, Some(60), 160), None, 220);
        assert_eq!(back, Absence::Back { at: UnixMs(220_000), gap_ms: 120_000 });
        assert_eq!(back.doubt_ms(UnixMs(220_000), SETTLE), Some(165_000));
        let unsettled = |at| back.is_unsettled(UnixMs(at), SETTLE);
        assert!(unsettled(264_999) && !unsettled(265_000));
        assert_eq!(after(back, None, 384), back);
        assert_eq!(after(back, None, 385), Absence::Present);
    }

    #[test]
    fn a_second_cut_while_the_first_is_in_view_adds_to_it() {
        let back = Absence::Back { at: UnixMs(220_000), gap_ms: 120_000 };
        assert_eq!(after(back, Some(2), 232), back);
        assert_eq!(after(back, Some(10), 240), Absence::Away { since: UnixMs(110_000) });
    }

    #[test]
    fn a_long_absence_does_not_silence_it_for_as_long_again() {
        let back = Absence::Back { at: UnixMs(0), gap_ms: 86_400_000 };
        assert_eq!(back.doubt_ms(UnixMs(0), SETTLE), Some(345_000));
    }
}
