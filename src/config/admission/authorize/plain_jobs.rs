//! Scrape jobs that authors without the right to change jobs may create together with their targets.
//!
//! Jobs belong to no project, so operators maintain them. But the first target of a new service needs one. A plain
//! job has only a name, so it is created with that target, and all projects may use it. A job with settings is only
//! for the projects that have targets in it: it may send requests elsewhere, or reveal something about them.
//!
//! With the setting `developers_edit_targets`, a first target also needs no operator for the job of a built-in pack, or
//! for the project `default`.

use crate::{Expect, Put};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::Labels,
    resource::{Declared, Key},
};
use watchkeep_pack::built_in;
use watchkeep_protocol::problem::ProblemItem;

/// Whether a scrape job has no settings, apart from the spelling of metric names that an import gives to every job.
#[must_use]
pub fn is_plain(job: &Value) -> bool {
    job.as_object().is_some_and(Map::is_empty)
        || *job
            == json!({"metric_name_validation_scheme": "legacy", "metric_name_escaping_scheme": "underscores"})
}

/// Whether any project may put targets into this job. A pack's job may not exist yet.
pub(super) fn is_open(state: &DeclaredState, name: &str) -> bool {
    let stored = state.get(Kind::ScrapeJob, name).map(|job| &*job.spec);
    let is_as_built_in = || {
        let original = built_in::all().iter().find_map(|pack| pack.scrape_job(name));
        original
            .is_some_and(|it| stored.is_none_or(|job| without_timing(job) == without_timing(it)))
    };
    stored.is_some_and(is_plain) || (state.settings().developers_edit_targets && is_as_built_in())
}

/// Whether a built-in pack needs this name for its probes. A plain job there would block them in all projects.
fn is_reserved(name: &str) -> bool {
    let mut jobs = built_in::all().iter().filter_map(|pack| pack.scrape_job(name));
    jobs.any(|job| job["relabel_configs"].is_array())
}

fn without_timing(job: &Value) -> BTreeMap<&String, &Value> {
    let fields = job.as_object().into_iter().flatten();
    fields
        .filter(|(name, _)| !matches!(name.as_str(), "scrape_interval" | "scrape_timeout"))
        .collect()
}

/// Whether this creates the project `default` without dimensions, which would put it into the scope of other accounts.
pub(super) fn is_default_project(state: &DeclaredState, declared: &Declared) -> bool {
    declared.kind == Kind::Project
        && declared.name.as_str() == "default"
        && declared.labels.is_empty()
        && declared.spec.as_object().is_some_and(|spec| spec.keys().all(|field| field == "title"))
        && state.get(Kind::Project, "default").is_none()
        && state.settings().developers_edit_targets
}

/// The error for an existing job that the author may not use.
pub(super) fn taken(job: &str) -> String {
    format!(
        "scrape job {job} has settings that were made for other projects: choose another name, or ask an \
         operator of all projects to declare your first target of this job"
    )
}

/// Finds the plain jobs of a batch that its targets need. Existing ones stay as they are. `visible` is the
/// part of the state that the author sees.
///
/// # Errors
/// The targets whose job has settings and is not visible, or has a reserved name.
pub(super) fn find(
    state: &DeclaredState,
    visible: &DeclaredState,
    puts: &mut [Put],
) -> Result<BTreeSet<Key>, Vec<ProblemItem>> {
    let mut users: BTreeMap<String, Vec<Key>> = BTreeMap::new();
    for put in puts.iter().filter(|put| put.declared.kind == Kind::Target) {
        if let Some(job) = put.declared.spec["job"].as_str() {
            users.entry(job.to_owned()).or_default().push(put.key());
        }
    }
    let mut allowed = BTreeSet::new();
    let mut refused = Vec::new();
    for put in puts.iter_mut().filter(|put| put.declared.kind == Kind::ScrapeJob) {
        let key = put.key();
        let targets = users.get(key.name.as_str()).filter(|_| is_plain(&put.declared.spec));
        let Some(targets) = targets else { continue };
        let stored = state.get(Kind::ScrapeJob, key.name.as_str());
        if stored.is_none() && is_reserved(key.name.as_str()) {
            let message = format!("the name {} is reserved for a pack: choose another", key.name);
            let item = |target: &Key| {
                ProblemItem::new(format!("{target}/spec/job"), "WK-1010", message.clone())
            };
            refused.extend(targets.iter().map(item));
            continue;
        }
        if stored.is_some_and(|stored| !is_plain(&stored.spec)) {
            if visible.get(Kind::ScrapeJob, key.name.as_str()).is_some() {
                // The author is removing its settings, which the usual rights check decides.
                continue;
            }
            let item = |target: &Key| {
                let path = format!("{target}/spec/job");
                ProblemItem::new(path, "WK-1010", taken(key.name.as_str()))
            };
            refused.extend(targets.iter().map(item));
            continue;
        }
        if let Some(stored) = stored {
            put.declared.labels.clone_from(&stored.labels);
            put.declared.spec = Value::clone(&stored.spec);
        }
        allowed.insert(key);
    }
    if refused.is_empty() { Ok(allowed) } else { Err(refused) }
}

