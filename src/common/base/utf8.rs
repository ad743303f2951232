//! Repairs responses that should be UTF-8. Prometheus writes labels and annotations into its JSON as they are, also
//! where a template has cut a character in two.

/// The text with U+FFFD for each invalid byte; `None` if it is valid.
///
/// That is how Go's `encoding/json` sends the same text to Alertmanager, so an alert has one fingerprint on both ways.
/// `String::from_utf8_lossy` would replace the bytes of a cut character together.
#[must_use]
pub fn repair(bytes: &[u8]) -> Option<String> {
    str::from_utf8(bytes).err()?;
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|_| char::REPLACEMENT_CHARACTER));
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_byte_of_a_cut_character_is_replaced() {
        let cut = |length| repair(&[&"磁盘".as_bytes()[..length], b"\""].concat());
        assert_eq!(cut(3), None);
        assert_eq!(cut(4).unwrap(), "磁\u{fffd}\"");
        assert_eq!(cut(5).unwrap(), "磁\u{fffd}\u{fffd}\"");
    }
}
