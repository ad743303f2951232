//! A machine that is being installed: this one, or another over SSH.

use super::step::Step;
use crate::{
    output,
    ssh::{self, OwnBinary, STAGED, Ssh},
};
use serde::de::DeserializeOwned;
use watchkeep_peer::resolve;

pub(super) struct Machine {
    /// The host that ssh connects to.
    pub(super) name: String,
    /// `None` for this machine.
    ssh: Option<Ssh>,
    /// The path of this binary there.
    program: String,
}

impl Machine {
    pub(super) fn local(name: String) -> Self {
        Self { name, ssh: None, program: OwnBinary::path() }
    }

    /// Root needs no key to sign in to its own machine.
    pub(super) async fn at(ssh: Ssh) -> Result<Self, String> {
        let (name, is_direct) =
            ssh.host().await.map_err(|error| format!("{}: {error}", ssh.target))?;
        let is_own =
            resolve::lookup(&name).await.is_ok_and(|all| all.into_iter().any(resolve::is_own));
        if is_own && is_direct && rustix::process::geteuid().is_root() {
            return Ok(Self::local(name));
        }
        Ok(Self { name, ssh: Some(ssh), program: String::new() })
    }

    pub(super) fn show(&self, text: &str) {
        output::note(&format!("{}: {text}", self.name));
    }

    /// Call it before the first step.
    pub(super) async fn upload(&mut self, binary: &OwnBinary) -> Result<(), String> {
        if let Some(ssh) = &self.ssh {
            self.show(&format!(
                "signing in, to send the program ({} MB)",
                binary.bytes.div_ceil(1_000_000)
            ));
            self.program = ssh.upload(binary).await.map_err(|error| self.named(&error))?;
        }
        Ok(())
    }

    pub(super) async fn run<T: DeserializeOwned>(&self, step: &Step) -> Result<T, String> {
        let request = serde_json::to_vec(step).map_err(|error| error.to_string())?;
        let line = [&self.program, "service", "step"].map(str::to_owned);
        let response = match &self.ssh {
            Some(ssh) => ssh.run(&line.join(" "), request).await,
            None => ssh::run(line.into(), request).await,
        };
        // The parser's own error could quote a secret.
        serde_json::from_str(&response.map_err(|error| self.named(&error))?)
            .map_err(|_| self.named("its shell printed unexpected output"))
    }

    pub(super) async fn remove_upload(&self) {
        if let Some(ssh) = self.ssh.as_ref().filter(|_| self.program == STAGED)
            && let Err(error) = ssh.run(&format!("rm -f {STAGED}"), Vec::new()).await
        {
            self.show(&format!("{STAGED} was not removed: {error}"));
        }
    }

    fn named(&self, error: &str) -> String {
        format!("{}: {error}", self.name)
    }
}
