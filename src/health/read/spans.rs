//! Which of a pair tells of which part of a time: whoever has scraped without a gap there, as `replica::unbroken`
//! finds for the graphs of a single shard.
//!
//! A replica is heard until three scrapes before the last point at which it had missed none, and its partner
//! from then on: both have that moment, since each point is judged by what lies further back than that.

use crate::replica::unbroken::{
    at_ms, interval_ms, not_before_formation, scraped, scrapes, seconds, turns,
};
use futures_util::future::join_all;
use watchkeep_base::clock::now;
use watchkeep_model::cluster::DeclaredState;
use watchkeep_observe::prometheus::{Prometheus, QueryRequest, Replica};

/// A long time is looked at in so many parts: a gap that is shorter than one hardly shows there.
const PARTS: u64 = 1_000;

/// What one replica tells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Span {
    /// Its place among the replicas.
    pub(super) who: usize,
    /// First and last millisecond.
    pub(super) times: [u64; 2],
}

/// A time in parts, one after the other with nothing in between; none where nobody says how often it has scraped.
pub(super) async fn of(
    prometheus: &dyn Prometheus,
    replicas: &[Replica],
    state: &DeclaredState,
    times: [u64; 2],
) -> Vec<Span> {
    let [begin, end] = times;
    let begin = not_before_formation(state, begin);
    let look = Resolution::at([begin, end], interval_ms(state), now().0);
    let question = look.question();
    let scraped = replicas.iter().map(|replica| scraped(prometheus, *replica, &question));
    look.spans(&turns(&join_all(scraped).await, 1), times)
}

/// How a time is looked at: from the first point to the last one.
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

    /// How far back of a point scrapes are counted.
    const fn counted_ms(&self) -> u64 {
        self.step_ms + 6 * self.interval_ms
    }

    fn question(&self) -> QueryRequest {
        let [first, last] = self.points;
        scrapes(self.counted_ms(), first, &seconds(last), self.step_ms)
    }

    fn spans(&self, turns: &[(u64, usize)], [begin, end]: [u64; 2]) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        for (at, who) in turns {
            let from = at_ms(*at).saturating_sub(self.step_ms + 3 * self.interval_ms).max(begin);
            let from = if spans.is_empty() { begin } else { from };
            // Nothing is left for whoever would begin no earlier than the next one.
            spans.retain(|span| span.times[0] < from);
            spans.push(Span { who: *who, times: [from, end] });
        }
        spans.dedup_by_key(|span| span.who);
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

    pub(in crate::read) const INTERVAL: u64 = 15_000;

    /// Whose turn it is by what two replicas have scraped, at these moments.
    pub(in crate::read) fn spans(scraped: [&[u64]; 2], times: [u64; 2]) -> Vec<Span> {
        let look = Resolution::at(times, INTERVAL, times[1]);
        let [first, last] = look.points;
        let step = usize::try_from(look.step_ms).unwrap();
        let counts = scraped.map(|moments| {
            let count = |at: u64| {
                let since = at.saturating_sub(look.counted_ms());
                let n = moments.iter().filter(|it| **it > since && **it <= at).count();
                (
                    Duration::from_millis(at).as_secs_f64().to_bits(),
                    f64::from(u32::try_from(n).unwrap()),
                )
            };
            let counts = (first..=last).step_by(step).map(count);
            counts.filter(|(_, n)| *n > 0.0).collect::<BTreeMap<_, _>>()
        });
        look.spans(&turns(&counts, 1), times)
    }

    /// Moments of an hour and some minutes before it, but for the times at which the replica was down.
    pub(in crate::read) fn scraping(begin: u64, down: &[[u64; 2]]) -> Vec<u64> {
        let moments = (0..=280).map(|n| begin + n * INTERVAL - 40 * INTERVAL);
        moments.filter(|at| !down.iter().any(|[from, to]| (from..=to).contains(&at))).collect()
    }

    pub(in crate::read) const BEGIN: u64 = 1_800_000_000_000;
    pub(in crate::read) const END: u64 = BEGIN + 240 * INTERVAL;

    #[test]
    fn who_was_down_is_not_heard_of_that_time_and_the_nearest_is_heard_else() {
        let minute = |n: u64| BEGIN + n * 60_000;
        let whole = scraping(BEGIN + 7_000, &[]);
        assert_eq!(spans([&whole, &whole], [BEGIN, END]), [Span { who: 0, times: [BEGIN, END] }]);
        assert_eq!(spans([&[], &whole], [BEGIN, END]), [Span { who: 1, times: [BEGIN, END] }]);
        assert!(spans([&[], &[]], [BEGIN, END]).is_empty());

        let first = scraping(BEGIN, &[[minute(10), minute(14)]]);
        let second = scraping(BEGIN + 7_000, &[[minute(30), minute(33)]]);
        let spans = spans([&first, &second], [BEGIN, END]);
        let [one, other] = spans[..] else { panic!("{spans:?}") };
        assert_eq!(
            (one.who, other.who),
            (1, 0),
            "each has one gap, and the fewest turns are taken"
        );
        assert_eq!((one.times[0], other.times[1]), (BEGIN, END));
        assert_eq!(one.times[1] + 1, other.times[0]);
        assert!((minute(14)..=minute(30)).contains(&other.times[0]), "{spans:?}");
    }

    #[test]
    fn a_long_time_is_looked_at_in_a_thousand_parts_and_none_lies_ahead() {
        let look =
            Resolution::at([BEGIN, BEGIN + 30_000_000_000], INTERVAL, BEGIN + 20_000_000_000);
        assert_eq!((look.points, look.step_ms), ([BEGIN, BEGIN + 20_000_000_000], 20_000_000));
        let look = Resolution::at([BEGIN, BEGIN + 100_000], INTERVAL, u64::MAX);
        assert_eq!((look.points, look.step_ms), ([BEGIN + 10_000, BEGIN + 100_000], 30_000));
    }
}
