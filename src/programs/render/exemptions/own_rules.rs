//! What people's own rule groups take over from the packs.

use promql_parser::{
    label::{MatchOp, Matcher},
    parser::VectorSelector,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    duration::duration_ms,
    monitor::IDENTITY,
    promql,
    spec::{JobsByProject, Rule, RuleGroup},
};
use watchkeep_pack::{PACK, Pack, Packs, surely_reported};

/// A slower rule is a reminder, and no replacement for the first message.
const MAX_WAIT: Duration = Duration::from_mins(15);
/// Alerts with these are not meant to reach a person.
const QUIET_SEVERITIES: [&str; 2] = ["info", "none"];

pub(super) struct OwnRules {
    pub(super) pack_groups: Vec<OutageAlerts>,
    pub(super) imported: JobsByProject,
}

/// Of one rule group of a pack.
pub(super) struct OutageAlerts {
    pub(super) group: String,
    pub(super) pack: Arc<Pack>,
    pub(super) since: Option<UnixMs>,
    /// By the alert's name, the series that own rules report instead.
    pub(super) replaced: BTreeMap<String, Vec<VectorSelector>>,
}

/// The series whose outage one of people's groups is sure to report.
struct Reported(Vec<VectorSelector>);

impl OwnRules {
    pub(super) fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[Kind::RuleGroup, Kind::PackDefinition], |_| {
            let packs = Packs::of(state);
            let groups =
                packs.iter().flat_map(|pack| pack.rule_groups(state).map(move |it| (pack, it)));
            let pack_groups =
                groups.filter_map(|(pack, it)| OutageAlerts::of(state, &packs, pack, it));
            Self { pack_groups: pack_groups.collect(), imported: imported(state) }
        })
    }
}

impl OutageAlerts {
    fn of(
        state: &DeclaredState,
        packs: &Packs,
        pack: &Arc<Pack>,
        object: &Resource,
    ) -> Option<Self> {
        let group = object.spec::<RuleGroup>()?;
        let reported = group.fallback.map(|_| state.per_object(Kind::RuleGroup, Reported::of));
        let alerts = group.rules.iter().filter_map(|rule| {
            let alert = rule.alert.clone().filter(|it| pack.is_outage_alert(it))?;
            let metric = outage_metric(rule, pack, packs);
            let all = reported.iter().flat_map(|it| it.values.values()).flat_map(|it| &it.0);
            let same = all.filter(|it| metric.is_some() && it.name == metric);
            Some((alert, same.cloned().collect()))
        });
        Some(Self {
            group: object.name.to_string(),
            pack: Arc::clone(pack),
            since: group.fallback.and_then(|it| it.since),
            replaced: alerts.collect(),
        })
    }
}

/// The metric whose 0 a pack's outage rule reports, if that is just one. Beside a signal, `up` is about the exporter.
fn outage_metric(rule: &Rule, pack: &Pack, packs: &Packs) -> Option<String> {
    let selectors = promql::selectors(&promql::read(&rule.expr).ok()?);
    let mut metrics: BTreeSet<String> = selectors.into_iter().filter_map(|it| it.name).collect();
    match &pack.monitor.up {
        Some(signal) => metrics.retain(|it| it == signal),
        None => metrics.retain(|it| it == "up" || packs.signals().contains(it.as_str())),
    }
    metrics.pop_first().filter(|_| metrics.is_empty())
}

impl Reported {
    fn of(object: &Resource) -> Self {
        // Beyond its limit, a group drops all alerts of a rule.
        let group = object.spec::<RuleGroup>().filter(|it| it.limit.unwrap_or(0) == 0);
        let Some(group) = group.filter(|_| !object.labels.contains_key(PACK)) else {
            return Self(Vec::new());
        };
        let mut all = Vec::new();
        for rule in group.rules.iter().filter(|it| it.alert.is_some() && !it.disabled) {
            let selectors =
                promql::read(&rule.expr).map(|it| surely_reported(&it)).unwrap_or_default();
            if !selectors.is_empty() && can_replace(group, rule) {
                all.extend(selectors);
            }
        }
        // A group that an earlier release stored may lack this matcher. Its alerts go to its own project all the same.
        if let Some(project) = group.confined_to() {
            let own = Matcher::new(MatchOp::Equal, "project", project);
            let unconfined =
                all.iter_mut().map(|it| &mut it.matchers.matchers).filter(|it| !it.contains(&own));
            unconfined.for_each(|it| it.push(own.clone()));
        }
        Self(all)
    }
}

/// Whether its alert comes in time, is meant for a person, and still names its monitor.
fn can_replace(group: &RuleGroup, rule: &Rule) -> bool {
    let label =
        |name: &str| rule.labels.get(name).or_else(|| group.labels.get(name)).map(String::as_str);
    let is_kept = |name: &str| {
        label(name).is_none() || name == "project" && label(name) == group.confined_to()
    };
    let delays = [&rule.for_, &group.interval, &group.query_offset].into_iter().flatten();
    let delay_ms = delays.filter_map(|it| duration_ms(it)).fold(0, u64::saturating_add);
    let wait =
        Duration::from_millis(delay_ms).saturating_add(promql::reach(&rule.expr, Duration::ZERO));
    wait <= MAX_WAIT
        && label("severity").is_none_or(|it| !QUIET_SEVERITIES.contains(&it))
        && IDENTITY.into_iter().all(is_kept)
}

fn imported(state: &DeclaredState) -> JobsByProject {
    let mut all = JobsByProject::new();
    for group in state.specs::<RuleGroup>() {
        for (project, jobs) in group.replaces_packs.iter().flatten() {
            if !jobs.is_empty() && group.confined_to().is_none_or(|own| own == project) {
                all.entry(project.clone()).or_default().extend(jobs.iter().cloned());
            }
        }
    }
    all
}
