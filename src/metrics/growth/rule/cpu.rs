//! Who uses how much CPU, including processes that live for less than a sample.

use super::{
    ladder::{Fill, Ladder, Parts, add},
    sample::Sample,
};
use crate::Consumer;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Use is averaged over this many intervals.
const N_INTERVALS: usize = 10;
/// Of a parent's short-lived children, this share must be of one consumer for it to get their time.
const MAJORITY: f64 = 0.8;

#[derive(Default)]
pub(crate) struct Cpu {
    intervals: VecDeque<Interval>,
    /// The processes that the last sample was the first to have.
    new_pids: BTreeSet<i32>,
}

/// Between two samples.
struct Interval {
    cpu_time: Fill,
    seconds: Parts,
    /// By the id of the parent.
    children: BTreeMap<i32, Children>,
}

/// The children of one process that have ended.
#[derive(Default)]
struct Children {
    /// What no sample has seen of their time.
    seconds: f64,
    /// How many were in just one sample, and used CPU.
    glimpsed: Parts,
    /// The parent's service or container.
    unit: Option<Consumer>,
}

impl Cpu {
    pub(crate) fn record(&mut self, ladder: &mut Ladder, before: &Sample, now: &Sample) {
        let interval = self.interval(before, now);
        self.intervals.push_back(interval);
        if self.intervals.len() > N_INTERVALS {
            self.intervals.pop_front();
        }
        let seconds = self.intervals.iter().map(|it| it.cpu_time.capacity).sum::<f64>() / now.cores;
        if self.intervals.len() == N_INTERVALS && seconds > 0.0 {
            let used = self.intervals.iter().map(|it| it.cpu_time.used).sum::<f64>() / seconds;
            let mut parts = self.seconds_by_consumer();
            parts.values_mut().for_each(|it| *it /= seconds);
            ladder.record(&now.at, Fill { used, capacity: now.cores }, parts);
        }
    }

    fn interval(&mut self, before: &Sample, now: &Sample) -> Interval {
        let mut seconds = Parts::new();
        let mut children = BTreeMap::<i32, Children>::new();
        let mut new_pids = BTreeSet::new();
        for process in &now.processes {
            let old = before.same(process);
            new_pids.extend(old.is_none().then_some(process.pid));
            let spent = process.cpu_seconds - old.map_or(0.0, |it| it.cpu_seconds);
            add(&mut seconds, &process.consumer, spent);
            let reaped = process.reaped_seconds - old.map_or(0.0, |it| it.reaped_seconds);
            if reaped > 0.0 {
                let unit = Some(process.consumer.clone()).filter(Consumer::is_unit);
                children
                    .insert(process.pid, Children { seconds: reaped, unit, ..Children::default() });
            }
        }
        for ended in before.processes.iter().filter(|it| now.same(it).is_none()) {
            let Some(siblings) = children.get_mut(&ended.parent) else { continue };
            // A parent gets the whole life of its child, most of which is counted already.
            siblings.seconds =
                (siblings.seconds - ended.cpu_seconds - ended.reaped_seconds).max(0.0);
            if self.new_pids.contains(&ended.pid) && ended.cpu_seconds > 0.0 {
                add(&mut siblings.glimpsed, &ended.consumer, 1.0);
            }
        }
        self.new_pids = new_pids;
        let cpu_time = Fill {
            used: now.cpu_time.used - before.cpu_time.used,
            capacity: now.cpu_time.capacity - before.cpu_time.capacity,
        };
        Interval { cpu_time, seconds, children }
    }

    fn seconds_by_consumer(&self) -> Parts {
        let mut seconds = Parts::new();
        let mut by_parent = BTreeMap::<i32, Children>::new();
        for interval in &self.intervals {
            interval.seconds.iter().for_each(|(it, amount)| add(&mut seconds, it, *amount));
            for (parent, children) in &interval.children {
                let all = by_parent.entry(*parent).or_default();
                all.seconds += children.seconds;
                all.unit.clone_from(&children.unit);
                children.glimpsed.iter().for_each(|(it, n)| add(&mut all.glimpsed, it, *n));
            }
        }
        for children in by_parent.values() {
            let least = (MAJORITY * children.glimpsed.values().sum::<f64>()).max(2.0);
            let typical = children.glimpsed.iter().find(|it| *it.1 >= least).map(|it| it.0);
            if let Some(consumer) = typical.or(children.unit.as_ref()) {
                add(&mut seconds, consumer, children.seconds);
            }
        }
        seconds
    }
}
