//! The chaos test: three real nodes in network namespaces, clients that record their operations, faults drawn from a
//! seed, and checkers for the history. `scripts/chaos --help` says how to use it.

#![allow(clippy::unwrap_used, reason = "a harness that fails should say so loudly")]
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "the lines are the product")]
#![allow(unreachable_pub, missing_docs, reason = "a program, not a library")]
#![allow(clippy::disallowed_methods, reason = "starts the program under test")]
#![allow(dead_code, reason = "parts are shared with the tests")]

mod check;
mod client;
mod cluster;
mod compacts;
mod figures;
#[path = "../it/harness/mod.rs"]
mod harness;
mod history;
mod link;
mod membership;
mod nemesis;
mod net;
mod node;
mod options;
mod report;
mod rng;
mod router;
mod run;
mod watcher;

use clap::Parser as _;
use cluster::Cluster;
use compacts::Compacts;
use harness::needs::skip;
use nemesis::Kind;
use net::Interconnect;
use options::Options;
use report::Report;
use std::{
    process::ExitCode,
    time::{Duration, Instant},
};

/// Wrong flags.
const USAGE: u8 = 2;

#[tokio::main(flavor = "multi_thread", worker_threads = 2)]
async fn main() -> ExitCode {
    let mut options = Options::parse();
    let _ = rustls::crypto::ring::default_provider().install_default();
    if options.seed == 0 {
        let clock = watchkeep_base::clock::now_unix_ms();
        options.seed = rng::Rng::new(clock).next() >> 32;
    }
    let interrupted = async {
        let kind = tokio::signal::unix::SignalKind::terminate();
        let mut terminated = tokio::signal::unix::signal(kind).unwrap();
        tokio::select! {
            _ = tokio::signal::ctrl_c() => {}
            _ = terminated.recv() => {}
        }
    };
    // Dropping the run kills the nodes and removes the network.
    tokio::select! {
        code = run(&options) => code,
        () = interrupted => ExitCode::FAILURE,
    }
}

async fn run(options: &Options) -> ExitCode {
    if let Some(figure) = &options.figure {
        return match figures::measure(figure, options).await {
            Ok(()) => ExitCode::SUCCESS,
            Err(why) => {
                eprintln!("{why}");
                ExitCode::FAILURE
            }
        };
    }
    let mut kinds = match options.kinds() {
        Ok(kinds) => kinds,
        Err(why) => {
            eprintln!("{why}");
            return ExitCode::from(USAGE);
        }
    };
    eprintln!("seed {}: the same plan again with --seed {}", options.seed, options.seed);
    if options.thanos.is_some() {
        // It would not even fit on the small disk.
        kinds.retain(|kind| *kind != Kind::DiskFull);
    }
    let disk = kinds.contains(&Kind::DiskFull);
    let interconnect = Interconnect::Router(options.seed);
    let bundle = options.thanos.as_deref();
    let cluster = match Cluster::new(&options.profile, disk, interconnect, bundle) {
        Ok(cluster) => cluster,
        Err(why) => skip(&format!("network namespaces: {why}")),
    };
    require_support(&kinds, &cluster);
    let restarter = tokio::spawn(cluster.clone().restart_exited_nodes());
    let mut report = Report::new(options, &kinds);
    for n in 0..net::N_NODES {
        cluster.node(n).start();
    }
    cluster.first_write().await;
    let compacts = match bundle {
        Some(_) => Some(Compacts::watch(&cluster).await),
        None => None,
    };
    report.first_term = cluster.leader().await.map_or(0, |leader| leader.1);
    let end = Instant::now() + Duration::from_secs_f64(options.minutes * 60.0);
    while Instant::now() < end && report.is_good() {
        let left = end - Instant::now();
        let round = run::round(&cluster, options, report.n_rounds, &kinds, left).await;
        report.add(round, &cluster);
    }
    restarter.abort();
    if let Some(compacts) = &compacts {
        compacts.print_summary();
    }
    report.finish(&cluster)
}

/// Skips the run if this machine cannot inject all of its faults. `--nemesis` selects fewer.
fn require_support(kinds: &[Kind], cluster: &Cluster) {
    if cluster.node(net::N_NODES - 1).disk().is_none() && kinds.contains(&Kind::DiskFull) {
        skip("permission to mount a tmpfs, for the fault disk-full");
    }
    if !cluster.net.has_router()
        && let Some(kind) = kinds.iter().find(|kind| kind.needs_router())
    {
        skip(&format!("/dev/net/tun, for the fault {}", kind.name()));
    }
}
