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
//! The same files give the same bytes: no times, no owner, sorted. All functions block.

pub mod complete;
mod deb;
mod man;
pub mod parts;
mod place;
mod rpm;
mod tarball;

pub use parts::{Content, Layout, Part, parts, with_list};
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

/// After a package is installed. `watchkeep install` has put a unit and a program where they take precedence over the
/// package's; the unit stays, since people may have changed it, and starts the package's program from now on. systemd
/// learns of the service; people start it, once they have filled in the configuration.
const AFTER_INSTALL: &str = r#"if [ -f /usr/local/bin/watchkeep ] && [ ! -L /usr/local/bin/watchkeep ]; then
  ln -sfn /usr/bin/watchkeep /usr/local/bin/watchkeep
  echo "/usr/local/bin/watchkeep now leads to this package's program; restart watchkeep to run it"
fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
"#;
/// Before a package is removed for good. An upgrade leaves the node alone: restarted on all machines at once, there
/// would be no quorum.
const BEFORE_REMOVAL: &str = r#"if [ -d /run/systemd/system ]; then systemctl disable --now watchkeep || :; fi
if [ "$(readlink /usr/local/bin/watchkeep)" = /usr/bin/watchkeep ]; then rm /usr/local/bin/watchkeep; fi
"#;

impl Layout {
    /// That of a package whose file has this name.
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

/// As package managers sort it: what comes before a release is older than that.
fn version() -> String {
    env!("CARGO_PKG_VERSION").replace('-', "~")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_says_what_a_package_is() {
        let of = |name: &str| Layout::of(Path::new(name));
        assert_eq!(of("/a.b/watchkeep.deb"), Some(Layout::Deb));
        assert_eq!(of("watchkeep-1.0.rpm"), Some(Layout::Rpm));
        assert_eq!(of("watchkeep.tar.gz"), Some(Layout::Folder));
        assert_eq!((of("watchkeep.gz"), of("watchkeep"), of("..")), (None, None, None));
    }
}
