//! Cards of the application's robot, the only DingTalk messages that can be edited. The request describes the card
//! in the A2UI protocol, so no template has to be created first. Sources:
//! <https://open.dingtalk.com/document/development/robot-send-aicard> and `robot-update-aicard` beside it.
//!
//! Cards need a separate permission, and private deployments may lack them. We then send a plain message, which
//! cannot be edited.

use super::{
    super::{
        caller::{Call, OpenSecrets},
        dialect::{SendOptions, SendResult},
        dingtalk_markdown::{FORMAT, markdown},
        http::{Reply, join_url},
        markup::Markup,
        text::{Room, layout},
        text_format::{TextFormat, bytes, plain},
    },
    chat,
};
use crate::{
    message::Message,
    outcome::{Class, Outcome},
};
use reqwest::Method;
use serde::Deserialize;
use serde_json::{Value, json};
use std::{
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};
use watchkeep_base::random;
use watchkeep_model::spec::channel::DingtalkApp;

/// The catalogue of components that a card may use.
const CATALOG: &str = "https://dingtalk.com/card/a2ui/catalogs/public/catalog.json";
/// The fallback text for clients without such cards may have 2,048 bytes.
const SUMMARY: Room = Room { all: 1_800, paragraph: 10, line: 2, link: 3, alerts: 25 };
/// After DingTalk has denied permission, no card is tried for this long.
const RETRY_AFTER: Duration = Duration::from_mins(10);

/// When permission to send cards was last denied.
#[derive(Default)]
pub(super) struct Permission(Mutex<Option<Instant>>);

impl Permission {
    pub(super) fn is_likely(&self) -> bool {
        let refused = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        refused.is_none_or(|at| at.elapsed() >= RETRY_AFTER)
    }

    pub(super) fn refuse(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }
}

#[derive(Deserialize)]
struct ApiResponse {
    result: Card,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Card {
    /// Our ID of the card.
    out_track_id: String,
    /// For a new card: whether it reached the chat.
    #[serde(default)]
    deliver_results: Vec<Arrival>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arrival {
    success: bool,
    #[serde(default)]
    error_msg: String,
}

fn read(reply: &Reply) -> Option<Card> {
    serde_json::from_slice::<ApiResponse>(&reply.body).ok().map(|response| response.result)
}

pub(super) fn call(
    app: &DingtalkApp,
    robot_code: &str,
    message: &Message,
    options: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let url = join_url(app.server(), &["v1.0", "card", "ai", "instances", "createAndDeliver"])?;
    let content = layout(message, app.language, FORMAT, chat::ROOM, options.short);
    let id = &message.data.id;
    let title = &content.title;
    let parts = json!([
        {"id": "root", "component": "Column", "children": ["text"]},
        {"id": "text", "component": "Markdown", "content": {"path": "/text"}},
    ]);
    let messages = [
        part("createSurface", json!({"surfaceId": id, "catalogId": CATALOG})),
        part("updateDataModel", text(id, &markdown(&content))),
        part("updateComponents", json!({"surfaceId": id, "components": parts})),
    ];
    let body = json!({
        "outTrackId": id,
        "openSpaceId": format!("dtv1.card//im_robot.{}", message.data.to),
        "userIdType": 1,
        "imRobotOpenDeliverModel": {"robotCode": robot_code},
        "imRobotOpenSpaceModel": {
            "lastMessageI18n": {"ZH_CN": title, "EN_US": title},
            "notification": {"alertContent": title, "notificationOff": false},
        },
        "protocolVersion": "1.0",
        "flowStatus": flow_status(message),
        "a2uiMessages": messages,
        // Marks what the chat still shows once the card is finished.
        "a2uiAnnotations": [{"surfaceId": id, "componentId": "text", "type": "artifact"}],
        "summary": summary(app, message),
    });
    Ok(Call { headers: chat::headers(secrets), ..Call::new(url, body) })
}

pub(super) fn change(
    app: &DingtalkApp,
    message_id: &str,
    message: &Message,
    options: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let url = join_url(app.server(), &["v1.0", "card", "ai", "instances", "update"])?;
    let content = layout(message, app.language, FORMAT, chat::ROOM, options.short);
    let body = json!({
        "outTrackId": message_id,
        // Each update replaces the whole text, so a duplicate does no harm.
        "outUpdateId": format!("{:016x}", random::next_u64()),
        "flowStatus": flow_status(message),
        "a2uiMessages": [part("updateDataModel", text(message_id, &markdown(&content)))],
    });
    Ok(Call { method: Method::PUT, headers: chat::headers(secrets), ..Call::new(url, body) })
}

/// One A2UI message, as the JSON string that the API expects.
fn part(kind: &str, content: Value) -> String {
    json!({"version": "v1.0", kind: content}).to_string()
}

fn text(card: &str, text: &str) -> Value {
    json!({"surfaceId": card, "path": "/", "value": {"text": text}})
}

/// A card is finished when all of its alerts have ended.
fn flow_status(message: &Message) -> &'static str {
    let is_over = message.data.alerts.iter().all(|it| it.ends_at.is_some() || it.extras.is_message);
    if is_over { "FINISH" } else { "PROCESSING" }
}

/// The fallback text for clients without such cards.
fn summary(app: &DingtalkApp, message: &Message) -> String {
    let text_format = TextFormat { escape: plain, size: bytes };
    Markup::none(text_format).text(&layout(message, app.language, text_format, SUMMARY, true))
}

/// The ID of an accepted card.
pub(super) fn message_id(reply: &Reply) -> Option<String> {
    read(reply).map(|card| card.out_track_id)
}

/// `None` unless the response is about an accepted card.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let refused = read(reply)?.deliver_results.into_iter().find(|it| !it.success);
    Some(match refused {
        None => SendResult::accepted(Class::Delivered, "delivered"),
        // Fall back to a plain message, whose rejection comes with a usable reason.
        Some(Arrival { error_msg, .. }) => {
            let detail = format!("DingTalk: {error_msg}");
            SendResult::Garbled(Outcome::unrecognized(detail))
        }
    })
}
