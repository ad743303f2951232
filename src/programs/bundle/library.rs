//! What this node has: accepted items, their blobs, and the components unpacked from them.
//!
//! All state is on disk and nothing is cached, so that `watchkeep bundle import` works
//! beside a running node. `DATA/blobs/items.json` lists what was accepted and under which key; a
//! row whose key is no longer trusted is not offered. All functions block: call them from
//! `spawn_blocking`.
//!
//! ```text
//! import: every blob staged and compared ─► published ─► items.json ─► install on first use
//! ```
//! A crash before `items.json` leaves blobs nobody refers to, which the next import adopts.

mod intake;

use super::{
    blobs::{self, Blobs},
    error::{BundleError, Result, io_error},
    install::{Installed, Store},
    libc,
    manifest::{Arch, Item, ItemKind, Manifest},
    sign::Trust,
    version, wkb,
};
pub use intake::ImportReport;
use serde::{Deserialize, Serialize};
use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{ErrorKind, Read},
    path::{Path, PathBuf},
    sync::Arc,
};
use watchkeep_base::atomic_file;

/// Files in the data directory that list the programs which run or would be restarted. A version
/// named in one of them is in use.
const IN_USE: [&str; 3] = ["run/live.json", "run/children.json", "central/run/children.json"];

/// Folder of a data directory with the programs that run, and with nothing else.
pub const PROGRAMS: &str = "components-store";

/// An item that was accepted, as announced to the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accepted {
    /// The manifest row.
    #[serde(flatten)]
    pub item: Item,
    /// Id of the key whose signature it came under; absent = unsigned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signer: Option<String>,
}

/// The node's bundles. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Library {
    index: PathBuf,
    blobs: Blobs,
    store: Store,
    trust: Trust,
    /// Sums of the versions that were rolled back. They run only if there is no other version.
    rolled_back: Arc<BTreeSet<String>>,
    in_use: [PathBuf; 3],
}

#[derive(Serialize, Deserialize)]
struct Index {
    format: u32,
    items: Vec<Accepted>,
}

impl Library {
    /// Opens the library in a data directory, makes it if need be, sweeps what a crash left.
    ///
    /// # Errors
    /// `Io`.
    pub fn open(data_dir: &Path, trust: Trust) -> Result<Self> {
        let blobs = Blobs::open(&data_dir.join("blobs"))?;
        let lock = blobs.lock()?;
        let store = Store::open(&data_dir.join(PROGRAMS))?;
        drop(lock);
        let in_use = IN_USE.map(|notes| data_dir.join(notes));
        let index = data_dir.join("blobs/items.json");
        Ok(Self { index, blobs, store, trust, rolled_back: Arc::default(), in_use })
    }

    /// The same library under other keys.
    #[must_use]
    pub fn with_trust(&self, trust: Trust) -> Self {
        Self { trust, ..self.clone() }
    }

    /// The same library, with the versions that have these sums marked as rolled back.
    #[must_use]
    pub fn without(&self, rolled_back: BTreeSet<String>) -> Self {
        Self { rolled_back: Arc::new(rolled_back), ..self.clone() }
    }

    /// The items that may be used here and announced to the cluster, sorted by name and version:
    /// those with a trusted signer whose blobs are present.
    ///
    /// # Errors
    /// `Io`; `Malformed` for a damaged `items.json`.
    pub fn items(&self) -> Result<Vec<Accepted>> {
        let mut rows = self.kept()?;
        rows.retain(|row| self.trusts(row));
        Ok(rows)
    }

    /// Everything that is here, also under keys that are not trusted any more.
    pub fn kept(&self) -> Result<Vec<Accepted>> {
        let mut rows = self.read_index()?;
        rows.retain(|row| self.blobs.has(&row.item.sha256, row.item.size));
        Ok(rows)
    }

    /// Whether an item came under a key that is trusted.
    #[must_use]
    pub fn trusts(&self, row: &Accepted) -> bool {
        self.trust.accepts(row.signer.as_deref())
    }

    /// The cluster's items that this node lacks and could run itself or serve to a host.
    pub fn missing(&self, cluster: &[Accepted]) -> Result<Vec<Accepted>> {
        let here = self.items()?;
        let wanted = |row: &&Accepted| {
            (row.item.arch.runs_here() || row.item.kind == ItemKind::Exporter)
                && self.trusts(row)
                && !here.iter().any(|have| have.item.sha256 == row.item.sha256)
        };
        Ok(cluster.iter().filter(wanted).cloned().collect())
    }

