//! Finds the monitors that are down and have no alert in the table of firings.

use super::{
    Facts, Faults,
    expected::{Expectations, Expected},
    label,
};
use crate::{
    monitor::{Rules, State, Status, WatchingRule},
    targets::extra_timeout,
    why::MARGIN_MS,
};
use std::collections::HashMap;
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, dependency, duration::duration_ms, label::Labels,
    monitor::may_own, spec::RuleGroup,
};

/// This alert stands for the alerts of everything that runs on its machine.
const HOST_DOWN: &str = "HostDown";

#[derive(Default)]
pub(super) struct Suspects {
    read_at: UnixMs,
    /// Since when each has been down without an alert, by its id.
    since: HashMap<String, UnixMs>,
    faults: Faults,
    /// Those that are down, and that no rule reports.
    pub(super) without_rule: Faults,
}

impl Suspects {
    /// Whether this check has to read the monitors. That lists all targets, so a large site does it less often, unless a
    /// suspect is undecided.
    pub(super) fn is_due(&self, state: &DeclaredState, now: UnixMs) -> bool {
        let pause_ms = MARGIN_MS.max(extra_timeout(state).as_secs() * 30_000);
        self.since.len() > self.faults.len() || now.0.abs_diff(self.read_at.0) >= pause_ms
    }

    pub(super) fn check(&mut self, facts: &Facts<'_>, expectations: &Expectations<'_>) -> Faults {
        let Some(observation) = facts.monitors else { return self.faults.clone() };
        let before = std::mem::take(self).since;
        self.read_at = facts.now;
        let rules = Rules::of(facts.state.clone());
        let mut by_instance: HashMap<&str, Vec<&Labels>> = HashMap::new();
        for alert in facts.table.values() {
            by_instance.entry(label(&alert.labels, "instance")).or_default().push(&alert.labels);
        }
        let statuses = observation.statuses(None, facts.now);
        for status in statuses.iter().filter(|it| it.state() == State::Down) {
            let mut down_rules = rules.reporting_down(status);
            let monitor = &status.entry.monitor;
            if down_rules.is_empty() {
                self.without_rule.insert(monitor.id.clone(), monitor.title.clone());
            }
            down_rules.retain(|rule| !rule.never);
            let delays = down_rules.iter().map(|rule| delay_ms(facts.state, rule));
            let Some(longest_ms) = delays.max() else { continue };
            let would_notify = |rule: &WatchingRule| {
                matches!(expectations.of(&rule.labels), Expected::Message { .. })
            };
            if has_alert(status, &down_rules, &by_instance) || !down_rules.iter().all(would_notify)
            {
                continue;
            }
            let since = before.get(&monitor.id).copied().unwrap_or(facts.now);
            self.since.insert(monitor.id.clone(), since);
            if facts.now.since(since) >= longest_ms + MARGIN_MS {
                self.faults.insert(monitor.id.clone(), monitor.title.clone());
            }
        }
        self.faults.clone()
    }
}

/// How long an outage can last before the rule has an alert, at least a pending one.
fn delay_ms(state: &DeclaredState, rule: &WatchingRule) -> u64 {
    let group = state.spec::<RuleGroup>(&rule.group);
    let interval = group.and_then(|it| it.interval.as_deref());
    let interval = interval.unwrap_or(&state.settings().prometheus.evaluation_interval);
    let offset_ms = group.and_then(|it| it.query_offset.as_deref()).and_then(duration_ms);
    // A rule without `for` may wait in its expression, with a short window.
    let wait_ms = rule.for_ms.max(MARGIN_MS);
    wait_ms.max(duration_ms(interval).unwrap_or_default()) + offset_ms.unwrap_or_default()
}

/// Whether a pending or firing alert reports this outage.
fn has_alert(
    status: &Status<'_>,
    rules: &[WatchingRule],
    by_instance: &HashMap<&str, Vec<&Labels>>,
) -> bool {
    let is_of_rules =
        |alert: &Labels| rules.iter().any(|rule| rule.alert == label(alert, "alertname"));
    let reports_it = |alert: &Labels| match label(alert, "alertname") {
        HOST_DOWN => true,
        name => {
            (name == dependency::ALERT || is_of_rules(alert))
                && may_own(
                    status.labels(),
                    status.entry.monitor.identity().map(|(name, _)| name),
                    alert,
                )
        }
    };
    let of = |instance| by_instance.get(instance).into_iter().flatten().copied();
    // A rule may aggregate the instance away, and then reports all its monitors at once.
    of(label(status.labels(), "instance")).any(reports_it) || of("").any(is_of_rules)
}
