//! Fits a chat message to a service's size limit: a headline, the alerts (worst first), and notes on what is not
//! shown. Every alert is named or counted; apart from the names, links are dropped last.
//!
//! Names and texts of alerts are never read as markup: a [`TextFormat`] escapes them, and counts sizes as the service
//! does.

mod lines;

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
use watchkeep_text::t;

/// Up to this many alerts get a paragraph each, with texts and links; more become a list.
const MAX_PARAGRAPHS: usize = 8;
/// The room that an alert needs to be shown in full.
const MIN_ROOM_IN_FULL: usize = 240;
/// Links after the first must leave this much room for the alert's text.
const MIN_ROOM_FOR_TEXT: usize = 80;
/// Largest size of the headline, and of the title on a phone.
const MAX_HEADLINE: usize = 200;
/// A text that would be cut to less than this says nothing, and is left out.
const MIN_TEXT: usize = 48;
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
    /// The most alerts that are named.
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
    /// The worst first. A list also has the headings of its groups here.
    pub(super) alerts: Vec<AlertText>,
    /// Whether each has a paragraph of its own; else they are lines of a list.
    pub(super) has_paragraphs: bool,
    /// To all alerts, where the message is about several; below a list, also to runbooks.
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

    /// Like [`Self::spend`], but leaves no stump.
    fn spend_on_text(&mut self, text: &str, parts: usize) -> String {
        if self.left < MIN_TEXT
            && self.text_format.size_of(&self.text_format.whole(text)) > self.left
        {
            return String::new();
        }
        self.spend(text, parts.min(self.left / MIN_TEXT).max(1))
    }

    /// `None` if it does not fit as a paragraph of its own: half a command may do harm.
    fn spend_uncut(&mut self, text: &str) -> Option<String> {
        let whole = self.text_format.whole(text);
        self.left = self.left.checked_sub(self.text_format.size_of(&whole) + LINE_OVERHEAD)?;
        Some(whole)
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
    let title = TextFormat { escape: plain, ..text_format }.cut(&draft.title, MAX_HEADLINE);
    let headline = text_format.cut(&draft.headline, MAX_HEADLINE);
    let escalation = draft.escalation.map(|text| text_format.cut(&text, MAX_HEADLINE));
    let n_alerts = draft.entries.len();
    let has_paragraphs = n_alerts.min(room.alerts) <= MAX_PARAGRAPHS;
    let runbooks = if has_paragraphs { Vec::new() } else { links::runbooks(data, language) };
    let mut links: Vec<Link> = links::list(data, language).into_iter().chain(runbooks).collect();
    // A very long URL must not crowd out the alerts.
    links.retain(|link| cost(link, text_format, room.link) <= room.all / 8);
    let notes_for = |n_named: usize| {
        notes(data, n_alerts.saturating_sub(n_named) as u64 + data.omitted, language)
    };
    let longest_notes = notes_for(if has_paragraphs { room.alerts } else { 0 });
    let texts = longest_notes.iter().chain([&headline]).chain(&escalation);
    let sizes = texts
        .map(|text| text_format.size_of(text))
        .chain(links.iter().map(|link| cost(link, text_format, room.link)));
    let room = room.without(sizes.map(|size| size + PARAGRAPH_BREAK).sum());
    let (alerts, n_named) = if has_paragraphs {
        let entries = &draft.entries[..n_alerts.min(room.alerts)];
        (paragraphs(entries, language, text_format, room, short), entries.len())
    } else {
        lines::fit(&draft.lines, text_format, room)
    };
    let notes = notes_for(n_named);
    MessageText { title, headline, escalation, alerts, has_paragraphs, links, notes }
}

fn paragraphs(
    entries: &[Entry<'_>],
    language: Language,
    text_format: TextFormat,
    room: Room,
    short: bool,
) -> Vec<AlertText> {
    let left = (room.all / entries.len().max(1)).saturating_sub(room.paragraph);
    let paragraph = |entry: &Entry<'_>| {
        let budget = Budget { text_format, link: room.link, left };
        match !short && left >= MIN_ROOM_IN_FULL {
            true => full_entry(entry, language, budget),
            false => one_line_entry(entry, language, budget),
        }
    };
    entries.iter().map(paragraph).collect()
}

/// Notes on alerts that are not shown, and on a sender without quorum.
fn notes(data: &Notification, hidden: u64, language: Language) -> Vec<String> {
    let counted = [(hidden, Counts::Hidden), (data.truncated_alerts, Counts::LeftOut)];
    let counted = counted.iter().filter(|(n, _)| *n > 0);
    let mut notes: Vec<String> =
        counted.map(|(n, what)| words::note(language, *what, *n)).collect();
    if data.local {
        notes.push(t!(language, message.without_quorum).to_owned());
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

/// `DiskFull` and `db-1:9100, critical: /data is full`, with its first link.
fn one_line_entry(entry: &Entry<'_>, language: Language, mut budget: Budget) -> AlertText {
    let mut links = links::of(entry.alert, language);
    links.truncate(1);
    let links = budget.keep(links, MIN_ROOM_FOR_TEXT);
    AlertText { links, ..lines::cut(&entry.line, budget.text_format, budget.left) }
}

fn full_entry(entry: &Entry<'_>, language: Language, mut room: Budget) -> AlertText {
    let alert = entry.alert;
    let name = room.spend(entry.name, 4);
    let about = room.spend(&entry.about, 2);
    let links = room.keep(links::of(alert, language), 0);
    let comment = room.spend(alert.extras.comment.as_deref().unwrap_or_default(), 4);
    let text = |name| entry.annotation(name).unwrap_or_default();
    let own = alert.extras.text.as_deref().or(alert.extras.is_message.then(|| text("summary")));
    let texts: Vec<String> = if let Some(own) = own {
        let lines = room.text_format.cut_lines(own, room.left, LINE_OVERHEAD);
        lines.lines().map(|line| line.trim().to_owned()).collect()
    } else {
        let value = alert.extras.check.clone().or_else(|| measured(alert, language));
        let value = value.filter(|_| entry.has_details).unwrap_or_default();
        let description = if entry.has_details { text("description") } else { "" };
        let labels = entry.labels(language);
        let summary_parts = if alert.extras.finding.is_some() { 1 } else { 3 };
        let mut texts =
            [(entry.summary.as_str(), summary_parts), (value.as_str(), 3), (description, 2)]
                .map(|(text, parts)| room.spend_on_text(text, parts))
                .to_vec();
        texts.extend(
            entry.first_step(language).iter().flatten().map_while(|it| room.spend_uncut(it)),
        );
        texts.push(room.spend_on_text(&labels, 1));
        texts
    };
    let texts = texts.into_iter().chain([comment]).filter(|text| !text.is_empty()).collect();
    AlertText { severity: severity(alert), name, about, texts, links }
}

#[cfg(test)]
mod tests;
