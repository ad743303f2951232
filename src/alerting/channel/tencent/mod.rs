//! Shared by Tencent Cloud's SMS and voice channels: signing requests and classifying responses.

mod response;
mod sign;

pub(super) use response::classify;

use super::{caller::Call, http::read_url};
use serde_json::Value;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

/// A product of Tencent Cloud, and the version of its API.
pub(super) struct Service {
    pub(super) name: &'static str,
    pub(super) version: &'static str,
}

/// An API key, and the API's URL and region.
pub(super) struct Key<'a> {
    pub(super) url: &'a str,
    pub(super) region: &'a str,
    pub(super) id: &'a str,
    pub(super) secret: &'a str,
}

impl Key<'_> {
    /// A signed request. The error is for people.
    pub(super) fn call(
        &self,
        service: &Service,
        action: &str,
        body: Value,
    ) -> Result<Call, String> {
        let url = read_url(self.url).map_err(|error| error.to_string())?;
        let request = sign::Request {
            service: service.name,
            action,
            content_type: "application/json",
            body: &body.to_string(),
            at: UnixMs(now_unix_ms()),
        };
        let authorization = request.signed(&url, self.id, self.secret)?;
        let headers = vec![
            ("x-tc-action", action.to_owned()),
            ("x-tc-version", service.version.to_owned()),
            ("x-tc-region", self.region.to_owned()),
            ("x-tc-timestamp", request.seconds().to_string()),
            ("authorization", authorization),
        ];
        Ok(Call { headers, ..Call::new(url, body) })
    }
}
