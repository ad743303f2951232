//! The notifications in the inbox, by alert, to compare with what really happened.

use super::values::Episodes;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_demo::inbox::Message;
use watchkeep_model::UnixMs;

/// One notification about one alert.
#[derive(Debug)]
struct Notification {
    status: String,
    at: UnixMs,
    /// The episode, with its start and end, for failure messages.
    details: String,
}

#[derive(Debug, Default)]
pub struct Ledger {
    /// By alert name and `of` label, in order of arrival.
    notifications: BTreeMap<(String, String), Vec<Notification>>,
    /// Messages that were resent with the same id, because the sending node died before it saw the response.
    pub duplicates: usize,
}

impl Ledger {
    pub fn read(messages: &[Message]) -> Self {
        let mut ledger = Self::default();
        let mut seen = BTreeSet::new();
        for message in messages {
            if !seen.insert(&message.headers["webhook-id"]) {
                ledger.duplicates += 1;
                continue;
            }
            for alert in message.body["data"]["alerts"].as_array().unwrap() {
                let label = |name: &str| alert["labels"][name].as_str().unwrap_or("").to_owned();
                let notification = Notification {
                    status: alert["status"].as_str().unwrap().to_owned(),
                    at: message.at,
                    details: format!(
                        "{} of episode {}, {} to {}; by a node without quorum: {}",
                        message.body["data"]["about"],
                        alert["episode"],
                        alert["startsAt"],
                        alert["endsAt"],
                        message.body["data"]["local"],
                    ),
                };
                ledger
                    .notifications
                    .entry((label("alertname"), label("of")))
                    .or_default()
                    .push(notification);
            }
        }
        ledger
    }

    /// Checks that exactly the starts and ends of `episodes` were notified, in order, and nothing else.
    pub fn check(&self, episodes: &[Episodes]) -> Result<(), String> {
        let none = Episodes::new();
        let high = |n: usize| ("High".to_owned(), n.to_string());
        let alerts: BTreeSet<_> =
            self.notifications.keys().cloned().chain((0..episodes.len()).map(high)).collect();
        let wrong = alerts.iter().filter_map(|alert| {
            let value = alert.1.parse::<usize>().ok().filter(|_| alert.0 == "High");
            let changes = value.and_then(|n| episodes.get(n)).unwrap_or(&none);
            let notifications = self.notifications.get(alert).map_or(&[][..], Vec::as_slice);
            let statuses = ["firing", "resolved"].into_iter().cycle();
            let is_correct = notifications.len() == changes.len()
                && notifications.iter().zip(statuses).all(|(it, expected)| it.status == expected);
            (!is_correct).then(|| describe(alert, changes, notifications))
        });
        let wrong: Vec<_> = wrong.collect();
        if wrong.is_empty() { Ok(()) } else { Err(wrong.join("\n")) }
    }
}

fn describe(
    alert: &(String, String),
    changes: &[UnixMs],
    notifications: &[Notification],
) -> String {
    let clock = |at: UnixMs| format!("{:.1}", (at.0 % 3_600_000) as f64 / 1_000.0);
    let changes: Vec<_> = changes.iter().copied().map(clock).collect();
    let notifications = notifications
        .iter()
        .map(|it| format!("\n  {} {} ({})", clock(it.at), it.status, it.details));
    let (name, of) = alert;
    format!(
        "{name} {of} went up and down at {changes:?}, told:{}",
        notifications.collect::<String>()
    )
}
