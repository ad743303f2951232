//! Watchkeep itself as an item, for `watchkeep upgrade`. It is the plain binary, so that its sum is
//! the published one. It is included only on request, because it often lies in the source folder anyway.

use super::{Built, Request};
use crate::{
    error::{BundleError, Result, io_error},
    manifest::{Install, Item, ItemKind, Source},
    sum,
};
use std::{collections::BTreeMap, fs::File, path::Path};
use watchkeep_model::Name;

/// The name of the item, and of the file.
pub(super) const NAME: &str = "watchkeep";

pub(super) fn is_requested(request: &Request) -> bool {
    request.only.iter().any(|name| name == NAME)
}

/// The binary in `dir`, for the machines of the request.
pub(super) fn build(
    request: &Request,
    dir: &Path,
    versions: &BTreeMap<String, String>,
) -> Result<Built> {
    let archive = dir.join(NAME);
    let version = versions.get(NAME).cloned().ok_or_else(|| {
        BundleError::Build(format!(
            "{} does not say its version: set it with --component-version {NAME}=VERSION",
            archive.display()
        ))
    })?;
    let (sha256, size) = File::open(&archive)
        .and_then(|mut file| sum::of_reader(&mut file))
        .map_err(io_error("read", &archive))?;
    let name = NAME.parse::<Name>().map_err(|error| BundleError::Build(error.to_string()))?;
    let item = Item {
        name,
        version,
        arch: request.arch,
        kind: ItemKind::Binary,
        size,
        path: format!("blobs/{sha256}"),
        sha256,
        licence: env!("CARGO_PKG_LICENSE").to_owned(),
        source: Source::Path { file: NAME.to_owned() },
        install: Install::default(),
    };
    Ok(Built { item, archive })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Arch, Library, Trust,
        build::{Origin, build},
    };
    use watchkeep_base::atomic_file;

    #[tokio::test]
    async fn the_binary_is_an_item_when_it_is_asked_for_and_never_a_component() {
        let dir = tempfile::tempdir().unwrap();
        let disk = dir.path().join("disk");
        let out = dir.path().join("release.wkb");
        std::fs::create_dir(&disk).unwrap();
        atomic_file::write(&disk.join(NAME), b"\x7fELF", 0o755).unwrap();
        let request = |only: &[&str], versions: &[(&str, &str)]| {
            let text = |(name, version): &(&str, &str)| ((*name).to_owned(), (*version).to_owned());
            Request {
                origin: Origin::Path(disk.clone(), versions.iter().map(text).collect()),
                only: only.iter().map(|name| (*name).to_owned()).collect(),
                arch: Arch::Arm64,
                out: out.clone(),
                cache: dir.path().join("cache"),
                network: Default::default(),
                catalogue: None,
                packs: Vec::new(),
            }
        };
        build(request(&[], &[(NAME, "2.0.0")]), &|_| {}).await.unwrap_err();
        let error = build(request(&[NAME], &[]), &|_| {}).await.unwrap_err();
        assert!(error.to_string().contains("watchkeep=VERSION"), "{error}");
        let manifest = build(request(&[NAME], &[(NAME, "2.0.0")]), &|_| {}).await.unwrap();
        let [item] = manifest.items.as_slice() else { panic!("{manifest:?}") };
        assert_eq!(
            (item.kind, item.to_string().as_str()),
            (ItemKind::Binary, "watchkeep 2.0.0 arm64")
        );
        assert_eq!(item.sha256, sum::of_bytes(b"\x7fELF"));

        let trust = Trust { keys: Vec::new(), allow_unsigned: true };
        let library = Library::open(&dir.path().join("data"), trust).unwrap();
        assert!(library.import(&out, false).unwrap().added.is_empty());
        assert!(library.items().unwrap().is_empty());
    }
}
