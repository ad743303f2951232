//! `watchkeep bundle list · import · export · prune` on a data directory.

use super::{
    super::{
        Common,
        client::{self, Client},
        exit::{Exit, Outcome, Stop},
        output::{self, Format},
    },
    TrustFlags,
};
use crate::api;
use anyhow::Context as _;
use clap::Args;
use std::path::{Path, PathBuf};
use watchkeep_bundle::{Accepted, Bundle, Library, PublicKey};
use watchkeep_model::spec;

/// Which data directory.
#[derive(Debug, Args)]
struct DataFlags {
    /// Data directory of the node
    #[arg(
        long,
        env = "WATCHKEEP_DATA_DIR",
        value_name = "DIR",
        default_value = "/var/lib/watchkeep"
    )]
    data_dir: PathBuf,
    #[command(flatten)]
    trust: TrustFlags,
}

/// Flags of `bundle list`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep bundle list --data-dir /var/lib/watchkeep")]
pub(super) struct ListArgs {
    #[command(flatten)]
    data: DataFlags,
}

/// Flags of `bundle import`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep bundle import components.wkb --trust release.key.pub")]
pub(super) struct ImportArgs {
    /// Bundle to load
    bundle: PathBuf,
    /// Also load components older than the present ones
    #[arg(long)]
    allow_older: bool,
    #[command(flatten)]
    data: DataFlags,
}

/// Flags of `bundle export`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep bundle export --out copy.wkb --trust release.key.pub
      the copy is unsigned: sign it before it travels")]
pub(super) struct ExportArgs {
    /// Bundle to write
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    data: DataFlags,
}

/// Flags of `bundle prune`.
#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep bundle prune --keep 2")]
pub(super) struct PruneArgs {
    /// Versions of each component to keep, besides the running one
    #[arg(long, value_name = "N", default_value_t = 2, value_parser = clap::value_parser!(u16).range(1..))]
    keep: u16,
    #[command(flatten)]
    data: DataFlags,
}

impl DataFlags {
    /// Opens the library of an existing data directory; a mistyped one must not be created. It trusts the keys in the
    /// flags, and those that the running node trusts.
    fn library(&self) -> Result<Library, Stop> {
        let dir = existing(&self.data_dir)?;
        let mut trust = self.trust.trust()?;
        trust.keys.extend(cluster_keys(dir));
        Ok(Library::open(dir, trust)?)
    }
}

/// The keys that `bundle trust` has given to the cluster; none where no node runs.
fn cluster_keys(data_dir: &Path) -> Vec<PublicKey> {
    let Some(client) = Client::of_node(data_dir) else { return Vec::new() };
    let Ok(Some(stored)) = client::run(client.settings()) else { return Vec::new() };
    let settings: spec::Settings = api::spec(&stored.spec).unwrap_or_default();
    settings.bundles.trusted_keys.iter().filter_map(|key| key.parse().ok()).collect()
}

fn existing(dir: &Path) -> anyhow::Result<&Path> {
    let meta =
        std::fs::metadata(dir).with_context(|| format!("no data directory {}", dir.display()))?;
    anyhow::ensure!(meta.is_dir(), "{} is not a directory", dir.display());
    Ok(dir)
}

pub(super) fn list(common: &Common, args: &ListArgs) -> Outcome {
    let library = args.data.library()?;
    let kept = library.kept()?;
    if common.output == Format::Json {
        output::json(&serde_json::json!({ "items": kept }))?;
        return Ok(Exit::Done);
    }
    let row = |kept: &Accepted| {
        let signer = kept.signer.as_deref().unwrap_or("nobody");
        let untrusted = if library.trusts(kept) { "" } else { ", not trusted" };
        let mut row = super::row(&kept.item);
        row.push(format!("{signer}{untrusted}"));
        row
    };
    let rows: Vec<_> = kept.iter().map(row).collect();
    let columns: Vec<&str> = super::COLUMNS.into_iter().chain(["signed by"]).collect();
    output::line(&output::table(&columns, &rows))?;
    Ok(Exit::Done)
}

pub(super) fn import(common: &Common, args: &ImportArgs) -> Outcome {
    let library = args.data.library()?;
    library.has_room(&Bundle::inspect(&args.bundle)?, args.allow_older)?;
    let report = library.import(&args.bundle, args.allow_older)?;
    if common.output == Format::Json {
        output::json(&serde_json::to_value(&report)?)?;
        return Ok(Exit::Done);
    }
    let lists = [("added", &report.added), ("present", &report.present), ("older", &report.older)];
    for (what, items) in lists {
        for item in items {
            output::line(&format!("{what:<8} {item}"))?;
        }
    }
    if !report.added.is_empty() {
        output::note("a running node takes up what was added within 30 seconds");
    }
    Ok(Exit::Done)
}

pub(super) fn export(common: &Common, args: &ExportArgs) -> Outcome {
    let manifest = args.data.library()?.export(&args.out)?;
    super::print_items(common, &manifest.items)?;
    Ok(Exit::Done)
}

pub(super) fn prune(common: &Common, args: &PruneArgs) -> Outcome {
    let removed = args.data.library()?.prune(usize::from(args.keep))?;
    match common.output {
        Format::Json => output::json(&serde_json::json!({ "removed": removed }))?,
        Format::Table if removed.is_empty() => output::note("there is nothing to remove"),
        Format::Table => {
            removed.iter().try_for_each(|item| output::line(&format!("removed {item}")))?;
        }
    }
    Ok(Exit::Done)
}
