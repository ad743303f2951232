//! Installs the agent on another machine with the system's ssh. That machine needs only a shell. The binary and the
//! token are sent on standard input, so the token is in no argument.
//!
//! ```text
//!   ssh HOST  checks the machine, and stores the binary from standard input ─► its path
//!   ssh HOST  that binary: `agent install`, with the token on standard input
//! ```

use super::{super::exit::Stop, targets::Target};
use anyhow::Context as _;
use serde_json::{Value, json};
use std::{collections::BTreeMap, fs::File, io::Read as _, time::Duration};
use watchkeep_base::{error_chain::ErrorChain, redact::Secret};
use watchkeep_bundle::{Arch, embed, sum};
use watchkeep_model::process::{RunOnce, RunOutput};
use watchkeep_supervise as supervise;

/// Long enough to upload a binary of tens of megabytes.
const TIMEOUT: Duration = Duration::from_secs(600);
/// The exit code of ssh's own errors.
const SSH_FAILED: i32 = 255;

/// Stores the binary unless the same one is installed, and prints its path. `@BYTES@` and the like are filled in.
const UPLOAD: &str = r#"set -eu
fail() { echo "$*" >&2; exit 1; }
[ "$(uname -s)" = Linux ] || fail "the agent requires Linux, but this is $(uname -s)"
case $(uname -m) in x86_64) m=amd64 ;; aarch64) m=arm64 ;; *) m=$(uname -m) ;; esac
[ "$m" = "@ARCH@" ] || fail "this program is for @ARCH@, but the machine is $m: run this command \
                             from a machine of that kind"
own=/usr/local/bin/watchkeep
if echo "@SHA256@  $own" | sha256sum -c - >/dev/null 2>&1; then echo "$own"; exit; fi
mkdir -p /usr/local/bin
new=$(mktemp /usr/local/bin/.watchkeep.XXXXXX) || fail "/usr/local/bin cannot be written to"
trap 'rm -f "$new"' EXIT
head -c @BYTES@ > "$new" || fail "the program does not fit on the disk"
echo "@SHA256@  $new" | sha256sum -c - >/dev/null 2>&1 || fail "the program arrived incomplete"
chmod 755 "$new"
trap - EXIT
echo "$new"
"#;

/// Runs `agent install`, and removes the temporary binary.
const INSTALL: &str = r#"p=@PROGRAM@
"$p" agent install --server @SERVERS@ --token-file /dev/stdin
code=$?
case $p in */.watchkeep.*) rm -f "$p" ;; esac
exit $code
"#;

/// The parts of an installation that are the same for all machines.
pub(super) struct Installation {
    servers: String,
    token: Secret<String>,
    bytes: u64,
    sha256: String,
    accept_new_keys: bool,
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
    pub(super) fn new(installer: &Value, token: &Value, accept: bool) -> Result<Self, Stop> {
        let servers = installer["servers"].as_array().into_iter().flatten();
        let servers: Vec<&str> = servers.filter_map(Value::as_str).collect();
        let token = token["token"].as_str().context("the server returned no token")?;
        let own = File::open("/proc/self/exe").context("cannot read this program")?;
        let bytes = embed::program_bytes(&own)?;
        let (sha256, _) = sum::of_reader(&mut own.take(bytes))?;
        Ok(Self {
            servers: servers.join(","),
            token: Secret::new(token.to_owned()),
            bytes,
            sha256,
            accept_new_keys: accept,
        })
    }

    pub(super) async fn install_on(&self, target: Target) -> Installed {
        let outcome = self.steps(&target).await;
        Installed { target, outcome }
    }

    async fn steps(&self, target: &Target) -> Result<String, String> {
        let upload = UPLOAD
            .replace("@ARCH@", &Arch::current().to_string())
            .replace("@SHA256@", &self.sha256)
            .replace("@BYTES@", &self.bytes.to_string());
        // The shell gives ssh this program as its standard input.
        let own = format!("/proc/{}/exe", std::process::id());
        let with_binary = ["-c", "f=$1; shift; exec \"$@\" < \"$f\"", "sh", own.as_str()]
            .map(str::to_owned)
            .to_vec();
        let program = self.ssh(target, with_binary, &upload, Vec::new()).await?;
        let program = program.trim();
        if !program.starts_with("/usr/local/bin/") || program.contains(char::is_whitespace) {
            return Err(format!("its shell printed unexpected output: {program}"));
        }
        let install = INSTALL.replace("@PROGRAM@", program).replace("@SERVERS@", &self.servers);
        let plain = ["-c", "exec \"$@\"", "sh"].map(str::to_owned).to_vec();
        let token = format!("{}\n", self.token.expose()).into_bytes();
        let output = self.ssh(target, plain, &install, token).await?;
        Ok(output.trim().to_owned())
    }

