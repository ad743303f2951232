//! Whether a text message has arrived, as the operator tells Tencent Cloud: asked by number, since what is asked
//! for the whole application has to be allowed there first, and is told once.
//!
//! Source: <https://cloud.tencent.com/document/product/382/55976>.

use super::{
    super::{http::Reply, phone::whole, reply::outcome},
    ON_ITS_WAY,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::UnixMs;

pub(super) const ACTION: &str = "PullSmsSendStatusByPhoneNumber";
/// Their clock may be so far behind ours, in seconds.
const SKEW: u64 = 600;
/// The most that they tell at once; a telephone gets fewer in that time.
const MOST: u32 = 100;

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Status {
    serial_no: String,
    report_status: String,
    /// The operator's code.
    #[serde(default)]
    description: String,
}

/// Asks for what has lately been sent to `number`.
pub(super) fn question(app_id: &str, number: &str, now: UnixMs) -> Value {
    json!({
        "SmsSdkAppId": app_id,
        "PhoneNumber": whole(number),
        "BeginTime": (now.0 / 1_000).saturating_sub(SKEW),
        "Offset": 0,
        "Limit": MOST,
    })
}

/// What Tencent calls the message that it has queued.
pub(super) fn id(queued: &Reply) -> Option<String> {
    let queued: Value = serde_json::from_slice(&queued.body).ok()?;
    queued["Response"]["SendStatusSet"][0]["SerialNo"].as_str().map(str::to_owned)
}

/// `None` while the operator has said nothing of the message that is `queued`.
pub(super) fn read(queued: &Reply, reply: &Reply) -> Option<Outcome> {
    let answer: Value = serde_json::from_slice(&reply.body).ok()?;
    let response = &answer["Response"];
    if let Some(code) = response["Error"]["Code"].as_str() {
        let passes = ["InternalError", "LimitExceeded", "RequestLimitExceeded"];
        let is_over = !passes.iter().any(|passing| code.starts_with(passing));
        // The key may send, but not ask: nothing more will be known.
        return is_over.then(|| outcome(Class::Accepted, ON_ITS_WAY));
    }
    let id = id(queued)?;
    let told = response["PullSmsSendStatusSet"].as_array()?.iter();
    let mut told = told.filter_map(|status| Status::deserialize(status).ok());
    let Status { report_status, description: code, .. } = told.find(|it| it.serial_no == id)?;
    let failed = |class, cause| Outcome::with_cause(class, cause, format!("Tencent Cloud {code}"));
    match (report_status.as_str(), code.as_str()) {
        ("SUCCESS", _) => Some(outcome(Class::Delivered, format!("delivered: {code}"))),
        ("FAIL", "COMFAIL" | "WTNFAIL") => Some(failed(Class::Retry, Cause::Busy)),
        ("FAIL", "REJECTD") => Some(failed(Class::Rejected, Cause::Content)),
        // Also a phone that is off or has no network.
        ("FAIL", "UNDELIV" | "EXPIRED") => Some(failed(Class::Retry, Cause::Recipient)),
        ("FAIL", _) => Some(Outcome::unrecognized(format!("Tencent Cloud {code}"))),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn reply(response: Value) -> Reply {
        let body = json!({"Response": response}).to_string().into_bytes();
        Reply { status: StatusCode::OK, headers: HeaderMap::new(), body }
    }

    #[test]
    fn only_what_is_said_of_this_message_counts() {
        let queued = reply(json!({"SendStatusSet": [{"SerialNo": "5000:2", "Code": "Ok"}]}));
        let said = |id: &str, status: &str, code: &str| {
            let status = json!({"SerialNo": id, "ReportStatus": status, "Description": code});
            let outcome = read(&queued, &reply(json!({"PullSmsSendStatusSet": [status]})));
            outcome.map(|outcome| (outcome.class, outcome.cause))
        };
        assert_eq!(said("5000:1", "FAIL", "UNDELIV"), None, "it is another message");
        for (status, code, wanted) in [
            ("SUCCESS", "DELIVRD", (Class::Delivered, None)),
            ("FAIL", "UNDELIV", (Class::Retry, Some(Cause::Recipient))),
            ("FAIL", "XX:0999", (Class::Retry, Some(Cause::Refused))),
            ("FAIL", "REJECTD", (Class::Rejected, Some(Cause::Content))),
            ("FAIL", "COMFAIL", (Class::Retry, Some(Cause::Busy))),
        ] {
            assert_eq!(said("5000:2", status, code), Some(wanted), "{code}");
        }
    }

    #[test]
    fn who_may_not_ask_knows_no_more_and_who_asks_too_often_asks_again() {
        let queued = reply(json!({"SendStatusSet": [{"SerialNo": "5000:2", "Code": "Ok"}]}));
        for (code, wanted) in [
            ("UnauthorizedOperation.RequestPermissionDeny", Some(Class::Accepted)),
            ("RequestLimitExceeded", None),
            ("InternalError.Timeout", None),
        ] {
            let refused = reply(json!({"Error": {"Code": code, "Message": "no"}}));
            assert_eq!(read(&queued, &refused).map(|outcome| outcome.class), wanted, "{code}");
        }
    }
}
