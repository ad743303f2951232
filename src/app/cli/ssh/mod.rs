//! Runs this binary as root on other machines, over one connection of the system's ssh to each. They need only a shell.
//! Scripts, secrets and the binary travel on standard input, so that they are in no argument.

pub(crate) mod askpass;
mod failure;
mod login;
mod route;
mod secrets;
pub(crate) mod session;
pub(crate) mod targets;

pub(crate) use login::Logins;
pub(crate) use route::Route;

use anyhow::Context as _;
use session::Session;
use std::{fs::File, io::Read as _};
use tokio::io::AsyncReadExt as _;
use watchkeep_bundle::{Arch, sum};

/// Prints `present` if the same binary is installed. Release 0.4.0 could leave an upload behind.
const FIND: &str = r#"[ "$(uname -s)" = Linux ] || fail "Watchkeep requires Linux, but this is $(uname -s)"
case $(uname -m) in x86_64) m=amd64 ;; aarch64) m=arm64 ;; *) m=$(uname -m) ;; esac
[ "$m" = "$arch" ] || fail "this program is for $arch, but the machine is $m: run this command from a machine of that kind"
rm -f /usr/local/bin/.watchkeep.upload*
is_same() { echo "$sum  $program" | sha256sum -c - >/dev/null 2>&1; }
program=/usr/local/bin/watchkeep
is_same && echo present"#;

/// The file has no name, so it vanishes with the session, however that ends. If it cannot be stored the shell must
/// exit, or it would read the rest as commands.
const RECEIVE: &str = r#"(umask 022; mkdir -p /usr/local/bin)
new=$(mktemp /usr/local/bin/.watchkeep.XXXXXX) || fail "/usr/local/bin cannot be written to"
chmod 700 "$new"
exec 4<"$new"
rm "$new"
program=/proc/$$/fd/4
mark ok
head -c "$bytes" >"$program" || fail "the program does not fit on the disk"
is_same || fail "the program arrived incomplete: try again"
"$program" --version >/dev/null 2>&1 || fail "programs cannot run in /usr/local/bin: is it mounted with noexec?""#;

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

    /// Makes it the shell's `$program`. `on_upload` is called if it has to be sent.
    pub(crate) async fn provide(
        &self,
        shell: &mut Session,
        on_upload: impl FnOnce(),
    ) -> Result<(), String> {
        let facts = format!("arch={} sum={} bytes={}", Arch::current(), self.sha256, self.bytes);
        if shell.run(&format!("{facts}; {}", FIND.replace('\n', "; "))).await?.ends_with("present")
        {
            return Ok(());
        }
        on_upload();
        let own = tokio::fs::File::open(Self::path()).await.map_err(|error| error.to_string())?;
        shell.run(&RECEIVE.replace('\n', "; ")).await?;
        shell.send(tokio::io::BufReader::with_capacity(1 << 20, own.take(self.bytes))).await?;
        shell.output().await.map(drop)
    }
}

/// Quotes a text without line breaks as one shell word.
pub(crate) fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}
