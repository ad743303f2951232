//! Decides from the facts about a firing whether it is over. `DESIGN.md` has the same as a table.

use super::lookback_ms;
use watchkeep_model::{UnixMs, label::Labels};

/// An open alert swallows the next outage, so only a dead source of its own keeps it longer. With the waits that may
/// follow, this stays within an hour.
pub const MAX_WAIT_MS: u64 = 50 * 60_000;

/// What one replica's data says about a firing that has left. Where replicas differ, the later variant wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    Paused,
    Gone,
    Wait,
    NoData,
    Unmatched,
    Recovered,
    /// The next evaluation will have it again: a slow scrape lands after the evaluation that missed it.
    Holds,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Finding {
    pub verdict: Verdict,
    /// The replica had the firing, so it knows which series the rule read. Another shard or a new node does not.
    pub has_history: bool,
}

impl Finding {
    /// Stands for a replica that has not been queried yet.
    pub const UNKNOWN: Self = Self { verdict: Verdict::Wait, has_history: true };

    /// The verdict of all replicas. What is gone from one shard may have moved to another.
    pub fn combine(findings: impl Iterator<Item = Self>) -> Verdict {
        let rank = |Self { verdict, has_history }| match verdict {
            Verdict::Holds => (Some(verdict), verdict),
            Verdict::NoData if !has_history => (Some(Verdict::Gone), verdict),
            _ => (has_history.then_some(verdict), verdict),
        };
        findings.map(rank).max().map_or(Verdict::Wait, |(_, verdict)| verdict)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct DeadSource {
    /// The firing is about it, or the rule has no value without it. Otherwise it may be a bystander in a sum.
    pub(super) is_own: bool,
    /// The series that shows it; `None` for a recording rule.
    pub(super) series: Option<Labels>,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Timeline {
    /// The last evaluation that had the firing.
    pub(super) held: UnixMs,
    /// When a source or the replica last came back.
    pub(super) returned: Option<UnixMs>,
    /// The evaluation that the facts are about.
    pub(super) at: UnixMs,
    /// All the time in which no source was down. One that keeps failing would restart the waits for ever.
    pub(super) undecided_ms: u64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Facts {
    pub(super) holds: bool,
    pub(super) dead_source: Option<DeadSource>,
    /// A series that the rule read has no current sample.
    pub(super) is_lost: bool,
    /// That leaves its input or the rule without a value.
    pub(super) is_empty: bool,
    /// A lost series is that of a paused monitor.
    pub(super) is_paused: bool,
    pub(super) is_unmatched: bool,
    /// The longest window that has a gap.
    pub(super) thin_ms: u64,
    /// How long windows and recordings take to fill.
    pub(super) refill_ms: u64,
    /// How long a sample takes through the recording rules.
    pub(super) recording_ms: u64,
}

impl Facts {
    /// When a query fails, nothing shows that the series are still there.
    pub(super) fn unreadable() -> Self {
        Self { is_lost: true, is_empty: true, ..Self::default() }
    }

    pub(super) fn verdict(
        &self,
        Timeline { held, returned, at, undecided_ms }: Timeline,
    ) -> Verdict {
        let waited_ms = at.since(returned.unwrap_or(held).max(held));
        let is_overdue = at.since(held) >= MAX_WAIT_MS;
        let may_wait = waited_ms.max(undecided_ms) < MAX_WAIT_MS;
        let waits = [
            (returned.is_some(), self.refill_ms),
            (self.is_lost, lookback_ms() + self.recording_ms),
            (!is_overdue, self.thin_ms),
        ];
        match &self.dead_source {
            _ if self.holds && may_wait => Verdict::Holds,
            Some(source) if source.is_own || !is_overdue => Verdict::NoData,
            Some(_) => Verdict::Gone,
            None if may_wait && waits.iter().any(|&(applies, ms)| applies && waited_ms < ms) => {
                Verdict::Wait
            }
            // After the waits: the paused monitor may be a bystander, beside a series that is about to return.
            None if self.is_paused => Verdict::Paused,
            None if self.is_empty => Verdict::Gone,
            None if self.is_unmatched => Verdict::Unmatched,
            None => Verdict::Recovered,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Verdict::*, *};

    const DAY_MS: u64 = 86_400_000;

    /// The minute at which the firing ends, and how.
    fn end(facts: &Facts, returned: Option<u64>) -> Option<(u64, Verdict)> {
        let at = |minute: u64| UnixMs(minute * 60_000);
        let mut all = (returned.unwrap_or(0)..2_000).map(|it| {
            (
                it,
                facts.verdict(Timeline {
                    held: at(0),
                    returned: returned.map(at),
                    at: at(it),
                    undecided_ms: 0,
                }),
            )
        });
        all.find(|(_, verdict)| matches!(verdict, Gone | Paused | Unmatched | Recovered))
    }

    #[test]
    fn only_a_dead_source_of_its_own_keeps_a_firing_for_more_than_an_hour() {
        let dead = |is_own| Facts {
            dead_source: Some(DeadSource { is_own, series: None }),
            ..Facts::default()
        };
        assert_eq!(end(&dead(true), None), None);
        for (facts, expected) in [
            (dead(false), (50, Gone)),
            (Facts { is_lost: true, is_paused: true, ..Facts::default() }, (5, Paused)),
            (Facts::unreadable(), (5, Gone)),
            (Facts { thin_ms: DAY_MS, ..Facts::default() }, (50, Recovered)),
            (Facts { recording_ms: DAY_MS, ..Facts::unreadable() }, (50, Gone)),
            (Facts { holds: true, is_unmatched: true, ..Facts::default() }, (50, Unmatched)),
        ] {
            assert_eq!(end(&facts, None), Some(expected), "{facts:?}");
        }
    }

    #[test]
    fn waits_count_from_the_return_of_a_source() {
        let rate = Facts { refill_ms: 120_000, ..Facts::default() };
        assert_eq!(end(&rate, None), Some((0, Recovered)));
        assert_eq!(end(&rate, Some(600)), Some((602, Recovered)));
        assert_eq!(end(&Facts::unreadable(), Some(600)), Some((605, Gone)));
        let at = UnixMs(DAY_MS);
        let flapping =
            Timeline { held: UnixMs(0), returned: Some(at), at, undecided_ms: MAX_WAIT_MS };
        assert_eq!(rate.verdict(flapping), Recovered);
    }

    #[test]
    fn a_replica_without_history_does_not_overrule_one_with() {
        let combine = |with, without| {
            let findings = [(with, true), (without, false)].into_iter();
            Finding::combine(
                findings.map(|(verdict, has_history)| Finding { verdict, has_history }),
            )
        };
        assert_eq!([combine(NoData, Recovered), combine(Wait, Gone)], [NoData, Wait]);
        assert_eq!([combine(Gone, NoData), combine(Recovered, Holds)], [NoData, Holds]);
        assert_eq!(combine(Gone, Recovered), Gone);
    }
}
