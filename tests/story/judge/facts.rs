//! What the story says about one alert: when its cause existed, and what may have kept it from being notified.

use super::{RuleTimes, Tolerances, reader::Reader};
use crate::{
    Action, EndReason, Event, Kind, Monitor, Ms, Subject, Suppression,
    spans::{NEVER, Period, Spans, overlaps},
};
use std::ops::Range;

pub(super) struct Facts {
    pub(super) monitor: Monitor,
    /// How much longer than usual a start may wait for its group.
    pub(super) grouping: Ms,
    pub(super) rule: RuleTimes,
    /// When the rule's condition held, in order.
    pub(super) outages: Vec<Period>,
    /// The same, with those joined between which no recovery need have been noticed.
    pub(super) episodes: Vec<Range<Ms>>,
    /// When the cluster may have been unable to see the monitor.
    pub(super) blind: Spans,
    /// When a maintenance, silence or dependency may have held the alert back.
    pub(super) muted: Spans,
    /// Its own maintenances and silences.
    pub(super) suppressions: Vec<Period>,
    /// From each acknowledgement to the end of its episode, or to a restore.
    pub(super) acknowledged: Spans,
    /// What could end it, and when (earliest, latest).
    pub(super) endings: Vec<(EndReason, (Ms, Ms))>,
    /// When a failover may have delayed everything.
    pub(super) paused: Spans,
    /// When a node went on without quorum.
    pub(super) alone: Vec<Period>,
    /// The same, with the hand-over.
    pub(super) unsettled: Spans,
    /// From each backup to its restore.
    pub(super) forgotten: Vec<Range<Ms>>,
}

impl Facts {
    /// When the cluster that runs at `at` began: at 0, or with a restore.
    pub(super) fn origin(&self, at: Ms) -> Ms {
        self.forgotten.iter().rfind(|it| it.end <= at).map_or(0, |it| it.end)
    }

    /// When `need` has passed after `from` in one stretch between `obstacles`, not counting failovers.
    pub(super) fn due(&self, from: Ms, need: Ms, obstacles: &Spans) -> Ms {
        obstacles.gaps(from..NEVER).find_map(|it| self.due_within(it, need)).unwrap_or(NEVER)
    }

    /// When `need` has passed in `stretch`, not counting failovers.
    pub(super) fn due_within(&self, stretch: Range<Ms>, mut need: Ms) -> Option<Ms> {
        for part in self.paused.gaps(stretch) {
            if part.start + need <= part.end {
                return Some(part.start + need);
            }
            need -= part.end - part.start;
        }
        None
    }
}

