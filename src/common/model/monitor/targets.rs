//! The monitors of each target, kept from one state to the next: a change costs what it touches.

use super::{Monitor, of_target, relabel::Relabelling, with};
use crate::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    label::Labels,
    spec::{ScrapeJob, StoredSpec, Target},
};
use std::{collections::HashMap, sync::Arc};

/// In the order of the targets' names.
#[derive(Debug, Default)]
pub(super) struct TargetMonitors(Vec<Arc<Entry>>);

#[derive(Debug)]
struct Entry {
    name: Name,
    spec: StoredSpec,
    project: String,
    project_spec: Option<StoredSpec>,
    job: String,
    job_spec: Option<StoredSpec>,
    monitors: Vec<Arc<Monitor>>,
}

impl TargetMonitors {
    pub(super) fn of(state: &DeclaredState, outdated: Option<&Self>) -> Self {
        let mut known = outdated.map_or(&[][..], |it| &it.0).iter().peekable();
        let mut dimensions = HashMap::new();
        let entry = |object: &Resource| {
            while known.next_if(|it| it.name < object.name).is_some() {}
            match known.next_if(|it| it.is_current(object, state)) {
                Some(entry) => Some(Arc::clone(entry)),
                None => Entry::of(object, state, &mut dimensions).map(Arc::new),
            }
        };
        Self(state.of(Kind::Target).filter_map(entry).collect())
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Arc<Monitor>> {
        self.0.iter().flat_map(|entry| &entry.monitors)
    }
}

pub(super) fn monitors(object: &Resource, state: &DeclaredState) -> Vec<Monitor> {
    let entry = Entry::of(object, state, &mut HashMap::new());
    entry.into_iter().flat_map(|it| it.monitors).map(Arc::unwrap_or_clone).collect()
}

impl Entry {
    fn of(
        object: &Resource,
        state: &DeclaredState,
        dimensions: &mut HashMap<String, Labels>,
    ) -> Option<Self> {
        let mut target = object.parse_spec::<Target>().ok()?;
        let job = target.job.clone();
        let job_spec = state.get(Kind::ScrapeJob, &job).map(|it| it.spec.clone());
        if let Some(label) = job_spec.as_ref().and_then(|spec| ScrapeJob::label(spec)) {
            target.job = label;
        }
        let project = target.project.clone();
        let dimensions =
            dimensions.entry(project.clone()).or_insert_with(|| state.project_labels(&project));
        let relabellings = state.per_object(Kind::ScrapeJob, |it| Relabelling::of(&it.spec));
        let relabelling = relabellings.values.get(job.as_str()).and_then(|it| it.as_ref().as_ref());
        let monitor = |address: &String| {
            let mut monitor = of_target(object, &target, address, dimensions);
            let instance = relabelling.and_then(|it| {
                let mut labels =
                    with(target.labels.clone(), [("job", &job), ("__address__", address)]);
                labels.extend(dimensions.clone());
                it.instance(labels)
            });
            monitor.labels.extend(instance.map(|it| ("instance".to_owned(), it)));
            Arc::new(monitor)
        };
        Some(Self {
            name: object.name.clone(),
            spec: object.spec.clone(),
            project_spec: state.get(Kind::Project, &project).map(|it| it.spec.clone()),
            monitors: target.targets.iter().map(monitor).collect(),
            project,
            job,
            job_spec,
        })
    }

    fn is_current(&self, object: &Resource, state: &DeclaredState) -> bool {
        let project_spec = || state.get(Kind::Project, &self.project).map(|it| &it.spec);
        self.name == object.name
            && self.spec.ptr_eq(&object.spec)
            && StoredSpec::option_ptr_eq(self.project_spec.as_ref(), project_spec())
            && StoredSpec::option_ptr_eq(
                self.job_spec.as_ref(),
                state.get(Kind::ScrapeJob, &self.job).map(|it| &it.spec),
            )
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        Kind,
        derived::StateCache,
        fixture::{cluster, put},
        monitor::all,
    };
    use serde_json::json;
    use std::sync::Arc;

    #[test]
    fn a_change_renews_the_monitors_that_it_touches_and_no_others() {
        let mut state = cluster(1);
        let target = |project, rack| json!({"job": "node", "project": project, "targets": ["a:1"], "labels": {"rack": rack}});
        for name in ["bank", "shop"] {
            put(&mut state, Kind::Project, name, json!({}));
            put(&mut state, Kind::Target, name, target(name, "1"));
        }
        let bank = Arc::clone(&all(&state).shared()[0]);
        for (kind, name, spec) in [
            (Kind::Project, "shop", json!({"environment": "live"})),
            (Kind::Target, "twin", target("shop", "2")),
            (Kind::Target, "twin", target("gone", "2")),
            (Kind::Project, "gone", json!({})),
        ] {
            put(&mut state, kind, name, spec);
            let mut fresh = state.clone();
            fresh.derived = StateCache::default();
            assert_eq!(all(&state).shared(), all(&fresh).shared(), "{kind}/{name}");
            assert!(Arc::ptr_eq(&all(&state).shared()[0], &bank));
        }
    }
}
