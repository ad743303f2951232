//! What a chat message says, in the room that a service gives it: a headline, the alerts, the worst
//! first, and what is not shown. Every alert is named, whatever else has no room; links are the last to
//! go beside the names.
//!
//! Names and texts of alerts stay text: a [`Script`] says how a character is written so that it is no
//! markup, and sizes are counted as the service counts them.

use super::{
    draft::{Draft, Entry},
    links::{self, Link},
    measured::measured,
    script::{Script, plain},
    words::{self, Counts},
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, Message, Notification},
};
use std::mem;
use watchkeep_model::language::Language;

/// So many alerts stand apart, each with its texts and links; more are a list.
const APART: usize = 8;
/// An alert needs so much room to be told in full.
const LEAST_IN_FULL: usize = 240;
/// Links beside the first leave so much for what the alert says.
const LEAST_TEXT: usize = 80;
/// Most room for the headline, and for the names that a phone shows first.
const HEADLINE: usize = 200;
/// Longest summary in a line of a list, in characters.
const GIST: usize = 100;
/// Between two paragraphs, whatever the markup.
const BREAK: usize = 4;
/// What the markup of any service adds to a line of a text.
const LINE: usize = 6;

/// The room that a service gives a message, in its own unit.
#[derive(Debug, Clone, Copy)]
pub(super) struct Room {
    /// For all that is said, addresses included.
    pub(super) all: usize,
    /// What the markup adds to an alert that stands apart.
    pub(super) apart: usize,
    /// What it adds to one that is a line of a list.
    pub(super) line: usize,
    /// What it adds to a link, beside label and address.
    pub(super) link: usize,
    /// Alerts that surely can be named.
    pub(super) alerts: usize,
}

impl Room {
    /// Without what something else takes.
    pub(super) const fn without(self, taken: usize) -> Self {
        Self { all: self.all.saturating_sub(taken), ..self }
    }
}

/// What a message says. All of it is ready for the service's markup but the title and links.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct AlertText {
    /// What the notification on a phone shows, as plain text.
    pub(super) title: String,
    /// `CRITICAL DiskFull on db-1: /data has 0.2 % free`; of a message that stands alone its title.
    pub(super) headline: String,
    /// Below the headline: who did not answer, and for how long.
    pub(super) escalation: Option<String>,
    /// The worst first.
    pub(super) alerts: Vec<MessageText>,
    /// Whether each has a paragraph of its own; else they are lines of a list.
    pub(super) apart: bool,
    /// To all alerts, where the message is about several.
    pub(super) links: Vec<Link>,
    /// What is not shown one by one.
    pub(super) notes: Vec<String>,
}

/// What it says of one alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MessageText {
    /// How bad it is; `None` = it is over.
    pub(super) severity: Option<Severity>,
    /// Of the alert; empty where the headline says it.
    pub(super) name: String,
    /// State, severity, times and who has it; in a list what tells it from others of its name.
    pub(super) about: String,
    /// Summary, value, description and labels, a paragraph each; of a message, and where the receiver has a
    /// template, the lines of the text.
    pub(super) texts: Vec<String>,
    /// The most useful first.
    pub(super) links: Vec<Link>,
}

impl AlertText {
    /// Of the worst alert; `None` = all are over.
    pub(super) fn severity(&self) -> Option<Severity> {
        self.alerts.iter().filter_map(|alert| alert.severity).min()
    }

    /// Where a tap on the notification leads.
    pub(super) fn first_link(&self) -> Option<&str> {
        let of_alerts = self.alerts.iter().flat_map(|alert| &alert.links);
        self.links.iter().chain(of_alerts).map(|link| link.url.as_str()).next()
    }

    /// For where an address in the text cannot be opened.
    pub(super) fn without_links(mut self) -> Self {
        self.links.clear();
        self.alerts.iter_mut().for_each(|alert| alert.links.clear());
        self
    }

