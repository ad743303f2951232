//! Runs scripts as root on other machines, with the system's ssh. They need only a shell. Secrets and the binary travel
//! on standard input, so that they are in no argument.

pub(crate) mod targets;

use anyhow::Context as _;
use std::{fs::File, io::Read as _, time::Duration};
use targets::Target;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_bundle::{Arch, sum};
use watchkeep_model::process::{RunOnce, RunOutput};
use watchkeep_supervise as supervise;

/// Long enough to upload a binary with all programs over a slow line.
const TIMEOUT: Duration = Duration::from_mins(60);
/// The exit code of ssh's own errors.
const SSH_FAILED: i32 = 255;
/// Where an upload waits until it is installed. An interrupted command leaves one file, which the next one replaces.
pub(crate) const STAGED: &str = "/usr/local/bin/.watchkeep.upload";

/// Stores the binary unless the same one is there, and prints its path. `@BYTES@` and the like are filled in.
const UPLOAD: &str = r#"set -eu
fail() { echo "$*" >&2; exit 1; }
[ "$(uname -s)" = Linux ] || fail "Watchkeep requires Linux, but this is $(uname -s)"
case $(uname -m) in x86_64) m=amd64 ;; aarch64) m=arm64 ;; *) m=$(uname -m) ;; esac
[ "$m" = "@ARCH@" ] || fail "this program is for @ARCH@, but the machine is $m: run this command \
                             from a machine of that kind"
is_same() { echo "@SHA256@  $1" | sha256sum -c - >/dev/null 2>&1; }
own=/usr/local/bin/watchkeep
if is_same "$own"; then echo "$own"; exit; fi
mkdir -p /usr/local/bin
new=$(mktemp @STAGED@.XXXXXX) || fail "/usr/local/bin cannot be written to"
trap 'rm -f "$new"' EXIT
head -c @BYTES@ > "$new" || fail "the program does not fit on the disk"
is_same "$new" || fail "the program arrived incomplete: try again"
chmod 755 "$new"
"$new" --version >/dev/null 2>&1 || fail "programs cannot run in /usr/local/bin: is it mounted with noexec?"
mv -f "$new" @STAGED@
echo @STAGED@
"#;

/// The first `bytes` of the running binary.
pub(crate) struct OwnBinary {
    pub(crate) bytes: u64,
    sha256: String,
}

impl OwnBinary {
    /// `length` says how much of the file is wanted.
    pub(crate) fn read(length: fn(&File) -> std::io::Result<u64>) -> anyhow::Result<Self> {
        let own = File::open("/proc/self/exe").context("cannot read this program")?;
        let bytes = length(&own)?;
        Ok(Self { bytes, sha256: sum::of_reader(&mut own.take(bytes))?.0 })
    }

    /// The path at which child processes find it.
    pub(crate) fn path() -> String {
        format!("/proc/{}/exe", std::process::id())
    }
}

/// One machine to sign in to.
pub(crate) struct Ssh {
    pub(crate) target: Target,
    pub(crate) accepts_new_keys: bool,
}

impl Ssh {
    /// Returns the binary's path on the machine: [`STAGED`], or that of the same one that is installed.
    pub(crate) async fn upload(&self, binary: &OwnBinary) -> Result<String, String> {
        let script = UPLOAD
            .replace("@ARCH@", &Arch::current().to_string())
            .replace("@SHA256@", &binary.sha256)
            .replace("@STAGED@", STAGED)
            .replace("@BYTES@", &binary.bytes.to_string());
        // A shell gives ssh this program as its standard input.
        let shell = ["sh", "-c", "f=$1; shift; exec \"$@\" < \"$f\"", "sh", &OwnBinary::path()];
        let line = shell.map(str::to_owned).into_iter().chain(self.command(&[], &script));
        let output = run(line.collect(), Vec::new()).await?;
        match output.trim() {
            path @ (STAGED | "/usr/local/bin/watchkeep") => Ok(path.to_owned()),
            other => Err(format!("its shell printed unexpected output: {other}")),
        }
    }

    /// Runs `script` as root on the machine, and returns its output.
    pub(crate) async fn run(&self, script: &str, stdin: Vec<u8>) -> Result<String, String> {
        run(self.command(&[], script), stdin).await
    }

    /// The host that ssh connects to, which differs for an alias of its configuration; and whether it goes there
    /// directly, at the usual port.
    pub(crate) async fn host(&self) -> Result<(String, bool), String> {
        let settings = run(self.command(&["-G"], ""), Vec::new()).await?;
        let setting = |name| settings.lines().find_map(|it| it.strip_prefix(name));
        let is_direct = setting("port ") == Some("22")
            && setting("proxyjump ").or_else(|| setting("proxycommand ")).is_none();
        Ok((setting("hostname ").ok_or("`ssh -G` names no host")?.to_owned(), is_direct))
    }

    fn command(&self, flags: &[&str], script: &str) -> Vec<String> {
        let mut command = vec!["ssh".to_owned()];
        let mut option = |text: &str| command.extend(["-o".to_owned(), text.to_owned()]);
        option("BatchMode=yes");
        option("ConnectTimeout=15");
        option("ServerAliveInterval=15");
        option("ControlMaster=no");
        if self.accepts_new_keys {
            option("StrictHostKeyChecking=accept-new");
        }
        command.extend(flags.iter().map(|&flag| flag.to_owned()));
        if let Some(port) = self.target.port {
            command.extend(["-p".to_owned(), port.to_string()]);
        }
        command.extend(["--".to_owned(), self.target.destination.clone(), as_root(script)]);
        command
    }
}

/// Runs a command on this machine. Returns its output, or one line that says why it failed.
pub(crate) async fn run(line: Vec<String>, stdin: Vec<u8>) -> Result<String, String> {
    let run = RunOnce {
        exe: "/usr/bin/env".into(),
        args: line,
        // ssh needs the user's key agent, home and configuration.
        env: std::env::vars().collect(),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: TIMEOUT,
        stdin,
    };
    let ended = supervise::run_once(run).await;
    interpret(&ended.map_err(|error| ErrorChain(&error).to_string())?)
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
    Err(format!("{}{hint}", last.trim_end_matches('.')))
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
