//! Remembers files that a checker validates independently and has accepted. Later checks leave them
//! out, so changing one rule group among hundreds costs the check of one.

use sha2::{Digest as _, Sha256};
use std::{
    collections::{BTreeMap, HashSet},
    sync::{Mutex, PoisonError},
};
use watchkeep_render::{Check, File};

/// Beyond this many hashes (32 bytes each) the cache is cleared.
const MAX_ENTRIES: usize = 16_384;

type Hash = [u8; 32];

/// Hashes of accepted files, each combined with its checker.
#[derive(Debug, Default)]
pub(super) struct CheckCache(Mutex<HashSet<Hash>>);

impl CheckCache {
    /// The files that have to be checked, and the hashes of those that are new.
    pub(super) fn unchecked(
        &self,
        check: &Check,
        files: &BTreeMap<String, File>,
    ) -> (BTreeMap<String, File>, Vec<Hash>) {
        let known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut candidates = BTreeMap::new();
        let mut fresh = Vec::new();
        for (path, file) in files {
            let hash = check
                .independent_dir
                .filter(|folder| is_in(folder, path))
                .map(|_| hash(check, file));
            if hash.is_none_or(|hash| !known.contains(&hash)) {
                fresh.extend(hash);
                candidates.insert(path.clone(), file.clone());
            }
        }
        (candidates, fresh)
    }

    /// For a check of a single file: whether it has passed before, or else the hash for [`Self::passed`].
    pub(super) fn only(&self, check: &Check, files: &BTreeMap<String, File>) -> CheckScope {
        let file = check.only.and_then(|path| Some((path, files.get(path)?)));
        let Some((path, file)) = file else { return CheckScope::All };
        let hash = hash(check, file);
        if self.0.lock().unwrap_or_else(PoisonError::into_inner).contains(&hash) {
            return CheckScope::Known;
        }
        CheckScope::Fresh(BTreeMap::from([(path.to_owned(), file.clone())]), hash)
    }

    /// Records the files of a check that succeeded.
    pub(super) fn passed(&self, fresh: Vec<Hash>) {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if known.len() + fresh.len() > MAX_ENTRIES {
            known.clear();
        }
        known.extend(fresh);
    }
}

/// What a check has to look at.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum CheckScope {
    /// The whole tree.
    All,
    /// One file, which has passed before.
    Known,
    /// One new file, and its hash.
    Fresh(BTreeMap<String, File>, Hash),
}

fn is_in(folder: &str, path: &str) -> bool {
    path.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'))
}

/// Includes the checker's path, which contains the checksum of its build.
fn hash(check: &Check, file: &File) -> Hash {
    let mut hasher = Sha256::new();
    for part in [check.name.as_bytes(), check.exe.as_os_str().as_encoded_bytes(), &file.bytes] {
        hasher.update((part.len() as u64).to_be_bytes());
        hasher.update(part);
    }
    hasher.finalize().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(exe: &str) -> Check {
        Check {
            name: "promtool check config".into(),
            exe: exe.into(),
            arguments: Vec::new(),
            binds: Vec::new(),
            run_as: None,
            only: None,
            independent_dir: Some("rules"),
        }
    }

    fn tree(pairs: &[(&str, &str)]) -> BTreeMap<String, File> {
        pairs.iter().map(|(path, text)| ((*path).to_owned(), File::new(*text, None))).collect()
    }

    fn texts(files: &BTreeMap<String, File>) -> Vec<&str> {
        files.values().map(|file| std::str::from_utf8(&file.bytes).unwrap()).collect()
    }

    #[test]
    fn only_files_accepted_by_the_same_checker_are_skipped() {
        let passed = CheckCache::default();
        let old = tree(&[("prometheus.yml", "c"), ("rules/a.yml", "a"), ("rules/b.yml", "b")]);
        let (candidate, fresh) = passed.unchecked(&check("/1/promtool"), &old);
        assert_eq!(texts(&candidate), ["c", "a", "b"]);
        passed.passed(fresh);

        let new = tree(&[("prometheus.yml", "c"), ("rules/a.yml", "a"), ("rules/b.yml", "B")]);
        let (candidate, fresh) = passed.unchecked(&check("/1/promtool"), &new);
        assert_eq!(texts(&candidate), ["c", "B"]);
        assert_eq!(fresh.len(), 1);
        let (candidate, _) = passed.unchecked(&check("/2/promtool"), &new);
        assert_eq!(texts(&candidate), ["c", "a", "B"]);
    }

    #[test]
    fn a_check_of_one_file_sees_no_other_and_is_not_run_twice_for_it() {
        let passed = CheckCache::default();
        let check = Check { only: Some("web.yml"), independent_dir: None, ..check("/1/promtool") };
        let files = tree(&[("prometheus.yml", "c"), ("web.yml", "w")]);
        let CheckScope::Fresh(seen, hash) = passed.only(&check, &files) else {
            panic!("it is new")
        };
        assert_eq!(texts(&seen), ["w"]);
        assert_ne!(passed.only(&check, &files), CheckScope::Known, "nobody said that it passed");
        passed.passed(vec![hash]);
        assert_eq!(passed.only(&check, &files), CheckScope::Known);
        assert_ne!(passed.only(&check, &tree(&[("web.yml", "v")])), CheckScope::Known);
    }

    #[test]
    fn a_refused_file_is_checked_again() {
        let passed = CheckCache::default();
        let bad = tree(&[("rules/a.yml", "bad")]);
        drop(passed.unchecked(&check("/1/promtool"), &bad));
        assert_eq!(texts(&passed.unchecked(&check("/1/promtool"), &bad).0), ["bad"]);
    }

    #[test]
    fn memory_is_bounded() {
        let passed = CheckCache::default();
        for n in 0..=MAX_ENTRIES {
            passed.passed(vec![Sha256::digest(n.to_be_bytes()).into()]);
        }
        assert_eq!(passed.0.lock().unwrap().len(), 1);
    }
}
