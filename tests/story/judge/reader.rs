//! Reads the events of a story as periods.

use super::Tolerances;
use crate::{
    Action, Event, Ms, Story,
    spans::{NEVER, Period},
};

/// A story, read with tolerances.
#[derive(Clone, Copy)]
pub(super) struct Reader<'a> {
    pub(super) story: &'a Story,
    pub(super) tolerances: &'a Tolerances,
}

impl Reader<'_> {
    /// When an event took effect (earliest, latest).
    pub(super) const fn time(self, event: &Event) -> (Ms, Ms) {
        (event.at, event.done + if event.action.is_change() { self.tolerances.apply } else { 0 })
    }

    pub(super) fn times(self, action: Action) -> impl Iterator<Item = (Ms, Ms)> {
        self.story.events.iter().filter(move |it| it.action == action).map(move |it| self.time(it))
    }

    /// When more had begun than ended. `change` is 1 for a beginning and -1 for an end.
    pub(super) fn periods(self, mut open: i32, change: impl Fn(Action) -> i32) -> Vec<Period> {
        let from = |start| Period { start, end: (NEVER, NEVER) };
        let mut periods: Vec<Period> = (open > 0).then(|| from((0, 0))).into_iter().collect();
        for event in &self.story.events {
            let was_open = open > 0;
            open += change(event.action);
            match periods.last_mut() {
                Some(last) if was_open && open <= 0 => last.end = self.time(event),
                _ if !was_open && open > 0 => periods.push(from(self.time(event))),
                _ => {}
            }
        }
        periods
    }

    pub(super) fn between(self, begin: Action, end: Action) -> Vec<Period> {
        self.periods(0, |it| i32::from(it == begin) - i32::from(it == end))
    }

    pub(super) fn outside(self, begin: Action, end: Action) -> Vec<Period> {
        self.periods(1, |it| i32::from(it == end) - i32::from(it == begin))
    }
}
