//! The filters and facets of the alert list.

use super::{Acknowledged, AlertQuery, monitor::Monitors};
use std::collections::{BTreeMap, HashMap};
use watchkeep_health::alert::{AlertState, KnownAlert};
use watchkeep_web::{error::Problem, list};

/// Who has acknowledged each alert, by fingerprint.
pub(super) type Assignees = HashMap<String, Acknowledged>;

/// The filters of a query.
pub(super) struct AlertFilter<'a> {
    query: &'a AlertQuery,
    assignees: &'a Assignees,
    acknowledged: Option<bool>,
}

impl<'a> AlertFilter<'a> {
    pub(super) fn new(query: &'a AlertQuery, assignees: &'a Assignees) -> Result<Self, Problem> {
        let acknowledged = match query.acknowledged.as_deref() {
            None | Some("") => None,
            Some("true") => Some(true),
            Some("false") => Some(false),
            Some(_) => return Err(Problem::bad_query("`acknowledged` must be true or false")),
        };
        Ok(Self { query, assignees, acknowledged })
    }

    pub(super) fn has_words(&self, alert: &KnownAlert, monitors: &Monitors) -> bool {
        let texts = alert.labels.values().chain(alert.annotations.values()).map(String::as_str);
        let title = self.query.q.as_ref().and_then(|_| monitors.title(&alert.labels));
        list::matches_words(self.query.q.as_deref(), texts.chain(title))
    }

    fn in_state(&self, alert: &KnownAlert) -> bool {
        one_of(self.query.state.as_deref(), alert.state.as_str())
    }

    fn in_severity(&self, alert: &KnownAlert) -> bool {
        one_of(self.query.severity.as_deref(), &alert.severity)
    }

    fn in_acknowledged(&self, alert: &KnownAlert) -> bool {
        self.acknowledged.is_none_or(|wanted| Some(wanted) == self.acknowledgement(alert))
    }

    /// An alert that is pending, silenced or inhibited notifies nobody, so it is not waiting to be acknowledged.
    fn acknowledgement(&self, alert: &KnownAlert) -> Option<bool> {
        let is_acknowledged = self.is_acknowledged(alert);
        (is_acknowledged || alert.state == AlertState::Firing).then_some(is_acknowledged)
    }

    fn is_acknowledged(&self, alert: &KnownAlert) -> bool {
        self.assignees.contains_key(&alert.fingerprint)
    }

    /// Whether the alert passes all filters except the word search.
    pub(super) fn matches(&self, alert: &KnownAlert) -> bool {
        self.in_state(alert) && self.in_severity(alert) && self.in_acknowledged(alert)
    }

    /// The counts by facet and value. Each facet ignores its own filter.
    pub(super) fn facets(
        &self,
        found: &[&KnownAlert],
    ) -> BTreeMap<String, BTreeMap<String, usize>> {
        let mut facets: BTreeMap<String, BTreeMap<String, usize>> = BTreeMap::new();
        let mut count = |facet: &str, value: &str| {
            *facets.entry(facet.into()).or_default().entry(value.into()).or_default() += 1;
        };
        for alert in found {
            let fits = (self.in_state(alert), self.in_severity(alert), self.in_acknowledged(alert));
            if let (_, true, true) = fits {
                count("state", alert.state.as_str());
            }
            if let (true, _, true) = fits {
                count("severity", &alert.severity);
            }
            if let ((true, true, _), Some(is_acknowledged)) = (fits, self.acknowledgement(alert)) {
                count("acknowledged", if is_acknowledged { "true" } else { "false" });
            }
            if let (true, true, true) = fits {
                count("project", &alert.project);
            }
        }
        facets
    }

    /// A stable sort that puts unacknowledged alerts before acknowledged ones.
    pub(super) fn unacknowledged_first(&self, items: &mut [&KnownAlert]) {
        items.sort_by_key(|alert| (super::need(alert), self.is_acknowledged(alert)));
    }
}

fn one_of(wanted: Option<&str>, value: &str) -> bool {
    wanted.is_none_or(|wanted| wanted.split(',').any(|w| w == value))
}
