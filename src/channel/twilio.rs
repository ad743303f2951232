//! Twilio's interface, for whatever goes to a telephone: something is made by a form, and asked after by its id.

use super::{
    caller::Call,
    dialect::SendResult,
    http::{Reply, below},
    reply::classify as judge_http,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::Deserialize;
use serde_json::Value;

/// Who has failed too often is not heard for a while, which they do not say.
const PAUSE_MS: u64 = 3_600_000;

/// Of somebody at Twilio.
pub(super) struct Account<'a> {
    pub(super) url: &'a str,
    pub(super) id: &'a str,
    pub(super) token: &'a str,
}

/// What was made, or why it was not.
#[derive(Deserialize)]
pub(super) struct ApiResponse {
    sid: Option<String>,
    /// How far it is; of a refusal the HTTP status.
    #[serde(default)]
    status: Value,
    /// Why it came no further.
    error_code: Option<i64>,
    /// Of a refusal.
    code: Option<i64>,
    message: Option<String>,
}

impl ApiResponse {
    /// `None` when it is not an answer of Twilio's.
    pub(super) fn of(reply: &Reply) -> Option<Self> {
        serde_json::from_slice(&reply.body).ok()
    }

    /// Of what was made.
    pub(super) fn id(&self) -> Option<&str> {
        self.sid.as_deref()
    }

    /// How far something is that was made, and why no further.
    pub(super) fn state(&self) -> (&str, Option<i64>) {
        (self.status.as_str().unwrap_or_default(), self.error_code)
    }
}

impl Account<'_> {
    /// Makes one of `what`.
    pub(super) fn make(
        &self,
        what: &str,
        form: Vec<(&'static str, String)>,
    ) -> Result<Call, String> {
        let url = self.below(&format!("{what}.json"), None)?;
        Ok(Call { headers: self.headers(), form, ..Call::new(url, Value::Null) })
    }

    /// Asks how far the one is that `made` tells of.
    pub(super) fn ask(&self, what: &str, made: &Reply) -> Option<Call> {
        let id = ApiResponse::of(made)?.sid?;
        let url = self.below(what, Some(&format!("{id}.json"))).ok()?;
        Some(Call { headers: self.headers(), ..Call::get(url) })
    }

    fn below(&self, what: &str, one: Option<&str>) -> Result<reqwest::Url, String> {
        let way: Vec<&str> =
            ["2010-04-01", "Accounts", self.id, what].into_iter().chain(one).collect();
        below(self.url, &way)
    }

    fn headers(&self) -> Vec<(&'static str, String)> {
        let login = STANDARD.encode(format!("{}:{}", self.id, self.token));
        vec![("authorization", format!("Basic {login}"))]
    }
}

/// Whether something was made; `taken` says what that means.
pub(super) fn classify(reply: &Reply, taken: &str) -> Option<SendResult> {
    let answer = ApiResponse::of(reply)?;
    if reply.status.is_success() {
        return answer.sid.map(|_| SendResult::taken(Class::Accepted, taken));
    }
    let code = answer.code?;
    let said = format!("Twilio {code}: {}", answer.message.unwrap_or_default());
    let refused = |cause| SendResult::ended(Class::Rejected, cause, said.as_str());
    Some(match code {
        70_005 => SendResult::limited(PAUSE_MS, said),
        // The header says how long.
        _ if reply.status.as_u16() == 429 || reply.status.is_server_error() => {
            SendResult::Ended(judge_http(reply.status, &reply.headers, b"").in_words(said))
        }
        20_003 => refused(Cause::Credentials),
        21_211 | 21_610 | 21_612 | 21_614 => refused(Cause::Recipient),
        21_606 => refused(Cause::Settings),
        21_608 => refused(Cause::Account),
        21_617 => SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, said)),
        _ => SendResult::unrecognized(said),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{
        StatusCode,
        header::{HeaderMap, RETRY_AFTER},
    };

    fn judged(status: u16, body: &str) -> Option<SendResult> {
        let headers = HeaderMap::from_iter([(RETRY_AFTER, "7".parse().unwrap())]);
        let status = StatusCode::from_u16(status).unwrap();
        classify(&Reply { status, headers, body: body.into() }, "queued")
    }

    #[test]
    fn codes_have_their_class() {
        let made = r#"{"sid":"SM1","status":"queued","error_code":null}"#;
        assert_eq!(judged(201, made).unwrap().outcome().class, Class::Accepted);
        for (status, code, class, wait_ms) in [
            (400, 21_211, Class::Rejected, None),
            (401, 20_003, Class::Rejected, None),
            (429, 20_429, Class::Limited, Some(7_000)),
            (400, 70_005, Class::Limited, Some(PAUSE_MS)),
            (503, 20_503, Class::Retry, Some(7_000)),
        ] {
            let body =
                format!(r#"{{"code":{code},"message":"x","more_info":"","status":{status}}}"#);
            let outcome = judged(status, &body).unwrap().outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
            assert!(outcome.reason.contains(&code.to_string()), "{outcome:?}");
        }
        for foreign in ["<html>", "", r#"{"sid":"#, r#"{"errcode":0}"#] {
            assert_eq!(judged(200, foreign), None, "{foreign}");
        }
    }
}
