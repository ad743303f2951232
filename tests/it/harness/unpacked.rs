//! Bundles are unpacked once for all tests: hashing and inflating one takes each node seconds of a core.
//!
//! Tests of unpacking, the demo and older releases do not use this: their nodes unpack the bundle themselves.

use std::{
    fs::{self, File},
    os::unix::fs::{MetadataExt as _, symlink},
    path::{Path, PathBuf},
};
use watchkeep_bundle::{Installed, Library, Trust};

const BLOBS: &str = "blobs";
const PROGRAMS: &str = "components-store";
/// The components that are unpacked in advance. Exporters of hosts are small, and few tests run one.
const ON_NODES: [&str; 6] =
    ["prometheus", "alertmanager", "node_exporter", "blackbox_exporter", "thanos", "garage"];

/// A component of `bundle`. Its files are shared, so nothing may change them.
pub fn component(bundle: &Path, name: &str) -> Installed {
    library(bundle).install(name).unwrap().unwrap_or_else(|| panic!("{bundle:?} has no {name}"))
}

/// The library that holds `bundle`.
pub fn library(bundle: &Path) -> Library {
    open(&folder(bundle))
}

/// Gives a data directory the blobs and programs of `bundle`, without the list of accepted items: the node still
/// has to be given the bundle, and to trust it.
pub fn provide(bundle: &Path, data_dir: &Path) {
    let folder = folder(bundle);
    for part in [BLOBS, PROGRAMS] {
        fs::create_dir_all(data_dir.join(part)).unwrap();
    }
    for row in open(&folder).items().unwrap() {
        for part in [BLOBS, PROGRAMS] {
            let [from, to] = [&*folder, data_dir].map(|it| it.join(part).join(&row.item.sha256));
            if from.exists() && !to.exists() {
                link_tree(&from, &to);
            }
        }
    }
}

/// Like [`provide`], and puts the bundle where the node finds it by itself.
pub fn provide_with_bundle(bundle: &Path, data_dir: &Path) {
    provide(bundle, data_dir);
    symlink(bundle, data_dir.join(bundle.file_name().unwrap())).unwrap();
}

fn open(folder: &Path) -> Library {
    Library::open(folder, Trust::release_and(Vec::new(), true)).unwrap()
}

/// The cache folder of `bundle`. The first test that needs it fills it, and again after the bundle has changed.
fn folder(bundle: &Path) -> PathBuf {
    let all = Path::new(env!("CARGO_TARGET_TMPDIR")).join("unpacked");
    fs::create_dir_all(&all).unwrap();
    let name = bundle.file_name().unwrap().to_str().unwrap();
    let lock = File::create(all.join(format!("{name}.lock"))).unwrap();
    lock.lock().unwrap();
    let folder = all.join(name);
    let file = fs::metadata(bundle).unwrap();
    let stamp = folder.join(format!("complete-{}-{}", file.len(), file.mtime()));
    if !stamp.exists() {
        if folder.exists() {
            fs::remove_dir_all(&folder).unwrap();
        }
        let library = open(&folder);
        library.import(bundle, false).unwrap();
        for name in ON_NODES {
            library.install(name).unwrap();
        }
        File::create(stamp).unwrap();
    }
    folder
}

/// Hard links, or copies on another file system.
fn link_tree(from: &Path, to: &Path) {
    let file = fs::symlink_metadata(from).unwrap();
    if file.is_dir() {
        fs::create_dir(to).unwrap();
        for entry in fs::read_dir(from).unwrap() {
            let name = entry.unwrap().file_name();
            link_tree(&from.join(&name), &to.join(&name));
        }
        fs::set_permissions(to, file.permissions()).unwrap();
    } else if file.is_symlink() {
        symlink(fs::read_link(from).unwrap(), to).unwrap();
    } else if fs::hard_link(from, to).is_err() {
        fs::copy(from, to).unwrap();
    }
}
