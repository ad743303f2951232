//! Rollout of a newer version of a program to hosts: wave by wave, like a [`Deployment`], with a rollback if it
//! fails. Pure.
//!
//! ```text
//! steady ─► a bundle brings a newer one ─► canary hosts ─► wave by wave … ─► steady
//!                   other hosts replace ◄─┘ ▲   └─ it fails ─► rolled back ─► steady
//!                   offline canaries
//! ```
//!
//! Invariant: until a version has been seen running on a host, it is assigned to no more hosts than the first wave.

use super::{
    Name, UnixMs,
    deployment::{CANARY, Deployment, Outcome, Phase, Step, WAVE, share},
    host::{ExporterReport, ExporterState},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A host that does not report for this long counts as offline. It gets the version when it is back, and does not
/// count as a failure.
const SILENT_MS: u64 = 4 * 60_000;

/// The stored rollout state of a program, keyed by its name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionRollout {
    /// The version that hosts run unless the rollout has reached them.
    pub steady: String,
    /// The rollout in progress.
    pub next: Option<Next>,
    /// The last rollout, if it failed. Kept until the next one begins.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<Failed>,
}

/// A version that was rolled back automatically.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failed {
    /// In the upstream project's spelling.
    pub version: String,
    /// When it was rolled back.
    pub at: UnixMs,
    /// Hosts on which it failed (a sample, if there are many), with their error messages, which may be empty.
    pub hosts: BTreeMap<String, String>,
}

/// A newer version and the progress of its rollout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Next {
    /// In the upstream project's spelling.
    pub version: String,
    /// The deployment: its hosts and waves. Hosts that are added later get the version when the rollout ends.
    pub way: Deployment,
}

/// The next step of a rollout.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision {
    /// Nothing to do.
    Wait,
    /// Store this state.
    Store(VersionRollout),
    /// Roll back, because the newer version fails on these hosts.
    RollBack(Vec<Name>),
}

/// The progress of a host that does not run the new version yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// No report since the version was assigned; the host seems to be offline.
    None,
    /// It started on the version recently.
    Starting,
    /// It reported on the version, but makes no progress.
    Stuck,
}

impl VersionRollout {
    /// The state in which all hosts run `version`.
    #[must_use]
    pub const fn settled(version: String) -> Self {
        Self { steady: version, next: None, failed: None }
    }

    /// Hosts that the rollout has reached, with the newer version.
    pub fn reached(&self) -> impl Iterator<Item = (&Name, &str)> {
        self.next.iter().flat_map(|next| {
            let hosts = next.way.hosts.iter().take(next.way.reached);
            hosts.map(move |host| (host, next.version.as_str()))
        })
    }

    fn begin(&self, version: &str, hosts: Vec<Name>, now: UnixMs) -> Self {
        let way = Deployment {
            reached: share(hosts.len(), CANARY),
            wave: share(hosts.len(), WAVE),
            hosts,
            tolerated: 0,
            phase: Phase::Going,
            since: now,
            by: "system".to_owned(),
        };
        let next = Some(Next { version: version.to_owned(), way });
        Self { steady: self.steady.clone(), next, failed: None }
    }
}

impl Next {
    /// The current wave, counted from 1, and the number of waves.
    #[must_use]
    pub fn wave(&self) -> (usize, usize) {
        let Deployment { hosts, reached, wave, .. } = &self.way;
        let first = share(hosts.len(), CANARY);
        let of = |count: usize| 1 + count.saturating_sub(first).div_ceil((*wave).max(1));
        (of(*reached), of(hosts.len()))
    }
}

/// The outcome of `version` on a host, from the host's reports on the program's exporters.
#[must_use]
pub fn outcome_of(reports: &[&ExporterReport], version: &str) -> Outcome {
    let has_version = |report: &ExporterReport| report.version == version;
    // If the new version fails to start, the old one keeps running and the report has an error.
    let fails = |report: &ExporterReport| {
        has_version(report) && (report.is_down() || report.error.is_some())
    };
    let runs =
        |report: &ExporterReport| has_version(report) && report.state == ExporterState::Running;
    if reports.iter().any(|report| fails(report)) {
        Outcome::Failing
    } else if !reports.is_empty() && reports.iter().all(|report| runs(report)) {
        Outcome::Running
    } else {
        Outcome::Pending
    }
}

/// The progress of a host that was assigned `version` at `since` and does not run it. `reports` and `has_error`
/// (it could not apply its assignment) are from its latest report, made at `at`.
#[must_use]
pub fn progress_of(
    (reports, has_error): (&[&ExporterReport], bool),
    version: &str,
    (since, at, now): (UnixMs, UnixMs, UnixMs),
) -> Progress {
    let is_relevant =
        |report: &&ExporterReport| report.version == version || report.error.is_some();
    match at > since && (has_error || reports.iter().any(is_relevant)) {
        false => Progress::None,
        true if now.since(at) < SILENT_MS => Progress::Starting,
        true => Progress::Stuck,
    }
}

