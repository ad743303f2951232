//! Decides which files the agent may trust and read, since it runs as root.

use rustix::fs::{Mode, OFlags};
use std::{
    fs::{self, File},
    io,
    os::unix::fs::MetadataExt as _,
    path::Path,
};

/// Nobody but root, or the agent's own user, may be able to change the file or put another in its place.
pub(super) fn must_be_protected(path: &Path) -> Result<(), String> {
    protected_below(path, Path::new(""), 0)
}

/// `top` and its ancestors are not checked.
fn protected_below(path: &Path, top: &Path, links: usize) -> Result<(), String> {
    const MAX_LINKS: usize = 40;
    let own = rustix::process::geteuid().as_raw();
    for ancestor in path.ancestors().take_while(|ancestor| *ancestor != top) {
        let shown = ancestor.display();
        let found = fs::symlink_metadata(ancestor).map_err(|error| format!("{shown}: {error}"))?;
        if found.is_symlink() && links < MAX_LINKS {
            let target = fs::read_link(ancestor).map_err(|error| format!("{shown}: {error}"))?;
            protected_below(&ancestor.with_file_name(target), top, links + 1)?;
        } else if found.uid() != 0 && found.uid() != own {
            return Err(format!("{shown} must belong to root"));
        } else if found.mode() & 0o022 != 0 {
            return Err(format!("{shown} must not be writable by its group or others"));
        }
    }
    Ok(())
}

/// Opens only a regular file, for paths that other users write: a link could lead to a file that they must not read,
/// and a pipe would block.
pub(super) fn open_plain(path: &Path) -> io::Result<File> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = match rustix::fs::open(path, flags, Mode::empty()) {
        Err(rustix::io::Errno::LOOP) => {
            return Err(io::Error::other("it is a link: name the file itself"));
        }
        opened => File::from(opened?),
    };
    if file.metadata()?.is_file() {
        Ok(file)
    } else {
        Err(io::Error::other("it is not a regular file"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::{PermissionsExt as _, symlink};
    use watchkeep_base::atomic_file;

    #[test]
    fn a_file_that_others_could_replace_is_refused_also_behind_links() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        for (folder, mode) in [("safe", 0o755), ("open", 0o777)] {
            fs::create_dir(at(folder)).unwrap();
            fs::set_permissions(at(folder), fs::Permissions::from_mode(mode)).unwrap();
        }
        for (file, mode) in [("safe/a", 0o755), ("safe/b", 0o775), ("open/a", 0o755)] {
            atomic_file::write(&at(file), b"", mode).unwrap();
            fs::set_permissions(at(file), fs::Permissions::from_mode(mode)).unwrap();
        }
        for (link, target) in [
            ("safe/good", "safe/a"),
            ("open/hop", "safe/a"),
            ("safe/bad", "open/hop"),
            ("safe/loop", "safe/loop"),
        ] {
            symlink(at(target), at(link)).unwrap();
        }
        for (file, is_safe) in [
            ("safe/a", true),
            ("safe/good", true),
            ("safe/b", false),
            ("open/a", false),
            ("safe/bad", false),
            ("safe/loop", false),
        ] {
            assert_eq!(protected_below(&at(file), dir.path(), 0).is_ok(), is_safe, "{file}");
        }
        assert!(open_plain(&at("safe/a")).is_ok());
        assert!(open_plain(&at("safe/good")).is_err() && open_plain(&at("safe")).is_err());
    }
}
