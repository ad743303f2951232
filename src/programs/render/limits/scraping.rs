//! The limits in a `scrape_config`.

use super::{Limits, liveness_metrics, value};
use crate::job_of_pool;
use serde_json::{Value, json};
use watchkeep_model::{
    limits::{Excess, LimitKind},
    monitor::IDENTITY,
    re2,
};

const KEEP: &str = "__tmp_keep";
/// By this metric, `HostDown` tells a machine from an endpoint.
const MACHINE: &str = "node_uname_info";

/// Limits the size of responses, and drops the metrics of targets that are over a limit.
pub(crate) fn apply(limits: &Limits<'_>, pool: &mut Value) {
    let job = job_of_pool(pool["job_name"].as_str().unwrap_or_default()).to_owned();
    let Some(of_job) = limits.of_job(&job) else { return };
    pool["body_size_limit"] = format!("{}MB", of_job.response_mb).into();

    let pattern = |it: &Excess| IDENTITY.map(|name| re2::quote(value(&it.target, name))).join(";");
    let is_dropped = |it: &&Excess| it.scrape_job == job && it.kind != LimitKind::Response;
    let targets: Vec<String> = limits.usage.over.iter().filter(is_dropped).map(pattern).collect();
    if targets.is_empty() {
        return;
    }
    // RE2 has no negation, so the metrics that stay are marked first.
    let kept = format!("{}|{MACHINE}", liveness_metrics(limits.state).join("|"));
    let sources = [&[KEEP][..], &IDENTITY].concat();
    let mut steps = vec![
        json!({"source_labels": ["__name__"], "regex": kept, "target_label": KEEP, "replacement": "1"}),
        json!({"action": "drop", "source_labels": sources, "regex": format!(";({})", targets.join("|"))}),
        json!({"action": "labeldrop", "regex": KEEP}),
    ];
    // The job's own steps come last, since they may rewrite the target's labels.
    steps.extend(pool["metric_relabel_configs"].as_array().into_iter().flatten().cloned());
    pool["metric_relabel_configs"] = steps.into();
}
