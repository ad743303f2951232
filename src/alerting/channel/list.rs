//! Many alerts as a list: a heading has what a group shares, and each line below it what differs.

use crate::{
    alert::Status,
    group::{Group, Member},
    headline::{place, summary},
    message::AlertView,
    text_format::shorten,
    words,
};
use watchkeep_model::language::Language;
use watchkeep_text::t;

/// Longest summary or description in a line, in characters.
const MAX_GIST: usize = 120;

/// All fields are plain text.
#[derive(Clone)]
pub(super) struct Line<'a> {
    /// For a heading, the first of its group.
    pub(super) alert: &'a AlertView,
    pub(super) role: Role,
    /// The rule's name; empty below a heading.
    pub(super) name: &'a str,
    /// Follows the name if it fits uncut.
    pub(super) full: String,
    /// Follows it otherwise, and may be cut.
    pub(super) brief: String,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Role {
    /// An alert that needs no heading.
    Single,
    Heading,
    /// An alert below a heading, with the start of `brief` that identifies it.
    Member(String),
}

/// `short` leaves out the texts of alerts.
pub(super) fn lines<'a>(group: &Group<'a>, language: Language, short: bool) -> Vec<Line<'a>> {
    if let [only] = group.members.as_slice() {
        return vec![single(group, only, language, short)];
    }
    let shared_gist = group.shared(|it| Some(gist(it, language, short)));
    let shared_progress = group.shared(|it| progress(it, language));
    let line = |member: &Member<'a>| {
        let alert = member.alert;
        let progress = progress(alert, language).filter(|_| shared_progress.is_none());
        let mut brief = words::list(language, member.differences.iter().cloned().chain(progress));
        if brief.is_empty() {
            brief = words::times(language, alert);
        }
        let essential =
            words::list(language, member.differences.iter().take(member.n_essential).cloned());
        let gist = gist(alert, language, short || shared_gist.is_some());
        let full = with_gist(alert, language, &brief, &gist);
        Line { alert, role: Role::Member(essential), name: "", full, brief }
    };
    [heading(group, language, short)].into_iter().chain(group.members.iter().map(line)).collect()
}

fn heading<'a>(group: &Group<'a>, language: Language, short: bool) -> Line<'a> {
    let alert = group.first();
    let facts = [
        group.shared(place).map(str::to_owned),
        Some(words::state(language, alert)),
        group.shared(|it| progress(it, language)),
    ];
    let facts = words::list(language, facts.into_iter().flatten().chain(group.shared_labels()));
    let gist = group.shared(|it| Some(gist(it, language, short))).unwrap_or_default();
    let brief = with_gist(alert, language, &facts, &gist);
    let has_details = !short && alert.status == Status::Firing && alert.extras.text.is_none();
    let description = group.shared(|it| it.annotations.get("description")).filter(|_| has_details);
    let description = description.map(|it| shorten(it, MAX_GIST)).unwrap_or_default();
    let full = words::with_remark(language, &brief, &description);
    Line { alert, role: Role::Heading, name: words::name(alert, language), full, brief }
}

/// The line of an alert where its group has no heading.
pub(super) fn single<'a>(
    group: &Group<'a>,
    member: &Member<'a>,
    language: Language,
    short: bool,
) -> Line<'a> {
    let alert = member.alert;
    let labels =
        if group.members.len() == 1 && !short { group.shared_labels() } else { Vec::new() };
    let facts = [subject(group, member, language)].into_iter().chain(progress(alert, language));
    let brief = words::list(language, facts.chain(labels));
    let full = with_gist(alert, language, &brief, &gist(alert, language, short));
    Line { alert, role: Role::Single, name: words::name(alert, language), full, brief }
}

/// `pod=api-1, db-1:9100, critical`; for a pushed message, its sender. What all of the group share is said by the first.
pub(super) fn subject(group: &Group<'_>, member: &Member<'_>, language: Language) -> String {
    let alert = member.alert;
    if alert.extras.is_message {
        return alert.labels.get("sender").cloned().unwrap_or_default();
    }
    let place = group.shared(place).filter(|_| std::ptr::eq(alert, group.first()));
    let facts = member.differences.iter().cloned().chain(place.map(str::to_owned));
    words::list(language, facts.chain([words::state(language, alert)]))
}

/// How long it lasted, or who is handling it.
fn progress(alert: &AlertView, language: Language) -> Option<String> {
    words::lasted(language, alert).or_else(|| words::handled(language, alert))
}

/// The summary, without the place if it begins with that.
fn gist(alert: &AlertView, language: Language, is_omitted: bool) -> String {
    let text = alert.extras.text.as_deref().or_else(|| summary(alert));
    let Some(text) = text.filter(|_| !is_omitted) else { return String::new() };
    let rest = place(alert).and_then(|place| text.strip_prefix(place));
    let rest = rest.and_then(|it| it.strip_prefix(": ").or_else(|| it.strip_prefix('：')));
    let text = shorten(rest.unwrap_or(text), MAX_GIST);
    if is_past(alert) { t!(language, message.was, summary = text) } else { text }
}

/// Whether its summary describes what is over.
fn is_past(alert: &AlertView) -> bool {
    alert.status == Status::Resolved && !alert.extras.is_message && alert.extras.text.is_none()
}

fn with_gist(alert: &AlertView, language: Language, facts: &str, gist: &str) -> String {
    match is_past(alert) {
        true => words::with_remark(language, facts, gist),
        false => words::with_text(language, facts, gist),
    }
}
