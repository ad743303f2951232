//! Moves Grafana's database aside if Grafana cannot start with it: it is damaged, or from a newer version. It
//! holds nothing that matters, and Grafana creates an empty one at its next start.

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::{sync::watch, time::Instant};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_model::observed::{ProcessState, ProcessStatus};
use watchkeep_render::grafana;

/// Errors of Grafana that point to its database. After any other error, such as a taken port, the database is
/// left alone.
const DATABASE_ERRORS: [&str; 5] = [
    "disk image is malformed",
    "file is not a database",
    "migration failed",
    "no such column",
    "no such table",
];
/// Suffixes of the database and of SQLite's files beside it.
const SUFFIXES: [&str; 4] = ["", "-wal", "-shm", "-journal"];
const FAULT_DURATION: Duration = Duration::from_hours(24);

/// Runs until shutdown. `report` sets and clears the fault that says that the database was replaced.
pub async fn run(
    mut statuses: watch::Receiver<BTreeMap<String, ProcessStatus>>,
    components_dir: PathBuf,
    report: impl Fn(Option<String>) + Send,
    shutdown: Shutdown,
) {
    let database = grafana::database(&components_dir);
    let mut reported_at: Option<Instant> = None;
    loop {
        let database_error = database_error(&statuses.borrow_and_update());
        if let Some(why) = database_error {
            let file = database.clone();
            match tokio::task::spawn_blocking(move || put_aside(&file)).await {
                Ok(Ok(aside)) => {
                    let aside = aside.display();
                    report(Some(format!("it is at {aside} now, and Grafana has a new one: {why}")));
                    reported_at = Some(Instant::now());
                }
                Ok(Err(error)) if error.kind() == io::ErrorKind::NotFound => {}
                Ok(Err(error)) => {
                    let file = database.display();
                    tracing::warn!(%file, %error, "cannot put Grafana's database aside");
                }
                Err(_) => {}
            }
        }
        let clear_at =
            reported_at.map_or_else(Instant::now, |reported_at| reported_at + FAULT_DURATION);
        tokio::select! {
            changed = statuses.changed() => if changed.is_err() { return },
            () = tokio::time::sleep_until(clear_at), if reported_at.is_some() => {
                report(None);
                reported_at = None;
            }
            () = shutdown.cancelled() => return,
        }
    }
}

/// Grafana's error, if it has just exited because of its database.
fn database_error(statuses: &BTreeMap<String, ProcessStatus>) -> Option<String> {
    let ended = statuses.get(grafana::NAME).filter(|it| it.state == ProcessState::BackOff)?;
    let error = ended.error.as_ref()?;
    DATABASE_ERRORS.iter().any(|message| error.contains(message)).then(|| error.clone())
}

/// Renames the database, overwriting one that was moved aside earlier. Blocking.
fn put_aside(database: &Path) -> io::Result<PathBuf> {
    let aside = database.with_extension("db.unusable");
    let beside = |path: &Path, suffix: &str| PathBuf::from(format!("{}{suffix}", path.display()));
    for suffix in SUFFIXES {
        let moved = fs::rename(beside(database, suffix), beside(&aside, suffix));
        if let Err(error) = moved
            && (suffix.is_empty() || error.kind() != io::ErrorKind::NotFound)
        {
            return Err(error);
        }
    }
    Ok(aside)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::{Arc, Mutex};
    use watchkeep_base::{atomic_file, eventually::eventually};
    use watchkeep_model::UnixMs;

    fn ended(why: &str) -> BTreeMap<String, ProcessStatus> {
        let status = ProcessStatus {
            name: grafana::NAME.to_owned(),
            state: ProcessState::BackOff,
            pid: None,
            restarts: 1,
            since: UnixMs(0),
            adopted: false,
            error: Some(format!("exit status 1; its last words: {why}")),
            failing: None,
        };
        [(grafana::NAME.to_owned(), status)].into()
    }

    #[tokio::test]
    async fn only_a_database_that_grafana_complains_of_is_put_aside() {
        let dir = tempfile::tempdir().unwrap();
        let database = grafana::database(dir.path());
        fs::create_dir_all(database.parent().unwrap()).unwrap();
        let log = database.with_extension("db-wal");
        for file in [&database, &log] {
            atomic_file::write(file, b"x", 0o600).unwrap();
        }
        assert!(
            database_error(&ended("listen tcp 127.0.0.1:3000: address already in use")).is_none()
        );
        for of_a_newer_one in ["migration failed (id = add index)", "no such column: is_folder"] {
            assert!(database_error(&ended(of_a_newer_one)).is_some(), "{of_a_newer_one}");
        }

        let statuses = watch::Sender::new(ended("database disk image is malformed"));
        let message = Arc::new(Mutex::new(None));
        let sink = Arc::clone(&message);
        let shutdown = Shutdown::new();
        let report = move |text| *sink.lock().unwrap() = text;
        let task = run(statuses.subscribe(), dir.path().to_owned(), report, shutdown.clone());
        let task = tokio::spawn(task);
        eventually("it to be moved away", || message.lock().unwrap().is_some()).await;
        assert!(!database.exists() && !log.exists());
        assert!(database.with_extension("db.unusable-wal").exists());
        shutdown.cancel();
        task.await.unwrap();
    }
}
