//! Timelines from the records of Prometheus, Alertmanager and the notifier.

use super::*;
use serde_json::{Value, json};
use watchkeep_model::{fingerprint::Fingerprint, spec::SilenceMatcher};
use watchkeep_observe::rules;

fn at(minute: u64) -> UnixMs {
    UnixMs(1_800_000_000_000 + minute * 60_000)
}

fn episode(from: u64, to: Option<u64>) -> Episode {
    serde_json::from_value(json!({
        "v": 1,
        "span": {"number": 1, "starts_at": at(from), "ends_at": to.map(at), "floor": null,
                 "closed_at": to.map(at), "seen_at": at(from)},
        "alert": {"fingerprint": "00000000000000f1", "status": "firing",
                  "labels": {"project": "shop"}, "starts_at": at(from)},
        "told": {"ops": {"firing": at(from + 1)}},
    }))
    .unwrap()
}

fn receipt(more: Value) -> Receipt {
    let mut receipt = json!({
        "v": 1, "id": "00000000000000000000000000000007", "created": at(1), "ended": at(4),
        "receiver": "ops", "channel": "mail", "kind": "mail", "to": "ops@example.org",
        "about": "firing", "state": "failed", "reason": "550 no such user", "n_attempts": 2,
        "alerts": [],
        "attempts": [
            {"n": 1, "at": at(2), "node": "1", "term": 1,
             "outcome": {"class": "retry", "reason": "451 later"}},
            {"n": 2, "at": at(3), "node": "1", "term": 1,
             "outcome": {"class": "rejected", "reason": "550 no such user"}}],
    });
    receipt.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    serde_json::from_value(receipt).unwrap()
}

fn silence(from: u64, to: u64, project: &str) -> DeclaredSilence {
    let value = project.to_owned();
    DeclaredSilence {
        name: "work".into(),
        by: "ann".into(),
        starts: at(from),
        ends: at(to),
        matchers: vec![SilenceMatcher {
            name: "project".into(),
            value,
            is_regex: false,
            is_equal: true,
        }],
        comment: "planned".into(),
    }
}

fn entries_without_states(
    episodes: &[Episode],
    receipts: &[Receipt],
    silences: &[DeclaredSilence],
) -> Vec<(String, String)> {
    entries_of(&[], episodes, receipts, silences)
}

fn entries_of(
    states: &[Transition],
    episodes: &[Episode],
    receipts: &[Receipt],
    silences: &[DeclaredSilence],
) -> Vec<(String, String)> {
    let labels = [("project".to_owned(), "shop".to_owned())].into();
    let sources =
        TimelineSources { labels: &labels, episodes, receipts, states, silences, actions: &[] };
    let entries = timeline(&sources, at(100));
    let times: Vec<UnixMs> = entries.iter().map(|entry| entry.at).collect();
    assert!(times.is_sorted(), "{times:?}");
    entries.into_iter().map(|entry| (entry.what.to_owned(), entry.text)).collect()
}

fn events(entries: &[(String, String)]) -> Vec<&str> {
    entries.iter().map(|(what, _)| what.as_str()).collect()
}

#[test]
fn all_events_are_in_order_with_the_outcome_of_each_attempt() {
    let entries = entries_without_states(
        &[episode(0, Some(9))],
        &[receipt(json!({}))],
        &[silence(5, 8, "shop")],
    );
    assert_eq!(
        events(&entries),
        ["firing", "received", "queued", "sent", "sent", "failed", "silenced", "resolved"]
    );
    assert_eq!(entries[3].1, "451 later");
    assert_eq!(entries[5].1, "550 no such user");
    assert!(entries[6].1.starts_with("silence work by ann until "), "{}", entries[6].1);
}

#[test]
fn tests_and_silences_of_others_or_of_other_times_are_left_out() {
    let silences = [silence(5, 8, "crm"), silence(20, 30, "shop"), silence(200, 300, "shop")];
    let test = receipt(json!({"test": true}));
    assert_eq!(
        events(&entries_without_states(&[episode(0, Some(9))], &[test], &silences)),
        ["firing", "received", "resolved"]
    );
}

#[test]
fn an_alert_silenced_from_its_start_shows_only_the_silence() {
    assert_eq!(events(&entries_without_states(&[], &[], &[silence(5, 8, "shop")])), ["silenced"]);
}

