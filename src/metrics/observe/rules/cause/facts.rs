//! What the results of a rule's queries say about one of its firings.

use super::{
    lookback_ms,
    plan::Input,
    scope::{Scope, SeriesIndex},
    verdict::{DeadSource, Facts},
};
use std::collections::BTreeMap;
use watchkeep_model::{job::SENDER_POOL, label::Labels, monitor::Paused};

/// The sources of the series that an input has lost. The targets are indexed by instance.
#[derive(Debug, Default)]
pub(super) struct Sources {
    pub(super) dead: SeriesIndex,
    pub(super) live: SeriesIndex,
    pub(super) dead_relays: Vec<Labels>,
}

/// Two probes of one address, or two programs of a node, differ only in further labels.
fn target_of<'a>(targets: &'a SeriesIndex, series: &Labels) -> Option<&'a Labels> {
    targets.matching(series).find(|target| {
        target.iter().all(|(name, value)| series.get(name).is_none_or(|it| it == value))
    })
}

impl Sources {
    fn dead_source_of(&self, series: &Labels) -> Option<&Labels> {
        target_of(&self.dead, series).or_else(|| match series.get("sender") {
            Some(sender) => {
                let target = [("job", SENDER_POOL), ("instance", sender)];
                target_of(
                    &self.dead,
                    &target.map(|(name, it)| (name.to_owned(), it.to_owned())).into(),
                )
            }
            None if target_of(&self.live, series).is_some() => None,
            // Nothing in a series names its relay.
            None => self.dead_relays.iter().find(|relay| {
                let agrees = |name| relay.get(name).is_none_or(|it| series.get(name) == Some(it));
                agrees("project") && agrees("region")
            }),
        })
    }
}

/// The results of one input's queries.
pub(super) struct InputResults {
    pub(super) present: SeriesIndex,
    pub(super) lost: SeriesIndex,
    pub(super) thin: SeriesIndex,
}

/// One input, for all firings that have the same labels within its scope. Thousands may share a sum of thousands.
pub(super) struct InputState {
    /// It has had no series. So it is on a replica without history, where the firing's labels stand in for them.
    is_unknown: bool,
    pub(super) is_lost: bool,
    is_empty: bool,
    is_thin: bool,
    is_paused: bool,
    are_targets_up: bool,
    dead_source: Option<Labels>,
}

impl InputResults {
    /// The series whose sources matter. Beside the firing's series, there may be one that only lacks some labels.
    pub(super) fn missing<'a>(&'a self, key: &'a Labels) -> Vec<&'a Labels> {
        match (self.lost.closeness(key), self.present.closeness(key)) {
            (None, None) => vec![key],
            (lost, present) if lost >= present => self.lost.matching(key).collect(),
            _ => Vec::new(),
        }
    }

    pub(super) fn state(&self, key: &Labels, sources: &Sources, paused: &Paused) -> InputState {
        let lost = self.lost.closeness(key);
        let present = self.present.closeness(key);
        let missing = self.missing(key);
        InputState {
            is_unknown: lost.or(present).is_none(),
            is_lost: lost.is_some() && lost >= present,
            is_empty: present.is_none() || lost > present,
            is_thin: self.thin.matches(key),
            is_paused: missing.iter().any(|it| {
                paused.owns(it)
                    || paused.may_be_source(it) && target_of(&sources.live, it).is_none()
            }),
            are_targets_up: missing.iter().all(|it| target_of(&sources.live, it).is_some()),
            dead_source: missing.iter().find_map(|it| sources.dead_source_of(it)).cloned(),
        }
    }
}

pub(super) struct Results {
    pub(super) inputs: Vec<(Input, BTreeMap<Labels, InputState>)>,
    pub(super) tests_absence: bool,
    /// The result of the rule's expression.
    pub(super) holding: SeriesIndex,
    /// The rule's alerts. Where it overwrites a label, they explain series that match the firing, too.
    pub(super) active: SeriesIndex,
    /// The labels that the rule overwrites by a template.
    pub(super) templated: Scope,
    /// `None` if it is the whole expression.
    pub(super) core: Option<SeriesIndex>,
    /// `None` if the rule compares nothing, or no series is lost.
    pub(super) values: Option<SeriesIndex>,
    pub(super) not_a_number: SeriesIndex,
}

impl Results {
    pub(super) fn facts(&self, firing: &Labels, has_history: bool) -> Facts {
        let inputs = self.inputs.iter().filter(|(it, _)| it.path.leads_to(firing));
        let inputs: Vec<_> =
            inputs.map(|(it, states)| (it, &states[&it.usage.scope.select(firing)])).collect();
        let are_all_unknown = inputs.iter().all(|(_, it)| it.is_unknown);
        let has_no_value = self.values.as_ref().is_some_and(|it| !it.matches(firing));
        let mut facts = self.of_expression(firing);
        for (input, state) in inputs {
            let usage = &input.usage;
            let delay_ms = input.path.delay_ms;
            facts.refill_ms =
                facts.refill_ms.max(usage.window_ms.min(lookback_ms()) + 2 * delay_ms);
            facts.recording_ms = facts.recording_ms.max(delay_ms);
            if state.is_thin {
                facts.thin_ms = facts.thin_ms.max(usage.window_ms);
            }
            let is_empty = has_no_value || state.is_empty;

            // An input without any series is usually one that the firing never needed, such as the other side of an `or`.
            // That cannot be true of all inputs, and a replica that never had the firing cannot tell.
            let may_have_been_read = are_all_unknown || state.is_unknown && !has_history;
            let is_source_down = state.dead_source.is_some() || input.is_recording_failing;
            if is_source_down && (state.is_lost || may_have_been_read) {
                let names_its_instance =
                    usage.scope.has("instance") && firing.contains_key("instance");
                let source = DeadSource {
                    is_own: is_empty || names_its_instance,
                    series: state.dead_source.clone(),
                };
                facts.dead_source = facts.dead_source.max(Some(source));
            }
            // A recorded series may have lost the labels of its source, which its own inputs still have.
            facts.is_paused |= state.is_lost && state.is_paused && !input.is_recorded;

            // As in `(x or up * 0) > 0`, the rule says what it means that a live target no longer has the series.
            let has_taken_default =
                usage.has_default && usage.window_ms == 0 && state.are_targets_up && !has_no_value;
            // Only a rule with `absent` can have fired without any series.
            let has_lost_all = are_all_unknown && !self.tests_absence;
            if state.is_lost && !has_taken_default || has_lost_all {
                facts.is_lost = true;
                facts.is_empty |= is_empty;
            }
        }
        facts
    }

    /// A result counts for the firing only if the rule's remaining alerts do not explain it.
    fn of_expression(&self, firing: &Labels) -> Facts {
        let n_active = self.active.matching(firing).count();
        let core = || self.core.as_ref().unwrap_or(&self.holding).matching(firing);
        let holds_without_side_conditions = core().count() > n_active;
        // Its series still fires, and a template has given the alert another label.
        let is_relabelled = core().next().is_some_and(|it| self.templated.select(it).is_empty());
        Facts {
            holds: self.holding.matching(firing).count() > n_active,
            is_unmatched: self.not_a_number.matches(firing)
                || holds_without_side_conditions
                || is_relabelled,
            ..Facts::default()
        }
    }
}

#[cfg(test)]
mod tests;
