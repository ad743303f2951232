//! Divides the limit of all senders among them, by the series that each has last reported to the store.

use crate::{Sender, series::ACTIVE_MINUTES};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now;
use watchkeep_job::JobState;
use watchkeep_model::{Kind, Name, cluster::DeclaredState, job::is_sender};
use watchkeep_render::limits::Limits;
use watchkeep_store::{Store, StoreError};

const MAX_AGE: Duration = Duration::from_secs(1);

struct Rooms {
    read_at: Instant,
    by_sender: BTreeMap<Name, usize>,
}

struct Reported<'a> {
    sender: &'a Name,
    project: &'a str,
    series: usize,
}

/// How many series the other senders leave to this one.
pub(crate) fn of(store: &Store, sender: &Sender) -> Result<usize, StoreError> {
    let state = store.state();
    let limit = Limits::of(&state).and_then(|it| usize::try_from(it.pushed_series()?).ok());
    let Some(limit) = limit else { return Ok(usize::MAX) };
    let rooms = state.cached_if(
        &[Kind::Job, Kind::Settings, Kind::Dependency],
        |it: &Rooms| it.read_at.elapsed() < MAX_AGE,
        |_| {
            reports(store, &state)
                .map(|all| Rooms { read_at: Instant::now(), by_sender: divide(limit, &all) })
        },
    )?;
    Ok(rooms.by_sender.get(&sender.name).copied().unwrap_or(limit))
}

fn reports<'a>(store: &Store, state: &'a DeclaredState) -> Result<Vec<Reported<'a>>, StoreError> {
    let mut all = Vec::new();
    for job in state.of(Kind::Job).filter(|it| is_sender(&it.spec)) {
        let last = JobState::read(store, job)?.and_then(|it| it.last);
        let recent = last.filter(|it| now().since(it.at) < ACTIVE_MINUTES * 60_000);
        all.push(Reported {
            sender: &job.name,
            project: job.spec["project"].as_str().unwrap_or_default(),
            series: recent.and_then(|it| it.series).unwrap_or(0),
        });
    }
    Ok(all)
}

/// A sender may use all that is free. When another project has taken that, its own project still has an equal share, so
/// the sum stays near twice the limit at most.
fn divide(limit: usize, all: &[Reported<'_>]) -> BTreeMap<Name, usize> {
    let mut by_project: BTreeMap<&str, usize> = BTreeMap::new();
    for it in all {
        *by_project.entry(it.project).or_default() += it.series;
    }
    let total: usize = by_project.values().sum();
    let room = |it: &Reported<'_>| {
        let free = limit.saturating_sub(total - it.series);
        let of_share =
            (limit / by_project.len()).saturating_sub(by_project[it.project] - it.series);
        // A node that has restarted knows no series, and must admit again those that were there.
        free.max(of_share).max(it.series)
    };
    all.iter().map(|it| (it.sender.clone(), room(it))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_project_that_takes_all_leaves_the_other_its_share() {
        let names = ["bank-1", "shop-1", "shop-2"].map(|it| it.parse::<Name>().unwrap());
        for (series, expected) in [
            ([0, 0, 0], [100, 100, 100]),
            ([10, 60, 0], [50, 90, 30]),
            ([10, 60, 30], [50, 60, 30]),
            ([50, 60, 30], [50, 60, 30]),
        ] {
            let all = names.iter().zip(series).map(|(sender, series)| Reported {
                sender,
                project: &sender.as_str()[..4],
                series,
            });
            assert_eq!(Vec::from_iter(divide(100, &Vec::from_iter(all)).into_values()), expected);
        }
    }
}
