//! An application of a Gotify server, which may stand where nothing reaches the internet. It takes
//! messages of any length, as fast as they come.

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    markup::Markup,
    reply::classify_vendor,
    script::{Script, bytes, plain},
    text::{Room, say},
};
use crate::{
    alert::Severity,
    message::{MAX_ITEMS, Message},
    outcome::Class,
};
use serde::Deserialize;
use serde_json::json;
use watchkeep_model::spec::channel::Gotify;

/// As much as anybody reads.
const ROOM: Room = Room { all: 100_000, apart: 10, line: 2, link: 3, alerts: MAX_ITEMS };

const SCRIPT: Script = Script { put: plain, size: bytes };

#[derive(Deserialize)]
struct ApiResponse {
    /// Of the message.
    id: Option<u64>,
    error: Option<String>,
    #[serde(default, rename = "errorDescription")]
    description: String,
}

impl Dialect for Gotify {
    fn service(&self) -> &'static str {
        "Gotify"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.token_secret.as_str()]
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = read_url(&self.url).map_err(|error| error.to_string())?;
        if let Ok(mut way) = url.path_segments_mut() {
            way.pop_if_empty().push("message");
        }
        let said = say(message, self.language, SCRIPT, ROOM, manner.short);
        // From 4 on a phone makes a sound, from 8 on it shows over everything else.
        let priority = match said.severity() {
            None | Some(Severity::Info) => 2,
            Some(Severity::Warning) => 5,
            Some(Severity::Critical) => 8,
        };
        let text = Markup::none(SCRIPT).below_title(&said);
        let mut body = json!({"title": said.title, "message": text, "priority": priority});
        if let Some(link) = said.first_link() {
            body["extras"] = json!({"client::notification": {"click": {"url": link}}});
        }
        let token = secrets.of(&self.token_secret).to_owned();
        Ok(Call { headers: vec![("x-gotify-key", token)], ..Call::new(url, body) })
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { id, error, description } = serde_json::from_slice(&reply.body).ok()?;
        if reply.status.is_success() {
            return id.map(|_| SendResult::taken(Class::Delivered, "delivered"));
        }
        let error = error?;
        let judged = classify_vendor(reply);
        Some(SendResult::Ended(judged.in_words(format!("Gotify: {error}, {description}"))))
    }
}

#[cfg(test)]
mod tests;
