//! Makes bundles: from Debian packages, from upstream releases, or from what lies on a disk.
//!
//! ```text
//! catalogue entries ─► debian | upstream | path ─► archives on disk ─► test install ─► .wkb, unsigned
//! ```
//! Every archive is unpacked once with the very code that installs it, so that a bundle which
//! was built can be installed. Signing is a step of its own, since the key may be elsewhere.

mod apt;
mod debian;
mod download;
mod gpg;
mod index;
mod packs;
mod path;
mod release;
#[cfg(test)]
mod tests;
mod tools;
mod upstream;
mod watchkeep_binary;
mod work;

pub use debian::DebianOptions;
pub use download::{Network, OnProgress, ServerUrl};
pub use packs::{MAX_PACK_BYTES, PackSource};

use super::{
    catalog::{self, Entry},
    error::{BundleError, Result},
    install,
    library::{Accepted, Library},
    manifest::{Arch, Description, Install, Item, ItemKind, Manifest, Source},
    pack::{self, PackFile},
    sign::CATALOGUE,
    sum, unpack, wkb,
};
use download::Downloads;
use std::{
    collections::BTreeMap,
    fs::File,
    io::Seek as _,
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};
use work::WorkDir;

/// What to build.
#[derive(Debug, Clone)]
pub struct Request {
    /// Where the programs come from.
    pub origin: Origin,
    /// Catalogue names; empty = all that this origin has. From a path also `watchkeep`: the binary.
    pub only: Vec<String>,
    /// For which machines.
    pub arch: Arch,
    /// The bundle to write; replaced once it is complete.
    pub out: PathBuf,
    /// Downloads are kept here, by their sums.
    pub cache: PathBuf,
    /// How upstream is reached.
    pub network: Network,
    /// Folder with entries that add to the built-in catalogue or replace its own.
    pub catalogue: Option<PathBuf>,
    /// `only` names them as `pack-NAME`.
    pub packs: Vec<PackSource>,
}

/// Where the programs come from.
#[derive(Debug, Clone)]
pub enum Origin {
    /// Packages of a Debian mirror.
    Debian(DebianOptions),
    /// Release archives of the projects. Name → version where not the catalogue's choice.
    Upstream(BTreeMap<String, String>),
    /// A directory with release archives, component folders or plain programs. Name → version
    /// where no file name tells it.
    Path(PathBuf, BTreeMap<String, String>),
}

/// Reports progress to the user, one line per call.
pub type Report<'a> = &'a (dyn Fn(&str) + Sync);

/// What the builders share.
struct BuildContext<'a> {
    arch: Arch,
    downloads: Downloads,
    network: Network,
    work: WorkDir,
    report: Report<'a>,
}

impl<'a> BuildContext<'a> {
    fn new(arch: Arch, cache: &Path, network: Network, report: Report<'a>) -> Result<Self> {
        let downloads = Downloads::new(cache, &network)?;
        Ok(Self { arch, downloads, network, work: WorkDir::new(cache)?, report })
    }

    /// Reports the progress of a long download in a line every few seconds.
    fn progress_lines(&self, label: &str) -> impl Fn(u64, Option<u64>) + Sync {
        let last_line = Mutex::new(Instant::now());
        move |bytes, total| {
            let mut last_line = last_line.lock().unwrap_or_else(PoisonError::into_inner);
            if last_line.elapsed() >= Duration::from_secs(3) {
                *last_line = Instant::now();
                (self.report)(&format!("{label}: {}", progress_text(bytes, total)));
            }
        }
    }
}

/// `12 of 140 MB`
#[must_use]
pub fn progress_text(bytes: u64, total: Option<u64>) -> String {
    let total = total.map(|total| format!(" of {}", total.div_ceil(1_000_000)));
    format!("{}{} MB", bytes.div_ceil(1_000_000), total.unwrap_or_default())
}

/// An archive that will be a blob.
/// Advice for [`BundleError::Unreachable`]. GitHub redirects downloads to the second host.
pub const UPSTREAM_HOSTS: &str = "Downloads need HTTPS to github.com, release-assets.githubusercontent.com and \
                                  dl.grafana.com, or a mirror or proxy";

struct Built {
    item: Item,
    archive: PathBuf,
}

/// Builds and writes the bundle; returns what is in it.
///
/// # Errors
/// `Build` for a request that does not fit, `Fetch`, `WrongSum`, `Tool`, `ToolMissing`, `Archive`,
/// `Io`. An older bundle at `out` is then untouched.
pub async fn build(request: Request, report: Report<'_>) -> Result<Manifest> {
    let context = BuildContext::new(request.arch, &request.cache, request.network.clone(), report)?;
    let mut packs = packs::build(&context, &request.packs)?;
    let entries = chosen(catalog::entries_with(request.catalogue.as_deref())?, &packs, &request)?;
    packs.retain(|pack| {
        request.only.is_empty() || request.only.contains(&pack.item.name.to_string())
    });
    let mut built = match &request.origin {
        Origin::Debian(options) => debian::build(&context, &entries, options).await?,
        Origin::Upstream(versions) => upstream::build(&context, &entries, versions).await?,
        Origin::Path(dir, versions) => {
            let own = watchkeep_binary::is_requested(&request)
                .then(|| watchkeep_binary::build(&request, dir, versions));
            path::build(&context, &entries, dir, versions, own.transpose()?)?
        }
    };
    built.extend(packs);
    if let (true, Origin::Path(dir, _)) = (built.is_empty(), &request.origin) {
        return Err(BundleError::Build(format!(
            "{} holds no release archive, component folder or programs that the catalogue knows",
            dir.display()
        )));
    }
    for one in built.iter().filter(|one| one.item.kind != ItemKind::Binary) {
        install::test_install(&one.archive, &one.item, &context.work.path("rehearsal"))?;
    }
    let files = built.iter().map(|b| (b.item.sha256.clone(), b.archive.clone())).collect();
    let manifest = Manifest::new(built.into_iter().map(|one| one.item).collect())?;
    wkb::write(&request.out, &manifest, &files)?;
    Ok(manifest)
}

