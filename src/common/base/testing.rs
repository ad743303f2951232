//! Lets tests find files of the repository and external programs.

use std::{
    env,
    path::{Path, PathBuf},
};

/// A path in the repository, from its top.
#[must_use]
pub fn repository_path(path: &str) -> PathBuf {
    let top = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3);
    top.expect("this crate is src/common/base").join(path)
}

/// Ends a test that cannot run here. It fails, so it never counts as passed. `scripts/test` knows the message, and
/// outside of CI reports the test as skipped.
#[track_caller]
pub fn skip(needs: &str) -> ! {
    panic!("SKIPPED: needs {needs}")
}

/// The path in an environment variable that `scripts/test` sets; without it the test is skipped.
#[must_use]
#[track_caller]
pub fn required_path(variable: &str) -> PathBuf {
    match env::var_os(variable).filter(|path| !path.is_empty()) {
        Some(path) => path.into(),
        None => skip(variable),
    }
}

/// A text as Notepad, PowerShell and other programs of Windows save it.
#[must_use]
pub fn as_windows_saves(text: &str) -> Vec<Vec<u8>> {
    let lines = text.replace('\n', "\r\n");
    let wide = |bytes: fn(u16) -> [u8; 2]| lines.encode_utf16().flat_map(bytes).collect();
    let (little, big): (Vec<u8>, Vec<u8>) = (wide(u16::to_le_bytes), wide(u16::to_be_bytes));
    vec![
        lines.clone().into_bytes(),
        [&b"\xef\xbb\xbf"[..], text.as_bytes()].concat(),
        [&b"\xff\xfe"[..], &little].concat(),
        [&b"\xfe\xff"[..], &big].concat(),
        little,
        big,
    ]
}
