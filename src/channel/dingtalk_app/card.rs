//! Cards of the application's robot: of all that DingTalk shows, only these can be changed. The request itself says
//! what stands in them, by the protocol A2UI, so nobody has to make a template first. Sources:
//! <https://open.dingtalk.com/document/development/robot-send-aicard> and `robot-update-aicard` beside it.
//!
//! An application needs a permission of its own for them, and private deployments may not have them. There a plain
//! message says the same, and stays as it is.

use super::{
    super::{
        caller::{Call, OpenSecrets},
        dialect::{SendOptions, SendResult},
        dingtalk_markdown::{SCRIPT, markdown},
        http::{Reply, below},
        markup::Markup,
        script::{Script, bytes, plain},
        text::{Room, say},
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

/// The parts that a card may be made of.
const CATALOG: &str = "https://dingtalk.com/card/a2ui/catalogs/public/catalog.json";
/// Of the 2,048 bytes for clients that do not know such cards.
const SUMMARY: Room = Room { all: 1_800, apart: 10, line: 2, link: 3, alerts: 25 };
/// So long no card is tried after the application was told that it may not send any.
const AGAIN: Duration = Duration::from_mins(10);

/// Whether cards are worth a try.
#[derive(Default)]
pub(super) struct Permission(Mutex<Option<Instant>>);

impl Permission {
    pub(super) fn is_likely(&self) -> bool {
        let refused = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        refused.is_none_or(|at| at.elapsed() >= AGAIN)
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
    /// What we call it.
    out_track_id: String,
    /// Of a new one: whether it is in the chat.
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
    serde_json::from_slice::<ApiResponse>(&reply.body).ok().map(|answer| answer.result)
}

pub(super) fn call(
    app: &DingtalkApp,
    robot_code: &str,
    message: &Message,
    manner: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let url = below(app.server(), &["v1.0", "card", "ai", "instances", "createAndDeliver"])?;
    let said = say(message, app.language, SCRIPT, chat::ROOM, manner.short);
    let (id, title) = (&message.data.id, &said.title);
    let parts = json!([
        {"id": "root", "component": "Column", "children": ["text"]},
        {"id": "text", "component": "Markdown", "content": {"path": "/text"}},
    ]);
    let messages = [
        part("createSurface", json!({"surfaceId": id, "catalogId": CATALOG})),
        part("updateDataModel", text(id, &markdown(&said))),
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
        "flowStatus": standing(message),
        "a2uiMessages": messages,
        // What is shown of it in the chat once it is finished.
        "a2uiAnnotations": [{"surfaceId": id, "componentId": "text", "type": "artifact"}],
        "summary": summary(app, message),
    });
    Ok(Call { headers: chat::headers(secrets), ..Call::new(url, body) })
}

pub(super) fn change(
    app: &DingtalkApp,
    named: &str,
    message: &Message,
    manner: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let url = below(app.server(), &["v1.0", "card", "ai", "instances", "update"])?;
    let said = say(message, app.language, SCRIPT, chat::ROOM, manner.short);
    let body = json!({
        "outTrackId": named,
        // All of the text is new each time, so one that comes twice does no harm.
        "outUpdateId": format!("{:016x}", random::next_u64()),
        "flowStatus": standing(message),
        "a2uiMessages": [part("updateDataModel", text(named, &markdown(&said)))],
    });
    Ok(Call { method: Method::PUT, headers: chat::headers(secrets), ..Call::new(url, body) })
}

/// One message of the protocol, as the text that the interface takes it for.
fn part(kind: &str, content: Value) -> String {
    json!({"version": "v1.0", kind: content}).to_string()
}

fn text(card: &str, text: &str) -> Value {
    json!({"surfaceId": card, "path": "/", "value": {"text": text}})
}

/// A card is finished when nothing that it speaks of goes on.
fn standing(message: &Message) -> &'static str {
    let is_over = message.data.alerts.iter().all(|it| it.ends_at.is_some() || it.ours.is_message);
    if is_over { "FINISH" } else { "PROCESSING" }
}

/// The same for clients that do not know such cards.
fn summary(app: &DingtalkApp, message: &Message) -> String {
    let script = Script { put: plain, size: bytes };
    Markup::none(script).text(&say(message, app.language, script, SUMMARY, true))
}

/// What the service calls a card that it has taken.
pub(super) fn named(reply: &Reply) -> Option<String> {
    read(reply).map(|card| card.out_track_id)
}

/// `None` when it is no answer about a card that was taken.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let refused = read(reply)?.deliver_results.into_iter().find(|it| !it.success);
    Some(match refused {
        None => SendResult::taken(Class::Delivered, "delivered"),
        // A plain message is refused with a reason.
        Some(Arrival { error_msg, .. }) => {
            let said = format!("DingTalk: {error_msg}");
            SendResult::Garbled(Outcome::unrecognized(said))
        }
    })
}
