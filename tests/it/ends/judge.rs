//! Follows the alert history, and compares it with the table.

use super::{
    clock::Clock,
    scenario::{Outcome, Scenario},
};
use crate::harness::client::Client;
use serde_json::Value;
use std::collections::BTreeSet;
use watchkeep_model::UnixMs;

const POLL_SECONDS: usize = 5;
/// The last target returns at second 80. Its window and two recordings fill after that.
const LAST_SECOND: i32 = 210;
/// Well before the wait for a lost series is over.
const AT_ONCE_SECONDS: f64 = 45.0;

pub struct History {
    /// The entries of what fired just before the event.
    firing: Vec<Value>,
    /// Oldest first.
    ends: Vec<End>,
}

struct End {
    entry: Value,
    /// The entry's own time is that of an evaluation, which may be long before the decision.
    dated: f64,
    seen: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Right,
    Accepted,
    NotFiring,
    Wrong,
    TooEarly,
    TooLate,
}

/// Newest first.
async fn entries(client: &Client, states: &str) -> Vec<Value> {
    let path = format!("/api/v1/alert-history?state={states}&limit=1000");
    let page = client.request_until_accepted("GET", &path, Value::Null).await;
    page["items"].as_array().unwrap().clone()
}

impl History {
    /// Returns when the run is over.
    pub async fn follow(client: &Client, clock: &Clock) -> Self {
        clock.reach(-5).await;
        let mut firing = entries(client, "firing,resolved").await;
        let mut known: BTreeSet<String> = firing.iter().map(|it| it["id"].to_string()).collect();
        let mut alerts = BTreeSet::new();
        firing.retain(|it| alerts.insert(it["fingerprint"].to_string()) && it["state"] == "firing");
        let mut ends = Vec::new();
        for second in (0..=LAST_SECOND).step_by(POLL_SECONDS) {
            clock.reach(second).await;
            for entry in entries(client, "resolved").await.into_iter().rev() {
                if known.insert(entry["id"].to_string()) {
                    let at = UnixMs::parse(entry["at"].as_str().unwrap()).unwrap();
                    ends.push(End { entry, dated: clock.second(at.0), seen: clock.now() });
                }
            }
        }
        Self { firing, ends }
    }

    /// Prints all outcomes, and panics if one is neither right nor accepted.
    pub fn judge(&self, scenarios: &[Scenario], is_timed: bool) {
        let mut n_right = 0;
        let mut failures = Vec::new();
        for scenario in scenarios {
            let (verdict, outcome) = self.verdict(scenario);
            let name = scenario.name;
            let right = scenario.right.as_str();
            let line = format!("{name:28} should be {right:10} is {outcome:36} {verdict:?}");
            println!("{line}");
            match verdict {
                Verdict::Right => n_right += 1,
                Verdict::TooLate if !is_timed => n_right += 1,
                Verdict::Accepted => {}
                _ => failures.push(line),
            }
        }
        println!("{n_right} of {} right", scenarios.len());
        assert!(failures.is_empty(), "{} failed:\n{}", failures.len(), failures.join("\n"));
    }

    fn verdict(&self, scenario: &Scenario) -> (Verdict, String) {
        let Some(firing) = self.firing.iter().find(|it| is_judged(scenario, it)) else {
            return (Verdict::NotFiring, "not firing before the event".to_owned());
        };
        let end = self.ends.iter().find(|it| it.entry["fingerprint"] == firing["fingerprint"]);
        let outcome = end.map_or(Outcome::Open.as_str(), |it| {
            it.entry["end_reason"].as_str().unwrap_or("ended")
        });
        let verdict = if scenario.accepted.is_some_and(|it| it.as_str() == outcome) {
            Verdict::Accepted
        } else if outcome != scenario.right.as_str() {
            Verdict::Wrong
        } else if end.is_some_and(|it| it.seen < f64::from(scenario.not_before)) {
            Verdict::TooEarly
        } else if scenario.right == Outcome::AtOnce
            && end.is_some_and(|it| it.seen > AT_ONCE_SECONDS)
        {
            Verdict::TooLate
        } else {
            Verdict::Right
        };
        let time = end.map(|it| format!(" at {:.0} s, seen at {:.0} s", it.dated, it.seen));
        (verdict, format!("{outcome}{}", time.unwrap_or_default()))
    }
}

fn is_judged(scenario: &Scenario, entry: &Value) -> bool {
    entry["group"] == scenario.name
        && entry["project"] == scenario.name
        && scenario.label.is_none_or(|[name, _, value]| entry["labels"][name] == value)
}
