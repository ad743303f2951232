//! Has promtool compute the request and the labels of each target of a job, after relabelling.

use super::{Program, ToolError, Tools};
use crate::prometheus::TargetGroup;
use serde::Deserialize;
use serde_json::json;
use watchkeep_model::label::Labels;

/// The fields of a job that decide this. None of them names a file or a server, so a copy with only these is safe
/// to run.
pub(super) const FIELDS: [&str; 6] =
    ["metrics_path", "params", "relabel_configs", "scheme", "scrape_interval", "scrape_timeout"];

/// promtool compares each target of a run with all others, and only 256 KiB of its output are kept.
const MAX_TARGETS: usize = 100;
const MAX_LABEL_BYTES: usize = 40_000;
/// promtool always waits this long, and prints what it has by then. On a busy node the first may be too short.
const WAITS: [&str; 2] = ["--timeout=100ms", "--timeout=5s"];

/// One run: a job with some of its targets.
pub(super) struct Run {
    config: String,
}

/// One target. A dropped or invalid one has no `labels`.
#[derive(Deserialize)]
pub(super) struct Scrape {
    #[serde(rename = "discoveredLabels")]
    pub(super) discovered: Labels,
    pub(super) labels: Labels,
}

/// `global` is a YAML map, `fields` the entries of one. The job's name goes into the label that it would give, so
/// that no text of the user is an argument.
pub(super) fn runs(job: &str, global: &str, fields: &[String], groups: &[TargetGroup]) -> Vec<Run> {
    let mut chunks: Vec<Vec<_>> = Vec::new();
    let mut bytes = 0;
    for group in groups {
        let mut labels = group.labels.clone();
        labels.entry("job".to_owned()).or_insert_with(|| job.to_owned());
        let of_labels: usize = labels.iter().map(|(name, it)| name.len() + it.len() + 16).sum();
        for address in &group.targets {
            let size = of_labels + 2 * address.len();
            bytes += size;
            let entry = json!({"targets": [address], "labels": labels});
            match chunks.last_mut() {
                Some(last) if last.len() < MAX_TARGETS && bytes <= MAX_LABEL_BYTES => {
                    last.push(entry)
                }
                _ => {
                    chunks.push(vec![entry]);
                    bytes = size;
                }
            }
        }
    }
    let run = |chunk| {
        let targets = serde_json::Value::Array(chunk);
        let own = format!("job_name: job, static_configs: {targets}");
        let fields = [fields, &[own]].concat().join(", ");
        Run { config: format!("global: {global}\nscrape_configs: [{{{fields}}}]\n") }
    };
    chunks.into_iter().map(run).collect()
}

impl Run {
    pub(super) async fn scrapes(&self, tools: &Tools<'_>) -> Result<Vec<Scrape>, ToolError> {
        const FILE: &str = "prometheus.yml";
        for wait in WAITS {
            let args = ["check", "service-discovery", wait, FILE, "job"];
            let output = tools.run(Program::Promtool, &args, &[(FILE, &self.config)]).await?;
            // Its log follows the result.
            let mut result = serde_json::Deserializer::from_str(&output);
            let scrapes = Vec::<Scrape>::deserialize(&mut result)
                .map_err(|error| ToolError(format!("promtool's output cannot be read: {error}")))?;
            if !scrapes.is_empty() {
                return Ok(scrapes);
            }
        }
        Err(ToolError("promtool listed no target in time".to_owned()))
    }
}
