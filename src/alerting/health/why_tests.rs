//! Explanations for one alert, with each thing that can suppress it.

use super::*;
use proptest::prelude::*;
use serde_json::{Value, json};
use watchkeep_channel::{message::NotificationKind, outcome::Class};
use watchkeep_model::{NodeId, fixture};
use watchkeep_notify::record::{delivery::DeliveryId, person::InPerson};

const AT: UnixMs = UnixMs(1_800_000_000_000);

fn minutes(before: u64) -> UnixMs {
    UnixMs(AT.0 - before * 60_000)
}

fn labels(pairs: &[(&str, &str)]) -> Labels {
    pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
}

fn disk_full() -> Labels {
    labels(&[("alertname", "DiskFull"), ("project", "web"), ("severity", "critical")])
}

fn change(labels: &Labels, to: State, before: u64) -> Transition {
    Transition {
        at: minutes(before),
        fingerprint: Fingerprint::of(labels),
        group: "web".into(),
        labels: labels.clone(),
        from: State::Inactive,
        to,
        value: Some(1.0),
        reason: None,
    }
}

fn receipt(state: &str, before: u64) -> Receipt {
    serde_json::from_value(json!({
        "v": 1, "id": "00000000000000000000000000000007", "created": minutes(before),
        "receiver": "on-call", "channel": "inbox", "about": "firing", "state": state,
        "reason": "550 no such user", "alerts": [], "n_attempts": 1, "attempts": [],
    }))
    .unwrap()
}

/// A site with one rule, and a receiver for critical alerts.
fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    fixture::shop(&mut state);
    let rules = json!([{"alert": "DiskFull", "expr": "x", "labels": {"severity": "critical"}}]);
    put(&mut state, Kind::RuleGroup, "web", json!({"project": "web", "rules": rules}));
    state
}

fn put(state: &mut DeclaredState, kind: Kind, name: &str, spec: Value) {
    fixture::put(state, kind, name, spec);
}

fn explain_now(state: &DeclaredState, history: &[Transition], receipts: &[Receipt]) -> Explanation {
    explain_with(state, history, receipts, |_| {})
}

fn explain_with<'a>(
    state: &'a DeclaredState,
    history: &'a [Transition],
    receipts: &'a [Receipt],
    change: impl FnOnce(&mut Evidence<'a>),
) -> Explanation {
    static LABELS: std::sync::LazyLock<Labels> = std::sync::LazyLock::new(disk_full);
    let mut evidence = Evidence {
        labels: &LABELS,
        at: AT,
        now: AT,
        state,
        visible: state,
        history,
        since: minutes(1_000),
        ended: None,
        end_reason: None,
        no_data: false,
        is_ending: false,
        has_alertmanager: true,
        episodes: &[],
        receipts,
        actions: &[],
    };
    change(&mut evidence);
    explain(&evidence).unwrap()
}

fn steps(why: &Explanation) -> Vec<&str> {
    why.steps.iter().map(|step| step.what).collect()
}

#[test]
fn a_notified_alert_is_explained_with_every_stage() {
    let firing = [change(&disk_full(), State::Firing, 10)];
    let why = explain_now(&site(), &firing, &[receipt("delivered", 9)]);
    assert_eq!(steps(&why), ["rule", "fired", "route", "route", "delivered"]);
    assert_eq!(why.notified, Some(true));
    assert!(why.steps[1].text().contains("since 2027-01-15T07:50:00"), "{:?}", why.steps[1]);
    assert_eq!(why.steps[4].text(), "receiver on-call was notified over inbox");
    let ended = explain_with(&site(), &firing, &[], |it| it.ended = Some(AT));
    assert!(ended.steps[1].text().contains(", and ended at 2027-01-15T08:00:00"), "{ended:?}");
}

#[test]
fn the_reason_of_an_end_is_named_during_the_firing_and_after_it() {
    use EndReason::{Changed, Gone, Recovered, Removed, Replaced, Unmatched};
    let state = site();
    let firing = [change(&disk_full(), State::Firing, 10)];
    for reason in [Recovered, Gone, Unmatched, Removed, Changed, Replaced] {
        let during = explain_with(&state, &firing, &[], |it| {
            (it.ended, it.end_reason) = (Some(AT), Some(reason));
        });
        let step = &during.steps[2];
        assert_eq!(step.what.strip_prefix("ended_"), Some(reason.as_str()));
        assert_ne!(step.text(), step.what);
        let end = Transition { reason: Some(reason), ..change(&disk_full(), State::Resolved, 0) };
        assert_eq!(explain_now(&state, &[end], &[]).steps[2], *step);
    }
}

