//! Fits a chat message to a service's size limit: a headline, the alerts (worst first), and notes on what is not
//! shown. Every alert is named even if nothing else fits; apart from the names, links are dropped last.
//!
//! Names and texts of alerts are never read as markup: a [`TextFormat`] escapes them, and counts sizes as the service
//! does.

use super::{
    draft::{Draft, Entry},
    links::{self, Link},
    measured::measured,
    text_format::{TextFormat, plain},
    words::{self, Counts},
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, Message, Notification},
};
use std::mem;
use watchkeep_model::language::Language;

/// Up to this many alerts get a paragraph each, with texts and links; more become a list.
const MAX_PARAGRAPHS: usize = 8;
/// The room that an alert needs to be shown in full.
const MIN_ROOM_IN_FULL: usize = 240;
/// Links after the first must leave this much room for the alert's text.
const MIN_ROOM_FOR_TEXT: usize = 80;
/// Largest size of the headline, and of the title on a phone.
const MAX_HEADLINE: usize = 200;
/// Longest summary in a line of a list, in characters.
const MAX_GIST: usize = 100;
/// The size of a paragraph break, in any markup.
const PARAGRAPH_BREAK: usize = 4;
/// The most that any service's markup adds to a line.
const LINE_OVERHEAD: usize = 6;

/// A service's size limit for a message and the overhead of its markup, in the service's unit.
#[derive(Debug, Clone, Copy)]
pub(super) struct Room {
    /// The limit for the whole message, URLs included.
    pub(super) all: usize,
    /// The overhead of an alert that has its own paragraph.
    pub(super) paragraph: usize,
    /// The overhead of an alert that is a line of a list.
    pub(super) line: usize,
    /// The overhead of a link, beyond its label and URL.
    pub(super) link: usize,
    /// How many alerts can always be named.
    pub(super) alerts: usize,
}

impl Room {
    /// Reserves `taken` for something else.
    pub(super) const fn without(self, taken: usize) -> Self {
        Self { all: self.all.saturating_sub(taken), ..self }
    }
}

/// A message that fits its service. Everything but the title and the links is already escaped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MessageText {
    /// What the notification on a phone shows, as plain text.
    pub(super) title: String,
    /// `CRITICAL DiskFull on db-1: /data has 0.2 % free`; for a single pushed message, its title.
    pub(super) headline: String,
    /// Below the headline: who did not answer, and for how long.
    pub(super) escalation: Option<String>,
    /// The worst first.
    pub(super) alerts: Vec<AlertText>,
    /// Whether each has a paragraph of its own; else they are lines of a list.
    pub(super) has_paragraphs: bool,
    /// To all alerts, where the message is about several.
    pub(super) links: Vec<Link>,
    /// Notes on what is not shown.
    pub(super) notes: Vec<String>,
}

/// One alert of a [`MessageText`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct AlertText {
    /// `None` if it has recovered.
    pub(super) severity: Option<Severity>,
    /// Empty if the headline already has it.
    pub(super) name: String,
    /// State, severity, times and who acknowledged it; in a list, what distinguishes it from others of its name.
    pub(super) about: String,
    /// Summary, value, description and labels, a paragraph each. For a pushed message or a receiver's template,
    /// the lines of its text.
    pub(super) texts: Vec<String>,
    /// The most useful first.
    pub(super) links: Vec<Link>,
}

impl MessageText {
    /// The worst severity; `None` if all alerts have recovered.
    pub(super) fn severity(&self) -> Option<Severity> {
        self.alerts.iter().filter_map(|alert| alert.severity).min()
    }

    /// Where a tap on the notification leads.
    pub(super) fn first_link(&self) -> Option<&str> {
        let of_alerts = self.alerts.iter().flat_map(|alert| &alert.links);
        self.links.iter().chain(of_alerts).map(|link| link.url.as_str()).next()
    }

    /// For services where URLs in the text cannot be opened.
    pub(super) fn without_links(mut self) -> Self {
        self.links.clear();
        self.alerts.iter_mut().for_each(|alert| alert.links.clear());
        self
    }

