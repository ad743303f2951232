//! DingTalk's cards for the robots of applications: made of messages of the protocol A2UI, each a text of its own.
//! Whoever lacks the permission is refused before anything is read, and a card is changed by what has changed
//! alone.

use super::{Asked, Reply};
use serde_json::{Value, json};
use std::collections::BTreeMap;

const SPACE: &str = "dtv1.card//im_robot.";
const STANDINGS: [&str; 9] = [
    "PROCESSING",
    "INPUTTING",
    "EXECUTING",
    "CONFIRMING",
    "CONFIRMED",
    "FINISH",
    "ERROR",
    "ABORTED",
    "TIMEOUT",
];
const MOST_BYTES: usize = 256 * 1_024;

/// The cards that were sent: their data by their ids.
#[derive(Default)]
pub(super) struct Cards {
    sent: BTreeMap<String, Value>,
    /// Changes by their ids.
    changed: BTreeMap<String, Value>,
}

fn refuse(code: &str, why: &str) -> Reply {
    Reply::refused(400, json!({"code": code, "message": why, "requestid": "r"}))
}

/// The messages of a request; `None` = they are none.
fn messages(body: &Value) -> Option<Vec<Value>> {
    let texts: Option<Vec<&str>> =
        body["a2uiMessages"].as_array()?.iter().map(Value::as_str).collect();
    let texts = texts.filter(|texts| (1..=100).contains(&texts.len()))?;
    let is_small = texts.iter().map(|text| text.len()).sum::<usize>() <= MOST_BYTES;
    let all = texts.iter().map(|text| serde_json::from_str(text).ok());
    let all: Vec<Value> = all.collect::<Option<_>>()?;
    let is_one =
        |it: &Value| it["version"] == "v1.0" && it.as_object().is_some_and(|it| it.len() == 2);
    (is_small && all.iter().all(is_one) && is_standing(body)).then_some(all)
}

fn is_standing(body: &Value) -> bool {
    STANDINGS.iter().any(|standing| body["flowStatus"] == *standing)
}

/// What a card shows: its Markdown, by the data that it names.
fn text(data: &Value) -> Option<&str> {
    data["text"].as_str().filter(|text| !text.is_empty())
}

impl Cards {
    /// `people` = who is in a chat with the robot.
    pub(super) fn create(&mut self, asked: &Asked, robot: &str, people: &[&str]) -> Reply {
        let body = &asked.body;
        let Some(id) = body["outTrackId"].as_str().filter(|id| !id.is_empty()) else {
            return refuse("param.invalid", "outTrackId");
        };
        let to = body["openSpaceId"].as_str().and_then(|space| space.strip_prefix(SPACE));
        let Some(to) = to.filter(|to| !to.contains(';')) else {
            return refuse("param.invalid", "openSpaceId");
        };
        let chat = &body["imRobotOpenSpaceModel"];
        if chat["supportForward"] == true || !body["imGroupOpenDeliverModel"].is_null() {
            return refuse("param.invalid", "not of this chat");
        }
        let Some(data) = messages(body).and_then(|messages| drawn(&messages, body)) else {
            return refuse("param.invalid", "a2uiMessages");
        };
        let arrives = people.contains(&to) && body["imRobotOpenDeliverModel"]["robotCode"] == robot;
        let mut arrival = json!({"spaceType": "IM_ROBOT", "spaceId": to, "success": arrives});
        if !arrives {
            arrival["errorMsg"] = "the robot is in no chat with this user".into();
        }
        let result = json!({"outTrackId": id, "deliverResults": [arrival]});
        let answer = json!({"success": true, "result": result});
        if !arrives {
            return Reply::refused(200, answer);
        }
        self.sent.insert(id.to_owned(), data.clone());
        Reply::shown(200, answer).seen(json!({"to": to, "card": data}))
    }

    pub(super) fn update(&mut self, asked: &Asked) -> Reply {
        let body = &asked.body;
        let update = body["outUpdateId"].as_str().unwrap_or_default();
        let is_letter = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
        if !(1..=64).contains(&update.len()) || !update.chars().all(is_letter) {
            return refuse("param.invalid", "outUpdateId");
        }
        let id = body["outTrackId"].as_str().unwrap_or_default();
        let Some(data) = self.sent.get_mut(id) else {
            return refuse("param.cardNotExist", "there is no such card");
        };
        let Some(messages) = messages(body) else { return refuse("param.invalid", "a2uiMessages") };
        if self.changed.insert(update.to_owned(), body.clone()).is_some_and(|it| it != *body) {
            return refuse("param.idempotencyConflict", "outUpdateId");
        }
        for message in messages {
            let change = &message["updateDataModel"];
            // The card that is made here has the one part, which stays.
            if change["surfaceId"] != id || change["path"] != "/" {
                return refuse("param.invalid", "a2uiMessages");
            }
            data.clone_from(&change["value"]);
        }
        let standing = &body["flowStatus"];
        let result = json!({"outTrackId": id, "outUpdateId": update, "flowStatus": standing});
        let answer = json!({"success": true, "result": result});
        Reply::shown(200, answer).seen(json!({"changed": id, "card": data, "standing": standing}))
    }
}

/// The data of a new card that is whole: a surface, data and parts, which name each other.
fn drawn(messages: &[Value], body: &Value) -> Option<Value> {
    let [surface, data, parts] = messages else { return None };
    let (surface, data) = (&surface["createSurface"], &data["updateDataModel"]);
    let parts = &parts["updateComponents"];
    let id = surface["surfaceId"].as_str().filter(|id| !id.is_empty())?;
    let is_of_it = data["surfaceId"] == id && parts["surfaceId"] == id && data["path"] == "/";
    let is_known =
        surface["catalogId"] == "https://dingtalk.com/card/a2ui/catalogs/public/catalog.json";
    let parts = parts["components"].as_array()?;
    let part = |id: &Value| parts.iter().find(|part| part["id"] == *id);
    let root = part(&"root".into()).filter(|root| root["component"] == "Column")?;
    let children: Option<Vec<&Value>> = root["children"].as_array()?.iter().map(part).collect();
    let reads =
        |part: &&Value| part["component"] == "Markdown" && part["content"]["path"] == "/text";
    // Without a mark nothing is shown of it once it is finished.
    let marked = &body["a2uiAnnotations"][0];
    let is_marked = marked["type"] == "artifact" && marked["surfaceId"] == id;
    let is_whole =
        children?.iter().all(reads) && is_marked && part(&marked["componentId"]).is_some();
    (is_of_it && is_known && is_whole && text(&data["value"]).is_some())
        .then(|| data["value"].clone())
}
