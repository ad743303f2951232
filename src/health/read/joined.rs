//! What several replicas say of one question, each of its own time, as one answer. Pure.
//!
//! ```text
//! sampled    Snappy's block of ReadResponse { 1: QueryResult { 1: repeated series } }
//! streamed   for each series its length, CRC-32C and ChunkedReadResponse { 1: series }
//!
//! series     { 1: repeated Label { 1: name, 2: value }, then samples or chunks }
//! ```
//! Samples are moved and never read: what a later replica says of a series follows what an earlier one does.

use super::snappy;
use bytes::{Buf as _, Bytes};
use crc32c::crc32c;
use prost::Message;
use std::collections::BTreeMap;

/// All answers of one question together, unpacked.
pub(super) const MOST: usize = 64 << 20;

/// How an answer is written: a Prometheus says which it takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Sampled,
    Streamed,
}

impl Format {
    pub(super) fn of(content_type: &[u8]) -> Option<Self> {
        if content_type.starts_with(b"application/x-protobuf") {
            Some(Self::Sampled)
        } else if content_type.starts_with(b"application/x-streamed-protobuf") {
            Some(Self::Streamed)
        } else {
            None
        }
    }
}

/// In the order in which Prometheus has them, and wants the series.
type Labels = Vec<Label>;

#[derive(Message, PartialEq, Eq, PartialOrd, Ord)]
struct Label {
    #[prost(bytes = "bytes", tag = "1")]
    name: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    value: Bytes,
}

/// Any message above `Label`: each has a list as field 1, whose items stay encoded.
#[derive(Message)]
struct List {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    items: Vec<Bytes>,
}

fn encode_list(items: impl IntoIterator<Item = Vec<u8>>) -> Vec<u8> {
    List { items: items.into_iter().map(Bytes::from).collect() }.encode_to_vec()
}

/// Answers in one format, in the order of time.
pub(super) struct Joined {
    format: Format,
    /// Labels by which the replicas differ.
    apart: Vec<&'static str>,
    n_bytes: usize,
    series: BTreeMap<Labels, Vec<Bytes>>,
}

impl Joined {
    pub(super) fn new(format: Format, apart: Vec<&'static str>) -> Self {
        Self { format, apart, n_bytes: 0, series: BTreeMap::new() }
    }

    /// Takes the next answer; `None` = it cannot be read, or all of them are longer than `most` bytes.
    pub(super) fn take(&mut self, mut answer: Bytes, most: usize) -> Option<()> {
        let left = most - self.n_bytes;
        match self.format {
            Format::Sampled => {
                let message = Bytes::from(snappy::decode(&answer, left)?);
                drop(answer);
                self.n_bytes += message.len();
                for result in List::decode(message).ok()?.items {
                    self.add_all(result)?;
                }
            }
            Format::Streamed => {
                self.n_bytes += Some(answer.len()).filter(|length| *length <= left)?;
                while !answer.is_empty() {
                    let length = prost::decode_length_delimiter(&mut answer).ok()?;
                    let sum = answer.try_get_u32().ok()?;
                    if sum != crc32c(answer.get(..length)?) {
                        return None;
                    }
                    self.add_all(answer.split_to(length))?;
                }
            }
        }
        Some(())
    }

    fn add_all(&mut self, list: Bytes) -> Option<()> {
        for series in List::decode(list).ok()?.items {
            let head = List::decode(series.clone()).ok()?;
            // Prometheus writes the labels first.
            let samples = series.slice_ref(series.strip_prefix(&head.encode_to_vec()[..])?);
            let labels = head.items.into_iter().map(|label| Label::decode(label).ok());
            let mut labels: Labels = labels.collect::<Option<_>>()?;
            labels.retain(|label| !self.apart.iter().any(|name| label.name == name.as_bytes()));
            if !samples.is_empty() {
                self.series.entry(labels).or_default().push(samples);
            }
        }
        Some(())
    }

    /// The response, as one Prometheus would give it.
    pub(super) fn answer(self) -> Vec<u8> {
        let mut written = Vec::with_capacity(self.n_bytes);
        for (labels, samples) in self.series {
            let mut series = encode_list(labels.iter().map(Label::encode_to_vec));
            for part in &samples {
                series.extend_from_slice(part);
            }
            match self.format {
                // Encoded lists that follow each other are one list.
                Format::Sampled => written.extend(encode_list([series])),
                Format::Streamed => put_frame(&mut written, &series),
            }
        }
        match self.format {
            Format::Sampled => snappy::encode(&encode_list([written])),
            Format::Streamed => written,
        }
    }
}

fn put_frame(to: &mut Vec<u8>, series: &[u8]) {
    let message = encode_list([series.to_vec()]);
    prost::encode_length_delimiter(message.len(), to).expect("a vector grows");
    to.extend_from_slice(&crc32c(&message).to_be_bytes());
    to.extend_from_slice(&message);
}

#[cfg(test)]
#[path = "joined_tests.rs"]
mod tests;
