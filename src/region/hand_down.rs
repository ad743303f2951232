//! Shared rule groups and dashboards that regions get from here: those with the label `regions`, which
//! names them or says `all`. The leader sends the whole list anew, as a CMDB does; what people in the region
//! have declared or changed is theirs. Their token needs the role `operator` for it.

use super::{
    line::Line,
    trouble::{Meaning, Trouble},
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
use watchkeep_task::{RoundResult, Task};

/// Says to which regions an object is handed down.
const LABEL: &str = "regions";
const KINDS: [Kind; 2] = [Kind::RuleGroup, Kind::Dashboard];
/// Between two looks for changes.
const LOOK: Duration = Duration::from_secs(5);
/// The same list is sent again after so long: somebody may have removed what was in it.
const AGAIN: Duration = Duration::from_mins(5);
/// Rows of regions begin so.
const ROW: &str = "region/";
const DEADLINE: Duration = Duration::from_secs(5);
const TOO_LOW: &str = "the role of the token is too low there: for rules and dashboards it needs \
                       `operator`, everywhere";
/// Names of what a region keeps that are remembered.
const KEPT: usize = 100;
const KEPT_REFUSALS: usize = 5;
/// Rows of regions that are looked at.
const REGIONS: usize = 1_000;

/// What became of a region's list. A row of [`Space::Cluster`], `region/NAME`, which binaries that do not
/// know it leave alone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Handed {
    /// Since when it is so. Level 4.
    pub since: UnixMs,
    /// Objects on the list. Level 4.
    pub n_objects: usize,
    /// What the region keeps as it is: `rule-group/disks`, `rule-group/disks/spec/rules`. Level 4.
    pub stays: Vec<String>,
    /// What it did not take, and why; empty = it took all. Level 4.
    pub trouble: String,
}

/// What a region is to have, by kind. Looked at all the time, and only written out to be sent: dashboards are large.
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

    /// Another one once anything of it was changed.
    fn sum(&self) -> [u8; 32] {
        let mut sum = Sha256::new();
        for it in self.0.iter().flat_map(|(_, items)| items) {
            sum.update(format!("{}@{}\n", it.key(), it.revision.0));
        }
        sum.finalize().into()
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

/// A region that is to get its list.
struct Due {
    region: String,
    list: List,
    line: Arc<Line>,
}

/// A list that was sent, whatever became of it.
pub struct Sent {
    sum: [u8; 32],
    /// With another token it may be taken.
    line: Arc<Line>,
    at: Instant,
    /// So many times in turn the region could not take it; another try may go well.
    n_failed: u32,
}

/// When the same list is sent again that has failed so many times in turn.
fn again(n_failed: u32) -> Duration {
    match n_failed {
        0 => AGAIN,
        n => LOOK.saturating_mul(2_u32.saturating_pow(n)).min(AGAIN),
    }
}

/// What came of sending a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SendOutcome {
    /// It was taken, or will not be before somebody changes something.
    Settled,
    /// The region could not take it now.
    Failed,
}

#[derive(Deserialize)]
struct Taken {
    stays: Vec<String>,
}

/// On the leader, sends rules and dashboards to the regions.
pub struct RegionSync(pub Arc<Regions>);

impl Task for RegionSync {
    type State = BTreeMap<String, Sent>;

    async fn wait(&mut self, _: &mut BTreeMap<String, Sent>) {
        sleep(LOOK).await;
    }

    async fn round(&mut self, sent: &mut BTreeMap<String, Sent>) -> RoundResult {
        let (regions, state) = (&self.0, self.0.store.state());
        regions.forget(&state).await;
        let due = regions.due(&state, sent);
        let outcomes =
            join_all(due.iter().map(|it| regions.hand(&it.region, &it.list, &it.line))).await;
        let at = Instant::now();
        for (Due { region, list, line }, outcome) in due.into_iter().zip(outcomes) {
            let n_failed = match outcome {
                SendOutcome::Settled => 0,
                SendOutcome::Failed => sent.get(&region).map_or(0, |it| it.n_failed) + 1,
            };
            sent.insert(region, Sent { sum: list.sum(), line, at, n_failed });
        }
        Ok(())
    }
}

impl Regions {
    /// Regions that answer and have not got their list, or not lately.
    fn due(&self, state: &DeclaredState, sent: &BTreeMap<String, Sent>) -> Vec<Due> {
        let seen = self.seen().into_iter().filter(|(_, seen)| seen.lost.is_none());
        let due = seen.filter_map(|(region, _)| {
            let list = List::of(state, &region);
            let (_, line) = self.line(state, &region).ok()?;
            let is_known = sent.get(&region).is_some_and(|before| {
                before.sum == list.sum()
                    && Arc::ptr_eq(&before.line, &line)
                    && before.at.elapsed() < again(before.n_failed)
            });
            let is_one = list.n_objects() > 0 || self.handed(&region).is_some();
            (is_one && !is_known).then_some(Due { region, list, line })
        });
        due.collect()
    }

    /// What became of a region's list; `None` = it has none.
    #[must_use]
    pub fn handed(&self, region: &str) -> Option<Handed> {
        let row = self.store.row(Space::Cluster, &key(region)).ok()??;
        serde_json::from_slice(&row.1).ok()
    }

