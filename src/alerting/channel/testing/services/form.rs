//! A strict parser for `multipart/form-data`.

use super::FakeRequest;
use std::collections::BTreeMap;
use watchkeep_picture::testing::read;

/// The parts by their names.
pub(super) struct Form(BTreeMap<String, Vec<u8>>);

impl Form {
    /// `None` if the request is not a complete multipart form.
    pub(super) fn of(request: &FakeRequest) -> Option<Self> {
        let kind = request.headers.get("content-type")?.to_str().ok()?;
        let boundary = format!("--{}", kind.strip_prefix("multipart/form-data; boundary=")?);
        let mut parts = BTreeMap::new();
        let mut rest = &request.raw[..];
        loop {
            rest = rest.strip_prefix(boundary.as_bytes())?;
            if rest == b"--\r\n" {
                return Some(Self(parts));
            }
            let (head, after) = split(rest.strip_prefix(b"\r\n")?, "\r\n\r\n")?;
            let named = std::str::from_utf8(head).ok()?.split_once("form-data; name=\"")?.1;
            let (value, after) = split(after, &format!("\r\n{boundary}"))?;
            parts.insert(named.split_once('"')?.0.to_owned(), value.to_vec());
            // The boundary begins the next part.
            rest = &rest[rest.len() - after.len() - boundary.len()..];
        }
    }

    pub(super) fn text(&self, name: &str) -> Option<&str> {
        std::str::from_utf8(self.0.get(name)?).ok()
    }

    /// Whether there is a picture by this name.
    pub(super) fn has_picture(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|file| read(file).is_some())
    }
}

/// The bytes before and after the first `mark`.
fn split<'a>(bytes: &'a [u8], mark: &str) -> Option<(&'a [u8], &'a [u8])> {
    let at = bytes.windows(mark.len()).position(|part| part == mark.as_bytes())?;
    Some((&bytes[..at], &bytes[at + mark.len()..]))
}
