//! A stroke font for the canvas: the printable ASCII characters, `°` and `µ`.
//!
//! Glyphs are drawn on a grid. Capitals are six squares high and lower-case letters four; descenders reach two below
//! the baseline. A stroke is a sequence of points of two digits each: how far right, and how far down from the top of
//! the capitals. A stroke of a single point is a dot.

use super::canvas::{Canvas, Ink, Point};

/// The side of a square, in pixels.
const SQUARE: f64 = 4.0;
/// The height of capitals.
pub(super) const HEIGHT: f64 = 6.0 * SQUARE;
/// Between two letters, in squares.
const GAP: f64 = 2.0;
/// The width of a stroke. It is odd, so that vertical strokes cover whole pixels.
const PEN: f64 = 3.0;
const DOT: f64 = 5.0;
/// The most characters that are kept at each end of a name.
const MAX_KEPT: usize = 60;

/// The strokes of each letter.
const LETTERS: [(char, &str); 97] = [
    (' ', ""),
    ('0', "103041453616050110"),
    ('1', "022026 0646"),
    ('2', "01103041420646"),
    ('3', "0110304142334445361605 1333"),
    ('4', "36300444"),
    ('5', "400002324345361605"),
    ('6', "413010010516364544331304"),
    ('7', "004016"),
    ('8', "13334241301001021304051636454433"),
    ('9', "051636454130100102133342"),
    ('A', "0602204246 0444"),
    ('B', "00063645443303 3342413000"),
    ('C', "4130100105163645"),
    ('D', "00062645412000"),
    ('E', "40000646 0333"),
    ('F', "400006 0333"),
    ('G', "41301001051636454323"),
    ('H', "0006 4046 0343"),
    ('I', "0020 1016 0626"),
    ('J', "4045361605"),
    ('K', "0006 400346"),
    ('L', "000636"),
    ('M', "0600234046"),
    ('N', "06004640"),
    ('O', "104051554616050110"),
    ('P', "06003041423303"),
    ('Q', "104051554616050110 3456"),
    ('R', "06003041423303 2346"),
    ('S', "413010010213334445361605"),
    ('T', "0040 2026"),
    ('U', "000516364540"),
    ('V', "002640"),
    ('W', "0016325660"),
    ('X', "0046 4006"),
    ('Y', "002340 2326"),
    ('Z', "00400646"),
    ('a', "3322120305162635 3236"),
    ('b', "0006 0312223335261605"),
    ('c', "3322120305162635"),
    ('d', "3036 3322120305162635"),
    ('e', "04343322120305162635"),
    ('f', "30201116 0232"),
    ('g', "32372808 3322120305162635"),
    ('h', "0006 0312223336"),
    ('i', "0206 00"),
    ('j', "121708 10"),
    ('k', "0006 320436"),
    ('l', "000516"),
    ('m', "0206 03122326 23324346"),
    ('n', "0206 0312223336"),
    ('o', "122233352616050312"),
    ('p', "0208 0312223335261605"),
    ('q', "3238 3322120305162635"),
    ('r', "0206 031222"),
    ('s', "3212031424352606"),
    ('t', "10152636 0232"),
    ('u', "0205162635 3236"),
    ('v', "022642"),
    ('w', "0216233642"),
    ('x', "0236 3206"),
    ('y', "0205162635 32372808"),
    ('z', "02320636"),
    ('!', "0004 06"),
    ('"', "0001 2021"),
    ('#', "1006 4036 0242 0444"),
    ('$', "413010010213334445361605 2026"),
    ('%', "1021120110 5465564554 1650"),
    ('&', "460201102031320405162644"),
    ('\'', "0001"),
    ('(', "10010516"),
    (')', "00111506"),
    ('*', "2125 0244 4204"),
    ('+', "2125 0343"),
    (',', "1607"),
    ('-', "0434"),
    ('.', "06"),
    ('/', "0630"),
    (':', "02 05"),
    (';', "12 1507"),
    ('<', "310335"),
    ('=', "0232 0434"),
    ('>', "013305"),
    ('?', "011030414224 26"),
    ('@', "5546160501104051543432222434"),
    ('[', "10000616"),
    ('\\', "0036"),
    (']', "00101606"),
    ('^', "022042"),
    ('_', "0737"),
    ('`', "0011"),
    ('{', "20111203141526"),
    ('|', "0007"),
    ('}', "00111223141506"),
    ('~', "04133443"),
    ('°', "1021120110"),
    ('µ', "0208 05162635 3236"),
];
/// The glyph for all other characters: `…`.
const OTHER: &str = "06 26 46";