    /// Takes out what can be buttons below the message: the links of the alert that it is about, or the
    /// one to all of them. What does not fit stays a link in the text.
    pub(super) fn take_buttons(&mut self, most: usize, fits: impl Fn(&Link) -> bool) -> Vec<Link> {
        let links = match self.alerts.as_mut_slice() {
            [only] => &mut only.links,
            _ => &mut self.links,
        };
        let mut buttons = Vec::new();
        let rest = mem::take(links).into_iter().filter_map(|link| {
            let is_button = buttons.len() < most && fits(&link);
            if is_button {
                buttons.push(link);
                return None;
            }
            Some(link)
        });
        *links = rest.collect();
        buttons
    }
}

/// Room of one alert, which is spent text by text.
struct Budget {
    script: Script,
    /// What the markup adds to a link.
    link: usize,
    left: usize,
}

impl Budget {
    /// At most one of so many `parts` of what is left.
    fn spend(&mut self, text: &str, parts: usize) -> String {
        let cut = self.script.cut(text, self.left / parts);
        self.left = self.left.saturating_sub(self.script.size_of(&cut));
        cut
    }

    /// Links whole or not at all: the first that fits beside `rest`, and others that leave room for a text.
    fn keep(&mut self, mut links: Vec<Link>, mut rest: usize) -> Vec<Link> {
        links.retain(|link| {
            let size = cost(link, self.script, self.link);
            let fits = size.saturating_add(rest) <= self.left;
            if fits {
                (self.left, rest) = (self.left - size, LEAST_TEXT);
            }
            fits
        });
        links
    }
}

/// What a link takes, at the most: escaped, with what the markup adds.
fn cost(link: &Link, script: Script, markup: usize) -> usize {
    let size = |text: &str| script.size_of(&script.whole(text));
    size(&link.label) + size(&link.url) + markup
}

/// Says it; `short` is for a service that found it too long.
pub(super) fn say(
    message: &Message,
    language: Language,
    script: Script,
    room: Room,
    short: bool,
) -> AlertText {
    let draft = Draft::of(&message.data, language, short);
    fit(draft, &message.data, language, script, room, short)
}

/// Fits the words of `draft` into `room`.
pub(super) fn fit(
    draft: Draft<'_>,
    data: &Notification,
    language: Language,
    script: Script,
    room: Room,
    short: bool,
) -> AlertText {
    let mut alerts = draft.entries;
    let hidden = alerts.len().saturating_sub(room.alerts) as u64 + data.omitted;
    alerts.truncate(room.alerts);
    let title = Script { put: plain, ..script }.cut(&draft.title, HEADLINE);
    let headline = script.cut(&draft.headline, HEADLINE);
    let escalation = draft.escalation.map(|text| script.cut(&text, HEADLINE));
    let notes = notes(data, hidden, language);
    let list = links::list(data, language).map(|link| (cost(&link, script, room.link), link));
    // Whoever reaches the portal at an endless address is told of the alerts all the same.
    let list = list.filter(|(size, _)| *size <= room.all / 8);
    let around =
        notes.iter().chain([&headline]).chain(&escalation).map(|text| script.size_of(text) + BREAK);
    let around = around.sum::<usize>() + list.as_ref().map_or(0, |(size, _)| size + BREAK);
    let each = room.all.saturating_sub(around) / alerts.len().max(1);
    let apart = alerts.len() <= APART;
    let left = each.saturating_sub(if apart { room.apart } else { room.line });
    let in_full = apart && !short && left >= LEAST_IN_FULL;
    let tell = |entry: &Entry<'_>| {
        let budget = Budget { script, link: room.link, left };
        match in_full {
            true => in_full_of(entry, language, budget),
            false => in_a_line(entry, language, budget, apart),
        }
    };
    let alerts = alerts.iter().map(tell).collect();
    let links = list.map(|(_, link)| link).into_iter().collect();
    AlertText { title, headline, escalation, alerts, apart, links, notes }
}

