//! A card of Feishu's or Lark's, as robots and applications send it. Whatever alerts say stands in elements
//! of plain text, where nothing is markup.

use super::{
    feishu_app,
    links::{Link, LinkTarget},
    text::{AlertText, MessageText},
};
use crate::alert::Severity;
use serde_json::{Value, json};

/// With its headline, and the ids of those whom it mentions. Where it `presses`, buttons take an alert there.
pub(super) fn card(said: &AlertText, headline: &str, mention: &[String], presses: bool) -> Value {
    let template = match said.severity() {
        None => "green",
        Some(Severity::Info) => "blue",
        Some(Severity::Warning) => "orange",
        Some(Severity::Critical) => "red",
    };
    let mut elements: Vec<Value> = if said.apart {
        said.alerts.iter().flat_map(|alert| apart(alert, presses)).collect()
    } else {
        let line = |alert: &MessageText| format!("{} {}", alert.name, alert.about);
        let list = plain(&said.alerts.iter().map(line).collect::<Vec<_>>().join("\n"));
        [list].into_iter().chain(buttons(&said.links, false)).collect()
    };
    if let Some(escalation) = &said.escalation {
        elements.insert(0, plain(escalation));
    }
    if !said.notes.is_empty() {
        elements.push(plain(&said.notes.join("\n")));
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

fn apart(alert: &MessageText, presses: bool) -> Vec<Value> {
    let lines = [&alert.name, &alert.about].into_iter().chain(&alert.texts);
    let lines: Vec<&str> = lines.map(String::as_str).filter(|line| !line.is_empty()).collect();
    [plain(&lines.join("\n"))].into_iter().chain(buttons(&alert.links, presses)).collect()
}

/// Each opens a page, but for those that are pressed.
fn buttons(links: &[Link], presses: bool) -> Option<Value> {
    let button = |link: &Link| {
        let sort = if link.leads == LinkTarget::Acknowledge { "primary" } else { "default" };
        let text = json!({"tag": "plain_text", "content": link.label});
        match link.ticket().filter(|_| presses) {
            Some(ticket) => json!({"tag": "button", "type": sort, "text": text,
                "value": feishu_app::value(ticket)}),
            None => json!({"tag": "button", "type": sort, "url": link.url, "text": text}),
        }
    };
    let buttons: Vec<Value> = links.iter().map(button).collect();
    (!buttons.is_empty()).then(|| json!({"tag": "action", "actions": buttons}))
}
