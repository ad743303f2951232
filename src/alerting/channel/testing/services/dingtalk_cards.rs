//! DingTalk's cards for application robots. A card consists of A2UI messages, each a JSON string. A missing
//! permission is rejected before the body is read, and an update carries only what has changed.

use super::{FakeRequest, Reply};
use serde_json::{Value, json};
use std::collections::BTreeMap;

const SPACE: &str = "dtv1.card//im_robot.";
const FLOW_STATUSES: [&str; 9] = [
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

fn refuse(code: &str, reason: &str) -> Reply {
    Reply::not_shown(400, json!({"code": code, "message": reason, "requestid": "r"}))
}

/// The A2UI messages of a request; `None` if they are invalid.
fn messages(body: &Value) -> Option<Vec<Value>> {
    let texts: Option<Vec<&str>> =
        body["a2uiMessages"].as_array()?.iter().map(Value::as_str).collect();
    let texts = texts.filter(|texts| (1..=100).contains(&texts.len()))?;
    let is_small = texts.iter().map(|text| text.len()).sum::<usize>() <= MOST_BYTES;
    let all = texts.iter().map(|text| serde_json::from_str(text).ok());
    let all: Vec<Value> = all.collect::<Option<_>>()?;
    let is_one =
        |it: &Value| it["version"] == "v1.0" && it.as_object().is_some_and(|it| it.len() == 2);
    (is_small && all.iter().all(is_one) && has_flow_status(body)).then_some(all)
}

fn has_flow_status(body: &Value) -> bool {
    FLOW_STATUSES.iter().any(|status| body["flowStatus"] == *status)
}

/// What a card shows: its Markdown, by the data that it names.
fn text(data: &Value) -> Option<&str> {
    data["text"].as_str().filter(|text| !text.is_empty())
}

impl Cards {
    /// `people` are the users who have a chat with the robot.
    pub(super) fn create(&mut self, request: &FakeRequest, robot: &str, people: &[&str]) -> Reply {
        let body = &request.body;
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
        let Some(data) = messages(body).and_then(|messages| card_data(&messages, body)) else {
            return refuse("param.invalid", "a2uiMessages");
        };
        let arrives = people.contains(&to) && body["imRobotOpenDeliverModel"]["robotCode"] == robot;
        let mut arrival = json!({"spaceType": "IM_ROBOT", "spaceId": to, "success": arrives});
        if !arrives {
            arrival["errorMsg"] = "the robot is in no chat with this user".into();
        }
        let result = json!({"outTrackId": id, "deliverResults": [arrival]});
        let response = json!({"success": true, "result": result});
        if !arrives {
            return Reply::not_shown(200, response);
        }
        self.sent.insert(id.to_owned(), data.clone());
        Reply::shown(200, response).seen(json!({"to": to, "card": data}))
    }

    pub(super) fn update(&mut self, request: &FakeRequest) -> Reply {
        let body = &request.body;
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
        let status = &body["flowStatus"];
        let result = json!({"outTrackId": id, "outUpdateId": update, "flowStatus": status});
        let response = json!({"success": true, "result": result});
        Reply::shown(200, response).seen(json!({"changed": id, "card": data, "standing": status}))
    }
}

/// The data of a new card, if its surface, data and components are complete and refer to each other.
fn card_data(messages: &[Value], body: &Value) -> Option<Value> {
    let [surface, data, parts] = messages else { return None };
    let surface = &surface["createSurface"];
    let data = &data["updateDataModel"];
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
    // Without this annotation a finished card shows nothing.
    let marked = &body["a2uiAnnotations"][0];
    let is_marked = marked["type"] == "artifact" && marked["surfaceId"] == id;
    let is_whole =
        children?.iter().all(reads) && is_marked && part(&marked["componentId"]).is_some();
    (is_of_it && is_known && is_whole && text(&data["value"]).is_some())
        .then(|| data["value"].clone())
}
