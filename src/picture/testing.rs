//! Reads a PNG as strictly as a service does that shows it. Shares nothing with what writes ours.

use flate2::{Crc, read::ZlibDecoder};
use std::io::Read as _;

/// What is shown: each pixel's red, green and blue, row by row.
pub struct Image {
    pub width: usize,
    pub height: usize,
    pub pixels: Vec<[u8; 3]>,
}

fn number(bytes: &[u8]) -> Option<usize> {
    Some(u32::from_be_bytes(bytes.try_into().ok()?) as usize)
}

/// `None` when it is no whole PNG of eight bits a pixel with a palette.
pub fn read(png: &[u8]) -> Option<Image> {
    let mut rest = png.strip_prefix(b"\x89PNG\r\n\x1a\n")?;
    let (mut head, mut palette, mut packed) = (Vec::new(), Vec::new(), Vec::new());
    loop {
        let (length, after) = rest.split_at_checked(4)?;
        let (chunk, after) = after.split_at_checked(4 + number(length)?)?;
        let (sum, after) = after.split_at_checked(4)?;
        let mut crc = Crc::new();
        crc.update(chunk);
        if sum != crc.sum().to_be_bytes() {
            return None;
        }
        match chunk.split_at(4) {
            (b"IHDR", data) => head = data.to_vec(),
            (b"PLTE", data) => palette = data.to_vec(),
            (b"IDAT", data) => packed.extend_from_slice(data),
            (b"IEND", []) if after.is_empty() => break,
            _ => return None,
        }
        rest = after;
    }
    let (width, height) = (number(head.get(..4)?)?, number(head.get(4..8)?)?);
    let mut raw = Vec::new();
    ZlibDecoder::new(&packed[..]).read_to_end(&mut raw).ok()?;
    if head.get(8..)? != [8, 3, 0, 0, 0] || raw.len() != height * (width + 1) {
        return None;
    }
    let mut pixels = Vec::new();
    for row in raw.chunks(width + 1) {
        if row[0] != 0 {
            return None;
        }
        for pixel in &row[1..] {
            let at = usize::from(*pixel) * 3;
            pixels.push(palette.get(at..at + 3)?.try_into().ok()?);
        }
    }
    Some(Image { width, height, pixels })
}
