//! The programs this machine can run: what bundles brought, unpacked.

use super::{conf::BundleConf, notes::Notes, sources::Sources};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_bundle::{BundleError, Installed, Library, PublicKey, Trust};
use watchkeep_render::{Build, known};

/// Why a node's components cannot be had.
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

/// Which bundles to believe.
///
/// # Errors
/// A key that is none.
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

/// What bundles brought to this machine.
pub struct LocalPrograms {
    /// All of it.
    pub library: Library,
    /// Where it came from.
    pub sources: Sources,
    /// The newest of each, unpacked.
    pub builds: BTreeMap<String, Build>,
}

/// Opens the library of a data directory, imports and unpacks what lies on this machine.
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
    sources.look(&library, &[], notes)?;
    let builds = builds(&library);
    Ok(LocalPrograms { library, sources, builds })
}

impl LocalPrograms {
    /// The same as the cluster wants it: its keys are trusted as well, and the versions with the sums
    /// in `left` do not run. Blocking.
    #[must_use]
    pub fn under(mut self, keys: &[PublicKey], left: BTreeSet<String>, notes: &Notes) -> Self {
        if keys.is_empty() && left.is_empty() {
            return self;
        }
        self.library = self.library.without(left);
        self.library = self.library.with_trust(self.sources.trust(keys));
        if let Err(error) = self.sources.look(&self.library, keys, notes) {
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
