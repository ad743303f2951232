//! The cluster's data key and its file, `secret.key`. The file has mode 0600 and lies outside the data directory, so
//! a copy of the data directory alone cannot be decrypted.
//!
//! The file has one line per key, `CLUSTER_ID BASE64`; a cluster gets another with each
//! [replacement](super::replacement). Lines are only ever added: forming a new cluster can never destroy the key of an
//! old one.

use chacha20poly1305::{
    XChaCha20Poly1305,
    aead::{Aead, KeyInit, Payload},
};
use data_encoding::BASE64;
use ring::hmac;
use std::{
    fs, io,
    os::unix::fs::{DirBuilderExt, PermissionsExt},
    path::{Path, PathBuf},
    sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard},
};
use watchkeep_base::{atomic_file, redact::Secret, text_file};

const NONCE: usize = 24;

/// Encrypts ("seals") the cluster's secrets. Clones share their keys, so a replacement applies to all of them.
#[derive(Debug, Clone)]
pub struct DataKey(Arc<RwLock<KeyRing>>);

#[derive(Debug)]
struct KeyRing {
    /// Every key that the cluster has had, the oldest first.
    all: Vec<Key>,
    sealing: Key,
    /// Other nodes may seal with this one during a replacement.
    also_accepted: Option<Key>,
}

/// 256 random bits.
#[derive(Debug, Clone)]
struct Key(Secret<Vec<u8>>);

impl Key {
    fn parse(text: &str) -> Option<Self> {
        let bytes = Secret::new(BASE64.decode(text.as_bytes()).ok()?);
        (bytes.expose().len() == 32).then_some(Self(bytes))
    }

    fn is(&self, other: &Self) -> bool {
        self.0.expose() == other.0.expose()
    }

    fn cipher(&self) -> XChaCha20Poly1305 {
        XChaCha20Poly1305::new_from_slice(self.0.expose()).expect("a data key has 32 bytes")
    }

    fn open(&self, purpose: &str, sealed: &str) -> Option<Secret<Vec<u8>>> {
        let bytes = BASE64.decode(sealed.trim().as_bytes()).ok()?;
        let (nonce, sealed) = bytes.split_first_chunk::<NONCE>()?;
        let payload = Payload { msg: sealed, aad: purpose.as_bytes() };
        self.cipher().decrypt(&(*nonce).into(), payload).ok().map(Secret::new)
    }
}

/// Why a key or a sealed value cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    /// The key file cannot be read or written.
    #[error("cannot use the key file {path}")]
    File { path: PathBuf, source: io::Error },
    /// Others may read the key file.
    #[error("the key file {path} is readable by others: chmod 600 it")]
    Open { path: PathBuf },
    /// A line is damaged.
    #[error("line {line} of the key file {path} is not a `CLUSTER_ID BASE64` pair")]
    Line {
        path: PathBuf,
        /// The line number, from 1.
        line: usize,
    },
    /// The file holds another key for this cluster.
    #[error(
        "the key file {path} contains a different key for cluster {cluster_id}: restore the right \
         one"
    )]
    Conflict { path: PathBuf, cluster_id: String },
    /// No key for this cluster.
    #[error(
        "the key file {path} contains no key for cluster {cluster_id}: copy the file from another \
         node"
    )]
    Missing { path: PathBuf, cluster_id: String },
    /// Not sealed with this key for this purpose, or damaged.
    #[error("a sealed value ({purpose}) does not open: wrong key file, or damaged")]
    Sealed { purpose: String },
    /// The system gave no randomness.
    #[error("the system returned no random bytes")]
    Random(#[source] getrandom::Error),
}

impl DataKey {
    /// Generates a new key.
    pub fn mint() -> Result<Self, KeyError> {
        let mut bytes = vec![0u8; 32];
        getrandom::fill(&mut bytes).map_err(KeyError::Random)?;
        Ok(Self::of(Key(Secret::new(bytes)), Vec::new()))
    }

    fn of(first: Key, later: Vec<Key>) -> Self {
        let all = std::iter::once(first.clone()).chain(later).collect();
        Self(Arc::new(RwLock::new(KeyRing { all, sealing: first, also_accepted: None })))
    }

    fn read(&self) -> RwLockReadGuard<'_, KeyRing> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, KeyRing> {
        self.0.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// The inverse of [`Self::to_base64`]. The first key is used for sealing until the cluster's record is opened.
    #[must_use]
    pub fn from_base64(text: &str) -> Option<Self> {
        let mut keys = text.split(',').map(Key::parse);
        Some(Self::of(keys.next()??, keys.collect::<Option<_>>()?))
    }

    /// All keys, separated by commas: for a backup, or for an authenticated peer.
    #[must_use]
    pub fn to_base64(&self) -> Secret<String> {
        let mut text = String::new();
        for key in &self.read().all {
            text.push_str(if text.is_empty() { "" } else { "," });
            BASE64.encode_append(key.0.expose(), &mut text);
        }
        Secret::new(text)
    }

