//! Imports a bundle into the library.

use super::{Accepted, Library, add_rows};
use crate::{
    error::{BundleError, Result, io_error},
    manifest::{Item, ItemKind},
    version,
    wkb::Bundle,
};
use rustix::fs::statvfs;
use serde::Serialize;
use std::{cmp::Ordering, collections::BTreeMap, path::Path};

/// An archive plus its unpacked tree takes this multiple of the archive's size.
const SPACE_FACTOR: u64 = 5;
/// Stays free for the store, which is on the same disk.
const RESERVE_BYTES: u64 = 64 << 20;

/// What an import did; each list holds `name version arch`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct ImportReport {
    /// Id of the key that signed the bundle; absent = unsigned.
    pub signer: Option<String>,
    /// New here.
    pub added: Vec<String>,
    /// Was here already.
    pub present: Vec<String>,
    /// Older than what is here, and left out.
    pub older: Vec<String>,
}

impl Library {
    /// Takes the items of a bundle file. Items older than what is here are left out unless
    /// `allow_older`, so that an old signed bundle cannot bring back a fixed vulnerability.
    ///
    /// # Errors
    /// Those of [`Bundle::open`], and of its blobs; then nothing was taken.
    pub fn import(&self, path: &Path, allow_older: bool) -> Result<ImportReport> {
        self.import_bundle(&mut Bundle::open(path, &self.trust)?, allow_older)
    }

    /// As [`Library::import`], for a bundle that is open already. A binary of Watchkeep in it is left
    /// alone: `upgrade` takes those.
    pub fn import_bundle(&self, bundle: &mut Bundle, allow_older: bool) -> Result<ImportReport> {
        let _lock = self.blobs.lock()?;
        let mut rows = self.read_index()?;
        let (report, wanted) = self.plan_import(&rows, bundle, allow_older);
        let mut staged = BTreeMap::new();
        for Accepted { item, .. } in &wanted {
            if !self.blobs.has(&item.sha256, item.size) && !staged.contains_key(&item.sha256) {
                let blob = self.blobs.stage(&item.sha256, |w| bundle.copy_blob(&item.sha256, w))?;
                staged.insert(item.sha256.clone(), blob);
            }
        }
        for blob in staged.into_values() {
            blob.publish()?;
        }
        add_rows(&mut rows, wanted);
        self.write_index(rows)?;
        Ok(report)
    }

    /// Checks that there is room for [`Library::import_bundle`]. The import does not check this itself,
    /// so that a node can start with its bundle on a nearly full disk.
    ///
    /// # Errors
    /// `NoRoom`; `Io`.
    pub fn has_room(&self, bundle: &Bundle, allow_older: bool) -> Result<()> {
        let dir = self.index.parent().unwrap_or(Path::new("/"));
        let disk = statvfs(dir).map_err(|error| io_error("measure", dir)(error.into()))?;
        self.fits(bundle, allow_older, disk.f_bavail.saturating_mul(disk.f_frsize))
    }

    /// Like [`Library::has_room`], given the free bytes.
    fn fits(&self, bundle: &Bundle, allow_older: bool, free: u64) -> Result<()> {
        let (_, wanted) = self.plan_import(&self.read_index()?, bundle, allow_older);
        let new = wanted.iter().map(|row| &row.item);
        let new = new.filter(|item| !self.blobs.has(&item.sha256, item.size));
        // Several items may be of one archive.
        let sizes: BTreeMap<&str, u64> =
            new.map(|item| (item.sha256.as_str(), item.size)).collect();
        let needed =
            sizes.values().sum::<u64>().saturating_mul(SPACE_FACTOR).saturating_add(RESERVE_BYTES);
        if sizes.is_empty() || needed <= free {
            return Ok(());
        }
        let place = self.index.parent().unwrap_or(Path::new("/")).to_owned();
        Err(BundleError::NoRoom {
            needed: needed.div_ceil(1_000_000),
            free: free / 1_000_000,
            place,
        })
    }

    /// Runs all checks of [`Library::import_bundle`] and reports what it would do.
    pub fn dry_run(&self, bundle: &mut Bundle, allow_older: bool) -> Result<ImportReport> {
        bundle.check_blobs()?;
        Ok(self.plan_import(&self.read_index()?, bundle, allow_older).0)
    }

    /// What becomes of each item of a bundle, and the rows of those that are new here.
    fn plan_import(
        &self,
        rows: &[Accepted],
        bundle: &Bundle,
        allow_older: bool,
    ) -> (ImportReport, Vec<Accepted>) {
        let signer = bundle.signer().map(str::to_owned);
        let mut report = ImportReport { signer: signer.clone(), ..Default::default() };
        let mut wanted = Vec::new();
        let items = bundle.manifest().items.iter().filter(|item| item.kind != ItemKind::Binary);
        for item in items.cloned() {
            let row = Accepted { item, signer: signer.clone() };
            if rows.contains(&row) && self.blobs.has(&row.item.sha256, row.item.size) {
                report.present.push(row.item.to_string());
            } else if !allow_older && self.has_newer(rows, &row.item) {
                report.older.push(row.item.to_string());
            } else {
                report.added.push(row.item.to_string());
                wanted.push(row);
            }
        }
        (report, wanted)
    }

    fn has_newer(&self, rows: &[Accepted], item: &Item) -> bool {
        rows.iter().any(|row| {
            row.item.name == item.name
                && row.item.arch == item.arch
                && self.trusts(row)
                && version::compare(&row.item.version, &item.version) == Ordering::Greater
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Sample, trusting};

    #[test]
    fn a_bundle_that_would_fill_the_disk_is_refused_and_what_is_here_takes_no_room() {
        let sample = Sample::new();
        let data = tempfile::tempdir().unwrap();
        let library = Library::open(data.path(), trusting(&sample.key)).unwrap();
        let bundle = Bundle::inspect(&sample.signed).unwrap();
        library.fits(&bundle, false, RESERVE_BYTES + (1 << 20)).unwrap();
        let refused = library.fits(&bundle, false, RESERVE_BYTES).unwrap_err().to_string();
        assert!(refused.contains("68 MB here and 67 MB are free"), "{refused}");
        library.import(&sample.signed, false).unwrap();
        library.fits(&bundle, false, 0).unwrap();
    }
}
