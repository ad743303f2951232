//! Shifts against the calendar.

use super::*;
use proptest::prelude::*;
use serde_json::{Value, json};

fn rotation(more: &Value) -> Result<Rotation, Vec<(String, String)>> {
    let mut whole =
        json!({"contacts": ["ann", "bo", "cho"], "starts": "2026-01-05", "zone": "Europe/Berlin"});
    whole.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    read(&serde_json::from_value(whole).unwrap())
}

fn at(text: &str) -> UnixMs {
    UnixMs::parse(text).unwrap()
}

#[track_caller]
fn on_call(more: &Value, expected: &[(&str, &str)]) {
    let rotation = rotation(more).unwrap();
    for (instant, contact) in expected {
        assert_eq!(rotation.shift_at(at(instant)).contact, *contact, "{instant}");
    }
}

/// Berlin is UTC+1, from 29 March to 25 October 2026 UTC+2.
#[test]
fn shifts_change_exactly_at_the_handover() {
    let weeks = [
        ("2026-01-05T07:59:59.999Z", "cho"),
        ("2026-01-05T08:00:00Z", "ann"),
        ("2026-01-12T07:59:59.999Z", "ann"),
        ("2026-01-12T08:00:00Z", "bo"),
        ("2026-01-26T08:00:00Z", "ann"),
        // Monday after the clocks went forward, and after they went back.
        ("2026-03-30T06:59:59.999Z", "cho"),
        ("2026-03-30T07:00:00Z", "ann"),
        ("2026-10-26T07:59:59.999Z", "cho"),
        ("2026-10-26T08:00:00Z", "ann"),
        // Long before it starts turns go on alike.
        ("2025-12-29T07:59:59Z", "bo"),
        ("2025-12-29T08:00:00Z", "cho"),
    ];
    on_call(&json!({}), &weeks);
}

#[test]
fn a_handover_that_clocks_skip_or_show_twice_is_one() {
    let nights = [
        // There is no 02:30 on 29 March: it is handed over at 03:30, 01:30Z.
        ("2026-03-29T01:29:59Z", "cho"),
        ("2026-03-29T01:30:00Z", "ann"),
        ("2026-03-30T00:29:59Z", "ann"),
        ("2026-03-30T00:30:00Z", "bo"),
        // 02:30 comes twice on 25 October: at 00:30Z and 01:30Z.
        ("2026-10-25T00:29:59Z", "cho"),
        ("2026-10-25T00:30:00Z", "ann"),
        ("2026-10-25T01:30:00Z", "ann"),
        ("2026-10-26T01:30:00Z", "bo"),
    ];
    let daily = json!({"every": "day", "handover": "02:30", "starts": "2026-03-29"});
    on_call(&daily, &nights);
}

#[test]
fn a_leap_day_is_a_day_like_others() {
    let daily = json!({"every": "day", "starts": "2028-02-28", "zone": ""});
    let days = [
        ("2028-02-28T09:00:00Z", "ann"),
        ("2028-02-29T09:00:00Z", "bo"),
        ("2028-03-01T09:00:00Z", "cho"),
        ("2028-03-02T09:00:00Z", "ann"),
    ];
    on_call(&daily, &days);
}

#[test]
fn a_day_is_taken_over_and_who_is_away_is_passed_over() {
    let more = json!({
        "swaps": [
            {"contact": "cho", "from": "2026-01-06", "to": "2026-01-08"},
            {"contact": "dee", "from": "2026-01-07"},
        ],
        "away": [{"contact": "bo", "from": "2026-01-12", "to": "2026-01-13"}, {"contact": "cho", "from": "2026-01-08"}],
    });
    let days = [
        ("2026-01-06T07:59:59Z", "ann"),
        ("2026-01-06T08:00:00Z", "cho"),
        // A swap may name a contact from outside the rotation. The last swap wins.
        ("2026-01-07T08:00:00Z", "dee"),
        // The contact who took the shift is away.
        ("2026-01-08T08:00:00Z", "ann"),
        ("2026-01-12T08:00:00Z", "cho"),
        ("2026-01-14T08:00:00Z", "bo"),
    ];
    on_call(&more, &days);
    let rotation = rotation(&more).unwrap();
    let shown: Vec<String> = rotation
        .days(wall_clock::date("2026-01-05").unwrap(), 4)
        .map(|day| format!("{} {} for {}", day.date, day.contact, day.regular))
        .collect();
    assert_eq!(
        shown,
        [
            "2026-01-05 ann for ann",
            "2026-01-06 cho for ann",
            "2026-01-07 dee for ann",
            "2026-01-08 ann for ann",
        ]
    );
    let shift = rotation.shift_at(at("2026-01-13T12:00:00Z"));
    assert_eq!(shift, OnCallShift { contact: "cho", until: Some(at("2026-01-14T08:00:00Z")) });
}