    /// Runs `script` as root on the machine, and returns its output. `shell` are the arguments of the local shell.
    async fn ssh(
        &self,
        target: &Target,
        shell: Vec<String>,
        script: &str,
        stdin: Vec<u8>,
    ) -> Result<String, String> {
        let mut args = shell;
        args.extend(self.command(target, script));
        let run = RunOnce {
            exe: "/bin/sh".into(),
            args,
            // ssh needs the user's key agent, home and configuration.
            env: std::env::vars().collect::<BTreeMap<_, _>>(),
            cwd: "/".into(),
            binds: Vec::new(),
            run_as: None,
            timeout: TIMEOUT,
            stdin,
        };
        let ended = supervise::run_once(run).await;
        interpret(&ended.map_err(|error| ErrorChain(&error).to_string())?)
    }

    fn command(&self, target: &Target, script: &str) -> Vec<String> {
        let mut command = vec!["ssh".to_owned()];
        let mut option = |text: &str| command.extend(["-o".to_owned(), text.to_owned()]);
        option("BatchMode=yes");
        option("ConnectTimeout=15");
        option("ControlMaster=no");
        if self.accept_new_keys {
            option("StrictHostKeyChecking=accept-new");
        }
        if let Some(port) = target.port {
            command.extend(["-p".to_owned(), port.to_string()]);
        }
        command.extend(["--".to_owned(), target.destination.clone(), as_root(script)]);
        command
    }
}

/// Quotes a text as one shell word.
fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// A line for any login shell that runs `script` as root.
fn as_root(script: &str) -> String {
    let script = quoted(script);
    let line = format!(
        "if [ \"$(id -u)\" = 0 ]; then exec sh -c {script}; else exec sudo -n sh -c {script}; fi"
    );
    format!("exec sh -c {}", quoted(&line))
}

/// The command's output, or one line that says why it failed.
fn interpret(ended: &RunOutput) -> Result<String, String> {
    if ended.code == Some(0) {
        return Ok(ended.stdout.clone());
    }
    // Watchkeep's own error may have several lines. Of other programs, the last line is the reason.
    let own = ended.stderr.rsplit_once("error: ").map(|(_, reason)| reason);
    let mut lines = ended.stderr.lines().map(str::trim).filter(|line| !line.is_empty());
    let last = own.or_else(|| lines.next_back()).unwrap_or("it ended without any output");
    let last = last.split_whitespace().collect::<Vec<_>>().join(" ");
    let hint = match ended.code {
        Some(SSH_FAILED) if last.contains("Host key verification failed") => {
            ": its host key is not known here: sign in once manually, or use --accept-new-keys"
        }
        Some(SSH_FAILED) if last.contains("Permission denied") => {
            ": it does not accept any of ssh's keys (passwords are not supported)"
        }
        _ if last.contains("sudo:") => {
            ": sign in as root, or allow this account to use sudo without a password"
        }
        _ => "",
    };
    Err(format!("{last}{hint}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn shell(line: &str) -> RunOutput {
        let run = RunOnce {
            exe: "/bin/sh".into(),
            args: vec!["-c".into(), line.into()],
            env: [("PATH".to_owned(), "/usr/bin:/bin".to_owned())].into(),
            cwd: "/".into(),
            binds: Vec::new(),
            run_as: None,
            timeout: watchkeep_base::eventually::PATIENCE,
            stdin: b"from outside".to_vec(),
        };
        supervise::run_once(run).await.unwrap()
    }

    #[tokio::test]
    async fn a_script_arrives_as_it_is_through_every_shell_on_its_way() {
        if !rustix::process::geteuid().is_root() {
            println!("left out: it would ask sudo");
            return;
        }
        let script = "x='a  b'; printf '%s|' \"$x\" '$HOME' \"it's\"; cat";
        let ended = shell(&as_root(script)).await;
        assert_eq!(ended.stdout, "a  b|$HOME|it's|from outside", "{ended:?}");
    }

    #[tokio::test]
    async fn both_scripts_are_shell() {
        for script in [UPLOAD, INSTALL] {
            let ended = shell(&format!("sh -n -c {}", quoted(script))).await;
            assert_eq!(ended.code, Some(0), "{ended:?}");
        }
    }

    #[test]
    fn a_failure_is_one_line_with_what_to_do() {
        let ended = |code, stderr: &str| {
            let ended = RunOutput { code: Some(code), stdout: "x".into(), stderr: stderr.into() };
            interpret(&ended).unwrap_err()
        };
        assert!(ended(255, "…\nHost key verification failed.\r\n").contains("--accept-new-keys"));
        assert!(ended(1, "sudo: a password is required\n").contains("sign in as root"));
        assert_eq!(
            ended(1, "error: mon1 refuses this host: used up\n\n"),
            "mon1 refuses this host: used up"
        );
        assert_eq!(ended(1, ""), "it ended without any output");
    }
}
