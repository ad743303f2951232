//! `watchkeep run`: runs a command as if by itself, and reports it. Trouble with a report is only a warning.

use crate::{
    Common,
    client::{self, Client},
    exit::{Outcome, Stop},
    output,
};
use anyhow::{Context as _, anyhow};
use clap::Args;
use reqwest::Method;
use rustix::process::{Pid, Signal, kill_process};
use std::{
    cell::RefCell,
    collections::VecDeque,
    ffi::OsString,
    io::{self, Write},
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncReadExt as _},
    process::Child,
    signal::unix::{SignalKind, signal},
    time::timeout,
};
use watchkeep_base::text_file;

/// As much as a node keeps.
const OUTPUT_BYTES: usize = 10_000;
const START_TIMEOUT: Duration = Duration::from_secs(5);
/// Longer than a node waits for a quorum.
const END_TIMEOUT: Duration = Duration::from_secs(40);
/// A daemon that the command has started may keep its output open for ever.
const DRAIN: Duration = Duration::from_secs(1);
/// As a shell says it.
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
    job: Option<String>,
    /// File with the job's address instead, one line for each node
    #[arg(long, value_name = "FILE", conflicts_with = "job")]
    address_file: Option<PathBuf>,
    /// The program and its arguments
    #[arg(last = true, required = true, value_name = "COMMAND")]
    command: Vec<OsString>,
}

pub(crate) fn run(common: &Common, args: &RunArgs) -> Outcome {
    let code = client::run(async {
        let tail = RefCell::new(VecDeque::new());
        report(common, args, "start", Vec::new(), START_TIMEOUT).await;
        let code = execute(&args.command, &tail).await.unwrap_or_else(|error| {
            let message = format!("{}: {error}", args.command[0].display());
            output::talk(&message);
            tail.borrow_mut().extend(message.bytes());
            CANNOT_START
        });
        report(common, args, &code.to_string(), tail.take().into(), END_TIMEOUT).await;
        Ok(code)
    })?;
    std::process::exit(code.into())
}

async fn report(common: &Common, args: &RunArgs, event: &str, body: Vec<u8>, limit: Duration) {
    let send = async {
        let (client, key) = match (&args.address_file, &args.job) {
            (Some(file), _) => from_file(common, file)?,
            (None, name) => from_name(common, name.as_deref().unwrap_or_default()).await?,
        };
        let path = format!("/ping/{key}/{event}");
        client.send(Method::POST, &path, |request| request.body(body.clone())).await
    };
    let reason = match timeout(limit, send).await {
        Ok(Ok(_)) => return,
        Ok(Err(Stop::Failed(error))) => format!("{error:#}"),
        Ok(Err(Stop::Usage(text))) => text,
        Err(_) => format!("no response within {} s", limit.as_secs()),
    };
    let what = if event == "start" { "start" } else { "end" };
    output::talk(&format!("warning: the {what} of the job was not reported: {reason}"));
}

async fn from_name(common: &Common, name: &str) -> Result<(Client, String), Stop> {
    let client = Client::new(common)?;
    let status = super::status(&client, name).await?;
    let key = status["address"].as_str().and_then(|it| it.rsplit('/').next()).map(str::to_owned);
    Ok((client, key.context("reporting takes the right to change the job")?))
}

fn from_file(common: &Common, file: &Path) -> Result<(Client, String), Stop> {
    let text = text_file::read(file).with_context(|| format!("reading {}", file.display()))?;
    let addresses: Option<Vec<_>> =
        text.split_whitespace().map(|it| it.rsplit_once("/ping/")).collect();
    let Some([(_, key), ..]) = addresses.as_deref() else {
        return Err(anyhow!(
            "{} must hold addresses like https://NODE:8420/ping/…",
            file.display()
        )
        .into());
    };
    let key = key.trim_end_matches('/').to_owned();
    let servers = addresses.iter().flatten().map(|(server, _)| (*server).to_owned()).collect();
    Ok((Client::nobody(servers, &client::pin(common.ca.as_deref(), None)?)?, key))
}

/// Returns the exit code, which is 128 + the signal for a command that was killed.
async fn execute(command: &[OsString], tail: &RefCell<VecDeque<u8>>) -> io::Result<u8> {
    #[expect(clippy::disallowed_methods, reason = "a command of the user's, outside of any node")]
    let mut process = tokio::process::Command::new(&command[0]);
    let mut child =
        process.args(&command[1..]).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let (stdout, stderr) = (child.stdout.take(), child.stderr.take());
    let mut copying = std::pin::pin!(async {
        tokio::join!(copy(stdout, io::stdout(), tail), copy(stderr, io::stderr(), tail));
    });
    let mut waiting = std::pin::pin!(wait(&mut child));
    tokio::select! {
        () = &mut copying => waiting.await,
        code = &mut waiting => {
            let _ = timeout(DRAIN, copying).await;
            code
        }
    }
}

/// Passes signals on, so that the command ends and its end is reported.
async fn wait(child: &mut Child) -> io::Result<u8> {
    let (mut terminate, mut interrupt) =
        (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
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

async fn copy(
    from: Option<impl AsyncRead + Unpin>,
    mut to: impl Write,
    tail: &RefCell<VecDeque<u8>>,
) {
    let Some(mut from) = from else { return };
    let mut buffer = vec![0; 65_536];
    while let Ok(count @ 1..) = from.read(&mut buffer).await {
        let mut tail = tail.borrow_mut();
        tail.extend(&buffer[..count]);
        let excess = tail.len().saturating_sub(OUTPUT_BYTES);
        tail.drain(..excess);
        // Closing the pipe passes the failure on, or a backup into a full disk would succeed.
        if to.write_all(&buffer[..count]).and_then(|()| to.flush()).is_err() {
            return;
        }
    }
}
