//! The real programs for tests, from the bundle that `WATCHKEEP_TEST_BUNDLE` names.

use crate::{Installed, Library, Trust};
use std::{fs::File, os::unix::fs::MetadataExt as _, path::PathBuf};
use watchkeep_base::testing::required_path;

/// The folder that the bundle is unpacked to, beside it. Each test is a process, and all of them share it.
#[must_use]
pub fn folder() -> PathBuf {
    let bundle = required_path("WATCHKEEP_TEST_BUNDLE");
    let modified = bundle.metadata().expect("the bundle exists").mtime();
    bundle.with_extension("unpacked").join(modified.to_string())
}

/// A component of the bundle, unpacked by the first test that needs it.
#[must_use]
pub fn component(name: &str) -> Installed {
    let folder = folder();
    std::fs::create_dir_all(&folder).expect("a folder beside the bundle");
    let lock = File::create(folder.join("tests.lock")).expect("a lock file");
    lock.lock().expect("the lock");
    let library = Library::open(&folder, Trust::release_and(Vec::new(), true)).expect("a library");
    if let Some(installed) = library.install(name).expect("it unpacks") {
        return installed;
    }
    library.import(&required_path("WATCHKEEP_TEST_BUNDLE"), false).expect("the bundle is valid");
    library.install(name).expect("it unpacks").expect("the bundle has it")
}
