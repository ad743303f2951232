//! Bundle files as they are written: the same content gives the same bytes.

use super::{MANIFEST, SIGNATURE, blob_member};
use crate::{
    error::{BundleError, Result, io_error},
    manifest::Manifest,
    profile, sum,
};
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufWriter, Write},
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;
use zip::{CompressionMethod, DateTime, System, ZipWriter, write::SimpleFileOptions};

/// Writes an unsigned bundle to `to`, replacing what is there once it is complete; `files` says
/// where the blobs are. Blocking; syncs.
///
/// # Errors
/// `Io`; `WrongSum` when a file is not what the manifest names; `Build` above 4 GiB.
pub fn write(to: &Path, manifest: &Manifest, files: &BTreeMap<String, PathBuf>) -> Result<()> {
    let blobs = manifest.blobs();
    if blobs.values().sum::<u64>() + (8 << 20) > profile::MAX_BYTES {
        return Err(BundleError::Build("a bundle must stay below 4 GiB; split it".to_owned()));
    }
    let bytes = manifest.to_bytes()?;
    write_atomically(to, |writer| {
        write_head(writer, to, &bytes, None)?;
        for blob in blobs.keys() {
            let path = files
                .get(*blob)
                .ok_or_else(|| BundleError::NotFound { name: format!("blob {blob}") })?;
            start_member(writer, to, &blob_member(blob))?;
            let mut file = File::open(path).map_err(io_error("open", path))?;
            let (found, _) = sum::copy(&mut file, writer)
                .map_err(|error| io_error("write", to)(error.into()))?;
            if found != **blob {
                let what = path.display().to_string();
                let expected = (*blob).to_owned();
                return Err(BundleError::WrongSum { what, expected, found });
            }
        }
        Ok(())
    })
}

type Writer = ZipWriter<BufWriter<File>>;

pub(super) fn write_atomically(
    to: &Path,
    fill: impl FnOnce(&mut Writer) -> Result<()>,
) -> Result<()> {
    let temporary = to.with_extension("wkb.partial");
    let written = (|| {
        let file = File::create(&temporary).map_err(io_error("create", &temporary))?;
        let mut writer = ZipWriter::new(BufWriter::new(file));
        fill(&mut writer)?;
        let file = writer
            .finish()
            .map_err(io::Error::from)
            .and_then(|buffered| buffered.into_inner().map_err(io::IntoInnerError::into_error))
            .map_err(io_error("write", &temporary))?;
        file.sync_all().map_err(io_error("sync", &temporary))?;
        let dir = to.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
        fs::rename(&temporary, to)
            .and_then(|()| atomic_file::sync_dir(dir))
            .map_err(io_error("replace", to))
    })();
    if written.is_err() {
        let _ = fs::remove_file(&temporary);
    }
    written
}

pub(super) fn write_head(
    writer: &mut Writer,
    to: &Path,
    manifest: &[u8],
    sig: Option<&str>,
) -> Result<()> {
    start_member(writer, to, MANIFEST)?;
    writer.write_all(manifest).map_err(io_error("write", to))?;
    let Some(signatures) = sig else { return Ok(()) };
    start_member(writer, to, SIGNATURE)?;
    writer.write_all(signatures.as_bytes()).map_err(io_error("write", to))
}

pub(super) fn start_member(writer: &mut Writer, to: &Path, name: &str) -> Result<()> {
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(DateTime::default())
        .system(System::Unix)
        .unix_permissions(0o644);
    writer.start_file(name, options).map_err(|e| io_error("write", to)(e.into()))
}
