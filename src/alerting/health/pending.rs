//! Pending alerts, whose condition has not held for long enough yet. Only Prometheus has them.

use super::alert::{AlertState, KnownAlert};
use std::{
    collections::{BTreeMap, HashSet},
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_model::{cluster::DeclaredState, fingerprint::Fingerprint, monitor::PausedAlerts};
use watchkeep_observe::rules::{
    State,
    observed::{self, ExternalLabels, SeenAlert},
};
use watchkeep_replica::Replicas;

/// A Prometheus that takes longer is left out.
const TIMEOUT: Duration = Duration::from_secs(2);

/// The pending alerts, except those of paused monitors; empty if no Prometheus responds.
pub async fn pending(replicas: &Replicas, state: &DeclaredState) -> Vec<KnownAlert> {
    let external = ExternalLabels::of(state);
    let (alerts, _) = observed::alerts(replicas, &external, TIMEOUT).await;
    listed(alerts, state)
}

fn listed(alerts: BTreeMap<Fingerprint, SeenAlert>, state: &DeclaredState) -> Vec<KnownAlert> {
    let paused = PausedAlerts::of(state);
    let pending = alerts
        .into_iter()
        .filter(|(_, alert)| alert.state == State::Pending && !paused.contains(&alert.labels));
    let as_of = now().to_string();
    pending
        .map(|(fingerprint, alert)| KnownAlert {
            state: AlertState::Pending,
            annotations: alert.annotations,
            starts_at: alert.active_at.to_string(),
            updated_at: as_of.clone(),
            ..KnownAlert::with(fingerprint.to_string(), alert.labels)
        })
        .collect()
}

/// Adds the pending alerts that are not in `alerts`. One that Alertmanager still has as firing stays so until it is resolved.
pub fn add(alerts: &mut Vec<KnownAlert>, pending: Vec<KnownAlert>) {
    let known: HashSet<String> = alerts.iter().map(|alert| alert.fingerprint.clone()).collect();
    alerts.extend(pending.into_iter().filter(|alert| !known.contains(&alert.fingerprint)));
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{Kind, UnixMs, fixture, label::Labels};

    #[test]
    fn an_alert_of_a_paused_monitor_is_not_pending() {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"}));
        let alert = SeenAlert {
            labels: Labels::from([("instance".to_owned(), "backup".to_owned())]),
            annotations: Labels::new(),
            state: State::Pending,
            active_at: UnixMs(0),
            value: None,
            is_kept: false,
        };
        let alerts = BTreeMap::from([(Fingerprint::of(&alert.labels), alert)]);
        assert_eq!(listed(alerts.clone(), &state).len(), 1);
        fixture::put(&mut state, Kind::Pause, "backup", json!({"monitor": "job:backup"}));
        assert!(listed(alerts, &state).is_empty());
    }
}
