//! A Discord webhook: enforces the character limits, and returns no body without `wait=true`.

use super::{FakeRequest, Reply, StandIn, form::Form};
use serde_json::{Value, json};

const PATH: &str = "/api/webhooks/80351110224678912/aWa3grwe8ZkBE1h3jLw0sZbSeD9fJwMe0oTLWnUxqLpZ";

pub async fn start() -> StandIn {
    StandIn::start_any("Discord", handle).await
}

/// The webhook URL, as Discord shows it to users.
pub fn address(webhook: &StandIn) -> String {
    webhook.url(PATH)
}

fn handle(request: &FakeRequest) -> Reply {
    let is_known = match request.method.as_str() {
        "POST" => request.path == PATH,
        "PATCH" => request.path.strip_prefix(PATH) == Some("/messages/1176"),
        _ => false,
    };
    if !is_known {
        return Reply::not_shown(404, json!({"message": "Unknown Webhook", "code": 10_015}));
    }
    if request.n_recent > 30 {
        let body =
            json!({"message": "You are being rate limited.", "retry_after": 1.5, "global": false});
        return Reply::not_shown(429, body).header("retry-after", "2");
    }
    // With a file the message is one field of a form.
    let form = Form::of(request);
    let payload =
        form.as_ref().and_then(|form| serde_json::from_str(form.text("payload_json")?).ok());
    let body = &payload.unwrap_or_else(|| request.body.clone());
    let count = |text: &Value| text.as_str().map_or(0, |text| text.chars().count());
    let embeds = body["embeds"].as_array().map_or(&[][..], Vec::as_slice);
    let is_good = !embeds.is_empty()
        && embeds.len() <= 10
        && count(&body["content"]) <= 2_000
        && embeds.iter().all(|it| count(&it["title"]) <= 256 && count(&it["description"]) <= 4_096)
        && embeds.iter().map(|it| count(&it["title"]) + count(&it["description"])).sum::<usize>()
            <= 6_000
        && are_buttons(&body["components"])
        && embeds.iter().all(|it| is_shown(&it["image"], form.as_ref()));
    if !is_good {
        return Reply::not_shown(400, json!({"message": "Invalid Form Body", "code": 50_035}));
    }
    let is_set = |what: &str| request.query.get(what).is_some_and(|it| it == "true");
    let mut seen = body.clone();
    if !is_set("with_components") {
        seen["components"] = json!([]);
    }
    let reply = match is_set("wait") {
        true => Reply::shown(200, json!({"id": "1176", "embeds": []})),
        false => Reply::shown(204, ""),
    };
    reply.seen(seen)
}

/// Whether there is no image, or one that has come with the message.
fn is_shown(image: &Value, form: Option<&Form>) -> bool {
    image.is_null()
        || image["url"] == "attachment://graph.png"
            && form.is_some_and(|form| form.has_picture("files[0]"))
}

/// Rows of buttons that open a page: the only ones that a webhook may have.
fn are_buttons(rows: &Value) -> bool {
    let list = |of: &Value| of.as_array().cloned().unwrap_or_default();
    let is_button = |it: &Value| {
        let url = it["url"].as_str().unwrap_or_default();
        let host = url.split('/').nth(2).unwrap_or_default();
        it["type"] == 2
            && it["style"] == 5
            && it["label"].as_str().is_some_and(|label| (1..=80).contains(&label.chars().count()))
            && url.len() <= 512
            && host.contains('.')
    };
    let is_row = |row: &Value| {
        let buttons = list(&row["components"]);
        row["type"] == 1 && (1..=5).contains(&buttons.len()) && buttons.iter().all(is_button)
    };
    list(rows).len() <= 5 && list(rows).iter().all(is_row)
}
