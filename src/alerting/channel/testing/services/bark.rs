//! A Bark server, with Apple's limit of 4,096 bytes for the whole payload.

use super::{FakeRequest, Reply, StandIn};
use serde_json::json;

pub const KEY: &str = "ynJ5Ft4atkMkWeo2PAvFhF";

pub async fn start() -> StandIn {
    StandIn::start("Bark", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let body = |code: u16, reason: &str| json!({"code": code, "message": reason, "timestamp": 1});
    if request.path != "/push" {
        return Reply::not_shown(404, body(404, "not found"));
    }
    if request.body["device_key"] != KEY {
        return Reply::not_shown(400, body(400, "failed to get device token: not found"));
    }
    if request.size > 4_096 {
        return Reply::not_shown(500, body(500, "push failed: APNs push failed: PayloadTooLarge"));
    }
    Reply::shown(200, body(200, "success"))
}