#[test]
fn no_data_is_named_only_for_the_firing_that_is_open() {
    let state = site();
    let firing = [change(&disk_full(), State::Firing, 10)];
    for (ended, what) in [(None, "open_no_data"), (Some(AT), "route")] {
        let why = explain_with(&state, &firing, &[receipt("delivered", 9)], |it| {
            (it.ended, it.no_data) = (ended, true);
        });
        assert_eq!((why.steps[2].what, why.notified), (what, Some(true)));
    }
}

#[test]
fn of_rules_with_one_name_that_of_the_alert_is_named() {
    let group =
        |project: &str| json!({"project": project, "rules": [{"alert": "DiskFull", "expr": "x"}]});
    let mut state = fixture::cluster(1);
    put(&mut state, Kind::RuleGroup, "bank", group("bank"));
    assert_eq!(explain_now(&state, &[], &[]).steps[0].what, "rule_missing");
    put(&mut state, Kind::RuleGroup, "shared", group(""));
    put(&mut state, Kind::RuleGroup, "web", group("web"));
    assert_eq!(explain_now(&state, &[], &[]).steps[0].name, "web");
    let fired = Transition { group: "shared".into(), ..change(&disk_full(), State::Firing, 10) };
    assert_eq!(explain_now(&state, &[fired], &[]).steps[0].name, "shared");
}

#[test]
fn silences_and_inhibitions_are_named() {
    let firing = [change(&disk_full(), State::Firing, 10)];
    let mut state = site();
    let silence = json!({"matchers": [{"name": "project", "value": "web"}], "comment": "new disks",
        "startsAt": minutes(60), "endsAt": UnixMs(AT.0 + 1)});
    put(&mut state, Kind::Silence, "work", silence);
    let silenced = explain_now(&state, &firing, &[]);
    assert_eq!(steps(&silenced), ["rule", "fired", "silenced", "route", "route", "nothing_sent"]);
    assert_eq!(silenced.steps[2].text(), "silenced by work: new disks");
    assert_eq!(silenced.notified, Some(false));

    let mut state = site();
    let inhibition = json!({"source_matchers": ["alertname=\"HostDown\""],
        "target_matchers": ["severity=\"critical\""]});
    put(&mut state, Kind::Inhibition, "host", inhibition);
    let down = labels(&[("alertname", "HostDown"), ("project", "web")]);
    let other = labels(&[("alertname", "HostDown"), ("project", "bank")]);
    let both = [change(&disk_full(), State::Firing, 10), change(&down, State::Firing, 20)];
    assert!(steps(&explain_now(&state, &both, &[])).contains(&"inhibited"));
    let apart = [change(&disk_full(), State::Firing, 10), change(&other, State::Firing, 20)];
    assert!(!steps(&explain_now(&state, &apart, &[])).contains(&"inhibited"));
    let over = [change(&down, State::Resolved, 1), both[0].clone(), both[1].clone()];
    assert!(!steps(&explain_now(&state, &over, &[])).contains(&"inhibited"));
}

#[test]
fn only_receipts_of_the_firing_in_question_count() {
    let state = site();
    let firing = [change(&disk_full(), State::Firing, 60)];
    let notified = |receipt_at| {
        let receipts = [receipt("delivered", receipt_at)];
        explain_with(&state, &firing, &receipts, |it| {
            (it.at, it.ended) = (minutes(55), Some(minutes(50)))
        })
        .notified
    };
    assert_eq!([61, 59, 40].map(notified), [Some(false), Some(true), Some(false)]);
}

#[test]
fn a_firing_without_a_notification_has_a_cause() {
    let state = site();
    let cause = |began, value, adjust: fn(&mut Evidence<'_>)| {
        let history = [Transition { value, ..change(&disk_full(), State::Firing, began) }];
        let why = explain_with(&state, &history, &[], adjust);
        assert_eq!(steps(&why).last(), Some(&"nothing_sent"));
        why.steps[why.steps.len() - 2].what
    };
    assert_eq!(cause(1, Some(1.0), |_| {}), "grouping");
    assert_eq!(cause(1, Some(1.0), |it| it.ended = Some(AT)), "too_short");
    assert_eq!(cause(30, None, |it| it.ended = Some(AT)), "unwatched");
    assert_eq!(cause(30, Some(1.0), |it| it.no_data = true), "no_data");
    assert_eq!(cause(30, Some(1.0), |it| it.has_alertmanager = false), "outside_alertmanager");
    assert_eq!(cause(30, Some(1.0), |_| {}), "unexplained");
}

