//! Critical alerts that a channel has not accepted for two minutes. Its receivers and the admins are warned once for each
//! channel. A service that accepts no connection is reported by [`super::probe`], and sooner.

use super::{evaluate::Verdict, failure::Failure, probe::title};
use crate::{
    cluster::{Rows, decode},
    receipt::episodes,
    record::{delivery::Delivery, episode::Episode, person::is_subscription},
};
use std::collections::BTreeSet;
use watchkeep_channel::{
    alert::Severity,
    cause::Cause,
    message::NotificationKind,
    {self as channel},
};
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_store::{StoreError, command::Space};

/// A critical alert that waits longer than this causes a warning.
const OVERDUE_MS: u64 = 120_000;
/// The most deliveries that are scanned, oldest first.
const MAX_SCANNED: usize = 500;
/// An older binary cannot read the stored warning.
const LEVEL: u32 = 4;

/// Which channels have overdue alerts at `now`.
pub(super) fn check(
    rows: &dyn Rows,
    state: &DeclaredState,
    now: UnixMs,
) -> Result<Verdict, StoreError> {
    let mut late = BTreeSet::new();
    let mut is_complete = true;
    if state.meta.feature_level >= LEVEL {
        let waiting = rows.rows(Space::Delivery, &[], MAX_SCANNED)?;
        is_complete = waiting.len() < MAX_SCANNED;
        for (.., row) in waiting {
            let Some(delivery) = decode::<Delivery>(&row, "delivery") else { continue };
            let is_late = can_be_overdue(&delivery) && now.since(delivery.created) >= OVERDUE_MS;
            if is_late && !late.contains(&delivery.channel) && is_critical(rows, &delivery)? {
                late.insert(delivery.channel);
            }
        }
    }
    let mut verdict = Verdict::default();
    for name in state.of(Kind::Channel).map(|channel| channel.name.as_str()) {
        if late.contains(name) {
            let channel = name.to_owned();
            let title = title(state, name);
            verdict.stopped.push(Failure::Late { channel, title });
        } else if is_complete {
            // If the scan was cut off, an overdue delivery may still be behind it.
            verdict.healthy.insert(Failure::late(name));
        }
    }
    Ok(verdict)
}

/// Whether its channel type requires a longer gap between messages than the timeout, as calls do.
fn has_long_gap(delivery: &Delivery) -> bool {
    channel::rate_limit(&delivery.kind).is_some_and(|rate_limit| rate_limit.gap_ms >= OVERDUE_MS)
}

/// Whether it is a firing notification that is not delayed by quiet hours, a required gap or the network.
fn can_be_overdue(delivery: &Delivery) -> bool {
    let last = delivery.last_outcome();
    let is_unreached = last
        .is_some_and(|outcome| matches!(outcome.cause, Some(Cause::NoConnection | Cause::NoName)));
    delivery.about == NotificationKind::Firing
        && delivery.changes.is_none()
        && !delivery.is_delayed()
        && !has_long_gap(delivery)
        && !is_unreached
        // Anyone can subscribe with a mailbox that is full.
        && !is_subscription(&delivery.receiver)
        // These end soon, and are reported then.
        && !delivery.was_soft_refused()
}

