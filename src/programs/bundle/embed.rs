//! A bundle at the end of the binary: one file with everything.
//!
//! ```text
//! binary ∥ bundle ∥ "WATCHKEEP-BUNDLE" ∥ offset: u64 le ∥ length: u64 le
//! ```
//! An ELF loader ignores what follows the sections, so the program runs unchanged.

use super::{
    error::{BundleError, Result, io_error},
    section::Section,
    sum,
    wkb::Bundle,
};
use std::{
    fs::{self, File, Permissions},
    io::{self, Read, Write},
    os::unix::fs::{FileExt, PermissionsExt},
    path::Path,
};

const MAGIC: &[u8; 16] = b"WATCHKEEP-BUNDLE";
const TRAILER_BYTES: usize = 32;

/// The bundle inside `binary`; `None` when it has none. Blocking.
///
/// # Errors
/// `Io`, `Malformed`.
pub fn of(binary: &Path) -> Result<Option<Bundle>> {
    let file = File::open(binary).map_err(io_error("open", binary))?;
    let Some((start, length)) = find(&file).map_err(io_error("read", binary))? else {
        return Ok(None);
    };
    let label = format!("inside {}", binary.display());
    Bundle::embedded(&label, Section::new(file, start, length)).map(Some)
}

/// Length of the program alone, without the bundle that it may carry. Blocking.
///
/// # Errors
/// It cannot be read.
pub fn program_bytes(binary: &File) -> io::Result<u64> {
    let found = find(binary)?;
    found.map_or_else(|| Ok(binary.metadata()?.len()), |(start, _)| Ok(start))
}

/// Length and sum of the program that runs now, without the bundle that it may carry. Blocking.
///
/// # Errors
/// It cannot be read.
pub fn own_program() -> io::Result<(u64, String)> {
    // The link leads to the running file even after it was replaced by an upgrade.
    let file = File::open("/proc/self/exe")?;
    let bytes = program_bytes(&file)?;
    let (sha256, _) = sum::of_reader(&mut file.take(bytes))?;
    Ok((bytes, sha256))
}

/// Writes `binary` followed by `bundle` to `to`, without the bundle that `binary` may carry
/// already. Blocking; syncs; `to` is replaced once it is complete.
///
/// # Errors
/// `Io`; `Malformed` if `bundle` is not a bundle.
pub fn append(binary: &Path, bundle: &Path, to: &Path) -> Result<()> {
    Bundle::inspect(bundle)?.check_blobs()?;
    let mut program = File::open(binary).map_err(io_error("open", binary))?;
    let mut magic = [0u8; 4];
    program.read_exact_at(&mut magic, 0).map_err(io_error("read", binary))?;
    if &magic != b"\x7fELF" {
        let reason = format!("{} is not a Linux program", binary.display());
        return Err(BundleError::Build(reason));
    }
    let program_bytes = program_bytes(&program).map_err(io_error("read", binary))?;
    let mut content = File::open(bundle).map_err(io_error("open", bundle))?;
    let temporary = to.with_extension("partial");
    let written = (|| -> io::Result<()> {
        let mut out = File::create(&temporary)?;
        io::copy(&mut (&mut program).take(program_bytes), &mut out)?;
        let length = io::copy(&mut content, &mut out)?;
        out.write_all(MAGIC)?;
        out.write_all(&program_bytes.to_le_bytes())?;
        out.write_all(&length.to_le_bytes())?;
        out.set_permissions(Permissions::from_mode(0o755))?;
        out.sync_all()?;
        fs::rename(&temporary, to)
    })();
    if written.is_err() {
        let _ = fs::remove_file(&temporary);
    }
    written.map_err(io_error("write", to))
}

