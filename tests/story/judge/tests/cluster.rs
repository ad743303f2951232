//! A node without quorum, and a restore.

use super::*;

#[test]
fn a_node_without_quorum_notifies_and_each_of_its_episodes_ends() {
    let story = [
        (100, Fail(SITE)),
        (150, LoseQuorum),
        (160, Recover(SITE)),
        (200, Fail(SITE)),
        (250, RegainQuorum),
        (400, Recover(SITE)),
    ];
    let first = [(110, 1, START), (175, 1, END)];
    let judged = |later: &[_]| faults(&story, &thread(SITE, &[&first, later].concat()));
    assert_eq!(judged(&[(225, 2, START), (405, 2, END)]), []);
    assert_eq!(judged(&[(225, 2, START), (255, 1, END), (405, 2, END)]), []);
    assert_eq!(judged(&[(255, 2, START), (405, 2, END)]), [NotNotified]);
    assert_eq!(judged(&[(225, 2, START), (405, 1, END)]), [OutOfOrder, Abandoned]);
}

#[test]
fn an_end_for_lack_of_data_is_corrected_after_the_hand_over() {
    let story = [
        (100, Fail(CHECK)),
        (150, LoseQuorum),
        (160, StopAgent(0)),
        (240, StartAgent(0)),
        (250, RegainQuorum),
    ];
    let inbox = thread(CHECK, &[(110, 1, START), (175, 1, END), (260, 2, START)]);
    assert_eq!(faults(&story, &inbox), []);
    assert_eq!(faults(&story, &inbox[..2]), [FalseLastMessage]);
}

fn with_restore(events: &[(Ms, Action)], inbox: &[(Ms, u64, Status)]) -> Vec<Fault> {
    let mut story = [events, &[(150, BackUp), (300, StopCluster), (310, RestoreBackup)]].concat();
    story.sort_by_key(|(at, _)| *at);
    faults(&story, &thread(SITE, inbox))
}

#[test]
fn what_fires_after_a_restore_is_new_and_unacknowledged() {
    let story = [(100, Fail(SITE)), (120, Acknowledge(SITE))];
    let inbox = [(110, 1, START), (320, 1, Status::Resolved(Replaced)), (355, 2, START)];
    assert_eq!(with_restore(&story, &inbox), []);
    assert_eq!(with_restore(&story, &inbox[..2]), [NotNotified]);
    assert_eq!(with_restore(&story, &inbox[..1]), [NotNotified]);
}

#[test]
fn a_restore_owes_only_the_ends_of_its_backup_and_counts_from_there() {
    let recovery = (305, Recover(SITE));
    assert_eq!(with_restore(&[OUTAGE[0], recovery], &[(110, 1, START)]), [NoEnd]);
    let story = [OUTAGE[0], OUTAGE[1], (250, Fail(SITE)), recovery];
    let inbox = [(110, 1, START), (205, 1, END), (260, 2, START), (330, 1, END)];
    assert_eq!(with_restore(&story, &inbox), []);
    assert_eq!(with_restore(&story, &inbox[..3]), []);
}
