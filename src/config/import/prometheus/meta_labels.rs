//! The `__meta_*` labels of a discovery that a job's relabelling reads.

use serde_json::Value;
use std::collections::BTreeSet;

const PREFIX: &str = "__meta_";

/// Targets store only these, so that a change of any other one is no write.
#[derive(Debug, Clone, Default)]
pub struct MetaLabels {
    pub(super) named: BTreeSet<String>,
    /// A rule selects labels by a regular expression.
    maps_any: bool,
}

impl MetaLabels {
    /// The meta labels that the spec of a scrape job reads.
    #[must_use]
    pub fn read_by(job: &Value) -> Self {
        let mut read = Self::default();
        for rule in job["relabel_configs"].as_array().into_iter().flatten() {
            let sources = rule["source_labels"].as_array().into_iter().flatten();
            let meta = sources.filter_map(Value::as_str).filter(|name| name.starts_with(PREFIX));
            read.named.extend(meta.map(str::to_owned));
            let action = rule["action"].as_str().unwrap_or_default();
            read.maps_any |= action.eq_ignore_ascii_case("labelmap");
        }
        read
    }

    /// Whether the job may read this label.
    #[must_use]
    pub fn contains(&self, label: &str) -> bool {
        self.named.contains(label) || (self.maps_any && label.starts_with(PREFIX))
    }

    /// Whether the job reads none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.named.is_empty() && !self.maps_any
    }
}
