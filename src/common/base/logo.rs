//! Guards for the logos that users supply.

/// An SVG may use inline styles, but no scripts and no external resources.
pub const CSP: &str = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

/// Detects the media type from the content, not from the file name.
#[must_use]
pub fn mime(bytes: &[u8]) -> Option<&'static str> {
    if bytes.starts_with(b"\x89PNG\r\n\x1a\n") {
        return Some("image/png");
    }
    let text = std::str::from_utf8(bytes).ok()?.trim_start_matches('\u{feff}').trim_start();
    (text.starts_with('<') && text.contains("<svg")).then_some("image/svg+xml")
}
