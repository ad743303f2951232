//! The simulated site on which a story runs. A story is a test scenario: a sequence of actions such as failing,
//! silencing or removing a monitor. This file tracks each monitor's state and keeps the declared objects in step.

use super::{DELAY, GROUP_INTERVAL, GROUP_WAIT, LONG_GROUP_INTERVAL, STEP};
use crate::testing::Shared;
use serde_json::{Value, json};
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_model::{Kind, fixture::Declared, label::Labels};
use watchkeep_story::{self as story, Action, Project, Receiver, Story, Suppression};

#[derive(Debug, Clone, Default)]
pub(super) struct MonitorState {
    pub(super) is_failing: bool,
    pub(super) is_removed: bool,
    pub(super) has_threshold: bool,
    pub(super) revision: usize,
    pub(super) suppressions: BTreeSet<Suppression>,
}

pub(super) struct World<'s> {
    pub(super) story: &'s Story,
    pub(super) monitors: Vec<MonitorState>,
    pub(super) stopped_agents: BTreeSet<usize>,
    swapped: BTreeSet<Project>,
    rerouted: BTreeSet<Project>,
    pub(super) shared: Arc<Shared>,
}

/// Name and `for` of each rule.
pub(super) const RULES: [(&str, u64); 3] =
    [("SiteDown", DELAY), ("CheckCritical", DELAY), ("JobFailed", 0)];

/// The monitor that an alert is about.
pub(super) fn monitor_of(labels: &Labels) -> usize {
    labels["instance"].trim_start_matches('m').parse().unwrap()
}

fn seconds(ms: u64) -> String {
    format!("{}s", ms / 1_000)
}

impl<'s> World<'s> {
    pub(super) fn new(story: &'s Story) -> Self {
        let mut declared = Declared::new();
        declared.members(3);
        let timing =
            json!({"group_wait": seconds(GROUP_WAIT), "group_interval": seconds(GROUP_INTERVAL)});
        declared.put(Kind::Settings, "default", json!({"alertmanager": timing}));
        for name in Receiver::all().map(Receiver::name) {
            declared.put(
                Kind::Channel,
                &name,
                json!({"type": "webhook", "url": "http://127.0.0.1:1/"}),
            );
            declared.put(Kind::Receiver, &name, json!({"channels": [name]}));
        }
        declared.put(
            Kind::RuleGroup,
            "g",
            json!({"rules": RULES.map(|(name, _)| json!({"alert": name, "expr": "ok == 0"}))}),
        );
        for project in Project::ALL.map(Project::name) {
            declared.put(Kind::Project, project, json!({}));
        }
        let monitors = vec![MonitorState::default(); story.monitors.len()];
        let world = Self {
            story,
            monitors,
            stopped_agents: BTreeSet::new(),
            swapped: BTreeSet::new(),
            rerouted: BTreeSet::new(),
            shared: Shared::new(declared),
        };
        (0..story.monitors.len()).for_each(|monitor| world.declare(monitor));
        world.declare_routing();
        world
    }

    /// Who gets the project's alerts that do not escalate.
    pub(super) fn receiver(&self, project: Project) -> Receiver {
        if self.rerouted.contains(&project) {
            Receiver::Deputy(project)
        } else {
            Receiver::Team(project)
        }
    }

    fn declare_routing(&self) {
        let mut declared = self.shared.declared.lock().unwrap();
        for project in Project::ALL {
            let team = Receiver::Team(project).name();
            let receiver = self.receiver(project).name();
            let channel = if self.swapped.contains(&project) {
                Receiver::SecondChannel(project)
            } else {
                Receiver::Team(project)
            };
            declared.put(Kind::Receiver, &team, json!({"channels": [channel.name()]}));
            let step =
                json!({"after": seconds(STEP), "receiver": Receiver::Escalation(project).name()});
            let lines = json!([
                {"matchers": ["escalates=\"true\""], "receiver": team, "steps": [step]},
                {"matchers": ["slow=\"true\""], "receiver": receiver, "group_by": ["instance"],
                    "group_interval": seconds(LONG_GROUP_INTERVAL)},
            ]);
            let policy =
                json!({"projects": [project.name()], "receiver": receiver, "lines": lines});
            declared.put(Kind::Policy, project.name(), policy);
        }
    }

