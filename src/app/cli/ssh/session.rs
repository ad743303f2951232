//! Requests to a shell or a program, here or behind ssh. A request is one line. Its response is any text and then a
//! marker, so that greetings and warnings do no harm. A failure ends the session, and its last output says why.

use super::failure;
use std::{collections::BTreeMap, time::Duration};
use tokio::{
    io::{AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWriteExt as _, BufReader},
    process::{Child, ChildStdin, ChildStdout},
    task::JoinHandle,
    time::timeout,
};
use watchkeep_supervise::piped;

/// What `mark ok` prints.
pub(crate) const OK: &str = "\x1ewk:ok\x1f";
/// What `mark password` prints.
const PASSWORD: &str = "\x1ewk:password\x1f";
const MARKER_END: u8 = 0x1f;
/// The last request.
pub(crate) const EXIT: &str = "exit";
/// Runs each line of its input. It has no `'`, `!`, `\\` or line break, which tcsh or fish would read differently.
/// `stty` makes a terminal pass all bytes unchanged.
pub(super) const SHELL: &str = concat!(
    // If ssh passed this on, the program there would take its arguments for a prompt.
    "unset WATCHKEEP_ASKPASS; ",
    "exec 2>&1; stty raw -echo -iexten 2>/dev/null; ",
    r#"mark() { printf "\036wk:%s\037" "$1"; }; fail() { echo "$*"; exit 1; }; "#,
    r#"mark ok; while IFS= read -r line; do eval "$line"; done"#
);
/// Longer than a restart of the service may take.
const TIMEOUT: Duration = Duration::from_mins(30);
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) struct Session {
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    errors: Option<JoinHandle<Vec<u8>>>,
    /// The output since the last marker.
    pending: Vec<u8>,
}

pub(super) enum Response {
    Done(String),
    PasswordPrompt,
}

impl Session {
    pub(crate) fn start(line: &[String], env: &BTreeMap<String, String>) -> Result<Self, String> {
        let mut child =
            piped::spawn(line, env).map_err(|it| format!("cannot run {}: {it}", line[0]))?;
        let pipes = child.stdin.take().zip(child.stdout.take()).zip(child.stderr.take());
        let ((input, output), mut stderr) = pipes.ok_or("a pipe is missing")?;
        let errors = tokio::spawn(async move {
            let mut all = Vec::new();
            let _ = stderr.read_to_end(&mut all).await;
            all
        });
        Ok(Self {
            child,
            input,
            output: BufReader::new(output),
            errors: Some(errors),
            pending: Vec::new(),
        })
    }

    pub(super) fn pid(&self) -> Option<u32> {
        self.child.id()
    }

    /// Has the shell run a script of one line, and returns its output.
    pub(crate) async fn run(&mut self, script: &str) -> Result<String, String> {
        self.send_line(&format!("{script}; mark ok")).await;
        self.output().await
    }

    /// If it cannot be sent, the next response says why.
    pub(crate) async fn send_line(&mut self, line: &str) {
        let _ = self.input.write_all(format!("{line}\n").as_bytes()).await;
    }

    pub(super) async fn send(&mut self, mut data: impl AsyncRead + Unpin) -> Result<(), String> {
        match tokio::io::copy(&mut data, &mut self.input).await {
            Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => Err(error.to_string()),
            _ => Ok(()),
        }
    }

    /// The text of the next response. Cancel safe.
    pub(crate) async fn output(&mut self) -> Result<String, String> {
        match self.response().await? {
            Response::Done(text) => Ok(text),
            Response::PasswordPrompt => Err("it unexpectedly asks for a password".into()),
        }
    }

    pub(super) async fn response(&mut self) -> Result<Response, String> {
        loop {
            let read =
                timeout(TIMEOUT, self.output.read_until(MARKER_END, &mut self.pending)).await;
            if !matches!(read.map_err(|_| "it has stopped responding")?, Ok(1..)) {
                return Err(self.failure().await);
            }
            let response = match self.pending.strip_suffix(OK.as_bytes()) {
                Some(text) => Response::Done(String::from_utf8_lossy(text).trim().to_owned()),
                None if self.pending.ends_with(PASSWORD.as_bytes()) => Response::PasswordPrompt,
                None => continue,
            };
            self.pending.clear();
            return Ok(response);
        }
    }

    async fn failure(&mut self) -> String {
        let code = self.exit_code().await;
        // A proxy command may outlive ssh, and keep the pipe open.
        let errors = match self.errors.take() {
            Some(task) => timeout(EXIT_TIMEOUT, task).await.ok().and_then(Result::ok),
            None => None,
        };
        let errors = errors.unwrap_or_default();
        failure::explain(
            code,
            &String::from_utf8_lossy(&self.pending),
            &String::from_utf8_lossy(&errors),
        )
    }

    async fn exit_code(&mut self) -> Option<i32> {
        timeout(EXIT_TIMEOUT, self.child.wait()).await.ok()?.ok()?.code()
    }

    pub(crate) async fn close(mut self) {
        self.send_line(EXIT).await;
        self.exit_code().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ssh::quoted;

    #[tokio::test]
    async fn a_greeting_is_skipped_and_a_failure_ends_the_session_with_its_reason() {
        assert!(!SHELL.contains(['\'', '!', '\n']) && !SHELL.contains(r"\\"));
        let login = format!("printf 'Hello\\037'; echo noise >&2; exec sh -c '{SHELL}'");
        let line = ["sh", "-c", &login].map(str::to_owned);
        let mut shell = Session::start(&line, &std::env::vars().collect()).unwrap();
        shell.output().await.unwrap();
        let text = r"it's  $HOME\n!";
        assert_eq!(shell.run(&format!("printf %s {}", quoted(text))).await.unwrap(), text);
        assert_eq!(shell.run("fail no room").await.unwrap_err(), "no room");
        assert!(shell.run("true").await.is_err());
    }
}
