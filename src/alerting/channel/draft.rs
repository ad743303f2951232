//! The texts of a chat message or a mail, before they are fitted to a service's size limit and markup.

use super::{
    headline::{self, Headline, place, summary},
    order::sorted,
    words,
};
use crate::{
    alert::Status,
    message::{AlertView, Notification, NotificationKind},
};
use watchkeep_model::language::Language;

/// Phones show a title of up to this many characters in full. After a longer one the summary is repeated.
const VISIBLE_CHARS: usize = 60;

/// All fields are plain text.
pub(super) struct Draft<'a> {
    /// What the notification on a phone shows.
    pub(super) title: String,
    pub(super) headline: String,
    pub(super) escalation: Option<String>,
    pub(super) entries: Vec<Entry<'a>>,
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
    /// Follows the name when the alert is a line of a list.
    pub(super) brief: String,
    /// Follows `brief` if it fits uncut.
    pub(super) gist: &'a str,
}

impl<'a> Draft<'a> {
    /// `short` leaves out the texts of alerts.
    pub(super) fn of(data: &'a Notification, language: Language, short: bool) -> Self {
        let headline = match data.test {
            true => words::test_headline(language, &data.receiver),
            false => Headline::of(data, language, !short).line(),
        };
        let is_alone = data.alerts.len() == 1 && !data.test;
        let entry = |alert: &'a AlertView| {
            let (name, summary) =
                (words::name(alert, language), summary(alert).unwrap_or_default());
            let subject = match alert.extras.is_message {
                true => [alert.labels.get("sender").cloned(), None],
                false => [place(alert).map(str::to_owned), Some(words::state(language, alert))],
            };
            let subject = words::list(language, subject.into_iter().flatten());
            let is_named =
                is_alone && name.chars().count() <= VISIBLE_CHARS && headline.contains(name);
            let is_summarised =
                is_alone && headline.chars().count() <= VISIBLE_CHARS && headline.contains(summary);
            // The texts of a resolved alert are those from when it fired. An all-clear has no host, and texts of its own.
            let is_past = alert.status == Status::Resolved
                && place(alert).is_some()
                && data.about == NotificationKind::Resolved;
            let before_times =
                if is_named || alert.extras.is_message { "" } else { subject.as_str() };
            Entry {
                alert,
                name: if is_named { "" } else { name },
                about: words::list(
                    language,
                    [before_times.to_owned(), words::times(language, alert)],
                ),
                summary: match summary {
                    _ if is_summarised => String::new(),
                    text if is_past && !text.is_empty() => words::was(language, text),
                    text => text.to_owned(),
                },
                has_details: !is_past,
                brief: words::list(
                    language,
                    [subject].into_iter().chain(words::handled(language, alert)),
                ),
                gist: if short || alert.status == Status::Resolved && !alert.extras.is_message {
                    ""
                } else {
                    alert.extras.text.as_deref().unwrap_or(summary)
                },
            }
        };
        let entries = sorted(&data.alerts).into_iter().map(entry).collect();
        let escalation = headline::escalation(data, language);
        Self { title: headline.clone(), headline, escalation, entries }
    }
}
