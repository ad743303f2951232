//! Selects the hosts that an exporter runs on.

use crate::{
    Resource,
    label::Labels,
    matcher::{self, Matcher, Test},
    spec::Exporter,
};
use std::collections::BTreeSet;

/// The label that stands for a host's name.
const NAME: &str = "host";

/// An exporter's selection of hosts, with compiled matchers.
#[derive(Debug, Clone)]
pub struct Choice {
    names: BTreeSet<String>,
    /// `None` = hosts are selected only by name.
    tests: Option<Vec<Test>>,
}

impl Choice {
    /// Invalid matchers select nothing. Admission refuses them.
    #[must_use]
    pub fn of(exporter: &Exporter) -> Self {
        let matchers: Result<Vec<Matcher>, _> =
            exporter.matchers.iter().map(|text| Matcher::parse(text)).collect();
        let tests = matchers.ok().filter(|matchers| !matchers.is_empty());
        let tests = tests.and_then(|matchers| matcher::tests(&matchers).ok());
        Self { names: exporter.hosts.iter().cloned().collect(), tests }
    }

    /// Whether it selects the host with this name and these labels.
    #[must_use]
    pub fn holds(&self, name: &str, labels: &Labels) -> bool {
        self.names.contains(name)
            || self.tests.as_ref().is_some_and(|tests| {
                let mut labels = labels.clone();
                labels.insert(NAME.to_owned(), name.to_owned());
                matcher::all_hold(tests, &labels)
            })
    }

    /// Like [`Choice::holds`], for a declared host.
    #[must_use]
    pub fn takes(&self, host: &Resource) -> bool {
        self.holds(host.name.as_str(), &host.labels)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(hosts: &[&str], matchers: &[&str]) -> Vec<&'static str> {
        let exporter = serde_json::json!({"program": "x", "hosts": hosts, "matchers": matchers});
        let choice = Choice::of(&serde_json::from_value(exporter).unwrap());
        let labels = |role: &str| Labels::from([("role".to_owned(), role.to_owned())]);
        let all = [("db-1", "db"), ("db-2", "db"), ("web-1", "web"), ("lone", "")];
        let taken = all.into_iter().filter(|(name, role)| choice.holds(name, &labels(role)));
        taken.map(|(name, _)| name).collect()
    }

    #[test]
    fn hosts_are_chosen_by_name_by_labels_or_by_both() {
        assert_eq!(chosen(&["web-1", "of-tomorrow"], &[]), ["web-1"]);
        assert_eq!(chosen(&[], &["role=db"]), ["db-1", "db-2"]);
        assert_eq!(chosen(&["lone"], &["role=db", "host!=db-1"]), ["db-2", "lone"]);
        assert_eq!(chosen(&[], &["host=~\".+\""]).len(), 4);
        for nothing in [&[][..], &["role=~\"(\""], &["role=db", "no matcher"]] {
            assert_eq!(chosen(&[], nothing), [""; 0], "{nothing:?}");
        }
    }
}
