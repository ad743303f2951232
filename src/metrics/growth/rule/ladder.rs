//! The one rule for memory, CPU, bytes and inodes: compare with who had how much when use was clearly lower.

use super::{DAY, HOUR, sample::Moment};
use crate::{Consumer, Growth, Resource, Usage};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

// Parts of the capacity.
const RUNG: f64 = 0.025;
/// A smaller consumer is not remembered.
const SMALLEST_PART: f64 = 0.005;
/// The rise that is to be explained. With less, the last straw gets the blame.
const FULL_RISE: f64 = 0.25;
const LEAST_RISE: f64 = 0.05;

// What the named consumer must account for, as parts of the rise.
const LEAST_SHARE: f64 = 0.6;
const MOST_SHARE: f64 = 1.5;

/// With an older baseline, ordinary growth gets the blame.
const HORIZON: f64 = 7.0 * DAY;
const N_LARGEST: usize = 5;

/// A folder's amount includes everything below it.
pub(crate) type Parts = BTreeMap<Consumer, f64>;

pub(crate) fn amount_of(parts: &Parts, consumer: &Consumer) -> f64 {
    parts.get(consumer).copied().unwrap_or(0.0)
}

pub(crate) fn add(parts: &mut Parts, consumer: &Consumer, amount: f64) {
    match parts.get_mut(consumer) {
        Some(sum) => *sum += amount,
        None if amount > 0.0 => _ = parts.insert(consumer.clone(), amount),
        None => {}
    }
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct Fill {
    pub(crate) used: f64,
    pub(crate) capacity: f64,
}

impl Fill {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it saturates")]
    fn level(self) -> u8 {
        (self.used / self.capacity / RUNG) as u8
    }

    pub(crate) fn smallest_part(self) -> f64 {
        self.capacity * SMALLEST_PART
    }
}

/// For each level of use, the last snapshot at that level. So a leak of minutes and one of days are the same case.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Ladder {
    fill: Fill,
    boot: String,
    /// When the parts were last measured.
    measured: f64,
    rungs: BTreeMap<u8, Snapshot>,
    peaks: BTreeMap<Consumer, Peak>,
    /// The peaks of which half was given back.
    former_peaks: BTreeMap<Consumer, Peak>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Snapshot {
    time: f64,
    used: f64,
    parts: Parts,
}

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Peak {
    amount: f64,
    /// By all consumers, at the peak.
    used: f64,
    /// When it was reached, or when a former one ended.
    time: f64,
}

/// The difference between a baseline and now, without the usual consumers.
struct Rise<'a> {
    baseline: &'a Snapshot,
    total: f64,
    growth: BTreeMap<&'a Consumer, f64>,
}

impl Ladder {
    pub(crate) fn record(&mut self, at: &Moment, fill: Fill, mut parts: Parts) {
        let time = at.time;
        parts.retain(|_, amount| *amount >= fill.smallest_part());
        self.fill = fill;
        self.measured = time;
        self.end_peaks(&parts, at);
        for (consumer, &amount) in &parts {
            if self.peaks.get(consumer).is_none_or(|peak| amount > peak.amount) {
                self.peaks.insert(consumer.clone(), Peak { amount, used: fill.used, time });
            }
        }
        self.boot.clone_from(&at.boot);
        self.former_peaks.retain(|_, it| time - it.time <= HORIZON + DAY);
        // Also those from the future, after the clock was set back.
        self.rungs.retain(|_, it| (0.0..=HORIZON).contains(&(time - it.time)));
        self.rungs.insert(fill.level(), Snapshot { time, used: fill.used, parts });
    }

    fn end_peaks(&mut self, parts: &Parts, at: &Moment) {
        let rung = self.fill.capacity * RUNG;
        let ended = self.peaks.extract_if(.., |it, peak| amount_of(parts, it) < peak.amount / 2.0);
        for (consumer, peak) in ended {
            let earlier = self.former_peaks.get(&consumer).copied();
            let earlier = earlier.filter(|it| peak.amount <= it.amount + rung).unwrap_or(peak);
            if peak.amount > earlier.amount - rung {
                // After a reboot, whoever comes back as large as before is usual, however full the machine was.
                let used = if self.boot == at.boot { peak.used.min(earlier.used) } else { 0.0 };
                let amount = peak.amount.max(earlier.amount);
                self.former_peaks.insert(consumer, Peak { amount, used, time: at.time });
            }
        }
    }

    /// For parts that are costly to measure: whether use has entered another level, or a day has passed.
    pub(crate) fn is_due(&self, time: f64, fill: Fill) -> bool {
        let has_moved = fill.level() != self.fill.level()
            && (fill.used - self.fill.used).abs() >= fill.smallest_part();
        self.rungs.is_empty() || has_moved || (time - self.measured).abs() >= DAY
    }

    /// Notes that the last snapshot still holds.
    pub(crate) fn confirm(&mut self, time: f64) {
        if let Some(now) = self.rungs.get_mut(&self.fill.level()) {
            now.time = time.max(now.time);
        }
    }

    /// Whether much has been freed since the last snapshot.
    pub(crate) fn is_above(&self, fill: Fill) -> bool {
        self.fill.used - fill.used > fill.capacity * RUNG
    }

    pub(crate) const fn measured(&self) -> f64 {
        self.measured
    }

    pub(crate) const fn fill(&self) -> Fill {
        self.fill
    }

    pub(crate) fn parts(&self) -> Option<&Parts> {
        self.now().map(|it| &it.parts)
    }

