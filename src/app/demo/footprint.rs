//! The files that a demo creates, and their removal. They are recorded before anything is written, so
//! that a demo that fails at any step removes all of its own files and nothing else.

use super::{error::DemoError, plan::DemoNode};
use std::{
    fs, io,
    path::{Path, PathBuf},
};

/// Entries that the demo creates in its folder, besides the nodes' folders.
const ENTRIES: [&str; 6] = ["hosts", "run", "logs", "library", "history", "formation.token"];

/// The paths of one demo, each removed by [`Footprint::remove`].
pub(super) struct Footprint {
    paths: Vec<PathBuf>,
}

impl Footprint {
    /// Creates `dir`. It and its parents are removed at the end only if they did not exist before.
    pub(super) fn begin(
        dir: &Path,
        nodes: &[DemoNode],
        ready_file: Option<&Path>,
    ) -> Result<Self, DemoError> {
        let missing: Vec<PathBuf> =
            dir.ancestors().take_while(|path| !path.exists()).map(Path::to_owned).collect();
        let failed = |source| DemoError::File { path: dir.to_owned(), source };
        fs::create_dir_all(dir).map_err(failed)?;
        let mut paths: Vec<PathBuf> = nodes.iter().map(|node| node.dir.clone()).collect();
        paths.extend(ENTRIES.map(|name| dir.join(name)));
        paths.extend(ready_file.map(Path::to_owned));
        // Deepest first.
        paths.extend(missing);
        Ok(Self { paths })
    }

    /// Removes all paths, and logs those that cannot be removed.
    pub(super) fn remove(self) {
        for path in self.paths {
            let removed =
                if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
            if let Err(error) = removed
                && error.kind() != io::ErrorKind::NotFound
            {
                tracing::warn!(path = %path.display(), %error, "cannot remove");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan;
    use std::net::Ipv4Addr;
    use watchkeep_base::atomic_file;

    #[test]
    fn an_existing_folder_keeps_its_other_files() {
        let dir = tempfile::tempdir().unwrap();
        let own = dir.path().join("notes.txt");
        atomic_file::write(&own, b"mine", 0o644).unwrap();
        let nodes = plan::nodes(1, dir.path(), Ipv4Addr::LOCALHOST);
        let footprint = Footprint::begin(dir.path(), &nodes, None).unwrap();
        fs::create_dir_all(nodes[0].data_dir()).unwrap();
        footprint.remove();
        assert!(own.exists() && !nodes[0].dir.exists());
    }

    #[test]
    fn parent_folders_that_were_created_are_removed() {
        let dir = tempfile::tempdir().unwrap();
        let deep = dir.path().join("a/b");
        let footprint = Footprint::begin(&deep, &[], None).unwrap();
        assert!(deep.is_dir());
        footprint.remove();
        assert!(dir.path().exists() && !dir.path().join("a").exists());
    }
}
