//! The body of a request, and its signature.

use super::super::{feishu_card::card, text::MessageText};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};
use sha2::Sha256;
use watchkeep_model::spec::channel::FeishuRobot;

/// The HMAC of an empty message, keyed with the time in seconds and the secret. Valid for an hour.
pub(super) fn sign(secret: &str, now_s: u64) -> String {
    let key = format!("{now_s}\n{secret}");
    let mac =
        Hmac::<Sha256>::new_from_slice(key.as_bytes()).expect("HMAC takes keys of any length");
    STANDARD.encode(mac.finalize().into_bytes())
}

pub(super) fn body(robot: &FeishuRobot, content: &MessageText, mention: &[String]) -> Value {
    let mut headline = content.headline.clone();
    let contains = |keyword: &str| {
        let texts = content.alerts.iter().flat_map(|alert| alert.texts.iter().chain([&alert.name]));
        texts.chain([&headline]).any(|text| text.contains(keyword))
    };
    if !robot.keyword.is_empty() && !contains(&robot.keyword) {
        headline = format!("{} {headline}", robot.keyword);
    }
    json!({"msg_type": "interactive", "card": card(content, &headline, mention, false)})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_is_that_of_the_documentation() {
        let expected = "mYHw2R2SOm8Rw/sne3lQdmz4sOfntKR+1P/8RKKTwmA=";
        assert_eq!(sign("demo-secret", 1_700_000_000), expected);
    }
}
