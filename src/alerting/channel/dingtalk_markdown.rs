//! DingTalk's Markdown, for its robots and applications.

use super::{
    markup::Markup,
    text::{AlertText, MessageText},
    text_format::{TextFormat, json_bytes},
};

/// Sizes are counted in bytes of the JSON request.
pub(super) const FORMAT: TextFormat = TextFormat { escape, size: json_bytes };

const MARKUP: Markup = Markup {
    text_format: FORMAT,
    strong: |text| format!("**{text}**"),
    quote: "> ",
    link: |label, url| format!("[{label}]({url})"),
    link_separator: " · ",
};

fn escape(c: char, _: Option<char>, into: &mut String) {
    if "\\`*_[]<>#~|!".contains(c) {
        into.push('\\');
    }
    into.push(c);
}

/// Every line is a paragraph of its own, except in a list of alerts.
pub(super) fn markdown(content: &MessageText) -> String {
    let mut parts = vec![format!("### {}", content.headline)];
    if content.has_paragraphs {
        parts.extend(MARKUP.lines(content).into_iter().filter(|line| !line.is_empty()));
    } else {
        parts.extend(content.escalation.clone());
        let line = |alert: &AlertText| format!("- {}", MARKUP.first_line(alert));
        parts.push(content.alerts.iter().map(line).collect::<Vec<_>>().join("\n"));
        parts.extend(MARKUP.links(&content.links));
        parts.extend(content.notes.iter().cloned());
    }
    parts.join("\n\n")
}
