//! An application of a company in Feishu or Lark (飞书企业自建应用), which sends cards to people and groups
//! with a token that it has for its secret. The same message is shown once an hour: it has an id that is
//! the same on every attempt.

mod callback;
mod response;

pub(super) use callback::{answer, hear, value};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    feishu_card::card,
    http::{Reply, below},
    script::{Script, json_bytes, plain},
    text::{Room, say},
    token::TokenGrant,
    words,
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use bytes::Bytes;
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_model::{language::Language, spec::channel::FeishuApp};

/// Five a second to somebody, in a group shared with all other bots there.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 90, gap_ms: 500, alerts_at_once: ROOM.alerts };

/// Of the 30 KB that a card may have.
const ROOM: Room = Room { all: 20_000, apart: 130, line: 4, link: 90, alerts: 100 };

const SCRIPT: Script = Script { put: plain, size: json_bytes };

/// What sort of id it is, by its looks.
fn sort(to: &str) -> &'static str {
    match to.split_once('_') {
        _ if to.contains('@') => "email",
        Some(("oc", _)) => "chat_id",
        Some(("ou", _)) => "open_id",
        Some(("on", _)) => "union_id",
        _ => "user_id",
    }
}

fn bearer(secrets: &OpenSecrets) -> Vec<(&'static str, String)> {
    vec![("authorization", format!("Bearer {}", secrets.token()))]
}

/// The picture that the application was given before, by its key.
fn image(key: &str, language: Language) -> Value {
    let said = json!({"tag": "plain_text", "content": words::picture(language)});
    json!({"tag": "img", "img_key": key, "alt": said})
}

/// The card, which everybody sees change.
fn write(app: &FeishuApp, message: &Message, manner: &SendOptions) -> Value {
    let said = say(message, app.language, SCRIPT, ROOM, manner.short || manner.plain);
    let said = if manner.plain { said.without_links() } else { said };
    let presses = app.callback_secret.is_some();
    let mut card = card(&said, &said.headline, &[], presses);
    card["config"]["update_multi"] = true.into();
    if let (Some(key), Some(elements)) = (&manner.picture, card["elements"].as_array_mut()) {
        // After the text of the first alert, before its buttons.
        elements.insert(
            elements.len().min(1 + usize::from(said.escalation.is_some())),
            image(key, app.language),
        );
    }
    card
}

impl Dialect for FeishuApp {
    fn service(&self) -> &'static str {
        "Feishu"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.app_secret.as_str()]
    }

    fn sign_in(&self, secrets: &OpenSecrets, _refused: bool) -> Result<Option<Call>, String> {
        let way = ["open-apis", "auth", "v3", "tenant_access_token", "internal"];
        let body = json!({"app_id": self.app_id, "app_secret": secrets.of(&self.app_secret)});
        Ok(Some(Call::new(below(&self.url, &way)?, body)))
    }

    fn granted(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        response::granted(reply)
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let to = message.data.to.as_str();
        if to.is_empty() {
            return Err("the channel has no recipient".to_owned());
        }
        let mut url = below(&self.url, &["open-apis", "im", "v1", "messages"])?;
        url.query_pairs_mut().append_pair("receive_id_type", sort(to));
        let body = json!({
            "receive_id": to,
            "msg_type": "interactive",
            "content": write(self, message, manner).to_string(),
            "uuid": message.data.id,
        });
        Ok(Call { headers: bearer(secrets), ..Call::new(url, body) })
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&reply.body).ok()?;
        answer["data"]["message_id"].as_str().map(str::to_owned)
    }

    fn change(
        &self,
        named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = below(&self.url, &["open-apis", "im", "v1", "messages", named])?;
        let body = json!({"content": write(self, message, manner).to_string()});
        let (method, headers) = (Method::PATCH, bearer(secrets));
        Ok(Call { method, headers, ..Call::new(url, body) })
    }

    fn upload(&self, picture: &Bytes, secrets: &OpenSecrets) -> Option<Call> {
        let url = below(&self.url, &["open-apis", "im", "v1", "images"]).ok()?;
        let call = Call::new(url, json!({"image_type": "message"}));
        let picture = Some(("image", picture.clone()));
        Some(Call { headers: bearer(secrets), picture, ..call })
    }

    fn picture_id(&self, reply: &Reply) -> Option<String> {
        response::image_key(reply)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(reply)
    }
}

#[cfg(test)]
mod tests;
