//! A program on the node that sends: it reads the message as JSON, the same as a webhook gets, and its exit code
//! says what became of it. 0 is delivered, and 75 asks to be tried again (`EX_TEMPFAIL` of `sysexits.h`).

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

/// Of the same program at once.
const PLACES: usize = 4;
/// "Try again later."
const TEMPFAIL: i32 = 75;

/// A program.
pub(super) struct Exec {
    program: String,
    timeout: Duration,
    programs: Programs,
    places: Semaphore,
}

impl Exec {
    pub(super) fn new(settings: channel::Exec, programs: Programs) -> Self {
        Self {
            program: settings.program,
            timeout: Duration::from_secs(u64::from(settings.timeout_seconds.clamp(1, 120))),
            programs,
            places: Semaphore::new(PLACES),
        }
    }

    async fn deliver(&self, message: &Message) -> Outcome {
        let Ok(mut stdin) = serde_json::to_vec(message) else {
            return outcome(Class::Rejected, "the message cannot be written as JSON");
        };
        // Shells read lines.
        stdin.push(b'\n');
        let Ok(_place) = self.places.acquire().await else {
            return outcome(Class::Retry, "the channel is closed");
        };
        match self.programs.run(&self.program, stdin, self.timeout).await {
            ProgramOutput::Ended(output) => classify(&output),
            ProgramOutput::Lost(why) => Outcome::with_cause(Class::Unknown, Cause::NoAnswer, why),
            ProgramOutput::NotStarted(why) => {
                Outcome::with_cause(Class::Retry, Cause::Settings, why)
            }
        }
    }
}

/// With the first words of the program itself.
fn classify(output: &RunOutput) -> Outcome {
    let lines = output.stderr.lines().chain(output.stdout.lines()).map(str::trim);
    let words = lines.filter(|line| !line.is_empty()).map(printable).next();
    let words = words.map(|line| format!(": {line}")).unwrap_or_default();
    let Some(code) = output.code else {
        let said = format!("ended by a signal{words}");
        return Outcome::with_cause(Class::Unknown, Cause::NoAnswer, said);
    };
    let said = format!("exit code {code}{words}");
    match code {
        0 => outcome(Class::Delivered, format!("delivered ({said})")),
        TEMPFAIL => Outcome::with_cause(Class::Retry, Cause::Busy, said),
        _ => Outcome::with_cause(Class::Rejected, Cause::Refused, said),
    }
}

/// Without what colours a terminal.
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
