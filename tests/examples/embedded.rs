//! `embedded CONF SECONDS`: waits so long for the node, prints the portal's address, and runs until
//! standard input ends or the node fails.

use std::{
    env,
    error::Error,
    io::{self, Write as _},
    process::ExitCode,
    thread,
    time::Duration,
};
use watchkeep::embed::{self, Node, Options};

fn main() -> Result<ExitCode, Box<dyn Error>> {
    // The node starts its programs through this one, so this comes before any thread.
    if let Some(code) = embed::helper() {
        return Ok(code);
    }
    let argument = |at| env::args().nth(at).ok_or("usage: embedded CONF SECONDS");
    let limit = Duration::from_secs(argument(2)?.parse()?);
    let mut node = Node::start(Options::read(argument(1)?.as_ref())?)?;
    let handle = node.stop_handle();
    thread::spawn(move || {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        handle.stop();
    });
    writeln!(io::stdout(), "{}", node.wait_ready_timeout(limit)?.portal)?;
    node.wait()?;
    Ok(ExitCode::SUCCESS)
}
