//! A WeChat official account (微信服务号), which sends template messages to its followers. Fields are short, and a
//! field's name determines its limit. WeChat drops a message whose ID it has seen in the last ten minutes.

mod callback;
mod field;
mod response;

pub(super) use callback::parse_callback;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, join_url},
    links,
    template::{ALERTS_AT_ONCE, worst},
    token::TokenGrant,
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use serde_json::{Map, Value, json};
use watchkeep_model::spec::channel::Wechat;

/// Per follower.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 6, gap_ms: 0, alerts_at_once: ALERTS_AT_ONCE };

/// The ID of a message in its receipt. The callback finds the receipt by it.
fn tracking_id(id: &str) -> String {
    format!("msgid {id}")
}

impl Dialect for Wechat {
    fn service(&self) -> &'static str {
        "WeChat"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.app_secret.as_str()]
    }

    /// All channels of an account get the same token until it expires. Only 20 refreshes a day may be forced.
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
        let fields = self.params.iter().map(|(name, word)| {
            (name.clone(), json!({"value": field::value(self, name, *word, message, options)}))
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
