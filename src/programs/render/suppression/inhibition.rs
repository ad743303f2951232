//! One rule of inhibition, applied to the firings of one moment as Alertmanager applies it.

use super::{Firing, Reason};
use crate::routing::{Declaration, InhibitRule};
use std::collections::HashMap;
use watchkeep_model::{
    label::Labels,
    matcher::{Matcher, Test, all_hold},
};

pub(super) struct ActiveInhibition {
    rule: InhibitRule,
    source: Vec<Test>,
    target: Vec<Test>,
    /// By their values of the labels that must be equal. Of those that have the same effect, only the first is kept.
    sources: HashMap<Vec<Option<String>>, Vec<Source>>,
}

struct Source {
    labels: Labels,
    has_data: bool,
    is_target_too: bool,
}

impl ActiveInhibition {
    /// `None` if no source fires.
    pub(super) fn new(rule: InhibitRule, firings: &[Firing<'_>]) -> Option<Self> {
        let source = compile(&rule.source_matchers)?;
        let mut firing = firings.iter().filter(|it| all_hold(&source, it.labels)).peekable();
        firing.peek()?;
        let target = compile(&rule.target_matchers)?;
        let mut sources: HashMap<_, Vec<Source>> = HashMap::new();
        for &Firing { labels, has_data } in firing {
            let is_target_too = all_hold(&target, labels);
            let known = sources.entry(values(&rule.equal, labels)).or_default();
            if !known.iter().any(|it| it.has_data == has_data && it.is_target_too == is_target_too)
            {
                known.push(Source { labels: labels.clone(), has_data, is_target_too });
            }
        }
        Some(Self { rule, source, target, sources })
    }

    pub(super) fn reason(&self, alert: Firing<'_>) -> Option<Reason<'_>> {
        if !all_hold(&self.target, alert.labels) {
            return None;
        }
        let is_source_too = all_hold(&self.source, alert.labels);
        let inhibits = |source: &&Source| {
            // Alerts that match both sides of a rule would otherwise inhibit each other.
            let is_mutual = source.is_target_too && is_source_too;
            // Alertmanager has dropped a source without data, and notifies the alerts that it still has.
            let is_lost = !source.has_data && alert.has_data;
            !is_mutual && !is_lost
        };
        let source = &self
            .sources
            .get(&values(&self.rule.equal, alert.labels))?
            .iter()
            .find(inhibits)?
            .labels;
        Some(match &self.rule.declaration {
            Declaration::Inhibition(name) => Reason::Inhibition { name, source },
            Declaration::Dependency => Reason::ParentDown { source },
        })
    }
}

fn compile(matchers: &[String]) -> Option<Vec<Test>> {
    matchers.iter().map(|text| Matcher::parse(text).ok()?.test().ok()).collect()
}

fn values(names: &[String], labels: &Labels) -> Vec<Option<String>> {
    names.iter().map(|name| labels.get(name).cloned()).collect()
}
