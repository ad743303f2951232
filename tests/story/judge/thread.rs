//! Judges what one receiver got about one alert.

use super::{Fault, Tolerances, Verdict, Violation, facts::Facts};
use crate::{
    EndReason, Message, Ms, Receiver, Status, Subject,
    spans::{NEVER, Period},
};

pub(super) struct Thread<'a> {
    pub(super) subject: &'a Subject,
    pub(super) receiver: Receiver,
    pub(super) messages: Vec<&'a Message>,
    pub(super) facts: &'a Facts,
    pub(super) tolerances: &'a Tolerances,
}

/// A "firing" whose end has not come yet.
#[derive(Clone, Copy)]
struct Open {
    since: Ms,
    /// The earliest outage that it can be about.
    outage: Option<usize>,
}

impl Thread<'_> {
    pub(super) fn judge(&self, verdict: &mut Verdict) {
        let deadlines = self.deadlines();
        verdict.demanded += deadlines.len();
        let missed = deadlines.into_iter().filter(|(start, due)| !self.is_notified(*start, *due));
        let missed = missed.map(|(_, due)| (due, Fault::NotNotified));
        verdict.violations.extend(missed.chain(self.wrong_messages()).map(|(at, fault)| {
            Violation { at, fault, receiver: self.receiver, subject: self.subject.clone() }
        }));
    }

    /// For each outage that has to be notified: the start of its episode, and when the message is due.
    fn deadlines(&self) -> Vec<(Ms, Ms)> {
        let Tolerances { notify, step, .. } = *self.tolerances;
        let escalation =
            if matches!(self.receiver, Receiver::Escalation(_)) { step + notify } else { 0 };
        let need = self.facts.rule.delay + notify + escalation;
        let excused = self.facts.excused.union(&self.facts.acknowledged);
        let deadline = |outage: &Period| {
            let due =
                excused.gaps(outage.certain()).find_map(|it| self.facts.due_within(it, need))?;
            let episode = self.facts.episodes.iter().rfind(|it| it.start <= outage.start.0)?;
            Some((episode.start, due))
        };
        self.facts.outages.iter().filter_map(deadline).collect()
    }

    /// Whether the receiver knows at `due` that the alert fires, from a message about this episode.
    fn is_notified(&self, episode_start: Ms, due: Ms) -> bool {
        let last = self.messages.iter().rfind(|it| it.at <= due);
        last.is_some_and(|it| it.status == Status::Firing && it.at >= episode_start)
    }

    /// Each "firing" after an end needs an outage of its own. The same message twice is no fault.
    fn wrong_messages(&self) -> Vec<(Ms, Fault)> {
        let mut faults = Vec::new();
        let (mut open, mut next_outage) = (None::<Open>, 0);
        for &&Message { at, status, .. } in &self.messages {
            match (status, open) {
                (Status::Firing, _) => {
                    let outage =
                        (next_outage..self.facts.outages.len()).find(|it| self.may_fire(*it, at));
                    if outage.is_none() {
                        faults.push((at, Fault::FalseAlarm));
                    } else if open.is_none() && self.is_suppressed(at) {
                        faults.push((at, Fault::NotSuppressed));
                    }
                    open = open.or(Some(Open { since: at, outage }));
                }
                (Status::Resolved(reason), Some(firing)) => {
                    open = None;
                    faults.extend(self.overdue_end(firing, at));
                    let Some(outage) = firing.outage else { continue };
                    let fault = self.wrong_end(outage, reason, at);
                    if fault != Some(Fault::EarlyEnd) {
                        next_outage = outage + 1;
                    }
                    faults.extend(fault.map(|fault| (at, fault)));
                }
                (Status::Resolved(_), None) => {}
            }
        }
        faults.extend(open.and_then(|firing| self.overdue_end(firing, NEVER)));
        faults
    }

    fn may_fire(&self, outage: usize, at: Ms) -> bool {
        let (facts, outage) = (self.facts, self.facts.outages[outage].possible());
        let need = facts.rule.hold + self.tolerances.resolve;
        outage.start <= at && at <= facts.due(outage.end, need, &facts.blind)
    }

    /// A message that was under way when the suppression began may still arrive.
    fn is_suppressed(&self, at: Ms) -> bool {
        self.facts.suppressions.iter().map(|it| it.certain()).any(|it| {
            at < it.end && at > self.facts.due(it.start, self.tolerances.notify, &self.facts.blind)
        })
    }

    /// When the end of something that was over at `over` has to arrive.
    fn end_due(&self, over: Ms) -> Ms {
        let need = self.facts.rule.hold + self.tolerances.resolve;
        self.facts.due(over, need, &self.facts.excused)
    }

    fn overdue_end(&self, firing: Open, ended: Ms) -> Option<(Ms, Fault)> {
        let episode = self.facts.episodes.iter().rfind(|it| it.start <= firing.since)?;
        let due = self.end_due(episode.end.max(firing.since));
        (due < ended).then_some((due, Fault::NoEnd))
    }

    /// `first` is the earliest outage that the end can be about.
    fn wrong_end(&self, first: usize, reason: EndReason, at: Ms) -> Option<Fault> {
        let outages = &self.facts.outages[first..];
        let is_broken = outages.iter().any(|it| it.certain().contains(&at));
        // The end of one outage may have been held back until the next has begun.
        let is_ended =
            |it: &&Period| it.end.0 <= at && (!is_broken || at <= self.end_due(it.end.1));
        let Some(ended) = outages.iter().find(is_ended) else { return Some(Fault::EarlyEnd) };
        let happened = |(cause, (earliest, latest)): &(EndReason, (Ms, Ms))| {
            *cause == reason && *earliest <= at && *latest >= ended.end.0
        };
        (!self.facts.endings.iter().any(happened)).then_some(Fault::WrongReason)
    }
}
