//! Advice for errors that SELinux may have caused. `root` is `/` except in tests.

use std::{fs, path::Path};

/// Holds 1 in enforcing mode and 0 in permissive mode. Absent if SELinux is off.
const ENFORCE: &str = "sys/fs/selinux/enforce";
const DENIED: &str = "permission denied";

/// Type of files that services may run.
pub const PROGRAM: &str = "bin_t";
/// The command that lists the denials of the last ten minutes.
pub const SHOW_DENIALS: &str = "ausearch -m avc -ts recent";
/// The hint for a program that SELinux does not allow to run.
pub const FORBIDS_PROGRAM: &str = "SELinux forbids it, see `ausearch -m avc -ts recent`";
/// The same where its mode may forbid it, too.
pub const MAY_FORBID_PROGRAM: &str = "is it executable, and reachable for that user? If so, \
    SELinux forbids it, see `ausearch -m avc -ts recent`";

/// Whether SELinux is on, in either mode.
#[must_use]
pub fn is_on(root: &Path) -> bool {
    root.join(ENFORCE).exists()
}

#[must_use]
pub fn is_enforcing(root: &Path) -> bool {
    fs::read(root.join(ENFORCE)).is_ok_and(|enforces| enforces.starts_with(b"1"))
}

/// Adds advice to `error` if SELinux may have caused it.
#[must_use]
pub fn advised(error: String, root: &Path) -> String {
    if !is_denial(&error) || error.contains("SELinux") || !is_enforcing(root) {
        return error;
    }
    format!(
        "SELinux is on and may forbid this, `{SHOW_DENIALS} | audit2why` says whether it does and what \
         would allow it: {error}"
    )
}

/// Whether the OS denied something. Databases use the same words, followed by "for" or "to".
fn is_denial(error: &str) -> bool {
    let error = error.to_ascii_lowercase();
    let mut ends = error.match_indices(DENIED).map(|(at, _)| &error[at + DENIED.len()..]);
    ends.any(|rest| !rest.starts_with(" for ") && !rest.starts_with(" to "))
}

/// The folder with all below it, as `semanage fcontext` takes it: a regular expression.
#[must_use]
pub fn pattern(folder: &Path) -> String {
    let folder = folder.to_string_lossy();
    let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '/' | '-' | '_');
    let escaped =
        folder.chars().flat_map(|c| (!is_plain(c)).then_some('\\').into_iter().chain([c]));
    format!("{}(/.*)?", escaped.collect::<String>())
}

/// The commands that let services run the programs in a folder, also after a relabelling.
#[must_use]
pub fn labelling(folder: &Path) -> String {
    let pattern = pattern(folder);
    let folder = folder.display();
    format!("semanage fcontext -a -t {PROGRAM} '{pattern}' && restorecon -R {folder}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::atomic_file;

    fn machine(enforce: Option<&str>) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        let file = root.path().join(ENFORCE);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        if let Some(text) = enforce {
            atomic_file::write(&file, text.as_bytes(), 0o644).unwrap();
        }
        root
    }

    #[test]
    fn it_is_named_only_where_it_forbids_things() {
        let denied = "open /var/log/x: permission denied";
        for (enforce, on, names) in
            [(None, false, false), (Some("0"), true, false), (Some("1"), true, true)]
        {
            let root = machine(enforce);
            assert_eq!(is_on(root.path()), on, "{enforce:?}");
            let advice = advised(denied.into(), root.path());
            assert_eq!(advice.contains(SHOW_DENIALS), names, "{advice}");
            assert!(advice.ends_with(denied), "{advice}");
        }
    }

    #[test]
    fn what_has_another_reason_stays_as_it_is() {
        let root = machine(Some("1"));
        for error in [
            "no such file",
            "pq: permission denied for table pg_stat_activity",
            "permission denied to set parameter",
            &format!("cannot run x: {FORBIDS_PROGRAM}: Permission denied (os error 13)"),
        ] {
            assert_eq!(advised(error.to_owned(), root.path()), error);
        }
        let both = "permission denied for table x; open /y: Permission denied (os error 13)";
        assert!(advised(both.into(), root.path()).contains(SHOW_DENIALS));
    }

    #[test]
    fn the_commands_name_the_folder() {
        assert_eq!(
            labelling(Path::new("/srv/a.b/programs")),
            "semanage fcontext -a -t bin_t '/srv/a\\.b/programs(/.*)?' && restorecon -R /srv/a.b/programs"
        );
        assert!(
            FORBIDS_PROGRAM.contains(SHOW_DENIALS) && MAY_FORBID_PROGRAM.contains(FORBIDS_PROGRAM)
        );
    }
}
