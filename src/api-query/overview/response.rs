//! What the overview says: the shapes of its answer.

use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_health::{
    count, counts, declared,
    project_state::{Finding, Reason, State},
};
use watchkeep_notify::receipt::tally;
use watchkeep_web::list::Page;

/// How everything in sight is doing.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct Overview {
    /// Projects, total, facets.
    #[serde(flatten)]
    pub(super) page: Page<ProjectHealth>,
    /// Sums over the projects in scope, the worst first; of those without a department last.
    pub(super) departments: Vec<DepartmentHealth>,
    /// Critical alerts in scope that nobody was told of, the oldest first; at most 20.
    pub(super) untold: Vec<Untold>,
    /// How many of those there are.
    pub(super) n_untold: usize,
    /// Alerts of no declared project, for people who may see everything and ask for all of it.
    pub(super) elsewhere: AlertCounts,
    /// When Prometheus answered; none when none did.
    pub(super) as_of: Option<String>,
    /// Some Alertmanager answered: without, nobody knows what fires.
    pub(super) alertmanager: bool,
    /// Ids of nodes whose Alertmanager did not answer.
    pub(super) missing: Vec<String>,
    /// From when on notifications are counted: a day ago, or later where there are too many.
    pub(super) notified_since: String,
    /// Why people may not hear that alerts no longer reach them: `no_channel` (each is some project's),
    /// `one_channel`, `dns` (every channel needs it). None where they do, and for people with a scope.
    pub(super) lacking: Option<&'static str>,
}

/// One project.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ProjectHealth {
    pub(super) project: String,
    /// For people; may be empty.
    pub(super) title: String,
    pub(super) department: Option<Named>,
    /// A contact.
    pub(super) owner: Option<Named>,
    /// Who looks after it.
    pub(super) team: Option<Named>,
    pub(super) environment: Option<String>,
    #[schema(value_type = String)]
    pub(super) state: State,
    /// Why it is in that state, the worst first; empty = all is well.
    pub(super) why: Vec<Why>,
    pub(super) targets: TargetCounts,
    pub(super) alerts: AlertCounts,
    /// RFC 3339: since when the oldest critical alert fires.
    pub(super) critical_since: Option<String>,
    /// The oldest critical alert that nobody was told of.
    pub(super) untold: Option<Untold>,
    pub(super) silences: SilenceCounts,
    pub(super) rules: RuleCounts,
    /// Of the time from `notified_since` on.
    pub(super) notifications: NotificationCounts,
    /// How often its rules began to fire on each of the last 7 days (UTC), today last.
    pub(super) fired: Vec<u64>,
}

/// Why a project is in its state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct Why {
    pub(super) what: StateReason,
    /// How many alerts, targets or rules; 0 where there is nothing to count.
    pub(super) count: usize,
}

/// One reason for a state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = What)]
pub(crate) enum StateReason {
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

/// Something with a title.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, utoipa::ToSchema)]
pub(crate) struct Named {
    pub(super) name: String,
    /// For people; may be empty.
    pub(super) title: String,
}

/// The projects of one department together.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct DepartmentHealth {
    /// None: projects without one.
    pub(super) department: Option<Named>,
    /// A contact.
    pub(super) owner: Option<Named>,
    /// That of its worst project.
    #[schema(value_type = String)]
    pub(super) state: State,
    /// How many of its projects are in which state.
    pub(super) projects: BTreeMap<String, usize>,
    pub(super) targets: TargetCounts,
    pub(super) alerts: AlertCounts,
    /// The oldest critical alert that nobody was told of.
    pub(super) untold: Option<Untold>,
    pub(super) silences: SilenceCounts,
    pub(super) rules: RuleCounts,
    pub(super) notifications: NotificationCounts,
    /// How often rules began to fire on each of the last 7 days (UTC), today last.
    pub(super) fired: Vec<u64>,
}

