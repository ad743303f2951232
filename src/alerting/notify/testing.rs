//! Shared by this crate's tests: an in-memory cluster of any number of nodes over one set of rows, whose leader and
//! quorum the test controls, and fake replicas of Prometheus.

pub(super) mod decisions;
mod memory;
mod replicas;

pub(super) use memory::{Memory, Shared};
pub(super) use replicas::Replicas;

use crate::secret::{Seal, SealError};
use serde_json::Value;
use watchkeep_base::{clock::now_unix_ms, redact::Secret};
use watchkeep_model::{UnixMs, fingerprint::Fingerprint};
use watchkeep_observe::rules::{
    round::{Round, Status},
    snapshot::Coverage,
};

/// Seals nothing.
pub(super) struct PlainSeal;

impl Seal for PlainSeal {
    fn seal(&self, purpose: &str, plain: &[u8]) -> Result<String, SealError> {
        Ok(format!("{purpose}={}", String::from_utf8_lossy(plain)))
    }

    fn open(&self, purpose: &str, sealed: &str) -> Result<Secret<Vec<u8>>, SealError> {
        let plain = sealed.strip_prefix(purpose).and_then(|rest| rest.strip_prefix('='));
        plain.map(|plain| Secret::new(plain.into())).ok_or_else(|| SealError::new("other purpose"))
    }

    fn derive(&self, purpose: &str) -> Secret<Vec<u8>> {
        Secret::new(purpose.into())
    }
}

/// A version 4 body: alerts as (`alertname`, status, started this many ms ago).
pub(super) fn body(alerts: &[(&str, &str, u64)], reason: &str) -> Vec<u8> {
    let at = |ago: u64| UnixMs(now_unix_ms().saturating_sub(ago)).to_string();
    let alerts: Vec<Value> = alerts
        .iter()
        .map(|(name, status, ago)| {
            let ends = if *status == "resolved" { at(0) } else { "0001-01-01T00:00:00Z".into() };
            serde_json::json!({
                "status": status, "labels": {"alertname": name, "severity": "critical"},
                "annotations": {"summary": format!("{name} is wrong")},
                "startsAt": at(*ago), "endsAt": ends, "generatorURL": "http://node/prometheus/graph?g0.expr=1",
            })
        })
        .collect();
    let body = serde_json::json!({
        "version": "4", "groupKey": "{}:{}", "receiver": "ops", "status": "firing",
        "groupLabels": {"job": "node"}, "truncatedAlerts": 0,
        "notification_reason": reason, "alerts": alerts,
    });
    serde_json::to_vec(&body).unwrap()
}

/// A round whose table has these alerts, each with the time of its last transition.
pub(super) fn round(
    at: UnixMs,
    coverage: Coverage,
    alerts: &[(Fingerprint, Status, UnixMs)],
) -> Round {
    let alerts = alerts.iter().map(|&(alert, status, since)| (alert, (status, since))).collect();
    Round {
        at,
        coverage,
        alerts,
        doubtful: [].into(),
        recovering: [].into(),
        later_firings: [].into(),
        origins: watchkeep_observe::rules::origins::Origins::default(),
    }
}
