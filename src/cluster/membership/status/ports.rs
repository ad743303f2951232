//! Finds ports that a firewall blocks: a member reports that it listens there, and this node cannot connect.

use super::{board::Board, notes::Notes};
use std::{net::SocketAddr, time::Duration};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::{Member, Ports},
    observed::{Fault, ProcessState},
    shard::{self, Shard},
};
use watchkeep_peer::reach;
use watchkeep_render::ALERTMANAGER;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

/// The code of the fault, which is about another node than the one that reports it.
pub const BLOCKED: &str = "WK-3120";
/// A fault's object is `port/MEMBER:PORT`.
const PREFIX: &str = "port/";
const INTERVAL: Duration = Duration::from_secs(10);
/// Less than the interval, so that a member that has died is tried at most once.
const FRESH_MS: u64 = 8_000;

pub struct PortCheck {
    pub me: NodeId,
    pub board: Board,
    pub store: Store,
    pub notes: Notes,
}

/// The first port of `member` that is blocked according to `faults`.
#[must_use]
pub fn blocked_port(faults: &[Fault], member: &str) -> Option<u16> {
    let prefix = format!("{PREFIX}{member}:");
    faults.iter().find_map(|it| it.object.strip_prefix(&prefix)?.parse().ok())
}

/// Where a component listens for other nodes. Garage reports its own connections.
fn port_of(component: &str, ports: &Ports) -> Option<u16> {
    match component {
        _ if component == ALERTMANAGER.name() => Some(ports.gossip),
        shard::RULE => Some(ports.thanos_rule_grpc),
        _ => Shard::any().find(|it| it.sidecar() == component).map(|it| it.ports(ports).grpc),
    }
}

/// An address, and when its member's process started.
type Listener = (SocketAddr, UnixMs);

/// A port that is closed once may be that of a program that restarts. A member that keeps crashing also reports, and
/// is closed in every round, but it is down.
fn closed_twice(now: &[Listener], before: &[Listener]) -> Vec<String> {
    now.iter().filter(|it| before.contains(it)).map(|it| it.0.port().to_string()).collect()
}

impl PortCheck {
    fn listening(&self) -> Vec<(Member, Vec<Listener>)> {
        let state = self.store.state();
        let reports = self.board.all();
        // These have a fault already.
        let own = reports.iter().filter(|it| it.status.id == self.me);
        let unreached: Vec<NodeId> =
            own.flat_map(|it| &it.status.unreached).map(|it| it.node).collect();
        let fresh = reports.iter().filter(|it| it.age_ms < FRESH_MS).map(|it| &it.status);
        let mut found = Vec::new();
        for status in fresh.filter(|it| it.id != self.me && !unreached.contains(&it.id)) {
            let Some(member) = state.members.get(&status.id) else { continue };
            let ready = status.components.iter().filter(|it| it.state == ProcessState::Ready);
            let of_programs = ready.filter_map(|it| port_of(&it.name, &member.ports));
            let ports = [member.ports.peer, member.ports.scrape].into_iter().chain(of_programs);
            found.push((
                Member::clone(member),
                ports.map(|it| (SocketAddr::new(member.address, it), status.started)).collect(),
            ));
        }
        found
    }
}

#[async_trait]
impl Task for PortCheck {
    /// What was closed in the last round.
    type State = Vec<Listener>;

    async fn wait(&mut self, _: &mut Self::State) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, state: &mut Self::State) -> RoundResult {
        let members = self.listening();
        let all: Vec<SocketAddr> = members.iter().flat_map(|it| &it.1).map(|it| it.0).collect();
        let closed = reach::closed(&all).await;
        let mut objects = Vec::new();
        let before = std::mem::take(state);
        for (member, mut listeners) in members {
            listeners.retain(|it| closed.contains(&it.0));
            let ports = closed_twice(&listeners, &before);
            state.extend(listeners);
            let Some(first) = ports.first() else { continue };
            let name = member.name;
            let ports = ports.join(", ");
            let object = format!("{PREFIX}{name}:{first}");
            let message =
                format!("cannot be reached, although {name} runs: open {ports} in its firewall");
            self.notes.set(&object, Some((BLOCKED, message)));
            objects.push(object);
        }
        self.notes.clear_except(PREFIX, &objects);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_that_keeps_crashing_is_not_blocked() {
        let closed = |started| [(SocketAddr::from(([10, 0, 0, 2], 8422)), UnixMs(started))];
        assert_eq!(closed_twice(&closed(1), &closed(1)), ["8422"]);
        assert!(closed_twice(&closed(2), &closed(1)).is_empty());
    }
}
