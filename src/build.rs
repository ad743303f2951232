//! Sets `WATCHKEEP_COMMIT`, which is empty outside a checkout. This is done in the root package so that a commit
//! recompiles no other crate.

use std::{path::Path, process::Command};

fn main() {
    println!("cargo::rerun-if-changed=src/build.rs");
    println!("cargo::rustc-env=WATCHKEEP_COMMIT={}", commit().unwrap_or_default());
}

fn commit() -> Option<String> {
    // Unpacked sources may lie inside another project's checkout.
    if !Path::new(".git").exists() {
        return None;
    }
    let branch = git(&["symbolic-ref", "--quiet", "HEAD"]);
    for name in ["HEAD"].into_iter().chain(branch.as_deref()) {
        let file = git(&["rev-parse", "--git-path", name])?;
        // A packed branch has no file until its next commit, and Cargo would rerun every time for a missing one.
        let watched = Path::new(&file).ancestors().find(|path| path.exists())?;
        println!("cargo::rerun-if-changed={}", watched.display());
    }
    let reftable = git(&["rev-parse", "--git-path", "reftable"])?;
    if Path::new(&reftable).exists() {
        println!("cargo::rerun-if-changed={reftable}");
    }
    git(&["rev-parse", "HEAD"])?.get(..7).map(str::to_owned)
}

#[expect(clippy::disallowed_methods, reason = "a build script has no supervisor")]
fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").args(args).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
