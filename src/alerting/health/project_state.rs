//! Decides the state of a project, and the reasons for it. Pure.
//!
//! Only the present counts. A project is critical if a critical alert fires or all its targets are down. It has a warning
//! if a lesser alert fires, a target is down or a rule fails. If Prometheus or Alertmanager does not respond, or a target
//! has not been scraped yet, the state is unknown and never ok.

use super::counts::{AlertCounts, RuleCounts, TargetCounts};
use serde::Serialize;

/// Ordered from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// All targets are up and nothing fires.
    Ok,
    /// There is no data, or nothing is monitored.
    Unknown,
    /// Something is wrong.
    Warning,
    /// Something is badly wrong.
    Critical,
}

impl State {
    /// The worst first.
    pub const ALL: [Self; 4] = [Self::Critical, Self::Warning, Self::Unknown, Self::Ok];

    /// As in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Unknown => "unknown",
            Self::Warning => "warning",
            Self::Critical => "critical",
        }
    }
}

/// One reason for a state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// Critical alerts fire.
    CriticalFiring,
    /// All targets are down.
    AllDown,
    /// Alerts fire that are not critical.
    WarningFiring,
    /// Some targets are down.
    TargetsDown,
    /// Monitors have alerts, all of which are suppressed.
    MonitorsDegraded,
    /// Rules cannot be evaluated.
    RulesFailing,
    /// No Prometheus responds, so targets and rules are unknown.
    NoPrometheus,
    /// No Alertmanager responds, so alerts are unknown.
    NoAlertmanager,
    /// Targets have not been scraped yet.
    TargetsUnknown,
    /// It has neither targets nor rules, or all its targets are paused.
    NothingWatched,
}

/// Why a project is in its state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Finding {
    pub reason: Reason,
    /// How many alerts, targets or rules; 0 where there is nothing to count.
    pub count: usize,
}

/// The inputs of [`decide`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProjectFacts {
    pub targets: TargetCounts,
    pub alerts: AlertCounts,
    pub rules: RuleCounts,
    /// A Prometheus responded.
    pub prometheus: bool,
    /// An Alertmanager responded.
    pub alertmanager: bool,
}

