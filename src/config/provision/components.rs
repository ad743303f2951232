//! The programs that this machine can run, unpacked from bundles.

use super::{conf::BundleConf, sources::Sources};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_base::repairs::{self, Repaired};
use watchkeep_bundle::{BundleError, Installed, Library, PublicKey, Trust};
use watchkeep_membership::status::notes::Notes;
use watchkeep_render::{Build, known};

/// Why a node's components cannot be loaded.
#[derive(Debug, thiserror::Error)]
pub enum ComponentsError {
    /// `--trust`
    #[error("`{text}` is not a public key (`watchkeep bundle keygen` makes a pair)")]
    Key {
        /// As given.
        text: String,
        source: BundleError,
    },
    /// A bundle or the library.
    #[error(transparent)]
    Bundle(#[from] BundleError),
}

/// Which bundle signatures to trust.
///
/// # Errors
/// A key cannot be parsed.
pub fn trust(conf: &BundleConf) -> Result<Trust, ComponentsError> {
    let keys = conf
        .trust
        .iter()
        .map(|text| {
            text.parse::<PublicKey>()
                .map_err(|source| ComponentsError::Key { text: text.clone(), source })
        })
        .collect::<Result<_, _>>()?;
    Ok(Trust::release_and(keys, conf.allow_unsigned))
}

/// The programs imported from bundles on this machine.
pub struct LocalPrograms {
    pub library: Library,
    /// Where the bundles are searched for.
    pub sources: Sources,
    /// The newest build of each component, unpacked.
    pub builds: BTreeMap<String, Build>,
}

/// Opens the library of a data directory, then imports and unpacks the bundles on this machine.
/// Blocking.
///
/// # Errors
/// A named bundle that cannot be used; one found beside the binary is only reported.
pub fn open(
    data_dir: &Path,
    conf: &BundleConf,
    notes: &Notes,
) -> Result<LocalPrograms, ComponentsError> {
    let mut sources = Sources::new(data_dir, conf)?;
    let library = Library::open(data_dir, sources.trust(&[]))?;
    if library.reset_damaged_index()?
        && let Err(error) = repairs::record(data_dir, Repaired::File, "blobs/items.json")
    {
        tracing::warn!(%error, "the repair of items.json is not recorded");
    }
    sources.scan(&library, &[], notes)?;
    let builds = builds(&library);
    Ok(LocalPrograms { library, sources, builds })
}

impl LocalPrograms {
    /// Applies the cluster's settings: trusts `keys` too, and hides the versions whose checksums are
    /// in `excluded`. Blocking.
    #[must_use]
    pub fn with_cluster_settings(
        mut self,
        keys: &[PublicKey],
        excluded: BTreeSet<String>,
        notes: &Notes,
    ) -> Self {
        if keys.is_empty() && excluded.is_empty() {
            return self;
        }
        self.library = self.library.without(excluded);
        self.library = self.library.with_trust(self.sources.trust(keys));
        if let Err(error) = self.sources.scan(&self.library, keys, notes) {
            tracing::warn!(error = %ErrorChain(&error), "bundles not looked at again");
        }
        self.builds = builds(&self.library);
        self
    }
}

/// Unpacks the newest build of every known component. One that cannot be unpacked is reported
/// and left out. Blocking.
#[must_use]
pub fn builds(library: &Library) -> BTreeMap<String, Build> {
    known::builds()
        .into_iter()
        .filter_map(|name| match library.install(name) {
            Ok(installed) => Some((name.to_owned(), build(installed?))),
            Err(error) => {
                tracing::error!(component = name, error = %ErrorChain(&error), "cannot be unpacked");
                None
            }
        })
        .collect()
}

/// Why components that are in the library cannot run. Blocking.
#[must_use]
pub fn obstacles(library: &Library) -> BTreeMap<String, String> {
    let of = |name: &str| Some((name.to_owned(), library.obstacle(name).ok()??));
    known::builds().into_iter().filter_map(of).collect()
}

fn build(installed: Installed) -> Build {
    let programs: BTreeMap<String, PathBuf> = installed.programs;
    Build { version: installed.version, programs, binds: installed.binds, traits: installed.traits }
}
