//! Detection of each stage, and properties that hold for any reports.

use super::*;
use proptest::prelude::*;

const UP: u64 = 3_600_000;

/// The report of a node that has listened for an hour. Ages are in seconds.
fn report(silent: Option<u64>, beats: &[(&str, u64)]) -> Report {
    Report {
        listened_ms: UP,
        silent_ms: silent.map(|s| s * 1_000),
        beats: beats.iter().map(|(source, s)| ((*source).to_owned(), s * 1_000)).collect(),
        ..Report::default()
    }
}

fn pipeline(reports: Vec<Report>, evaluates: bool) -> Pipeline {
    let names = ["prometheus", "prometheus_1"].map(str::to_owned);
    Pipeline {
        reports,
        expected: names.iter().map(|name| (name.clone(), vec!["vm1".to_owned()])).collect(),
        known: names.into(),
        evaluates,
        away_ms: None,
    }
}

/// The keys of the stopped stages.
fn stopped(pipeline: &Pipeline) -> Vec<String> {
    pipeline.evaluate().stopped.iter().map(Failure::key).collect()
}

#[test]
fn each_stage_is_identified_by_the_heartbeats_that_remain() {
    const BOTH: [&str; 2] = ["prometheus", "prometheus_1"];
    let fresh = [("1/prometheus", 12), ("2/prometheus_1", 20)];
    let half = [("1/prometheus", 70), ("2/prometheus", 90), ("2/prometheus_1", 20)];
    let old = [("1/prometheus", 70), ("2/prometheus_1", 75)];
    for (what, silent, beats, evaluates, expected) in [
        ("all is well", 5, &fresh[..], true, &[][..]),
        ("one shard", 5, &half[..], true, &BOTH[..1]),
        ("Alertmanager repeats what it knows", 20, &old[..], true, &BOTH[..]),
        ("Alertmanager has nothing to repeat any more", 400, &old[..], false, &BOTH[..]),
        ("Alertmanager is silent", 65, &old[..], true, &["alertmanager"]),
        // It went silent recently: the evaluations have timed out, but its own timeout has not passed yet.
        ("not certain yet", 45, &old[..], true, &[]),
    ] {
        assert_eq!(
            stopped(&pipeline(vec![report(Some(silent), beats)], evaluates)),
            expected,
            "{what}"
        );
    }
}

#[test]
fn with_the_real_timers_a_stage_is_named_after_one_minute_and_within_two() {
    let check = Timings::REAL.heartbeat_check.as_secs();
    for alertmanager_stopped in [false, true] {
        let is_named = |seconds: &u64| {
            let silent = if alertmanager_stopped { *seconds } else { 5 };
            let beats = [("1/prometheus", *seconds), ("1/prometheus_1", *seconds)];
            !stopped(&pipeline(vec![report(Some(silent), &beats)], alertmanager_stopped)).is_empty()
        };
        let first = (0..600).find(is_named).unwrap();
        // The last heartbeat may arrive 10 s after its Prometheus has stopped, and a check may just have passed.
        assert!(first >= 60 && 10 + first + check <= 120, "after {first} s");
    }
}

#[test]
fn one_replica_one_alertmanager_and_one_node_are_enough() {
    let receiving = |sources: &[&str]| {
        let beats: Vec<(&str, u64)> = sources.iter().map(|source| (*source, 10)).collect();
        report(Some(5), &beats)
    };
    let empty = report(None, &[]);
    let one =
        pipeline(vec![empty.clone(), receiving(&["2/prometheus", "3/prometheus_1"]), empty], true);
    let Verdict { stopped, healthy } = one.evaluate();
    assert_eq!(stopped, []);
    assert_eq!(healthy, ["alertmanager", "prometheus", "prometheus_1"].map(str::to_owned).into());
}

#[test]
fn a_deliberate_restart_gets_a_longer_timeout() {
    let mut restarting = report(Some(20), &[("1/prometheus", 200), ("1/prometheus_1", 5)]);
    restarting.restarting = ["prometheus".to_owned()].into();
    let verdict = pipeline(vec![restarting.clone()], true).evaluate();
    assert_eq!(verdict.stopped, []);
    assert!(!verdict.healthy.contains("prometheus"));
    restarting.beats.insert("1/prometheus".to_owned(), 300_000);
    assert_eq!(stopped(&pipeline(vec![restarting], true)), ["prometheus"]);
}

