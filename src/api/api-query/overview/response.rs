//! The response types of the overview.

use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_health::{
    count, counts, declared,
    project_state::{Finding, Reason, State},
};
use watchkeep_notify::receipt::tally;
use watchkeep_web::list::Page;

/// The state of all visible projects.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct Overview {
    /// Projects, total, facets.
    #[serde(flatten)]
    pub(super) page: Page<ProjectHealth>,
    /// Sums over the projects in scope, the worst first; of those without a department last.
    pub(super) departments: Vec<DepartmentHealth>,
    /// Critical alerts in scope that nobody was notified of, the oldest first; at most 20.
    pub(super) untold: Vec<Untold>,
    /// How many of those there are.
    pub(super) n_untold: usize,
    /// Alerts of no declared project; only for an unconfined client without a filter.
    pub(super) elsewhere: AlertCounts,
    /// When Prometheus responded; none when none did.
    pub(super) as_of: Option<String>,
    /// At least one Alertmanager responded. Otherwise it is unknown which alerts fire.
    pub(super) alertmanager: bool,
    /// Ids of nodes whose Alertmanager did not respond.
    pub(super) missing: Vec<String>,
    /// From when on notifications are counted: a day ago, or later where there are too many.
    pub(super) notified_since: String,
    /// Why a warning that alerts no longer arrive might not reach anybody: `no_channel` (all channels belong to projects),
    /// `one_channel`, `dns` (every channel needs DNS). None if nothing is lacking, and for confined clients.
    pub(super) lacking: Option<&'static str>,
}

/// One project.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ProjectHealth {
    pub(super) project: String,
    /// The display name; may be empty.
    pub(super) title: String,
    pub(super) department: Option<Named>,
    /// A contact.
    pub(super) owner: Option<Named>,
    /// The responsible team.
    pub(super) team: Option<Named>,
    pub(super) environment: Option<String>,
    #[schema(value_type = String)]
    pub(super) state: State,
    /// Why it is in that state, the worst first; empty = all is well.
    pub(super) why: Vec<Why>,
    pub(super) targets: TargetCounts,
    pub(super) alerts: AlertCounts,
    /// RFC 3339: the first failed check of the oldest critical alert.
    pub(super) critical_since: Option<String>,
    /// The oldest critical alert that nobody was notified of.
    pub(super) untold: Option<Untold>,
    pub(super) silences: SilenceCounts,
    pub(super) rules: RuleCounts,
    /// Since `notified_since`.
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
    /// No Prometheus reports the state of targets and rules.
    NoPrometheus,
    /// No Alertmanager reports which alerts fire.
    NoAlertmanager,
    /// Targets have not been scraped yet.
    TargetsUnknown,
    /// It has neither targets nor rules.
    NothingWatched,
}

/// A name with its title.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, utoipa::ToSchema)]
pub(crate) struct Named {
    pub(super) name: String,
    /// The display name; may be empty.
    pub(super) title: String,
}

/// The projects of one department together.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct DepartmentHealth {
    /// None: projects without one.
    pub(super) department: Option<Named>,
    /// A contact.
    pub(super) owner: Option<Named>,
    /// The state of its worst project.
    #[schema(value_type = String)]
    pub(super) state: State,
    /// How many of its projects are in which state.
    pub(super) projects: BTreeMap<String, usize>,
    pub(super) targets: TargetCounts,
    pub(super) alerts: AlertCounts,
    /// The oldest critical alert that nobody was notified of.
    pub(super) untold: Option<Untold>,
    pub(super) silences: SilenceCounts,
    pub(super) rules: RuleCounts,
    pub(super) notifications: NotificationCounts,
    /// How often rules began to fire on each of the last 7 days (UTC), today last.
    pub(super) fired: Vec<u64>,
}

/// A critical alert that fires, is neither silenced nor inhibited, and that nobody was notified of.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct Untold {
    /// Alertmanager's.
    pub(super) fingerprint: String,
    /// The label `alertname`.
    pub(super) name: String,
    pub(super) project: String,
    /// RFC 3339: since when it fires.
    pub(super) since: String,
    /// `failed`: the delivery failed; `nobody`: no notification was queued.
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
    /// Neither up nor down. Left out if there is none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub(super) paused: usize,
    pub(super) down: usize,
    /// Not scraped yet, or no Prometheus responds.
    pub(super) unknown: usize,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
const fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// Firing alerts by severity, and those that notify nobody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct AlertCounts {
    pub(super) critical: usize,
    pub(super) warning: usize,
    pub(super) info: usize,
    /// With another severity, or none.
    pub(super) other: usize,
    /// Their `for` duration has not passed yet.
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
    /// Stored, but not evaluated.
    pub(super) disabled: usize,
    /// Alerting rules with alerts that would notify nobody.
    pub(super) untold: usize,
}

/// Notifications by how they ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, utoipa::ToSchema)]
pub(crate) struct NotificationCounts {
    pub(super) delivered: u64,
    pub(super) failed: u64,
    /// Still queued.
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

/// Converts internal counts into response types, field by field.
macro_rules! convert {
    ($($counted:ty => $shown:ident { $($field:ident),* },)*) => {$(
        impl From<$counted> for $shown {
            fn from(counted: $counted) -> Self {
                Self { $($field: counted.$field),* }
            }
        }
    )*};
}

convert! {
    declared::TitledName => Named { name, title },
    count::UnnotifiedAlert => Untold { fingerprint, name, project, since, how },
    counts::TargetCounts => TargetCounts { up, degraded, maintenance, paused, down, unknown },
    counts::AlertCounts => AlertCounts { critical, warning, info, other, pending, silenced },
    counts::SilenceCounts => SilenceCounts { active, ending },
    tally::Sums => NotificationCounts { delivered, failed, pending },
}

impl From<counts::RuleCounts> for RuleCounts {
    fn from(counts::RuleCounts { total, failing, disabled, unrouted }: counts::RuleCounts) -> Self {
        Self { total, failing, disabled, untold: unrouted }
    }
}

/// Implements `+=`, field by field.
macro_rules! add_assign {
    ($($counts:ident { $($field:ident),* },)*) => {$(
        impl std::ops::AddAssign for $counts {
            fn add_assign(&mut self, other: Self) {
                $(self.$field += other.$field;)*
            }
        }
    )*};
}

add_assign! {
    TargetCounts { up, degraded, maintenance, paused, down, unknown },
    AlertCounts { critical, warning, info, other, pending, silenced },
    SilenceCounts { active, ending },
    RuleCounts { total, failing, disabled, untold },
    NotificationCounts { delivered, failed, pending },
}
