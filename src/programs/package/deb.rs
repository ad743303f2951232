//! `.deb`: an `ar` archive of a format version, a gzipped tar of control files, and one of the installed files.

use super::{
    AFTER_INSTALL, BEFORE_REMOVAL, Content, DESCRIPTION, NAME, Part, SUMMARY, tarball, version,
};
use std::{
    fs::File,
    io::{self, Seek as _, SeekFrom, Write as _},
};
use watchkeep_bundle::Arch;

const HEAD_BYTES: u64 = 60;
const COPY_CONF: &str = "[ -e /etc/watchkeep/watchkeep.toml ] || \
                         install -D -m 644 /usr/share/watchkeep/watchkeep.toml /etc/watchkeep/watchkeep.toml\n";

/// Writes the package to an empty file.
pub(super) fn write(out: &mut File, parts: &[Part]) -> io::Result<()> {
    let control_files = control_files(parts)?;
    out.write_all(b"!<arch>\n")?;
    member(out, "debian-binary", |out| out.write_all(b"2.0\n"))?;
    member(out, "control.tar.gz", |out| tarball::write(out, "./", &control_files))?;
    member(out, "data.tar.gz", |out| tarball::write(out, "./", parts))
}

fn member(
    out: &mut File,
    name: &str,
    fill: impl FnOnce(&mut File) -> io::Result<()>,
) -> io::Result<()> {
    let head =
        |length: u64| format!("{name:<16}{:<12}{:<6}{:<6}{:<8}{length:<10}`\n", 0, 0, 0, "100644");
    let start = out.stream_position()?;
    out.write_all(head(0).as_bytes())?;
    fill(out)?;
    let length = out.stream_position()? - start - HEAD_BYTES;
    if length % 2 == 1 {
        out.write_all(b"\n")?;
    }
    // The length is known by now.
    out.seek(SeekFrom::Start(start))?;
    out.write_all(head(length).as_bytes())?;
    out.seek(SeekFrom::End(0)).map(|_| ())
}

/// The control files.
fn control_files(parts: &[Part]) -> io::Result<Vec<Part>> {
    let sizes = parts.iter().map(|part| part.content.size());
    let kibibytes = sizes.sum::<io::Result<u64>>()?.div_ceil(1024);
    let control = format!(
        "Package: {NAME}\nVersion: {}\nArchitecture: {}\nMaintainer: {NAME}\nSection: net\n\
         Priority: optional\nInstalled-Size: {kibibytes}\nDescription: {SUMMARY}\n {DESCRIPTION}\n",
        version(),
        Arch::current()
    );
    let text = |path: &str, mode: u32, text: String| Part {
        path: path.to_owned(),
        mode,
        content: Content::Text(text),
        is_conf: false,
    };
    Ok(vec![
        text("control", 0o644, control),
        text("postinst", 0o755, format!("#!/bin/sh\nset -e\n{COPY_CONF}{AFTER_INSTALL}")),
        text(
            "prerm",
            0o755,
            format!("#!/bin/sh\nset -e\n[ \"$1\" = remove ] || exit 0\n{BEFORE_REMOVAL}"),
        ),
    ])
}

#[cfg(test)]
mod tests {
    use super::{
        super::{Layout, parts::tests::small},
        *,
    };
    use std::fs;

    #[test]
    fn members_start_at_even_offsets() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.deb");
        let parts = small(&dir.path().join("program"), Layout::Deb);
        write(&mut File::create(&path).unwrap(), &parts).unwrap();
        let bytes = fs::read(&path).unwrap();
        let mut at = 8;
        let mut names = Vec::new();
        while at < bytes.len() {
            let head = str::from_utf8(&bytes[at..at + 60]).unwrap();
            assert!(head.ends_with("`\n"), "{head:?}");
            names.push(head[..16].trim().to_owned());
            let length: usize = head[48..58].trim().parse().unwrap();
            at += 60 + length.next_multiple_of(2);
        }
        assert_eq!(at, bytes.len());
        assert_eq!(names, ["debian-binary", "control.tar.gz", "data.tar.gz"]);
        assert_eq!(&bytes[68..72], b"2.0\n");
    }
}
