//! The app Bark on an iPhone, by way of a server that knows Apple's. A notification replaces the one
//! that was sent before under the same id, so one that may have arrived is shown once.
//!
//! With a key that the app has, too, the server and Apple are told no more than whom it is for.

use super::{
    caller::{Call, OpenSecrets},
    crypt::{BLOCK, encrypt},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    markup::Markup,
    script::{Script, json_bytes, plain},
    text::{Room, say},
};
use crate::{
    alert::Severity, cause::Cause, message::Message, outcome::Class, rate_limit::RateLimit,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use data_encoding::HEXLOWER;
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Bark;

/// Nobody limits it, but an iPhone is a small place.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 30, gap_ms: 0, alerts_at_once: ROOM.alerts };

/// Of the 4,096 bytes that Apple takes for everything.
const ROOM: Room = Room { all: 3_000, apart: 16, line: 3, link: 4, alerts: 25 };

/// The same of a text that is encrypted, and a third longer as Base64.
const SEALED: Room = Room { all: 2_000, ..ROOM };

const SCRIPT: Script = Script { put: plain, size: json_bytes };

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
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = read_url(&self.url).map_err(|error| error.to_string())?;
        if let Ok(mut way) = url.path_segments_mut() {
            way.pop_if_empty().push("push");
        }
        let room = if self.encrypt_secret.is_some() { SEALED } else { ROOM };
        let said = say(message, self.language, SCRIPT, room, manner.short);
        let title = said.title.clone();
        let level = match said.severity() {
            Some(Severity::Critical) => "critical",
            Some(Severity::Warning) => "timeSensitive",
            None | Some(Severity::Info) => "active",
        };
        // The room that is left is for one short address, which a tap opens.
        let longest = if self.encrypt_secret.is_some() { 250 } else { 400 };
        let tap = said.first_link().filter(|link| link.len() <= longest).map(str::to_owned);
        let text = Markup::none(SCRIPT).below_title(&said.without_links());
        let mut body = json!({"title": title, "body": text, "level": level,
            "group": &*manner.product, "isArchive": "1"});
        if let Some(link) = tap {
            body["url"] = link.into();
        }
        if let Some(key) = &self.encrypt_secret {
            body = sealed(&body, secrets.of(key))?;
        }
        body["device_key"] = secrets.of(&self.token_secret).into();
        body["id"] = message.data.id.as_str().into();
        Ok(Call::new(url, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { code, message } = serde_json::from_slice(&reply.body).ok()?;
        let said = format!("Bark {code}: {message}");
        Some(match code {
            200 => SendResult::taken(Class::Delivered, "delivered"),
            400 if message.contains("device") => {
                SendResult::ended(Class::Rejected, Cause::Recipient, said)
            }
            429 => SendResult::limited(60_000, said),
            500.. => SendResult::ended(Class::Retry, Cause::Busy, said),
            _ => SendResult::unrecognized(said),
        })
    }
}

/// What only the app reads. The error is for people.
fn sealed(body: &Value, key: &str) -> Result<Value, String> {
    let mut random = [0_u8; BLOCK / 2];
    getrandom::fill(&mut random).map_err(|_| "the system gives no random bytes".to_owned())?;
    // The app takes a text for it.
    let text = HEXLOWER.encode(&random);
    let begin: &[u8; BLOCK] = text.as_bytes().try_into().map_err(|_| "no beginning".to_owned())?;
    let sealed = encrypt(key.as_bytes(), begin, body.to_string().as_bytes());
    let sealed =
        sealed.ok_or("the encryption key must have 16, 24 or 32 characters, as in the app")?;
    Ok(json!({"ciphertext": STANDARD.encode(sealed), "iv": text}))
}

#[cfg(test)]
mod tests;
