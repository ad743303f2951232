//! Pushes shared rule groups and dashboards to regions: those whose label `regions` names the region or is `all`.
//! The leader always sends the whole list, as a CMDB does. What users in the region have declared or changed is
//! preserved. The region's token needs the role `operator`.

use super::{
    client::RegionClient,
    error::{ErrorKind, RegionError},
    watch::Regions,
};
use bytes::Bytes;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{Kind, Resource, UnixMs, cluster::DeclaredState};
use watchkeep_store::command::{Change, Command, Space};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Selects the regions that get an object.
const LABEL: &str = "regions";
const KINDS: [Kind; 2] = [Kind::RuleGroup, Kind::Dashboard];
const INTERVAL: Duration = Duration::from_secs(5);
/// An unchanged list is resent after this time, in case its objects were deleted in the region.
const RESEND_INTERVAL: Duration = Duration::from_mins(5);
const ROW_PREFIX: &str = "region/";
const DEADLINE: Duration = Duration::from_secs(5);
const ROLE_TOO_LOW: &str = "the role of the token is too low there: for rules and dashboards it needs \
                       `operator`, everywhere";
/// The most names of preserved objects that are stored.
const MAX_PRESERVED: usize = 100;
const MAX_REFUSALS: usize = 5;
/// Region rows read at once.
const MAX_REGIONS: usize = 1_000;

/// The result of sending a region's list. Stored in [`Space::Cluster`] as `region/NAME`; binaries that do not know
/// the row ignore it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncResult {
    /// When the result last changed. Level 4.
    pub since: UnixMs,
    /// Objects on the list. Level 4.
    pub n_objects: usize,
    /// What the region preserves: `rule-group/disks`, `rule-group/disks/spec/rules`. Level 4.
    #[serde(rename = "stays")]
    pub preserved: Vec<String>,
    /// What it refused and why; empty if it accepted everything. Level 4.
    #[serde(rename = "trouble")]
    pub error: String,
}

/// A region's objects, by kind. Built every round but serialised only for sending, because dashboards are large.
struct List(Vec<(Kind, Vec<Arc<Resource>>)>);

impl List {
    fn of(state: &DeclaredState, region: &str) -> Self {
        let is_for = |it: &&Arc<Resource>| {
            let named = it.labels.get(LABEL).map_or("", String::as_str);
            let is_shared = it.spec["project"].as_str().unwrap_or_default().is_empty();
            is_shared && named.split(',').any(|name| ["all", region].contains(&name.trim()))
        };
        let items = |kind| {
            let all = state.resources.get(&kind).into_iter().flat_map(|all| all.values());
            all.filter(is_for).cloned().collect()
        };
        Self(KINDS.map(|kind| (kind, items(kind))).into())
    }

    fn n_objects(&self) -> usize {
        self.0.iter().map(|(_, items)| items.len()).sum()
    }

    /// Changes whenever any object changes.
    fn checksum(&self) -> [u8; 32] {
        let mut checksum = Sha256::new();
        for it in self.0.iter().flat_map(|(_, items)| items) {
            checksum.update(format!("{}@{}\n", it.key(), it.revision.0));
        }
        checksum.finalize().into()
    }
}

/// An object as the region gets it.
fn item(it: &Resource) -> Value {
    let mut labels = it.labels.clone();
    // A region may be a centre itself.
    labels.remove(LABEL);
    labels.insert("origin".to_owned(), "centre".to_owned());
    json!({ "name": it.name, "labels": labels, "spec": it.spec })
}

/// A region whose list must be sent.
struct Due {
    region: String,
    list: List,
    client: Arc<RegionClient>,
}

/// The last attempt to send a list.
pub struct Sent {
    checksum: [u8; 32],
    /// A new client may have a new token, with which the list could be accepted.
    client: Arc<RegionClient>,
    at: Instant,
    /// Consecutive failures that are worth retrying.
    n_failed: u32,
}

