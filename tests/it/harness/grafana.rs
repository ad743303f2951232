//! Packs the Grafana stand-in (`tests/grafana`) into a bundle.

use super::program;
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::Command,
};

/// The path of the stand-in, if it was built.
pub fn stand_in() -> Option<PathBuf> {
    std::env::var_os("WATCHKEEP_TEST_GRAFANA").map(PathBuf::from)
}

/// Builds a bundle in which `stand_in` is the `grafana` component.
pub fn packed(dir: &Path, stand_in: &Path) -> PathBuf {
    let from = dir.join("release");
    let out = dir.join("grafana.wkb");
    for part in ["bin", "conf"] {
        fs::create_dir_all(from.join("grafana").join(part)).unwrap();
    }
    fs::copy(stand_in, from.join("grafana/bin/grafana")).unwrap();
    fs::write(from.join("grafana/conf/defaults.ini"), "").unwrap();
    let mut build = Command::new(program());
    build.args(["bundle", "build", "--from", "path", "--only", "grafana", "--dir"]).arg(&from);
    build.args(["--component-version", "grafana=13.3.1", "--out"]).arg(&out);
    let built = build.output().unwrap();
    assert!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
    fs::set_permissions(&out, fs::Permissions::from_mode(0o644)).unwrap();
    out
}
