//! Which alerts a list shows, and how many there would be otherwise.

use super::{Acknowledged, AlertQuery, monitor::Monitors};
use std::collections::{BTreeMap, HashMap};
use watchkeep_health::alert::KnownAlert;
use watchkeep_web::{error::Problem, list};

/// Who has what, by fingerprint.
pub(super) type Assignees = HashMap<String, Acknowledged>;

/// What a query asks for.
pub(super) struct AlertFilter<'a> {
    query: &'a AlertQuery,
    hands: &'a Assignees,
    acknowledged: Option<bool>,
}

impl<'a> AlertFilter<'a> {
    pub(super) fn new(query: &'a AlertQuery, hands: &'a Assignees) -> Result<Self, Problem> {
        let acknowledged = match query.acknowledged.as_deref() {
            None | Some("") => None,
            Some("true") => Some(true),
            Some("false") => Some(false),
            Some(_) => return Err(Problem::bad_query("`acknowledged` must be true or false")),
        };
        Ok(Self { query, hands, acknowledged })
    }

    pub(super) fn has_words(&self, alert: &KnownAlert, monitors: &Monitors) -> bool {
        let texts = alert.labels.values().chain(alert.annotations.values()).map(String::as_str);
        let title = self.query.q.as_ref().and_then(|_| monitors.title(&alert.labels));
        list::matches_words(self.query.q.as_deref(), texts.chain(title))
    }

    fn in_state(&self, alert: &KnownAlert) -> bool {
        one_of(self.query.state.as_deref(), &alert.state)
    }

    fn in_severity(&self, alert: &KnownAlert) -> bool {
        one_of(self.query.severity.as_deref(), &alert.severity)
    }

    fn in_hands(&self, alert: &KnownAlert) -> bool {
        self.acknowledged.is_none_or(|wanted| Some(wanted) == self.acknowledgement(alert))
    }

    /// An alert that is pending, silenced or inhibited notifies nobody, so it is not waiting to be acknowledged.
    fn acknowledgement(&self, alert: &KnownAlert) -> Option<bool> {
        let is_held = self.is_held(alert);
        (is_held || alert.state == "firing").then_some(is_held)
    }

    fn is_held(&self, alert: &KnownAlert) -> bool {
        self.hands.contains_key(&alert.fingerprint)
    }

    /// Whether all but the words fits.
    pub(super) fn takes(&self, alert: &KnownAlert) -> bool {
        self.in_state(alert) && self.in_severity(alert) && self.in_hands(alert)
    }

    /// Of each value so many would be shown, whatever else of its kind is chosen.
    pub(super) fn facets(
        &self,
        found: &[&KnownAlert],
    ) -> BTreeMap<String, BTreeMap<String, usize>> {
        let mut facets: BTreeMap<String, BTreeMap<String, usize>> = BTreeMap::new();
        let mut count = |facet: &str, value: &str| {
            *facets.entry(facet.into()).or_default().entry(value.into()).or_default() += 1;
        };
        for alert in found {
            let fits = (self.in_state(alert), self.in_severity(alert), self.in_hands(alert));
            if let (_, true, true) = fits {
                count("state", &alert.state);
            }
            if let (true, _, true) = fits {
                count("severity", &alert.severity);
            }
            if let ((true, true, _), Some(is_held)) = (fits, self.acknowledgement(alert)) {
                count("acknowledged", if is_held { "true" } else { "false" });
            }
            if let (true, true, true) = fits {
                count("project", &alert.project);
            }
        }
        facets
    }

    /// What nobody has before what somebody looks after, the order being the same otherwise.
    pub(super) fn nobodys_first(&self, items: &mut [&KnownAlert]) {
        items.sort_by_key(|alert| (super::need(alert), self.is_held(alert)));
    }
}

fn one_of(wanted: Option<&str>, value: &str) -> bool {
    wanted.is_none_or(|wanted| wanted.split(',').any(|w| w == value))
}
