//! Repairs a data directory that an earlier release wrote under a strict umask, so that the programs' user can read
//! its part again.
//!
//! Only the places named here are opened. They hold programs, rendered files and the CA's certificate; rendered files
//! refer to secrets by path, and never contain one.

use std::{
    fs::{self, Metadata, Permissions},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};
use watchkeep_bundle::PROGRAMS;

/// The folders of a component that hold rendered files.
const RENDERED: [&str; 3] = ["generations", "targets", "dashboards"];

/// Blocking. A failure is logged, since the programs may run all the same.
pub(super) fn repair(data_dir: &Path) {
    // Unpacking sets the modes of all that is inside.
    open(&data_dir.join(PROGRAMS));
    let tls = data_dir.join("components/tls");
    open(&tls);
    entries(&tls).filter(|path| is_ca(path)).for_each(|path| open(&path));
    // `secrets` and `secrets.NAME` exist on machines without /dev/shm.
    let is_home =
        |path: &PathBuf| is_folder(path) && path.file_stem().is_some_and(|it| it != "secrets");
    for home in entries(&data_dir.join("components")).filter(is_home) {
        open(&home);
        for name in RENDERED {
            open_tree(&home.join(name));
        }
    }
}

fn is_ca(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name == "ca.pem" || name.starts_with("ca-")
}

fn is_folder(path: &Path) -> bool {
    fs::symlink_metadata(path).as_ref().is_ok_and(Metadata::is_dir)
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

fn open_tree(path: &Path) {
    open(path);
    if is_folder(path) {
        entries(path).for_each(|inner| open_tree(&inner));
    }
}

/// Lets every user read it. Links are not followed.
fn open(path: &Path) {
    let Ok(found) = fs::symlink_metadata(path) else { return };
    let mode = found.permissions().mode();
    let wanted = mode | if found.is_dir() { 0o055 } else { 0o044 };
    if wanted != mode
        && !found.is_symlink()
        && let Err(error) = fs::set_permissions(path, Permissions::from_mode(wanted))
    {
        tracing::warn!(path = %path.display(), %error, "cannot make it readable for the programs");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::{DirBuilderExt as _, symlink};

    #[test]
    fn what_programs_read_is_opened_and_secrets_are_not() {
        let dir = tempfile::tempdir().unwrap();
        let public = [
            "components/tls/ca.pem",
            "components/prometheus/generations/1/rules/a.yml",
            "components/prometheus/targets/node.json",
            "components/grafana/dashboards/a.json",
        ];
        let private = [
            "state.redb",
            "components/web.password",
            "components/tls/component.pem",
            "components/secrets/targets",
            "components/secrets.grafana/dashboards",
            "components/grafana/data/grafana.db",
        ];
        let at = |name: &str| dir.path().join(name);
        for path in public.iter().chain(&private).map(|name| at(name)) {
            fs::DirBuilder::new()
                .recursive(true)
                .mode(0o700)
                .create(path.parent().unwrap())
                .unwrap();
            watchkeep_base::atomic_file::write(&path, b"", 0o600).unwrap();
        }
        symlink(at("state.redb"), at("components/prometheus/targets/link")).unwrap();
        repair(dir.path());
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        for path in public.map(at) {
            assert_eq!(mode(&path), 0o644, "{path:?}");
            let mut folders = path.ancestors().skip(1).take_while(|it| *it != at("components"));
            assert!(folders.all(|folder| mode(folder) == 0o755), "{path:?}");
        }
        assert_eq!(private.map(|name| mode(&at(name))), [0o600; 6]);
        let closed = ["components/secrets", "components/grafana/data"];
        assert_eq!(closed.map(|name| mode(&at(name))), [0o700; 2]);
    }
}
