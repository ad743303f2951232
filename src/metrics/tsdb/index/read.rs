//! Reads the symbols and series of an index, and verifies their checksums.

use super::{Chunk, HEADER, IndexError, SERIES_ALIGNMENT, Series};
use IndexError::Damaged;

/// Six offsets and a checksum.
const CONTENTS_BYTES: usize = 6 * 8 + 4;

struct Cursor<'a>(&'a [u8]);

impl<'a> Cursor<'a> {
    fn at(index: &'a [u8], offset: u64) -> Result<Self, IndexError> {
        let rest = usize::try_from(offset).ok().and_then(|offset| index.get(offset..));
        rest.map(Self).ok_or(Damaged("an offset lies behind its end"))
    }

    fn take(&mut self, length: u64) -> Result<&'a [u8], IndexError> {
        let parts = usize::try_from(length).ok().and_then(|length| self.0.split_at_checked(length));
        let (taken, rest) = parts.ok_or(Damaged("a part is cut short"))?;
        self.0 = rest;
        Ok(taken)
    }

    /// A big-endian number of so many bytes.
    fn number(&mut self, bytes: u64) -> Result<u64, IndexError> {
        Ok(self.take(bytes)?.iter().fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    fn uvarint(&mut self) -> Result<u64, IndexError> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let byte = self.number(1)?;
            number |= (byte & 0x7F) << shift;
            if byte < 0x80 {
                return Ok(number);
            }
        }
        Err(Damaged("a number is too long"))
    }

    fn varint(&mut self) -> Result<i64, IndexError> {
        let zigzag = self.uvarint()?;
        Ok((zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed())
    }

    fn text(&mut self) -> Result<&'a str, IndexError> {
        let length = self.uvarint()?;
        str::from_utf8(self.take(length)?).map_err(|_| Damaged("a label is not UTF-8"))
    }

    /// So many bytes, verified by the checksum behind them.
    fn verified(&mut self, length: u64) -> Result<Self, IndexError> {
        let content = self.take(length)?;
        let is_intact = self.number(4)? == u64::from(crc32c::crc32c(content));
        is_intact.then_some(Self(content)).ok_or(Damaged("a checksum is wrong"))
    }

    /// The content of the section at `offset`, and the number of entries with which it begins.
    fn section(index: &'a [u8], offset: u64) -> Result<(Self, u64), IndexError> {
        let mut cursor = Self::at(index, offset)?;
        let length = cursor.number(4)?;
        let mut content = cursor.verified(length)?;
        let count = content.number(4)?;
        Ok((content, count))
    }
}

/// The symbol table, and the series, whose labels all lie within it.
pub(super) fn index(index: &[u8]) -> Result<(Vec<&str>, Vec<Series>), IndexError> {
    if !index.starts_with(&HEADER) {
        return Err(IndexError::Format);
    }
    let start = index.len().checked_sub(CONTENTS_BYTES).ok_or(Damaged("it is cut short"))?;
    let mut contents = Cursor(&index[start..]).verified(6 * 8)?;
    let symbols_at = contents.number(8)?;
    contents.take(4 * 8)?;
    let postings_table_at = contents.number(8)?;

    let (mut table, count) = Cursor::section(index, symbols_at)?;
    let symbols = (0..count).map(|_| table.text()).collect::<Result<Vec<_>, _>>()?;

    // The first list of postings, that of the empty label, holds all series.
    let (mut table, _) = Cursor::section(index, postings_table_at)?;
    if (table.uvarint()?, table.text()?, table.text()?) != (2, "", "") {
        return Err(Damaged("the list of all series is missing"));
    }
    let (mut ids, count) = Cursor::section(index, table.uvarint()?)?;
    let all = (0..count).map(|_| series(index, ids.number(4)?, symbols.len()));
    let all = all.collect::<Result<_, _>>()?;
    Ok((symbols, all))
}

fn series(index: &[u8], id: u64, symbol_count: usize) -> Result<Series, IndexError> {
    let mut cursor = Cursor::at(index, id * SERIES_ALIGNMENT as u64)?;
    let length = cursor.uvarint()?;
    let mut entry = cursor.verified(length)?;
    let count = entry.uvarint()?;
    let mut symbol = || {
        let position = u32::try_from(entry.uvarint()?).ok();
        position.filter(|it| (*it as usize) < symbol_count).ok_or(Damaged("a label has no symbol"))
    };
    let labels =
        (0..count).map(|_| Ok((symbol()?, symbol()?))).collect::<Result<_, IndexError>>()?;
    Ok(Series { labels, chunks: entry.0.to_vec() })
}

/// Decodes the chunks of a series.
pub(super) fn chunks(encoded: &[u8]) -> Result<Vec<Chunk>, IndexError> {
    let mut cursor = Cursor(encoded);
    let mut chunks: Vec<Chunk> = Vec::new();
    for _ in 0..cursor.uvarint()? {
        let previous = chunks.last();
        let min_time = match previous {
            None => cursor.varint()?,
            Some(previous) => previous.max_time.wrapping_add_unsigned(cursor.uvarint()?),
        };
        let max_time = min_time.wrapping_add_unsigned(cursor.uvarint()?);
        let reference = match previous {
            None => cursor.uvarint()?,
            Some(previous) => previous.reference.wrapping_add_signed(cursor.varint()?),
        };
        chunks.push(Chunk { min_time, max_time, reference });
    }
    Ok(chunks)
}
