//! Accepts uploads: a Watchkeep binary, or a bundle of programs that may contain one. A binary is probed before it is
//! kept; a bundle is verified by its signature, like any other.

use super::{
    files::{self, Files, Incoming, Kind, Staged, StoredBinary},
    probe::{self, ProbeError, ProbeReport},
    rows::Build,
};
use std::{
    fs::File,
    io,
    path::{Path, PathBuf},
    sync::Arc,
};
use tokio::{
    sync::{Mutex, Notify},
    task::spawn_blocking,
};
use watchkeep_bundle::{
    Arch, Bundle, BundleError, ImportReport, Item, Library, Trust, manifest::ItemKind, version,
};

/// Returns the node's current trust settings.
pub type TrustSource = Arc<dyn Fn() -> Trust + Send + Sync>;

/// Cheap to clone.
#[derive(Clone)]
pub struct Intake {
    files: Files,
    data_dir: PathBuf,
    current_trust: TrustSource,
    added: Arc<Notify>,
    /// One upload at a time, because all are probed at the same path.
    lock: Arc<Mutex<()>>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct IntakeOptions {
    /// Dry run: programs are only checked, but a binary is still stored.
    pub rehearsal: bool,
    /// Also accept versions older than the running ones.
    pub allow_older: bool,
}

/// The contents of an upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Upload {
    /// A binary that a plan can use.
    pub binary: Option<StoredBinary>,
    /// The import result of a bundle's programs.
    pub programs: Option<ImportReport>,
}

