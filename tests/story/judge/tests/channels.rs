//! The order of a channel's messages, and its last one.

use super::*;
use Project::Shop;

#[test]
fn a_relapse_is_due_within_one_long_group_interval_and_an_end_at_once() {
    let story = [(100, Fail(SLOW)), (120, Recover(SLOW)), (140, Fail(SLOW))];
    let judged = |end, again| {
        faults(&story, &thread(SLOW, &[(110, 1, START), (end, 1, END), (again, 2, START)]))
    };
    assert_eq!(judged(130, 215), []);
    assert_eq!(judged(130, 216), [NotNotified]);
    assert_eq!(judged(131, 215), [NoEnd]);
}

#[test]
fn a_channel_that_works_again_gets_an_old_end_first_or_not_at_all() {
    let story = [
        (100, Fail(SITE)),
        (150, BreakChannel(Shop)),
        (160, Recover(SITE)),
        (200, Fail(SITE)),
        (250, MendChannel(Shop)),
    ];
    let judged = |later: &[_]| faults(&story, &thread(SITE, &[&[(110, 1, START)], later].concat()));
    assert_eq!(judged(&[(300, 1, END), (301, 2, START)]), []);
    assert_eq!(judged(&[(300, 2, START)]), []);
    assert_eq!(judged(&[(300, 1, END), (316, 2, START)]), [NotNotified]);
    assert_eq!(judged(&[(300, 2, START), (301, 1, END)]), [OutOfOrder, EarlyEnd, NotNotified]);
    assert_eq!(judged(&[]), [NoEnd, NotNotified]);
}

#[test]
fn a_start_that_is_delivered_after_its_end_is_resolved_only() {
    let story = [(90, BreakChannel(Shop)), OUTAGE[0], OUTAGE[1], (250, MendChannel(Shop))];
    assert_eq!(faults(&story, &[ended(260, SITE, Recovered)]), []);
    assert_eq!(faults(&story, &thread(SITE, &[(260, 1, START), (261, 1, END)])), [FalseAlarm]);
}

#[test]
fn a_channel_that_works_gets_the_end_of_every_episode() {
    let inbox = thread(SITE, &[(110, 1, START), (150, 2, START), (205, 2, END)]);
    assert_eq!(faults(&OUTAGE, &inbox), [Abandoned]);
}

#[test]
fn after_an_edit_the_old_channel_gets_the_end_and_the_new_one_both_messages() {
    for (edit, receiver) in [
        (SwapChannel(Shop), Receiver::SecondChannel(Shop)),
        (Reroute(Shop), Receiver::Deputy(Shop)),
    ] {
        let story = [OUTAGE[0], (150, edit), OUTAGE[1]];
        let new = |message| Message { receiver, ..message };
        let end = ended(205, SITE, Recovered);
        let inbox = [firing(110, SITE), new(firing(160, SITE)), new(end.clone()), end];
        assert_eq!(faults(&story, &inbox), []);
        assert_eq!(faults(&story, &inbox[..3]), [NoEnd]);
        assert_eq!(faults(&story, &[&inbox[..1], &inbox[2..]].concat()), [NotNotified]);
        assert_eq!(faults(&OUTAGE, &inbox), [WrongReceiver]);
    }
}
