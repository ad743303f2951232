//! What Tencent Cloud's text messages and calls share: signed requests, and what their answers mean.

mod response;
mod sign;

pub(super) use response::classify;

use super::{caller::Call, http::read_url};
use serde_json::Value;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

/// A part of Tencent Cloud.
pub(super) struct Service {
    pub(super) name: &'static str,
    pub(super) version: &'static str,
}

/// An API key, and where it is shown.
pub(super) struct Key<'a> {
    pub(super) url: &'a str,
    pub(super) region: &'a str,
    pub(super) id: &'a str,
    pub(super) secret: &'a str,
}

impl Key<'_> {
    /// A call of a service. The error is for people.
    pub(super) fn call(&self, of: &Service, action: &str, body: Value) -> Result<Call, String> {
        let url = read_url(self.url).map_err(|error| error.to_string())?;
        let request = sign::Request {
            service: of.name,
            action,
            content_type: "application/json",
            body: &body.to_string(),
            at: UnixMs(now_unix_ms()),
        };
        let authorization = request.signed(&url, self.id, self.secret)?;
        let headers = vec![
            ("x-tc-action", action.to_owned()),
            ("x-tc-version", of.version.to_owned()),
            ("x-tc-region", self.region.to_owned()),
            ("x-tc-timestamp", request.seconds().to_string()),
            ("authorization", authorization),
        ];
        Ok(Call { headers, ..Call::new(url, body) })
    }
}
