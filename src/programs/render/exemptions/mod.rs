//! The monitors that a pack's alert leaves out. The stored rules stay as they are; `DESIGN.md` has the reasons.
//!
//! | [`Exemption`] | from | `X` is rendered as |
//! | --- | --- | --- |
//! | an own rule reports it down | the outage alert of a group with `fallback` | `X unless THAT_RULES_SELECTOR` |
//! | it was imported with its rules | all other alerts | `X unless on (project, job) up{…}` |
//! | it is older than `fallback.since` | all alerts | `X unless (X unless on (…) up{THE_NEWER_ONES})` |
//! | it has `RequestsFail` | `JavaRequestsFail` | `X unless on (…) THE_SERIES_OF_THAT_ALERT` |

mod newer;
mod own_rules;

use crate::{limits::rules::firing, requests::SUSTAINED_ERRORS, thresholds::link};
use newer::NewerMonitors;
use own_rules::{OutageAlerts, OwnRules};
use promql_parser::parser::{Expr, VectorSelector, value::ValueType};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    matcher::Matcher,
    promql,
    spec::{JobsByProject, RuleGroup},
};
use watchkeep_pack::{
    Packs,
    requests::{FAILURE_ALERT, REQUESTS},
};

/// It reports what [`FAILURE_ALERT`] does.
const SUPERSEDED: &str = "JavaRequestsFail";

/// Why a pack's alert does not fire for a monitor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exemption {
    OwnRule,
    Imported,
    Older,
    Superseded,
}

/// Those of one state.
#[derive(Debug)]
pub struct Exemptions {
    /// The packs' rule groups, by name.
    groups: BTreeMap<String, PackGroup>,
    imported: JobsByProject,
    /// The one of `groups` in which [`FAILURE_ALERT`] is enabled.
    requests_group: Option<String>,
}

#[derive(Debug, PartialEq)]
struct PackGroup {
    /// Its outage alerts by name, each with the series that own rules report instead.
    outage_alerts: BTreeMap<String, Vec<VectorSelector>>,
    /// `None` if it is for monitors of any age.
    newer: Option<NewerMonitors>,
}

