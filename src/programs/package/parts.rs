//! Which files belong to an installation, and where.

use super::man;
use std::{
    fs::File,
    io::{self, Read},
    path::{Path, PathBuf},
};

/// Where an installation goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// Directly on a machine, in `/usr/local` and `/etc`.
    Machine,
    /// A package for Debian and its derivatives.
    Deb,
    /// A package for Fedora, SUSE and their derivatives.
    Rpm,
    /// One flat folder, for manual installation.
    Folder,
}

/// One file of an installation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    /// Absolute; in [`Layout::Folder`] a name in it.
    pub path: String,
    /// `0o755` or `0o644`.
    pub mode: u32,
    pub content: Content,
    /// A configuration file: a user's changes are kept.
    pub is_conf: bool,
}

/// What is in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Content {
    /// This text.
    Text(String),
    /// The content of this file.
    File(PathBuf),
}

impl Content {
    /// Opens it for reading.
    pub fn open(&self) -> io::Result<Box<dyn Read + '_>> {
        Ok(match self {
            Self::Text(text) => Box::new(text.as_bytes()),
            Self::File(path) => Box::new(File::open(path)?),
        })
    }

    /// Its size in bytes.
    pub fn size(&self) -> io::Result<u64> {
        Ok(match self {
            Self::Text(text) => text.len() as u64,
            Self::File(path) => path.metadata()?.len(),
        })
    }
}

/// What a file is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Program,
    Unit,
    CleanupUnit,
    Conf,
    Man,
    Bash,
    Zsh,
    Fish,
    Licence,
    Sbom,
}

impl Purpose {
    /// The files that the program can generate by itself.
    const ALL: [Self; 9] = [
        Self::Program,
        Self::Unit,
        Self::CleanupUnit,
        Self::Conf,
        Self::Man,
        Self::Bash,
        Self::Zsh,
        Self::Fish,
        Self::Licence,
    ];

    /// The prefix and the path below it. A flat folder uses only the file name.
    const fn place(self, layout: Layout) -> (&'static str, &'static str) {
        let is_local = matches!(layout, Layout::Machine);
        let usr = if is_local { "/usr/local/" } else { "/usr/" };
        let units = if is_local { "/etc/systemd/system/" } else { "/usr/lib/systemd/system/" };
        match self {
            Self::Program => (usr, "bin/watchkeep"),
            Self::Unit => (units, "watchkeep.service"),
            Self::CleanupUnit => (units, "watchkeep-cleanup@.service"),
            // dpkg would stop an unattended installation to ask about a file that it did not install.
            Self::Conf if matches!(layout, Layout::Deb) => (usr, "share/watchkeep/watchkeep.toml"),
            Self::Conf => ("/etc/watchkeep/", "watchkeep.toml"),
            Self::Man => (usr, "share/man/man1/watchkeep.1"),
            Self::Bash if matches!(layout, Layout::Folder) => (usr, "watchkeep.bash"),
            Self::Bash => (usr, "share/bash-completion/completions/watchkeep"),
            Self::Zsh if matches!(layout, Layout::Deb) => {
                (usr, "share/zsh/vendor-completions/_watchkeep")
            }
            Self::Zsh => (usr, "share/zsh/site-functions/_watchkeep"),
            Self::Fish => (usr, "share/fish/vendor_completions.d/watchkeep.fish"),
            Self::Licence => match layout {
                Layout::Deb => (usr, "share/doc/watchkeep/copyright"),
                Layout::Rpm => (usr, "share/licenses/watchkeep/LICENSE"),
                Layout::Machine | Layout::Folder => (usr, "share/doc/watchkeep/LICENSE"),
            },
            Self::Sbom => (usr, "share/doc/watchkeep/watchkeep.cdx.json"),
        }
    }

    fn path(self, layout: Layout) -> String {
        let (folder, rest) = self.place(layout);
        match layout {
            Layout::Folder => rest.rsplit('/').next().unwrap_or(rest).to_owned(),
            _ => format!("{folder}{rest}"),
        }
    }
}