    pub(super) fn rule(&self, monitor: usize) -> (&'static str, u64) {
        match self.story.monitors[monitor].kind {
            story::Kind::Site => RULES[0],
            story::Kind::Check { .. } => RULES[1],
            story::Kind::Job => RULES[2],
            story::Kind::Rule(shape) => unreachable!("{shape:?} is not modelled"),
        }
    }

    /// The labels of a monitor's alert.
    pub(super) fn labels(&self, monitor: usize, revision: usize) -> Labels {
        let story::Monitor { project, escalates, is_slow, .. } = self.story.monitors[monitor];
        let labels = json!({"alertname": self.rule(monitor).0, "instance": format!("m{monitor}"), "job": "story",
            "project": project.name(), "revision": revision.to_string(), "escalates": escalates.to_string(),
            "slow": is_slow.to_string()});
        serde_json::from_value(labels).unwrap()
    }

    pub(super) fn apply(&mut self, action: Action) {
        let Some(monitor) = action.monitor() else {
            match action {
                Action::StopAgent(agent) => self.stopped_agents.insert(agent),
                Action::StartAgent(agent) => self.stopped_agents.remove(&agent),
                Action::SwapChannel(project) => self.swapped.insert(project),
                Action::SwapBack(project) => self.swapped.remove(&project),
                Action::Reroute(project) => self.rerouted.insert(project),
                Action::RouteBack(project) => self.rerouted.remove(&project),
                other => unreachable!("{other:?}"),
            };
            if action.is_change() {
                self.declare_routing();
            }
            return;
        };
        let state = &mut self.monitors[monitor];
        match action {
            Action::Fail(_) | Action::Recover(_) => {
                return state.is_failing = action == Action::Fail(monitor);
            }
            Action::Suppress(_, by) => drop(state.suppressions.insert(by)),
            Action::Unsuppress(_, by) => drop(state.suppressions.remove(&by)),
            Action::SetThreshold(_) | Action::RemoveThreshold(_) => state.has_threshold ^= true,
            Action::Remove(_) | Action::Restore(_) => state.is_removed ^= true,
            Action::Relabel(_) => state.revision += 1,
            other => unreachable!("{other:?}"),
        }
        self.declare(monitor);
    }

    /// Declares or removes the monitor's target, threshold and silence to match its state. Every suppression is
    /// declared as a silence, including a maintenance window, which the product turns into a silence too.
    fn declare(&self, monitor: usize) {
        let state = &self.monitors[monitor];
        let name = format!("m{monitor}");
        let labels = self.labels(monitor, state.revision);
        let mut declared = self.shared.declared.lock().unwrap();
        let mut set = |kind, exists: bool, spec: Value| match exists {
            true => declared.put(kind, &name, spec),
            false => declared.remove(kind, &name),
        };
        let target_labels = json!({"revision": labels["revision"], "escalates": labels["escalates"],
            "slow": labels["slow"]});
        set(
            Kind::Target,
            !state.is_removed,
            json!({"job": "story", "project": labels["project"], "targets": [name], "labels": target_labels}),
        );
        let matcher = format!("instance=\"{name}\"");
        set(
            Kind::Threshold,
            state.has_threshold,
            json!({"alert": labels["alertname"], "matchers": [matcher], "never": true}),
        );
        let silence = json!({"matchers": [{"name": "instance", "value": name}], "comment": "story",
            "starts_at": "2020-01-01T00:00:00Z", "ends_at": "2040-01-01T00:00:00Z"});
        set(Kind::Silence, !state.suppressions.is_empty(), silence);
    }
}
