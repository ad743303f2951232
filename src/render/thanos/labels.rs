//! How the Prometheus are told apart where somebody reads several of them as one: Query, or where there is
//! none and there are several shards, the Prometheus in its place.
//!
//! A sidecar puts the external labels over those of a series. `cluster` and `replica` are names that
//! exporters use, too: their series would become one, and be found under the wrong cluster. So the
//! external labels have names that nobody else has, and whoever reads takes them away again: that of the
//! replica, and where there are several shards that of the shard, since a target that changed its shard
//! is still one. Alerts get `cluster` by relabelling instead; they look as they do without Thanos.
//!
//! In an object store the blocks of each Prometheus on each node need a name of their own, their origin: a
//! replica that moves to another node records the same time there once more, and of two blocks of one
//! time with the same labels Compact takes neither.

use super::bucket;
use crate::{Context, Replica};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_model::shard::{LABEL as SHARD, OF_RULE, Shard};

const REPLICA: &str = "watchkeep_replica";
/// Cluster and node, as `CLUSTER/NODE`.
pub const ORIGIN: &str = "watchkeep_origin";

const ASKED: &str = "$externalLabels.cluster";

/// Whether the Prometheus have these labels.
pub(crate) fn are_told_apart(context: &Context<'_>) -> bool {
    super::runs(context) || Shard::count(context.state) > 1
}

/// External labels with which a Prometheus finds the series of all others by `remote_read`: it asks for
/// series that have none of these themselves, and takes away what the others add.
pub(crate) fn of_all() -> BTreeMap<&'static str, &'static str> {
    [ORIGIN, REPLICA, SHARD].into_iter().map(|name| (name, "")).collect()
}

/// Names of the labels that Query takes for those of replicas.
pub(super) fn names(context: &Context<'_>) -> Vec<&'static str> {
    let is_kept = bucket::of(context).is_some();
    // What is kept may be from when there were several. And Query has to know the label before there
    // are, or it would show every target twice until it has restarted.
    let is_known = context.state.meta.settled.is_some();
    let sharded = Shard::count(context.state) > 1 || is_kept || is_known;
    let names = [REPLICA].into_iter().chain(sharded.then_some(SHARD));
    names.chain(is_kept.then_some(ORIGIN)).collect()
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
        let (cluster, node) = (&context.state.meta.cluster_id, context.member.id);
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

/// External labels are put on alerts where they have none of that name: so here.
pub(crate) fn alert_relabeling(context: &Context<'_>) -> Vec<Value> {
    vec![
        cluster(context),
        json!({"action": "labeldrop", "regex": format!("replica|{}", names(context).join("|"))}),
    ]
}

/// The same for series that go to storage elsewhere: it gets the labels that it would get without Thanos.
/// That of the shard stays: two shards may record series that are else the same.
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

/// The text of an alert with the cluster's name where it asks for that external label.
pub(crate) fn with_cluster(template: &str, cluster: &str) -> String {
    // JSON's strings are Go's.
    let name = Value::from(cluster).to_string();
    let mut text = String::with_capacity(template.len());
    let mut rest = template;
    while let Some((before, after)) = rest.split_once(ASKED) {
        text.push_str(before);
        let goes_on = after.starts_with(|c: char| c.is_alphanumeric() || c == '_');
        text.push_str(if goes_on { ASKED } else { &name });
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
