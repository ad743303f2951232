//! Finds the children that a previous Watchkeep process left running.
//!
//! A record is trusted only if boot, start time, user, executable and marker all match. Then the
//! machine is scanned: a marked process without a record (the file was lost) is ours too, but its
//! spec is unknown.

use super::{
    SuperviseError,
    identity::{self, Identity},
    process::{self, Process},
    records::Record,
    shared::Shared,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    sync::Arc,
    time::Duration,
};
use tokio::time::{Instant, sleep};
use watchkeep_model::observed::ProcessState;

/// How long a launcher may still need to exec its program.
const LAUNCH_TIMEOUT: Duration = Duration::from_secs(2);
/// The grace time for a program whose own setting is lost.
const UNKNOWN_GRACE: Duration = Duration::from_secs(30);

/// No spec has this hash, so the process is always stopped.
const UNKNOWN_SPEC: &str = "";

/// A running child that has not been adopted or stopped yet.
#[derive(Debug)]
pub(super) struct Leftover {
    pub(super) process: Process,
    pub(super) record: Record,
}

/// How far a record and a process agree.
#[derive(Debug, PartialEq, Eq)]
enum Match {
    Ours,
    /// Ours, but not (yet) the program or the user it was recorded with.
    Other,
    /// The right id and start time, but no marker. A process looks like this during an exec.
    Unmarked,
    Foreign,
}

/// Returns our running children by name, and removes the records of the others.
pub(super) async fn find(
    shared: &Arc<Shared>,
) -> Result<BTreeMap<String, Leftover>, SuperviseError> {
    let mut found = BTreeMap::new();
    for (name, record) in shared.records.all() {
        match verify(&shared.marker(&name), record).await {
            Some(leftover) => {
                found.insert(name, leftover);
            }
            None => shared.records.remove(&name).await?,
        }
    }
    add_unrecorded(shared, &mut found).await?;
    for (name, leftover) in &found {
        tracing::info!(process = name, pid = leftover.process.pid(), "running child found");
        shared.update(name, |status| {
            status.state = ProcessState::Starting;
            status.pid = Some(leftover.process.pid());
            status.adopted = true;
        });
    }
    Ok(found)
}

async fn verify(marker: &str, mut record: Record) -> Option<Leftover> {
    // Open the process before reading `/proc`. If the start time then matches, the handle refers to
    // the recorded process, because no two processes share both id and start time.
    let process = Process::open(record.pid).ok()?;
    let deadline = Instant::now() + LAUNCH_TIMEOUT;
    loop {
        match compare(marker, &record, identity::of(record.pid).as_ref()) {
            Match::Ours => return Some(Leftover { process, record }),
            // A launcher is about to exec its program. There is no event for that, so poll.
            Match::Other | Match::Unmarked if Instant::now() < deadline => {
                sleep(Duration::from_millis(10)).await;
            }
            Match::Other => {
                record.launch_hash = UNKNOWN_SPEC.to_owned();
                return Some(Leftover { process, record });
            }
            Match::Foreign | Match::Unmarked => {
                reap_own_zombie(&process, &record).await;
                return None;
            }
        }
    }
}

fn compare(marker: &str, record: &Record, found: Option<&Identity>) -> Match {
    let Some(found) = found else { return Match::Foreign };
    if found.start_time != record.start_time {
        return Match::Foreign;
    }
    let same_exe = record.exe.as_ref().is_none_or(|exe| *exe == found.exe);
    match found.marker.as_deref() {
        None => Match::Unmarked,
        Some(other) if other != marker => Match::Foreign,
        Some(_) if same_exe && found.uid == record.uid => Match::Ours,
        Some(_) => Match::Other,
    }
}

/// After Watchkeep has replaced itself with exec, it is still the parent of its children, and must
/// reap one that has exited meanwhile.
async fn reap_own_zombie(process: &Process, record: &Record) {
    if identity::start_time(record.pid).ok() == Some(record.start_time) {
        let _ = tokio::time::timeout(Duration::ZERO, process.exited()).await;
    }
}

async fn add_unrecorded(
    shared: &Arc<Shared>,
    found: &mut BTreeMap<String, Leftover>,
) -> Result<(), SuperviseError> {
    let owner = shared.config.owner.clone();
    let marked = tokio::task::spawn_blocking(move || identity::all_of(&owner));
    let marked = marked.await.map_err(|error| SuperviseError::Files {
        path: "/proc".into(),
        source: io::Error::other(error),
    })?;
    let recorded: BTreeSet<u32> = found.values().map(|leftover| leftover.process.pid()).collect();
    // Session leaders first. Members of a group without a leader are orphans.
    for lost in marked.iter().filter(|lost| lost.leads_session && !recorded.contains(&lost.pid)) {
        let Some(name) = name_of(lost) else { continue };
        let same = || identity::of(lost.pid).as_ref() == Some(lost);
        if found.contains_key(name) {
            tracing::warn!(process = name, pid = lost.pid, "killing a second instance");
            let _ = process::kill_if(lost.pid, same);
            continue;
        }
        let Some(process) = Process::open(lost.pid).ok().filter(|_| same()) else { continue };
        let record = record_of(lost);
        shared.records.put(name, record.clone()).await?;
        found.insert(name.to_owned(), Leftover { process, record });
    }
    let orphans = marked.iter().filter_map(name_of).filter(|name| !found.contains_key(*name));
    for name in orphans.map(ToOwned::to_owned).collect::<BTreeSet<_>>() {
        super::stop::clean_up(shared, &name).await;
    }
    Ok(())
}

fn name_of(found: &Identity) -> Option<&str> {
    found.marker.as_deref()?.split_once('/').map(|(_, name)| name)
}

fn record_of(found: &Identity) -> Record {
    Record {
        pid: found.pid,
        start_time: found.start_time,
        uid: found.uid,
        exe: Some(found.exe.clone()),
        launch_hash: UNKNOWN_SPEC.to_owned(),
        order: 0,
        stop_grace_ms: u64::try_from(UNKNOWN_GRACE.as_millis()).unwrap_or(u64::MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity() -> Identity {
        Identity {
            pid: 7,
            start_time: 100,
            uid: 1,
            exe: "/a".into(),
            marker: Some("me/x".into()),
            leads_session: true,
        }
    }

    #[test]
    fn only_full_agreement_is_adopted() {
        let record = record_of(&identity());
        let check = |change: fn(&mut Identity)| {
            let mut found = identity();
            change(&mut found);
            compare("me/x", &record, Some(&found))
        };
        assert_eq!(check(|_| {}), Match::Ours);
        assert_eq!(check(|found| found.start_time = 101), Match::Foreign);
        assert_eq!(check(|found| found.marker = None), Match::Unmarked);
        assert_eq!(check(|found| found.marker = Some("you/x".into())), Match::Foreign);
        assert_eq!(check(|found| found.uid = 0), Match::Other);
        assert_eq!(check(|found| found.exe = "/launcher".into()), Match::Other);
        assert_eq!(compare("me/x", &record, None), Match::Foreign);
    }
}
