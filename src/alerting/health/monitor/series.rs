//! The series from which the past of monitors is read: when they were checked, and whether they were up. Pure.

use super::{Status, history::selector};
use std::collections::BTreeSet;
use watchkeep_pack::{FailedScrape, Packs, without_poller_outages};
use watchkeep_render::limits::{OVERSIZED, on_target};

const SCRAPE: &str = "up";
/// The name for `up` of a polled device, without the polls that failed because its exporter was down.
const POLLED: &str = "polled";

/// The primary metric, which has a sample for every check, and a secondary one that must be 1 as well.
pub(super) fn metrics<'o>(status: &Status<'o>) -> (&'o str, Option<&'o str>) {
    match FailedScrape::of(&status.entry.monitor, status.up_metric) {
        FailedScrape::Unknown => (status.up_metric.unwrap_or(SCRAPE), None),
        FailedScrape::DownUnlessPollerIs(_) => (POLLED, status.up_metric),
        FailedScrape::Down => (SCRAPE, status.up_metric),
    }
}

/// Some monitors, as label matchers.
pub(super) struct Selection<'p> {
    packs: &'p Packs,
    instances: String,
    pollers: BTreeSet<&'p str>,
}

/// One of the [`metrics`] of a selection.
pub(super) struct Series {
    /// A selector. It has a sample of 0 for every check that failed.
    pub(super) stored: String,
    /// An expression with 1 for up and 0 for down, if the stored samples are not just that.
    pub(super) computed: Option<String>,
}

impl<'p> Selection<'p> {
    pub(super) fn of(monitors: &[&Status<'p>], packs: &'p Packs) -> Self {
        let pollers =
            monitors.iter().filter_map(|it| Some(it.entry.monitor.poller()?.exporter)).collect();
        Self { packs, instances: selector(monitors), pollers }
    }

    /// Leaves out the results of `expression` in whose range a scrape failed only for the size of its response. That is
    /// recorded up to a minute after the first such scrape, and the newest mark can be a minute old.
    pub(super) fn without_oversized(&self, expression: &str, range_ms: u64) -> String {
        let marks =
            format!("{OVERSIZED}{{{}}}[{}ms] offset -1m", self.instances, range_ms + 120_000);
        format!("{expression} unless {} count_over_time({marks})", on_target())
    }

    pub(super) fn series(&self, metric: &str) -> Series {
        let Self { instances, pollers, .. } = self;
        if metric == POLLED {
            let stored = format!(r#"{SCRAPE}{{{instances},via!=""}}"#);
            let computed = without_poller_outages(&stored, pollers);
            return Series { stored, computed: Some(computed) };
        }
        let stored = format!("{metric}{{{instances}}}");
        let mut monitors = self.packs.iter().map(|pack| &pack.monitor);
        let monitor = monitors.find(|it| it.up.as_deref() == Some(metric));
        let computed = monitor.filter(|it| it.counts || it.program_label.is_some()).map(|it| {
            let label = it.program_label.as_deref().unwrap_or_default();
            format!("(min without ({label}) ({stored} > bool 0))")
        });
        Series { stored, computed }
    }
}

impl Series {
    /// An expression with a sample wherever the monitor was observed.
    pub(super) fn observed(&self) -> &str {
        self.computed.as_ref().unwrap_or(&self.stored)
    }
}