#[test]
fn a_confined_user_learns_of_shared_rules_and_of_inhibitions_without_names() {
    let mut state = fixture::cluster(1);
    put(
        &mut state,
        Kind::RuleGroup,
        "disks",
        json!({"rules": [{"alert": "DiskFull", "expr": "x"}]}),
    );
    let inhibition = json!({"source_matchers": ["project=\"bank\""], "target_matchers": ["severity=\"critical\""]});
    put(&mut state, Kind::Inhibition, "bank", inhibition);
    let source = labels(&[("alertname", "VaultOpen"), ("project", "bank")]);
    let history = [&disk_full(), &source].map(|it| change(it, State::Firing, 10));
    let visible = fixture::cluster(1);
    let why = explain_with(&state, &history, &[], |it| it.visible = &visible);
    assert_eq!(steps(&why)[..3], ["rule", "fired", "inhibited"]);
    assert_eq!(
        why.steps[2].text(),
        "inhibited by (outside of your scope), because of (outside of your scope)"
    );
}

#[test]
fn a_maintenance_and_a_parent_that_was_down_are_named() {
    let mut state = site();
    let pings = json!({"job": "ping", "project": "web", "targets": ["switch", "db"]});
    put(&mut state, Kind::Target, "pings", pings);
    put(&mut state, Kind::Dependency, "rack", json!({"parent": "switch", "monitors": ["db"]}));
    let window = json!({"title": "New disks", "monitors": ["db"], "starts": "2027-01-15T07:30", "duration": "1h"});
    put(&mut state, Kind::Maintenance, "disks", window);
    let all = watchkeep_model::monitor::all(&state);
    let monitor = |name: &str| all.iter().find(|it| it.name == name).unwrap();
    let mut parent = monitor("switch").labels.clone();
    parent.extend(labels(&[
        ("alertname", "DependencyDown"),
        ("parent_monitor", &monitor("switch").id),
    ]));
    let reasons = |alert: &Labels, parent_is: State| -> Vec<String> {
        let history = [change(&parent, parent_is, 5)];
        let evidence = Evidence {
            labels: alert,
            at: AT,
            now: AT,
            state: &state,
            visible: &state,
            history: &history,
            since: minutes(1_000),
            ended: None,
            end_reason: None,
            no_data: false,
            is_ending: false,
            has_alertmanager: true,
            episodes: &[],
            receipts: &[],
            actions: &[],
        };
        let steps = explain(&evidence).unwrap().steps.into_iter();
        let steps = steps.filter(|step| ["maintenance", "parent_down"].contains(&step.what));
        steps.map(|step| step.name).collect()
    };
    assert_eq!(reasons(&monitor("db").labels, State::Firing), ["New disks", "switch"]);
    assert_eq!(reasons(&monitor("db").labels, State::Resolved), ["New disks"]);
    assert_eq!(reasons(&parent, State::Firing), [""; 0]);
}

#[test]
fn an_alert_that_did_not_fire_differs_from_one_beyond_retention() {
    for (to, what) in [(State::Pending, "pending"), (State::Resolved, "over")] {
        let why = explain_now(&site(), &[change(&disk_full(), to, 5)], &[]);
        assert_eq!((steps(&why)[1], why.notified), (what, Some(false)));
    }
    assert_eq!(steps(&explain_now(&site(), &[], &[]))[1], "quiet");
    let state = site();
    let labels = disk_full();
    let long_ago = explain(&Evidence {
        labels: &labels,
        at: AT,
        now: UnixMs(AT.0 + KEPT_MS),
        state: &state,
        visible: &state,
        history: &[],
        since: UnixMs(AT.0 + 1),
        ended: None,
        end_reason: None,
        no_data: false,
        is_ending: false,
        has_alertmanager: true,
        episodes: &[],
        receipts: &[],
        actions: &[],
    });
    let long_ago = long_ago.unwrap();
    assert!(steps(&long_ago).contains(&"forgotten"));
    assert_eq!((steps(&long_ago).last(), long_ago.notified), (Some(&"sent_forgotten"), None));
}

