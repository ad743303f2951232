//! Predicts the `instance` that a scrape job's relabelling gives a target, such as its address without the port.
//!
//! Only `replace` steps are followed. Where the result depends on anything else, there is no prediction.

use crate::{label::Labels, re2};
use serde::Deserialize;
use serde_json::Value;

/// A `relabel_config`, with Prometheus' defaults.
#[derive(Deserialize)]
#[serde(default)]
struct Config {
    action: String,
    source_labels: Vec<String>,
    separator: String,
    regex: String,
    target_label: String,
    replacement: String,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            action: "replace".to_owned(),
            source_labels: Vec::new(),
            separator: ";".to_owned(),
            regex: "(.*)".to_owned(),
            target_label: String::new(),
            replacement: "$1".to_owned(),
        }
    }
}

struct Step {
    config: Config,
    pattern: re2::Pattern,
}

/// The steps of one job.
pub(super) struct Relabelling(Vec<Step>);

/// Whether the series of a job can have another `instance` than their target's. A probe's job only puts the address back.
pub(super) fn rewrites_instance(job: &Value) -> bool {
    let lists = ["relabel_configs", "metric_relabel_configs"].map(|it| job[it].as_array());
    let mut steps = lists.into_iter().flatten().flatten();
    steps.any(|it| {
        let copies_address = it["source_labels"][0] == "__param_target" && it["regex"].is_null();
        it["target_label"] == "instance" && !copies_address
            || it["target_label"] == "__address__" && !it["source_labels"].is_null()
    })
}

impl Relabelling {
    /// `None` if the job leaves `instance` alone, or cannot be followed.
    pub(super) fn of(job: &Value) -> Option<Self> {
        if !rewrites_instance(job) {
            return None;
        }
        let mut steps = Vec::new();
        for config in Vec::<Config>::deserialize(&job["relabel_configs"]).ok()? {
            let has_named_group = config.regex.contains("(?P<") || config.regex.contains("(?<");
            match config.action.to_lowercase().as_str() {
                "keep" | "drop" | "keepequal" | "dropequal" => {}
                "replace" if !has_named_group && !config.target_label.contains('$') => {
                    steps.push(Step { pattern: re2::anchored(&config.regex).ok()?, config });
                }
                _ => return None,
            }
        }
        Some(Self(steps))
    }

    /// `labels` are the target's before relabelling, with `__address__`.
    pub(super) fn instance(&self, mut labels: Labels) -> Option<String> {
        // Prometheus adds these from the job's settings.
        let is_from_job = |name: &str| {
            ["__scheme", "__metrics_path", "__scrape_", "__param_"]
                .iter()
                .any(|it| name.starts_with(it))
        };
        for Step { config, pattern } in &self.0 {
            let mut values = Vec::new();
            for name in &config.source_labels {
                match labels.get(name) {
                    Some(value) => values.push(value.as_str()),
                    None if is_from_job(name) => return None,
                    None => values.push(""),
                }
            }
            if let Some(value) =
                pattern.expand(&values.join(&config.separator), &config.replacement)
            {
                labels.insert(config.target_label.clone(), value);
            }
        }
        // The address of a probe is the prober's, which differs from node to node.
        let address =
            labels.remove("__address__").filter(|_| !labels.contains_key("__param_target"));
        labels.remove("instance").filter(|it| !it.is_empty()).or(address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_instance_is_predicted_or_left_open() {
        let step = |sources: &[&str], regex: &str, replacement: &str| json!({"source_labels": sources, "regex": regex, "target_label": "instance", "replacement": replacement});
        let add_port = json!({"source_labels": ["rack"], "target_label": "__address__", "replacement": "$1:80"});
        for (steps, expected) in [
            (json!([step(&["__address__"], r"([^:]+)(?::\d+)?", "${1}")]), Some("web")),
            (json!([step(&["rack", "__address__"], "(.*);(.*):.*", "$2.$1")]), Some("web.a1")),
            (json!([step(&["__address__"], "db.*", "db")]), Some("web:9100")),
            (json!([step(&["absent"], "(.*)", "$1")]), Some("web:9100")),
            (json!([{"action": "drop", "regex": "x"}, add_port]), Some("a1:80")),
            (json!([step(&["__scheme__"], "(.*)", "$1")]), None),
            (json!([step(&["rack"], "(?P<it>.*)", "$it")]), None),
            (json!([{"action": "labelmap"}, step(&["rack"], "(.*)", "$1")]), None),
        ] {
            let labels =
                super::super::with(Labels::new(), [("__address__", "web:9100"), ("rack", "a1")]);
            let relabelling = Relabelling::of(&json!({"relabel_configs": steps}));
            assert_eq!(
                relabelling.and_then(|it| it.instance(labels)).as_deref(),
                expected,
                "{steps}"
            );
        }
    }
}
