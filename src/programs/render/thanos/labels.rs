//! The external labels that distinguish the Prometheus instances when several are read as one: by Thanos Query, or by
//! the Prometheus that stands in for it with several shards.
//!
//! A sidecar overwrites a series' labels with the external ones. Exporters use the names `cluster` and `replica`, too:
//! their series would merge, and appear under the wrong cluster. So the external labels have names of our own, and the
//! reader strips them again. It strips the shard as well as the replica, since a target that moved to another shard is
//! still the same target. Alerts get `cluster` by relabelling instead, and look the same as without Thanos.
//!
//! In an object store, the blocks of each Prometheus on each node need a label of their own, the origin. A replica that
//! moves to another node records the same time there again, and Compact refuses two blocks with the same time and labels.

use super::bucket;
use crate::{Context, Replica};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_model::{
    firing::own_replica_labels,
    shard::{LABEL as SHARD, OF_RULE, Shard},
};

const REPLICA: &str = "watchkeep_replica";
/// Cluster and node, as `CLUSTER/NODE`.
pub const ORIGIN: &str = "watchkeep_origin";
/// All that a source may have.
pub const REPLICA_LABELS: [&str; 3] = [ORIGIN, REPLICA, SHARD];

const CLUSTER_VARIABLE: &str = "$externalLabels.cluster";

/// Whether the Prometheus have these labels.
pub(crate) fn has_own_labels(context: &Context<'_>) -> bool {
    super::runs(context) || Shard::count(context.state) > 1
}

/// The external labels with which a Prometheus reads all others by `remote_read`. With empty values it selects the
/// series that do not have these labels themselves, and strips those that the others add.
pub(crate) fn empty_labels() -> BTreeMap<&'static str, &'static str> {
    REPLICA_LABELS.into_iter().map(|name| (name, "")).collect()
}

/// The labels that Query treats as replica labels.
pub(super) fn names(context: &Context<'_>) -> Vec<&'static str> {
    let has_storage = bucket::of(context).is_some();
    // Stored blocks may be from a time with several shards. And Query has to know the label before a second shard
    // starts, or it would show every target twice until its restart.
    let is_known = context.state.meta.settled.is_some();
    let sharded = Shard::count(context.state) > 1 || has_storage || is_known;
    let names = [REPLICA].into_iter().chain(sharded.then_some(SHARD));
    names.chain(has_storage.then_some(ORIGIN)).collect()
}

pub(crate) fn external_labels(
    context: &Context<'_>,
    (shard, replica): (Shard, Replica),
) -> BTreeMap<&'static str, String> {
    let mut labels = BTreeMap::from([(REPLICA, replica.label().to_owned())]);
    if Shard::count(context.state) > 1 {
        labels.insert(SHARD, shard.number().to_string());
    }
    if bucket::of(context).is_some() {
        let cluster = &context.state.meta.cluster_id;
        let node = context.member.id;
        labels.insert(ORIGIN, format!("{cluster}/{node}"));
    }
    labels
}

/// The external labels of Thanos Rule, which counts as one more shard.
pub(super) fn of_rule(context: &Context<'_>, replica: Replica) -> BTreeMap<&'static str, String> {
    let mut labels = external_labels(context, (Shard::FIRST, replica));
    labels.insert(SHARD, OF_RULE.to_owned());
    labels
}

/// Sets `cluster` on alerts that have none, as an external label would, and drops our own external labels.
pub(crate) fn alert_relabeling(context: &Context<'_>) -> Vec<Value> {
    [vec![cluster(context)], drop_from_alerts(context, &names(context))].concat()
}

/// Drops `names`, and `replica` where it may be ours. An alert has the same labels with and without Thanos.
pub(crate) fn drop_from_alerts(context: &Context<'_>, names: &[&str]) -> Vec<Value> {
    let drop = |names: &[&str]| json!({"action": "labeldrop", "regex": names.join("|")});
    let Some(own) = own_replica_labels(context.state.meta.feature_level) else {
        return vec![drop(&[&["replica"], names].concat())];
    };
    let clear = json!({"source_labels": ["replica"], "regex": own.join("|"), "target_label": "replica",
        "replacement": ""});
    [clear].into_iter().chain((!names.is_empty()).then(|| drop(names))).collect()
}

/// Gives series for a remote storage the labels that they would have without Thanos. The shard's label stays, since two
/// shards may record series that are otherwise the same.
pub(crate) fn sent_relabeling(context: &Context<'_>) -> Vec<Value> {
    vec![
        cluster(context),
        json!({"source_labels": ["replica", REPLICA], "regex": ";(.+)", "target_label": "replica",
            "replacement": "$1"}),
        json!({"action": "labeldrop", "regex": format!("{REPLICA}|{ORIGIN}")}),
    ]
}

fn cluster(context: &Context<'_>) -> Value {
    let name = context.state.meta.name.replace('$', "$$");
    json!({"source_labels": ["cluster"], "regex": "^$", "target_label": "cluster",
        "replacement": name})
}

/// Replaces `$externalLabels.cluster` in an alert's template by the cluster's name.
pub(crate) fn with_cluster(template: &str, cluster: &str) -> String {
    // JSON's strings are Go's.
    let name = Value::from(cluster).to_string();
    let mut text = String::with_capacity(template.len());
    let mut rest = template;
    while let Some((before, after)) = rest.split_once(CLUSTER_VARIABLE) {
        text.push_str(before);
        let goes_on = after.starts_with(|c: char| c.is_alphanumeric() || c == '_');
        text.push_str(if goes_on { CLUSTER_VARIABLE } else { &name });
        rest = after;
    }
    text + rest
}

#[cfg(test)]
mod tests {
    use super::with_cluster;

    #[test]
    fn texts_of_alerts_know_the_cluster_as_before() {
        let text =
            with_cluster("{{ $externalLabels.cluster | toUpper }}: {{ $value }}", r#"a "b""#);
        assert_eq!(text, r#"{{ "a \"b\"" | toUpper }}: {{ $value }}"#);
        let other = "{{ $externalLabels.cluster_2 }} {{ $externalLabels.region }}";
        assert_eq!(with_cluster(other, "a"), other);
    }
}
