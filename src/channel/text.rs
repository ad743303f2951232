//! What a chat message says, in the room that a service gives it: a headline, the alerts, the worst
//! first, and what is not shown. Every alert is named, whatever else has no room; links are the last to
//! go beside the names.
//!
//! Names and texts of alerts stay text: a [`Script`] says how a character is written so that it is no
//! markup, and sizes are counted as the service counts them.

use super::{
    links::{self, Link},
    measured::measured,
    script::{Script, plain},
    words::{self, Counts},
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, Message, Notification},
};
use std::{collections::BTreeSet, mem};
use watchkeep_model::language::Language;

/// So many alerts stand apart, each with its texts and links; more are a list.
const APART: usize = 8;
/// An alert needs so much room to be told in full.
const LEAST_IN_FULL: usize = 240;
/// Links beside the first leave so much for what the alert says.
const LEAST_TEXT: usize = 80;
/// Most room for the headline, and for the names that a phone shows first.
const HEADLINE: usize = 200;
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
    /// `FIRING: 2 alerts for ops (cluster lab)`; of a message that stands alone its title.
    pub(super) headline: String,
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
    let data = &message.data;
    let mut alerts: Vec<&AlertView> = data.alerts.iter().collect();
    alerts.sort_by_key(|alert| (alert.status, Severity::of(&alert.labels)));
    let hidden = alerts.len().saturating_sub(room.alerts) as u64 + data.omitted;
    alerts.truncate(room.alerts);
    let headline = script.cut(&words::headline(language, data), HEADLINE);
    let notes = notes(data, hidden, language);
    let list = links::list(data, language).map(|link| (cost(&link, script, room.link), link));
    // Whoever reaches the portal at an endless address is told of the alerts all the same.
    let list = list.filter(|(size, _)| *size <= room.all / 8);
    let around = notes.iter().chain([&headline]).map(|text| script.size_of(text) + BREAK);
    let around = around.sum::<usize>() + list.as_ref().map_or(0, |(size, _)| size + BREAK);
    let each = room.all.saturating_sub(around) / alerts.len().max(1);
    let apart = alerts.len() <= APART;
    let left = each.saturating_sub(if apart { room.apart } else { room.line });
    let in_full = apart && !short && left >= LEAST_IN_FULL;
    let tell = |alert: &&AlertView| {
        // The headline of a message that stands alone is its title.
        let name = words::name(alert, language);
        let name = if script.whole(name) == headline { "" } else { name };
        let purse = Budget { script, link: room.link, left };
        match in_full {
            true => in_full_of(alert, name, language, purse),
            false => in_a_line(alert, name, language, purse, apart),
        }
    };
    let alerts = alerts.iter().map(tell).collect();
    let links = list.map(|(_, link)| link).into_iter().collect();
    AlertText { title: title(data, language, script), headline, alerts, apart, links, notes }
}

/// `FIRING: DiskFull, NodeDown`; of messages their titles.
fn title(data: &Notification, language: Language, script: Script) -> String {
    let names: BTreeSet<&str> =
        data.alerts.iter().map(|alert| words::name(alert, language)).collect();
    let names = names.into_iter().collect::<Vec<_>>().join(", ");
    let test = if data.test { words::test(language) } else { "" };
    let title = match words::standing(data) {
        Some(status) => format!("{test}{}: {names}", words::status(language, status)),
        None => format!("{test}{names}"),
    };
    Script { put: plain, ..script }.cut(&title, HEADLINE)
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

fn severity(alert: &AlertView) -> Option<Severity> {
    (alert.status == Status::Firing).then(|| Severity::of(&alert.labels))
}

/// `DiskFull` and `critical db-1:9100`, and where it stands `apart` its first link.
fn in_a_line(
    alert: &AlertView,
    name: &str,
    language: Language,
    mut purse: Budget,
    apart: bool,
) -> MessageText {
    let mut links = if apart { links::of(alert, language) } else { Vec::new() };
    links.truncate(1);
    let links = purse.keep(links, LEAST_TEXT);
    let Budget { script, left: room, .. } = purse;
    let label = |name| alert.labels.get(name).map(String::as_str);
    let place = if alert.ours.is_message { "sender" } else { "instance" };
    let mut about: Vec<&str> = ["severity", place].into_iter().filter_map(label).collect();
    if alert.status == Status::Resolved {
        about.push(words::status(language, Status::Resolved));
    }
    let handled = words::handled(language, alert);
    let about = words::list(language, [about.join(" ")].into_iter().chain(handled));
    // The name first; what tells it from others of its name has some room for sure.
    let kept = script.size_of(&about).min(room * 2 / 5);
    let name = script.cut(name, room - kept);
    let about = script.cut(&about, room.saturating_sub(script.size_of(&name)));
    MessageText { severity: severity(alert), name, about, texts: Vec::new(), links }
}

fn in_full_of(alert: &AlertView, name: &str, language: Language, mut room: Budget) -> MessageText {
    let name = room.spend(name, 4);
    let status = [words::status(language, alert.status)];
    let first = if alert.ours.is_message { &status[..0] } else { &status[..] };
    let about = room.spend(&words::line(language, first, alert), 1);
    let links = room.keep(links::of(alert, language), 0);
    let comment = room.spend(alert.ours.comment.as_deref().unwrap_or_default(), 4);
    let text = |name| alert.annotations.get(name).map_or("", String::as_str);
    let own = alert.ours.text.as_deref().or(alert.ours.is_message.then(|| text("summary")));
    let texts: Vec<String> = if let Some(own) = own {
        let lines = room.script.cut_lines(own, room.left, LINE);
        lines.lines().map(|line| line.trim().to_owned()).collect()
    } else {
        let value = measured(alert, language).unwrap_or_default();
        let labels = labels(alert, language);
        [(text("summary"), 3), (value.as_str(), 3), (text("description"), 2), (labels.as_str(), 1)]
            .map(|(text, parts)| room.spend(text, parts))
            .to_vec()
    };
    let texts = texts.into_iter().chain([comment]).filter(|text| !text.is_empty()).collect();
    MessageText { severity: severity(alert), name, about, texts, links }
}

/// `labels: instance=db-1:9100`
fn labels(alert: &AlertView, language: Language) -> String {
    let labels =
        alert.labels.iter().filter(|(name, _)| !matches!(name.as_str(), "alertname" | "severity"));
    let labels: Vec<String> = labels.map(|(name, value)| format!("{name}={value}")).collect();
    match labels.is_empty() {
        true => String::new(),
        false => format!("{}{}", words::labels(language), labels.join(", ")),
    }
}

#[cfg(test)]
mod tests;
