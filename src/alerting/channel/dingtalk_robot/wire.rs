//! The signed URL and the body of a request.

use super::super::{dingtalk_markdown::markdown, links::Link, text::MessageText};
use crate::{account::bare_token, message::Notification, phone::split_mentions};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::Url;
use serde_json::{Value, json};
use sha2::Sha256;
use watchkeep_model::spec::channel::DingtalkRobot;

/// Longest URL of a button.
const MAX_BUTTON_URL: usize = 500;
/// The most buttons on a card, where they are stacked.
const MAX_BUTTONS: usize = 5;

/// The URL of one request. `now_ms` must be within an hour of DingTalk's clock.
pub(super) fn url(base: &Url, token: &str, secret: Option<&str>, now_ms: u64) -> Url {
    let mut url = base.clone();
    let mut query = url.query_pairs_mut();
    query.append_pair("access_token", bare_token(token));
    if let Some(secret) = secret {
        query.append_pair("timestamp", &now_ms.to_string());
        query.append_pair("sign", &sign(secret, now_ms));
    }
    drop(query);
    url
}

/// The HMAC of the time and the secret, keyed with the secret.
fn sign(secret: &str, now_ms: u64) -> String {
    let mut mac =
        Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("HMAC takes keys of any length");
    mac.update(format!("{now_ms}\n{secret}").as_bytes());
    STANDARD.encode(mac.finalize().into_bytes())
}

pub(super) fn body(
    robot: &DingtalkRobot,
    mut content: MessageText,
    mention: &[String],
    data: &Notification,
) -> Value {
    let is_card = mention.is_empty() && content.alerts.len() == 1;
    let max = if is_card { MAX_BUTTONS } else { 0 };
    let buttons = content.take_buttons(max, |link| link.fits_button(MAX_BUTTON_URL));
    let mut title = content.title.clone();
    let mut text = markdown(&content);
    let keyword = &robot.keyword;
    if !keyword.is_empty() && !title.contains(keyword) && !text.contains(keyword) {
        title = format!("{keyword} {title}");
        text = format!("{keyword}\n\n{text}");
    }
    // The same on every attempt, so that DingTalk drops duplicates.
    let id = &data.id;
    if !buttons.is_empty() {
        let button = |link: &Link| json!({"title": link.label, "actionURL": link.url});
        let buttons: Vec<Value> = buttons.iter().map(button).collect();
        let mut card = json!({"title": title, "text": text, "btnOrientation": "0"});
        match buttons.as_slice() {
            [only] => {
                (card["singleTitle"], card["singleURL"]) =
                    (only["title"].clone(), only["actionURL"].clone())
            }
            _ => card["btns"] = buttons.into(),
        }
        return json!({"msgtype": "actionCard", "actionCard": card, "msgUuid": id});
    }
    let everybody = mention.iter().any(|who| who == "all");
    let people: Vec<&str> =
        mention.iter().map(String::as_str).filter(|who| *who != "all").collect();
    for who in &people {
        text.push_str(&format!(" @{who}"));
    }
    let (phones, users) = split_mentions(&people);
    json!({
        "msgtype": "markdown",
        "markdown": {"title": title, "text": text},
        "at": {"atMobiles": phones, "atUserIds": users, "isAtAll": everybody},
        "msgUuid": id,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signatures_are_those_of_the_documentation() {
        let base = Url::parse("https://oapi.dingtalk.com/robot/send").unwrap();
        for (secret, signature) in [
            ("SEC0123456789abcdef", "TSZbRFUuvaSQaRKUpF970OPCb2%2FLcQAP3wOvwZIzBZk%3D"),
            ("SECtest1", "k%2BhlUJDe0NLnhx%2FP72ygXWD7U8Ait3TbR1i18gIg4Ww%3D"),
        ] {
            let url = url(&base, "t", Some(secret), 1_700_000_000_000);
            let query = format!("access_token=t&timestamp=1700000000000&sign={signature}");
            assert_eq!(url.query(), Some(query.as_str()));
        }
        // The signature that DingTalk itself would put on a request.
        let theirs = "Nv4l2rlNTSd81Mm/fBcLC5x0ntm/qb/xcaHp0kqmnI8=";
        assert_eq!(sign("appsecret1", 1_700_000_000_000), theirs);
        let pasted = format!("{base}?access_token=abc&sign=old");
        assert_eq!(url(&base, &pasted, None, 1).query(), Some("access_token=abc"));
        assert_eq!(url(&base, "a b&c", None, 1).query(), Some("access_token=a+b%26c"));
    }
}