#[test]
fn a_failure_is_reported_unless_the_same_channel_also_delivered() {
    let firing = [change(&disk_full(), State::Firing, 10)];
    let failed = explain_now(&site(), &firing, &[receipt("failed", 9)]);
    let last = failed.steps.last().unwrap();
    assert_eq!((last.what, &*last.detail), ("failed", "550 no such user"));
    assert_eq!(failed.notified, Some(false));
    for both in [["failed", "delivered"], ["delivered", "failed"]] {
        let why = explain_now(&site(), &firing, &both.map(|state| receipt(state, 9)));
        assert_eq!((steps(&why).last(), why.notified), (Some(&"delivered"), Some(true)));
    }
    let of_before = explain_now(&site(), &firing, &[receipt("delivered", 90)]);
    assert_eq!(steps(&of_before).last(), Some(&"nothing_sent"));
}

#[test]
fn a_merge_does_not_hide_a_failing_channel() {
    let state = site();
    let firing = [change(&disk_full(), State::Firing, 10)];
    let tried = |outcome: &str, before: u64| {
        let attempts = json!([{"n": 1, "at": AT, "node": NodeId(1), "term": 1,
            "outcome": {"class": Class::Retry, "reason": "HTTP 503"}}]);
        Receipt { attempts: serde_json::from_value(attempts).unwrap(), ..receipt(outcome, before) }
    };
    let merge = |from: Receipt, into: Receipt| {
        let from = Receipt { id: DeliveryId(8), merged_into: Some(into.id), ..from };
        explain_now(&state, &firing, &[from, into])
    };
    // The other message was queued before this firing began.
    let waiting = merge(receipt("merged", 9), tried("pending", 20));
    assert_eq!(steps(&waiting)[4..], ["attempt_failed", "waiting"]);
    assert_eq!(waiting.steps[4].text(), "an attempt to send over inbox failed: HTTP 503");
    let failed = merge(receipt("merged", 9), tried("failed", 20));
    assert_eq!(steps(&failed)[4..], ["failed"]);
    assert_eq!([waiting.notified, failed.notified], [Some(false); 2]);

    let end = Receipt { about: NotificationKind::Resolved, ..receipt("delivered", 0) };
    let late = merge(tried("merged", 9), end);
    assert_eq!(steps(&late)[4..], ["attempt_failed", "merged"]);
    assert_eq!(late.notified, Some(true));
}

#[test]
fn what_a_notification_waits_for_is_named() {
    let firing = [change(&disk_full(), State::Firing, 10)];
    let last = |receipt: Receipt| {
        let why = explain_now(&site(), &firing, &[receipt]);
        assert_eq!(why.notified, Some(false));
        why.steps.last().unwrap().text()
    };
    let pending = receipt("pending", 9);
    assert!(last(pending.clone()).ends_with("is still pending"));

    let refused = json!([{"n": 1, "at": AT, "node": NodeId(1), "term": 1,
        "outcome": {"class": Class::Limited, "reason": "HTTP 429"}}]);
    let limited = Receipt { attempts: serde_json::from_value(refused).unwrap(), ..pending.clone() };
    assert!(last(limited).starts_with("inbox accepts no further messages"));

    let person = InPerson { contact: "night".into(), quiet_until: Some(AT), ..InPerson::default() };
    let tried = Receipt { person: Some(Box::new(person)), ..pending };
    assert!(last(tried.clone()).ends_with("is still pending"), "the quiet hours are over");
    let asleep = Receipt { n_attempts: 0, ..tried };
    assert_eq!(last(asleep), "night has quiet hours, and is notified over inbox later");
}

#[test]
fn a_time_in_which_a_route_is_muted_is_named() {
    let mut state = site();
    let always = json!({"time_intervals": [{"weekdays": ["sunday:saturday"]}]});
    put(&mut state, Kind::TimeInterval, "always", always);
    let route = json!({"receiver": "on-call", "matchers": ["alertname=\"DiskFull\""],
        "mute_time_intervals": ["always"], "order": -100});
    put(&mut state, Kind::Route, "muted", route);
    let why = explain_now(&state, &[change(&disk_full(), State::Firing, 10)], &[]);
    assert_eq!(steps(&why), ["rule", "fired", "muted", "nothing_sent"]);
    assert_eq!(why.steps[2].text(), "receiver on-call is not notified during always");
}

