//! Tests the path from reports through rows to metrics, with a map in place of the store. Times are in seconds.

use crate::{
    Event, JobState, Report,
    clock::Clock,
    pause::skip,
    row_key,
    runs::{MAX_OPEN, OPEN, Rows, declared_row},
    state::Criteria,
    sweep::correction,
};
use serde_json::json;
use std::{collections::BTreeMap, convert::Infallible};
use watchkeep_model::{Kind, Resource, UnixMs, cluster::DeclaredState, fixture, job::Schedule};
use watchkeep_store::command::Change;

const NAME: &str = "backup";

/// Due every ten minutes, with two minutes of grace. A failure is held for 30 seconds.
struct Job {
    state: DeclaredState,
    resource: Resource,
    rows: BTreeMap<Vec<u8>, Vec<u8>>,
    outages: Vec<(UnixMs, UnixMs)>,
}

const fn at(seconds: u64) -> UnixMs {
    UnixMs(seconds * 1_000)
}

impl Job {
    fn new() -> Self {
        let mut state = fixture::empty();
        let spec = json!({"project": "shop", "schedule": "10m", "grace": "2m"});
        fixture::put(&mut state, Kind::Job, NAME, spec);
        let resource = Resource { created: at(0), ..state.get(Kind::Job, NAME).unwrap().clone() };
        Self { state, resource, rows: BTreeMap::new(), outages: Vec::new() }
    }

    fn criteria(&self, now: u64) -> Criteria {
        let schedule = Schedule::parse(self.resource.spec().unwrap()).unwrap();
        let clock = Clock { now: at(now), outages: self.outages.clone() };
        Criteria { schedule, clock, hold_ms: 30_000, warm_up_ms: 60_000 }
    }

    fn rows(&self) -> Rows {
        let parse = |value: &Vec<u8>| serde_json::from_slice(value).unwrap();
        let open = self.rows.iter().filter(|it| it.0.starts_with(row_key(NAME, OPEN).as_bytes()));
        let read = |row: &str| {
            Ok::<_, Infallible>(self.rows.get(row_key(NAME, row).as_bytes()).map(parse))
        };
        Rows::of(&self.resource, open.map(|it| parse(it.1)).collect(), read).unwrap()
    }

    fn apply(&mut self, changes: Vec<Change>) {
        for change in changes {
            match change {
                Change::PutRow(_, key, value) => self.rows.insert(key.to_vec(), value.to_vec()),
                Change::DeleteRow(_, key) => self.rows.remove(&key[..]),
                other => panic!("{other:?}"),
            };
        }
    }

    fn report(&mut self, now: u64, event: Event, run: &str) {
        let run = (!run.is_empty()).then(|| run.to_owned());
        let report = Report { run, ..Report::at(at(now)) };
        self.apply(self.rows().changes(NAME, &self.criteria(now), event, report).unwrap());
    }

    fn pause(&mut self, from: u64, to: u64) {
        for now in (from..to).step_by(10) {
            let change = skip(NAME, &self.state(now), &(at(now - 10)..=at(now))).unwrap();
            self.apply(change.into_iter().collect());
        }
    }

    fn state(&self, now: u64) -> JobState {
        JobState::of(self.rows(), &self.criteria(now), at(now))
    }

    /// The job's status according to its metrics.
    fn status(&self, now: u64) -> &'static str {
        let metrics = self.state(now).metrics();
        let has = |line: &str| metrics.contains(&format!("\nwatchkeep_job_{line}"));
        match (has("up 1"), has("up 0"), has("late 1"), has("exit_code 0"), has("report_lost 1")) {
            (true, false, false, true, false) => "up",
            (false, true, true, _, false) => "late",
            (false, true, false, false, false) => "failed",
            (false, false, false, true, true) => "unknown",
            (false, false, false, true, false) => "waiting",
            _ => panic!("{metrics}"),
        }
    }
}

#[test]
fn a_job_whose_report_may_be_lost_is_unknown_and_then_late() {
    let mut job = Job::new();
    job.report(100, Event::End(0), "");
    job.outages.push((at(750), at(760)));
    assert_eq!([job.status(760), job.status(830), job.status(831)], ["unknown", "unknown", "late"]);
    job.report(840, Event::End(0), "");
    assert_eq!(job.status(840), "up");
}

#[test]
fn an_outage_does_not_end_a_failure() {
    let mut job = Job::new();
    job.report(100, Event::End(3), "");
    job.outages.push((at(750), at(760)));
    assert_eq!(job.status(760), "failed");
}

