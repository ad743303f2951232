//! Serves the agent to machines that become hosts. It is the running binary, unless the node is embedded in
//! another program, which is never served. Windows machines get the installer of their exporter.

use super::listeners::PublicListener;
use futures_util::future::BoxFuture;
use std::{fs::File, io, path::PathBuf, sync::Arc};
use tokio::sync::{Mutex, OnceCell};
use watchkeep_bundle::{Arch, catalog::WINDOWS_EXPORTER, embed, sum};
use watchkeep_upgrade::Intake;
use watchkeep_web::deps::{ClusterCertificate, Installer, Program};

/// Leads to the running program also after its file was replaced.
const OWN: &str = "/proc/self/exe";

pub(super) struct OwnProgram {
    public: Arc<PublicListener>,
    /// Length and SHA-256, computed once: the running binary does not change.
    size_and_hash: OnceCell<(u64, String)>,
    is_watchkeep: bool,
    bundles: Intake,
    /// Anybody may request it, so the hash is cached and requests take turns.
    for_windows: Arc<Mutex<Option<HashedFile>>>,
}

struct HashedFile {
    path: PathBuf,
    sha256: String,
    bytes: u64,
}

impl OwnProgram {
    pub(super) fn new(public: Arc<PublicListener>, is_watchkeep: bool, bundles: Intake) -> Self {
        Self {
            public,
            size_and_hash: OnceCell::new(),
            is_watchkeep,
            bundles,
            for_windows: Arc::default(),
        }
    }

    async fn open(&self) -> io::Result<Program> {
        if !self.is_watchkeep {
            let why =
                "this node is a part of another program: install `watchkeep` on hosts yourself";
            return Err(io::Error::other(why));
        }
        let first = || async {
            tokio::task::spawn_blocking(embed::own_program).await.map_err(io::Error::other)?
        };
        let (bytes, sha256) = self.size_and_hash.get_or_try_init(first).await?.clone();
        let arch = match Arch::current() {
            Arch::Amd64 => "amd64",
            Arch::Arm64 => "arm64",
            Arch::Any => std::env::consts::ARCH,
        };
        Ok(Program { file: tokio::fs::File::open(OWN).await?, bytes, sha256, arch })
    }
}

/// Blocking. An unpacked file never changes: another version has another path.
fn windows_installer(
    bundles: &Intake,
    last: &mut Option<HashedFile>,
) -> io::Result<Option<(Program, String)>> {
    let installed = bundles.library().and_then(|library| library.install(WINDOWS_EXPORTER));
    let Some(mut installed) = installed.map_err(io::Error::other)? else { return Ok(None) };
    let Some(path) = installed.programs.remove(WINDOWS_EXPORTER) else { return Ok(None) };
    let file = File::open(&path)?.into();
    let hashed = match last.take().filter(|it| it.path == path) {
        Some(hashed) => hashed,
        None => {
            let (sha256, bytes) = sum::of_reader(&mut File::open(&path)?)?;
            HashedFile { path, sha256, bytes }
        }
    };
    let HashedFile { sha256, bytes, .. } = last.insert(hashed);
    let program = Program { file, bytes: *bytes, sha256: sha256.clone(), arch: "amd64" };
    Ok(Some((program, installed.version)))
}

impl Installer for OwnProgram {
    fn program(&self) -> BoxFuture<'_, io::Result<Program>> {
        Box::pin(self.open())
    }

    fn pin(&self) -> Option<String> {
        self.public.pin()
    }

    fn cluster_certificate(&self) -> Option<ClusterCertificate> {
        self.public.cluster_certificate()
    }

    fn certificate_pin(&self) -> Option<String> {
        self.public.certificate_pin()
    }

    fn for_windows(&self) -> BoxFuture<'_, io::Result<Option<(Program, String)>>> {
        Box::pin(async {
            let mut last = Arc::clone(&self.for_windows).lock_owned().await;
            let bundles = self.bundles.clone();
            tokio::task::spawn_blocking(move || windows_installer(&bundles, &mut last)).await?
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_own_program_has_a_length_and_a_sum() {
        let (bytes, sha256) = embed::own_program().unwrap();
        assert_eq!(bytes, std::fs::metadata(OWN).unwrap().len());
        assert!(sum::is_sum(&sha256));
    }
}
