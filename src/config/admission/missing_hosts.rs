//! Warnings about objects that name a host that does not exist. They are no errors, since it may enrol later.

use crate::{Action, Plan};
use serde_json::Value;
use std::slice;
use watchkeep_model::{Kind, Resource, cluster::DeclaredState, monitor};

pub(crate) fn warnings(before: &DeclaredState, plan: &Plan) -> Vec<String> {
    [of_jobs(plan), of_deletion(before, plan)].concat()
}

fn of_jobs(plan: &Plan) -> Vec<String> {
    let jobs =
        plan.objects.iter().filter(|it| it.key.kind == Kind::Job && it.action != Action::Unchanged);
    let warnings = jobs.filter_map(|job| {
        let host = job.after.as_ref()?.spec["host"].as_str()?;
        plan.candidate.get(Kind::Host, host).is_none().then(|| {
            format!("{}: there is no host `{host}`; `watchkeep host list` has the names", job.key)
        })
    });
    warnings.collect()
}

/// What still names a deleted host, or a monitor that is removed with it.
fn of_deletion(before: &DeclaredState, plan: &Plan) -> Vec<String> {
    if !plan.objects.iter().any(|it| it.key.kind == Kind::Host && it.after.is_none()) {
        return Vec::new();
    }
    let old = monitor::all(before);
    let new = monitor::all(&plan.candidate);
    let warning = |object: &Resource| {
        let project = object.spec["project"].as_str();
        let name = named_monitors(&object.spec).find(|name| {
            let names = slice::from_ref(name);
            new.select(project, names).is_empty() && !old.select(project, names).is_empty()
        })?;
        Some(format!(
            "{} still names the removed monitor `{name}`; edit or delete it",
            object.key()
        ))
    };
    let kinds = [Kind::Threshold, Kind::Dependency, Kind::Maintenance];
    kinds.into_iter().flat_map(|kind| plan.candidate.of(kind)).filter_map(warning).collect()
}

fn named_monitors(spec: &Value) -> impl Iterator<Item = String> {
    let monitors = spec["monitors"].as_array().into_iter().flatten();
    monitors.chain(spec.get("parent")).filter_map(Value::as_str).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Put, Request, plan};
    use serde_json::json;
    use watchkeep_model::{fixture, label::Labels, resource::Declared};

    #[test]
    fn a_mistyped_host_of_a_job_gets_a_warning() {
        let mut state = fixture::cluster(1);
        state.meta.feature_level = 7;
        fixture::put(&mut state, Kind::Project, "shop", json!({}));
        fixture::put(
            &mut state,
            Kind::Host,
            "db1",
            json!({"agent": "1".repeat(32), "address": "10.0.0.7"}),
        );
        for (host, count) in [("db1", 0), ("dbl", 1)] {
            let spec = json!({"project": "shop", "schedule": "1d", "host": host});
            let job = Declared {
                kind: Kind::Job,
                name: "x".parse().unwrap(),
                labels: Labels::new(),
                spec,
            };
            let request = Request { puts: vec![Put::new(job)], ..Request::default() };
            assert_eq!(warnings(&state, &plan(&state, &request)).len(), count, "{host}");
        }
    }
}