impl Exemptions {
    /// The kinds that they are read from.
    pub const SOURCES: [Kind; 8] = [
        Kind::RuleGroup,
        Kind::PackDefinition,
        Kind::Target,
        Kind::Host,
        Kind::Exporter,
        Kind::Job,
        Kind::Project,
        Kind::ScrapeJob,
    ];

    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&Self::SOURCES, |_| {
            let own = OwnRules::of(state);
            let packs = Packs::of(state);
            let group = |OutageAlerts { group, pack, since, replaced }: &OutageAlerts| {
                let newer = since.map(|since| NewerMonitors::of(state, &packs, pack, since));
                (group.clone(), PackGroup { outage_alerts: replaced.clone(), newer })
            };
            Self {
                groups: own.pack_groups.iter().map(group).collect(),
                imported: own.imported.clone(),
                requests_group: requests_group(state, &packs),
            }
        })
    }

    /// Why an alert of a rule group does not fire for series with these labels.
    #[must_use]
    pub fn find(&self, group: &str, alert: &str, labels: &Labels) -> Option<Exemption> {
        let group = self.groups.get(group)?;
        if alert == SUPERSEDED && self.has_request_alert(labels) {
            return Some(Exemption::Superseded);
        }
        let replaced = group.outage_alerts.get(alert);
        let selects = |it: &VectorSelector| {
            it.matchers
                .matchers
                .iter()
                .all(|matcher| matcher.is_match(value(labels, &matcher.name)))
        };
        if group.newer.as_ref().is_some_and(|it| !it.contains(labels, replaced.is_some())) {
            return Some(Exemption::Older);
        }
        match replaced {
            Some(selectors) => selectors.iter().any(selects).then_some(Exemption::OwnRule),
            None => self.is_imported(labels).then_some(Exemption::Imported),
        }
    }

    /// Whether an application with these labels raises an alert if its requests fail. Thresholds are not considered.
    #[must_use]
    pub fn has_request_alert(&self, labels: &Labels) -> bool {
        self.requests_group
            .as_ref()
            .is_some_and(|it| self.find(it, FAILURE_ALERT, labels).is_none())
    }

    fn requests(&self) -> Option<&PackGroup> {
        self.groups.get(self.requests_group.as_ref()?)
    }

    /// The end of the expression of [`SUPERSEDED`]. An alert that fires already goes on, or it would look recovered.
    fn unless_superseded(&self) -> String {
        let Some(requests) = self.requests() else { return String::new() };
        let on = "on (project, job, instance)";
        let older = requests
            .newer
            .as_ref()
            .map(|it| format!(" unless ({SUSTAINED_ERRORS}{})", it.unless(false)));
        format!(
            " unless {on} ({SUSTAINED_ERRORS}{} unless {on} {})",
            older.unwrap_or_default(),
            firing(SUPERSEDED)
        )
    }

    /// Whether series with these labels get only outage alerts from packs.
    #[must_use]
    pub fn is_imported(&self, labels: &Labels) -> bool {
        has_job(&self.imported, labels)
    }

    /// Whether any monitor was imported with its rules.
    #[must_use]
    pub fn has_imports(&self) -> bool {
        !self.imported.is_empty()
    }

    /// Whether both render a group alike.
    pub(crate) fn agrees(&self, other: &Self, group: &str) -> bool {
        let own = self.groups.get(group);
        let has_same_site =
            || self.imported == other.imported && self.requests() == other.requests();
        own == other.groups.get(group) && (own.is_none() || has_same_site())
    }

    pub(crate) fn apply(&self, name: &str, spec: &mut RuleGroup) {
        let Some(group) = self.groups.get(name) else { return };
        for rule in &mut spec.rules {
            let Some(alert) = &rule.alert else { continue };
            let replaced = group.outage_alerts.get(alert);
            let print = |it: &VectorSelector| promql::print(&Expr::VectorSelector(it.clone())).ok();
            let exempt = match replaced {
                Some(selectors) => unless("", selectors.iter().filter_map(print)),
                None if alert == SUPERSEDED => {
                    unless_jobs(&self.imported) + &self.unless_superseded()
                }
                None => unless_jobs(&self.imported),
            };
            let is_scalar =
                || promql::read(&rule.expr).is_ok_and(|it| it.value_type() != ValueType::Vector);
            if exempt.is_empty() && group.newer.is_none() || is_scalar() {
                continue;
            }
            let expr = link::mark(&rule.expr);
            // Not `and`: whoever asks why an alert has ended takes both sides of that for its inputs.
            let older = group
                .newer
                .as_ref()
                .map(|it| format!(" unless (({expr}){})", it.unless(replaced.is_some())));
            rule.expr = format!("({expr}){exempt}{}", older.unwrap_or_default());
        }
    }
}

fn requests_group(state: &DeclaredState, packs: &Packs) -> Option<String> {
    let has_alert = |group: &RuleGroup| {
        group.rules.iter().any(|it| it.alert.as_deref() == Some(FAILURE_ALERT) && !it.disabled)
    };
    let mut groups = packs.get(REQUESTS)?.rule_groups(state);
    groups.find(|it| it.spec::<RuleGroup>().is_some_and(has_alert)).map(|it| it.name.to_string())
}

fn value<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

fn has_job(jobs: &JobsByProject, labels: &Labels) -> bool {
    jobs.get(value(labels, "project")).is_some_and(|it| it.contains(value(labels, "job")))
}

/// The end of an expression that drops what the selectors match; empty without any.
fn unless(matching: &str, selectors: impl Iterator<Item = String>) -> String {
    let selectors = Vec::from_iter(selectors.collect::<BTreeSet<_>>()).join(" or ");
    if selectors.is_empty() { selectors } else { format!(" unless {matching}({selectors})") }
}

fn unless_jobs(jobs: &JobsByProject) -> String {
    let selectors = jobs.iter().map(|(project, jobs)| {
        format!("up{{{},{}}}", any_of("project", [project]), any_of("job", jobs))
    });
    unless("on (project, job) ", selectors)
}

fn any_of<'v>(name: &str, values: impl IntoIterator<Item = &'v String>) -> Matcher {
    Matcher::any_of(name, &values.into_iter().map(String::as_str).collect::<Vec<_>>())
}
