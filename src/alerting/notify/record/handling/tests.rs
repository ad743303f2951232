use super::*;
use crate::{
    flow_tests::declared,
    testing::decisions::{Decisions, TAKE, act, at, person, x},
};
use watchkeep_channel::message::NotificationKind;

/// One node with the receiver `ops`.
fn decisions() -> Decisions {
    Decisions::new(declared(&[("hook", "http://127.0.0.1:1/".to_owned())]))
}

fn who(handling: &Handling) -> Option<&str> {
    handling.holder.as_ref().map(|holder| holder.person.id.as_str())
}

#[test]
fn an_alert_is_acknowledged_once_and_taken_over_only_on_request() {
    let mut handling = Handling::of(None, at(0), at(1));
    assert_eq!(handling.act(&act("ann", 1, TAKE)), Ok(true));
    assert_eq!(handling.act(&act("ann", 2, TAKE)), Ok(false), "it is hers already");
    let held = handling.act(&act("bob", 3, TAKE)).unwrap_err();
    assert_eq!((held.0.person.id.as_str(), held.0.since), ("ann", at(1)));
    assert_eq!(handling.act(&act("bob", 4, ActionRequest::Take { over: true })), Ok(true));
    assert_eq!(who(&handling), Some("bob"));
    assert_eq!(handling.act(&act("bob", 5, ActionRequest::Give(person("cho")))), Ok(true));
    assert_eq!(who(&handling), Some("cho"));
    let comment = Act { text: "x".repeat(TEXT_MAX + 1), ..act("ann", 6, ActionRequest::Comment) };
    assert_eq!(handling.act(&comment), Ok(true));
    assert_eq!(who(&handling), Some("cho"), "a comment changes nothing else");
    assert_eq!(handling.act(&act("ann", 7, ActionRequest::Release)), Ok(true));
    assert_eq!(who(&handling), None);
    assert_eq!(handling.act(&act("ann", 8, ActionRequest::Release)), Ok(false));
    let whats: Vec<AlertAction> = handling.done.iter().map(|done| done.what).collect();
    use AlertAction::{Acknowledged, Assigned, Commented, Released};
    assert_eq!(whats, [Acknowledged, Acknowledged, Assigned, Commented, Released]);
    assert_eq!(handling.done[3].text.chars().count(), TEXT_MAX);
}

#[test]
fn a_new_firing_has_no_holder_but_keeps_the_history() {
    let mut handling = Handling::of(None, at(0), at(1));
    handling.act(&act("ann", 1, TAKE)).unwrap();
    // Replicas differ in when it began.
    assert_eq!(who(&Handling::of(Some(handling.clone()), at(1), at(2))), Some("ann"));
    let anew = Handling::of(Some(handling), at(5), at(6));
    assert_eq!((who(&anew), anew.done.len()), (None, 1));
}

#[test]
fn a_row_has_room_for_the_latest_comments() {
    let mut handling = Handling::of(None, at(0), at(1));
    for minute in 0..200 {
        let text = "很".repeat(TEXT_MAX);
        handling.act(&Act { text, ..act("ann", minute, ActionRequest::Comment) }).unwrap();
    }
    let (_, Change::PutRow(_, _, row)) = handling.write(Fingerprint(1), None) else { panic!() };
    assert!(row.len() <= ROW_BYTES);
    let kept: Handling = serde_json::from_slice(&row).unwrap();
    assert_eq!(kept.done.last().map(|done| done.at), Some(at(199)));
}

#[tokio::test]
async fn a_held_alert_is_not_repeated_but_its_resolution_is_sent() {
    let decisions = decisions();
    assert_eq!(decisions.post("firing", 0, 1).await, [NotificationKind::Firing]);
    assert_eq!(decisions.post("firing", 0, 250).await, [NotificationKind::Repeat]);
    decisions.act(act("ann", 251, TAKE), 0).await;
    assert!(decisions.post("firing", 0, 500).await.is_empty());
    decisions.act(act("ann", 501, ActionRequest::Release), 0).await;
    assert_eq!(
        decisions.post("firing", 0, 502).await,
        [NotificationKind::Repeat],
        "it is nobody's"
    );
    decisions.act(act("bob", 503, TAKE), 0).await;
    assert_eq!(decisions.post("resolved", 0, 510).await, [NotificationKind::Resolved]);
    // A new firing has no holder, even if the previous one had.
    assert_eq!(decisions.post("firing", 512, 513).await, [NotificationKind::Firing]);
    assert_eq!(holder(&*decisions.0, x(), at(512)).unwrap(), None);
    assert_eq!(decisions.post("firing", 512, 760).await, [NotificationKind::Repeat]);
}

#[tokio::test]
async fn an_alert_without_an_episode_can_be_taken() {
    let decisions = decisions();
    decisions.act(act("ann", 5, TAKE), 0).await;
    let holders = |began| holders(&*decisions.0, [(x(), at(began))].into_iter()).unwrap();
    assert_eq!(holders(0)[&x()].person, person("ann"));
    assert!(holders(6).is_empty(), "another firing");
    // Its episode opens later: it is the same firing.
    decisions.post("firing", 0, 6).await;
    assert!(is_held(&*decisions.0, x()));
}

#[tokio::test]
async fn a_firing_with_the_start_of_one_that_was_over_is_another() {
    let decisions = decisions();
    decisions.post("firing", 0, 1).await;
    decisions.act(act("ann", 2, TAKE), 0).await;
    decisions.post("resolved", 0, 10).await;
    // A Prometheus that was cut off comes back with it.
    assert_eq!(decisions.post("firing", 0, 30).await, [NotificationKind::Firing]);
    assert!(!is_held(&*decisions.0, x()));
}

#[tokio::test]
async fn old_rows_expire_unless_their_alert_fires_and_has_a_holder() {
    let decisions = decisions();
    decisions.post("firing", 0, 1).await;
    decisions.act(act("ann", 2, TAKE), 0).await;
    let is_past = |oldest| {
        let (key, _, row) = decisions.0.rows(Space::Care, &[], 1).unwrap().remove(0);
        is_expired(&*decisions.0, &key, &row, at(oldest)).unwrap()
    };
    assert!(!is_past(2) && !is_past(3), "it fires");
    decisions.post("resolved", 0, 10).await;
    assert!(!is_past(2) && is_past(3));
}
