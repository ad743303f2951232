//! Lets a pack's targets use a plain scrape job that has the name of the pack's own, such as `java`.
//!
//! Any developer may create such a job. It stays as it is, since its targets would otherwise be scraped differently.

use serde_json::Value;
use watchkeep_admission::authorize::plain_jobs::is_plain;
use watchkeep_model::{Kind, cluster::DeclaredState, resource::Declared};
use watchkeep_pack::{Declaration, PACK};

/// The one setting of a job that a pack's targets carry in its place, and their label for it.
const PATH: &str = "metrics_path";
const PATH_LABEL: &str = "__metrics_path__";

pub(super) fn use_plain_jobs(state: &DeclaredState, declaration: &mut Declaration) {
    let is_replaced = |job: &mut Declared| {
        let stored = state.get(Kind::ScrapeJob, job.name.as_str());
        job.kind == Kind::ScrapeJob
            && stored.is_some_and(|it| is_plain(&it.spec) && !it.labels.contains_key(PACK))
            && job.spec.as_object().is_some_and(|it| it.keys().all(|field| field == PATH))
    };
    for job in declaration.shared.extract_if(.., is_replaced) {
        let Some(path) = job.spec.get(PATH) else { continue };
        for target in declaration.own.iter_mut().filter(|it| it.spec["job"] == job.name.as_str()) {
            if let label @ Value::Null = &mut target.spec["labels"][PATH_LABEL] {
                label.clone_from(path);
            }
        }
    }
}
