//! A gzipped tar of an installation: the release archive, and the inside of `.deb`.

use super::Part;
use flate2::{Compression, GzBuilder, write::GzEncoder};
use std::{
    collections::BTreeSet,
    io::{self, Write},
};

/// Writes the parts below `folder` (empty, or with a slash at its end), with the folders they are in.
pub(super) fn write(out: impl Write, folder: &str, parts: &[Part]) -> io::Result<()> {
    let gzip = GzBuilder::new().mtime(0).write(out, Compression::new(6));
    let mut tar = tar::Builder::new(gzip);
    let path = |part: &Part| format!("{folder}{}", part.path.trim_start_matches('/'));
    let paths: Vec<String> = parts.iter().map(path).collect();
    let folders: BTreeSet<&str> =
        paths.iter().flat_map(|path| path.match_indices('/').map(|(at, _)| &path[..=at])).collect();
    for folder in folders {
        let mut header = header(0o755, 0);
        header.set_entry_type(tar::EntryType::Directory);
        tar.append_data(&mut header, folder, io::empty())?;
    }
    for (part, path) in parts.iter().zip(&paths) {
        let mut header = header(part.mode, part.content.size()?);
        tar.append_data(&mut header, path, part.content.open()?)?;
    }
    tar.into_inner().and_then(GzEncoder::finish)?.flush()
}

fn header(mode: u32, size: u64) -> tar::Header {
    let mut header = tar::Header::new_gnu();
    header.set_size(size);
    header.set_mode(mode);
    header.set_mtime(0);
    header.set_uid(0);
    header.set_gid(0);
    header
}

#[cfg(test)]
mod tests {
    use super::{
        super::{Layout, parts::tests::small},
        *,
    };

    #[test]
    fn folders_come_before_what_is_in_them() {
        let dir = tempfile::tempdir().unwrap();
        let parts = small(&dir.path().join("program"), Layout::Deb);
        let mut bytes = Vec::new();
        write(&mut bytes, "", &parts).unwrap();
        let mut tar = tar::Archive::new(flate2::read::GzDecoder::new(&bytes[..]));
        let entries = tar.entries().unwrap();
        let names: Vec<String> =
            entries.map(|it| it.unwrap().path().unwrap().display().to_string()).collect();
        let at = |name: &str| names.iter().position(|it| it.trim_end_matches('/') == name);
        assert!(at("usr").unwrap() < at("usr/bin").unwrap());
        assert!(at("usr/bin").unwrap() < at("usr/bin/watchkeep").unwrap());
        let mut again = Vec::new();
        write(&mut again, "", &parts).unwrap();
        assert!(bytes == again, "the same files gave other bytes");
    }
}
