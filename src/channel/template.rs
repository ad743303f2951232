//! What stands in the variables of a template that a service has approved: a few characters each, no
//! address and no markup. Such a message cannot name every alert, so it names the worst and counts them.

use super::{
    script::{Script, plain},
    times,
    words::{self, name},
};
use crate::{
    alert::Severity,
    message::{AlertView, Message},
};
use watchkeep_model::{language::Language, spec::channel::TemplateWord};

/// More alerts are not waited for than a message tells of anyway.
pub(super) const ALERTS_AT_ONCE: usize = crate::message::MAX_ITEMS;

/// In place of what is not there: services refuse empty variables.
const NOTHING: &str = "-";

const SCRIPT: Script = Script { put: plain, size: one };

const fn one(_: char) -> usize {
    1
}

/// In at most so many characters.
pub(super) fn fill(
    word: TemplateWord,
    message: &Message,
    language: Language,
    room: usize,
) -> String {
    let data = &message.data;
    let Some(alert) = worst(message) else { return NOTHING.to_owned() };
    let label = |name| alert.labels.get(name).map_or("", String::as_str);
    let n_alerts = data.alerts.len() as u64 + data.omitted + data.truncated_alerts;
    let text = match word {
        TemplateWord::Status => match words::standing(data) {
            Some(status) => words::status(language, status).to_owned(),
            None => words::message(language).to_owned(),
        },
        TemplateWord::Name => return named(name(alert, language), n_alerts, room),
        TemplateWord::Severity => label("severity").to_owned(),
        TemplateWord::Instance => label("instance").to_owned(),
        TemplateWord::Summary => {
            let summary = alert.annotations.get("summary").filter(|text| !text.trim().is_empty());
            summary.cloned().unwrap_or_else(|| name(alert, language).to_owned())
        }
        TemplateWord::Count => n_alerts.to_string(),
        TemplateWord::Time => times::minute_in_china(alert.starts_at),
        TemplateWord::Receiver => data.receiver.clone(),
        TemplateWord::Cluster => data.cluster.clone(),
    };
    cut(&text, room)
}

/// Of those that fire, or that are over where all are.
pub(super) fn worst(message: &Message) -> Option<&AlertView> {
    let alerts = message.data.alerts.iter();
    alerts.min_by_key(|alert| (alert.status, Severity::of(&alert.labels)))
}

/// `DiskFull +11`
fn named(name: &str, n_alerts: u64, room: usize) -> String {
    let others = match n_alerts {
        0 | 1 => String::new(),
        n => format!(" +{}", n - 1),
    };
    format!("{}{others}", cut(name, room.saturating_sub(others.len())))
}

fn cut(text: &str, room: usize) -> String {
    // An address would have the whole message refused.
    let text = text.replace("https://", "").replace("http://", "").replace(['【', '】'], " ");
    let cut = SCRIPT.cut(&text, room);
    if cut.is_empty() { NOTHING.to_owned() } else { cut }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message, pushed};

    #[test]
    fn the_worst_is_named_and_all_are_counted() {
        let message = message(vec![alert("Slow", "warning"), alert("DiskFullAgain", "critical")]);
        let said = |word, room| fill(word, &message, Language::Zh, room);
        for (word, text) in [
            (TemplateWord::Status, "告警中"),
            (TemplateWord::Name, "DiskFullAgain +1"),
            (TemplateWord::Severity, "critical"),
            (TemplateWord::Instance, "db-1:9100"),
            (TemplateWord::Summary, "DiskFullAgain is wr…"),
            (TemplateWord::Count, "2"),
            (TemplateWord::Time, "2023-11-15 06:13"),
            (TemplateWord::Receiver, "ops"),
            (TemplateWord::Cluster, "lab"),
        ] {
            assert_eq!(said(word, 20), text);
        }
        assert_eq!(said(TemplateWord::Name, 12), "DiskFull… +1");
    }

    #[test]
    fn a_message_of_a_program_is_called_so() {
        let message = message(vec![pushed("Backup done", "12 GB")]);
        let said = |word| fill(word, &message, Language::Zh, 20);
        assert_eq!(
            (said(TemplateWord::Status), said(TemplateWord::Name)),
            ("消息".into(), "Backup done".into())
        );
        assert_eq!(said(TemplateWord::Summary), "12 GB");
    }

    #[test]
    fn what_is_missing_or_an_address_is_not_refused() {
        let mut odd = alert("", "");
        odd.labels.clear();
        odd.annotations.insert("summary".into(), "see https://wiki.example/【disk】\n".into());
        let message = message(vec![odd]);
        let said = |word| fill(word, &message, Language::En, 35);
        assert_eq!(said(TemplateWord::Instance), "-");
        assert_eq!(said(TemplateWord::Name), "alert");
        assert_eq!(said(TemplateWord::Summary), "see wiki.example/ disk");
    }
}
