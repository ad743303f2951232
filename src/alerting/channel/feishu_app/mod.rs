//! A company's own Feishu or Lark application (飞书企业自建应用), which sends cards to users and groups with an access
//! token. A message has the same ID on every attempt, and Feishu drops duplicates for an hour.

mod callback;
mod response;

pub(super) use callback::{callback_response, parse_callback, value};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    feishu_card::card,
    http::{Reply, join_url},
    text::{Room, layout},
    text_format::{TextFormat, json_bytes, plain},
    token::TokenGrant,
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use bytes::Bytes;
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_model::{language::Language, spec::channel::FeishuApp};
use watchkeep_text::t;

/// Feishu allows five a second per recipient; in a group, all bots share that.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 90, gap_ms: 500, alerts_at_once: ROOM.alerts };

/// A card may have 30 KB.
const ROOM: Room = Room { all: 20_000, paragraph: 130, line: 4, link: 90, alerts: 100 };

const FORMAT: TextFormat = TextFormat { escape: plain, size: json_bytes };

/// The type of a recipient's ID, from its form.
fn id_type(to: &str) -> &'static str {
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

/// An element that shows the uploaded picture `key`.
fn image(key: &str, language: Language) -> Value {
    let alt = json!({"tag": "plain_text", "content": t!(language, message.picture)});
    json!({"tag": "img", "img_key": key, "alt": alt})
}

/// The card. `update_multi` makes later edits visible to all readers.
fn render(app: &FeishuApp, message: &Message, options: &SendOptions) -> Value {
    let content = layout(message, app.language, FORMAT, ROOM, options.short || options.plain);
    let content = if options.plain { content.without_links() } else { content };
    let interactive = app.callback_secret.is_some();
    let mut card = card(&content, &content.headline, &[], interactive);
    card["config"]["update_multi"] = true.into();
    if let (Some(key), Some(elements)) = (&options.picture, card["elements"].as_array_mut()) {
        // After the text of the first alert, before its buttons.
        elements.insert(
            elements.len().min(1 + usize::from(content.escalation.is_some())),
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
        let path = ["open-apis", "auth", "v3", "tenant_access_token", "internal"];
        let body = json!({"app_id": self.app_id, "app_secret": secrets.of(&self.app_secret)});
        Ok(Some(Call::new(join_url(&self.url, &path)?, body)))
    }

    fn parse_token(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        response::parse_token(reply)
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let to = message.data.to.as_str();
        if to.is_empty() {
            return Err("the channel has no recipient".to_owned());
        }
        let mut url = join_url(&self.url, &["open-apis", "im", "v1", "messages"])?;
        url.query_pairs_mut().append_pair("receive_id_type", id_type(to));
        let body = json!({
            "receive_id": to,
            "msg_type": "interactive",
            "content": render(self, message, options).to_string(),
            "uuid": message.data.id,
        });
        Ok(Call { headers: bearer(secrets), ..Call::new(url, body) })
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&reply.body).ok()?;
        response["data"]["message_id"].as_str().map(str::to_owned)
    }

    fn change(
        &self,
        message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = join_url(&self.url, &["open-apis", "im", "v1", "messages", message_id])?;
        let body = json!({"content": render(self, message, options).to_string()});
        let method = Method::PATCH;
        let headers = bearer(secrets);
        Ok(Call { method, headers, ..Call::new(url, body) })
    }

    fn upload(&self, picture: &Bytes, secrets: &OpenSecrets) -> Option<Call> {
        let url = join_url(&self.url, &["open-apis", "im", "v1", "images"]).ok()?;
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
