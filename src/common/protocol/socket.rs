//! The path of a node's own socket.

use sha2::{Digest as _, Sha256};
use std::path::{Path, PathBuf};

/// The longest socket path that the kernel accepts.
const PATH_MAX: usize = 107;

/// The socket's path for a data directory: inside it, or in the run folder if that would be too long. The server and
/// its clients both call this.
#[must_use]
pub fn path_for(data_dir: &Path, own_uid: u32) -> PathBuf {
    let inside = data_dir.join("api.sock");
    if inside.as_os_str().len() <= PATH_MAX {
        return inside;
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
