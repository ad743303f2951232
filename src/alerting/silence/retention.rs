//! Deletes maintenances that no report needs any more: deployment scripts leave one for each run.

use std::time::Duration;
use watchkeep_model::{
    Kind, Resource, UnixMs,
    audit::{Note, Verb},
    cluster::DeclaredState,
    maintenance::{DeclaredMaintenance, KEPT_MS},
};
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition},
};

const ACTOR: &str = "system";
const REASON: &str = "finished more than 400 days ago";
const BATCH: usize = 100;
const DEADLINE: Duration = Duration::from_secs(5);

/// Deletes one batch, unless one of them has changed since `state`.
pub(crate) async fn sweep(store: &Store, state: &DeclaredState, now: UnixMs) -> Result<(), String> {
    let (preconditions, mut changes): (Vec<_>, Vec<_>) = expired(state, now)
        .take(BATCH)
        .map(|it| (Precondition::Revision(it.key(), it.revision), Change::Delete(it.key())))
        .unzip();
    if changes.is_empty() {
        return Ok(());
    }
    changes.push((&Note { why: REASON.into(), ..Note::done(now, ACTOR, Verb::Change) }).into());
    let command =
        Command::new(ACTOR, REASON, preconditions, changes).map_err(|it| it.to_string())?;
    store.write(command, DEADLINE).await.map(drop).map_err(|it| it.to_string())
}

/// Age counts up to the latest change of any maintenance, so that a clock that jumps ahead deletes nothing. Their
/// number cannot grow without such a change.
fn expired(state: &DeclaredState, now: UnixMs) -> impl Iterator<Item = &Resource> {
    let latest = state.of(Kind::Maintenance).map(|it| it.updated).max().unwrap_or(now);
    let limit = UnixMs(now.min(latest).0.saturating_sub(KEPT_MS));
    let old = state.of(Kind::Maintenance).filter(move |it| it.updated < limit);
    old.filter_map(DeclaredMaintenance::of)
        .filter(move |it| it.schedule.windows(limit, UnixMs(u64::MAX)).next().is_none())
        .map(|it| it.object)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::label::Labels;

    fn day(date: &str) -> UnixMs {
        UnixMs::parse(&format!("{date}T12:00:00Z")).unwrap()
    }

    #[tokio::test]
    async fn a_maintenance_is_deleted_400_days_after_its_last_window() {
        let dir = tempfile::tempdir().unwrap();
        let store = watchkeep_store::testing::single(dir.path()).await;
        let put = async |name: &str, written: &str, starts: &str, repeat: Value| {
            let spec = json!({"monitors": ["a"], "starts": format!("{starts}T10:00"), "duration": "1h", "repeat": repeat});
            let (kind, name) = (Kind::Maintenance, name.parse().unwrap());
            let change = Change::Put { kind, name, labels: Labels::new(), spec };
            let command = Command::new("olga", "", Vec::new(), vec![change]).unwrap();
            store.write(Command { at: day(written), ..command }, DEADLINE).await.unwrap();
        };
        let left = async |now: &str| {
            sweep(&store, &store.state(), day(now)).await.unwrap();
            let state = store.state();
            state.of(Kind::Maintenance).map(|it| it.name.as_str()).collect::<Vec<_>>().join(" ")
        };
        put("done", "2020-01-01", "2020-01-01", Value::Null).await;
        put("ended", "2020-01-01", "2020-01-01", json!({"day": 1, "until": "2020-02-01"})).await;
        put("late", "2020-01-01", "2020-06-01", Value::Null).await;
        put("monthly", "2020-01-01", "2020-01-01", json!({"day": 1})).await;
        assert_eq!(left("2090-01-01").await, "done ended late monthly", "the clock is ahead");
        put("new", "2021-06-01", "2019-01-01", Value::Null).await;
        assert_eq!(left("2021-06-01").await, "late monthly new");
    }
}
