//! Rolls an exporter out to hosts in waves: first to a few, then to more, and stops once too many fail. Pure.
//!
//! ```text
//! going ─► all of a wave run ─► the next wave … ─► done
//!   └────► too many fail ─► stopped ─► going, when somebody resumes it
//! ```
//!
//! Each wave adds hosts to the exporter's own `hosts`, which alone decides what runs. So a deployment that is lost, or
//! undone by hand, leaves no hidden state behind.

use super::{Name, UnixMs};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The least time between two waves, since a broken exporter often starts and only then fails.
const STEADY_MS: u64 = 30_000;
/// A host that has not reported the exporter running by then has failed. It may have to download the program first.
const START_TIMEOUT_MS: u64 = 5 * 60_000;
/// The default size of the first wave, in percent of the hosts.
pub const CANARY: u8 = 5;
/// The default size of each further wave, in percent of the hosts.
pub const WAVE: u8 = 25;

/// A deployment. It is stored under the exporter's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deployment {
    /// In the order of the rollout.
    pub hosts: Vec<Name>,
    /// How many of them have been given the exporter.
    pub reached: usize,
    /// The number of hosts in each further wave.
    pub wave: usize,
    /// It continues while at most this many hosts fail.
    pub tolerated: usize,
    /// How far it is.
    pub phase: Phase,
    /// When the last wave began, or it was resumed.
    pub since: UnixMs,
    /// Who started it.
    pub by: String,
}

/// How far a deployment is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// It goes on by itself.
    Going,
    /// Somebody has to look at it: too many hosts failed, or it was stopped by hand.
    Stopped,
    /// All hosts have it.
    Done,
}

/// The state of the exporter on one host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// The exporter responds.
    Running,
    /// Not known yet.
    Pending,
    /// It does not work.
    Failing,
}

/// The next action of a deployment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Nothing for now.
    Wait,
    /// Give it to this many hosts in all.
    Reach(usize),
    /// Too many hosts fail.
    Stop,
    /// All have it.
    Finish,
}

impl Deployment {
    /// The next step at `now`, given the exporter's state on each host.
    pub fn next(&self, outcome: impl Fn(&Name) -> Outcome, now: UnixMs) -> Step {
        let age = now.since(self.since);
        if self.phase != Phase::Going || age < STEADY_MS {
            return Step::Wait;
        }
        let outcomes: Vec<Outcome> = self.hosts.iter().take(self.reached).map(outcome).collect();
        let count = |wanted| outcomes.iter().filter(|outcome| **outcome == wanted).count();
        let failing = count(Outcome::Failing);
        let pending = count(Outcome::Pending);
        if failing > self.tolerated {
            return Step::Stop;
        }
        if pending > 0 && age < START_TIMEOUT_MS {
            return Step::Wait;
        }
        if failing + pending > self.tolerated {
            return Step::Stop;
        }
        let all = self.hosts.len();
        match self.reached >= all {
            true => Step::Finish,
            false => Step::Reach(self.reached.saturating_add(self.wave.max(1)).min(all)),
        }
    }
}

/// The spec of an exporter with these hosts added. Its other fields stay.
#[must_use]
pub fn with_hosts<'a>(spec: &Value, more: impl IntoIterator<Item = &'a Name>) -> Value {
    let (mut spec, mut hosts) = (spec.clone(), hosts_of(spec));
    for host in more {
        if !hosts.iter().any(|it| it == host.as_str()) {
            hosts.push(host.as_str().into());
        }
    }
    spec["hosts"] = hosts.into();
    spec
}

/// The opposite of [`with_hosts`]; `None` if the exporter would then run nowhere.
#[must_use]
pub fn without_hosts(spec: &Value, gone: &[Name]) -> Option<Value> {
    let (mut spec, mut hosts) = (spec.clone(), hosts_of(spec));
    hosts.retain(|host| !gone.iter().any(|it| host == it.as_str()));
    let is_chosen = spec["matchers"].as_array().is_some_and(|matchers| !matchers.is_empty());
    let is_left = is_chosen || !hosts.is_empty() || spec["central"] == true;
    spec["hosts"] = hosts.into();
    is_left.then_some(spec)
}

