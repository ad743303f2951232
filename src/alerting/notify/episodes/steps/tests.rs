use super::*;
use crate::{
    audience::{language, subscribers},
    flow_tests::{Node, declared, within},
    record::{episode::latest_episode, handling::ActionRequest},
    testing::{
        Shared,
        decisions::{Decisions, TAKE, act, at, x},
        round,
    },
};
use serde_json::json;
use watchkeep_demo::inbox::Inbox;
use watchkeep_model::{NodeId, fixture::Declared, language::Language};
use watchkeep_observe::rules::snapshot::Coverage;

const RECEIVERS: [&str; 3] = ["ops", "lead", "boss"];

/// Alerts escalate from `ops` to `lead` and then to `boss`, each with a channel of its own below `url`.
fn escalation_policy(url: &str, after: &str) -> Declared {
    let channels = RECEIVERS.map(|name| (name, format!("{url}/hook/{name}")));
    let mut declared = declared(&channels);
    for name in RECEIVERS {
        declared.put(Kind::Receiver, name, json!({"channels": [name]}));
    }
    let step = |receiver: &str| json!({"after": after, "receiver": receiver});
    let line = json!({"receiver": "ops", "steps": [step("lead"), step("boss")]});
    declared.put(Kind::Policy, "all", json!({"receiver": "ops", "lines": [line]}));
    declared
}

impl Decisions {
    /// Runs the steps that are due at `minute`. Returns the receiver and kind of everything queued so far.
    async fn escalate_at(&self, minute: u64) -> Vec<(String, NotificationKind)> {
        take_due(&*self.0, &Table::default(), at(minute)).await.unwrap();
        self.queued()
    }
}

fn expected(all: &[(&str, NotificationKind)]) -> Vec<(String, NotificationKind)> {
    all.iter().map(|(receiver, about)| ((*receiver).to_owned(), *about)).collect()
}

#[tokio::test]
async fn an_untaken_alert_escalates_and_every_step_gets_its_resolution() {
    use NotificationKind::{Firing, Resolved};
    let decisions = Decisions::new(escalation_policy("http://127.0.0.1:1", "10m"));
    decisions.post("firing", 0, 1).await;
    assert_eq!(decisions.escalate_at(10).await, expected(&[("ops", Firing)]));
    let second = expected(&[("lead", Firing), ("ops", Firing)]);
    assert_eq!(decisions.escalate_at(11).await, second);
    assert_eq!(decisions.escalate_at(20).await, second, "once");
    decisions.act(act("ann", 20, TAKE), 0).await;
    assert_eq!(decisions.escalate_at(21).await, second, "somebody has it");
    // After a release, the next step waits ten minutes again.
    decisions.act(act("ann", 25, ActionRequest::Release), 0).await;
    assert_eq!(decisions.escalate_at(34).await, second);
    let third = expected(&[("boss", Firing), ("lead", Firing), ("ops", Firing)]);
    assert_eq!(decisions.escalate_at(35).await, third);
    assert_eq!(decisions.escalate_at(500).await, third);
    decisions.post("resolved", 0, 501).await;
    let both = RECEIVERS.map(|name| [(name, Firing), (name, Resolved)]).concat();
    let mut both = expected(&both);
    both.sort();
    assert_eq!(decisions.escalate_at(502).await, both);
}

#[tokio::test]
async fn a_step_notifies_the_person_on_call_of_the_alert_and_its_resolution() {
    let mut declared = escalation_policy("http://127.0.0.1:1", "10m");
    declared.put(Kind::Contact, "ann", json!({"channels": ["boss"]}));
    declared.put(Kind::Rotation, "night", json!({"contacts": ["ann"], "starts": "2027-01-15"}));
    let steps = json!([{"after": "10m", "rotation": "night"}]);
    let line = json!({"receiver": "ops", "steps": steps});
    declared.put(Kind::Policy, "all", json!({"receiver": "ops", "lines": [line]}));
    let decisions = Decisions::new(declared);
    decisions.post("firing", 0, 1).await;
    let both = |about| [("ops", about), ("rotation/night", about)];
    assert_eq!(decisions.escalate_at(11).await, expected(&both(NotificationKind::Firing)));
    decisions.post("resolved", 0, 12).await;
    let mut all =
        expected(&[both(NotificationKind::Firing), both(NotificationKind::Resolved)].concat());
    all.sort();
    assert_eq!(decisions.escalate_at(13).await, all);
}

#[tokio::test]
async fn a_parent_that_is_back_is_not_escalated_unless_it_fails_again() {
    let decisions = Decisions::new(escalation_policy("http://127.0.0.1:1", "10m"));
    decisions.post("firing", 0, 1).await;
    let alert = due(&*decisions.0, at(11)).unwrap()[0].2.as_ref().unwrap().items[0].fingerprint;
    for (minute, recovering, n_messages) in [(11, vec![alert], 1), (12, vec![], 2)] {
        let mut round = round(at(minute), Coverage::Steady, &[(alert, Status::Confirmed, at(0))]);
        round.recovering.extend(recovering);
        let table = Table { round: Some(Arc::new(round)), ..Table::default() };
        take_due(&*decisions.0, &table, at(minute)).await.unwrap();
        assert_eq!(decisions.queued().len(), n_messages);
    }
}

