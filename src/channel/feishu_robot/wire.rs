//! What goes over the wire: the body and its signature.

use super::super::{feishu_card::card, text::AlertText};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};
use sha2::Sha256;
use watchkeep_model::spec::channel::FeishuRobot;

/// Of nothing, with the time in seconds and the secret as key; good for an hour.
pub(super) fn sign(secret: &str, now_s: u64) -> String {
    let key = format!("{now_s}\n{secret}");
    let mac =
        Hmac::<Sha256>::new_from_slice(key.as_bytes()).expect("HMAC takes keys of any length");
    STANDARD.encode(mac.finalize().into_bytes())
}

pub(super) fn body(robot: &FeishuRobot, said: &AlertText, mention: &[String]) -> Value {
    let mut headline = said.headline.clone();
    let is_there = |keyword: &str| {
        let texts = said.alerts.iter().flat_map(|alert| alert.texts.iter().chain([&alert.name]));
        texts.chain([&headline]).any(|text| text.contains(keyword))
    };
    if !robot.keyword.is_empty() && !is_there(&robot.keyword) {
        headline = format!("{} {headline}", robot.keyword);
    }
    json!({"msg_type": "interactive", "card": card(said, &headline, mention, false)})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_is_that_of_the_documentation() {
        let wanted = "mYHw2R2SOm8Rw/sne3lQdmz4sOfntKR+1P/8RKKTwmA=";
        assert_eq!(sign("demo-secret", 1_700_000_000), wanted);
    }
}