/// One program for `up --online`.
#[derive(Debug, Clone)]
pub struct DownloadRequest {
    /// What to download, in its default version.
    pub entry: Entry,
    /// For which machines.
    pub arch: Arch,
    /// What the cluster has announced so far.
    pub recorded: Vec<Item>,
    /// Holds the download until it is in the library.
    pub cache: PathBuf,
    /// How upstream is reached.
    pub network: Network,
}

/// Downloads a program from upstream and adds it to `library`. No key signs it: its sum is the catalogue's, or else
/// the release's own. Hashing and unpacking block.
///
/// # Errors
/// `Build`, `NoSum`, `Fetch`, `WrongSum`, `Archive`, `Io`.
pub async fn download(
    library: &Library,
    request: DownloadRequest,
    on_progress: OnProgress<'_>,
) -> Result<Item> {
    let DownloadRequest { entry, arch, recorded, cache, network } = request;
    let context = BuildContext::new(arch, &cache, network, &|_| {})?;
    let Built { item, archive } =
        upstream::item(&context, &entry, None, &recorded, on_progress).await?;
    let mut content = File::open(&archive).map_err(super::error::io_error("open", &archive))?;
    let limits = unpack::Limits::default();
    unpack::tar_gz(&item.to_string(), &mut content, item.size, item.install.strip, None, limits)?;
    content.rewind().map_err(super::error::io_error("read", &archive))?;
    let row = Accepted { item: item.clone(), signer: Some(CATALOGUE.to_owned()) };
    library.add_blob(row, &mut content)?;
    let _ = std::fs::remove_file(archive);
    Ok(item)
}

/// The entries to build, in the catalogue's order.
fn chosen(entries: Vec<Entry>, packs: &[Built], request: &Request) -> Result<Vec<Entry>> {
    let is_path = matches!(request.origin, Origin::Path(..));
    let known = |name: &String| {
        entries.iter().any(|entry| entry.name.as_str() == name)
            || packs.iter().any(|pack| pack.item.name.as_str() == name)
            || is_path && name == watchkeep_binary::NAME
    };
    if let Some(unknown) = request.only.iter().find(|name| !known(name)) {
        let packs = packs.iter().map(|pack| pack.item.name.as_str());
        let names: Vec<_> = entries.iter().map(|entry| entry.name.as_str()).chain(packs).collect();
        let names = names.join(", ");
        return Err(BundleError::Build(format!("the catalogue has no {unknown}; it has {names}")));
    }
    let wanted = |entry: &Entry| {
        let offered = match request.origin {
            Origin::Debian(_) => entry.debian.is_some(),
            Origin::Upstream(_) => !entry.on_request,
            Origin::Path(..) => true,
        };
        let requested = request.only.iter().any(|name| name == entry.name.as_str());
        if requested && !offered && matches!(request.origin, Origin::Debian(_)) {
            let reason = format!("Debian has no package of {}; use --from upstream", entry.name);
            return Err(BundleError::Build(reason));
        }
        Ok(requested || (request.only.is_empty() && offered))
    };
    let mut kept = Vec::new();
    for entry in entries.iter() {
        if wanted(entry)? {
            kept.push(entry.clone());
        }
    }
    Ok(kept)
}

/// The manifest row of an archive on disk.
fn built(
    entry: &Entry,
    version: &str,
    arch: Arch,
    source: Source,
    install: Install,
    archive: &Path,
) -> Result<Built> {
    let (sha256, size) = File::open(archive)
        .and_then(|mut file| sum::of_reader(&mut file))
        .map_err(super::error::io_error("read", archive))?;
    let description = Description { title: entry.title.clone(), form: entry.form.clone() };
    let description = Some(description).filter(|_| entry.is_added);
    let item = Item {
        name: entry.name.clone(),
        version: version.to_owned(),
        arch,
        kind: entry.kind,
        size,
        path: format!("blobs/{sha256}"),
        sha256,
        licence: entry.licence.clone(),
        source,
        install: Install { description, ..install },
    };
    Ok(Built { item, archive: archive.to_owned() })
}

/// A release's file as a blob: one that is the program itself is packed.
fn as_archive(
    context: &BuildContext<'_>,
    entry: &Entry,
    version: &str,
    file: PathBuf,
) -> Result<PathBuf> {
    if !entry.upstream.is_program {
        return Ok(file);
    }
    let program = |path: &String| (path.clone(), PackFile { from: file.clone(), executable: true });
    let packed = context.work.path(&format!("{}-{version}.tar.gz", entry.name));
    pack::tar_gz(&packed, &entry.upstream.programs.values().map(program).collect())?;
    Ok(packed)
}

/// How an archive in upstream's layout is installed.
fn upstream_install(entry: &Entry) -> Install {
    Install {
        strip: entry.upstream.strip,
        programs: entry.upstream.programs.clone(),
        ..Install::default()
    }
}