#[test]
fn a_week_in_which_all_are_away_has_somebody() {
    let days =
        |contact: &str| json!({"contact": contact, "from": "2026-01-12", "to": "2026-01-18"});
    let all = json!({"away": [days("ann"), days("bo"), days("cho")]});
    on_call(&all, &[("2026-01-15T12:00:00Z", "bo")]);
    let rotation = rotation(&all).unwrap();
    let order = rotation.order(at("2026-01-15T12:00:00Z"));
    assert!(order.iter().all(|candidate| candidate.is_away) && order.len() == 3, "{order:?}");
    let gap = Window { start: at("2026-01-12T08:00:00Z"), end: at("2026-01-19T08:00:00Z") };
    assert_eq!(rotation.gaps(at("2026-01-01T00:00:00Z"), at("2026-02-01T00:00:00Z")), [gap]);
}

/// The first letter of who is on call on each of `count` days from 5 January, a Monday.
fn initials(more: &Value, count: usize) -> String {
    let rotation = rotation(more).unwrap();
    let days = rotation.days(wall_clock::date("2026-01-05").unwrap(), count);
    days.map(|day| day.contact.chars().next().unwrap_or('-')).collect()
}

#[test]
fn shifts_last_any_number_of_days_or_weeks_and_skip_days_that_are_not_staffed() {
    let weekdays = json!(["monday", "tuesday", "wednesday", "thursday", "friday"]);
    assert_eq!(initials(&json!({"every": "day", "length": 3}), 10), "aaabbbccca");
    assert_eq!(initials(&json!({"length": 2}), 16), "aaaaaaaaaaaaaabb");
    assert_eq!(initials(&json!({"weekdays": weekdays}), 9), "aaaaa--bb");
    assert_eq!(initials(&json!({"every": "day", "weekdays": weekdays}), 9), "abcab--ca");
    let later = json!({"every": "day", "weekdays": weekdays, "starts": "2026-01-13"});
    assert_eq!(initials(&later, 9), "abcab--ca");
}

#[test]
fn a_swap_by_the_hour_may_cross_midnight_and_fill_a_gap() {
    let more = json!({"zone": "UTC", "weekdays": ["monday", "tuesday", "wednesday", "thursday", "friday"],
        "swaps": [
            {"contact": "bo", "from": "2026-01-06", "from_time": "18:00", "to_time": "02:00"},
            {"contact": "cho", "from": "2026-01-10", "to_time": "17:00"}]});
    let rotation = rotation(&more).unwrap();
    let january = |time: &str| at(&format!("2026-01-{time}:00:00Z"));
    let window = |start, end| Window { start: january(start), end: january(end) };
    let shifts = [
        ("ann", window("06T09", "06T18")),
        ("bo", window("06T18", "07T02")),
        ("ann", window("07T02", "07T09")),
    ];
    assert_eq!(rotation.shifts(january("06T09"), january("07T09")), shifts);
    assert_eq!(rotation.shift_at(january("06T12")).until, Some(january("06T18")));
    assert_eq!(rotation.gaps(january("05T09"), january("13T09")), [window("10T17", "12T09")]);
    assert!(rotation.order(january("11T12")).is_empty());
}