#[test]
fn a_pending_delivery_has_no_end_and_attempts_keep_their_numbers() {
    let attempt = |n: u32| json!({"n": n, "at": at(2), "node": "1", "term": 1});
    let pending = receipt(json!({"state": "pending", "ended": null, "n_attempts": 32,
        "attempts": [attempt(31), attempt(32)]}));
    let sources = TimelineSources {
        labels: &Labels::default(),
        episodes: &[],
        receipts: &[pending],
        states: &[],
        silences: &[],
        actions: &[],
    };
    let entries = timeline(&sources, at(100));
    let shown = entries.iter().map(|it| (it.what, it.attempt, it.to));
    let to = "ops@example.org";
    assert_eq!(
        shown.collect::<Vec<_>>(),
        [("queued", None, to), ("sent", Some(31), to), ("sent", Some(32), to)]
    );
}

/// `p` = pending, `f` = firing, `r` = resolved, `i` = inactive again; each with its minute.
fn states(changes: &[(char, u64)]) -> Vec<Transition> {
    use rules::State::{Firing, Inactive, Pending, Resolved};
    let mut from = Inactive;
    let states = changes.iter().map(|(to, minute)| {
        let to = match to {
            'p' => Pending,
            'f' => Firing,
            'r' => Resolved,
            _ => Inactive,
        };
        let labels = [("project".to_owned(), "shop".to_owned())].into();
        let group = "g".into();
        let value = (to >= Pending).then_some(25.0);
        let fingerprint = Fingerprint(0xf1);
        let at = at(*minute);
        Transition {
            at,
            fingerprint,
            group,
            labels,
            from: std::mem::replace(&mut from, to),
            to,
            value,
            reason: None,
        }
    });
    states.collect()
}

#[test]
fn states_and_deliveries_are_merged() {
    let sent = receipt(json!({"state": "delivered", "n_attempts": 1, "attempts": [
        {"n": 1, "at": at(13), "node": "1", "term": 1,
         "outcome": {"class": "delivered", "reason": "250 ok"}}],
        "created": at(12), "ended": at(14)}));
    // Alertmanager got the firing from the other replica, one evaluation later.
    let entries = entries_of(
        &states(&[('p', 5), ('f', 10), ('r', 20)]),
        &[episode(11, Some(21))],
        &[sent],
        &[],
    );
    assert_eq!(
        events(&entries),
        ["pending", "firing", "received", "queued", "sent", "delivered", "resolved"]
    );
    assert_eq!((entries[0].1.as_str(), entries[1].1.as_str()), ("25", "25"));
}

#[test]
fn a_rule_without_for_is_never_shown_as_pending() {
    let entries = entries_of(&states(&[('f', 10), ('r', 20)]), &[episode(10, Some(20))], &[], &[]);
    assert_eq!(events(&entries), ["firing", "received", "resolved"]);
}

#[test]
fn a_condition_that_clears_before_it_fires_leaves_its_trace() {
    let entries = entries_of(&states(&[('p', 5), ('i', 7), ('p', 9)]), &[], &[], &[]);
    assert_eq!(events(&entries), ["pending", "inactive", "pending"]);
}

#[test]
fn firings_that_only_one_source_has_are_listed_too() {
    // The history begins after the first firing, and the last one was not notified.
    let states = states(&[('f', 40), ('r', 50), ('f', 60)]);
    let entries = entries_of(&states, &[episode(0, Some(9)), episode(40, Some(50))], &[], &[]);
    let expected = ["firing", "received", "resolved", "firing", "received", "resolved", "firing"];
    assert_eq!(events(&entries), expected);
}

#[test]
fn a_firing_that_alertmanager_split_is_listed_as_it_was_notified() {
    let states = states(&[('f', 10), ('r', 40)]);
    let episodes = [episode(10, Some(20)), episode(25, Some(41))];
    let entries = entries_of(&states, &episodes, &[], &[]);
    let expected = ["firing", "received", "resolved", "firing", "received", "resolved"];
    assert_eq!(events(&entries), expected);
    // Alertmanager's end is used until Prometheus' own is known.
    let open = entries_of(&states[..1], &episodes[..1], &[], &[]);
    assert_eq!(events(&open), ["firing", "received", "resolved"]);
}

#[test]
fn a_silence_of_an_unnotified_firing_is_listed_at_its_start() {
    let states = states(&[('f', 10), ('r', 20)]);
    let entries = entries_of(&states, &[], &[], &[silence(5, 30, "shop")]);
    assert_eq!(events(&entries), ["firing", "silenced", "resolved"]);
    assert_eq!(
        events(&entries_of(&states, &[], &[], &[silence(30, 40, "shop")])),
        ["firing", "resolved"]
    );
}
