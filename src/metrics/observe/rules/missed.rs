//! Recovers the alerts that began and ended while no leader was polling, so that the history has them. They are read
//! from the series `ALERTS`, in which Prometheus records at each evaluation which alerts are pending or firing.
//!
//! ```text
//! watched ───────── gap ────────── now        P pending, F firing
//!    ┊   P P F F F          recorded here: pending, firing, resolved
//! F F┊F F                   already known: the next round records its end
//!    ┊              P F F F┊F  still active: the next round records it
//!    ┊              P F F F┊   just ended: recorded here, since the current snapshot lacks it
//! ```
//!
//! Only activations that lie entirely in the gap are recorded here; the regular rounds handle the others. All that
//! the history has is from before `watched`, so nothing is recorded twice.

use super::{
    observed::{ExternalLabels, SeenRules, State},
    snapshot::Snapshot,
    track::{Active, Transition},
};
use crate::prometheus::{self, Prometheus, QueryError, QueryRequest, QueryResult, Series, each};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, firing::EndReason, heartbeat,
    label::Labels, monitor::PausedAlerts, shard,
};

/// A shorter gap is just the time between two rounds.
const MIN_GAP_MS: u64 = 5_000;
/// Of a longer gap only the end is read.
const MAX_GAP_MS: u64 = 6 * 3_600_000;
/// How late an evaluation may be.
const LATE_MS: u64 = 1_000;

/// A period in which no leader polled the alerts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Gap {
    from: UnixMs,
    now: UnixMs,
}

/// Whether an alert that was last active at `last` is known to be over.
fn is_over(snapshot: &Snapshot, alert: &Fingerprint, last: UnixMs) -> bool {
    !snapshot.alerts.contains_key(alert) && last.0 + LATE_MS < snapshot.at.0
}

/// For each alert its labels, and its state at each evaluation, in order.
pub(super) type Evaluations = BTreeMap<Fingerprint, (Labels, Vec<(UnixMs, State)>)>;

impl Gap {
    /// The gap between the last round and now. `None` if it is too short, or there has never been a round.
    pub(super) fn since(watched: UnixMs, now: UnixMs) -> Option<Self> {
        let from = UnixMs(watched.0.max(now.0.saturating_sub(MAX_GAP_MS)));
        (watched.0 > 0 && now.since(from) >= MIN_GAP_MS).then_some(Self { from, now })
    }

    /// Reads `ALERTS` for the gap. Of each shard only the replica with the most samples is used: replicas evaluate at
    /// different moments, so their samples cannot be mixed.
    ///
    /// # Errors
    /// No replica returned a result.
    pub(super) async fn read(
        self,
        prometheus: &dyn Prometheus,
        external: &ExternalLabels,
        timeout: Duration,
    ) -> Result<Evaluations, QueryError> {
        let span = self.now.since(self.from);
        let query = format!("ALERTS{{alertname!=\"{}\"}}[{span}ms]", heartbeat::ALERT);
        let request = QueryRequest::instant(&query).at(self.now);
        let mut best: BTreeMap<&str, Vec<Series>> = BTreeMap::new();
        let mut last_error = QueryError::NoReplica("none is installed".to_owned());
        for (replica, response) in each::<QueryResult>(prometheus, &request, timeout).await {
            match response {
                Ok(matrix) => {
                    let known = best.entry(replica.component).or_default();
                    if n_samples(&matrix.result) > n_samples(known) {
                        *known = matrix.result;
                    }
                }
                Err(error) => last_error = error,
            }
        }
        if best.is_empty() {
            return Err(last_error);
        }
        // Thanos Rule has no query API: its series are read through Query.
        if prometheus.replicas().iter().any(|it| it.component == shard::RULE) {
            let of_rule =
                query.replacen('{', &format!("{{{}=\"{}\",", shard::LABEL, shard::OF_RULE), 1);
            let request = QueryRequest::instant(&of_rule).at(self.now);
            best.insert(shard::RULE, prometheus::series(prometheus, &request, timeout).await?);
        }
        Ok(evaluations(best.into_values().flatten().collect(), external))
    }

