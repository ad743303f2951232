//! Writes a story from a seed. Each monitor has a life of its own; restarts hit all of them at once.

use crate::{Action, Event, Kind, Monitor, Ms, Project, Rng, Story, Suppression};
use std::ops::Range;

const NODES: usize = 3;

/// What a story may have besides sites that fail and recover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    Checks,
    Jobs,
    Maintenances,
    Silences,
    Dependencies,
    Thresholds,
    Acknowledgements,
    Steps,
    Labels,
    Removals,
    AgentRestarts,
    NodeRestarts,
    ClusterRestarts,
}

impl Feature {
    pub const ALL: [Self; 13] = [
        Self::Checks,
        Self::Jobs,
        Self::Maintenances,
        Self::Silences,
        Self::Dependencies,
        Self::Thresholds,
        Self::Acknowledgements,
        Self::Steps,
        Self::Labels,
        Self::Removals,
        Self::AgentRestarts,
        Self::NodeRestarts,
        Self::ClusterRestarts,
    ];
}

#[derive(Debug, Clone)]
pub struct Options {
    /// By then every monitor has recovered, nothing is suppressed, and everything runs.
    pub length: Ms,
    pub monitors: usize,
    pub agents: usize,
    /// Most outages and suppressions last one to two times this; some are much shorter. It should be longer than
    /// the judge's tolerances, or little is demanded. At least 100.
    pub period: Ms,
    /// Some monitors are repaired under a suppression that goes on for so long, and fail again after it.
    pub long_suppression: Option<Ms>,
    pub features: Vec<Feature>,
}

/// The same seed and options give the same story.
#[must_use]
pub fn generate(seed: u64, options: &Options) -> Story {
    let mut writer =
        Writer { rng: Rng::new(seed), options, story: Story::default(), restarts: Vec::new() };
    writer.story.monitors = (0..options.monitors).map(|index| writer.monitor(index)).collect();
    writer.restart_nodes();
    writer.restart_agents();
    for monitor in 0..options.monitors {
        writer.life(monitor);
    }
    writer.finish()
}

struct Writer<'a> {
    rng: Rng,
    options: &'a Options,
    story: Story,
    /// When a node or the cluster is stopped.
    restarts: Vec<Range<Ms>>,
}

