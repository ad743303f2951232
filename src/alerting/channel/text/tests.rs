//! What fits into a message, and what is dropped first.

use super::*;
use crate::{
    links::LinkTarget::{self, Acknowledge, Graph, Page},
    testing::messages::{self, alert, linked, message, pushed},
    text_format::{bytes, json_bytes, utf16},
};
use proptest::prelude::*;

const BYTES: TextFormat = TextFormat { escape: plain, size: bytes };
const JSON: TextFormat = TextFormat { escape: plain, size: json_bytes };
const ROOM: Room = Room { all: 4_000, paragraph: 20, line: 5, link: 8, alerts: 3 };

#[test]
fn the_worst_alerts_come_first_and_resolved_ones_last() {
    let mut over = alert("Over", "critical");
    over.status = Status::Resolved;
    let odd = alert("Odd", "");
    let mut message = message(vec![over, alert("Info", "info"), odd, alert("Bad", "critical")]);
    message.data.truncated_alerts = 500;
    let content = layout(&message, Language::En, BYTES, ROOM, false);
    let names: Vec<&str> = content.alerts.iter().map(|alert| alert.name.as_str()).collect();
    assert_eq!(names, ["Bad", "Odd", "Info"]);
    let left_out = "500 alerts were left out by Alertmanager";
    assert_eq!(content.notes, ["1 more alert is not shown", left_out]);
    assert_eq!(content.severity(), Some(Severity::Critical));
    assert_eq!(
        content.title,
        "CRITICAL 503 alerts: Bad on db-1; Odd on db-1; Info on db-1 (1 resolved)"
    );
}

#[test]
fn an_alert_in_full_has_its_times_texts_and_labels() {
    let mut alert = alert("DiskFull", "critical");
    alert.annotations.insert("value".to_owned(), "95%".to_owned());
    alert.annotations.insert("threshold".to_owned(), "90%".to_owned());
    let message = message(vec![alert]);
    let content = layout(&message, Language::En, BYTES, ROOM, false);
    let entry = &content.alerts[0];
    assert_eq!(content.headline, "CRITICAL DiskFull on db-1: DiskFull is wrong");
    assert_eq!(entry.about, "since 2023-11-14 22:13:20 UTC");
    let expected = ["value 95%, threshold 90%", "labels: instance=db-1:9100"];
    assert_eq!(entry.texts, expected);
    let short = layout(&message, Language::En, BYTES, ROOM, true);
    assert_eq!(short.alerts[0].about, "db-1:9100, critical");
    assert_eq!(short.headline, "CRITICAL DiskFull on db-1");
    assert!(short.alerts[0].texts.is_empty());
}

#[test]
fn a_message_of_a_program_is_its_title_and_its_text() {
    let message = message(vec![pushed("Backup done", "db-1  12 GB\n\ndb-2  3 GB\n")]);
    let content = layout(&message, Language::En, BYTES, ROOM, false);
    assert_eq!((content.title.as_str(), content.headline.as_str()), ("Backup done", "Backup done"));
    let entry = &content.alerts[0];
    assert_eq!((entry.name.as_str(), entry.links[0].label.as_str()), ("", "Log"));
    assert_eq!(entry.about, "token/backup, 2023-11-14 22:13:20 UTC");
    assert_eq!(entry.texts, ["db-1  12 GB", "db-2  3 GB"]);
}

#[test]
fn a_receivers_template_goes_between_state_and_links() {
    let mut alert = linked(alert("DiskFull", "critical"));
    alert.extras.text = Some("db-1 is full\ncall Ann".to_owned());
    let content = layout(&message(vec![alert]), Language::En, BYTES, ROOM, false);
    let entry = &content.alerts[0];
    assert_eq!(entry.texts, ["db-1 is full", "call Ann"]);
    assert_eq!((content.headline.as_str(), entry.links.len()), ("CRITICAL DiskFull on db-1", 3));
}