fn is_critical(rows: &dyn Rows, delivery: &Delivery) -> Result<bool, StoreError> {
    let is_open_and_critical = |episode: &Episode| {
        let severity = Severity::of(&episode.alert.labels);
        episode.span.ends_at.is_none() && severity == Severity::Critical
    };
    Ok(episodes(rows, delivery)?.iter().any(is_open_and_critical))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        cluster::{Cluster as _, encode},
        flow_tests::declared,
        heartbeat::state::{Transition, WarningRow},
        testing::decisions::{Decisions, at},
    };
    use serde_json::json;
    use std::time::Duration;
    use watchkeep_channel::outcome::{Class, Outcome};
    use watchkeep_model::NodeId;
    use watchkeep_store::command::Change;

    fn hook(name: &str) -> Failure {
        Failure::Late { channel: name.to_owned(), title: name.to_owned() }
    }

    #[tokio::test]
    async fn each_late_channel_gets_its_own_warning() {
        let url = || "http://127.0.0.1:1/".to_owned();
        let mut declared = declared(&[("first", url()), ("second", url())]);
        declared.at_level(LEVEL);
        let decisions = Decisions::new(declared);
        decisions.post("firing", 0, 1).await;
        let deliveries = || -> Vec<Delivery> {
            let rows = decisions.0.rows(Space::Delivery, &[], 10).unwrap();
            rows.iter().map(|(.., row)| serde_json::from_slice(row).unwrap()).collect()
        };
        // The delivery for the second channel is newer.
        let mut later = deliveries().into_iter().find(|it| it.channel == "second").unwrap();
        later.created = at(4);
        decisions.0.shared.put(Change::PutRow(Space::Delivery, later.id.key(), encode(&later)));
        let check = |minute| check(&*decisions.0, &decisions.0.state(), at(minute)).unwrap();

        let mut warnings = WarningRow::default();
        for (minute, name) in [(3, "first"), (6, "second")] {
            assert_eq!(warnings.transitions(&check(minute)), [Transition::Failed(hook(name))]);
            warnings.begin(hook(name), at(minute));
            warnings.warnings.get_mut(&hook(name).key()).unwrap().is_sent = true;
        }
        assert_eq!(warnings.transitions(&check(7)), []);
        let taken = deliveries().into_iter().find(|it| it.channel == "first").unwrap();
        let gone = vec![Change::DeleteRow(Space::Delivery, taken.id.key())];
        decisions.0.write("test", Vec::new(), gone, Duration::from_secs(1)).await.unwrap();
        assert_eq!(
            warnings.transitions(&check(8)),
            [Transition::Recovered(warnings.warnings[&hook("first").key()].clone())]
        );
    }

    #[tokio::test]
    async fn a_call_that_waits_for_its_gap_is_not_overdue() {
        let mut declared = declared(&[]);
        let phone = json!({"type": "twilio-voice", "account": "AC1", "token_secret": "t",
            "from": "+15551234567", "to": ["+15557654321"]});
        declared.put(Kind::Channel, "phone", phone);
        declared.put(Kind::Receiver, "ops", json!({"channels": ["phone"]}));
        declared.at_level(LEVEL);
        let decisions = Decisions::new(declared);
        decisions.post("firing", 0, 1).await;
        assert_eq!(decisions.queued().len(), 1);
        assert_eq!(check(&*decisions.0, &decisions.0.state(), at(5)).unwrap().stopped, []);
    }

    #[tokio::test]
    async fn a_critical_alert_that_a_channel_does_not_take_is_late_after_two_minutes() {
        let mut declared = declared(&[("hook", "http://127.0.0.1:1/".to_owned())]);
        declared.at_level(LEVEL);
        let decisions = Decisions::new(declared);
        decisions.post("firing", 0, 1).await;
        let late = |minute| check(&*decisions.0, &decisions.0.state(), at(minute)).unwrap().stopped;
        assert_eq!(late(2), []);
        assert_eq!(late(3), [hook("hook")]);
        // A refused connection is reported by the probe instead.
        let (.., row) = decisions.0.rows(Space::Delivery, &[], 1).unwrap().remove(0);
        let mut delivery: Delivery = serde_json::from_slice(&row).unwrap();
        for (cause, n_late) in [(Cause::Busy, 1), (Cause::NoConnection, 0)] {
            delivery.begin(at(2), NodeId(1), 1);
            delivery.end(Outcome::with_cause(Class::Retry, cause, ""));
            let put = Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery));
            decisions.0.shared.put(put);
            assert_eq!(late(3).len(), n_late, "{cause:?}");
        }
    }
}
