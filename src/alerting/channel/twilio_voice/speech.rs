//! The text that a phone call reads out: the most severe alert, and how many others there are.

use crate::{
    alert::Status,
    group::place_of_worst,
    headline::{self, host, sentence, summary},
    message::Message,
    template::worst,
    text_format::shorten,
    words,
};
use watchkeep_model::language::Language;

/// Longer sentences are shortened.
const MAX_SENTENCE_CHARS: usize = 120;

/// The sentences to read out, as plain text without their final full stops.
pub(super) fn sentences(message: &Message, language: Language) -> Vec<String> {
    let data = &message.data;
    let Some(alert) = worst(message) else { return Vec::new() };
    let is_resolved = alert.status == Status::Resolved && !alert.extras.is_message;
    let severity = words::severity(language, alert).unwrap_or_default();
    let opening = match language {
        _ if data.test => words::test_headline(language, &data.receiver),
        Language::En if alert.extras.is_message => "Message".to_owned(),
        Language::Zh if alert.extras.is_message => "消息".to_owned(),
        _ if alert.ended_without_recovery().is_some() => {
            words::explanation(language, alert).unwrap_or_default().to_owned()
        }
        Language::En if is_resolved => "Resolved".to_owned(),
        Language::Zh if is_resolved => "告警已恢复".to_owned(),
        Language::En => format!("{severity} alert"),
        Language::Zh => format!("{severity}告警"),
    };
    let name = words::name(alert, language);
    let subject = match (language, place_of_worst(data).as_deref()) {
        (Language::Zh, Some(host)) => format!("{host} 上的 {name}"),
        (_, host) => words::on(language, name, host.unwrap_or_default()),
    };
    // The summary describes the problem as ongoing. A resolved alert needs it only if no host says what it is about.
    let includes_summary = !is_resolved || host(alert).is_none();
    let needs_subject = !includes_summary || sentence(alert).is_none();
    let n_same_status =
        data.alerts.iter().filter(|other| other.status == alert.status).count() as u64;
    let others = match (language, n_same_status - 1 + data.omitted + data.truncated_alerts) {
        (_, 0) => None,
        (Language::En, 1) => Some("And 1 more alert".to_owned()),
        (Language::En, n) => Some(format!("And {n} more alerts")),
        (Language::Zh, n) => Some(format!("另有 {n} 条告警")),
    };
    let sentences = [
        Some(opening),
        needs_subject.then_some(subject),
        summary(alert)
            .filter(|_| includes_summary)
            .map(|text| text.trim_end_matches(['.', '。']).to_owned()),
        others,
        headline::escalation(data, language),
    ];
    sentences.into_iter().flatten().map(|text| shorten(&text, MAX_SENTENCE_CHARS)).collect()
}
