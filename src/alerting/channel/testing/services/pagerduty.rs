//! PagerDuty's Events API v2: an event with a summary that is too long is refused whole.

use super::{FakeRequest, Reply, StandIn};
use serde_json::json;

pub const KEY: &str = "R0123456789ABCDEF0123456789ABCDE";

pub async fn start() -> StandIn {
    StandIn::start("PagerDuty", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse = |reason: &str| {
        let body = json!({"status": "invalid event", "message": "Event object is invalid",
            "errors": [reason]});
        Reply::not_shown(400, body)
    };
    if request.path != "/v2/enqueue" {
        return Reply::not_shown(404, "");
    }
    if request.n_recent > 120 {
        return Reply::not_shown(
            429,
            json!({"status": "throttle exceeded", "message": "slow down"}),
        );
    }
    let body = &request.body;
    let payload = &request.body["payload"];
    let chars = |text: &serde_json::Value| text.as_str().map_or(0, |text| text.chars().count());
    if body["routing_key"] != KEY {
        return refuse("Invalid routing key");
    }
    if !(1..=255).contains(&chars(&body["dedup_key"])) || request.size > 512 << 10 {
        return refuse("'dedup_key' or event size is invalid");
    }
    match body["event_action"].as_str() {
        Some("resolve" | "acknowledge") => {}
        Some("trigger") => {
            if !(1..=1_024).contains(&chars(&payload["summary"])) {
                return refuse("'payload.summary' is missing or too long");
            }
            let severities = ["critical", "error", "warning", "info"];
            if chars(&payload["source"]) == 0
                || !payload["severity"].as_str().is_some_and(|it| severities.contains(&it))
            {
                return refuse("'payload.source' or 'payload.severity' is invalid");
            }
        }
        _ => return refuse("'event_action' is invalid"),
    }
    let key = &body["dedup_key"];
    Reply::shown(202, json!({"status": "success", "message": "Event processed", "dedup_key": key}))
}
