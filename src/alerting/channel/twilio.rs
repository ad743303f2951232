//! Twilio's REST API, for SMS and calls: a form creates a resource, which is then polled by its ID.

use super::{
    caller::Call,
    dialect::SendResult,
    http::{Reply, join_url},
    reply::classify as classify_http,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::Deserialize;
use serde_json::Value;

/// After too many failures Twilio blocks a client for an undocumented time.
const PAUSE_MS: u64 = 3_600_000;

/// The credentials of a Twilio account.
pub(super) struct Account<'a> {
    pub(super) url: &'a str,
    pub(super) id: &'a str,
    pub(super) token: &'a str,
}

/// A resource, or an error.
#[derive(Deserialize)]
pub(super) struct ApiResponse {
    sid: Option<String>,
    /// The state of a resource; in an error, the HTTP status.
    #[serde(default)]
    status: Value,
    /// Why a resource failed.
    error_code: Option<i64>,
    /// The code of an error.
    code: Option<i64>,
    message: Option<String>,
}

impl ApiResponse {
    /// `None` if the response is not from Twilio.
    pub(super) fn of(reply: &Reply) -> Option<Self> {
        serde_json::from_slice(&reply.body).ok()
    }

    /// The ID of the resource.
    pub(super) fn id(&self) -> Option<&str> {
        self.sid.as_deref()
    }

    /// The state of the resource, and its error code.
    pub(super) fn state(&self) -> (&str, Option<i64>) {
        (self.status.as_str().unwrap_or_default(), self.error_code)
    }
}

impl Account<'_> {
    /// The request that creates a resource in `collection`.
    pub(super) fn create(
        &self,
        collection: &str,
        form: Vec<(&'static str, String)>,
    ) -> Result<Call, String> {
        let url = self.resource_url(&format!("{collection}.json"), None)?;
        Ok(Call { headers: self.headers(), form, ..Call::new(url, Value::Null) })
    }

    /// The request for the state of the resource in the response `created`.
    pub(super) fn fetch(&self, collection: &str, created: &Reply) -> Option<Call> {
        let id = ApiResponse::of(created)?.sid?;
        let url = self.resource_url(collection, Some(&format!("{id}.json"))).ok()?;
        Some(Call { headers: self.headers(), ..Call::get(url) })
    }

    fn resource_url(&self, collection: &str, id: Option<&str>) -> Result<reqwest::Url, String> {
        let path: Vec<&str> =
            ["2010-04-01", "Accounts", self.id, collection].into_iter().chain(id).collect();
        join_url(self.url, &path)
    }

    fn headers(&self) -> Vec<(&'static str, String)> {
        let login = STANDARD.encode(format!("{}:{}", self.id, self.token));
        vec![("authorization", format!("Basic {login}"))]
    }
}

/// Classifies the response to [`Account::create`]. `reason` is the text for a success.
pub(super) fn classify(reply: &Reply, reason: &str) -> Option<SendResult> {
    let response = ApiResponse::of(reply)?;
    if reply.status.is_success() {
        return response.sid.map(|_| SendResult::accepted(Class::Accepted, reason));
    }
    let code = response.code?;
    let detail = format!("Twilio {code}: {}", response.message.unwrap_or_default());
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    Some(match code {
        70_005 => SendResult::limited(PAUSE_MS, detail),
        // `Retry-After` gives the wait.
        _ if reply.status.as_u16() == 429 || reply.status.is_server_error() => {
            SendResult::Ended(classify_http(reply.status, &reply.headers, b"").with_detail(detail))
        }
        20_003 => refused(Cause::Credentials),
        21_211 | 21_610 | 21_612 | 21_614 => refused(Cause::Recipient),
        21_606 => refused(Cause::Settings),
        21_608 => refused(Cause::Account),
        21_617 => SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, detail)),
        _ => SendResult::unrecognized(detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{
        StatusCode,
        header::{HeaderMap, RETRY_AFTER},
    };

    fn classified(status: u16, body: &str) -> Option<SendResult> {
        let headers = HeaderMap::from_iter([(RETRY_AFTER, "7".parse().unwrap())]);
        let status = StatusCode::from_u16(status).unwrap();
        classify(&Reply { status, headers, body: body.into() }, "queued")
    }

    #[test]
    fn codes_have_their_class() {
        let created = r#"{"sid":"SM1","status":"queued","error_code":null}"#;
        assert_eq!(classified(201, created).unwrap().outcome().class, Class::Accepted);
        for (status, code, class, wait_ms) in [
            (400, 21_211, Class::Rejected, None),
            (401, 20_003, Class::Rejected, None),
            (429, 20_429, Class::Limited, Some(7_000)),
            (400, 70_005, Class::Limited, Some(PAUSE_MS)),
            (503, 20_503, Class::Retry, Some(7_000)),
        ] {
            let body =
                format!(r#"{{"code":{code},"message":"x","more_info":"","status":{status}}}"#);
            let outcome = classified(status, &body).unwrap().outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
            assert!(outcome.reason.contains(&code.to_string()), "{outcome:?}");
        }
        for foreign in ["<html>", "", r#"{"sid":"#, r#"{"errcode":0}"#] {
            assert_eq!(classified(200, foreign), None, "{foreign}");
        }
    }
}
