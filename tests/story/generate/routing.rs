//! What happens to channels, receivers and routes.

use super::{Feature, Writer};
use crate::{Action, Project, spans::Spans};

impl Writer<'_> {
    /// The channel that fails keeps its alerts: without a new message, its retries could be minutes away.
    pub(super) fn disturb_routing(&mut self) {
        let first = self.rng.index(Project::ALL.len());
        let failing = Project::ALL[first];
        let edited = Project::ALL[1 - first];
        if self.has(Feature::ChannelFailures) {
            self.break_channel(failing);
        }
        if self.has(Feature::ReceiverEdits) {
            self.edit(Action::SwapChannel(edited), Action::SwapBack(edited));
        }
        if self.has(Feature::RouteEdits) {
            self.edit(Action::Reroute(edited), Action::RouteBack(edited));
        }
    }

    /// Well before the next restart, since a new leader waits for each retry's time.
    fn break_channel(&mut self, project: Project) {
        let restarts: Spans = self.restarts.iter().cloned().collect();
        let mut free = 0;
        for calm in restarts.gaps(0..self.options.length) {
            let at = calm.start + self.duration(20..50);
            let end = at + self.duration(40..80);
            if at >= free && end + self.options.period / 2 <= calm.end {
                self.push(at, Action::BreakChannel(project));
                self.push(end, Action::MendChannel(project));
                free = end + self.duration(400..600);
            }
        }
    }

    fn edit(&mut self, change: Action, undo: Action) {
        let mut at = self.duration(50..400);
        while at + self.options.period < self.options.length {
            let end = at + self.duration(200..300);
            self.push(at, change);
            self.push(end, undo);
            at = end + self.duration(400..800);
        }
    }
}
