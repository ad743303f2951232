use super::*;
use crate::rows::tests::build;
use watchkeep_model::NodeId;

/// Keeps `text` as if it were a binary.
fn kept(files: &Files, text: &str) -> Build {
    let incoming = files.incoming().unwrap();
    atomic_file::write(incoming.path(), text.as_bytes(), 0o600).unwrap();
    let sha256 = sum::of_bytes(text.as_bytes());
    files.keep(&incoming, &sha256).unwrap();
    Build { sha256, size: text.len() as u64, ..build("1") }
}

#[test]
fn binaries_are_found_by_checksum_and_removed_when_unused() {
    let dir = tempfile::tempdir().unwrap();
    let files = Files::new(dir.path(), NodeId(1));
    files.retain(&[], Duration::ZERO).unwrap();
    let one = kept(&files, "one");
    let two = kept(&files, "two");
    let stored = StoredBinary { build: one.clone(), signer: Some("k".into()) };
    files.write_metadata(&stored).unwrap();
    assert_eq!(files.metadata(&one.sha256), Some(stored));
    assert_eq!((files.metadata(&two.sha256), files.metadata("../one")), (None, None));
    let partial = files.incoming().unwrap();
    atomic_file::write(partial.path(), b"half", 0o600).unwrap();
    files.retain(&[], Duration::from_hours(1)).unwrap();
    assert!(files.has(&one), "somebody may be about to take it");
    files.retain(&[&two.sha256], Duration::ZERO).unwrap();
    assert!(files.has(&two) && !files.has(&one) && files.metadata(&one.sha256).is_none());
    assert!(partial.path().exists());
    files.sweep().unwrap();
    assert!(files.has(&two) && !partial.path().exists());
}

#[test]
fn a_staged_binary_is_executable_and_a_damaged_one_is_removed() {
    let dir = tempfile::tempdir().unwrap();
    let files = Files::new(dir.path(), NodeId(41));
    let good = kept(&files, "a program");
    let staged = files.stage(&good.sha256, Staged::Next).unwrap();
    assert_eq!(fs::read(&staged).unwrap(), b"a program");
    assert_eq!(fs::metadata(&staged).unwrap().permissions().mode() & 0o777, 0o755);
    assert_eq!(staged.parent(), installed().unwrap().parent());
    files.stage(&good.sha256, Staged::Next).unwrap();
    atomic_file::write(&files.path(&good.sha256), b"a rpogram", 0o600).unwrap();
    assert_eq!(
        files.stage(&good.sha256, Staged::Next).unwrap_err().kind(),
        io::ErrorKind::InvalidData
    );
    assert!(!files.has(&good) && !staged.exists());
}

#[test]
fn the_own_program_is_kept_once() {
    let dir = tempfile::tempdir().unwrap();
    let files = Files::new(dir.path(), NodeId(1));
    let (sha256, size) = files.store_running_program().unwrap();
    assert_eq!(files.store_running_program().unwrap(), (sha256.clone(), size));
    assert_eq!(fs::metadata(files.path(&sha256)).unwrap().len(), size);
    assert!(is_running_program(&installed().unwrap()) && !is_running_program(&files.path(&sha256)));
}

#[test]
fn the_kind_of_a_file_is_detected_from_its_first_bytes() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("file");
    let of = |bytes: &[u8]| {
        atomic_file::write(&path, bytes, 0o600).unwrap();
        kind(&path).unwrap()
    };
    let elf = |machine: u8| [b"\x7fELF".as_slice(), &[0; 14], &[machine, 0, 1, 0]].concat();
    assert_eq!(of(&elf(62)), Kind::Program(Some(Arch::Amd64)));
    assert_eq!(of(&elf(183)), Kind::Program(Some(Arch::Arm64)));
    assert_eq!(of(&elf(243)), Kind::Program(None));
    assert_eq!(of(b"PK\x03\x04"), Kind::Bundle);
    assert_eq!((of(b""), of(b"#!/bin/sh")), (Kind::Other, Kind::Other));
    assert_eq!(kind(Path::new(OWN)).unwrap(), Kind::Program(Some(Arch::current())));
}
