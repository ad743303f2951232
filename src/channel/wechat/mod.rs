//! A WeChat official account (微信服务号), which sends template messages to those who follow it. What stands
//! in a field is short: how short is in the field's name. A message that comes again within ten minutes is
//! shown once, by its id.

mod callback;
mod response;

pub(super) use callback::hear;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, below},
    links,
    template::{ALERTS_AT_ONCE, fill, worst},
    token::TokenGrant,
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use serde_json::{Map, Value, json};
use watchkeep_model::{
    language::Language,
    spec::channel::{TemplateWord, Wechat},
};

/// One follower is not written to more often.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 6, gap_ms: 0, alerts_at_once: ALERTS_AT_ONCE };

/// How receipts name a message: WeChat says later by this whether a follower got it.
fn number(id: &str) -> String {
    format!("msgid {id}")
}

/// How many characters a field takes, by its name without the number.
const fn room(sort: &str) -> usize {
    match sort.as_bytes() {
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

impl Dialect for Wechat {
    fn service(&self) -> &'static str {
        "WeChat"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.app_secret.as_str()]
    }

    /// The same token for its whole life, unless it is refused: another one can be had a few times a day.
    fn sign_in(&self, secrets: &OpenSecrets, refused: bool) -> Result<Option<Call>, String> {
        let body = json!({
            "grant_type": "client_credential",
            "appid": self.app_id,
            "secret": secrets.of(&self.app_secret),
            "force_refresh": refused,
        });
        Ok(Some(Call::new(below(&self.url, &["cgi-bin", "stable_token"])?, body)))
    }

    fn granted(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        response::granted(&reply.body)
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient".to_owned());
        }
        let mut url = below(&self.url, &["cgi-bin", "message", "template", "send"])?;
        url.query_pairs_mut().append_pair("access_token", secrets.token());
        let fields = self.params.iter().map(|(field, word)| {
            let sort = field.trim_end_matches(|c: char| c.is_ascii_digit());
            let mut text = match sort {
                "phrase" => phrase(*word, message, options),
                _ => fill(*word, message, self.language, room(sort), options),
            };
            if sort == "character_string" {
                text.retain(|c| c.is_ascii());
            }
            if text.is_empty() {
                text.push('-');
            }
            (field.clone(), json!({"value": text}))
        });
        let mut body = json!({
            "touser": message.data.to,
            "template_id": self.template,
            "client_msg_id": message.data.id,
            "data": Value::Object(fields.collect::<Map<_, _>>()),
        });
        // It has room for one.
        let of_worst = || links::of(worst(message)?, self.language).into_iter().next();
        if let Some(link) = links::list(&message.data, self.language).or_else(of_worst) {
            body["url"] = link.url.into();
        }
        Ok(Call::new(url, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }

    fn number(&self, taken: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&taken.body).ok()?;
        Some(number(&answer["msgid"].as_u64()?.to_string()))
    }
}

#[cfg(test)]
mod tests;
