//! A newer version of a program that hosts run: it comes to them wave by wave, as a [`Deployment`] does, and is
//! taken back where it does not work. Pure.
//!
//! ```text
//! steady ─► a bundle brings a newer one ─► a few hosts ─► wave by wave … ─► steady
//!                          others instead ◄─┘ ▲   └─ it fails ─► taken back ─► steady
//!                          of those that are off
//! ```
//!
//! Invariant: what nobody has seen run on a host is on no more hosts than it came to first.

use super::{
    Name, UnixMs,
    deployment::{CANARY, Deployment, Outcome, Phase, Step, WAVE, share},
    host::{ExporterReport, ExporterState},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A host that says nothing for so long is off, it seems: it gets the version once it is back, and says nothing
/// against it.
const SILENT_MS: u64 = 4 * 60_000;

/// What is kept of a program, under its name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionRollout {
    /// The version that hosts run unless they are told another.
    pub steady: String,
    /// A newer one on its way.
    pub next: Option<Next>,
    /// The last newer one, where it did not work. Known until another is on its way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<Failed>,
}

/// A version that was taken back by itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failed {
    /// As its origin spells it.
    pub version: String,
    /// When it was taken back.
    pub at: UnixMs,
    /// Hosts on which it did not work, some of them where they are many, with what they said; that may be empty.
    pub hosts: BTreeMap<String, String>,
}

/// A newer version, and how far it is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Next {
    /// As its origin spells it.
    pub version: String,
    /// Its hosts; those that come later get it in the end.
    pub way: Deployment,
}

/// What is to be done.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Course {
    /// Nothing for now.
    Same,
    /// This is kept from now on.
    Keep(VersionRollout),
    /// The newer version does not work on these hosts; nobody is to run it.
    TakeBack(Vec<Name>),
}

/// What is heard of a version from a host that does not run it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Word {
    /// Nothing since it was told: it is off, it seems.
    None,
    /// It began a moment ago.
    Begins,
    /// It is there, and comes no further.
    Stuck,
}

impl VersionRollout {
    /// All run this version.
    #[must_use]
    pub const fn settled(version: String) -> Self {
        Self { steady: version, next: None, failed: None }
    }

    /// Hosts that are to run the newer version already.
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
    /// Which wave it is, from 1 on, and how many there are.
    #[must_use]
    pub fn wave(&self) -> (usize, usize) {
        let Deployment { hosts, reached, wave, .. } = &self.way;
        let first = share(hosts.len(), CANARY);
        let of = |count: usize| 1 + count.saturating_sub(first).div_ceil((*wave).max(1));
        (of(*reached), of(hosts.len()))
    }
}

/// How a version does on a host that says this of the exporters made of it.
#[must_use]
pub fn does(said: &[&ExporterReport], version: &str) -> Outcome {
    let is_it = |one: &ExporterReport| one.version == version;
    // One that could not be started leaves the one before it running, and says why.
    let fails = |one: &ExporterReport| is_it(one) && (one.is_down() || one.error.is_some());
    let runs = |one: &ExporterReport| is_it(one) && one.state == ExporterState::Running;
    if said.iter().any(|one| fails(one)) {
        Outcome::Fails
    } else if !said.is_empty() && said.iter().all(|one| runs(one)) {
        Outcome::Runs
    } else {
        Outcome::Comes
    }
}

/// What a host says that does not run a version of which it was told at `since`. It said `said` of the exporters made
/// of it at `at`, and whether it could not do as it was told.
#[must_use]
pub fn word(
    (said, has_trouble): (&[&ExporterReport], bool),
    version: &str,
    (since, at, now): (UnixMs, UnixMs, UnixMs),
) -> Word {
    let is_about_it = |one: &&ExporterReport| one.version == version || one.error.is_some();
    match at > since && (has_trouble || said.iter().any(is_about_it)) {
        false => Word::None,
        true if now.since(at) < SILENT_MS => Word::Begins,
        true => Word::Stuck,
    }
}

