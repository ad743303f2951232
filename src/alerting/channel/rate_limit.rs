//! Rate limits of services. No I/O: the send times come from the attempts, which are stored before they are made,
//! so a limit holds across a restart or a change of leader.
//!
//! Nodes that are cut off from each other cannot know what the others send. So a share of each limit is always
//! reserved for every node, and their total stays within the limit.

use std::collections::VecDeque;
use watchkeep_model::UnixMs;

/// The window that services count in.
pub const WINDOW_MS: u64 = 60_000;

/// The limits of a channel's service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RateLimit {
    /// Messages in any minute. Not 0.
    pub per_minute: usize,
    /// The minimum time between the starts of two messages, in milliseconds; 0 allows concurrent ones.
    pub gap_ms: u64,
    /// Alerts that one message can name.
    pub alerts_at_once: usize,
}

/// The sender's role in a cluster that may be partitioned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Side {
    /// The leader, with a quorum.
    #[default]
    Together,
    /// A node without quorum, sending from its spool.
    Alone,
}

/// Determines the share of each limit that a sender may use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Quota {
    pub side: Side,
    /// Members of the cluster. With fewer than two, limits are not shared.
    pub n_nodes: usize,
}

impl Quota {
    /// This sender's share of `rate_limit`. A limit of only a few messages, such as one per person, cannot be
    /// split: an isolated node uses all of it.
    #[must_use]
    pub fn of(self, rate_limit: RateLimit) -> RateLimit {
        if self.n_nodes < 2 || rate_limit.per_minute < 2 * self.n_nodes {
            return rate_limit;
        }
        let alone = (rate_limit.per_minute / (4 * self.n_nodes)).max(1);
        let per_minute = match self.side {
            Side::Alone => alone,
            Side::Together => rate_limit.per_minute - self.n_nodes * alone,
        };
        RateLimit { per_minute, ..rate_limit }
    }
}

/// The start times of a channel's recent messages.
#[derive(Debug, Clone, Default)]
pub struct SendWindow(VecDeque<UnixMs>);

impl SendWindow {
    /// Records a message. Times may be added in any order.
    pub fn add(&mut self, at: UnixMs) {
        let index = self.0.partition_point(|other| *other <= at);
        self.0.insert(index, at);
    }

    /// Adds what another channel of the same account has sent.
    pub fn extend(&mut self, other: Self) {
        other.0.into_iter().for_each(|at| self.add(at));
    }

    /// How many more may be sent at `now`.
    pub fn left(&mut self, rate_limit: RateLimit, now: UnixMs) -> usize {
        while self.0.front().is_some_and(|first| now.since(*first) >= WINDOW_MS) {
            self.0.pop_front();
        }
        rate_limit.per_minute.saturating_sub(self.0.len())
    }

    /// When the next one may be sent; `None` if it may be sent now.
    pub fn free_at(&mut self, rate_limit: RateLimit, now: UnixMs) -> Option<UnixMs> {
        if self.left(rate_limit, now) > 0 {
            return None;
        }
        let first = self.0.get(self.0.len() - rate_limit.per_minute.max(1))?;
        Some(UnixMs(first.0.saturating_add(WINDOW_MS)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const RATE_LIMIT: RateLimit = RateLimit { per_minute: 18, gap_ms: 0, alerts_at_once: 90 };

    #[test]
    fn a_robot_keeps_most_of_its_limit_and_a_node_on_its_own_has_some_of_it() {
        let of = |side, n_nodes, per_minute| {
            Quota { side, n_nodes }.of(RateLimit { per_minute, ..RATE_LIMIT }).per_minute
        };
        assert_eq!((of(Side::Together, 3, 18), of(Side::Alone, 3, 18)), (15, 1));
        assert_eq!((of(Side::Together, 3, 90), of(Side::Alone, 3, 90)), (69, 7));
        // A single node, and a limit too small to split.
        assert_eq!(
            (of(Side::Together, 1, 18), of(Side::Together, 3, 2), of(Side::Alone, 3, 2)),
            (18, 2, 2)
        );
    }

    proptest! {
        /// The leader knows what earlier leaders sent; an isolated node knows only its own messages. The cluster
        /// splits and heals at any time, so one node may send in both roles within a minute.
        #[test]
        fn no_partition_exceeds_the_limit_in_any_minute(
            n_nodes in 2_usize..=7,
            per_minute in 14_usize..=120,
            attempts in prop::collection::vec((0_u64..4_000, prop::option::of(0_usize..7)), 1..600),
        ) {
            let rate_limit = RateLimit { per_minute, ..RATE_LIMIT };
            let mut leader = SendWindow::default();
            let mut alone = vec![SendWindow::default(); n_nodes];
            let mut now = UnixMs(1);
            let mut all = Vec::new();
            for (wait, sender) in attempts {
                now = UnixMs(now.0 + wait);
                let (sent, side) = match sender {
                    None => (&mut leader, Side::Together),
                    Some(node) => (&mut alone[node % n_nodes], Side::Alone),
                };
                let own = Quota { side, n_nodes }.of(rate_limit);
                prop_assert!(own.per_minute > 0);
                // Send as much as the quota allows.
                while sent.left(own, now) > 0 {
                    sent.add(now);
                    all.push(now);
                }
            }
            for (n, at) in all.iter().enumerate() {
                let within = all[n..].iter().take_while(|later| later.since(*at) < WINDOW_MS).count();
                prop_assert!(within <= per_minute, "{within} of {per_minute}");
            }
        }

        #[test]
        fn no_minute_exceeds_the_limit(waits in prop::collection::vec(0_u64..9_000, 1..200)) {
            let mut sent = SendWindow::default();
            let mut now = UnixMs(1);
            let mut all = Vec::new();
            for wait in waits {
                now = UnixMs(now.0 + wait);
                now = sent.free_at(RATE_LIMIT, now).unwrap_or(now);
                prop_assert!(sent.left(RATE_LIMIT, now) > 0);
                sent.add(now);
                all.push(now);
            }
            for (n, at) in all.iter().enumerate() {
                let within = all[n..].iter().take_while(|later| later.since(*at) < WINDOW_MS).count();
                prop_assert!(within <= RATE_LIMIT.per_minute);
            }
        }
    }
}
