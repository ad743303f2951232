//! The series from which the past of monitors is read: when they were checked, and whether they were up. Pure.

use super::{Status, history::selector, signals::is_probe};
use std::collections::BTreeSet;
use watchkeep_model::matcher::Matcher;
use watchkeep_pack::Packs;

const SCRAPE: &str = "up";
/// The name for `up` of a device that a host polls, without the polls that failed because its exporter was down.
const POLLED: &str = "polled";

/// The primary metric, which has a sample for every check, and a secondary one that must be 1 as well.
pub(super) fn metrics<'o>(status: &Status<'o>) -> (&'o str, Option<&'o str>) {
    match status.up_metric {
        Some(metric) if is_probe(metric) => (metric, None),
        metric if poller(status).is_some() => (POLLED, metric),
        metric => (SCRAPE, metric),
    }
}

/// The name of the exporter that polls it from a host.
fn poller<'o>(status: &Status<'o>) -> Option<&'o str> {
    let [host, via] = ["host", "via"].map(|name| status.entry.monitor.label(name));
    (!host.is_empty() && !via.is_empty()).then_some(via)
}

/// Some monitors, as label matchers.
pub(super) struct Selection<'p> {
    packs: &'p Packs,
    instances: String,
    pollers: Matcher,
}

/// One of the [`metrics`] of a selection.
pub(super) struct Series {
    /// A selector. It has a sample of 0 for every check that failed.
    pub(super) stored: String,
    /// An expression with 1 for up and 0 for down, if the stored samples are not just that.
    pub(super) computed: Option<String>,
}

impl<'p> Selection<'p> {
    pub(super) fn of(monitors: &[&Status<'_>], packs: &'p Packs) -> Self {
        let pollers: BTreeSet<&str> = monitors.iter().filter_map(|it| poller(it)).collect();
        let pollers = Matcher::any_of("exporter", &pollers.into_iter().collect::<Vec<_>>());
        Self { packs, instances: selector(monitors), pollers }
    }

    pub(super) fn series(&self, metric: &str) -> Series {
        let Self { instances, pollers, .. } = self;
        if metric == POLLED {
            let stored = format!(r#"{SCRAPE}{{{instances},via!=""}}"#);
            // A device's failed scrape does not count while the exporter that polls it is down.
            let poller_down = poller_down(pollers);
            let computed =
                format!("({stored} == 1 or {stored} unless on (project, host, via) {poller_down})");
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

/// A series for each of these exporters that is down, with the labels `via` and `host` of the devices that it polls.
///
/// An exporter and its devices are scraped at different times, so the window reaches from 90 s before to 30 s after.
fn poller_down(pollers: &Matcher) -> String {
    let copy_label = |series: &str, from: &str, to: &str| {
        format!(r#"label_replace({series}, "{to}", "$1", "{from}", "(.+)")"#)
    };
    let down = format!("min_over_time({SCRAPE}{{{pollers}}}[2m] offset -30s) == 0");
    copy_label(&copy_label(&down, "exporter", "via"), "instance", "host")
}

impl Series {
    /// An expression with a sample wherever the monitor was observed.
    pub(super) fn observed(&self) -> &str {
        self.computed.as_ref().unwrap_or(&self.stored)
    }
}
