//! How fast a service may be sent messages. Pure; what was sent is known from the attempts that
//! are written down before they are made, so a limit holds over a restart and a new leader.
//!
//! Nodes that are cut off from each other cannot know what the others send. So a part of each limit is
//! left to every node for such times, always: what all of them send together is within the limit.

use std::collections::VecDeque;
use watchkeep_model::UnixMs;

/// The window that services count in.
pub const WINDOW_MS: u64 = 60_000;

/// What a channel's service takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RateLimit {
    /// Messages in any minute. Not 0.
    pub per_minute: usize,
    /// Between the beginnings of two of them, in milliseconds; 0 = they may go together.
    pub gap_ms: u64,
    /// Alerts that one message can name.
    pub alerts_at_once: usize,
}

/// On which side of a cluster that may have come apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Side {
    /// It leads, with a quorum.
    #[default]
    Together,
    /// On its own, from its spool.
    Alone,
}

/// Who sends: the part of each limit that they may use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Quota {
    /// With or without the others.
    pub side: Side,
    /// Members of the cluster. Up to one there is nobody to share with.
    pub n_nodes: usize,
}

impl Quota {
    /// What of `pace` is theirs. A limit of a few messages, as for one person, cannot be shared: whoever is
    /// cut off uses all of it.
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

/// When the latest messages of a channel began to be sent.
#[derive(Debug, Clone, Default)]
pub struct SendWindow(VecDeque<UnixMs>);

impl SendWindow {
    /// One more; in any order.
    pub fn add(&mut self, at: UnixMs) {
        let place = self.0.partition_point(|other| *other <= at);
        self.0.insert(place, at);
    }

    /// Adds what another channel of the same account has sent.
    pub fn extend(&mut self, other: Self) {
        other.0.into_iter().for_each(|at| self.add(at));
    }

    /// How many more may go at `now`.
    pub fn left(&mut self, rate_limit: RateLimit, now: UnixMs) -> usize {
        while self.0.front().is_some_and(|first| now.since(*first) >= WINDOW_MS) {
            self.0.pop_front();
        }
        rate_limit.per_minute.saturating_sub(self.0.len())
    }

    /// When the next one may go, if none may at `now`.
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
        // Nobody to share with, and nothing to share.
        assert_eq!(
            (of(Side::Together, 1, 18), of(Side::Together, 3, 2), of(Side::Alone, 3, 2)),
            (18, 2, 2)
        );
    }

    proptest! {
        /// Whoever leads is led by what was sent before; each node on its own knows its own messages alone. The
        /// cluster comes apart and together again at any time, as a node may send for both sides in one minute.
        #[test]
        fn however_a_cluster_comes_apart_no_minute_sees_more_than_are_allowed(
            n_nodes in 2_usize..=7,
            per_minute in 14_usize..=120,
            wishes in prop::collection::vec((0_u64..4_000, prop::option::of(0_usize..7)), 1..600),
        ) {
            let rate_limit = RateLimit { per_minute, ..RATE_LIMIT };
            let (mut led, mut alone) = (SendWindow::default(), vec![SendWindow::default(); n_nodes]);
            let (mut now, mut all) = (UnixMs(1), Vec::new());
            for (wait, who) in wishes {
                now = UnixMs(now.0 + wait);
                let (sent, side) = match who {
                    None => (&mut led, Side::Together),
                    Some(node) => (&mut alone[node % n_nodes], Side::Alone),
                };
                let own = Quota { side, n_nodes }.of(rate_limit);
                prop_assert!(own.per_minute > 0);
                // As much as they may at once.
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
        fn no_minute_sees_more_than_are_allowed(waits in prop::collection::vec(0_u64..9_000, 1..200)) {
            let (mut sent, mut now, mut all) = (SendWindow::default(), UnixMs(1), Vec::new());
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
