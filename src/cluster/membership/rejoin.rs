//! Admits a node whose store is damaged under a new id. It has lost its vote, so it comes back as a learner.
//!
//! It needs no token: it calls with the key of its old id, which only a member has. The rows are those of any machine
//! that replaces another at its address.

use super::{command, gate::SilenceOf, rows, status::notes::Notes};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_base::clock::now;
use watchkeep_model::{
    NodeId,
    audit::{Note, Verb},
    cluster::{DeclaredState, Member},
    rpc::{Refusal, Service},
    standing::Standing,
};
use watchkeep_peer::formation::{Current, Record};
use watchkeep_store::{
    Store,
    command::{Change, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

pub const METHOD: &str = "rejoin/admit";
/// Older releases would place programs without [`Member::former_ids`].
const LEVEL: u32 = 8;
/// A node that runs sends its status more often.
const SILENT: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(3);
/// Every admission writes this row, so of two at once one fails.
const TURN: &[u8] = b"membership/rejoin";
/// The code of the fault that a member reports for a damaged one.
pub const DAMAGED: &str = "WK-3200";
/// Its object is this and the name of the damaged node.
pub const FAULT_PREFIX: &str = "store/";

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RejoinRequest {
    /// The caller under its new id.
    pub member: Member,
    /// The highest feature level of its binary.
    pub level: u32,
    pub damage: String,
    pub is_disk_suspect: bool,
}

struct Facts<'a> {
    from: NodeId,
    request: &'a RejoinRequest,
    state: &'a DeclaredState,
    standings: &'a BTreeMap<NodeId, Standing>,
    /// Whether a node with the caller's id sends its status.
    is_running: bool,
}

/// The row of the new id; `None` if it is admitted already.
fn judge(facts: &Facts<'_>) -> Result<Option<Member>, &'static str> {
    let Facts { from, request, state, standings, is_running } = *facts;
    let new = &request.member;
    let old = state.members.get(&from).ok_or("it is no member")?;
    if is_running || old.address != new.address || old.ports.peer != new.ports.peer {
        return Err("it has another address or runs elsewhere, so this may be a copy");
    }
    if matches!(standings.get(&new.id), Some(Standing::Joining { replaces, .. }) if *replaces == Some(from))
    {
        return Ok(None);
    }
    let changes_voters = |it: &Standing| {
        matches!(it, Standing::Joining { replaces: Some(_), .. } | Standing::Leaving { .. })
    };
    if standings.contains_key(&from)
        || standings.contains_key(&new.id)
        || state.members.contains_key(&new.id)
    {
        Err("it is no full member: remove it, and add the machine again")
    } else if request.is_disk_suspect {
        Err(
            "its disk is suspect after three repairs within a week: replace the disk or the machine",
        )
    } else if request.level < state.meta.feature_level {
        Err("its binary is too old for this cluster: install the version that the others run")
    } else if standings.values().any(changes_voters) {
        Err("it waits until another node is replaced or removed")
    } else {
        let former_ids = old
            .former_ids
            .iter()
            .copied()
            .chain([from])
            .filter(|_| state.meta.feature_level >= LEVEL)
            .collect();
        Ok(Some(Member { join_order: old.join_order, former_ids, ..new.clone() }))
    }
}

/// The service of every member. As a task, it clears the faults that the service has raised.
#[derive(Clone)]
pub struct RejoinGate {
    pub store: Store,
    pub silence_of: SilenceOf,
    pub current: watch::Receiver<Arc<Current>>,
    pub notes: Notes,
}

impl RejoinGate {
    fn is_running(&self, node: NodeId) -> bool {
        (self.silence_of)(node).is_some_and(|it| it < SILENT)
    }

    async fn admit(&self, from: NodeId, request: &RejoinRequest) -> anyhow::Result<Record> {
        let no_quorum = "too few other nodes respond: start them, or see `watchkeep recover`";
        self.store.barrier(DEADLINE).await.map_err(|_| anyhow::anyhow!(no_quorum))?;
        let turn = self.store.row(Space::Lease, TURN)?.map(|(revision, _)| revision);
        let conditions = vec![
            Precondition::Row(Space::Lease, TURN.into(), turn),
            rows::standing_unchanged(&self.store, from)?,
        ];
        let state = self.store.state();
        let standings = rows::standings(&self.store)?;
        let facts = Facts {
            from,
            request,
            state: &state,
            standings: &standings,
            is_running: self.is_running(from),
        };
        let admitted = judge(&facts).map_err(anyhow::Error::msg)?;
        if let Some(member) = &admitted {
            let actor = format!("node/{from}");
            let why = "rejoins, since its store is damaged".to_owned();
            let note = Note { why: why.clone(), ..Note::done(now(), &actor, Verb::MemberJoin) };
            let joining =
                Standing::Joining { since: now(), token: actor.clone(), replaces: Some(from) };
            let changes = vec![
                Change::PutRow(Space::Lease, TURN.into(), member.id.to_string().into()),
                rows::put_member(member)?,
                rows::put_standing(member.id, Some(&joining))?,
                (&note.about(format!("node/{} ({})", member.id, member.name))).into(),
            ];
            self.store.write(command(actor, why, conditions, changes)?, DEADLINE).await?;
        }
        let members = state.members.values().cloned().chain(admitted).collect();
        Ok(self.current.borrow().record.for_joiner(members))
    }

    async fn respond(self, from: NodeId, body: Bytes) -> anyhow::Result<Bytes> {
        let request: RejoinRequest = serde_json::from_slice(&body)?;
        let admitted = self.admit(from, &request).await;
        // The damaged node sends no status, so this one reports for it.
        if let Some(old) = self.store.state().members.get(&from).filter(|_| !self.is_running(from))
        {
            let next = admitted.as_ref().map_or_else(ToString::to_string, |_| {
                "it is being repaired from the other nodes".to_owned()
            });
            self.notes.set(
                &fault_object(old),
                Some((DAMAGED, format!("{:.500}; {next}", request.damage))),
            );
        }
        Ok(serde_json::to_vec(&admitted?)?.into())
    }
}

fn fault_object(member: &Member) -> String {
    format!("{FAULT_PREFIX}{}", member.name)
}

impl Service for RejoinGate {
    fn handle(
        &self,
        from: NodeId,
        _: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let response = self.clone().respond(from, body);
        Box::pin(async move { response.await.map_err(|error| Refusal(error.to_string())) })
    }
}

#[async_trait]
impl Task for RejoinGate {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(SILENT).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let state = self.store.state();
        let silent = state.members.values().filter(|it| !self.is_running(it.id));
        self.notes.clear_except(FAULT_PREFIX, &silent.map(fault_object).collect::<Vec<_>>());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{UnixMs, fixture};
    use watchkeep_render::Placement;

    const NEW: NodeId = NodeId(99);

    fn request(state: &DeclaredState, from: NodeId) -> RejoinRequest {
        let member = Member { id: NEW, ..state.members[&from].clone() };
        RejoinRequest { member, level: LEVEL, damage: String::new(), is_disk_suspect: false }
    }

    #[test]
    fn the_new_id_inherits_the_replicas_and_no_other_one_moves() {
        for from in (1..=3).map(NodeId) {
            let mut state = fixture::cluster(3);
            state.meta.feature_level = LEVEL;
            let mut expected = Placement::of(&state);
            expected.prometheus.values_mut().filter(|it| **it == from).for_each(|it| *it = NEW);
            let request = request(&state, from);
            let facts = Facts {
                from,
                request: &request,
                state: &state,
                standings: &BTreeMap::new(),
                is_running: false,
            };
            let member = judge(&facts).unwrap().unwrap();
            state.members.insert(NEW, member);
            assert_eq!(Placement::of(&state), expected);
            state.members.remove(&from);
            assert_eq!(Placement::of(&state), expected);
        }
    }

    #[test]
    fn one_member_at_a_time_rejoins_and_never_a_copy_or_a_removed_one() {
        let mut state = fixture::cluster(3);
        state.meta.feature_level = LEVEL - 1;
        let from = NodeId(1);
        let own = request(&state, from);
        let facts = Facts {
            from,
            request: &own,
            state: &state,
            standings: &BTreeMap::new(),
            is_running: false,
        };
        let replacing = |old| Standing::Joining {
            since: UnixMs(0),
            token: String::new(),
            replaces: Some(NodeId(old)),
        };
        let leaving = Standing::Leaving { since: UnixMs(0), by: String::new() };
        assert_eq!(judge(&facts).unwrap().unwrap().former_ids, []);
        assert_eq!(judge(&Facts { standings: &[(NEW, replacing(1))].into(), ..facts }), Ok(None));
        for (facts, reason) in [
            (Facts { from: NodeId(7), ..facts }, "no member"),
            (Facts { is_running: true, ..facts }, "a copy"),
            (Facts { request: &request(&state, NodeId(2)), ..facts }, "a copy"),
            (Facts { standings: &[(from, leaving)].into(), ..facts }, "no full member"),
            (Facts { standings: &[(NodeId(98), replacing(2))].into(), ..facts }, "it waits"),
            (
                Facts { request: &RejoinRequest { is_disk_suspect: true, ..own.clone() }, ..facts },
                "suspect",
            ),
            (Facts { request: &RejoinRequest { level: 2, ..own.clone() }, ..facts }, "too old"),
        ] {
            assert!(judge(&facts).unwrap_err().contains(reason), "{reason}");
        }
    }
}
