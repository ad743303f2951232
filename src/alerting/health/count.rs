//! Counts targets, alerts, silences and rules for every project, in one pass over the latest observations. Pure,
//! except for looking up whether an alert was notified before notifications were counted.

use super::{
    alert::{AlertState, KnownAlert},
    counts::{AlertCounts, RuleCounts, SilenceCounts, TargetCounts},
    declared::{DeclaredProjects, Project},
    monitor::{State, Status},
};
use std::collections::{BTreeMap, HashMap};
use watchkeep_model::{UnixMs, fingerprint::Fingerprint};
use watchkeep_notify::receipt::tally::{Fate, Sums, Tally};
use watchkeep_observe::rules::{RuleHealth, SeenRules};

/// An alert may fire this long without a notification, since a group waits for more alerts.
const GRACE_MS: u64 = 120_000;
/// A silence that ends within this time counts as ending soon.
const ENDING_SOON_MS: u64 = 3_600_000;
/// The number of days for which firings are counted.
pub const DAYS: usize = 7;

/// The inputs of [`count`].
#[derive(Clone, Copy)]
pub struct Observations<'s> {
    pub monitors: &'s [Status<'s>],
    pub rules: &'s SeenRules,
    /// From all Alertmanagers that responded; empty if none did.
    pub alerts: &'s [KnownAlert],
    pub tally: &'s Tally,
    /// Firings by project and day, today last.
    pub daily: &'s BTreeMap<String, Vec<u64>>,
    pub now: UnixMs,
}

/// The counts of one project. Lists of them are in the order of [`DeclaredProjects::projects`].
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Counts {
    pub targets: TargetCounts,
    pub alerts: AlertCounts,
    pub critical_since: Option<String>,
    /// The oldest first.
    pub unnotified: Vec<UnnotifiedAlert>,
    pub silences: SilenceCounts,
    pub own_silences: SilenceCounts,
    pub rules: RuleCounts,
    pub notifications: Sums,
    pub fired: Vec<u64>,
}

/// Counts for every project, and the alerts that belong to none. `notified_before`: whether an alert that
/// has been firing since before notifications were counted was notified.
pub fn count(
    declared: &DeclaredProjects,
    observed: Observations<'_>,
    notified_before: &dyn Fn(Fingerprint) -> bool,
) -> (Vec<Counts>, AlertCounts) {
    let of = |project: &Project| {
        let notifications = observed.tally.by_project.get(&project.name);
        Counts {
            silences: silences(project, observed.now, false),
            own_silences: silences(project, observed.now, true),
            rules: rules(project, observed.rules),
            notifications: notifications.copied().unwrap_or_default(),
            fired: observed.daily.get(&project.name).cloned().unwrap_or_else(|| vec![0; DAYS]),
            ..Counts::default()
        }
    };
    let mut counts: Vec<Counts> = declared.projects.iter().map(of).collect();
    let positions: HashMap<&str, usize> =
        declared.projects.iter().enumerate().map(|(position, it)| (&*it.name, position)).collect();
    for status in observed.monitors {
        if let Some(position) = positions.get(status.entry.monitor.project()) {
            counts[*position].targets.add(status.state());
        }
    }
    let mut without_project = AlertCounts::default();
    for alert in observed.alerts {
        match positions.get(&*alert.project) {
            Some(position) => add(&mut counts[*position], alert, observed, notified_before),
            None => without_project += AlertCounts::of(alert),
        }
    }
    for project in &mut counts {
        project
            .unnotified
            .sort_by(|a, b| (&a.since, &a.fingerprint).cmp(&(&b.since, &b.fingerprint)));
    }
    (counts, without_project)
}

impl TargetCounts {
    const fn add(&mut self, state: State) {
        match state {
            State::Up => self.up += 1,
            State::Degraded => {
                self.up += 1;
                self.degraded += 1;
            }
            State::Down => self.down += 1,
            State::Maintenance => self.maintenance += 1,
            State::Paused => self.paused += 1,
            State::Unknown => self.unknown += 1,
        }
    }
}