    fn now(&self) -> Option<&Snapshot> {
        self.rungs.get(&self.fill.level())
    }

    pub(crate) fn largest(&self, resource: Resource) -> Vec<Usage> {
        let Some(parts) = self.parts() else { return Vec::new() };
        let innermost = parts.iter().filter(|(it, _)| !parts.keys().any(|part| part.is_within(it)));
        let usage = |(consumer, &amount): (&Consumer, &f64)| Usage {
            resource,
            consumer: consumer.clone(),
            amount,
            ratio: amount / self.fill.capacity,
        };
        let mut largest: Vec<Usage> = innermost.map(usage).collect();
        largest.sort_by(|a, b| b.amount.total_cmp(&a.amount));
        largest.truncate(N_LARGEST);
        largest
    }

    pub(crate) fn find(&self, resource: Resource) -> Option<Growth> {
        let now = self.now()?;
        let rise = self.rise(now)?;
        let consumer = rise.winner()?;
        let is_too_much = rise.growth[consumer] > MOST_SHARE * rise.total;
        if is_too_much || self.may_be_successor(consumer, now, rise.baseline) {
            return None;
        }
        // The baseline decides who it was. Its growth may have begun long before that.
        let amounts = self.rungs.values().map(|it| amount_of(&it.parts, consumer));
        let smallest = amounts.fold(f64::MAX, f64::min);
        let growth = amount_of(&now.parts, consumer) - smallest;
        let still_small = smallest + growth / 20.0;
        let began = self
            .rungs
            .values()
            .filter(|it| amount_of(&it.parts, consumer) <= still_small)
            .fold(0.0_f64, |latest, it| latest.max(it.time));
        Some(Growth {
            resource,
            mountpoint: None,
            consumer: consumer.clone(),
            writer: None,
            growth,
            amount: amount_of(&now.parts, consumer),
            seconds: now.time - began,
        })
    }

    /// Since the newest snapshot that is a full rise lower, or else since the lowest.
    fn rise<'a>(&'a self, now: &'a Snapshot) -> Option<Rise<'a>> {
        let mut baselines: Vec<&Snapshot> = self.rungs.values().collect();
        baselines.sort_by(|a, b| b.time.total_cmp(&a.time));
        let mut highest: Option<Rise<'a>> = None;
        for rise in baselines.into_iter().map(|it| self.compare(it, now)) {
            if rise.total >= FULL_RISE * self.fill.capacity {
                return Some(rise);
            }
            if highest.as_ref().is_none_or(|it| rise.total > it.total) {
                highest = Some(rise);
            }
        }
        highest.filter(|it| it.total >= LEAST_RISE * self.fill.capacity)
    }

    fn compare<'a>(&'a self, baseline: &'a Snapshot, now: &'a Snapshot) -> Rise<'a> {
        let growth_of = |it: &Consumer| amount_of(&now.parts, it) - amount_of(&baseline.parts, it);
        // It was about this large before, while there was room to spare: a nightly job, or a restarted database.
        let is_usual = |(consumer, peak): &(&Consumer, &Peak)| {
            let growth = growth_of(consumer);
            growth > 0.0
                && amount_of(&now.parts, consumer) - peak.amount < growth / 4.0
                && peak.used <= now.used - LEAST_RISE * self.fill.capacity
        };
        let usual: Vec<&Consumer> =
            self.former_peaks.iter().filter(is_usual).map(|it| it.0).collect();
        let outermost = usual.iter().filter(|it| !usual.iter().any(|other| it.is_within(other)));
        let left_out: Vec<&Consumer> = outermost.copied().collect();
        let unusual_growth = |consumer: &Consumer| {
            let own = left_out.iter().filter(|it| **it == consumer || it.is_within(consumer));
            growth_of(consumer) - own.map(|it| growth_of(it)).sum::<f64>()
        };
        let consumers: BTreeSet<&Consumer> =
            now.parts.keys().chain(baseline.parts.keys()).collect();
        Rise {
            baseline,
            total: now.used - baseline.used - left_out.iter().map(|it| growth_of(it)).sum::<f64>(),
            growth: consumers.into_iter().map(|it| (it, unusual_growth(it))).collect(),
        }
    }

    /// Something about as large has gone, so this may be the same thing under a new name.
    fn may_be_successor(&self, consumer: &Consumer, now: &Snapshot, baseline: &Snapshot) -> bool {
        self.former_peaks.iter().any(|(other, peak)| {
            !now.parts.contains_key(other)
                && peak.time >= baseline.time - HOUR
                && peak.amount >= 0.75 * amount_of(&now.parts, consumer)
        })
    }
}

impl<'a> Rise<'a> {
    /// The only one with enough of the rise. From a folder, it goes down for as long as one entry has enough.
    fn winner(&self) -> Option<&'a Consumer> {
        let parent = |consumer: &Consumer| {
            let folders = self.growth.keys().copied().filter(|it| consumer.is_within(it));
            folders.max_by_key(|it| it.name().len())
        };
        let enough = self.growth.iter().filter(|it| *it.1 >= LEAST_SHARE * self.total);
        let enough: Vec<&'a Consumer> = enough.map(|it| *it.0).collect();
        let mut winner = None;
        loop {
            let mut below = enough.iter().copied().filter(|it| parent(it) == winner);
            match (below.next(), below.next()) {
                (Some(only), None) => winner = Some(only),
                _ => return winner,
            }
        }
    }
}
