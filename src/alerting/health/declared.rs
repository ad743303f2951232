//! The declared facts of every project, cached for each state: its department, owner and team, its rules, and the
//! silences that apply to it. Pure.

use super::receivers::AlertingRule;
use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
    matcher::all_hold,
    silence::{DeclaredSilence, prepare},
    spec,
};
use watchkeep_render::routing::{self, Matching};
use watchkeep_scope::{Projects, declared::lies_within};

/// The name and title of a declared object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TitledName {
    pub name: String,
    /// May be empty.
    pub title: String,
}

/// One project as declared.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Project {
    pub name: String,
    pub department: Option<TitledName>,
    /// Its own, or else its department's. The label `owner` is not inherited, since it grants access.
    pub owner: Option<TitledName>,
    pub team: Option<TitledName>,
    /// Its dimension labels.
    pub labels: Labels,
    pub(crate) groups: Vec<Group>,
    /// Silences that name it or one of its dimensions.
    pub silences: Vec<Silence>,
    /// Alerting rules whose own labels lead to no receiver. The labels of their series still may.
    pub unrouted_rules: Vec<AlertingRule>,
}

impl Project {
    /// May be empty. It is not cached, so that a new title recomputes nothing.
    #[must_use]
    pub fn title(&self, state: &DeclaredState) -> String {
        title(state, Kind::Project, &self.name)
    }
}

/// One declared rule group.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Group {
    pub(crate) name: String,
    /// For each rule in order: the name of its alert or series, and whether it is enabled.
    pub(crate) rules: Vec<(String, bool)>,
}

/// The period of a silence.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Silence {
    pub starts: UnixMs,
    pub ends: UnixMs,
    /// It applies to this project alone, so users who are confined to the project may see it.
    pub own: bool,
}

/// Everything declared that the overview needs.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct DeclaredProjects {
    /// By name.
    pub projects: Vec<Project>,
    /// Owner of each department that names one.
    pub heads: BTreeMap<String, TitledName>,
}

impl DeclaredProjects {
    /// Objects that cannot be parsed are left out; admission refuses them anyway.
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(Kind::ALL, |_| Self::read(state))
    }

    fn read(state: &DeclaredState) -> Self {
        let mut projects: Vec<Project> = state
            .of(Kind::Project)
            .filter_map(|object| {
                Some(project(state, object.name.as_str(), object.spec().cloned()?))
            })
            .collect();
        let positions: HashMap<String, usize> = projects
            .iter()
            .enumerate()
            .map(|(position, project)| (project.name.clone(), position))
            .collect();
        rules(state, &positions, &mut projects);
        silences(state, &mut projects);
        let heads = state.of(Kind::Department).filter_map(|object| {
            let owner = object.spec::<spec::Department>()?.owner.clone()?;
            Some((object.name.to_string(), titled(state, Kind::Contact, owner)))
        });
        Self { projects, heads: heads.collect() }
    }
}

fn project(state: &DeclaredState, name: &str, spec: spec::Project) -> Project {
    let department = spec.department.as_deref().and_then(|it| state.get(Kind::Department, it));
    let owner = spec.owner.or_else(|| department?.spec::<spec::Department>()?.owner.clone());
    Project {
        name: name.to_owned(),
        department: spec.department.map(|name| titled(state, Kind::Department, name)),
        owner: owner.map(|name| titled(state, Kind::Contact, name)),
        team: spec.team.map(|name| titled(state, Kind::Team, name)),
        labels: state.project_labels(name),
        ..Project::default()
    }
}

fn titled(state: &DeclaredState, kind: Kind, name: String) -> TitledName {
    TitledName { title: title(state, kind, &name), name }
}

fn title(state: &DeclaredState, kind: Kind, name: &str) -> String {
    let object = state.get(kind, name);
    object.and_then(|object| object.spec.get("title")?.as_str()).unwrap_or_default().to_owned()
}

fn rules(state: &DeclaredState, positions: &HashMap<String, usize>, projects: &mut [Project]) {
    let tree = routing::tree(state).ok();
    let matching = tree.as_ref().and_then(|tree| Matching::of(tree).ok());
    let reaches_nobody = |rule: &AlertingRule| {
        let mut audiences = matching.iter().flat_map(|it| rule.audiences(state, it, &[]));
        audiences.any(|audience| audience.receivers.is_empty())
    };
    for object in state.of(Kind::RuleGroup) {
        let Some(group) = object.spec::<spec::RuleGroup>() else { continue };
        let Some(position) = positions.get(&group.project) else { continue };
        let name = object.name.to_string();
        let enabled = group.rules.iter().filter(|rule| !rule.disabled);
        let alerting = enabled.filter_map(|rule| AlertingRule::of(group, rule));
        projects[*position].unrouted_rules.extend(alerting.filter(reaches_nobody));
        let rules = group.rules.iter().map(|it| {
            (it.alert.as_ref().or(it.record.as_ref()).cloned().unwrap_or_default(), !it.disabled)
        });
        projects[*position].groups.push(Group { name, rules: rules.collect() });
    }
}

/// A silence belongs to a project if it has matchers on dimension labels, and all of them match the project's labels.
fn silences(state: &DeclaredState, projects: &mut [Project]) {
    for object in state.of(Kind::Silence) {
        let Some(DeclaredSilence { mut matchers, starts, ends, .. }) = DeclaredSilence::of(object)
        else {
            continue;
        };
        matchers.retain(|matcher| DIMENSIONS.contains(&&*matcher.name));
        if matchers.is_empty() {
            continue;
        }
        let Some(matchers) = prepare(&matchers) else { continue };
        let name = object.name.as_str();
        let spec = &object.spec;
        for project in projects.iter_mut().filter(|project| all_hold(&matchers, &project.labels)) {
            let alone = Projects::only([&*project.name]);
            let own = lies_within(Kind::Silence, name, spec, state, &alone);
            project.silences.push(Silence { starts, ends, own });
        }
    }
}
