//! Snappy's block format, in which Prometheus sends Protobuf messages. Pure.

use snap::raw::{Decoder, Encoder, decompress_len};

/// `None` if the block is invalid, or its message is longer than `limit` bytes.
pub(super) fn decode(block: &[u8], limit: usize) -> Option<Vec<u8>> {
    // The decoder allocates whatever length the block claims.
    if decompress_len(block).ok()? > limit {
        return None;
    }
    Decoder::new().decompress_vec(block).ok()
}

pub(super) fn encode(message: &[u8]) -> Vec<u8> {
    Encoder::new().compress_vec(message).expect("messages are limited to far less than 4 GiB")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_and_oversized_blocks_are_refused() {
        assert_eq!(decode(b"\x03\x08abc", 3).unwrap(), b"abc");
        assert_eq!(decode(b"\x03\x08abc", 2), None);
        for bad in [&b""[..], b"\x0c\x08abc", b"\x0c\x08abc\x15\x04", b"\xff\xff\xff\xff\x0f"] {
            assert_eq!(decode(bad, 100), None, "{bad:?}");
        }
    }
}
