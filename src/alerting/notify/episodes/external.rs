//! Episodes that follow webhooks alone: those of alerts from outside, and all on a node without quorum. Webhooks may
//! arrive twice, out of order, and from replicas whose clocks differ. Pure.
//!
//! ```text
//!            firing                    resolved
//! nothing ──────────► open, number 1 ──────────► closed ──firing after its end──► open, number 2
//!    │                 ▲ firing: joins            ▲ late firing, resolved again: stays closed
//!    └─resolved──────► closed (its firing is still on its way)
//! ```

use crate::record::episode::Span;
use watchkeep_model::UnixMs;

/// How long a mistake may last, by our own clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Limits {
    /// Alertmanager retries a webhook for this long. A firing from before an end that comes later opens an episode.
    pub(crate) late_ms: u64,
    /// An open episode that no webhook has reported for this long has lost its end.
    pub(crate) idle_ms: u64,
}

/// The outcome of [`merge`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct MergeResult {
    /// The latest episode afterwards.
    pub(crate) span: Span,
    /// The episode before it, if that was closed for being idle.
    pub(crate) expired: Option<Span>,
}

/// Applies one alert of a webhook to the latest episode of its fingerprint. `ends_at` is `None` while it fires.
pub(crate) fn merge(
    latest: Option<&Span>,
    starts_at: UnixMs,
    ends_at: Option<UnixMs>,
    now: UnixMs,
    limits: Limits,
) -> MergeResult {
    let next = |previous| {
        let span = Span::after(previous, starts_at, now);
        ends_at.map_or(span, |end| span.closed(end, now))
    };
    let Some(latest) = latest else { return MergeResult { span: next(None), expired: None } };
    let is_after_floor = latest.floor.is_none_or(|floor| starts_at > floor);
    let starts_first =
        if is_after_floor { latest.starts_at.min(starts_at) } else { latest.starts_at };
    let joined = Span { starts_at: starts_first, ..*latest };
    let span = match (latest.ends_at, ends_at) {
        (None, None) if now.since(latest.seen_at) > limits.idle_ms => {
            let expired = latest.closed(latest.seen_at, now);
            return MergeResult { span: next(Some(&expired)), expired: Some(expired) };
        }
        (None, None) => seen(joined, now, limits),
        // An end from before this episode began is the other replica's end of the episode before.
        (None, Some(end)) if end < latest.starts_at => *latest,
        (None, Some(end)) => Span { seen_at: now, ..joined.closed(end, now) },
        (Some(end), _) if starts_at > end => next(Some(latest)),
        (Some(_), None) if now.since(latest.closed_at.unwrap_or_default()) > limits.late_ms => {
            next(Some(latest))
        }
        (Some(end), _) => Span { ends_at: ends_at.max(Some(end)), ..joined },
    };
    MergeResult { span, expired: None }
}

/// Records that a webhook has reported an open episode, often enough that it does not count as idle.
pub(crate) fn seen(span: Span, now: UnixMs, limits: Limits) -> Span {
    let is_due = now.since(span.seen_at) > limits.idle_ms / 8;
    Span { seen_at: if is_due { now } else { span.seen_at }, ..span }
}

#[cfg(test)]
mod tests;
