//! When a channel's last message about an alert has to be "firing".

use super::{Fault, Tolerances, thread::Thread};
use crate::{
    Kind, Ms, Receiver, Status,
    spans::{Period, Spans},
};
use std::ops::Range;

/// One outage that has to be notified. After a restore it has to be notified again.
pub(super) struct Demand {
    /// An earlier message is about another episode.
    since: Ms,
    /// From each deadline to the next thing that is an excuse. Not empty.
    stretches: Vec<Range<Ms>>,
}

impl Thread<'_> {
    pub(super) fn demands(&self) -> Vec<Demand> {
        let mut demands = Vec::new();
        for outage in &self.facts.outages {
            let episode = self.facts.episodes.iter().rfind(|it| it.start <= outage.start.0);
            let since =
                |it: &Range<Ms>| self.facts.origin(it.start).max(episode.map_or(0, |it| it.start));
            for stretches in self.stretches(*outage).chunk_by(|a, b| since(a) == since(b)) {
                demands.push(Demand { since: since(&stretches[0]), stretches: stretches.to_vec() });
            }
        }
        demands
    }

    fn stretches(&self, outage: Period) -> Vec<Range<Ms>> {
        let facts = self.facts;
        let Tolerances { notify, step, alone, .. } = *self.tolerances;
        let is_step = matches!(self.receiver, Receiver::Escalation(_));
        let need =
            facts.rule.delay + facts.grouping + notify + if is_step { step + notify } else { 0 };
        let excused: Spans = (self.unrouted.iter().map(|it| it.possible()))
            .chain(
                [&facts.muted, &facts.acknowledged, &self.broken].into_iter().flat_map(Spans::iter),
            )
            // A flush that is lost there is repeated only after a whole group interval.
            .chain(facts.paused.iter().filter(|_| facts.monitor.is_slow))
            .collect();
        let from_deadline = |it: Range<Ms>, need| Some(facts.due_within(it.clone(), need)?..it.end);
        let outage = outage.certain();
        let mut stretches = Vec::new();
        // A node without quorum probes sites by itself, and takes no steps.
        if facts.monitor.kind == Kind::Site
            && !is_step
            && let Some(lost) = facts.alone.iter().find(|it| it.certain().contains(&outage.start))
        {
            let gaps = excused.gaps(outage.start..outage.end.min(lost.end.0));
            stretches.extend(gaps.filter_map(|it| from_deadline(it, need + alone)));
        }
        stretches.extend(
            excused.union(&facts.blind).gaps(outage).filter_map(|it| from_deadline(it, need)),
        );
        stretches
    }

    /// `faults` are those of single messages, which are not blamed twice.
    pub(super) fn unmet(&self, demand: &Demand, faults: &[(Ms, Fault)]) -> Option<(Ms, Fault)> {
        let due = demand.stretches[0].start;
        let last = self.messages.iter().rfind(|it| it.at <= due);
        if !last.is_some_and(|it| it.status == Status::Firing && it.at >= demand.since) {
            return Some((due, Fault::NotNotified));
        }
        demand.stretches.iter().filter(|it| !it.is_empty()).find_map(|stretch| {
            let last = self.messages.iter().rfind(|it| it.at < stretch.end)?;
            let is_new_fault =
                last.status != Status::Firing && !faults.contains(&(last.at, Fault::EarlyEnd));
            is_new_fault.then_some((last.at.max(stretch.start), Fault::FalseLastMessage))
        })
    }
}
