//! Stands in for any service: grants every token, and records every other request without accepting it.

use super::{FakeRequest, Reply, StandIn};
use reqwest::Url;
use serde_json::{Value, json};

pub async fn start() -> StandIn {
    let rules = |request: &FakeRequest| {
        if request.path.ends_with("token") || request.path.ends_with("token/internal") {
            let grant = json!({"errcode": 0, "errmsg": "", "access_token": "t", "expires_in": 7_200,
                "code": 0, "msg": "", "tenant_access_token": "t", "expire": 7_200});
            return Reply::not_shown(200, grant);
        }
        let body = serde_json::from_slice(&request.raw).unwrap_or_else(|_| parameters(request));
        Reply::shown(503, "").seen(body)
    };
    StandIn::start_any("any service", rules).await
}

/// Those of the query and of a form.
fn parameters(request: &FakeRequest) -> Value {
    let form = Url::parse(&format!("form:?{}", String::from_utf8_lossy(&request.raw))).unwrap();
    let mut all = request.query.clone();
    all.extend(form.query_pairs().into_owned());
    json!(all)
}
