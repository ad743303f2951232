//! Corrects the alerts that the Alertmanagers hold by the table of firings, and finds who handled a firing.
//!
//! An Alertmanager forgets its alerts when it restarts, drops those whose source has no data, and keeps for minutes those
//! whose end it has missed.

use super::{
    alert::{AlertState, KnownAlert},
    past_alert::of_episode,
};
use std::{
    cell::LazyCell,
    collections::{BTreeSet, HashSet},
};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, firing::EndReason,
    monitor::PausedAlerts,
};
use watchkeep_notify::record::{
    episode::latest_episode,
    handling::{ActionRecord, AlertAction, is_open},
};
use watchkeep_observe::rules::{
    Firing, State,
    log::{FiringEnd, last_ends},
    track::{Active, TrackedAlert},
};
use watchkeep_render::{
    routing::{self, Matching},
    suppression::Suppression,
};
use watchkeep_store::{Store, StoreError};

/// An Alertmanager drops an alert that Prometheus no longer sends within this time.
pub(crate) const MAX_STALE_MS: u64 = 300_000;

/// Removes the alerts that have ended, and adds the firings that were notified or have no data. Blocking.
///
/// # Errors
/// The store cannot be read.
pub fn correct(
    alerts: &mut Vec<KnownAlert>,
    table: &Active,
    store: &Store,
    state: &DeclaredState,
    now: UnixMs,
) -> Result<(), StoreError> {
    let id = |alert: &KnownAlert| alert.fingerprint.parse::<Fingerprint>().ok();
    let held: HashSet<Fingerprint> = alerts.iter().filter_map(id).collect();
    let untracked: BTreeSet<_> =
        held.iter().copied().filter(|it| !table.contains_key(it)).collect();
    let since = UnixMs(now.0.saturating_sub(MAX_STALE_MS));
    let ends = last_ends(|space, start, limit| store.rows(space, start, limit), &untracked, since)?;
    let paused = PausedAlerts::of(state);
    alerts.retain(|alert| {
        let end = id(alert).and_then(|id| ends.get(&id));
        !paused.contains(&alert.labels) && end.is_none_or(|end| is_new(&alert.starts_at, end))
    });

    for alert in alerts.iter_mut() {
        let firing = id(alert).and_then(|id| table.get(&id)).filter(|it| it.state == State::Firing);
        let Some(firing) = firing else { continue };
        (alert.failing_since, alert.is_ending) = (firing.pending_since, firing.is_ending());
        // After a restart, Prometheus and Alertmanager know a later start.
        if UnixMs::parse(&alert.starts_at).is_ok_and(|at| firing.since < at) {
            alert.starts_at = firing.since.to_string();
        }
    }

    let suppression = LazyCell::new(|| {
        let firings: Vec<_> = table.values().filter_map(TrackedAlert::as_firing).collect();
        Suppression::at(state, now).with_firings(&firings)
    });
    let tree = LazyCell::new(|| routing::tree(state).ok());
    let matching = LazyCell::new(|| Matching::of(tree.as_ref()?).ok());
    for (&id, firing) in
        table.iter().filter(|(id, it)| it.state == State::Firing && !held.contains(id))
    {
        let episode = latest_episode(store, id)?.filter(is_open);
        // Any other firing is new, and Alertmanager is about to receive it.
        if episode.is_none() && !firing.no_data {
            continue;
        }
        let alert_state = match firing.as_firing().and_then(|it| suppression.reasons(it).next()) {
            Some(reason) if reason.is_inhibition() => AlertState::Inhibited,
            Some(_) => AlertState::Silenced,
            None => AlertState::Firing,
        };
        let paths = matching.as_ref().map(|it| it.paths(&firing.labels)).unwrap_or_default();
        let receivers = paths.iter().filter_map(|path| path.last()?.receiver.clone()).collect();
        let is_ending = firing.is_ending();
        let known = episode
            .as_ref()
            .map_or_else(|| KnownAlert::with(id.to_string(), firing.labels.clone()), of_episode);
        alerts.push(KnownAlert {
            state: alert_state,
            starts_at: firing.since.to_string(),
            updated_at: now.to_string(),
            failing_since: firing.pending_since,
            no_data: firing.no_data,
            is_ending,
            receivers,
            ..known
        });
    }
    Ok(())
}

/// Whether an alert that the table lacks is a new firing after this end. A restarted Prometheus can fire again from the
/// old samples of a target that is gone; if the target is really back, the next round adds its alert to the table.
fn is_new(starts_at: &str, end: &FiringEnd) -> bool {
    !matches!(end.reason, Some(EndReason::Removed | EndReason::Replaced))
        && UnixMs::parse(starts_at).is_ok_and(|start| start > end.at)
}

/// The name of the last person who acknowledged the alert during this firing, or to whom it was assigned.
#[must_use]
pub fn handler_of(actions: &[ActionRecord], firing: &Firing) -> Option<String> {
    let while_firing =
        |it: &&ActionRecord| it.at >= firing.from && firing.to.is_none_or(|ended| it.at <= ended);
    actions.iter().rev().filter(while_firing).find_map(|it| match it.what {
        AlertAction::Acknowledged => Some(it.by.name.clone()),
        AlertAction::Assigned => it.to.as_ref().map(|to| to.name.clone()),
        AlertAction::Commented | AlertAction::Released => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::label::Labels;
    use watchkeep_notify::record::handling::Person;

    fn action(at: u64, what: AlertAction, to: Option<&str>) -> ActionRecord {
        let person = |name: &str| Person { id: name.to_lowercase(), name: name.to_owned() };
        ActionRecord {
            at: UnixMs(at),
            by: person("Ann"),
            what,
            to: to.map(person),
            text: String::new(),
        }
    }

    #[test]
    fn an_alert_that_starts_after_its_monitor_was_removed_is_not_listed() {
        let is_listed = |start, reason| {
            is_new(
                &UnixMs(start).to_string(),
                &FiringEnd { at: UnixMs(60_000), reason: Some(reason) },
            )
        };
        assert!(is_listed(90_000, EndReason::Recovered));
        assert!(!is_listed(30_000, EndReason::Recovered));
        assert!(!is_listed(90_000, EndReason::Removed));
        assert!(is_listed(90_000, EndReason::Gone) && is_listed(90_000, EndReason::Unmatched));
    }

    #[test]
    fn the_handler_is_the_last_person_who_had_the_alert_while_it_fired() {
        let labels = Labels::new();
        let it = Firing {
            fingerprint: Fingerprint::of(&labels),
            labels,
            from: UnixMs(100),
            pending_since: None,
            to: Some(UnixMs(200)),
        };
        let before = action(50, AlertAction::Acknowledged, None);
        let assigned = action(150, AlertAction::Assigned, Some("Bo"));
        let after = action(250, AlertAction::Acknowledged, None);
        assert_eq!(handler_of(&[before.clone(), after.clone()], &it), None);
        let actions = [before, action(120, AlertAction::Acknowledged, None), assigned, after];
        assert_eq!(handler_of(&actions, &it).as_deref(), Some("Bo"));
        assert_eq!(handler_of(&actions[..2], &it).as_deref(), Some("Ann"));
        assert_eq!(handler_of(&[action(150, AlertAction::Commented, None)], &it), None);
    }
}