    /// The transitions of all complete activations in the gap, oldest first, except for `known` alerts. `rules` are the
    /// rules of [`names`]; an alert whose rule is not among them is skipped.
    pub(super) fn transitions(
        self,
        evaluations: &Evaluations,
        known: &Active,
        rules: &SeenRules,
        state: &DeclaredState,
        snapshot: &Snapshot,
    ) -> Vec<Transition> {
        let mut found = Vec::new();
        let paused = PausedAlerts::of(state);
        for (fingerprint, (labels, samples)) in evaluations {
            // The snapshot lacks it even while it fires, which would look like its end.
            if paused.contains(labels) {
                continue;
            }
            let Some(owner) =
                rule_group(labels, rules, state).filter(|_| !known.contains_key(fingerprint))
            else {
                continue;
            };
            let is_over = |last| is_over(snapshot, fingerprint, last);
            let active_at = snapshot.alerts.get(fingerprint).map(|alert| alert.active_at);
            for activation in self.activations(samples, owner.interval_ms, active_at, is_over) {
                found.extend(activation.into_iter().map(|(at, from, to)| Transition {
                    at,
                    fingerprint: *fingerprint,
                    group: owner.group.to_owned(),
                    labels: labels.clone(),
                    from,
                    to,
                    value: None,
                    reason: (to == State::Resolved).then_some(EndReason::Recovered),
                }));
            }
        }
        // The sort is stable, so the transitions of one alert stay in order.
        found.sort_by_key(|transition| transition.at);
        found
    }

    /// Each activation that began and ended in the gap, as its changes of state. `is_over` decides for one whose last
    /// sample is too recent to tell. Nothing has ended since `active_at`, the start of the alert that is active now: a
    /// failed evaluation writes no sample, and changes no state.
    fn activations(
        self,
        samples: &[(UnixMs, State)],
        interval_ms: u64,
        active_at: Option<UnixMs>,
        is_over: impl Fn(UnixMs) -> bool,
    ) -> Vec<Vec<Change>> {
        let max_pause = 2 * interval_ms + LATE_MS;
        let mut activations: Vec<Vec<Change>> = Vec::new();
        let mut open: Option<(Vec<Change>, UnixMs, State)> = None;
        for &(at, state) in samples {
            if let Some((mut activation, last, previous)) = open.take() {
                if at.since(last) > max_pause {
                    activations.push(ended(activation, UnixMs(last.0 + interval_ms), previous));
                } else if state < previous {
                    // Resolved and pending again within one evaluation.
                    activations.push(ended(activation, at, previous));
                } else {
                    if state > previous {
                        activation.push((at, previous, state));
                    }
                    open = Some((activation, at, state));
                    continue;
                }
            }
            open = Some((vec![(at, State::Inactive, state)], at, state));
        }
        if let Some((activation, last, previous)) = open
            && (self.now.since(last) > max_pause || is_over(last))
        {
            activations.push(ended(activation, UnixMs(last.0 + interval_ms), previous));
        }
        let is_missed = |began| began > self.from && active_at.is_none_or(|at| began < at);
        activations
            .retain(|activation| activation.first().is_some_and(|(began, ..)| is_missed(*began)));
        activations
    }
}

/// The time, the old state and the new state.
type Change = (UnixMs, State, State);

fn ended(mut activation: Vec<Change>, at: UnixMs, previous: State) -> Vec<Change> {
    let to = if previous == State::Firing { State::Resolved } else { State::Inactive };
    activation.push((at, previous, to));
    activation
}

/// The names of the alerts, whose rules have to be read.
pub(super) fn names(evaluations: &Evaluations) -> Vec<&str> {
    let labels = evaluations.values().filter_map(|(labels, _)| labels.get("alertname"));
    labels.map(String::as_str).collect::<BTreeSet<_>>().into_iter().collect()
}

struct RuleGroupInfo<'a> {
    group: &'a str,
    interval_ms: u64,
}

/// The group of the alert's rule. If several groups have a rule of that name, the one in the alert's project.
fn rule_group<'a>(
    labels: &Labels,
    rules: &'a SeenRules,
    state: &DeclaredState,
) -> Option<RuleGroupInfo<'a>> {
    let name = labels.get("alertname")?;
    let mut groups = rules
        .groups
        .iter()
        .filter(|(_, group)| group.rules.iter().any(|rule| rule.alerting && rule.name == *name));
    let is_in_project = |group: &str| {
        let declared = state.get(Kind::RuleGroup, group);
        let project = declared.and_then(|group| group.spec.get("project")?.as_str());
        project.is_some() && project == labels.get("project").map(String::as_str)
    };
    let any = groups.clone().next();
    let (group, seen) = groups.find(|(group, _)| is_in_project(group)).or(any)?;
    Some(RuleGroupInfo { group, interval_ms: seen.interval_ms })
}

fn n_samples(series: &[Series]) -> usize {
    series.iter().map(|series| series.values.len()).sum()
}

