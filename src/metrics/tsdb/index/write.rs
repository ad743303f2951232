//! Writes an index.

use super::{Chunk, HEADER, IndexError, SERIES_ALIGNMENT, Series};
use std::collections::BTreeMap;

#[derive(Default)]
struct Buffer(Vec<u8>);

impl Buffer {
    fn offset(&self) -> u64 {
        self.0.len() as u64
    }

    fn align(&mut self, to: usize) {
        self.0.resize(self.0.len().next_multiple_of(to), 0);
    }

    fn uvarint(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number.to_le_bytes()[0] | 0x80);
            number >>= 7;
        }
        self.0.push(number.to_le_bytes()[0]);
    }

    fn varint(&mut self, number: i64) {
        self.uvarint((number << 1 ^ number >> 63).cast_unsigned());
    }

    fn text(&mut self, text: &str) {
        self.uvarint(text.len() as u64);
        self.0.extend(text.as_bytes());
    }

    fn with_checksum(&mut self, content: &[u8]) {
        self.0.extend(content);
        self.0.extend(crc32c::crc32c(content).to_be_bytes());
    }

    /// Appends a section of `count` entries, and returns its offset.
    fn section(
        &mut self,
        count: usize,
        entries: impl FnOnce(&mut Self),
    ) -> Result<u64, IndexError> {
        let mut content = Self(to_u32(count)?.to_be_bytes().to_vec());
        entries(&mut content);
        let offset = self.offset();
        self.0.extend(to_u32(content.0.len())?.to_be_bytes());
        self.with_checksum(&content.0);
        Ok(offset)
    }

    fn postings(&mut self, ids: &[u32]) -> Result<u64, IndexError> {
        self.align(4);
        self.section(ids.len(), |list| list.0.extend(ids.iter().flat_map(|id| id.to_be_bytes())))
    }
}

fn to_u32(number: usize) -> Result<u32, IndexError> {
    u32::try_from(number).map_err(|_| IndexError::TooLarge)
}

/// The index of `series`. Both they and `symbols` must be sorted.
pub(super) fn index(symbols: &[&str], series: &[Series]) -> Result<Vec<u8>, IndexError> {
    let mut file = Buffer(HEADER.to_vec());
    let symbols_at = file.section(symbols.len(), |table| {
        for symbol in symbols {
            table.text(symbol);
        }
    })?;

    let series_at = file.offset();
    let mut all = Vec::with_capacity(series.len());
    let mut postings = BTreeMap::<(u32, u32), Vec<u32>>::new();
    for Series { labels, chunks } in series {
        file.align(SERIES_ALIGNMENT);
        let id = to_u32(file.0.len() / SERIES_ALIGNMENT)?;
        all.push(id);
        let mut entry = Buffer::default();
        entry.uvarint(labels.len() as u64);
        for (name, value) in labels {
            entry.uvarint(u64::from(*name));
            entry.uvarint(u64::from(*value));
            postings.entry((*name, *value)).or_default().push(id);
        }
        entry.0.extend(chunks);
        file.uvarint(entry.offset());
        file.with_checksum(&entry.0);
    }

    // Thanos takes the start of each list for the end of the one before, so they have the order of their table.
    let postings_at = file.offset();
    let mut lists = vec![("", "", file.postings(&all)?)];
    for ((name, value), ids) in &postings {
        lists.push((symbols[*name as usize], symbols[*value as usize], file.postings(ids)?));
    }
    // No reader uses label indices any more.
    let label_table_at = file.section(0, |_| ())?;
    let postings_table_at = file.section(lists.len(), |table| {
        for (name, value, offset) in &lists {
            table.uvarint(2);
            table.text(name);
            table.text(value);
            table.uvarint(*offset);
        }
    })?;
    let contents =
        [symbols_at, series_at, postings_at, label_table_at, postings_at, postings_table_at];
    file.with_checksum(contents.map(u64::to_be_bytes).as_flattened());
    Ok(file.0)
}

/// Encodes chunks that are sorted and do not overlap.
pub(super) fn chunks(chunks: &[Chunk]) -> Vec<u8> {
    let mut encoded = Buffer::default();
    encoded.uvarint(chunks.len() as u64);
    let mut previous: Option<&Chunk> = None;
    for chunk in chunks {
        match previous {
            None => encoded.varint(chunk.min_time),
            Some(previous) => encoded.uvarint(chunk.min_time.abs_diff(previous.max_time)),
        }
        encoded.uvarint(chunk.max_time.abs_diff(chunk.min_time));
        match previous {
            None => encoded.uvarint(chunk.reference),
            Some(previous) => {
                encoded.varint(chunk.reference.wrapping_sub(previous.reference).cast_signed())
            }
        }
        previous = Some(chunk);
    }
    encoded.0
}
