use super::*;
use crate::{
    cluster::Cluster as _,
    content::compose::compose,
    receipt::episodes,
    record::handling::Handling,
    testing::decisions::{Decisions, TAKE, act, at, x},
};
use serde_json::json;
use std::time::Duration;
use watchkeep_channel::outcome::{Class, Outcome};
use watchkeep_model::{NodeId, fixture::Declared};

/// `X` fires, and was sent to a chat whose messages can be edited, to a robot, and to Ann and Bob by mail.
async fn notified_alert() -> Decisions {
    let mut declared = Declared::new();
    declared.at_level(LEVEL);
    let chat = json!({"type": "telegram", "token_secret": "t", "chat": "-1"});
    let robot = json!({"type": "dingtalk-robot", "token_secret": "t", "language": "zh"});
    let mail = json!({"type": "mail", "host": "mail.example", "from": "wk@corp.example",
        "to": ["ann@corp.example", "bob@corp.example"]});
    for (name, spec) in [("chat", chat), ("mail", mail), ("robot", robot)] {
        declared.put(Kind::Channel, name, spec);
    }
    declared.put(Kind::Contact, "ann", json!({"mail": "Ann@corp.example"}));
    declared.put(Kind::Receiver, "ops", json!({"channels": ["chat", "mail", "robot"]}));
    let decisions = Decisions::new(declared);
    decisions.post("firing", 0, 1).await;
    let mut changes = Vec::new();
    for mut delivery in queued(&decisions) {
        delivery.begin(delivery.created, NodeId(1), 1);
        let message = (delivery.channel == "chat").then(|| "7".to_owned());
        delivery.end(Outcome { message, ..Outcome::new(Class::Delivered, "") });
        let episodes = episodes(&*decisions.0, &delivery).unwrap();
        let receipt = Receipt::of(&delivery, &episodes, State::Delivered, String::new());
        changes.push(Change::DeleteRow(Space::Delivery, delivery.id.key()));
        changes.push(Change::PutRow(Space::Receipt, receipt.id.receipt_key(), encode(&receipt)));
    }
    write(&decisions, (Vec::new(), changes)).await;
    decisions
}

async fn write(decisions: &Decisions, (conditions, changes): Writes) {
    decisions.0.write("test", conditions, changes, Duration::from_secs(1)).await.unwrap();
}

fn queued(decisions: &Decisions) -> Vec<Delivery> {
    let rows = decisions.0.rows(Space::Delivery, &[], 100).unwrap();
    rows.iter().map(|(.., row)| serde_json::from_slice(row).unwrap()).collect()
}

async fn does(decisions: &Decisions, act: &Act) {
    let writes = of(&*decisions.0, &decisions.0.state(), x(), act).unwrap();
    write(decisions, writes).await;
}

/// The delivery that is queued for a channel.
fn over(decisions: &Decisions, channel: &str) -> Delivery {
    let mut own = queued(decisions).into_iter().filter(|delivery| delivery.channel == channel);
    let first = own.next().unwrap();
    assert_eq!(own.next(), None, "one message");
    first
}

fn lines(decisions: &Decisions, delivery: &Delivery) -> Vec<String> {
    let episodes = episodes(&*decisions.0, delivery).unwrap();
    assert!(episodes.iter().all(|episode| episode.is_message()));
    episodes.iter().map(|episode| episode.alert.label("alertname").to_owned()).collect()
}

#[tokio::test]
async fn every_recipient_except_the_taker_sees_who_took_an_alert() {
    let decisions = notified_alert().await;
    does(&decisions, &act("ann", 2, TAKE)).await;
    let changed = over(&decisions, "chat");
    assert_eq!(changed.changes.as_deref(), Some("7"));
    assert_eq!(changed.items, [Item { fingerprint: x(), episode: 1 }]);
    let mail = over(&decisions, "mail");
    assert_eq!((mail.to.as_str(), mail.changes.as_ref()), ("bob@corp.example", None));
    assert_eq!(lines(&decisions, &mail), ["ANN is handling X"]);
    assert_eq!(lines(&decisions, &over(&decisions, "robot")), ["ANN 正在处理 X"]);
    assert!(mail.next_at > at(2) && mail.next_at.since(at(2)) <= GATHERED_MS);
}

#[tokio::test]
async fn actions_within_seconds_become_one_message() {
    let decisions = notified_alert().await;
    does(&decisions, &act("cho", 2, TAKE)).await;
    let comment = Act { text: "a new disk".to_owned(), ..act("cho", 2, ActionRequest::Comment) };
    does(&decisions, &comment).await;
    let robot = over(&decisions, "robot");
    assert_eq!(lines(&decisions, &robot), ["CHO 正在处理 X", "CHO 为 X 添加了备注"]);
    assert_eq!(queued(&decisions).len(), 4, "the chat, the robot, and two people by mail");
}