fn strokes(c: char) -> &'static str {
    LETTERS.iter().find(|(letter, _)| *letter == c).map_or(OTHER, |(_, strokes)| strokes)
}

/// The points of a stroke as (right, down), in squares.
fn points(stroke: &str) -> impl Iterator<Item = (f64, f64)> {
    let digit = |byte: u8| f64::from(byte.saturating_sub(b'0'));
    stroke.as_bytes().chunks_exact(2).map(move |pair| (digit(pair[0]), digit(pair[1])))
}

/// The width of a character, in squares.
fn char_width(c: char) -> f64 {
    match c {
        ' ' => 2.0,
        _ => strokes(c).split(' ').flat_map(points).map(|(right, _)| right).fold(0.0, f64::max),
    }
}

/// The width of a line of text, in pixels.
pub(super) fn width(text: &str) -> f64 {
    let all: f64 = text.chars().map(|c| char_width(c) + GAP).sum();
    (all - GAP).max(0.0) * SQUARE
}

/// Draws `text` from `left` on, with its baseline at `base`.
pub(super) fn write(canvas: &mut Canvas, text: &str, left: f64, base: f64, ink: Ink) {
    let mut left = left.round() + 0.5;
    let top = base.round() - HEIGHT + 0.5;
    for c in text.chars() {
        for stroke in strokes(c).split(' ') {
            let pen = if stroke.len() == 2 { DOT } else { PEN };
            let mut last = None;
            for (right, down) in points(stroke) {
                let point = Point { x: left + right * SQUARE, y: top + down * SQUARE };
                canvas.line(last.unwrap_or(point), point, pen, ink);
                last = Some(point);
            }
        }
        left += (char_width(c) + GAP) * SQUARE;
    }
}

/// Shortens `text` in the middle to fit `room` pixels, since names may differ at either end. Characters other than
/// printable ASCII also become `…`.
pub(super) fn fitted(text: &str, room: f64) -> String {
    let mut letters: Vec<char> = Vec::new();
    for c in text.chars() {
        let c = if c == ' ' || c.is_ascii_graphic() { c } else { '…' };
        if c != '…' || letters.last() != Some(&c) {
            letters.push(c);
        }
    }
    if letters.len() <= 2 * MAX_KEPT {
        let whole: String = letters.iter().collect();
        if width(&whole) <= room {
            return whole;
        }
    }
    let mut shorter = (0..=MAX_KEPT.min(letters.len() / 2)).rev().map(|n| {
        let first = &letters[..n];
        let last = &letters[letters.len() - n..];
        first.iter().chain(&['…']).chain(last).collect::<String>()
    });
    shorter.find(|text| width(text) <= room).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_character_has_a_distinct_glyph_within_the_grid() {
        let signs: Vec<char> = (' '..='~').chain(['°', 'µ', '…']).collect();
        let glyphs: BTreeSet<&str> = signs.iter().map(|c| strokes(*c)).collect();
        assert_eq!(glyphs.len(), signs.len());
        for c in signs {
            for stroke in strokes(c).split(' ') {
                assert!(stroke.len() % 2 == 0 && stroke.bytes().all(|b| b.is_ascii_digit()), "{c}");
                assert!(points(stroke).all(|(right, down)| right <= 6.0 && down <= 8.0), "{c}");
            }
        }
    }

    #[test]
    fn a_long_name_keeps_both_ends() {
        assert_eq!(fitted("db-1:9100", 1_000.0), "db-1:9100");
        let short = fitted("a-very-long-name-of-a-machine-01", 300.0);
        assert!(
            short.starts_with("a-v") && short.ends_with("-01") && short.contains('…'),
            "{short}"
        );
        assert!(width(&short) <= 300.0);
        assert_eq!(fitted("机器01号", 300.0), "…01…");
        assert_eq!(fitted(&"x".repeat(1 << 20), 10.0), "");
    }
}
