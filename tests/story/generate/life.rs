//! What happens to one monitor.

use super::{Feature, Writer};
use crate::{Action, Kind, Monitor, Ms, Project, Shape, Suppression};
use std::ops::Range;

impl Writer<'_> {
    pub(super) fn life(&mut self, monitor: usize) {
        let start = self.long_suppression(monitor).unwrap_or(0);
        let outages = self.outages(monitor, start);
        let kind = self.story.monitors[monitor].kind;
        let is_parent = self.is_parent(monitor);
        let has_rule = self.has_rule(monitor);
        let applies = |feature: &Feature| match feature {
            Feature::Silences => true,
            Feature::Acknowledgements => !is_parent,
            Feature::SourceOutages => has_rule && kind != Kind::Rule(Shape::WantedDown),
            Feature::RuleEdits => has_rule && kind != Kind::Rule(Shape::SharedName),
            _ if has_rule => false,
            Feature::Maintenances => true,
            Feature::Dependencies | Feature::Thresholds => !is_parent,
            Feature::Labels => !is_parent && kind == Kind::Site,
            // A job that is declared again has no reports.
            Feature::Removals => !is_parent && kind != Kind::Job,
            _ => false,
        };
        let features: Vec<Feature> =
            self.options.features.iter().copied().filter(applies).collect();
        for feature in features {
            let percent = match feature {
                Feature::SourceOutages => 70,
                _ if is_parent => 50,
                _ => 22,
            };
            if self.rng.chance(percent) {
                self.disturb(monitor, feature, &outages);
            }
        }
    }

    fn has_rule(&self, monitor: usize) -> bool {
        matches!(self.story.monitors[monitor].kind, Kind::Rule(_))
    }

    /// Returns when the monitor goes on with an ordinary life.
    fn long_suppression(&mut self, monitor: usize) -> Option<Ms> {
        let length = self.options.long_suppression.filter(|_| self.rng.chance(30))?;
        let by = if self.rng.chance(50) && !self.has_rule(monitor) {
            Suppression::Maintenance
        } else {
            Suppression::Silence
        };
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
            Monitor { escalates: true, .. } | Monitor { is_slow: true, .. } => (2, 1),
            _ => (1, 1),
        };
        let mut outages = Vec::new();
        let mut at = start + self.duration(1..150);
        while at + self.options.period / 2 < self.options.length {
            if self.story.monitors[monitor].is_slow {
                // A short outage first, so that the long one is a relapse within the group interval.
                self.push(at, Action::Fail(monitor));
                at += self.duration(30..50);
                self.push(at, Action::Recover(monitor));
                at += self.duration(40..50);
            }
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
            let child = monitor;
            let parent = self.rng.index(Project::ALL.len());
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
                Feature::SourceOutages => {
                    (Action::StopSource(monitor), Some(Action::StartSource(monitor)))
                }
                Feature::RuleEdits => (Action::EditRule(monitor), None),
                Feature::Labels => (Action::Relabel(monitor), None),
                _ => (Action::Acknowledge(monitor), None),
            };
            self.push(at, begin);
            if let Some(end) = end {
                let is_long = feature == Feature::Dependencies || self.is_parent(monitor);
                free = at
                    + match feature {
                        Feature::SourceOutages => self.duration(20..80),
                        _ if is_long => self.phase() * 4,
                        _ => self.phase(),
                    };
                self.push(free, end);
            }
        }
    }
}
