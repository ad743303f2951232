//! Whether a text message has arrived, as the operator tells Aliyun.

use super::{
    super::{aliyun::Key, caller::Call, http::Reply, reply::outcome},
    ON_ITS_WAY,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;
use watchkeep_model::UnixMs;

/// Days are those of China.
const AHEAD_MS: u64 = 8 * 3_600_000;

#[derive(Deserialize)]
struct Detail {
    #[serde(rename = "SendStatus")]
    status: i64,
    #[serde(default, rename = "ErrCode")]
    code: String,
}

/// Asks for the message to `number` that `queued` names, on the day that it is there.
pub(super) fn ask(key: &Key<'_>, number: &str, queued: &Reply, now: UnixMs) -> Option<Call> {
    let id = id(queued)?;
    let day = UnixMs(now.0 + AHEAD_MS).to_string();
    let day = day.get(..10)?.replace('-', "");
    let query = [
        ("BizId", id.as_str()),
        ("CurrentPage", "1"),
        ("PageSize", "1"),
        ("PhoneNumber", number.trim_start_matches('+')),
        ("SendDate", day.as_str()),
    ];
    key.call("QuerySendDetails", &query).ok()
}

/// What Aliyun calls the message that it has queued.
pub(super) fn id(queued: &Reply) -> Option<String> {
    let queued: Value = serde_json::from_slice(&queued.body).ok()?;
    queued["BizId"].as_str().map(str::to_owned)
}

/// `None` while the operator has said nothing.
pub(super) fn read(reply: &Reply) -> Option<Outcome> {
    let answer: Value = serde_json::from_slice(&reply.body).ok()?;
    if answer["Code"] != "OK" {
        // The key may send, but not ask: nothing more will be known.
        return Some(outcome(Class::Accepted, ON_ITS_WAY));
    }
    let detail = answer["SmsSendDetailDTOs"]["SmsSendDetailDTO"].get(0)?;
    let Detail { status, code } = serde_json::from_value(detail.clone()).ok()?;

    match status {
        2 => Some(undelivered(&code)),
        3 => Some(outcome(Class::Delivered, format!("delivered: {code}"))),
        _ => None,
    }
}

/// By the operator's code.
fn undelivered(code: &str) -> Outcome {
    let said = format!("Aliyun {code}");
    let (class, cause) = match code {
        // Also a phone that is off or has no network.
        "MOBILE_NOT_ON_SERVICE" | "MOBILE_ACCOUNT_ABNORMAL" | "MOBILE_SEND_LIMIT" => {
            (Class::Retry, Cause::Recipient)
        }
        "INVALID_NUMBER" | "MOBILE_IN_BLACK" | "USER_REJECT" => (Class::Rejected, Cause::Recipient),
        // Aliyun replaces a route that was closed.
        "IS_CLOSE" => (Class::Retry, Cause::Busy),
        code if code.contains("CONTENT") => (Class::Rejected, Cause::Content),
        _ => return Outcome::unrecognized(said),
    };
    Outcome::with_cause(class, cause, said)
}