    /// Stores a blob received from a peer, for an item that the cluster has accepted.
    ///
    /// # Errors
    /// `WrongSum`, `Io`; nothing is stored in either case.
    pub fn add_blob(&self, row: Accepted, content: &mut dyn Read) -> Result<()> {
        let _lock = self.blobs.lock()?;
        let path = self.blobs.path(&row.item.sha256);
        self.blobs
            .stage(&row.item.sha256, |writer| blobs::copy_all(content, writer, &path))?
            .publish()?;
        let mut rows = self.read_index()?;
        add_rows(&mut rows, vec![row]);
        self.write_index(rows)
    }

    /// Verifies and opens a blob, to send it to a peer.
    ///
    /// # Errors
    /// Those of [`Blobs::open_checked`].
    pub fn open_blob(&self, sha256: &str) -> Result<fs::File> {
        self.blobs.open_checked(sha256)
    }

    /// Is there any version of a component for this machine?
    pub fn has(&self, name: &str) -> Result<bool> {
        Ok(self.newest(name)?.is_some())
    }

    /// The same for machines of any architecture.
    pub fn has_for(&self, name: &str, arch: Arch) -> Result<bool> {
        if arch.runs_here() {
            return self.has(name);
        }
        let fits =
            |item: &Item| item.name.as_str() == name && [arch, Arch::Any].contains(&item.arch);
        Ok(self.items()?.iter().any(|row| fits(&row.item)))
    }

    /// Why the build of a component that is here cannot be used, where no other one can.
    pub fn obstacle(&self, name: &str) -> Result<Option<String>> {
        if self.has(name)? {
            return Ok(None);
        }
        let rows = self.kept()?.into_iter().rev();
        let mut rows =
            rows.filter(|row| row.item.name.as_str() == name && row.item.arch.runs_here());
        Ok(rows.next().and_then(|row| match (self.trusts(&row), &row.signer) {
            (true, _) => libc::obstacle(&row.item),
            (false, Some(key)) => Some(format!(
                "{name} is installed, but signed by {key}, which is not trusted: `watchkeep bundle trust KEY`"
            )),
            (false, None) => Some(format!(
                "{name} is installed, but not signed: start the node with --allow-unsigned, or import a \
                 signed bundle"
            )),
        }))
    }

    /// The newest version of a component for this machine, if it is unpacked already.
    pub fn installed(&self, name: &str) -> Result<Option<Installed>> {
        Ok(self.newest(name)?.and_then(|item| self.store.get(&item)))
    }

    /// The newest version of a component for this machine, unpacked now if it was not; `None`
    /// when no bundle brought one.
    ///
    /// # Errors
    /// As [`Store::install`] and [`Library::items`].
    pub fn install(&self, name: &str) -> Result<Option<Installed>> {
        let Some(item) = self.newest(name)? else { return Ok(None) };
        if let Some(installed) = self.store.get(&item) {
            return Ok(Some(installed));
        }
        let _lock = self.blobs.lock()?;
        self.store.install(&self.blobs, &item).map(Some)
    }

    /// Unpacks the damaged versions of a program again, and says whether there were any.
    ///
    /// # Errors
    /// As [`Library::install`].
    pub fn repair(&self, name: &str) -> Result<bool> {
        let _lock = self.blobs.lock()?;
        let mut was_damaged = false;
        for row in self.kept()?.iter().filter(|it| it.item.name.as_str() == name) {
            was_damaged |= self.store.repair(&self.blobs, &row.item)?;
        }
        Ok(was_damaged)
    }

    /// Empties a damaged `items.json`, and says whether it did. The bundles and the cluster's items fill it again.
    ///
    /// # Errors
    /// `Io`.
    pub fn reset_damaged_index(&self) -> Result<bool> {
        let _lock = self.blobs.lock()?;
        match self.read_index() {
            Err(BundleError::Malformed { .. }) => self.write_index(Vec::new()).map(|()| true),
            other => other.map(|_| false),
        }
    }

    /// Writes everything that [`Library::items`] offers into an unsigned bundle.
    pub fn export(&self, to: &Path) -> Result<Manifest> {
        let items: Vec<Item> = self.items()?.into_iter().map(|row| row.item).collect();
        let files =
            items.iter().map(|item| (item.sha256.clone(), self.blobs.path(&item.sha256))).collect();
        let manifest = Manifest::new(items)?;
        wkb::write(to, &manifest, &files)?;
        Ok(manifest)
    }

