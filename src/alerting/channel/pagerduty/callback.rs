//! Acknowledging an incident in PagerDuty also acknowledges its alert here.

use crate::{
    callback::{
        Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest, ReplyRoute,
        constant_time_eq, hmac_sha256, text,
    },
    message::Item,
};
use data_encoding::HEXLOWER;

pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
) -> Result<CallbackEvent, CallbackError> {
    let expected = format!("v1={}", HEXLOWER.encode(&hmac_sha256(secret, &[request.body])));
    // While a secret is being rotated, there is a signature for each.
    let mut signatures = request.header("x-pagerduty-signature").split(',');
    if !signatures.any(|one| constant_time_eq(one.trim(), &expected)) {
        return Err(CallbackError::BadSignature);
    }
    let payload = request.json()?;
    let event = &payload["event"];
    let key = event["data"]["incident_key"].as_str().and_then(item);
    let Some(item) = key.filter(|_| event["event_type"] == "incident.acknowledged") else {
        return Ok(CallbackEvent::Other);
    };
    let agent = &event["agent"];
    let by = Some((text(&agent["id"]), text(&agent["summary"])));
    Ok(CallbackEvent::Acknowledged(Acknowledgement {
        alert: AlertRef::Item(item),
        by,
        reply: ReplyRoute::Silent,
    }))
}

/// Parses fingerprint and episode from the end of an incident's key.
fn item(key: &str) -> Option<Item> {
    let mut parts = key.strip_prefix("watchkeep/")?.rsplit('/');
    let episode = parts.next()?.parse().ok()?;
    let fingerprint = parts.next()?.parse().ok()?;
    Some(Item { fingerprint, episode })
}
