//! Message cards of Feishu and Lark, for robots and applications. Texts of alerts go into plain-text elements, so
//! they are never read as markup.

use super::{
    feishu_app,
    links::{Link, LinkTarget},
    text::{AlertText, MessageText},
};
use crate::alert::Severity;
use serde_json::{Value, json};

/// `mention` holds user IDs. If `interactive`, the acknowledge button sends a callback instead of opening a page.
pub(super) fn card(
    content: &MessageText,
    headline: &str,
    mention: &[String],
    interactive: bool,
) -> Value {
    let template = match content.severity() {
        None => "green",
        Some(Severity::Info) => "blue",
        Some(Severity::Warning) => "orange",
        Some(Severity::Critical) => "red",
    };
    let mut elements: Vec<Value> = if content.has_paragraphs {
        content.alerts.iter().flat_map(|alert| alert_elements(alert, interactive)).collect()
    } else {
        let line =
            |alert: &AlertText| format!("{} {}", alert.name, alert.about).trim_start().to_owned();
        let list = plain(&content.alerts.iter().map(line).collect::<Vec<_>>().join("\n"));
        [list].into_iter().chain(buttons(&content.links, false)).collect()
    };
    if let Some(escalation) = &content.escalation {
        elements.insert(0, plain(escalation));
    }
    if !content.notes.is_empty() {
        elements.push(plain(&content.notes.join("\n")));
    }
    if !mention.is_empty() {
        let mentions = mention.iter().map(|who| format!("<at id={who}></at>"));
        let mentions = mentions.collect::<Vec<_>>().join(" ");
        elements.push(json!({"tag": "markdown", "content": mentions}));
    }
    json!({
        "config": {"wide_screen_mode": true},
        "header": {"template": template, "title": {"tag": "plain_text", "content": headline}},
        "elements": elements,
    })
}

fn plain(text: &str) -> Value {
    json!({"tag": "div", "text": {"tag": "plain_text", "content": text}})
}

fn alert_elements(alert: &AlertText, interactive: bool) -> Vec<Value> {
    let lines = [&alert.name, &alert.about].into_iter().chain(&alert.texts);
    let lines: Vec<&str> = lines.map(String::as_str).filter(|line| !line.is_empty()).collect();
    [plain(&lines.join("\n"))].into_iter().chain(buttons(&alert.links, interactive)).collect()
}

/// Each button opens its link, except for the acknowledge button of an interactive card.
fn buttons(links: &[Link], interactive: bool) -> Option<Value> {
    let button = |link: &Link| {
        let style = if link.target == LinkTarget::Acknowledge { "primary" } else { "default" };
        let text = json!({"tag": "plain_text", "content": link.label});
        match link.ticket().filter(|_| interactive) {
            Some(ticket) => json!({"tag": "button", "type": style, "text": text,
                "value": feishu_app::value(ticket)}),
            None => json!({"tag": "button", "type": style, "url": link.url, "text": text}),
        }
    };
    let buttons: Vec<Value> = links.iter().map(button).collect();
    (!buttons.is_empty()).then(|| json!({"tag": "action", "actions": buttons}))
}
