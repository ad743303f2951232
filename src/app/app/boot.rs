//! The first rows of a cluster and its first account, written once.
//!
//! The node that led formation writes them. If it fails before that, another node does after a
//! delay. They go in one command whose precondition is that no cluster row exists, so there is one
//! set of rows and one account however many nodes try.

use super::first::{self, First, FirstOptions};
use bytes::Bytes;
use std::{
    io,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::timeout;
use watchkeep_access::password;
use watchkeep_base::{atomic_file, clock::now_unix_ms, redact::Secret, shutdown::Shutdown};
use watchkeep_model::{
    Kind, Name, UnixMs,
    audit::{Note, Verb},
    cluster::Member,
    resource::Key,
    spec,
    standing::FORMATION_TOKEN_ID,
};
use watchkeep_peer::formation::{FormedNode, Origin};
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Holds the first account's password, until that is changed.
pub const PASSWORD_FILE: &str = "initial-admin-password";
/// How long the other nodes wait for the one that led formation.
const FOUNDER_TIMEOUT: Duration = Duration::from_secs(20);
/// How often to check whether the first password has been changed.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(10);

/// Why the first rows could not be written by this node.
#[derive(Debug, thiserror::Error)]
pub enum BootError {
    /// The password file.
    #[error("cannot write {PASSWORD_FILE}")]
    PasswordFile(#[source] io::Error),
    /// No randomness, or no memory for hashing.
    #[error("cannot create the first password: {0}")]
    Password(String),
    /// `[first]` of the conf file is invalid.
    #[error("the first settings cannot be used")]
    First(#[source] Box<dyn std::error::Error + Send + Sync>),
}

/// Returns once this node has the cluster's first rows: `true` if it wrote them itself.
///
/// # Errors
/// [`BootError`]; the rows are then left to another node.
pub async fn ensure_first_rows(
    store: &Store,
    formed: &FormedNode,
    options: FirstOptions<'_>,
    data_dir: &Path,
    shutdown: &Shutdown,
) -> Result<bool, BootError> {
    let mut changes = store.changes();
    // A cluster that was joined or restored has its rows.
    if formed.record.origin != Origin::Formed || (!formed.initial && !is_new(store)) {
        return Ok(false);
    }
    if !formed.initial {
        let appeared = async {
            while is_new(store) {
                if changes.changed().await.is_err() {
                    std::future::pending::<()>().await;
                }
            }
        };
        tokio::select! {
            done = timeout(FOUNDER_TIMEOUT, appeared) => if done.is_ok() { return Ok(false) },
            () = shutdown.cancelled() => return Ok(false),
        }
    }
    if !is_new(store) {
        return Ok(false);
    }
    let first = First::read(options).map_err(|error| BootError::First(error.into()))?;
    let mark = format!("{:032x}", random_u128()?);
    first.mark_pending(data_dir, &mark).map_err(|error| BootError::First(error.into()))?;
    let path = data_dir.join(PASSWORD_FILE);
    let hash = match first.password_hash {
        Some(hash) => hash.expose().to_owned(),
        None => generate_password(&path).await?,
    };
    let mut command = command(formed, first::admin(options.conf), &hash)?;
    command.changes.push(first::formed_by_row(&mark));
    let without_settings = Command { request: random_u128()?, ..command.clone() };
    first::add_initial_settings(&mut command, formed.record.level);
    loop {
        match store.write(command.clone(), DEADLINE).await {
            Ok(_) => return Ok(true),
            // A client of the socket has written settings during formation, and that write was acknowledged.
            Err(WriteError::Precondition(failed))
                if failed.position == without_settings.preconditions.len() =>
            {
                command.clone_from(&without_settings);
            }
            Err(WriteError::Precondition(_)) => {
                // Another node was first, so its password and settings apply.
                first::clear_pending(data_dir);
                let _ = std::fs::remove_file(&path);
                return Ok(false);
            }
            Err(error) => tracing::info!(%error, "the first write waits for a quorum"),
        }
        if shutdown.is_cancelled() {
            return Ok(false);
        }
    }
}

/// Writes a random password to `path` and returns its hash.
async fn generate_password(path: &Path) -> Result<String, BootError> {
    let password = random_password()?;
    atomic_file::write(path, format!("{}\n", password.expose()).as_bytes(), 0o600)
        .map_err(BootError::PasswordFile)?;
    password::hash_off_thread(password)
        .await
        .map_err(|error| BootError::Password(error.to_string()))
}

fn is_new(store: &Store) -> bool {
    !matches!(store.row(Space::Cluster, b"meta"), Ok(Some(_)))
}

fn command(formed: &FormedNode, name: Name, password_hash: &str) -> Result<Command, BootError> {
    let user = spec::User {
        title: "First administrator".into(),
        role: spec::RoleName::Admin.into(),
        scope: Vec::new(),
        also: Vec::new(),
        disabled: false,
    };
    let put_user = Change::Put {
        kind: Kind::User,
        name: name.clone(),
        labels: Default::default(),
        spec: serde_json::to_value(user).map_err(|error| BootError::Password(error.to_string()))?,
    };
    let row = |space, key: &str, value: Vec<u8>| {
        Change::PutRow(space, Bytes::copy_from_slice(key.as_bytes()), value.into())
    };
    let mut changes: Vec<Change> = formed
        .record
        .cluster_rows()
        .into_iter()
        .map(|(key, value)| row(Space::Cluster, key, value))
        .collect();
    changes.extend(
        formed.record.member_rows().into_iter().map(|(key, value)| row(Space::Member, &key, value)),
    );
    if let Some(token) = &formed.first_token {
        changes.push(row(Space::JoinToken, FORMATION_TOKEN_ID, token.clone()));
    }
    changes.push(put_user);
    changes.push(row(Space::Credential, name.as_str(), password_hash.as_bytes().to_vec()));
    let at = UnixMs(now_unix_ms());
    let formed_by = Note { why: "formation".into(), ..Note::done(at, "system", Verb::Form) };
    changes.push((&formed_by.about(format!("user/{name}"))).into());
    Ok(Command {
        request: random_u128()?,
        actor: "system".into(),
        why: "formation".into(),
        at,
        preconditions: vec![
            Precondition::Row(Space::Cluster, Bytes::from_static(b"meta"), None),
            Precondition::Absent(Key { kind: Kind::User, name }),
        ],
        changes,
    })
}

fn random_password() -> Result<Secret<String>, BootError> {
    let mut bytes = [0u8; 15];
    getrandom::fill(&mut bytes).map_err(|error| BootError::Password(error.to_string()))?;
    // 24 characters that are easy to tell apart and to copy.
    Ok(Secret::new(data_encoding::BASE32_NOPAD.encode(&bytes).to_lowercase()))
}

fn random_u128() -> Result<u128, BootError> {
    let mut bytes = [0u8; 16];
    getrandom::fill(&mut bytes).map_err(|error| BootError::Password(error.to_string()))?;
    Ok(u128::from_ne_bytes(bytes))
}

/// Removes the file with the first password once that is not the admin's password.
pub struct FirstPassword {
    pub store: Store,
    pub admin: Name,
    pub data_dir: PathBuf,
}

#[async_trait]
impl Task for FirstPassword {
    /// Whether the password was never the admin's, once that is known.
    type State = Option<bool>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut Option<bool>) {
        if !self.data_dir.join(PASSWORD_FILE).exists() {
            std::future::pending::<()>().await;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    async fn round(&mut self, is_invalid: &mut Option<bool>) -> RoundResult {
        let Self { store, admin, .. } = &*self;
        let path = self.data_dir.join(PASSWORD_FILE);
        if is_invalid.is_none() {
            *is_invalid = Some(was_never_valid(store, admin, &path).await);
        }
        let revision = |space, key: &[u8]| store.row(space, key).ok().flatten().map(|(at, _)| at);
        let formed = revision(Space::Cluster, b"meta");
        let password = revision(Space::Credential, admin.as_str().as_bytes());
        // Both were written by one command, and any later write of the password has a higher revision.
        if path.exists() && (*is_invalid == Some(true) || formed.is_some() && password > formed) {
            std::fs::remove_file(&path)
                .map_err(|error| format!("cannot remove {}: {error}", path.display()))?;
            tracing::info!(path = %path.display(), "the first password does not count, its file is removed");
        }
        Ok(())
    }
}

/// Whether the file was written by a node that lost the race to form the cluster and stopped before it learned that.
async fn was_never_valid(store: &Store, admin: &Name, path: &Path) -> bool {
    let row = store.row(Space::Credential, admin.as_str().as_bytes()).ok().flatten();
    let hash = row.and_then(|(_, hash)| String::from_utf8(hash.to_vec()).ok());
    let (Some(hash), Ok(text)) = (hash, std::fs::read_to_string(path)) else { return false };
    !password::verify(Some(hash), Secret::new(text.trim().to_owned())).await
}

/// Updates this node's member row if its address or ports have changed since formation.
pub async fn update_member_row(store: &Store, me: &Member, shutdown: &Shutdown) {
    loop {
        let known = store.state().members.get(&me.id).cloned();
        // No row means that the node was removed; it must not add itself again.
        let Some(known) = known else { return };
        let row = Member {
            gone: known.gone,
            join_order: known.join_order,
            former_ids: known.former_ids.clone(),
            ..me.clone()
        };
        if row == known {
            return;
        }
        let (Ok(value), Ok(request)) = (serde_json::to_vec(&row), random_u128()) else { return };
        let key = Bytes::from(me.id.to_string());
        let command = Command {
            request,
            actor: format!("node/{}", me.id),
            why: "address or ports moved".into(),
            at: UnixMs(now_unix_ms()),
            preconditions: Vec::new(),
            changes: vec![Change::PutRow(Space::Member, key, value.into())],
        };
        match store.write(command, DEADLINE).await {
            Ok(_) | Err(WriteError::Precondition(_)) => return,
            Err(error) => tracing::info!(%error, "the own member row waits for a quorum"),
        }
        if shutdown.is_cancelled() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_membership as membership;
    use watchkeep_store::testing;

    #[tokio::test]
    async fn a_node_that_lost_the_race_to_form_the_cluster_removes_its_password_file() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(&dir.path().join("store")).await;
        let (admin, path): (Name, _) = ("admin".parse().unwrap(), dir.path().join(PASSWORD_FILE));
        let hash = generate_password(&path).await.unwrap();
        let row = Change::PutRow(Space::Credential, Bytes::from_static(b"admin"), hash.into());
        let write = membership::command("test".into(), String::new(), Vec::new(), vec![row]);
        store.write(write.unwrap(), testing::PATIENCE).await.unwrap();
        assert!(!was_never_valid(&store, &admin, &path).await);

        generate_password(&path).await.unwrap();
        let data_dir = dir.path().to_owned();
        FirstPassword { store: store.clone(), admin, data_dir }.round(&mut None).await.unwrap();
        assert!(!path.exists());
        store.close().await.unwrap();
    }
}
