//! The texts of a chat message or a mail, before they are fitted to a service's size limit and markup.

use super::{
    group::{Group, Member, groups},
    headline::{self, Headline, place, summary, without_finding},
    list::{self, Line},
    order::sorted,
    words,
};
use crate::{
    alert::Status,
    message::{AlertView, FIRST_COMMAND, FIRST_STEP, Notification, NotificationKind},
};
use watchkeep_model::language::Language;
use watchkeep_text::t;

/// Phones show a title of up to this many characters in full. After a longer one the summary is repeated.
const VISIBLE_CHARS: usize = 60;

/// All fields are plain text.
pub(super) struct Draft<'a> {
    /// What the notification on a phone shows.
    pub(super) title: String,
    pub(super) headline: String,
    pub(super) escalation: Option<String>,
    /// The alerts with a paragraph each.
    pub(super) entries: Vec<Entry<'a>>,
    /// The same alerts as a list.
    pub(super) lines: Vec<Line<'a>>,
}

/// One alert of a [`Draft`].
pub(super) struct Entry<'a> {
    pub(super) alert: &'a AlertView,
    /// Empty if the headline already has it.
    pub(super) name: &'a str,
    /// Follows the name when the alert is shown in full.
    pub(super) about: String,
    /// The line below. Empty if the headline already has it.
    pub(super) summary: String,
    /// Whether its value and description follow.
    pub(super) has_details: bool,
    /// Whether its first step follows.
    pub(super) is_alone: bool,
    /// The first alert of its group, unless it is that one. What they share is not repeated.
    pub(super) follows: Option<&'a AlertView>,
    /// Replaces the paragraph where there is no room for it.
    pub(super) line: Line<'a>,
}

impl<'a> Draft<'a> {
    /// `short` leaves out the texts of alerts.
    pub(super) fn of(data: &'a Notification, language: Language, short: bool) -> Self {
        let headline = match data.test {
            true => words::test_headline(language, &data.receiver),
            false => Headline::of(data, language, !short).line(),
        };
        let mut entries = Vec::<Entry<'a>>::new();
        let mut lines = Vec::new();
        for group in groups(&sorted(&data.alerts)) {
            entries.extend(
                group.members.iter().map(|it| Entry::of(&group, it, data.about, language, short)),
            );
            lines.extend(list::lines(&group, language, short));
        }
        if let ([only], false) = (entries.as_mut_slice(), data.test) {
            only.omit_what_is_in(&headline, language);
            only.is_alone = true;
        }
        let escalation = headline::escalation(data, language);
        Self { title: headline.clone(), headline, escalation, entries, lines }
    }
}

impl<'a> Entry<'a> {
    fn of(
        group: &Group<'a>,
        member: &Member<'a>,
        kind: NotificationKind,
        language: Language,
        short: bool,
    ) -> Self {
        let alert = member.alert;
        let follows = Some(group.first()).filter(|first| !std::ptr::eq(*first, alert));
        // The texts of a resolved alert are those from when it fired. An all-clear has no host, and texts of its own.
        let is_past = alert.status == Status::Resolved
            && place(alert).is_some()
            && kind == NotificationKind::Resolved;
        let subject = (!alert.extras.is_message).then(|| list::subject(group, member, language));
        let is_repeated = follows.is_some() && group.shared(summary).is_some();
        Self {
            alert,
            name: words::name(alert, language),
            about: words::list(
                language,
                subject.into_iter().chain([words::times(language, alert)]),
            ),
            summary: match summary(alert).filter(|_| !is_repeated) {
                Some(text) if is_past => t!(language, message.was, summary = text),
                text => text.unwrap_or_default().to_owned(),
            },
            has_details: !is_past,
            is_alone: false,
            follows,
            line: list::single(
                group,
                member,
                language,
                short || is_repeated && alert.extras.text.is_none(),
            ),
        }
    }

    fn omit_what_is_in(&mut self, headline: &str, language: Language) {
        if self.name.chars().count() <= VISIBLE_CHARS && headline.contains(self.name) {
            (self.name, self.line.name) = ("", "");
            self.about = words::times(language, self.alert);
        }
        if headline.chars().count() <= VISIBLE_CHARS
            && summary(self.alert)
                .is_some_and(|it| headline.contains(without_finding(it, self.alert)))
        {
            self.summary = self.alert.extras.finding.clone().unwrap_or_default();
        }
    }

    /// An annotation, unless the first of its group has shown the same.
    pub(super) fn annotation(&self, name: &str) -> Option<&'a str> {
        let text = self.alert.annotations.get(name)?;
        let is_new = self.follows.is_none_or(|first| first.annotations.get(name) != Some(text));
        is_new.then_some(text.as_str())
    }

    /// What to do first, and its command, as far as it has them.
    pub(super) fn first_step(&self, language: Language) -> [Option<String>; 2] {
        let is_shown = self.is_alone && self.alert.status == Status::Firing;
        let text = |name| self.annotation(name).filter(|_| is_shown);
        let step = text(FIRST_STEP).map(|text| t!(language, message.first_step, text));
        [step, text(FIRST_COMMAND).map(str::to_owned)]
    }

    /// `labels: instance=db-1:9100`. Empty after the first of a group, since `about` has those that differ.
    pub(super) fn labels(&self, language: Language) -> String {
        let hidden = ["alertname", "severity", watchkeep_model::dependency::PARENT_LABEL];
        let labels = self.alert.labels.iter().filter(|(name, _)| !hidden.contains(&name.as_str()));
        let labels: Vec<String> = labels.map(|(name, value)| format!("{name}={value}")).collect();
        match labels.is_empty() || self.follows.is_some() {
            true => String::new(),
            false => format!("{}{}", t!(language, message.labels), labels.join(", ")),
        }
    }
}
