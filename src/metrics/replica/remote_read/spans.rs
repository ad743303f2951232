//! Divides a time range into spans, each served by a replica that has scraped without a gap during it. Gaps are found as
//! in `gaps`.
//!
//! The partner takes over three scrapes before the last point at which a replica had no gap. Both have that moment,
//! since each point is judged by scrapes that reach further back.

use crate::gaps::{
    at_ms, choose_replicas, interval_ms, not_before_formation, scrape_count_query, scrape_counts,
    seconds,
};
use futures_util::future::join_all;
use watchkeep_base::clock::now;
use watchkeep_model::cluster::DeclaredState;
use watchkeep_observe::prometheus::{Prometheus, QueryRequest, Replica};

/// A long range is divided into this many steps. A gap shorter than one step is hardly visible in its graph.
const PARTS: u64 = 1_000;

/// A time range that one replica serves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Span {
    /// Its index among the replicas.
    pub(super) replica: usize,
    /// First and last millisecond.
    pub(super) times: [u64; 2],
}

/// Contiguous spans that cover `times`. Empty if no replica reports its scrape counts.
pub(super) async fn of(
    prometheus: &dyn Prometheus,
    replicas: &[Replica],
    state: &DeclaredState,
    times: [u64; 2],
) -> Vec<Span> {
    let [begin, end] = times;
    let begin = not_before_formation(state, begin);
    let resolution = Resolution::at([begin, end], interval_ms(state), now().0);
    let query = resolution.scrape_count_query();
    let counts = replicas.iter().map(|replica| scrape_counts(prometheus, *replica, &query));
    resolution.spans(&choose_replicas(&join_all(counts).await, 1), times)
}

/// The points at which scrapes are counted: the first, the last, and the step between them.
struct Resolution {
    points: [u64; 2],
    step_ms: u64,
    interval_ms: u64,
}

impl Resolution {
    fn at([begin, end]: [u64; 2], interval_ms: u64, now: u64) -> Self {
        let last = end.min(now);
        let length = last.saturating_sub(begin);
        let step_ms = length.div_ceil(PARTS).max(interval_ms.saturating_mul(2)).max(1);
        Self { points: [last - length / step_ms * step_ms, last], step_ms, interval_ms }
    }

    /// The window before each point in which scrapes are counted.
    const fn counted_ms(&self) -> u64 {
        self.step_ms + 6 * self.interval_ms
    }

    fn scrape_count_query(&self) -> QueryRequest {
        let [first, last] = self.points;
        scrape_count_query(self.counted_ms(), first, &seconds(last), self.step_ms)
    }

    fn spans(&self, handovers: &[(u64, usize)], [begin, end]: [u64; 2]) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        for (at, replica) in handovers {
            let from = at_ms(*at).saturating_sub(self.step_ms + 3 * self.interval_ms).max(begin);
            let from = if spans.is_empty() { begin } else { from };
            // Drop the spans that would start no earlier than this one.
            spans.retain(|span| span.times[0] < from);
            spans.push(Span { replica: *replica, times: [from, end] });
        }
        spans.dedup_by_key(|span| span.replica);
        for n in 1..spans.len() {
            spans[n - 1].times[1] = spans[n].times[0] - 1;
        }
        spans
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use std::{collections::BTreeMap, time::Duration};

    pub(in crate::remote_read) const INTERVAL: u64 = 15_000;

    /// The spans for two replicas that have scraped at these times.
    pub(in crate::remote_read) fn spans(scraped: [&[u64]; 2], times: [u64; 2]) -> Vec<Span> {
        let resolution = Resolution::at(times, INTERVAL, times[1]);
        let [first, last] = resolution.points;
        let step = usize::try_from(resolution.step_ms).unwrap();
        let counts = scraped.map(|moments| {
            let count = |at: u64| {
                let since = at.saturating_sub(resolution.counted_ms());
                let n = moments.iter().filter(|it| **it > since && **it <= at).count();
                (
                    Duration::from_millis(at).as_secs_f64().to_bits(),
                    f64::from(u32::try_from(n).unwrap()),
                )
            };
            let counts = (first..=last).step_by(step).map(count);
            counts.filter(|(_, n)| *n > 0.0).collect::<BTreeMap<_, _>>()
        });
        resolution.spans(&choose_replicas(&counts, 1), times)
    }

    /// The times of scrapes during an hour and the ten minutes before it, except while the replica was down.
    pub(in crate::remote_read) fn scraping(begin: u64, down: &[[u64; 2]]) -> Vec<u64> {
        let moments = (0..=280).map(|n| begin + n * INTERVAL - 40 * INTERVAL);
        moments.filter(|at| !down.iter().any(|[from, to]| (from..=to).contains(&at))).collect()
    }

    pub(in crate::remote_read) const BEGIN: u64 = 1_800_000_000_000;
    pub(in crate::remote_read) const END: u64 = BEGIN + 240 * INTERVAL;

    #[test]
    fn a_replica_serves_no_span_in_which_it_was_down_and_the_nearest_is_preferred() {
        let minute = |n: u64| BEGIN + n * 60_000;
        let whole = scraping(BEGIN + 7_000, &[]);
        assert_eq!(
            spans([&whole, &whole], [BEGIN, END]),
            [Span { replica: 0, times: [BEGIN, END] }]
        );
        assert_eq!(spans([&[], &whole], [BEGIN, END]), [Span { replica: 1, times: [BEGIN, END] }]);
        assert!(spans([&[], &[]], [BEGIN, END]).is_empty());

        let first = scraping(BEGIN, &[[minute(10), minute(14)]]);
        let second = scraping(BEGIN + 7_000, &[[minute(30), minute(33)]]);
        let spans = spans([&first, &second], [BEGIN, END]);
        let [one, other] = spans[..] else { panic!("{spans:?}") };
        assert_eq!(
            (one.replica, other.replica),
            (1, 0),
            "each has one gap, and the fewest turns are taken"
        );
        assert_eq!((one.times[0], other.times[1]), (BEGIN, END));
        assert_eq!(one.times[1] + 1, other.times[0]);
        assert!((minute(14)..=minute(30)).contains(&other.times[0]), "{spans:?}");
    }

    #[test]
    fn a_long_range_has_a_thousand_steps_and_none_in_the_future() {
        let resolution =
            Resolution::at([BEGIN, BEGIN + 30_000_000_000], INTERVAL, BEGIN + 20_000_000_000);
        assert_eq!(
            (resolution.points, resolution.step_ms),
            ([BEGIN, BEGIN + 20_000_000_000], 20_000_000)
        );
        let resolution = Resolution::at([BEGIN, BEGIN + 100_000], INTERVAL, u64::MAX);
        assert_eq!(
            (resolution.points, resolution.step_ms),
            ([BEGIN + 10_000, BEGIN + 100_000], 30_000)
        );
    }
}