/// Delay before resending an unchanged list.
fn resend_delay(n_failed: u32) -> Duration {
    match n_failed {
        0 => RESEND_INTERVAL,
        n => INTERVAL.saturating_mul(2_u32.saturating_pow(n)).min(RESEND_INTERVAL),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SendOutcome {
    /// Accepted, or refused for a reason that a retry does not change.
    Settled,
    /// Worth retrying.
    Failed,
}

#[derive(Deserialize)]
struct SyncResponse {
    stays: Vec<String>,
}

/// On the leader, sends rules and dashboards to the regions.
pub struct RegionSync(pub Arc<Regions>);

#[async_trait]
impl Task for RegionSync {
    type State = BTreeMap<String, Sent>;

    async fn wait(&mut self, _: &mut BTreeMap<String, Sent>) {
        sleep(INTERVAL).await;
    }

    async fn round(&mut self, sent: &mut BTreeMap<String, Sent>) -> RoundResult {
        let regions = &self.0;
        let state = self.0.store.state();
        regions.remove_stale_rows(&state).await;
        let due = regions.due(&state, sent);
        let outcomes = join_all(
            due.iter().map(|it| regions.send_and_record(&it.region, &it.list, &it.client)),
        )
        .await;
        let at = Instant::now();
        for (Due { region, list, client }, outcome) in due.into_iter().zip(outcomes) {
            let n_failed = match outcome {
                SendOutcome::Settled => 0,
                SendOutcome::Failed => sent.get(&region).map_or(0, |it| it.n_failed) + 1,
            };
            sent.insert(region, Sent { checksum: list.checksum(), client, at, n_failed });
        }
        Ok(())
    }
}

impl Regions {
    /// Reachable regions that have not received their current list recently.
    fn due(&self, state: &DeclaredState, sent: &BTreeMap<String, Sent>) -> Vec<Due> {
        let reachable = self.observations().into_iter().filter(|(_, it)| it.lost.is_none());
        let due = reachable.filter_map(|(region, _)| {
            let list = List::of(state, &region);
            let (_, client) = self.client(state, &region).ok()?;
            let is_up_to_date = sent.get(&region).is_some_and(|before| {
                before.checksum == list.checksum()
                    && Arc::ptr_eq(&before.client, &client)
                    && before.at.elapsed() < resend_delay(before.n_failed)
            });
            let has_list = list.n_objects() > 0 || self.sync_result(&region).is_some();
            (has_list && !is_up_to_date).then_some(Due { region, list, client })
        });
        due.collect()
    }

    /// The result of sending a region's list; `None` if it has no list.
    #[must_use]
    pub fn sync_result(&self, region: &str) -> Option<SyncResult> {
        let row = self.store.row(Space::Cluster, &key(region)).ok()??;
        serde_json::from_slice(&row.1).ok()
    }

    /// Removes the rows of regions that are no longer declared.
    async fn remove_stale_rows(&self, state: &DeclaredState) {
        let rows =
            self.store.rows(Space::Cluster, ROW_PREFIX.as_bytes(), MAX_REGIONS).unwrap_or_default();
        let names =
            rows.iter().map_while(|(key, ..)| str::from_utf8(key).ok()?.strip_prefix(ROW_PREFIX));
        for name in names.filter(|name| state.get(Kind::Region, name).is_none()) {
            if let Err(error) = self.record(name, None).await {
                tracing::info!(
                    region = name,
                    error = error.to_string(),
                    "a region's last row is removed later"
                );
            }
        }
    }

    async fn send_and_record(
        &self,
        region: &str,
        list: &List,
        client: &RegionClient,
    ) -> SendOutcome {
        let (preserved, error, outcome) = match self.send(list, client).await {
            Ok((preserved, refusals)) => (preserved, refusals.join("; "), SendOutcome::Settled),
            Err(RegionError { kind: ErrorKind::Role, .. }) => {
                (Vec::new(), ROLE_TOO_LOW.to_owned(), SendOutcome::Settled)
            }
            Err(error) => (Vec::new(), error.to_string(), SendOutcome::Failed),
        };
        let before = self.sync_result(region);
        let now = UnixMs(now_unix_ms());
        let mut after = SyncResult { since: now, n_objects: list.n_objects(), preserved, error };
        if let Some(before) = &before {
            after.since = before.since;
            if *before == after {
                return outcome;
            }
            after.since = now;
        }
        let is_cleared = after.n_objects == 0 && after.error.is_empty();
        if let Err(error) = self.record(region, (!is_cleared).then_some(after)).await {
            tracing::info!(
                region,
                error = error.to_string(),
                "what a region was handed down is noted later"
            );
        }
        outcome
    }

    /// Returns what the region preserves and what it refuses. A list is accepted whole or not at all, so it is resent
    /// without the refused objects. Nothing is pruned then, or their earlier versions would be deleted.
    async fn send(
        &self,
        list: &List,
        client: &RegionClient,
    ) -> Result<(Vec<String>, Vec<String>), RegionError> {
        // A region may have several centres, each with its own list.
        let centre: String = self.store.state().meta.cluster_id.chars().take(12).collect();
        let mut preserved = Vec::new();
        let mut refusals = Vec::new();
        for (kind, all) in &list.0 {
            let path = format!("/api/v1/{}", kind.plural());
            let mut rest: Vec<&Resource> = all.iter().map(AsRef::as_ref).collect();
            let response: SyncResponse = loop {
                let n_sent = rest.len();
                let query =
                    format!("source=centre-{centre}&prune={}&max_removed=100", n_sent == all.len());
                let items: Vec<Value> = rest.iter().map(|it| item(it)).collect();
                let failure = match client.put(&path, &query, &json!({ "items": items })).await {
                    Ok(response) => break response,
                    Err(failure) => failure,
                };
                rest.retain(|it| {
                    let prefix = format!("{}/", it.key());
                    let error = failure
                        .validation_errors
                        .iter()
                        .find(|(path, _)| format!("{path}/").starts_with(&prefix));
                    refusals.extend(
                        error.map(|(path, message)| format!("it refuses {path}: {message}")),
                    );
                    error.is_none()
                });
                if rest.len() == n_sent {
                    return Err(failure);
                }
            };
            preserved.extend(response.stays);
        }
        preserved.truncate(MAX_PRESERVED);
        refusals.truncate(MAX_REFUSALS);
        Ok((preserved, refusals))
    }

    async fn record(&self, region: &str, sync_result: Option<SyncResult>) -> RoundResult {
        let change = match sync_result {
            None => Change::DeleteRow(Space::Cluster, key(region)),
            Some(sync_result) => {
                let row = serde_json::to_vec(&sync_result)?;
                Change::PutRow(Space::Cluster, key(region), row.into())
            }
        };
        let why = format!("rules and dashboards for the region {region}");
        let command = Command::new("system", why, Vec::new(), vec![change])?;
        self.store.write(command, DEADLINE).await?;
        Ok(())
    }
}

fn key(region: &str) -> Bytes {
    Bytes::from(format!("{ROW_PREFIX}{region}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_egress::outgoing::{Lookup, LookupError};
    use watchkeep_model::{fixture, secret::ReadSecretError};
    use watchkeep_store::testing;

    #[tokio::test]
    async fn the_row_of_a_deleted_region_is_removed() {
        let dir = tempfile::tempdir().unwrap();
        let lookup: Lookup = Arc::new(|_| Box::pin(async { Err(LookupError::NoSuchName) }));
        let store = testing::single(dir.path()).await;
        let regions = Regions::new(
            store,
            Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned()))),
            lookup,
        );
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Region, "eu", json!({}));
        for name in ["eu", "gone"] {
            let since = UnixMs(0);
            let preserved = Vec::new();
            let error = String::new();
            let sync_result = SyncResult { since, n_objects: 1, preserved, error };
            regions.record(name, Some(sync_result)).await.unwrap();
        }
        regions.remove_stale_rows(&state).await;
        assert!(regions.sync_result("eu").is_some() && regions.sync_result("gone").is_none());
    }

    #[test]
    fn failed_sends_back_off() {
        let waits = [0, 1, 2, 40].map(|n| resend_delay(n).as_secs());
        assert_eq!(waits, [300, 10, 20, 300]);
    }

    #[test]
    fn shared_objects_go_to_the_regions_in_their_label() {
        let mut state = fixture::empty();
        for (name, project, regions) in [
            ("everywhere", "", "all"),
            ("some", "", "us, eu"),
            ("of-shop", "shop", "all"),
            ("here", "", ""),
        ] {
            let spec = json!({"project": project, "rules": []});
            fixture::put(&mut state, Kind::RuleGroup, name, spec);
            let mut object = state.get(Kind::RuleGroup, name).unwrap().clone();
            object.labels.insert(LABEL.to_owned(), regions.to_owned());
            let groups = state.resources.entry(Kind::RuleGroup).or_default();
            groups.insert(object.name.clone(), Arc::new(object));
        }
        let names = |region| -> Vec<String> {
            let List(kinds) = List::of(&state, region);
            kinds.iter().flat_map(|(_, items)| items).map(|it| it.name.to_string()).collect()
        };
        assert_eq!(names("eu"), ["everywhere", "some"]);
        assert_eq!(names("cn"), ["everywhere"]);
        let List(kinds) = List::of(&state, "cn");
        assert_eq!(item(&kinds[0].1[0])["labels"], json!({"origin": "centre"}));
    }
}
