//! When a channel could not get an alert, or was not meant to.

use super::reader::Reader;
use crate::{
    Action, Message, Monitor, Receiver,
    spans::{Period, Spans},
};

impl Reader<'_> {
    /// When the monitor's alerts went elsewhere; `None` if they never go to this receiver.
    pub(super) fn unrouted(self, monitor: Monitor, receiver: Receiver) -> Option<Vec<Period>> {
        let Monitor { project, escalates, .. } = monitor;
        let swap = Action::SwapChannel(project);
        let swap_back = Action::SwapBack(project);
        let reroute = Action::Reroute(project);
        let route_back = Action::RouteBack(project);
        let rerouted = if escalates { Vec::new() } else { self.between(reroute, route_back) };
        match receiver {
            Receiver::Team(_) => Some([rerouted, self.between(swap, swap_back)].concat()),
            Receiver::SecondChannel(_) => Some([rerouted, self.outside(swap, swap_back)].concat()),
            Receiver::Deputy(_) => (!escalates).then(|| self.outside(reroute, route_back)),
            Receiver::Escalation(_) => escalates.then(Vec::new),
            Receiver::Admins => None,
        }
    }

    /// From each failure of the channel until its retries are due. The first message that gets through makes them
    /// due, if the same leader has seen the failure.
    pub(super) fn broken(self, receiver: Receiver, inbox: &[Message]) -> Spans {
        let Receiver::Team(project) = receiver else { return Spans::default() };
        let elections: Spans = (self.stops())
            .filter(|(action, _)| !matches!(action, Action::StopAgent(_)))
            .map(|(_, it)| it.possible())
            .collect();
        let until_retried = |failure: Period| {
            let start = failure.start.0;
            let latest = failure.end.1 + self.tolerances.retry;
            let first = inbox.iter().find(|it| it.receiver == receiver && it.at >= failure.end.0);
            let first = first.filter(|it| !elections.touches(start..it.at));
            start..first.map_or(latest, |it| it.at.min(latest))
        };
        let failures = self.between(Action::BreakChannel(project), Action::MendChannel(project));
        failures.into_iter().map(until_retried).collect()
    }
}
