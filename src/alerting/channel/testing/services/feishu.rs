//! A fake of Feishu's custom bot. It checks the signature in the body and its time, the keyword, and the size of the
//! request.

use super::{FakeRequest, Reply, StandIn};
use ring::hmac;
use serde_json::{Value, json};
use std::time::{SystemTime, UNIX_EPOCH};

pub const TOKEN: &str = "0123abcd-4567-89ef-0123-456789abcdef";
pub const SECRET: &str = "secret-of-the-bot";

/// The ID of a user who has left the company.
pub const LEFT: &str = "ou_left";

pub async fn start(keyword: Option<&'static str>) -> StandIn {
    StandIn::start("Feishu's bot", move |request| handle(request, keyword)).await
}

/// The webhook URL, as Feishu shows it to users.
pub fn address(bot: &StandIn) -> String {
    bot.url(&format!("/open-apis/bot/v2/hook/{TOKEN}"))
}

fn handle(request: &FakeRequest, keyword: Option<&str>) -> Reply {
    let refuse = |code: i64, reason: &str| {
        Reply::not_shown(200, json!({"code": code, "msg": reason, "data": {}}))
    };
    if request.path != format!("/open-apis/bot/v2/hook/{TOKEN}") {
        return refuse(19_001, "param invalid: incoming webhook access token invalid");
    }
    if request.n_recent > 100 {
        return Reply::not_shown(
            400,
            json!({"code": 9_499, "msg": "too many request", "data": {}}),
        );
    }
    if request.size > 20_000 || request.body["msg_type"] != "interactive" {
        return refuse(9_499, "Bad Request");
    }
    if !is_signed(&request.body) {
        return refuse(
            19_021,
            "sign match fail or timestamp is not within one hour from current time",
        );
    }
    let card = &request.body["card"];
    if card["header"]["title"]["content"].as_str().is_none_or(str::is_empty)
        || card["elements"].as_array().is_none_or(Vec::is_empty)
    {
        return refuse(10_002, "card is nil");
    }
    if card.to_string().contains(&format!("<at id={LEFT}>")) {
        let reason =
            "ErrCode: 100290; ErrMsg: there is an invalid user resource (at/person) in your card";
        return refuse(11_246, reason);
    }
    if keyword.is_some_and(|word| !card.to_string().contains(word)) {
        return refuse(19_024, "Key Words Not Found");
    }
    Reply::shown(
        200,
        json!({"StatusCode": 0, "StatusMessage": "success", "code": 0, "data": {},
        "msg": "success"}),
    )
}

/// The key is the time and the secret; the signed message is empty.
fn is_signed(body: &Value) -> bool {
    let Some(timestamp) = body["timestamp"].as_str() else { return false };
    let Ok(at) = timestamp.parse::<u64>() else { return false };
    #[allow(clippy::disallowed_methods, reason = "somebody else's clock")]
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    let key = hmac::Key::new(hmac::HMAC_SHA256, format!("{timestamp}\n{SECRET}").as_bytes());
    let expected = data_encoding::BASE64.encode(hmac::sign(&key, b"").as_ref());
    now.abs_diff(at) <= 3_600 && body["sign"] == expected
}
