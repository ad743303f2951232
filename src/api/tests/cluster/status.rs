//! The status document.

use crate::testing::site;
use serde_json::Value;
use watchkeep_model::observed::ProcessState;

#[tokio::test]
async fn the_programs_of_a_silent_node_are_not_shown_as_ready() {
    let site = site().await;
    for node in [1, 2] {
        site.cluster.component(node, "prometheus", ProcessState::Ready, None);
    }
    site.cluster.nodes.lock().unwrap()[1].age_ms = 60_000;
    let vera = site.cookie("vera").await;
    let status = site.call(&vera, "GET", "/api/v1/status", Value::Null).await.json();
    let components = status["components"].as_array().unwrap();
    let states: Vec<&Value> = components.iter().map(|component| &component["state"]).collect();
    assert_eq!(states, ["ready", "unknown"]);
}
