//! The row that holds 32 days of one monitor. Pure.
//!
//! Each span is a series of LEB128 numbers, with times in seconds: the gap before it, `length * 4 + kind`, and for the
//! kind [`MIXED`] the observed time and the downtime. Kind 0 is up, and 1 down. A length of 0 means "up to the
//! watermark", so the row of a monitor whose state stays the same is not written again.

use super::{
    DAY_MS,
    spans::{SECOND_MS, Span, join, length},
};
use watchkeep_model::{UnixMs, maintenance::Window};

const PAGE_MS: u64 = 32 * DAY_MS;
/// Room for two spans on each day, so that the sums of days stay exact.
pub(super) const MAX_BYTES: usize = 600;
const MIXED: u64 = 2;

/// Counted from 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Page(pub(super) u16);

impl Page {
    #[must_use]
    pub fn at(time: UnixMs) -> Self {
        Self(u16::try_from(time.0 / PAGE_MS).unwrap_or(u16::MAX))
    }

    /// The pages that `period` touches.
    pub fn all(period: Window) -> impl Iterator<Item = Self> {
        (Self::at(period.start).0..=Self::at(UnixMs(period.end.0.saturating_sub(1))).0).map(Self)
    }

    /// Its time before `watermark`.
    #[must_use]
    pub fn until(self, watermark: UnixMs) -> Window {
        let start = u64::from(self.0) * PAGE_MS;
        Window { start: UnixMs(start), end: UnixMs(watermark.0.clamp(start, start + PAGE_MS)) }
    }

    /// Joins ever longer neighbours until the row fits. `midnight` returns the end of the day of a time.
    pub fn encode(
        self,
        mut spans: Vec<Span>,
        watermark: UnixMs,
        midnight: impl Fn(UnixMs) -> UnixMs,
    ) -> Vec<u8> {
        let mut limit_ms = 120 * SECOND_MS;
        loop {
            let row = write(&spans, self.until(watermark));
            if row.len() <= MAX_BYTES {
                return row;
            }
            // Only after a change of the time zone can it be necessary to join across days.
            join(&mut spans, |a, b| {
                b.window.end.since(a.window.start) <= limit_ms
                    && (limit_ms > 2 * DAY_MS || b.window.end <= midnight(a.window.start))
            });
            limit_ms *= 2;
        }
    }

    pub(super) fn decode(self, mut row: &[u8], watermark: UnixMs) -> Vec<Span> {
        let recorded = self.until(watermark);
        let mut end = recorded.start;
        let next = || {
            let start = UnixMs(end.0 + take(&mut row)? * SECOND_MS);
            let head = take(&mut row)?;
            end = if head < 4 { recorded.end } else { UnixMs(start.0 + head / 4 * SECOND_MS) };
            let mut span = Span::steady(Window { start, end: end.max(start) }, head % 4 == 1);
            if head % 4 == MIXED {
                span.observed_ms = take(&mut row)? * SECOND_MS;
                span.down_ms = take(&mut row)? * SECOND_MS;
            }
            span.within(recorded)
        };
        std::iter::from_fn(next).collect()
    }
}

fn write(spans: &[Span], recorded: Window) -> Vec<u8> {
    let mut row = Vec::new();
    let mut end = recorded.start;
    for span in spans {
        put(&mut row, span.window.start.since(end) / SECOND_MS);
        end = span.window.end;
        let head = length(span.window) / SECOND_MS * 4;
        match span.state().map(u64::from) {
            Some(kind) if end == recorded.end => put(&mut row, kind),
            Some(kind) => put(&mut row, head + kind),
            None => {
                put(&mut row, head + MIXED);
                put(&mut row, span.observed_ms / SECOND_MS);
                put(&mut row, span.down_ms / SECOND_MS);
            }
        }
    }
    row
}

fn put(row: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        row.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    row.push(number.to_le_bytes()[0]);
}

fn take(row: &mut &[u8]) -> Option<u64> {
    let last = row.iter().take(4).position(|byte| *byte < 0x80)?;
    let (bytes, rest) = row.split_at(last + 1);
    *row = rest;
    Some(bytes.iter().rev().fold(0, |number, byte| (number << 7) | u64::from(byte & 0x7f)))
}
