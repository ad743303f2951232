//! A WeChat official account (微信服务号), which sends template messages to its followers. Fields are short, and a
//! field's name determines its limit. WeChat drops a message whose ID it has seen in the last ten minutes.

mod callback;
mod response;

pub(super) use callback::parse_callback;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, join_url},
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

/// Per follower.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 6, gap_ms: 0, alerts_at_once: ALERTS_AT_ONCE };

/// The ID of a message in its receipt. The callback finds the receipt by it.
fn tracking_id(id: &str) -> String {
    format!("msgid {id}")
}

/// The most characters of a field, by its name without the trailing number.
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

impl Dialect for Wechat {
    fn service(&self) -> &'static str {
        "WeChat"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.app_secret.as_str()]
    }

    /// WeChat returns the same token until it expires. A refresh is forced only after a rejection, since just a few
    /// are allowed a day.
    fn sign_in(&self, secrets: &OpenSecrets, refused: bool) -> Result<Option<Call>, String> {
        let body = json!({
            "grant_type": "client_credential",
            "appid": self.app_id,
            "secret": secrets.of(&self.app_secret),
            "force_refresh": refused,
        });
        Ok(Some(Call::new(join_url(&self.url, &["cgi-bin", "stable_token"])?, body)))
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
        if message.data.to.is_empty() {
            return Err("the channel has no recipient".to_owned());
        }
        let mut url = join_url(&self.url, &["cgi-bin", "message", "template", "send"])?;
        url.query_pairs_mut().append_pair("access_token", secrets.token());
        let fields = self.params.iter().map(|(field, word)| {
            let field_type = field.trim_end_matches(|c: char| c.is_ascii_digit());
            let mut text = match field_type {
                "phrase" => phrase(*word, message, options),
                _ => fill(*word, message, self.language, room(field_type), options),
            };
            if field_type == "character_string" {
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
        // A message can have only one link.
        let of_worst = || links::of(worst(message)?, self.language).into_iter().next();
        if let Some(link) = links::list(&message.data, self.language).or_else(of_worst) {
            body["url"] = link.url.into();
        }
        Ok(Call::new(url, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }

    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&accepted.body).ok()?;
        Some(tracking_id(&response["msgid"].as_u64()?.to_string()))
    }
}

#[cfg(test)]
mod tests;
