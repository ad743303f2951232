//! Pending alerts, whose condition has not held for long enough yet. Only Prometheus has them.

use super::alert::KnownAlert;
use std::{collections::HashSet, time::Duration};
use watchkeep_base::clock::now;
use watchkeep_model::cluster::DeclaredState;
use watchkeep_observe::rules::{
    State,
    observed::{self, ExternalLabels},
};
use watchkeep_replica::Replicas;

/// A Prometheus that takes longer is left out.
const TIMEOUT: Duration = Duration::from_secs(2);

/// All pending alerts; empty if no Prometheus responds.
pub async fn pending(replicas: &Replicas, state: &DeclaredState) -> Vec<KnownAlert> {
    let external = ExternalLabels::of(state);
    let (alerts, _) = observed::alerts(replicas, &external, TIMEOUT).await;
    let pending = alerts.into_iter().filter(|(_, alert)| alert.state == State::Pending);
    let as_of = now().to_string();
    pending
        .map(|(fingerprint, alert)| KnownAlert {
            state: State::Pending.as_str().into(),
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
