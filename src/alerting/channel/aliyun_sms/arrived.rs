//! Queries Aliyun for the carrier's delivery report of an SMS.

use super::super::{
    aliyun::Key,
    caller::Call,
    http::Reply,
    phone::{ON_ITS_WAY, local},
    reply::outcome,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;
use watchkeep_model::UnixMs;

/// `SendDate` is in China's time zone.
const UTC_OFFSET_MS: u64 = 8 * 3_600_000;

#[derive(Deserialize)]
struct Detail {
    #[serde(rename = "SendStatus")]
    status: i64,
    #[serde(default, rename = "ErrCode")]
    code: String,
}

/// The request for the report on the message in the response `queued`, which was sent to `number` today.
pub(super) fn request(key: &Key<'_>, number: &str, queued: &Reply, now: UnixMs) -> Option<Call> {
    let id = id(queued)?;
    let day = UnixMs(now.0 + UTC_OFFSET_MS).to_string();
    let day = day.get(..10)?.replace('-', "");
    let query = [
        ("BizId", id.as_str()),
        ("CurrentPage", "1"),
        ("PageSize", "1"),
        ("PhoneNumber", local(number)),
        ("SendDate", day.as_str()),
    ];
    key.call("QuerySendDetails", &query).ok()
}

/// Aliyun's ID of a queued message.
pub(super) fn id(queued: &Reply) -> Option<String> {
    let queued: Value = serde_json::from_slice(&queued.body).ok()?;
    queued["BizId"].as_str().map(str::to_owned)
}

/// `None` while the carrier has not reported.
pub(super) fn read(reply: &Reply) -> Option<Outcome> {
    let response: Value = serde_json::from_slice(&reply.body).ok()?;
    if response["Code"] != "OK" {
        // The key may send but not query, so we will learn nothing more.
        return Some(outcome(Class::Accepted, ON_ITS_WAY));
    }
    let detail = response["SmsSendDetailDTOs"]["SmsSendDetailDTO"].get(0)?;
    let Detail { status, code } = serde_json::from_value(detail.clone()).ok()?;

    match status {
        2 => Some(undelivered(&code)),
        3 => Some(outcome(Class::Delivered, format!("delivered: {code}"))),
        _ => None,
    }
}

/// Classifies the carrier's error code.
fn undelivered(code: &str) -> Outcome {
    let detail = format!("Aliyun {code}");
    let (class, cause) = match code {
        // Also a phone that is off or has no network.
        "MOBILE_NOT_ON_SERVICE" | "MOBILE_ACCOUNT_ABNORMAL" | "MOBILE_SEND_LIMIT" => {
            (Class::Retry, Cause::Recipient)
        }
        "INVALID_NUMBER" | "MOBILE_IN_BLACK" | "USER_REJECT" => (Class::Rejected, Cause::Recipient),
        // Aliyun replaces a route that was closed.
        "IS_CLOSE" => (Class::Retry, Cause::Busy),
        code if code.contains("CONTENT") => (Class::Rejected, Cause::Content),
        _ => return Outcome::unrecognized(detail),
    };
    Outcome::with_cause(class, cause, detail)
}
