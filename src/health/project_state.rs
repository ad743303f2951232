//! The state of a project, and why. Pure.
//!
//! Only what is true now counts: a critical alert that fires or a project of which nothing answers
//! is critical, a lesser alert, a target that is down or a rule that fails is a warning. Where what
//! would say so does not answer, or has not looked yet, the state is unknown, never well.

use super::counts::{AlertCounts, RuleCounts, TargetCounts};
use serde::Serialize;

/// From well to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// Everything answers and nothing fires.
    Ok,
    /// Nobody can say: no data, or nothing is watched.
    Unknown,
    /// Something is wrong.
    Warning,
    /// Something is badly wrong.
    Critical,
}

impl State {
    /// From worst on.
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
    /// Monitors have alerts, all of which are held back.
    MonitorsDegraded,
    /// Rules cannot be evaluated.
    RulesFailing,
    /// No Prometheus says how targets and rules are.
    NoPrometheus,
    /// No Alertmanager says what fires.
    NoAlertmanager,
    /// Targets have not been scraped yet.
    TargetsUnknown,
    /// It has neither targets nor rules.
    NothingWatched,
}

/// Why a project is in its state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Finding {
    pub reason: Reason,
    /// How many alerts, targets or rules; 0 where there is nothing to count.
    pub count: usize,
}

/// What is known of a project.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProjectFacts {
    pub targets: TargetCounts,
    pub alerts: AlertCounts,
    pub rules: RuleCounts,
    /// Some Prometheus answered.
    pub prometheus: bool,
    /// Some Alertmanager answered.
    pub alertmanager: bool,
}

/// The state and the reasons for it, the worst first; none when all is well.
pub fn judge(known: ProjectFacts) -> (State, Vec<Finding>) {
    let ProjectFacts { targets, alerts, rules, prometheus, alertmanager } = known;
    let watched = targets.total() + rules.total > 0;
    let all_down = targets.down > 0 && targets.down == targets.total();
    let down = if all_down { Reason::AllDown } else { Reason::TargetsDown };
    let firing = alerts.critical + alerts.warning + alerts.other;
    let once = |is: bool| usize::from(is);
    let reasons = [
        (State::Critical, Reason::CriticalFiring, alerts.critical),
        (if all_down { State::Critical } else { State::Warning }, down, targets.down),
        (State::Warning, Reason::WarningFiring, alerts.warning + alerts.other),
        (State::Warning, Reason::MonitorsDegraded, if firing == 0 { targets.degraded } else { 0 }),
        (State::Warning, Reason::RulesFailing, rules.failing),
        (State::Unknown, Reason::NoPrometheus, once(watched && !prometheus)),
        (State::Unknown, Reason::NoAlertmanager, once(!alertmanager)),
        (State::Unknown, Reason::TargetsUnknown, if prometheus { targets.unknown } else { 0 }),
        (State::Unknown, Reason::NothingWatched, once(!watched)),
    ];
    let holding = reasons.into_iter().filter(|(.., count)| *count > 0);
    let state = holding.clone().map(|(state, ..)| state).max().unwrap_or(State::Ok);
    let counted = |reason| {
        !matches!(reason, Reason::NoPrometheus | Reason::NoAlertmanager | Reason::NothingWatched)
    };
    let why = holding
        .map(|(_, reason, count)| Finding {
            reason,
            count: if counted(reason) { count } else { 0 },
        })
        .collect();
    (state, why)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(up: usize, down: usize, unknown: usize) -> TargetCounts {
        TargetCounts { up, down, unknown, ..TargetCounts::default() }
    }

    #[test]
    fn a_silence_does_not_make_a_project_healthy() {
        let targets = TargetCounts { degraded: 1, ..counts(2, 0, 0) };
        let alerts = AlertCounts { silenced: 1, ..AlertCounts::default() };
        let silenced = ProjectFacts { targets, alerts, ..well() };
        assert_eq!(reasons(silenced), (State::Warning, vec![(Reason::MonitorsDegraded, 1)]));
    }

    /// Two targets up, one rule, everybody answers.
    fn well() -> ProjectFacts {
        ProjectFacts {
            targets: counts(2, 0, 0),
            alerts: AlertCounts::default(),
            rules: RuleCounts { total: 1, ..RuleCounts::default() },
            prometheus: true,
            alertmanager: true,
        }
    }

    fn reasons(known: ProjectFacts) -> (State, Vec<(Reason, usize)>) {
        let (state, findings) = judge(known);
        (state, findings.into_iter().map(|it| (it.reason, it.count)).collect())
    }

    #[test]
    fn nothing_wrong_and_everybody_answering_is_well() {
        assert_eq!(reasons(well()), (State::Ok, vec![]));
        let quiet = AlertCounts { info: 3, pending: 2, silenced: 4, ..AlertCounts::default() };
        assert_eq!(reasons(ProjectFacts { alerts: quiet, ..well() }), (State::Ok, vec![]));
    }

    #[test]
    fn the_worst_reason_decides_and_comes_first() {
        let targets = counts(12, 2, 0);
        let alerts = AlertCounts { critical: 1, warning: 2, other: 1, ..AlertCounts::default() };
        assert_eq!(
            reasons(ProjectFacts { targets, alerts, ..well() }),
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
        let known = ProjectFacts { rules: failing, ..well() };
        assert_eq!(reasons(known), (State::Warning, vec![(Reason::RulesFailing, 1)]));
    }

    #[test]
    fn of_a_project_of_which_nothing_answers_it_is_critical_also_without_a_rule_for_it() {
        let targets = counts(0, 2, 0);
        let known = ProjectFacts { targets, ..well() };
        assert_eq!(reasons(known), (State::Critical, vec![(Reason::AllDown, 2)]));
        let half = counts(0, 2, 1);
        assert_eq!(reasons(ProjectFacts { targets: half, ..well() }).0, State::Warning);
    }

    #[test]
    fn what_nobody_looked_at_is_never_called_well() {
        let blind = ProjectFacts { targets: counts(0, 0, 2), prometheus: false, ..well() };
        assert_eq!(reasons(blind), (State::Unknown, vec![(Reason::NoPrometheus, 0)]));
        let deaf = ProjectFacts { alertmanager: false, ..well() };
        assert_eq!(reasons(deaf), (State::Unknown, vec![(Reason::NoAlertmanager, 0)]));
        let new = ProjectFacts { targets: counts(3, 0, 1), ..well() };
        assert_eq!(reasons(new), (State::Unknown, vec![(Reason::TargetsUnknown, 1)]));
        let empty = ProjectFacts {
            targets: TargetCounts::default(),
            rules: RuleCounts::default(),
            ..well()
        };
        assert_eq!(reasons(empty), (State::Unknown, vec![(Reason::NothingWatched, 0)]));
    }

    #[test]
    fn who_is_blind_still_tells_the_worst_that_is_known() {
        let down = ProjectFacts { targets: counts(0, 1, 1), alertmanager: false, ..well() };
        let (state, why) = reasons(down);
        assert_eq!(state, State::Warning);
        assert_eq!(why.last(), Some(&(Reason::TargetsUnknown, 1)));
    }
}