#[test]
fn a_failure_is_shown_although_a_success_follows_at_once() {
    let mut job = Job::new();
    job.report(100, Event::End(3), "");
    job.report(103, Event::End(0), "");
    assert_eq!([job.status(129), job.status(130)], ["failed", "up"]);
}

#[test]
fn a_restart_does_not_use_up_the_time_for_which_a_failure_is_shown() {
    for (failure, expected) in [(60, ["up"; 2]), (95, ["failed", "up"]), (150, ["failed", "up"])] {
        let mut job = Job::new();
        job.report(failure, Event::End(3), "");
        job.report(failure + 1, Event::End(0), "");
        job.outages.push((at(100), at(140)));
        assert_eq!([job.status(229), job.status(230)], expected, "{failure}");
    }
}

#[test]
fn a_hung_run_makes_the_job_late_although_others_succeed() {
    let mut job = Job::new();
    job.report(100, Event::Start, "hung");
    job.report(110, Event::Start, "good");
    job.report(111, Event::Start, "hung");
    job.report(115, Event::End(0), "good");
    let state = job.state(115);
    assert_eq!((state.running_since, state.duration_ms), (Some(at(100)), Some(5_000)));
    assert_eq!([job.status(220), job.status(221)], ["up", "late"]);
    job.report(222, Event::End(0), "next");
    assert_eq!(job.status(222), "late", "before Prometheus can have seen it");
    job.report(230, Event::End(0), "hung");
    assert_eq!((job.status(230), job.rows().open.len()), ("up", 0));
}

#[test]
fn a_run_that_was_killed_does_not_keep_the_job_late_for_ever() {
    for (end, run) in [(150, ""), (300, "next")] {
        let mut job = Job::new();
        job.report(100, Event::Start, "killed");
        job.report(end, Event::End(0), run);
        assert_eq!(job.status(end + 100), "up");
        job.report(end + 1, Event::End(0), "another");
        assert_eq!((job.status(end + 100), job.rows().open.len()), ("up", 0));
    }
}

#[test]
fn a_start_that_is_stored_after_its_end_is_no_run_and_an_id_can_be_used_again() {
    let mut job = Job::new();
    job.report(101, Event::End(0), "a");
    job.report(100, Event::Start, "a");
    assert_eq!(job.state(102).running_since, None);
    job.report(200, Event::Start, "a");
    assert_eq!(job.state(200).running_since, Some(at(200)));
}

#[test]
fn starts_without_an_end_do_not_fill_the_store() {
    let mut job = Job::new();
    (1..300).for_each(|n| job.report(n, Event::Start, &n.to_string()));
    assert_eq!((job.rows().open.len(), job.state(300).running_since), (MAX_OPEN, Some(at(1))));
}

#[test]
fn a_report_from_a_clock_that_was_ahead_is_moved_to_the_present() {
    let mut job = Job::new();
    job.report(30_000, Event::End(0), "");
    job.rows.insert(row_key("gone", "end").into_bytes(), Vec::new());
    let corrections = job.rows.iter().filter_map(|it| correction(&job.state, it.0, it.1, at(100)));
    job.apply(corrections.collect());
    assert_eq!([job.status(820), job.status(821)], ["up", "late"]);
    assert_eq!(job.rows.len(), 2);
}

#[test]
fn a_job_that_was_declared_in_the_future_counts_from_its_correction() {
    let mut job = Job::new();
    job.resource.created = at(30_000);
    job.apply(vec![Report::at(at(100)).put(NAME, &declared_row(&job.resource)).unwrap()]);
    assert_eq!(job.status(821), "late");
    job.report(830, Event::End(0), "");
    assert_eq!(job.status(830), "up");
}

#[test]
fn a_pause_skips_only_the_runs_that_fall_due_in_it() {
    let mut job = Job::new();
    job.report(100, Event::End(0), "");
    job.pause(200, 600);
    assert_eq!([job.status(820), job.status(821)], ["up", "late"]);
    job.pause(600, 1_500);
    assert_eq!([1_500, 2_020, 2_021].map(|it| job.status(it)), ["waiting", "waiting", "late"]);
    job.report(2_030, Event::End(0), "");
    assert_eq!(job.status(2_030), "up");
}

#[test]
fn a_short_pause_does_not_hide_a_missed_run() {
    for (from, to) in [(750, 780), (900, 930)] {
        let mut job = Job::new();
        job.report(100, Event::End(0), "");
        job.pause(from, to);
        assert_eq!(job.status(930), "late", "paused from {from}");
    }
}

#[test]
fn a_run_that_was_killed_during_a_pause_does_not_make_the_job_late() {
    let mut job = Job::new();
    job.report(100, Event::Start, "killed");
    job.pause(110, 300);
    assert_eq!(job.status(300), "waiting");
}