/// The plain jobs that `targets` need and that do not exist.
pub fn missing(state: &DeclaredState, targets: &[Put]) -> Vec<Put> {
    let targets = targets.iter().filter(|put| put.declared.kind == Kind::Target);
    let jobs: BTreeSet<&str> =
        targets.filter_map(|put| put.declared.spec["job"].as_str()).collect();
    let missing = jobs.into_iter().filter(|job| state.get(Kind::ScrapeJob, job).is_none());
    // An invalid job name is reported when the target is validated.
    let names = missing.filter_map(|job| job.parse::<Name>().ok());
    let plain =
        |name| Declared { kind: Kind::ScrapeJob, name, labels: Labels::new(), spec: json!({}) };
    names.map(|name| Put { expect: Expect::Absent, ..Put::new(plain(name)) }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture;

    fn put(kind: Kind, name: &str, spec: Value) -> Put {
        Put::new(Declared { kind, name: name.parse().unwrap(), labels: Labels::new(), spec })
    }

    fn of(job: &str) -> Put {
        let spec = json!({"job": job, "project": "shop", "targets": ["web-1:80"]});
        put(Kind::Target, &format!("of-{job}"), spec)
    }

    #[test]
    fn a_plain_job_comes_with_its_target_and_nothing_else_does() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::ScrapeJob, "node", json!({}));
        fixture::put(&mut state, Kind::ScrapeJob, "vault", json!({"metrics_path": "/x"}));
        let none = fixture::empty();
        let allowed = |visible: &DeclaredState, job: &str, spec: Value, targets: &[Put]| {
            let mut puts = vec![put(Kind::ScrapeJob, job, spec)];
            puts.extend(targets.iter().cloned());
            let found = find(&state, visible, &mut puts);
            found.map(|found| found.len()).map_err(|errors| errors[0].path.clone())
        };
        assert_eq!(allowed(&none, "web", json!({}), &[of("web")]), Ok(1), "new");
        assert_eq!(allowed(&none, "node", json!({}), &[of("node")]), Ok(1), "there already");
        assert_eq!(allowed(&none, "web", json!({}), &[of("node")]), Ok(0), "nobody needs it");
        let settings = json!({"proxy_url": "http://x"});
        assert_eq!(allowed(&none, "web", settings, &[of("web")]), Ok(0), "an operator's to set");
        let refused = Err("target/of-vault/spec/job".to_owned());
        assert_eq!(allowed(&none, "vault", json!({}), &[of("vault")]), refused);
        assert_eq!(allowed(&state, "vault", json!({}), &[of("vault")]), Ok(0), "it would change");
    }

    #[test]
    fn an_imported_job_is_open_and_keeps_its_metric_names() {
        let spec = json!({"metric_name_validation_scheme": "legacy", "metric_name_escaping_scheme": "underscores"});
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::ScrapeJob, "node", spec.clone());
        assert!(is_open(&state, "node"));
        let mut puts = [put(Kind::ScrapeJob, "node", json!({})), of("node")];
        assert!(find(&state, &fixture::empty(), &mut puts).is_ok_and(|it| it.len() == 1));
        assert_eq!(puts[0].declared.spec, spec);
    }

    #[test]
    fn jobs_that_are_missing_are_made_once() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::ScrapeJob, "node", json!({}));
        let created = missing(&state, &[of("web"), of("node"), of("web")]);
        let created: Vec<String> = created.iter().map(|put| put.key().to_string()).collect();
        assert_eq!(created, ["scrape-job/web"]);
    }
}
