//! Is it down? The series that say so for a monitor, for all who ask: its state, its record, its dependency's rule, and
//! the ends of its alerts. Pure.
//!
//! | monitor | is down if | is unknown if |
//! | --- | --- | --- |
//! | probe, job or sender | its signal is 0 | its scrape fails |
//! | polled device | its scrape fails, or its signal is 0 | its poller's scrape fails |
//! | any other | its scrape fails, or its signal is 0 | |
//!
//! A signal is a pack's `monitor.up`, such as `redis_up`.

use super::{PROBE_SUCCESS, Pack, Packs};
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_model::{
    job,
    matcher::Matcher,
    monitor::{Monitor, Poller},
};

/// What a failed scrape says about a monitor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailedScrape<'m> {
    /// A program of ours is scraped in its place.
    Unknown,
    DownUnlessPollerIs(Poller<'m>),
    Down,
}

impl<'m> FailedScrape<'m> {
    #[must_use]
    pub fn of(monitor: &'m Monitor, signal: Option<&str>) -> Self {
        if signal.is_some_and(|it| [PROBE_SUCCESS, job::UP, job::SENDER_UP].contains(&it)) {
            return Self::Unknown;
        }
        monitor.poller().map_or(Self::Down, Self::DownUnlessPollerIs)
    }
}

/// The signal of a monitor of this pack; `None` if a successful scrape is enough, or only a scrape can show more.
#[must_use]
pub fn signal_of<'p>(monitor: &Monitor, pack: Option<&'p Pack>) -> Option<&'p str> {
    let is_probed = monitor.poller().is_some() && monitor.label("job") == "blackbox_exporter";
    pack.and_then(|it| it.monitor.up.as_deref()).or_else(|| is_probed.then_some(PROBE_SUCCESS))
}

impl Packs {
    /// The pack of a monitor, as far as its declaration shows it.
    #[must_use]
    pub fn of_monitor(&self, monitor: &Monitor, scrape_job: &str) -> Option<&Arc<Pack>> {
        self.of_job(scrape_job).or_else(|| self.of_job(monitor.label("job")))
    }

    /// The signals that mean the same in every job.
    #[must_use]
    pub fn signals(&self) -> BTreeSet<&str> {
        let monitors = self.iter().map(|pack| &pack.monitor);
        monitors.filter(|it| it.program_label.is_none()).filter_map(|it| it.up.as_deref()).collect()
    }

    /// An expression with a result while the monitor is down.
    #[must_use]
    pub fn down_expression(&self, monitor: &Monitor) -> String {
        let signal = signal_of(monitor, self.of_job(monitor.label("job")).map(|it| &**it));
        let failed_scrape = FailedScrape::of(monitor, signal);
        let mut metrics = BTreeSet::from_iter(signal);
        if failed_scrape != FailedScrape::Unknown {
            // A target in a job of its own can have any signal.
            metrics.extend(
                self.iter()
                    .filter_map(|pack| pack.monitor.up.as_deref())
                    .chain(["up", PROBE_SUCCESS]),
            );
        }
        let name = Matcher::any_of("__name__", &Vec::from_iter(metrics));
        let expr = format!("min without () ({{{name},{}}}) == 0", list(&monitor.matchers()));
        match failed_scrape {
            // The window lasts until the first poll after the poller's return.
            FailedScrape::DownUnlessPollerIs(poller) => {
                format!(
                    "{expr} unless on () min_over_time(up{{{}}}[2m]) == 0",
                    list(&poller.matchers())
                )
            }
            FailedScrape::Unknown | FailedScrape::Down => expr,
        }
    }
}

/// For past times: the selector `up` of devices, without the scrapes that failed while their poller was down.
#[must_use]
pub fn without_poller_outages(up: &str, pollers: &BTreeSet<&str>) -> String {
    let names: Vec<&str> = pollers.iter().copied().collect();
    let copy_label = |series: &str, from: &str, to: &str| {
        format!(r#"label_replace({series}, "{to}", "$1", "{from}", "(.+)")"#)
    };
    // A poller and its devices are scraped at different times, so the window reaches from 90 s before to 30 s after.
    let down = |labels: &[&str]| {
        let matchers: Vec<Matcher> = labels.iter().map(|it| Matcher::any_of(it, &names)).collect();
        copy_label(
            &format!("min_over_time(up{{{}}}[2m] offset -30s) == 0", list(&matchers)),
            "exporter",
            "via",
        )
    };
    let on_hosts = copy_label(&down(&["exporter"]), "instance", "host");
    let on_nodes = down(&["exporter", "instance"]);
    format!("({up} == 1 or {up} unless on (project, host, via) ({on_hosts} or {on_nodes}))")
}

fn list(matchers: &[Matcher]) -> String {
    matchers.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}
