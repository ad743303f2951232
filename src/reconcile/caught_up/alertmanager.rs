//! When Alertmanager knows its alerts again, and how it is given them: it keeps them nowhere. So
//! what it knows is read before it is restarted, and sent to it afterwards as Prometheus would.

use super::{a_moment, answer};
use serde_json::{Map, Value};
use std::time::Duration;
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_observe::{
    exposition::sample,
    http::{LocalError, LocalHttp},
};
use watchkeep_render::ProgramState;

/// What Prometheus sends of an alert; Alertmanager refuses further fields.
const SENT: [&str; 5] = ["labels", "annotations", "startsAt", "endsAt", "generatorURL"];

/// Alerts that an Alertmanager knew.
pub(crate) struct Alerts(Vec<Value>);

/// What it knows now; `None` when it is not one, or does not answer.
pub(crate) async fn keep(http: &LocalHttp, state: Option<&ProgramState>) -> Option<Alerts> {
    let Some(ProgramState::Alertmanager { url }) = state else { return None };
    let answer = http.get(&format!("{url}/api/v2/alerts")).await.ok()?;
    serde_json::from_str::<Vec<Map<String, Value>>>(&answer)
        .ok()
        .map(|alerts| Alerts(alerts.into_iter().map(as_sent).collect()))
}

fn as_sent(mut alert: Map<String, Value>) -> Value {
    alert.retain(|field, _| SENT.contains(&field.as_str()));
    alert.into()
}

/// Tells a new one what the one before it knew. What has ended meanwhile ends by itself there:
/// Prometheus says so for a quarter of an hour, and the notifier takes no firing for an ended one.
///
/// # Errors
/// It does not answer, or does not take them.
pub(crate) async fn give_back(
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

/// Returns once it has found its peers and has its alerts: since they were given to it, or since
/// every Prometheus has sent them again.
pub(super) async fn catch_up(http: &LocalHttp, url: &str, given: impl Fn() -> bool) {
    let status = format!("{url}/api/v2/status");
    while !has_settled(&answer(http, &status).await) {
        a_moment().await;
    }
    let metrics = format!("{url}/metrics");
    while !given() && !is_old_enough(&answer(http, &metrics).await) {
        a_moment().await;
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
    fn one_that_looks_for_its_peers_has_not_caught_up() {
        let status = |word: &str| json!({"cluster": {"status": word}}).to_string();
        assert!(!has_settled(&status("settling")) && !has_settled(""));
        assert!(has_settled(&status("ready")) && has_settled(&status("disabled")));
    }
}
