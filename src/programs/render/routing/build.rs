//! Declared objects → tree.

use super::{Branch, Source, Timing};
use crate::{RenderError, settings, spec};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    matcher::Matcher,
    spec::{Policy, PolicyLine, PolicyStep, Project, Route, Team},
};
use watchkeep_scope::Owner;

/// The whole tree.
///
/// # Errors
/// [`RenderError::Spec`]: a stored object does not have the shape of its kind.
pub fn tree(state: &DeclaredState) -> Result<Branch, RenderError> {
    let settings = settings(state)?.alertmanager.clone();
    let is_usable = |name: &String| may_notify(state, &Owner::Shared, name);
    let builder = Builder { state, default: settings.default_receiver.filter(is_usable) };
    let mut children = builder.routes_and_policies()?;
    children.extend(builder.teams()?);
    Ok(Branch {
        source: Source::Default,
        receiver: builder.default,
        timing: Timing {
            group_by: Some(settings.group_by),
            group_wait: Some(settings.group_wait),
            group_interval: Some(settings.group_interval),
            repeat_interval: Some(settings.repeat_interval),
        },
        children,
        ..Branch::default()
    })
}

/// Whether the receiver exists, and objects of `owner` may use it.
fn may_notify(state: &DeclaredState, owner: &Owner, receiver: &str) -> bool {
    state.get(Kind::Receiver, receiver).is_some() && owner.may_use(state, Kind::Receiver, receiver)
}

struct Builder<'a> {
    state: &'a DeclaredState,
    default: Option<String>,
}

