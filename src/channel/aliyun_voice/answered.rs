//! Whether somebody has answered, as Aliyun tells once a call is over.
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

/// Of calls that read a text out.
const PRODUCT: &str = "11010000138001";
/// Calls are looked for from a time on: so long before now, which is before the call.
const BACK_MS: u64 = 180_000;

/// Asks for the call that `queued` names.
pub(super) fn ask(key: &Key<'_>, queued: &Reply, now: UnixMs) -> Option<Call> {
    let (id, from) = (id(queued)?, now.0.saturating_sub(BACK_MS).to_string());
    let query = [("CallId", id.as_str()), ("ProdId", PRODUCT), ("QueryDate", from.as_str())];
    key.call("QueryCallDetailByCallId", &query).ok()
}

/// What Aliyun calls the call that has begun.
pub(super) fn id(queued: &Reply) -> Option<String> {
    let queued: Value = serde_json::from_slice(&queued.body).ok()?;
    queued["CallId"].as_str().map(str::to_owned)
}

/// `None` while it is not over, or the key may not ask.
pub(super) fn read(data: &Notification, reply: &Reply) -> Option<Outcome> {
    let answer: Value = serde_json::from_slice(&reply.body).ok()?;
    let detail: Value = serde_json::from_str(answer["Data"].as_str()?).ok()?;
    let state = detail["state"].as_str()?;
    let said = format!("Aliyun {state}");
    match state {
        // To the end, or not.
        "200000" | "200001" => Some(outcome(Class::Delivered, "answered")),
        // Busy, not answered, out of reach, switched off.
        "200002" | "200003" | "200005" | "200007" | "200010" => Some(unanswered(data, said)),
        // No such number, or one that is suspended.
        "200004" | "200011" => Some(Outcome::with_cause(Class::Rejected, Cause::Recipient, said)),
        // The call is not over.
        "" | "200101" | "200102" | "200103" => None,
        _ => Some(Outcome::unrecognized(said)),
    }
}
