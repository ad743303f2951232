//! The episode numbers in what one channel got about one alert. A restore begins a new count.

use super::{Fault, thread::Thread};
use crate::{Message, Ms, Status};

impl<'a> Thread<'a> {
    /// Whether a message about a later episode came before the one at `index`.
    fn is_overtaken(&self, index: usize) -> bool {
        let message = self.messages[index];
        let origin = self.facts.origin(message.at);
        self.messages[..index].iter().any(|it| it.at >= origin && it.episode > message.episode)
    }

    /// A hand-over may repeat and end earlier episodes, which says nothing about the present one.
    pub(super) fn without_hand_over(&self) -> Vec<&'a Message> {
        let counts = |index: &usize| {
            !(self.is_overtaken(*index) && self.facts.unsettled.contains(self.messages[*index].at))
        };
        (0..self.messages.len()).filter(counts).map(|index| self.messages[index]).collect()
    }

    pub(super) fn out_of_order(&self) -> impl Iterator<Item = (Ms, Fault)> {
        let overtaken = (0..self.messages.len()).filter(|index| self.is_overtaken(*index));
        overtaken.map(|index| (self.messages[index].at, Fault::OutOfOrder))
    }

    /// Episodes that gave way to another and never got their end. An incident that is keyed by the number stays open.
    pub(super) fn abandoned(&self) -> Vec<(Ms, Fault)> {
        let abandoned = |(index, pair): (usize, &[&Message])| {
            let start = pair[0];
            let next = pair[1];
            let is_end = |it: &&Message| it.episode == start.episode && it.status != Status::Firing;
            let is_owed = start.status == Status::Firing
                && next.episode != start.episode
                && !self.may_lose_end(start.at, next.at)
                && !self.messages[index..].iter().any(is_end);
            is_owed.then(|| (self.end_due(next.at), Fault::Abandoned))
        };
        self.messages.windows(2).enumerate().filter_map(abandoned).collect()
    }

    /// A failing channel may drop an end for a later episode, and a restore knows nothing since its backup.
    fn may_lose_end(&self, start: Ms, next: Ms) -> bool {
        self.broken.touches(start..next) || self.forgotten_at(start).is_some_and(|it| it <= next)
    }

    /// The restore that may know nothing of a message that arrived at `at`.
    pub(super) fn forgotten_at(&self, at: Ms) -> Option<Ms> {
        self.facts.forgotten.iter().find(|it| it.contains(&at)).map(|it| it.end)
    }
}
