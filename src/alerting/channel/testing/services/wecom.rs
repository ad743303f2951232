//! WeCom's group robot: checks its key and the size in bytes, allows twenty messages a minute, and always responds
//! with 200.

use super::{FakeRequest, Reply, StandIn};
use data_encoding::BASE64;
use data_encoding::HEXLOWER;
use md5::{Digest as _, Md5};
use serde_json::{Value, json};
use watchkeep_picture::testing::read;

pub const KEY: &str = "693axxx6-7aoc-4bc4-97a0-0ec2sifa5aaa";

pub async fn start() -> StandIn {
    StandIn::start("WeCom's robot", handle).await
}

/// The webhook URL, as WeCom shows it to users.
pub fn address(robot: &StandIn) -> String {
    robot.url(&format!("/cgi-bin/webhook/send?key={KEY}"))
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse = |code: i64, reason: &str| {
        let hint =
            "hint: [1704540159], from ip: 192.0.2.7, more info at https://open.work.weixin.qq.com";
        let reason = format!("{reason}, {hint}");
        Reply::not_shown(200, json!({"errcode": code, "errmsg": reason}))
    };
    if request.path != "/cgi-bin/webhook/send"
        || request.query.get("key").is_none_or(|it| it != KEY)
    {
        return refuse(93_000, "invalid webhook url");
    }
    if request.n_recent > 20 {
        return refuse(45_009, "api freq out of limit");
    }
    let (kind, max) = match request.body["msgtype"].as_str() {
        Some("image") if is_picture(&request.body["image"]) => {
            return Reply::shown(200, json!({"errcode": 0, "errmsg": "ok"}));
        }
        Some("image") => return refuse(40_009, "invalid image size"),
        Some("text") => ("text", 2_048),
        Some("markdown") => ("markdown", 4_096),
        Some(_) => return refuse(40_008, "invalid message type"),
        None => return refuse(47_001, "data format error"),
    };
    match request.body[kind]["content"].as_str() {
        None | Some("") => refuse(44_004, "empty content"),
        Some(text) if text.len() > max => {
            refuse(40_058, &format!("{kind}.content exceed max length {max}"))
        }
        Some(_) => Reply::shown(200, json!({"errcode": 0, "errmsg": "ok"})),
    }
}

/// A PNG of at most 2 MB, with its own checksum.
fn is_picture(image: &Value) -> bool {
    let png = image["base64"].as_str().and_then(|text| BASE64.decode(text.as_bytes()).ok());
    png.is_some_and(|png| {
        png.len() <= 2 << 20
            && read(&png).is_some()
            && image["md5"] == HEXLOWER.encode(&Md5::digest(&png))
    })
}
