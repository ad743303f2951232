//! The person on call is notified once, over a channel that works.

use super::*;
use crate::{
    audience::ladder::pass_on,
    cluster::{Cluster as _, Rows as _},
    flow_tests::{Node, declared, within},
    receipt::State,
    record::{delivery::Delivery, episode::read_episode},
    testing::{
        Shared,
        decisions::{Decisions, at},
    },
};
use serde_json::{Value, json};
use watchkeep_channel::{
    message::NotificationKind,
    testing::faulty::{FakeResponse, Faulty},
};
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::fixture::Declared;
use watchkeep_store::command::Space;

/// Ann is on call until noon, four hours after the first minute, and then Bo. Cho has no channel.
fn site(ann: Value) -> Declared {
    let mut declared = Declared::new();
    for channel in ["ann-1", "ann-2", "bo-1"] {
        let url = format!("http://192.0.2.1/{channel}");
        declared.put(Kind::Channel, channel, json!({"type": "webhook", "url": url}));
    }
    declared.put(Kind::Contact, "ann", ann);
    declared.put(Kind::Contact, "bo", json!({"channels": ["gone", "bo-1"]}));
    declared.put(Kind::Contact, "cho", json!({"mail": "cho@example.org"}));
    let rotation = json!({"contacts": ["bo", "ann"], "every": "day", "starts": "2027-01-15", "handover": "12:00"});
    declared.put(Kind::Rotation, "night", rotation);
    declared.put(Kind::Receiver, "ops", json!({"rotation": "night"}));
    declared
}

fn ann() -> Value {
    json!({"channels": ["ann-1", "ann-2"]})
}

/// All that is queued, in order of time.
fn queued(decisions: &Decisions) -> Vec<Delivery> {
    let rows = decisions.0.rows(Space::Delivery, &[], 100).unwrap();
    rows.iter().map(|(.., row)| serde_json::from_slice(row).unwrap()).collect()
}

fn destinations(deliveries: &[Delivery]) -> Vec<(&str, NotificationKind)> {
    let mut destinations: Vec<_> =
        deliveries.iter().map(|it| (it.channel.as_str(), it.about)).collect();
    destinations.sort_unstable();
    destinations
}

#[tokio::test]
async fn the_person_on_call_is_notified_and_earlier_ones_get_the_resolution() {
    let decisions = Decisions::new(site(ann()));
    decisions.post("firing", 0, 1).await;
    assert_eq!(destinations(&queued(&decisions)), [("ann-1", NotificationKind::Firing)]);
    decisions.post("firing", 0, 2).await;
    assert_eq!(queued(&decisions).len(), 1, "a repeated webhook chooses nobody anew");
    // Repeated after four hours, when somebody else is on call.
    decisions.post("firing", 0, 242).await;
    assert_eq!(
        destinations(&queued(&decisions)),
        [("ann-1", NotificationKind::Firing), ("bo-1", NotificationKind::Repeat)]
    );
    decisions.post("resolved", 0, 243).await;
    let all = queued(&decisions);
    let ends: Vec<Delivery> =
        all.into_iter().filter(|it| it.about == NotificationKind::Resolved).collect();
    assert_eq!(
        destinations(&ends),
        [("ann-1", NotificationKind::Resolved), ("bo-1", NotificationKind::Resolved)]
    );
}

#[tokio::test]
async fn a_resolution_goes_only_to_those_who_got_the_alert() {
    let decisions = Decisions::new(site(ann()));
    decisions.post("firing", 0, 230).await;
    decisions.post("resolved", 0, 250).await;
    let all = [("ann-1", NotificationKind::Firing), ("ann-1", NotificationKind::Resolved)];
    assert_eq!(destinations(&queued(&decisions)), all);
}

#[test]
fn an_unreachable_person_is_skipped_and_listed() {
    let mut declared = site(json!({}));
    let state = declared.state();
    let destination = destination(&state, "night", at(1)).unwrap();
    let person = destination.person.as_deref().unwrap();
    assert_eq!((destination.channel.as_str(), person.contact.as_str()), ("bo-1", "bo"));
    assert_eq!(
        person.not_told,
        [NotNotified { contact: "ann".to_owned(), why: WhyNot::Unreachable }]
    );
    assert_eq!(unreachable(&state, "night", at(1)).as_deref(), Some("ann"));
    assert_eq!(unreachable(&state, "night", at(300)), None, "Bo can be reached");
    declared.put(Kind::Contact, "ann", ann());
    assert_eq!(unreachable(&declared.state(), "night", at(1)), None);
    // Contacts belong to no project, so they cannot use a project's channel.
    let of_shop = json!({"type": "webhook", "url": "http://192.0.2.1/x", "project": "shop"});
    declared.put(Kind::Channel, "ann-1", of_shop);
    assert_eq!(super::destination(&declared.state(), "night", at(1)).unwrap().channel, "ann-2");
}

#[tokio::test]
async fn an_unreachable_rotation_leaves_a_failed_receipt() {
    let mut declared = site(json!({}));
    declared.remove(Kind::Channel, "bo-1");
    let decisions = Decisions::new(declared);
    decisions.post("firing", 0, 1).await;
    assert!(queued(&decisions).is_empty());
    let rows = decisions.0.rows(Space::Receipt, &[], 10).unwrap();
    let receipt: Value = serde_json::from_slice(&rows[0].2).unwrap();
    assert_eq!(receipt["state"], "failed");
    assert_eq!(
        receipt["reason"],
        "nobody of rotation `night` is on call with a channel that works"
    );
}

