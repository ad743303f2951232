//! Whether an alert is expected to notify anybody now.

use super::Facts;
use crate::why::grouping_ms;
use watchkeep_model::label::Labels;
use watchkeep_observe::rules::track::TrackedAlert;
use watchkeep_render::{
    routing::{Branch, MatchedRoute, Matching, matched_routes},
    suppression::Suppression,
};

pub(super) enum Expected {
    Message {
        within_ms: u64,
    },
    /// By a firing in the table, also that of a parent.
    Inhibited,
    /// It is silenced, in maintenance, muted, or routed to nobody.
    Nothing,
}

pub(super) struct Expectations<'a> {
    facts: &'a Facts<'a>,
    routes: Option<Matching<'a>>,
    suppression: Suppression<'a>,
}

impl<'a> Expectations<'a> {
    pub(super) fn new(facts: &'a Facts<'a>, tree: &'a Branch) -> Self {
        let firings: Vec<_> = facts.table.values().filter_map(TrackedAlert::as_firing).collect();
        let suppression = Suppression::at(facts.state, facts.now).with_firings(&firings);
        Self { facts, routes: Matching::of(tree).ok(), suppression }
    }

    pub(super) fn of(&self, labels: &Labels) -> Expected {
        if let Some(reason) = self.suppression.reasons(labels.into()).last() {
            return if reason.is_inhibition() { Expected::Inhibited } else { Expected::Nothing };
        }
        let routes = self
            .routes
            .iter()
            .flat_map(|it| matched_routes(self.facts.state, it, labels, self.facts.now));
        let soonest = routes.filter(MatchedRoute::active).map(|it| grouping_ms(&it.timing)).min();
        soonest.map_or(Expected::Nothing, |within_ms| Expected::Message { within_ms })
    }
}
