//! Decides when Alertmanager has its alerts again. It does not persist them, so they are read before
//! a restart and posted to the new process as Prometheus would post them.

use super::{get_or_empty, poll_pause};
use serde_json::{Map, Value};
use std::time::Duration;
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_observe::{
    exposition::sample,
    http::{LocalError, LocalHttp},
};
use watchkeep_render::ProgramState;

/// What Prometheus sends of an alert; Alertmanager refuses further fields.
const POSTED_FIELDS: [&str; 5] = ["labels", "annotations", "startsAt", "endsAt", "generatorURL"];

/// Alerts saved from an Alertmanager before its restart.
pub(crate) struct Alerts(Vec<Value>);

/// Reads the current alerts; `None` if the program is not Alertmanager or does not respond.
pub(crate) async fn save_alerts(http: &LocalHttp, state: Option<&ProgramState>) -> Option<Alerts> {
    let Some(ProgramState::Alertmanager { url }) = state else { return None };
    let response = http.get(&format!("{url}/api/v2/alerts")).await.ok()?;
    serde_json::from_str::<Vec<Map<String, Value>>>(&response)
        .ok()
        .map(|alerts| Alerts(alerts.into_iter().map(as_sent).collect()))
}

fn as_sent(mut alert: Map<String, Value>) -> Value {
    alert.retain(|field, _| POSTED_FIELDS.contains(&field.as_str()));
    alert.into()
}

/// Posts the saved alerts to the new process. One that has resolved meanwhile does no harm: Prometheus
/// resends the resolution for 15 minutes, and the notifier ignores a firing that has already ended.
///
/// # Errors
/// Alertmanager does not respond, or refuses them.
pub(crate) async fn restore_alerts(
    http: &LocalHttp,
    state: Option<&ProgramState>,
    Alerts(alerts): &Alerts,
) -> Result<(), LocalError> {
    match state {
        Some(ProgramState::Alertmanager { url }) if !alerts.is_empty() => {
            http.post_json(&format!("{url}/api/v2/alerts"), alerts).await.map(drop)
        }
        _ => Ok(()),
    }
}

/// Returns once it has found its peers and has its alerts: either they were restored, or it has run
/// long enough for every Prometheus to resend them.
pub(super) async fn catch_up(http: &LocalHttp, url: &str, is_restored: impl Fn() -> bool) {
    let status = format!("{url}/api/v2/status");
    while !has_settled(&get_or_empty(http, &status).await) {
        poll_pause().await;
    }
    let metrics = format!("{url}/metrics");
    while !is_restored() && !is_old_enough(&get_or_empty(http, &metrics).await) {
        poll_pause().await;
    }
}

fn has_settled(status: &str) -> bool {
    let status: Value = serde_json::from_str(status).unwrap_or_default();
    status["cluster"]["status"].as_str().is_some_and(|status| status != "settling")
}

fn is_old_enough(metrics: &str) -> bool {
    let now = Duration::from_millis(now_unix_ms()).as_secs_f64();
    sample(metrics, "process_start_time_seconds")
        .is_some_and(|started| now - started >= Timings::get().alerts_resent.as_secs_f64())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_alert_is_sent_as_prometheus_would() {
        let known = json!({"labels": {"alertname": "A"}, "annotations": {}, "fingerprint": "f",
            "startsAt": "s", "endsAt": "e", "updatedAt": "u", "generatorURL": "g",
            "receivers": [], "status": {"state": "active"}});
        let Value::Object(known) = known else { unreachable!() };
        let sent = json!({"labels": {"alertname": "A"}, "annotations": {}, "startsAt": "s",
            "endsAt": "e", "generatorURL": "g"});
        assert_eq!(as_sent(known), sent);
    }

    #[test]
    fn every_alert_has_been_resent_ninety_seconds_after_its_start() {
        let started =
            |ago_s: u64| format!("process_start_time_seconds {}\n", now_unix_ms() / 1_000 - ago_s);
        assert!(!is_old_enough(&started(60)) && is_old_enough(&started(90)) && !is_old_enough(""));
    }

    #[test]
    fn an_alertmanager_that_is_settling_has_not_caught_up() {
        let status = |word: &str| json!({"cluster": {"status": word}}).to_string();
        assert!(!has_settled(&status("settling")) && !has_settled(""));
        assert!(has_settled(&status("ready")) && has_settled(&status("disabled")));
    }
}
