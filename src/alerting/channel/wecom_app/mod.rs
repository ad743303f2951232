//! A company's WeCom application (企业微信应用消息). It sends with an access token that lasts two hours.
//!
//! Messages are plain text with links, because users who read them in WeChat cannot see Markdown. WeCom silently
//! truncates long messages and drops those over a member's rate limit, so we must avoid both. It also drops a request
//! that it has seen in the last half hour. That makes retries safe as long as no two messages are identical, so each
//! includes its time.
//!
//! If callbacks are configured, a message about one unacknowledged alert is a card with a button. A card can be
//! edited only once, to show who acknowledged the alert.

mod callback;
mod response;

pub(super) use callback::parse_callback;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, join_url},
    links::LinkTarget,
    markup::Markup,
    text::{MessageText, Room, layout},
    text_format::{TextFormat, bytes, plain, utf16},
    times,
    token::TokenGrant,
    words,
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use serde_json::{Value, json};
use watchkeep_model::spec::channel::WecomApp;

/// A member is shown thirty a minute.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 28, gap_ms: 0, alerts_at_once: ROOM.alerts };

/// The limit is 2,048 bytes, including a line for the time.
const ROOM: Room = Room { all: 2_010, paragraph: 10, line: 2, link: 20, alerts: 30 };

/// How long WeCom drops duplicates, in seconds.
const DUPLICATE_CHECK_SECONDS: u32 = 1_800;

const FORMAT: TextFormat = TextFormat { escape, size: bytes };

const MARKUP: Markup = Markup {
    link: |label, url| format!("<a href=\"{url}\">{label}</a>"),
    link_separator: " · ",
    ..Markup::none(FORMAT)
};

/// WeCom has no escaping, so a space keeps a `<` from starting a link.
fn escape(c: char, next: Option<char>, into: &mut String) {
    into.push(c);
    if c == '<' && next.is_some_and(|next| next.is_ascii_alphabetic() || next == '/') {
        into.push(' ');
    }
}

/// Longest title and text of a card, in characters.
const MAX_TITLE: usize = 60;
const MAX_TEXT: usize = 300;
/// Longest address that a card opens.
const MAX_URL: usize = 1_024;

/// A card with an acknowledge button; `None` unless there is exactly one alert, and it can be acknowledged.
fn card(rendered: &MessageText, id: &str) -> Option<Value> {
    let [alert] = rendered.alerts.as_slice() else { return None };
    let acknowledge = alert.links.iter().find(|link| link.ticket().is_some())?;
    let plain = TextFormat { escape: plain, size: utf16 };
    let lines =
        rendered.escalation.iter().chain([&alert.about]).chain(&alert.texts).map(String::as_str);
    let text = lines.collect::<Vec<_>>().join("\n");
    let mut card = json!({
        "card_type": "button_interaction",
        "main_title": {"title": plain.cut(&rendered.title, MAX_TITLE)},
        "sub_title_text": plain.cut_lines(&text, MAX_TEXT, 1),
        "task_id": id,
        "button_list": [{"text": acknowledge.label, "style": 1, "key": acknowledge.ticket()}],
    });
    let page = alert.links.iter().find(|link| link.target == LinkTarget::Page);
    if let Some(page) = page.filter(|page| page.url.len() <= MAX_URL) {
        card["card_action"] = json!({"type": 1, "url": page.url});
    }
    Some(card)
}

impl Dialect for WecomApp {
    fn service(&self) -> &'static str {
        "WeCom"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.app_secret.as_str()]
    }

    fn sign_in(&self, secrets: &OpenSecrets, _refused: bool) -> Result<Option<Call>, String> {
        let mut url = join_url(&self.url, &["cgi-bin", "gettoken"])?;
        let secret = secrets.of(&self.app_secret);
        url.query_pairs_mut()
            .append_pair("corpid", &self.corp_id)
            .append_pair("corpsecret", secret);
        Ok(Some(Call::get(url)))
    }

    fn parse_token(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        response::parse_token(&reply.body)
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = join_url(&self.url, &["cgi-bin", "message", "send"])?;
        url.query_pairs_mut().append_pair("access_token", secrets.token());
        let at = times::millisecond(message.timestamp, self.language);
        let room = ROOM.without(at.len() + 1);
        let rendered = layout(message, self.language, FORMAT, room, options.short);
        let everybody = self.users.iter().any(|who| who == "all");
        let users = if everybody { "@all".to_owned() } else { self.users.join("|") };
        let numbers = |of: &[u32]| of.iter().map(u32::to_string).collect::<Vec<_>>().join("|");
        let mut body = json!({
            "touser": users,
            "toparty": numbers(&self.departments),
            "totag": numbers(&self.tags),
            "agentid": self.agent_id,
            "enable_duplicate_check": 1,
            "duplicate_check_interval": DUPLICATE_CHECK_SECONDS,
        });
        let interactive = self.callback_secret.is_some() && !options.short;
        let card = interactive.then(|| card(&rendered, &message.data.id)).flatten();
        let (message_type, content) = match card {
            Some(card) => ("template_card", card),
            None => ("text", json!({"content": format!("{}\n{at}", MARKUP.text(&rendered))})),
        };
        body["msgtype"] = message_type.into();
        body[message_type] = content;
        Ok(Call::new(url, body))
    }

    /// A card can be edited only once, so that edit is saved for the acknowledgement.
    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        let is_acknowledged =
            message.data.alerts.iter().all(|alert| alert.extras.acknowledged_by.is_some());
        (message.data.changes.is_some() && !is_acknowledged).then_some("the card stays as it is")
    }

    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&accepted.body).ok()?;
        Some(format!("msgid {}", response["msgid"].as_str()?))
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&reply.body).ok()?;
        response["response_code"].as_str().filter(|code| !code.is_empty()).map(str::to_owned)
    }

    fn change(
        &self,
        message_id: &str,
        message: &Message,
        _options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = join_url(&self.url, &["cgi-bin", "message", "update_template_card"])?;
        url.query_pairs_mut().append_pair("access_token", secrets.token());
        let handled = message.data.alerts.iter().find_map(|it| words::handled(self.language, it));
        let body = json!({
            "atall": 1,
            "agentid": self.agent_id,
            "response_code": message_id,
            "button": {"replace_name": handled.unwrap_or_default()},
        });
        Ok(Call::new(url, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }
}

#[cfg(test)]
mod tests;