#[tokio::test]
async fn a_resolved_alert_is_not_escalated() {
    let decisions = Decisions::new(escalation_policy("http://127.0.0.1:1", "10m"));
    decisions.post("firing", 0, 1).await;
    decisions.post("resolved", 0, 5).await;
    let all = expected(&[("ops", NotificationKind::Firing), ("ops", NotificationKind::Resolved)]);
    assert_eq!(decisions.escalate_at(60).await, all);
    assert!(due(&*decisions.0, UnixMs(u64::MAX)).unwrap().is_empty());
}

#[tokio::test]
async fn silenced_alerts_and_receivers_that_are_gone_wake_nobody() {
    let mut declared = escalation_policy("http://127.0.0.1:1", "10m");
    declared.put(
        Kind::Silence,
        "work",
        json!({"matchers": [{"name": "alertname", "value": "X"}], "comment": "planned",
            "startsAt": at(5).to_string(), "endsAt": at(15).to_string()}),
    );
    let decisions = Decisions::new(declared);
    decisions.post("firing", 0, 1).await;
    assert_eq!(decisions.escalate_at(11).await, expected(&[("ops", NotificationKind::Firing)]));
    decisions.0.shared.declared.lock().unwrap().remove(Kind::Channel, "lead");
    assert_eq!(decisions.escalate_at(21).await, expected(&[("ops", NotificationKind::Firing)]));
    assert_eq!(decisions.0.shared.count(Space::Receipt), 1, "it says why `lead` was not told");
    let after = expected(&[("boss", NotificationKind::Firing), ("ops", NotificationKind::Firing)]);
    assert_eq!(decisions.escalate_at(31).await, after);
}

#[tokio::test]
async fn steps_wait_for_the_end_of_a_maintenance() {
    let mut declared = escalation_policy("http://127.0.0.1:1", "10m");
    // The alerts of these tests have neither a project nor an instance.
    let target =
        json!({"job": "node", "project": "", "targets": ["a:1"], "labels": {"instance": ""}});
    declared.put(Kind::Target, "a", target);
    let starts = watchkeep_model::wall_clock::rfc3339(at(5), None).replace('Z', "");
    declared.put(
        Kind::Maintenance,
        "work",
        json!({"monitors": ["a:1"], "starts": starts, "duration": "10m"}),
    );
    let decisions = Decisions::new(declared);
    decisions.post("firing", 0, 1).await;
    assert_eq!(decisions.escalate_at(11).await, expected(&[("ops", NotificationKind::Firing)]));
    let after = expected(&[("lead", NotificationKind::Firing), ("ops", NotificationKind::Firing)]);
    assert_eq!(decisions.escalate_at(21).await, after);
}

#[tokio::test]
async fn no_step_is_lost_or_repeated_when_the_leader_dies_at_each() {
    let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let shared = Shared::new(escalation_policy(&inbox.url(), "2s"));
    let mut leader = Node::start(&shared, 1).await;
    assert_eq!(leader.post(&[("X", "firing", 1_000)], "").await, 200);
    for step in 1..=3 {
        within("the next receiver", inbox.arrived(step)).await;
        // The message is there; its outcome may not be written yet, and would be sent again.
        leader.ended(usize::try_from(step).unwrap()).await;
        let next = Node::start(&shared, step + 1).await;
        shared.lead(NodeId(step + 1));
        std::mem::replace(&mut leader, next).kill();
    }
    assert_eq!(leader.post(&[("X", "resolved", 1_000)], "").await, 200);
    within("the end", inbox.arrived(6)).await;
    leader.ended(6).await;
    let mut all: Vec<String> = inbox.messages(0).into_iter().map(|it| it.receiver).collect();
    all.sort();
    assert_eq!(all, ["boss", "boss", "lead", "lead", "ops", "ops"]);
}

#[tokio::test]
async fn a_step_that_the_policy_has_replaced_goes_to_the_new_receiver() {
    use NotificationKind::Firing;
    let decisions = Decisions::new(escalation_policy("http://127.0.0.1:1", "10m"));
    decisions.post("firing", 0, 1).await;
    let line = json!({"receiver": "ops", "steps": [{"after": "15m", "receiver": "boss"}]});
    let policy = json!({"receiver": "ops", "lines": [line]});
    decisions.0.shared.declared.lock().unwrap().put(Kind::Policy, "all", policy);
    assert_eq!(decisions.escalate_at(11).await, expected(&[("ops", Firing)]));
    assert_eq!(decisions.escalate_at(16).await, expected(&[("boss", Firing), ("ops", Firing)]));
}

