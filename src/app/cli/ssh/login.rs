//! Signs in to a machine, and becomes root there.

use super::{
    askpass::Askpass,
    route::Route,
    secrets::{Attempt, Secrets},
    session::{Response, SHELL, Session},
};
use crate::terminal;
use std::time::Duration;
use tokio::io::AsyncWriteExt as _;
use watchkeep_base::redact::Secret;

/// Not counting the time at a prompt.
const TIMEOUT: Duration = Duration::from_mins(2);
const NO_SHELL: &str = "its shell has not started in two minutes: does its profile wait for input, or start another shell?";
const NO_PASSWORD: &str = "it accepts none of ssh's keys, and asks for a password: run this at a terminal, or use `ssh-copy-id`";
const NO_PASSPHRASE: &str =
    "ssh's key has a passphrase: run this at a terminal, or after `ssh-add`";
const NO_SUDO_PASSWORD: &str =
    "sudo asks for a password: run this at a terminal, or sign in as root";

/// What the sign-ins of one command share.
pub(crate) struct Logins {
    accepts_new_keys: bool,
    secrets: Secrets,
}

impl Logins {
    pub(crate) fn new(accepts_new_keys: bool) -> Self {
        Self { accepts_new_keys, secrets: Secrets::new(terminal::ask_verbatim) }
    }

    pub(crate) async fn root_shell(&self, route: &Route) -> Result<Session, String> {
        // A terminal is slower and may be forbidden, so it is only for sudo's `requiretty`.
        match self.become_root(route, self.sign_in(route, "-T").await?).await {
            Err(error) if error.contains("must have a tty") => {
                self.become_root(route, self.sign_in(route, "-tt").await?).await
            }
            outcome => outcome,
        }
    }

    async fn sign_in(&self, route: &Route, terminal_flag: &str) -> Result<Session, String> {
        let failed = |error: std::io::Error| format!("cannot receive ssh's prompts: {error}");
        let askpass = Askpass::listen().map_err(failed)?;
        let mut flags = vec![terminal_flag];
        // OpenSSH before 7.6 lacks `accept-new`.
        flags.extend(self.accepts_new_keys.then_some("-oStrictHostKeyChecking=ask"));
        let line = route.command(&flags, &format!("exec sh -c '{SHELL}'"));
        let mut shell = Session::start(&line, &askpass.env())?;
        let pid = shell.pid();
        let mut attempt = self.secrets.attempt();
        let mut has_locked_key = false;
        let greeting = loop {
            let (prompt, mut stream) = tokio::select! {
                greeting = shell.output() => break greeting,
                prompt = askpass.next(pid) => prompt.map_err(failed)?,
                () = tokio::time::sleep(TIMEOUT) => return Err(NO_SHELL.into()),
            };
            match self.reply(route, &prompt, &mut attempt).await {
                Some(reply) => stream.write_all(reply.expose().as_bytes()).await.map_err(failed)?,
                // ssh goes on with its next key.
                None if prompt.contains("passphrase") => has_locked_key = true,
                None if has_locked_key => return Err(NO_PASSPHRASE.into()),
                None => return Err(NO_PASSWORD.into()),
            }
        };
        if has_locked_key && greeting.as_ref().is_err_and(|it| it.contains("Permission denied")) {
            return Err(NO_PASSPHRASE.into());
        }
        greeting?;
        attempt.succeed();
        Ok(shell)
    }

    async fn reply(
        &self,
        route: &Route,
        prompt: &str,
        attempt: &mut Attempt<'_>,
    ) -> Option<Secret<String>> {
        if prompt.contains("(yes/no") {
            let agrees = self.accepts_new_keys && prompt.starts_with("The authenticity of host");
            return Some(Secret::new(if agrees { "yes" } else { "no" }.to_owned()));
        }
        let shown = format!("{}: {}", route.target, prompt.replace(char::is_control, " "));
        // A notice to touch a security key.
        if prompt.starts_with("Confirm user presence") {
            crate::output::note(&shown);
            return Some(Secret::new(String::new()));
        }
        attempt.get(route.purpose_of(prompt).as_slice(), shown).await
    }

    async fn become_root(&self, route: &Route, mut shell: Session) -> Result<Session, String> {
        // With `exec`, no shell is left that could take the password for a command.
        let sudo = format!(r#"LC_ALL=C exec sudo -S -p "$(mark password)" sh -c '{SHELL}'"#);
        shell.send_line(&format!(r#"[ "$(id -u)" = 0 ] || {sudo}; mark ok"#)).await;
        let purposes = [format!("sudo {}", route.user), route.login_purpose()];
        let mut attempt = self.secrets.attempt();
        while matches!(shell.response().await?, Response::PasswordPrompt) {
            let prompt = format!("sudo password for {}: ", route.target);
            let password = attempt.get(&purposes, prompt).await.ok_or(NO_SUDO_PASSWORD)?;
            shell.send_line(password.expose()).await;
        }
        attempt.succeed();
        Ok(shell)
    }
}
