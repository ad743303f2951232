//! The values of a template's fields. A field's name, without its number, is its type.

use crate::{alert::Status, dialect::SendOptions, message::Message, template::fill, words};
use watchkeep_model::{
    language::Language,
    spec::channel::{TemplateWord, Wechat},
};
use watchkeep_text::t;

pub(super) fn value(
    channel: &Wechat,
    name: &str,
    word: TemplateWord,
    message: &Message,
    options: &SendOptions,
) -> String {
    let field_type = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let language = channel.language;
    let room = room(field_type);
    let text = |word, room| fill(word, message, language, room, options);
    let status = text(TemplateWord::Status, room);
    let registered = registered_status(message, language);
    let mut params = channel.params.iter();
    let is_status_lost = status != registered
        && params
            .any(|(name, word)| name.starts_with("const") && matches!(word, TemplateWord::Status));
    let value = match (field_type, word) {
        ("phrase", _) => phrase(word, message, options),
        ("const", TemplateWord::Status) => registered.to_owned(),
        ("thing", TemplateWord::Name | TemplateWord::Summary) if is_status_lost => {
            format!("{status} {}", text(word, room - status.chars().count() - 1))
        }
        ("character_string", _) => text(word, room).chars().filter(char::is_ascii).collect(),
        _ => text(word, room),
    };
    if value.is_empty() { "-".to_owned() } else { value }
}

/// A `const` field takes only the two values that its owner has registered. Only a recovery is called resolved.
fn registered_status(message: &Message, language: Language) -> &'static str {
    let has_recovered = words::leading_alert(&message.data)
        .is_some_and(|it| it.status == Status::Resolved && it.ended_without_recovery().is_none());
    if has_recovered {
        t!(language, message.wechat_resolved)
    } else {
        t!(language, message.wechat_firing)
    }
}

/// The most characters of a field.
const fn room(field_type: &str) -> usize {
    match field_type.as_bytes() {
        b"character_string" => 32,
        b"phone_number" => 17,
        b"car_number" => 8,
        b"phrase" => 5,
        _ => 20,
    }
}

/// A field of this type takes Chinese characters only. The status stands in for a text that has others.
fn phrase(word: TemplateWord, message: &Message, options: &SendOptions) -> String {
    let text = |word| fill(word, message, Language::Zh, room("phrase"), options);
    let is_chinese = |text: &String| text.chars().all(|c| ('\u{4e00}'..='\u{9fff}').contains(&c));
    Some(text(word)).filter(is_chinese).unwrap_or_else(|| text(TemplateWord::Status))
}
