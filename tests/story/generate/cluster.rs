//! What happens to nodes and agents.

use super::{Feature, Writer};
use crate::{Action, Damage};

const NODES: usize = 3;
const DAMAGES: [Damage; 4] = [Damage::FlippedBit, Damage::CutFile, Damage::EmptyFile, Damage::Wal];

impl Writer<'_> {
    /// One thing at a time. A loss of quorum and a restore take long, so each comes once, at every second turn.
    pub(super) fn restart_nodes(&mut self) {
        let nodes = self.has(Feature::NodeRestarts);
        let cluster = self.has(Feature::ClusterRestarts);
        let mut once = vec![Feature::Restore, Feature::QuorumLoss];
        once.retain(|it| self.has(*it));
        let mut at = self.duration(100..200);
        while at + self.options.period < self.options.length {
            let begin = at;
            let node = self.rng.index(NODES);
            let is_their_turn = self.restarts.len().is_multiple_of(2) || !(nodes || cluster);
            let mut damage = None;
            let (stop, start, down, rest) = match once.pop_if(|_| is_their_turn) {
                Some(Feature::QuorumLoss) => {
                    (Action::LoseQuorum, Action::RegainQuorum, 150..250, 200..300)
                }
                Some(_) => {
                    self.push(at, Action::BackUp);
                    at += self.duration(50..100);
                    (Action::StopCluster, Action::RestoreBackup, 5..30, 400..600)
                }
                None if self.has(Feature::Damage) && self.restarts.len() % 6 == 1 => {
                    (Action::StepClock(node), Action::ReturnClock(node), 40..80, 300..400)
                }
                None if self.has(Feature::Damage) && self.rng.chance(75) => {
                    damage = Some(DAMAGES[self.rng.index(DAMAGES.len())]);
                    (Action::StopNode(node), Action::StartNode(node), 10..30, 200..300)
                }
                None if cluster && (!nodes || self.rng.chance(35)) => {
                    (Action::StopCluster, Action::StartCluster, 5..30, 300..500)
                }
                None if nodes => {
                    (Action::StopNode(node), Action::StartNode(node), 10..100, 100..300)
                }
                None => return,
            };
            let end = at + self.duration(down);
            self.push(at, stop);
            if let Some(damage) = damage {
                self.push(at + 1, Action::Damage(node, damage));
            }
            self.push(end, start);
            self.restarts.push(begin..end);
            at = end + self.duration(rest);
        }
    }

    pub(super) fn flood(&mut self) {
        if self.has(Feature::Damage) {
            let at = self.options.length / 3;
            self.push(at, Action::Flood);
            self.push(at + 2 * self.options.period, Action::EndFlood);
        }
    }

    pub(super) fn restart_agents(&mut self) {
        if !self.has(Feature::AgentRestarts) {
            return;
        }
        for agent in 0..self.options.agents {
            let mut at = self.duration(100..300);
            while at < self.options.length {
                let end = at + self.duration(10..100);
                self.push(at, Action::StopAgent(agent));
                self.push(end, Action::StartAgent(agent));
                at = end + self.duration(300..600);
            }
        }
    }
}
