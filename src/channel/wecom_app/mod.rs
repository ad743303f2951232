//! An application of a company in WeCom (企业微信应用消息). It writes with a token that it has for its
//! secret, good for two hours.
//!
//! Messages are plain text with links: Markdown is not shown to those who read them in WeChat. What is too
//! long is cut there, and what is too much for a member is dropped, both without a word, so neither may
//! happen. A request that comes again within half an hour is answered and not shown: an attempt that may
//! have arrived is safe to repeat, as long as two messages never are the same. Each has its time for that.
//!
//! Where WeCom can call back, a message about one alert that can be taken is a card with a button for it.
//! A card can be changed once: then it says who has taken the alert.

mod callback;
mod response;

pub(super) use callback::hear;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, below},
    links::LinkTarget,
    markup::Markup,
    script::{Script, bytes, plain, utf16},
    text::{AlertText, Room, say},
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

/// Of 2,048 bytes, with a line for the time.
const ROOM: Room = Room { all: 2_010, apart: 10, line: 2, link: 20, alerts: 30 };

/// So long a request is known, in seconds.
const REMEMBERED: u32 = 1_800;

const SCRIPT: Script = Script { put, size: bytes };

const MARKUP: Markup = Markup {
    link: |label, url| format!("<a href=\"{url}\">{label}</a>"),
    between: " · ",
    ..Markup::none(SCRIPT)
};

/// Nothing can be escaped there: a blank keeps a `<` from being a link.
fn put(c: char, next: Option<char>, into: &mut String) {
    into.push(c);
    if c == '<' && next.is_some_and(|next| next.is_ascii_alphabetic() || next == '/') {
        into.push(' ');
    }
}

/// Longest title of a card, and text below it, in characters.
const TITLE: usize = 60;
const TEXT: usize = 300;
/// Longest address that a card opens.
const ADDRESS: usize = 1_024;

/// A card about one alert, with a button that takes it; `None` where nobody can.
fn card(said: &AlertText, id: &str) -> Option<Value> {
    let [alert] = said.alerts.as_slice() else { return None };
    let take = alert.links.iter().find(|link| link.ticket().is_some())?;
    let plain = Script { put: plain, size: utf16 };
    let lines =
        said.escalation.iter().chain([&alert.about]).chain(&alert.texts).map(String::as_str);
    let text = lines.collect::<Vec<_>>().join("\n");
    let mut card = json!({
        "card_type": "button_interaction",
        "main_title": {"title": plain.cut(&said.title, TITLE)},
        "sub_title_text": plain.cut_lines(&text, TEXT, 1),
        "task_id": id,
        "button_list": [{"text": take.label, "style": 1, "key": take.ticket()}],
    });
    let page = alert.links.iter().find(|link| link.leads == LinkTarget::Page);
    if let Some(page) = page.filter(|page| page.url.len() <= ADDRESS) {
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
        let mut url = below(&self.url, &["cgi-bin", "gettoken"])?;
        let secret = secrets.of(&self.app_secret);
        url.query_pairs_mut()
            .append_pair("corpid", &self.corp_id)
            .append_pair("corpsecret", secret);
        Ok(Some(Call::get(url)))
    }

    fn granted(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        response::granted(&reply.body)
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = below(&self.url, &["cgi-bin", "message", "send"])?;
        url.query_pairs_mut().append_pair("access_token", secrets.token());
        let at = times::millisecond(message.timestamp, self.language);
        let room = ROOM.without(at.len() + 1);
        let said = say(message, self.language, SCRIPT, room, manner.short);
        let everybody = self.users.iter().any(|who| who == "all");
        let users = if everybody { "@all".to_owned() } else { self.users.join("|") };
        let numbers = |of: &[u32]| of.iter().map(u32::to_string).collect::<Vec<_>>().join("|");
        let mut body = json!({
            "touser": users,
            "toparty": numbers(&self.departments),
            "totag": numbers(&self.tags),
            "agentid": self.agent_id,
            "enable_duplicate_check": 1,
            "duplicate_check_interval": REMEMBERED,
        });
        let presses = self.callback_secret.is_some() && !manner.short;
        let card = presses.then(|| card(&said, &message.data.id)).flatten();
        let (sort, content) = match card {
            Some(card) => ("template_card", card),
            None => ("text", json!({"content": format!("{}\n{at}", MARKUP.text(&said))})),
        };
        body["msgtype"] = sort.into();
        body[sort] = content;
        Ok(Call::new(url, body))
    }

    /// The one change of a card is kept for who takes the alert.
    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        let is_taken = message.data.alerts.iter().all(|alert| alert.ours.acknowledged_by.is_some());
        (message.data.changes.is_some() && !is_taken).then_some("the card stays as it is")
    }

    fn number(&self, taken: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&taken.body).ok()?;
        Some(format!("msgid {}", answer["msgid"].as_str()?))
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&reply.body).ok()?;
        answer["response_code"].as_str().filter(|code| !code.is_empty()).map(str::to_owned)
    }

    fn change(
        &self,
        named: &str,
        message: &Message,
        _manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = below(&self.url, &["cgi-bin", "message", "update_template_card"])?;
        url.query_pairs_mut().append_pair("access_token", secrets.token());
        let handled = message.data.alerts.iter().find_map(|it| words::handled(self.language, it));
        let body = json!({
            "atall": 1,
            "agentid": self.agent_id,
            "response_code": named,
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
