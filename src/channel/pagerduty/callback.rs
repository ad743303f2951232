//! Who acknowledges an incident in PagerDuty has its alert here, too.

use crate::{
    callback::{
        Acknowledgement, AlertRef, Call, CallbackError, CallbackEvent, ReplyRoute, hmac_sha256,
        is_same, text,
    },
    message::Item,
};
use data_encoding::HEXLOWER;

pub(crate) fn hear(secret: &str, call: &Call<'_>) -> Result<CallbackEvent, CallbackError> {
    let right = format!("v1={}", HEXLOWER.encode(&hmac_sha256(secret, &[call.body])));
    // While a secret is exchanged there is one of each.
    let mut shown = call.header("x-pagerduty-signature").split(',');
    if !shown.any(|one| is_same(one.trim(), &right)) {
        return Err(CallbackError::Forged);
    }
    let said = call.json()?;
    let event = &said["event"];
    let key = event["data"]["incident_key"].as_str().and_then(item);
    let Some(item) = key.filter(|_| event["event_type"] == "incident.acknowledged") else {
        return Ok(CallbackEvent::Other);
    };
    let who = &event["agent"];
    let by = Some((text(&who["id"]), text(&who["summary"])));
    Ok(CallbackEvent::Taken(Acknowledgement {
        what: AlertRef::Item(item),
        by,
        back: ReplyRoute::Silent,
    }))
}

/// The end of the key that an incident was opened under.
fn item(key: &str) -> Option<Item> {
    let mut parts = key.strip_prefix("watchkeep/")?.rsplit('/');
    let (episode, fingerprint) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
    Some(Item { fingerprint, episode })
}
