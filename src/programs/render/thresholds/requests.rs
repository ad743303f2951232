//! What thresholds of the alerts about requests say about the series that are recorded for them.
//!
//! These choices are thresholds so that they belong to a monitor of any kind, follow its edits, and are its developers' to make.

use super::{Override, PROJECT, Thresholds};
use crate::requests::monitor_matchers;
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, Op},
};
use watchkeep_pack::requests::{FAILURE_ALERT, SOURCE, STOPPED_ALERT};

impl Thresholds {
    /// The thresholds that keep the rules from reading some of a monitor's counters.
    fn ignoring(&self) -> impl Iterator<Item = &Override> {
        let names_counter =
            |it: &Override| matches!(&it.selection.matchers[..], [only] if only.name == SOURCE);
        self.of_alert(FAILURE_ALERT).iter().filter(move |it| it.spec.never && names_counter(it))
    }

    /// The threshold by which a counter of the monitor with these labels is not read.
    #[must_use]
    pub fn ignoring_counter(&self, monitor: &Labels, counter: &str) -> Option<&Override> {
        let mut labels = monitor.clone();
        labels.insert(SOURCE.to_owned(), counter.to_owned());
        self.ignoring().find(|it| it.matches(&labels))
    }

    /// Lists of matchers for the recorded counters that are not read.
    pub(crate) fn ignored_counters(&self) -> Vec<String> {
        self.ignoring().flat_map(|it| it.matcher_lists(|it| monitor_matchers(it, &[]))).collect()
    }

    /// The threshold that decides whether the monitor with these labels alerts when its requests stop.
    #[must_use]
    pub fn about_stopping(&self, monitor: &Labels) -> Option<&Override> {
        self.of_alert(STOPPED_ALERT).iter().find(|it| it.matches(monitor))
    }

    /// Lists of matchers for the monitors for which that alert is switched on.
    pub(crate) fn watched_for_stopping(&self) -> Vec<String> {
        let equal = |identity: &Labels| {
            identity.iter().map(|(name, value)| Matcher::new(name, Op::Equal, value)).collect()
        };
        let with_number = self.of_alert(STOPPED_ALERT).iter().filter(|it| !it.spec.never);
        with_number.flat_map(|it| it.matcher_lists(equal)).collect()
    }
}

impl Override {
    fn matcher_lists(&self, of_monitor: impl Fn(&Labels) -> Vec<Matcher>) -> Vec<String> {
        let selection = &self.selection;
        let monitors: Vec<Vec<Matcher>> = match &selection.monitors {
            Some(monitors) => monitors.iter().map(of_monitor).collect(),
            None => vec![
                selection.project.iter().map(|it| Matcher::new(PROJECT, Op::Equal, it)).collect(),
            ],
        };
        let list = |own: &Vec<Matcher>| {
            own.iter()
                .chain(&selection.matchers)
                .map(ToString::to_string)
                .collect::<Vec<_>>()
                .join(",")
        };
        monitors.iter().map(list).collect()
    }
}