/// The state and the reasons for it, the worst first. A project that is ok has no reasons.
pub fn decide(facts: ProjectFacts) -> (State, Vec<Finding>) {
    let ProjectFacts { targets, alerts, rules, prometheus, alertmanager } = facts;
    let watched = targets.total() > 0 || rules.total > 0 && targets.paused == 0;
    let all_down = targets.down > 0 && targets.down == targets.total();
    let down = if all_down { Reason::AllDown } else { Reason::TargetsDown };
    let firing = alerts.critical + alerts.warning + alerts.other;
    let flag = |is: bool| usize::from(is);
    let reasons = [
        (State::Critical, Reason::CriticalFiring, alerts.critical),
        (if all_down { State::Critical } else { State::Warning }, down, targets.down),
        (State::Warning, Reason::WarningFiring, alerts.warning + alerts.other),
        (State::Warning, Reason::MonitorsDegraded, if firing == 0 { targets.degraded } else { 0 }),
        (State::Warning, Reason::RulesFailing, rules.failing),
        (State::Unknown, Reason::NoPrometheus, flag(watched && !prometheus)),
        (State::Unknown, Reason::NoAlertmanager, flag(!alertmanager)),
        (State::Unknown, Reason::TargetsUnknown, if prometheus { targets.unknown } else { 0 }),
        (State::Unknown, Reason::NothingWatched, flag(!watched)),
    ];
    let applicable = reasons.into_iter().filter(|(.., count)| *count > 0);
    let state = applicable.clone().map(|(state, ..)| state).max().unwrap_or(State::Ok);
    let counted = |reason| {
        !matches!(reason, Reason::NoPrometheus | Reason::NoAlertmanager | Reason::NothingWatched)
    };
    let findings = applicable
        .map(|(_, reason, count)| Finding {
            reason,
            count: if counted(reason) { count } else { 0 },
        })
        .collect();
    (state, findings)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(up: usize, down: usize, unknown: usize) -> TargetCounts {
        TargetCounts { up, down, unknown, ..TargetCounts::default() }
    }

    #[test]
    fn pausing_all_targets_does_not_make_a_project_healthy() {
        for (up, expected) in [(0, State::Unknown), (1, State::Ok)] {
            let targets = TargetCounts { paused: 1, ..counts(up, 0, 0) };
            assert_eq!(decide(ProjectFacts { targets, ..healthy() }).0, expected);
        }
    }

    #[test]
    fn a_silence_does_not_make_a_project_healthy() {
        let targets = TargetCounts { degraded: 1, ..counts(2, 0, 0) };
        let alerts = AlertCounts { silenced: 1, ..AlertCounts::default() };
        let silenced = ProjectFacts { targets, alerts, ..healthy() };
        assert_eq!(reasons(silenced), (State::Warning, vec![(Reason::MonitorsDegraded, 1)]));
    }

    /// Two targets are up, there is one rule, and all programs respond.
    fn healthy() -> ProjectFacts {
        ProjectFacts {
            targets: counts(2, 0, 0),
            alerts: AlertCounts::default(),
            rules: RuleCounts { total: 1, ..RuleCounts::default() },
            prometheus: true,
            alertmanager: true,
        }
    }

    fn reasons(facts: ProjectFacts) -> (State, Vec<(Reason, usize)>) {
        let (state, findings) = decide(facts);
        (state, findings.into_iter().map(|it| (it.reason, it.count)).collect())
    }

    #[test]
    fn a_project_without_problems_is_ok() {
        assert_eq!(reasons(healthy()), (State::Ok, vec![]));
        let quiet = AlertCounts { info: 3, pending: 2, silenced: 4, ..AlertCounts::default() };
        assert_eq!(reasons(ProjectFacts { alerts: quiet, ..healthy() }), (State::Ok, vec![]));
    }

    #[test]
    fn the_worst_reason_decides_and_comes_first() {
        let targets = counts(12, 2, 0);
        let alerts = AlertCounts { critical: 1, warning: 2, other: 1, ..AlertCounts::default() };
        assert_eq!(
            reasons(ProjectFacts { targets, alerts, ..healthy() }),
            (
                State::Critical,
                vec![
                    (Reason::CriticalFiring, 1),
                    (Reason::TargetsDown, 2),
                    (Reason::WarningFiring, 3)
                ]
            )
        );
        let failing = RuleCounts { total: 4, failing: 1, ..RuleCounts::default() };
        let facts = ProjectFacts { rules: failing, ..healthy() };
        assert_eq!(reasons(facts), (State::Warning, vec![(Reason::RulesFailing, 1)]));
    }

    #[test]
    fn a_project_whose_targets_are_all_down_is_critical_without_an_alert() {
        let targets = counts(0, 2, 0);
        let facts = ProjectFacts { targets, ..healthy() };
        assert_eq!(reasons(facts), (State::Critical, vec![(Reason::AllDown, 2)]));
        let half = counts(0, 2, 1);
        assert_eq!(reasons(ProjectFacts { targets: half, ..healthy() }).0, State::Warning);
    }

    #[test]
    fn missing_data_is_unknown_and_never_ok() {
        let no_prometheus =
            ProjectFacts { targets: counts(0, 0, 2), prometheus: false, ..healthy() };
        assert_eq!(reasons(no_prometheus), (State::Unknown, vec![(Reason::NoPrometheus, 0)]));
        let no_alertmanager = ProjectFacts { alertmanager: false, ..healthy() };
        assert_eq!(reasons(no_alertmanager), (State::Unknown, vec![(Reason::NoAlertmanager, 0)]));
        let new = ProjectFacts { targets: counts(3, 0, 1), ..healthy() };
        assert_eq!(reasons(new), (State::Unknown, vec![(Reason::TargetsUnknown, 1)]));
        let empty = ProjectFacts {
            targets: TargetCounts::default(),
            rules: RuleCounts::default(),
            ..healthy()
        };
        assert_eq!(reasons(empty), (State::Unknown, vec![(Reason::NothingWatched, 0)]));
    }

    #[test]
    fn known_problems_outrank_missing_data() {
        let down = ProjectFacts { targets: counts(0, 1, 1), alertmanager: false, ..healthy() };
        let (state, findings) = reasons(down);
        assert_eq!(state, State::Warning);
        assert_eq!(findings.last(), Some(&(Reason::TargetsUnknown, 1)));
    }
}