impl Writer<'_> {
    fn has(&self, feature: Feature) -> bool {
        self.options.features.contains(&feature)
    }

    /// A duration, in percent of the period.
    fn duration(&mut self, percent: Range<u64>) -> Ms {
        let period = self.options.period;
        self.rng.within(period * percent.start / 100..period * percent.end / 100)
    }

    fn phase(&mut self) -> Ms {
        if self.rng.chance(15) { self.duration(5..50) } else { self.duration(100..200) }
    }

    fn push(&mut self, at: Ms, action: Action) {
        self.story.events.push(Event::new(at.min(self.options.length), action));
    }

    fn is_parent(&self, monitor: usize) -> bool {
        self.has(Feature::Dependencies) && monitor < Project::ALL.len()
    }

    fn monitor(&mut self, index: usize) -> Monitor {
        let kind = match index / 2 % 4 {
            1 if self.has(Feature::Checks) && self.options.agents > 0 => {
                Kind::Check { agent: self.rng.index(self.options.agents) }
            }
            3 if self.has(Feature::Jobs) => Kind::Job,
            _ => Kind::Site,
        };
        let escalates = self.has(Feature::Steps) && self.rng.chance(35);
        Monitor { kind, project: Project::ALL[index % 2], escalates }
    }

    /// One restart at a time, so that the cluster has a quorum unless all of it is stopped.
    fn restart_nodes(&mut self) {
        let (nodes, cluster) =
            (self.has(Feature::NodeRestarts), self.has(Feature::ClusterRestarts));
        let mut at = self.duration(100..200);
        while (nodes || cluster) && at + self.options.period < self.options.length {
            let node = self.rng.index(NODES);
            let (stop, start, down, rest) = if cluster && (!nodes || self.rng.chance(35)) {
                (Action::StopCluster, Action::StartCluster, 5..30, 300..500)
            } else {
                (Action::StopNode(node), Action::StartNode(node), 10..100, 100..300)
            };
            let end = at + self.duration(down);
            self.push(at, stop);
            self.push(end, start);
            self.restarts.push(at..end);
            at = end + self.duration(rest);
        }
    }

    fn restart_agents(&mut self) {
        if !self.has(Feature::AgentRestarts) {
            return;
        }
        for agent in 0..self.options.agents {
            let mut at = self.duration(100..300);
            while at < self.options.length {
                let end = at + self.duration(10..100);
                self.push(at, Action::StopAgent(agent));
                self.push(end, Action::StartAgent(agent));
                at = end + self.duration(300..600);
            }
        }
    }

    fn life(&mut self, monitor: usize) {
        let start = self.long_suppression(monitor).unwrap_or(0);
        let outages = self.outages(monitor, start);
        let kind = self.story.monitors[monitor].kind;
        let is_parent = self.is_parent(monitor);
        let applies = |feature: &Feature| match feature {
            Feature::Maintenances | Feature::Silences => true,
            Feature::Dependencies | Feature::Thresholds | Feature::Acknowledgements => !is_parent,
            Feature::Labels => !is_parent && kind == Kind::Site,
            // A job that is declared again has no reports.
            Feature::Removals => !is_parent && kind != Kind::Job,
            _ => false,
        };
        let features: Vec<Feature> =
            self.options.features.iter().copied().filter(applies).collect();
        for feature in features {
            if self.rng.chance(if is_parent { 50 } else { 22 }) {
                self.disturb(monitor, feature, &outages);
            }
        }
    }

    /// Returns when the monitor goes on with an ordinary life.
    fn long_suppression(&mut self, monitor: usize) -> Option<Ms> {
        let length = self.options.long_suppression.filter(|_| self.rng.chance(30))?;
        let by = if self.rng.chance(50) { Suppression::Maintenance } else { Suppression::Silence };
        let fails = self.duration(0..100);
        let suppressed = fails + self.duration(150..200);
        let recovers = suppressed + self.duration(30..100);
        self.push(fails, Action::Fail(monitor));
        if self.has(Feature::Acknowledgements) && self.rng.chance(30) {
            self.push(suppressed, Action::Acknowledge(monitor));
        }
        self.push(suppressed, Action::Suppress(monitor, by));
        self.push(recovers, Action::Recover(monitor));
        self.push(recovers + length, Action::Unsuppress(monitor, by));
        Some(recovers + length)
    }

    fn outages(&mut self, monitor: usize, start: Ms) -> Vec<Range<Ms>> {
        // A parent's alert waits longer and outlasts the outage, and meanwhile little is demanded of those behind it.
        let (down, up) = match self.story.monitors[monitor] {
            _ if self.is_parent(monitor) => (3, 6),
            Monitor { escalates: true, .. } => (2, 1),
            _ => (1, 1),
        };
        let mut outages = Vec::new();
        let mut at = start + self.duration(1..150);
        while at + self.options.period / 2 < self.options.length {
            let end = at + self.phase() * down;
            let end = self.near_restart(at, end);
            self.push(at, Action::Fail(monitor));
            self.push(end, Action::Recover(monitor));
            outages.push(at..end);
            at = end + self.phase() * up;
            at = self.near_restart(end, at);
        }
        outages
    }

    /// Often moves a time that is close to a restart into it, where the races are. It stays later than `after`.
    fn near_restart(&mut self, after: Ms, at: Ms) -> Ms {
        let is_near =
            |it: &&Range<Ms>| it.start > after && it.start.abs_diff(at) < self.options.period / 2;
        match self.restarts.iter().find(is_near).cloned() {
            Some(restart) if self.rng.chance(50) => self.rng.within(restart),
            _ => at,
        }
    }

    /// Users act when something is down, so most of this begins in an outage.
    fn disturb(&mut self, monitor: usize, feature: Feature, outages: &[Range<Ms>]) {
        let mut free = 0;
        for outage in outages {
            let at = self.rng.within(outage.start..outage.end + self.options.period / 4);
            if at <= free || at >= self.options.length || self.rng.chance(30) {
                continue;
            }
            let suppress =
                |by| (Action::Suppress(monitor, by), Some(Action::Unsuppress(monitor, by)));
            let (child, parent) = (monitor, self.rng.index(Project::ALL.len()));
            let (begin, end) = match feature {
                Feature::Maintenances => suppress(Suppression::Maintenance),
                Feature::Silences => suppress(Suppression::Silence),
                Feature::Dependencies => (
                    Action::AddDependency { child, parent },
                    Some(Action::RemoveDependency { child, parent }),
                ),
                Feature::Thresholds => {
                    (Action::SetThreshold(monitor), Some(Action::RemoveThreshold(monitor)))
                }
                Feature::Removals => (Action::Remove(monitor), Some(Action::Restore(monitor))),
                Feature::Labels => (Action::Relabel(monitor), None),
                _ => (Action::Acknowledge(monitor), None),
            };
            self.push(at, begin);
            if let Some(end) = end {
                let is_long = feature == Feature::Dependencies || self.is_parent(monitor);
                free = at + self.phase() * if is_long { 4 } else { 1 };
                self.push(free, end);
            }
        }
    }

    /// Sorts the events, and puts off requests until the cluster runs again.
    fn finish(mut self) -> Story {
        let mut planned = std::mem::take(&mut self.story.events);
        planned.sort_by_key(|event| event.at);
        let mut waiting: Option<Vec<Action>> = None;
        for event in planned {
            match &mut waiting {
                Some(waiting) if self.story.needs_cluster(event.action) => {
                    waiting.push(event.action)
                }
                _ => self.story.events.push(event),
            }
            if event.action == Action::StopCluster {
                waiting = Some(Vec::new());
            } else if event.action == Action::StartCluster {
                for action in waiting.take().unwrap_or_default() {
                    self.push(event.at, action);
                }
            }
        }
        self.story
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{collections::HashSet, mem::discriminant};

    fn options(features: &[Feature]) -> Options {
        Options {
            length: 1_800_000,
            monitors: 40,
            agents: 2,
            period: 40_000,
            long_suppression: None,
            features: features.to_vec(),
        }
    }

    #[test]
    fn a_seed_has_one_story() {
        let options = options(&Feature::ALL);
        assert_eq!(generate(1, &options), generate(1, &options));
        assert_ne!(generate(1, &options), generate(2, &options));
    }

    #[test]
    fn a_story_has_the_chosen_features_and_no_others() {
        let actions = |features| {
            let events = generate(1, &options(features)).events;
            events.iter().map(|it| discriminant(&it.action)).collect::<HashSet<_>>().len()
        };
        assert_eq!(actions(&[]), 2);
        assert_eq!(actions(&[Feature::Silences]), 4);
        assert_eq!(actions(&Feature::ALL), 18);
    }

    #[test]
    fn no_request_goes_to_a_stopped_cluster_and_whatever_begins_ends_in_time() {
        for seed in 0..100 {
            let options = Options { long_suppression: Some(1_000_000), ..options(&Feature::ALL) };
            let story = generate(seed, &options);
            assert!(story.events.is_sorted_by_key(|it| it.at) && story.end() <= options.length);
            let mut owed = Vec::new();
            for Event { action, .. } in story.events.iter().copied() {
                assert!(!(owed.contains(&Action::StartCluster) && story.needs_cluster(action)));
                let end = match action {
                    Action::Fail(it) => Action::Recover(it),
                    Action::Suppress(it, by) => Action::Unsuppress(it, by),
                    Action::AddDependency { child, parent } => {
                        Action::RemoveDependency { child, parent }
                    }
                    Action::SetThreshold(it) => Action::RemoveThreshold(it),
                    Action::Remove(it) => Action::Restore(it),
                    Action::StopAgent(it) => Action::StartAgent(it),
                    Action::StopNode(it) => Action::StartNode(it),
                    Action::StopCluster => Action::StartCluster,
                    Action::Acknowledge(_) | Action::Relabel(_) => continue,
                    end => {
                        owed.remove(owed.iter().position(|it| *it == end).unwrap());
                        continue;
                    }
                };
                assert!(!owed.contains(&end), "seed {seed}: {action:?} twice");
                owed.push(end);
            }
            assert_eq!(owed, [], "seed {seed}");
        }
    }
}