/// Decides the next step for a program with these `versions`, the preferred one first. `hosts` lists the hosts
/// that run a version, `outcome` tells how a version does on a host, `progress` how far a host without it is.
pub fn decide(
    known: Option<&VersionRollout>,
    versions: &[&str],
    hosts: impl FnOnce(&str) -> Vec<Name>,
    outcome: impl Fn(&Name, &str) -> Outcome,
    progress: impl Fn(&Name, &str, UnixMs) -> Progress,
    now: UnixMs,
) -> Decision {
    let Some(&newest) = versions.first() else { return Decision::Wait };
    let settled = || Decision::Store(VersionRollout::settled(newest.to_owned()));
    let Some(known) = known else { return settled() };
    if known.steady == newest {
        return if known.next.is_none() { Decision::Wait } else { settled() };
    }
    // The steady version was removed, so there is nothing to roll back to.
    if !versions.contains(&known.steady.as_str()) {
        return settled();
    }
    let Some(next) = known.next.as_ref().filter(|next| next.version == newest) else {
        let hosts = hosts(&known.steady);
        return if hosts.is_empty() {
            settled()
        } else {
            Decision::Store(known.begin(newest, hosts, now))
        };
    };
    let outcome = &outcome;
    let reached = || next.way.hosts.iter().take(next.way.reached);
    let of = |wanted| reached().filter(move |host: &&Name| outcome(host, newest) == wanted);
    let is_silent = now.since(next.way.since) >= SILENT_MS;
    let effective_outcome = |host: &Name| match outcome(host, newest) {
        Outcome::Pending if is_silent => Outcome::Running,
        other => other,
    };
    let keep = |way| {
        let next = Some(Next { version: newest.to_owned(), way });
        Decision::Store(VersionRollout { steady: known.steady.clone(), next, failed: None })
    };
    match next.way.next(effective_outcome, now) {
        Step::Wait => Decision::Wait,
        Step::Stop => Decision::RollBack(of(Outcome::Failing).cloned().collect()),
        Step::Reach(_) | Step::Finish if of(Outcome::Running).next().is_none() => {
            let statuses: Vec<(&Name, Progress)> =
                reached().map(|host| (host, progress(host, newest, next.way.since))).collect();
            let of = |wanted| statuses.iter().filter(move |(_, progress)| *progress == wanted);
            if of(Progress::Stuck).next().is_some() {
                Decision::RollBack(of(Progress::Stuck).map(|(host, _)| (*host).clone()).collect())
            } else if of(Progress::Starting).next().is_some()
                || statuses.len() >= next.way.hosts.len()
            {
                Decision::Wait
            } else {
                // All hosts reached so far are offline, which says nothing about the version. Try others.
                let mut hosts = next.way.hosts.clone();
                hosts.rotate_left(statuses.len());
                keep(Deployment { hosts, since: now, ..next.way.clone() })
            }
        }
        Step::Reach(reached) => keep(Deployment { reached, since: now, ..next.way.clone() }),
        Step::Finish => settled(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: u64 = 60_000;

    fn hosts() -> Vec<Name> {
        (0..20).map(|n| format!("h{n}").parse().unwrap()).collect()
    }

    /// Decides for twenty hosts that run version 1, when version 2 has the outcome `outcome` on them.
    fn after(known: Option<&VersionRollout>, outcome: Outcome, minutes: u64) -> Decision {
        after_progress(known, outcome, Progress::None, minutes)
    }

    /// Like `after`, with the progress of hosts that do not run version 2.
    fn after_progress(
        known: Option<&VersionRollout>,
        outcome: Outcome,
        progress: Progress,
        minutes: u64,
    ) -> Decision {
        let now = UnixMs(minutes * MINUTE);
        decide(known, &["2", "1"], |_| hosts(), |_, _| outcome, |_, _, _| progress, now)
    }

    fn stored(decision: Decision) -> VersionRollout {
        match decision {
            Decision::Store(rollout) => rollout,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_newer_version_reaches_one_host_first_and_then_all() {
        let mut now = VersionRollout::settled("1".into());
        let mut reached = Vec::new();
        for minute in 1..10 {
            now = stored(after(Some(&now), Outcome::Running, minute));
            if now.next.is_none() {
                break;
            }
            reached.push((now.reached().count(), now.next.as_ref().unwrap().wave()));
        }
        let waves = vec![(1, (1, 5)), (6, (2, 5)), (11, (3, 5)), (16, (4, 5)), (20, (5, 5))];
        assert_eq!((reached, now), (waves, VersionRollout::settled("2".into())));
        assert_eq!(
            after(Some(&VersionRollout::settled("2".into())), Outcome::Running, 99),
            Decision::Wait
        );
    }

    #[test]
    fn a_failing_version_is_rolled_back() {
        let started =
            stored(after(Some(&VersionRollout::settled("1".into())), Outcome::Running, 1));
        assert_eq!(after(Some(&started), Outcome::Pending, 2), Decision::Wait);
        let first = Decision::RollBack(hosts()[..1].to_vec());
        assert_eq!(after(Some(&started), Outcome::Failing, 2), first);
        assert_eq!(
            after_progress(Some(&started), Outcome::Pending, Progress::Starting, 9),
            Decision::Wait
        );
        assert_eq!(after_progress(Some(&started), Outcome::Pending, Progress::Stuck, 9), first);
    }

    #[test]
    fn another_host_replaces_an_offline_canary() {
        let mut now =
            stored(after(Some(&VersionRollout::settled("1".into())), Outcome::Running, 1));
        for (minute, name) in [(6, "h1"), (11, "h2")] {
            assert_eq!(after(Some(&now), Outcome::Pending, minute - 2), Decision::Wait);
            now = stored(after(Some(&now), Outcome::Pending, minute));
            assert_eq!(now.reached().map(|(host, _)| host.as_str()).collect::<Vec<_>>(), [name]);
        }
        assert_eq!(stored(after(Some(&now), Outcome::Running, 12)).reached().count(), 6);
        // No other host is left to try.
        now.next.as_mut().unwrap().way.hosts.truncate(1);
        assert_eq!(after(Some(&now), Outcome::Pending, 99), Decision::Wait);
        assert_eq!(
            stored(after(Some(&now), Outcome::Running, 99)),
            VersionRollout::settled("2".into())
        );
    }

    #[test]
    fn progress_counts_only_reports_about_the_assigned_version() {
        let assigned = UnixMs(10 * MINUTE);
        let report = |version: &str, error: Option<&str>| ExporterReport {
            version: version.into(),
            error: error.map(str::to_owned),
            ..ExporterReport::default()
        };
        let before = report("1", None);
        let new = report("2", None);
        let unfetched = report("1", Some("no node has it"));
        for (reported, has_error, at, wanted) in [
            (&new, false, 9, Progress::None),
            (&before, false, 11, Progress::None),
            (&new, false, 11, Progress::Stuck),
            (&unfetched, false, 11, Progress::Stuck),
            (&before, true, 11, Progress::Stuck),
            (&new, false, 14, Progress::Starting),
        ] {
            let times = (assigned, UnixMs(at * MINUTE), UnixMs(16 * MINUTE));
            assert_eq!(
                progress_of((&[reported][..], has_error), "2", times),
                wanted,
                "{reported:?} at {at}"
            );
        }
    }

    #[test]
    fn a_stopped_rollout_waits_until_it_is_resumed() {
        let mut started =
            stored(after(Some(&VersionRollout::settled("1".into())), Outcome::Running, 1));
        started.next.as_mut().unwrap().way.phase = Phase::Stopped;
        for outcome in [Outcome::Running, Outcome::Failing] {
            assert_eq!(after(Some(&started), outcome, 99), Decision::Wait);
        }
        started.next.as_mut().unwrap().way.phase = Phase::Going;
        assert_eq!(stored(after(Some(&started), Outcome::Running, 99)).reached().count(), 6);
    }

    #[test]
    fn an_offline_host_does_not_block_the_rollout() {
        let mut started =
            stored(after(Some(&VersionRollout::settled("1".into())), Outcome::Running, 1));
        started.next.as_mut().unwrap().way.reached = 6;
        let off = |host: &Name, _: &str| match host.as_str() {
            "h3" => Outcome::Pending,
            _ => Outcome::Running,
        };
        let at = |minutes: u64| {
            let now = UnixMs(minutes * MINUTE);
            decide(Some(&started), &["2", "1"], |_| hosts(), off, |_, _, _| Progress::None, now)
        };
        assert_eq!(at(3), Decision::Wait);
        assert_eq!(stored(at(5)).reached().count(), 11);
    }

    #[test]
    fn without_a_version_to_roll_back_to_all_hosts_get_the_newest() {
        let settled = |version: &str| Decision::Store(VersionRollout::settled(version.into()));
        let gone = VersionRollout::settled("0".into());
        assert_eq!(after(None, Outcome::Running, 1), settled("2"));
        assert_eq!(after(Some(&gone), Outcome::Running, 1), settled("2"));
        let known = VersionRollout::settled("1".into());
        let without_hosts = |versions: &[&str]| {
            let runs = |_: &Name, _: &str| Outcome::Running;
            decide(
                Some(&known),
                versions,
                |_| Vec::new(),
                runs,
                |_, _, _| Progress::None,
                UnixMs(1),
            )
        };
        assert_eq!(
            (without_hosts(&["2", "1"]), without_hosts(&[])),
            (settled("2"), Decision::Wait)
        );
    }
}
