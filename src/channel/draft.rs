//! The words of a chat message or a mail, before they are fitted into a service's room and markup.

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

/// Phones show a title of so many characters whole. After a longer one the summary is repeated.
const VISIBLE: usize = 60;

/// All of it is plain text.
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
    /// Empty where the headline says it.
    pub(super) name: &'a str,
    /// After the name, where the alert is shown in full.
    pub(super) about: String,
    /// Below that. Empty where the headline says it.
    pub(super) summary: String,
    /// Whether its value and description follow.
    pub(super) has_details: bool,
    /// After the name, where the alert is a line of a list.
    pub(super) brief: String,
    /// After that, if it fits whole.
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
            let what = match alert.ours.is_message {
                true => [alert.labels.get("sender").cloned(), None],
                false => [place(alert).map(str::to_owned), Some(words::state(language, alert))],
            };
            let what = words::list(language, what.into_iter().flatten());
            let is_named = is_alone && name.chars().count() <= VISIBLE && headline.contains(name);
            let is_summarised =
                is_alone && headline.chars().count() <= VISIBLE && headline.contains(summary);
            // The texts of a resolved alert are those from when it fired. An all-clear has no host, and texts of its own.
            let is_past = alert.status == Status::Resolved
                && place(alert).is_some()
                && data.about == NotificationKind::Resolved;
            let before_times = if is_named || alert.ours.is_message { "" } else { what.as_str() };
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
                    [what].into_iter().chain(words::handled(language, alert)),
                ),
                gist: if short || alert.status == Status::Resolved && !alert.ours.is_message {
                    ""
                } else {
                    alert.ours.text.as_deref().unwrap_or(summary)
                },
            }
        };
        let entries = sorted(&data.alerts).into_iter().map(entry).collect();
        let escalation = headline::escalation(data, language);
        Self { title: headline.clone(), headline, escalation, entries }
    }
}
