//! Gives a browser spec an empty cluster from the builder of the system tests. The argument is the number of its
//! network. It prints the node's data directory, and ends the cluster when its standard input is closed.
#![allow(
    unreachable_pub,
    dead_code,
    clippy::unwrap_used,
    clippy::print_stdout,
    clippy::print_stderr,
    clippy::disallowed_methods,
    reason = "tests"
)]

#[path = "../it/harness/mod.rs"]
mod harness;

use harness::site::{Site, program::ALL_PROGRAMS};
use std::{env, io};

#[tokio::main(worker_threads = 1)]
async fn main() {
    let network = env::args().nth(1).unwrap().parse().unwrap();
    let site =
        Site::builder().programs(ALL_PROGRAMS).network(network).intervals(2, 2).start().await;
    println!("{}", site.nodes[0].config.data().display());
    io::copy(&mut io::stdin(), &mut io::sink()).unwrap();
}