#[tokio::test]
async fn only_a_notified_alert_that_is_as_severe_takes_over_from_one_without_data() {
    for (severity, project, receiver, takes_over) in [
        ("critical", "bank", Some("ops"), true),
        ("critical", "bank", Some("boss"), false),
        ("critical", "", None, false),
        ("info", "", Some("ops"), false),
    ] {
        let decisions = Decisions::new(escalation_policy("http://127.0.0.1:1", "10m"));
        decisions.post("firing", 0, 1).await;
        let mut other = latest_episode(&*decisions.0, x()).unwrap().unwrap();
        other.alert.fingerprint.0 += 1;
        other
            .alert
            .labels
            .extend([("severity".into(), severity.into()), ("project".into(), project.into())]);
        other.notified =
            receiver.map(|it| (it.to_owned(), Notified::at(at(5)))).into_iter().collect();
        let row = Change::PutRow(Space::Episode, episode_key(other.item()), encode(&other));
        decisions.0.write("test", Vec::new(), vec![row], DEADLINE).await.unwrap();
        let mut round = round(at(11), Coverage::Steady, &[(x(), Status::NoData, at(0))]);
        round.later_firings.insert(x(), vec![other.alert.fingerprint]);
        let table = Table { round: Some(Arc::new(round)), ..Table::default() };
        take_due(&*decisions.0, &table, at(11)).await.unwrap();
        assert_eq!(decisions.queued().len() == 1, takes_over, "{severity} {receiver:?}");
    }
}

/// Only Ann and Bo get mail: Cho is confined, Dee is disabled, Eve has no account, and `ops` reaches Fay anyway.
fn with_subscribers() -> Decisions {
    let mut declared = Declared::new();
    declared.put(
        Kind::Channel,
        "mail",
        json!({"type": "mail", "host": "127.0.0.1", "from": "w@h"}),
    );
    declared.put(Kind::Project, "shop", json!({}));
    declared.put(Kind::Receiver, "ops", json!({"contacts": ["fay"]}));
    declared.put(Kind::Route, "all", json!({"receiver": "ops"}));
    for name in ["ann", "bo", "cho", "dee", "eve", "fay"] {
        let alerts = if name == "bo" { "unacknowledged" } else { "critical" };
        let subscriptions = json!({"alerts": alerts, "language": "zh"});
        declared.put(
            Kind::Contact,
            name,
            json!({"mail": format!("{name}@h"), "subscriptions": subscriptions}),
        );
        declared.put(Kind::User, name, json!({"role": "viewer", "disabled": name == "dee"}));
    }
    declared.put(Kind::User, "bo", json!({"role": "operator"}));
    declared.put(Kind::User, "cho", json!({"role": "viewer", "scope": ["project=\"shop\""]}));
    declared.remove(Kind::User, "eve");
    Decisions::new(declared)
}

#[tokio::test]
async fn subscribers_get_the_start_and_end_of_what_they_may_see() {
    use NotificationKind::{Firing, Resolved};
    let decisions = with_subscribers();
    let ann = "subscriber/ann";
    let bo = "subscriber/bo";
    for minute in [1, 10] {
        decisions.post_to(SUBSCRIBERS, "firing", 0, minute).await;
        assert_eq!(decisions.escalate_at(minute).await, expected(&[(ann, Firing)]));
    }
    assert_eq!(decisions.escalate_at(11).await, expected(&[(ann, Firing), (bo, Firing)]));
    assert_eq!(latest_episode(&*decisions.0, x()).unwrap().unwrap().receivers().count(), 0);
    decisions.post_to(SUBSCRIBERS, "resolved", 0, 12).await;
    let all = [(ann, Firing), (ann, Resolved), (bo, Firing), (bo, Resolved)];
    assert_eq!(decisions.queued(), expected(&all));
}

#[tokio::test]
async fn an_acknowledgement_stops_only_the_delayed_subscription() {
    let decisions = with_subscribers();
    decisions.post_to(SUBSCRIBERS, "firing", 0, 1).await;
    decisions.act(act("fay", 1, TAKE), 0).await;
    assert_eq!(
        decisions.escalate_at(11).await,
        expected(&[("subscriber/ann", NotificationKind::Firing)])
    );
}

#[tokio::test]
async fn mail_to_a_subscriber_has_their_language_and_their_rights() {
    let state = with_subscribers().0.state();
    let languages = ["subscriber/ann", "ops"].map(|it| language::of_message(&state, it, "mail"));
    assert_eq!(languages, [Language::Zh, Language::En]);
    let may = ["subscriber/ann", "subscriber/bo", "ops"]
        .map(|receiver| subscribers::may_acknowledge(&state, receiver, &BTreeMap::new()));
    assert_eq!(may, [false, true, true]);
}

#[test]
fn a_storm_for_many_subscribers_is_split_into_several_writes() {
    let mut declared = Declared::new();
    for n in 0..200 {
        declared.put(
            Kind::Contact,
            &format!("c{n}"),
            json!({"subscriptions": {"alerts": "critical"}}),
        );
    }
    let begun: Vec<_> = (0..500).map(|episode| Item { fingerprint: x(), episode }).collect();
    assert_eq!(subscriptions::begin(&declared.state(), &begun, UnixMs(0)).len(), 5);
}
