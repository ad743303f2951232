//! What this node gives machines that become hosts: the program that runs here. One that has the node inside
//! is no agent, and nobody gets it.

use super::listeners::PublicListener;
use futures_util::future::BoxFuture;
use std::{io, sync::Arc};
use tokio::sync::OnceCell;
use watchkeep_bundle::{Arch, embed};
use watchkeep_web::deps::{Installer, Program};

/// Leads to the running program also after its file was replaced.
const OWN: &str = "/proc/self/exe";

/// See the module.
pub(super) struct OwnProgram {
    public: Arc<PublicListener>,
    /// Length and sum: the program that runs does not change.
    known: OnceCell<(u64, String)>,
    is_watchkeep: bool,
}

impl OwnProgram {
    pub(super) fn new(public: Arc<PublicListener>, is_watchkeep: bool) -> Self {
        Self { public, known: OnceCell::new(), is_watchkeep }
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
        let (bytes, sha256) = self.known.get_or_try_init(first).await?.clone();
        let arch = match Arch::current() {
            Arch::Amd64 => "amd64",
            Arch::Arm64 => "arm64",
            Arch::Any => std::env::consts::ARCH,
        };
        Ok(Program { file: tokio::fs::File::open(OWN).await?, bytes, sha256, arch })
    }
}

impl Installer for OwnProgram {
    fn program(&self) -> BoxFuture<'_, io::Result<Program>> {
        Box::pin(self.open())
    }

    fn pin(&self) -> Option<String> {
        self.public.pin()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_bundle::sum;

    #[test]
    fn the_own_program_has_a_length_and_a_sum() {
        let (bytes, sha256) = embed::own_program().unwrap();
        assert_eq!(bytes, std::fs::metadata(OWN).unwrap().len());
        assert!(sum::is_sum(&sha256));
    }
}
