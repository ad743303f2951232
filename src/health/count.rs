//! Counts targets, alerts, silences and rules for every project, in one pass over the latest observations. Pure,
//! except for looking up whether an alert was notified before notifications were counted.

use super::{
    alert::KnownAlert,
    counts::{AlertCounts, RuleCounts, SilenceCounts, TargetCounts},
    declared::{DeclaredProjects, Project},
    monitor::{State, Status},
};
use std::collections::{BTreeMap, HashMap};
use watchkeep_model::{UnixMs, fingerprint::Fingerprint};
use watchkeep_notify::receipt::tally::{Fate, Sums, Tally};
use watchkeep_observe::rules::SeenRules;

/// An alert may fire this long without a notification, since a group waits for more alerts.
const GRACE_MS: u64 = 120_000;
/// A silence that ends within this time counts as ending soon.
const ENDING_SOON_MS: u64 = 3_600_000;
/// Days of which firings are counted.
pub const DAYS: usize = 7;

/// What was seen.
#[derive(Clone, Copy)]
pub struct Observations<'s> {
    pub monitors: &'s [Status<'s>],
    pub rules: &'s SeenRules,
    /// Of all Alertmanagers that answered; empty also when none did.
    pub alerts: &'s [KnownAlert],
    pub tally: &'s Tally,
    /// Firings by project and day, today last.
    pub daily: &'s BTreeMap<String, Vec<u64>>,
    pub now: UnixMs,
}

/// What is seen of one project; in the order of [`DeclaredProjects::projects`].
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Counts {
    pub targets: TargetCounts,
    pub alerts: AlertCounts,
    pub critical_since: Option<String>,
    /// The oldest first.
    pub untold: Vec<UnnotifiedAlert>,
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
    seen: Observations<'_>,
    notified_before: &dyn Fn(Fingerprint) -> bool,
) -> (Vec<Counts>, AlertCounts) {
    let of = |project: &Project| {
        let notifications = seen.tally.by_project.get(&project.name);
        Counts {
            silences: silences(project, seen.now, false),
            own_silences: silences(project, seen.now, true),
            rules: rules(project, seen.rules),
            notifications: notifications.copied().unwrap_or_default(),
            fired: seen.daily.get(&project.name).cloned().unwrap_or_else(|| vec![0; DAYS]),
            ..Counts::default()
        }
    };
    let mut counts: Vec<Counts> = declared.projects.iter().map(of).collect();
    let places: HashMap<&str, usize> =
        declared.projects.iter().enumerate().map(|(at, it)| (&*it.name, at)).collect();
    for status in seen.monitors {
        if let Some(at) = places.get(status.entry.monitor.project()) {
            counts[*at].targets.add(status.state());
        }
    }
    let mut elsewhere = AlertCounts::default();
    for alert in seen.alerts {
        match places.get(&*alert.project) {
            Some(at) => add(&mut counts[*at], alert, seen, notified_before),
            None => elsewhere += AlertCounts::of(alert),
        }
    }
    for project in &mut counts {
        project.untold.sort_by(|a, b| (&a.since, &a.fingerprint).cmp(&(&b.since, &b.fingerprint)));
    }
    (counts, elsewhere)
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

fn rules(project: &Project, seen: &SeenRules) -> RuleCounts {
    let mut counts = RuleCounts { untold: project.unrouted_rules.len(), ..RuleCounts::default() };
    for group in &project.groups {
        // Prometheus knows and counts only those that run.
        let mut running = 0;
        for (name, runs) in &group.rules {
            counts.total += 1;
            if !runs {
                counts.disabled += 1;
                continue;
            }
            let rule = seen.rule(&group.name, running, name);
            counts.failing += usize::from(rule.is_some_and(|rule| rule.health == "err"));
            running += 1;
        }
    }
    counts
}

fn add(
    counts: &mut Counts,
    alert: &KnownAlert,
    seen: Observations<'_>,
    notified_before: &dyn Fn(Fingerprint) -> bool,
) {
    let of_alert = AlertCounts::of(alert);
    counts.alerts += of_alert;
    if of_alert.critical == 0 {
        return;
    }
    let earlier = counts.critical_since.take().filter(|since| *since < alert.starts_at);
    counts.critical_since = Some(earlier.unwrap_or_else(|| alert.starts_at.clone()));
    counts.untold.extend(untold(alert, seen, notified_before));
}

/// A critical alert that fires, is neither silenced nor inhibited, and that nobody was notified of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnnotifiedAlert {
    /// Alertmanager's.
    pub fingerprint: String,
    /// The label `alertname`.
    pub name: String,
    pub project: String,
    /// RFC 3339: since when it fires.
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
    /// Of one alert.
    fn of(alert: &KnownAlert) -> Self {
        let mut counts = Self::default();
        let field = match alert.state.as_str() {
            "firing" => match severity(&alert.severity) {
                Some("critical") => &mut counts.critical,
                Some("warning") => &mut counts.warning,
                Some(_) => &mut counts.info,
                None => &mut counts.other,
            },
            "pending" => &mut counts.pending,
            _ => &mut counts.silenced,
        };
        *field = 1;
        counts
    }
}

/// What a label `severity` means; the same words as in the portal.
pub(crate) fn severity(value: &str) -> Option<&'static str> {
    const WORDS: [(&str, &[&str]); 3] = [
        ("critical", &["critical", "error", "page", "fatal", "emergency", "p1", "s1"]),
        ("warning", &["warning", "warn", "p2", "s2"]),
        ("info", &["info", "information", "notice", "none", "p3", "s3"]),
    ];
    let value = value.to_lowercase();
    WORDS.iter().find(|(_, words)| words.contains(&&*value)).map(|(severity, _)| *severity)
}

fn untold(
    alert: &KnownAlert,
    seen: Observations<'_>,
    notified_before: &dyn Fn(Fingerprint) -> bool,
) -> Option<UnnotifiedAlert> {
    let fingerprint: Fingerprint = alert.fingerprint.parse().ok()?;
    let since = UnixMs::parse(&alert.starts_at).ok()?;
    let how = match seen.tally.fates.get(&fingerprint) {
        Some(Fate::Notified | Fate::Waiting) => return None,
        Some(Fate::Failed) => "failed",
        None if seen.now.since(since) < GRACE_MS => return None,
        None if since < seen.tally.since && notified_before(fingerprint) => return None,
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
