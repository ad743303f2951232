use super::*;
use std::{fs, io::Write as _, path::Path};

#[test]
fn each_new_line_counts_once_through_rotation_and_truncation() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("app.log");
    let pattern = regex::Regex::new("内存不足$").unwrap();
    let log = Log { pattern, encoding: encoding_rs::GBK, hold: Duration::from_hours(1) };
    let open = || File::options().create(true).append(true).open(&path).unwrap();
    let write =
        |mut file: &File, text: &str| file.write_all(&encoding_rs::GBK.encode(text).0).unwrap();
    let mut tail = Tail::default();
    let source = LogFiles { path: path.clone(), olddir: None };
    let mut count =
        || tail.read(&source, &log).map(|it| (it.metrics.samples[0].value.to_string(), it.text));
    let first = open();
    write(&first, "old 内存不足\n");
    assert_eq!(count(), Ok(("0".into(), String::new())));
    write(&first, "fine\r\n1 内存");
    assert_eq!(count().unwrap().0, "0");
    write(&first, "不足\r\n");
    assert_eq!(count(), Ok(("1".into(), "1 内存不足".into())));

    fs::rename(&path, dir.path().join("app.log.1")).unwrap();
    write(&first, "2 内存不足\n");
    assert_eq!(count().unwrap().0, "2");
    let second = open();
    write(&second, "3 内存不足\n");
    assert_eq!(count().unwrap().0, "3");
    write(&first, "4 内存不足\n");
    assert_eq!(count().unwrap().0, "4");

    second.set_len(0).unwrap();
    write(&second, &format!("five 内存不足\n{}\n", "x".repeat(300_000)));
    assert_eq!(count(), Ok(("5".into(), "five 内存不足 | 4 内存不足 | 3 内存不足".into())));
    assert_eq!(count().unwrap().0, "5");
}

pub(super) fn fatal_lines() -> Log {
    let pattern = regex::Regex::new("FATAL").unwrap();
    Log { pattern, encoding: encoding_rs::UTF_8, hold: Duration::from_hours(1) }
}

/// Returns the number of matches. One living agent and one that is restarted before each read must agree on it.
fn reader(path: &Path, olddir: Option<&str>) -> impl FnMut() -> u32 + use<> {
    let source = LogFiles { path: path.to_owned(), olddir: olddir.map(Into::into) };
    let log = fatal_lines();
    let mut living = Tail::default();
    let mut saved = "{}".to_owned();
    move || {
        let mut restarted: Tail = serde_json::from_str(&saved).unwrap();
        restarted.advance(&source, &log).unwrap();
        saved = serde_json::to_string(&restarted).unwrap();
        living.advance(&source, &log).unwrap();
        assert_eq!(living.matches.total, restarted.matches.total);
        living.matches.total
    }
}

fn append(path: &Path, text: &str) {
    File::options()
        .create(true)
        .append(true)
        .open(path)
        .unwrap()
        .write_all(text.as_bytes())
        .unwrap();
}

