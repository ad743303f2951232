//! Writes a story from a seed. Each monitor has a life of its own; restarts hit all of them at once.

mod cluster;
mod life;
mod options;
mod routing;
#[cfg(test)]
mod tests;

pub use options::{Feature, Options};

use crate::{Action, Event, Kind, Monitor, Ms, Project, Rng, Shape, Story};
use std::ops::Range;

/// The monitors of a project take them in turn. It takes two to share a name.
const SHAPES: [(Feature, Shape); 8] = [
    (Feature::SharedNames, Shape::SharedName),
    (Feature::SharedNames, Shape::SharedName),
    (Feature::RecordedSeries, Shape::Recorded),
    (Feature::FederatedSeries, Shape::Federated),
    (Feature::PushedSeries, Shape::Pushed),
    (Feature::QueryOffsets, Shape::Offset),
    (Feature::Aggregations, Shape::Aggregated),
    (Feature::WantedDown, Shape::WantedDown),
];

/// The same seed and options give the same story.
#[must_use]
pub fn generate(seed: u64, options: &Options) -> Story {
    let mut writer =
        Writer { rng: Rng::new(seed), options, story: Story::default(), restarts: Vec::new() };
    writer.story.monitors = (0..options.monitors).map(|index| writer.monitor(index)).collect();
    writer.restart_nodes();
    writer.restart_agents();
    writer.flood();
    writer.disturb_routing();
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
            2 => self.shape(index).map_or(Kind::Site, Kind::Rule),
            3 if self.has(Feature::Jobs) => Kind::Job,
            _ => Kind::Site,
        };
        let escalates = self.has(Feature::Steps) && self.rng.chance(35);
        let may_be_slow = kind == Kind::Site && !escalates && !self.is_parent(index);
        let is_slow = may_be_slow && self.has(Feature::LongGroupIntervals) && self.rng.chance(35);
        Monitor { kind, project: Project::ALL[index % 2], escalates, is_slow }
    }

    /// One in eight monitors has a rule of the first project, and the second project goes on where that one stops.
    fn shape(&self, index: usize) -> Option<Shape> {
        let turn = index / 8 + index % 2 * (self.options.monitors / 8);
        SHAPES
            .iter()
            .filter(|(feature, _)| self.has(*feature))
            .cycle()
            .nth(turn)
            .map(|(_, shape)| *shape)
    }

    /// Sorts the events, and puts off requests that the cluster could not take, or that a restore would undo.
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
            if matches!(event.action, Action::StopCluster | Action::LoseQuorum | Action::BackUp) {
                waiting.get_or_insert_default();
            } else if matches!(
                event.action,
                Action::StartCluster | Action::RegainQuorum | Action::RestoreBackup
            ) {
                for action in waiting.take().unwrap_or_default() {
                    self.push(event.at, action);
                }
            }
        }
        self.story
    }
}
