//! Makes, stores and records a backup. The leader does so whenever one is due.

use crate::{
    BackupError,
    copies::{Copies, CopyRequest, PartialFile},
    file::{self, SHORTEST_PASSPHRASE},
    schedule::{Backup, Schedule, backed_up},
};
use futures_util::future::BoxFuture;
use futures_util::future::join_all;
use std::{io, sync::Arc, time::Duration};
use tokio::sync::Mutex;
use tokio_util::io::ReaderStream;
use watchkeep_access::{WRITE_DEADLINE, write};
use watchkeep_base::{clock::now, redact::Secret, shutdown::Shutdown};
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{
    NodeId, Revision,
    audit::{Note, Verb},
    cluster::Member,
    spec::{BackupSettings, S3Place},
};
use watchkeep_peer::{cluster::Cluster, data_key::DataKey};
use watchkeep_s3::{Access, Bucket, Payload};
use watchkeep_store::{Store, command::Space};
use watchkeep_telemetry::names::with_names;

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// After an attempt that could not even be recorded.
const RETRY_PAUSE: Duration = Duration::from_secs(60);
/// A node that is silent for longer gets no copy, and that is no failure of the backup.
const SILENT_MS: u64 = 10_000;

/// What making a backup needs.
pub struct BackupDeps {
    /// This node.
    pub node: NodeId,
    pub store: Store,
    pub cluster: Arc<dyn Cluster>,
    pub copies: Copies,
    pub data_key: DataKey,
    pub secret_value: SecretValue,
    pub lookup: Lookup,
}

/// Runs on every node until shutdown; acts on the leader.
pub async fn run(deps: BackupDeps, shutdown: Shutdown) {
    let schedule = async {
        // What the last attempt was made with: once that is corrected, a failure is retried at once.
        let mut attempted = None;
        let mut not_before = tokio::time::Instant::now();
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if !deps.store.raft().borrow().is_leader {
                continue;
            }
            let Ok(Some(schedule)) = Schedule::read(&deps.store) else { continue };
            let inputs = Some(inputs(&deps, &schedule.settings));
            let is_corrected = schedule.record.failure.is_some() && inputs != attempted;
            let is_due = schedule.next_attempt(now()) <= now()
                && (inputs != attempted || tokio::time::Instant::now() >= not_before);
            if is_due || is_corrected {
                attempted = inputs;
                if let Err(error) =
                    back_up(&deps, Note::done(now(), "system", Verb::SnapshotSave)).await
                {
                    tracing::warn!(reason = error.to_string(), "the scheduled backup failed");
                    not_before = tokio::time::Instant::now() + RETRY_PAUSE;
                }
            }
        }
    };
    shutdown.run_until_cancelled(schedule).await;
}

fn inputs(deps: &BackupDeps, settings: &BackupSettings) -> (BackupSettings, Vec<Option<Revision>>) {
    let secrets = settings.s3.iter().map(|s3| &s3.secret_key).chain([&settings.passphrase_secret]);
    let revision = |name: &String| Some(deps.store.row(Space::Secret, name.as_bytes()).ok()??.0);
    (settings.clone(), secrets.map(revision).collect())
}

/// Makes a backup now, and returns the schedule with it. A failure is recorded too.
pub fn back_up(deps: &BackupDeps, note: Note) -> BoxFuture<'_, Result<Schedule, BackupError>> {
    Box::pin(async move {
        static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());
        let _running = ONE_AT_A_TIME.lock().await;
        deps.store.barrier(WRITE_DEADLINE).await?;
        let mut schedule = read(deps)?;
        let (backup, mut omissions) = match store(deps, &schedule.settings).await {
            Ok(stored) => stored,
            Err(error) => {
                let reason = with_names(&format!("the backup failed: {error}"));
                schedule.fail(now(), reason.clone());
                record(deps, &schedule, None).await?;
                return Err(BackupError::Failed { reason, source: Box::new(error) });
            }
        };
        tracing::info!(name = backup.name, bytes = backup.bytes, "backup stored and read back");
        let note = note.about(backup.name.clone());
        schedule.add(backup);
        record(deps, &schedule, Some(note)).await?;
        omissions
            .extend(prune(deps, &schedule).await.err().map(|it| format!("older ones stay: {it}")));
        if !omissions.is_empty() {
            deps.store.barrier(WRITE_DEADLINE).await?;
            schedule = read(deps)?;
            schedule.fail(
                now(),
                with_names(&format!("the backup was made, but {}", omissions.join("; "))),
            );
            record(deps, &schedule, None).await?;
        }
        Ok(schedule)
    })
}

fn read(deps: &BackupDeps) -> Result<Schedule, BackupError> {
    Schedule::read(&deps.store)?.ok_or(BackupError::NotScheduled)
}

async fn record(
    deps: &BackupDeps,
    schedule: &Schedule,
    made: Option<Note>,
) -> Result<(), BackupError> {
    let (unchanged, put) = schedule.write();
    let mut changes = vec![put];
    changes.extend(made.iter().flat_map(|note| [note.into(), backed_up(now())]));
    write(&deps.store, "system", "backup", vec![unchanged], changes).await?;
    Ok(())
}