/// A critical alert that fires, is neither silenced nor inhibited, and that nobody was told of.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct Untold {
    /// Alertmanager's.
    pub(super) fingerprint: String,
    /// The label `alertname`.
    pub(super) name: String,
    pub(super) project: String,
    /// RFC 3339: since when it fires.
    pub(super) since: String,
    /// `failed`: it was tried in vain; `nobody`: there is no notification about it.
    pub(super) how: &'static str,
}

/// Scraped addresses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct TargetCounts {
    pub(super) up: usize,
    /// Of those that are up, the ones with an alert. Left out if there is none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub(super) degraded: usize,
    /// Left out if there is none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub(super) maintenance: usize,
    pub(super) down: usize,
    /// Not scraped yet, or nobody says.
    pub(super) unknown: usize,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// Alerts: firing ones by severity, and those that tell nobody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct AlertCounts {
    pub(super) critical: usize,
    pub(super) warning: usize,
    pub(super) info: usize,
    /// Of a severity that nobody agreed on, or of none.
    pub(super) other: usize,
    /// Not for long enough yet.
    pub(super) pending: usize,
    /// Held back by a silence or an inhibition.
    pub(super) silenced: usize,
}

/// Silences that name the project or one of its dimensions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct SilenceCounts {
    pub(super) active: usize,
    /// Of those, that end within the hour.
    pub(super) ending: usize,
}

/// Declared rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct RuleCounts {
    pub(super) total: usize,
    /// Their last evaluation failed.
    pub(super) failing: usize,
    /// Kept, but not run.
    pub(super) disabled: usize,
    /// Alerting rules with alerts that would notify nobody.
    pub(super) untold: usize,
}

/// Notifications by how they ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct NotificationCounts {
    pub(super) delivered: u64,
    pub(super) failed: u64,
    /// Still on their way.
    pub(super) pending: u64,
}

impl From<Finding> for Why {
    fn from(Finding { reason, count }: Finding) -> Self {
        let what = match reason {
            Reason::CriticalFiring => StateReason::CriticalFiring,
            Reason::AllDown => StateReason::AllDown,
            Reason::WarningFiring => StateReason::WarningFiring,
            Reason::TargetsDown => StateReason::TargetsDown,
            Reason::MonitorsDegraded => StateReason::MonitorsDegraded,
            Reason::RulesFailing => StateReason::RulesFailing,
            Reason::NoPrometheus => StateReason::NoPrometheus,
            Reason::NoAlertmanager => StateReason::NoAlertmanager,
            Reason::TargetsUnknown => StateReason::TargetsUnknown,
            Reason::NothingWatched => StateReason::NothingWatched,
        };
        Self { what, count }
    }
}

/// What is counted, as it is shown, field by field.
macro_rules! shown {
    ($($counted:ty => $shown:ident { $($field:ident),* },)*) => {$(
        impl From<$counted> for $shown {
            fn from(counted: $counted) -> Self {
                Self { $($field: counted.$field),* }
            }
        }
    )*};
}

shown! {
    declared::TitledName => Named { name, title },
    count::UnnotifiedAlert => Untold { fingerprint, name, project, since, how },
    counts::TargetCounts => TargetCounts { up, degraded, maintenance, down, unknown },
    counts::AlertCounts => AlertCounts { critical, warning, info, other, pending, silenced },
    counts::SilenceCounts => SilenceCounts { active, ending },
    counts::RuleCounts => RuleCounts { total, failing, disabled, untold },
    tally::Sums => NotificationCounts { delivered, failed, pending },
}

/// Sums of counts.
macro_rules! adds {
    ($($counts:ident { $($field:ident),* },)*) => {$(
        impl std::ops::AddAssign for $counts {
            fn add_assign(&mut self, other: Self) {
                $(self.$field += other.$field;)*
            }
        }
    )*};
}

adds! {
    TargetCounts { up, degraded, maintenance, down, unknown },
    AlertCounts { critical, warning, info, other, pending, silenced },
    SilenceCounts { active, ending },
    RuleCounts { total, failing, disabled, untold },
    NotificationCounts { delivered, failed, pending },
}
