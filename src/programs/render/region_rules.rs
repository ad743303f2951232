//! Recording rules for the totals that a centre federates from this cluster. They are few, however much is monitored.
//! They are the default of `federate` in the kind `region`.
//!
//! With several shards, no Prometheus sees all targets. The crate `replica` then computes the same totals for each request
//! of a centre.
//!
//! Rejected: an ordinary rule group, as for the built-in alerts. It aggregates across targets, and so would keep every
//! cluster from having more than one shard.

use super::{Context, File, RenderError, rules, yaml};
use serde_json::{Value, json};
use watchkeep_model::{Kind, shard::Spread};

/// Clusters of a lower level know no centre.
const LEVEL: u32 = Kind::Region.since_level();

/// Name and expression of each total. All are by project.
pub const TOTALS: [(&str, &str); 6] = [
    ("region:targets:count", "count by (project) (up)"),
    ("region:targets_up:count", "sum by (project) (up)"),
    (
        "region:alerts_firing:count",
        r#"count by (project, severity) (ALERTS{alertstate="firing", alertname!="WatchkeepHeartbeat"})"#,
    ),
    (
        "region:cpu_used:ratio",
        r#"1 - avg by (project) (rate(node_cpu_seconds_total{mode="idle"}[5m]))"#,
    ),
    (
        "region:memory_used:ratio",
        "1 - sum by (project) (node_memory_MemAvailable_bytes) \
         / sum by (project) (node_memory_MemTotal_bytes)",
    ),
    (
        // The fullest file system.
        "region:disk_used:ratio",
        r#"1 - min by (project) (node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|overlay|squashfs|iso9660"} / node_filesystem_size_bytes)"#,
    ),
];

/// The rule file of each Prometheus; `None` where one would see a part of the targets.
pub(super) fn rule_file(context: &Context<'_>) -> Result<Option<(String, File)>, RenderError> {
    if context.state.meta.feature_level < LEVEL || Spread::of(context.state).scraping() > 1 {
        return Ok(None);
    }
    let rules = TOTALS.map(|(record, expr)| json!({"record": record, "expr": expr}));
    let group: Value = json!({"name": "_region", "rules": rules});
    // No declared group can have this name.
    let path = format!("{}/_region.yml", rules::DIR);
    let bytes = yaml::file(&path, &json!({"groups": [group]}))?;
    Ok(Some((path, File::new(bytes, None))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fixture, render};
    use watchkeep_model::{NodeId, promql};

    #[test]
    fn what_is_recorded_is_what_a_centre_copies() {
        let mut state = fixture::cluster(1);
        let has_it = |state: &_| {
            let rendered = render(state, NodeId(1), &fixture::facts()).unwrap();
            rendered.components["prometheus"].files.contains_key("rules/_region.yml")
        };
        assert!(!has_it(&state), "a cluster of an older level");
        state.meta.feature_level = LEVEL;
        assert!(has_it(&state));
        for (record, expr) in TOTALS {
            assert!(record.starts_with("region:"), "{record}");
            assert_eq!(promql::check(expr), Ok(()), "{record}");
        }
    }
}
