//! Merges the `remote_read` responses of several replicas, each for its own time span, into one. Pure.
//!
//! ```text
//! sampled    Snappy's block of ReadResponse { 1: QueryResult { 1: repeated series } }
//! streamed   for each series its length, CRC-32C and ChunkedReadResponse { 1: series }
//!
//! series     { 1: repeated Label { 1: name, 2: value }, then samples or chunks }
//! ```
//! Samples are copied without being decoded: those of a later response are appended to those of an earlier one.

use super::snappy;
use bytes::{Buf as _, Bytes};
use crc32c::crc32c;
use prost::Message;
use std::collections::BTreeMap;

/// The limit for all responses to one request together, decompressed.
pub(super) const MAX_BYTES: usize = 64 << 20;

/// The encoding of a response. The request says which ones it accepts.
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

/// Sorted as Prometheus has them. Series must be returned in the order of their labels.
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

/// Collects responses of one format, in chronological order.
pub(super) struct Joined {
    format: Format,
    /// Labels by which the replicas differ.
    replica_labels: Vec<&'static str>,
    n_bytes: usize,
    series: BTreeMap<Labels, Vec<Bytes>>,
}

impl Joined {
    pub(super) fn new(format: Format, replica_labels: Vec<&'static str>) -> Self {
        Self { format, replica_labels, n_bytes: 0, series: BTreeMap::new() }
    }

    /// Adds the next response. `None` if it is invalid, or if all responses together exceed `limit` bytes.
    pub(super) fn add(&mut self, mut response: Bytes, limit: usize) -> Option<()> {
        let left = limit - self.n_bytes;
        match self.format {
            Format::Sampled => {
                let message = Bytes::from(snappy::decode(&response, left)?);
                drop(response);
                self.n_bytes += message.len();
                for result in List::decode(message).ok()?.items {
                    self.add_all(result)?;
                }
            }
            Format::Streamed => {
                self.n_bytes += Some(response.len()).filter(|length| *length <= left)?;
                while !response.is_empty() {
                    let length = prost::decode_length_delimiter(&mut response).ok()?;
                    let checksum = response.try_get_u32().ok()?;
                    if checksum != crc32c(response.get(..length)?) {
                        return None;
                    }
                    self.add_all(response.split_to(length))?;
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
            labels.retain(|label| {
                !self.replica_labels.iter().any(|name| label.name == name.as_bytes())
            });
            if !samples.is_empty() {
                self.series.entry(labels).or_default().push(samples);
            }
        }
        Some(())
    }

    /// The response, as one Prometheus would give it.
    pub(super) fn encode(self) -> Vec<u8> {
        let mut encoded = Vec::with_capacity(self.n_bytes);
        for (labels, samples) in self.series {
            let mut series = encode_list(labels.iter().map(Label::encode_to_vec));
            for part in &samples {
                series.extend_from_slice(part);
            }
            match self.format {
                // Encoded lists that follow each other are one list.
                Format::Sampled => encoded.extend(encode_list([series])),
                Format::Streamed => put_frame(&mut encoded, &series),
            }
        }
        match self.format {
            Format::Sampled => snappy::encode(&encode_list([encoded])),
            Format::Streamed => encoded,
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