/// What is not shown one by one.
fn notes(data: &Notification, hidden: u64, language: Language) -> Vec<String> {
    let counted = [(hidden, Counts::Hidden), (data.truncated_alerts, Counts::LeftOut)];
    let counted = counted.iter().filter(|(n, _)| *n > 0);
    let mut notes: Vec<String> =
        counted.map(|(n, what)| words::note(language, *what, *n)).collect();
    if data.local {
        notes.push(words::local(language).to_owned());
    }
    notes
}

/// `None` is shown in green, so it is for recoveries alone.
fn severity(alert: &AlertView) -> Option<Severity> {
    match alert.status {
        Status::Firing => Some(Severity::of(&alert.labels)),
        Status::Resolved => alert.ended_without_recovery().map(|_| Severity::Info),
    }
}

/// `DiskFull` and `db-1:9100, critical: /data is full`, and where it stands `apart` its first link.
fn in_a_line(
    entry: &Entry<'_>,
    language: Language,
    mut budget: Budget,
    apart: bool,
) -> MessageText {
    let Entry { alert, name, brief, gist, .. } = entry;
    let mut links = if apart { links::of(alert, language) } else { Vec::new() };
    links.truncate(1);
    let links = budget.keep(links, LEAST_TEXT);
    let Budget { script, left: room, .. } = budget;
    // The name first; what tells it from others of its name has some room for sure.
    let kept = script.size_of(brief).min(room * 2 / 5);
    let name = script.cut(name, room - kept);
    let room = room.saturating_sub(script.size_of(&name));
    let with_gist = (gist.chars().count() <= GIST)
        .then(|| script.whole(&words::with_text(language, brief, gist)));
    let about = with_gist
        .filter(|text| script.size_of(text) <= room)
        .unwrap_or_else(|| script.cut(brief, room));
    MessageText { severity: severity(alert), name, about, texts: Vec::new(), links }
}

fn in_full_of(entry: &Entry<'_>, language: Language, mut room: Budget) -> MessageText {
    let alert = entry.alert;
    let name = room.spend(entry.name, 4);
    let about = room.spend(&entry.about, 1);
    let links = room.keep(links::of(alert, language), 0);
    let comment = room.spend(alert.ours.comment.as_deref().unwrap_or_default(), 4);
    let text = |name| alert.annotations.get(name).map_or("", String::as_str);
    let own = alert.ours.text.as_deref().or(alert.ours.is_message.then(|| text("summary")));
    let texts: Vec<String> = if let Some(own) = own {
        let lines = room.script.cut_lines(own, room.left, LINE);
        lines.lines().map(|line| line.trim().to_owned()).collect()
    } else {
        let value = alert.ours.check.clone().or_else(|| measured(alert, language));
        let value = value.filter(|_| entry.has_details).unwrap_or_default();
        let description = if entry.has_details { text("description") } else { "" };
        let labels = labels(alert, language);
        [(entry.summary.as_str(), 3), (value.as_str(), 3), (description, 2), (labels.as_str(), 1)]
            .map(|(text, parts)| room.spend(text, parts))
            .to_vec()
    };
    let texts = texts.into_iter().chain([comment]).filter(|text| !text.is_empty()).collect();
    MessageText { severity: severity(alert), name, about, texts, links }
}

/// `labels: instance=db-1:9100`
pub(super) fn labels(alert: &AlertView, language: Language) -> String {
    let hidden = ["alertname", "severity", watchkeep_model::dependency::PARENT_LABEL];
    let labels = alert.labels.iter().filter(|(name, _)| !hidden.contains(&name.as_str()));
    let labels: Vec<String> = labels.map(|(name, value)| format!("{name}={value}")).collect();
    match labels.is_empty() {
        true => String::new(),
        false => format!("{}{}", words::labels(language), labels.join(", ")),
    }
}

#[cfg(test)]
mod tests;
