//! A server of Bark with Apple's behind it, which takes 4,096 bytes for everything.

use super::{Asked, Reply, StandIn};
use serde_json::json;

pub const KEY: &str = "ynJ5Ft4atkMkWeo2PAvFhF";

pub async fn start() -> StandIn {
    StandIn::start("Bark", answer).await
}

fn answer(asked: &Asked) -> Reply {
    let say = |code: u16, why: &str| json!({"code": code, "message": why, "timestamp": 1});
    if asked.path != "/push" {
        return Reply::refused(404, say(404, "not found"));
    }
    if asked.body["device_key"] != KEY {
        return Reply::refused(400, say(400, "failed to get device token: not found"));
    }
    if asked.size > 4_096 {
        return Reply::refused(500, say(500, "push failed: APNs push failed: PayloadTooLarge"));
    }
    Reply::shown(200, say(200, "success"))
}
