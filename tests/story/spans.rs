//! Sets of times, and periods whose ends are known only roughly.

use crate::Ms;
use std::ops::Range;

/// Later than any story, and small enough to add to.
pub(crate) const NEVER: Ms = Ms::MAX / 4;

/// Sorted ranges that do not touch.
#[derive(Debug, Clone, Default)]
pub(crate) struct Spans(Vec<Range<Ms>>);

impl FromIterator<Range<Ms>> for Spans {
    fn from_iter<I: IntoIterator<Item = Range<Ms>>>(ranges: I) -> Self {
        let mut ranges: Vec<_> = ranges.into_iter().filter(|it| !it.is_empty()).collect();
        ranges.sort_by_key(|it| it.start);
        let mut merged: Vec<Range<Ms>> = Vec::new();
        for range in ranges {
            match merged.last_mut() {
                Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
                _ => merged.push(range),
            }
        }
        Self(merged)
    }
}

impl Spans {
    pub(crate) fn iter(&self) -> impl Iterator<Item = Range<Ms>> {
        self.0.iter().cloned()
    }

    pub(crate) fn union(&self, other: &Self) -> Self {
        self.iter().chain(other.iter()).collect()
    }

    pub(crate) fn contains(&self, at: Ms) -> bool {
        self.iter().any(|it| it.contains(&at))
    }

    pub(crate) fn touches(&self, range: Range<Ms>) -> bool {
        self.iter().any(|it| it.start <= range.end && range.start <= it.end)
    }

    /// The parts of `range` that are not in this set.
    pub(crate) fn gaps(&self, range: Range<Ms>) -> impl Iterator<Item = Range<Ms>> {
        let starts = [0].into_iter().chain(self.iter().map(|it| it.end));
        let ends = self.iter().map(|it| it.start).chain([Ms::MAX]);
        starts
            .zip(ends)
            .map(move |(start, end)| start.max(range.start)..end.min(range.end))
            .filter(|it| !it.is_empty())
    }
}

/// It began at some moment of `start`, and ended at some moment of `end`; both as (earliest, latest).
#[derive(Debug, Clone, Copy)]
pub(crate) struct Period {
    pub(crate) start: (Ms, Ms),
    pub(crate) end: (Ms, Ms),
}

impl Period {
    /// When it held for certain. It may be empty.
    pub(crate) const fn certain(self) -> Range<Ms> {
        self.start.1..self.end.0
    }

    /// When it may have held.
    pub(crate) const fn possible(self) -> Range<Ms> {
        self.start.0..self.end.1
    }
}

/// The periods in which one of `left` and one of `right` may both have held, in order.
pub(crate) fn overlaps(left: &[Period], right: &[Period]) -> Vec<Period> {
    let overlap = |a: &Period, b: &Period| Period {
        start: (a.start.0.max(b.start.0), a.start.1.max(b.start.1)),
        end: (a.end.0.min(b.end.0), a.end.1.min(b.end.1)),
    };
    let all = left.iter().flat_map(|a| right.iter().map(move |b| overlap(a, b)));
    let mut all: Vec<Period> = all.filter(|it| it.start.0 <= it.end.1).collect();
    all.sort_by_key(|it| it.start.0);
    all
}