fn silences(project: &Project, now: UnixMs, own: bool) -> SilenceCounts {
    let all = project.silences.iter().filter(|it| it.own || !own);
    let active = all.filter(|it| it.starts <= now && now < it.ends);
    let ending = active.clone().filter(|it| it.ends.since(now) <= ENDING_SOON_MS).count();
    SilenceCounts { active: active.count(), ending }
}

fn rules(project: &Project, observed: &SeenRules) -> RuleCounts {
    let mut counts = RuleCounts { unrouted: project.unrouted_rules.len(), ..RuleCounts::default() };
    for group in &project.groups {
        // Prometheus only has the enabled rules, so a rule's position there skips the disabled ones.
        let mut running = 0;
        for (name, runs) in &group.rules {
            counts.total += 1;
            if !runs {
                counts.disabled += 1;
                continue;
            }
            let rule = observed.rule(&group.name, running, name);
            counts.failing +=
                usize::from(rule.is_some_and(|rule| rule.health == RuleHealth::Failing));
            running += 1;
        }
    }
    counts
}

fn add(
    counts: &mut Counts,
    alert: &KnownAlert,
    observed: Observations<'_>,
    notified_before: &dyn Fn(Fingerprint) -> bool,
) {
    let own = AlertCounts::of(alert);
    counts.alerts += own;
    if own.critical == 0 {
        return;
    }
    counts.critical_since = counts.critical_since.take().into_iter().chain([alert.since()]).min();
    counts.unnotified.extend(unnotified(alert, observed, notified_before));
}

/// A critical alert that fires, is neither silenced nor inhibited, and that nobody was notified of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnnotifiedAlert {
    /// Alertmanager's fingerprint.
    pub fingerprint: String,
    /// The label `alertname`.
    pub name: String,
    pub project: String,
    /// When it began to fire, in RFC 3339.
    pub since: String,
    /// `failed`: the delivery failed; `nobody`: there is no notification about it.
    pub how: &'static str,
}

impl std::ops::AddAssign for AlertCounts {
    fn add_assign(&mut self, other: Self) {
        self.critical += other.critical;
        self.warning += other.warning;
        self.info += other.info;
        self.other += other.other;
        self.pending += other.pending;
        self.silenced += other.silenced;
    }
}

impl AlertCounts {
    /// Counts one alert.
    fn of(alert: &KnownAlert) -> Self {
        let mut counts = Self::default();
        let field = match alert.state {
            AlertState::Firing => match severity(&alert.severity) {
                Some("critical") => &mut counts.critical,
                Some("warning") => &mut counts.warning,
                Some(_) => &mut counts.info,
                None => &mut counts.other,
            },
            AlertState::Pending => &mut counts.pending,
            _ => &mut counts.silenced,
        };
        *field = 1;
        counts
    }
}

/// Maps a value of the label `severity` to `critical`, `warning` or `info`. The portal has the same table.
pub(crate) fn severity(value: &str) -> Option<&'static str> {
    const SYNONYMS: [(&str, &[&str]); 3] = [
        ("critical", &["critical", "error", "page", "fatal", "emergency", "p1", "s1"]),
        ("warning", &["warning", "warn", "p2", "s2"]),
        ("info", &["info", "information", "notice", "none", "p3", "s3"]),
    ];
    let value = value.to_lowercase();
    SYNONYMS.iter().find(|(_, synonyms)| synonyms.contains(&&*value)).map(|(severity, _)| *severity)
}

fn unnotified(
    alert: &KnownAlert,
    observed: Observations<'_>,
    notified_before: &dyn Fn(Fingerprint) -> bool,
) -> Option<UnnotifiedAlert> {
    let fingerprint: Fingerprint = alert.fingerprint.parse().ok()?;
    let since = UnixMs::parse(&alert.starts_at).ok()?;
    let how = match observed.tally.fates.get(&fingerprint) {
        Some(Fate::Notified | Fate::Waiting) => return None,
        Some(Fate::Failed) => "failed",
        None if observed.now.since(since) < GRACE_MS => return None,
        None if since < observed.tally.since && notified_before(fingerprint) => return None,
        None => "nobody",
    };
    Some(UnnotifiedAlert {
        fingerprint: alert.fingerprint.clone(),
        name: alert.name.clone(),
        project: alert.project.clone(),
        since: alert.starts_at.clone(),
        how,
    })
}
