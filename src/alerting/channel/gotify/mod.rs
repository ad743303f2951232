//! An application on a Gotify server, which can run without internet access. It limits neither size nor rate.

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    markup::Markup,
    reply::classify_vendor,
    text::{Room, layout},
    text_format::{TextFormat, bytes, plain},
};
use crate::{
    alert::Severity,
    message::{MAX_ITEMS, Message},
    outcome::Class,
};
use serde::Deserialize;
use serde_json::json;
use watchkeep_model::spec::channel::Gotify;

/// Gotify has no limit; this is more than anyone reads.
const ROOM: Room = Room { all: 100_000, paragraph: 10, line: 2, link: 3, alerts: MAX_ITEMS };

const FORMAT: TextFormat = TextFormat { escape: plain, size: bytes };

#[derive(Deserialize)]
struct ApiResponse {
    /// The ID of the created message.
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
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = read_url(&self.url).map_err(|error| error.to_string())?;
        if let Ok(mut path) = url.path_segments_mut() {
            path.pop_if_empty().push("message");
        }
        let content = layout(message, self.language, FORMAT, ROOM, options.short);
        // From 4 on a phone makes a sound; from 8 on the notification pops up.
        let priority = match content.severity() {
            None | Some(Severity::Info) => 2,
            Some(Severity::Warning) => 5,
            Some(Severity::Critical) => 8,
        };
        let text = Markup::none(FORMAT).below_title(&content);
        let mut body = json!({"title": content.title, "message": text, "priority": priority});
        if let Some(link) = content.first_link() {
            body["extras"] = json!({"client::notification": {"click": {"url": link}}});
        }
        let token = secrets.of(&self.token_secret).to_owned();
        Ok(Call { headers: vec![("x-gotify-key", token)], ..Call::new(url, body) })
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { id, error, description } = serde_json::from_slice(&reply.body).ok()?;
        if reply.status.is_success() {
            return id.map(|_| SendResult::accepted(Class::Delivered, "delivered"));
        }
        let error = error?;
        let classified = classify_vendor(reply);
        Some(SendResult::Ended(classified.with_detail(format!("Gotify: {error}, {description}"))))
    }
}

#[cfg(test)]
mod tests;
