//! The past of one monitor as spans of time, in order and without overlaps. Between them it was not observed. Pure.

use crate::monitor::uptime::{Outage, Steps, Uptime, gaps, outages};
use watchkeep_model::{UnixMs, maintenance::Window};

pub(super) const SECOND_MS: u64 = 1_000;

/// A time over which observation and downtime count as evenly spread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub window: Window,
    pub observed_ms: u64,
    pub down_ms: u64,
}

pub(super) fn length(window: Window) -> u64 {
    window.end.since(window.start)
}

pub(super) fn overlap(a: Window, b: Window) -> Option<Window> {
    Some(Window { start: a.start.max(b.start), end: a.end.min(b.end) })
        .filter(|it| it.start < it.end)
}

impl Span {
    /// Observed throughout, and in one state.
    #[must_use]
    pub fn steady(window: Window, is_down: bool) -> Self {
        Self { window, observed_ms: length(window), down_ms: length(window) * u64::from(is_down) }
    }

    /// Whether it is down, if it is steady.
    pub(super) fn state(self) -> Option<bool> {
        [false, true].into_iter().find(|is_down| self == Self::steady(self.window, *is_down))
    }

    pub(super) fn within(self, period: Window) -> Option<Self> {
        let window = overlap(self.window, period)?;
        // A span is no longer than a page, so the product fits.
        let share = |ms: u64| ms * length(window) / length(self.window);
        Some(Self { window, observed_ms: share(self.observed_ms), down_ms: share(self.down_ms) })
    }
}

/// Joins each span to the one before it where `may_join` agrees. Sums stay as they are.
pub(super) fn join(spans: &mut Vec<Span>, may_join: impl Fn(Span, Span) -> bool) {
    spans.dedup_by(|next, last| {
        let joins = may_join(*last, *next);
        if joins {
            last.window.end = next.window.end;
            last.observed_ms += next.observed_ms;
            last.down_ms += next.down_ms;
        }
        joins
    });
}

/// Adds the parts of `new` for which `spans` has nothing. So metrics that have expired since cannot erase anything.
pub(super) fn fill(spans: &mut Vec<Span>, new: &[Span]) {
    let mut added = Vec::new();
    for span in new {
        let known: Vec<_> = spans.iter().filter_map(|it| overlap(it.window, span.window)).collect();
        added.extend(gaps(span.window, known.iter()).into_iter().filter_map(|it| span.within(it)));
    }
    spans.append(&mut added);
    spans.sort_by_key(|it| it.window);
    join(spans, |a, b| {
        a.window.end == b.window.start && a.state().is_some() && a.state() == b.state()
    });
}

/// The results of the queries for `slice`, in whole seconds.
pub(super) fn of_steps(mut steps: Steps, observed: &[Window], slice: Window) -> Vec<Span> {
    let rounded = |ms: u64| (ms + SECOND_MS / 2) / SECOND_MS * SECOND_MS;
    steps.down_ms.values_mut().for_each(|ms| *ms = rounded(*ms).max(SECOND_MS));
    let down = outages(&steps.down_ms, slice.end).into_iter().map(|it| {
        let window = Window { start: it.start, end: it.end };
        Span { window, observed_ms: length(window), down_ms: it.down_ms }
    });
    let mut spans: Vec<Span> = down.collect();
    let start = steps.first.map_or(slice.start, |at| UnixMs(rounded(at.0)));
    let observed = observed.iter().filter_map(|it| overlap(*it, Window { start, ..slice }));
    fill(&mut spans, &observed.map(|it| Span::steady(it, false)).collect::<Vec<_>>());
    spans
}

/// The sums over `period`, without the windows of `maintenance`, which lie within it.
pub(super) fn uptime<'w>(
    spans: &[Span],
    period: Window,
    maintenance: impl Iterator<Item = &'w Window>,
) -> Uptime {
    let mut sum = Uptime { maintenance_ms: length(period), ..Uptime::default() };
    for gap in gaps(period, maintenance) {
        sum.maintenance_ms -= length(gap);
        let first = spans.partition_point(|it| it.window.end <= gap.start);
        for Span { window, observed_ms, down_ms } in
            spans[first..].iter().map_while(|it| it.within(gap))
        {
            let outage = (down_ms > 0).then(|| Outage::during(window, down_ms));
            let data_from = Some(window.start);
            let outages = outage.into_iter().collect();
            sum.append(Uptime { observed_ms, down_ms, maintenance_ms: 0, data_from, outages });
        }
    }
    if let Some(last) = sum.outages.last_mut() {
        last.reaches_end = last.end >= period.end;
    }
    sum
}
