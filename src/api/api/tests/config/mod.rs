//! The routes of `watchkeep-api-config`.

mod batches;
mod bulk;
mod cases;
mod import;
mod project_rules;
pub(super) mod reads;
mod reapply;
mod rules;
mod scoped_changes;
mod secrets;
mod settings;
mod traces;
mod undo;
mod writes;

use super::*;
use watchkeep_web::testing::site::Site;

/// Applies a batch that must be accepted. `query` is empty or begins with `?`.
pub(super) async fn applied(site: &Site, cookie: &str, query: &str, batch: Value) -> Value {
    let response = site.call(cookie, "POST", &format!("/api/v1/apply{query}"), batch).await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    response.json()
}

/// The faults with a code in the status.
pub(super) async fn faults(site: &Site, cookie: &str, code: &str) -> Vec<Value> {
    let status = site.call(cookie, "GET", "/api/v1/status", Value::Null).await.json();
    status["faults"].as_array().unwrap().iter().filter(|it| it["code"] == code).cloned().collect()
}

fn has_warning(applied: &Value, text: &str) -> bool {
    applied["warnings"].as_array().unwrap().iter().any(|it| it.as_str().unwrap().contains(text))
}
