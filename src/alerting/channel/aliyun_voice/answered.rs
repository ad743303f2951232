//! Queries Aliyun for whether a call was answered. It reports that once the call is over.
//!
//! Source: <https://help.aliyun.com/document_detail/63017.html>; the codes are those that operators report.

use super::super::{aliyun::Key, caller::Call, http::Reply, phone::unanswered, reply::outcome};
use crate::{
    cause::Cause,
    message::Notification,
    outcome::{Class, Outcome},
};
use serde_json::Value;
use watchkeep_model::UnixMs;

/// The product ID of text-to-speech calls.
const PRODUCT: &str = "11010000138001";
/// The query needs a start time. This long before now is earlier than the call.
const LOOKBACK_MS: u64 = 180_000;

/// The request for the state of the call in the response `queued`.
pub(super) fn request(key: &Key<'_>, queued: &Reply, now: UnixMs) -> Option<Call> {
    let id = id(queued)?;
    let from = now.0.saturating_sub(LOOKBACK_MS).to_string();
    let query = [("CallId", id.as_str()), ("ProdId", PRODUCT), ("QueryDate", from.as_str())];
    key.call("QueryCallDetailByCallId", &query).ok()
}

/// Aliyun's ID of a started call.
pub(super) fn id(queued: &Reply) -> Option<String> {
    let queued: Value = serde_json::from_slice(&queued.body).ok()?;
    queued["CallId"].as_str().map(str::to_owned)
}

/// `None` while the call is not over, or if the key may not query.
pub(super) fn read(data: &Notification, reply: &Reply) -> Option<Outcome> {
    let response: Value = serde_json::from_slice(&reply.body).ok()?;
    let detail: Value = serde_json::from_str(response["Data"].as_str()?).ok()?;
    let state = detail["state"].as_str()?;
    let description = format!("Aliyun {state}");
    match state {
        // Answered, whether or not the text was heard to its end.
        "200000" | "200001" => Some(outcome(Class::Delivered, "answered")),
        // Busy, not answered, out of reach, switched off.
        "200002" | "200003" | "200005" | "200007" | "200010" => Some(unanswered(data, description)),
        // No such number, or one that is suspended.
        "200004" | "200011" => {
            Some(Outcome::with_cause(Class::Rejected, Cause::Recipient, description))
        }
        // The call is not over.
        "" | "200101" | "200102" | "200103" => None,
        _ => Some(Outcome::unrecognized(description)),
    }
}