    /// Seals `plain` for `purpose`; base64 text that only [`Self::unseal`] with the same purpose
    /// opens.
    ///
    /// # Errors
    /// [`KeyError::Random`], or [`KeyError::Sealed`] for more than 256 GiB.
    pub fn seal(&self, purpose: &str, plain: &[u8]) -> Result<String, KeyError> {
        let mut nonce = [0u8; NONCE];
        getrandom::fill(&mut nonce).map_err(KeyError::Random)?;
        let payload = Payload { msg: plain, aad: purpose.as_bytes() };
        let sealed = self
            .read()
            .sealing
            .cipher()
            .encrypt(&nonce.into(), payload)
            .map_err(|_| KeyError::Sealed { purpose: purpose.to_owned() })?;
        Ok(BASE64.encode(&[&nonce[..], &sealed].concat()))
    }

    /// Opens what [`Self::seal`] made. Replaced keys are not tried, since the value may come from a client.
    pub fn unseal(&self, purpose: &str, sealed: &str) -> Result<Secret<Vec<u8>>, KeyError> {
        let ring = self.read();
        let plain = [&ring.sealing]
            .into_iter()
            .chain(&ring.also_accepted)
            .find_map(|it| it.open(purpose, sealed));
        plain.ok_or_else(|| KeyError::Sealed { purpose: purpose.to_owned() })
    }

    /// Opens a value of the store with any key: a write that was sealed before a replacement may arrive after it.
    pub fn unseal_stored(&self, purpose: &str, sealed: &str) -> Result<Secret<Vec<u8>>, KeyError> {
        self.key_that_opens(purpose, sealed)?.unseal(purpose, sealed)
    }

    /// Seals a stored value again with the current key; `None` if it already has that key, or no key opens it.
    pub fn reseal(&self, purpose: &str, sealed: &str) -> Result<Option<String>, KeyError> {
        if self.read().sealing.open(purpose, sealed).is_some() {
            return Ok(None);
        }
        let plain = self.unseal_stored(purpose, sealed).ok();
        plain.map(|plain| self.seal(purpose, plain.expose())).transpose()
    }

    /// The one key that a value is sealed with.
    pub(super) fn key_that_opens(&self, purpose: &str, sealed: &str) -> Result<Self, KeyError> {
        let key = self.read().all.iter().rfind(|key| key.open(purpose, sealed).is_some()).cloned();
        let key = key.ok_or_else(|| KeyError::Sealed { purpose: purpose.to_owned() })?;
        Ok(Self::of(key, Vec::new()))
    }

    pub(super) fn activate(&self, sealing: &Self, also_accepted: Option<&Self>) {
        let sealing = sealing.read().sealing.clone();
        let also_accepted = also_accepted.map(|it| it.read().sealing.clone());
        let mut ring = self.write();
        (ring.sealing, ring.also_accepted) = (sealing, also_accepted);
    }

    /// Derives a key for `purpose` that reveals neither the data key nor other derived keys. It stays the same across
    /// replacements, since links in messages and the keys of Garage and Grafana depend on it.
    #[must_use]
    pub fn derive(&self, purpose: &str) -> Secret<Vec<u8>> {
        let key = hmac::Key::new(hmac::HMAC_SHA256, self.read().all[0].0.expose());
        Secret::new(hmac::sign(&key, purpose.as_bytes()).as_ref().to_vec())
    }
}

/// The key file. Cheap to clone; nothing is cached.
#[derive(Debug, Clone)]
pub struct KeyFile {
    path: PathBuf,
}

