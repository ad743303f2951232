//! `watchkeep snapshot save`, `list` and `now`.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    restore::RestoreArgs,
    table::{Cell as _, cells},
};
use anyhow::{Context as _, anyhow};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use clap::{Args, Subcommand};
use futures_util::StreamExt as _;
use reqwest::Method;
use std::{
    fs,
    io::Write as _,
    os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _},
    path::{Path, PathBuf},
};
use watchkeep_backup::file;
use watchkeep_base::{redact::Secret, text_file};

/// `watchkeep snapshot …`
#[derive(Debug, Args)]
pub(super) struct SnapshotArgs {
    #[command(subcommand)]
    pub(super) command: SnapshotCommand,
}

#[derive(Debug, Subcommand)]
pub(super) enum SnapshotCommand {
    /// Save everything the cluster keeps in one encrypted file
    Save(SaveArgs),
    /// Show the backups on a schedule
    #[command(
        after_help = "Example:\n  watchkeep snapshot list\n\nExit code 3 when the last attempt has failed."
    )]
    List,
    /// Make a backup now, as the schedule would
    #[command(after_help = "Example:\n  watchkeep snapshot now")]
    Now,
    /// Start a new cluster of one node from such a file, on any machine
    Restore(RestoreArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep snapshot save backup.wkbackup --passphrase-file backup.pass

The file holds all secrets of the cluster, sealed with the passphrase (at least
12 characters). What Prometheus has recorded is not in it.")]
pub(super) struct SaveArgs {
    /// File to write
    file: PathBuf,
    /// File with the passphrase, readable by its owner only
    #[arg(long, value_name = "FILE")]
    passphrase_file: PathBuf,
}

/// The passphrase in a file that only its owner and group may read; a last line break is left out.
///
/// # Errors
/// The file cannot be read, is open to everybody, or holds nothing.
pub fn read_passphrase(path: &Path) -> anyhow::Result<Secret<String>> {
    read_secret(path, "passphrase")
}

pub(super) fn read_secret(path: &Path, what: &str) -> anyhow::Result<Secret<String>> {
    let shown = path.display();
    let mode = fs::metadata(path).with_context(|| format!("cannot read {shown}"))?.permissions();
    if mode.mode() & 0o007 != 0 {
        return Err(anyhow!("the {what} file {shown} is readable by everybody: chmod 600 it"));
    }
    let text = text_file::read(path).with_context(|| format!("cannot read {shown}"))?;
    let text = Secret::new(text);
    let text = Secret::new(text.expose().trim_end_matches(['\r', '\n']).to_owned());
    if text.expose().is_empty() {
        return Err(anyhow!("the {what} file {shown} is empty"));
    }
    Ok(text)
}

pub(super) fn save(common: &Common, args: &SaveArgs) -> Outcome {
    let passphrase = read_passphrase(&args.passphrase_file)?;
    let partial = args.file.with_extension("partial");
    let saved = client::run(receive(common, &passphrase, &partial))
        .and_then(|()| verify(&partial, &passphrase))
        .and_then(|bytes| put_in_place(&partial, &args.file).map(|()| bytes))
        .inspect_err(|_| {
            let _ = fs::remove_file(&partial);
        });
    let bytes = saved?;
    match common.output {
        Format::Table => {
            output::note(&format!("saved {bytes} bytes to {}", args.file.display()));
        }
        Format::Json => {
            output::json(&serde_json::json!({ "file": args.file, "bytes": bytes }))?;
        }
    }
    Ok(Exit::Done)
}

async fn receive(common: &Common, passphrase: &Secret<String>, to: &Path) -> Result<(), Stop> {
    let client = Client::new(common)?;
    let sent = Secret::new(STANDARD.encode(passphrase.expose()));
    let fill = |request: reqwest::RequestBuilder| request.header("x-wk-passphrase", sent.expose());
    let response = client.send(Method::GET, "/api/v1/snapshot", fill).await?;
    let mut options = fs::OpenOptions::new();
    let file = options.create(true).write(true).truncate(true).mode(0o600).open(to);
    let mut file = file.with_context(|| format!("cannot write {}", to.display()))?;
    let mut stream = response.bytes_stream();
    while let Some(bytes) = stream.next().await {
        file.write_all(&bytes?)?;
    }
    file.sync_all()?;
    Ok(())
}

/// Reads the file back as `restore` would, so that a truncated or damaged download is noticed now.
fn verify(path: &Path, passphrase: &Secret<String>) -> Result<u64, Stop> {
    file::verify(path, passphrase)?;
    Ok(fs::metadata(path)?.len())
}

pub(super) fn scheduled(common: &Common, method: Method) -> Outcome {
    let client = Client::new(common)?;
    let is_new = method == Method::POST;
    let json = client.call(method, "/api/v1/backups", &|request| request)?;
    let mut backups: api::Backups = api::read(&json)?;
    let exit = if backups.failure.is_none() { Exit::Done } else { Exit::Problems };
    if common.output == Format::Json {
        output::json(&json)?;
        return Ok(exit);
    }
    let Some(place) = &backups.place else {
        output::line("no backups are scheduled; `watchkeep manual backup` says how")?;
        return Ok(exit);
    };
    if is_new {
        backups.items.truncate(1);
    }
    output::line(&output::table_of(
        &["file", "made", "size", "copies on"],
        &backups.items,
        &|it| {
            cells![it.name, it.at, format!("{} kB", it.bytes.div_ceil(1000)), it.nodes.join(", ")]
        },
    ))?;
    let place = match place.as_str() {
        "nodes" => "`backups` in the data directory of each node".to_owned(),
        place => place.to_owned(),
    };
    output::line(&format!("kept in {place}; the next one is made at {}", backups.next.cell()))?;
    if let Some(failure) = &backups.failure {
        output::line(failure)?;
    }
    Ok(exit)
}

fn put_in_place(partial: &Path, file: &Path) -> Result<(), Stop> {
    fs::rename(partial, file)?;
    let dir = file.parent().filter(|dir| !dir.as_os_str().is_empty());
    watchkeep_base::atomic_file::sync_dir(dir.unwrap_or(Path::new(".")))?;
    Ok(())
}
