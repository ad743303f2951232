//! `watchkeep run`: runs a command transparently, and reports its start and end. A failed report is only a warning.

use super::report::Reporter;
use crate::{Common, client, exit::Outcome, output};
use clap::Args;
use rustix::process::{Pid, Signal, kill_process};
use std::{
    cell::RefCell,
    collections::VecDeque,
    ffi::OsString,
    io::{self, Write},
    os::unix::process::ExitStatusExt as _,
    path::PathBuf,
    process::Stdio,
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncReadExt as _},
    process::Child,
    signal::unix::{SignalKind, signal},
    time::timeout,
};

/// The most output that a node stores.
const OUTPUT_BYTES: usize = 10_000;
/// A daemon that the command has started may keep its output open for ever.
const DRAIN: Duration = Duration::from_secs(1);
/// The exit code that a shell uses for this.
const CANNOT_START: u8 = 127;

#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep run --job backup -- /usr/local/bin/backup --full
  watchkeep run --address-file backup.address --ca ca.pem -- ./backup

Reports the start, the exit code and the last lines. Its own exit code is the
command's.")]
pub(crate) struct RunArgs {
    /// Name of the job; needs the node's socket, a login or a token
    #[arg(long, value_name = "NAME", required_unless_present = "address_file")]
    pub(super) job: Option<String>,
    /// File with the job's address instead, one line for each node
    #[arg(long, value_name = "FILE", conflicts_with = "job")]
    pub(super) address_file: Option<PathBuf>,
    /// The program and its arguments
    #[arg(last = true, required = true, value_name = "COMMAND")]
    command: Vec<OsString>,
}

pub(crate) fn run(common: &Common, args: &RunArgs) -> Outcome {
    let code = client::run(async {
        let tail = RefCell::new(VecDeque::new());
        let reporter = Reporter::new(common, args);
        let is_start_pending = reporter.start().await;
        let mut execution = std::pin::pin!(execute(&args.command, &tail));
        let executed = tokio::select! {
            biased;
            executed = &mut execution => executed,
            () = reporter.retry_start(), if is_start_pending => execution.await,
        };
        let code = executed.unwrap_or_else(|error| {
            let message = format!("{}: {error}", args.command[0].display());
            output::note(&message);
            tail.borrow_mut().extend(message.bytes());
            CANNOT_START
        });
        let output = Vec::from(tail.take());
        tokio::select! {
            () = reporter.end(code, &output) => {}
            Ok(()) = interrupted() => {
                output::note("warning: the end of the job was not reported: interrupted");
            }
        }
        Ok(code)
    })?;
    std::process::exit(code.into())
}

/// Once the command has run, these signals no longer end this process by themselves.
async fn interrupted() -> io::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    tokio::select! {
        _ = terminate.recv() => Ok(()),
        _ = interrupt.recv() => Ok(()),
    }
}

/// Returns the exit code, which is 128 + the signal for a command that was killed.
async fn execute(command: &[OsString], tail: &RefCell<VecDeque<u8>>) -> io::Result<u8> {
    #[expect(clippy::disallowed_methods, reason = "a command of the user's, outside of any node")]
    let mut process = tokio::process::Command::new(&command[0]);
    let mut child =
        process.args(&command[1..]).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let mut stdout = child.stdout.take();
    let mut stderr = child.stderr.take();
    let code = {
        let mut copying = std::pin::pin!(async {
            // If both outputs are ready, standard error is copied last, since messages show the last line as the reason.
            tokio::join!(biased; copy(&mut stdout, io::stdout(), tail), copy(&mut stderr, io::stderr(), tail));
        });
        let mut waiting = std::pin::pin!(wait(&mut child));
        tokio::select! {
            () = &mut copying => waiting.await,
            code = &mut waiting => {
                let _ = timeout(DRAIN, copying).await;
                code
            }
        }
    };
    hand_over(stdout, io::stdout().into());
    hand_over(stderr, io::stderr().into());
    code
}

/// A child in the background may still write, and would be killed by a closed pipe. `cat` outlives this process.
fn hand_over(pipe: Option<impl TryInto<Stdio>>, to: Stdio) {
    let Some(Ok(pipe)) = pipe.map(TryInto::try_into) else { return };
    #[expect(
        clippy::disallowed_methods,
        reason = "part of a command of the user's, outside of any node"
    )]
    let mut cat = std::process::Command::new("cat");
    if let Err(error) = cat.stdin(pipe).stdout(to).stderr(Stdio::null()).spawn() {
        output::note(&format!("warning: the output of background processes is lost: cat: {error}"));
    }
}

/// Passes signals on, so that the command ends and its end is reported.
async fn wait(child: &mut Child) -> io::Result<u8> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    loop {
        let received = tokio::select! {
            status = child.wait() => {
                let status = status?;
                let code = status.code().unwrap_or_else(|| 128 + status.signal().unwrap_or(0));
                return Ok(u8::try_from(code).unwrap_or(u8::MAX));
            }
            _ = terminate.recv() => Signal::TERM,
            _ = interrupt.recv() => Signal::INT,
        };
        if let Some(pid) = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
            let _ = kill_process(pid, received);
        }
    }
}

/// Closes the pipe at its end, or when `to` fails.
async fn copy(
    pipe: &mut Option<impl AsyncRead + Unpin>,
    mut to: impl Write,
    tail: &RefCell<VecDeque<u8>>,
) {
    let Some(from) = pipe else { return };
    let mut buffer = vec![0; 65_536];
    while let Ok(count @ 1..) = from.read(&mut buffer).await {
        let mut tail = tail.borrow_mut();
        tail.extend(&buffer[..count]);
        let excess = tail.len().saturating_sub(OUTPUT_BYTES);
        tail.drain(..excess);
        // Closing the pipe passes the failure on, or a backup into a full disk would succeed.
        if to.write_all(&buffer[..count]).and_then(|()| to.flush()).is_err() {
            break;
        }
    }
    *pipe = None;
}
