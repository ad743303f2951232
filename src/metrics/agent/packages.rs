//! Finds the package that a running program was installed from. Blocking.
//!
//! The program is identified by its file and is never run. With several versions installed, the running one is
//! reported. Nothing is reported for a program that was installed by other means, runs in a container, or was replaced
//! after it started.

mod rpm;

use procfs::process::Process;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufRead as _, BufReader},
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    time::SystemTime,
};
use watchkeep_model::host::Package;
use watchkeep_pack::is_packaged;

const DPKG: &str = "var/lib/dpkg/status";
/// dpkg's file lists.
const DPKG_FILES: &str = "var/lib/dpkg/info";
const APK: &str = "lib/apk/db/installed";
/// Only files in these folders are remembered.
const PROGRAMS: [&str; 3] = ["bin", "sbin", "libexec"];

/// Path of a program → its package.
type Programs = BTreeMap<String, Package>;

/// The programs of the packages that packs know.
#[derive(Debug)]
pub(super) struct Packages {
    /// `/` except in tests.
    root: PathBuf,
    /// The modification time of each list when it was read.
    changed: [Option<SystemTime>; 3],
    programs: Programs,
}

impl Default for Packages {
    fn default() -> Self {
        Self::at(Path::new("/"))
    }
}

impl Packages {
    fn at(root: &Path) -> Self {
        Self { root: root.to_owned(), changed: [None; 3], programs: Programs::new() }
    }

    /// Reads the lists if they have changed, and returns whether they have.
    pub(super) fn refresh(&mut self) -> bool {
        let changed = |list: &str| fs::metadata(self.root.join(list)).ok()?.modified().ok();
        let changed = [DPKG, APK, rpm::DATABASE].map(changed);
        if changed == self.changed {
            return false;
        }
        self.changed = changed;
        // A list that cannot be read is retried once it changes.
        self.programs = of_dpkg(&self.root).unwrap_or_default();
        self.programs.extend(of_apk(&self.root.join(APK)).unwrap_or_default());
        if changed[2].is_some() {
            match rpm::programs() {
                Ok(programs) => self.programs.extend(programs),
                Err(error) => tracing::debug!(error = format!("{error:#}"), "no versions by rpm"),
            }
        }
        true
    }

    pub(super) fn of(&self, process: &Process) -> Option<Package> {
        let program = process.exe().ok()?;
        let package = self.programs.get(program.to_str()?)?;
        let file = |path: &Path| fs::metadata(path).map(|file| (file.dev(), file.ino())).ok();
        let running = file(Path::new(&format!("/proc/{}/exe", process.pid())));
        (running.is_some() && running == file(&program)).then(|| package.clone())
    }
}

fn of_dpkg(root: &Path) -> io::Result<Programs> {
    let mut installed = Vec::new();
    let mut name = None;
    let mut is_installed = false;
    // The fields always come in this order.
    each_line(&root.join(DPKG), |line| match line.split_once(": ") {
        Some(("Package", package)) => {
            name = is_packaged(package).then(|| package.to_owned());
            is_installed = false;
        }
        // A removed package stays in the list while its configuration remains.
        Some(("Status", status)) => is_installed = status.ends_with(" installed"),
        Some(("Version", version)) if is_installed => {
            let package = |name| Package { name, version: upstream(version) };
            installed.extend(name.take().map(package));
        }
        _ => {}
    })?;
    let mut programs = Programs::new();
    for package in installed {
        let list = root.join(DPKG_FILES).join(format!("{}.list", package.name));
        // A package without a list has no programs.
        let _ = each_line(&list, |path| {
            if is_program(path) {
                programs.insert(path.to_owned(), package.clone());
            }
        });
    }
    Ok(programs)
}

fn of_apk(list: &Path) -> io::Result<Programs> {
    let mut programs = Programs::new();
    let mut package = None::<Package>;
    let mut folder = None::<String>;
    each_line(list, |line| match (line.split_once(':'), &mut package) {
        (Some(("P", name)), package) => {
            let known = || Package { name: name.to_owned(), ..Package::default() };
            *package = is_packaged(name).then(known);
        }
        (Some(("V", version)), Some(package)) => package.version = upstream(version),
        (Some(("F", path)), Some(_)) => folder = has_programs(path).then(|| format!("/{path}")),
        (Some(("R", file)), Some(package)) => {
            let program = folder.as_ref().map(|folder| format!("{folder}/{file}"));
            programs.extend(program.map(|program| (program, package.clone())));
        }
        _ => {}
    })?;
    Ok(programs)
}

fn is_program(path: &str) -> bool {
    path.rsplit_once('/').is_some_and(|(folder, _)| has_programs(folder))
}