#[tokio::test]
async fn quiet_hours_delay_alerts_up_to_their_severity() {
    let quiet = |up_to: &str| json!({"channels": ["ann-1"], "quiet_hours": {"from": "07:00", "to": "09:00", "up_to": up_to}});
    // The alert is critical.
    for (up_to, minute) in [("critical", 60), ("warning", 1)] {
        let decisions = Decisions::new(site(quiet(up_to)));
        decisions.post("firing", 0, 1).await;
        let delivery = queued(&decisions).remove(0);
        assert_eq!(delivery.next_at, at(minute), "{up_to}");
        let until = delivery.person.as_ref().unwrap().quiet_until;
        assert_eq!(until, (minute == 60).then(|| at(60)));
        assert_eq!((delivery.expires_at, delivery.is_delayed()), (at(minute + 5), until.is_some()));
    }
}

#[tokio::test]
async fn a_failed_destination_falls_back_to_the_next_until_the_last() {
    let decisions = Decisions::new(site(ann()));
    decisions.post("firing", 0, 1).await;
    let state = decisions.0.state();
    let mut delivery = queued(&decisions).remove(0);
    assert_eq!(delivery.expires_at, UnixMs(at(1).0 + FALLBACK_AFTER_MS), "another way follows");
    let rows = decisions.0.rows(Space::Episode, &[], 10).unwrap();
    let episodes: [Episode; 1] = [serde_json::from_slice(&rows[0].2).unwrap()];
    let mut tried = vec![delivery.channel.clone()];
    while let Some(next) = pass_on(&state, &delivery, &episodes, at(6)) {
        tried.push(next.channel.clone());
        assert!(next.id != delivery.id && next.items == delivery.items && next.attempts.is_empty());
        delivery = next;
    }
    assert_eq!(tried, ["ann-1", "ann-2", "bo-1"]);
    assert!(delivery.expires_at > at(60), "the last is tried for a day");
    let end = Delivery { about: NotificationKind::Resolved, ..queued(&decisions).remove(0) };
    assert_eq!(pass_on(&state, &end, &episodes, at(6)), None);
}

#[tokio::test]
async fn a_refused_message_arrives_by_the_next_channel_and_both_have_receipts() {
    let refusing = Faulty::start(vec![FakeResponse::status(404, "")]).await;
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let mut declared = declared(&[
        ("chat", format!("http://{}/", refusing.addr)),
        ("phone", format!("{}/hook/phone", inbox.url())),
    ]);
    declared.put(Kind::Contact, "ann", json!({"channels": ["chat", "phone"]}));
    let rotation = json!({"contacts": ["ann"], "starts": "2027-01-15"});
    declared.put(Kind::Rotation, "night", rotation);
    declared.put(Kind::Receiver, "ops", json!({"rotation": "night"}));
    let shared = Shared::new(declared);
    let node = Node::start(&shared, 1).await;
    assert_eq!(node.post(&[("X", "firing", 1_000)], "").await, 200);
    within("the second channel", inbox.arrived(1)).await;
    let receipts = node.ended(2).await;
    let ends: Vec<_> = receipts.iter().map(|it| (it.channel.as_str(), it.state)).collect();
    assert_eq!(ends, [("chat", State::Failed), ("phone", State::Delivered)]);
    assert_eq!(receipts[1].person.as_ref().unwrap().contact, "ann");
    assert_eq!(node.post(&[("X", "resolved", 1_000)], "").await, 200);
    // The preferred one is tried first again.
    let end = node.ended(3).await.remove(2);
    assert_eq!((end.channel.as_str(), end.about), ("chat", NotificationKind::Resolved));
}

#[tokio::test]
async fn the_people_of_a_receiver_are_notified_once_over_their_own_channels() {
    use NotificationKind::{Firing, Resolved};
    let mut declared = site(ann());
    declared.put(
        Kind::Channel,
        "mail",
        json!({"type": "mail", "host": "127.0.0.1", "from": "w@h"}),
    );
    declared.put(Kind::Team, "web", json!({"members": ["ann", "cho"]}));
    declared.put(
        Kind::Receiver,
        "ops",
        json!({"channels": ["mail"], "contacts": ["ann"], "teams": ["web"]}),
    );
    let decisions = Decisions::new(declared);
    decisions.post("firing", 0, 1).await;
    decisions.post("firing", 0, 2).await;
    let sent = queued(&decisions);
    assert_eq!(destinations(&sent), [("ann-1", Firing), ("mail", Firing)]);

    let failed = sent.iter().find(|it| it.channel == "ann-1").unwrap();
    let episode = read_episode(&*decisions.0, failed.items[0]).unwrap().unwrap();
    let next = pass_on(&decisions.0.state(), failed, &[episode], at(3));
    assert_eq!(next.unwrap().channel, "ann-2");
    assert_eq!(decisions.post("resolved", 0, 4).await, [Resolved, Resolved]);
}
