//! Shards: with more than one, each scrapes its share of the targets with a pair of Prometheus of
//! its own.
//!
//! The first shard has the same names, ports and folders as in a cluster without shards, so its history continues when
//! others are added. The names are fixed, for at most [`MOST`] shards.

use super::{
    Kind, UnixMs,
    cluster::{DeclaredState, Ports},
};
use serde::{Deserialize, Serialize};

/// The largest number of shards.
pub const MOST: u16 = 8;

/// The component name of each shard's Prometheus.
pub const PROMETHEUS: [&str; 8] = [
    "prometheus",
    "prometheus_1",
    "prometheus_2",
    "prometheus_3",
    "prometheus_4",
    "prometheus_5",
    "prometheus_6",
    "prometheus_7",
];
/// The component names of their Thanos sidecars.
pub const SIDECARS: [&str; 8] = [
    "thanos_sidecar",
    "thanos_sidecar_1",
    "thanos_sidecar_2",
    "thanos_sidecar_3",
    "thanos_sidecar_4",
    "thanos_sidecar_5",
    "thanos_sidecar_6",
    "thanos_sidecar_7",
];

/// Thanos Rule, as a component. It evaluates what no single shard can.
pub const RULE: &str = "thanos_rule";
/// The external label with the number of the shard, or [`OF_RULE`].
pub const LABEL: &str = "watchkeep_shard";
/// The value of [`LABEL`] in the series of Thanos Rule.
pub const OF_RULE: &str = "rules";

/// How many ports each further shard takes of the range that begins at [`Ports::shards`].
const PORTS_EACH: u16 = 3;
/// The length of that range.
pub const PORTS: u16 = PORTS_EACH * (MOST - 1);

/// A shard, by its number from 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Shard(u16);

/// How far the cluster has followed a change of the number of shards. Only the leader writes it.
///
/// ```text
/// settings say another number ──► old and new shards scrape ──► `shards` is the new number
///                                                                      │ fewer than before
///                                 retired shards stop ◄── their data expires ◄──┘
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settled {
    /// The number of shards for which every target is known to be scraped. Level 4.
    pub shards: u16,
    /// How many shards run. Those beyond `shards` scrape nothing, and only serve their old data. Level 4.
    pub running: u16,
    /// When `shards` last changed. Level 4.
    pub since: UnixMs,
}

/// The feature level from which [`Settled`] is written. Below it, only the settings count.
pub const SETTLED_LEVEL: u32 = 4;

/// Over how many shards targets are spread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Spread {
    /// The number in the settings.
    pub wanted: u16,
    /// The previous number, until all targets are also scraped under the new one.
    pub before: Option<u16>,
}

impl Spread {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let wanted = Shard::wanted(state);
        let before = state.meta.settled.map(|it| it.shards.clamp(1, MOST));
        Self { wanted, before: before.filter(|before| *before != wanted) }
    }

    /// How many shards scrape.
    #[must_use]
    pub fn scraping(self) -> u16 {
        self.wanted.max(self.before.unwrap_or(1))
    }
}

/// Where the programs of one shard listen on a node that runs them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardPorts {
    /// Thanos' sidecar for the other nodes: gRPC, mTLS.
    pub grpc: u16,
    /// Thanos' sidecar, loopback.
    pub sidecar: u16,
    /// Prometheus, loopback.
    pub prometheus: u16,
}

impl Shard {
    /// The one that every cluster has.
    pub const FIRST: Self = Self(0);

    /// All possible shards, in order.
    pub fn any() -> impl Iterator<Item = Self> {
        (0..MOST).map(Self)
    }

    /// The shards of a cluster, in order.
    pub fn all(state: &DeclaredState) -> impl Iterator<Item = Self> + use<> {
        (0..Self::count(state)).map(Self)
    }

    /// How many shards a cluster runs: 1 to [`MOST`]. That is more than [are wanted](Self::wanted) while retired shards
    /// still hold data that no other has.
    #[must_use]
    pub fn count(state: &DeclaredState) -> u16 {
        let running = state.meta.settled.map_or(1, |it| it.running.clamp(1, MOST));
        running.max(Spread::of(state).scraping())
    }

    /// The number in the settings: 1 to [`MOST`].
    #[must_use]
    pub fn wanted(state: &DeclaredState) -> u16 {
        let settings = state.get(Kind::Settings, "default");
        let count = settings.and_then(|it| it.spec.get("prometheus")?.get("shards")?.as_u64());
        count.and_then(|count| u16::try_from(count).ok()).unwrap_or(1).clamp(1, MOST)
    }

    /// Whether it scrapes anything. A retired shard does not.
    #[must_use]
    pub fn scrapes(self, state: &DeclaredState) -> bool {
        self.0 < Spread::of(state).scraping()
    }

    /// Its number, from 0.
    #[must_use]
    pub const fn number(self) -> u16 {
        self.0
    }

    /// Its Prometheus, as a component.
    #[must_use]
    pub fn prometheus(self) -> &'static str {
        PROMETHEUS[usize::from(self.0)]
    }

    /// Thanos' sidecar of that Prometheus, as a component.
    #[must_use]
    pub fn sidecar(self) -> &'static str {
        SIDECARS[usize::from(self.0)]
    }

    /// The shard whose Prometheus has this component name; `None` for any other program.
    #[must_use]
    pub fn of_prometheus(component: &str) -> Option<Self> {
        Self::any().find(|shard| shard.prometheus() == component)
    }

    /// The shard's ports on a node with these ports.
    #[must_use]
    pub const fn ports(self, node: &Ports) -> ShardPorts {
        let Some(position) = self.0.checked_sub(1) else {
            return ShardPorts {
                grpc: node.thanos_grpc,
                sidecar: node.thanos_sidecar,
                prometheus: node.prometheus,
            };
        };
        let first = node.shards.saturating_add(position * PORTS_EACH);
        ShardPorts {
            grpc: first,
            sidecar: first.saturating_add(1),
            prometheus: first.saturating_add(2),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn no_two_shards_share_a_name_or_a_port() {
        let ports = Ports::default();
        let mut names = BTreeSet::new();
        let mut taken = BTreeSet::new();
        for shard in Shard::any() {
            assert!(names.insert(shard.prometheus()) && names.insert(shard.sidecar()));
            assert_eq!(Shard::of_prometheus(shard.prometheus()), Some(shard));
            let ShardPorts { grpc, sidecar, prometheus } = shard.ports(&ports);
            for port in [grpc, sidecar, prometheus] {
                assert!(taken.insert(port), "{port}");
                assert!(
                    shard == Shard::FIRST || (ports.shards..ports.shards + PORTS).contains(&port)
                );
            }
        }
        assert_eq!(names.len(), 2 * usize::from(MOST));
        assert_eq!(Shard::of_prometheus("thanos_sidecar"), None);
    }
}
