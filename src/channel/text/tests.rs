//! What fits, and what goes first where little does.

use super::*;
use crate::{
    links::LinkTarget::{self, Acknowledge, Graph, Page},
    script::{bytes, json_bytes, utf16},
    testing::messages::{self, alert, linked, message, pushed},
};
use proptest::prelude::*;

const BYTES: Script = Script { put: plain, size: bytes };
const JSON: Script = Script { put: plain, size: json_bytes };
const ROOM: Room = Room { all: 4_000, apart: 20, line: 5, link: 8, alerts: 3 };

#[test]
fn the_worst_come_first_and_what_is_over_last() {
    let mut over = alert("Over", "critical");
    over.status = Status::Resolved;
    let odd = alert("Odd", "");
    let mut message = message(vec![over, alert("Info", "info"), odd, alert("Bad", "critical")]);
    message.data.truncated_alerts = 500;
    let said = say(&message, Language::En, BYTES, ROOM, false);
    let names: Vec<&str> = said.alerts.iter().map(|alert| alert.name.as_str()).collect();
    assert_eq!(names, ["Bad", "Odd", "Info"]);
    let left_out = "500 alerts were left out by Alertmanager";
    assert_eq!(said.notes, ["1 more alert is not shown", left_out]);
    assert_eq!(said.severity(), Some(Severity::Critical));
    assert_eq!(
        said.title,
        "CRITICAL 503 alerts: Bad on db-1; Odd on db-1; Info on db-1 (1 resolved)"
    );
}

#[test]
fn an_alert_in_full_has_its_times_texts_and_labels() {
    let mut alert = alert("DiskFull", "critical");
    alert.annotations.insert("value".to_owned(), "95%".to_owned());
    alert.annotations.insert("threshold".to_owned(), "90%".to_owned());
    let message = message(vec![alert]);
    let said = say(&message, Language::En, BYTES, ROOM, false);
    let told = &said.alerts[0];
    assert_eq!(said.headline, "CRITICAL DiskFull on db-1: DiskFull is wrong");
    assert_eq!(told.about, "since 2023-11-14 22:13:20 UTC");
    let wanted = ["value 95%, threshold 90%", "labels: instance=db-1:9100"];
    assert_eq!(told.texts, wanted);
    let short = say(&message, Language::En, BYTES, ROOM, true);
    assert_eq!(short.alerts[0].about, "db-1:9100, critical");
    assert_eq!(short.headline, "CRITICAL DiskFull on db-1");
    assert!(short.alerts[0].texts.is_empty());
}

#[test]
fn a_message_of_a_program_is_its_title_and_its_text() {
    let message = message(vec![pushed("Backup done", "db-1  12 GB\n\ndb-2  3 GB\n")]);
    let said = say(&message, Language::En, BYTES, ROOM, false);
    assert_eq!((said.title.as_str(), said.headline.as_str()), ("Backup done", "Backup done"));
    let told = &said.alerts[0];
    assert_eq!((told.name.as_str(), told.links[0].label.as_str()), ("", "Log"));
    assert_eq!(told.about, "token/backup, 2023-11-14 22:13:20 UTC");
    assert_eq!(told.texts, ["db-1  12 GB", "db-2  3 GB"]);
}

#[test]
fn a_receivers_own_text_stands_between_state_and_links() {
    let mut alert = linked(alert("DiskFull", "critical"));
    alert.ours.text = Some("db-1 is full\ncall Ann".to_owned());
    let said = say(&message(vec![alert]), Language::En, BYTES, ROOM, false);
    let told = &said.alerts[0];
    assert_eq!(told.texts, ["db-1 is full", "call Ann"]);
    assert_eq!((said.headline.as_str(), told.links.len()), ("CRITICAL DiskFull on db-1", 3));
}

#[test]
fn links_are_whole_and_the_last_to_go() {
    let mut alert = linked(alert("DiskFull", "critical"));
    alert.annotations.insert("description".to_owned(), "x".repeat(5_000));
    let message = message(vec![alert]);
    let links = |all, short| -> Vec<LinkTarget> {
        let said = say(&message, Language::En, BYTES, Room { all, ..ROOM }, short);
        let links = said.alerts[0].links.iter();
        links.inspect(|link| assert!(!link.url.contains('…'))).map(|link| link.leads).collect()
    };
    assert_eq!(links(4_000, false), [Acknowledge, Page, Graph]);
    assert_eq!(links(400, false), [Acknowledge, Page, Graph]);
    assert_eq!(links(320, false), [Acknowledge, Page]);
    assert_eq!(links(250, false), [Acknowledge]);
    assert_eq!(links(4_000, true), [Acknowledge]);
    assert!(links(150, false).is_empty());
}

#[test]
fn buttons_are_those_of_the_one_alert_or_lead_to_all_of_them() {
    let alert = linked(alert("DiskFull", "critical"));
    let said = |n| {
        let message = message(vec![alert.clone(); n]);
        say(&message, Language::En, BYTES, ROOM, false)
    };
    let leads = |links: &[Link]| links.iter().map(|link| link.leads).collect::<Vec<_>>();
    let mut one = said(1);
    assert_eq!(leads(&one.take_buttons(1, |link| link.leads != Acknowledge)), [Page]);
    assert_eq!(leads(&one.alerts[0].links), [Acknowledge, Graph]);
    let mut two = said(2);
    assert_eq!(two.first_link(), Some("https://wk.example/alerts"));
    assert_eq!(leads(&two.take_buttons(3, |_| true)), [LinkTarget::List]);
    assert_eq!(leads(&two.alerts[1].links), [Acknowledge, Page, Graph]);
}

proptest! {
    #[test]
    fn whatever_alerts_say_it_has_room_and_each_is_named(
        names in prop::collection::vec(messages::any_text(), 1..30),
        text in messages::any_text(),
    ) {
        let alerts = names.iter().map(|name| {
            let mut alert = linked(alert(name, "critical"));
            alert.annotations.insert("description".to_owned(), text.repeat(20));
            alert.labels.insert("note".to_owned(), text.clone());
            alert
        });
        let message = message(alerts.collect());
        let room = Room { all: 2_000, apart: 30, line: 5, link: 8, alerts: 30 };
        for script in [BYTES, JSON, Script { put: plain, size: utf16 }] {
            let said = say(&message, Language::Zh, script, room, false);
            prop_assert_eq!(said.alerts.len(), names.len());
            let texts = said.alerts.iter().flat_map(|told| {
                told.texts.iter().chain([&told.name, &told.about])
            });
            let links = said.alerts.iter().flat_map(|told| &told.links).chain(&said.links);
            let links = links.flat_map(|link| [&link.label, &link.url]);
            let all: usize = texts.chain(links).map(|text| script.size_of(text)).sum();
            prop_assert!(all + script.size_of(&said.headline) <= room.all);
            let is_in_headline = names.len() == 1 && said.headline.starts_with("严重 x");
            prop_assert!(is_in_headline || said.alerts.iter().all(|told| !told.name.is_empty()));
        }
    }
}
