//! Targets as instances of services: the job is the service, each address an instance. Pure.

use super::checks::{Check, Checks, Status};
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    spec::{self, Target},
};
use watchkeep_scope::Projects;

/// Label of a target object with the id under which it was registered.
pub(super) const ID: &str = "consul_id";
/// Label of a target object with its tags, separated by commas.
pub(super) const TAGS: &str = "consul_tags";

/// One address of a target.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Instance {
    pub(super) id: String,
    pub(super) service: String,
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) tags: Vec<String>,
    /// Labels of its series, dimensions included.
    pub(super) meta: Labels,
    /// Of its last change.
    pub(super) revision: u64,
    pub(super) checks: Vec<(String, Check)>,
}

impl Instance {
    /// The worst of its checks.
    pub(super) fn status(&self, now: UnixMs) -> Status {
        let all = self.checks.iter().map(|(_, check)| check.status_at(now));
        all.max().unwrap_or(Status::Passing)
    }

    pub(super) fn has_tags(&self, wanted: &[String]) -> bool {
        wanted.iter().all(|tag| self.tags.contains(tag))
    }
}

/// The id under which a target is known, were it registered or not.
pub(super) fn id_of(target: &Resource) -> &str {
    target.labels.get(ID).map_or_else(|| target.name.as_str(), String::as_str)
}

/// The targets of these projects that are known under an id: others may use the same one for theirs.
pub(super) fn registered<'s>(
    state: &'s DeclaredState,
    id: &str,
    own: &Projects,
) -> impl Iterator<Item = &'s Resource> {
    state.of(Kind::Target).filter(move |target| id_of(target) == id && is_of(target, own))
}

/// Whether a target belongs to one of these projects.
pub(super) fn is_of(target: &Resource, own: &Projects) -> bool {
    target.spec["project"].as_str().is_some_and(|project| own.holds(project))
}

/// Everything that has an address, by service; `checks` by the name of their target.
pub(super) fn instances(
    state: &DeclaredState,
    service: Option<&str>,
    checks: &BTreeMap<String, Checks>,
) -> Vec<Instance> {
    let mut found = Vec::new();
    for object in state.of(Kind::Target) {
        let job = object.spec["job"].as_str().unwrap_or_default();
        if service.is_some_and(|service| service != job) {
            continue;
        }
        let Ok(target) = object.spec_as::<Target>() else { continue };
        let mut meta = target.labels.clone();
        meta.extend(state.project_labels(&target.project));
        let (id, tags) = (id_of(object), object.labels.get(TAGS));
        let tags = tags.into_iter().flat_map(|tags| tags.split(',')).filter(|tag| !tag.is_empty());
        let tags: Vec<String> = tags.map(str::to_owned).collect();
        let own = checks.get(object.name.as_str()).into_iter().flatten();
        let own: Vec<_> = own.map(|(id, check)| (id.clone(), check.clone())).collect();
        for (at, address) in target.targets.iter().enumerate() {
            // What an exporter is to probe has no port.
            let Some((host, port)) = spec::host_and_port(address) else { continue };
            found.push(Instance {
                id: if at == 0 { id.to_owned() } else { format!("{id}:{at}") },
                service: job.to_owned(),
                host,
                port,
                tags: tags.clone(),
                meta: meta.clone(),
                revision: object.revision.0,
                checks: own.clone(),
            });
        }
    }
    found.sort_by(|a, b| (&a.service, &a.id).cmp(&(&b.service, &b.id)));
    found
}