#[test]
fn links_are_whole_and_the_last_to_go() {
    let mut alert = linked(alert("DiskFull", "critical"));
    alert.annotations.insert("description".to_owned(), "x".repeat(5_000));
    let message = message(vec![alert]);
    let links = |all, short| -> Vec<LinkTarget> {
        let content = layout(&message, Language::En, BYTES, Room { all, ..ROOM }, short);
        let links = content.alerts[0].links.iter();
        links.inspect(|link| assert!(!link.url.contains('…'))).map(|link| link.target).collect()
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
    let for_n_alerts = |n| {
        let message = message(vec![alert.clone(); n]);
        layout(&message, Language::En, BYTES, ROOM, false)
    };
    let targets = |links: &[Link]| links.iter().map(|link| link.target).collect::<Vec<_>>();
    let mut one = for_n_alerts(1);
    assert_eq!(targets(&one.take_buttons(1, |link| link.target != Acknowledge)), [Page]);
    assert_eq!(targets(&one.alerts[0].links), [Acknowledge, Graph]);
    let mut two = for_n_alerts(2);
    assert_eq!(two.first_link(), Some("https://wk.example/alerts"));
    assert_eq!(targets(&two.take_buttons(3, |_| true)), [LinkTarget::List]);
    assert_eq!(targets(&two.alerts[1].links), [Acknowledge, Page, Graph]);
}

#[test]
fn alerts_that_do_not_fit_are_counted_and_no_name_is_cut() {
    let pod = |n: usize| {
        let mut alert = alert("PodCrashing", "critical");
        alert.labels.insert("pod".to_owned(), format!("checkout-backend-7d9f8b6c5d-{n:02}"));
        alert
    };
    let room = Room { all: 600, alerts: 30, ..ROOM };
    let content = layout(&message((0..30).map(pod).collect()), Language::En, BYTES, room, false);
    let (heading, lines) = content.alerts.split_first().unwrap();
    assert_eq!(heading.about, "db-1:9100, critical: PodCrashing is wrong");
    assert!(lines.len() > 8, "{lines:?}");
    for (n, line) in lines.iter().enumerate() {
        assert_eq!(line.about, format!("pod=checkout-backend-7d9f8b6c5d-{n:02}"));
    }
    assert_eq!(content.notes, [format!("{} more alerts are not shown", 30 - lines.len())]);
}

proptest! {
    #[test]
    fn any_alerts_fit_and_each_is_named(
        names in prop::collection::vec(messages::any_text(), 1..30),
        text in messages::any_text(),
    ) {
        let alerts = names.iter().enumerate().map(|(n, name)| {
            let mut alert = linked(alert(&format!("{name}{n}"), "critical"));
            alert.annotations.insert("description".to_owned(), text.repeat(20));
            alert.labels.insert("note".to_owned(), text.clone());
            alert
        });
        let message = message(alerts.collect());
        let room = Room { all: 2_000, paragraph: 30, line: 5, link: 8, alerts: 30 };
        for text_format in [BYTES, JSON, TextFormat { escape: plain, size: utf16 }] {
            let content = layout(&message, Language::Zh, text_format, room, false);
            prop_assert_eq!(content.alerts.len(), names.len());
            let texts = content.alerts.iter().flat_map(|entry| {
                entry.texts.iter().chain([&entry.name, &entry.about])
            });
            let links = content.alerts.iter().flat_map(|entry| &entry.links).chain(&content.links);
            let links = links.flat_map(|link| [&link.label, &link.url]);
            let all: usize = texts.chain(links).map(|text| text_format.size_of(text)).sum();
            prop_assert!(all + text_format.size_of(&content.headline) <= room.all);
            let is_in_headline = names.len() == 1 && content.headline.starts_with("严重 x");
            prop_assert!(is_in_headline || content.alerts.iter().all(|entry| !entry.name.is_empty()));
        }
    }
}
