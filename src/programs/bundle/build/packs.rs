//! Packs as items of a bundle.

use super::{BuildContext, Built};
use crate::{
    error::{BundleError, Result, io_error},
    manifest::{Arch, Install, Item, ItemKind, Source},
    pack::{self, PackFile},
    sum,
};
use serde_json::Value;
use std::{collections::BTreeMap, fs::File, path::PathBuf};

/// As JSON. A pack is announced in a row of the store.
pub const MAX_PACK_BYTES: usize = 200_000;

/// A pack that the caller has checked.
#[derive(Debug, Clone)]
pub struct PackSource {
    pub path: PathBuf,
    pub content: Value,
}

pub(super) fn build(context: &BuildContext<'_>, packs: &[PackSource]) -> Result<Vec<Built>> {
    let packs = packs.iter().enumerate();
    packs.map(|(at, pack)| item(pack, context.work.path(&format!("pack-{at}")))).collect()
}

fn item(PackSource { path, content }: &PackSource, archive: PathBuf) -> Result<Built> {
    let field = |name: &str| content[name].as_str().unwrap_or_default().to_owned();
    let from = path.canonicalize().map_err(io_error("read", path))?;
    let files = BTreeMap::from([("pack.yaml".to_owned(), PackFile { from, executable: false })]);
    pack::tar_gz(&archive, &files)?;
    let sums = File::open(&archive).and_then(|mut file| sum::of_reader(&mut file));
    let (sha256, size) = sums.map_err(io_error("read", &archive))?;
    let item = Item {
        // Its own name may be that of a program.
        name: format!("pack-{}", field("name"))
            .parse()
            .map_err(|error| BundleError::Build(format!("{}: {error}", path.display())))?,
        version: field("version"),
        arch: Arch::Any,
        kind: ItemKind::Pack,
        size,
        path: format!("blobs/{sha256}"),
        sha256,
        licence: Some(field("licence"))
            .filter(|it| !it.is_empty())
            .unwrap_or_else(|| "NOASSERTION".into()),
        source: Source::Path {
            file: path.file_name().unwrap_or_default().to_string_lossy().into_owned(),
        },
        install: Install { pack: Some(content.clone()), ..Install::default() },
    };
    Ok(Built { item, archive })
}
