//! Whether this machine's C library is new enough for a build. Watchkeep is static, so it has to look at the file.

use crate::{manifest::Item, version};
use std::{fs, path::Path, sync::LazyLock};

/// The trait of a build that is linked to glibc, followed by the oldest version that will do.
pub(crate) const TRAIT: &str = "needs_glibc_";

/// The dynamic loaders of x86-64 and arm64, where programs expect them.
const LOADERS: [&str; 2] = ["lib64/ld-linux-x86-64.so.2", "lib/ld-linux-aarch64.so.1"];
/// In the banner that `libc.so.6` prints when it is run.
const BANNER: &[u8] = b" release version ";

#[derive(Debug, PartialEq, Eq)]
enum Glibc {
    Absent,
    /// There is a loader but no readable version, so the build is tried.
    Unknown,
    Version(String),
}

/// Why `item` cannot run on this machine, with advice.
pub(crate) fn obstacle(item: &Item) -> Option<String> {
    static HERE: LazyLock<Glibc> = LazyLock::new(|| find(Path::new("/")));
    let needed = item.install.traits.iter().find_map(|name| name.strip_prefix(TRAIT))?;
    Some(format!(
        "{} {} needs glibc {needed}, and this machine has {}; use the project's own build, which runs on any \
         Linux: `watchkeep bundle build --from upstream`",
        item.name,
        item.version,
        too_old(&HERE, needed)?
    ))
}

fn too_old<'a>(here: &'a Glibc, needed: &str) -> Option<&'a str> {
    match here {
        Glibc::Absent => Some("no glibc"),
        Glibc::Version(version) if version::compare(version, needed).is_lt() => Some(version),
        Glibc::Unknown | Glibc::Version(_) => None,
    }
}

/// The library lies beside the file that the loader's path leads to, or in the folder of its architecture.
fn find(root: &Path) -> Glibc {
    let Some(loader) = LOADERS.iter().find_map(|path| root.join(path).canonicalize().ok()) else {
        return Glibc::Absent;
    };
    let files = [loader.with_file_name("libc.so.6"), root.join("lib64/libc.so.6")];
    let version = files.iter().find_map(|file| banner_version(&fs::read(file).ok()?));
    version.map_or(Glibc::Unknown, Glibc::Version)
}

fn banner_version(library: &[u8]) -> Option<String> {
    let start = library.windows(BANNER.len()).position(|bytes| bytes == BANNER)? + BANNER.len();
    let digits = library[start..].iter().take_while(|byte| byte.is_ascii_digit() || **byte == b'.');
    let text: String = digits.map(|byte| char::from(*byte)).collect();
    Some(text.trim_end_matches('.').to_owned()).filter(|version| !version.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    #[test]
    fn the_version_is_read_from_the_library_beside_the_loader() {
        let root = tempfile::tempdir().unwrap();
        assert_eq!(find(root.path()), Glibc::Absent);
        let write = |path: &str, bytes: &[u8]| {
            atomic_file::write(&root.path().join(path), bytes, 0o755).unwrap();
        };
        fs::create_dir(root.path().join("lib64")).unwrap();
        write(LOADERS[0], b"");
        assert_eq!(find(root.path()), Glibc::Unknown);
        write("lib64/libc.so.6", b"\0GNU C Library (GNU libc) stable release version 2.17, by");
        assert_eq!(find(root.path()), Glibc::Version("2.17".into()));
        write("lib64/libc.so.6", b"\0GNU C Library (GNU libc) stable release version 2.28.\n");
        let old = find(root.path());
        assert_eq!((too_old(&old, "2.34"), too_old(&old, "2.28")), (Some("2.28"), None));
        assert_eq!(too_old(&old, "2.4"), None);
        assert!(
            too_old(&Glibc::Absent, "2.4").is_some() && too_old(&Glibc::Unknown, "9").is_none()
        );
    }

    #[test]
    fn the_library_of_this_machine_is_found() {
        assert!(
            matches!(find(Path::new("/")), Glibc::Version(version) if version.starts_with("2."))
        );
    }
}