/// `settings` are separated by commas.
fn logrotate(path: &Path, settings: &str) {
    let folder = path.parent().unwrap();
    let settings = settings.replace(',', "\n");
    let conf = format!("{} {{\nrotate 2\nmissingok\n{settings}\n}}\n", path.display());
    watchkeep_base::atomic_file::write_if_changed(&folder.join("conf"), conf.as_bytes(), 0o600)
        .unwrap();
    let daemons = watchkeep_base::testing::required_path("WATCHKEEP_TEST_DAEMONS");
    #[expect(clippy::disallowed_methods, reason = "the real program is the judge")]
    let mut command = std::process::Command::new(daemons.join("bin/logrotate"));
    let output = command.args(["-f", "-s", "state", "conf"]).current_dir(folder).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn each_line_counts_once(settings: &str) {
    println!("{settings}");
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("app.log");
    append(&path, "FATAL before the check\n");
    let mut count = reader(&path, settings.contains("attic").then_some("attic"));
    let mut written = 0;
    // Count, write and rotate: a log that is empty, read, unread or partly read, with and without a line after it.
    for (at, step) in "crcc rc wcrc wrcc wrwc wrwcc rc".chars().enumerate() {
        match step {
            'c' => assert_eq!(count(), written, "step {at}"),
            'w' => {
                written += 1;
                append(&path, &format!("FATAL {written}\n"));
            }
            'r' => logrotate(&path, &settings.replace("STEP", &format!("{at:02}"))),
            _ => {}
        }
    }
}

#[test]
#[ignore = "needs logrotate: run scripts/test"]
fn no_match_is_lost_or_repeated_by_any_usual_setting_of_logrotate() {
    for method in ["create", "nocreate", "copytruncate", "copy", "renamecopy"] {
        for settings in [
            "",
            "compress",
            "compress,delaycompress",
            "compress,delaycompress,notifempty",
            "compress,compresscmd /usr/bin/xz",
            "compress,compresscmd /usr/bin/xz,compressext .gz",
            "compress,compresscmd /usr/bin/zstd,compressext .zst",
            "extension .log",
            "extension .log,compress,dateext,dateformat -%Y%m%dSTEP",
            "dateext,dateformat -%Y-%m-%d-STEP",
            "olddir old,createolddir",
            "olddir attic,createolddir,compress",
        ] {
            each_line_counts_once(&format!("{method},{settings}"));
        }
    }
}

#[test]
fn a_deleted_log_is_reported_after_its_last_match_until_it_is_back() {
    let dir = tempfile::tempdir().unwrap();
    let source = LogFiles { path: dir.path().join("app.log"), olddir: None };
    File::create(dir.path().join("app.log.1"))
        .unwrap()
        .set_modified(std::time::UNIX_EPOCH)
        .unwrap();
    let mut tail = Tail::default();
    let mut state = |hold| tail.read(&source, &Log { hold, ..fatal_lines() }).map(|it| it.state);
    append(&source.path, "fine\n");
    assert_eq!(state(Duration::MAX), Ok(State::Ok));
    append(&source.path, "FATAL\n");
    fs::remove_file(&source.path).unwrap();
    assert_eq!(state(Duration::MAX), Ok(State::Critical));
    for _ in 0..2 {
        assert!(state(Duration::ZERO).unwrap_err().ends_with("there is no such file"));
    }
    append(&source.path, "");
    assert_eq!(state(Duration::MAX), Ok(State::Ok));
}

#[test]
fn a_log_that_stays_missing_after_its_rotation_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    let source = LogFiles { path: dir.path().join("app.log"), olddir: None };
    let is_ok = |tail: &mut Tail| tail.read(&source, &fatal_lines()).is_ok();
    File::create(&source.path).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
    let mut tail = Tail::default();
    let mut added_later = Tail::default();
    assert!(is_ok(&mut tail));
    fs::rename(&source.path, dir.path().join("app.log.1")).unwrap();
    assert!(is_ok(&mut tail));
    *tail.absent_since.as_mut().unwrap() -= MAX_ABSENT_SECONDS + 1;
    for _ in 0..2 {
        assert_eq!([is_ok(&mut tail), is_ok(&mut added_later)], [false, false]);
    }
    append(&source.path, "fine\n");
    assert!(is_ok(&mut tail) && is_ok(&mut added_later));
}

#[test]
fn the_log_of_another_instance_is_no_rotated_copy() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("app.log");
    append(&path, "fine\n");
    let mut count = reader(&path, None);
    assert_eq!(count(), 0);
    append(&dir.path().join("app-2.log"), "FATAL\n");
    assert_eq!(count(), 0);
}

#[test]
fn a_copy_that_is_still_being_made_repeats_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let [path, copy] = ["app.log", "app.log.1"].map(|it| dir.path().join(it));
    append(&path, "FATAL old\nfine\n");
    let mut count = reader(&path, None);
    assert_eq!(count(), 0);
    append(&copy, "FATAL old\n");
    assert_eq!(count(), 0);
    append(&copy, "fine\nFATAL new\n");
    File::options().write(true).open(&path).unwrap().set_len(0).unwrap();
    assert_eq!([count(), count()], [1, 1]);
}

