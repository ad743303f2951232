//! Decodes a PNG, as a chat service would.

use std::io::Cursor;

/// The RGB values of the pixels, row by row.
pub struct Image {
    pub width: usize,
    pub height: usize,
    pub pixels: Vec<[u8; 3]>,
}

/// `None` unless it is a complete PNG in colour.
pub fn read(file: &[u8]) -> Option<Image> {
    let mut decoder = png::Decoder::new(Cursor::new(file));
    decoder.set_transformations(png::Transformations::EXPAND);
    let mut reader = decoder.read_info().ok()?;
    let mut bytes = vec![0; reader.output_buffer_size()?];
    let frame = reader.next_frame(&mut bytes).ok()?;
    reader.finish().ok()?;
    (frame.color_type == png::ColorType::Rgb).then(|| Image {
        width: frame.width as usize,
        height: frame.height as usize,
        pixels: bytes.as_chunks().0.to_vec(),
    })
}
