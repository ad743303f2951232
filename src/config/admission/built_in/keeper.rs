//! Delivers the built-in rules: once to a new cluster, and their updates after an upgrade, together with
//! the updates of the packs in use. Runs on every node and writes on the leader. It writes one command,
//! guarded by the state that it read, so the objects and the record of the delivery always agree, even
//! with concurrent attempts or a crash.

use super::{EDITION, GROUP, ORIGIN, shipped};
use crate::pack_alerts;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{collections::BTreeMap, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    Kind, Name, UnixMs,
    audit::{Note, Verb},
    cluster::DeclaredState,
    label::Labels,
    level::FEATURE_LEVEL,
    resource::{Declared, Key},
    spec::{Channel, RuleGroup, channel::FindingDetail},
};
use watchkeep_pack::shipped::{self as shipped_packs, DeliveredPacks, merge_rules};
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Row of [`Space::Cluster`] with what was delivered. Binaries that do not know it leave it alone.
const ROW: &[u8] = b"built_in_rules";
/// Row of [`Space::Cluster`] with the names of the rule groups that were there before failing groups raised an alert.
/// They raise none until they have been evaluated without an error.
pub const UNPROVEN_GROUPS: &str = "unproven_rule_groups";
/// From this edition on, a pack's alerts are added with its first monitor, and failing groups raise an alert.
const AUTOMATIC_ALERTS: u32 = 11;
/// From this edition on, a target also brings the alerts of the pack that its label `job` names.
const PACKS_BY_LABEL: u32 = 21;
/// From this edition on, applications get the alerts of the pack `requests`.
const REQUEST_ALERTS: u32 = 24;
/// From this feature level on, the record has the rules of the packs.
const PACKS_LEVEL: u32 = 8;
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);
/// The actor in the history.
const ACTOR: &str = "system";

/// The record of the last delivery.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Delivered {
    /// Which edition of the rules. Level 2.
    edition: u32,
    /// The spec of the group in that edition. Level 2.
    group: Value,
    /// The rules of each built-in pack in that edition. Level 8.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    packs: Option<BTreeMap<String, Vec<Value>>>,
    /// Channels that were created before this send the paths of findings only if they say so. Level 8.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    paths_since: Option<UnixMs>,
}

impl Delivered {
    fn is_current(&self, state: &DeclaredState) -> bool {
        let lacks_packs = self.packs.is_none() && records_packs(state);
        self.edition > EDITION || (self.edition == EDITION && !lacks_packs)
    }
}

fn records_packs(state: &DeclaredState) -> bool {
    state.meta.feature_level >= PACKS_LEVEL
}

/// The small fields of [`Delivered`].
#[derive(Deserialize)]
struct Head {
    edition: u32,
    paths_since: Option<UnixMs>,
}

impl Head {
    fn of(store: &Store) -> Option<Self> {
        serde_json::from_slice(&store.row(Space::Cluster, ROW).ok()??.1).ok()
    }
}

/// Whether the cluster has the built-in rules of this release.
#[must_use]
pub fn is_delivered(store: &Store) -> bool {
    Head::of(store).is_some_and(|it| it.edition >= EDITION)
}

/// How much of a machine's findings a channel sends. Whoever set it up before there were any did not expect paths in it.
#[must_use]
pub fn finding_detail(store: &Store, state: &DeclaredState, channel: &str) -> FindingDetail {
    let Some(channel) = state.get(Kind::Channel, channel) else { return FindingDetail::Names };
    channel.spec::<Channel>().and_then(|it| it.common().findings).unwrap_or_else(|| match Head::of(
        store,
    )
    .and_then(|it| it.paths_since)
    {
        Some(since) if channel.created >= since => FindingDetail::Paths,
        _ => FindingDetail::Names,
    })
}

/// The task that delivers the rules.
pub struct Keeper {
    store: Store,
}

impl Keeper {
    #[must_use]
    pub const fn new(store: Store) -> Self {
        Self { store }
    }

    /// Returns whether the cluster has the rules of this release.
    pub async fn deliver(&self) -> anyhow::Result<bool> {
        // Read before the state: what changes in between fails a precondition.
        let row = self.store.row(Space::Cluster, ROW)?;
        let delivered: Option<Delivered> =
            row.as_ref().map(|(_, row)| serde_json::from_slice(row)).transpose()?;
        if delivered.as_ref().is_some_and(|it| it.is_current(&self.store.state())) {
            return Ok(true);
        }
        // The cluster is not formed yet.
        if self.store.state().members.is_empty() {
            return Ok(false);
        }
        // A new leader may not have applied all monitors and groups yet.
        self.store.barrier(DEADLINE).await?;
        let state = self.store.state();
        let mut command = command(&state, delivered.as_ref())?;
        let revision = row.map(|(revision, _)| revision);
        command.preconditions.push(Precondition::Row(Space::Cluster, ROW.into(), revision));
        self.store.write(command, DEADLINE).await?;
        Ok(true)
    }
}