#[test]
fn a_pattern_follows_dated_logs_but_no_link() {
    let dir = tempfile::tempdir().unwrap();
    let at = |name: &str| dir.path().join(name);
    append(&at("app-01.log"), "FATAL old\n");
    let mut count = reader(&at("app-*.log"), None);
    assert_eq!(count(), 0);
    for name in ["app-01.log", "app-02.log", "secret", "app-02.log.other"] {
        append(&at(name), "FATAL\n");
    }
    std::os::unix::fs::symlink(at("secret"), at("app-03.log")).unwrap();
    assert_eq!([count(), count()], [2, 2]);
}

#[test]
fn an_olddir_that_is_a_link_is_not_read() {
    let dir = tempfile::tempdir().unwrap();
    let at = |name: &str| dir.path().join(name);
    fs::create_dir(at("real")).unwrap();
    append(&at("real/app.log.1"), "FATAL\n");
    std::os::unix::fs::symlink(at("real"), at("old")).unwrap();
    for (olddir, count) in [(Some("real/"), 1), (Some("old/"), 0), (None, 0)] {
        let source = LogFiles { path: at("app.log"), olddir: olddir.map(Into::into) };
        assert_eq!(files::list(&source).unwrap().len(), count, "{olddir:?}");
    }
}

#[test]
fn a_compressed_copy_cannot_demand_any_amount_of_memory() {
    let xz = |text: &str| data_encoding::BASE64.decode(text.as_bytes()).unwrap();
    let zstd = |window: u8| {
        [&[0x28, 0xb5, 0x2f, 0xfd, 0, window, 0x31, 0, 0][..], &b"FATAL\n"[..]].concat()
    };
    // The window of each format's highest level, and one of 1 GiB.
    for (bytes, is_read) in [
        (
            xz("/Td6WFoAAAFpIt42AgAhARwAAAAQz1jMAQAFRkFUQUwKAAAAPq9+hAABGgbF6sh5kEKZDQEAAAAAAVla"),
            true,
        ),
        (
            xz("/Td6WFoAAAFpIt42AgAhASQAAABeH8f5AQAFRkFUQUwKAAAAPq9+hAABGgbF6sh5kEKZDQEAAAAAAVla"),
            false,
        ),
        (zstd(0x88), true),
        (zstd(0xa0), false),
        // A single segment has no window but its length, here 1 GiB.
        (b"\x28\xb5\x2f\xfd\xa0\0\0\0\x40\x31\0\0FATAL\n".to_vec(), false),
    ] {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(&bytes).unwrap();
        let copy = LogFile::new(file, "app.log.1.gz".to_owned(), None).unwrap();
        let text = copy.text_from(0).and_then(io::read_to_string).ok();
        assert_eq!(text.as_deref(), is_read.then_some("FATAL\n"), "{bytes:x?}");
    }
}

/// A zstd frame with a window of 128 KiB: one byte, then a block with `n_matches` that repeat it 65,539 times each.
/// See RFC 8878, 3.1.1.
fn zstd_with_matches(n_matches: u8) -> Vec<u8> {
    // No literals. All sequences have the same codes: literal length 0, offset 2, match length 52.
    let mut block = vec![0, n_matches, 0x54, 0, 2, 52];
    // These codes take 18 more bits for each sequence, here zeros. A set bit ends them.
    let n_bits = 18 * usize::from(n_matches);
    block.resize(block.len() + n_bits / 8, 0);
    block.push(1 << (n_bits % 8));
    let last_compressed_block = (block.len() << 3) | 0b101;

    let mut frame = vec![0x28, 0xb5, 0x2f, 0xfd, 0, 0x38];
    frame.extend([1 << 3, 0, 0, b'x']);
    frame.extend(&last_compressed_block.to_le_bytes()[..3]);
    frame.extend(block);
    frame
}

#[test]
fn a_zstd_block_cannot_expand_beyond_its_window() {
    for (n_matches, length) in [(1, Some(65_540)), (100, None)] {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(&zstd_with_matches(n_matches)).unwrap();
        let copy = LogFile::new(file, "app.log.1.zst".to_owned(), None).unwrap();
        let text = copy.text_from(0).and_then(io::read_to_string).ok();
        assert_eq!(text.map(|it| it.len()), length, "{n_matches} matches");
    }
}
