//! Makes up further versions of a program for upgrade tests, since the bundle has only one of each.

use super::{bundle, unpacked::library};
use std::{
    collections::BTreeMap,
    fs::{self, File},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};
use watchkeep_bundle::{
    Item, Library, Manifest,
    pack::{self, PackFile},
    sum, wkb,
};

/// The bundle's own version of `name`.
pub fn bundled(name: &str) -> String {
    item(&library(&bundle()), name).version
}

/// Writes a bundle with only `name`, labelled `version`: the same program, or `script` in its place.
pub fn bundle_with_version(dir: &Path, name: &str, version: &str, script: Option<&str>) -> PathBuf {
    let library = library(&bundle());
    let installed = library.install(name).unwrap().unwrap();
    let mut files = BTreeMap::new();
    collect(&installed.dir, &installed.dir, &mut files);
    let write_file = |file: &str, text: &str| {
        let path = dir.join(format!("{name}-{version}-{file}"));
        fs::write(&path, text).unwrap();
        path
    };
    // Without an extra file, its blob would be identical to that of the other version.
    let note = PackFile { from: write_file("note", version), executable: false };
    files.insert("version-of-the-test".into(), note);
    let mut item = item(&library, name);
    if let Some(script) = script {
        let program = PackFile { from: write_file("program", script), executable: true };
        files.insert(item.install.programs[name].clone(), program);
    }
    let blob = dir.join(format!("{name}-{version}.tar.gz"));
    pack::tar_gz(&blob, &files).unwrap();
    let (sha256, size) = sum::of_reader(&mut File::open(&blob).unwrap()).unwrap();
    item.install.strip = 0;
    item.path = format!("blobs/{sha256}");
    (item.version, item.sha256, item.size) = (version.into(), sha256.clone(), size);
    let bundle = dir.join(format!("{name}-{version}.wkb"));
    let manifest = Manifest::new(vec![item]).unwrap();
    wkb::write(&bundle, &manifest, &BTreeMap::from([(sha256, blob)])).unwrap();
    bundle
}

fn item(library: &Library, name: &str) -> Item {
    let items = library.items().unwrap().into_iter().map(|row| row.item);
    items.into_iter().find(|item| item.name.as_str() == name).unwrap()
}

fn collect(root: &Path, dir: &Path, into: &mut BTreeMap<String, PackFile>) {
    for entry in fs::read_dir(dir).unwrap().flatten() {
        // A symbolic link is packed as its target.
        let Ok(from) = fs::canonicalize(entry.path()) else { continue };
        let meta = fs::metadata(&from).unwrap();
        if meta.is_dir() {
            collect(root, &entry.path(), into);
            continue;
        }
        let path = entry.path().strip_prefix(root).unwrap().to_str().unwrap().to_owned();
        into.insert(path, PackFile { executable: meta.permissions().mode() & 0o111 != 0, from });
    }
}
