//! Keeps a member whose data disk is not mounted from forming a new cluster at its old address.
//!
//! A file beside the key file lists the data directories that belong to a cluster. The key file itself would not do:
//! several nodes of one machine may share it.

use std::{
    fs,
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;

fn marker(key_file: &Path) -> PathBuf {
    key_file.with_added_extension("member")
}

fn is_listed(list: &str, data_dir: &Path) -> bool {
    list.lines().any(|line| Path::new(line) == data_dir)
}

/// Notes that `data_dir` belongs to a cluster. A node runs without that note, too.
pub(super) fn write(key_file: &Path, data_dir: &Path) {
    let path = marker(key_file);
    let list = fs::read_to_string(&path).unwrap_or_default();
    if !is_listed(&list, data_dir)
        && let Err(error) =
            atomic_file::write(&path, format!("{list}{}\n", data_dir.display()).as_bytes(), 0o644)
    {
        tracing::warn!(path = %path.display(), %error, "a missing data disk would not be noticed");
    }
}

/// The key file and its marker, unless a node in another directory than `data_dir` uses them.
pub(super) fn unshared_files(key_file: &Path, data_dir: &Path) -> Vec<PathBuf> {
    let list = fs::read_to_string(marker(key_file)).unwrap_or_default();
    let is_shared =
        list.lines().map(Path::new).any(|it| it != data_dir && it.join("node.json").exists());
    if is_shared { Vec::new() } else { vec![key_file.to_owned(), marker(key_file)] }
}

/// Call it before anything is written to `data_dir`.
///
/// # Errors
/// It has belonged to a cluster, and is empty now.
pub(super) fn check(key_file: &Path, data_dir: &Path) -> anyhow::Result<()> {
    let is_used = ["lock", "node.json"].iter().any(|name| data_dir.join(name).exists());
    match obstacle(key_file, data_dir).filter(|_| !is_used) {
        Some(message) => anyhow::bail!(message),
        None => Ok(()),
    }
}

/// Why no new cluster may be founded in `data_dir`; `None` = it has never belonged to one.
pub(super) fn obstacle(key_file: &Path, data_dir: &Path) -> Option<String> {
    let path = marker(key_file);
    is_listed(&fs::read_to_string(&path).unwrap_or_default(), data_dir).then(|| {
        format!(
            "the data directory {} is empty, but this machine has been a member of a cluster. Is its disk mounted?\n\
             If the data is lost:\n  \
             - join again, with --cluster and a token of `watchkeep token new --role node`\n  \
             - or restore a backup: `watchkeep snapshot restore`\n  \
             - or remove {} and start again, to form a new cluster",
            data_dir.display(),
            path.display()
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_directory_that_has_held_a_member_must_not_be_empty() {
        let dir = tempfile::tempdir().unwrap();
        let [key, data, other] = ["secret.key", "data", "other"].map(|name| dir.path().join(name));
        check(&key, &data).unwrap();
        write(&key, &data);
        check(&key, &other).unwrap();
        let error = check(&key, &data).unwrap_err().to_string();
        assert!(error.contains("mounted") && error.contains("secret.key.member"), "{error}");
        fs::create_dir(&data).unwrap();
        atomic_file::write(&data.join("node.json"), b"{}", 0o600).unwrap();
        check(&key, &data).unwrap();
        assert_eq!([&data, &other].map(|it| unshared_files(&key, it).len()), [2, 0]);
    }
}
