//! Finds the retention limits that apply to imported blocks, and the project that each of their series belongs to.

use super::sink::Sink;
use crate::program;
use std::collections::BTreeMap;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    Kind, NodeId,
    cluster::DeclaredState,
    duration::duration_ms,
    label::of_target,
    shard::Shard,
    spec::{RuleGroup, ScrapeJob, StorageRetention, Target},
};
use watchkeep_observe::{
    exposition::sample,
    prometheus::{QueryRequest, Series},
};
use watchkeep_replica as replica;
use watchkeep_tsdb::{
    owners::{Owners, ProjectLabels},
    plan::Destination,
};
use watchkeep_web::deps::Deps;

pub(super) async fn read(deps: &Deps, sink: &Sink) -> Result<Destination, String> {
    let limits = if let Sink::Replicas(nodes) = sink {
        of_replicas(deps, nodes).await?
    } else {
        let storage = deps.unconfined_state().settings().storage.clone();
        of_long_term(&storage.map(|storage| storage.retention).unwrap_or_default(), now())
    };
    Ok(Destination { owners: owners(deps).await?, ..limits })
}

fn now() -> i64 {
    now_unix_ms().cast_signed()
}

fn of_long_term(retention: &StorageRetention, now: i64) -> Destination {
    let since = |time: &Option<String>| {
        let age = duration_ms(time.as_deref()?).filter(|age| *age > 0)?;
        Some(now.saturating_sub_unsigned(age))
    };
    let all = [&retention.raw, &retention.five_minutes, &retention.one_hour].map(since);
    // `None`, for ever, sorts first.
    let kept_since = all.into_iter().min().flatten();
    Destination { long_term: true, kept_since, raw_since: all[0], ..Destination::default() }
}

/// The tightest limits that the Prometheus on these nodes run with.
pub(super) async fn of_replicas(deps: &Deps, nodes: &[NodeId]) -> Result<Destination, String> {
    let mut all = Destination { accepted_until: Some(now()), ..Destination::default() };
    for node in nodes {
        let name =
            deps.unconfined_state().members.get(node).map(|it| it.name.clone()).unwrap_or_default();
        let metrics = program::fetch(deps, *node, Shard::FIRST.prometheus(), "/metrics").await;
        let metrics =
            metrics.map_err(|why| format!("Prometheus on {name} must be running: {why}"))?;
        let one = of_prometheus(&String::from_utf8_lossy(&metrics), now());
        let one = one.ok_or_else(|| format!("Prometheus on {name} is still starting"))?;
        all.kept_since = all.kept_since.max(one.kept_since);
        all.accepted_until = all.accepted_until.min(one.accepted_until);
        all.free_bytes = all.free_bytes.into_iter().chain(one.free_bytes).min();
    }
    Ok(all)
}

#[expect(
    clippy::cast_possible_truncation,
    reason = "whole numbers; that of an empty head saturates"
)]
fn of_prometheus(metrics: &str, now: i64) -> Option<Destination> {
    let value = |name: &str| Some(sample(metrics, &format!("prometheus_tsdb_{name}"))? as i64);
    let limit = |name: &str| value(name).filter(|limit| *limit > 0);
    let parts =
        ["storage_blocks_bytes", "wal_storage_size_bytes", "head_chunks_storage_size_bytes"];
    let used: i64 = parts.into_iter().filter_map(value).sum();
    Some(Destination {
        kept_since: limit("retention_limit_seconds").map(|seconds| now - seconds * 1000),
        accepted_until: Some(value("head_min_time")?),
        free_bytes: limit("retention_limit_bytes").map(|it| u64::try_from(it - used).unwrap_or(0)),
        ..Destination::default()
    })
}

/// Targets are read from `up`, since only Prometheus knows their `job` and `instance` after relabelling.
async fn owners(deps: &Deps) -> Result<Owners, String> {
    let state = deps.unconfined_state();
    let targets = replica::series(&deps.replicas(), &state, &QueryRequest::instant("up"))
        .await
        .map_err(|error| error.to_string())?;
    let mut owners = Owners::default();
    owners.projects = projects(&state);
    for Series { metric: mut labels, .. } in targets {
        let [job, instance, project] =
            ["job", "instance", "project"].map(|name| labels.remove(name).unwrap_or_default());
        owners.add_target(&job, &instance, &state.project_labels(&project));
        if let Some(project) = owners.projects.get_mut(&project) {
            project.target_projects.extend(labels.remove(&of_target("project")));
        }
    }
    // The results of a group that reads all projects keep the labels of their targets.
    let groups = state.specs::<RuleGroup>();
    for group in groups.filter(|group| !group.read_all_projects && !group.project.is_empty()) {
        let labels = state.project_labels(&group.project);
        for rule in &group.rules {
            match (&rule.record, &rule.alert) {
                (Some(name), _) => owners.add_record(name, &labels),
                (_, Some(name)) => owners.add_alert(name, &labels),
                _ => {}
            }
        }
    }
    Ok(owners)
}

fn projects(state: &DeclaredState) -> BTreeMap<String, ProjectLabels> {
    let mut projects = BTreeMap::new();
    for project in state.of(Kind::Project) {
        let dimensions = state.project_labels(project.name.as_str());
        projects.insert(
            project.name.to_string(),
            ProjectLabels { dimensions, ..ProjectLabels::default() },
        );
    }
    for target in state.specs::<Target>() {
        if let Some(project) = projects.get_mut(&target.project)
            && let Some(job) = state.get(Kind::ScrapeJob, &target.job)
        {
            let label = ScrapeJob::label(&job.spec).unwrap_or_else(|| target.job.clone());
            project.jobs.entry(label).or_insert_with(|| ScrapeJob::sets_target_project(&job.spec));
        }
    }
    projects
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_term_storage_keeps_a_block_as_long_as_its_longest_retention() {
        let time = |text: &str| Some(text.to_owned());
        let mut retention =
            StorageRetention { raw: time("1s"), five_minutes: time("3s"), one_hour: None };
        let limits = |retention: &StorageRetention| {
            let limits = of_long_term(retention, 10_000);
            (limits.raw_since, limits.kept_since)
        };
        assert_eq!(limits(&retention), (Some(9000), None));
        retention.one_hour = time("2s");
        assert_eq!(limits(&retention), (Some(9000), Some(7000)));
    }
}
