//! Files that somebody brings to a node: a binary of Watchkeep, or a bundle of programs that may hold one.
//! A binary is asked what it is before it is kept; a bundle is believed by its signature, like any other.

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

/// Whom this node believes, as of now.
pub type Believes = Arc<dyn Fn() -> Trust + Send + Sync>;

/// See the module. Cheap to clone.
#[derive(Clone)]
pub struct Intake {
    files: Files,
    data_dir: PathBuf,
    believes: Believes,
    added: Arc<Notify>,
    /// One file at a time: each is tried from the same place.
    one: Arc<Mutex<()>>,
}

/// How a file is to be taken.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct IntakeOptions {
    /// Only check it: programs are not taken, a binary is.
    pub rehearsal: bool,
    /// Also what is older than what runs.
    pub allow_older: bool,
}

/// What a file held.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Taken {
    /// A binary, ready to be planned with.
    pub binary: Option<StoredBinary>,
    /// Programs of a bundle, and what becomes of them.
    pub programs: Option<ImportReport>,
}

/// Why a file is not taken.
#[derive(Debug, thiserror::Error)]
pub enum IntakeError {
    /// Neither binary nor bundle.
    #[error("it is neither a Watchkeep binary nor a bundle")]
    Foreign,
    /// A program for other machines.
    #[error("it is a program for {of}, and this node runs on {here}")]
    Machine {
        /// Which machines.
        of: String,
        /// What this one is.
        here: Arch,
    },
    /// Watchkeep goes back by its own way.
    #[error(
        "it is version {version}, older than {runs}, which runs here: `watchkeep upgrade --back` \
         returns to what ran before, and --allow-older takes this one all the same"
    )]
    Older {
        /// Of the file.
        version: String,
        /// Of this node.
        runs: String,
    },
    /// The binary will not do.
    #[error(transparent)]
    Probe(#[from] ProbeError),
    /// The bundle is not believed, or damaged.
    #[error(transparent)]
    Bundle(#[from] BundleError),
    /// It cannot be kept here.
    #[error("it cannot be kept on this node")]
    Io(#[from] io::Error),
}

impl IntakeError {
    fn machine(arch: Option<Arch>) -> Self {
        let of = arch.map_or_else(|| "other machines".to_owned(), |arch| arch.to_string());
        Self::Machine { of, here: Arch::current() }
    }
}

/// A bundle that is believed, with what it holds for `upgrade`.
struct VerifiedBundle {
    bundle: Bundle,
    library: Library,
    binary: Option<Item>,
}

impl Intake {
    /// Of a node with this data directory. `added` is told when programs have come.
    #[must_use]
    pub fn new(files: Files, data_dir: &Path, believes: Believes, added: Arc<Notify>) -> Self {
        let data_dir = data_dir.to_owned();
        Self { files, data_dir, believes, added, one: Arc::default() }
    }

    /// The node's programs, under the keys that it trusts now. Blocking.
    ///
    /// # Errors
    /// As [`Library::open`].
    pub fn library(&self) -> Result<Library, BundleError> {
        Library::open(&self.data_dir, (self.believes)())
    }

    /// A name to write a file under.
    ///
    /// # Errors
    /// There is no place for it.
    pub fn incoming(&self) -> io::Result<Incoming> {
        self.files.incoming()
    }

    /// A binary that was taken here.
    #[must_use]
    pub fn known(&self, sha256: &str) -> Option<StoredBinary> {
        self.files.known(sha256)
    }

    /// The program that runs here, which is kept for the way back.
    ///
    /// # Errors
    /// There is no room for it.
    pub async fn own(&self) -> io::Result<Build> {
        let files = self.files.clone();
        let kept = spawn_blocking(move || {
            let (sha256, size) = files.keep_own()?;
            if let Some(known) = files.known(&sha256) {
                return Ok(known.build);
            }
            let build = build(sha256, size, ProbeReport::own());
            files.note(&StoredBinary { build: build.clone(), signer: None }).map(|()| build)
        });
        kept.await.map_err(io::Error::other)?
    }

    /// Takes the whole file that was written to `file`, with its sum and length.
    ///
    /// # Errors
    /// [`IntakeError`]; nothing was taken.
    pub async fn take(
        &self,
        file: Incoming,
        (sha256, size): (String, u64),
        wish: IntakeOptions,
    ) -> Result<Taken, IntakeError> {
        let _one = self.one.lock().await;
        match files::kind(file.path())? {
            Kind::Program(arch) if arch != Some(Arch::current()) => Err(IntakeError::machine(arch)),
            Kind::Program(_) => {
                self.files.keep(&file, &sha256)?;
                let binary = self.binary((sha256, size), None, wish).await?;
                Ok(Taken { binary: Some(binary), programs: None })
            }
            Kind::Bundle => self.bundle(file, wish).await,
            Kind::Other => Err(IntakeError::Foreign),
        }
    }

    /// Looks at a binary that is kept already; one that will not do goes again.
    async fn binary(
        &self,
        (sha256, size): (String, u64),
        signer: Option<String>,
        wish: IntakeOptions,
    ) -> Result<StoredBinary, IntakeError> {
        let looked = self.look(&sha256, wish).await;
        let said = looked.inspect_err(|_| {
            let _ = std::fs::remove_file(self.files.path(&sha256));
        })?;
        let known = StoredBinary { build: build(sha256, size, said), signer };
        self.files.note(&known)?;
        Ok(known)
    }

    async fn look(&self, sha256: &str, wish: IntakeOptions) -> Result<ProbeReport, IntakeError> {
        let (files, sum) = (self.files.clone(), sha256.to_owned());
        let staged = spawn_blocking(move || files.stage(&sum, Staged::Look)).await;
        let said = probe::ask(&staged.map_err(io::Error::other)??, &probe::own_line()).await;
        self.files.unstage(Staged::Look);
        let (said, runs) = (said?, ProbeReport::own().version);
        if version::compare(&said.version, &runs).is_lt() && !wish.allow_older {
            return Err(IntakeError::Older { version: said.version, runs });
        }
        Ok(said)
    }

    async fn bundle(&self, file: Incoming, wish: IntakeOptions) -> Result<Taken, IntakeError> {
        let (intake, trust) = (self.clone(), (self.believes)());
        let opened = spawn_blocking(move || {
            let opened = intake.open(file.path(), trust);
            // The bundle holds the file open; its name may go.
            drop(file);
            opened
        });
        let VerifiedBundle { mut bundle, library, binary } =
            opened.await.map_err(io::Error::other)??;
        let binary = match binary {
            Some(item) => {
                let signer = bundle.signer().map(str::to_owned);
                Some(self.binary((item.sha256, item.size), signer, wish).await?)
            }
            None => None,
        };
        let programs = spawn_blocking(move || {
            library.has_room(&bundle, wish.allow_older)?;
            match wish.rehearsal {
                true => library.dry_run(&mut bundle, wish.allow_older),
                false => library.import_bundle(&mut bundle, wish.allow_older),
            }
        });
        let programs = programs.await.map_err(io::Error::other)??;
        if !wish.rehearsal && !programs.added.is_empty() {
            self.added.notify_one();
        }
        Ok(Taken { binary, programs: Some(programs) })
    }

    /// Opens a bundle and keeps the binary in it that is for this machine. Blocking.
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

fn build(sha256: String, size: u64, said: ProbeReport) -> Build {
    Build { sha256, size, version: said.version, level: said.level, arch: said.arch }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::intake;
    use watchkeep_base::atomic_file;
    use watchkeep_bundle::sum;

    async fn take(intake: &Intake, bytes: &[u8]) -> Result<Taken, IntakeError> {
        let file = intake.incoming().unwrap();
        atomic_file::write(file.path(), bytes, 0o600).unwrap();
        let found = (sum::of_bytes(bytes), bytes.len() as u64);
        intake.take(file, found, IntakeOptions::default()).await
    }

    #[tokio::test]
    async fn what_is_no_binary_of_ours_is_named_and_not_kept() {
        let dir = tempfile::tempdir().unwrap();
        let intake = intake(dir.path());
        let elf = |machine: u8| [b"\x7fELF".as_slice(), &[0; 14], &[machine, 0, 1, 0]].concat();
        let foreign = take(&intake, b"#!/bin/sh\n").await.unwrap_err();
        assert!(matches!(foreign, IntakeError::Foreign), "{foreign}");
        let other = take(&intake, &elf(243)).await.unwrap_err();
        assert!(other.to_string().contains("other machines"), "{other}");
        let own = if Arch::current() == Arch::Amd64 { 62 } else { 183 };
        let broken = take(&intake, &elf(own)).await.unwrap_err();
        assert!(matches!(broken, IntakeError::Probe(_)), "{broken}");
        let damaged = take(&intake, b"PK\x03\x04").await.unwrap_err();
        assert!(matches!(damaged, IntakeError::Bundle(_)), "{damaged}");
        let left = std::fs::read_dir(dir.path().join("binaries")).unwrap().count();
        assert_eq!(left, 0, "something stays of what was refused");
    }

    #[tokio::test]
    async fn the_own_program_is_there_to_go_back_to() {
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
