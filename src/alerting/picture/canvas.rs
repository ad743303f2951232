//! Draws anti-aliased lines on a white canvas and encodes it as PNG. Each pixel stores one ink (a colour) and its
//! coverage in fifteen steps, so all possible colours fit one palette, and the image stays small.

use std::{f64::consts::SQRT_2, io, ops::Range};

/// In pixels, at twice the size at which a message shows the picture.
pub(super) const WIDTH: usize = 1_200;
pub(super) const HEIGHT: usize = 520;

/// Full coverage of a pixel.
const FULL: u8 = 15;

/// Indexed by ink. Colour-blind people can tell the colours of the series apart too.
const COLOURS: [[u8; 3]; 11] = [
    [0xde, 0xe2, 0xe6],
    [0x34, 0x3a, 0x40],
    [0xe0, 0x31, 0x31],
    [0x18, 0x64, 0xab],
    [0xd9, 0x48, 0x0f],
    [0x08, 0x7f, 0x5b],
    [0x67, 0x41, 0xd9],
    [0x84, 0x63, 0x58],
    [0x9c, 0x36, 0xb5],
    [0x0b, 0x72, 0x85],
    [0x5c, 0x94, 0x0d],
];

/// An index into the colours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Ink(u8);

impl Ink {
    /// Any other ink covers it.
    pub(super) const GRID: Self = Self(0);
    pub(super) const TEXT: Self = Self(1);
    pub(super) const ALARM: Self = Self(2);
    /// One for each series that can be drawn.
    pub(super) const SERIES: [Self; 8] =
        [Self(3), Self(4), Self(5), Self(6), Self(7), Self(8), Self(9), Self(10)];
}

/// In pixels from the left and from the top.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Point {
    pub(super) x: f64,
    pub(super) y: f64,
}

pub(super) struct Canvas {
    /// The ink in the upper four bits, its coverage in the lower four; 0 is white.
    pixels: Vec<u8>,
}

impl Canvas {
    pub(super) fn new() -> Self {
        Self { pixels: vec![0; WIDTH * HEIGHT] }
    }

    /// A straight line with round ends; a dot if `from` equals `to`.
    pub(super) fn line(&mut self, from: Point, to: Point, width: f64, ink: Ink) {
        let is_steep = (to.y - from.y).abs() > (to.x - from.x).abs();
        // Swap the axes and the ends so that the line runs forward along the first axis.
        let transposed =
            |point: Point| if is_steep { (point.y, point.x) } else { (point.x, point.y) };
        let mut from = transposed(from);
        let mut to = transposed(to);
        if from.0 > to.0 {
            (from, to) = (to, from);
        }
        let (along_size, across_size) = if is_steep { (HEIGHT, WIDTH) } else { (WIDTH, HEIGHT) };
        // How far a diagonal line extends from its middle, measured along the second axis.
        let reach = width / 2.0 * SQRT_2 + 1.0;
        for along in pixels(from.0 - reach, to.0 + reach, along_size) {
            let middle = from.1 + fraction(centre(along) - from.0, to.0 - from.0) * (to.1 - from.1);
            for across in pixels(middle - reach, middle + reach, across_size) {
                let distance_to_line = distance((centre(along), centre(across)), from, to);
                let (x, y) = if is_steep { (across, along) } else { (along, across) };
                self.cover(x, y, width / 2.0 + 0.5 - distance_to_line, ink);
            }
        }
    }

    /// Paints a pixel with `coverage` from 0 to 1, unless an ink other than the grid's already covers more of it.
    fn cover(&mut self, x: usize, y: usize, coverage: f64, ink: Ink) {
        let coverage = round_to_step(coverage.clamp(0.0, 1.0) * f64::from(FULL));
        let Some(pixel) = self.pixels.get_mut(y * WIDTH + x) else { return };
        let is_background = *pixel >> 4 == Ink::GRID.0;
        if coverage > 0 && (is_background || coverage >= (*pixel & FULL)) {
            *pixel = (ink.0 << 4) | coverage;
        }
    }

    /// The image as PNG.
    pub(super) fn png(&self) -> io::Result<Vec<u8>> {
        let blend_with_white = |colour: [u8; 3], coverage: u8| {
            colour.map(|channel| {
                let channel =
                    u16::from(channel) * u16::from(coverage) + 255 * u16::from(FULL - coverage);
                u8::try_from(channel / u16::from(FULL)).unwrap_or(u8::MAX)
            })
        };
        let palette =
            COLOURS.into_iter().flat_map(|it| (0..=FULL).map(move |n| blend_with_white(it, n)));
        let side = |pixels: usize| u32::try_from(pixels).map_err(io::Error::other);
        let mut file = Vec::new();
        let mut encoder = png::Encoder::new(&mut file, side(WIDTH)?, side(HEIGHT)?);
        encoder.set_color(png::ColorType::Indexed);
        encoder.set_palette(palette.flatten().collect::<Vec<u8>>());
        // PNG filters predict a pixel's value from its neighbours, which does not help to compress palette indexes.
        encoder.set_filter(png::Filter::NoFilter);
        let mut writer = encoder.write_header()?;
        writer.write_image_data(&self.pixels)?;
        writer.finish()?;
        Ok(file)
    }
}

/// The pixels between two coordinates, up to `end`.
fn pixels(from: f64, to: f64, end: usize) -> Range<usize> {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "they saturate")]
    let clamp = |at: f64| (at as usize).min(end);
    clamp(from.floor())..clamp(to.ceil())
}

#[expect(clippy::cast_precision_loss, reason = "no canvas is that large")]
fn centre(pixel: usize) -> f64 {
    pixel as f64 + 0.5
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "from 0 to 15")]
fn round_to_step(coverage: f64) -> u8 {
    coverage.round() as u8
}

/// `offset` as a fraction of `length`, clamped to 0..=1.
fn fraction(offset: f64, length: f64) -> f64 {
    if length > 0.0 { (offset / length).clamp(0.0, 1.0) } else { 0.0 }
}

/// The distance from a point to a line segment.
fn distance(point: (f64, f64), from: (f64, f64), to: (f64, f64)) -> f64 {
    let dx = to.0 - from.0;
    let dy = to.1 - from.1;
    let offset = (point.0 - from.0) * dx + (point.1 - from.1) * dy;
    let nearest = fraction(offset, dx * dx + dy * dy);
    (point.0 - from.0 - nearest * dx).hypot(point.1 - from.1 - nearest * dy)
}
