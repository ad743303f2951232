//! The iPhone app Bark, through a server that forwards to Apple's push service. A notification replaces an earlier
//! one with the same ID, so a retry is shown only once.
//!
//! With a key shared with the app, the server and Apple learn nothing but the recipient.

use super::{
    caller::{Call, OpenSecrets},
    crypt::{BLOCK, encrypt},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    markup::Markup,
    text::{Room, layout},
    text_format::{TextFormat, json_bytes, plain},
};
use crate::{
    alert::Severity, cause::Cause, message::Message, outcome::Class, rate_limit::RateLimit,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use data_encoding::HEXLOWER;
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Bark;

/// The service has no limit; this one keeps the phone usable.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 30, gap_ms: 0, alerts_at_once: ROOM.alerts };

/// Apple allows 4,096 bytes for the whole payload.
const ROOM: Room = Room { all: 3_000, paragraph: 16, line: 3, link: 4, alerts: 25 };

/// Smaller, because the ciphertext grows by a third as Base64.
const ROOM_ENCRYPTED: Room = Room { all: 2_000, ..ROOM };

const FORMAT: TextFormat = TextFormat { escape: plain, size: json_bytes };

#[derive(Deserialize)]
struct ApiResponse {
    code: u16,
    #[serde(default)]
    message: String,
}

impl Dialect for Bark {
    fn service(&self) -> &'static str {
        "Bark"
    }

    fn secrets(&self) -> Vec<&str> {
        [Some(&self.token_secret), self.encrypt_secret.as_ref()]
            .into_iter()
            .flatten()
            .map(String::as_str)
            .collect()
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = read_url(&self.url).map_err(|error| error.to_string())?;
        if let Ok(mut path) = url.path_segments_mut() {
            path.pop_if_empty().push("push");
        }
        let room = if self.encrypt_secret.is_some() { ROOM_ENCRYPTED } else { ROOM };
        let content = layout(message, self.language, FORMAT, room, options.short);
        let title = content.title.clone();
        let level = match content.severity() {
            Some(Severity::Critical) => "critical",
            Some(Severity::Warning) => "timeSensitive",
            None | Some(Severity::Info) => "active",
        };
        // The remaining room is for one short URL, which a tap opens.
        let max_len = if self.encrypt_secret.is_some() { 250 } else { 400 };
        let tap = content.first_link().filter(|link| link.len() <= max_len).map(str::to_owned);
        let text = Markup::none(FORMAT).below_title(&content.without_links());
        let mut body = json!({"title": title, "body": text, "level": level,
            "group": &*options.product, "isArchive": "1"});
        if let Some(link) = tap {
            body["url"] = link.into();
        }
        if let Some(key) = &self.encrypt_secret {
            body = encrypt_body(&body, secrets.of(key))?;
        }
        body["device_key"] = secrets.of(&self.token_secret).into();
        body["id"] = message.data.id.as_str().into();
        Ok(Call::new(url, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { code, message } = serde_json::from_slice(&reply.body).ok()?;
        let detail = format!("Bark {code}: {message}");
        Some(match code {
            200 => SendResult::accepted(Class::Delivered, "delivered"),
            400 if message.contains("device") => {
                SendResult::failed(Class::Rejected, Cause::Recipient, detail)
            }
            429 => SendResult::limited(60_000, detail),
            500.. => SendResult::failed(Class::Retry, Cause::Busy, detail),
            _ => SendResult::unrecognized(detail),
        })
    }
}

/// Encrypts `body` for the app. The error is for people.
fn encrypt_body(body: &Value, key: &str) -> Result<Value, String> {
    let mut random = [0_u8; BLOCK / 2];
    getrandom::fill(&mut random).map_err(|_| "the system gives no random bytes".to_owned())?;
    // The app expects the IV as text.
    let text = HEXLOWER.encode(&random);
    let iv: &[u8; BLOCK] = text.as_bytes().try_into().map_err(|_| "no beginning".to_owned())?;
    let ciphertext = encrypt(key.as_bytes(), iv, body.to_string().as_bytes());
    let ciphertext =
        ciphertext.ok_or("the encryption key must have 16, 24 or 32 characters, as in the app")?;
    Ok(json!({"ciphertext": STANDARD.encode(ciphertext), "iv": text}))
}

#[cfg(test)]
mod tests;