impl Builder<'_> {
    fn routes_and_policies(&self) -> Result<Vec<Branch>, RenderError> {
        let mut branches = Vec::new();
        for resource in self.state.of(Kind::Route) {
            let route: Route = spec(resource).cloned()?;
            let owner = self.owner(resource);
            if may_notify(self.state, &owner, &route.receiver) {
                let place = (route.order, resource.name.clone(), resource.kind);
                branches.push((place, self.route(resource, &owner, route)));
            }
        }
        for resource in self.state.of(Kind::Policy) {
            let policy: Policy = spec(resource).cloned()?;
            let place = (policy.order, resource.name.clone(), resource.kind);
            branches.push((place, self.policy(resource, &self.owner(resource), policy)));
        }
        branches.sort_by(|left, right| left.0.cmp(&right.0));
        Ok(branches.into_iter().map(|(_, branch)| branch).collect())
    }

    fn owner(&self, resource: &Resource) -> Owner {
        Owner::of(resource.kind, resource.name.as_str(), &resource.spec, self.state)
    }

    fn route(&self, resource: &Resource, owner: &Owner, route: Route) -> Branch {
        let project = route.project.map(|project| format!("project=\"{project}\""));
        Branch {
            source: Source::Route { name: resource.name.clone(), title: route.title },
            receiver: Some(route.receiver),
            steps: Vec::new(),
            matchers: project.into_iter().chain(route.matchers).collect(),
            continue_: route.continue_,
            timing: Timing {
                group_by: route.group_by,
                group_wait: route.group_wait,
                group_interval: route.group_interval,
                repeat_interval: route.repeat_interval,
            },
            active_time_intervals: self.usable_intervals(owner, &route.active_time_intervals),
            mute_time_intervals: self.usable_intervals(owner, &route.mute_time_intervals),
            children: Vec::new(),
        }
    }

    /// A policy's time intervals apply to all its lines. Alertmanager does not inherit them, so each line gets a copy.
    fn policy(&self, resource: &Resource, owner: &Owner, policy: Policy) -> Branch {
        let active = self.usable_intervals(owner, &policy.active_time_intervals);
        let mute = self.usable_intervals(owner, &policy.mute_time_intervals);
        let scope = self.scope(&policy).map(|matcher| matcher.to_string());
        let lines = policy.lines.into_iter().enumerate();
        let lines = lines.filter(|(_, line)| may_notify(self.state, owner, &line.receiver));
        let children = lines
            .map(|(number, line)| {
                let mut branch = self.line(&resource.name, owner, number, line);
                if branch.active_time_intervals.is_empty() {
                    branch.active_time_intervals.clone_from(&active);
                }
                for name in &mute {
                    if !branch.mute_time_intervals.contains(name) {
                        branch.mute_time_intervals.push(name.clone());
                    }
                }
                branch
            })
            .collect();
        let own = Some(policy.receiver).filter(|name| may_notify(self.state, owner, name));
        Branch {
            source: Source::Policy { name: resource.name.clone(), title: policy.title },
            receiver: own.or_else(|| self.default.clone()),
            steps: Vec::new(),
            matchers: scope.into_iter().chain(policy.matchers).collect(),
            continue_: policy.continue_,
            timing: Timing {
                group_by: policy.group_by,
                group_wait: policy.group_wait,
                group_interval: policy.group_interval,
                repeat_interval: policy.repeat_interval,
            },
            active_time_intervals: active,
            mute_time_intervals: mute,
            children,
        }
    }

    fn line(&self, policy: &Name, owner: &Owner, number: usize, line: PolicyLine) -> Branch {
        let severities: Vec<&str> = line.severities.iter().map(String::as_str).collect();
        let severity =
            (!severities.is_empty()).then(|| Matcher::any_of("severity", &severities).to_string());
        let is_usable = |step: &PolicyStep| {
            let (kind, name) = step.names();
            self.state.get(kind, name).is_some() && owner.may_use(self.state, kind, name)
        };
        let steps = line.steps.into_iter().filter(is_usable).collect();
        Branch {
            source: Source::Line { policy: policy.clone(), number, title: line.title },
            receiver: Some(line.receiver),
            steps,
            matchers: severity.into_iter().chain(line.matchers).collect(),
            continue_: line.continue_,
            timing: Timing {
                group_by: line.group_by,
                group_wait: line.group_wait,
                group_interval: line.group_interval,
                repeat_interval: line.repeat_interval,
            },
            active_time_intervals: self.usable_intervals(owner, &line.active_time_intervals),
            mute_time_intervals: self.usable_intervals(owner, &line.mute_time_intervals),
            children: Vec::new(),
        }
    }

    /// An alert may match either a project or a department, but a branch can only express alternatives of one label. So
    /// if a policy names both, each department is replaced by its projects.
    fn scope(&self, policy: &Policy) -> Option<Matcher> {
        let departments: Vec<&str> = policy.departments.iter().map(String::as_str).collect();
        match (policy.projects.is_empty(), departments.is_empty()) {
            (true, true) => None,
            (true, false) => Some(Matcher::any_of("department", &departments)),
            (false, _) => {
                let mut projects: BTreeSet<&str> =
                    policy.projects.iter().map(String::as_str).collect();
                projects.extend(self.state.of(Kind::Project).filter_map(|project| {
                    let of = project.spec.get("department").and_then(|value| value.as_str())?;
                    departments.contains(&of).then_some(project.name.as_str())
                }));
                Some(Matcher::any_of("project", &projects.into_iter().collect::<Vec<_>>()))
            }
        }
    }

    fn teams(&self) -> Result<Vec<Branch>, RenderError> {
        let mut branches = Vec::new();
        for resource in self.state.of(Kind::Project).filter(|it| it.spec["team"].is_string()) {
            let project: &Project = spec(resource)?;
            let team = project.team.as_ref().and_then(|name| self.state.get(Kind::Team, name));
            let Some(team) = team else { continue };
            let Team { title, receiver, .. } = spec(team).cloned()?;
            let is_usable = |name: &String| may_notify(self.state, &Owner::Shared, name);
            let Some(receiver) = receiver.filter(is_usable) else { continue };
            let name = team.name.clone();
            let project = resource.name.clone();
            branches.push(Branch {
                matchers: vec![format!("project=\"{project}\"")],
                source: Source::Team { name, title, project },
                receiver: Some(receiver),
                ..Branch::default()
            });
        }
        Ok(branches)
    }

    /// Those of `names` that exist and may be used.
    fn usable_intervals(&self, owner: &Owner, names: &[String]) -> Vec<String> {
        let kind = Kind::TimeInterval;
        let is_usable = |name: &&String| {
            self.state.get(kind, name).is_some() && owner.may_use(self.state, kind, name)
        };
        names.iter().filter(is_usable).cloned().collect()
    }
}
