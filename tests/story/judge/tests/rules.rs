//! Monitors with rules of their own.

use super::*;

#[test]
fn a_source_that_is_away_ends_nothing_and_delays_a_true_end() {
    for (monitor, due) in [(RECORDED, 281), (OFFSET, 305)] {
        let away = [(100, Fail(monitor)), (200, StopSource(monitor)), (250, StartSource(monitor))];
        assert_eq!(faults(&away, &[firing(110, monitor)]), []);
        for reason in [Recovered, Removed, Changed, Gone, Unmatched] {
            let inbox = thread(
                monitor,
                &[(110, 1, START), (255, 1, Status::Resolved(reason)), (260, 2, START)],
            );
            assert_eq!(faults(&away, &inbox), [EarlyEnd]);
        }
        let mended = [away[0], away[1], (220, Recover(monitor)), away[2]];
        let judged = |at| faults(&mended, &thread(monitor, &[(110, 1, START), (at, 1, END)]));
        assert_eq!(judged(due), []);
        assert_eq!(judged(due + 1), [NoEnd]);
    }
}

#[test]
fn a_recovery_is_neither_gone_nor_unmatched_nor_replaced() {
    let story = [(100, Fail(WANTED_DOWN)), (200, Recover(WANTED_DOWN))];
    for reason in ["gone", "unmatched", "replaced"] {
        let end = ended(205, WANTED_DOWN, EndReason::parse(reason).unwrap());
        assert_eq!(faults(&story, &[firing(105, WANTED_DOWN), end]), [WrongReason]);
    }
}

#[test]
fn an_edit_may_name_an_end_for_a_while_and_is_none_itself() {
    let judged = |recovery, end| {
        let story =
            [(100, Fail(RECORDED)), (150, EditRule(RECORDED)), (recovery, Recover(RECORDED))];
        faults(&story, &[firing(110, RECORDED), ended(end, RECORDED, Changed)])
    };
    assert_eq!(judged(200, 205), []);
    assert_eq!(judged(200, 155), [EarlyEnd]);
    assert_eq!(judged(500, 505), [WrongReason]);
}
