//! Gives a browser spec an empty cluster from the builder of the system tests. The arguments are the number of its
//! network, and how many nodes it has. It prints the first node's data directory, powers off each node whose index it
//! reads, and ends the cluster when its standard input is closed.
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
    let n_nodes = env::args().nth(2).unwrap().parse().unwrap();
    let builder = Site::builder().nodes(n_nodes).programs(ALL_PROGRAMS);
    let site = builder.network(network).intervals(2, 2).start().await;
    println!("{}", site.nodes[0].config.data().display());
    for line in io::stdin().lines() {
        site.power_off(line.unwrap().parse().unwrap());
        println!("off");
    }
}
