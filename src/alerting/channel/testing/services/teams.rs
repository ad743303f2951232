//! A Teams workflow: accepts any correctly signed request, and silently drops invalid or oversized cards.

use super::{FakeRequest, Reply, StandIn};

const PATH: &str = "/workflows/7af1/triggers/manual/paths/invoke";
const SIG: &str = "p3rPKa8l1Jk0n-x_YhYwq9VxU3c0Z2b5T7s8d9f0g1h";

pub async fn start() -> StandIn {
    StandIn::start("a workflow of Teams", handle).await
}

/// The webhook URL, as Teams shows it to users.
pub fn address(workflow: &StandIn) -> String {
    workflow.url(&format!("{PATH}?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig={SIG}"))
}

fn handle(request: &FakeRequest) -> Reply {
    if request.path != PATH {
        return Reply::not_shown(404, r#"{"error":{"code":"WorkflowNotFound"}}"#);
    }
    let is = |name: &str, value: &str| request.query.get(name).is_some_and(|it| it == value);
    if !is("sig", SIG) || !is("sp", "/triggers/manual/run") || !is("api-version", "1") {
        return Reply::not_shown(401, r#"{"error":{"code":"DirectApiAuthorizationRequired"}}"#);
    }
    let attachment = &request.body["attachments"][0];
    let is_card = request.body["type"] == "message"
        && attachment["contentType"] == "application/vnd.microsoft.card.adaptive"
        && attachment["content"]["type"] == "AdaptiveCard"
        && attachment["content"]["body"].is_array();
    if is_card && request.size <= 21_000 {
        Reply::shown(202, "")
    } else {
        Reply::not_shown(202, "")
    }
}
