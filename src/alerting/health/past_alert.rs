//! Reconstructs an alert that neither Alertmanager nor Prometheus still has: from the notifier's episodes if it was
//! notified, otherwise from the history of alert states.

use super::alert::{AlertState, KnownAlert};
use watchkeep_model::fingerprint::Fingerprint;
use watchkeep_notify::record::episode::Episode;
use watchkeep_observe::rules::{AlertLog, Filter, Transition};
use watchkeep_store::StoreError;

/// The most state changes that are read for one alert.
const MAX_TRANSITIONS: usize = 100;

/// The newest changes of an alert's state, oldest first. Blocking.
///
/// # Errors
/// The store cannot be read.
pub fn states(log: &AlertLog, fingerprint: Fingerprint) -> Result<Vec<Transition>, StoreError> {
    let filter = Filter { fingerprint: Some(fingerprint), ..Filter::default() };
    let (entries, _) = log.page(&filter, None, MAX_TRANSITIONS)?;
    Ok(entries.into_iter().rev().map(|entry| entry.transition).collect())
}

/// The alert in its last known state. `states` is oldest first.
pub fn alert(episodes: &[Episode], states: &[Transition]) -> Option<KnownAlert> {
    let Some(episode) = episodes.first() else { return states.last().map(of_transition) };
    let notified = of_episode(episode);
    let last_update = episode.span.ends_at.unwrap_or(episode.span.starts_at);
    Some(match states.last().filter(|last| last.at >= last_update) {
        None => notified,
        Some(last) => KnownAlert {
            state: last.to.into(),
            updated_at: last.at.to_string(),
            end_reason: last.reason,
            ..notified
        },
    })
}

#[must_use]
pub fn of_episode(episode: &Episode) -> KnownAlert {
    let alert = &episode.alert;
    let has_ended = episode.span.ends_at.is_some() || episode.is_message();
    KnownAlert {
        state: if has_ended { AlertState::Resolved } else { AlertState::Firing },
        annotations: alert.annotations.clone(),
        starts_at: episode.span.starts_at.to_string(),
        failing_since: episode.failing_since,
        updated_at: episode.span.ends_at.unwrap_or(episode.span.seen_at).to_string(),
        generator_url: alert.generator_url.clone(),
        end_reason: episode.end_reason,
        receivers: episode.receivers().map(|(name, _)| name.clone()).collect(),
        ..KnownAlert::with(alert.fingerprint.to_string(), alert.labels.clone())
    }
}

fn of_transition(last: &Transition) -> KnownAlert {
    KnownAlert {
        state: last.to.into(),
        starts_at: last.at.to_string(),
        updated_at: last.at.to_string(),
        end_reason: last.reason,
        ..KnownAlert::with(last.fingerprint.to_string(), last.labels.clone())
    }
}