#[test]
fn nothing_is_missed_before_its_first_heartbeat_or_just_after_a_start() {
    let nothing = report(None, &[]);
    let new = Pipeline { known: BTreeSet::new(), ..pipeline(vec![nothing.clone()], false) };
    assert_eq!(new.evaluate(), Verdict::default());
    let young = Report { listened_ms: 59_000, ..nothing };
    assert_eq!(pipeline(vec![young], false).evaluate(), Verdict::default());
}

#[test]
fn a_heartbeat_that_only_a_lost_node_received_is_missed_a_minute_later() {
    let others = report(Some(5), &[("1/prometheus", 85), ("1/prometheus_1", 5)]);
    let after =
        |away_ms| Pipeline { away_ms: Some(away_ms), ..pipeline(vec![others.clone()], true) };
    assert_eq!(after(10_000).evaluate().stopped, []);
    assert_eq!(stopped(&after(60_000)), ["prometheus"]);
}

fn any_report() -> impl Strategy<Value = Report> {
    let age = 0..400_000_u64;
    let source = prop::sample::select(vec![
        "1/prometheus",
        "2/prometheus",
        "1/prometheus_1",
        "3/prometheus_1",
        "odd",
    ]);
    let beats = prop::collection::btree_map(source.prop_map(str::to_owned), age.clone(), 0..4);
    let program = prop::sample::select(vec!["prometheus", "prometheus_1", "alertmanager"]);
    let restarting = prop::collection::btree_set(program.prop_map(str::to_owned), 0..2);
    (age.clone(), prop::option::of(age), beats, restarting).prop_map(
        |(listened_ms, silent_ms, beats, restarting)| Report {
            listened_ms,
            silent_ms,
            beats,
            restarting,
            ..Report::default()
        },
    )
}

proptest! {
    #[test]
    fn no_stage_is_both_healthy_and_stopped_and_any_nodes_report_counts(
        reports in prop::collection::vec(any_report(), 0..4),
        evaluates in any::<bool>(),
    ) {
        let pipeline = pipeline(reports, evaluates);
        let Verdict { stopped, healthy } = pipeline.evaluate();
        for failure in &stopped {
            prop_assert!(!healthy.contains(&failure.key()), "{failure:?}");
            prop_assert!(pipeline.reports.iter().any(|report| report.listened_ms >= missing_ms()));
        }
        for report in &pipeline.reports {
            for (source, age) in report.beats.iter().filter(|(_, age)| **age < missing_ms()) {
                let component = source.split('/').nth(1).unwrap_or_default();
                let is_expected = pipeline.expected.contains_key(component);
                prop_assert_eq!(healthy.contains(component), is_expected, "{} {}", source, age);
            }
        }
        // An empty report does not change the result.
        let mut more = pipeline.clone();
        more.reports.push(Report::default());
        prop_assert_eq!(more.evaluate().healthy, healthy);
    }
}

#[test]
fn thanos_rule_is_missed_only_when_both_replicas_are_silent() {
    let rule = watchkeep_render::thanos::RULE;
    let stopped_after = |seconds: [u64; 2]| {
        let [first, second] = [1, 2].map(|node| format!("{node}/{rule}"));
        let beats = [
            ("1/prometheus", 5),
            ("1/prometheus_1", 5),
            (&first, seconds[0]),
            (&second, seconds[1]),
        ];
        let mut pipeline = pipeline(vec![report(Some(5), &beats)], true);
        pipeline.expected.insert(rule.to_owned(), vec!["vm1".to_owned(), "vm2".to_owned()]);
        pipeline.known.insert(rule.to_owned());
        stopped(&pipeline)
    };
    assert_eq!(stopped_after([90, 5]), [""; 0]);
    assert_eq!(stopped_after([90, 90]), [rule]);
}