/// What becomes of a program of which there are these versions, the one that is to run first. `hosts` run it now;
/// `outcome` says how a version does on one of them, `word` what is heard where it does not run since it was told.
pub fn course(
    known: Option<&VersionRollout>,
    versions: &[&str],
    hosts: impl FnOnce(&str) -> Vec<Name>,
    outcome: impl Fn(&Name, &str) -> Outcome,
    word: impl Fn(&Name, &str, UnixMs) -> Word,
    now: UnixMs,
) -> Course {
    let Some(&newest) = versions.first() else { return Course::Same };
    let settled = || Course::Keep(VersionRollout::settled(newest.to_owned()));
    let Some(known) = known else { return settled() };
    if known.steady == newest {
        return if known.next.is_none() { Course::Same } else { settled() };
    }
    // Somebody has left it: there is nothing to go back to.
    if !versions.contains(&known.steady.as_str()) {
        return settled();
    }
    let Some(next) = known.next.as_ref().filter(|next| next.version == newest) else {
        let hosts = hosts(&known.steady);
        return if hosts.is_empty() {
            settled()
        } else {
            Course::Keep(known.begin(newest, hosts, now))
        };
    };
    let outcome = &outcome;
    let reached = || next.way.hosts.iter().take(next.way.reached);
    let of = |wanted| reached().filter(move |host: &&Name| outcome(host, newest) == wanted);
    let is_silent = now.since(next.way.since) >= SILENT_MS;
    let judged = |host: &Name| match outcome(host, newest) {
        Outcome::Comes if is_silent => Outcome::Runs,
        other => other,
    };
    let keep = |way| {
        let next = Some(Next { version: newest.to_owned(), way });
        Course::Keep(VersionRollout { steady: known.steady.clone(), next, failed: None })
    };
    match next.way.next(judged, now) {
        Step::Wait => Course::Same,
        Step::Stop => Course::TakeBack(of(Outcome::Fails).cloned().collect()),
        Step::Reach(_) | Step::Finish if of(Outcome::Runs).next().is_none() => {
            let words: Vec<(&Name, Word)> =
                reached().map(|host| (host, word(host, newest, next.way.since))).collect();
            let of = |wanted| words.iter().filter(move |(_, word)| *word == wanted);
            if of(Word::Stuck).next().is_some() {
                Course::TakeBack(of(Word::Stuck).map(|(host, _)| (*host).clone()).collect())
            } else if of(Word::Begins).next().is_some() || words.len() >= next.way.hosts.len() {
                Course::Same
            } else {
                // All of them are off: that says nothing of the version.
                let mut hosts = next.way.hosts.clone();
                hosts.rotate_left(words.len());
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

    /// Twenty hosts run 1, and there is a 2, which does so on them.
    fn after(known: Option<&VersionRollout>, does: Outcome, minutes: u64) -> Course {
        heard(known, does, Word::None, minutes)
    }

    /// The same; where it does not run that much is heard of it.
    fn heard(known: Option<&VersionRollout>, does: Outcome, word: Word, minutes: u64) -> Course {
        let now = UnixMs(minutes * MINUTE);
        course(known, &["2", "1"], |_| hosts(), |_, _| does, |_, _, _| word, now)
    }

    fn kept(course: Course) -> VersionRollout {
        match course {
            Course::Keep(renewal) => renewal,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_newer_version_comes_to_one_host_first_and_to_all_in_the_end() {
        let mut now = VersionRollout::settled("1".into());
        let mut reached = Vec::new();
        for minute in 1..10 {
            now = kept(after(Some(&now), Outcome::Runs, minute));
            if now.next.is_none() {
                break;
            }
            reached.push((now.reached().count(), now.next.as_ref().unwrap().wave()));
        }
        let waves = vec![(1, (1, 5)), (6, (2, 5)), (11, (3, 5)), (16, (4, 5)), (20, (5, 5))];
        assert_eq!((reached, now), (waves, VersionRollout::settled("2".into())));
        assert_eq!(
            after(Some(&VersionRollout::settled("2".into())), Outcome::Runs, 99),
            Course::Same
        );
    }

    #[test]
    fn one_that_fails_goes_no_further_and_is_taken_back() {
        let begun = kept(after(Some(&VersionRollout::settled("1".into())), Outcome::Runs, 1));
        assert_eq!(after(Some(&begun), Outcome::Comes, 2), Course::Same);
        let first = Course::TakeBack(hosts()[..1].to_vec());
        assert_eq!(after(Some(&begun), Outcome::Fails, 2), first);
        assert_eq!(heard(Some(&begun), Outcome::Comes, Word::Begins, 9), Course::Same);
        assert_eq!(heard(Some(&begun), Outcome::Comes, Word::Stuck, 9), first);
    }

    #[test]
    fn another_host_tries_where_the_first_one_is_off() {
        let mut now = kept(after(Some(&VersionRollout::settled("1".into())), Outcome::Runs, 1));
        for (minute, name) in [(6, "h1"), (11, "h2")] {
            assert_eq!(after(Some(&now), Outcome::Comes, minute - 2), Course::Same);
            now = kept(after(Some(&now), Outcome::Comes, minute));
            assert_eq!(now.reached().map(|(host, _)| host.as_str()).collect::<Vec<_>>(), [name]);
        }
        assert_eq!(kept(after(Some(&now), Outcome::Runs, 12)).reached().count(), 6);
        // There is nobody else to ask.
        now.next.as_mut().unwrap().way.hosts.truncate(1);
        assert_eq!(after(Some(&now), Outcome::Comes, 99), Course::Same);
        assert_eq!(kept(after(Some(&now), Outcome::Runs, 99)), VersionRollout::settled("2".into()));
    }

    #[test]
    fn a_host_is_there_when_it_speaks_of_what_it_was_told() {
        let told = UnixMs(10 * MINUTE);
        let report = |version: &str, error: Option<&str>| ExporterReport {
            version: version.into(),
            error: error.map(str::to_owned),
            ..ExporterReport::default()
        };
        let (before, new) = (report("1", None), report("2", None));
        let unfetched = report("1", Some("no node has it"));
        for (said, has_trouble, at, wanted) in [
            (&new, false, 9, Word::None),
            (&before, false, 11, Word::None),
            (&new, false, 11, Word::Stuck),
            (&unfetched, false, 11, Word::Stuck),
            (&before, true, 11, Word::Stuck),
            (&new, false, 14, Word::Begins),
        ] {
            let times = (told, UnixMs(at * MINUTE), UnixMs(16 * MINUTE));
            assert_eq!(word((&[said][..], has_trouble), "2", times), wanted, "{said:?} at {at}");
        }
    }

    #[test]
    fn one_that_somebody_stopped_waits_for_them() {
        let mut begun = kept(after(Some(&VersionRollout::settled("1".into())), Outcome::Runs, 1));
        begun.next.as_mut().unwrap().way.phase = Phase::Stopped;
        for does in [Outcome::Runs, Outcome::Fails] {
            assert_eq!(after(Some(&begun), does, 99), Course::Same);
        }
        begun.next.as_mut().unwrap().way.phase = Phase::Going;
        assert_eq!(kept(after(Some(&begun), Outcome::Runs, 99)).reached().count(), 6);
    }

    #[test]
    fn a_host_that_is_off_holds_nobody_up() {
        let mut begun = kept(after(Some(&VersionRollout::settled("1".into())), Outcome::Runs, 1));
        begun.next.as_mut().unwrap().way.reached = 6;
        let off = |host: &Name, _: &str| match host.as_str() {
            "h3" => Outcome::Comes,
            _ => Outcome::Runs,
        };
        let at = |minutes: u64| {
            let now = UnixMs(minutes * MINUTE);
            course(Some(&begun), &["2", "1"], |_| hosts(), off, |_, _, _| Word::None, now)
        };
        assert_eq!(at(3), Course::Same);
        assert_eq!(kept(at(5)).reached().count(), 11);
    }

    #[test]
    fn without_anything_to_go_back_to_all_get_what_there_is() {
        let settled = |version: &str| Course::Keep(VersionRollout::settled(version.into()));
        let gone = VersionRollout::settled("0".into());
        assert_eq!(after(None, Outcome::Runs, 1), settled("2"));
        assert_eq!(after(Some(&gone), Outcome::Runs, 1), settled("2"));
        let known = VersionRollout::settled("1".into());
        let nobody = |versions: &[&str]| {
            let runs = |_: &Name, _: &str| Outcome::Runs;
            course(Some(&known), versions, |_| Vec::new(), runs, |_, _, _| Word::None, UnixMs(1))
        };
        assert_eq!((nobody(&["2", "1"]), nobody(&[])), (settled("2"), Course::Same));
    }
}
