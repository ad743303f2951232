//! The initial settings of a new cluster: `[first]` of the conf file, `--online`, and the keys of `--trust`.
//! They become cluster-wide settings, so machines that join run the same programs, and so does a node that
//! is restarted without the flag.
//!
//! ```text
//! before formation: read and checked, so that a mistake stops the start and no cluster is formed
//! with the first rows: the first account, and the settings of every new cluster
//! after them: settings and resources, by the node that wrote the rows
//! ```
//!
//! Invariant: they are declared once. A file records that this is still pending, so a node that stopped in between
//! does it at its next start; without that file the section is ignored. Several nodes may try to write the first
//! rows, so the file holds a random mark that the winner also writes to those rows. Objects that users have
//! changed in the meantime are not overwritten.

use super::conf::{FirstConf, PasswordHash};
use anyhow::{Context as _, anyhow, bail};
use bytes::Bytes;
use serde_json::{Map, Value, json};
use std::{
    collections::BTreeSet,
    io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::sync::watch;
use watchkeep_access::password;
use watchkeep_admission::{self as admission, Admission, Put, Request, SubmitError, document};
use watchkeep_base::{atomic_file, clock::now_unix_ms, random, shutdown::Shutdown, text_file};
use watchkeep_cli::{apply, check};
use watchkeep_model::{
    Kind, Name, Revision, UnixMs,
    cluster::DeclaredState,
    resource::{Declared, Key},
    spec::Settings,
};
use watchkeep_provision::upstream::OPTIONAL;
use watchkeep_render::NodeFacts;
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Command, Precondition, Space},
};

/// Exists while settings and resources are still to be declared.
const PENDING: &str = "run/first.pending";
/// The one settings object.
const SETTINGS: &str = "default";
/// Row of [`Space::Cluster`] with the mark of the node that wrote the first ones. Binaries that do not know it leave
/// it alone.
const FORMED_BY: &[u8] = b"formed_by";
const DEADLINE: Duration = Duration::from_secs(10);

/// The start options that apply to a new cluster.
#[derive(Debug, Clone, Copy)]
pub struct FirstOptions<'a> {
    /// `[first]`
    pub conf: Option<&'a FirstConf>,
    /// Public keys whose bundles the node takes.
    pub trust: &'a [String],
    /// With `--online`: the components that are switched off, and so are not downloaded.
    pub online_without: Option<&'a BTreeSet<String>>,
}

/// [`FirstOptions`] with its files read and checked.
#[derive(Debug)]
pub(crate) struct First {
    /// Hash of the first account's password, where it was given.
    pub(super) password_hash: Option<PasswordHash>,
    puts: Vec<Put>,
}

/// Name of the first account.
pub(super) fn admin(conf: Option<&FirstConf>) -> Name {
    let configured = conf.and_then(|conf| conf.admin.clone());
    configured.unwrap_or_else(|| "admin".parse().expect("it is a name"))
}

impl First {
    /// Reads the files that the section names and checks what is in them. Blocking.
    ///
    /// # Errors
    /// A file cannot be read or is invalid. The message is for the operator.
    pub(super) fn read(options: FirstOptions<'_>) -> anyhow::Result<Self> {
        let mut puts = match options.conf.and_then(|conf| conf.resources.as_ref()) {
            Some(path) => resources(path).context("[first] resources")?,
            None => Vec::new(),
        };
        merge_settings(&mut puts, options)?;
        let request = Request { puts, ..Request::default() };
        let errors = admission::plan(&check::empty_state(), &request).errors;
        if !errors.is_empty() {
            bail!("[first] cannot be declared:\n{}", error_lines(&errors));
        }
        let password_hash = options.conf.map(hash).transpose()?.flatten();
        Ok(Self { password_hash, puts: request.puts })
    }