fn has_programs(folder: &str) -> bool {
    folder.split('/').any(|part| PROGRAMS.contains(&part))
}

/// `1:11.8.3-0+deb13u1` → `11.8.3`
fn upstream(version: &str) -> String {
    let version = version.split_once(':').map_or(version, |(_, version)| version);
    let version = version.rsplit_once('-').map_or(version, |(version, _)| version);
    version.split_once('+').map_or(version, |(version, _)| version).to_owned()
}

/// Streams the file, which may be long.
fn each_line(path: &Path, mut take: impl FnMut(&str)) -> io::Result<()> {
    let mut file = BufReader::new(File::open(path)?);
    let mut line = Vec::new();
    while file.read_until(b'\n', &mut line)? > 0 {
        take(&String::from_utf8_lossy(line.trim_ascii_end()));
        line.clear();
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    fn put(root: &Path, path: &str, text: &str) {
        let path = root.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        atomic_file::write(&path, text.as_bytes(), 0o644).unwrap();
    }

    fn summary(packages: &Packages) -> Vec<String> {
        let programs = packages.programs.iter();
        programs.map(|(path, it)| format!("{path} {} {}", it.name, it.version)).collect()
    }

    const STATUS: &str = "Package: libc6
Status: install ok installed
Version: 2.41-12

Package: mariadb-server-core
Status: install ok installed
Priority: optional
Maintainer: B\u{e9}la
Architecture: amd64
Version: 1:11.8.3-0+deb13u1
Description: server
 Version: 9 is not its version.

Package: mysql-server-core-8.0
Status: deinstall ok config-files
Version: 8.0.43-0ubuntu0.24.04.1
";

    #[test]
    fn programs_of_dpkg_are_known_until_their_package_changes() {
        let root = tempfile::tempdir().unwrap();
        let mut packages = Packages::at(root.path());
        assert!(!packages.refresh() && summary(&packages).is_empty(), "neither is here");
        let files = "/.\n/usr\n/usr/sbin\n/usr/sbin/mariadbd\n/usr/share/mysql/errmsg.sys\n";
        put(root.path(), "var/lib/dpkg/info/mariadb-server-core.list", files);
        put(root.path(), DPKG, STATUS);
        assert!(packages.refresh());
        assert_eq!(summary(&packages), ["/usr/sbin/mariadbd mariadb-server-core 11.8.3"]);
        assert!(!packages.refresh(), "it is read once");
        put(root.path(), DPKG, &STATUS.replace("11.8.3", "11.8.4"));
        let later = SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(2_000_000_000);
        File::open(root.path().join(DPKG)).unwrap().set_modified(later).unwrap();
        assert!(packages.refresh());
        assert_eq!(summary(&packages), ["/usr/sbin/mariadbd mariadb-server-core 11.8.4"]);
    }

    #[test]
    fn programs_of_apk_are_known() {
        let root = tempfile::tempdir().unwrap();
        let list = "C:Q1abc=\nP:musl\nV:1.2.5-r10\nF:usr\nF:usr/bin\nR:ldd\n\n\
                    C:Q1def=\nP:postgresql17\nV:17.5-r0\nA:x86_64\nF:usr/libexec/postgresql17\nM:0:0:755\n\
                    R:postgres\na:0:0:755\nZ:Q1x=\nF:usr/share/postgresql17\nR:postgres.bki\n\n";
        put(root.path(), APK, list);
        let mut packages = Packages::at(root.path());
        assert!(packages.refresh());
        assert_eq!(summary(&packages), ["/usr/libexec/postgresql17/postgres postgresql17 17.5"]);
    }

    #[test]
    fn a_version_is_that_of_the_product() {
        for (version, wanted) in [
            ("5:8.0.2-3", "8.0.2"),
            ("1:11.4.2+maria~deb12", "11.4.2"),
            ("8.0.36-28-1.bookworm", "8.0.36-28"),
            ("16.4-1.pgdg120+1", "16.4"),
            ("1.28.0", "1.28.0"),
        ] {
            assert_eq!(upstream(version), wanted, "{version}");
        }
    }

    #[test]
    fn a_process_is_known_by_its_file() {
        let me = Process::myself().unwrap();
        let mut packages = Packages::at(Path::new("/"));
        assert_eq!(packages.of(&me), None, "it came with no package");
        let package = Package { name: "redis-tools".into(), version: "8.0.2".into() };
        let program = me.exe().unwrap().to_str().unwrap().to_owned();
        packages.programs.insert(program, package.clone());
        assert_eq!(packages.of(&me), Some(package));
    }
}
