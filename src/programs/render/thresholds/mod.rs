//! Thresholds, and the `alert_after` of website checks, applied to alerting rules. The stored rules stay as they are.
//!
//! With a threshold of 5 for the series `{M}`, `X < 10` is rendered as `(X < 10) unless (X{M}) or (X{M} < 5)`. The
//! next more specific threshold wraps that in the same way, so the first that matches a series decides.

mod comparison;
mod filter;
pub mod link;
mod requests;
mod rewrite;
mod rule;

pub use comparison::Comparison;
pub use rule::{AlertRule, Mismatch};

use crate::website_checks;
use rule::{INSTANCE, Selector};
use std::{
    cmp::{Ordering, Reverse},
    collections::BTreeMap,
    sync::Arc,
};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    label::Labels,
    matcher::Matcher,
    monitor::{self, IDENTITY, Monitor, Monitors},
    promql,
    spec::Threshold,
};
use watchkeep_scope::projects::LABEL as PROJECT;

/// The alerts to which a threshold or delay applies.
#[derive(Debug, Clone)]
struct Selection {
    project: Option<String>,
    matchers: Vec<Matcher>,
    /// The identifying labels of each monitor. `None` = any monitor.
    monitors: Option<Vec<Labels>>,
}

/// A threshold with its monitors looked up.
#[derive(Debug, Clone)]
pub struct Override {
    /// Name of the object.
    pub name: String,
    /// As declared.
    pub spec: Threshold,
    selection: Selection,
}

impl Override {
    /// `None` if the spec is not valid.
    #[must_use]
    pub fn new(name: &str, spec: Threshold, all: &Monitors) -> Option<Self> {
        if spec.never == spec.value.is_some() {
            return None;
        }
        let matchers = spec.matchers.iter().map(|text| Matcher::parse(text).ok());
        let monitors = (!spec.monitors.is_empty()).then(|| {
            let selected = all.select(spec.project.as_deref(), &spec.monitors);
            selected.into_iter().map(identity).collect()
        });
        let matchers = matchers.collect::<Option<_>>()?;
        let selection = Selection { project: spec.project.clone(), matchers, monitors };
        Some(Self { name: name.to_owned(), spec, selection })
    }

    /// Checks that it can be applied to a rule.
    pub fn fits(&self, rule: &AlertRule) -> Result<(), Mismatch> {
        self.selectors(rule).map(drop)
    }

    /// The rule for the selected series alone, with this threshold's number or else its own. `None` if there are none.
    #[must_use]
    pub fn preview(&self, rule: &AlertRule) -> Option<String> {
        let selectors = rule::merge(&self.selectors(rule).ok().filter(|it| !it.is_empty())?);
        comparison::for_graph(&rule.tree, self.spec.value, |tree| filter::print(tree, &selectors))
    }

    fn selectors(&self, rule: &AlertRule) -> Result<Vec<Selector>, Mismatch> {
        if self.spec.value.is_some() && rule.comparison().is_none() {
            return Err(Mismatch::NoNumber);
        }
        rule.selectors(&self.selection)
    }

    /// The matchers that are left to decide within a monitor; `None` if it is not about that monitor.
    fn within(&self, rule: &AlertRule, monitor: &Monitor) -> Option<Vec<Matcher>> {
        let selectors = self.selectors(rule).ok()?.into_iter();
        let mut own = selectors.filter(|(_, instance)| {
            instance.as_deref().is_none_or(|it| it == monitor.label(INSTANCE))
        });
        own.find_map(|(matchers, _)| {
            let (known, rest): (Vec<_>, Vec<_>) = matchers.into_iter().partition(|it| {
                IDENTITY.contains(&it.name.as_str()) || monitor.labels.contains_key(&it.name)
            });
            all_hold(&known, &monitor.labels).then_some(rest)
        })
    }

    /// Whether it is about an alert. A rule may drop any identifying label but the instance.
    fn matches(&self, labels: &Labels) -> bool {
        let Selection { project, matchers, monitors } = &self.selection;
        let is_it = |identity: &Labels| {
            monitor::may_own(identity, identity.keys().map(String::as_str), labels)
        };
        project.as_ref().is_none_or(|project| labels.get(PROJECT) == Some(project))
            && monitors.as_ref().is_none_or(|monitors| monitors.iter().any(is_it))
            && all_hold(matchers, labels)
    }

    /// The more specific one first. Among equals the value decides, which also lets them share a selector.
    fn precedence(&self, other: &Self) -> Ordering {
        let rank = |Threshold { monitors, matchers, project, .. }: &Threshold| {
            (monitors.is_empty(), Reverse(matchers.len()), monitors.len(), project.is_none())
        };
        let value = |it: &Self| it.spec.value.unwrap_or(f64::NEG_INFINITY);
        rank(&self.spec).cmp(&rank(&other.spec)).then(value(self).total_cmp(&value(other)))
    }
}

/// The thresholds and delays of a state.
#[derive(Debug, Default)]
pub struct Thresholds {
    /// By alert name, in the order in which they are tried.
    by_alert: BTreeMap<String, Vec<Override>>,
    /// The websites with an `alert_after`, by its value.
    delays: BTreeMap<String, Vec<Monitor>>,
}

