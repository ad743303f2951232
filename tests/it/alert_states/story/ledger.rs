//! What people were told, read from the inbox.

use super::values::Episodes;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_demo::inbox::Message;
use watchkeep_model::UnixMs;

/// One thing said of an alert.
#[derive(Debug)]
struct Told {
    status: String,
    at: UnixMs,
    /// When the alert says it began and ended.
    span: String,
}

#[derive(Debug, Default)]
pub struct Ledger {
    /// By alert: what was said of it, in order.
    told: BTreeMap<(String, String), Vec<Told>>,
    /// Messages that came again under their id: of a node that died before it knew the answer.
    pub doubled: usize,
}

impl Ledger {
    pub fn read(messages: &[Message]) -> Self {
        let (mut ledger, mut seen) = (Self::default(), BTreeSet::new());
        for message in messages {
            if !seen.insert(&message.headers["webhook-id"]) {
                ledger.doubled += 1;
                continue;
            }
            for alert in message.body["data"]["alerts"].as_array().unwrap() {
                let label = |name: &str| alert["labels"][name].as_str().unwrap_or("").to_owned();
                let told = Told {
                    status: alert["status"].as_str().unwrap().to_owned(),
                    at: message.at,
                    span: format!(
                        "{} of episode {}, {} to {}; by a node without quorum: {}",
                        message.body["data"]["about"],
                        alert["episode"],
                        alert["startsAt"],
                        alert["endsAt"],
                        message.body["data"]["local"],
                    ),
                };
                ledger.told.entry((label("alertname"), label("of"))).or_default().push(told);
            }
        }
        ledger
    }

    /// Whether exactly the beginnings and ends of `episodes` were told, in turn, and nothing else.
    pub fn complete(&self, episodes: &[Episodes]) -> Result<(), String> {
        let none = Episodes::new();
        let high = |n: usize| ("High".to_owned(), n.to_string());
        let alerts: BTreeSet<_> =
            self.told.keys().cloned().chain((0..episodes.len()).map(high)).collect();
        let wrong = alerts.iter().filter_map(|alert| {
            let value = alert.1.parse::<usize>().ok().filter(|_| alert.0 == "High");
            let moments = value.and_then(|n| episodes.get(n)).unwrap_or(&none);
            let told = self.told.get(alert).map_or(&[][..], Vec::as_slice);
            let turns = ["firing", "resolved"].into_iter().cycle();
            let right = told.len() == moments.len()
                && told.iter().zip(turns).all(|(told, turn)| told.status == turn);
            (!right).then(|| line(alert, moments, told))
        });
        let wrong: Vec<_> = wrong.collect();
        if wrong.is_empty() { Ok(()) } else { Err(wrong.join("\n")) }
    }
}

fn line(alert: &(String, String), moments: &[UnixMs], told: &[Told]) -> String {
    let clock = |at: UnixMs| format!("{:.1}", (at.0 % 3_600_000) as f64 / 1_000.0);
    let moments: Vec<_> = moments.iter().copied().map(clock).collect();
    let told = told.iter().map(|it| format!("\n  {} {} ({})", clock(it.at), it.status, it.span));
    let (name, of) = alert;
    format!("{name} {of} went up and down at {moments:?}, told:{}", told.collect::<String>())
}
