//! gRPC's framing of messages, and the limits of time and size for reading one source.

use super::messages::{Envelope, Item, Method, Outline};
use crate::{client::QUERY_TIMEOUT, obstacle::RegionObstacle};
use axum::body::Body;
use bytes::{Bytes, BytesMut};
use futures_util::{
    StreamExt as _,
    stream::{self, BoxStream},
};
use prost::Message as _;
use std::{convert::Infallible, time::Duration, vec};
use tokio::time::{Instant, timeout_at};

/// A flag for compression, and the length.
pub(super) const HEADER_BYTES: usize = 5;
/// A message has one series, and is all that a node holds of a source at a time.
const MAX_MESSAGE_BYTES: usize = 32 << 20;
/// Thanos Query holds the whole response.
const MAX_RESPONSE_BYTES: usize = 256 << 20;
/// Labels and chunks of a series. Each takes at least 2 bytes in a message, and up to 64 when decoded.
pub(super) const MAX_PARTS: usize = 1 << 19;
/// Warnings are read back from the end of Query's response, so one source must not crowd out the others.
pub(super) const MAX_WARNINGS: usize = 8;
const MAX_WARNING_CHARS: usize = 300;
const ITEMS_PER_WRITE: usize = 16;

pub(super) type Chunks = BoxStream<'static, Result<Bytes, RegionObstacle>>;
pub(super) type Items = BoxStream<'static, Item>;

pub(super) fn frame(message: &[u8]) -> Vec<u8> {
    let length = u32::try_from(message.len()).unwrap_or(u32::MAX).to_be_bytes();
    [&[0_u8][..], &length[..], message].concat()
}

pub(super) fn body(items: Items) -> Body {
    let framed = items.map(|item| frame(&Envelope { item: Some(item) }.encode_to_vec()));
    let writes = framed.ready_chunks(ITEMS_PER_WRITE);
    Body::from_stream(writes.map(|frames: Vec<Vec<u8>>| Ok::<_, Infallible>(frames.concat())))
}

/// Who sends a response.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sender {
    Thanos(Method),
    Region,
}

impl Sender {
    /// A region gets longer than its own sources, so that it can name the one that hangs.
    const fn max_silence(self) -> Duration {
        Duration::from_secs(if matches!(self, Self::Region) { 15 } else { 10 })
    }
}

/// The items of a response. An error is the last one.
pub(super) fn read(
    chunks: Chunks,
    sender: Sender,
) -> BoxStream<'static, Result<Item, RegionObstacle>> {
    let reader = Reader {
        chunks,
        sender,
        deadline: Instant::now() + QUERY_TIMEOUT,
        buffer: BytesMut::new(),
        n_bytes: 0,
        n_warnings: 0,
        decoded: Vec::new().into_iter(),
        lacks_end: sender == Sender::Region,
    };
    stream::try_unfold(reader, Reader::next_item).boxed()
}

struct Reader {
    chunks: Chunks,
    sender: Sender,
    deadline: Instant,
    buffer: BytesMut,
    n_bytes: usize,
    n_warnings: usize,
    decoded: vec::IntoIter<Item>,
    lacks_end: bool,
}

impl Reader {
    async fn next_item(mut self) -> Result<Option<(Item, Self)>, RegionObstacle> {
        loop {
            match self.decoded.next() {
                Some(Item::End(_)) => self.lacks_end = false,
                Some(Item::Warning(_)) if self.n_warnings == MAX_WARNINGS => continue,
                Some(Item::Warning(text)) => {
                    self.n_warnings += 1;
                    let text = text.chars().take(MAX_WARNING_CHARS).collect();
                    return Ok(Some((Item::Warning(text), self)));
                }
                Some(item) => return Ok(Some((item, self))),
                None => {}
            }
            if !self.decode_message()? && !self.receive().await? {
                let is_cut = self.lacks_end || !self.buffer.is_empty();
                return if is_cut { Err(RegionObstacle::Lost) } else { Ok(None) };
            }
        }
    }

    /// `false` if the buffer holds no whole message.
    fn decode_message(&mut self) -> Result<bool, RegionObstacle> {
        let Some([flag, length @ ..]) = self.buffer.first_chunk::<HEADER_BYTES>().copied() else {
            return Ok(false);
        };
        if flag != 0 {
            return Err(RegionObstacle::Lost);
        }
        let length = usize::try_from(u32::from_be_bytes(length)).unwrap_or(usize::MAX);
        if length > MAX_MESSAGE_BYTES {
            return Err(RegionObstacle::TooLarge);
        }
        if self.buffer.len() < HEADER_BYTES + length {
            return Ok(false);
        }
        let message = self.buffer.split_to(HEADER_BYTES + length).freeze().slice(HEADER_BYTES..);
        let method = match self.sender {
            Sender::Thanos(method) => method,
            Sender::Region if has_too_many_parts(&message) => return Err(RegionObstacle::TooLarge),
            Sender::Region => Method::Series,
        };
        self.decoded = Item::all_in(method, message).map_err(|_| RegionObstacle::Lost)?.into_iter();
        Ok(true)
    }

    /// `false` at the end of the response.
    async fn receive(&mut self) -> Result<bool, RegionObstacle> {
        let limit = self.deadline.min(Instant::now() + self.sender.max_silence());
        let chunk =
            timeout_at(limit, self.chunks.next()).await.map_err(|_| RegionObstacle::Slow)?;
        let Some(chunk) = chunk.transpose()? else { return Ok(false) };
        self.n_bytes += chunk.len();
        if self.n_bytes > MAX_RESPONSE_BYTES {
            return Err(RegionObstacle::TooLarge);
        }
        self.buffer.extend_from_slice(&chunk);
        Ok(true)
    }
}

fn has_too_many_parts(message: &[u8]) -> bool {
    message.len() > 2 * MAX_PARTS && Outline::n_parts(message).is_none_or(|n| n > MAX_PARTS)
}
