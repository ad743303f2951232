//! Links of an archive become hard links to its own files, after all of them are written. So no symbolic link ever
//! exists in a tree, and nothing can be written through one.

use std::collections::{BTreeMap, BTreeSet};

/// Links that lead to links.
const MAX_HOPS: usize = 8;

/// What has been read of an archive so far, by paths in the tree.
#[derive(Default)]
pub(super) struct Links {
    files: BTreeSet<String>,
    targets: BTreeMap<String, String>,
}

impl Links {
    pub(super) fn add_file(&mut self, path: String) {
        self.files.insert(path);
    }

    pub(super) fn add_link(&mut self, path: String, target: String) {
        self.targets.insert(path, target);
    }

    /// Each link with the file that it ends at. One that leads to a folder, to nothing or in a circle is left out:
    /// if it stands for a program, the check of the tree reports that as missing.
    pub(super) fn resolved(&self) -> impl Iterator<Item = (&str, &str)> {
        self.targets.keys().filter_map(|link| {
            let mut hops = std::iter::successors(Some(link), |path| self.targets.get(*path));
            let file = hops.by_ref().take(MAX_HOPS + 1).find(|path| self.files.contains(*path))?;
            Some((link.as_str(), file.as_str()))
        })
    }
}

/// The path in the tree that a symbolic link at `path` names.
pub(super) fn symbolic_target(path: &str, target: &[u8]) -> Result<String, String> {
    let leads_out = || format!("the link `{path}` leads out of the archive");
    let target = std::str::from_utf8(target).ok().filter(|it| !it.starts_with('/'));
    let mut parts: Vec<&str> = path.split('/').collect();
    parts.pop();
    for part in target.ok_or_else(leads_out)?.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop().ok_or_else(leads_out)?),
            name => parts.push(name),
        }
    }
    Ok(parts.join("/"))
}