#[async_trait]
impl Task for Keeper {
    type State = bool;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, is_done: &mut bool) {
        if *is_done {
            std::future::pending::<()>().await;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    async fn round(&mut self, is_done: &mut bool) -> RoundResult {
        // After an upgrade the level rises later, and the record is completed then.
        let is_final = records_packs(&self.store.state());
        *is_done = self.deliver().await? && is_final;
        Ok(())
    }
}

/// The command that updates a cluster from the last delivery to this release's rules.
fn command(state: &DeclaredState, before: Option<&Delivered>) -> anyhow::Result<Command> {
    let name: Name = GROUP.parse()?;
    let stored = state.get(Kind::RuleGroup, GROUP);
    let mut preconditions = vec![unchanged(state, Kind::RuleGroup, &name)];
    let mut changes = Vec::new();
    for Declared { kind, name, labels, spec } in pack_updates(state, before)? {
        preconditions.push(unchanged(state, kind, &name));
        changes.push(Change::Put { kind, name, labels, spec });
    }
    let put = match (before, stored) {
        (None, None) => Some((shipped().clone(), labels())),
        (Some(before), Some(stored)) => {
            let current: &RuleGroup = stored.try_spec()?;
            let group = merged(&before.group, current)?;
            (group != *current).then(|| (group, stored.labels.clone()))
        }
        // A user's own group of that name, or an admin removed ours.
        (None, Some(_)) | (Some(_), None) => None,
    };
    let at = UnixMs(now_unix_ms());
    let why = format!("rules that come with Watchkeep {}", env!("CARGO_PKG_VERSION"));
    if let Some((group, labels)) = put {
        let spec = serde_json::to_value(group)?;
        changes.push(Change::Put { kind: Kind::RuleGroup, name, labels, spec });
    }
    if !changes.is_empty() {
        let note = Note { why: why.clone(), ..Note::done(at, ACTOR, Verb::Change) };
        changes.push((&note).into());
    }
    // The first release has no record of a delivery. Unlike a new cluster, it has an older level.
    let is_upgraded = (1..FEATURE_LEVEL).contains(&state.meta.feature_level);
    if before.map_or(is_upgraded, |before| before.edition < AUTOMATIC_ALERTS) {
        changes.extend(pack_alerts::offer_for_existing(state));
        let groups: Vec<&Name> = state.of(Kind::RuleGroup).map(|group| &group.name).collect();
        let groups = serde_json::to_vec(&groups)?;
        changes.push(Change::PutRow(Space::Cluster, UNPROVEN_GROUPS.into(), groups.into()));
    }
    if before.is_some_and(|before| before.edition < PACKS_BY_LABEL) {
        changes.extend(pack_alerts::offer_for_relabelled(state));
    }
    if before.is_some_and(|before| (AUTOMATIC_ALERTS..REQUEST_ALERTS).contains(&before.edition)) {
        changes.extend(pack_alerts::offer_requests(state));
    }
    let paths_since = match before {
        None if !is_upgraded => Some(UnixMs(0)),
        _ => before.and_then(|it| it.paths_since).or(records_packs(state).then_some(at)),
    };
    let delivered = Delivered {
        paths_since,
        edition: EDITION,
        group: serde_json::to_value(shipped())?,
        packs: records_packs(state).then(shipped_packs::rules),
    };
    let row = serde_json::to_vec(&delivered)?;
    changes.push(Change::PutRow(Space::Cluster, Bytes::from_static(ROW), row.into()));
    let mut request = [0u8; 16];
    getrandom::fill(&mut request)?;
    Ok(Command {
        request: u128::from_ne_bytes(request),
        actor: ACTOR.into(),
        why,
        at,
        preconditions,
        changes,
    })
}

/// The `current` group with the changes since the `delivered` one.
fn merged(delivered: &Value, current: &RuleGroup) -> serde_json::Result<RuleGroup> {
    // All pass through the type, so a default that is spelled out is no change.
    let rules = |group: &RuleGroup| -> serde_json::Result<Vec<Value>> {
        group.rules.iter().map(serde_json::to_value).collect()
    };
    let delivered: RuleGroup = serde_json::from_value(delivered.clone())?;
    let rules = merge_rules(&rules(&delivered)?, &rules(current)?, &rules(shipped())?);
    Ok(RuleGroup { rules: serde_json::from_value(rules.into())?, ..current.clone() })
}

/// The objects of packs that have changed since the edition that was delivered.
fn pack_updates(
    state: &DeclaredState,
    before: Option<&Delivered>,
) -> anyhow::Result<Vec<Declared>> {
    let edition = before.map_or(0, |before| before.edition);
    // Only the record is incomplete. A second merge would repeat an update that a user has undone.
    if edition == EDITION {
        return Ok(Vec::new());
    }
    let recorded = before.and_then(|before| before.packs.clone());
    Ok(DeliveredPacks::new(edition, recorded)?.updates(state)?)
}

/// A precondition that an object is still as in `state`.
fn unchanged(state: &DeclaredState, kind: Kind, name: &Name) -> Precondition {
    let key = Key { kind, name: name.clone() };
    match state.get(kind, name.as_str()) {
        None => Precondition::Absent(key),
        Some(stored) => Precondition::Revision(key, stored.revision),
    }
}

fn labels() -> Labels {
    Labels::from([(ORIGIN.0.to_owned(), ORIGIN.1.to_owned())])
}