/// Start and length of the appended bundle. A trailer that does not fit the file is no trailer.
fn find(file: &File) -> io::Result<Option<(u64, u64)>> {
    let size = file.metadata()?.len();
    let Some(end) = size.checked_sub(TRAILER_BYTES as u64) else { return Ok(None) };
    let mut trailer = [0u8; TRAILER_BYTES];
    file.read_exact_at(&mut trailer, end)?;
    let number = |at: usize| {
        let mut bytes = [0u8; 8];
        bytes.copy_from_slice(&trailer[at..at + 8]);
        u64::from_le_bytes(bytes)
    };
    let start = number(16);
    let length = number(24);
    let fits = trailer.starts_with(MAGIC) && start.checked_add(length) == Some(end);
    Ok(fits.then_some((start, length)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Sample;
    use watchkeep_base::atomic_file;

    #[test]
    fn a_bundle_travels_inside_a_binary_and_a_second_one_replaces_it() {
        let sample = Sample::new();
        let binary = sample.dir.path().join("bin");
        let one = sample.dir.path().join("1");
        let two = sample.dir.path().join("2");
        atomic_file::write(&binary, b"\x7fELF and so on", 0o755).unwrap();
        assert!(of(&binary).unwrap().is_none());
        append(&binary, &sample.signed, &one).unwrap();
        let mut bundle = of(&one).unwrap().unwrap();
        bundle.check_blobs().unwrap();
        assert_eq!(bundle.manifest().items.len(), 2);
        assert!(crate::Trust::default().accepts(bundle.signer()));

        append(&one, &sample.other_version("2.0.0"), &two).unwrap();
        let bundle = of(&two).unwrap().unwrap();
        assert_eq!(bundle.manifest().items[0].version, "2.0.0");
        assert!(fs::read(&two).unwrap().starts_with(b"\x7fELF and so onPK"));
        assert_eq!(fs::metadata(&two).unwrap().permissions().mode() & 0o777, 0o755);
    }

    #[test]
    fn embedded_programs_outlast_their_binary_and_their_key_gains_no_right() {
        let sample = Sample::new();
        let [binary, full, data] = ["bin", "full", "data"].map(|name| sample.dir.path().join(name));
        atomic_file::write(&binary, b"\x7fELF", 0o755).unwrap();
        append(&binary, &sample.signed, &full).unwrap();
        let open = || crate::Library::open(&data, crate::Trust::default()).unwrap();
        open().import_bundle(&mut of(&full).unwrap().unwrap(), false).unwrap();
        fs::remove_file(&full).unwrap();
        assert!(open().has("hello").unwrap());
        let refused = open().import(&sample.other_version("2.0.0"), false).unwrap_err();
        assert!(matches!(refused, crate::BundleError::Untrusted { .. }), "{refused}");
    }

    #[test]
    fn a_damaged_file_of_the_bundle_inside_is_named() {
        let sample = Sample::new();
        let binary = sample.dir.path().join("bin");
        let full = sample.dir.path().join("full");
        atomic_file::write(&binary, b"\x7fELF", 0o755).unwrap();
        append(&binary, &sample.signed, &full).unwrap();
        let good = fs::read(&full).unwrap();
        let open = || of(&full).unwrap().unwrap();
        let items = open().manifest().items.clone();
        assert_eq!(items.len(), 2);
        for item in items {
            let mut content = Vec::new();
            let mut bad = good.clone();
            open().copy_blob(&item.sha256, &mut content).unwrap();
            let at = good.windows(content.len()).position(|part| part == content).unwrap();
            bad[at + content.len() / 2] ^= 1;
            atomic_file::write(&full, &bad, 0o755).unwrap();
            let refused = open().check_blobs().unwrap_err().to_string();
            assert!(refused.contains(&item.to_string()), "{refused}");
            atomic_file::write(&full, &good, 0o755).unwrap();
        }
    }

    #[test]
    fn only_a_program_and_a_whole_bundle_are_joined() {
        let sample = Sample::new();
        let binary = sample.dir.path().join("bin");
        let out = sample.dir.path().join("out");
        atomic_file::write(&binary, b"#!/bin/sh\n", 0o755).unwrap();
        append(&binary, &sample.signed, &out).unwrap_err();
        atomic_file::write(&binary, b"\x7fELF", 0o755).unwrap();
        append(&binary, &binary, &out).unwrap_err();
        assert!(!out.exists());
    }
}