/// The files of an installation in a layout, sorted by path. `command` is the root command.
#[must_use]
pub fn parts(command: &clap::Command, program: &Path, layout: Layout) -> Vec<Part> {
    let installed = match layout {
        // The manual tells users to copy the program there.
        Layout::Folder => Purpose::Program.path(Layout::Machine),
        _ => Purpose::Program.path(layout),
    };
    let text = |purpose: Purpose| match purpose {
        Purpose::Program | Purpose::Sbom => None,
        Purpose::Unit => {
            let unit = include_str!("../../../conf/watchkeep.service");
            Some(unit.replace(&Purpose::Program.path(Layout::Machine), &installed))
        }
        Purpose::CleanupUnit => {
            Some(include_str!("../../../conf/watchkeep-cleanup@.service").into())
        }
        Purpose::Conf => Some(include_str!("../../../conf/watchkeep.toml").to_owned()),
        Purpose::Man => Some(man::page(command)),
        Purpose::Bash => Some(include_str!("../../../conf/completion/watchkeep.bash").to_owned()),
        Purpose::Zsh => Some(include_str!("../../../conf/completion/_watchkeep").to_owned()),
        Purpose::Fish => Some(include_str!("../../../conf/completion/watchkeep.fish").to_owned()),
        Purpose::Licence => Some(include_str!("../../../LICENSE").to_owned()),
    };
    let part = |purpose: Purpose| Part {
        path: purpose.path(layout),
        mode: if purpose == Purpose::Program { 0o755 } else { 0o644 },
        content: text(purpose).map_or_else(|| Content::File(program.to_owned()), Content::Text),
        is_conf: purpose == Purpose::Conf && layout != Layout::Deb,
    };
    let mut parts = Purpose::ALL.map(part).to_vec();
    parts.sort_by(|a, b| a.path.cmp(&b.path));
    parts
}

/// Adds the software bill of materials, which only the build has.
#[must_use]
pub fn with_sbom(mut parts: Vec<Part>, sbom: &Path, layout: Layout) -> Vec<Part> {
    let content = Content::File(sbom.to_owned());
    let path = Purpose::Sbom.path(layout);
    parts.push(Part { path, mode: 0o644, content, is_conf: false });
    parts.sort_by(|a, b| a.path.cmp(&b.path));
    parts
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// An installation with a program of a few bytes, which is at `program`.
    pub(crate) fn small(program: &Path, layout: Layout) -> Vec<Part> {
        watchkeep_base::atomic_file::write(program, b"\x7fELF", 0o755).unwrap();
        parts(&clap::Command::new("watchkeep"), program, layout)
    }

    fn text<'a>(parts: &'a [Part], name: &str) -> &'a str {
        let part = parts.iter().find(|part| part.path.ends_with(name)).unwrap();
        let Content::Text(text) = &part.content else { panic!("{name} is a file") };
        text
    }

    #[test]
    fn the_service_starts_the_program_where_it_is() {
        let dir = tempfile::tempdir().unwrap();
        for (layout, program) in [
            (Layout::Machine, "/usr/local/bin/watchkeep"),
            (Layout::Deb, "/usr/bin/watchkeep"),
            (Layout::Rpm, "/usr/bin/watchkeep"),
        ] {
            let parts = small(&dir.path().join("program"), layout);
            let unit = text(&parts, "watchkeep.service");
            assert!(unit.contains(&format!("ExecStart={program} up ")), "{unit}");
            let installed_program = parts.iter().find(|part| part.path == program).unwrap();
            assert_eq!(
                (installed_program.mode, installed_program.content.size().unwrap()),
                (0o755, 4)
            );
        }
    }

    #[test]
    fn only_the_configuration_is_kept_and_all_files_are_in_usr_or_etc() {
        let dir = tempfile::tempdir().unwrap();
        for layout in [Layout::Machine, Layout::Rpm] {
            let parts = small(&dir.path().join("program"), layout);
            let conf: Vec<&str> =
                parts.iter().filter(|part| part.is_conf).map(|part| part.path.as_str()).collect();
            assert_eq!(conf, ["/etc/watchkeep/watchkeep.toml"]);
            assert!(
                parts.iter().all(|it| ["/usr/", "/etc/"].iter().any(|at| it.path.starts_with(at)))
            );
            assert!(parts.is_sorted_by(|a, b| a.path < b.path));
        }
        let parts = small(&dir.path().join("program"), Layout::Folder);
        assert!(parts.iter().all(|part| !part.path.contains('/')), "{parts:?}");
        assert!(parts.is_sorted_by(|a, b| a.path < b.path), "two have one name");
    }
}
