//! Every pack against the real server that it monitors: found by itself, every rule fired by a real fault,
//! down everywhere once it is stopped, every panel with data.
//! `scripts/packs [NAME…]` runs it and says which ran.
//!
//! ```text
//! cases/NAME.yaml ─► a machine with the server ─► what the node found there ─► the pack's form
//!                                             faults, one after the other ─► alerts ─► panels
//!                                                      the last one ─► down in every view, two messages
//! ```
//! The machines of a round live at the same time, on one wire with one node. Rules fire after minutes, which nobody
//! waits for here: in the store of this run they have no `for` and look back over [`watch::SPAN`].

#![allow(clippy::unwrap_used, reason = "a harness that fails should say so loudly")]
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "the lines are the product")]
#![allow(unreachable_pub, missing_docs, reason = "a program, not a library")]
#![allow(clippy::disallowed_methods, reason = "starts the program under test")]
#![allow(dead_code, reason = "parts are shared with the tests")]

mod case;
#[path = "../it/hosts/chat.rs"]
mod chat;
mod down;
mod first_steps;
#[path = "../it/harness/mod.rs"]
mod harness;
mod slow;
mod watch;

use crate::harness::site::{Site, machines::MachineSite, program::ALL_PROGRAMS};
use case::Case;
use chat::Chat;
use clap::Parser;
use harness::nodes::log_tail;
use std::{
    collections::BTreeSet,
    fs,
    panic::{AssertUnwindSafe, catch_unwind},
    process::ExitCode,
    thread,
    time::Instant,
};
use tokio::runtime::Handle;
use watch::Watch;
use watchkeep_pack::{self as pack, Pack};

/// Packs without a server of their own; `tests/it` has their faults.
const IN_SYSTEM_TESTS: [&str; 7] =
    ["job", "push", "check", "containers", "application", "endpoint", "requests"];
/// They have a round of their own: beside all the others, two cores would not answer scrapes in time.
const HEAVY: [&str; 4] = ["java", "elasticsearch", "mongodb", "kafka"];

/// Real servers, real faults. Needs root, and says so when it has to skip.
#[derive(Debug, Parser)]
#[command(name = "packs", after_help = "Example: scripts/packs redis postgres")]
struct Options {
    /// Packs to try; all if none is named.
    names: Vec<String>,
}

#[tokio::main(flavor = "multi_thread", worker_threads = 2)]
async fn main() -> ExitCode {
    let options = Options::parse();
    let _ = rustls::crypto::ring::default_provider().install_default();
    if let Some(name) = options.names.iter().find(|name| pack::built_in::get(name).is_none()) {
        eprintln!("error: there is no pack `{name}`");
        return ExitCode::from(2);
    }
    let is_wanted = |pack: &&Pack| {
        let name = pack.name.as_str();
        !IN_SYSTEM_TESTS.contains(&name)
            && (options.names.is_empty() || options.names.iter().any(|it| it == name))
    };
    let wanted: Vec<&'static Pack> =
        pack::built_in::all().iter().map(|pack| &**pack).filter(is_wanted).collect();
    let rounds: (Vec<_>, Vec<_>) = wanted.iter().partition(|it| !HEAVY.contains(&it.name.as_str()));
    let mut code = ExitCode::SUCCESS;
    for packs in [rounds.0, rounds.1].iter().filter(|packs| !packs.is_empty()) {
        let site = Site::builder()
            .programs(ALL_PROGRAMS)
            .real_timers()
            .intervals(2, 2)
            .start_on_machines()
            .await;
        let chat = Chat::open(&site).await;
        declare(&site).await;
        if !all(&site, &chat, packs) {
            eprintln!("--- end of the log of the node ---\n{}", log_tail(&site.node.log()));
            code = ExitCode::FAILURE;
        }
    }
    code
}

/// What all of them need.
async fn declare(site: &MachineSite) {
    // Targets are to fall here, whatever was changed before.
    site.on_node("watchkeep settings set safety.undo=false");
    // One for each pack, so that its state and its availability are about that pack alone.
    let project = |pack: &Pack| format!("---\nkind: project\nname: {}\nspec: {{}}\n", pack.name);
    let projects: String = pack::built_in::all().iter().map(|pack| project(pack)).collect();
    site.apply(&projects).await;
    // With its rules, `JavaRequestsFail` would give way.
    let rule = "{alert: RequestsFail, expr: up < 0, disabled: true}";
    site.apply(&format!("{{kind: rule-group, name: requests, labels: {{pack: requests}}, spec: {{rules: [{rule}]}}}}")).await;
}

/// Tries them together. Says whether all went well; one that does not keeps no other from being tried.
fn all(site: &MachineSite, chat: &Chat, packs: &[&'static Pack]) -> bool {
    let mut watches = Vec::new();
    for (n, &pack) in packs.iter().enumerate() {
        let start = || Watch::start(site, chat, pack, Case::read(&pack.name), n + 10);
        match catch_unwind(AssertUnwindSafe(start)) {
            Ok(watch) => watches.push(watch),
            Err(_) => println!("{}: FAILED at the start of its server, see above", pack.name),
        }
    }
    let names: Vec<String> =
        watches.iter().map(|watch| format!("root@{}\n", watch.pack.name)).collect();
    fs::write(site.node.home.join("hosts.txt"), names.concat()).unwrap();
    let add = "watchkeep host add --from hosts.txt --parallel 2";
    let added = site.node.run(&site.programs, add);
    if !added.status.success() {
        println!("not all machines are hosts: {}", String::from_utf8_lossy(&added.stdout));
        println!("{}", String::from_utf8_lossy(&added.stderr));
    }

    // Each in a thread of its own: what a fault waits for holds up no other.
    let runtime = &Handle::current();
    let mut n_passed = 0;
    thread::scope(|scope| {
        let threads = watches.iter().map(|watch| {
            let named = thread::Builder::new().name(watch.pack.name.to_string());
            named.spawn_scoped(scope, move || attend(watch, runtime)).unwrap()
        });
        let threads: Vec<_> = threads.collect();
        for (watch, thread) in watches.iter().zip(threads) {
            match thread.join() {
                Ok(()) => n_passed += 1,
                Err(_) => {
                    println!("{}: FAILED, see above. {}", watch.pack.name, watch.last_words())
                }
            }
        }
    });
    let are_full = dashboards(site, packs);
    are_full && n_passed == packs.len()
}

/// Tries one of them to its end.
fn attend(watch: &Watch<'_>, runtime: &Handle) {
    let began = Instant::now();
    runtime.block_on(watch.whole());
    println!("{}: ok after {:.0?}: {}", watch.pack.name, began.elapsed(), watch.case.said());
}

/// Looks at those that some packs have together. Says whether there is data in all of their panels.
fn dashboards(site: &MachineSite, packs: &[&'static Pack]) -> bool {
    let tried = |pack: &Pack| packs.iter().any(|it| it.name == pack.name);
    let shared: BTreeSet<&str> = packs.iter().filter_map(|it| it.dashboard.as_deref()).collect();
    let mut are_full = true;
    for dashboard in shared {
        let mut its =
            pack::built_in::all().iter().filter(|it| it.dashboard.as_deref() == Some(dashboard));
        if !its.all(|pack| tried(pack)) {
            println!("dashboard {dashboard}: NOT LOOKED AT, since not all of its packs were tried");
            continue;
        }
        let empty = watch::empty_panels(site, &watch::built_in(dashboard));
        are_full &= empty.is_empty();
        println!("dashboard {dashboard}: panels without data: {empty:?}");
    }
    are_full
}
