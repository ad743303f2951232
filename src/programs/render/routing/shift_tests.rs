use super::*;
use crate::fixture;
use serde_json::{Value, json};

/// Everybody's alerts go to whoever is on call, but those of `till` to its team.
fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    for (kind, name, spec) in [
        (Kind::Channel, "chat", json!({"type": "webhook", "url": "https://h/x"})),
        (Kind::Channel, "mail", json!({"type": "webhook", "title": "Mail", "url": "https://h/y"})),
        (Kind::Receiver, "on-call", json!({"title": "On call", "channels": ["chat"]})),
        (Kind::Receiver, "retail", json!({"title": "Team Retail", "channels": ["mail"]})),
        (Kind::Settings, "default", json!({"alertmanager": {"default_receiver": "on-call"}})),
        (Kind::Team, "retail", json!({"receiver": "retail"})),
        (Kind::TimeInterval, "office", json!({"time_intervals": [{}]})),
        (Kind::Project, "payments", json!({"environment": "production"})),
        (Kind::Project, "till", json!({"team": "retail"})),
    ] {
        fixture::put(&mut state, kind, name, spec);
    }
    state
}

/// `payments critical [alertname="A"]: On call → Team Retail`
fn words(shift: &Shift) -> String {
    let side = |side: &[Notified]| {
        let one = |it: &Notified| {
            let hours = it.within.iter().map(|name| format!(" in {name}"));
            let hours = hours.chain(it.except.iter().map(|name| format!(" not in {name}")));
            let steps = it.steps.iter().map(|(after, title)| format!(", {after}: {title}"));
            it.title.clone() + &hours.chain(steps).collect::<String>()
        };
        if side.is_empty() {
            "nobody".into()
        } else {
            side.iter().map(one).collect::<Vec<_>>().join(", ")
        }
    };
    let matchers = match &*shift.matchers {
        [] => String::new(),
        matchers => format!(" [{}]", matchers.join(",")),
    };
    let projects = shift.projects.join("+");
    let severities = shift.severities.join("+");
    format!("{projects} {severities}{matchers}: {} → {}", side(&shift.before), side(&shift.after))
}

#[track_caller]
fn assert_shifts(changed: &[(Kind, &str, Value)], expected: &[&str]) {
    let before = site();
    let mut after = before.clone();
    for (kind, name, spec) in changed {
        fixture::put(&mut after, *kind, name, spec.clone());
    }
    let found: Vec<String> = shifts(&before, &after).unwrap().iter().map(words).collect();
    assert_eq!(found, expected);
}

#[test]
fn a_new_policy_shows_the_old_and_new_receivers() {
    let policy = json!({"projects": ["payments"], "receiver": "on-call",
            "lines": [{"severities": ["critical"], "receiver": "retail"}]});
    assert_shifts(
        &[(Kind::Policy, "payments", policy)],
        &["payments critical: On call → Team Retail"],
    );
    let hours = json!({"projects": ["payments", "till"], "receiver": "retail",
            "active_time_intervals": ["office"]});
    assert_shifts(
        &[(Kind::Policy, "hours", hours)],
        &[
            "payments critical+warning+info: On call → Team Retail in office",
            "till critical+warning+info: Team Retail → Team Retail in office",
        ],
    );
}

#[test]
fn escalation_steps_are_compared_too() {
    let steps = json!([{"after": "10m", "receiver": "retail"}]);
    let policy = json!({"projects": ["payments"], "receiver": "on-call",
            "lines": [{"severities": ["critical"], "receiver": "on-call", "steps": steps}]});
    assert_shifts(
        &[(Kind::Policy, "payments", policy)],
        &["payments critical: On call → On call, 10m: Team Retail"],
    );
}

#[test]
fn a_policy_that_never_gets_an_alert_changes_nothing() {
    let all = json!({"receiver": "on-call", "order": 1});
    let late = json!({"projects": ["payments"], "receiver": "retail", "order": 2});
    let before = {
        let mut state = site();
        fixture::put(&mut state, Kind::Route, "all", all);
        state
    };
    let mut after = before.clone();
    fixture::put(&mut after, Kind::Policy, "late", late);
    assert_eq!(shifts(&before, &after).unwrap(), []);
    assert_eq!(shifts(&before, &before.clone()).unwrap(), []);
}

#[test]
fn a_shift_names_the_further_matchers_of_its_route() {
    let route = |matchers: &[&str]| json!({"receiver": "retail", "matchers": matchers});
    assert_shifts(
        &[(Kind::Route, "disks", route(&["alertname=\"DiskFull\"", "environment=\"production\""]))],
        &["payments critical+warning+info [alertname=\"DiskFull\"]: On call → Team Retail"],
    );
    assert_shifts(
        &[(Kind::Route, "databases", route(&["instance=~\"db-.*\"", "severity=\"page\""]))],
        &["+payments page [instance=~\"db-.*\"]: On call → Team Retail"],
    );
}

#[test]
fn other_channels_and_other_teams_count_too() {
    let both = json!({"title": "On call", "channels": ["chat", "mail"]});
    let before = site();
    let mut after = before.clone();
    fixture::put(&mut after, Kind::Receiver, "on-call", both);
    let found = shifts(&before, &after).unwrap();
    assert_eq!(found.len(), 1);
    assert_eq!(found[0].projects, ["", "payments"]);
    assert_eq!(found[0].before[0].channels, ["chat"]);
    assert_eq!(found[0].after[0].channels, ["chat", "Mail"]);
    assert_shifts(
        &[(Kind::Project, "payments", json!({"team": "retail"}))],
        &["payments critical+warning+info: On call → Team Retail"],
    );
    assert_shifts(
        &[(Kind::Settings, "default", json!({}))],
        &["+payments critical+warning+info: On call → nobody"],
    );
}