/// The backup, and the responding nodes that could not take a copy.
async fn store(
    deps: &BackupDeps,
    settings: &BackupSettings,
) -> Result<(Backup, Vec<String>), BackupError> {
    let at = now();
    let name = file::name(&deps.store.state().meta.cluster_id, at);
    let (sealed, sha256, bytes) = seal(deps, &settings.passphrase_secret).await?;
    let mut backup = Backup { name: name.clone(), at, bytes, nodes: Vec::new() };
    if let Some(place) = &settings.s3 {
        let bucket = open_bucket(deps, place)?;
        let content = tokio::fs::File::open(&sealed.0).await?;
        let body = reqwest::Body::wrap_stream(ReaderStream::new(content));
        bucket.put(&name, Payload { body, sha256: sha256.clone(), bytes }).await?;
        if bucket.sha256(&name).await? != sha256 {
            return Err(BackupError::Corrupted);
        }
        return Ok((backup, Vec::new()));
    }
    let request = CopyRequest { directory: settings.directory.clone(), name, sha256 };
    let nodes = responding(deps);
    let copies = join_all(nodes.iter().map(|it| deps.copies.put(it.id, &request, &sealed.0))).await;
    let mut omissions = Vec::new();
    for (node, copy) in nodes.into_iter().zip(copies) {
        match copy {
            Ok(()) => backup.nodes.push(node.name),
            Err(reason) => omissions.push(format!("{} has no copy: {reason}", node.name)),
        }
    }
    if backup.nodes.is_empty() {
        return Err(BackupError::Copies(omissions.join("; ")));
    }
    Ok((backup, omissions))
}

fn open_bucket(deps: &BackupDeps, place: &S3Place) -> Result<Bucket, BackupError> {
    let secret = (deps.secret_value)(&place.secret_key).map_err(BackupError::Secret)?;
    let access = Access { place: place.clone(), secret, guard: Guard::of(&deps.store.state()) };
    Ok(Bucket::new(access, &deps.lookup)?)
}

/// Writes the encrypted file and verifies it. Returns it with its checksum and size.
async fn seal(deps: &BackupDeps, secret: &str) -> Result<(PartialFile, String, u64), BackupError> {
    // `snapshot restore` also ignores a line break at the end of its passphrase file.
    let passphrase = (deps.secret_value)(secret).map_err(BackupError::Secret)?;
    let passphrase = Secret::new(passphrase.expose().trim_end_matches(['\r', '\n']).to_owned());
    if passphrase.expose().chars().count() < SHORTEST_PASSPHRASE {
        return Err(BackupError::ShortPassphrase { secret: secret.to_owned() });
    }
    let snapshot = deps.store.backup().await?;
    let local = deps.copies.local.clone();
    let data_key = deps.data_key.clone();
    let work = move || -> io::Result<_> {
        let (partial, to) = local.partial()?;
        file::seal(snapshot, &data_key.to_base64(), &passphrase, &to)?;
        file::verify(&partial.0, &passphrase)?;
        let sha256 = file::sha256(&partial.0)?;
        Ok((partial, sha256, to.metadata()?.len()))
    };
    Ok(tokio::task::spawn_blocking(work).await??)
}

/// Removes what is older than all in the record. A node that misses this catches up at the next backup.
async fn prune(deps: &BackupDeps, schedule: &Schedule) -> Result<(), BackupError> {
    let backups = &schedule.record.backups;
    // The record starts anew when the destination changes. Until it is full, older files may still be needed.
    let is_full = backups.len() >= usize::from(schedule.settings.keep);
    let (Some(newest), Some(oldest), true) = (backups.first(), backups.last(), is_full) else {
        return Ok(());
    };
    if let Some(place) = &schedule.settings.s3 {
        let bucket = open_bucket(deps, place)?;
        let names = bucket.list(&file::prefix(&deps.store.state().meta.cluster_id)).await?;
        for name in names.iter().filter(|name| file::is_expired(name, &oldest.name)) {
            bucket.delete(name).await?;
        }
        return Ok(());
    }
    let directory = schedule.settings.directory.clone();
    let request = CopyRequest { directory, name: oldest.name.clone(), sha256: String::new() };
    // One that could not take the newest keeps what it has.
    let mut nodes = responding(deps);
    nodes.retain(|node| newest.nodes.contains(&node.name));
    join_all(nodes.iter().map(|node| deps.copies.prune(node.id, &request)))
        .await
        .into_iter()
        .collect::<Result<(), _>>()
        .map_err(BackupError::Copies)
}

/// The members to copy to, by name. One that has not reported yet, as just after a start, is tried too.
fn responding(deps: &BackupDeps) -> Vec<Member> {
    let seen = deps.cluster.nodes();
    let is_silent =
        |member: &Member| seen.iter().any(|it| it.status.id == member.id && it.age_ms >= SILENT_MS);
    let mut members: Vec<Member> = deps.store.state().members.values().cloned().collect();
    members.retain(|member| member.id == deps.node || !is_silent(member));
    members.sort_by(|a, b| a.name.cmp(&b.name));
    members
}