    /// Removes what is noted of regions that are no longer declared.
    async fn forget(&self, state: &DeclaredState) {
        let rows = self.store.rows(Space::Cluster, ROW.as_bytes(), REGIONS).unwrap_or_default();
        let names = rows.iter().map_while(|(key, ..)| str::from_utf8(key).ok()?.strip_prefix(ROW));
        for name in names.filter(|name| state.get(Kind::Region, name).is_none()) {
            if let Err(error) = self.note(name, None).await {
                tracing::info!(region = name, error, "a region's last row is removed later");
            }
        }
    }

    async fn hand(&self, region: &str, list: &List, line: &Line) -> SendOutcome {
        let (stays, trouble, end) = match self.send(list, line).await {
            Ok((stays, refusals)) => (stays, refusals.join("; "), SendOutcome::Settled),
            Err(Trouble { meaning: Meaning::Role, .. }) => {
                (Vec::new(), TOO_LOW.to_owned(), SendOutcome::Settled)
            }
            Err(trouble) => (Vec::new(), trouble.to_string(), SendOutcome::Failed),
        };
        let before = self.handed(region);
        let now = UnixMs(now_unix_ms());
        let mut after = Handed { since: now, n_objects: list.n_objects(), stays, trouble };
        if let Some(before) = &before {
            after.since = before.since;
            if *before == after {
                return end;
            }
            after.since = now;
        }
        let is_over = after.n_objects == 0 && after.trouble.is_empty();
        if let Err(error) = self.note(region, (!is_over).then_some(after)).await {
            tracing::info!(region, error, "what a region was handed down is noted later");
        }
        end
    }

    /// What the region keeps as it is, and what it refuses. A list is taken whole or not at all, so it is sent again
    /// without the refused objects; nothing is pruned then, or their earlier versions would go.
    async fn send(&self, list: &List, line: &Line) -> Result<(Vec<String>, Vec<String>), Trouble> {
        // A region may have several centres, each with its own list.
        let centre: String = self.store.state().meta.cluster_id.chars().take(12).collect();
        let (mut stays, mut refusals) = (Vec::new(), Vec::new());
        for (kind, all) in &list.0 {
            let path = format!("/api/v1/{}", kind.plural());
            let mut rest: Vec<&Resource> = all.iter().map(AsRef::as_ref).collect();
            let taken: Taken = loop {
                let n_sent = rest.len();
                let query =
                    format!("source=centre-{centre}&prune={}&max_removed=100", n_sent == all.len());
                let items: Vec<Value> = rest.iter().map(|it| item(it)).collect();
                let trouble = match line.put(&path, &query, &json!({ "items": items })).await {
                    Ok(taken) => break taken,
                    Err(trouble) => trouble,
                };
                rest.retain(|it| {
                    let prefix = format!("{}/", it.key());
                    let mistake = trouble
                        .mistakes
                        .iter()
                        .find(|(path, _)| format!("{path}/").starts_with(&prefix));
                    refusals.extend(
                        mistake.map(|(path, message)| format!("it refuses {path}: {message}")),
                    );
                    mistake.is_none()
                });
                if rest.len() == n_sent {
                    return Err(trouble);
                }
            };
            stays.extend(taken.stays);
        }
        stays.truncate(KEPT);
        refusals.truncate(KEPT_REFUSALS);
        Ok((stays, refusals))
    }

    async fn note(&self, region: &str, handed: Option<Handed>) -> Result<(), String> {
        let change = match handed {
            None => Change::DeleteRow(Space::Cluster, key(region)),
            Some(handed) => {
                let row = serde_json::to_vec(&handed).map_err(|error| error.to_string())?;
                Change::PutRow(Space::Cluster, key(region), row.into())
            }
        };
        let why = format!("rules and dashboards for the region {region}");
        let command = Command::new("system", why, Vec::new(), vec![change]);
        let command = command.map_err(|error| error.to_string())?;
        self.store.write(command, DEADLINE).await.map(drop).map_err(|error| error.to_string())
    }
}

fn key(region: &str) -> Bytes {
    Bytes::from(format!("{ROW}{region}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_egress::outgoing::Lookup;
    use watchkeep_model::fixture;
    use watchkeep_store::testing;

    #[tokio::test]
    async fn what_is_noted_of_a_region_goes_with_it() {
        let dir = tempfile::tempdir().unwrap();
        let lookup: Lookup = Arc::new(|name| Box::pin(async move { Err(name) }));
        let store = testing::single(dir.path()).await;
        let regions = Regions::new(store, Arc::new(|_| Err(String::new())), lookup);
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Region, "eu", json!({}));
        for name in ["eu", "gone"] {
            let (since, stays, trouble) = (UnixMs(0), Vec::new(), String::new());
            let handed = Handed { since, n_objects: 1, stays, trouble };
            regions.note(name, Some(handed)).await.unwrap();
        }
        regions.forget(&state).await;
        assert!(regions.handed("eu").is_some() && regions.handed("gone").is_none());
    }

    #[test]
    fn what_a_region_could_not_take_comes_again_soon_and_then_less_often() {
        let waits = [0, 1, 2, 40].map(|n| again(n).as_secs());
        assert_eq!(waits, [300, 10, 20, 300]);
    }

    #[test]
    fn what_is_shared_and_labelled_is_for_the_regions_it_names() {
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
