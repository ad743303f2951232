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
use watchkeep_text::t;

/// Longer sentences are shortened.
const MAX_SENTENCE_CHARS: usize = 120;

/// The sentences to read out, as plain text without their final full stops.
pub(super) fn sentences(message: &Message, language: Language) -> Vec<String> {
    let data = &message.data;
    let Some(alert) = worst(message) else { return Vec::new() };
    let is_resolved = alert.status == Status::Resolved && !alert.extras.is_message;
    let severity = words::severity(language, alert).unwrap_or_default();
    let opening = if data.test {
        words::test_headline(language, &data.receiver)
    } else if alert.extras.is_message {
        t!(language, message.call_pushed).to_owned()
    } else if alert.ended_without_recovery().is_some() {
        words::explanation(language, alert).unwrap_or_default().to_owned()
    } else if is_resolved {
        t!(language, message.call_resolved).to_owned()
    } else {
        t!(language, message.call_firing, severity)
    };
    let name = words::name(alert, language);
    let subject = match place_of_worst(data).filter(|host| !host.is_empty()) {
        Some(host) => t!(language, message.call_subject, name, host),
        None => name.to_owned(),
    };
    // The summary describes the problem as ongoing. A resolved alert needs it only if no host says what it is about.
    let includes_summary = !is_resolved || host(alert).is_none();
    let needs_subject = !includes_summary || sentence(alert).is_none();
    let n_same_status =
        data.alerts.iter().filter(|other| other.status == alert.status).count() as u64;
    let n_others = n_same_status - 1 + data.omitted + data.truncated_alerts;
    let others = (n_others > 0).then(|| t!(language, message.call_others, n = n_others));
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
