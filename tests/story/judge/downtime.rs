//! When Watchkeep, or a source of its data, was not all there.

use super::{Tolerances, reader::Reader};
use crate::{
    Action, Event, Kind, Ms,
    spans::{NEVER, Period, Spans},
};
use std::ops::Range;

impl Reader<'_> {
    /// When a part of Watchkeep was stopped, each with the action that stopped it.
    pub(super) fn stops(self) -> impl Iterator<Item = (Action, Period)> {
        let stop = move |(index, event): (usize, &Event)| {
            let starts: &[Action] = match event.action {
                Action::StopAgent(agent) => &[Action::StartAgent(agent)],
                Action::StopNode(node) => &[Action::StartNode(node)],
                Action::StopCluster => &[Action::StartCluster, Action::RestoreBackup],
                Action::LoseQuorum => &[Action::RegainQuorum],
                _ => return None,
            };
            let end = match self.story.events[index..].iter().find(|it| starts.contains(&it.action))
            {
                Some(it) if it.action == Action::RestoreBackup => {
                    (it.at, it.done + self.tolerances.restore)
                }
                Some(it) => self.time(it),
                None => (NEVER, NEVER),
            };
            Some((event.action, Period { start: self.time(event), end }))
        };
        self.story.events.iter().enumerate().filter_map(stop)
    }

    /// When the cluster may have been unable to see the monitor. A flood, damage or one wrong clock is no such time,
    /// whatever the status says. That demands more than "while it says healthy, an outage is notified".
    pub(super) fn blind(self, monitor: usize) -> Spans {
        let Tolerances { cluster_start, agent_start, failover, .. } = *self.tolerances;
        let kind = self.story.monitors[monitor].kind;
        let refill = self.tolerances.refill(kind);
        let stops = self.stops().filter_map(|(action, it)| match action {
            Action::StopCluster | Action::LoseQuorum => Some(it.start.0..it.end.1 + cluster_start),
            Action::StopAgent(agent) if kind == (Kind::Check { agent }) => {
                Some(it.start.0..it.end.1 + agent_start)
            }
            Action::StopNode(_) if refill > 0 => Some(it.end.0..it.end.1 + failover),
            _ => None,
        });
        let source = self.between(Action::StopSource(monitor), Action::StartSource(monitor));
        let source = source.iter().map(|it| it.start.0..it.end.1 + agent_start);
        stops.chain(source).map(|it| it.start..it.end + refill).collect()
    }

    /// Failovers, and the reloads of Alertmanager that follow the edit of a route.
    pub(super) fn paused(self) -> Spans {
        let pause = |it: &Event| match it.action {
            Action::StopNode(_) | Action::StartNode(_) | Action::StepClock(_) => {
                Some(it.at..it.done + self.tolerances.failover)
            }
            Action::Reroute(_) | Action::RouteBack(_) => Some(it.at..self.time(it).1),
            _ => None,
        };
        self.story.events.iter().filter_map(pause).collect()
    }

    pub(super) fn alone(self) -> Vec<Period> {
        self.between(Action::LoseQuorum, Action::RegainQuorum)
    }

    /// From each loss of quorum until the hand-over has had its effects.
    pub(super) fn unsettled(self) -> Spans {
        let Tolerances { cluster_start, resolve, .. } = *self.tolerances;
        self.alone().iter().map(|it| it.start.0..it.end.1 + cluster_start + resolve).collect()
    }

    /// From each backup to the beginning of its restore.
    pub(super) fn forgotten(self) -> Vec<Range<Ms>> {
        let since_backup = |(restore, _)| {
            let (backup, _) = self.times(Action::BackUp).take_while(|it| it.0 <= restore).last()?;
            Some(backup..restore)
        };
        self.times(Action::RestoreBackup).filter_map(since_backup).collect()
    }
}
