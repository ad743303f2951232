//! Installs the agent on another machine: uploads the binary, and runs its `agent install`.

use crate::{
    api,
    exit::Stop,
    ssh::{Logins, OwnBinary, Route, quoted, targets::Target},
};
use serde_json::{Value, json};
use watchkeep_base::redact::Secret;
use watchkeep_bundle::embed;

/// The parts of an installation that are the same for all machines.
pub(super) struct Installation {
    servers: String,
    token: Secret<String>,
    binary: OwnBinary,
    logins: Logins,
    /// Further flags of `agent install`, each after a space.
    flags: &'static str,
}

/// The result for one machine.
pub(super) struct Installed {
    target: Target,
    /// The installer's output, or why it failed.
    pub(super) outcome: Result<String, String>,
}

impl Installed {
    pub(super) fn line(&self, width: usize) -> String {
        let (word, text) = match &self.outcome {
            Ok(text) => ("ok", text),
            Err(text) if text.contains(" has enrolled ") => ("not started", text),
            Err(text) => ("failed", text),
        };
        format!("{:width$}  {word:6}  {text}", self.target.to_string())
    }

    pub(super) fn to_json(&self) -> Value {
        let target = self.target.to_string();
        match &self.outcome {
            Ok(text) => json!({ "target": target, "ok": true, "text": text }),
            Err(text) => json!({ "target": target, "ok": false, "text": text }),
        }
    }
}

impl Installation {
    /// The installation of the running binary, from the cluster's responses for the installer and the token.
    pub(super) fn new(
        installer: &api::HostInstaller,
        token: &api::MadeJoinToken,
        accept: bool,
        flags: &'static str,
    ) -> Result<Self, Stop> {
        Ok(Self {
            servers: installer.servers.join(","),
            token: Secret::new(token.token.clone()),
            binary: OwnBinary::read(embed::program_bytes)?,
            logins: Logins::new(accept),
            flags,
        })
    }

    pub(super) async fn install_on(&self, target: Target) -> Installed {
        Installed { outcome: self.steps(&target).await, target }
    }

    async fn steps(&self, target: &Target) -> Result<String, String> {
        let mut shell = self.logins.root_shell(&Route::to(target).await?).await?;
        self.binary.provide(&mut shell, || ()).await?;
        let token = quoted(self.token.expose());
        let servers = quoted(&self.servers);
        // `printf` is built into the shell, so the token is no argument of a process.
        let install = format!(
            r#"printf '%s\n' {token} | "$program" agent install --server {servers} --token-file /dev/stdin{}"#,
            self.flags
        );
        // Standard error counts only after a failure.
        let script =
            format!(r#"{{ errors=$({install} 2>&1 >&3 3>&- 4<&-) || fail "$errors"; }} 3>&1"#);
        let output = shell.run(&script).await?;
        shell.close().await;
        Ok(output)
    }
}
