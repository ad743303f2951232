//! Grafana's database, where Grafana does not start with it: damaged, or made by a newer version. Nothing in
//! it counts, so it is put aside, and Grafana begins with an empty one at its next try.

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

/// What Grafana's last words have of it then. With a port that is taken, or anything else, its database is
/// left alone.
const SAID: [&str; 5] = [
    "disk image is malformed",
    "file is not a database",
    "migration failed",
    "no such column",
    "no such table",
];
/// What SQLite keeps beside a database, by the end of the name.
const BESIDE: [&str; 4] = ["", "-wal", "-shm", "-journal"];
/// For how long it is told.
const SHOWN: Duration = Duration::from_hours(24);

/// Looks after it until shutdown. `say` tells people what became of it, and takes that back.
pub async fn run(
    mut statuses: watch::Receiver<BTreeMap<String, ProcessStatus>>,
    components_dir: PathBuf,
    say: impl Fn(Option<String>) + Send,
    shutdown: Shutdown,
) {
    let database = grafana::database(&components_dir);
    let mut told: Option<Instant> = None;
    loop {
        let complaint = complaint(&statuses.borrow_and_update());
        if let Some(why) = complaint {
            let file = database.clone();
            match tokio::task::spawn_blocking(move || put_aside(&file)).await {
                Ok(Ok(aside)) => {
                    let aside = aside.display();
                    say(Some(format!("it is at {aside} now, and Grafana has a new one: {why}")));
                    told = Some(Instant::now());
                }
                Ok(Err(error)) if error.kind() == io::ErrorKind::NotFound => {}
                Ok(Err(error)) => {
                    let file = database.display();
                    tracing::warn!(%file, %error, "cannot put Grafana's database aside");
                }
                Err(_) => {}
            }
        }
        let over = told.map_or_else(Instant::now, |told| told + SHOWN);
        tokio::select! {
            changed = statuses.changed() => if changed.is_err() { return },
            () = tokio::time::sleep_until(over), if told.is_some() => {
                say(None);
                told = None;
            }
            () = shutdown.cancelled() => return,
        }
    }
}

/// Why Grafana has just ended, where that was its database.
fn complaint(statuses: &BTreeMap<String, ProcessStatus>) -> Option<String> {
    let ended = statuses.get(grafana::NAME).filter(|it| it.state == ProcessState::BackOff)?;
    let error = ended.error.as_ref()?;
    SAID.iter().any(|said| error.contains(said)).then(|| error.clone())
}

/// Makes room for a new one, over what was put aside before. Blocking.
fn put_aside(database: &Path) -> io::Result<PathBuf> {
    let aside = database.with_extension("db.unusable");
    let beside = |path: &Path, end: &str| PathBuf::from(format!("{}{end}", path.display()));
    for end in BESIDE {
        let moved = fs::rename(beside(database, end), beside(&aside, end));
        if let Err(error) = moved
            && (end.is_empty() || error.kind() != io::ErrorKind::NotFound)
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
        assert!(complaint(&ended("listen tcp 127.0.0.1:3000: address already in use")).is_none());
        for of_a_newer_one in ["migration failed (id = add index)", "no such column: is_folder"] {
            assert!(complaint(&ended(of_a_newer_one)).is_some(), "{of_a_newer_one}");
        }

        let statuses = watch::Sender::new(ended("database disk image is malformed"));
        let said = Arc::new(Mutex::new(None));
        let (heard, shutdown) = (Arc::clone(&said), Shutdown::new());
        let say = move |text| *heard.lock().unwrap() = text;
        let task = run(statuses.subscribe(), dir.path().to_owned(), say, shutdown.clone());
        let task = tokio::spawn(task);
        eventually("it to be moved away", || said.lock().unwrap().is_some()).await;
        assert!(!database.exists() && !log.exists());
        assert!(database.with_extension("db.unusable-wal").exists());
        shutdown.cancel();
        task.await.unwrap();
    }
}