pub(super) fn evaluations(series: Vec<Series>, external: &ExternalLabels) -> Evaluations {
    let mut evaluations = Evaluations::new();
    for Series { mut metric, values, .. } in series {
        metric.remove("__name__");
        let state = match metric.remove("alertstate").as_deref() {
            Some("firing") => State::Firing,
            Some("pending") => State::Pending,
            _ => continue,
        };
        let labels = external.add(metric);
        let samples = &mut evaluations
            .entry(Fingerprint::of(&labels))
            .or_insert_with(|| (labels, Vec::new()))
            .1;
        samples.extend(values.iter().map(|sample| (milliseconds(sample.at_s), state)));
    }
    for (_, samples) in evaluations.values_mut() {
        samples.sort_unstable();
    }
    evaluations
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "instants of millennia fit; floats saturate"
)]
fn milliseconds(at_s: f64) -> UnixMs {
    UnixMs((at_s * 1000.0).round() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTERVAL: u64 = 10_000;

    /// `.` = nothing, `P` = pending, `F` = firing; one evaluation each, from `watched` on.
    fn recorded(evaluations: &str, now: u64) -> Vec<String> {
        recorded_with(evaluations, now, None, |_| false)
    }

    fn recorded_with(
        evaluations: &str,
        now: u64,
        active_at: Option<u64>,
        is_over: impl Fn(UnixMs) -> bool,
    ) -> Vec<String> {
        let gap = Gap { from: UnixMs(0), now: UnixMs(now * INTERVAL) };
        let samples: Vec<_> = evaluations
            .chars()
            .enumerate()
            .filter_map(|(n, c)| {
                let state = match c {
                    'P' => State::Pending,
                    'F' => State::Firing,
                    _ => return None,
                };
                Some((UnixMs(n as u64 * INTERVAL), state))
            })
            .collect();
        let activations =
            gap.activations(&samples, INTERVAL, active_at.map(|n| UnixMs(n * INTERVAL)), is_over);
        let describe = |(at, _, to): &Change| format!("{} {}", at.0 / INTERVAL, to.as_str());
        activations.iter().flatten().map(describe).collect()
    }

    #[test]
    fn an_activation_within_the_gap_is_recorded_from_pending_to_resolved() {
        assert_eq!(recorded(".PPFFF", 30), ["1 pending", "3 firing", "6 resolved"]);
        assert_eq!(recorded(".FF", 30), ["1 firing", "3 resolved"], "a rule without `for`");
        assert_eq!(recorded(".PP", 30), ["1 pending", "3 inactive"]);
        assert_eq!(recorded(".F", 30), ["1 firing", "2 resolved"]);
    }

    #[test]
    fn an_alert_that_began_earlier_or_is_still_active_is_left_to_the_rounds() {
        assert_eq!(recorded("FFF", 30), [""; 0]);
        assert_eq!(recorded(".PFF", 4), [""; 0]);
        assert_eq!(recorded("PF.....PF", 30), ["7 pending", "8 firing", "9 resolved"]);
    }

    #[test]
    fn an_alert_that_has_just_ended_is_recorded() {
        assert_eq!(
            recorded_with(".PFF", 4, None, |_| true),
            ["1 pending", "2 firing", "4 resolved"]
        );
    }

    #[test]
    fn an_evaluation_that_was_missed_ends_nothing_and_a_pause_does() {
        assert_eq!(recorded(".F.F", 30), ["1 firing", "4 resolved"]);
        let two = ["1 firing", "2 resolved", "5 firing", "6 resolved"];
        assert_eq!(recorded(".F...F", 30), two);
    }

    #[test]
    fn failed_evaluations_do_not_end_an_alert_that_is_still_active() {
        assert_eq!(recorded_with(".PFF......F", 11, Some(1), |_| false), [""; 0]);
        assert_eq!(recorded_with(".F...PF", 30, Some(5), |_| false), ["1 firing", "2 resolved"]);
    }

    #[test]
    fn pending_right_after_firing_is_a_new_activation() {
        let both = ["1 firing", "3 resolved", "3 pending", "5 inactive"];
        assert_eq!(recorded(".FFPP", 30), both);
        assert_eq!(recorded(".FFPP", 5), both[..2]);
    }

    #[test]
    fn the_gap_begins_at_the_last_round_and_is_bounded() {
        let day = 24 * 3_600_000;
        assert_eq!(Gap::since(UnixMs(0), UnixMs(day)), None);
        assert_eq!(Gap::since(UnixMs(day - 1_000), UnixMs(day)), None);
        let gap = |from| Some(Gap { from: UnixMs(from), now: UnixMs(day) });
        assert_eq!(Gap::since(UnixMs(day - 60_000), UnixMs(day)), gap(day - 60_000));
        assert_eq!(Gap::since(UnixMs(1), UnixMs(day)), gap(day - MAX_GAP_MS));
    }
}