impl Thresholds {
    /// The kinds that they are read from.
    pub const SOURCES: [Kind; 7] = [
        Kind::Threshold,
        Kind::Target,
        Kind::Host,
        Kind::Exporter,
        Kind::Job,
        Kind::Project,
        Kind::ScrapeJob,
    ];

    /// As [`Self::of`], computed once for all states with the same sources.
    #[must_use]
    pub fn cached(state: &DeclaredState) -> Arc<Self> {
        state.cached(&Self::SOURCES, |_| Self::of(state))
    }

    /// Whether they are about any rule of a group.
    pub(crate) fn may_change(&self, group: &Resource) -> bool {
        let mut rules = group.spec["rules"].as_array().into_iter().flatten();
        rules.any(|rule| {
            self.is_about(rule["alert"].as_str(), rule["expr"].as_str().unwrap_or_default())
        })
    }

    fn is_about(&self, alert: Option<&str>, expression: &str) -> bool {
        alert.is_some_and(|it| self.by_alert.contains_key(it))
            || !self.delays.is_empty() && expression.contains("probe_success")
    }

    /// All of them.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let mut all = Self::read(state, |_| true);
        let checks = website_checks::all(state);
        let delay = |it: &Resource| {
            Some((it.key(), monitor::check_of(&it.spec)["alert_after"].as_str()?.to_owned()))
        };
        let delays: BTreeMap<_, _> =
            checks.map(|it| it.object).chain(state.of(Kind::Exporter)).filter_map(delay).collect();
        if !delays.is_empty() {
            for monitor in monitor::all(state).iter() {
                let Some(delay) = delays.get(&monitor.source) else { continue };
                all.delays.entry(delay.clone()).or_default().push(monitor.clone());
            }
        }
        all
    }

    /// Only what [`link::with_number`] needs for alerts of some names, which is usually nothing.
    #[must_use]
    pub fn for_links(state: &DeclaredState, is_needed: impl Fn(&str) -> bool) -> Self {
        Self::read(state, |spec| spec.value.is_some() && is_needed(&spec.alert))
    }

    fn read(state: &DeclaredState, is_needed: impl Fn(&Threshold) -> bool) -> Self {
        let mut by_alert: BTreeMap<String, Vec<Override>> = BTreeMap::new();
        for object in state.of(Kind::Threshold) {
            let Some(spec) = object.spec().filter(|it| is_needed(it)).cloned() else { continue };
            let all =
                if spec.monitors.is_empty() { Default::default() } else { monitor::all(state) };
            if let Some(it) = Override::new(object.name.as_str(), spec, &all) {
                by_alert.entry(it.spec.alert.clone()).or_default().push(it);
            }
        }
        by_alert.values_mut().for_each(|list| list.sort_by(Override::precedence));
        Self { by_alert, delays: BTreeMap::new() }
    }

    /// The thresholds of a rule for a monitor, in order, each with the matchers that narrow it to a part of the monitor.
    #[must_use]
    pub fn of_monitor(
        &self,
        rule: &AlertRule,
        monitor: &Monitor,
    ) -> Vec<(&Override, Vec<Matcher>)> {
        let all = self.of_alert(&rule.name).iter();
        all.filter_map(|it| Some((it, it.within(rule, monitor)?))).collect()
    }

    /// The `alert_after` that takes the place of the rule's `for`.
    #[must_use]
    pub fn delay(&self, rule: &AlertRule, monitor: &Monitor) -> Option<&str> {
        let found = self.delays.iter().find(|(_, monitors)| monitors.contains(monitor));
        found.filter(|_| rule.is_failed_probe()).map(|(delay, _)| delay.as_str())
    }

    /// The threshold that applies to an alert with these labels.
    #[must_use]
    pub fn applying_to(&self, labels: &Labels) -> Option<&Threshold> {
        let all = self.of_alert(labels.get("alertname")?);
        all.iter().find(|it| it.matches(labels)).map(|it| &it.spec)
    }

    fn of_alert(&self, name: &str) -> &[Override] {
        self.by_alert.get(name).map_or(&[], Vec::as_slice)
    }

    /// A rule's own expression with the number that applies to an alert, and whether that is a threshold's.
    fn for_alert(&self, expression: &str, labels: &Labels) -> Option<(String, bool)> {
        self.by_alert.get(labels.get("alertname")?)?;
        let tree = promql::read(expression).ok()?;
        comparison::find(&tree)?;
        let value = self.applying_to(labels).and_then(|it| it.value);
        let expression = comparison::for_graph(&tree, value, |tree| promql::print(tree).ok())?;
        Some((expression, value.is_some()))
    }
}

/// An empty project counts, since another project may have the same job and instance.
fn identity(monitor: &Monitor) -> Labels {
    let is_needed = |name: &str| name == PROJECT || !IDENTITY.contains(&name);
    let labels = monitor.identity().filter(|(name, value)| is_needed(name) || !value.is_empty());
    labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

fn all_hold(matchers: &[Matcher], labels: &Labels) -> bool {
    matchers.iter().all(|matcher| matcher.test().is_ok_and(|test| test.holds(labels)))
}
