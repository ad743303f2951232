//! What stands between a monitor and Prometheus. While that is down, nothing is known of the monitor.

use super::Monitor;
use crate::{
    Kind,
    cluster::DeclaredState,
    matcher::{Matcher, Op},
    spec::ScrapeJob,
};
use serde_json::Value;
use std::collections::BTreeSet;

/// The labels of an exporter that queries other machines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Poller<'m> {
    pub project: &'m str,
    pub exporter: &'m str,
    /// Its host's name; on the nodes, its own.
    pub instance: &'m str,
}

impl Poller<'_> {
    #[must_use]
    pub fn matchers(self) -> [Matcher; 3] {
        [("project", self.project), ("exporter", self.exporter), ("instance", self.instance)]
            .map(|(name, value)| Matcher::new(name, Op::Equal, value))
    }
}

impl Monitor {
    /// The exporter that queries it, from a host or from the nodes.
    #[must_use]
    pub fn poller(&self) -> Option<Poller<'_>> {
        let exporter = self.labels.get("via").filter(|_| self.source.kind == Kind::Exporter)?;
        let instance = self.labels.get("host").unwrap_or(exporter);
        Some(Poller { project: self.project(), exporter, instance })
    }

    /// The name of the job that scrapes it. Its label `job` can differ.
    #[must_use]
    pub fn scrape_job<'a>(&'a self, state: &'a DeclaredState) -> &'a str {
        let source = state.get(self.source.kind, self.source.name.as_str());
        source.and_then(|it| it.spec["job"].as_str()).unwrap_or_else(|| self.label("job"))
    }
}

/// Whether the targets of a scrape job pass on the series of others, as a Pushgateway or a federation does.
pub(super) fn is_relay(job: &Value) -> bool {
    job["honor_labels"] == true
}

/// The label `job` of the targets of a scrape job.
#[must_use]
pub fn job_label(state: &DeclaredState, scrape_job: &str) -> String {
    let label = state.get(Kind::ScrapeJob, scrape_job).and_then(|it| ScrapeJob::label(&it.spec));
    label.unwrap_or_else(|| scrape_job.to_owned())
}

/// The label `job` of each relay's own series.
#[must_use]
pub fn relay_jobs(state: &DeclaredState) -> BTreeSet<String> {
    let relays = state.of(Kind::ScrapeJob).filter(|it| is_relay(&it.spec));
    let regions = state.of(Kind::Region).map(|it| format!("watchkeep:region:{}", it.name));
    relays.map(|it| job_label(state, it.name.as_str())).chain(regions).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{empty, put};
    use serde_json::json;

    #[test]
    fn a_renamed_relay_is_known_by_its_label() {
        let mut state = empty();
        let rename = json!([{"target_label": "job", "replacement": "Pushgateway"}]);
        put(
            &mut state,
            Kind::ScrapeJob,
            "pushgateway",
            json!({"honor_labels": true, "relabel_configs": rename}),
        );
        put(&mut state, Kind::ScrapeJob, "federate", json!({"honor_labels": true}));
        put(&mut state, Kind::ScrapeJob, "plain", json!({}));
        assert_eq!(Vec::from_iter(relay_jobs(&state)), ["Pushgateway", "federate"]);
    }
}
