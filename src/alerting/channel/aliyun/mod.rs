//! Shared by Aliyun's SMS and voice channels: signing requests and classifying responses.

mod response;
mod sign;

pub(super) use response::classify;

use super::{caller::Call, dialect::SendOptions, http::read_url, template::variable};
use crate::message::Message;
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, language::Language, spec::channel::TemplateWord};

/// The variables of a template, filled in, as the text of a JSON object.
pub(super) fn params(
    words: &BTreeMap<String, TemplateWord>,
    message: &Message,
    language: Language,
    options: &SendOptions,
) -> String {
    let params = words.iter().map(|(name, word)| {
        (name.clone(), Value::from(variable(*word, message, language, options)))
    });
    Value::Object(params.collect()).to_string()
}

/// An access key, and the API's URL.
pub(super) struct Key<'a> {
    pub(super) url: &'a str,
    pub(super) id: &'a str,
    pub(super) secret: &'a str,
}

impl Key<'_> {
    /// A signed request. `query` must be sorted by name. The error is for people.
    pub(super) fn call(&self, action: &str, query: &[(&str, &str)]) -> Result<Call, String> {
        let mut nonce = [0_u8; 16];
        getrandom::fill(&mut nonce).map_err(|error| format!("no random bytes: {error}"))?;
        let request = sign::Request {
            action,
            version: "2017-05-25",
            query,
            at: UnixMs(now_unix_ms()),
            nonce: &data_encoding::HEXLOWER.encode(&nonce),
        };
        let url = read_url(self.url).map_err(|error| error.to_string())?;
        request.signed(url, self.id, self.secret)
    }
}