    /// Removes all but the `keep` newest versions of each name and architecture, and blobs that
    /// nothing refers to; returns what went. What runs here stays, however old it is: it has to
    /// start again after a crash.
    ///
    /// # Errors
    /// `Io`.
    pub fn prune(&self, keep: usize) -> Result<Vec<String>> {
        let _lock = self.blobs.lock()?;
        let mut rows = self.read_index()?;
        let in_use = self.read_in_use_files()?;
        rows.sort_by(|a, b| order(&b.item, &a.item));
        let mut counts = BTreeMap::new();
        let mut removed = Vec::new();
        rows.retain(|row| {
            let count = counts.entry((row.item.name.clone(), row.item.arch)).or_insert(0usize);
            *count += 1;
            let stays = *count <= keep || in_use.contains(&row.item.sha256);
            if !stays {
                removed.push(row.item.to_string());
            }
            stays
        });
        let kept: BTreeSet<String> = rows.iter().map(|row| row.item.sha256.clone()).collect();
        self.write_index(rows)?;
        self.store.retain(|sha256| kept.contains(sha256))?;
        self.blobs.retain(|sha256| kept.contains(sha256))?;
        Ok(removed)
    }

    /// Every version that may run, with the preferred one first for each component and architecture.
    /// A rolled-back version is included only if there is no other.
    pub fn offered(&self) -> Result<Vec<Item>> {
        let mut all: Vec<Item> = self.items()?.into_iter().map(|row| row.item).collect();
        all.sort_by(|a, b| self.preference(b, a));
        let mut known = BTreeSet::new();
        all.retain(|item| {
            let is_first = known.insert((item.name.clone(), item.arch));
            is_first || !self.rolled_back.contains(&item.sha256)
        });
        Ok(all)
    }

    fn newest(&self, name: &str) -> Result<Option<Item>> {
        let rows = self.items()?.into_iter().map(|row| row.item);
        let ours = rows.filter(|i| i.name.as_str() == name && i.arch.runs_here());
        let ours = ours.filter(|item| libc::obstacle(item).is_none());
        Ok(ours.max_by(|a, b| self.preference(a, b)))
    }

    /// Rolled-back versions rank last, but are better than none.
    fn preference(&self, a: &Item, b: &Item) -> Ordering {
        let stays = |item: &Item| !self.rolled_back.contains(&item.sha256);
        stays(a).cmp(&stays(b)).then_with(|| order(a, b))
    }

    /// The content of the [`IN_USE`] files, whose program paths contain the sums.
    fn read_in_use_files(&self) -> Result<String> {
        let mut notes = String::new();
        for path in &self.in_use {
            match fs::read_to_string(path) {
                Ok(text) => notes.push_str(&text),
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                Err(error) => return Err(io_error("read", path)(error)),
            }
        }
        Ok(notes)
    }

    fn read_index(&self) -> Result<Vec<Accepted>> {
        let bytes = match fs::read(&self.index) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
            Err(error) => return Err(io_error("read", &self.index)(error)),
        };
        let index: Index = serde_json::from_slice(&bytes).map_err(|error| {
            let reason = format!("{error}; remove the file and import the bundles again");
            BundleError::Malformed { bundle: self.index.display().to_string(), reason }
        })?;
        Ok(index.items)
    }

    fn write_index(&self, mut items: Vec<Accepted>) -> Result<()> {
        items.sort_by(|a, b| order(&a.item, &b.item));
        let bytes = serde_json::to_vec_pretty(&Index { format: 1, items })
            .map_err(|error| BundleError::Build(error.to_string()))?;
        atomic_file::write_if_changed(&self.index, &bytes, 0o644)
            .map(|_| ())
            .map_err(io_error("write", &self.index))
    }
}

/// By name, version, architecture; the sum decides between two builds of one version, the same
/// way on every node.
pub(super) fn order(a: &Item, b: &Item) -> Ordering {
    let by_version = || version::compare(&a.version, &b.version);
    a.name
        .cmp(&b.name)
        .then_with(by_version)
        .then_with(|| (a.arch, &a.sha256).cmp(&(b.arch, &b.sha256)))
}

fn add_rows(rows: &mut Vec<Accepted>, new: Vec<Accepted>) {
    rows.retain(|row| !new.iter().any(|n| key(n) == key(row)));
    rows.extend(new);
}

fn key(row: &Accepted) -> (&str, &str, Arch, &str) {
    (row.item.name.as_str(), &row.item.version, row.item.arch, &row.item.sha256)
}

#[cfg(test)]
mod tests;
