//! What has changed about a service: its package, its program, and the files under `/etc` that carry its name. Of
//! those, only names and times are read.

use crate::{Change, ChangeKind, Consumer, rule::starts::Run};
use std::{
    fs::{self, File, Metadata},
    io::{BufRead as _, BufReader},
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
};

const MAX_FILES: usize = 3;
const MAX_ENTRIES: usize = 50_000;
/// The start of a process is known to about a second, and an upgrade starts a service right after writing its files.
const MARGIN_SECONDS: f64 = 1.0;

/// `root` is `/` except in tests.
pub(super) fn since(root: &Path, unit: &str, run: &Run, now: f64) -> Vec<Change> {
    let is_changed = |it: &Metadata| it.ctime() as f64 > run.start_time + MARGIN_SECONDS;
    let change = |change, changed: &str| Change {
        consumer: Consumer::Service(unit.to_owned()),
        change,
        changed: Some(changed.to_owned()),
        before: None,
        after: None,
        seconds: now - run.start_time,
    };
    let program = run.program.as_deref().unwrap_or_default();
    let mut changes = Vec::new();
    let package = upgraded_package(root, unit, program, &is_changed);
    if let Some(Package { name, .. }) = &package {
        let [before, after] = versions(root, name).map_or([None, None], |it| it.map(Some));
        changes.push(Change { before, after, ..change(ChangeKind::Package, name) });
    } else if fs::metadata(root.join(program.trim_start_matches('/')))
        .is_ok_and(|it| it.is_file() && is_changed(&it))
    {
        changes.push(change(ChangeKind::Program, program));
    }
    let names = [unit.split(['.', '@']).next(), program.rsplit('/').next()];
    let is_named = |path: &str| {
        path.split('/')
            .any(|part| !part.is_empty() && names.contains(&part.split(['.', '@']).next()))
    };
    let is_packaged =
        |path: &str| package.as_ref().is_some_and(|it| it.files.iter().any(|it| it == path));
    let mut files = changed_files(root, &is_named, &is_changed);
    files.retain(|it| !is_packaged(it));
    changes.extend(files.iter().take(MAX_FILES).map(|it| change(ChangeKind::Configuration, it)));
    changes
}

struct Package {
    name: String,
    files: Vec<String>,
}

/// dpkg writes the list of a package's files anew when it upgrades it. Libraries do not count: harmless upgrades of
/// them are common. The owner of the unit goes first, since the program may be an interpreter.
fn upgraded_package(
    root: &Path,
    unit: &str,
    program: &str,
    is_changed: &dyn Fn(&Metadata) -> bool,
) -> Option<Package> {
    let unit_file = format!("/systemd/system/{unit}");
    let mut of_program = None;
    for entry in fs::read_dir(root.join("var/lib/dpkg/info")).ok()?.flatten() {
        let file_name = entry.file_name();
        let Some(name) = file_name.to_str().and_then(|it| it.strip_suffix(".list")) else {
            continue;
        };
        if !entry.metadata().is_ok_and(|it| is_changed(&it)) {
            continue;
        }
        let mut owns_unit = false;
        let mut owns_program = false;
        let mut files = Vec::new();
        for path in lines(&entry.path()) {
            owns_unit |= path.ends_with(&unit_file);
            owns_program |= path.trim_start_matches("/usr") == program.trim_start_matches("/usr");
            files.extend(path.starts_with("/etc/").then_some(path));
        }
        let package = Package { name: without_architecture(name).to_owned(), files };
        if owns_unit {
            return Some(package);
        }
        of_program = of_program.or(owns_program.then_some(package));
    }
    of_program
}

fn without_architecture(package: &str) -> &str {
    package.split(':').next().unwrap_or(package)
}

/// Of its last upgrade: `2027-01-05 02:31:07 upgrade shop:amd64 4.1 4.2`.
fn versions(root: &Path, package: &str) -> Option<[String; 2]> {
    let logs = ["var/log/dpkg.log.1", "var/log/dpkg.log"].into_iter();
    let upgrade = |line: String| match line.split(' ').collect::<Vec<_>>()[..] {
        [_, _, "upgrade", name, before, after] if without_architecture(name) == package => {
            Some([before.to_owned(), after.to_owned()])
        }
        _ => None,
    };
    logs.flat_map(|it| lines(&root.join(it))).filter_map(upgrade).last()
}

fn lines(path: &Path) -> impl Iterator<Item = String> + use<> {
    File::open(path).into_iter().flat_map(|it| BufReader::new(it).lines().map_while(Result::ok))
}

/// The latest change first. Editors' copies are left out.
fn changed_files(
    root: &Path,
    is_named: &dyn Fn(&str) -> bool,
    is_changed: &dyn Fn(&Metadata) -> bool,
) -> Vec<String> {
    let is_copy = |path: &str| ["~", ".swp", ".bak", ".orig"].iter().any(|it| path.ends_with(it));
    let mut folders = vec![PathBuf::from("etc")];
    let mut entries_left = MAX_ENTRIES;
    let mut changed = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in
            fs::read_dir(root.join(&folder)).into_iter().flatten().flatten().take(entries_left)
        {
            entries_left -= 1;
            let path = folder.join(entry.file_name());
            let text = format!("/{}", path.display());
            if entry.file_type().is_ok_and(|it| it.is_dir()) {
                folders.push(path);
            } else if is_named(&text)
                && !is_copy(&text)
                && let Some(metadata) = entry.metadata().ok().filter(|it| is_changed(it))
            {
                changed.push((-metadata.ctime(), text));
            }
        }
    }
    changed.sort();
    changed.into_iter().map(|(_, path)| path).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_base::{atomic_file, clock::now_unix_ms};

    /// The changes on a machine whose files were all written `seconds` after the good start.
    fn changes(files: &[(&str, &str)], seconds: f64) -> Vec<String> {
        let root = tempfile::tempdir().unwrap();
        for (path, text) in files {
            let path = root.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            atomic_file::write(&path, text.as_bytes(), 0o644).unwrap();
        }
        let now = now_unix_ms() as f64 / 1e3;
        let run = json!({"boot": "", "started": 0, "start_time": now - seconds, "last_seen": 0,
            "program": "/usr/sbin/shopd"});
        let found = since(root.path(), "shop.service", &serde_json::from_value(run).unwrap(), now);
        let words = |it: Change| [it.changed, it.before, it.after].into_iter().flatten();
        found.into_iter().map(|it| words(it).collect::<Vec<_>>().join(" ")).collect()
    }

    #[test]
    fn only_what_belongs_to_the_service_and_came_after_its_good_start_is_named() {
        let files = [
            ("usr/sbin/shopd", ""),
            ("etc/shop/shop.conf", ""),
            ("etc/shop/shop.conf~", ""),
            ("etc/workshop/a.conf", ""),
            ("etc/default/shopd", ""),
            ("var/lib/dpkg/info/tzdata.list", "/usr/share/zoneinfo\n"),
            ("var/lib/dpkg/info/shop:amd64.list", "/sbin/shopd\n/etc/default/shopd\n"),
            ("var/log/dpkg.log", "d t upgrade shop:amd64 4.1 4.2\nd t upgrade tzdata:all 1 2\n"),
        ];
        assert_eq!(changes(&files, 600.0), ["shop 4.1 4.2", "/etc/shop/shop.conf"]);
        assert_eq!(changes(&files[..4], 600.0), ["/usr/sbin/shopd", "/etc/shop/shop.conf"]);
        assert_eq!(changes(&files, 0.0), [""; 0]);
    }
}
