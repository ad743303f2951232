//! Queries Tencent Cloud for the carrier's delivery report of an SMS. We query by phone number, because the query
//! for a whole application needs a separate permission and returns each report only once.
//!
//! Source: <https://cloud.tencent.com/document/product/382/55976>.

use super::super::{
    http::Reply,
    phone::{ON_ITS_WAY, with_country_code},
    reply::outcome,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::UnixMs;

pub(super) const ACTION: &str = "PullSmsSendStatusByPhoneNumber";
/// How far Tencent's clock may be behind ours, in seconds.
const SKEW: u64 = 600;
/// The largest page. One phone gets fewer messages in that time.
const PAGE_SIZE: u32 = 100;

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Status {
    serial_no: String,
    report_status: String,
    /// The operator's code.
    #[serde(default)]
    description: String,
}

/// The body of a query for the recent messages to `number`.
pub(super) fn query(app_id: &str, number: &str, now: UnixMs) -> Value {
    json!({
        "SmsSdkAppId": app_id,
        "PhoneNumber": with_country_code(number),
        "BeginTime": (now.0 / 1_000).saturating_sub(SKEW),
        "Offset": 0,
        "Limit": PAGE_SIZE,
    })
}

/// Tencent's ID of a queued message.
pub(super) fn id(queued: &Reply) -> Option<String> {
    let queued: Value = serde_json::from_slice(&queued.body).ok()?;
    queued["Response"]["SendStatusSet"][0]["SerialNo"].as_str().map(str::to_owned)
}

/// `None` while the carrier has not reported on the message in the response `queued`.
pub(super) fn read(queued: &Reply, reply: &Reply) -> Option<Outcome> {
    let body: Value = serde_json::from_slice(&reply.body).ok()?;
    let response = &body["Response"];
    if let Some(code) = response["Error"]["Code"].as_str() {
        let temporary = ["InternalError", "LimitExceeded", "RequestLimitExceeded"];
        let is_permanent = !temporary.iter().any(|prefix| code.starts_with(prefix));
        // The key may send but not query, so we will learn nothing more.
        return is_permanent.then(|| outcome(Class::Accepted, ON_ITS_WAY));
    }
    let id = id(queued)?;
    let reports = response["PullSmsSendStatusSet"].as_array()?.iter();
    let mut reports = reports.filter_map(|status| Status::deserialize(status).ok());
    let Status { report_status, description: code, .. } = reports.find(|it| it.serial_no == id)?;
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
    fn only_the_report_on_this_message_counts() {
        let queued = reply(json!({"SendStatusSet": [{"SerialNo": "5000:2", "Code": "Ok"}]}));
        let report = |id: &str, status: &str, code: &str| {
            let status = json!({"SerialNo": id, "ReportStatus": status, "Description": code});
            let outcome = read(&queued, &reply(json!({"PullSmsSendStatusSet": [status]})));
            outcome.map(|outcome| (outcome.class, outcome.cause))
        };
        assert_eq!(report("5000:1", "FAIL", "UNDELIV"), None, "it is another message");
        for (status, code, expected) in [
            ("SUCCESS", "DELIVRD", (Class::Delivered, None)),
            ("FAIL", "UNDELIV", (Class::Retry, Some(Cause::Recipient))),
            ("FAIL", "XX:0999", (Class::Retry, Some(Cause::Refused))),
            ("FAIL", "REJECTD", (Class::Rejected, Some(Cause::Content))),
            ("FAIL", "COMFAIL", (Class::Retry, Some(Cause::Busy))),
        ] {
            assert_eq!(report("5000:2", status, code), Some(expected), "{code}");
        }
    }

    #[test]
    fn polling_stops_without_permission_and_goes_on_after_temporary_errors() {
        let queued = reply(json!({"SendStatusSet": [{"SerialNo": "5000:2", "Code": "Ok"}]}));
        for (code, expected) in [
            ("UnauthorizedOperation.RequestPermissionDeny", Some(Class::Accepted)),
            ("RequestLimitExceeded", None),
            ("InternalError.Timeout", None),
        ] {
            let refused = reply(json!({"Error": {"Code": code, "Message": "no"}}));
            assert_eq!(read(&queued, &refused).map(|outcome| outcome.class), expected, "{code}");
        }
    }
}
