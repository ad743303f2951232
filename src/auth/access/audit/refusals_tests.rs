use super::*;

fn refused(actor: &str, at: u64) -> Note {
    let note = Note::done(UnixMs(at), actor, Verb::SignIn);
    Note { outcome: Ending::Refused, code: Some("WK-2021".into()), ..note }
}

#[test]
fn identical_refusals_within_a_minute_make_two_records_that_count_them_all() {
    let mut pending = Pending::default();
    (0..1000).for_each(|n| pending.add(refused("ann", 1_000_000 + n), "r"));
    let first = pending.take(UnixMs(1_001_000), false);
    assert_eq!((first.len(), first[0].count), (1, 1));
    assert!(pending.take(UnixMs(1_059_999), false).is_empty());
    let rest = pending.take(UnixMs(1_060_000), false);
    assert_eq!((rest.len(), rest[0].count), (1, 999));
    assert_eq!((rest[0].at, rest[0].last), (UnixMs(1_000_001), Some(UnixMs(1_000_999))));
    assert!(pending.windows.is_empty());
}

#[test]
fn distinct_refusals_make_a_bounded_number_of_records_that_count_them_all() {
    let mut pending = Pending::default();
    (0..1000).for_each(|n| pending.add(refused(&format!("u{n}"), 1_000_000), "r"));
    let records = pending.take(UnixMs(2_000_000), false);
    assert_eq!(records.len(), BURST as usize + 1);
    assert_eq!(records.iter().map(|note| note.count).sum::<u32>(), 1000);
    // The budget for separate records refills slowly.
    (0..1000).for_each(|n| pending.add(refused(&format!("v{n}"), 1_000_000 + 30_000), "r"));
    assert_eq!(pending.ready.len(), 3);
}

#[test]
fn records_that_could_not_be_written_come_first_the_next_time() {
    let mut pending = Pending::default();
    pending.add(refused("ann", 1), "r");
    let notes = pending.take(UnixMs(2), true);
    pending.add(refused("bob", 3), "r");
    pending.put_back(notes);
    let actors: Vec<String> =
        pending.take(UnixMs(4), true).into_iter().map(|note| note.actor).collect();
    assert_eq!(actors, ["ann", "bob"]);
}

#[test]
fn wrong_credentials_are_counted_but_missing_permissions_are_not() {
    let refusals = Refusals::default();
    for code in ["WK-2020", "WK-2021", "WK-2022", "WK-3030"] {
        refusals.add(refused("ann", 1), code, "r");
    }
    assert_eq!(refusals.auth_failures().load(Ordering::Relaxed), 3);
}
