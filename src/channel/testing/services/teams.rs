//! A workflow of Teams: takes whatever has its signature, and fails later, unseen, at what is no card or
//! too large.

use super::{Asked, Reply, StandIn};

const PATH: &str = "/workflows/7af1/triggers/manual/paths/invoke";
const SIG: &str = "p3rPKa8l1Jk0n-x_YhYwq9VxU3c0Z2b5T7s8d9f0g1h";

pub async fn start() -> StandIn {
    StandIn::start("a workflow of Teams", answer).await
}

/// As Teams shows it.
pub fn address(workflow: &StandIn) -> String {
    workflow.url(&format!("{PATH}?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig={SIG}"))
}

fn answer(asked: &Asked) -> Reply {
    if asked.path != PATH {
        return Reply::refused(404, r#"{"error":{"code":"WorkflowNotFound"}}"#);
    }
    let is = |name: &str, value: &str| asked.query.get(name).is_some_and(|it| it == value);
    if !is("sig", SIG) || !is("sp", "/triggers/manual/run") || !is("api-version", "1") {
        return Reply::refused(401, r#"{"error":{"code":"DirectApiAuthorizationRequired"}}"#);
    }
    let attachment = &asked.body["attachments"][0];
    let is_card = asked.body["type"] == "message"
        && attachment["contentType"] == "application/vnd.microsoft.card.adaptive"
        && attachment["content"]["type"] == "AdaptiveCard"
        && attachment["content"]["body"].is_array();
    if is_card && asked.size <= 21_000 { Reply::shown(202, "") } else { Reply::refused(202, "") }
}
