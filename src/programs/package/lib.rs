//! Installs Watchkeep itself: puts its files on this machine, or writes them as a deb, rpm or tarball. (Not to be confused
//! with `bundle`, the signed archives of the programs that it runs, or `pack`, the definitions of what can be monitored.)
//!
//! ```text
//!                                ┌─► place: onto this machine, or below the root of another one
//! command line ─► man ─┐         │
//! conf/ ───────────────┴─► parts ┤
//! this program ────────┘         └─► tarball, deb, rpm: a file for other machines
//! ```
//!
//! The output is reproducible: no timestamps, no owner, sorted entries. All functions block.

pub mod complete;
mod deb;
mod man;
pub mod parts;
mod place;
mod rpm;
mod tarball;

pub use parts::{Content, Layout, Part, parts, with_sbom};
pub use place::{Outcome, put};

use anyhow::Context as _;
use std::{
    fs::{self, File},
    io,
    path::Path,
};
use watchkeep_bundle::Arch;

const NAME: &str = "watchkeep";
const SUMMARY: &str = env!("CARGO_PKG_DESCRIPTION");
const DESCRIPTION: &str = "Forms a cluster of machines that runs Prometheus and Alertmanager, with a portal, \
                           alerts that reach people, and no other parts to look after.";
const LICENCE: &str = env!("CARGO_PKG_LICENSE");

/// Runs after a package is installed. An earlier `watchkeep install` leaves a unit and a program that take precedence
/// over the package's. The unit stays, since users may have changed it, and the program becomes a link to the package's.
/// systemd is reloaded, but the service is not started, because it has to be configured first.
const AFTER_INSTALL: &str = r#"if [ ! -L /usr/local/bin/watchkeep ] && { [ -f /usr/local/bin/watchkeep ] ||
  grep -qs /usr/local/bin/watchkeep /etc/systemd/system/watchkeep*.service; }; then
  mkdir -p /usr/local/bin
  ln -sfn /usr/bin/watchkeep /usr/local/bin/watchkeep
  echo "/usr/local/bin/watchkeep now leads to this package's program; restart watchkeep to run it"
fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
"#;
/// Runs before a package is removed, but not on an upgrade: restarting all nodes at once would lose the quorum.
const BEFORE_REMOVAL: &str = r#"if [ -d /run/systemd/system ]; then systemctl stop watchkeep || :; systemctl disable watchkeep || :; fi
if [ "$(readlink /usr/local/bin/watchkeep)" = /usr/bin/watchkeep ]; then rm /usr/local/bin/watchkeep; fi
"#;

impl Layout {
    /// The layout for a package file, by its extension.
    #[must_use]
    pub fn of(package: &Path) -> Option<Self> {
        let name = package.file_name()?.to_str()?;
        match name.rsplit_once('.')? {
            (_, "deb") => Some(Self::Deb),
            (_, "rpm") => Some(Self::Rpm),
            (stem, "gz") if stem.ends_with(".tar") => Some(Self::Folder),
            _ => None,
        }
    }
}

/// Writes the parts as a package; `to` is replaced once it is complete.
///
/// # Errors
/// A part cannot be read, or the package not written.
pub fn write(to: &Path, layout: Layout, parts: &[Part]) -> anyhow::Result<()> {
    let new = to.with_extension("partial");
    let written = (|| -> io::Result<()> {
        let mut out = File::create(&new)?;
        match layout {
            Layout::Deb => deb::write(&mut out, parts)?,
            Layout::Rpm => rpm::write(&mut out, parts).map_err(io::Error::other)?,
            Layout::Folder | Layout::Machine => {
                let folder = format!("{NAME}-{}-{}/", version(), Arch::current());
                tarball::write(&mut out, &folder, parts)?;
            }
        }
        out.sync_all()?;
        fs::rename(&new, to)
    })();
    if written.is_err() {
        let _ = fs::remove_file(&new);
    }
    written.with_context(|| format!("cannot write {}", to.display()))
}

/// The version in package managers' syntax, in which `~` sorts a pre-release before its release.
fn version() -> String {
    env!("CARGO_PKG_VERSION").replace('-', "~")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_extension_determines_the_layout() {
        let of = |name: &str| Layout::of(Path::new(name));
        assert_eq!(of("/a.b/watchkeep.deb"), Some(Layout::Deb));
        assert_eq!(of("watchkeep-1.0.rpm"), Some(Layout::Rpm));
        assert_eq!(of("watchkeep.tar.gz"), Some(Layout::Folder));
        assert_eq!((of("watchkeep.gz"), of("watchkeep"), of("..")), (None, None, None));
    }
}