#[test]
fn one_person_is_on_call_without_an_end() {
    let alone = rotation(&json!({"contacts": ["ann"]})).unwrap();
    assert_eq!(
        alone.shift_at(at("2026-01-15T12:00:00Z")),
        OnCallShift { contact: "ann", until: None }
    );
}

#[test]
fn a_day_that_a_zone_never_had_is_nobodys() {
    // Samoa went from 29 to 31 December 2011.
    let samoa = json!({"every": "day", "starts": "2011-12-29", "zone": "Pacific/Apia"});
    let rotation = rotation(&samoa).unwrap();
    let dates = rotation.days(wall_clock::date("2011-12-29").unwrap(), 3);
    assert_eq!(dates.map(|day| day.date.day()).collect::<Vec<_>>(), [29, 31]);
}

#[test]
fn all_errors_are_reported_with_their_paths() {
    let errors = rotation(&json!({
        "contacts": [], "starts": "5 January", "handover": "9", "zone": "Mars",
        "swaps": [{"contact": "ann", "from": "2026-01-15", "to": "2026-01-14"}],
        "away": [{"contact": "ann", "from": "2026-02-30"}],
    }));
    let paths: Vec<String> = errors.unwrap_err().into_iter().map(|(path, _)| path).collect();
    assert_eq!(paths, ["contacts", "starts", "handover", "zone", "swaps/0/to", "away/0/from"]);
    let backwards =
        json!({"contact": "ann", "from": "2026-01-15", "to": "2026-01-15", "to_time": "08:00"});
    let errors = rotation(&json!({"length": 0, "swaps": [backwards]})).unwrap_err();
    assert_eq!([errors[0].0.as_str(), errors[1].0.as_str()], ["length", "swaps/0/to_time"]);
}

fn any_days() -> impl Strategy<Value = Value> {
    let one = (0..4_usize, 1..29_u32, 0..20_u32).prop_map(|(who, from, length)| {
        let contact = ["ann", "bo", "cho", "dee"][who];
        let to = (from + length).min(31);
        json!({"contact": contact, "from": format!("2026-03-{from:02}"), "to": format!("2026-03-{to:02}")})
    });
    proptest::collection::vec(one, 0..6).prop_map(Value::from)
}

proptest! {
    /// Around a change of clocks, the list of days and the lookup by instant agree on who is on call.
    #[test]
    fn exactly_one_contact_is_on_call_at_any_time(
        contacts in 1..4_usize,
        daily in any::<bool>(),
        minute in 0..1_440_u32,
        swaps in any_days(),
        away in any_days(),
        offset in 0..(30 * 86_400_000_u64),
    ) {
        let more = json!({
            "contacts": &["ann", "bo", "cho"][..contacts],
            "every": if daily { "day" } else { "week" },
            "handover": format!("{:02}:{:02}", minute / 60, minute % 60),
            "swaps": swaps, "away": away,
        });
        let rotation = rotation(&more).unwrap();
        let days: Vec<Day<'_>> = rotation.days(wall_clock::date("2026-02-27").unwrap(), 40).collect();
        prop_assert!(days.windows(2).all(|two| two[0].until == two[1].from), "no gap, no overlap");
        let now = UnixMs(at("2026-03-01T00:00:00Z").0 + offset);
        let holding: Vec<&Day<'_>> =
            days.iter().filter(|day| day.from <= now && now < day.until).collect();
        prop_assert_eq!(holding.len(), 1);
        let order = rotation.order(now);
        prop_assert_eq!(order[0].contact, holding[0].contact);
        let shift = rotation.shift_at(now);
        prop_assert_eq!(shift.contact, holding[0].contact);
        if let Some(until) = shift.until {
            prop_assert!(until >= holding[0].until);
            prop_assert_ne!(rotation.shift_at(until).contact, shift.contact);
        }
        let mut names: Vec<&str> = order.iter().map(|candidate| candidate.contact).collect();
        names.sort_unstable();
        names.dedup();
        prop_assert_eq!(names.len(), order.len(), "each once");
    }
}
