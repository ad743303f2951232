//! Markdown as DingTalk reads it, of its robots and applications.

use super::{
    markup::Markup,
    script::{Script, json_bytes},
    text::{AlertText, MessageText},
};

/// Counted as in the JSON of a request.
pub(super) const SCRIPT: Script = Script { put, size: json_bytes };

const MARKUP: Markup = Markup {
    script: SCRIPT,
    strong: |text| format!("**{text}**"),
    quote: "> ",
    link: |label, url| format!("[{label}]({url})"),
    between: " · ",
};

fn put(c: char, _: Option<char>, into: &mut String) {
    if "\\`*_[]<>#~|!".contains(c) {
        into.push('\\');
    }
    into.push(c);
}

/// A paragraph each, but for the lines of a list.
pub(super) fn markdown(said: &AlertText) -> String {
    let mut parts = vec![format!("### {}", said.headline)];
    if said.apart {
        parts.extend(MARKUP.lines(said).into_iter().filter(|line| !line.is_empty()));
    } else {
        parts.extend(said.escalation.clone());
        let line = |alert: &MessageText| format!("- {}", MARKUP.first_line(alert));
        parts.push(said.alerts.iter().map(line).collect::<Vec<_>>().join("\n"));
        parts.extend(MARKUP.links(&said.links));
        parts.extend(said.notes.iter().cloned());
    }
    parts.join("\n\n")
}
