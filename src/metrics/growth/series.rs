//! Findings as series: texts are labels, and each number is a metric. So a series lasts while the same name is found.
//!
//! ```text
//! watchkeep_finding_growth{finding="growth",resource="disk",mountpoint="/data",consumer="file:/data/app.log"} 1.5e9
//! ```

use crate::{Finding, rule::DAY};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_model::{
    exposition::{Exposition, Sample},
    label::Labels,
    title::printable,
};

/// Of the names of all these metrics.
pub const PREFIX: &str = "watchkeep_finding_";
const MAX_CHARS: usize = 200;
/// What is kept of the start of a longer text. The end of a path says more.
const START_CHARS: usize = 50;
/// For each kind of finding and resource.
const NEW_PER_DAY: usize = 20;
/// A weekly job is not new each time.
const KNOWN_SECONDS: f64 = 8.0 * DAY;

#[must_use]
pub fn samples(finding: &Finding) -> Vec<Sample> {
    let Ok(Value::Object(fields)) = serde_json::to_value(finding) else { return Vec::new() };
    let label = |(name, value): (&String, &Value)| Some((name.clone(), bounded(value.as_str()?)));
    let labels: Labels = fields.iter().filter_map(label).collect();
    let sample = |(name, value): (&String, &Value)| {
        let name = format!("{PREFIX}{name}");
        Some(Sample { name, labels: labels.clone(), value: value.as_f64()? })
    };
    fields.iter().filter_map(sample).collect()
}

/// The reverse. What this release does not know is left out.
pub fn findings(samples: impl IntoIterator<Item = Sample>) -> Vec<Finding> {
    let mut by_labels: BTreeMap<Labels, Map<String, Value>> = BTreeMap::new();
    for Sample { name, labels, value } in samples {
        if let Some(field) = name.strip_prefix(PREFIX) {
            by_labels.entry(labels).or_default().insert(field.to_owned(), value.into());
        }
    }
    let finding = |(labels, mut fields): (Labels, Map<String, Value>)| {
        for (name, value) in labels {
            fields.entry(name).or_insert(value.into());
        }
        serde_json::from_value(fields.into()).ok()
    };
    by_labels.into_iter().filter_map(finding).collect()
}

/// One line of limited length.
pub(crate) fn bounded(text: &str) -> String {
    let n_chars = text.chars().count();
    if n_chars <= MAX_CHARS {
        return printable(text, MAX_CHARS);
    }
    let end: String = text.chars().skip(n_chars - (MAX_CHARS - START_CHARS - 1)).collect();
    format!("{}…{}", printable(text, START_CHARS), printable(&end, MAX_CHARS))
}

/// Limits the series that a machine creates, as files with ever new names would.
#[derive(Default)]
pub(crate) struct Quota(BTreeMap<Labels, Written>);

struct Written {
    first: f64,
    last: f64,
}

impl Quota {
    /// Adds the findings that are known, or within the quota.
    pub(crate) fn write(&mut self, findings: &[Finding], now: f64, metrics: &mut Exposition) {
        self.0.retain(|_, it| now - it.last < KNOWN_SECONDS);
        for samples in findings.iter().map(samples) {
            let Some(Sample { labels, .. }) = samples.first() else { continue };
            if self.0.contains_key(labels) || self.n_new_like(labels, now) < NEW_PER_DAY {
                let new = Written { first: now, last: now };
                self.0.entry(labels.clone()).or_insert(new).last = now;
                metrics.samples.extend(samples);
            }
        }
    }

    fn n_new_like(&self, labels: &Labels, now: f64) -> usize {
        let is_alike = |other: &Labels| {
            ["finding", "resource"].iter().all(|it| other.get(*it) == labels.get(*it))
        };
        self.0.iter().filter(|(other, it)| now - it.first < DAY && is_alike(other)).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Consumer, Growth, Resource};
    use proptest::prelude::*;

    fn growth(resource: Resource, path: &str) -> Finding {
        Finding::Growth(Growth {
            resource,
            mountpoint: Some("/data".to_owned()),
            consumer: Consumer::File(path.to_owned()),
            writer: None,
            growth: 1.5,
            amount: 2.0,
            seconds: 60.0,
        })
    }

    fn scraped(finding: &Finding) -> Vec<Finding> {
        let text = Exposition { samples: samples(finding), ..Exposition::default() }.to_string();
        let mut parsed = Exposition::default();
        parsed.read(&text, 10).unwrap();
        findings(parsed.samples)
    }

    proptest! {
        #[test]
        fn a_printable_name_survives_a_scrape(path in "\\PC{0,150}") {
            let finding = growth(Resource::Disk, &path);
            prop_assert_eq!(scraped(&finding), [finding]);
        }

        #[test]
        fn any_name_becomes_one_short_line(path in "(?s).{0,400}") {
            let [Finding::Growth(found)] = &scraped(&growth(Resource::Disk, &path))[..] else { panic!() };
            let name = found.consumer.name();
            prop_assert!(name.chars().count() <= MAX_CHARS && !name.contains(char::is_control));
        }
    }

    #[test]
    fn new_names_are_limited_for_each_resource_and_day() {
        let mut quota = Quota::default();
        let mut is_written = |resource, n: usize, now| {
            let mut metrics = Exposition::default();
            quota.write(&[growth(resource, &n.to_string())], now, &mut metrics);
            !metrics.samples.is_empty()
        };
        assert_eq!((0..30).filter(|n| is_written(Resource::Cpu, *n, 0.0)).count(), NEW_PER_DAY);
        assert!(is_written(Resource::Cpu, 0, 60.0));
        assert!(is_written(Resource::Disk, 30, 60.0));
        assert!(is_written(Resource::Cpu, 30, DAY));
    }
}