impl KeyFile {
    /// The file at `path`; need not exist yet.
    #[must_use]
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into() }
    }

    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The key of a cluster. Blocking.
    ///
    /// # Errors
    /// [`KeyError::Missing`], or the file cannot be read.
    pub fn get(&self, cluster_id: &str) -> Result<DataKey, KeyError> {
        let mut keys = self.keys(cluster_id)?.into_iter();
        let missing =
            || KeyError::Missing { path: self.path.clone(), cluster_id: cluster_id.to_owned() };
        Ok(DataKey::of(keys.next().ok_or_else(missing)?, keys.collect()))
    }

    fn keys(&self, cluster_id: &str) -> Result<Vec<Key>, KeyError> {
        let text = self.read()?;
        let mut keys = Vec::new();
        for (position, line) in text.expose().lines().enumerate() {
            let mut words = line.split_whitespace();
            let damaged = || KeyError::Line { path: self.path.clone(), line: position + 1 };
            match (words.next(), words.next(), words.next()) {
                (None, ..) => {}
                (Some(comment), ..) if comment.starts_with('#') => {}
                (Some(id), Some(key), None) => {
                    let key = Key::parse(key).ok_or_else(damaged)?;
                    keys.extend((id == cluster_id).then_some(key));
                }
                _ => return Err(damaged()),
            }
        }
        Ok(keys)
    }

    /// Adds those keys of a cluster that the file lacks. Blocking; synced to disk.
    ///
    /// # Errors
    /// [`KeyError::Conflict`], or the file cannot be read or written.
    pub fn add(&self, cluster_id: &str, key: &DataKey) -> Result<(), KeyError> {
        let known = self.keys(cluster_id)?;
        let keys = key.read().all.clone();
        if known.first().zip(keys.first()).is_some_and(|(known, key)| !known.is(key)) {
            let cluster_id = cluster_id.to_owned();
            return Err(KeyError::Conflict { path: self.path.clone(), cluster_id });
        }
        self.append(cluster_id, &missing_from(&known, keys))
    }

    /// Adds `more` to the cluster's `key`. The file is written first, so that nothing is sealed with a key that a crash
    /// could lose. Blocking.
    pub fn extend(&self, cluster_id: &str, key: &DataKey, more: &DataKey) -> Result<(), KeyError> {
        let more = more.read().all.clone();
        self.append(cluster_id, &missing_from(&self.keys(cluster_id)?, more.clone()))?;
        let mut ring = key.write();
        let new = missing_from(&ring.all, more);
        ring.all.extend(new);
        Ok(())
    }

    fn append(&self, cluster_id: &str, keys: &[Key]) -> Result<(), KeyError> {
        if keys.is_empty() {
            return Ok(());
        }
        let failed = |source| KeyError::File { path: self.path.clone(), source };
        if let Some(dir) = self.path.parent() {
            fs::DirBuilder::new().recursive(true).mode(0o700).create(dir).map_err(failed)?;
        }
        let old = self.read()?;
        let mut text = old.expose().clone();
        if !text.is_empty() && !text.ends_with('\n') {
            text.push('\n');
        }
        for key in keys {
            text.extend([cluster_id, " "]);
            BASE64.encode_append(key.0.expose(), &mut text);
            text.push('\n');
        }
        let text = Secret::new(text);
        atomic_file::write(&self.path, text.expose().as_bytes(), 0o600).map_err(failed)
    }

    /// The text; empty when there is no file.
    fn read(&self) -> Result<Secret<String>, KeyError> {
        let failed = |source| KeyError::File { path: self.path.clone(), source };
        match fs::metadata(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Secret::default()),
            Err(error) => return Err(failed(error)),
            Ok(meta) if meta.permissions().mode() & 0o077 != 0 => {
                return Err(KeyError::Open { path: self.path.clone() });
            }
            Ok(_) => {}
        }
        text_file::read(&self.path).map(Secret::new).map_err(failed)
    }
}

fn missing_from(known: &[Key], mut keys: Vec<Key>) -> Vec<Key> {
    keys.retain(|key| !known.iter().any(|known| known.is(key)));
    keys
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sealed_value_opens_only_with_its_key_and_purpose() {
        let key = DataKey::mint().unwrap();
        let other = DataKey::mint().unwrap();
        let sealed = key.seal("ca key", b"hello").unwrap();
        assert_eq!(key.unseal("ca key", &sealed).unwrap().expose(), b"hello");
        assert!(key.unseal("mail password", &sealed).is_err());
        assert!(other.unseal("ca key", &sealed).is_err());
        let mut tampered = sealed.into_bytes();
        tampered[40] = if tampered[40] == b'A' { b'B' } else { b'A' };
        assert!(key.unseal("ca key", std::str::from_utf8(&tampered).unwrap()).is_err());
    }

    #[test]
    fn a_derived_key_belongs_to_its_purpose() {
        let key = DataKey::mint().unwrap();
        let links = key.derive("links").expose().clone();
        assert_eq!(&links, key.clone().derive("links").expose());
        assert_ne!(&links, key.derive("pictures").expose());
        assert_ne!(&links, key.read().all[0].0.expose());
    }

    #[test]
    fn adding_a_key_never_destroys_another() {
        let dir = tempfile::tempdir().unwrap();
        let file = KeyFile::new(dir.path().join("etc/secret.key"));
        let one = DataKey::mint().unwrap();
        let two = DataKey::mint().unwrap();
        assert!(matches!(file.get("one"), Err(KeyError::Missing { .. })));
        file.add("one", &one).unwrap();
        file.add("two", &two).unwrap();
        file.add("one", &one).unwrap();
        assert!(matches!(file.add("one", &two), Err(KeyError::Conflict { .. })));
        assert_eq!(file.get("one").unwrap().to_base64().expose(), one.to_base64().expose());
        assert_eq!(file.get("two").unwrap().to_base64().expose(), two.to_base64().expose());
        let mode = fs::metadata(file.path()).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
    }

    #[test]
    fn a_key_file_that_others_may_read_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("secret.key");
        atomic_file::write(&path, b"", 0o644).unwrap();
        assert!(matches!(KeyFile::new(path).get("one"), Err(KeyError::Open { .. })));
    }
}