#[derive(Debug, thiserror::Error)]
pub enum IntakeError {
    #[error("it is neither a Watchkeep binary nor a bundle")]
    Foreign,
    /// A program for another architecture.
    #[error("it is a program for {of}, and this node runs on {here}")]
    Machine { of: String, here: Arch },
    /// Downgrades should use rollback.
    #[error(
        "it is version {version}, older than {runs}, which runs here: `watchkeep upgrade --back` \
         returns to what ran before, and --allow-older takes this one all the same"
    )]
    Older {
        /// The file's version.
        version: String,
        /// The running version.
        runs: String,
    },
    #[error(transparent)]
    Probe(#[from] ProbeError),
    /// The bundle is untrusted or damaged.
    #[error(transparent)]
    Bundle(#[from] BundleError),
    #[error("it cannot be kept on this node")]
    Io(#[from] io::Error),
}

impl IntakeError {
    fn machine(arch: Option<Arch>) -> Self {
        let of = arch.map_or_else(|| "other machines".to_owned(), |arch| arch.to_string());
        Self::Machine { of, here: Arch::current() }
    }
}

/// A verified bundle and the Watchkeep binary in it.
struct VerifiedBundle {
    bundle: Bundle,
    library: Library,
    binary: Option<Item>,
}

impl Intake {
    /// `added` is notified when programs were imported.
    #[must_use]
    pub fn new(
        files: Files,
        data_dir: &Path,
        current_trust: TrustSource,
        added: Arc<Notify>,
    ) -> Self {
        let data_dir = data_dir.to_owned();
        Self { files, data_dir, current_trust, added, lock: Arc::default() }
    }

    /// The node's programs, under the keys that it trusts now. Blocking.
    pub fn library(&self) -> Result<Library, BundleError> {
        Library::open(&self.data_dir, (self.current_trust)())
    }

    /// A temporary path for an upload.
    pub fn incoming(&self) -> io::Result<Incoming> {
        self.files.incoming()
    }

    /// A binary that was uploaded to this node.
    #[must_use]
    pub fn known(&self, sha256: &str) -> Option<StoredBinary> {
        self.files.metadata(sha256)
    }

    /// The running program, which is stored for rollback.
    pub async fn own(&self) -> io::Result<Build> {
        let files = self.files.clone();
        let kept = spawn_blocking(move || {
            let (sha256, size) = files.store_running_program()?;
            if let Some(stored) = files.metadata(&sha256) {
                return Ok(stored.build);
            }
            let build = build(sha256, size, ProbeReport::own());
            files
                .write_metadata(&StoredBinary { build: build.clone(), signer: None })
                .map(|()| build)
        });
        kept.await.map_err(io::Error::other)?
    }

    /// Accepts the complete upload in `file`, given its checksum and size. Nothing is kept on error.
    pub async fn accept(
        &self,
        file: Incoming,
        (sha256, size): (String, u64),
        options: IntakeOptions,
    ) -> Result<Upload, IntakeError> {
        let _guard = self.lock.lock().await;
        match files::kind(file.path())? {
            Kind::Program(arch) if arch != Some(Arch::current()) => Err(IntakeError::machine(arch)),
            Kind::Program(_) => {
                self.files.keep(&file, &sha256)?;
                let binary = self.binary((sha256, size), None, options).await?;
                Ok(Upload { binary: Some(binary), programs: None })
            }
            Kind::Bundle => self.bundle(file, options).await,
            Kind::Other => Err(IntakeError::Foreign),
        }
    }

    /// Probes a stored binary, and removes it if it is unusable.
    async fn binary(
        &self,
        (sha256, size): (String, u64),
        signer: Option<String>,
        options: IntakeOptions,
    ) -> Result<StoredBinary, IntakeError> {
        let probed = self.probe_stored(&sha256, options).await;
        let report = probed.inspect_err(|_| {
            let _ = std::fs::remove_file(self.files.path(&sha256));
        })?;
        let stored = StoredBinary { build: build(sha256, size, report), signer };
        self.files.write_metadata(&stored)?;
        Ok(stored)
    }

    async fn probe_stored(
        &self,
        sha256: &str,
        options: IntakeOptions,
    ) -> Result<ProbeReport, IntakeError> {
        let files = self.files.clone();
        let sum = sha256.to_owned();
        let staged = spawn_blocking(move || files.stage(&sum, Staged::Probe)).await;
        let report =
            probe::run_probe(&staged.map_err(io::Error::other)??, &probe::own_command_line()).await;
        self.files.unstage(Staged::Probe);
        let report = report?;
        let runs = ProbeReport::own().version;
        if version::compare(&report.version, &runs).is_lt() && !options.allow_older {
            return Err(IntakeError::Older { version: report.version, runs });
        }
        Ok(report)
    }

    async fn bundle(&self, file: Incoming, options: IntakeOptions) -> Result<Upload, IntakeError> {
        let intake = self.clone();
        let trust = (self.current_trust)();
        let opened = spawn_blocking(move || {
            let opened = intake.open(file.path(), trust);
            // The bundle keeps the file open, so it can be unlinked.
            drop(file);
            opened
        });
        let VerifiedBundle { mut bundle, library, binary } =
            opened.await.map_err(io::Error::other)??;
        let binary = match binary {
            Some(item) => {
                let signer = bundle.signer().map(str::to_owned);
                Some(self.binary((item.sha256, item.size), signer, options).await?)
            }
            None => None,
        };
        let programs = spawn_blocking(move || {
            library.has_room(&bundle, options.allow_older)?;
            match options.rehearsal {
                true => library.dry_run(&mut bundle, options.allow_older),
                false => library.import_bundle(&mut bundle, options.allow_older),
            }
        });
        let programs = programs.await.map_err(io::Error::other)??;
        if !options.rehearsal && !programs.added.is_empty() {
            self.added.notify_one();
        }
        Ok(Upload { binary, programs: Some(programs) })
    }

    /// Opens a bundle and stores its binary for this architecture. Blocking.
    fn open(&self, path: &Path, trust: Trust) -> Result<VerifiedBundle, IntakeError> {
        let mut bundle = Bundle::open(path, &trust)?;
        let is_ours = |item: &&Item| item.kind == ItemKind::Binary && item.arch.runs_here();
        let binary = bundle.manifest().items.iter().find(is_ours).cloned();
        if let Some(item) = &binary {
            let incoming = self.files.incoming()?;
            let mut file = File::create_new(incoming.path())?;
            bundle.copy_blob(&item.sha256, &mut file)?;
            file.sync_all()?;
            self.files.keep(&incoming, &item.sha256)?;
        }
        Ok(VerifiedBundle { bundle, library: Library::open(&self.data_dir, trust)?, binary })
    }
}

fn build(sha256: String, size: u64, report: ProbeReport) -> Build {
    Build { sha256, size, version: report.version, level: report.level, arch: report.arch }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::intake;
    use watchkeep_base::atomic_file;
    use watchkeep_bundle::sum;

    async fn accept(intake: &Intake, bytes: &[u8]) -> Result<Upload, IntakeError> {
        let file = intake.incoming().unwrap();
        atomic_file::write(file.path(), bytes, 0o600).unwrap();
        let found = (sum::of_bytes(bytes), bytes.len() as u64);
        intake.accept(file, found, IntakeOptions::default()).await
    }

    #[tokio::test]
    async fn an_unusable_upload_is_explained_and_not_kept() {
        let dir = tempfile::tempdir().unwrap();
        let intake = intake(dir.path());
        let elf = |machine: u8| [b"\x7fELF".as_slice(), &[0; 14], &[machine, 0, 1, 0]].concat();
        let foreign = accept(&intake, b"#!/bin/sh\n").await.unwrap_err();
        assert!(matches!(foreign, IntakeError::Foreign), "{foreign}");
        let other = accept(&intake, &elf(243)).await.unwrap_err();
        assert!(other.to_string().contains("other machines"), "{other}");
        let own = if Arch::current() == Arch::Amd64 { 62 } else { 183 };
        let broken = accept(&intake, &elf(own)).await.unwrap_err();
        assert!(matches!(broken, IntakeError::Probe(_)), "{broken}");
        let damaged = accept(&intake, b"PK\x03\x04").await.unwrap_err();
        assert!(matches!(damaged, IntakeError::Bundle(_)), "{damaged}");
        let left = std::fs::read_dir(dir.path().join("binaries")).unwrap().count();
        assert_eq!(left, 0, "something stays of what was refused");
    }

    #[tokio::test]
    async fn the_running_program_is_stored_for_rollback() {
        let dir = tempfile::tempdir().unwrap();
        let intake = intake(dir.path());
        let own = intake.own().await.unwrap();
        assert_eq!(
            (own.version.clone(), own.level),
            (ProbeReport::own().version, ProbeReport::own().level)
        );
        let known = intake.known(&own.sha256).unwrap();
        assert_eq!((known.build, known.signer), (own.clone(), None));
        assert_eq!(intake.own().await.unwrap(), own);
    }
}
