//! An organisation's in-house messaging API: requires its own body format, a token and a signature, and reports the
//! result in the body, whatever the HTTP status.

use super::{FakeRequest, Reply, StandIn};
use data_encoding::BASE64;
use ring::hmac;
use serde_json::json;

pub const TOKEN: &str = "Bearer token-of-watchkeep";
pub const SECRET: &str = "whsec_c2VjcmV0LW9mLXRoZS1wdXNoLWludGVyZmFjZQ==";

pub async fn start() -> StandIn {
    StandIn::start("an organisation's push interface", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse =
        |code: i32, reason: &str| Reply::not_shown(200, json!({"errcode": code, "errmsg": reason}));
    let header = |name: &str| request.headers.get(name).map_or("", |it| it.to_str().unwrap());
    if header("authorization") != TOKEN {
        return refuse(40_001, &format!("invalid token {}", header("authorization")));
    }
    let key = BASE64.decode(SECRET.strip_prefix("whsec_").unwrap().as_bytes()).unwrap();
    let mut signed =
        format!("{}.{}.", header("webhook-id"), header("webhook-timestamp")).into_bytes();
    signed.extend(&request.raw);
    let is_signed = header("webhook-signature").split(' ').any(|signature| {
        let signature =
            signature.strip_prefix("v1,").and_then(|it| BASE64.decode(it.as_bytes()).ok());
        let key = hmac::Key::new(hmac::HMAC_SHA256, &key);
        signature.is_some_and(|it| hmac::verify(&key, &signed, &it).is_ok())
    });
    if !is_signed {
        return refuse(40_003, "invalid signature");
    }
    if request.body["touser"] != "@ops"
        || request.body["content"].as_str().is_none_or(str::is_empty)
    {
        return refuse(40_035, "touser and content are required");
    }
    Reply::shown(200, json!({"errcode": 0, "errmsg": "ok"}))
}
