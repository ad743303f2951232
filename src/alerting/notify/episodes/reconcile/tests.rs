//! One alert, `X`, that `ops` was notified of in minute 1.

use super::*;
use crate::{
    flow_tests::declared,
    record::delivery::Delivery,
    testing::{
        decisions::{Decisions, TAKE, act, at, x},
        round,
    },
};
use serde_json::json;
use watchkeep_model::{Kind, firing::EndReason, fixture::Declared};

struct Case {
    decisions: Decisions,
    open: OpenEpisodes,
    has_outside_alertmanager: bool,
    coverage: Coverage,
}

impl Case {
    fn unnotified(change: impl FnOnce(&mut Declared)) -> Self {
        let mut declared = declared(&[("hook", "http://127.0.0.1:1/".to_owned())]);
        declared.put(Kind::Policy, "all", json!({"receiver": "ops", "repeat_interval": "1h"}));
        change(&mut declared);
        let decisions = Decisions::new(declared);
        Self {
            decisions,
            open: OpenEpisodes::default(),
            has_outside_alertmanager: false,
            coverage: Coverage::Steady,
        }
    }

    async fn new(change: impl FnOnce(&mut Declared)) -> Self {
        let mut case = Self::unnotified(change);
        case.decisions.post("firing", 0, 1).await;
        assert_eq!(case.round(1, Some((Status::Confirmed, 0)), None).await, []);
        case
    }

    /// The deliveries that a round queues. The table has `X` with a status since a minute, and the history has an end.
    async fn round(
        &mut self,
        minute: u64,
        row: Option<(Status, u64)>,
        end: Option<(u64, Option<EndReason>)>,
    ) -> Vec<Delivery> {
        let cluster = &*self.decisions.0;
        let now = at(minute);
        let row = row.map(|(status, since)| (x(), status, at(since)));
        let round = Some(round(now, self.coverage, row.as_slice()).into());
        let table = Table { round, has_outside_alertmanager: self.has_outside_alertmanager };
        let ends = |_: &_, _| {
            Ok(end
                .map(|(minute, reason)| (x(), FiringEnd { at: at(minute), reason }))
                .into_iter()
                .collect())
        };
        self.open.load(cluster, &cluster.state(), None, now).unwrap();
        let mut deliveries = Vec::new();
        for ((conditions, changes), _) in
            self.open.plan((cluster, &ends), &cluster.state(), &table, now).unwrap()
        {
            deliveries.extend(changes.iter().filter_map(|change| match change {
                Change::PutRow(Space::Delivery, _, row) => decode::<Delivery>(row, "delivery"),
                _ => None,
            }));
            cluster.write("test", conditions, changes, Duration::ZERO).await.unwrap();
        }
        deliveries
    }

    fn episode(&self) -> Episode {
        latest_episode(&*self.decisions.0, x()).unwrap().unwrap()
    }
}

#[tokio::test]
async fn an_end_is_notified_once_with_its_reason_and_not_while_a_shard_is_missing() {
    let mut case = Case::new(|_| {}).await;
    let end = Some((5, Some(EndReason::Removed)));
    case.coverage = Coverage::Missing;
    assert_eq!(case.round(5, None, end).await, []);
    case.coverage = Coverage::Complete;
    let sent = case.round(6, None, end).await;
    assert_eq!(
        (sent.len(), sent[0].about, sent[0].next_at),
        (1, NotificationKind::Resolved, at(6))
    );
    assert_eq!(sent[0].group_labels["alertname"], "X");
    assert_eq!(
        (case.episode().span.ends_at, case.episode().end_reason),
        (Some(at(5)), Some(EndReason::Removed))
    );
    assert_eq!(case.round(7, None, end).await, []);
}

#[tokio::test]
async fn an_end_waits_for_the_muted_hours_of_its_route() {
    // Minute 0 is 08:00.
    let mut case = Case::new(|declared| {
        let morning =
            json!({"time_intervals": [{"times": [{"start_time": "08:03", "end_time": "09:00"}]}]});
        declared.put(Kind::TimeInterval, "morning", morning);
        declared.put(
            Kind::Policy,
            "all",
            json!({"receiver": "ops", "mute_time_intervals": ["morning"]}),
        );
    })
    .await;
    let sent = case.round(6, None, Some((5, Some(EndReason::Recovered)))).await;
    assert_eq!((sent[0].next_at, sent[0].is_delayed()), (at(60), true));
}