    /// Removes and returns the links that can be buttons below the message: those of its only alert, or the link
    /// to all alerts. Links that do not fit a button stay in the text.
    pub(super) fn take_buttons(
        &mut self,
        max_buttons: usize,
        fits: impl Fn(&Link) -> bool,
    ) -> Vec<Link> {
        let links = match self.alerts.as_mut_slice() {
            [only] => &mut only.links,
            _ => &mut self.links,
        };
        let mut buttons = Vec::new();
        let rest = mem::take(links).into_iter().filter_map(|link| {
            let is_button = buttons.len() < max_buttons && fits(&link);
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

/// The remaining room of one alert.
struct Budget {
    text_format: TextFormat,
    /// What the markup adds to a link.
    link: usize,
    left: usize,
}

impl Budget {
    /// Cuts `text` to at most `1 / parts` of the remaining room, and subtracts its size.
    fn spend(&mut self, text: &str, parts: usize) -> String {
        let cut = self.text_format.cut(text, self.left / parts);
        self.left = self.left.saturating_sub(self.text_format.size_of(&cut));
        cut
    }

    /// Keeps the links that fit uncut. The first must leave `rest` free, the others room for a text.
    fn keep(&mut self, mut links: Vec<Link>, mut rest: usize) -> Vec<Link> {
        links.retain(|link| {
            let size = cost(link, self.text_format, self.link);
            let fits = size.saturating_add(rest) <= self.left;
            if fits {
                (self.left, rest) = (self.left - size, MIN_ROOM_FOR_TEXT);
            }
            fits
        });
        links
    }
}

/// An upper bound for the size of a link: escaped, and with its markup.
fn cost(link: &Link, text_format: TextFormat, markup: usize) -> usize {
    let size = |text: &str| text_format.size_of(&text_format.whole(text));
    size(&link.label) + size(&link.url) + markup
}

/// Lays out `message` within `room`. `short` is for a retry after the service found it too long.
pub(super) fn layout(
    message: &Message,
    language: Language,
    text_format: TextFormat,
    room: Room,
    short: bool,
) -> MessageText {
    let draft = Draft::of(&message.data, language, short);
    fit(draft, &message.data, language, text_format, room, short)
}

/// Fits the words of `draft` into `room`.
pub(super) fn fit(
    draft: Draft<'_>,
    data: &Notification,
    language: Language,
    text_format: TextFormat,
    room: Room,
    short: bool,
) -> MessageText {
    let mut alerts = draft.entries;
    let hidden = alerts.len().saturating_sub(room.alerts) as u64 + data.omitted;
    alerts.truncate(room.alerts);
    let title = TextFormat { escape: plain, ..text_format }.cut(&draft.title, MAX_HEADLINE);
    let headline = text_format.cut(&draft.headline, MAX_HEADLINE);
    let escalation = draft.escalation.map(|text| text_format.cut(&text, MAX_HEADLINE));
    let notes = notes(data, hidden, language);
    let list = links::list(data, language).map(|link| (cost(&link, text_format, room.link), link));
    // A very long portal URL must not crowd out the alerts.
    let list = list.filter(|(size, _)| *size <= room.all / 8);
    let overhead = notes
        .iter()
        .chain([&headline])
        .chain(&escalation)
        .map(|text| text_format.size_of(text) + PARAGRAPH_BREAK);
    let overhead =
        overhead.sum::<usize>() + list.as_ref().map_or(0, |(size, _)| size + PARAGRAPH_BREAK);
    let each = room.all.saturating_sub(overhead) / alerts.len().max(1);
    let has_paragraphs = alerts.len() <= MAX_PARAGRAPHS;
    let left = each.saturating_sub(if has_paragraphs { room.paragraph } else { room.line });
    let in_full = has_paragraphs && !short && left >= MIN_ROOM_IN_FULL;
    let entry_text = |entry: &Entry<'_>| {
        let budget = Budget { text_format, link: room.link, left };
        match in_full {
            true => full_entry(entry, language, budget),
            false => one_line_entry(entry, language, budget, has_paragraphs),
        }
    };
    let alerts = alerts.iter().map(entry_text).collect();
    let links = list.map(|(_, link)| link).into_iter().collect();
    MessageText { title, headline, escalation, alerts, has_paragraphs, links, notes }
}

/// Notes on alerts that are not shown, and on a sender without quorum.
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

/// `DiskFull` and `db-1:9100, critical: /data is full`, with its first link if it has its own paragraph.
fn one_line_entry(
    entry: &Entry<'_>,
    language: Language,
    mut budget: Budget,
    has_paragraphs: bool,
) -> AlertText {
    let Entry { alert, name, brief, gist, .. } = entry;
    let mut links = if has_paragraphs { links::of(alert, language) } else { Vec::new() };
    links.truncate(1);
    let links = budget.keep(links, MIN_ROOM_FOR_TEXT);
    let Budget { text_format, left: room, .. } = budget;
    // The name has priority, but some room is reserved for what distinguishes the alert from others of its name.
    let kept = text_format.size_of(brief).min(room * 2 / 5);
    let name = text_format.cut(name, room - kept);
    let room = room.saturating_sub(text_format.size_of(&name));
    let with_gist = (gist.chars().count() <= MAX_GIST)
        .then(|| text_format.whole(&words::with_text(language, brief, gist)));
    let about = with_gist
        .filter(|text| text_format.size_of(text) <= room)
        .unwrap_or_else(|| text_format.cut(brief, room));
    AlertText { severity: severity(alert), name, about, texts: Vec::new(), links }
}

fn full_entry(entry: &Entry<'_>, language: Language, mut room: Budget) -> AlertText {
    let alert = entry.alert;
    let name = room.spend(entry.name, 4);
    let about = room.spend(&entry.about, 1);
    let links = room.keep(links::of(alert, language), 0);
    let comment = room.spend(alert.extras.comment.as_deref().unwrap_or_default(), 4);
    let text = |name| alert.annotations.get(name).map_or("", String::as_str);
    let own = alert.extras.text.as_deref().or(alert.extras.is_message.then(|| text("summary")));
    let texts: Vec<String> = if let Some(own) = own {
        let lines = room.text_format.cut_lines(own, room.left, LINE_OVERHEAD);
        lines.lines().map(|line| line.trim().to_owned()).collect()
    } else {
        let value = alert.extras.check.clone().or_else(|| measured(alert, language));
        let value = value.filter(|_| entry.has_details).unwrap_or_default();
        let description = if entry.has_details { text("description") } else { "" };
        let labels = labels(alert, language);
        [(entry.summary.as_str(), 3), (value.as_str(), 3), (description, 2), (labels.as_str(), 1)]
            .map(|(text, parts)| room.spend(text, parts))
            .to_vec()
    };
    let texts = texts.into_iter().chain([comment]).filter(|text| !text.is_empty()).collect();
    AlertText { severity: severity(alert), name, about, texts, links }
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
