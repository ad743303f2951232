//! Limits of the names that people see.

/// Of a title.
pub const MAX_CHARS: usize = 200;
/// Of an address or a label that is shown in place of a title.
pub(crate) const MAX_ADDRESS_CHARS: usize = 2_000;

/// One line of bounded length. Earlier releases stored any text.
#[must_use]
pub fn printable(text: &str, max_chars: usize) -> String {
    text.chars().take(max_chars).map(|c| if c.is_control() { ' ' } else { c }).collect()
}
