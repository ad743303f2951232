//! Compares an inbox with a story. Wherever the times leave a doubt, the product gets the benefit of it.

mod channel;
mod demands;
mod downtime;
mod facts;
mod order;
mod reader;
#[cfg(test)]
mod tests;
mod thread;
mod tolerances;

pub use tolerances::{RuleTimes, Tolerances};

use crate::{Message, Ms, Receiver, Status, Story, Subject, seconds};
use reader::Reader;
use std::{collections::BTreeMap, fmt};
use thread::Thread;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fault {
    /// An outage lasted long enough, nothing suppressed it, and it was not notified or not escalated.
    NotNotified,
    /// The receiver got "firing", and its end did not follow in time.
    NoEnd,
    /// "Resolved" came for something that was still broken.
    EarlyEnd,
    /// The channel's last message says "resolved", and the outage goes on.
    FalseLastMessage,
    /// A message came after one about a later episode.
    OutOfOrder,
    /// The channel got the start of an episode, then another episode, and never the end of the first.
    Abandoned,
    /// The reason of an end names something that did not happen.
    WrongReason,
    /// "Firing" came for something that was over, or that never happened.
    FalseAlarm,
    /// An alert was notified in the middle of its maintenance or silence.
    NotSuppressed,
    /// The receiver has nothing to do with this alert, or not at this time.
    WrongReceiver,
    /// An alert about Watchkeep itself, of which no part had been stopped for long.
    SelfAlert,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// Of the wrong message, or when the missing one was due.
    pub at: Ms,
    pub fault: Fault,
    pub receiver: Receiver,
    pub subject: Subject,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Verdict {
    /// The earliest first.
    pub violations: Vec<Violation>,
    /// How many outages had to be notified or escalated. A story that demands few proves little.
    pub demanded: usize,
}

/// `inbox` is in the order of arrival, and complete up to [`Tolerances::settled_at`].
#[must_use]
pub fn judge(story: &Story, inbox: &[Message], tolerances: &Tolerances) -> Verdict {
    let reader = Reader { story, tolerances };
    let mut unread: BTreeMap<(&Subject, Receiver), Vec<&Message>> = BTreeMap::new();
    for message in inbox {
        unread.entry((&message.subject, message.receiver)).or_default().push(message);
    }
    let subjects = reader.subjects();
    let mut verdict = Verdict::default();
    for subject in &subjects {
        let Some(facts) = reader.facts(subject) else { continue };
        for receiver in Receiver::of(facts.monitor.project) {
            let Some(unrouted) = reader.unrouted(facts.monitor, receiver) else { continue };
            let broken = reader.broken(receiver, inbox);
            let messages = unread.remove(&(subject, receiver)).unwrap_or_default();
            let thread =
                Thread { subject, receiver, messages, unrouted, broken, facts: &facts, tolerances };
            thread.judge(&mut verdict);
        }
    }
    for message in unread.into_values().flatten().filter(|it| it.status == Status::Firing) {
        let fault = match &message.subject {
            Subject::Watchkeep(_) if has_cause(reader, inbox, message.at) => continue,
            Subject::Watchkeep(_) => Fault::SelfAlert,
            subject if subjects.contains(subject) => Fault::WrongReceiver,
            _ => Fault::FalseAlarm,
        };
        let Message { at, receiver, subject, .. } = message.clone();
        verdict.violations.push(Violation { at, fault, receiver, subject });
    }
    verdict.violations.sort_by_key(|it| it.at);
    verdict
}

/// Whether an alert about Watchkeep itself is justified at this time.
fn has_cause(reader: Reader<'_>, inbox: &[Message], at: Ms) -> bool {
    let Tolerances { self_alert, cluster_start, resolve, .. } = *reader.tolerances;
    let channels: Vec<_> = Receiver::all().map(|it| reader.broken(it, inbox)).collect();
    let stops = reader.stops().map(|(_, it)| it.possible());
    stops.chain(channels.iter().flat_map(|it| it.iter())).any(|stopped| {
        let long_enough = stopped.start + self_alert;
        long_enough <= stopped.end
            && (long_enough..stopped.end + cluster_start + resolve).contains(&at)
    })
}

impl Violation {
    /// The violation with the events and messages that bear on it, one on each line.
    #[must_use]
    pub fn explain(&self, story: &Story, inbox: &[Message]) -> String {
        let monitor = self.subject.monitor();
        let parents: Vec<usize> = (story.events.iter())
            .filter_map(|event| match event.action {
                crate::Action::AddDependency { child, parent } if Some(child) == monitor => {
                    Some(parent)
                }
                _ => None,
            })
            .collect();
        let bears =
            |it: Option<usize>| it.is_none_or(|it| Some(it) == monitor || parents.contains(&it));
        let events = story.events.iter().filter(|it| bears(it.action.monitor()));
        let messages = inbox.iter().filter(|it| it.subject.monitor() == monitor);
        let mut lines: Vec<(Ms, String)> = (events.map(|it| (it.at, format!("  {it}"))))
            .chain(messages.map(|it| (it.at, format!("    {it}"))))
            .chain([(self.at, format!("  ! {}", seconds(self.at)))])
            .collect();
        lines.sort_by_key(|(at, _)| *at);
        let about = monitor.and_then(|it| story.monitors.get(it));
        let title = about.map_or_else(|| self.to_string(), |it| format!("{self}; {it:?}"));
        lines.into_iter().fold(title, |text, (_, line)| text + "\n" + &line)
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { at, fault, receiver, subject } = self;
        write!(f, "{} {fault:?}: {subject:?} at {receiver:?}", seconds(*at))
    }
}
