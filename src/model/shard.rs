//! Shards: with more than one, each scrapes its share of the targets with a pair of Prometheus of
//! its own.
//!
//! The first one runs under the names, ports and folders of a cluster that has no other, so that its
//! history goes on when others come. Only the first ones have names: more than [`MOST`] there are not.

use super::{
    Kind, UnixMs,
    cluster::{DeclaredState, Ports},
};
use serde::{Deserialize, Serialize};

/// As many as have names.
pub const MOST: u16 = 8;

/// What the Prometheus of each shard is called, as a component.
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
/// What Thanos' sidecars of them are called.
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

/// Ports that each shard but the first takes of the row that begins at [`Ports::shards`].
const PORTS_EACH: u16 = 3;
/// Length of that row.
pub const PORTS: u16 = PORTS_EACH * (MOST - 1);

/// One of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Shard(u16);

/// How far a cluster has followed the number of shards in its settings. Written by the leader alone.
///
/// ```text
/// settings say another number ──► old and new shards scrape ──► `shards` is the new number
///                                                                      │ fewer than before
///                                 those given up end ◄── their past is over ◄──┘
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settled {
    /// Over how many the targets are spread so that each is surely scraped. Level 4.
    pub shards: u16,
    /// How many run: those beyond `shards` scrape nothing and still tell what was.
    /// Level 4.
    pub running: u16,
    /// When `shards` became that. Level 4.
    pub since: UnixMs,
}

/// Feature level from which on [`Settled`] is written. Below it the settings alone count.
pub const SETTLED_LEVEL: u32 = 4;

/// Over how many shards targets are spread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Spread {
    /// As the settings say.
    pub wanted: u16,
    /// As it was before, until everything is scraped under the new number as well.
    pub before: Option<u16>,
}

impl Spread {
    /// That of a cluster.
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

    /// All that could be, the first one first.
    pub fn any() -> impl Iterator<Item = Self> {
        (0..MOST).map(Self)
    }

    /// Those of a cluster, the first one first.
    pub fn all(state: &DeclaredState) -> impl Iterator<Item = Self> + use<> {
        (0..Self::count(state)).map(Self)
    }

    /// How many a cluster runs: 1 to [`MOST`]. More than [are wanted](Self::wanted) for as long as
    /// those that were given up know what nobody else does.
    #[must_use]
    pub fn count(state: &DeclaredState) -> u16 {
        let running = state.meta.settled.map_or(1, |it| it.running.clamp(1, MOST));
        running.max(Spread::of(state).scraping())
    }

    /// How many the settings say: 1 to [`MOST`].
    #[must_use]
    pub fn wanted(state: &DeclaredState) -> u16 {
        let settings = state.get(Kind::Settings, "default");
        let count = settings.and_then(|it| it.spec.get("prometheus")?.get("shards")?.as_u64());
        count.and_then(|count| u16::try_from(count).ok()).unwrap_or(1).clamp(1, MOST)
    }

    /// Whether it scrapes anything; one that was given up does not.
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

    /// Whose Prometheus a component is; `None` = it is another program.
    #[must_use]
    pub fn of_prometheus(component: &str) -> Option<Self> {
        Self::any().find(|shard| shard.prometheus() == component)
    }

    /// Where it listens on a node with these ports.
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
        let (mut names, mut taken) = (BTreeSet::new(), BTreeSet::new());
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