impl Reader<'_> {
    /// `None` for what the story does not have.
    pub(super) fn facts(self, subject: &Subject) -> Option<Facts> {
        let monitor = subject.monitor()?;
        let own = *self.story.monitors.get(monitor)?;
        let (rule, outages, inhibited) = match *subject {
            Subject::Monitor { revision, .. } => (
                self.tolerances.rule(own.kind),
                self.outages(monitor, revision),
                self.inhibited(monitor),
            ),
            _ => (self.tolerances.dependency, self.parent_outages(monitor), Spans::default()),
        };
        let blind = self.blind(monitor);
        let suppressions = self.suppressions(monitor);
        let suppressed: Spans = suppressions.iter().map(|it| it.possible()).collect();
        // Dependencies reload Alertmanager at many events, and a reload begins the group interval again.
        let intervals = if self.story.has_dependencies() { 2 } else { 1 };
        let mut facts = Facts {
            monitor: own,
            grouping: if own.is_slow { intervals * self.tolerances.slow } else { 0 },
            rule,
            outages,
            episodes: Vec::new(),
            muted: suppressed.union(&inhibited),
            blind,
            suppressions,
            acknowledged: Spans::default(),
            endings: self.endings(subject),
            paused: self.paused(),
            alone: self.alone(),
            unsettled: self.unsettled(),
            forgotten: self.forgotten(),
        };
        facts.episodes = self.episodes(&facts);
        facts.acknowledged = self.acknowledged(monitor, &facts.episodes);
        Some(facts)
    }

    /// Every alert that the story can raise.
    pub(super) fn subjects(self) -> Vec<Subject> {
        let of_monitor = |monitor| {
            let relabelled = self.times(Action::Relabel(monitor)).count();
            let own = (0..=relabelled).map(move |revision| Subject::Monitor { monitor, revision });
            let is_parent = !self.has_children(monitor).is_empty();
            own.chain(is_parent.then_some(Subject::Dependency { parent: monitor }))
        };
        (0..self.story.monitors.len()).flat_map(of_monitor).collect()
    }

    fn failing(self, monitor: usize) -> Vec<Period> {
        self.between(Action::Fail(monitor), Action::Recover(monitor))
    }

    fn outages(self, monitor: usize, revision: usize) -> Vec<Period> {
        let mut relabelled =
            [(0, 0)].into_iter().chain(self.times(Action::Relabel(monitor))).skip(revision);
        let Some(start) = relabelled.next() else { return Vec::new() };
        let conditions = [
            vec![Period { start, end: relabelled.next().unwrap_or((NEVER, NEVER)) }],
            self.outside(Action::Remove(monitor), Action::Restore(monitor)),
            self.outside(Action::SetThreshold(monitor), Action::RemoveThreshold(monitor)),
        ];
        conditions.iter().fold(self.held_over(monitor), |all, next| overlaps(&all, next))
    }

    /// Its failures. That of a job may last until after a restart of the cluster that comes close to it.
    fn held_over(self, monitor: usize) -> Vec<Period> {
        let mut failing = self.failing(monitor);
        let Tolerances { job, notice, failover, .. } = *self.tolerances;
        if self.story.monitors[monitor].kind == Kind::Job && job.hold > 0 {
            for blind in self.blind(monitor).iter() {
                let near = blind.start.saturating_sub(job.hold + failover)..blind.end;
                for period in failing.iter_mut().filter(|it| near.contains(&it.start.0)) {
                    period.end.1 = period.end.1.max(blind.end + notice);
                }
            }
        }
        failing
    }

    fn has_children(self, monitor: usize) -> Vec<Period> {
        self.periods(0, |action| match action {
            Action::AddDependency { parent, .. } if parent == monitor => 1,
            Action::RemoveDependency { parent, .. } if parent == monitor => -1,
            _ => 0,
        })
    }

    fn parent_outages(self, parent: usize) -> Vec<Period> {
        overlaps(&self.failing(parent), &self.has_children(parent))
    }

    fn suppressions(self, monitor: usize) -> Vec<Period> {
        [Suppression::Maintenance, Suppression::Silence]
            .into_iter()
            .flat_map(|by| {
                self.between(Action::Suppress(monitor, by), Action::Unsuppress(monitor, by))
            })
            .collect()
    }

    /// When the alert of a dependency may have replaced the monitor's own.
    fn inhibited(self, monitor: usize) -> Spans {
        let mut parents: Vec<usize> = (self.story.events.iter())
            .filter_map(|event| match event.action {
                Action::AddDependency { child, parent } if child == monitor => Some(parent),
                _ => None,
            })
            .collect();
        parents.sort_unstable();
        parents.dedup();
        let mut inhibited: Vec<Range<Ms>> =
            self.parent_fires(monitor).into_iter().map(Period::possible).collect();
        for parent in parents {
            let child = monitor;
            let behind = self.between(
                Action::AddDependency { child, parent },
                Action::RemoveDependency { child, parent },
            );
            // What one project suppresses must not mute another.
            let is_foreign =
                self.story.monitors[parent].project != self.story.monitors[child].project;
            let muted = self.suppressions(parent).into_iter().filter(|_| is_foreign);
            let muted: Spans = muted.map(Period::certain).collect();
            for period in overlaps(&self.parent_fires(parent), &behind) {
                inhibited.extend(muted.gaps(period.possible()));
            }
        }
        inhibited.into_iter().collect()
    }

    /// When the alert of a dependency may have fired.
    fn parent_fires(self, parent: usize) -> Vec<Period> {
        let Tolerances { dependency, resolve, notice, .. } = *self.tolerances;
        let blind = self.blind(parent);
        let possible = self.parent_outages(parent).into_iter().map(|it| {
            let seen = blind.gaps(it.end.1..NEVER).find(|gap| gap.end - gap.start >= notice);
            it.start.0..seen.map_or(NEVER, |gap| gap.start + dependency.hold + resolve)
        });
        let possible: Spans = possible.collect();
        let fires = |it: Range<Ms>| Period {
            start: (it.start + dependency.delay, NEVER),
            end: (0, it.end),
        };
        possible.iter().map(fires).collect()
    }

    fn episodes(self, facts: &Facts) -> Vec<Range<Ms>> {
        let need = facts.rule.hold + self.tolerances.notice;
        let mut episodes: Vec<Range<Ms>> = Vec::new();
        for outage in facts.outages.iter().map(|it| it.possible()) {
            match episodes.last_mut() {
                Some(last) if outage.start < facts.due(last.end, need, &facts.blind) => {
                    last.end = last.end.max(outage.end);
                }
                _ => episodes.push(outage),
            }
        }
        episodes
    }

    fn acknowledged(self, monitor: usize, episodes: &[Range<Ms>]) -> Spans {
        let events =
            self.story.events.iter().filter(|it| it.action == Action::Acknowledge(monitor));
        events
            .flat_map(|event| {
                let begun = episodes.iter().filter(|it| it.start <= event.done);
                let restore = self.times(Action::RestoreBackup).find(|it| it.0 > event.at);
                let void = restore.map_or(NEVER, |it| it.0);
                begun.map(move |episode| event.at..episode.end.min(void))
            })
            .collect()
    }

    fn endings(self, subject: &Subject) -> Vec<(EndReason, (Ms, Ms))> {
        let is_own = matches!(subject, Subject::Monitor { .. });
        let is_it = |monitor| Some(monitor) == subject.monitor();
        let reasons = |action| match action {
            Action::Recover(it) if is_it(it) => &[EndReason::Recovered][..],
            Action::Relabel(it) if is_it(it) => &[EndReason::Replaced],
            Action::Remove(it) if is_it(it) => &[EndReason::Removed],
            Action::SetThreshold(it) | Action::EditRule(it) if is_it(it) => &[EndReason::Changed],
            Action::RemoveDependency { parent, .. } if !is_own && is_it(parent) => {
                &[EndReason::Removed, EndReason::Changed]
            }
            _ => &[],
        };
        let time = move |event: &Event| match (event.action, self.time(event)) {
            (Action::EditRule(_), (earliest, latest)) => (earliest, latest + self.tolerances.edit),
            (_, time) => time,
        };
        (self.story.events.iter())
            .flat_map(|event| reasons(event.action).iter().map(move |it| (*it, time(event))))
            .collect()
    }
}
