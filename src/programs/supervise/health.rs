//! Derives a process's health from its probe results. Pure: the caller passes the time.

use super::config::Timing;
use std::time::Duration;
use tokio::time::Instant;

/// This many failed probes in a row make a ready program unhealthy.
const MAX_FAILURES: u32 = 3;

/// The effect of one probe result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// It has become ready (again).
    Ready,
    /// It was ready and has failed often enough in a row.
    Unhealthy,
    /// Nothing changed.
    Same,
}

/// The health of one process since it was started or adopted.
#[derive(Debug)]
pub(super) struct Health {
    timing: Timing,
    is_ready: bool,
    was_ready: bool,
    n_failures: u32,
    pub(super) next_probe: Instant,
    /// When it counts as stuck, unless it has been ready by then.
    pub(super) start_deadline: Instant,
    ready_since: Option<Instant>,
}

impl Health {
    pub(super) fn new(timing: Timing, now: Instant, start_timeout: Duration) -> Self {
        Self {
            timing,
            is_ready: false,
            was_ready: false,
            n_failures: 0,
            next_probe: now,
            start_deadline: now + start_timeout,
            ready_since: None,
        }
    }

    pub(super) fn was_ready(&self) -> bool {
        self.was_ready
    }

    /// Whether it has been ready without a break for `healthy_after`, which resets the restart backoff.
    pub(super) fn is_stable(&self, now: Instant) -> bool {
        self.ready_since.is_some_and(|since| now - since >= self.timing.healthy_after)
    }

    pub(super) fn record_probe(&mut self, succeeded: bool, now: Instant) -> Verdict {
        let verdict = if succeeded { self.record_success(now) } else { self.record_failure() };
        let interval =
            if self.is_ready { self.timing.probe_ready } else { self.timing.probe_starting };
        self.next_probe = now + interval;
        verdict
    }

    fn record_success(&mut self, now: Instant) -> Verdict {
        self.n_failures = 0;
        if self.is_ready {
            return Verdict::Same;
        }
        self.is_ready = true;
        self.was_ready = true;
        self.ready_since = Some(now);
        Verdict::Ready
    }

    fn record_failure(&mut self) -> Verdict {
        self.n_failures += 1;
        if !self.is_ready || self.n_failures < MAX_FAILURES {
            return Verdict::Same;
        }
        self.is_ready = false;
        self.ready_since = None;
        Verdict::Unhealthy
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_three_failed_probes_in_a_row_make_it_unhealthy() {
        let now = Instant::now();
        let mut health = Health::new(Timing::default(), now, Duration::from_secs(1));
        assert_eq!(health.record_probe(false, now), Verdict::Same);
        assert!(!health.was_ready());
        assert_eq!(health.record_probe(true, now), Verdict::Ready);
        for _ in 0..5 {
            assert_eq!(health.record_probe(false, now), Verdict::Same);
            assert_eq!(health.record_probe(false, now), Verdict::Same);
            assert_eq!(health.record_probe(true, now), Verdict::Same);
        }
        let verdicts: Vec<_> = (0..4).map(|_| health.record_probe(false, now)).collect();
        assert_eq!(verdicts, [Verdict::Same, Verdict::Same, Verdict::Unhealthy, Verdict::Same]);
        assert_eq!(health.record_probe(true, now), Verdict::Ready);
    }

    #[test]
    fn a_process_is_stable_only_after_an_unbroken_ready_period() {
        let timing = Timing::default();
        let begin = Instant::now();
        let mut health = Health::new(timing, begin, Duration::from_secs(1));
        health.record_probe(true, begin);
        let later = begin + timing.healthy_after;
        assert!(!health.is_stable(later - Duration::from_millis(1)));
        assert!(health.is_stable(later));
        for _ in 0..MAX_FAILURES {
            health.record_probe(false, later);
        }
        health.record_probe(true, later);
        assert!(!health.is_stable(later));
    }
}
