//! Where this machine's components come from: the bundle inside the binary, the one named with
//! `--bundle`, and `*.wkb` beside the binary or in the data directory. Looked at when the node
//! starts, and again when the cluster's trusted keys or those files change.

use super::{components::ComponentsError, conf::BundleConf};
use std::{
    path::{Path, PathBuf},
    time::SystemTime,
};
use watchkeep_bundle::{BundleError, Library, PublicKey, Trust, lookup};
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::cluster::DeclaredState;

/// The code of a bundle that is not taken.
const REFUSED: &str = "WK-3020";

/// Where bundles are searched for, and what the last scan found.
#[derive(Debug, Clone)]
pub struct Sources {
    places: lookup::Locations,
    /// Keys of flags and conf file, and the release keys.
    own: Trust,
    last_scan: Option<ScanInputs>,
}

/// The inputs of a scan. It is repeated only when they change.
#[derive(Debug, Clone, PartialEq)]
struct ScanInputs {
    keys: Vec<PublicKey>,
    files: Vec<(PathBuf, u64, SystemTime)>,
}

impl Sources {
    /// The places of a node with this data directory and conf.
    ///
    /// # Errors
    /// A key cannot be parsed.
    pub fn new(data_dir: &Path, conf: &BundleConf) -> Result<Self, ComponentsError> {
        let beside_binary =
            std::env::current_exe().ok().and_then(|exe| exe.parent().map(Path::to_owned));
        let places = lookup::Locations {
            binary: None,
            named: conf.file.clone().into_iter().collect(),
            folders: beside_binary.into_iter().chain([data_dir.to_owned()]).collect(),
        };
        Ok(Self { places, own: super::components::trust(conf)?, last_scan: None })
    }

    /// This node's trusted keys together with those of the `cluster`.
    #[must_use]
    pub fn trust(&self, cluster: &[PublicKey]) -> Trust {
        let mut trust = self.own.clone();
        trust.keys.extend(cluster.iter().filter(|key| !self.own.keys.contains(key)).cloned());
        trust
    }

    /// Imports the bundles, unless nothing has changed since the last scan. Returns whether anything
    /// was added. A bundle with an untrusted signature is reported as a fault and imported once its key
    /// is trusted; that is no error, even for `--bundle`. Blocking.
    ///
    /// # Errors
    /// Those of a bundle that was named, or is inside the binary, and is not usable at all.
    pub fn scan(
        &mut self,
        library: &Library,
        cluster: &[PublicKey],
        notes: &Notes,
    ) -> Result<bool, BundleError> {
        let now = ScanInputs { keys: cluster.to_vec(), files: lookup::files(&self.places) };
        if self.last_scan.as_ref() == Some(&now) {
            return Ok(false);
        }
        let mut places = self.places.clone();
        if self.last_scan.is_some() {
            // A named bundle has to exist at the start. Once it is imported, its file may be deleted.
            places.named.retain(|path| path.exists());
        }
        let found = lookup::import_all(library, &places, &self.trust(cluster))?;
        let mut refused = Vec::new();
        for found in &found {
            if found.outcome.is_ok() {
                tracing::info!(bundle = found.summary(), "bundle");
            } else {
                tracing::warn!(bundle = found.summary(), "bundle");
                let object = format!("bundle/{}", found.name());
                notes.set(&object, Some((REFUSED, found.summary())));
                refused.push(object);
            }
        }
        notes.clear_except("bundle/", &refused);
        self.last_scan = Some(now);
        Ok(found.iter().any(|f| f.outcome.as_ref().is_ok_and(|report| !report.added.is_empty())))
    }
}

/// The keys that the cluster trusts besides those of each node: `settings.bundles.trusted_keys`.
#[must_use]
pub fn cluster_keys(state: &DeclaredState) -> Vec<PublicKey> {
    let keys = &state.settings().bundles.trusted_keys;
    // Admission has checked them. A key in the format of a newer version is ignored.
    keys.iter().filter_map(|text| text.parse().ok()).collect()
}