#[tokio::test]
async fn a_line_that_comes_while_the_others_are_sent_goes_with_the_next() {
    let decisions = notified_alert().await;
    does(&decisions, &act("cho", 2, TAKE)).await;
    let mut sent = over(&decisions, "robot");
    sent.begin(sent.next_at, NodeId(1), 1);
    let put = Change::PutRow(Space::Delivery, sent.id.key(), encode(&sent));
    write(&decisions, (Vec::new(), vec![put])).await;
    does(&decisions, &act("cho", 2, ActionRequest::Release)).await;
    let mut robot = queued(&decisions);
    robot.retain(|delivery| delivery.channel == "robot");
    assert_eq!((robot.len(), &robot[0]), (2, &sent));
    assert_eq!(lines(&decisions, &robot[1]), ["CHO 不再处理 X"]);
    assert_eq!(robot[1].next_at.since(sent.next_at), GATHERED_MS);
}

#[tokio::test]
async fn no_update_is_sent_for_a_resolved_alert_or_at_an_older_feature_level() {
    let decisions = notified_alert().await;
    decisions.0.shared.declared.lock().unwrap().at_level(LEVEL - 1);
    let take = act("ann", 2, TAKE);
    let news = || of(&*decisions.0, &decisions.0.state(), x(), &take).unwrap();
    assert_eq!(news(), Writes::default());
    decisions.0.shared.declared.lock().unwrap().at_level(LEVEL);
    assert!(!news().1.is_empty());
    decisions.post("resolved", 0, 10).await;
    assert_eq!(news(), Writes::default());
}

#[tokio::test]
async fn a_message_whose_alert_was_taken_in_flight_is_edited_at_once() {
    let decisions = notified_alert().await;
    let rows = &*decisions.0;
    let state = decisions.0.state();
    let sent = sent_receipts(rows, Item { fingerprint: x(), episode: 1 }, at(0)).unwrap();
    let chat = sent.iter().find(|receipt| receipt.channel == "chat").unwrap();
    let episode = latest_episode(rows, x()).unwrap().unwrap();
    let sent = Destination::default().delivery("ops", vec![episode.item()], at(1));
    let message = compose(&sent, &[episode], "lab").unwrap();
    assert_eq!(overtaken(rows, &state, &message, chat, at(2)), None);
    let mut handling = Handling::of(None, at(0), at(2));
    handling.act(&act("ann", 2, TAKE)).unwrap();
    let (condition, change) = handling.write(x(), None);
    write(&decisions, (vec![condition], vec![change])).await;
    assert!(overtaken(rows, &state, &message, chat, at(2)).is_some());
}

#[tokio::test]
async fn an_update_is_outdated_once_its_alert_has_ended() {
    let decisions = notified_alert().await;
    does(&decisions, &act("ann", 2, TAKE)).await;
    let update = episodes(&*decisions.0, &over(&decisions, "robot")).unwrap().remove(0);
    assert!(!is_outdated(&*decisions.0, &update));
    decisions.post("resolved", 0, 3).await;
    assert!(is_outdated(&*decisions.0, &update));
}

#[tokio::test]
async fn a_follow_up_has_the_title_of_the_duplicate_that_is_not_paused() {
    let decisions = notified_alert().await;
    let put = |kind: Kind, name: &str, spec: serde_json::Value| {
        decisions.0.shared.declared.lock().unwrap().put(kind, name, spec);
    };
    put(Kind::Project, "shop", json!({}));
    for (name, title) in [("cart", "Old cart"), ("cart-2", "New cart")] {
        let spec = json!({"title": title, "job": "app", "project": "shop", "targets": ["cart:80"]});
        put(Kind::Target, name, spec);
    }
    let monitors = watchkeep_model::monitor::all(&decisions.0.state());
    let old = &monitors.shared()[0];
    put(Kind::Pause, "cart", json!(old.pause()));
    let mut episode = latest_episode(&*decisions.0, x()).unwrap().unwrap();
    episode.alert.labels.extend(old.labels.clone());
    let row = Change::PutRow(Space::Episode, episode_key(episode.item()), encode(&episode));
    write(&decisions, (Vec::new(), vec![row])).await;
    does(&decisions, &act("ann", 2, TAKE)).await;
    assert_eq!(lines(&decisions, &over(&decisions, "mail")), ["ANN is handling New cart (X)"]);
}
