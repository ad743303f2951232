//! Deterministic simulation of whole clusters, on one thread and in simulated time. It runs our log store, state
//! machine and network adapter under the real Raft, on in-memory redb files that crash and a network that delays,
//! drops and reorders messages and is partitioned.
//!
//! A seed determines each run. `WATCHKEEP_SIM_SEEDS` sets the number of seeds, `WATCHKEEP_SIM_FIRST` the first seed,
//! and `WATCHKEEP_SIM_LINES` how many trace lines of a failed run are printed.

#[path = "../../../../../tests/chaos/check/mod.rs"]
#[allow(unreachable_pub, missing_docs, dead_code, reason = "shared with the fault harness")]
mod check;
mod client;
mod disk;
#[path = "../../../../../tests/chaos/history.rs"]
#[allow(unreachable_pub, missing_docs, dead_code, reason = "shared with the fault harness")]
mod history;
mod invariants;
mod nemesis;
mod net;
mod node;
mod rejoin;
#[path = "../../../../../tests/chaos/rng.rs"]
#[allow(unreachable_pub, missing_docs, dead_code, reason = "shared with the fault harness")]
mod rng;
mod run;
mod trace;
mod world;

use run::{Outcome, Plan, run};
use std::{
    collections::BTreeMap,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::Instant,
};

const N_SEEDS: u64 = 200;
/// Lines of a failed run that are shown.
const N_TRACE_LINES: u64 = 150;

fn from_environment(name: &str, default_value: u64) -> u64 {
    std::env::var(name).map_or(default_value, |text| text.parse().expect("a number"))
}

/// Runs `n` seeds from `first` on, in parallel. Stops early once `should_stop` accepts an outcome.
fn run_all(
    first: u64,
    n: u64,
    disks_lie: bool,
    should_stop: impl Fn(&Outcome) -> bool + Sync,
) -> BTreeMap<u64, Outcome> {
    let next = AtomicU64::new(first);
    let outcomes = Mutex::new(BTreeMap::new());
    let n_threads = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        for _ in 0..n_threads {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= first + n {
                        return;
                    }
                    let plan = Plan { seed, disks_lie };
                    let ran = catch_unwind(AssertUnwindSafe(|| run(plan)));
                    let mut outcome = ran.unwrap_or_else(|panic| {
                        let why = panic.downcast_ref::<String>().cloned();
                        let violations = vec![format!("panicked: {why:?}")];
                        Outcome { violations, ..Outcome::default() }
                    });
                    if should_stop(&outcome) {
                        next.store(first + n, Ordering::Relaxed);
                    }
                    if outcome.violations.is_empty() {
                        outcome.trace = Vec::new();
                    }
                    outcomes.lock().unwrap().insert(seed, outcome);
                }
            });
        }
    });
    outcomes.into_inner().unwrap()
}

fn summary(outcomes: &BTreeMap<u64, Outcome>, began: Instant) -> String {
    let sum = |part: fn(&Outcome) -> usize| outcomes.values().map(part).sum::<usize>();
    let mut faults = BTreeMap::new();
    for (what, n) in outcomes.values().flat_map(|outcome| &outcome.faults) {
        *faults.entry(*what).or_insert(0) += n;
    }
    format!(
        "{} seeds, {} operations, {} answered, {} leaders, {} undecided, faults {faults:?}, {:.1} s",
        outcomes.len(),
        sum(|outcome| outcome.n_ops),
        sum(|outcome| outcome.n_answered),
        sum(|outcome| outcome.n_leaders),
        sum(|outcome| outcome.undecided.len()),
        began.elapsed().as_secs_f64()
    )
}

#[test]
fn invariants_hold_under_random_faults() {
    let first = from_environment("WATCHKEEP_SIM_FIRST", 1);
    let n = from_environment("WATCHKEEP_SIM_SEEDS", N_SEEDS);
    let began = Instant::now();
    let outcomes = run_all(first, n, false, |outcome| !outcome.violations.is_empty());
    println!("{}", summary(&outcomes, began));
    for (seed, outcome) in &outcomes {
        if !outcome.violations.is_empty() {
            let shown = from_environment("WATCHKEEP_SIM_LINES", N_TRACE_LINES);
            let from = outcome.trace.len().saturating_sub(usize::try_from(shown).unwrap());
            println!("{}", outcome.trace[from..].join("\n"));
            panic!("seed {seed} (WATCHKEEP_SIM_FIRST={seed} WATCHKEEP_SIM_SEEDS=1): {:#?}", {
                &outcome.violations
            });
        }
    }
    let n_rejoins: u64 = outcomes.values().filter_map(|it| it.faults.get(rejoin::FAULT)).sum();
    assert!(n_rejoins >= n / 10, "only {n_rejoins} nodes have rejoined");
    let idle: Vec<_> = outcomes
        .iter()
        .filter(|(_, outcome)| outcome.n_answered * 2 < outcome.n_ops || outcome.n_ops < 15)
        .map(|(seed, outcome)| (seed, outcome.n_ops, outcome.n_answered))
        .collect();
    assert!(idle.len() * 10 <= outcomes.len(), "runs in which too little happened: {idle:?}");
}

#[test]
fn the_same_seed_gives_the_same_trace() {
    for seed in [3, 77, 1_000_003] {
        let simulate = || run(Plan { seed, disks_lie: false });
        let one = simulate().trace;
        let other = simulate().trace;
        assert!(one.len() > 1000, "only {} lines", one.len());
        if let Some(n) = one.iter().zip(&other).position(|(one, other)| one != other) {
            let before = one[n.saturating_sub(20)..n].join("\n");
            panic!("seed {seed} parts after\n{before}\n\n{}\n\n{}", one[n], other[n]);
        }
        assert_eq!(one.len(), other.len(), "seed {seed}");
        println!("seed {seed}: {} lines, {}", one.len(), trace::short(one.join("\n").as_bytes()));
    }
}

#[test]
fn the_simulation_detects_disks_that_fake_their_syncs() {
    let began = Instant::now();
    let outcomes = run_all(1, N_SEEDS, true, |outcome| !outcome.violations.is_empty());
    println!("{}", summary(&outcomes, began));
    let mut found = outcomes.values().flat_map(|outcome| &outcome.violations);
    assert!(
        found.any(|what| what.contains("said it had") || what.contains("answered for")),
        "the simulation would not notice a store that loses what it promised"
    );
}
