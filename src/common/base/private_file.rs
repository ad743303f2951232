//! Files that only one other user may read, in a folder below a world-writable one. Blocking.

use super::{atomic_file, random};
use std::{
    fs,
    io::{self, ErrorKind},
    os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown},
    path::{Path, PathBuf},
};

/// The user and group that may read a file; `None` = those of this process.
pub type Reader = Option<(u32, u32)>;

/// Writes a file unless it already has this content. Creates the folder if needed.
///
/// # Errors
/// The folder belongs to another user, or cannot be written.
pub fn write(path: &Path, bytes: &[u8], reader: Reader) -> io::Result<()> {
    if fs::read(path).is_ok_and(|current| current == bytes) {
        return Ok(());
    }
    fs::rename(prepare(path, "new", bytes, reader)?, path)
}

/// Creates an empty file if there is none, without replacing one that is written concurrently.
pub fn ensure(path: &Path, reader: Reader) -> io::Result<()> {
    let prepared = prepare(path, &format!("{:x}", random::next_u64()), b"", reader)?;
    let linked = fs::hard_link(&prepared, path);
    fs::remove_file(&prepared)?;
    match linked {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
        other => other,
    }
}

/// Writes a temporary file beside `path` and sets its owner, so that it is readable once it is renamed.
fn prepare(path: &Path, suffix: &str, bytes: &[u8], reader: Reader) -> io::Result<PathBuf> {
    let (Some(dir), Some(name)) = (path.parent(), path.file_name()) else {
        return Err(ErrorKind::InvalidInput.into());
    };
    own_folder(dir)?;
    let prepared = dir.join(format!(".{}.{suffix}", name.display()));
    atomic_file::write(&prepared, bytes, 0o600)?;
    if let Some((user, group)) = reader {
        chown(&prepared, Some(user), Some(group))?;
    }
    Ok(prepared)
}

/// Checks that we own the folder. Anyone could have created it to read what we write.
fn own_folder(dir: &Path) -> io::Result<()> {
    match fs::create_dir(dir) {
        Ok(()) => fs::set_permissions(dir, fs::Permissions::from_mode(0o711))?,
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    let found = fs::symlink_metadata(dir)?;
    let own = rustix::process::geteuid().as_raw();
    if found.is_dir() && found.uid() == own && found.mode() & 0o022 == 0 {
        return Ok(());
    }
    Err(io::Error::new(ErrorKind::PermissionDenied, "must be a folder of our own"))
}