#[tokio::test]
async fn open_episodes_of_an_older_release_are_closed_and_only_a_recent_end_is_sent() {
    let confirmed = Some((Status::Confirmed, 20));
    let pending = Some((Status::Pending, 20));
    for (minute, row, end, n_sent, is_open) in [
        (30, None, Some((5, None)), 1, false),
        (300, None, Some((5, None)), 0, false),
        (300, None, None, 0, false),
        (30, pending, Some((5, None)), 1, false),
        (30, confirmed, Some((5, None)), 0, false),
        (30, confirmed, None, 0, true),
    ] {
        let mut case = Case::new(|_| {}).await;
        let sent = case.round(minute, row, end).await;
        assert_eq!(
            (sent.len(), handling::is_open(&case.episode())),
            (n_sent, is_open),
            "{minute} {row:?} {end:?}"
        );
    }
}

#[tokio::test]
async fn an_alert_without_data_repeats_unless_it_is_acknowledged() {
    let no_data = Some((Status::NoData, 0));
    let mut case = Case::new(|_| {}).await;
    assert_eq!(case.round(59, no_data, None).await, []);
    let sent = case.round(62, no_data, None).await;
    assert_eq!(
        (sent.len(), sent[0].about, case.episode().no_data),
        (1, NotificationKind::Repeat, true)
    );
    assert_eq!(case.round(63, no_data, None).await, []);
    case.decisions.act(act("ann", 64, TAKE), 0).await;
    assert_eq!(case.round(200, no_data, None).await, []);
}

#[tokio::test]
async fn an_alert_that_lost_its_data_under_a_silence_is_notified_when_that_ends() {
    use NotificationKind::{Firing, Resolved};
    let no_data = Some((Status::NoData, 0));
    for (silenced, minutes, expected) in [
        ("X", &[9, 20, 21][..], &[(20, Firing), (30, Resolved)][..]),
        // A new leader.
        ("X", &[11, 12], &[(11, Firing), (30, Resolved)]),
        // An upgrade, long after the silence.
        ("X", &[20], &[]),
        ("X", &[9], &[]),
        ("Y", &[9, 11], &[]),
    ] {
        let mut case = Case::unnotified(|declared| {
            let matchers = json!([{"name": "alertname", "value": silenced}]);
            declared.put(Kind::Silence, "work", json!({"matchers": matchers, "startsAt": at(0), "endsAt": at(10), "comment": "work"}));
        });
        let row = json!({"labels": {"alertname": "X"}, "group": "g", "state": "firing", "since": at(0), "no_data": true});
        let key = b"s".iter().copied().chain(x().0.to_be_bytes()).collect();
        let put = Change::PutRow(Space::AlertState, key, row.to_string().into());
        case.decisions.0.write("test", Vec::new(), vec![put], Duration::ZERO).await.unwrap();
        let mut sent = Vec::new();
        for &minute in minutes {
            for delivery in case.round(minute, no_data, None).await {
                assert!(case.episode().no_data);
                sent.push((minute, delivery.about));
            }
        }
        let ends = case.round(30, None, Some((29, Some(EndReason::Recovered)))).await;
        sent.extend(ends.iter().map(|it| (30, it.about)));
        assert_eq!(sent, expected, "{silenced} {minutes:?}");
    }
}

#[tokio::test]
async fn an_outside_alertmanager_has_to_report_the_end_too() {
    let mut case = Case::new(|_| {}).await;
    case.has_outside_alertmanager = true;
    let end = Some((5, Some(EndReason::Recovered)));
    assert_eq!(case.round(6, None, end).await, []);
    let cluster = &*case.decisions.0;
    let mut episodes = EpisodeBatch::default();
    episodes.load(cluster, x()).unwrap();
    episodes.update(x(), |it| it.alert.status = AlertStatus::Resolved);
    let (conditions, changes) = episodes.changes();
    cluster.write("test", conditions, changes, Duration::ZERO).await.unwrap();
    assert_eq!(
        case.round(7, Some((Status::Confirmed, 0)), None).await,
        [],
        "another replica still fires"
    );
    assert_eq!(case.round(8, None, end).await.len(), 1);
}

#[tokio::test]
async fn the_end_goes_to_the_channel_that_got_the_start_unless_that_was_deleted() {
    for (is_deleted, expected) in [(false, "hook"), (true, "new")] {
        let mut case = Case::new(|_| {}).await;
        {
            let mut declared = case.decisions.0.shared.declared.lock().unwrap();
            declared.put(
                Kind::Channel,
                "new",
                json!({"type": "webhook", "url": "http://127.0.0.1:1/"}),
            );
            declared.put(Kind::Receiver, "ops", json!({"channels": ["new"]}));
            if is_deleted {
                declared.remove(Kind::Channel, "hook");
            }
        }
        let sent = case.round(5, None, Some((4, Some(EndReason::Recovered)))).await;
        assert_eq!(sent.iter().map(|it| &it.channel).collect::<Vec<_>>(), [expected]);
    }
}
