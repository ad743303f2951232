//! `.rpm`, in its format 4: a lead, a header of sums, a header about the package, and a gzipped `cpio`
//! archive of its files. Readable from rpm 4.14 on.

use super::{DESCRIPTION, LICENCE, NAME, Part, SUMMARY, append, version};
use data_encoding::HEXLOWER;
use flate2::{Compression, GzBuilder};
use sha2::{Digest as _, Sha256};
use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Write},
};
use watchkeep_bundle::{Arch, sum};

const RELEASE: &str = "1";
const REGULAR_FILE: u16 = 0o100_000;
/// Flags of a file that people change: theirs stays.
const CONFIG: u32 = 0x11;
const SHA256: u32 = 8;
/// Flags of "equal to this version", and of what only rpm itself can fulfil.
const EQUAL: u32 = 0x08;
const OF_RPM: u32 = 0x0100_000a;
/// What rpm must know to read this.
const NEEDS: [(&str, &str); 3] = [
    ("rpmlib(CompressedFileNames)", "3.0.4-1"),
    ("rpmlib(FileDigests)", "4.6.0-1"),
    ("rpmlib(PayloadFilesHavePrefix)", "4.0-1"),
];
/// systemd learns of the service; people start it, once they have filled in the configuration.
const POSTIN: &str = "if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi\n";
/// The last one goes: an upgrade leaves the node alone.
const PREUN: &str = "if [ \"$1\" = 0 ] && [ -d /run/systemd/system ]; then\n  \
                     systemctl disable --now watchkeep || :\nfi\n";

/// Writes the package to an empty file; `scratch` is another one.
pub(super) fn write(out: &mut File, scratch: File, parts: &[Part]) -> io::Result<()> {
    let gzip = |to| GzBuilder::new().mtime(0).write(to, Compression::new(6));
    let mut archive = Counted::new(gzip(Counted::new(scratch)));
    let sums = cpio(&mut archive, parts)?;
    let (plain, packed) = (archive.length, archive.inner.finish()?);
    let about = header(63, &about(parts, &sums, &packed.sum())?);
    let too_large = |_| io::Error::other("the package would be larger than 4 GiB");
    let whole = u32::try_from(about.len() as u64 + packed.length).map_err(too_large)?;
    let sums = header(
        62,
        &BTreeMap::from([
            (273, Value::Text(sum::of_bytes(&about))),
            (1000, Value::Numbers(vec![whole])),
            (1007, Value::Numbers(vec![u32::try_from(plain).map_err(too_large)?])),
        ]),
    );
    out.write_all(&lead())?;
    out.write_all(&sums)?;
    out.write_all(&vec![0; sums.len().next_multiple_of(8) - sums.len()])?;
    out.write_all(&about)?;
    append(packed.inner, out)
}

/// Only its first bytes are read today.
fn lead() -> [u8; 96] {
    let mut lead = [0; 96];
    lead[..5].copy_from_slice(&[0xed, 0xab, 0xee, 0xdb, 3]);
    lead[9] = if Arch::current() == Arch::Arm64 { 19 } else { 1 };
    lead[10..10 + NAME.len()].copy_from_slice(NAME.as_bytes());
    (lead[77], lead[79]) = (1, 5);
    lead
}

