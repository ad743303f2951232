//! Runs a program on the sending node. It reads the webhook's JSON on standard input, and its exit code gives the
//! result: 0 means delivered, and 75 asks for a retry (`EX_TEMPFAIL` of `sysexits.h`).

use super::{Channel, reply::outcome};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use futures_util::future::BoxFuture;
use std::time::Duration;
use tokio::sync::Semaphore;
use watchkeep_egress::program::{ProgramOutput, Programs};
use watchkeep_model::{process::RunOutput, spec::channel};

/// The most concurrent runs of one channel's program.
const MAX_CONCURRENT: usize = 4;
/// "Try again later."
const TEMPFAIL: i32 = 75;

pub(super) struct Exec {
    program: String,
    timeout: Duration,
    programs: Programs,
    permits: Semaphore,
}

impl Exec {
    pub(super) fn new(settings: channel::Exec, programs: Programs) -> Self {
        Self {
            program: settings.program,
            timeout: Duration::from_secs(u64::from(settings.timeout_seconds.clamp(1, 120))),
            programs,
            permits: Semaphore::new(MAX_CONCURRENT),
        }
    }

    async fn deliver(&self, message: &Message) -> Outcome {
        let Ok(mut stdin) = serde_json::to_vec(message) else {
            return outcome(Class::Rejected, "the message cannot be written as JSON");
        };
        // Shells read lines.
        stdin.push(b'\n');
        let Ok(_permit) = self.permits.acquire().await else {
            return outcome(Class::Retry, "the channel is closed");
        };
        match self.programs.run(&self.program, stdin, self.timeout).await {
            ProgramOutput::Ended(output) => classify(&output),
            ProgramOutput::Lost(reason) => {
                Outcome::with_cause(Class::Unknown, Cause::NoAnswer, reason)
            }
            ProgramOutput::NotStarted(reason) => {
                Outcome::with_cause(Class::Retry, Cause::Settings, reason)
            }
        }
    }
}

/// Classifies the exit code, and quotes the program's first line of output.
fn classify(output: &RunOutput) -> Outcome {
    let lines = output.stderr.lines().chain(output.stdout.lines()).map(str::trim);
    let first_line = lines.filter(|line| !line.is_empty()).map(printable).next();
    let first_line = first_line.map(|line| format!(": {line}")).unwrap_or_default();
    let Some(code) = output.code else {
        let detail = format!("ended by a signal{first_line}");
        return Outcome::with_cause(Class::Unknown, Cause::NoAnswer, detail);
    };
    let detail = format!("exit code {code}{first_line}");
    match code {
        0 => outcome(Class::Delivered, format!("delivered ({detail})")),
        TEMPFAIL => Outcome::with_cause(Class::Retry, Cause::Busy, detail),
        _ => Outcome::with_cause(Class::Rejected, Cause::Refused, detail),
    }
}

/// Replaces control characters, such as a terminal's colour codes.
fn printable(line: &str) -> String {
    line.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

impl Channel for Exec {
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome> {
        Box::pin(self.deliver(message))
    }
}

#[cfg(test)]
mod tests;
