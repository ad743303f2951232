//! The index of a block, in version 2 of the format that Prometheus describes in `tsdb/docs/format/index.md`.

mod read;
#[cfg(test)]
mod tests;
mod write;

use crate::owners::{NewLabel, OldTargets, Owners};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use watchkeep_model::label::normalised_bound;

const HEADER: [u8; 5] = [0xBA, 0xAA, 0xD7, 0x00, 2];
/// The id of a series is its offset divided by this.
const SERIES_ALIGNMENT: usize = 16;

/// Why an index cannot be rewritten.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum IndexError {
    /// It is not an index of version 2.
    #[error("the index is not in the format that Prometheus has written since 2.1")]
    Format,
    /// A checksum or a reference is wrong.
    #[error("the index is damaged: {0}")]
    Damaged(&'static str),
    /// A chunk lies outside of the chunk files.
    #[error("a chunk file is missing or cut short; copy the block again")]
    ChunksMissing,
    /// Two series with samples of the same time would get the same labels.
    #[error("two series of the same time would both be {0}")]
    Collision(String),
    /// The format has no room for it.
    #[error("the index would be too large for Prometheus' format")]
    TooLarge,
}

/// Where a chunk is, and which time it covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Chunk {
    min_time: i64,
    max_time: i64,
    /// The number of the file in the upper half, the offset in the lower one.
    reference: u64,
}

/// A series. Its chunks stay encoded, which takes a quarter of the memory.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Series {
    /// Pairs of positions in the symbol table. That is sorted, so these sort as their texts do.
    labels: Vec<(u32, u32)>,
    chunks: Vec<u8>,
}

/// A rewritten index.
#[derive(Debug)]
pub struct RewrittenIndex {
    /// The file.
    pub bytes: Vec<u8>,
    /// How many series each project has; `""` for those of none.
    pub projects: BTreeMap<String, u64>,
    /// For each new label that displaces a series' own, one example of what that becomes. Both are `name="value"`.
    pub displaced: BTreeMap<String, String>,
}

/// The labels of a series, by name.
pub type SeriesLabels<'a> = BTreeMap<&'a str, &'a str>;

/// Gives each series the labels of its project, and spells `le` and `quantile` as Prometheus 3 does.
///
/// # Errors
/// [`IndexError`].
pub fn rewrite(
    index: &[u8],
    chunk_file_sizes: &[u64],
    owners: &Owners,
) -> Result<RewrittenIndex, IndexError> {
    let (old_symbols, mut series) = read::index(index)?;
    let texts = |one: &Series| -> SeriesLabels<'_> {
        let text = |position: u32| old_symbols[position as usize];
        one.labels.iter().map(|(name, value)| (text(*name), text(*value))).collect()
    };

    let targets = OldTargets::among(series.iter().map(texts));
    let mut displaced = BTreeMap::new();
    // All symbols must be known before the first series can refer to one.
    let mut added = BTreeSet::<String>::new();
    for one in &series {
        check_chunks(one, chunk_file_sizes)?;
        let labels = texts(one);
        added.extend(bounds(&labels).map(|(_, value)| value));
        for NewLabel { name, value, displaced_to } in owners.labels_for(&labels, &targets) {
            for text in [name, value] {
                if !added.contains(text) {
                    added.insert(text.to_owned());
                }
            }
            if let (Some(new_name), Some(own)) = (displaced_to, labels.get(name)) {
                displaced
                    .entry(format!("{name}={value:?}"))
                    .or_insert_with(|| format!("{new_name}={own:?}"));
                added.insert(new_name);
            }
        }
    }
    let mut symbols: Vec<&str> =
        old_symbols.iter().copied().chain(added.iter().map(String::as_str)).collect();
    symbols.sort_unstable();
    symbols.dedup();
    u32::try_from(symbols.len()).map_err(|_| IndexError::TooLarge)?;
    let positions: HashMap<&str, u32> = symbols.iter().copied().zip(0..).collect();

    for one in &mut series {
        let old = texts(one);
        let mut labels: BTreeMap<u32, u32> =
            old.iter().map(|(name, value)| (positions[name], positions[value])).collect();
        labels
            .extend(bounds(&old).map(|(name, value)| (positions[name], positions[value.as_str()])));
        for NewLabel { name, value, displaced_to } in owners.labels_for(&old, &targets) {
            let before = labels.insert(positions[name], positions[value]);
            if let (Some(new_name), Some(before)) = (displaced_to, before) {
                labels.insert(positions[new_name.as_str()], before);
            }
        }
        one.labels = labels.into_iter().collect();
    }
    series.sort_unstable_by(|a, b| a.labels.cmp(&b.labels));
    let series = merge_equal(series, &symbols)?;
    Ok(RewrittenIndex {
        projects: count_projects(&series, &symbols),
        displaced,
        bytes: write::index(&symbols, &series)?,
    })
}

/// The labels whose spelling changes, with their new values.
fn bounds<'a>(labels: &SeriesLabels<'a>) -> impl Iterator<Item = (&'a str, String)> {
    labels.iter().filter_map(|(name, value)| Some((*name, normalised_bound(name, value)?)))
}

fn check_chunks(series: &Series, file_sizes: &[u64]) -> Result<(), IndexError> {
    let is_inside = |chunk: &Chunk| {
        let size =
            usize::try_from(chunk.reference >> 32).ok().and_then(|file| file_sizes.get(file));
        size.is_some_and(|size| chunk.reference & u64::from(u32::MAX) < *size)
    };
    read::chunks(&series.chunks)?
        .iter()
        .all(is_inside)
        .then_some(())
        .ok_or(IndexError::ChunksMissing)
}

/// Series that got a label at some time in the past become one with their earlier part.
fn merge_equal(sorted: Vec<Series>, symbols: &[&str]) -> Result<Vec<Series>, IndexError> {
    let mut merged: Vec<Series> = Vec::with_capacity(sorted.len());
    for series in sorted {
        let Some(same) = merged.last_mut().filter(|last| last.labels == series.labels) else {
            merged.push(series);
            continue;
        };
        let mut chunks = read::chunks(&same.chunks)?;
        chunks.extend(read::chunks(&series.chunks)?);
        chunks.sort_unstable();
        if chunks.windows(2).any(|pair| pair[0].max_time >= pair[1].min_time) {
            let pair = |(name, value): &(u32, u32)| {
                format!("{}={:?}", symbols[*name as usize], symbols[*value as usize])
            };
            let pairs: Vec<String> = series.labels.iter().map(pair).collect();
            return Err(IndexError::Collision(format!("{{{}}}", pairs.join(", "))));
        }
        same.chunks = write::chunks(&chunks);
    }
    Ok(merged)
}

fn count_projects(series: &[Series], symbols: &[&str]) -> BTreeMap<String, u64> {
    let mut counts = BTreeMap::<&str, u64>::new();
    for one in series {
        let project = one.labels.iter().find(|(name, _)| symbols[*name as usize] == "project");
        *counts.entry(project.map_or("", |(_, value)| symbols[*value as usize])).or_default() += 1;
    }
    counts.into_iter().map(|(project, count)| (project.to_owned(), count)).collect()
}
