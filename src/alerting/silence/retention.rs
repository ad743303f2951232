//! Deletes maintenances and silences that ended long ago: deployment scripts leave one for each run.

use crate::DeclaredSilence;
use std::time::Duration;
use watchkeep_base::clock::now;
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
pub(crate) async fn sweep(store: &Store, state: &DeclaredState) -> Result<(), String> {
    let at = store.pruning_time().map_err(|it| it.to_string())?;
    let (preconditions, mut changes): (Vec<_>, Vec<_>) = expired(state, at)
        .take(BATCH)
        .map(|it| (Precondition::Revision(it.key(), it.revision), Change::Delete(it.key())))
        .unzip();
    if changes.is_empty() {
        return Ok(());
    }
    changes.push((&Note { why: REASON.into(), ..Note::done(now(), ACTOR, Verb::Change) }).into());
    let command =
        Command::new(ACTOR, REASON, preconditions, changes).map_err(|it| it.to_string())?;
    store.write(command, DEADLINE).await.map(drop).map_err(|it| it.to_string())
}

fn expired(state: &DeclaredState, at: UnixMs) -> impl Iterator<Item = &Resource> {
    let limit = UnixMs(at.0.saturating_sub(KEPT_MS));
    let unchanged = |kind| state.of(kind).filter(move |it| it.updated < limit);
    let maintenances = unchanged(Kind::Maintenance)
        .filter_map(DeclaredMaintenance::of)
        .filter(move |it| it.schedule.windows(limit, UnixMs(u64::MAX)).next().is_none())
        .map(|it| it.object);
    let silences = unchanged(Kind::Silence)
        .filter(move |it| DeclaredSilence::of(it).is_some_and(|silence| silence.ends < limit));
    maintenances.chain(silences)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::label::Labels;
    use watchkeep_store::trusted_time::TrustedTime;

    fn day(date: &str) -> UnixMs {
        UnixMs::parse(&format!("{date}T12:00:00Z")).unwrap()
    }

    #[tokio::test]
    async fn a_maintenance_is_deleted_400_days_after_its_last_window() {
        let dir = tempfile::tempdir().unwrap();
        let store = watchkeep_store::testing::single(dir.path()).await;
        let put = async |name: &str, written: &str, starts: &str, repeat: Value| {
            let spec = json!({"monitors": ["a"], "starts": format!("{starts}T10:00"), "duration": "1h", "repeat": repeat});
            let kind = Kind::Maintenance;
            let name = name.parse().unwrap();
            let change = Change::Put { kind, name, labels: Labels::new(), spec };
            let command = Command::new("olga", "", Vec::new(), vec![change]).unwrap();
            store.write(Command { at: day(written), ..command }, DEADLINE).await.unwrap();
        };
        let left = async || {
            sweep(&store, &store.state()).await.unwrap();
            let state = store.state();
            state.of(Kind::Maintenance).map(|it| it.name.as_str()).collect::<Vec<_>>().join(" ")
        };
        put("done", "2020-01-01", "2020-01-01", Value::Null).await;
        put("ended", "2020-01-01", "2020-01-01", json!({"day": 1, "until": "2020-02-01"})).await;
        put("late", "2020-01-01", "2020-06-01", Value::Null).await;
        put("monthly", "2020-01-01", "2020-01-01", json!({"day": 1})).await;
        assert_eq!(left().await, "done ended late monthly", "the clock is ahead");
        put("new", "2021-06-01", "2019-01-01", Value::Null).await;
        assert_eq!(left().await, "late monthly new");
    }

    #[tokio::test]
    async fn a_silence_is_deleted_400_days_after_its_end_by_the_trusted_time() {
        let dir = tempfile::tempdir().unwrap();
        let store = watchkeep_store::testing::single(dir.path()).await;
        let silence = |name: &str, ends: &str| Change::Put {
            kind: Kind::Silence,
            name: name.parse().unwrap(),
            labels: Labels::new(),
            spec: json!({"matchers": [], "startsAt": day("2020-01-01"), "endsAt": day(ends), "comment": ""}),
        };
        let time = TrustedTime::confirmed(day("2021-06-01")).put();
        let changes = vec![silence("old", "2020-04-01"), silence("recent", "2020-05-01"), time];
        let command = Command::new("admin", "", Vec::new(), changes).unwrap();
        store.write(Command { at: day("2020-01-01"), ..command }, DEADLINE).await.unwrap();
        sweep(&store, &store.state()).await.unwrap();
        let state = store.state();
        let left: Vec<_> = state.of(Kind::Silence).map(|it| it.name.as_str()).collect();
        assert_eq!(left, ["recent"]);
    }
}
