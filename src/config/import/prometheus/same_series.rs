//! Adapts a job's settings, so that it stores the series that the imported rules expect.

use super::Reader;
use crate::set_up::PROJECT;
use serde_json::{Map, Value, json};
use watchkeep_model::{
    Kind,
    label::{exported, of_target},
    re2,
    spec::ScrapeJob,
};

const METRIC_STEPS: &str = "metric_relabel_configs";
const NAME_SCHEME: &str = "metric_name_validation_scheme";

impl Reader<'_> {
    /// Returns false if something is left undone, because it would change the series that the job has.
    pub(super) fn adapt(&self, name: &str, job: &mut Map<String, Value>) -> bool {
        for (old, new) in self.options.upload.set_up.renamed_in_targets() {
            let lists = job.iter_mut().filter(|(field, _)| field.ends_with("relabel_configs"));
            lists
                .filter_map(|(_, it)| it.as_array_mut())
                .flatten()
                .for_each(|it| rename(it, old, new));
        }
        // Only operators for all projects may introduce such settings, but no import may remove them.
        let has_old_names = self
            .state
            .get(Kind::ScrapeJob, name)
            .is_some_and(|it| it.spec[NAME_SCHEME] == "legacy");
        let may_adapt = self.options.may_share && self.options.upload.has_prometheus();
        if !may_adapt && !has_old_names {
            return true;
        }
        let adapted = self.adapted(job.clone());
        if self.has_unadapted_series(name) {
            return adapted == *job;
        }
        *job = adapted;
        true
    }

    fn has_unadapted_series(&self, name: &str) -> bool {
        let state = &self.state;
        let set_up = &self.options.upload.set_up;
        let Some(stored) = state.get(Kind::ScrapeJob, name) else { return false };
        let steps = stored.spec[METRIC_STEPS].to_string();
        let is_adapted = stored.spec[NAME_SCHEME] == "legacy"
            || ScrapeJob::sets_target_project(&stored.spec)
            || set_up.renamed.keys().any(|it| steps.contains(&exported(it)));
        let mut users = state.of(Kind::Target).chain(state.of(Kind::Source));
        // Targets with a label `job` are in jobs named `NAME-LABEL`.
        let derived = format!("{name}-");
        let is_own =
            |job: &str| job == name || (job.starts_with(&derived) && !self.job_names.contains(job));
        !is_adapted
            && users.any(|it| it.spec["job"].as_str().is_some_and(is_own) && !set_up.is_foreign(it))
    }

    fn adapted(&self, mut job: Map<String, Value>) -> Map<String, Value> {
        let set_up = &self.options.upload.set_up;
        let honours = job.get("honor_labels").is_some_and(|it| it == true);
        let mut steps =
            job.get(METRIC_STEPS).and_then(Value::as_array).cloned().unwrap_or_default();
        // With `honor_labels`, a label becomes `exported_…` only after the job's own steps.
        for (old, new) in set_up.renamed.iter().filter(|it| !honours || *it.1 == of_target(it.0)) {
            for step in &mut steps {
                rename(step, old, new);
                extend_label_filter(step, old, new);
            }
        }
        if !self.options.is_prometheus_3 {
            // Prometheus 3 would ask for `queue.depth`, where Prometheus 2 got `queue_depth`.
            if !job.contains_key(NAME_SCHEME) {
                job.insert(NAME_SCHEME.into(), json!("legacy"));
                job.entry("metric_name_escaping_scheme").or_insert(json!("underscores"));
            }
            for label in ["le", "quantile"] {
                steps = steps.into_iter().flat_map(|it| with_old_bound(it, label)).collect();
            }
        }
        if set_up.renamed_in_targets().next().is_some() {
            let home = set_up.home.as_deref().unwrap_or_default();
            steps = [move_own_project(honours, home), steps].concat();
        }
        job.extend((!steps.is_empty()).then(|| (METRIC_STEPS.to_owned(), Value::Array(steps))));
        job
    }
}

fn sources(step: &mut Value) -> impl Iterator<Item = &mut Value> {
    step.get_mut("source_labels").and_then(Value::as_array_mut).into_iter().flatten()
}

fn rename(step: &mut Value, old: &str, new: &str) {
    sources(step).filter(|it| **it == old).for_each(|it| *it = new.into());
    if step["target_label"] == old {
        step["target_label"] = new.into();
    }
}

/// Makes a step that keeps or drops the label `old` do the same with `new`.
fn extend_label_filter(step: &mut Value, old: &str, new: &str) {
    let regex = step["regex"].as_str().unwrap_or_default().to_owned();
    if (step["action"] == "labelkeep" || step["action"] == "labeldrop")
        && re2::anchored(&regex).is_ok_and(|it| it.matches(old))
    {
        step["regex"] = format!("{regex}|{new}").into();
    }
}

/// Prometheus 3 turns `le="1"` into `1.0` before relabelling. The step reads a copy without `.0`, unless its pattern
/// has that spelling.
fn with_old_bound(mut step: Value, label: &str) -> Vec<Value> {
    let regex = step["regex"].to_string().replace("[.]", ".");
    let has_new_spelling = regex.split(".0").skip(1).any(|it| !it.starts_with(char::is_numeric));
    if has_new_spelling || !sources(&mut step).any(|it| *it == label) {
        return vec![step];
    }
    let copy = format!("__tmp_{label}");
    sources(&mut step).filter(|it| **it == label).for_each(|it| *it = json!(copy));
    vec![set(&[label], r"(.*?)(\.0)?", &copy, "$1"), step, set(&[&copy], ".+", &copy, "")]
}

/// Steps that give a metric's own `project` the name that the targets' has. As before, the target's wins unless the job
/// has `honor_labels`.
fn move_own_project(honours: bool, home: &str) -> Vec<Value> {
    let own = ScrapeJob::OWN_PROJECT;
    let new = of_target(PROJECT);
    let old = if honours { PROJECT.to_owned() } else { exported(PROJECT) };
    let first = match honours {
        true => set(&[&old], &format!("{}|(.+)", re2::quote(home)), own, "$1"),
        false => set(&[&new, &old], ";(.+)", own, "$1"),
    };
    vec![
        first,
        set(&[own], "(.+)", &new, "$1"),
        set(&[own], ".+", &old, ""),
        set(&[own], ".+", own, ""),
    ]
}

fn set(sources: &[&str], regex: &str, target: &str, value: &str) -> Value {
    json!({"source_labels": sources, "regex": regex, "target_label": target, "replacement": value})
}