    /// Records that this node must declare its objects if the first rows turn out to have this `mark`.
    ///
    /// # Errors
    /// The file cannot be written.
    pub(super) fn mark_pending(&self, data_dir: &Path, mark: &str) -> io::Result<()> {
        match self.puts.is_empty() {
            true => Ok(()),
            false => atomic_file::write(&data_dir.join(PENDING), mark.as_bytes(), 0o600),
        }
    }
}

/// They go with the first rows, so that Prometheus starts with them.
pub(super) fn add_initial_settings(command: &mut Command, feature_level: u32) {
    let (kind, name): (_, Name) = (Kind::Settings, SETTINGS.parse().expect("it is a name"));
    command.preconditions.push(Precondition::Absent(Key { kind, name: name.clone() }));
    let spec = Settings::of_new_cluster(feature_level);
    command.changes.push(Change::Put { kind, name, labels: Default::default(), spec });
}

/// The row that records which node wrote the first rows.
pub(super) fn formed_by_row(mark: &str) -> Change {
    let mark = Bytes::copy_from_slice(mark.as_bytes());
    Change::PutRow(Space::Cluster, Bytes::from_static(FORMED_BY), mark)
}

/// Whether another node wrote the first rows. `false` for the empty mark of older binaries, where it is unknown.
fn lost_the_race(store: &Store, mark: &str) -> bool {
    let is_other = |row: Option<(Revision, Bytes)>| row.is_none_or(|(_, by)| by != mark.as_bytes());
    !mark.is_empty() && store.row(Space::Cluster, FORMED_BY).is_ok_and(is_other)
}

pub(super) fn clear_pending(data_dir: &Path) {
    let _ = std::fs::remove_file(data_dir.join(PENDING));
}

/// The author of the first rows and the first settings.
const ACTOR: &str = "system";

