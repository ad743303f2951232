//! An organisation's own interface for messages to its people: takes a body of its own shape from who knows its token
//! and signs, and says in the body whether it did, whatever HTTP says.

use super::{Asked, Reply, StandIn};
use data_encoding::BASE64;
use ring::hmac;
use serde_json::json;

pub const TOKEN: &str = "Bearer token-of-watchkeep";
pub const SECRET: &str = "whsec_c2VjcmV0LW9mLXRoZS1wdXNoLWludGVyZmFjZQ==";

pub async fn start() -> StandIn {
    StandIn::start("an organisation's push interface", answer).await
}

fn answer(asked: &Asked) -> Reply {
    let refuse =
        |code: i32, why: &str| Reply::refused(200, json!({"errcode": code, "errmsg": why}));
    let header = |name: &str| asked.headers.get(name).map_or("", |it| it.to_str().unwrap());
    if header("authorization") != TOKEN {
        return refuse(40_001, &format!("invalid token {}", header("authorization")));
    }
    let key = BASE64.decode(SECRET.strip_prefix("whsec_").unwrap().as_bytes()).unwrap();
    let mut signed =
        format!("{}.{}.", header("webhook-id"), header("webhook-timestamp")).into_bytes();
    signed.extend(&asked.raw);
    let is_signed = header("webhook-signature").split(' ').any(|signature| {
        let signature =
            signature.strip_prefix("v1,").and_then(|it| BASE64.decode(it.as_bytes()).ok());
        let key = hmac::Key::new(hmac::HMAC_SHA256, &key);
        signature.is_some_and(|it| hmac::verify(&key, &signed, &it).is_ok())
    });
    if !is_signed {
        return refuse(40_003, "invalid signature");
    }
    if asked.body["touser"] != "@ops" || asked.body["content"].as_str().is_none_or(str::is_empty) {
        return refuse(40_035, "touser and content are required");
    }
    Reply::shown(200, json!({"errcode": 0, "errmsg": "ok"}))
}