#[test]
fn what_was_changed_since_then_is_named() {
    let mut state = site();
    let resource = state.get(Kind::Receiver, "on-call").unwrap().clone();
    let later = Resource { updated: UnixMs(AT.0 + 5), ..resource };
    let receivers = state.resources.get_mut(&Kind::Receiver).unwrap();
    receivers.insert(later.name.clone(), std::sync::Arc::new(later));
    let why = explain_now(&state, &[], &[]);
    let last = why.steps.last().unwrap();
    assert_eq!((last.what, &*last.name), ("changed", "receiver/on-call"));
}

#[test]
fn of_several_matching_alerts_the_firing_one_is_chosen() {
    let one = labels(&[("alertname", "A"), ("instance", "one")]);
    let two = labels(&[("alertname", "A"), ("instance", "two")]);
    let history = [change(&one, State::Resolved, 1), change(&two, State::Firing, 2)];
    let given = labels(&[("alertname", "A")]);
    assert_eq!(find_alert(&history, &given).unwrap().labels, two);
    assert_eq!(find_alert(&history, &one).unwrap().labels, one);
    assert!(find_alert(&history, &labels(&[("alertname", "B")])).is_none());
}

#[test]
fn a_condition_that_did_not_fire_does_not_hide_the_last_firing() {
    let down = labels(&[("alertname", "Down"), ("instance", "one")]);
    let slow = labels(&[("alertname", "Slow"), ("instance", "one")]);
    let given = labels(&[("instance", "one")]);
    for brief in [&down, &slow] {
        let history = [
            change(brief, State::Inactive, 1),
            change(brief, State::Pending, 2),
            change(&down, State::Resolved, 3),
            change(&down, State::Firing, 9),
        ];
        assert_eq!(last_end(&history, &given), Some(&history[2]));
        assert_eq!(last_end(&history[1..], &given), None, "it is pending now");
        assert_eq!(last_end(&history[3..], &given), None, "it is firing now");
        assert_eq!(last_end(&history[..2], &given), None, "it never fired");
    }
}

proptest! {
    /// Whatever happened: the rule comes first, then whether it fired, and each step has a text.
    #[test]
    fn every_explanation_is_in_order_and_has_texts(
        changes in prop::collection::vec((0..4_u8, 0..2_000_u64), 0..6),
        sent in prop::collection::vec((prop::sample::select(vec![
            "pending", "delivered", "accepted", "failed", "merged",
        ]), 0..2_000_u64), 0..4),
    ) {
        let states = [State::Inactive, State::Resolved, State::Pending, State::Firing];
        let mut history: Vec<Transition> = changes
            .iter()
            .map(|(to, before)| change(&disk_full(), states[usize::from(*to)], *before))
            .collect();
        history.sort_by_key(|transition| std::cmp::Reverse(transition.at));
        let receipts: Vec<Receipt> =
            sent.iter().map(|(state, before)| receipt(state, *before)).collect();
        let why = explain_now(&site(), &history, &receipts);
        prop_assert_eq!(why.steps[0].what, "rule");
        let fired = ["fired", "pending", "over", "quiet", "forgotten"];
        prop_assert!(fired.contains(&why.steps[1].what));
        for step in &why.steps {
            prop_assert_ne!(step.text(), step.what);
        }
        let is_notified = why.steps.iter().any(|it| matches!(it.what, "delivered" | "merged"));
        prop_assert_eq!(why.notified == Some(true), is_notified);
    }
}

#[test]
fn the_wait_for_an_end_is_named() {
    let state = site();
    let firing = [change(&disk_full(), State::Firing, 10)];
    let why = explain_with(&state, &firing, &[], |it| it.is_ending = true);
    assert!(why.steps[2].text().contains("five minutes"), "{why:?}");
}

#[test]
fn mail_to_a_subscriber_does_not_hide_that_the_receivers_got_nothing() {
    let firing = [change(&disk_full(), State::Firing, 100)];
    let mail = Receipt { receiver: "subscriber/ann".into(), ..receipt("delivered", 9) };
    let why = explain_now(&site(), &firing, &[mail]);
    assert_eq!(steps(&why)[4..], ["unexplained", "delivered"]);
}