/// Declares the pending objects, if any. Waits for a quorum. If they are refused before `facts` are known, it
/// tries again with them, since an object may need a program that is still being unpacked.
///
/// # Errors
/// The objects are invalid or cannot be written; the next start tries again.
pub(super) async fn declare(
    options: FirstOptions<'_>,
    data_dir: &Path,
    store: &Store,
    admission: &Admission,
    mut facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    shutdown: &Shutdown,
) -> anyhow::Result<()> {
    let mark = match std::fs::read_to_string(data_dir.join(PENDING)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        mark => mark.context(PENDING)?,
    };
    let First { puts, .. } = First::read(options)?;
    let mut id = [0; 16];
    random::fill(&mut id)?;
    let request = Request {
        actor: ACTOR.into(),
        why: "what the cluster begins with".into(),
        request: u128::from_ne_bytes(id),
        at: UnixMs(now_unix_ms()),
        ..Request::default()
    };
    while !shutdown.is_cancelled() {
        let is_early = facts.borrow().is_none();
        let declared = async {
            store.barrier(DEADLINE).await.map_err(SubmitError::Write)?;
            if lost_the_race(store, &mark) {
                return Ok(None);
            }
            let puts = without_user_changes(&puts, &store.state());
            admission.submit(Request { puts, ..request.clone() }, DEADLINE).await.map(Some)
        };
        match declared.await {
            Ok(None) => {
                clear_pending(data_dir);
                return Ok(());
            }
            Ok(Some(outcome)) if outcome.plan.errors.is_empty() => {
                clear_pending(data_dir);
                return Ok(());
            }
            Ok(Some(outcome)) => {
                let unpacked = async { facts.wait_for(Option::is_some).await.is_ok() };
                let is_known = tokio::select! {
                    is_known = unpacked => is_known,
                    () = shutdown.cancelled() => return Ok(()),
                };
                if !is_early || !is_known {
                    bail!("{}", error_lines(&outcome.plan.errors));
                }
            }
            Err(SubmitError::Write(error @ WriteError::NoQuorum(_))) => {
                tracing::info!(%error, "the first settings wait for a quorum");
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

/// Leaves out the objects that users have changed since the cluster was formed.
fn without_user_changes(puts: &[Put], state: &DeclaredState) -> Vec<Put> {
    let is_ours = |Put { declared, .. }: &&Put| {
        let existing = state.get(declared.kind, declared.name.as_str());
        existing.is_none_or(|existing| existing.by == ACTOR)
    };
    puts.iter().filter(is_ours).cloned().collect()
}

fn error_lines(errors: &[admission::FieldError]) -> String {
    errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

fn hash(conf: &FirstConf) -> anyhow::Result<Option<PasswordHash>> {
    let Some(path) = &conf.password_hash_file else {
        return Ok(conf.password_hash.clone());
    };
    let read = || format!("[first] password_hash_file: {}", path.display());
    let hash = PasswordHash::from(text_file::read(path).with_context(read)?);
    password::check_hash(hash.expose()).with_context(read)?;
    Ok(Some(hash))
}

/// The objects of a file, or of all files of a folder.
fn resources(path: &Path) -> anyhow::Result<Vec<Put>> {
    let files: Vec<PathBuf> = match path.is_dir() {
        true => apply::documents_in(path).with_context(|| path.display().to_string())?,
        false => vec![path.to_owned()],
    };
    let mut puts = Vec::new();
    for file in files {
        let text = text_file::read(&file).with_context(|| file.display().to_string())?;
        let parsed = document::parse_yaml(&text);
        if !parsed.errors.is_empty() {
            bail!("{}:\n{}", file.display(), error_lines(&parsed.errors));
        }
        puts.extend(parsed.puts);
    }
    Ok(puts)
}

/// Adds the site's fields and the bundle options to the settings object, which is created if the files have none.
/// Site fields of `[first]` override the files; bundle options in the files override the flags.
fn merge_settings(
    puts: &mut Vec<Put>,
    FirstOptions { conf, trust, online_without }: FirstOptions<'_>,
) -> anyhow::Result<()> {
    let site_fields = conf.map(site_settings).unwrap_or_default();
    let mut bundles = Map::new();
    if !trust.is_empty() {
        bundles.insert("trusted_keys".into(), json!(trust.iter().collect::<BTreeSet<_>>()));
    }
    if let Some(off) = online_without {
        let download: Vec<&str> =
            OPTIONAL.into_iter().filter(|name| !off.contains(*name)).collect();
        bundles.extend([("online".into(), json!(true)), ("download".into(), json!(download))]);
    }
    if site_fields.is_empty() && bundles.is_empty() {
        return Ok(());
    }
    let at = match puts.iter().position(|put| put.declared.kind == Kind::Settings) {
        Some(at) => at,
        None => {
            puts.push(Put::new(Declared {
                kind: Kind::Settings,
                name: SETTINGS.parse()?,
                labels: Default::default(),
                spec: json!({}),
            }));
            puts.len() - 1
        }
    };
    let spec = puts[at].declared.spec.as_object_mut();
    let spec = spec.ok_or_else(|| anyhow!("[first] resources: settings are not an object"))?;
    spec.extend(site_fields);
    for (name, value) in bundles {
        if let Some(declared) = spec.entry("bundles").or_insert_with(|| json!({})).as_object_mut() {
            declared.entry(name).or_insert(value);
        }
    }
    Ok(())
}

fn site_settings(conf: &FirstConf) -> Map<String, Value> {
    let site_fields = [
        ("site", Some(conf.site.clone()).filter(|site| !site.is_empty())),
        ("language", conf.language.map(|language| language.as_str().to_owned())),
        ("time_zone", Some(conf.time_zone.clone()).filter(|zone| !zone.is_empty())),
        ("public_url", conf.public_url.clone()),
    ];
    site_fields.into_iter().filter_map(|(key, text)| Some((key.to_owned(), text?.into()))).collect()
}

#[cfg(test)]
#[path = "first_tests.rs"]
mod tests;