/// What a header can hold.
enum Value {
    Short(Vec<u16>),
    Numbers(Vec<u32>),
    Text(String),
    Texts(Vec<String>),
    /// In the one language that there is.
    Translated(&'static str),
}

impl Value {
    /// Number of its type, size that it is aligned to, how many, and the bytes.
    fn encode(&self) -> (u32, usize, usize, Vec<u8>) {
        let text = |text: &str| [text.as_bytes(), b"\0"].concat();
        match self {
            Self::Short(all) => {
                (3, 2, all.len(), all.iter().flat_map(|n| n.to_be_bytes()).collect())
            }
            Self::Numbers(all) => {
                (4, 4, all.len(), all.iter().flat_map(|n| n.to_be_bytes()).collect())
            }
            Self::Text(one) => (6, 1, 1, text(one)),
            Self::Texts(all) => (8, 1, all.len(), all.iter().flat_map(|one| text(one)).collect()),
            Self::Translated(one) => (9, 1, 1, text(one)),
        }
    }
}

/// An index by tag, and the data. All of it is one region, which `region` names: its entry is the first of
/// the index, and leads to a copy of itself at the end of the data that says how long the index is.
fn header(region: u32, values: &BTreeMap<u32, Value>) -> Vec<u8> {
    let (mut index, mut data) = (Vec::new(), Vec::new());
    for (tag, value) in values {
        let (kind, align, count, bytes) = value.encode();
        data.resize(data.len().next_multiple_of(align), 0);
        index.push([*tag, kind, small(data.len()), small(count)]);
        data.extend(bytes);
    }
    index.insert(0, [region, 7, small(data.len()), 16]);
    let index_bytes = small(index.len() * 16);
    let bytes = |entry: [u32; 4]| entry.into_iter().flat_map(u32::to_be_bytes);
    data.extend(bytes([region, 7, index_bytes.wrapping_neg(), 16]));
    let mut header = vec![0x8e, 0xad, 0xe8, 1, 0, 0, 0, 0];
    header.extend(small(index.len()).to_be_bytes());
    header.extend(small(data.len()).to_be_bytes());
    header.extend(index.into_iter().flat_map(bytes));
    header.extend(data);
    header
}

/// Of something that is in memory, and kilobytes at most.
fn small(n: usize) -> u32 {
    u32::try_from(n).unwrap_or(u32::MAX)
}

fn text(text: &str) -> Value {
    Value::Text(text.to_owned())
}

fn texts(all: &[&str]) -> Value {
    Value::Texts(all.iter().map(|&one| one.to_owned()).collect())
}

/// The header about the package; `sums` are those of the files, `packed` that of the archive.
fn about(parts: &[Part], sums: &[String], packed: &str) -> io::Result<BTreeMap<u32, Value>> {
    let mut about = about_product();
    about.extend(about_files(parts, sums)?);
    about.extend([
        (1124, text("cpio")),
        (1125, text("gzip")),
        (1126, text("6")),
        (5062, text("utf-8")),
        (5092, texts(&[packed])),
        (5093, Value::Numbers(vec![SHA256])),
    ]);
    Ok(about)
}

/// What it is, what it needs, and what is run around it.
fn about_product() -> BTreeMap<u32, Value> {
    let version = version();
    let (needs, versions): (Vec<&str>, Vec<&str>) = NEEDS.into_iter().unzip();
    BTreeMap::from([
        (100, texts(&["C"])),
        (1000, text(NAME)),
        (1001, text(&version)),
        (1002, text(RELEASE)),
        (1004, Value::Translated(SUMMARY)),
        (1005, Value::Translated(DESCRIPTION)),
        (1014, text(LICENCE)),
        (1016, Value::Translated("System/Monitoring")),
        (1021, text("linux")),
        (1022, text(if Arch::current() == Arch::Arm64 { "aarch64" } else { "x86_64" })),
        (1024, text(POSTIN)),
        (1025, text(PREUN)),
        // Without it this would be taken for a package of sources.
        (1044, text(&format!("{NAME}-{version}-{RELEASE}.src.rpm"))),
        (1047, texts(&[NAME])),
        (1048, Value::Numbers(vec![OF_RPM; NEEDS.len()])),
        (1049, texts(&needs)),
        (1050, texts(&versions)),
        (1086, text("/bin/sh")),
        (1087, text("/bin/sh")),
        (1112, Value::Numbers(vec![EQUAL])),
        (1113, Value::Texts(vec![format!("{version}-{RELEASE}")])),
    ])
}

/// Lists of equal length, with a place for each file; folders have a list of their own.
fn about_files(parts: &[Part], sums: &[String]) -> io::Result<BTreeMap<u32, Value>> {
    let all = |of: &dyn Fn(&Part) -> String| Value::Texts(parts.iter().map(of).collect());
    let numbers = |of: &dyn Fn(&Part) -> u32| Value::Numbers(parts.iter().map(of).collect());
    let split = |part: &Part| {
        let (folder, name) = part.path.rsplit_once('/').unwrap_or_default();
        (format!("{folder}/"), name.to_owned())
    };
    let mut folders: Vec<String> = parts.iter().map(|part| split(part).0).collect();
    folders.sort();
    folders.dedup();
    let folder_of = |part: &Part| folders.binary_search(&split(part).0).map_or(0, small);
    let capped = |size: u64| u32::try_from(size).unwrap_or(u32::MAX);
    let sizes = parts.iter().map(|part| part.content.size().map(capped));
    let sizes: Vec<u32> = sizes.collect::<io::Result<_>>()?;
    let whole = sizes.iter().fold(0, |sum: u32, size| sum.saturating_add(*size));
    Ok(BTreeMap::from([
        (1009, Value::Numbers(vec![whole])),
        (1028, Value::Numbers(sizes)),
        (1030, Value::Short(parts.iter().map(mode).collect())),
        (1033, Value::Short(vec![0; parts.len()])),
        (1034, numbers(&|_| 0)),
        (1035, Value::Texts(sums.to_vec())),
        (1036, all(&|_| String::new())),
        (1037, numbers(&|part| if part.is_conf { CONFIG } else { 0 })),
        (1039, all(&|_| "root".to_owned())),
        (1040, all(&|_| "root".to_owned())),
        (1045, numbers(&|_| u32::MAX)),
        (1095, numbers(&|_| 1)),
        (1096, Value::Numbers((1..=small(parts.len())).collect())),
        (1097, all(&|_| String::new())),
        (1116, numbers(&folder_of)),
        (1117, all(&|part| split(part).1)),
        (1118, Value::Texts(folders.clone())),
        (5011, Value::Numbers(vec![SHA256])),
    ]))
}

fn mode(part: &Part) -> u16 {
    REGULAR_FILE | u16::try_from(part.mode).unwrap_or(0o644)
}

/// Writes the files; returns their sums.
fn cpio(out: &mut impl Write, parts: &[Part]) -> io::Result<Vec<String>> {
    let mut sums = Vec::new();
    for (part, id) in parts.iter().zip(1..) {
        let size = part.content.size()?;
        let size = u32::try_from(size).map_err(|_| io::Error::other("a file is over 4 GiB"))?;
        entry(out, &format!(".{}", part.path), id, mode(part).into(), size)?;
        let (sum, written) = sum::copy(&mut *part.content.open()?, out)?;
        if written != u64::from(size) {
            return Err(io::Error::other(format!("{} has just changed", part.path)));
        }
        fill(out, size as usize)?;
        sums.push(sum);
    }
    entry(out, "TRAILER!!!", 0, 0, 0)?;
    out.flush()?;
    Ok(sums)
}

/// What stands before a file; all numbers are hexadecimal digits.
fn entry(out: &mut impl Write, name: &str, id: u32, mode: u32, size: u32) -> io::Result<()> {
    let name_bytes = small(name.len() + 1);
    // Inode, mode, user, group, links, time, size, four numbers of devices, length of the name, sum.
    let numbers = [id, mode, 0, 0, 1, 0, size, 0, 0, 0, 0, name_bytes, 0];
    let numbers: String = numbers.iter().map(|n| format!("{n:08x}")).collect();
    let entry = format!("070701{numbers}{name}\0");
    out.write_all(entry.as_bytes())?;
    fill(out, entry.len())
}

/// Everything begins at a multiple of four.
fn fill(out: &mut impl Write, written: usize) -> io::Result<()> {
    out.write_all(&[0; 3][..written.next_multiple_of(4) - written])
}

/// Knows the length and the sum of what went through.
struct Counted<W> {
    inner: W,
    length: u64,
    hasher: Sha256,
}

impl<W> Counted<W> {
    fn new(inner: W) -> Self {
        Self { inner, length: 0, hasher: Sha256::new() }
    }

    fn sum(&self) -> String {
        HEXLOWER.encode(&self.hasher.clone().finalize())
    }
}

impl<W: Write> Write for Counted<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.inner.write(bytes)?;
        self.hasher.update(&bytes[..written]);
        self.length += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

#[cfg(test)]
#[path = "rpm_tests.rs"]
mod tests;
