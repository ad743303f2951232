//! How the machine's last outage went, by the signs of life that the agent keeps.

use super::{HOUR, sample::Moment};
use crate::{Consumer, Outage, OutageKind};
use serde::{Deserialize, Serialize};

/// With less of the memory available, a gap is a stall.
const STALL_RATIO: f64 = 0.03;
/// An outage is reported for this long after its end.
const REPORTED: f64 = HOUR;

/// Why the agent is stopped. A restart is neither.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stop {
    Agent,
    Shutdown,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Life {
    /// Empty before the first sign.
    boot: String,
    alive: f64,
    pub(crate) stop: Option<Stop>,
    pub(crate) available_ratio: Option<f64>,
    /// What has grown in memory.
    pub(crate) grown: Option<Consumer>,
    outage: Option<Ended>,
    /// The last scrape, if the agent has run without a gap since.
    #[serde(skip)]
    requested: Option<f64>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Ended {
    outage: Outage,
    time: f64,
}

impl Life {
    /// Whether its last sign is of this boot, and younger than `seconds`.
    pub(crate) fn was_alive_within(&self, seconds: f64, at: &Moment) -> bool {
        self.boot == at.boot && at.time - self.alive < seconds
    }

    /// Notes a sign of life. More than `gap` seconds since the last one are an outage.
    pub(crate) fn note(&mut self, at: &Moment, gap: f64) {
        let stop = self.stop.take();
        if !self.boot.is_empty() && (stop.is_some() || !self.was_alive_within(gap, at)) {
            let is_short_of_memory = self.available_ratio.is_some_and(|it| it < STALL_RATIO);
            let kind = match (stop, self.boot == at.boot) {
                (Some(Stop::Shutdown), false) => Some(OutageKind::ShutDown),
                (Some(Stop::Agent), true) => Some(OutageKind::AgentStopped),
                (None, _) if is_short_of_memory => Some(OutageKind::Stalled),
                (None, false) => Some(OutageKind::Reset),
                _ => None,
            };
            self.outage = kind.map(|it| self.ended(it, self.alive, at.time));
            self.requested = None;
            self.available_ratio = None;
        }
        self.boot.clone_from(&at.boot);
        self.alive = at.time;
    }

    /// Notes that Prometheus has reached the agent, whatever becomes of the scrape.
    pub(crate) fn note_request(&mut self, at: &Moment, gap: f64) {
        self.note(at, gap);
        if let Some(last) = self.requested.replace(at.time).filter(|last| at.time - last > gap) {
            self.outage = Some(self.ended(OutageKind::Unreachable, last, at.time));
        }
    }

    fn ended(&self, outage: OutageKind, began: f64, time: f64) -> Ended {
        let outage = Outage {
            outage,
            consumer: self.grown.clone().filter(|_| outage == OutageKind::Stalled),
            available_ratio: self.available_ratio.unwrap_or(1.0),
            seconds: time - began,
        };
        Ended { outage, time }
    }

    pub(crate) fn outage(&self, now: f64) -> Option<Outage> {
        let Ended { outage, time } = self.outage.clone().filter(|it| now - it.time < REPORTED)?;
        Some(Outage { seconds: outage.seconds + now - time, ..outage })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use OutageKind::*;

    const GAP: f64 = 90.0;

    fn at(time: f64, boot: &str) -> Moment {
        Moment { time, boot: boot.to_owned() }
    }

    #[test]
    fn a_gap_is_explained_only_by_clear_evidence() {
        for (stop, available, boot, expected) in [
            (Some(Stop::Shutdown), 0.01, "new", Some(ShutDown)),
            (None, 0.5, "new", Some(Reset)),
            (Some(Stop::Agent), 0.5, "old", Some(AgentStopped)),
            (None, 0.01, "old", Some(Stalled)),
            (None, 0.01, "new", Some(Stalled)),
            // Suspended, or the agent has crashed.
            (None, 0.5, "old", None),
            (Some(Stop::Agent), 0.5, "new", None),
        ] {
            let mut life = Life::default();
            life.note_request(&at(0.0, "old"), GAP);
            life.stop = stop;
            life.available_ratio = Some(available);
            life.note_request(&at(300.0, boot), GAP);
            life.note_request(&at(315.0, boot), GAP);
            let found = life.outage(320.0).map(|it| (it.outage, it.seconds));
            assert_eq!(found, expected.map(|it| (it, 320.0)), "{stop:?} {available} {boot}");
        }
    }

    #[test]
    fn a_machine_that_ran_without_being_scraped_was_unreachable() {
        let mut life = Life::default();
        life.note_request(&at(0.0, "a"), GAP);
        (1..5).for_each(|minute| life.note(&at(f64::from(minute) * 60.0, "a"), GAP));
        assert_eq!(life.outage(250.0), None);
        life.note_request(&at(300.0, "a"), GAP);
        assert_eq!(life.outage(300.0).unwrap().outage, Unreachable);
        assert_eq!(life.outage(300.0 + REPORTED), None);
    }
}
