//! Judges what one channel got about one alert.

use super::{Fault, Tolerances, Verdict, Violation, facts::Facts};
use crate::{
    EndReason, Kind, Message, Ms, Receiver, Status, Subject,
    spans::{NEVER, Period, Spans},
};

pub(super) struct Thread<'a> {
    pub(super) subject: &'a Subject,
    pub(super) receiver: Receiver,
    pub(super) messages: Vec<&'a Message>,
    /// When the alert went elsewhere.
    pub(super) unrouted: Vec<Period>,
    /// When the channel failed, or waited for a retry.
    pub(super) broken: Spans,
    pub(super) facts: &'a Facts,
    pub(super) tolerances: &'a Tolerances,
}

/// A "firing" whose end has not come yet.
#[derive(Clone, Copy)]
struct Open {
    since: Ms,
    episode: u64,
    /// The earliest outage that it can be about.
    outage: Option<usize>,
}

impl Thread<'_> {
    pub(super) fn judge(mut self, verdict: &mut Verdict) {
        let mut faults = self.abandoned();
        self.messages = self.without_hand_over();
        faults.extend(self.out_of_order().chain(self.wrong_messages()));
        let demands = self.demands();
        verdict.demanded += demands.len();
        let unmet: Vec<_> = demands.iter().filter_map(|it| self.unmet(it, &faults)).collect();
        verdict.violations.extend(unmet.into_iter().chain(faults).map(|(at, fault)| Violation {
            at,
            fault,
            receiver: self.receiver,
            subject: self.subject.clone(),
        }));
    }

    /// Each "firing" after an end needs an outage of its own. The same message twice is no fault.
    fn wrong_messages(&self) -> Vec<(Ms, Fault)> {
        let mut faults = Vec::new();
        let mut open = None::<Open>;
        let mut next_outage = 0;
        for &&Message { at, status, episode, .. } in &self.messages {
            let is_past = |it: &mut Open| {
                status == Status::Firing && episode > it.episode
                    || self.forgotten_at(it.since).is_some_and(|restore| restore <= at)
            };
            faults.extend(open.take_if(is_past).and_then(|firing| self.overdue_end(firing, at)));
            match (status, open) {
                (Status::Firing, _) => {
                    let outage =
                        (next_outage..self.facts.outages.len()).find(|it| self.may_fire(*it, at));
                    if outage.is_none() {
                        faults.push((at, Fault::FalseAlarm));
                    } else if open.is_none() && self.is_well_within(&self.facts.suppressions, at) {
                        faults.push((at, Fault::NotSuppressed));
                    } else if open.is_none() && self.is_well_within(&self.unrouted, at) {
                        faults.push((at, Fault::WrongReceiver));
                    }
                    open = open.or(Some(Open { since: at, episode, outage }));
                }
                (Status::Resolved(reason), Some(firing)) => {
                    open = None;
                    faults.extend(self.overdue_end(firing, at));
                    let Some(outage) = firing.outage else { continue };
                    if self.may_end_anyway(firing, reason, at) {
                        continue;
                    }
                    // Alertmanager gives a node without quorum no reasons, and the hand-over may repeat a start.
                    let is_settled = !self.facts.unsettled.contains(at);
                    let fault = self
                        .wrong_end(outage, reason, at)
                        .filter(|it| is_settled || *it != Fault::WrongReason);
                    if is_settled && fault != Some(Fault::EarlyEnd) {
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
        let facts = self.facts;
        let outage = self.facts.outages[outage].possible();
        let need = facts.rule.hold + self.tolerances.resolve;
        outage.start <= at && at <= facts.due(outage.end, need, &facts.blind)
    }

    /// A message that was under way when the period began may still arrive.
    fn is_well_within(&self, periods: &[Period], at: Ms) -> bool {
        let obstacles = self.facts.blind.union(&self.broken);
        periods.iter().map(|it| it.certain()).any(|it| {
            at < it.end && at > self.facts.due(it.start, self.tolerances.notify, &obstacles)
        })
    }

    /// The ends that may come although the outage goes on. A new "firing" has to follow them.
    fn may_end_anyway(&self, firing: Open, reason: EndReason, at: Ms) -> bool {
        let facts = self.facts;
        let is_unsettled = facts.unsettled.contains(at);
        match (reason, facts.monitor.kind) {
            (EndReason::Replaced, _) => is_unsettled || firing.since < facts.origin(at),
            // Without data nothing shows that the edited rule still holds.
            (EndReason::Changed, Kind::Rule(_)) => {
                facts.blind.touches(firing.since..at) && self.has_happened(reason, firing.since, at)
            }
            // A node without quorum takes a lack of data for a recovery. A site always has data.
            (EndReason::Recovered, kind) => is_unsettled && kind != Kind::Site,
            _ => false,
        }
    }

    fn has_happened(&self, reason: EndReason, from: Ms, to: Ms) -> bool {
        self.facts
            .endings
            .iter()
            .any(|&(cause, (earliest, latest))| cause == reason && earliest <= to && latest >= from)
    }

    /// When the end of something that was over at `over` has to arrive.
    pub(super) fn end_due(&self, over: Ms) -> Ms {
        let need = self.facts.rule.hold + self.tolerances.resolve;
        self.facts.due(over, need, &self.facts.blind.union(&self.facts.muted).union(&self.broken))
    }

    fn overdue_end(&self, firing: Open, ended: Ms) -> Option<(Ms, Fault)> {
        let episode = self.facts.episodes.iter().rfind(|it| it.start <= firing.since)?;
        let due = self.end_due(episode.end.max(firing.since));
        let ended = ended.min(self.forgotten_at(firing.since).unwrap_or(NEVER));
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
        (!self.has_happened(reason, ended.end.0, at)).then_some(Fault::WrongReason)
    }
}
