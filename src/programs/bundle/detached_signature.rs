//! Detached signatures for files other than bundles, such as a release's list of sums. `FILE.sig` has
//! the format of `manifest.sig`. What is signed is a line with the file's sum, which is never a valid
//! manifest, so the two kinds of signature cannot be confused.

use super::{
    error::{Result, io_error},
    sign::{self, SecretKey, Trust},
    sum,
};
use std::{
    fs::{self, File},
    io::{ErrorKind, Read as _},
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;

/// Whether a file begins as bundles do. Blocking.
///
/// # Errors
/// `Io`.
pub fn is_bundle(path: &Path) -> Result<bool> {
    let mut head = Vec::new();
    let read = File::open(path).and_then(|file| file.take(2).read_to_end(&mut head));
    read.map_err(io_error("read", path))?;
    Ok(head == b"PK")
}

/// Whether a file has signatures beside it.
#[must_use]
pub fn is_signed(path: &Path) -> bool {
    signature_path(path).exists()
}

/// Signs a file; signatures of other keys stay. Returns where they are. Blocking.
///
/// # Errors
/// `Io`.
pub fn sign(path: &Path, key: &SecretKey) -> Result<PathBuf> {
    let signature_path = signature_path(path);
    let line = line(path)?;
    let before = read(&signature_path)?.unwrap_or_default();
    let signed = key.sign(line.as_bytes(), &before);
    atomic_file::write(&signature_path, signed.as_bytes(), 0o644)
        .map_err(io_error("write", &signature_path))?;
    Ok(signature_path)
}

/// The id of the trusted key that has signed a file, `None` for an unsigned one that may be taken. Blocking.
///
/// # Errors
/// As [`sign::verify`], and `Io`.
pub fn verify(path: &Path, trust: &Trust) -> Result<Option<String>> {
    let signatures = read(&signature_path(path))?;
    let line = line(path)?;
    sign::verify(&path.display().to_string(), line.as_bytes(), signatures.as_deref(), trust)
}

/// What is signed.
fn line(path: &Path) -> Result<String> {
    let found = File::open(path).and_then(|mut file| sum::of_reader(&mut file));
    Ok(format!("file sha256 {}\n", found.map_err(io_error("read", path))?.0))
}

fn signature_path(path: &Path) -> PathBuf {
    PathBuf::from(format!("{}.sig", path.display()))
}

fn read(path: &Path) -> Result<Option<String>> {
    match fs::read_to_string(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(io_error("read", path)(error)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{BundleError, testing::trusting};

    #[test]
    fn a_file_is_as_good_as_its_signature() {
        let dir = tempfile::tempdir().unwrap();
        let key = SecretKey::generate().unwrap();
        let other = SecretKey::generate().unwrap();
        let file = dir.path().join("SHA256SUMS");
        atomic_file::write(&file, b"one", 0o644).unwrap();
        assert!(!is_bundle(&file).unwrap() && !is_signed(&file));
        assert!(matches!(verify(&file, &trusting(&key)), Err(BundleError::Unsigned { .. })));
        for signer in [&other, &key] {
            assert_eq!(sign(&file, signer).unwrap(), dir.path().join("SHA256SUMS.sig"));
        }
        for signer in [&other, &key] {
            let found = verify(&file, &trusting(signer)).unwrap();
            assert_eq!(found, Some(signer.public().id()));
        }
        atomic_file::write(&file, b"two", 0o644).unwrap();
        assert!(matches!(verify(&file, &trusting(&key)), Err(BundleError::BadSignature { .. })));
    }
}
