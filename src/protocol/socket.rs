//! The path of a node's own socket.

use sha2::{Digest as _, Sha256};
use std::path::{Path, PathBuf};

/// Longest path the kernel takes for a socket.
const PATH_MAX: usize = 107;

/// Where the socket of a data directory is: in it, or in the run folder where the path would be
/// too long. Both ends ask this function.
#[must_use]
pub fn path_for(data_dir: &Path, own_uid: u32) -> PathBuf {
    let beside = data_dir.join("api.sock");
    if beside.as_os_str().len() <= PATH_MAX {
        return beside;
    }
    let digest = Sha256::digest(data_dir.as_os_str().as_encoded_bytes());
    let name = format!("{}.sock", data_encoding::HEXLOWER.encode(&digest[..12]));
    let folder = if own_uid == 0 {
        PathBuf::from("/run/watchkeep")
    } else {
        PathBuf::from(format!("/tmp/watchkeep-{own_uid}"))
    };
    folder.join(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_too_long_for_the_kernel_moves_to_the_run_folder() {
        let long = PathBuf::from(format!("/{}", "d".repeat(120)));
        let moved = path_for(&long, 1000);
        assert!(moved.as_os_str().len() <= PATH_MAX);
        assert_ne!(moved, path_for(&long.join("x"), 1000));
        assert_eq!(
            path_for(Path::new("/var/lib/watchkeep"), 0),
            Path::new("/var/lib/watchkeep/api.sock")
        );
    }
}