fn hosts_of(spec: &Value) -> Vec<Value> {
    spec["hosts"].as_array().cloned().unwrap_or_default()
}

/// `percent` of `all`, rounded up; at least one, and at most all.
#[must_use]
pub fn share(all: usize, percent: u8) -> usize {
    all.saturating_mul(percent.into()).div_ceil(100).clamp(1, all.max(1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn deployment(reached: usize) -> Deployment {
        Deployment {
            hosts: (0..10).map(|n| format!("h{n}").parse().unwrap()).collect(),
            reached,
            wave: 4,
            tolerated: 1,
            phase: Phase::Going,
            since: UnixMs(1_000),
            by: "ann".into(),
        }
    }

    fn next(reached: usize, outcomes: &str, after_ms: u64) -> Step {
        let of = |name: &Name| match outcomes.chars().nth(name.as_str()[1..].parse().unwrap()) {
            Some('r') => Outcome::Running,
            Some('f') => Outcome::Failing,
            _ => Outcome::Pending,
        };
        deployment(reached).next(of, UnixMs(1_000 + after_ms))
    }

    #[test]
    fn a_wave_follows_once_the_last_one_has_run_for_a_while() {
        assert_eq!(next(1, "r", STEADY_MS - 1), Step::Wait);
        assert_eq!(next(1, "r", STEADY_MS), Step::Reach(5));
        assert_eq!(next(5, "rrrr.", STEADY_MS), Step::Wait);
        assert_eq!(next(9, "rrrrrrrrr", STEADY_MS), Step::Reach(10));
        assert_eq!(next(10, "rrrrrrrrrr", STEADY_MS), Step::Finish);
    }

    #[test]
    fn it_stops_when_more_hosts_fail_than_are_tolerated() {
        assert_eq!(next(5, "rfrrr", STEADY_MS), Step::Reach(9));
        assert_eq!(next(5, "rfrrf", STEADY_MS), Step::Stop);
        // A host that stays silent for long has failed, too.
        assert_eq!(next(5, "rfrr.", START_TIMEOUT_MS - 1), Step::Wait);
        assert_eq!(next(5, "rfrr.", START_TIMEOUT_MS), Step::Stop);
        assert_eq!(next(5, "rrrr.", START_TIMEOUT_MS), Step::Reach(9));
        let stopped = Deployment { phase: Phase::Stopped, ..deployment(5) };
        assert_eq!(stopped.next(|_| Outcome::Running, UnixMs(u64::MAX)), Step::Wait);
    }

    #[test]
    fn hosts_are_added_once_and_removed_again() {
        let before = json!({"program": "x", "hosts": ["h1"], "of_tomorrow": 1});
        let hosts = deployment(0).hosts;
        let after = with_hosts(&before, hosts.iter().take(3));
        assert_eq!(after, json!({"program": "x", "hosts": ["h1", "h0", "h2"], "of_tomorrow": 1}));
        assert_eq!(without_hosts(&after, &[hosts[0].clone(), hosts[2].clone()]), Some(before));
        assert_eq!(without_hosts(&after, &hosts), None);
        let chosen = json!({"matchers": ["a=b"]});
        assert!(without_hosts(&with_hosts(&chosen, &hosts), &hosts).is_some());
        let central = json!({"central": true});
        assert!(without_hosts(&with_hosts(&central, &hosts), &hosts).is_some());
    }

    #[test]
    fn a_share_is_at_least_one_host() {
        let shares = [(200, 5), (10, 5), (3, 50), (7, 0), (7, 250), (0, 5)];
        assert_eq!(shares.map(|(all, percent)| share(all, percent)), [10, 1, 2, 1, 7, 1]);
    }
}
