//! From the declared state to the prepared bytes.

use crate::{
    prepared::{File, PreparedPage},
    publisher::refresh_after,
    render::{self, words},
    select::{Inputs, Reading},
    view::{DAY_MS, Page, Uptime},
};
use serde_json::json;
use std::collections::HashMap;
use watchkeep_health::monitor::State::{self, Down, Maintenance, Paused, Unknown, Up};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, fixture, language::Language::En, monitor,
};

/// 2027-01-15T08:00:00Z
const NOW: UnixMs = UnixMs(1_800_000_000_000);

fn put_target(state: &mut DeclaredState, name: &str, project: &str) {
    fixture::put(state, Kind::Project, project, json!({}));
    let spec = json!({"job": "app", "project": project, "targets": [format!("{name}:1")]});
    fixture::put(state, Kind::Target, name, spec);
}

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    for name in ["a", "b", "c"] {
        put_target(&mut state, name, "shop");
    }
    let services = json!([{"name": "Web", "monitor": "a:1"}, {"name": "API", "monitor": "b:1"}]);
    let spec = json!({"title": "Acme", "project": "shop", "groups": [{"services": services}]});
    fixture::put(&mut state, Kind::StatusPage, "acme", spec);
    state
}

fn view(state: &DeclaredState, states: [State; 2]) -> Page {
    let all = monitor::all(state);
    let ids = all.iter().map(|it| it.id.clone()).collect::<Vec<_>>();
    let day = (jiff::civil::date(2027, 1, 14), Uptime { observed_ms: DAY_MS, down_ms: 1000 });
    let days = ids.iter().cloned().map(|id| (id, HashMap::from([day]))).collect();
    let reading = Reading {
        as_of: Some(NOW),
        states: ids.into_iter().zip(states).collect(),
        days,
        ..Reading::default()
    };
    let object = state.get(Kind::StatusPage, "acme").unwrap();
    Inputs::new(state, &reading, NOW).page(object, object.spec().unwrap())
}

#[test]
fn the_summary_names_the_worst_state() {
    for (states, expected) in [
        ([Up, Up], "All systems operational"),
        ([Unknown, Down], "API is down"),
        ([Down, Down], "2 services are down"),
        ([Up, Unknown], "The status of API is unknown"),
        ([Maintenance, Up], "Web is under maintenance"),
        ([Up, Paused], "Monitoring of API is paused"),
        ([Down, Paused], "Web is down"),
        ([Paused, Paused], "Monitoring is paused"),
    ] {
        assert_eq!(words::summary(En, &view(&site(), states)), expected);
    }
}

#[test]
fn nothing_is_green_five_minutes_after_the_last_round() {
    let state = site();
    let page = PreparedPage::new(view(&state, [Up, Up]), state.spec("acme").unwrap(), &state);
    for (file, green) in [
        (File::Html(En), "perational"),
        (File::Json, "\"up\""),
        (File::Badge(En, "Web".into()), "Operational"),
        (File::Icon, "#12733f"),
    ] {
        let is_green = |at| {
            String::from_utf8_lossy(&page.get(&file, UnixMs(at)).unwrap().plain).contains(green)
        };
        assert_eq!(
            [NOW.0 + 60_000, NOW.0 + 300_000, NOW.0 - 300_000].map(is_green),
            [true, false, false],
            "{file:?}"
        );
    }
}

#[test]
fn a_monitor_that_left_the_project_has_no_state_and_no_history() {
    let mut state = site();
    put_target(&mut state, "b", "bank");
    let page = view(&state, [Up, Down]);
    let shown: Vec<_> =
        page.services().map(|it| (it.state, it.uptime().basis_points(), it.days.len())).collect();
    assert_eq!(shown, [(Up, Some(9_999), 90), (Unknown, None, 90)]);
}

#[test]
fn only_the_times_of_maintenance_of_published_services_are_shown() {
    let mut state = site();
    fixture::put(&mut state, Kind::Settings, "default", json!({"time_zone": "Asia/Shanghai"}));
    for (monitor, day) in [("a:1", 14), ("a:1", 15), ("b:1", 16), ("c:1", 17)] {
        let spec = json!({"title": "private", "monitors": [monitor, "c:1"],
            "starts": format!("2027-01-{day}T07:00"), "duration": "2h"});
        fixture::put(&mut state, Kind::Maintenance, &format!("private-{day}"), spec);
    }
    let page = view(&state, [Maintenance, Up]);
    let names: Vec<_> = page.maintenance.iter().map(|(_, names)| names.concat()).collect();
    assert_eq!(names, ["Web", "API"]);
    let html = render::html(&page, En);
    for text in ["In progress", "Planned", "16 Jan 2027, 15:00 UTC+08:00"] {
        assert!(html.contains(text), "{text}");
    }
    assert!(!html.contains("private"));
}

#[test]
fn a_missing_prometheus_is_queried_again_soon_but_only_at_first() {
    assert_eq!([0, 1, 10, 11].map(|n_missed| refresh_after(n_missed).as_secs()), [10, 1, 1, 10]);
}

#[test]
fn an_incident_stays_above_the_services_until_it_is_resolved() {
    let mut page = view(&site(), [Down, Up]);
    for (status, stays) in [("info", true), ("monitoring", false), ("resolved", false)] {
        let notes = json!([{"at": NOW, "status": status, "text": "Newer note"},
            {"at": UnixMs(NOW.0 - 2 * DAY_MS), "status": "identified", "text": "Rolling back"}]);
        page.notes = serde_json::from_value(notes).unwrap();
        let html = render::html(&page, En);
        let (above, _) = html.split_once("<h2>Services</h2>").unwrap();
        assert!(above.contains("Newer note"), "{status}");
        assert_eq!(above.contains("Rolling back"), stays, "{status}");
    }
}

#[test]
fn a_page_says_how_old_its_state_is_and_has_no_script() {
    let state = site();
    let later = Page { now: UnixMs(NOW.0 + 120_000), ..view(&state, [Up, Up]) };
    let page = PreparedPage::new(later, state.spec("acme").unwrap(), &state);
    for at in [NOW.0 + 120_000, NOW.0 + DAY_MS].map(UnixMs) {
        let text =
            |file: &File| String::from_utf8_lossy(&page.get(file, at).unwrap().plain).into_owned();
        let html = text(&File::Html(En));
        assert!(html.contains("As of 15 Jan 2027, 08:00") && !html.contains("<script"), "{html}");
        let document: serde_json::Value = serde_json::from_str(&text(&File::Json)).unwrap();
        assert_eq!(document["as_of"], json!(NOW));
    }
}

#[test]
fn a_date_has_no_leading_zeros() {
    let date = jiff::civil::date(2026, 3, 4);
    assert_eq!(
        watchkeep_text::LANGUAGES.map(|it| words::date(it, date)),
        ["4 Mar 2026", "2026年3月4日"]
    );
}
