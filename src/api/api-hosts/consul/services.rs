//! Targets as instances of services: the job is the service, each address an instance. Pure.

use super::{
    checks::{Check, Checks},
    node::{FOLLOWS_NODE, Node},
};
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    label::Labels,
    spec::{self, Target},
};
use watchkeep_scope::Projects;

/// Label of a target object with the id under which it was registered.
pub(super) const ID: &str = "consul_id";
/// Label of a target object with its tags, separated by commas.
pub(super) const TAGS: &str = "consul_tags";
/// Label of a target object with the name of its service, where that differs from the name of its job.
pub(super) const SERVICE: &str = "consul_service";
/// Longest name that is made of an id or of the name of a service.
const NAME_MAX: usize = 200;

/// One address of a target.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Instance {
    pub(super) id: String,
    pub(super) service: String,
    /// Name of the target object.
    pub(super) target: String,
    /// As the target has it.
    pub(super) address: String,
    pub(super) host: String,
    pub(super) port: u16,
    /// Set if it was registered through the catalogue. An agent does not list such instances.
    pub(super) node: Option<Node>,
    pub(super) follows_node: bool,
    pub(super) tags: Vec<String>,
    /// Labels of its series, dimensions included.
    pub(super) meta: Labels,
    /// The revision of its last change.
    pub(super) revision: u64,
    pub(super) checks: Vec<(String, Check)>,
}

impl Instance {
    pub(super) fn node_name(&self) -> &str {
        self.node.as_ref().map_or(&self.host, |node| &node.name)
    }

    pub(super) fn node_address(&self) -> &str {
        self.node.as_ref().map_or(&self.host, |node| &node.address)
    }

    /// Empty if it has its node's address.
    pub(super) fn service_address(&self) -> &str {
        if self.follows_node && self.host == self.node_address() { "" } else { &self.host }
    }

    pub(super) fn has_tags(&self, wanted: &[String]) -> bool {
        wanted.iter().all(|tag| self.tags.iter().any(|own| own.eq_ignore_ascii_case(tag)))
    }
}

/// The id under which a target was registered, else its name.
pub(super) fn id_of(target: &Resource) -> &str {
    target.labels.get(ID).map_or_else(|| target.name.as_str(), String::as_str)
}

/// Converts a text into a valid object name.
pub(super) fn object_name(text: &str) -> Option<Name> {
    let keep =
        |c: char| if c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-') { c } else { '-' };
    let text: String = text.to_ascii_lowercase().chars().take(NAME_MAX).map(keep).collect();
    text.trim_matches(|c: char| !c.is_ascii_alphanumeric()).parse().ok()
}

/// The name under which a target was registered, unless it has been moved to another job since; else its job.
fn service_of(target: &Resource) -> &str {
    let job = target.spec["job"].as_str().unwrap_or_default();
    let fits = |name: &&str| object_name(name).is_some_and(|name| name.as_str() == job);
    target.labels.get(SERVICE).map(String::as_str).filter(fits).unwrap_or(job)
}

/// Consul finds a service by its name in any letter case.
pub(super) fn is_in_service(target: &Resource, service: &str) -> bool {
    service_of(target).eq_ignore_ascii_case(service)
}

/// The agent's targets of these projects with this id. Other projects, and nodes of the catalogue, may use the same id.
pub(super) fn registered<'s>(
    state: &'s DeclaredState,
    id: &str,
    own: &Projects,
) -> impl Iterator<Item = &'s Resource> {
    state.of(Kind::Target).filter(move |target| {
        id_of(target) == id && is_of(target, own) && Node::of(target).is_none()
    })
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
        if service.is_some_and(|service| !is_in_service(object, service)) {
            continue;
        }
        let Ok(target) = object.parse_spec::<Target>() else { continue };
        let mut meta = target.labels.clone();
        meta.extend(state.project_labels(&target.project));
        let id = id_of(object);
        let tags = object.labels.get(TAGS);
        let tags = tags.into_iter().flat_map(|tags| tags.split(',')).filter(|tag| !tag.is_empty());
        let tags: Vec<String> = tags.map(str::to_owned).collect();
        let own = checks.get(object.name.as_str()).into_iter().flatten();
        let own: Vec<_> = own.map(|(id, check)| (id.clone(), check.clone())).collect();
        for (at, address) in target.targets.iter().enumerate() {
            // A URL that an exporter probes has no port.
            let Some((host, port)) = spec::host_and_port(address) else { continue };
            found.push(Instance {
                id: if at == 0 { id.to_owned() } else { format!("{id}:{at}") },
                service: service_of(object).to_owned(),
                target: object.name.to_string(),
                address: address.clone(),
                host,
                port,
                node: Node::of(object),
                follows_node: object.labels.contains_key(FOLLOWS_NODE),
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
